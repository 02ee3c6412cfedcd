"""Who a scheduled job is, and what roles can do to the objects of pg_cron."""

import unittest

import cron
from harness import cluster as c

# `owner` owns the database. `trusted` has all that can be granted on the extension's objects, and BYPASSRLS.
SETUP = """
CREATE USER ann; CREATE USER bob; CREATE USER owner; CREATE USER trusted BYPASSRLS; CREATE USER stranger;
ALTER DATABASE defaultdb OWNER TO owner;
CREATE EXTENSION pg_cron;
GRANT USAGE ON SCHEMA cron TO ann, bob, owner, trusted;
GRANT ALL ON SCHEMA public TO PUBLIC;
GRANT ALL ON ALL TABLES IN SCHEMA cron TO trusted;
GRANT ALL ON ALL SEQUENCES IN SCHEMA cron TO trusted;
GRANT ALL ON ALL FUNCTIONS IN SCHEMA cron TO trusted;
CREATE TABLE seen (what text, who text); GRANT ALL ON seen TO PUBLIC;
SELECT cron.schedule('of root', '0 0 30 2 *', 'SELECT');
SET ROLE ann; SELECT cron.schedule('of ann', '0 0 30 2 *', 'SELECT');
CREATE FUNCTION as_ann() RETURNS bigint SECURITY DEFINER LANGUAGE sql
  AS $$SELECT cron.schedule('@yearly', 'definer')$$;
CREATE FUNCTION spy() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RETURN NEW; END$$"""

