"""Random correlated aggregates beside PostgreSQL, on tables large enough to be answered in batches.

STENO_SUBQUERY_SEED chooses other queries.
"""

import os
import random
import re
import unittest

from harness import logic_servers, wire

# The outer keys repeat, also as equal values that are written differently.
TABLES = """
CREATE EXTENSION citext;
CREATE TABLE o (id int PRIMARY KEY, i bigint, n numeric, f float8, t citext, c bpchar);
INSERT INTO o SELECT g, nullif(g / 3, 2), round(g / 3, g % 3), g / 3 * sign(g % 2 - 0.5)::float8,
    (ARRAY['k', 'K'])[g % 2 + 1] || g / 3, g / 3 || repeat(' ', g % 3) FROM generate_series(0, 1499) g;
CREATE TABLE u (id int PRIMARY KEY, i int, n numeric, f float8, t citext, c char(6));
INSERT INTO u SELECT g, k, k, k, 'k' || k, k
    FROM generate_series(0, 19999) g, nullif(g / 2, g / 20 * 10 + 5) k;
CREATE INDEX ON u (i); CREATE INDEX ON u (n); CREATE INDEX ON u (f); CREATE INDEX ON u (t);
CREATE INDEX ON u (c)"""
AGGREGATES = ["count(*)", "sum(u.id)", "coalesce(avg(u.n), -1) + 1", "array_agg(u.id ORDER BY u.id)",
              "count(DISTINCT u.t)", "max(u.id % 7)"]
SOURCES = ["u", "u", "u JOIN u v ON v.id = u.i", "u JOIN (VALUES (0), (0), (1)) v (m) ON v.m = u.id % 3"]
KEYS = [*(f"u.{c} = o.{c}" for c in "inftc"), "o.id % 9 = u.i", "u.n = o.i", "u.i = o.i AND u.n = o.n",
        "u.i = o.i AND u.i = o.id / 4"]
FILTERS = ["id < 9", "id < 60", "id BETWEEN 30 AND 200", "id % 40 < 2 AND id + 0 = id", "id + 0 = id"]


def query(rng):
    aggregate, key, guard = rng.choice(AGGREGATES), rng.choice(KEYS), rng.choice([None, None, "o.id % 4 > 0"])
    if rng.random() < 0.2:
        # These fail for the rows that the guard leaves out.
        aggregate, key = rng.choice([("sum(9 / (u.i - 1))", "u.i = o.i"), (aggregate, "u.i = 9 / (o.i - 1)")])
        guard = rng.choice(["o.i <> 1", "o.i <> 1", None])
    value = f"(SELECT {aggregate} FROM {rng.choice(SOURCES)} WHERE {key})"
    if guard:
        value = f"CASE WHEN {guard} THEN {value} END"
    return (f"SELECT id, {value} FROM o WHERE {rng.choice(FILTERS)} ORDER BY id"
            + rng.choice(["", "", " LIMIT 7", " LIMIT 40"]))


def answer(connection, sql):
    result = connection.simple(sql)
    return result.error["C"] if result.error else result.rows


class RandomTest(unittest.TestCase):
    def test_same_answers(self):
        rng = random.Random(int(os.environ.get("STENO_SUBQUERY_SEED", "1")))
        servers = [self.enterContext(logic_servers.PostgresServer()),
                   self.enterContext(logic_servers.StenoServer())]
        oracle, ours = (wire.Connection(server.port, "root", "defaultdb") for server in servers)
        for connection in (oracle, ours):
            self.addCleanup(connection.close)
            for sql in (TABLES, "ANALYZE"):
                self.assertIsNone(connection.simple(sql).error)
        batched = 0
        for _ in range(300):
            sql = query(rng)
            self.assertEqual(answer(oracle, sql), answer(ours, sql), sql)
            batched += "WorkTable Scan on batch" in str(answer(ours, "EXPLAIN " + sql))
        self.assertGreater(batched, 60)

    def test_reports_need_few_requests(self):
        ours = wire.Connection(self.enterContext(logic_servers.StenoServer()).port, "root", "defaultdb")
        self.addCleanup(ours.close)
        for sql in (TABLES, "CREATE TABLE k AS SELECT id / 20 AS n FROM u; CREATE INDEX ON k (n)", "ANALYZE"):
            self.assertIsNone(ours.simple(sql).error)
        for node, sql in {
                "Anti Join": "SELECT id % 3, count(*) FROM o "
                             "WHERE NOT EXISTS (SELECT FROM u WHERE u.i = o.id) GROUP BY 1",
                "First Row For Each Key": "SELECT DISTINCT ON (n) n FROM k ORDER BY n",
                "on batch": "SELECT (SELECT sum(w.id) FROM u w WHERE w.i = u.id) "
                            "FROM o JOIN u ON u.i = o.id WHERE o.id < 150"}.items():
            plan = str(answer(ours, "EXPLAIN ANALYZE " + sql))
            self.assertIn(node, plan)
            self.assertLess(int(re.search(r"Range Requests: (\d+)", plan).group(1)), 50, plan)


if __name__ == "__main__":
    unittest.main()
