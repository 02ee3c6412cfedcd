"""A write that the server has run again does not commit after its session has lost an advisory lock."""

import concurrent.futures
import sys
import unittest

import cluster as c

sys.path.insert(0, str(c.ROOT / "tests/sql"))

import wire  # noqa: E402 (found by the path above)

SCHEMA = """
CREATE TABLE t (v int); INSERT INTO t VALUES (0); CREATE TABLE work (run int); CREATE SEQUENCE runs;
CREATE FUNCTION slow(v int) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
  PERFORM setval('runs', v + 10);
  PERFORM pg_sleep(2);
  RETURN v;
END $$"""


class AdvisoryLossTest(unittest.TestCase):
    def test_extended_protocol(self) -> None:
        with c.Cluster(nodes=3) as cluster, concurrent.futures.ThreadPoolExecutor(1) as pool:
            cluster.start()
            other = cluster.node(cluster.leader())
            own = next(node for node in cluster.nodes if node is not other)
            other.sql(SCHEMA)
            holder = wire.Connection(own.sql_port, "root", "defaultdb")
            self.addCleanup(holder.close)
            holder.simple("SELECT pg_advisory_lock(1)")
            # On a busy machine, starting psql can take longer than the function sleeps.
            rival = wire.Connection(other.sql_port, "root", "defaultdb")
            self.addCleanup(rival.close)

            def wait_for_run(number: int) -> None:
                c.wait_until(lambda: rival.simple("SELECT last_value - 10 FROM runs").rows == [[str(number)]],
                             20, "the function runs", 0.02)
            writing = pool.submit(holder.extended, "INSERT INTO work SELECT slow(v) FROM t")
            wait_for_run(0)
            # The first commit fails, and the second run is stopped until the lock has passed on.
            self.assertIsNone(rival.simple("UPDATE t SET v = 1 + (SELECT count(*) FROM work)").error)
            wait_for_run(1)
            own.pause()
            try:
                other.sql("SELECT pg_advisory_lock(1)")
            finally:
                own.resume()
            concurrent.futures.wait([writing], 60)
            self.assertEqual("", other.sql("TABLE work"))


if __name__ == "__main__":
    unittest.main()
