"""What new and temporary tables mean for statistics, options, extensions and commits."""

import contextlib
import unittest

import psycopg2

from harness import cluster as c


class NewTablesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start()
        cls.node = cluster.nodes[0]

    def connect(self):
        connection = psycopg2.connect(self.node.url)
        connection.autocommit = True
        return self.enterContext(contextlib.closing(connection)).cursor()

    def test_every_writer_counts_its_rows(self) -> None:
        self.node.sql("CREATE TABLE copied AS SELECT g FROM generate_series(1, 20) g")
        self.node.sql("WITH d AS (DELETE FROM copied WHERE g <= 3) SELECT 1")
        self.assertEqual("20|3", self.node.sql(
            "SELECT n_tup_ins, n_tup_del FROM pg_stat_user_tables WHERE relname = 'copied'"))

    def assert_fails(self, cursor, sqlstate: str, *statements: str) -> None:
        for statement in statements:
            with self.subTest(statement):
                with self.assertRaises(psycopg2.Error) as caught:
                    cursor.execute(statement)
                self.assertEqual(sqlstate, caught.exception.pgcode, caught.exception)

    def test_settings_that_would_change_results_are_refused(self) -> None:
        cursor = self.connect()
        for setting in ("lc_monetary = 'de_DE.UTF-8'", "lc_monetary = 'en_US'", "lc_numeric = 'de_DE'",
                        "LC_TIME = 'fr_FR'", "timezone_abbreviations = 'India'", "array_nulls = off",
                        "transform_null_equals = 1"):
            self.assert_fails(cursor, "0A000", f"SET {setting}", f"ALTER ROLE root SET {setting}",
                              f"CREATE FUNCTION f() RETURNS int LANGUAGE sql SET {setting} RETURN 1")
        self.assert_fails(cursor, "0A000", "SELECT set_config('array_nulls', 'off', true)")
        with self.assertRaisesRegex(psycopg2.OperationalError, "array_nulls = off is not supported"):
            psycopg2.connect(self.node.url, options="-c array_nulls=off")
        cursor.execute("""SET lc_monetary = 'C'; SET lc_numeric = 'en_US.UTF-8'; SET lc_time = 'en_GB.utf8';
                          SET timezone_abbreviations = 'Default'; SET array_nulls = true;
                          SET transform_null_equals = off; SET LOCAL timezone_abbreviations TO DEFAULT""")
        self.assertEqual([], cursor.connection.notices)

    def test_a_restored_function_keeps_its_set_clause(self) -> None:
        with contextlib.closing(psycopg2.connect(self.node.url, options="-c steno.run_as_owner=on")) as tool:
            tool.cursor().execute(
                "CREATE FUNCTION old() RETURNS int LANGUAGE sql SET lc_time = 'de_DE' RETURN 1")
            tool.commit()
        self.assertEqual("1", self.node.sql("SELECT old()"))

    def test_an_option_that_would_be_ignored_is_refused(self) -> None:
        cursor = self.connect()
        cursor.execute("CREATE TABLE known (a int) WITH (fillfactor = 70, toast.autovacuum_enabled = off)")
        self.assertEqual([], cursor.connection.notices)
        self.assert_fails(cursor, "22023", "CREATE TABLE misspelled (a int) WITH (num_replica = 5)",
                          "ALTER TABLE known SET (num_replica = 5)",
                          "CREATE TABLE selected WITH (num_replica = 5) AS SELECT 1",
                          "CREATE INDEX ON known (a) WITH (num_replicas = 5)",
                          "CREATE TABLE keyed (a int, PRIMARY KEY (a) WITH (num_replicas = 5))",
                          "ALTER TABLE known ADD UNIQUE (a) WITH (nosuch = 5)")
        cursor.execute("CREATE INDEX ON known (a) WITH (fillfactor = 70, deduplicate_items = off)")
        self.assert_fails(cursor, "22023", "ALTER INDEX known_a_idx SET (num_replicas = 5)",
                          "ALTER TABLE known ADD EXCLUDE (a WITH =) WITH (nosuch = 5)")
        cursor.execute("CREATE TABLE parted (a int) PARTITION BY LIST (a)")
        self.assert_fails(cursor, "0A000", "ALTER TABLE parted SET (num_replicas = 5)",
                          "CREATE TABLE five (a int) PARTITION BY LIST (a) WITH (num_replicas = 5)")
        cursor.execute("CREATE TABLE part PARTITION OF parted DEFAULT WITH (num_replicas = 1)")

    def test_a_key_to_a_table_that_commits_empty_is_refused(self) -> None:
        cursor = self.connect()
        cursor.execute("CREATE TEMP TABLE p (a int PRIMARY KEY) ON COMMIT DELETE ROWS;"
                       "CREATE TEMP TABLE c (a int)")
        self.assert_fails(cursor, "0A000", "CREATE TEMP TABLE d (a int REFERENCES p)",
                          "ALTER TABLE c ADD FOREIGN KEY (a) REFERENCES p")
        cursor.execute("INSERT INTO c VALUES (1);"
                       "CREATE TEMP TABLE d (a int REFERENCES p) ON COMMIT DELETE ROWS")
        parted = "CREATE TEMP TABLE q (a int PRIMARY KEY) PARTITION BY LIST (a);"
        leaf = "CREATE TEMP TABLE q1 PARTITION OF q DEFAULT ON COMMIT DELETE ROWS;"
        key = "CREATE TEMP TABLE e (a int REFERENCES q);"
        self.assert_fails(cursor, "0A000", parted + leaf + key, parted + key + leaf)

    def test_pg_temp_first_in_the_path_makes_nothing_permanent(self) -> None:
        for path in ("pg_temp, public", "nosuch, pg_temp, public"):
            for sql in ("CREATE TABLE by_path ()", "SELECT 1 INTO by_path", "CREATE SEQUENCE by_path",
                        "CREATE VIEW by_path AS SELECT 1"):
                cursor = self.connect()
                cursor.execute(f"SET search_path = {path}")
                cursor.execute(sql)
                cursor.execute("SELECT relpersistence FROM pg_class WHERE oid = 'by_path'::regclass")
                self.assertEqual([("t",)], cursor.fetchall(), sql)
        self.assert_fails(cursor, "0A000", "CREATE MATERIALIZED VIEW other AS SELECT 1")
        cursor.execute("CREATE TABLE public.by_name ()")
        cursor.execute("SET search_path = public, pg_temp; CREATE TABLE by_path ()")
        self.assertEqual("by_name|by_path", self.node.sql("SELECT 'by_name'::regclass, 'by_path'::regclass"))

    def test_ddl_obeys_restrictions_that_are_newer_than_its_snapshot(self) -> None:
        self.node.sql("CREATE TABLESPACE granted LOCATION ''")
        self.node.sql("""CREATE ROLE alice; GRANT CREATE ON TABLESPACE granted TO alice;
                         CREATE SCHEMA hers AUTHORIZATION alice; CREATE TABLE hers.t (a int);
                         ALTER TABLE hers.t OWNER TO alice""")
        self.addCleanup(self.node.sql, "DROP EVENT TRIGGER IF EXISTS forbids")
        forbid = """CREATE FUNCTION forbid() RETURNS event_trigger LANGUAGE plpgsql
                    AS 'BEGIN RAISE ''no''; END';
                    CREATE EVENT TRIGGER forbids ON ddl_command_start WHEN TAG IN ('DROP TABLE')
                        EXECUTE FUNCTION forbid()"""
        cursor = self.connect()
        cursor.execute("SET ROLE alice")
        for change, statement, sqlstate in (
                ("REVOKE CREATE ON TABLESPACE granted FROM alice",
                 "CREATE TABLE hers.u () TABLESPACE granted", "42501"),
                (forbid, "DROP TABLE hers.t", "40001"),
                ("ALTER EVENT TRIGGER forbids DISABLE", "DROP TABLE hers.t; SELECT 1 / 0", "22012"),
                ("ALTER EVENT TRIGGER forbids ENABLE", "DROP TABLE hers.t", "P0001")):
            cursor.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE hers.t")
            self.node.sql(change)
            self.assert_fails(cursor, sqlstate, statement)
            cursor.execute("ROLLBACK")
        # Earlier DDL has read that there is no trigger, so the commit fails.
        self.node.sql("DROP EVENT TRIGGER forbids; DROP FUNCTION forbid")
        cursor.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; CREATE TABLE hers.first ()")
        self.node.sql(forbid)
        self.assert_fails(cursor, "40001", "DROP TABLE hers.t; COMMIT")

    def test_an_extension_needs_its_schema(self) -> None:
        self.assert_fails(self.connect(), "3F000", "CREATE EXTENSION hstore SCHEMA nosuch",
                          "CREATE EXTENSION pg_cron SCHEMA nosuch")

    def test_an_extension_outlives_a_session_with_a_temporary_table(self) -> None:
        self.connect().execute("CREATE TEMP TABLE scratch (n int); CREATE EXTENSION citext")
        self.assertEqual("1", self.node.sql("SELECT count(*) FROM pg_extension WHERE extname = 'citext'"))

    def test_a_temporary_table_hides_another_from_cached_plans(self) -> None:
        self.node.sql("CREATE TABLE shared AS SELECT 0 AS n")
        cursors = [self.connect() for _ in range(3)]
        for n in (1, 2):
            cursors[n].execute(f"CREATE TEMP TABLE shared AS SELECT {n} AS n")
        for n in [0, 1, 2] * 4:
            cursors[n].execute("SELECT n FROM shared WHERE n >= 0")
            self.assertEqual([(n,)], cursors[n].fetchall())

    # It takes the node's first advisory lock, whose record is newer than the transaction.
    def test_writes_to_a_temporary_table_do_not_conflict(self) -> None:
        self.node.sql("CREATE TABLE account AS SELECT 1 AS n")
        cursor = self.connect()
        cursor.execute("BEGIN; CREATE TEMP TABLE seen AS TABLE account; TABLE seen")
        self.node.sql("UPDATE account SET n = 2")
        cursor.execute("SELECT pg_advisory_lock(1)")
        cursor.execute("COMMIT; TABLE seen")
        self.assertEqual([(1,)], cursor.fetchall())


if __name__ == "__main__":
    unittest.main()
