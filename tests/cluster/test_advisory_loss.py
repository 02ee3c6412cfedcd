"""An advisory lock makes a transaction fail only if it is lost, or part of a deadlock."""

import concurrent.futures
import unittest

from harness import cluster as c
from harness import wire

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

    def test_renewal_during_a_commit(self) -> None:
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            cluster.sql("CREATE TABLE t (v int)")
            with c.Client(cluster.nodes[0]) as holder, c.Client(cluster.nodes[0]) as reader:
                holder.run("SELECT pg_advisory_lock(1)")
                # Each commit waits a second for a reservation, and the node renews its locks every four.
                for i in range(5):
                    reader.run(f"CREATE TABLE t{i} (v int); BEGIN; INSERT INTO t VALUES (0); TABLE t{i}")
                    self.assertEqual("", holder.run("BEGIN ISOLATION LEVEL READ COMMITTED; SAVEPOINT s;"
                                                    f"INSERT INTO t{i} VALUES (1); COMMIT"))
                    reader.run("ROLLBACK")

    def test_many_holders_of_a_shared_lock(self) -> None:
        with c.Cluster(nodes=3) as cluster, concurrent.futures.ThreadPoolExecutor(45) as pool:
            cluster.start()

            def take_often(node: c.Node) -> None:
                connection = wire.Connection(node.sql_port, "root", "defaultdb")
                self.addCleanup(connection.close)
                for _ in range(4):
                    self.assertIsNone(connection.simple("SELECT pg_advisory_xact_lock_shared(1)").error)
            list(pool.map(take_often, cluster.nodes * 15))

    def test_deadlock_with_an_index_build(self) -> None:
        with c.Cluster(nodes=1) as cluster, concurrent.futures.ThreadPoolExecutor(1) as pool:
            cluster.start()
            cluster.sql("CREATE TABLE t (v int); ALTER DATABASE defaultdb SET statement_timeout = '30s'")
            with c.Client(cluster.nodes[0]) as builder, c.Client(cluster.nodes[0]) as writer:
                builder.run("SELECT pg_advisory_lock(1)")
                writer.run("BEGIN; INSERT INTO t VALUES (1)")
                waiting = pool.submit(writer.run, "SELECT pg_advisory_lock(1)")
                self.assertEqual("", builder.run("CREATE INDEX CONCURRENTLY ON t (v)"))
                self.assertIn("40P01", waiting.result())


if __name__ == "__main__":
    unittest.main()
