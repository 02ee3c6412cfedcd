"""Long keys take a bounded part of a node's memory."""

import unittest

from harness import cluster as c
from large_table import peak_mb

SCANS = 150
SCANS_AT_ONCE = 5
# The bounds of all scans take 300 MiB.
BOUND_BYTES = 1 << 20
GROWTH_MB_MAX = c.memory_bound(200)


def scan(number: int) -> str:
    bound = f"{number} || repeat('x', {BOUND_BYTES})"
    return f"SELECT k FROM t WHERE k BETWEEN {bound} AND {bound} || 'y'"


class LongKeysTest(unittest.TestCase):
    node: c.Node

    @classmethod
    def setUpClass(cls) -> None:
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cls.node = node = cluster.nodes[0]
        node.start("--memory=512")
        c.wait_until(cluster.init, c.START_TIMEOUT_S, "steno init")
        cluster.wait_serving(node)
        node.sql("CREATE TABLE t (k text PRIMARY KEY)")

    def test_bounds_of_scans_are_not_kept(self) -> None:
        node = self.node
        before = peak_mb(node)
        for first in range(0, SCANS, SCANS_AT_ONCE):
            self.assertEqual("", node.sql(";".join(map(scan, range(first, first + SCANS_AT_ONCE)))))
            self.assertLess(peak_mb(node) - before, GROWTH_MB_MAX, f"after scan {first}")

    def test_locks_are_charged(self) -> None:
        lock = f"PERFORM FROM t WHERE k = i || repeat('x', {BOUND_BYTES}) FOR UPDATE"
        with self.assertRaisesRegex(c.SqlError, "53200"):
            self.node.sql(f"DO $$ BEGIN FOR i IN 1..40 LOOP {lock}; END LOOP; END $$")

    def test_parts_of_a_page_miss_no_row(self) -> None:
        # Both the generated column and the index expression take more than one part.
        node = self.node
        node.sql("CREATE TABLE g (k int PRIMARY KEY,"
                 " v text GENERATED ALWAYS AS (k || repeat('x', 250000)) STORED);"
                 "CREATE INDEX ON g ((k + 1))")
        node.sql("INSERT INTO g SELECT generate_series(1, 20)")
        node.sql("CREATE TABLE e AS SELECT generate_series(1, 20) AS k")
        node.sql("BEGIN; CREATE UNIQUE INDEX ON e ((k || repeat('x', 250000))); COMMIT")
        self.assertEqual("20|210", node.sql("SELECT count(v), sum(k) FROM g"))
        self.assertEqual("", node.sql("CHECK TABLE g, e"))
        with self.assertRaisesRegex(c.SqlError, "23505"):
            node.sql("INSERT INTO e VALUES (20)")


if __name__ == "__main__":
    unittest.main()
