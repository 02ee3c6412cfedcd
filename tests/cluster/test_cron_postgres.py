"""The functions of pg_cron compared with Debian's pg_cron 1.4, and moving jobs between the two."""

import os
import pathlib
import re
import subprocess
import unittest

import cron
from harness import cluster as c
from harness import logic_servers
from harness.prerequisites import requires

HAS_PG_CRON = pathlib.Path("/usr/share/postgresql/15/extension/pg_cron.control").exists()
SETTINGS = "shared_preload_libraries = pg_cron\ncron.database_name = defaultdb\nwal_level = logical\n"
NEVER = "'0 0 30 2 *'"
JOBS = """SELECT jobid, schedule, command, nodename, database, username, active, jobname
          FROM cron.job ORDER BY 1"""
SCHEDULES = ["1,2-9/3 */2 30 feb SUN", "0 0 30 2 0-7", "@yearly", "60 * * * *", "* * 0 * *", "* * * * 8",
             "* * * *",
             "1/5 * * * *", "*/0 * * * *", "* * * mon *", "@often", "", "60 seconds"]
STATEMENTS = [
    f"SELECT cron.schedule({NEVER}, 'SELECT 1')",
    f"SELECT cron.schedule('named', {NEVER}, 'SELECT 2')",
    "SELECT cron.schedule('named', '1 1 30 2 *', 'SELECT ''3''')",
    f"SELECT cron.schedule_in_database('there', {NEVER}, 'SELECT', 'postgres', 'ann', false)",
    *(f"SELECT cron.schedule_in_database('bad', {NEVER}, 'SELECT', {rest})"
      for rest in ("'missing'", "'postgres', 'missing'", "'postgres', 'nologin'", "'closed', 'ann'")),
    "SELECT cron.schedule(NULL, 'SELECT') IS NULL",
    f"SELECT cron.schedule(NULL, {NEVER}, 'SELECT')",
    "SELECT cron.schedule('a', NULL, 'SELECT')",
    f"SELECT cron.schedule('a', {NEVER}, NULL)",
    *(f"SELECT cron.alter_job({arguments})" for arguments in (
        "1, command => 'SELECT 4', active => false",
        "1, '2 2 30 2 *', database => 'postgres', username => 'ann'",
        "1", "NULL", "99, active => true", "1, 'often'", "1, database => 'missing'",
        "1, username => 'nologin'")),
    "SELECT cron.unschedule(99)", "SELECT cron.unschedule('missing')", "SELECT cron.unschedule('there')",
    JOBS,
    "SET ROLE ann",
    f"SELECT cron.schedule('named', {NEVER}, 'SELECT 5')",
    "SELECT cron.unschedule(2)", "SELECT cron.unschedule('there')",
    "SELECT cron.alter_job(1, active => true)",
    "DELETE FROM cron.job", "DELETE FROM cron.job_run_details",
    JOBS,
    "RESET ROLE", "GRANT EXECUTE ON FUNCTION cron.alter_job, cron.schedule_in_database TO ann",
    "SET ROLE ann",
    "SELECT cron.alter_job(2, active => false)", "SELECT cron.alter_job(1, username => 'root')",
    f"SELECT cron.schedule_in_database('a', {NEVER}, 'SELECT', 'postgres', 'root')",
    "SELECT cron.unschedule(1)",
    "RESET ROLE",
    *(f"SELECT cron.unschedule(cron.schedule('{schedule}', 'SELECT'))" for schedule in SCHEDULES),
    JOBS,
    """SELECT string_agg(attname, ',' ORDER BY attrelid::regclass::text, attnum) FROM pg_attribute
       WHERE attrelid IN ('cron.job'::regclass, 'cron.job_run_details'::regclass) AND attnum > 0""",
    "SELECT extrelocatable, cardinality(extconfig) FROM pg_extension WHERE extname = 'pg_cron'",
]
ROLES = ["CREATE USER ann", "CREATE ROLE nologin"]


def dump(url: str, *flags: str) -> str:
    return subprocess.check_output([c.postgres_program("pg_dump"), *flags, url], text=True)


@requires(HAS_PG_CRON, "postgresql-15-cron")
class CronPostgresTest(unittest.TestCase):
    def setUp(self):
        postgres = self.enterContext(logic_servers.PostgresServer(SETTINGS))
        self.postgres = f"postgresql://root@127.0.0.1:{postgres.port}/defaultdb"
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        self.steno = cluster.nodes[0].url

    def test_functions_and_dumps(self):
        def answers(url):
            self.assertEqual("", cron.psql(
                url, *ROLES, "CREATE DATABASE closed", "REVOKE ALL ON DATABASE closed FROM PUBLIC",
                "CREATE EXTENSION pg_cron", "GRANT USAGE ON SCHEMA cron TO ann"))
            # pg_cron reports most errors as XX000.
            return re.sub(r"(?m)^\w{5}: ", "error: ", cron.psql(url, *STATEMENTS))
        self.maxDiff = None
        self.assertEqual(answers(self.steno), answers(self.postgres))

        jobs = cron.psql(self.postgres, JOBS)
        for source, target in ((self.steno, self.postgres), (self.postgres, self.steno)):
            said = cron.psql(target, "DROP EXTENSION pg_cron", dump(source))
            # Before 1.5, pg_cron was not in pg_catalog.
            self.assertNotRegex(said, r'(?m)^\w{5}: (?!extension "pg_cron" is not created in schema)')
            self.assertEqual(cron.psql(target, JOBS), jobs)

    def test_a_migration_leaves_the_jobs_at_the_source(self):
        cron.psql(self.postgres, "CREATE EXTENSION pg_cron", "CREATE TABLE t (a int PRIMARY KEY)",
                  f"SELECT cron.schedule({NEVER}, 'SELECT')")
        environment = {**os.environ, "PATH": f"{logic_servers.PG_BIN}:{os.environ['PATH']}"}

        def migrate(*flags):
            done = subprocess.run([c.binary(), "migrate", f"--from={self.postgres}", f"--url={self.steno}",
                                   *flags],
                                  capture_output=True, text=True, timeout=300, env=environment, check=False)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            return done.stdout
        self.assertIn("the jobs of pg_cron are not copied", migrate())
        migrate("--cutover")
        cron.psql(self.postgres, "BEGIN READ WRITE", "ALTER DATABASE defaultdb RESET ALL", "COMMIT")
        self.assertEqual(cron.psql(self.steno, JOBS), "")
        cron.psql(self.steno, dump(self.postgres, "--data-only", "--table=cron.job"))
        for url in (self.steno, self.postgres):
            self.assertEqual(cron.psql(url, f"SELECT cron.schedule({NEVER}, 'SELECT 2')"), "2")
        self.assertEqual(cron.psql(self.steno, JOBS), cron.psql(self.postgres, JOBS))
