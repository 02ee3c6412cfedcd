"""A node that has to spill returns the same rows as one with enough memory."""

import unittest

from harness import cluster as c

# `big` is several times the small node's memory. Half of its rows have one value of `skew`.
TABLES = """
CREATE TABLE big (id int PRIMARY KEY, k int, skew int, pad varchar);
INSERT INTO big SELECT g, nullif(g * 7919 % 1500, 7),
    CASE WHEN g % 2 = 0 THEN 5 WHEN g % 8 = 1 THEN g % 100 END,
    CASE WHEN g % 499 > 0 THEN repeat(md5((g % 1700)::text), 200) END FROM generate_series(1, 2000) g;
CREATE TABLE few (id int PRIMARY KEY, k int, skew int, pad text);
INSERT INTO few SELECT g, CASE WHEN g % 9 > 0 THEN g * 61 * 7919 % 1500 + g % 2 * 700 END, nullif(g % 12, 3),
    CASE WHEN g % 7 > 0 THEN repeat(md5((g * 61)::text), 200) END FROM generate_series(1, 40) g;
ANALYZE
"""
# The optimizer takes it for the smaller side of a join.
BIG = "(SELECT * FROM big WHERE id + 0 = id AND id * 1 = id AND id - 0 = id OFFSET 0)"
JOINED = "a.id, b.id, left(b.pad, 4)"


class SpilledResultsTest(unittest.TestCase):
    nodes: list[c.Node]

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = []
        for spills in (False, True):
            cluster = cls.enterClassContext(c.Cluster(nodes=1))
            node = cluster.nodes[0]
            node.start()
            c.wait_until(cluster.init, c.START_TIMEOUT_S, "steno init")
            cluster.wait_serving(node)
            for sql in TABLES.split(";"):
                node.sql(sql)
            if spills:
                node.kill()
                node.start("--sql-memory=4")
                cluster.wait_serving(node)
            cls.nodes.append(node)

    def compare(self, sql: str, ordered: bool = False) -> None:
        """If `ordered`, the first column has to come in the same order."""
        with self.subTest(sql):
            expected, spilled = (node.sql(sql).splitlines() for node in self.nodes)
            self.assertTrue(expected)
            self.assertCountEqual(expected, spilled)
            if ordered:
                self.assertEqual(*([row.split("|")[0] for row in rows] for rows in (expected, spilled)))

    def compare_joins(self, on: str) -> None:
        for kind in ("INNER", "LEFT", "RIGHT", "FULL"):
            self.compare(f"SELECT {JOINED} FROM few a {kind} JOIN {BIG} b ON {on}")
        self.compare(f"SELECT a.id, b.id FROM few a LEFT JOIN {BIG} b ON {on} ORDER BY a.id", ordered=True)
        for test in ("EXISTS", "NOT EXISTS"):
            self.compare(f"SELECT id FROM few a WHERE {test} (SELECT FROM {BIG} b WHERE {on}) ORDER BY id",
                         ordered=True)

    def test_nested_loops(self) -> None:
        self.compare_joins("b.k BETWEEN a.k AND a.k + 20 AND a.pad < b.pad")

    def test_hash_joins_with_a_dominant_key(self) -> None:
        self.compare_joins("a.skew = b.skew AND a.pad < b.pad AND b.id < a.id * 60")

    def test_hash_joins_with_computed_keys(self) -> None:
        self.compare_joins("a.pad || 'x' = b.pad || 'x'")

    def test_lateral(self) -> None:
        self.compare(f"SELECT {JOINED} FROM few a LEFT JOIN LATERAL"
                     " (SELECT * FROM big WHERE id > a.skew OFFSET 1) b ON a.pad < b.pad WHERE a.id < 8")

    def test_subqueries(self) -> None:
        for test in ("pad IN (SELECT pad", "pad NOT IN (SELECT pad", "pad <> ALL (SELECT pad",
                     "pad > ALL (SELECT '8' || pad", "pad < ANY (SELECT '8' || pad",
                     "(k, pad) IN (SELECT k, pad", "(k, pad) NOT IN (SELECT k, pad",
                     "(k, pad) < ANY (SELECT k, pad"):
            for where in ("true", "(k, pad) IS NOT NULL"):
                self.compare(f"SELECT id, {test} FROM big WHERE {where}) FROM few")
        for value in ("k", "k::bigint", "k / 2.0"):
            self.compare(f"SELECT id FROM big WHERE {value} NOT IN (SELECT generate_series(1, 200000, 3))")

    def test_distinct_in_order(self) -> None:
        self.compare("SELECT DISTINCT n, pad FROM (SELECT k % 2 n, pad FROM big ORDER BY 1) s ORDER BY n",
                     ordered=True)

    def test_recursive_union(self) -> None:
        self.compare("WITH RECURSIVE r AS (SELECT k % 2 AS n, pad FROM big"
                     " UNION SELECT (n + 1) % 4, pad FROM r) SELECT n, left(pad, 8) FROM r")


if __name__ == "__main__":
    unittest.main()
