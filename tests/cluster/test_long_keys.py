"""A node does not keep the long bounds of scans that have ended."""

import unittest

import cluster as c
from large_table import peak_mb

SCANS = 150
SCANS_AT_ONCE = 5
# The bounds of all scans take 300 MiB.
BOUND_BYTES = 1 << 20
GROWTH_MB_MAX = 200


def scan(number: int) -> str:
    bound = f"{number} || repeat('x', {BOUND_BYTES})"
    return f"SELECT k FROM t WHERE k BETWEEN {bound} AND {bound} || 'y'"


class LongKeysTest(unittest.TestCase):
    def test_bounds_of_scans_are_not_kept(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        node.start("--memory=512")
        c.wait_until(cluster.init, c.START_TIMEOUT_S, "steno init")
        cluster.wait_serving(node)
        node.sql("CREATE TABLE t (k text PRIMARY KEY)")
        before = peak_mb(node)
        for first in range(0, SCANS, SCANS_AT_ONCE):
            self.assertEqual("", node.sql(";".join(map(scan, range(first, first + SCANS_AT_ONCE)))))
            self.assertLess(peak_mb(node) - before, GROWTH_MB_MAX, f"after scan {first}")


if __name__ == "__main__":
    unittest.main()
