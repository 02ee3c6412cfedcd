"""Sessions share decoded catalogs, and catalog queries do not tie a migration to others' DDL."""

import contextlib

from psycopg import errors

from clients import steno_only
from psycopg3 import Psycopg3Test

LEVELS = "SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"
COLUMNS = ("SELECT string_agg(attname, ' ' ORDER BY attnum) FROM pg_attribute "
           "WHERE attrelid = to_regclass(%s) AND attnum > 0")


class CatalogTest(Psycopg3Test):
    def setUp(self):
        super().setUp()
        self.other = self.connect()
        self.other.execute("CREATE SCHEMA shared")
        self.addCleanup(self.other.execute, "ROLLBACK; DROP SCHEMA shared CASCADE")
        self.addCleanup(self.conn.close)
        for conn in self.conn, self.other:
            conn.execute("SET search_path = shared")

    def columns(self, table):
        """As each of the two sessions sees them, asked twice so that a cached answer shows."""
        return [conn.execute(COLUMNS, [table]).fetchone()[0] for conn in (self.conn, self.other) * 2]

    def test_uncommitted_and_temporary_tables_stay_private(self):
        self.conn.execute("BEGIN; CREATE TABLE t (a int)")
        self.assertEqual(["a", None] * 2, self.columns("t"))
        self.conn.execute("SAVEPOINT s; ALTER TABLE t RENAME a TO b")
        self.assertEqual(["b", None] * 2, self.columns("t"))
        self.conn.execute("ROLLBACK TO s; COMMIT")
        self.assertEqual(["a", "a"] * 2, self.columns("t"))
        self.conn.execute("CREATE TEMP TABLE own (mine int)")
        self.other.execute("CREATE TEMP TABLE own (yours int)")
        self.assertEqual(["mine", "yours"] * 2, self.columns("own"))

    def test_partition_bounds_are_printed_in_each_sessions_time_zone(self):
        self.conn.execute("SET TIME ZONE 'UTC'; CREATE TABLE p (at timestamptz) PARTITION BY LIST (at);"
                          "CREATE TABLE p1 PARTITION OF p FOR VALUES IN ('2020-01-01 00:00')")
        self.other.execute("SET TIME ZONE 'Asia/Tokyo'")
        bound = "SELECT pg_get_expr(relpartbound, oid) FROM pg_class WHERE relname = 'p1'"
        self.assertIn("00:00:00+00", self.one(bound))
        self.assertIn("09:00:00+09", self.other.execute(bound).fetchone()[0])

    @steno_only
    def test_cached_plans_notice_a_table_that_becomes_visible(self):
        self.other.execute("CREATE ROLE reader; CREATE SCHEMA closed; CREATE SCHEMA typed;"
                           "GRANT USAGE ON SCHEMA shared, typed TO reader; CREATE TYPE typed.t AS ENUM ('x');"
                           "CREATE TABLE t AS SELECT 'shared' v; CREATE TABLE closed.t AS SELECT 'closed' v;"
                           "GRANT SELECT ON t, closed.t TO reader")
        self.addCleanup(self.other.execute,
                        "DROP SCHEMA closed, typed CASCADE; DROP OWNED BY reader; DROP ROLE reader")
        self.conn.execute("SET ROLE reader; SET search_path = typed, closed, shared")
        for expected, change in (
                ("shared", "GRANT USAGE ON SCHEMA closed TO reader"),
                ("closed", "DROP TYPE typed.t; CREATE TABLE typed.t AS SELECT 'typed' v;"
                           "GRANT SELECT ON typed.t TO reader"),
                ("typed", "SELECT")):
            self.assertEqual([expected] * 4, [self.one("SELECT v FROM t") for _ in range(4)])
            self.other.execute(change)

    def test_a_lookup_finds_what_a_scan_finds(self):
        self.conn.execute("CREATE TABLE t (a int PRIMARY KEY, b text DEFAULT 'x')")
        for table, left, right in (
                ("pg_class", "oid", "'t'::regclass"), ("pg_class", "relname", "'t'"),
                ("pg_class", "relname::text", "lower('T')"),
                ("pg_class", "oid::int8", "'t'::regclass::oid::int8"),
                ("pg_class", "relname::varchar(1)", "'t'"), ("pg_class", "relname::text", "NULL"),
                ("pg_attribute", "attnum", "2::int8"), ("pg_attribute", "atttypmod", "-1"),
                ("pg_attrdef", "oid::int4", "(SELECT max(oid)::int4 FROM pg_attrdef)"),
                ("pg_type", "oid::regtype", "'int4'::regtype"), ("pg_type", "typname", "NULL::name")):
            with self.subTest(left=left, right=right):
                self.assertEqual(self.one(f"SELECT count(*) FILTER (WHERE {left} = {right}) FROM {table}"),
                                 self.one(f"SELECT count(*) FROM {table} WHERE {left} = {right}"))

    def test_a_migration_outlasts_unrelated_ddl(self):
        self.other.execute("CREATE ROLE migrator; GRANT ALL ON SCHEMA shared TO migrator;"
                           "CREATE TABLE log (n int); GRANT ALL ON log TO migrator")
        self.other.execute("CREATE ROLE bystander;"
                           f"GRANT CREATE ON DATABASE {self.conn.info.dbname} TO migrator")
        self.addCleanup(self.other.execute,
                        "DROP OWNED BY migrator, bystander; DROP ROLE migrator, bystander")
        self.conn.execute("SET ROLE migrator")
        for n, level in enumerate(LEVELS):
            with self.subTest(level):
                self.addCleanup(self.other.execute, f"DROP ROLE IF EXISTS newcomer{n}")
                self.conn.execute(f"BEGIN ISOLATION LEVEL {level}")
                self.conn.execute(f"CREATE TABLE mine{n} (a int)")
                self.assertEqual(0, self.one("SELECT count(*) FROM pg_class WHERE relname = 'absent'"))
                self.conn.execute("INSERT INTO log VALUES (1)")
                self.conn.execute(f"GRANT SELECT ON mine{n} TO bystander")
                self.conn.execute(f"CREATE SCHEMA mine{n}; GRANT USAGE ON SCHEMA mine{n} TO bystander")
                self.other.execute(f"CREATE TABLE theirs{n} (a int)")
                self.other.execute(f"CREATE SCHEMA theirs{n} AUTHORIZATION bystander")
                self.other.execute(f"CREATE ROLE newcomer{n}")
                self.other.execute(f"ALTER ROLE newcomer{n} SET work_mem = '8MB'")
                self.other.execute(f"DROP ROLE newcomer{n}")
                # A read of what the migration writes makes it commit after all of this.
                self.other.execute("SELECT FROM log")
                self.conn.execute("COMMIT")
        self.assertEqual(len(LEVELS), self.one("SELECT count(*) FROM log"))

    @steno_only
    def test_a_function_cannot_change_a_partition_of_the_table_being_filled(self):
        self.conn.execute("CREATE TABLE p (k int, v int) PARTITION BY LIST (k);"
                          "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);"
                          "CREATE FUNCTION f() RETURNS int LANGUAGE plpgsql AS "
                          "$$BEGIN CREATE INDEX ON p1 (v); RETURN 7; END$$")
        with self.assertRaises(errors.ObjectInUse):
            self.conn.execute("INSERT INTO p VALUES (1, f())")


