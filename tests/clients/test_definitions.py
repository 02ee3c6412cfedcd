"""What definitions tell their client, and what other sessions see of them."""

from clients import steno_only
from psycopg3 import Psycopg3Test


class DefinitionsTest(Psycopg3Test):
    def setUp(self):
        super().setUp()
        self.create("defined", "id int PRIMARY KEY, doc jsonb, during int4range, s text")
        self.notices = []
        self.conn.add_notice_handler(lambda n: self.notices.append(f"{n.severity} {n.message_primary}"))

    @steno_only
    def test_an_index_tells_what_it_will_not_do(self):
        self.conn.execute("CREATE FUNCTION public.same(s text) RETURNS text LANGUAGE plpgsql IMMUTABLE "
                          "AS 'BEGIN RETURN s; END'")
        self.addCleanup(self.conn.execute, "DROP FUNCTION public.same")
        for definition, warning in {
                "(lower(s), id DESC NULLS FIRST)": None,
                "USING gist (during)": "will not speed up searches for overlapping or contained ranges",
                "(s DESC NULLS LAST)": "will not be used to sort with NULLS LAST",
                "(public.same(s))": "will not be used for conditions that call a user-defined function",
        }.items():
            with self.subTest(definition):
                self.notices.clear()
                self.conn.execute(f"CREATE INDEX told ON defined {definition}; DROP INDEX told")
                self.assertEqual([f'WARNING index "told" {warning}'] if warning else [], self.notices)

    @steno_only
    def test_warnings_of_unprotected_data(self) -> None:
        emptied = "CREATE TEMP TABLE p (a int PRIMARY KEY) ON COMMIT DELETE ROWS;"
        collated = """CREATE COLLATION k (provider = icu, locale = 'en-u-kn');
                      CREATE DOMAIN d text COLLATE k;"""
        for script, warning in {
                emptied + "CREATE TEMP TABLE c (a int REFERENCES p) ON COMMIT DELETE ROWS": None,
                "CREATE TEMP SEQUENCE s; CREATE TABLE c (a int DEFAULT nextval('s')); TRUNCATE c":
                "table c depends on a temporary object",
                "CREATE TEMP TABLE c (); CREATE TABLE p ()": None,
                collated + "CREATE COLLATION l FROM k; DROP COLLATION k": None,
        }.items():
            with self.subTest(script), self.conn.transaction(force_rollback=True):
                self.notices.clear()
                self.conn.execute(script)
                self.assertEqual([f"WARNING {warning}"] if warning else [], self.notices)

    @steno_only
    def test_concurrently_in_a_transaction(self):
        with self.conn.transaction():
            self.conn.execute("CREATE INDEX CONCURRENTLY ON defined (s)")
        self.assertRegex(" ".join(self.notices), "^NOTICE CONCURRENTLY has no effect")

    def test_a_dump_outlasts_a_definition_that_began_before_it(self):
        definer = self.connect()
        self.addCleanup(definer.execute, "DROP TABLE IF EXISTS late")
        definer.execute("BEGIN; CREATE TABLE late (id int)")
        self.conn.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
        self.addCleanup(self.conn.execute, "ROLLBACK")
        before = self.one("SELECT count(*) FROM pg_class")
        self.conn.execute("LOCK TABLE defined IN ACCESS SHARE MODE")
        definer.execute("COMMIT")
        self.assertEqual(before, self.one("SELECT count(*) FROM pg_class"))
