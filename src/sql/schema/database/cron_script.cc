#include "sql/schema/database/cron_script.h"

#include "absl/strings/str_replace.h"

namespace steno::sql {
namespace {

// The first two tables have the columns of pg_cron 1.6. The third is not dumped, since the triggers
// fill it. It keeps the OIDs that a job's names had, because a name can pass to another object.
constexpr char kCronTables[] = R"sql(
CREATE SCHEMA cron;
CREATE SEQUENCE cron.jobid_seq;
CREATE SEQUENCE cron.runid_seq;
CREATE TABLE cron.job (
  jobid bigint PRIMARY KEY DEFAULT nextval('cron.jobid_seq'),
  schedule text NOT NULL,
  command text NOT NULL,
  nodename text NOT NULL DEFAULT 'localhost',
  nodeport int NOT NULL DEFAULT coalesce(inet_server_port(), 0),
  database text NOT NULL DEFAULT current_database(),
  username text NOT NULL DEFAULT current_user,
  active boolean NOT NULL DEFAULT true,
  jobname text,
  CONSTRAINT jobname_username_uniq UNIQUE (jobname, username));
CREATE TABLE cron.job_run_details (
  jobid bigint,
  runid bigint PRIMARY KEY DEFAULT nextval('cron.runid_seq'),
  job_pid int,
  database text,
  username text,
  command text,
  status text,
  return_message text,
  start_time timestamptz,
  end_time timestamptz);
CREATE INDEX job_run_details_jobid_idx ON cron.job_run_details (jobid, runid);
CREATE TABLE cron.job_state (
  jobid bigint PRIMARY KEY,
  handled_until timestamptz NOT NULL,
  role_oid oid,
  database_oid oid,
  runid bigint,
  failed boolean NOT NULL DEFAULT false);
ALTER TABLE cron.job ENABLE ROW LEVEL SECURITY;
ALTER TABLE cron.job_run_details ENABLE ROW LEVEL SECURITY;
ALTER TABLE cron.job_state ENABLE ROW LEVEL SECURITY;
CREATE POLICY cron_job_policy ON cron.job USING (username = current_user);
CREATE POLICY cron_job_run_details_policy ON cron.job_run_details USING (username = current_user);
GRANT SELECT ON cron.job, cron.job_run_details, cron.jobid_seq, cron.runid_seq TO PUBLIC;
GRANT DELETE ON cron.job_run_details TO PUBLIC;
)sql";

// The policy does not bind a role with BYPASSRLS, so the trigger checks the owner again. Triggers
// fire in the order of their names.
constexpr char kCronTriggers[] = R"sql(
CREATE FUNCTION cron.job_changed() RETURNS trigger {definer} AS $$
DECLARE
  caller oid := {caller};
BEGIN
  IF TG_TABLE_SCHEMA <> 'cron' OR TG_TABLE_NAME <> 'job' THEN
    RAISE insufficient_privilege USING MESSAGE = 'cron.job_changed() is only for cron.job';
  END IF;
  IF TG_ARGV[0] = 'role' THEN
    UPDATE cron.job_state s
       SET role_oid = (SELECT r.oid FROM pg_roles r WHERE r.rolname::text = NEW.username),
           failed = false
     WHERE s.jobid = NEW.jobid;
    RETURN NULL;
  ELSIF TG_ARGV[0] = 'database' THEN
    UPDATE cron.job_state s
       SET database_oid = (SELECT d.oid FROM pg_database d WHERE d.datname::text = NEW.database)
     WHERE s.jobid = NEW.jobid;
    RETURN NULL;
  END IF;
  IF NOT EXISTS (SELECT FROM pg_roles r
                  WHERE r.oid = caller AND (r.rolsuper OR r.rolname::text = NEW.username)) THEN
    RAISE insufficient_privilege USING MESSAGE =
      'must be superuser to create a job for another role';
  END IF;
  IF NEW.nodename !~ '^(localhost|127[.]0[.]0[.]1|::1|/.*|)$' THEN
    RAISE feature_not_supported USING MESSAGE = 'jobs on another server are not supported';
  END IF;
  IF TG_OP = 'UPDATE' THEN
    IF NEW.jobid <> OLD.jobid THEN
      RAISE feature_not_supported USING MESSAGE = 'the jobid of a job cannot be changed';
    END IF;
    IF NEW.schedule = OLD.schedule AND NEW.active = OLD.active
       AND EXISTS (SELECT FROM cron.job_state s WHERE s.jobid = NEW.jobid) THEN
      RETURN NULL;
    END IF;
  END IF;
  PERFORM pg_catalog.steno_next_tick(NEW.schedule, clock_timestamp());
  INSERT INTO cron.job_state AS s (jobid, handled_until) VALUES (NEW.jobid, clock_timestamp())
    ON CONFLICT (jobid)
    DO UPDATE SET handled_until = greatest(s.handled_until, excluded.handled_until);
  RETURN NULL;
END $$;
CREATE TRIGGER job_check AFTER INSERT OR UPDATE ON cron.job
  FOR EACH ROW EXECUTE FUNCTION cron.job_changed('check');
CREATE TRIGGER job_database AFTER INSERT OR UPDATE OF command, database ON cron.job
  FOR EACH ROW EXECUTE FUNCTION cron.job_changed('database');
CREATE TRIGGER job_role AFTER INSERT OR UPDATE OF command, username ON cron.job
  FOR EACH ROW EXECUTE FUNCTION cron.job_changed('role');
ALTER TABLE cron.job ENABLE ALWAYS TRIGGER job_check;
ALTER TABLE cron.job ENABLE ALWAYS TRIGGER job_database;
ALTER TABLE cron.job ENABLE ALWAYS TRIGGER job_role;
)sql";

