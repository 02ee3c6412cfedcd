"""Reports over several ranges give the same answers through every node, with and without pushdown."""

import unittest

from harness import cluster as c

QUERIES = (
    "SELECT count(*), sum(v), avg(v), min(s), max(s) FROM t",
    "SELECT g, count(*), sum(v) FILTER (WHERE v > 500) FROM t WHERE s LIKE '%a%' GROUP BY g ORDER BY g",
    "SELECT id, s FROM t ORDER BY v DESC, s LIMIT 7 OFFSET 2",
    "SELECT md5(string_agg(id::text, ',')) FROM t WHERE v = 7",
    "SELECT id FROM t WHERE v = 7 ORDER BY id DESC LIMIT 40",
    "SELECT count(*) FROM t a JOIN t b ON b.id = a.v WHERE a.s < '1' AND b.g = 3",
)


class PushdownTest(unittest.TestCase):
    def test_answers_do_not_depend_on_where_rows_are_filtered(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        c.wait_until(cluster.whole, 60, "three replicas")
        cluster.sql("CREATE TABLE t (id int PRIMARY KEY, g int, v int, s text); INSERT INTO t "
                    "SELECT i, i % 5, i * 37 % 1009, md5(i::text) FROM generate_series(1, 60000) i")
        cluster.sql("ALTER TABLE t SPLIT AT VALUES (10), (15000), (15001), (30000), (45000), (70000)")
        cluster.sql("ANALYZE t")
        expected = [cluster.sql(f"SET steno.pushdown = off; {query}") for query in QUERIES]

        def pages() -> float:
            return sum(node.metric("steno_pushdown_pages_total") for node in cluster.alive())

        def check(nodes: list[c.Node]) -> None:
            for node in nodes:
                for mode in ("auto", "on"):
                    before = pages()
                    answers = [node.sql(f"SET steno.pushdown = {mode}; {query}") for query in QUERIES]
                    self.assertEqual(expected, answers, f"{node.name}, {mode}")
                    self.assertGreater(pages(), before)

        check(cluster.nodes)
        for query in ("count(*) FROM t WHERE g = 0", "* FROM t WHERE g = 0 ORDER BY v LIMIT 1"):
            plan = cluster.nodes[1].sql(f"SET steno.pushdown = on; EXPLAIN ANALYZE SELECT {query}")
            self.assertRegex(plan, r"(?s)Scan on t .* rows=12000 .*Rows Removed by Filter: 48000")
        cluster.nodes[0].kill()
        c.wait_until(cluster.nodes[1].serves, 30, "service by two")
        check(cluster.nodes[1:])


if __name__ == "__main__":
    unittest.main()
