"""Where a GRANT or REVOKE takes effect, and that it warns if it takes none."""

import unittest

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

    def test_built_in_objects(self):
        self.assertEqual([], self.run_in("defaultdb", "CREATE ROLE bob", "CREATE SEQUENCE s"))
        for expected, sql in (
                (["01006"], "REVOKE ALL ON ALL FUNCTIONS IN SCHEMA pg_catalog FROM PUBLIC"),
                (["01006"], "REVOKE SELECT ON ALL TABLES IN SCHEMA information_schema FROM bob, PUBLIC"),
                (["01006"], "REVOKE USAGE ON SCHEMA information_schema FROM PUBLIC"),
                (["01007"], "GRANT SELECT ON ALL TABLES IN SCHEMA pg_catalog TO bob"),
                (["01007"], "GRANT CREATE ON SCHEMA pg_catalog TO bob"),
                (["0LP01"], "GRANT INSERT ON TABLE s TO bob"),
                ([], "GRANT USAGE ON SCHEMA pg_catalog TO bob"),
                ([], "REVOKE CREATE ON SCHEMA pg_catalog FROM PUBLIC"),
                ([], "REVOKE ALL ON ALL FUNCTIONS IN SCHEMA public FROM PUBLIC"),
                ([], "CREATE EXTENSION pgcrypto"),
                (["01006"], "REVOKE ALL ON ALL ROUTINES IN SCHEMA public FROM PUBLIC"),
                ([], "REVOKE ALL ON ALL TABLES IN SCHEMA public FROM PUBLIC"),
                ([], "GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA public TO bob"),
                (["0A000"], "REVOKE ALL ON FUNCTION lo_create(oid) FROM PUBLIC"),
                (["0A000"], "REVOKE ALL ON FUNCTION pg_catalog.lo_create(oid) FROM PUBLIC"),
                (["00000"], "GRANT ALL ON FUNCTION pg_catalog.gen_random_uuid() TO bob"),
                (["00000"], "GRANT EXECUTE ON FUNCTION public.digest(text, text) TO bob"),
                (["42704"], "GRANT ALL ON FUNCTION digest(text, text) TO nobody"),
                (["0A000"], "GRANT ALL ON FUNCTION digest(text, text) TO bob WITH GRANT OPTION"),
                (["0A000"], "REVOKE ALL ON FUNCTION digest(text, text) FROM bob"),
                (["0A000"], "GRANT ALL ON FUNCTION pg_stat_statements_reset TO bob"),
                (["42883"], "REVOKE ALL ON FUNCTION missing(oid) FROM PUBLIC")):
            self.assertEqual(expected, self.run_in("defaultdb", sql), sql)


if __name__ == "__main__":
    unittest.main()