// These believe their argument `caller`, so they must not be SECURITY DEFINER. They keep their
// default privileges, because a dump that names them would not load into PostgreSQL.
constexpr char kCronHelpers[] = R"sql(
CREATE FUNCTION cron.check_job_owner(caller oid, named_role text, named_database text, refusal text)
  RETURNS text {invoker} AS $$
DECLARE
  found_role record;
BEGIN
  -- The call may come from another role's expression, which a superuser is evaluating.
  IF current_setting('steno.run_as_owner') = 'on' THEN
    RAISE insufficient_privilege USING MESSAGE =
      'cannot schedule or alter a job while steno.run_as_owner is on';
  END IF;
  SELECT r.oid, r.rolname, r.rolsuper, r.rolcanlogin INTO STRICT found_role
    FROM pg_roles r WHERE r.oid = caller;
  IF named_role IS NOT NULL THEN
    IF NOT found_role.rolsuper THEN RAISE insufficient_privilege USING MESSAGE = refusal; END IF;
    SELECT r.oid, r.rolname, r.rolsuper, r.rolcanlogin INTO found_role
      FROM pg_roles r WHERE r.rolname::text = named_role;
    IF NOT FOUND THEN
      RAISE undefined_object USING MESSAGE = format('role "%s" does not exist', named_role);
    ELSIF NOT found_role.rolcanlogin THEN
      RAISE invalid_authorization_specification USING MESSAGE =
        format('role "%s" can not log in', named_role);
    END IF;
  END IF;
  IF NOT has_database_privilege(found_role.oid, named_database, 'CONNECT') THEN
    RAISE insufficient_privilege USING MESSAGE =
      format('User %s does not have CONNECT privilege on %s', found_role.rolname, named_database);
  END IF;
  RETURN found_role.rolname;
END $$;
CREATE FUNCTION cron.add_job(caller oid, new_name text, new_schedule text, new_command text,
                             new_database text, new_role text, is_active boolean)
  RETURNS bigint {invoker} AS $$
DECLARE
  target text := coalesce(new_database, current_database()::text);
  job_owner text;
  id bigint;
BEGIN
  IF new_schedule IS NULL OR new_command IS NULL THEN
    RAISE null_value_not_allowed USING MESSAGE =
      CASE WHEN new_schedule IS NULL THEN 'schedule' ELSE 'command' END || ' can not be NULL';
  END IF;
  PERFORM pg_catalog.steno_next_tick(new_schedule, clock_timestamp());
  job_owner := cron.check_job_owner(caller, new_role, target,
                                    'must be superuser to create a job for another role'::text);
  INSERT INTO cron.job AS j (jobname, schedule, command, database, username, active)
    VALUES (new_name, new_schedule, new_command, target, job_owner, coalesce(is_active, true))
    ON CONFLICT ON CONSTRAINT jobname_username_uniq DO UPDATE
    SET schedule = excluded.schedule, command = excluded.command, database = excluded.database
    RETURNING j.jobid INTO id;
  IF current_database()::text <> current_setting('cron.database_name') THEN
    RAISE WARNING 'the job does not run while cron.database_name names another database';
  ELSIF current_setting('cron.launch_active_jobs') <> 'on' THEN
    RAISE WARNING 'the job does not run while cron.launch_active_jobs is off';
  END IF;
  RETURN id;
END $$;
)sql";

constexpr char kCronInterface[] = R"sql(
CREATE FUNCTION cron.schedule(schedule text, command text) RETURNS bigint STRICT {definer} AS $$
BEGIN
  RETURN cron.add_job({caller}, NULL::text, $1, $2, NULL::text, NULL::text, true);
END $$;
CREATE FUNCTION cron.schedule(job_name text, schedule text, command text)
  RETURNS bigint {definer} AS $$
BEGIN
  IF $1 IS NULL THEN
    RAISE null_value_not_allowed USING MESSAGE = 'job_name can not be NULL';
  END IF;
  RETURN cron.add_job({caller}, $1, $2, $3, NULL::text, NULL::text, true);
