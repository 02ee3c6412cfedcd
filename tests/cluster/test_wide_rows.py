"""Statements take a few large rows at a time."""

import unittest

from harness import cluster as c
from large_table import peak_mb

ROWS = 400
ROW_BYTES = 500_000
GROWTH_MB_MAX = c.memory_bound(120)
SUM = sum(range(ROWS + 1))
# So many rows at once fail with 53200 in this pool.
FEW_ROWS = 120
FEW_SUM = sum(range(FEW_ROWS + 1))
SMALL_POOL = "--sql-memory=32"
SERIES = f"generate_series(1, {FEW_ROWS}) i"
WIDE = f"i || repeat('x', {ROW_BYTES})"
# Copies the value: only an allocation notices that too many are held.
NUMBER = "split_part(substr(body || 'x', 1, 9), 'x', 1)::int"


class WideRowsTest(unittest.TestCase):
    def start(self, flag: str) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = self.node = cluster.nodes[0]
        node.start(flag)
        c.wait_until(cluster.init, c.START_TIMEOUT_S, "steno init")
        cluster.wait_serving(node)

    def expect(self, sql: str, answer: int, client: c.Client | None = None) -> None:
        with self.subTest(f"{sql[:110]} .. {sql[-40:]}"):
            peak_mb(self.node)
            before = peak_mb(self.node)
            self.assertEqual(str(answer), client.run(sql) if client else self.node.sql(sql))
            self.assertLess(peak_mb(self.node) - before, GROWTH_MB_MAX)

    def test_lookups_do_not_hold_all_rows(self):
        self.start("--memory=256")
        node = self.node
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
        queries.append(f"AS OF SYSTEM TIME '{node.sql('SELECT now()')}' WHERE id IN ({ids})")
        statements = [f"SELECT sum(n) FROM (SELECT {NUMBER} n FROM t {query}) s"
                      for query in queries]
        statements.append(f"INSERT INTO child SELECT generate_series(1, {ROWS}); SELECT sum(id) FROM child")
        for sql in statements:
            self.expect(sql, SUM)
        self.expect(f"INSERT INTO t SELECT i, -i FROM generate_series(1, {ROWS}) i ON CONFLICT (id)"
                    " DO UPDATE SET body = t.body WHERE t.id = 7 RETURNING id", 7)

        holder = self.enterContext(c.Client(node))
        locked = [1, *range(100, 160), ROWS]
        holder.run(f"BEGIN; SELECT id FROM t WHERE id = ANY (ARRAY{locked}) FOR UPDATE")
        for where in (f"id IN ({ids})", "u < 0", "id > 0 ORDER BY id % 7"):
            self.expect(f"SELECT sum(id) FROM (SELECT id FROM t WHERE {where} FOR UPDATE SKIP LOCKED) s",
                        SUM - sum(locked))
        holder.run("ROLLBACK")

        # A commit over several ranges looks for the referenced rows again.
        node.sql("ALTER TABLE t SPLIT AT VALUES (100), (300)")
        self.expect(f"INSERT INTO child SELECT generate_series(1, {ROWS}); SELECT sum(id) FROM child",
                    2 * SUM)

    def test_computed_values(self) -> None:
        self.start(SMALL_POOL)
        self.node.sql("CREATE FUNCTION wide() RETURNS SETOF text LANGUAGE plpgsql"
                      f" AS $$BEGIN RETURN QUERY SELECT {WIDE} FROM {SERIES}; END$$")
        for rows in ("SELECT * FROM wide()", "SELECT wide()",
                     f"SELECT unnest(ARRAY[{WIDE}]) FROM {SERIES}",
                     f"SELECT max({WIDE}) FROM {SERIES} GROUP BY i",
                     f"SELECT first_value({WIDE}) OVER (ROWS CURRENT ROW) FROM {SERIES}",
                     f"SELECT CASE WHEN i > 0 THEN {WIDE} END FROM generate_series(-200, {FEW_ROWS}) i"):
            self.expect(f"SELECT sum({NUMBER}) FROM ({rows} OFFSET 0) s (body)", FEW_SUM)

    def test_changes(self) -> None:
        self.start(SMALL_POOL)
        client = self.enterContext(c.Client(self.node))
        self.assertEqual("", client.run(
            "CREATE TEMP TABLE t (i int PRIMARY KEY, u int UNIQUE, body text); CREATE TABLE seen (n int);"
            f"INSERT INTO t SELECT i, i FROM {SERIES};"
            "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS"
            f" $$BEGIN INSERT INTO seen SELECT sum({NUMBER}) FROM n; RETURN NULL; END$$;"
            "CREATE TRIGGER note AFTER UPDATE ON t REFERENCING NEW TABLE n EXECUTE FUNCTION note()"))
        self.expect(f"BEGIN; MERGE INTO t USING {SERIES} (j) ON i = j"
                    f" WHEN MATCHED THEN UPDATE SET body = {WIDE}; TABLE seen; ROLLBACK", FEW_SUM, client)
        self.expect(f"UPDATE t SET body = {WIDE}; TABLE seen", FEW_SUM, client)
        self.expect(f"SELECT sum({NUMBER}) FROM t WHERE u BETWEEN 1 AND {FEW_ROWS}", FEW_SUM, client)


if __name__ == "__main__":
    unittest.main()
