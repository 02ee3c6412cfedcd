"""Nodes on several machines find each other by what they are told to listen on, whatever that is."""

import re
import unittest

from harness import cluster as c
from harness import hosts


class HostNode(c.Node):
    """A node on a machine of its own, which listens on every address."""

    def __init__(self, directory, host: hosts.Host):
        super().__init__(directory, host.name, (26257, 5433, 8080))
        self.host = host

    def command(self, *extra: str):
        return self.host.command(
            c.binary(), "start", "--insecure", f"--store={self.store}", "--listen=0.0.0.0:26257",
            "--sql=:5433", "--http=0.0.0.0:8080", "--join=all:26257", *extra)

    def steno(self, *arguments: str):
        return self.host.run(c.binary(), *arguments)

    def serves(self) -> bool:
        url = f"--url=postgresql://root@{self.name}:5433/defaultdb"
        return self.steno("sql", url, "-c", "SELECT 1").returncode == 0


class AddressesTest(unittest.TestCase):
    def start_on_hosts(self):
        machines = self.enterContext(hosts.Hosts(3))
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.nodes = [HostNode(cluster.directory, host) for host in machines]
        for node in cluster.nodes:
            node.start()
        first = cluster.nodes[0]
        init = first.steno("init", "--insecure", "--if-needed", "--nodes=3")
        self.assertEqual(0, init.returncode, init.stderr)
        self.assertIn("data has 3 replicas", init.stdout)
        for node in cluster.nodes:
            cluster.wait_serving(node)
        return cluster.nodes

    def test_a_network_that_drops_large_packets(self):
        nodes = self.start_on_hosts()
        nodes[0].steno("sql", "-c", "CREATE TABLE t (a text)").check_returncode()
        nodes[0].host.drop_large_packets()
        for node in nodes:
            for text in ("INSERT INTO t VALUES (repeat('x', 100000))", "TABLE t"):
                c.wait_until(lambda node=node, text=text: node.steno("sql", "-c", text).returncode == 0,
                             40, f"{text} on {node.name}")
        self.assertIn("Check the MTU", nodes[0].log_text())

    def test_every_address_and_one_name_for_all(self):
        listed = self.start_on_hosts()[0].steno("node", "ls", "--insecure").stdout
        self.assertEqual([(f"host{i}:26257", f"host{i}:5433", f"host{i}:8080") for i in (1, 2, 3)],
                         sorted(re.findall(r"(host\S+) +(host\S+) +(host\S+) +yes", listed)), listed)

    def test_slow_name_of_a_dead_node(self):
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.fake_names()
        for node in cluster.nodes:
            node.environment["STENO_ADVERTISE"] = f"{node.name}.test"
        cluster.start()
        dead, other, restarted = cluster.nodes
        c.wait_until(lambda: re.search(r"\{\d+,\d+,\d+\}", other.sql("SHOW RANGES")), 60, "replicas")
        c.wait_until(lambda: all(node.health("/ready") == 200 for node in cluster.nodes), 60, "readiness")
        dead.kill()
        restarted.kill()
        restarted.environment["SLOW_NAME"] = f"{dead.name}.test"
        restarted.start()
        cluster.wait_serving(restarted)
        restarted.sql("CREATE TABLE t (a int)")


if __name__ == "__main__":
    unittest.main()
