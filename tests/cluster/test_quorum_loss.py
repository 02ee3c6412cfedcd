"""Without a quorum there is an error in bounded time; with it back, service, without a hand."""

import threading
import time
import unittest

import psycopg2

import cluster as c

# A request looks for a leaseholder for 8 s (kv/api/limits.h); the rest is connecting and rounding up.
ERROR_TIMEOUT_S = 20
RECOVERY_TIMEOUT_S = 20


class QuorumLossTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT)")
        self.cluster.sql("INSERT INTO t VALUES (1, 10)")

    def assert_fails_in_time(self, statement):
        begin = time.monotonic()
        with self.assertRaises(c.SqlError) as raised:
            self.cluster.nodes[0].sql(statement, timeout_s=ERROR_TIMEOUT_S)
        self.assertLess(time.monotonic() - begin, ERROR_TIMEOUT_S)
        self.assertNotEqual("", raised.exception.state, "the node itself answers, with an SQLSTATE")
        self.assertTrue(self.cluster.nodes[0].alive())

    def assert_recovers(self):
        def writes():
            try:
                self.cluster.nodes[0].sql("UPDATE t SET v = v + 1 WHERE id = 1", timeout_s=10)
                return True
            except (c.SqlError, TimeoutError):
                return False
        c.wait_until(writes, RECOVERY_TIMEOUT_S, "writes after the quorum is back")
        # What had failed without a quorum happened once or not at all, and does not change any more.
        before = self.cluster.sql("SELECT count(*) FROM t WHERE id = 2")
        self.assertIn(before, ("0", "1"))
        self.cluster.sql("INSERT INTO t VALUES (3, 30)")
        self.assertEqual(before, self.cluster.sql("SELECT count(*) FROM t WHERE id = 2"))
        self.assertEqual("30", self.cluster.sql("SELECT v FROM t WHERE id = 3"))

    def test_two_of_three_killed(self):
        for node in self.cluster.nodes[1:]:
            node.kill()
        self.assert_fails_in_time("INSERT INTO t VALUES (2, 20)")
        self.assert_fails_in_time("INSERT INTO t VALUES (2, 20)")
        # Probes tell who is to take clients from who is to be started again.
        self.assertEqual(503, self.cluster.nodes[0].health())
        self.assertEqual(200, self.cluster.nodes[0].health("/livez"))
        self.cluster.nodes[1].start()
        self.assert_recovers()
        c.wait_until(lambda: self.cluster.nodes[0].health() == 200, RECOVERY_TIMEOUT_S, "health")
        self.cluster.nodes[2].start()
        self.cluster.wait_serving(self.cluster.nodes[2])
        self.assertEqual("30", self.cluster.nodes[2].sql("SELECT v FROM t WHERE id = 3"))

    def test_a_cancelled_commit_leaves_its_session_alone(self) -> None:
        c.wait_until(self.cluster.whole, c.START_TIMEOUT_S, "three replicas")
        gateway = self.cluster.node(c.wait_until(self.cluster.leader, c.START_TIMEOUT_S, "a lease"))
        others = [node for node in self.cluster.nodes if node is not gateway]
        connection = psycopg2.connect(gateway.url)
        self.addCleanup(connection.close)
        cursor = connection.cursor()
        cursor.execute("CREATE TEMP TABLE kept (a int)")
        connection.commit()
        cursor.execute("INSERT INTO t VALUES (2, 20); INSERT INTO kept VALUES (1)")
        for node in others:
            node.pause()
        cancel = threading.Timer(0.5, connection.cancel)
        cancel.start()
        with self.assertRaises(psycopg2.OperationalError):
            connection.commit()
        cancel.join()
        # The commit ends in the middle of the session's next transaction.
        cursor.execute("DISCARD TEMP")
        for node in others:
            node.resume()
        self.assert_recovers()
        connection.rollback()
        cursor.execute("TABLE kept")
        self.assertEqual([], cursor.fetchall())

    def test_two_of_three_paused(self):
        for node in self.cluster.nodes[1:]:
            node.pause()
        self.assert_fails_in_time("INSERT INTO t VALUES (2, 20)")
        for node in self.cluster.nodes[1:]:
            node.resume()
        self.assert_recovers()


if __name__ == "__main__":
    unittest.main()
