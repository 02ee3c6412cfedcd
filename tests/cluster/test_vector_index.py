"""An index of vectors on three nodes: builds and splits beside writers, filters, and awkward data."""

import concurrent.futures
import re
import threading
import unittest

from harness import cluster as c

# 60 clusters in 16 dimensions, as a function of a number.
POINT = """CREATE FUNCTION point_of(n int) RETURNS vector LANGUAGE sql IMMUTABLE AS $$
  SELECT array_agg(sin(n % 60 * d * 12.9898) + 0.4 * sin(n * (d + 0.5) * 78.233))::vector
  FROM generate_series(1, 16) d $$"""
ROWS = "INSERT INTO {} SELECT i, i % 997, point_of(i) FROM generate_series({}, {}) i"
# Per query: how many of the rows found are among the true ten, and how many were found.
RECALL = """SELECT avg(cardinality(ARRAY(SELECT unnest(found) INTERSECT SELECT unnest(truth)))) / 10,
                   min(cardinality(found))
  FROM (SELECT ARRAY(SELECT id FROM {0} WHERE {1} ORDER BY v <=> q LIMIT 10) found,
               ARRAY(SELECT id FROM {0} WHERE {1} ORDER BY cosine_distance(v, q) LIMIT 10) truth
        FROM (SELECT point_of(-i) q FROM generate_series(1, 12) i OFFSET 0) queries OFFSET 0) answers"""


