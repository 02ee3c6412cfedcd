"""A node that has lost its disk comes back as a new one: it does not vote under the old name, and takes
the place of the lost one's replica."""

import re
import shutil
import subprocess
import unittest

from harness import cluster as c

REPLACE_AFTER_S = 5
REPLACED_TIMEOUT_S = 60


class LostNodeTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        for node in self.cluster.nodes:
            node.start(f"--replace-after={REPLACE_AFTER_S}")
        c.wait_until(self.cluster.init, c.START_TIMEOUT_S, "steno init")
        for node in self.cluster.nodes:
            self.cluster.wait_serving(node)
        self.cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT)")
        self.cluster.sql("INSERT INTO t VALUES (1, 10)")
        c.wait_until(lambda: len(self.cluster.replicas()) == 3, 20, "three replicas")

    def test_an_emptied_store_is_a_new_node_and_replaces_the_lost_one(self):
        lost = self.cluster.nodes[2]
        old = lost.number()
        lost.kill()
        self.assert_missed(old)
        shutil.rmtree(lost.store)
        lost.start(f"--replace-after={REPLACE_AFTER_S}")
        self.cluster.wait_serving(lost)
        new = lost.number()
        self.assertGreater(new, max(node.number() for node in self.cluster.nodes[:2]))
        self.assertNotEqual(old, new)
        others = [str(node.number()) for node in self.cluster.nodes[:2]]
        c.wait_until(lambda: self.cluster.replicas() == sorted([*others, str(new)]),
                     REPLACED_TIMEOUT_S, f"node {new} in the place of node {old}")
        self.assert_forgotten(old, successor=new)
        self.cluster.sql("INSERT INTO t VALUES (2, 20)")
        # Its copy counts: with it and one more there is a quorum.
        self.cluster.nodes[0].kill()
        c.wait_until(lost.serves, 30, "service by the new node and one old one")
        self.assertEqual("30", lost.sql("SELECT sum(v) FROM t"))
        lost.sql("INSERT INTO t VALUES (3, 30)")

    def test_commands_do_not_take_a_stranger_for_a_member(self):
        first, second, _ = self.cluster.nodes
        first.kill()
        shutil.rmtree(first.store)
        first.join = first.rpc
        first.start()
        c.wait_until(lambda: "waiting to be" in self.node_command("status").stdout, 30, "its start")
        refused = self.node_command("decommission", str(second.number()))
        self.assertEqual(1, refused.returncode, refused.stdout)
        self.assertIn("reaches no quorum", refused.stderr)
        refused = subprocess.run([c.binary(), "debug", "recover", "--insecure", f"--host={first.rpc}"],
                                 capture_output=True, text=True, timeout=60)
        self.assertIn("belongs to no cluster", refused.stderr)
        c.wait_until(self.cluster.init, c.START_TIMEOUT_S, "a second cluster")
        status = self.node_command("status", asked=second).stdout
        self.assertIn("a node of another cluster is there", status)

    def test_a_node_is_found_by_any_of_its_addresses(self):
        node = self.cluster.nodes[2]
        for address in (f"127.0.0.1:{node.sql_port}", f"localhost:{node.sql_port}",
                        f"localhost:{node.rpc_port}"):
            kept = self.node_command("decommission", "--cancel", address)
            self.assertIn(f"node {node.number()} is active", kept.stdout, kept.stderr)

    def test_a_node_that_was_replaced_comes_back_as_a_gateway(self):
        away = self.cluster.nodes[2]
        old = str(away.number())
        away.kill()
        spare = c.Node(self.cluster.directory, "spare", c.free_ports(3))
        spare.join = away.join
        self.cluster.nodes.append(spare)
        spare.start(f"--replace-after={REPLACE_AFTER_S}")
        c.wait_until(lambda: len(self.cluster.replicas()) == 3 and old not in self.cluster.replicas(),
                     REPLACED_TIMEOUT_S, f"another node in the place of node {old}")
        # After a restart of all others, only its record says that it is a member.
        others = self.cluster.alive()
        for node in others:
            node.kill()
        for node in others:
            node.start(f"--replace-after={REPLACE_AFTER_S}")
        c.wait_until(lambda: re.findall("! (.*)", self.node_command("status").stdout)
                     == [f"node {old} does not answer"], REPLACED_TIMEOUT_S, "it is still reported")
        away.start()
        self.cluster.wait_serving(away)
        c.wait_until(lambda: away.health() == 200, 20, "clients are sent to it")
        c.wait_until(lambda: away.metric("steno_ranges_unavailable") == 0, 20,
                     "its old replica is forgotten")
        c.wait_until(lambda: away.health("/ready") == 200, 30, "nobody waits for its data")
        c.wait_until(lambda: self.node_command("status").returncode == 0, 20, "all is well")

    def assert_missed(self, lost):
        """As long as there is no other node that could take its place."""
        c.wait_until(lambda: "range 1: 2 of 3 replicas" in self.node_command("status").stdout, 30,
                     "the replica is missed")
        status = self.node_command("status")
        self.assertEqual(1, status.returncode, status.stdout)
        self.assertIn(f"node {lost} does not answer", status.stdout)
        c.wait_until(lambda: sorted(node.metric("steno_range_replicas_missing")
                                    for node in self.cluster.alive()) == [0, 1], 30, "the leader misses it")
        [stopped] = set(self.cluster.nodes) - set(self.cluster.alive())
        for name in (str(lost), f"0{lost}", f"127.0.0.1:{stopped.sql_port}"):
            refused = self.node_command("decommission", name)
            self.assertEqual(1, refused.returncode, refused.stdout)
            self.assertIn(f"node {lost} has a replica of range 1", refused.stderr)
        unmatched = self.node_command("decommission", f"localhost:{stopped.sql_port}")
        self.assertEqual(0, unmatched.returncode, unmatched.stderr)
        self.assertIn(f"is another name of it: steno node decommission {lost}", unmatched.stderr)

    def assert_forgotten(self, lost, successor):
        status = self.node_command("status")
        self.assertEqual(1, status.returncode, status.stdout)
        self.assertIn(f"node {lost} is lost: node {successor} answers at its address", status.stdout)
        self.assertEqual(1, status.stdout.count(f"node {successor}  version"), status.stdout)
        refused = self.node_command("decommission", str(successor))
        self.assertEqual(1, refused.returncode, refused.stdout)
        self.assertIn(f"node {successor} has a replica of range 1", refused.stderr)
        refused = self.node_command("decommission", self.cluster.node(successor).rpc)
        self.assertIn(f"names both the lost node {lost} and the running node {successor}", refused.stderr)
        for answer in (f"node {lost} is decommissioned", "nothing to do"):
            result = self.node_command("decommission", str(lost))
            self.assertEqual(0, result.returncode, result.stderr)
            self.assertIn(answer, result.stdout)
        c.wait_until(lambda: all(n.metric("steno_nodes_silent") == 0 for n in self.cluster.nodes),
                     20, "all have forgotten it")
        c.wait_until(lambda: self.node_command("status").returncode == 0, 20, "all is well")
        self.assertNotIn(f"node {lost} ", self.node_command("status").stdout)

    def node_command(self, *arguments, asked=None):
        host = (asked or self.cluster.nodes[0]).rpc
        return subprocess.run([c.binary(), "node", *arguments, "--insecure", f"--host={host}"],
                              capture_output=True, text=True, timeout=60)

    def test_a_store_that_lost_a_part_does_not_start(self):
        for part in ("raft", "state"):
            with self.subTest(part):
                node = self.cluster.nodes[1 if part == "raft" else 2]
                node.kill()
                shutil.rmtree(node.store / part)
                node.start()
                self.assertNotEqual(0, node.wait())
                self.assertIn(f"{node.store}/{part} is missing or empty", node.log_text())
        node = self.cluster.nodes[0]
        node.kill()
        for segment in node.store.glob("raft/*"):
            segment.write_bytes(b"")
        node.start()
        c.wait_until(lambda: "its Raft log has no valid record" in node.log_text(), 30, "the damage is found")

    def test_a_store_that_lost_its_identity_does_not_join(self):
        node = self.cluster.nodes[1]
        (node.store / "IDENTITY").unlink()
        status = subprocess.run([c.binary(), "node", "status", "--insecure", f"--host={node.rpc}"],
                                capture_output=True, text=True, timeout=60)
        self.assertIn("its store has been deleted", status.stdout)
        node.kill()
        node.start()
        self.assertNotEqual(0, node.wait())
        self.assertIn("has no IDENTITY", node.log_text())
        shutil.rmtree(node.store)
        node.start()
        self.cluster.wait_serving(node)


if __name__ == "__main__":
    unittest.main()
