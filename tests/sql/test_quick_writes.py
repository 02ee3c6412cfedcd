"""Which statements take the fast path for writes of one row, and that it changes no answer."""

import unittest

from harness import logic_servers, wire

METRIC = "steno_sql_quick_writes_total"
# A sampled run takes the ordinary path, and the node's own sessions may count too.
RUNS = 10

SCHEMA = """
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TABLE t (a int, b text, n int NOT NULL DEFAULT 1 CHECK (n < 100), u int UNIQUE, p positive,
                twice int GENERATED ALWAYS AS (n * 2) STORED, PRIMARY KEY (a, b));
CREATE INDEX ON t (n);
INSERT INTO t VALUES (1, 'x', 1, 1, 1), (2, 'y', 2, 2, 2);
CREATE TABLE child (id serial PRIMARY KEY, u int REFERENCES t (u) ON UPDATE CASCADE);
INSERT INTO child VALUES (-1, 1);
CREATE TABLE keyless (n int, at timestamp);
CREATE FUNCTION rows_of_t() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM t); END';
CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.n := NEW.n + 1; RETURN NEW; END';
CREATE TABLE triggered (id int PRIMARY KEY, n int);
CREATE TRIGGER bump BEFORE INSERT OR UPDATE ON triggered FOR EACH ROW EXECUTE FUNCTION bump();
INSERT INTO triggered VALUES (1, 1);
CREATE TABLE parted (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
CREATE TABLE part PARTITION OF parted FOR VALUES FROM (0) TO (10);
INSERT INTO parted VALUES (1, 1)
"""
CONTENTS = """SELECT t::text FROM t UNION ALL SELECT n::text FROM t WHERE n > 0
    UNION ALL SELECT u::text FROM child UNION ALL SELECT n::text FROM keyless
    UNION ALL SELECT n::text FROM triggered UNION ALL SELECT parted::text FROM parted ORDER BY 1"""
KEY = "WHERE a = 1 AND b = 'x'"

QUICK = (
    f"SELECT * FROM t {KEY} FOR UPDATE",
    f"SELECT n + 1, b FROM t {KEY} FOR NO KEY UPDATE",
    f"SELECT 1 / (n - 1) FROM t {KEY} FOR UPDATE",
    f"SELECT n FROM t {KEY} AND n > 1 FOR UPDATE",
    "SELECT n FROM t WHERE a = 9 AND b = 'x' FOR UPDATE",
    *(f"UPDATE t SET {change} {KEY}{returning}" for returning in ("", " RETURNING *, n + 1") for change in (
        "n = n + 1", "n = NULL", "n = 100", "n = 1 / (n - 1)", "p = n - 1", "u = 2", "u = 3", "u = NULL",
        "a = 3", "a = 2, b = 'y'")),
    f"UPDATE t SET n = 5 {KEY} AND n = 7",
    "UPDATE part SET id = 10 WHERE id = 1",
    *(f"INSERT INTO t VALUES ({row}){returning}" for returning in ("", " RETURNING *") for row in (
        "3, 'z'", "1, 'x'", "3, NULL", "3, 'z', 100", "3, 'z', 1, 2")),
    "INSERT INTO child (u) VALUES (2)",
    "INSERT INTO child (u) VALUES (9) RETURNING u",
    "INSERT INTO child (u) VALUES (9) RETURNING 1 / (u - 9)",
    "INSERT INTO keyless VALUES (1, CURRENT_TIMESTAMP)",
)
ORDINARY = (
    f"SELECT n + 1 FROM t {KEY}",
    f"SELECT n FROM t {KEY} FOR KEY SHARE",
    f"SELECT n FROM t {KEY} FOR UPDATE SKIP LOCKED",
    f"SELECT rows_of_t() FROM t {KEY} FOR UPDATE",
    "SELECT n FROM t WHERE u = 1 FOR UPDATE",
    "UPDATE t SET n = 3 WHERE a = 1",
    f"UPDATE t SET n = rows_of_t() {KEY}",
    "UPDATE triggered SET n = 5 WHERE id = 1",
    "UPDATE parted SET n = 5 WHERE id = 1",
    "INSERT INTO t VALUES (3, 'z'), (4, 'z')",
    "INSERT INTO t VALUES (3, 'z', rows_of_t())",
    "INSERT INTO t VALUES (1, 'x') ON CONFLICT DO NOTHING",
    "INSERT INTO triggered VALUES (2, 1)",
    "INSERT INTO parted VALUES (2, 1)",
    "WITH new AS (INSERT INTO keyless VALUES (1)) INSERT INTO keyless VALUES (2)",
)


class QuickWritesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(logic_servers.StenoServer())
        cls.on = wire.Connection(cls.server.port, "root", "defaultdb")
        cls.off = wire.Connection(cls.server.port, "root", "defaultdb", **{"steno.quick_writes": "off"})
        cls.addClassCleanup(cls.on.close)
        cls.addClassCleanup(cls.off.close)
        assert cls.on.simple(SCHEMA).error is None

    def outcome(self, connection, sql):
        connection.simple("BEGIN")
        result = connection.simple(sql)
        contents = None if result.error else connection.simple(CONTENTS)
        connection.simple("ROLLBACK")
        self.assertIsNone(contents and contents.error)
        return result.error, result.tag, result.rows, contents and contents.rows

    def is_quick(self, connection, sql):
        before = self.server.total(METRIC)
        for _ in range(RUNS):
            connection.simple(f"BEGIN; {sql}")
            connection.simple("ROLLBACK")
        return self.server.total(METRIC) - before > RUNS // 2

    def test_statements(self):
        for sql in QUICK + ORDINARY:
            with self.subTest(sql):
                self.assertEqual(sql in QUICK, self.is_quick(self.on, sql))
                self.assertEqual(self.outcome(self.off, sql), self.outcome(self.on, sql))

    def test_the_setting_turns_it_off(self):
        self.assertFalse(self.is_quick(self.off, QUICK[0]))
