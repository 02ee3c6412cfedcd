#include "migrate/seal.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "absl/time/clock.h"
#include "base/status_macros.h"

namespace steno::migrate {
namespace {

constexpr char kSealName[] = "steno_migrate_seal";
constexpr char kDropSeal[] = "DROP SCHEMA IF EXISTS steno_migrate_seal CASCADE;";
constexpr char kCreateSeal[] = R"(
    CREATE SCHEMA steno_migrate_seal;
    CREATE FUNCTION steno_migrate_seal.refuse() RETURNS trigger LANGUAGE plpgsql
      SET search_path = '' AS $$BEGIN
        IF current_setting('steno_migrate.allow_writes', true) = 'on' THEN RETURN NULL; END IF;
        RAISE 'steno migrate has moved this database to another server' USING ERRCODE = '25006';
      END$$;)";

// PostgreSQL's own functions that write large objects, also while they are guarded.
constexpr char kLargeObjectFunctions[] = R"(
    SELECT * FROM pg_proc WHERE oid < 16384 AND proname ~ ('^(steno_migrate_seal_)?lo(write|_creat|'
        '_create|_from_bytea|_import|_put|_truncate|_truncate64|_unlink)$'))";

// Large objects have no triggers, and no privilege binds a superuser. So each function that writes
// them gets a new name, and a guard takes its place: drivers find these functions by name. A guard
// runs with its caller's privileges, and refuses nothing once the seal's schema is gone.
constexpr char kGuardLargeObjects[] = R"(
    SELECT format($f$
        ALTER FUNCTION pg_catalog.%1$I(%2$s) RENAME TO steno_migrate_seal_%1$s;
        CREATE FUNCTION pg_catalog.%1$I(%2$s) RETURNS %3$s STRICT LANGUAGE plpgsql AS $$BEGIN
          IF pg_catalog.to_regnamespace('steno_migrate_seal') IS NOT NULL AND coalesce(
               pg_catalog.current_setting('steno_migrate.allow_writes', true), '') <> 'on' THEN
            RAISE 'steno migrate has moved this database to another server' USING ERRCODE = '25006';
          END IF;
          %5$s pg_catalog.steno_migrate_seal_%1$s(%4$s);
        END$$ $f$, proname, oidvectortypes(proargtypes), prorettype::regtype,
        (SELECT string_agg('$' || n, ', ' ORDER BY n) FROM generate_series(1, pronargs) n),
        CASE prorettype WHEN 'void'::regtype THEN 'PERFORM' ELSE 'RETURN' END)
      FROM ({}) functions)";
// The body of a procedure.
constexpr char kUnguardLargeObjects[] = R"($$DECLARE undo text; BEGIN
    FOR undo IN SELECT format('DROP FUNCTION pg_catalog.%1$I(%2$s); '
          'ALTER FUNCTION pg_catalog.steno_migrate_seal_%1$s(%2$s) RENAME TO %1$I',
          substr(proname, length('steno_migrate_seal_') + 1), oidvectortypes(proargtypes))
        FROM pg_proc WHERE oid < 16384 AND proname ~ '^steno_migrate_seal_'
    LOOP EXECUTE undo; END LOOP;
    END$$)";

// Whether guards are needed, and would do no harm. A stored definition calls a function by its OID,
// so it would pass the guard. It and a changed privilege would also bring the new name into dumps,
// which then could not be restored, and would stop pg_upgrade.
constexpr char kShouldGuard[] = R"(
    WITH functions AS ({}), trees(tree) AS (
      SELECT adbin::text FROM pg_attrdef UNION ALL SELECT ev_action::text FROM pg_rewrite
      UNION ALL SELECT conbin::text FROM pg_constraint UNION ALL SELECT tgqual::text FROM pg_trigger
      UNION ALL SELECT concat(polqual, polwithcheck) FROM pg_policy
      UNION ALL SELECT typdefaultbin::text FROM pg_type
      UNION ALL SELECT p::text FROM pg_proc p WHERE oid >= 16384)
    SELECT EXISTS (SELECT FROM pg_largeobject_metadata)
       AND NOT EXISTS (SELECT FROM trees WHERE tree ~ (
             SELECT ':funcid (' || string_agg(oid::text, '|') || ') ' FROM functions))
       AND NOT EXISTS (SELECT FROM functions f WHERE proacl IS DISTINCT FROM (
             SELECT initprivs FROM pg_init_privs
              WHERE classoid = 'pg_proc'::regclass AND objoid = f.oid)))";

