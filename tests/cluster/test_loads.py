"""A load splits ahead of its rows and lands on all nodes."""

import collections
import subprocess
import unittest

from harness import cluster as c
from test_scaling import TIMEOUT_S, replicas

# 1 kB a row that does not compress.
ROWS = ("SELECT i, (SELECT string_agg(md5((i * 32 + j)::text), '') FROM generate_series(1, 32) j) "
        "FROM generate_series({}, {}) i")


def starts(node, table):
    return [row.split("|")[1] for row in node.sql(f"SHOW RANGES FROM TABLE {table}").splitlines()][1:]


class LoadTest(unittest.TestCase):
    def start(self, nodes):
        self.cluster = self.enterContext(c.Cluster(nodes=nodes))
        self.cluster.start()
        node = self.cluster.nodes[-1]
        node.sql("ALTER SYSTEM SET steno.range_max_size = '2MB'")
        c.wait_until(lambda: node.sql("SHOW steno.range_max_size") == "2MB", TIMEOUT_S, "the setting")
        c.wait_until(self.cluster.whole, TIMEOUT_S, "all replicas")
        return node

    def assert_spread(self, found):
        """`found` is from right after the load, before the split queue can have acted."""
        self.assertGreaterEqual(len(found), 6, found)
        counts = collections.Counter(number for nodes in found for number in nodes)
        self.assertEqual(6, len(counts), found)
        self.assertLessEqual(max(counts.values()), len(found) * 3 // 4, found)

    def test_loads_land_on_all_nodes(self):
        node = self.start(6)
        # Into a table that the transaction has truncated.
        subprocess.run([c.postgres_program("pgbench"), "-i", "-q", "-s", "1", "-I", "dtpg", node.url],
                       check=True, capture_output=True, timeout=300)
        accounts = replicas(node, "pgbench_accounts")
        self.assertEqual("100000", node.sql("SELECT count(*) FROM pgbench_accounts"))
        # By a large commit, with a later table in the same range.
        node.sql("CREATE TABLE t (id int PRIMARY KEY, body text)")
        node.sql("CREATE TABLE later AS SELECT 1 AS id")
        node.sql("INSERT INTO t " + ROWS.format(1, 11000))
        rows = replicas(node, "t")
        self.assertEqual("11000|60505500", node.sql("SELECT count(*), sum(id) FROM t"))
        self.assert_spread(accounts)
        self.assert_spread(rows)
        self.assertEqual(1, len(replicas(node, "later")))

    def test_batches_split_ahead_and_their_ranges_merge_again(self):
        node = self.start(1)
        node.sql("CREATE TABLE t (id int PRIMARY KEY, body text)")
        for first in range(0, 5000, 500):
            node.sql("INSERT INTO t " + ROWS.format(first, first + 499))
        self.assertEqual(3, len(starts(node, "t")))
        # An update has rows ahead of it.
        before = node.log_text().count("ahead of a load")
        node.sql("UPDATE t SET body = body || 'x'")
        self.assertEqual(before, node.log_text().count("ahead of a load"))
        node.sql("ALTER SYSTEM SET steno.range_max_size = '1GB'")
        node.sql("ALTER SYSTEM SET steno.merge_after = '1s'")
        c.wait_until(lambda: not starts(node, "t"), TIMEOUT_S, "one range")

    def test_split_points_outlast_truncate_and_rewrites(self):
        node = self.start(1)
        node.sql("ALTER SYSTEM SET steno.merge_after = '1s'")
        node.sql("CREATE TABLE t (id int PRIMARY KEY, v int)")
        node.sql("ALTER TABLE t SPLIT AT VALUES (10), (20)")
        expected = ["/t/primary/10", "/t/primary/20"]
        for statement in ("BEGIN; TRUNCATE t; TRUNCATE t; COMMIT", "BEGIN; TRUNCATE t; ROLLBACK",
                          "ALTER TABLE t ALTER v TYPE text"):
            node.sql(statement)
            c.wait_until(lambda: starts(node, "t") == expected, TIMEOUT_S, statement)
        node.sql("ALTER TABLE t ALTER id TYPE text")
        c.wait_until(lambda: not starts(node, "t"), TIMEOUT_S, "no boundary of another type")


if __name__ == "__main__":
    unittest.main()