END $$;
CREATE FUNCTION cron.schedule_in_database(job_name text, schedule text, command text, database text,
                                          username text DEFAULT NULL, active boolean DEFAULT true)
  RETURNS bigint {definer} AS $$
BEGIN
  IF $1 IS NULL THEN
    RAISE null_value_not_allowed USING MESSAGE = 'job_name can not be NULL';
  END IF;
  RETURN cron.add_job({caller}, $1, $2, $3, $4, $5, $6);
END $$;
CREATE FUNCTION cron.alter_job(job_id bigint, schedule text DEFAULT NULL, command text DEFAULT NULL,
                               database text DEFAULT NULL, username text DEFAULT NULL,
                               active boolean DEFAULT NULL) RETURNS void {definer} AS $$
DECLARE
  caller oid := {caller};
BEGIN
  IF $1 IS NULL THEN RAISE null_value_not_allowed USING MESSAGE = 'job_id can not be NULL'; END IF;
  PERFORM cron.check_job_owner(caller, $5, $4, 'must be superuser to alter username'::text);
  PERFORM pg_catalog.steno_next_tick($2, clock_timestamp());
  IF num_nonnulls($2, $3, $4, $5, $6) = 0 THEN
    RAISE invalid_parameter_value USING MESSAGE = 'no updates specified';
  END IF;
  UPDATE cron.job j SET schedule = coalesce($2, j.schedule), active = coalesce($6, j.active)
   WHERE j.jobid = $1 AND EXISTS (
     SELECT FROM pg_roles r WHERE r.oid = caller AND (r.rolsuper OR r.rolname::text = j.username));
  IF NOT FOUND THEN
    RAISE undefined_object USING MESSAGE = format('Job %s does not exist or you don''t own it', $1);
  END IF;
  -- Setting one of these binds the job to the role or database that has the name now.
  IF $5 IS NOT NULL THEN UPDATE cron.job j SET username = $5 WHERE j.jobid = $1; END IF;
  IF $4 IS NOT NULL THEN UPDATE cron.job j SET database = $4 WHERE j.jobid = $1; END IF;
  IF $3 IS NOT NULL THEN UPDATE cron.job j SET command = $3 WHERE j.jobid = $1; END IF;
END $$;
CREATE FUNCTION cron.unschedule(job_id bigint) RETURNS boolean STRICT {definer} AS $$
DECLARE
  caller oid := {caller};
BEGIN
  DELETE FROM cron.job j WHERE j.jobid = $1
     AND (j.username = (SELECT r.rolname::text FROM pg_roles r WHERE r.oid = caller)
          OR has_table_privilege(caller, 'cron.job', 'DELETE'));
  IF FOUND THEN RETURN true; END IF;
  IF EXISTS (SELECT FROM cron.job j WHERE j.jobid = $1) THEN
    RAISE insufficient_privilege USING MESSAGE = 'permission denied for table job';
  END IF;
  RAISE undefined_object USING MESSAGE = format('could not find valid entry for job %s', $1);
END $$;
CREATE FUNCTION cron.unschedule(job_name text) RETURNS boolean STRICT {definer} AS $$
DECLARE
  caller oid := {caller};
BEGIN
  DELETE FROM cron.job j WHERE j.jobname = $1
     AND j.username = (SELECT r.rolname::text FROM pg_roles r WHERE r.oid = caller);
  IF FOUND THEN RETURN true; END IF;
  RAISE undefined_object USING MESSAGE = format('could not find valid entry for job ''%s''', $1);
END $$;
REVOKE ALL ON FUNCTION cron.schedule_in_database, cron.alter_job FROM PUBLIC;
)sql";

constexpr char kCronDrop[] = R"sql(
DROP TABLE cron.job, cron.job_run_details, cron.job_state {behavior};
DROP SEQUENCE cron.jobid_seq, cron.runid_seq {behavior};
DROP FUNCTION cron.schedule(text, text), cron.schedule(text, text, text),
  cron.schedule_in_database(text, text, text, text, text, boolean),
  cron.alter_job(bigint, text, text, text, text, boolean), cron.unschedule(bigint),
  cron.unschedule(text), cron.add_job(oid, text, text, text, text, text, boolean),
  cron.check_job_owner(oid, text, text, text), cron.job_changed() {behavior};
DROP SCHEMA cron {behavior};
)sql";

}  // namespace

std::string CronCreateScript() {
  // With pg_temp last, the caller's temporary objects hide no built-in ones.
  const std::string invoker = "LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp";
  return absl::StrReplaceAll(
      std::string(kCronTables) + kCronTriggers + kCronHelpers + kCronInterface,
      {{"{invoker}", invoker},
       {"{definer}", "SECURITY DEFINER " + invoker},
       {"{caller}", "current_setting('steno.calling_role')::oid"}});
}

std::string CronDropScript(bool cascade) {
  return absl::StrReplaceAll(kCronDrop, {{"{behavior}", cascade ? "CASCADE" : "RESTRICT"}});
}

}  // namespace steno::sql
