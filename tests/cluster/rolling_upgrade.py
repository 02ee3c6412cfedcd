"""Upgrades three nodes of release 0.5 one at a time under load and kills, and finalizes.

CI has no build of that release, so run this by hand:

    STENO_OLD_BINARY=/path/to/0.5/steno python3 -m unittest rolling_upgrade
"""

import os
import subprocess
import time
import unittest

from harness import cluster as c
from harness import replication as r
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


class UnreadSlotTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]
        self.node.binary = self.old = os.environ["STENO_OLD_BINARY"]
        self.cluster.start("--locality=region=eu")
        self.node.sql("ALTER SYSTEM SET steno.gc_ttl = '1s'")
        self.node.sql("CREATE TABLESPACE eu WITH (regions = 'eu')")
        self.node.sql("CREATE TABLE plain (id int PRIMARY KEY, v int);"
                      "CREATE TABLE confined (id int PRIMARY KEY, v int) TABLESPACE eu;"
                      "CREATE PUBLICATION p FOR ALL TABLES")
        self.expected = []

    def restart(self, binary):
        self.assertEqual(0, self.node.stop())
        self.node.binary = binary
        self.node.start("--locality=region=eu")
        self.cluster.wait_serving(self.node)

    def write(self, n):
        """Each commit has one operation, so that its net effect is the same."""
        for table, place in (("plain", "pg_default"), ("confined", "eu")):
            row, gone = f"id[integer]:{n}", f"{table}_{n}"
            for sql, line in [
                (f"INSERT INTO {table} VALUES ({n}, 0)", f"{table}: INSERT: {row} v[integer]:0"),
                (f"TRUNCATE {table}", f"{table}: TRUNCATE: (no-flags)"),
                (f"INSERT INTO {table} VALUES ({n}, 1)", f"{table}: INSERT: {row} v[integer]:1"),
                (f"UPDATE {table} SET v = 2", f"{table}: UPDATE: {row} v[integer]:2"),
                (f"DELETE FROM {table}", f"{table}: DELETE: {row}"),
                (f"CREATE TABLE {gone} (id int PRIMARY KEY) TABLESPACE {place}", None),
                (f"INSERT INTO {gone} VALUES ({n})", f"{gone}: INSERT: {row}"),
                (f"DROP TABLE {gone}", None),
            ]:
                r.rows(self.node.url, sql)
                self.expected += [f"table public.{line}"] if line else []

    def check(self, slot, function="peek"):
        self.assertEqual(self.expected, [line for line, in r.rows(
            self.node.url, f"SELECT data FROM pg_logical_slot_{function}_changes('{slot}', NULL, NULL)"
                           " WHERE data LIKE 'table%'")])

    def binary_changes(self):
        return [(lsn, bytes(data)) for lsn, data in r.rows(
            self.node.url, "SELECT lsn, data FROM pg_logical_slot_peek_binary_changes("
                           "'binary', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')")]

    def test_slots_deliver_all_changes(self):
        for slot, plugin in (("text", "test_decoding"), ("binary", "pgoutput")):
            self.node.sql(f"SELECT pg_create_logical_replication_slot('{slot}', '{plugin}')")
        self.write(1)
        self.check("text")
        first = self.binary_changes()
        for n, binary in ((2, None), (3, self.old), (4, None)):
            self.restart(binary)
            self.check("text")
            self.write(n)
            self.check("text")
        finalized = steno(self.node, "cluster", "finalize")
        self.assertEqual(0, finalized.returncode, finalized.stderr)
        self.write(5)
        self.node.sql("INSERT INTO confined VALUES (6, 0); DELETE FROM confined")
        self.expected += ["table public.confined: INSERT: id[integer]:6 v[integer]:0",
                          "table public.confined: DELETE: id[integer]:6"]
        self.restart(None)
        time.sleep(25)  # the slots hold back the collection, so there is no event to wait for
        changes = self.binary_changes()
        self.assertEqual(first, changes[:len(first)])
        self.assertEqual(len(self.expected), sum(data[:1] in b"IUDT" for _, data in changes))
        self.check("text", "get")


if __name__ == "__main__":
    unittest.main()
