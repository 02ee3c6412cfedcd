"""Upgrades three nodes of release 0.5 one at a time under load and kills, and finalizes.

CI has no build of that release, so run this by hand:

    STENO_OLD_BINARY=/path/to/0.5/steno python3 -m unittest rolling_upgrade
"""

import os
import subprocess
import unittest

from harness import cluster as c
from test_pgbench_kill import PROGRESS, Load
from test_scaling import TIMEOUT_S, LoadedClusterTest, add_node, replicas, steno


def store_version(node):
    return (node.store / "IDENTITY").read_bytes()[8]


class RollingUpgradeTest(LoadedClusterTest):
    def wait_for_progress(self, load, what):
        goal = load.acknowledged + PROGRESS
        c.wait_until(lambda: load.acknowledged >= goal, TIMEOUT_S, f"progress {what}")

    def restart(self, node, binary, load, kill=False):
        if kill:
            node.kill()
            self.wait_for_progress(load, f"without {node.name}")
        else:
            self.assertEqual(0, node.stop())
        node.binary = binary
        node.start()
        self.cluster.wait_serving(node)
        c.wait_until(self.cluster.whole, TIMEOUT_S, f"the cluster is healthy with {node.name}")
        self.wait_for_progress(load, f"with {node.name} restarted")

    def test_upgrade_under_load(self):
        old = os.environ["STENO_OLD_BINARY"]
        for node in self.cluster.nodes:
            node.binary = old
        first = self.start()
        _, second, third = self.cluster.nodes
        self.create_workload_tables(first)
        self.assertEqual("8", first.sql("SHOW steno.format"))
        with Load(self.cluster) as load:
            clients = [self.start_appends(third, 1)]
            self.wait_for_progress(load, "before the upgrade")
            self.restart(first, None, load)
            clients.append(self.start_appends(first, 1_000_000))
            self.assertIn("still runs release 0.5", steno(first, "cluster", "finalize").stderr)
            with self.assertRaisesRegex(c.SqlError, "55000"):
                first.sql("ALTER SYSTEM SET steno.format = 9")
            first.sql("ALTER TABLE pgbench_accounts SPLIT AT VALUES (5000)")
            # Until the upgrade is finalized, a node can go back.
            for binary in (None, old, None):
                self.restart(second, binary, load)
            # Each release recovers from the other's crash, and settles the other's transactions.
            for node, binary in ((third, old), (first, old), (second, None), (first, None)):
                self.restart(node, binary, load, kill=True)
            self.restart(third, None, load)
            self.assertEqual("8", first.sql("SHOW steno.format"))
            finalized = steno(first, "cluster", "finalize")
            self.assertEqual(0, finalized.returncode, finalized.stderr)
            c.wait_until(lambda: all(store_version(node) == 7 for node in self.cluster.nodes),
                         TIMEOUT_S, "all stores have the version of format 9")
            first.sql("CREATE TABLESPACE named")
            # Locks in pgbench's order avoid a deadlock with it.
            first.sql("LOCK pgbench_accounts, pgbench_tellers, pgbench_branches, pgbench_history; "
                      "ALTER TABLE ALL IN TABLESPACE pg_default SET TABLESPACE named")
            self.wait_for_progress(load, "in a tablespace")
            added = add_node(self.cluster)
            c.wait_until(lambda: sum(added.number() in nodes for nodes in replicas(first)) >= 5,
                         TIMEOUT_S, "the new node has its share")
            second.kill()
            self.wait_for_progress(load, "after a crash")
            second.binary = old
            second.start()
            self.assertNotEqual(0, second.wait())
            self.assertIn("has store format 7, this program reads formats 1 to 6", second.log_text())
            second.binary = None
            second.start()
            self.cluster.wait_serving(second)
        self.check_appends(second, clients)
        for node in self.cluster.nodes:
            self.check_bank(node, load)
        checked = subprocess.run([c.binary(), "check", "--url", first.url], capture_output=True, text=True)
        self.assertEqual(0, checked.returncode, checked.stdout + checked.stderr)

    def test_the_old_release_returns_to_the_link_after_it_has_tried_grpc(self):
        old, other, new = self.cluster.nodes
        old.binary = other.binary = os.environ["STENO_OLD_BINARY"]
        self.start()  # the new node joins a cluster of format 8 with an empty store
        self.assertEqual(6, store_version(new))
        # The kernel accepts the connection of the restarted node, and nobody answers its handshake.
        new.pause()
        old.kill()
        old.log.unlink()
        old.start()
        peer = f"peer=n{new.number()}"
        c.wait_until(lambda: f"{peer} error=no answer" in old.log_text(), TIMEOUT_S, "a failed handshake")
        new.resume()
        c.wait_until(lambda: f"link: connected {peer}" in old.log_text(), TIMEOUT_S, "the link is back")
        self.assertIn(f"rpc: no connection {peer}", old.log_text())
        other.kill()
        c.wait_until(old.serves, TIMEOUT_S, "a quorum of both releases")
        old.sql("CREATE TABLE t AS SELECT 1")
        self.assertEqual("1", new.sql("TABLE t"))


if __name__ == "__main__":
    unittest.main()
