"""Scheduled jobs on real nodes: their runs, a killed node, and copies."""

import os
import subprocess
import unittest

import cron
from harness import cluster as c

LAST_RUN = """SELECT status || ': ' || split_part(return_message, E'\\n', 1) FROM cron.job_run_details
              JOIN cron.job USING (jobid) WHERE jobname = '{}' AND end_time IS NOT NULL
              ORDER BY runid DESC LIMIT 1"""
TICKS = """CREATE EXTENSION pg_cron; CREATE TABLE ticks (tick text);
           SELECT cron.schedule('tick', '1 second',
                                $$INSERT INTO ticks VALUES (current_setting('cron.scheduled_time'))$$)"""


def steno(node: c.Node, *arguments: str) -> str:
    done = subprocess.run([c.binary(), *arguments, "--insecure", f"--host={node.rpc}"], text=True,
                          timeout=300,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
                          env={**os.environ, "PATH": f"{os.environ['PATH']}:/usr/lib/postgresql/15/bin"})
    assert done.returncode == 0, done.stdout
    return done.stdout


class CronTest(unittest.TestCase):
    def start(self, nodes=1):
        cluster = self.enterContext(c.Cluster(nodes=nodes))
        cluster.start()
        return cluster

    def test_results_of_runs(self):
        node = self.start().nodes[0]
        node.sql("CREATE EXTENSION pg_cron; CREATE TABLE t (a int)")
        results = {
            "SELECT generate_series(1, 3000)": "succeeded: 3000 rows",
            "SELECT 1; INSERT INTO t VALUES (1)": "succeeded: INSERT 0 1",
            "VACUUM": "succeeded: VACUUM",
            "SELECT 1 / 0": "failed: ERROR:  division by zero",
            "BEGIN; INSERT INTO t VALUES (2)":
                "failed: the command has left a transaction open, which was rolled back",
            "COPY t TO STDOUT": "failed: COPY not supported",
            "SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(600)": "failed: job canceled"}
        for command in results:
            node.sql(f"SELECT cron.schedule('{command}', '1 second', '{command}')")
        for command, result in results.items():
            cron.await_value(node, LAST_RUN.format(command), result)
        self.assertEqual(node.sql("SELECT count(*) FROM t WHERE a = 2"), "0")
        self.assertEqual(node.sql("""SELECT bool_or(query = 'VACUUM'), bool_or(query LIKE '%job_state%')
                                     FROM steno.statement_history WHERE calls > 0"""), "t|f")
        c.wait_until(lambda: node.metric("steno_cron_jobs_failing") == 4, cron.WAIT_S, "the metric")

        node.sql("SELECT cron.unschedule(jobid) FROM cron.job")
        c.wait_until(lambda: node.metric("steno_cron_jobs_failing") == 0, cron.WAIT_S, "the metric")
        cron.await_value(node, "SELECT count(*) FROM cron.job_state", "0")

    def test_limits_and_cancellation(self):
        node = self.start().nodes[0]
        node.sql("ALTER SYSTEM SET cron.max_running_jobs = 1")
        node.sql("""CREATE EXTENSION pg_cron;
            INSERT INTO cron.job_run_details (jobid, status) SELECT 1, 'old' FROM generate_series(1, 1200);
            SELECT cron.schedule('1 second', 'SELECT pg_sleep(600)') FROM generate_series(1, 2)""")
        running = "SELECT string_agg(jobid::text, ',') FROM cron.job_run_details WHERE status = 'running'"
        cron.await_value(node, running, "1")
        node.sql("SELECT pg_sleep(1.5)")
        self.assertEqual(node.sql(running), "1")
        node.sql("SELECT cron.alter_job(1, active => false)")
        cron.await_value(node, running, "2")
        self.assertEqual(node.sql("SELECT count(*), min(runid) FROM cron.job_run_details WHERE jobid = 1"),
                         "1000|202")
        node.sql("ALTER SYSTEM SET cron.launch_active_jobs = off")
        cron.await_value(
            node, "SELECT count(*) FROM cron.job_run_details WHERE return_message = 'job canceled'", "2")
        self.assertEqual(node.metric("steno_cron_paused"), 1)

    def test_a_role_leaves_places_and_overdue_jobs_are_reported(self):
        node = self.start().nodes[0]
        node.sql("ALTER SYSTEM SET cron.max_running_jobs = 4")
        node.sql("CREATE EXTENSION pg_cron; CREATE USER alice; GRANT USAGE ON SCHEMA cron TO alice")
        node.sql("""SET ROLE alice;
            SELECT cron.schedule('1 second', 'SELECT pg_sleep(600)') FROM generate_series(1, 4)""")
        running = "SELECT count(*) FROM cron.job_run_details WHERE status = 'running' AND username = 'alice'"
        cron.await_value(node, f"SELECT ({running}) > 1")
        node.sql("SELECT cron.schedule('other', '1 second', 'SELECT 1')")
        cron.await_value(node, LAST_RUN.format("other"), "succeeded: 1 row")
        self.assertEqual(node.sql(running), "2")
        self.assertEqual(node.metric("steno_cron_jobs_failing"), 0)
        node.sql("UPDATE cron.job_state SET handled_until = now() - interval '2 min' WHERE jobid <= 4")
        c.wait_until(lambda: "4 scheduled jobs are failing" in node.sql("TABLE steno.problems"), cron.WAIT_S,
                     "the problem")

    def test_a_job_does_not_empty_a_restored_table(self):
        cluster = self.start()
        node = cluster.nodes[0]
        node.sql("CREATE EXTENSION pg_cron; CREATE TABLE t AS SELECT generate_series(1, 100) id")
        place = cluster.directory / "backups"
        steno(node, "backup", f"--to={place}")
        self.assertNotIn("jobs", steno(node, "restore", f"--from={place}", "--table=t", "--as=early"))
        node.sql("SELECT cron.schedule('1 second', 'DELETE FROM t')")
        cron.await_value(node, "SELECT count(*) FROM t", "0")
        with self.assertRaisesRegex(AssertionError, "already exists"):
            steno(node, "restore", f"--from={place}", "--table=t")
        self.assertEqual(node.sql("SHOW cron.launch_active_jobs"), "on")
        node.sql("DROP TABLE t")
        self.assertIn("scheduled jobs are turned off", steno(node, "restore", f"--from={place}", "--table=t"))
        node.sql("SELECT pg_sleep(1.5)")
        self.assertEqual(node.sql("SELECT count(*) FROM t"), "100")

    def test_a_killed_node_and_a_recovery(self):
        cluster = self.start(nodes=3)
        cluster.sql(TICKS)
        cluster.sql("""CREATE TABLE starts (pid int); SELECT cron.schedule('long', '1 second',
            'BEGIN; INSERT INTO starts VALUES (pg_backend_pid()); COMMIT; SELECT pg_sleep(600)')""")
        cron.await_value(cluster.nodes[0], "SELECT count(*) FROM starts", "1")
        cron.launcher(cluster).kill()
        node, other = cluster.alive()
        c.wait_until(node.serves, cron.WAIT_S, "a leader")
        cron.await_value(node, LAST_RUN.format("long"), "failed: server restarted")
        cron.await_value(node, "SELECT count(DISTINCT pid) FROM starts", "2")
        before = node.sql("SELECT count(*) FROM ticks")
        cron.await_value(node, f"SELECT count(*) > {before} FROM ticks")
        self.assertEqual(node.sql("SELECT count(*) = count(DISTINCT tick) FROM ticks"), "t")

        other.kill()
        c.wait_until(lambda: "nothing to recover" not in steno(node, "debug", "recover"), cron.WAIT_S,
                     "no quorum")
        self.assertIn("cron.launch_active_jobs is now off", steno(node, "debug", "recover", "--apply"))
        cluster.wait_serving(node)
        cron.await_value(node, "SHOW cron.launch_active_jobs", "off")

    def test_copies_are_inert(self):
        cluster = self.start()
        node = cluster.nodes[0]
        node.sql("CREATE DATABASE app")
        node.sql("ALTER SYSTEM SET cron.database_name = app")
        app = cron.url_of(node, database="app")
        self.assertEqual(cron.psql(app, TICKS), "1")
        runs = "SELECT count(*) FROM cron.job_run_details"
        c.wait_until(lambda: cron.psql(app, "SELECT count(*) > 0 FROM ticks") == "t", cron.WAIT_S, "a tick")
        node.sql("CREATE USER carl")
        self.assertEqual("2", cron.psql(
            app, "SELECT cron.schedule_in_database('lost', '1 second', 'SELECT', 'postgres', 'carl')",
            "REVOKE DELETE ON cron.job_run_details FROM PUBLIC"))
        node.sql("ALTER ROLE carl RENAME TO old_carl; CREATE USER carl SUPERUSER")
        place = cluster.directory / "backups"
        steno(node, "backup", f"--to={place}")

        node.sql("CREATE DATABASE clone TEMPLATE app")
        self.assertIn("jobs do not run",
                      steno(node, "restore", f"--from={place}", "--database=app", "--as=dumped"))
        fresh = self.start().nodes[0]
        self.assertIn("scheduled jobs are turned off", steno(fresh, "restore", f"--from={place}"))
        copies = [cron.url_of(node, database="clone"), cron.url_of(node, database="dumped"),
                  cron.url_of(fresh, database="app")]
        counts = [cron.psql(url, runs) for url in copies]
        later = f"SELECT count(*) >= {int(cron.psql(app, runs)) + 4} FROM cron.job_run_details"
        c.wait_until(lambda: cron.psql(app, later) == "t", cron.WAIT_S, "the original goes on")
        for url, count in zip(copies, counts):
            self.assertEqual(cron.psql(url, runs, "SELECT jobid, jobname FROM cron.job ORDER BY 1"),
                             f"{count}\n1|tick\n2|lost")
        # The dump has the sequences too.
        self.assertEqual(cron.psql(copies[1], "SELECT cron.schedule('@daily', 'SELECT') > 2"),
                         "01000: the job does not run while cron.database_name names another database\nt")

        fresh.sql("ALTER SYSTEM SET cron.launch_active_jobs = on")
        c.wait_until(lambda: cron.psql(copies[2], runs) != counts[2], cron.WAIT_S, "the restored job runs")

        node.sql("DROP DATABASE app WITH (FORCE)")
        self.assertIn("scheduled jobs are turned off",
                      steno(node, "restore", f"--from={place}", "--database=app"))
        self.assertEqual(node.sql("SHOW cron.launch_active_jobs"), "off")
        self.assertEqual("t|f", cron.psql(app, """
            SELECT has_table_privilege('old_carl', 'cron.job_run_details', 'SELECT'),
                   has_table_privilege('old_carl', 'cron.job_run_details', 'DELETE')"""))
        # A job keeps its database, and does not pass to the role that has taken its owner's name.
        since = node.sql("SELECT now()")
        node.sql("ALTER SYSTEM SET cron.launch_active_jobs = on")
        results = f"""SELECT DISTINCT jobid, status FROM cron.job_run_details
                      WHERE start_time > '{since}' AND end_time IS NOT NULL ORDER BY 1"""
        c.wait_until(lambda: "\n" in cron.psql(app, results), cron.WAIT_S, "both jobs have run")
        self.assertEqual(cron.psql(app, results), "1|succeeded\n2|failed")
