"""Reads and locks by key take a few large rows at a time."""

import unittest

import cluster as c
from large_table import peak_mb

ROWS = 400
ROW_BYTES = 500_000
GROWTH_MB_MAX = 120


class WideRowsTest(unittest.TestCase):
    def test_lookups_do_not_hold_all_rows(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        node.start("--memory=256")
        c.wait_until(cluster.init, c.START_TIMEOUT_S, "steno init")
        cluster.wait_serving(node)
        node.sql("CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, body text); "
                 "CREATE TABLE child (id int REFERENCES t); "
                 "INSERT INTO t SELECT -i, i, '' FROM generate_series(1, 50000) i")
        node.sql("ANALYZE t")
        for first in range(1, ROWS, 20):
            node.sql(f"INSERT INTO t SELECT i, -i, i || repeat('x', {ROW_BYTES}) "
                     f"FROM generate_series({first}, {first + 19}) i")
        ids = ", ".join(map(str, range(ROWS + 5)))
        uniques = ", ".join(str(-i) for i in range(ROWS + 5))
        queries = [f"{where} {lock}" for where in (f"WHERE id IN ({ids})", f"WHERE u IN ({uniques})")
                   for lock in ("", "FOR UPDATE")]
        queries += [f"JOIN generate_series(0, {ROWS + 5}) i ON {on}"
                    for on in ("id = i", "u = -i", "id = i FOR UPDATE OF t")]
        statements = [f"SELECT sum(n) FROM (SELECT split_part(body, 'x', 1)::int n FROM t {query}) s"
                      for query in queries]
        statements.append(f"INSERT INTO child SELECT generate_series(1, {ROWS}); SELECT sum(id) FROM child")
        for sql in statements:
            with self.subTest(f"{sql[:90]} .. {sql[-30:]}"):
                peak_mb(node)
                before = peak_mb(node)
                self.assertEqual(str(sum(range(ROWS + 1))), node.sql(sql))
                self.assertLess(peak_mb(node) - before, GROWTH_MB_MAX)


if __name__ == "__main__":
    unittest.main()