// What could change large objects in a database without guards. A superuser or the migrating role
// counts only if it has one itself, which shows that the application uses it.
constexpr char kLargeObjectWriters[] = R"(
    WITH writers AS (
      SELECT lomowner AS id FROM pg_largeobject_metadata
      UNION SELECT grantee FROM pg_largeobject_metadata, aclexplode(lomacl)
       WHERE privilege_type = 'UPDATE'
      UNION SELECT 0 FROM pg_largeobject_metadata
       WHERE current_setting('lo_compat_privileges')::bool)
    SELECT format('role %I could still change large objects after the cutover', rolname),
           format(CASE WHEN rolsuper THEN 'Move the application and its large objects off %I'
                       ELSE 'ALTER ROLE %I NOLOGIN, and migrate as another role' END, rolname)
             || ', or see docs/migrating.md about guards'
      FROM pg_roles r
     WHERE rolcanlogin AND has_database_privilege(r.oid, current_database(), 'CONNECT')
       AND EXISTS (SELECT FROM writers WHERE id = r.oid OR NOT rolsuper AND rolname <> current_user
                      AND CASE id WHEN 0 THEN true ELSE pg_has_role(r.oid, id, 'MEMBER') END))";

// Its writes of large objects hold no lock that the cutover would wait for.
constexpr char kPreparedTransactions[] = R"(
    SELECT format('prepared transaction %L could commit after the cutover', gid),
           'Commit it or roll it back'
      FROM pg_prepared_xacts WHERE database = current_database())";

// A statement fires only the triggers of the table that it names, which may be a partitioned one.
constexpr char kSealedTables[] = R"(
    SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
     WHERE relkind IN ('r', 'p') AND relpersistence <> 't'
       AND nspname NOT IN ('pg_catalog', 'information_schema') AND NOT EXISTS (SELECT FROM pg_depend
           WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'))";

// Without pg_read_all_stats, the backend_type of other roles' processes is NULL.
constexpr char kOtherSessions[] = R"(
    SELECT pid, usesysid FROM pg_stat_activity
     WHERE datname = current_database() AND pid <> pg_backend_pid() AND usesysid IS NOT NULL
       AND coalesce(backend_type, 'client backend') = 'client backend'
       AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = pid))";

absl::StatusOr<std::string> AlterThisDatabase(Database& database) {
  return database.Value("SELECT 'ALTER DATABASE ' || quote_ident(current_database())");
}

// Steno refuses writes of large objects itself while the database is sealed.
absl::StatusOr<bool> IsStenoEnd(Database& database) {
  ASSIGN_OR_RETURN(const std::string steno, database.Value("SELECT version() LIKE '%Steno%'"));
  return steno == "t";
}

absl::StatusOr<bool> MayChangeGuards(Database& database) {
  ASSIGN_OR_RETURN(const bool is_steno, IsStenoEnd(database));
  ASSIGN_OR_RETURN(const std::string superuser, database.Value("SHOW is_superuser"));
  return !is_steno && superuser == "on";
}

absl::StatusOr<bool> GetsGuards(Database& database) {
  ASSIGN_OR_RETURN(const bool may, MayChangeGuards(database));
  if (!may) return false;
  ASSIGN_OR_RETURN(const std::string should,
                   database.Value(fmt::format(kShouldGuard, kLargeObjectFunctions)));
  return should == "t";
}

absl::Status AddGuards(Database& database) {
  ASSIGN_OR_RETURN(const auto statements,
                   database.Column(fmt::format(kGuardLargeObjects, kLargeObjectFunctions)));
  return database.Run(fmt::format(
      "{}; CREATE PROCEDURE {}.remove_guards() LANGUAGE plpgsql SET search_path = '' AS {}",
      fmt::join(statements, ";"), kSealName, kUnguardLargeObjects));
}

// Returns the statements that remove the seal's objects. Guards may have outlived its schema.
absl::StatusOr<std::string> RemovalOfSeal(Database& database) {
  ASSIGN_OR_RETURN(const bool may, MayChangeGuards(database));
  return (may ? fmt::format("DO {};", kUnguardLargeObjects) : "") + kDropSeal;
}

absl::StatusOr<std::vector<Finding>> FindLargeObjectProblems(Database& database) {
  ASSIGN_OR_RETURN(const bool is_steno, IsStenoEnd(database));
  if (is_steno) return std::vector<Finding>();
  ASSIGN_OR_RETURN(const bool is_guarded, GetsGuards(database));
  if (is_guarded) return SelectFindings(database, kPreparedTransactions);
  return SelectFindings(database,
                        fmt::format("{} UNION ALL {}", kLargeObjectWriters, kPreparedTransactions));
}

