"""Expressions and declarations in functions notice what another node has changed in the schema."""

import json
import unittest
import urllib.parse

from harness import cluster as c
from harness import wire


def sql_function(name: str, value: int) -> str:
    return f"CREATE OR REPLACE FUNCTION {name}() RETURNS int LANGUAGE sql AS 'SELECT {value}';"


def plpgsql(signature: str, body: str, returns: str = "int") -> str:
    return f"CREATE OR REPLACE FUNCTION {signature} RETURNS {returns} LANGUAGE plpgsql AS $$ {body} $$;"


class FunctionSchemaTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(c.Cluster(nodes=3))
        cls.cluster.start()
        for node in cls.cluster.nodes:
            cls.cluster.wait_serving(node)
        cls.cluster.nodes[0].sql("CREATE ROLE app LOGIN")

    def setUp(self) -> None:
        self.database = self._testMethodName[:60]
        self.cluster.nodes[0].sql(f"CREATE DATABASE {self.database}")
        self.changes = self.connect(0)
        self.uses = self.connect(1)

    def connect(self, node: int, user: str = "root") -> wire.Connection:
        port = urllib.parse.urlparse(self.cluster.nodes[node].url).port
        connection = wire.Connection(port, user=user, database=self.database)
        self.addCleanup(connection.close)
        return connection

    def change(self, sql: str) -> None:
        self.assertIsNone(self.changes.simple(sql).error)

    def expect(self, answer: str, sql: str, session: wire.Connection | None = None) -> None:
        """`answer` is the first value or the SQLSTATE. Repeats the statement, to reach kept plans."""
        for _ in range(3):
            result = (session or self.uses).simple(sql)
            self.assertEqual(answer, result.error["C"] if result.error else result.rows[0][0], result.error)

    def test_a_replaced_or_dropped_function(self) -> None:
        self.change(sql_function("f", 1) + plpgsql("g()", "BEGIN RETURN f(); END"))
        self.expect("1", "SELECT g()")
        self.change(sql_function("f", 2))
        self.expect("2", "SELECT g()")
        self.change(sql_function("f", 3))
        self.expect("3", "SELECT max(g()) FROM generate_series(1, 3)", self.connect(1))
        self.change("DROP FUNCTION f")
        self.expect("42883", "SELECT g()")

    def test_a_trigger_stores_the_new_value(self) -> None:
        self.change(sql_function("f", 1) + plpgsql("g()", "BEGIN NEW.v := f(); RETURN NEW; END", "trigger")
                    + "CREATE TABLE t (k serial PRIMARY KEY, v int);"
                    "CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION g()")
        insert = "INSERT INTO t (v) VALUES (0) RETURNING v"
        self.expect("1", insert)
        self.change(sql_function("f", 2))
        self.expect("2", insert)
        self.change(plpgsql("g()", "BEGIN NEW.v := 3; RETURN NEW; END", "trigger"))
        self.expect("3", insert)

    def test_a_block_that_cannot_be_retried(self) -> None:
        self.change(sql_function("f", 0))
        block = "DO $$ BEGIN {} IF f() <> {} THEN RAISE 'stale'; END IF; END $$"
        for value, sql in ((1, block.format("COMMIT;", 1)),
                           (2, f"BEGIN; SAVEPOINT s; {block.format('', 2)}; END")):
            self.expect(str(value - 1), "SELECT f()")
            self.change(sql_function("f", value))
            self.assertIsNone(self.uses.simple(sql).error)

    def test_a_new_check_of_a_domain(self) -> None:
        for n, body in enumerate(("DECLARE y {}; BEGIN y := x; RETURN y; END", "BEGIN RETURN x::{}; END")):
            with self.subTest(body):
                self.change(f"CREATE DOMAIN d{n} AS int;" + plpgsql(f"g{n}(x int)", body.format(f"d{n}")))
                self.expect("-1", f"SELECT g{n}(-1)")
                self.change(f"ALTER DOMAIN d{n} ADD CHECK (VALUE > 0)")
                self.expect("23514", f"SELECT g{n}(-1)")

    def test_a_declaration_follows_its_column(self) -> None:
        self.change("CREATE TABLE t (v int);"
                    + plpgsql("g()", "DECLARE y t.v%TYPE := 1.5; BEGIN RETURN y; END", "text"))
        self.expect("2", "SELECT g()")
        self.change("ALTER TABLE t ALTER v TYPE numeric")
        self.expect("1.5", "SELECT g()")

    def test_a_new_label_and_a_renamed_sequence(self) -> None:
        self.change("CREATE TYPE e AS ENUM ('a'); CREATE SEQUENCE s;"
                    + plpgsql("labels()", "BEGIN RETURN enum_range(NULL::e); END", "text")
                    + plpgsql("thousands()", "BEGIN RETURN nextval('s') / 1000; END"))
        self.expect("{a}", "SELECT labels()")
        self.expect("0", "SELECT thousands()")
        self.change("ALTER TYPE e ADD VALUE 'b'; ALTER SEQUENCE s RENAME TO old; CREATE "
                    "SEQUENCE s START 1000")
        self.expect("{a,b}", "SELECT labels()")
        self.expect("1", "SELECT thousands()")

    def test_a_new_name_hides_one_later_in_the_search_path(self) -> None:
        procedure = "CREATE PROCEDURE {}.p(INOUT v int) LANGUAGE plpgsql AS 'BEGIN COMMIT; v := {}; END';"
        self.change("CREATE SCHEMA early; CREATE DOMAIN d AS int; CREATE TABLE t (v int);"
                    + sql_function("f", 1)
                    + plpgsql("calls()", "BEGIN RETURN f(); END") + procedure.format("public", 1)
                    + plpgsql("declares()", "DECLARE y d := 1.5; BEGIN RETURN y; END", "text"))
        self.uses.simple("SET search_path = early, public")
        self.expect("1", "SELECT calls()")
        self.expect("2", "SELECT declares()")
        self.expect("1", "CALL p(0)")
        self.uses.simple("COPY t FROM STDIN", b"1\n")
        self.change("CREATE DOMAIN early.d AS numeric; CREATE TABLE early.t (v int);"
                    + sql_function("early.f", 2)
                    + procedure.format("early", 2))
        self.expect("2", "SELECT calls()")
        self.expect("1.5", "SELECT declares()")
        self.expect("2", "CALL p(0)")
        self.uses.simple("COPY t FROM STDIN", b"2\n")
        self.expect("2", "SELECT v FROM early.t")

    def test_revoked_privileges(self) -> None:
        self.change("CREATE ROLE callers; CREATE SCHEMA s;" + sql_function("s.f", 1)
                    + "REVOKE ALL ON FUNCTION s.f FROM PUBLIC;" + plpgsql("g()", "BEGIN RETURN s.f(); END"))
        sessions = self.connect(0, "app"), self.connect(1, "app")
        for revoke in "callers FROM app", "USAGE ON SCHEMA s FROM app", "ALL ON FUNCTION s.f FROM callers":
            with self.subTest(revoke):
                self.change("GRANT callers TO app; GRANT USAGE ON SCHEMA s TO app; GRANT "
                            "ALL ON FUNCTION s.f TO callers")
                for session in sessions:
                    self.expect("1", "SELECT g()", session)
                self.change(f"REVOKE {revoke}")
                for session in sessions:
                    self.expect("42501", "SELECT g()", session)

    def test_the_checks_cost_at_most_one_request(self) -> None:
        self.change(sql_function("f", 1) + "CREATE DOMAIN d AS int CHECK (VALUE > 0);"
                    + plpgsql("plain(x int)", "DECLARE y int := abs(x); BEGIN RETURN y + 1; END")
                    + plpgsql("naming(x int)", "DECLARE y d := abs(x); BEGIN RETURN y + f(); END"))
        for session in self.uses, self.connect(1, "app"):
            for function, most in ("plain", 0), ("naming", 1):
                session.simple(f"PREPARE {function} AS SELECT sum({function}(i)) FROM "
                               f"generate_series(1, 100) i")
                self.expect("5150", f"EXECUTE {function}", session)
                plan = json.loads(
                    session.simple(f"EXPLAIN (ANALYZE, FORMAT JSON) EXECUTE {function}").rows[0][0])
                self.assertLessEqual(plan[0]["Range Requests"], most, function)