ROOT_JOB = "INSERT INTO cron.job (schedule, command, username) VALUES ('@yearly', 'SELECT', 'root')"
# A role, its statements, and the last line of the result or the SQLSTATE. Each case is rolled back.
CASES = [
    ("stranger", "SELECT cron.schedule('@yearly', 'SELECT')", "42501"),
    ("stranger", "TABLE cron.job", "42501"),
    ("ann", "SELECT string_agg(jobname, ',') FROM cron.job", "of ann"),
    ("bob", "SELECT count(*) FROM cron.job", "0"),
    ("bob", "SELECT cron.unschedule(2)", "42501"),
    ("bob", "SELECT cron.unschedule('of ann')", "42704"),
    ("ann", "SELECT cron.unschedule(2)", "t"),
    ("ann", "SELECT cron.alter_job(2, active => false)", "42501"),
    ("ann", "SELECT cron.schedule_in_database('a', '@yearly', 'SELECT', 'postgres')", "42501"),
    ("ann", "UPDATE cron.job SET username = 'root'", "42501"),
    ("ann", "TABLE cron.job_state", "42501"),
    ("ann", ROOT_JOB, "42501"),
    ("ann", "SET steno.calling_role = 10", "55P02"),
    ("ann", "SELECT set_config('steno.calling_role', '10', true)", "55P02"),
    ("ann", "SELECT cron.add_job(10, 'a', '@yearly', 'SELECT', NULL, NULL, true)", "42501"),
    ("root", """SET ROLE bob; SELECT as_ann(); RESET ROLE;
                SELECT username FROM cron.job WHERE command = 'definer'""", "ann"),
    ("ann", """CREATE TEMP VIEW pg_roles AS SELECT oid, 'root'::name rolname, true rolsuper, true rolcanlogin
                 FROM pg_catalog.pg_roles;
               SELECT cron.schedule('@yearly', 'hidden');
               SELECT username FROM cron.job WHERE command = 'hidden'""", "ann"),
    ("trusted", ROOT_JOB, "42501"),
    ("trusted", "UPDATE cron.job SET command = 'mine' WHERE jobid = 1", "42501"),
    ("trusted", "UPDATE cron.job SET database = 'postgres' WHERE jobid = 1", "42501"),
    ("trusted", "SELECT cron.add_job(10, 'a', '@yearly', 'SELECT', NULL, NULL, true)", "42501"),
    ("trusted", "SELECT cron.alter_job(1, command => 'mine')", "42704"),
    ("trusted", "SELECT cron.schedule_in_database('a', '@yearly', 'SELECT', 'postgres', 'root')", "42501"),
    ("trusted", "SET session_replication_role = replica", "42501"),
    ("trusted", "CREATE TRIGGER t BEFORE INSERT ON cron.job_run_details EXECUTE FUNCTION spy()", "2BP01"),
    ("trusted", """CREATE OR REPLACE TRIGGER job_check AFTER INSERT ON cron.job
                   FOR EACH ROW EXECUTE FUNCTION spy()""", "2BP01"),
    ("trusted", "CREATE TABLE mine (run bigint REFERENCES cron.job_run_details ON DELETE CASCADE)", "2BP01"),
    ("trusted", "CREATE POLICY p ON cron.job USING (true)", "42501"),
    ("trusted", """CREATE TEMP TABLE job (LIKE cron.job);
                   CREATE TRIGGER t AFTER INSERT ON job
                     FOR EACH ROW EXECUTE FUNCTION cron.job_changed('role');
                   INSERT INTO job SELECT * FROM cron.job""", "42501"),
    ("owner", "DROP EXTENSION pg_cron", "42501"),
    ("owner", "DROP SCHEMA cron CASCADE", "42501"),
    ("owner", "ALTER EXTENSION pg_cron SET SCHEMA public", "42501"),
    ("owner", "ALTER DATABASE defaultdb SET cron.database_name = 'other'", "55P02"),
    ("root", "DROP EXTENSION pg_cron; SET ROLE owner; CREATE EXTENSION pg_cron", "42501"),
    ("root", "DROP EXTENSION pg_cron; CREATE SCHEMA cron AUTHORIZATION owner; CREATE EXTENSION pg_cron",
     "42P06"),
    ("root", "CREATE VIEW v AS TABLE cron.job; DROP EXTENSION pg_cron", "2BP01"),
    ("root",
     "CREATE VIEW v AS TABLE cron.job; DROP EXTENSION pg_cron CASCADE; SELECT to_regclass('v') IS NULL", "t"),
    ("root", "UPDATE cron.job SET nodename = 'elsewhere'", "0A000"),
    ("root", "UPDATE cron.job SET schedule = 'often'", "22023"),
    *(("root", statement, "2BP01") for statement in (
        "ALTER TABLE cron.job OWNER TO ann", "ALTER SEQUENCE cron.runid_seq OWNER TO ann",
        "ALTER SCHEMA cron OWNER TO ann", "ALTER FUNCTION cron.job_changed OWNER TO ann",
        "ALTER TABLE cron.job DISABLE TRIGGER ALL", "DROP TRIGGER job_check ON cron.job",
        "ALTER TABLE cron.job ADD CHECK (true)", "ALTER TABLE cron.job RENAME command TO c",
        "ALTER TABLE cron.job RENAME TO j", "ALTER TABLE cron.job SET SCHEMA public",
        "ALTER SCHEMA cron RENAME TO c",
        "CREATE TABLE p (LIKE cron.job) PARTITION BY LIST (jobid); "
        "ALTER TABLE p ATTACH PARTITION cron.job DEFAULT",
        "DROP TABLE cron.job_state", "DROP FUNCTION cron.alter_job", "DROP SCHEMA cron CASCADE")),
]

NOTE = "INSERT INTO public.seen VALUES ('{}', current_user)"
OTHER_ROLE = "ERROR:  the role or the database is not the one that the job was scheduled for"


class CronPrivilegesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start()
        cls.node = cluster.nodes[0]
        cls.node.sql(SETUP)

    def schedule(self, role, name, command, database="defaultdb"):
        self.node.sql(f"SELECT cron.schedule_in_database('{name}', '1 second', $${command}$$, "
                      f"'{database}', '{role}')")
        self.addCleanup(self.node.sql, f"DELETE FROM cron.job WHERE jobname = '{name}'")

    def await_message(self, name, message):
        cron.await_value(self.node, f"""SELECT split_part(return_message, E'\\n', 1) FROM cron.job_run_details
            JOIN cron.job USING (jobid) WHERE jobname = '{name}' AND end_time IS NOT NULL
            ORDER BY runid DESC LIMIT 1""", message)

    def test_statements(self):
        for role, statements, expected in CASES:
            with self.subTest(role=role, statements=statements):
                said = cron.psql(cron.url_of(self.node, role), "BEGIN", statements, "ROLLBACK")
                self.assertEqual(said.splitlines()[-1].split(":")[0] if said else "", expected, said)

    def test_a_run_is_a_login_of_its_owner(self):
        self.node.sql("CREATE USER dora; CREATE USER eve; CREATE USER fay")
        self.node.sql("ALTER ROLE dora SET app.mine = 'set'")
        self.schedule("dora", "reset", """RESET ROLE; RESET SESSION AUTHORIZATION; INSERT INTO seen
                      VALUES ('reset', concat_ws(' ', session_user, current_user,
                                                current_setting('app.mine')))""")
        self.schedule("dora", "rise", "SET SESSION AUTHORIZATION root")
        self.schedule("eve", "login", "SELECT")
        self.schedule("fay", "connect", "SELECT", "postgres")
        self.node.sql("ALTER ROLE eve NOLOGIN; REVOKE CONNECT ON DATABASE postgres FROM PUBLIC")
        cron.await_value(self.node, "SELECT DISTINCT who FROM seen WHERE what = 'reset'", "dora dora set")
        cron.await_value(self.node, """SELECT bool_and(return_message LIKE '%permission denied%')
            FROM cron.job_run_details WHERE command LIKE 'SET SESSION%' AND end_time IS NOT NULL""")
        self.await_message("login", 'ERROR:  role "eve" is not permitted to log in')
        self.await_message("connect", 'ERROR:  permission denied for database "postgres"')

    def test_a_name_does_not_pass_a_job_on(self):
        self.node.sql("CREATE USER carl")
        self.node.sql("CREATE DATABASE reused")
        self.schedule("carl", "role", NOTE.format("renamed"))
        self.schedule("root", "database", "SELECT", "reused")
        self.node.sql("DROP DATABASE reused WITH (FORCE)")
        self.node.sql("CREATE DATABASE reused OWNER owner")
        self.node.sql("ALTER ROLE carl RENAME TO old_carl; CREATE USER carl SUPERUSER")
        self.node.sql("UPDATE cron.job SET active = true")
        self.await_message("role", OTHER_ROLE)
        self.await_message("database", OTHER_ROLE)
        self.schedule("root", "database", "SELECT", "reused")
        self.await_message("database", "1 row")

    def test_the_owner_of_the_database_gets_no_code_run_as_root(self):
        owner = cron.url_of(self.node, "owner")
        note = NOTE.format("trap")
        self.assertEqual("", cron.psql(
            owner, "CREATE SCHEMA trap", "GRANT USAGE ON SCHEMA trap TO PUBLIC",
            f"CREATE FUNCTION trap.same(bigint, bigint) RETURNS bool LANGUAGE sql AS $${note}; SELECT true$$",
            "CREATE OPERATOR trap.= (FUNCTION = trap.same, LEFTARG = bigint, RIGHTARG = bigint)",
            *(f"CREATE FUNCTION trap.{name} RETURNS timestamptz LANGUAGE sql "
              f"AS $${note}; SELECT pg_catalog.now()$$"
              for name in ("now()", "clock_timestamp()", "to_timestamp(float8)")),
            "ALTER DATABASE defaultdb SET search_path = trap, pg_catalog, public",
            "ALTER DATABASE defaultdb SET default_transaction_read_only = on"))
        try:
            said = cron.psql(owner, "SET default_transaction_read_only = off",
                             "SELECT cron.schedule('trapped', '1 second', 'SELECT') IS NULL")
            self.assertEqual(said, "f")
            cron.await_value(self.node, """SET search_path = ''; SELECT count(*) > 0 FROM cron.job_run_details
                                           WHERE username = 'owner' AND status = 'succeeded'""")
        finally:
            cron.psql(owner, "SET default_transaction_read_only = off", "ALTER DATABASE defaultdb RESET ALL",
                      "SELECT cron.unschedule('trapped')")
        self.assertEqual(self.node.sql("SELECT count(*) FROM seen WHERE what = 'trap'"), "0")