absl::StatusOr<std::vector<Finding>> FindTableAndSessionProblems(Database& database) {
  return SelectFindings(database, fmt::format(R"(
      SELECT format('role %s may not make the database read-only', current_user),
             format('GRANT %s TO %I', datdba::regrole, current_user)
        FROM pg_database WHERE datname = current_database() AND NOT pg_has_role(datdba, 'USAGE')
      UNION ALL SELECT format('role %s may not add a trigger to %s', current_user, oid::regclass),
             format('GRANT TRIGGER ON %s TO %I', oid::regclass, current_user)
        FROM ({}) t WHERE NOT has_table_privilege(oid, 'TRIGGER')
      UNION ALL SELECT format('role %s may not end process %s of %s', current_user, pid, rolname),
             format('End it, or GRANT pg_signal_backend, pg_read_all_stats TO %I', current_user)
        FROM ({}) a JOIN pg_roles r ON r.oid = usesysid
       WHERE current_setting('is_superuser') = 'off' AND (rolsuper OR NOT EXISTS (
         SELECT FROM pg_roles s WHERE (s.oid = r.oid OR s.rolname = 'pg_signal_backend')
            AND pg_has_role(s.oid, 'USAGE')))
      UNION ALL SELECT format('subscription %I would go on writing to the database', subname),
             format('ALTER SUBSCRIPTION %I DISABLE', subname)
        FROM pg_subscription JOIN pg_database d ON d.oid = subdbid
       WHERE datname = current_database() AND subenabled AND subname !~ '^steno_migrate_')",
                                              kSealedTables, kOtherSessions));
}

}  // namespace

absl::StatusOr<std::vector<Finding>> FindSealProblems(Database& database) {
  ASSIGN_OR_RETURN(auto problems, FindTableAndSessionProblems(database));
  ASSIGN_OR_RETURN(const auto more, FindLargeObjectProblems(database));
  problems.insert(problems.end(), more.begin(), more.end());
  return problems;
}

absl::Status Seal(Database& database) {
  ASSIGN_OR_RETURN(
      const auto tables,
      database.Column(fmt::format("SELECT oid::regclass::text FROM ({}) t", kSealedTables)));
  // A schema that exists may belong to another role, which could then change the function.
  ASSIGN_OR_RETURN(const std::string removal, RemovalOfSeal(database));
  RETURN_IF_ERROR(database.Run(removal + kCreateSeal));
  for (const std::string& table : tables) {
    RETURN_IF_ERROR(
        database.Run(fmt::format("CREATE TRIGGER {0} BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE "
                                 "ON {1} FOR EACH STATEMENT EXECUTE FUNCTION {0}.refuse()",
                                 kSealName, table)));
  }
  ASSIGN_OR_RETURN(const bool gets_guards, GetsGuards(database));
  if (gets_guards) RETURN_IF_ERROR(AddGuards(database));
  ASSIGN_OR_RETURN(const std::string alter, AlterThisDatabase(database));
  return database.Run(alter + " SET default_transaction_read_only = on");
}

absl::Status EndOtherSessions(Database& database, const std::string& spared) {
  constexpr absl::Duration kEndWaitMax = absl::Seconds(30);
  constexpr absl::Duration kEndPollEvery = absl::Milliseconds(20);
  ASSIGN_OR_RETURN(std::vector<std::string> processes, database.Column(kOtherSessions));
  std::erase(processes, spared);
  for (const absl::Time end = absl::Now() + kEndWaitMax; !processes.empty();) {
    if (absl::Now() > end) {
      return absl::DeadlineExceededError("process " + processes[0] + " does not end");
    }
    const std::string remaining =
        fmt::format("FROM pg_stat_activity WHERE pid IN ({})", fmt::join(processes, ", "));
    RETURN_IF_ERROR(database.Run("SELECT pg_terminate_backend(pid) " + remaining));
    absl::SleepFor(kEndPollEvery);
    ASSIGN_OR_RETURN(processes, database.Column("SELECT pid " + remaining));
  }
  return absl::OkStatus();
}

absl::Status Unseal(Database& database) {
  ASSIGN_OR_RETURN(const std::string removal, RemovalOfSeal(database));
  ASSIGN_OR_RETURN(const std::string alter, AlterThisDatabase(database));
  return database.Run(removal + alter + " RESET default_transaction_read_only");
}

void OmitSeal(std::vector<std::string>* parts) {
  // Only the first line, because a user's function may mention the name in its body.
  std::erase_if(*parts,
                [](const std::string& part) { return part.find(kSealName) < part.find('\n'); });
}

}  // namespace steno::migrate