@steno_only
class RoleConflictTest(Psycopg3Test):
    def test_a_grant_and_the_drop_of_its_grantee_do_not_both_commit(self):
        other = self.connect()
        other.execute("CREATE TABLE granted (a int)")
        self.addCleanup(other.execute, "DROP TABLE granted")
        for level in LEVELS:
            with self.subTest(level):
                other.execute("CREATE ROLE leaver")
                self.conn.execute(f"BEGIN ISOLATION LEVEL {level}")
                self.conn.execute("GRANT SELECT ON granted TO leaver")
                other.execute("DROP ROLE leaver")
                with self.assertRaises((errors.SerializationFailure, errors.UndefinedObject)):
                    self.conn.execute("COMMIT")
                self.conn.execute("ROLLBACK")

    def test_concurrent_grants_on_one_schema_are_not_lost(self):
        other = self.connect()
        other.execute("CREATE ROLE first_one; CREATE ROLE second_one")
        self.addCleanup(other.execute, "DROP ROLE first_one, second_one")
        for level in LEVELS:
            with self.subTest(level):
                other.execute("CREATE SCHEMA contested")
                self.conn.execute(f"BEGIN ISOLATION LEVEL {level}")
                self.conn.execute("GRANT USAGE ON SCHEMA contested TO first_one")
                other.execute("GRANT USAGE ON SCHEMA contested TO second_one")
                with contextlib.suppress(errors.SerializationFailure):
                    self.conn.execute("COMMIT")
                kept = self.one("SELECT has_schema_privilege('second_one', 'contested', 'USAGE')")
                other.execute("DROP SCHEMA contested")
                self.assertTrue(kept)

    def test_two_transactions_cannot_create_the_same_role(self):
        other = self.connect()
        for n, level in enumerate(LEVELS[:2]):
            with self.subTest(level):
                self.addCleanup(other.execute, f"DROP ROLE twin{n}")
                self.conn.execute(f"BEGIN ISOLATION LEVEL {level}")
                self.conn.execute("SELECT count(*) FROM pg_roles")
                other.execute(f"CREATE ROLE twin{n}")
                with self.assertRaises((errors.SerializationFailure, errors.DuplicateObject)):
                    self.conn.execute(f"CREATE ROLE twin{n}")
                    self.conn.execute("COMMIT")
                self.conn.execute("ROLLBACK")
                self.assertEqual(1, self.one(f"SELECT count(*) FROM pg_roles WHERE rolname = 'twin{n}'"))
