"""The audit log: what it records, what it must never record, and who can turn it off."""

import contextlib
import csv
import unittest

import psycopg2

from harness import cluster as c

SCHEMA = """
    CREATE EXTENSION pgaudit;
    CREATE ROLE ann LOGIN CREATEROLE; CREATE ROLE auditor; CREATE SCHEMA hr;
    CREATE TABLE t (a int PRIMARY KEY, b text); CREATE TABLE hr.pay (name text, salary int);
    CREATE TABLE p (a int) PARTITION BY LIST (a); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
    CREATE VIEW v AS SELECT * FROM hr.pay;
    CREATE FUNCTION raise_pay() RETURNS void LANGUAGE plpgsql AS
        'BEGIN UPDATE hr.pay SET salary = salary + 1; END';
    INSERT INTO t VALUES (1, 'x'), (2, 'y'); INSERT INTO hr.pay VALUES ('Bob', 1);
    GRANT SELECT (salary) ON hr.pay TO auditor; GRANT DELETE ON t TO auditor; GRANT SELECT ON t TO ann"""


class AuditTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start()
        cls.node = cluster.nodes[0]
        cls.node.sql(SCHEMA)

    def connect(self, user: str = "root", **settings: str):
        options = " ".join(f"-c pgaudit.{name}={value}" for name, value in settings.items())
        connection = psycopg2.connect(self.node.url, user=user, options=options)
        connection.autocommit = True
        return self.enterContext(contextlib.closing(connection)).cursor()

    def entries(self, cursor, *statements: str) -> list[list[str]]:
        """The fields of the entries that the statements add to the node's log."""
        before = len(self.node.log_text())
        for statement in statements:
            cursor.execute(statement)
        lines = self.node.log_text()[before:].splitlines()
        return list(csv.reader(line.split("AUDIT: ", 1)[1] for line in lines if "AUDIT: " in line))

    def summary(self, cursor, *statements: str) -> list[str]:
        return [" ".join(filter(None, entry[3:7])) for entry in self.entries(cursor, *statements)]

    def test_nothing_is_logged_by_default(self) -> None:
        self.assertEqual([], self.entries(self.connect(), "TABLE t", "SET work_mem = '8MB'"))

    def test_a_set_clause_counts_only_in_a_function_of_a_superuser(self) -> None:
        for name in ("of_root", "of_ann"):
            self.node.sql(f"CREATE FUNCTION {name}() RETURNS text LANGUAGE plpgsql SET pgaudit.log = 'ddl' "
                          "AS $$ BEGIN RETURN current_setting('pgaudit.log'); END $$")
        self.node.sql("ALTER FUNCTION of_ann OWNER TO ann")
        self.addCleanup(self.node.sql, "DROP FUNCTION of_root, of_ann")
        for user in ("root", "ann"):
            with self.subTest(user):
                cursor = self.connect(user)
                cursor.execute("SELECT of_root(), of_ann(), current_setting('pgaudit.log')")
                self.assertEqual(("ddl", "none", "none"), cursor.fetchone())

    def test_a_historical_read_of_a_dropped_table_is_logged(self) -> None:
        self.node.sql("CREATE TABLE gone (a int); GRANT SELECT ON gone TO auditor")
        before = self.node.sql("SELECT clock_timestamp()").strip()
        self.node.sql("DROP TABLE gone")
        query = f"SELECT a FROM gone AS OF SYSTEM TIME '{before}'"
        self.assertEqual(["READ SELECT TABLE public.gone"], self.summary(self.connect(role="auditor"), query))

    def test_classes(self) -> None:
        statements = {
            "TABLE t": "READ SELECT",
            "UPDATE t SET b = b": "WRITE UPDATE",
            "WITH d AS (DELETE FROM t WHERE a = 9) SELECT 1": "WRITE DELETE",
            "CREATE TABLE n (a int)": "DDL CREATE TABLE TABLE public.n",
            "TRUNCATE n": "WRITE TRUNCATE TABLE TABLE public.n",
            "GRANT SELECT ON n TO ann": "ROLE GRANT",
            "DROP TABLE n": "DDL DROP TABLE TABLE public.n",
            "DO 'BEGIN END'": "FUNCTION DO",
            "CHECKPOINT": "MISC CHECKPOINT",
            "SET work_mem = '8MB'": "MISC SET"}
        self.assertEqual(list(statements.values()), self.summary(self.connect(log="all"), *statements))
        self.assertEqual([one for one in statements.values() if one.startswith(("DDL", "ROLE", "MISC SET"))],
                         self.summary(self.connect(log="all,-read,-write,-function,-misc,misc_set"),
                                      *statements))

    def test_reads_by_key_are_logged_also_once_their_plan_is_cached(self) -> None:
        reads = [f"SELECT b FROM t WHERE a = {i}" for i in range(8)]
        self.assertEqual(reads, [entry[7] for entry in self.entries(self.connect(log="read"), *reads)])

    def test_statements_in_functions_are_substatements(self) -> None:
        entries = self.entries(self.connect(log="all"), "SELECT raise_pay()",
                               "DO $$BEGIN EXECUTE 'TABLE ' || 't'; END$$")
        self.assertEqual([["1", "1", "READ", "SELECT", ""],
                          ["1", "2", "FUNCTION", "EXECUTE", "public.raise_pay"],
                          ["1", "3", "WRITE", "UPDATE", ""], ["2", "1", "FUNCTION", "DO", ""],
                          ["2", "2", "READ", "SELECT", ""]], [entry[1:5] + entry[6:7] for entry in entries])
        self.assertEqual("TABLE t", entries[-1][7])

    def test_no_way_of_reading_a_table_is_missed(self) -> None:
        cursor = self.connect(log="read", log_relation="on")
        for statement in ["TABLE v", "EXPLAIN ANALYZE TABLE v", "CREATE TEMP TABLE c AS TABLE v",
                          "DECLARE d CURSOR WITH HOLD FOR TABLE v", "PREPARE q AS TABLE v; EXECUTE q",
                          "UPDATE t SET b = b WHERE a IN (SELECT salary FROM v)",
                          "SELECT (SELECT max(name) FROM v)"]:
            self.assertIn("READ SELECT TABLE hr.pay", self.summary(cursor, statement), statement)
        self.assertIn("READ SELECT VIEW public.v",
                      self.summary(cursor, "INSERT INTO t SELECT salary, name FROM v WHERE name = ''"))
        self.assertIn("READ SELECT TABLE public.p", self.summary(cursor, "TABLE p"))

    def test_the_audit_role_selects_objects(self) -> None:
        cursor = self.connect(role="auditor")
        self.assertEqual([], self.summary(cursor, "SELECT name FROM hr.pay", "TABLE t"))
        self.assertEqual(["READ SELECT TABLE hr.pay", "WRITE DELETE TABLE public.t"],
                         self.summary(cursor, "SELECT salary FROM v", "DELETE FROM t WHERE a = 9"))

    def test_the_audit_role_sees_reads_whatever_the_plan(self) -> None:
        self.node.sql("""
            CREATE TABLE keyed (id int PRIMARY KEY, name text, secret text); CREATE SEQUENCE counted;
            CREATE INDEX ON keyed (secret); CREATE INDEX ON keyed (upper(secret));
            CREATE VIEW of_secret AS SELECT name FROM keyed WHERE secret = 's';
            CREATE ROLE watches; GRANT SELECT (secret) ON keyed TO watches;
            GRANT SELECT ON counted TO watches""")
        cursor = self.connect(role="watches")
        self.assertEqual([], self.summary(cursor, "SELECT name FROM keyed WHERE id = 1"))
        self.assertEqual(["READ SELECT SEQUENCE public.counted"], self.summary(cursor, "TABLE counted"))
        for statement in ["SELECT name FROM keyed WHERE secret = 's'", "TABLE of_secret",
                          "SELECT name FROM keyed WHERE upper(secret) = 'S'",
                          "SELECT name FROM keyed ORDER BY secret LIMIT 3",
                          "EXPLAIN SELECT secret FROM keyed",
                          "SELECT a FROM t LEFT JOIN keyed ON id = a AND secret = b"]:
            with self.subTest(statement):
                self.assertEqual(["READ SELECT TABLE public.keyed"], self.summary(cursor, statement))

    def test_the_audit_role_sees_what_a_change_reads_and_writes(self) -> None:
        self.node.sql("""
            CREATE TABLE plain (a int PRIMARY KEY, b int, secret int);
            CREATE TABLE parted (LIKE plain INCLUDING ALL) PARTITION BY LIST (a);
            CREATE TABLE middle PARTITION OF parted DEFAULT PARTITION BY HASH (a);
            CREATE TABLE leaf PARTITION OF middle FOR VALUES WITH (MODULUS 1, REMAINDER 0);
            CREATE ROLE reads; GRANT SELECT (secret) ON plain, parted TO reads;
            CREATE ROLE writes; GRANT UPDATE (secret) ON plain, parted TO writes""")
        upsert = "INSERT INTO {0} VALUES (1) ON CONFLICT (a) DO UPDATE SET "
        merge = "MERGE INTO {0} USING (VALUES (1)) s (k) ON a = k WHEN MATCHED THEN UPDATE SET "
        beside_an_update = "WITH u AS (UPDATE {0} SET b = 1 WHERE a = 9) "
        for role, statement, is_logged in [
                ("reads", upsert + "b = 1 RETURNING secret", True),
                ("reads", merge + "b = secret", True),
                ("reads", "UPDATE {0} SET b = 1 RETURNING secret", True),
                ("reads", "DELETE FROM {0} WHERE a = 1 RETURNING secret", True),
                ("reads", "WITH i AS (INSERT INTO {0} SELECT 1 WHERE false) SELECT secret FROM {0}", True),
                ("reads", "INSERT INTO {0} VALUES (2)", False),
                ("writes", beside_an_update + upsert + "secret = 1", True),
                ("writes", beside_an_update + merge + "secret = 1", True),
                ("writes", upsert + "b = 1", False)]:
            for table in ("plain", "parted"):
                with self.subTest(statement.format(table)):
                    entries = self.entries(self.connect(role=role), statement.format(table))
                    self.assertEqual([f"public.{table}"] if is_logged else [], [one[6] for one in entries])

    def test_a_session_that_began_without_a_quorum_is_logged_later(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        cluster.sql("ALTER ROLE ALL SET pgaudit.log = 'read'; CREATE TABLE t (a int PRIMARY KEY)")
        c.wait_until(cluster.whole, 60, "three replicas")
        for node in cluster.nodes:
            node.kill()
        self.node, *others = cluster.nodes
        self.node.start()
        c.wait_until(self.node.serves, 60, "root gets in")
        session, exempt = self.connect(), self.connect(log="none")
        for node in others:
            node.start()
        read = "SELECT a FROM t WHERE a = 1"
        c.wait_until(lambda: self.summary(session, read) == ["READ SELECT"], 60, "an entry")
        self.assertEqual([], self.entries(exempt, read, read))

    def test_parameters_rows_and_catalogs(self) -> None:
        cursor = self.connect(log="read", log_parameter="on", log_rows="on", log_catalog="off")
        cursor.execute("PREPARE q (int, text) AS SELECT a FROM t WHERE a >= $1 AND b <> $2")
        self.assertEqual([["1,z", "2"]], [entry[8:] for entry in self.entries(cursor, "EXECUTE q (1, 'z')")])
        self.assertEqual([], self.entries(cursor, "SELECT count(*) FROM pg_class"))

    def test_passwords_stay_out_and_lines_cannot_be_forged(self) -> None:
        entries = self.entries(
            self.connect(log="all", log_parameter="on"), "ALTER ROLE auditor PASSWORD 'hunter2'",
            "DO $$DECLARE p text := 'hunter2'; BEGIN PERFORM p; "
            "EXECUTE format('ALTER ROLE auditor PASSWORD %L', p); END$$",
            "PREPARE s (text) AS SELECT hmac('a', $1, 'md5')", "EXECUTE s ('hunter2')")
        self.assertEqual("ALTER ROLE auditor PASSWORD <REDACTED>", entries[0][7])
        self.assertNotIn("hunter2", self.node.log_text())
        self.assertEqual(1, len(self.entries(self.connect(log="read"), "SELECT '\nAUDIT: forged'")))

    def test_a_password_stays_hidden_in_columns_and_functions(self) -> None:
        cursor = self.connect(log="all", log_parameter="on")
        cursor.execute("""
            CREATE TEMP TABLE people (name text, password text, digest text);
            CREATE FUNCTION set_password(p text) RETURNS void LANGUAGE plpgsql AS $$BEGIN
              UPDATE people SET digest = md5(p); EXECUTE format('UPDATE people SET digest = md5(%L)', p);
            END$$""")
        cursor.execute("SET log_min_duration_statement = 0")
        for statement in ("INSERT INTO people (name, password) VALUES ('ann', 'hunter2')",
                          "SELECT name FROM people WHERE password = 'hunter2'",
                          "SELECT set_password('hunter2')", "DROP FUNCTION set_password(text)"):
            self.assertTrue(self.entries(cursor, statement))
        self.assertIn("VALUES ('ann', <REDACTED>)", self.node.log_text())
        self.assertNotIn("hunter2", self.node.log_text())

    def test_a_role_cannot_choose_what_is_redacted(self) -> None:
        cursor = self.connect(log="all", log_parameter="on")
        update, call = "UPDATE t SET b = {} WHERE a = 9", "hmac(b, 'hunter2', 'md5') IS NULL"
        for statement in (update.format("'DE22'") + " /* crypt password */",
                          update.format("'DE22'") + f" AND {call}",
                          "DO $$DECLARE k text := 'hunter2'; v text := 'DE22'; BEGIN "
                          f"{update.format('v')} AND hmac(b, k, 'md5') IS NULL; END$$"):
            with self.subTest(statement):
                self.assertIn("DE22", "".join(self.entries(cursor, statement)[-1]))
        cursor.execute(f"PREPARE u (text, text) AS {update.format('$1')} AND hmac(b, $2, 'md5') IS NULL")
        self.assertEqual("DE22,<REDACTED>", self.entries(cursor, "EXECUTE u ('DE22', 'hunter2')")[-1][8])
        cursor.execute("CREATE FUNCTION sign(k text DEFAULT 'hunter2') RETURNS bytea LANGUAGE plpgsql AS $$"
                       "BEGIN SELECT 'hunter2' || k INTO k FROM t; RETURN hmac('a', k, 'md5'); END$$")
        cursor.execute("SELECT sign(); DROP FUNCTION sign(text); SET app.key = hunter2")
        self.assertNotIn("hunter2", self.node.log_text())
        self.assertEqual("0", self.node.sql(
            "SELECT count(*) FROM pg_stat_activity WHERE query LIKE '%hunter' || '2%'"))

    def test_a_write_does_not_hide_a_read(self) -> None:
        cursor = self.connect(log="read")
        self.assertEqual(["READ DELETE", "READ UPDATE"], self.summary(
            cursor, "WITH w AS (DELETE FROM t WHERE false) TABLE hr.pay", "UPDATE t SET b = b RETURNING b"))
        self.assertEqual([], self.summary(cursor, "INSERT INTO p VALUES (1)"))
        self.assertEqual(["READ UPDATE TABLE public.t"], self.summary(
            self.connect(log="read", log_relation="on"), "UPDATE t SET b = b RETURNING b"))

    def test_only_a_superuser_changes_the_settings(self) -> None:
        self.node.sql("ALTER ROLE ann SET pgaudit.log = 'read'")
        cursor = self.connect("ann")
        for statement in ["SET pgaudit.log = none", "SET PGAUDIT.LOG_STATEMENT = off", "RESET pgaudit.log",
                          "SELECT set_config('pgaudit.log', 'none', true)",
                          "ALTER ROLE ann RESET pgaudit.log", "ALTER ROLE ann SET pgaudit.log TO DEFAULT",
                          "ALTER ROLE ann SET pgaudit.log = none"]:
            with self.subTest(statement), self.assertRaises(psycopg2.errors.InsufficientPrivilege):
                cursor.execute(statement)
        with self.assertRaisesRegex(psycopg2.OperationalError, "permission denied"):
            self.connect("ann", log="none")
        cursor.execute("ALTER ROLE ann RESET ALL")
        for session in (cursor, self.connect("ann")):
            self.assertEqual(["READ SELECT"], self.summary(session, "RESET ALL", "DISCARD ALL", "TABLE t"))
        with self.assertRaises(psycopg2.errors.InsufficientPrivilege):
            cursor.execute("TABLE hr.pay")
        self.assertRegex(self.node.log_text(), r"user=ann .*READ,SELECT,,,TABLE hr\.pay")
        with self.assertRaises(psycopg2.errors.InvalidParameterValue):
            self.connect().execute("SET pgaudit.log = 'reads'")


class AuditOnSeveralNodesTest(unittest.TestCase):
    def test_the_client_gets_the_entry_of_a_statement_whose_plan_was_stale(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        cluster.nodes[0].sql("CREATE TABLE t (a int)")
        options = "-c pgaudit.log=read -c pgaudit.log_client=on -c pgaudit.log_level=notice"
        connection = psycopg2.connect(cluster.nodes[1].url, options=options)
        self.addCleanup(connection.close)
        connection.autocommit = True
        connection.cursor().execute("TABLE t")
        cluster.nodes[0].sql("ALTER TABLE t ADD b int")
        connection.cursor().execute("TABLE t")
        self.assertEqual(["1", "2"], [notice.split(",")[1] for notice in connection.notices])


if __name__ == "__main__":
    unittest.main()
