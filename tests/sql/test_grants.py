"""Where a GRANT or REVOKE takes effect."""

import unittest

import schema_dump
from harness import logic_servers, wire


class GrantsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.port = cls.enterClassContext(logic_servers.StenoServer()).port

    def run_in(self, database, *statements, role="root"):
        """Returns the SQLSTATEs of the warnings and errors."""
        connection = wire.Connection(self.port, role, database)
        try:
            results = [connection.simple(sql) for sql in statements]
        finally:
            connection.close()
        return [one["C"] for result in results for one in (*result.notices, result.error) if one]

    def test_languages_belong_to_one_database(self):
        def may_use(database):
            return not self.run_in(database, "DO 'BEGIN END'", role="ann")

        self.assertEqual([], self.run_in("defaultdb", "CREATE USER ann", "CREATE DATABASE closed"))
        self.assertEqual([], self.run_in("closed", "REVOKE USAGE ON LANGUAGE plpgsql FROM PUBLIC"))
        self.assertTrue(may_use("defaultdb"))
        self.assertEqual([], self.run_in("defaultdb", "GRANT USAGE ON LANGUAGE plpgsql TO PUBLIC",
                                         "CREATE DATABASE copy TEMPLATE closed"))
        self.assertEqual([False, False], [may_use("closed"), may_use("copy")])
        self.assertEqual([], self.run_in("copy", "GRANT USAGE ON LANGUAGE plpgsql TO ann"))
        self.assertEqual([False, True], [may_use("closed"), may_use("copy")])
        self.assertEqual(["2BP01"], self.run_in("defaultdb", "DROP OWNED BY ann", "DROP ROLE ann"))
        self.assertEqual([], self.run_in("defaultdb", "DROP DATABASE copy", "DROP ROLE ann"))

    def test_a_role_cannot_copy_the_empty_database_of_another(self) -> None:
        self.assertEqual([], self.run_in("defaultdb", "CREATE USER maker CREATEDB", "CREATE DATABASE bare"))
        self.assertEqual(["42501"], self.run_in("defaultdb", "CREATE DATABASE d TEMPLATE bare", role="maker"))
        self.assertEqual([], self.run_in("defaultdb", "CREATE DATABASE d TEMPLATE template1", role="maker"))

    def test_a_role_cannot_drop_the_policy_that_restricts_it(self):
        self.assertEqual([], self.run_in("defaultdb", "CREATE USER cy", "CREATE TABLE fenced ()",
                                         "CREATE POLICY fence ON fenced AS RESTRICTIVE TO cy USING (false)"))
        self.assertEqual(["01006"], self.run_in("defaultdb", "DROP OWNED BY cy", role="cy"))
        self.assertEqual(["2BP01"], self.run_in("defaultdb", "DROP ROLE cy"))
        self.assertEqual([], self.run_in("defaultdb", "CREATE USER chief CREATEROLE",
                                         "GRANT cy TO chief WITH ADMIN OPTION"))
        self.assertEqual([], self.run_in("defaultdb", "DROP OWNED BY cy", "DROP ROLE cy", role="chief"))

    def check_steps(self, database, *steps):
        """Each step is a role, a statement, and the SQLSTATEs that it gives."""
        for role, sql, *expected in steps:
            self.assertEqual(expected, self.run_in(database, sql, role=role), f"{role}: {sql}")

    def test_built_in_objects(self):
        self.assertEqual([], self.run_in("defaultdb", "CREATE USER bob", "CREATE DATABASE hard"))
        self.check_steps(
            "hard",
            ("root", "CREATE SEQUENCE s; CREATE EXTENSION pgcrypto"),
            ("root", "GRANT INSERT ON TABLE s TO bob", "0LP01"),
            ("root", "REVOKE ALL ON ALL ROUTINES IN SCHEMA public FROM PUBLIC"),
            ("bob", "SELECT gen_salt('bf')", "42501"),
            ("bob", "SELECT gen_random_uuid()"),
            ("root", "GRANT EXECUTE ON FUNCTION public.gen_salt(text) TO bob"),
            ("bob", "SELECT gen_salt('bf')"),
            ("root", "GRANT ALL ON FUNCTION digest(text, text) TO nobody", "42704"),
            ("root", "REVOKE ALL ON FUNCTION missing(oid) FROM PUBLIC", "42883"),
            ("root", "REVOKE ALL ON FUNCTION abs FROM PUBLIC", "42725"),
            ("root", "REVOKE ALL ON FUNCTION int4pl(int, int) FROM PUBLIC", "0A000"),
            ("bob", "REVOKE ALL ON FUNCTION lower(text) FROM PUBLIC", "01006"),
            ("root", "REVOKE ALL ON FUNCTION pg_terminate_backend(int, bigint) FROM PUBLIC"),
            ("bob", "SELECT pg_terminate_backend(1)", "42501"),
            ("bob", "SELECT pg_stat_statements_reset()", "42501"),
            ("root", "GRANT ALL ON FUNCTION pg_stat_statements_reset TO bob"),
            ("bob", "SELECT pg_stat_statements_reset()"),
            ("root", "REVOKE SELECT ON pg_proc FROM PUBLIC; GRANT SELECT (proname) ON pg_proc TO bob"),
            ("bob", "SELECT prosrc FROM pg_proc", "42501"),
            ("bob", "SELECT proname FROM pg_proc LIMIT 1"),
            ("root", "SELECT 1 / (NOT has_table_privilege('bob', oid, 'SELECT') AND relacl IS NOT NULL)::int "
                     "FROM pg_class WHERE relname = 'pg_proc'"),
            ("root", "DROP ROLE bob", "2BP01"))
        self.assertEqual([], self.run_in("defaultdb", "SELECT prosrc FROM pg_proc LIMIT 1", role="bob"))
        self.assertEqual([], self.run_in("defaultdb", "CREATE DATABASE harder TEMPLATE hard"))
        self.check_steps("harder", ("bob", "SELECT prosrc FROM pg_proc", "42501"))
        self.check_steps("hard", ("root", "DROP DATABASE harder"), ("root", "DROP OWNED BY bob"),
                         ("root", "DROP ROLE bob"))

    def test_a_revoked_function_has_no_other_entrance(self):
        self.assertEqual([], self.run_in("defaultdb", "CREATE USER fay", "CREATE DATABASE fays OWNER fay"))
        uses = ("TABLE v", "SELECT inlined('a')", "SELECT ### 'a'", "SELECT folded('a')",
                "SELECT * FROM md5('a')", "INSERT INTO t DEFAULT VALUES", "SELECT FROM t WHERE md5(a) = ''",
                "BEGIN; CREATE INDEX ON t (md5(a))", "SELECT concat(VARIADIC ARRAY['a'])",
                "SELECT '[1]'::vector <=> '[2]'",
                "SELECT sum(1) OVER ()", "BEGIN; CREATE OPERATOR ##! (rightarg = text, function = md5)",
                "BEGIN; CREATE AGGREGATE other(text) (sfunc = textcat, stype = text, finalfunc = md5)")
        self.check_steps(
            "fays",
            ("root", "CREATE EXTENSION vector; CREATE VIEW v AS SELECT md5('a'); GRANT SELECT ON v TO fay"),
            ("fay", """CREATE TABLE t (a text DEFAULT md5('a'));
                       CREATE FUNCTION inlined(a text) RETURNS text IMMUTABLE RETURN md5(a);
                       CREATE OPERATOR ### (rightarg = text, function = md5);
                       CREATE AGGREGATE folded(text) (sfunc = textcat, stype = text, finalfunc = md5)"""),
            *(("fay", sql) for sql in uses),
            ("root", """REVOKE ALL ON FUNCTION md5(text), concat, cosine_distance(vector, vector), sum(int)
                        FROM PUBLIC"""),
            *(("fay", sql, "42501") for sql in uses))

    def test_a_dump_has_the_privileges_on_built_in_objects(self):
        self.assertEqual([], self.run_in("defaultdb", "CREATE USER hal", "CREATE DATABASE dumped",
                                         "CREATE DATABASE restored"))
        self.assertEqual([], self.run_in("dumped", """
            CREATE EXTENSION pgcrypto; REVOKE ALL ON ALL FUNCTIONS IN SCHEMA public FROM PUBLIC;
            CREATE EXTENSION pg_stat_statements; REVOKE ALL ON ALL TABLES IN SCHEMA public FROM PUBLIC;
            REVOKE ALL ON FUNCTION md5(text), max(int), sum(int), concat FROM PUBLIC;
            REVOKE ALL ON pg_proc FROM PUBLIC;
            GRANT SELECT (proname) ON pg_proc TO hal;
            GRANT ALL ON FUNCTION gen_salt(text), sum(int) TO hal"""))
        dumped = schema_dump.dump(self.port, "dumped")
        self.assertIn("ON TABLE public.pg_stat_statements FROM PUBLIC", dumped)
        self.assertNotIn("vector", dumped)
        schema_dump.restore(self.port, "restored", dumped)
        schema_dump.check_same(self.port, "dumped", "restored")
        self.check_steps("restored", ("hal", "SELECT gen_salt('bf'), sum(1)"),
                         ("hal", "SELECT proname FROM pg_proc LIMIT 1"),
                         ("hal", "TABLE pg_stat_statements", "42501"),
                         *(("hal", f"SELECT {what}", "42501")
                           for what in ("md5('')", "digest('', 'md5')", "max(1)", "prosrc FROM pg_proc")))

    def test_only_superusers_see_verifiers(self):
        sees = "SELECT 1 / count({}) FROM {} WHERE {} = 'pooler'".format
        self.check_steps(
            "defaultdb",
            ("root", """CREATE USER pooler PASSWORD 'secret' IN ROLE pg_read_all_data;
                        CREATE VIEW shadow AS SELECT usename, passwd FROM pg_shadow;
                        CREATE FUNCTION logins() RETURNS SETOF shadow SECURITY DEFINER LANGUAGE sql
                          AS 'TABLE public.shadow'"""),
            ("root", sees("rolpassword", "pg_authid", "rolname")),
            ("pooler", sees("rolpassword", "pg_authid", "rolname"), "22012"),
            ("pooler", sees("passwd", "pg_shadow", "usename"), "22012"),
            ("pooler", sees("passwd", "shadow", "usename"), "22012"),
            ("pooler", sees("passwd", "logins()", "usename")))

    def test_changes_that_read_nothing(self):
        self.check_steps(
            "defaultdb",
            ("root", """CREATE USER gil; CREATE ROLE writers; ALTER ROLE writers USER gil;
                        CREATE TABLE lists (a int[]); GRANT UPDATE ON lists TO writers;
                        CREATE VIEW front WITH (security_invoker) AS TABLE lists; GRANT ALL ON front TO gil;
                        CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
                        CREATE TRIGGER skip INSTEAD OF INSERT OR DELETE ON front
                          FOR EACH ROW EXECUTE FUNCTION skip()"""),
            ("gil", "UPDATE lists SET a[1] = 1"),
            ("gil", "UPDATE lists SET a[1] = a[2]", "42501"),
            ("gil", "UPDATE lists SET a[a[2]] = 1", "42501"),
            ("gil", "UPDATE lists SET a[1] = 1 RETURNING a", "42501"),
            ("gil", "INSERT INTO front VALUES ('{}')"),
            ("gil", "INSERT INTO front TABLE front", "42501"),
            ("gil", "INSERT INTO front VALUES ('{}') RETURNING (SELECT a FROM lists)", "42501"),
            ("gil", "DELETE FROM front", "42501"))

    def test_a_cached_plan_notices_a_revocation(self):
        self.assertEqual([], self.run_in("defaultdb", "CREATE USER dee", "CREATE DATABASE planned"))
        connection = wire.Connection(self.port, "dee", "planned")
        self.addCleanup(connection.close)
        uses = ("SELECT md5('a')", "EXECUTE p", "DO 'DECLARE a text := md5(''a''); BEGIN END'")
        for sql in ("PREPARE p AS SELECT md5('a')", *uses, *uses):
            self.assertIsNone(connection.simple(sql).error)
        self.assertEqual([], self.run_in("planned", "REVOKE ALL ON FUNCTION md5(text) FROM PUBLIC"))
        for sql in uses:
            self.assertEqual("42501", connection.simple(sql).error["C"], sql)

    def test_locks_and_logs(self):
        read, append = "SELECT * FROM steno.read('payments', 0)", "SELECT steno.append('payments', 'x')"
        self.check_steps(
            "defaultdb",
            ("root", "CREATE USER one; CREATE USER two"),
            *(("one", sql, "42501") for sql in (read, append, "SELECT steno.lock('app/leader')",
                                                "SELECT steno.leader('a')", "SELECT steno.share('a', 2)")),
            ("root", "GRANT pg_use_coordination TO one, two"),
            ("one", "SELECT steno.lock('nightly')"),
            ("two", read),
            ("one", append),
            ("two", read, "42501"),
            ("two", "GRANT SELECT ON pg_log.payments TO two", "42501"),
            ("one", "GRANT UPDATE ON pg_log.payments TO two", "0LP01"),
            ("one", "GRANT SELECT ON pg_log.payments TO two"),
            ("two", read),
            ("two", append, "42501"),
            ("root", "DROP OWNED BY two"),
            ("two", read, "42501"),
            ("root", "REASSIGN OWNED BY one TO two"),
            ("one", append, "42501"),
            ("two", append),
            ("two", "SELECT 1 / count(*) FROM steno.log_privileges('payments') WHERE owner = 'two'"))

    def test_the_owner_of_a_database_may_become_its_role(self):
        self.assertEqual([], self.run_in("defaultdb", "CREATE USER eve", "CREATE DATABASE eves OWNER eve"))
        self.check_steps("eves", ("eve", "CREATE TABLE t (); ALTER TABLE t OWNER TO pg_database_owner"),
                         ("eve", "SET ROLE pg_database_owner; CREATE TABLE u ()"))
        self.check_steps("defaultdb", ("eve", "SET ROLE pg_database_owner", "42501"))


if __name__ == "__main__":
    unittest.main()
