"""Values, limits and orders reach the scans: random queries agree with PostgreSQL and with plain scans,
and typical ones read few rows.

STENO_NARROW_SEED chooses other queries.
"""

import json
import os
import random
import unittest

from harness import logic_servers, wire

TABLES = """
CREATE TABLE sale (id int PRIMARY KEY, shop int, at int, code text COLLATE "C", state text, tags int[],
    words tsvector, parent int);
INSERT INTO sale SELECT g, nullif(g % 300, 5), nullif(g * 7 % 4001, 9), 'T-' || g,
    CASE WHEN g % 200 = 0 THEN 'open' ELSE 'done' END, ARRAY[g % 900, nullif(g % 7, 0) + 1000],
    to_tsvector('simple', 'w' || g % 500), nullif(g / 2, 0) FROM generate_series(1, 6000) g;
CREATE TABLE refund (id int PRIMARY KEY, shop int, at int, code text COLLATE "C");
INSERT INTO refund SELECT g, g % 300, nullif(g * 3 % 2003, 4), 'R-' || g FROM generate_series(1, 3000) g;
CREATE TABLE shop (id int PRIMARY KEY, twin int);
INSERT INTO shop SELECT g, nullif(g / 2, 3) FROM generate_series(0, 319) g;
CREATE INDEX ON sale (shop, at); CREATE INDEX ON sale (at); CREATE INDEX ON sale (code);
CREATE INDEX ON sale (parent); CREATE INDEX ON sale (id) WHERE state = 'open';
CREATE INDEX ON sale USING gin (tags); CREATE INDEX ON sale USING gin (words);
CREATE INDEX ON refund (shop); CREATE INDEX ON refund (at);
CREATE VIEW activity AS SELECT 1 AS kind, id, shop, at, code FROM sale
    UNION ALL SELECT 2, id, shop, at, code FROM refund"""
PREPARED = """
PREPARE optional (int, text) AS SELECT id FROM sale
    WHERE ($1 IS NULL OR shop = $1) AND (code LIKE $2 OR $2 IS NULL) ORDER BY id + 0 LIMIT 50;
PREPARE chosen (bool, int) AS SELECT id FROM sale
    WHERE CASE WHEN $1 THEN shop = $2 ELSE at = coalesce($2, at) END ORDER BY id + 0 LIMIT 50;
PREPARE stated (text, int) AS SELECT id FROM sale WHERE state = $1 ORDER BY id LIMIT $2"""
OWN_VIEW = """
DELETE FROM sale WHERE id % 97 = 0;
UPDATE sale SET at = at + 1500, shop = shop % 9, code = code || 'x', tags = '{4}' WHERE id % 101 = 3;
INSERT INTO refund VALUES (9000, 7, 99999, NULL), (9001, NULL, -4, 'A');
CREATE ROLE clerk; GRANT SELECT ON sale, refund, shop, activity TO clerk;
ALTER VIEW activity SET (security_invoker);
ALTER TABLE refund ENABLE ROW LEVEL SECURITY; CREATE POLICY early ON refund USING (at < 1900);
SET LOCAL ROLE clerk"""


def union(rng):
    source = rng.choice(["activity", "activity", "(TABLE activity UNION ALL SELECT 3, id, id, twin, NULL "
                                                 "FROM shop WHERE id < 4) a"])
    where = rng.choice(["true", "shop = 7", "at > 1990", "at IS NULL", "kind = 2"])
    if rng.random() < 0.2:
        end = f"{rng.choice(['min', 'max'])}({rng.choice(['at', 'id', 'code'])})"
        return f"SELECT {end} FROM {source} WHERE {where}"
    order = rng.choice(["at", "at DESC", "id DESC", "kind, id", "at NULLS FIRST", "shop, at", "code DESC"])
    return (f"SELECT kind, id FROM {source} WHERE {where} ORDER BY {order}, kind, id "
            f"LIMIT {rng.choice([1, 10, 70])} OFFSET {rng.choice([0, 0, 3])}")


