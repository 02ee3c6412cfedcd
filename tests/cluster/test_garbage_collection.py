"""Row versions that nobody needs go by themselves, and then scans do not pay for them any more."""

import re
import unittest
import urllib.request

from harness import cluster as c

ROWS = 20_000
# The first command goes through the whole table once the versions are a second old; then each node
# compacts what was removed.
COLLECT_TIMEOUT_S = 120


def metric(node: c.Node, name: str) -> float:
    with urllib.request.urlopen(f"http://127.0.0.1:{node.http_port}/metrics", timeout=10) as reply:
        text = reply.read().decode()
    match = re.search(rf"^{name} (\S+)$", text, re.MULTILINE)
    assert match, f"{name} is not among the metrics"
    return float(match.group(1))


def total(cluster: c.Cluster, name: str) -> float:
    return sum(metric(node, name) for node in cluster.nodes)


class GarbageCollectionTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()

    def keys_skipped_by(self, sql: str) -> float:
        """How many removed keys the engines go past for the statement, with what goes on beside."""
        before = total(self.cluster, "steno_engine_skipped_keys_total")
        self.cluster.sql(sql)
        return total(self.cluster, "steno_engine_skipped_keys_total") - before

    def test_deleted_rows_cost_nothing_in_the_end(self) -> None:
        self.cluster.sql("ALTER SYSTEM SET steno.gc_ttl = '1s'")
        self.cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, v TEXT)")
        self.cluster.sql(f"INSERT INTO t SELECT i, 'v' || i FROM generate_series(1, {ROWS}) i")
        self.cluster.sql("UPDATE t SET v = v || '+'")
        self.cluster.sql("DELETE FROM t")
        first = "SELECT * FROM t ORDER BY id LIMIT 1"
        c.wait_until(lambda: total(self.cluster, "steno_gc_collected_versions_total") >= 3 * ROWS,
                     COLLECT_TIMEOUT_S, "three versions of each row are collected")
        # Other statements of the nodes skip a few as well.
        c.wait_until(lambda: self.keys_skipped_by(first) < ROWS / 20, COLLECT_TIMEOUT_S,
                     "scans do not meet what was removed")
        self.assertEqual("", self.cluster.sql(first))

    def test_open_transactions_keep_what_they_read(self) -> None:
        node, other = self.cluster.nodes[0], self.cluster.nodes[1]
        node.sql("ALTER SYSTEM SET steno.gc_ttl = '1s'")
        node.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT)")
        node.sql(f"INSERT INTO t SELECT i, 1 FROM generate_series(1, {ROWS}) i")
        with c.Client(other) as reader:
            reader.run("BEGIN")
            self.assertEqual(str(ROWS), reader.run("SELECT sum(v) FROM t"))
            node.sql("UPDATE t SET v = 2")
            node.sql("DELETE FROM t WHERE id % 2 = 0")
            # What is as old, and in nobody's way, goes meanwhile.
            before = total(self.cluster, "steno_gc_collected_versions_total")
            self.assertEqual(str(ROWS), reader.run("SELECT sum(v) FROM t"))
            c.wait_until(lambda: total(self.cluster, "steno_gc_garbage_versions") >= ROWS,
                         COLLECT_TIMEOUT_S, "garbage is known")
            self.assertEqual(str(ROWS), reader.run("SELECT sum(v) FROM t"))
            self.assertEqual("", reader.run("COMMIT"))
        c.wait_until(lambda: total(self.cluster, "steno_gc_collected_versions_total")
                     >= before + 2 * ROWS, COLLECT_TIMEOUT_S, "versions are collected")
        self.assertEqual(str(ROWS), node.sql("SELECT sum(v) FROM t"))

    def test_the_setting_is_one_for_all_nodes(self) -> None:
        first, second = self.cluster.nodes[0], self.cluster.nodes[1]
        show = "SHOW steno.gc_ttl"
        self.assertEqual("10min", first.sql(show))
        first.sql("ALTER SYSTEM SET steno.gc_ttl = '90 min'")
        self.assertEqual("90min", first.sql(show))
        c.wait_until(lambda: second.sql(show) == "90min", 30, "the other node knows it")
        self.assertEqual("5400000|ms|600000", second.sql(
            "SELECT setting, unit, boot_val FROM pg_settings WHERE name = 'steno.gc_ttl'"))
        self.assertEqual(0, second.stop())
        second.start()
        self.cluster.wait_serving(second)
        c.wait_until(lambda: second.sql(show) == "90min", 30, "it is kept")
        second.sql("ALTER SYSTEM RESET steno.gc_ttl")
        c.wait_until(lambda: first.sql(show) == "10min", 30, "the default is back")


if __name__ == "__main__":
    unittest.main()
