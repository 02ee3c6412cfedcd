"""Statements that copy a query's result finish while others keep changing its table."""

import concurrent.futures
import unittest

from harness import cluster as c


class BusyTableTest(unittest.TestCase):
    def test_a_slow_query_of_a_busy_table_can_be_copied(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        node = cluster.nodes[0]
        slow = "SELECT sum(n) AS total, max(n) FROM busy, generate_series(1, 1000000)"
        node.sql("CREATE TABLE busy (id int PRIMARY KEY, n int); INSERT INTO busy VALUES (1, 1), (2, -1);"
                 f"CREATE MATERIALIZED VIEW totals AS {slow} WITH NO DATA")
        with concurrent.futures.ThreadPoolExecutor() as pool, c.Client(node) as writer:
            copied = pool.submit(lambda: [
                node.sql(statement)
                for statement in ("REFRESH MATERIALIZED VIEW totals", f"CREATE TABLE copy AS {slow}")])
            while not copied.done():
                writer.run("UPDATE busy SET n = n + sign(n)")
            copied.result()
        for table in ("totals", "copy"):
            self.assertEqual("0|t", node.sql(f"SELECT total, max > 0 FROM {table}"))
