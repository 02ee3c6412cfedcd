"""Runs the recipe for expired rows in docs/jobs.md, beside updates and through the loss of its node."""

import re
import unittest

import cron
from harness import cluster as c


def recipe() -> str:
    section = (c.ROOT / "docs/jobs.md").read_text().split("## Deleting expired rows")[1]
    return str(re.findall(r"```sql\n(.*?)```", section, re.DOTALL)[0])


def check(test: unittest.TestCase, rows: int, wait_s: float) -> None:
    """A tenth of the rows have not expired. The others have only five different times."""
    with c.Cluster(nodes=3) as cluster:
        cluster.start()
        cluster.sql("ALTER SYSTEM SET cron.launch_active_jobs = off")
        cluster.sql("CREATE EXTENSION pg_cron")
        cluster.sql(recipe())
        cluster.sql("SELECT cron.alter_job(1, schedule => '1 second')")
        step = rows // 20
        for first in range(1, rows + 1, step):
            cluster.sql(f"""INSERT INTO sessions SELECT g, CASE WHEN g % 10 = 0 THEN timestamptz '2999-01-01'
                              ELSE timestamptz '2020-01-01' + g % 5 * interval '1 day' END, 'x'
                            FROM generate_series({first}, {first + step - 1}) g""", wait_s)
        # This stops the first run in its third batch, whatever the speed of the machine.
        cluster.sql("""CREATE TABLE hold (); INSERT INTO hold DEFAULT VALUES;
            CREATE SEQUENCE batches;
            CREATE FUNCTION held() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              IF nextval('batches') >= 3 AND EXISTS (SELECT FROM hold) THEN PERFORM pg_sleep(3600); END IF;
              RETURN NULL;
            END $$;
            CREATE TRIGGER held AFTER DELETE ON sessions EXECUTE FUNCTION held()""")
        cluster.sql("ALTER SYSTEM SET cron.launch_active_jobs = on")
        cron.await_value(cluster.nodes[0], "SELECT last_value >= 3 FROM batches")
        test.assertEqual(cluster.sql("SELECT count(*) FROM sessions", wait_s), str(rows - 2000))

        victim = cron.launcher(cluster)
        node = next(other for other in cluster.nodes if other is not victim)
        node.sql("DELETE FROM hold")
        extend = "UPDATE sessions SET expires_at = '2999-01-01' WHERE id = {} RETURNING id"
        with c.Client(node) as client:
            # The last expired row is locked while the job passes it.
            locked = rows - 1
            victim.kill()
            cron.await_value(node, "SELECT return_message FROM cron.job_run_details WHERE runid = 1",
                             "server restarted")
            extended = {client.run(f"BEGIN ISOLATION LEVEL READ COMMITTED; {extend.format(locked)}")}
            candidates = iter(range(rows - 6, 0, -10))

            def extend_until_done() -> bool:
                extended.add(node.sql(extend.format(next(candidates, 0))))
                return node.sql("SELECT count(*) FROM cron.job_run_details WHERE status = 'succeeded'") != "0"
            c.wait_until(extend_until_done, wait_s, "a run has deleted the rest")
            test.assertEqual(client.run("COMMIT"), "")

        extended.discard("")
        test.assertTrue(extended)
        kept = node.sql("SELECT id FROM sessions WHERE id % 10 <> 0 AND expires_at > now()", wait_s)
        test.assertEqual(set(kept.split()), extended)
        c.wait_until(lambda: node.sql("SELECT count(*) FROM sessions",
                                      wait_s) == str(rows // 10 + len(extended)),
                     wait_s, "only rows that have not expired are left")
        test.assertEqual(node.sql("SELECT return_message FROM cron.job_run_details WHERE status = 'failed'"),
                         "server restarted")