def join(rng):
    table, on = rng.choice([("activity", "x.shop = s.twin"), ("activity", "x.at = s.id AND x.kind <> s.twin"),
                            ("sale", "x.tags @> ARRAY[s.twin]"), ("sale", "x.tags && ARRAY[s.twin, s.id]"),
                            ("sale", "x.words @@ to_tsquery('simple', 'w' || s.twin)")])
    where = rng.choice(["s.id = 6", "s.id = 9", "s.id IN (7, 8)", "s.id = 319"])
    if rng.random() < 0.4:
        test = rng.choice(["EXISTS", "NOT EXISTS"])
        return (f"SELECT s.id FROM shop s WHERE {where} "
                f"AND {test} (SELECT FROM {table} x WHERE {on}) ORDER BY 1")
    return (f"SELECT s.id, x.id FROM shop s {rng.choice(['JOIN', 'LEFT JOIN'])} {table} x ON {on} "
            f"WHERE {where} ORDER BY 1, 2")


def lateral(rng):
    rows = (f"SELECT id FROM {rng.choice(['sale', 'refund', 'activity'])} "
            f"WHERE shop = s.{rng.choice(['id', 'twin'])}{rng.choice(['', '', ' AND id % 7 = 0'])} "
            f"ORDER BY at{rng.choice(['', ' DESC'])}, id "
            f"LIMIT {rng.choice(['1', '3', 's.id % 4', '2 OFFSET 9'])}")
    where = f"WHERE s.id < {rng.choice([3, 12, 40])}"
    if rng.random() < 0.3:
        return f"SELECT s.id, ARRAY({rows}) FROM shop s {where} ORDER BY 1{rng.choice(['', ' LIMIT 5'])}"
    return (f"SELECT s.id, x.id FROM shop s {rng.choice(['JOIN', 'LEFT JOIN'])} LATERAL ({rows}) x ON true "
            f"{where} ORDER BY 1, 2")


def page(rng):
    where = rng.choice(["true", "at > 100", "(at < 300 OR at > 3500)", "id % 2 = 0"])
    order = rng.choice(["at, id", "at DESC, id DESC", "code", "code DESC"])
    if rng.random() < 0.3:
        bound = rng.choice(["n <= 5", "n < 1", "n = 4", "n BETWEEN 3 AND 6", "n <= -1", "3 > n"])
        return (f"SELECT id, n FROM (SELECT id, row_number() OVER (ORDER BY {order}) n FROM sale "
                f"WHERE {where}) x WHERE {bound} ORDER BY n")
    return (f"SELECT id, state FROM sale WHERE {where} ORDER BY {order} "
            f"LIMIT 4 OFFSET {rng.choice([99, 100, 700, 2500, 5998, 7000])}")


def execute(rng):
    number = rng.choice(["NULL", "5", "7", "1000"])
    pattern = rng.choice(["NULL", "'T-77%'", "'T-7'", "'%77'", "'T-7_7'", "''"])
    return rng.choice([f"EXECUTE optional({number}, {pattern})",
                       f"EXECUTE chosen({rng.choice(['true', 'false', 'NULL'])}, {number})",
                       f"EXECUTE stated('{rng.choice(['open', 'done'])}', {rng.choice([0, 5, 40])})"])


def answer(connection, sql):
    result = connection.simple(sql)
    return result.error["C"] if result.error else result.rows


def rows_read(node):
    own = 0
    if "Relation Name" in node:
        own = node.get("Actual Rows", 0) + node.get("Rows Removed by Filter", 0)
        own *= node.get("Actual Loops", 1)
    return own + sum(map(rows_read, node.get("Plans", [])))


class NarrowPlansTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        postgres = cls.enterClassContext(logic_servers.PostgresServer())
        steno = cls.steno = cls.enterClassContext(logic_servers.StenoServer())
        cls.oracle, cls.ours, cls.plain = (wire.Connection(server.port, "root", "defaultdb")
                                           for server in (postgres, steno, steno))
        for connection in (cls.oracle, cls.ours, cls.plain):
            cls.addClassCleanup(connection.close)
            first = ["SET enable_indexscan = off"] if connection is cls.plain else [TABLES, "ANALYZE"]
            for sql in (*first, PREPARED):
                error = connection.simple(sql).error
                assert error is None, error

    def run_all(self, *statements):
        for sql in statements:
            self.assertIsNone(self.ours.simple(sql).error, sql)

    def measure(self, sql):
        return json.loads(answer(self.ours, "EXPLAIN (ANALYZE, FORMAT JSON) " + sql)[0][0])[0]

    def test_random_queries_agree(self):
        rng = random.Random(int(os.environ.get("STENO_NARROW_SEED", "1")))
        for make, sign in ((union, "Merge Append"), (join, "$0"), (lateral, "$0"), (page, "Index Scan"),
                           (execute, "Index Cond")):
            reached = 0
            for _ in range(40):
                sql = make(rng)
                expected = answer(self.oracle, sql)
                self.assertIsInstance(expected, list, sql)
                reached += sign in str(answer(self.ours, "EXPLAIN " + sql))
                self.assertEqual(expected, answer(self.ours, sql), sql)
                if rng.random() < 0.25:
                    self.assertEqual(expected, answer(self.plain, sql), sql)
            self.assertGreater(reached, 4, make.__name__)

    def test_random_queries_agree_over_own_writes_policies_and_ranges(self):
        self.run_all("ALTER INDEX sale_code_idx SPLIT AT VALUES ('T-2'), ('T-8')",
                     "ALTER INDEX sale_at_idx SPLIT AT VALUES (70), (3950)")
        for connection in (self.oracle, self.ours):
            self.addCleanup(connection.simple, "ROLLBACK")
            self.assertIsNone(connection.simple("BEGIN;" + OWN_VIEW).error)
        rng = random.Random(int(os.environ.get("STENO_NARROW_SEED", "1")))
        for make in (union, join, lateral, page, execute) * 10:
            sql = make(rng)
            expected = answer(self.oracle, sql)
            self.assertIsInstance(expected, list, sql)
            self.assertEqual(expected, answer(self.ours, sql), sql)

    def test_few_rows_are_read(self):
        self.run_all("PREPARE prefix (text) AS SELECT id FROM sale WHERE code LIKE $1 || '%'",
                     "PREPARE either (int) AS SELECT id FROM sale WHERE $1 IS NULL OR shop = $1")
        for sql in ("EXECUTE prefix('T-777')", "EXECUTE either(7)",
                    "SELECT * FROM activity ORDER BY id DESC, kind LIMIT 10",
                    "SELECT max(at) FROM activity",
                    "SELECT a.id FROM shop s JOIN activity a ON a.shop = s.twin WHERE s.id = 20",
                    "SELECT id FROM sale, to_tsquery('simple', 'w9') q WHERE words @@ q",
                    "SELECT id FROM sale, lower('T-7') q WHERE code = q",
                    "SELECT id FROM (VALUES (7), (8)) v (n) JOIN sale ON tags @> ARRAY[n]",
                    "SELECT * FROM sale ORDER BY code LIMIT 5 OFFSET 3000",
                    "SELECT id, (SELECT count(*) FROM sale c WHERE c.parent = p.id) "
                    "FROM sale p ORDER BY id LIMIT 9",
                    "SELECT * FROM (SELECT id, row_number() OVER (ORDER BY at DESC) n FROM sale) x "
                    "WHERE n <= 5",
                    "WITH RECURSIVE up AS (SELECT id, parent FROM sale WHERE id = 5000 UNION ALL "
                    "SELECT s.id, s.parent FROM sale s JOIN up ON s.id = up.parent) SELECT * FROM up"):
            with self.subTest(sql):
                self.assertLess(rows_read(self.measure(sql)["Plan"]), 200)

    def test_lateral_needs_few_requests(self):
        for table in ("sale", "refund", "activity"):
            with self.subTest(table):
                measured = self.measure(f"SELECT * FROM shop s, LATERAL (SELECT code FROM {table} "
                                        "WHERE shop = s.id ORDER BY at DESC LIMIT 2) x")
                self.assertLess(measured["Range Requests"], 50)

    def test_limit_takes_the_first_branch_first(self):
        sql = "SELECT kind FROM (TABLE activity LIMIT 1) a ORDER BY kind DESC"
        self.assertEqual([["1"]], answer(self.ours, sql))

    def test_analyze_sees_the_transaction(self):
        for kind in ("", "TEMP"):
            with self.subTest(kind):
                self.run_all("BEGIN", f"CREATE {kind} TABLE fresh (n int)",
                             "INSERT INTO fresh SELECT generate_series(1, 2345)", "ANALYZE fresh")
                self.assertIn("rows=2345 ", str(answer(self.ours, "EXPLAIN TABLE fresh")))
                self.run_all("COMMIT")
                self.assertIn("rows=2345 ", str(answer(self.ours, "EXPLAIN TABLE fresh")))
                self.run_all("DROP TABLE fresh")

    def estimate(self, connection, table):
        explained = answer(connection, f"EXPLAIN (FORMAT JSON) TABLE {table}")[0][0]
        return json.loads(explained)[0]["Plan"]["Plan Rows"]

    def test_rollback_discards_what_analyze_has_found(self):
        for kind in ("", "TEMP"):
            with self.subTest(kind):
                grow = ("INSERT INTO undone SELECT generate_series(1, 200)", "ANALYZE undone")
                self.run_all(f"CREATE {kind} TABLE undone (n int)", *grow, "BEGIN", "SAVEPOINT s", *grow)
                self.assertEqual(400, self.estimate(self.ours, "undone"))
                if not kind:
                    self.assertEqual(200, self.estimate(self.plain, "undone"))
                self.run_all("ROLLBACK TO s", "COMMIT", "BEGIN", *grow, "ROLLBACK")
                self.assertEqual(200, self.estimate(self.ours, "undone"))
                self.run_all("DROP TABLE undone")

    def test_analyze_conflicts_with_nobody(self):
        self.run_all("CREATE TABLE busy (n int PRIMARY KEY)")
        for i, level in enumerate(("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")):
            with self.subTest(level):
                self.run_all(f"BEGIN ISOLATION LEVEL {level}", f"INSERT INTO busy VALUES ({i})",
                             "ANALYZE busy")
                other = self.plain.simple(f"INSERT INTO busy VALUES (10 + {i}); ANALYZE busy")
                self.assertIsNone(other.error)
                self.run_all("ANALYZE busy", "COMMIT")

    def test_logged_plans_hide_values(self):
        sql = "SELECT id AS hushed FROM sale WHERE ($1::int IS NULL OR shop = $1 + 1) AND code <> $2 LIMIT $3"
        self.run_all("SET log_min_duration_statement = 0")
        self.addCleanup(self.run_all, "RESET log_min_duration_statement")
        self.assertIsNone(self.ours.extended(sql, parameters=("7654320", "sesame", "17")).error)
        logged = self.steno.log_text().rpartition("hushed")[2]
        sampled = str(answer(self.ours, "SELECT plan FROM steno.plans WHERE query LIKE '%hushed%'"))
        for text in (logged, sampled):
            self.assertIn("(shop = ?)", text)
            self.assertNotRegex(text, "765432|sesame|rows=17 ")

    def test_functions_plan_for_each_value(self):
        sql = """CREATE FUNCTION matches(VARIADIC patterns text[]) RETURNS SETOF bigint LANGUAGE plpgsql AS $$
            DECLARE p text; BEGIN FOREACH p IN ARRAY patterns LOOP
                RETURN NEXT (SELECT count(*) FROM sale WHERE code LIKE p); END LOOP; END $$;
            SELECT matches('T-77%', 'T-5999', NULL, '%', 'T-12%')"""
        self.assertEqual([["11"], ["1"], ["0"], ["6000"], ["111"]], answer(self.ours, sql))


if __name__ == "__main__":
    unittest.main()
