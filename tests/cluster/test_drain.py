"""SIGTERM: probes see it at once, clients may finish, and who does not is told why it is disconnected."""

import signal
import threading
import unittest

from harness import cluster as c
from harness import wire


class DrainTest(unittest.TestCase):
    def test_probes_and_clients(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        cluster.start()
        cluster.sql("CREATE TABLE t (id INT PRIMARY KEY)")
        node.stop()
        node.start("--drain-timeout=4000")
        cluster.wait_serving(node)
        finishing, late, sleeping = (
            wire.Connection(node.sql_port, user="root", database="defaultdb") for _ in range(3))
        for connection in (finishing, late, sleeping):
            self.addCleanup(connection.close)
        for connection, row in ((finishing, 1), (late, 2)):
            connection.simple("BEGIN")
            self.assertIsNone(connection.simple(f"INSERT INTO t VALUES ({row})").error)
        errors = []
        sleeper = threading.Thread(
            target=lambda: errors.append(sleeping.simple("SELECT pg_sleep(60)").error))
        sleeper.start()
        self.assertEqual(200, node.health())
        node.process.terminate()
        c.wait_until(lambda: node.health() == 503, 3, "the probe is told")
        self.assertEqual([["1"]], finishing.simple("SELECT count(*) FROM t").rows)
        self.assertEqual("COMMIT", finishing.simple("COMMIT").tag)
        sleeper.join()
        errors.append(late.unasked().error)
        for error in errors:
            self.assertEqual(("FATAL", "57P01"), (error["S"], error["C"]))
        self.assertEqual(0, node.wait())
        node.start()
        cluster.wait_serving(node)
        self.assertEqual("1", cluster.sql("SELECT string_agg(id::text, ',') FROM t"))

    def test_clients_are_taken_while_load_balancers_notice(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        cluster.start()
        node.stop()
        node.start("--drain-wait=5")
        cluster.wait_serving(node)
        node.process.terminate()
        c.wait_until(lambda: node.health() == 503, 4, "the probe is told")
        self.assertEqual("1", node.sql("SELECT 1"))
        self.assertEqual(200, node.health("/livez"))
        self.assertEqual(0, node.wait())

    def test_a_hangup_drains_unless_it_is_ignored(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        self.addCleanup(signal.signal, signal.SIGHUP, signal.signal(signal.SIGHUP, signal.SIG_IGN))
        cluster.start()
        node.process.send_signal(signal.SIGHUP)
        self.assertEqual("1", node.sql("SELECT 1"))
        node.stop()
        signal.signal(signal.SIGHUP, signal.SIG_DFL)
        node.start()
        cluster.wait_serving(node)
        node.process.send_signal(signal.SIGHUP)
        self.assertEqual(0, node.wait())


if __name__ == "__main__":
    unittest.main()