class VectorIndexTest(unittest.TestCase):
    cluster: c.Cluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(c.Cluster(nodes=3))
        cls.cluster.start()
        c.wait_until(cls.cluster.whole, 60, "three replicas")
        cls.cluster.sql(f"CREATE EXTENSION vector; {POINT}")

    def create(self, table: str) -> None:
        self.cluster.sql(f"CREATE TABLE {table} (id int PRIMARY KEY, tag int, v vector(16))")

    def entries_read(self, table: str) -> int:
        plan = self.cluster.sql(f"EXPLAIN ANALYZE SELECT id FROM {table} "
                                "ORDER BY v <=> (SELECT point_of(-1)) LIMIT 10")
        return int(re.findall(r"Index Entries Read: (\d+)", plan)[0]) if "Exact Scans: 0" in plan else 0

    def check(self, table: str, *conditions: str) -> None:
        self.assertEqual("", self.cluster.sql(f"CHECK TABLE {table}"))
        for i, condition in enumerate(conditions):
            node = self.cluster.nodes[i % 3]
            query = RECALL.format(table, condition)
            self.assertIn(f"using {table}_v_idx", node.sql("EXPLAIN " + query))
            recall, rows = node.sql(query).split("|")
            self.assertGreaterEqual(float(recall), 0.93, condition)
            self.assertEqual("10", rows, condition)

    def test_builds_and_splits_beside_writers(self) -> None:
        self.create("busy")
        self.cluster.sql(ROWS.format("busy", 1, 4000))
        built = threading.Event()

        def write(number: int) -> None:
            level = ("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED")[number]
            first = (number + 1) * 1_000_000
            steps_after_build = 0
            with c.Client(self.cluster.nodes[number]) as client:
                while steps_after_build < 25:
                    steps_after_build += built.is_set()
                    first += 20
                    errors = "".join(client.run(sql) for sql in (
                        f"BEGIN ISOLATION LEVEL {level}", ROWS.format("busy", first, first + 19),
                        f"UPDATE busy SET v = point_of({first}) WHERE id = {first // 20 % 900 * 3 + number}",
                        f"DELETE FROM busy WHERE id = {first - 15}", "COMMIT"))
                    # A schema change may fail open transactions. Other writers and splits may not.
                    if steps_after_build > 1:
                        self.assertEqual("", errors)

        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            writers = pool.map(write, range(3))
            try:
                self.cluster.sql("CREATE INDEX CONCURRENTLY ON busy USING hnsw (v vector_cosine_ops) "
                                 "WITH (cell_size = 32)")
            finally:
                built.set()
            list(writers)
        self.check("busy", "true", "tag < 100", "tag < 10", "id % 60 = 7", "tag < 3")

    def test_searches_find_rows_while_a_very_large_cell_is_split(self) -> None:
        self.create("moved")
        self.cluster.sql("INSERT INTO moved SELECT i, 0, point_of(i) + array_fill(9, '{16}')::vector "
                         "FROM generate_series(1, 60) i")
        self.cluster.sql("CREATE INDEX ON moved USING hnsw (v vector_cosine_ops) WITH (cell_size = 48)")
        self.cluster.sql(ROWS.format("moved", 61, 3000))

        def is_split() -> bool:
            self.assertGreater(float(self.cluster.sql(RECALL.format("moved", "true")).split("|")[0]), 0.8)
            return 0 < self.entries_read("moved") < 1000

        c.wait_until(is_split, 120, "a search of some cells")

    def test_a_load_into_an_empty_index_is_split_in_the_background(self) -> None:
        self.create("loaded")
        self.cluster.sql("CREATE INDEX ON loaded USING hnsw (v vector_cosine_ops)")
        self.cluster.sql(ROWS.format("loaded", 1, 100))
        before = self.cluster.sql("SELECT now()")
        self.cluster.sql(ROWS.format("loaded", 101, 6000))
        c.wait_until(lambda: 0 < self.entries_read("loaded") < 3000, 60, "a search of some cells")
        self.check("loaded", "true", "tag < 100")
        past = f"SELECT id FROM loaded AS OF SYSTEM TIME '{before}' ORDER BY {{}} LIMIT 5"
        query = self.cluster.sql("SELECT point_of(500)")
        self.assertEqual(self.cluster.sql(past.format(f"cosine_distance(v, '{query}')")),
                         self.cluster.sql(past.format(f"v <=> '{query}'")))

    def test_a_split_may_call_user_defined_functions(self) -> None:
        self.create("called")
        self.cluster.sql("""CREATE FUNCTION checked(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$
            BEGIN RETURN (SELECT sum(n + 0 / (n % 2)) FROM generate_series(1, 2));
            EXCEPTION WHEN division_by_zero THEN RETURN -n; END $$""")
        self.cluster.sql("CREATE UNIQUE INDEX ON called (checked(id));"
                         "CREATE INDEX ON called USING hnsw (v vector_cosine_ops) WITH (cell_size = 16)")
        self.cluster.sql(ROWS.format("called", 1, 1000))
        c.wait_until(lambda: 0 < self.entries_read("called") < 900, 60, "a search of some cells")
        self.assertEqual("", self.cluster.sql("CHECK TABLE called"))

    def test_equal_and_huge_vectors_only_cost_time(self) -> None:
        self.create("odd")
        self.cluster.sql("CREATE INDEX ON odd USING hnsw (v vector_l2_ops)")
        self.cluster.sql("INSERT INTO odd SELECT i, 0, (SELECT point_of(1)) FROM generate_series(1, 10000) i")
        self.cluster.sql("INSERT INTO odd SELECT -i, 1, array_fill(3e38 / i, ARRAY[16]) "
                         "FROM generate_series(1, 300) i")
        self.cluster.sql(ROWS.format("odd", 20002, 20030))
        self.cluster.sql("REINDEX TABLE odd")
        self.assertEqual("", self.cluster.sql("CHECK TABLE odd"))
        search = "SELECT id FROM odd WHERE {} ORDER BY v <-> (SELECT point_of({})), id LIMIT {}"
        self.assertEqual("1\n2", self.cluster.sql(search.format("true", 1, 2)))
        self.assertEqual("20007", self.cluster.sql(search.format("true", 20007, 1)))
        self.assertEqual("-300\n-299", self.cluster.sql(search.format("tag = 1 AND id < 0", 1, 2)))


if __name__ == "__main__":
    unittest.main()
