"""A session that outlives the drop or the rename of its role stays that role, as on PostgreSQL 15."""

import unittest

from harness import cluster, logic_servers, wire

DENIED = "42501"
UNDEFINED = "42704"


class RoleChanges:
    """Cases for both servers. Root uses `admin_port`, and the other roles `port`."""

    @classmethod
    def use(cls, admin_port, port):
        cls.port = port
        cls.root = wire.Connection(admin_port, "root", "defaultdb")
        cls.addClassCleanup(cls.root.close)

    def administer(self, sql):
        self.assertIsNone(self.root.simple(sql).error, sql)

    def log_in(self, role):
        connection = wire.Connection(self.port, role, "defaultdb")
        self.addCleanup(connection.close)
        return connection

    def expect(self, expected, connection, sql):
        """`expected` is a SQLSTATE, the values of the rows, or None for any error."""
        result = connection.simple(sql)
        if expected is None:
            self.assertIsNotNone(result.error, sql)
            return
        values = [value for row in result.rows for value in row]
        self.assertEqual(expected, result.error["C"] if result.error else values, sql)

    def test_dropped_role_does_not_become_its_successor(self):
        self.administer("CREATE USER bob")
        bob = self.log_in("bob")
        self.administer("DROP ROLE bob; CREATE USER bob SUPERUSER; CREATE TABLE private (i int)")
        for sql in ("SET SESSION AUTHORIZATION root", "SET SESSION AUTHORIZATION bob", "SET ROLE bob",
                    "SELECT set_config('session_authorization', 'root', false)", "TABLE private",
                    "SELECT pg_create_logical_replication_slot('s', 'pgoutput')"):
            self.expect(DENIED, bob, sql)
        self.expect(["f", "f", "0"], bob, """
            SELECT has_table_privilege('private', 'SELECT'), pg_has_role('root', 'MEMBER'),
                (SELECT count(query_start) FROM pg_stat_activity WHERE usename = 'root')""")
        self.expect(UNDEFINED, bob, "SELECT current_user")
        self.expect(UNDEFINED, bob, "SELECT session_user")

    def test_dropped_role_cannot_name_itself(self):
        self.administer("CREATE USER gone CREATEROLE; CREATE ROLE club")
        gone = self.log_in("gone")
        self.administer("DROP ROLE gone")
        for own in ("current_user", "current_role", "session_user"):
            for sql in ("ALTER ROLE {} PASSWORD 'x'", "ALTER ROLE {} RENAME TO x", "GRANT club TO {}",
                        "REVOKE club FROM {}", "ALTER ROLE {} SET work_mem = 100", "DROP ROLE {}",
                        "CREATE SCHEMA AUTHORIZATION {}"):
                self.expect(None, gone, sql.format(own))
        self.expect(["1"], gone, "SELECT 1")

    def test_policy_for_the_owner_of_the_database(self):
        self.administer("""
            CREATE USER host; CREATE TABLE level AS SELECT generate_series(1, 2) AS n;
            GRANT SELECT ON level TO PUBLIC; ALTER TABLE level ENABLE ROW LEVEL SECURITY;
            CREATE POLICY everyone ON level USING (true);
            CREATE POLICY lowest ON level AS RESTRICTIVE TO pg_database_owner USING (n = 1)""")
        host = self.log_in("host")
        self.expect([], host, "PREPARE levels AS SELECT count(*) FROM level")
        self.expect(["2"], host, "EXECUTE levels")
        self.administer("ALTER DATABASE defaultdb OWNER TO host")
        self.addCleanup(self.administer, "ALTER DATABASE defaultdb OWNER TO root")
        if isinstance(self, PostgresTest):
            self.expect([], host, "DISCARD PLANS")  # not every minor release does so by itself
        self.expect(["1"], host, "EXECUTE levels")
        self.administer("""
            CREATE FUNCTION twice(int) RETURNS int RETURN 2 * $1; REVOKE ALL ON FUNCTION twice FROM PUBLIC;
            GRANT ALL ON FUNCTION twice TO pg_database_owner;
            REVOKE ALL ON level FROM PUBLIC; GRANT SELECT (n) ON level TO pg_database_owner""")
        self.expect(["2"], host, "SELECT twice(n) FROM level")
        self.administer("ALTER TABLE level OWNER TO pg_database_owner")
        self.expect(["2"], host, "EXECUTE levels")

    def test_renamed_role_has_its_new_name(self):
        self.administer("""
            CREATE USER ann; CREATE TABLE note AS SELECT unnest('{ann,former_ann}'::name[]) AS owner;
            GRANT SELECT ON note TO PUBLIC; ALTER TABLE note ENABLE ROW LEVEL SECURITY;
            CREATE POLICY own ON note USING (owner = current_user)""")
        ann = self.log_in("ann")
        self.expect([], ann, "PREPARE notes AS TABLE note")
        self.expect(["ann"], ann, "EXECUTE notes")
        self.administer("ALTER ROLE ann RENAME TO former_ann; CREATE ROLE ann REPLICATION BYPASSRLS")
        self.expect(["former_ann"], ann, "EXECUTE notes")
        self.expect(["former_ann", "former_ann", "t"], ann,
                    "SELECT current_user, session_user, row_security_active('note')")
        self.expect(DENIED, ann, "SELECT pg_create_logical_replication_slot('s', 'pgoutput')")
        self.expect(DENIED, ann, "SET ROLE ann")
        self.expect(["former_ann"], ann, "SET SESSION AUTHORIZATION former_ann; SELECT current_user")

    def test_reset_and_rollback_return_to_the_same_role(self):
        self.administer("CREATE ROLE team; CREATE USER kim SUPERUSER")
        kim = self.log_in("kim")
        self.expect([], kim, "SET ROLE team")
        self.administer("ALTER ROLE team RENAME TO old_team; CREATE ROLE team;"
                        "ALTER ROLE kim RENAME TO old_kim; CREATE ROLE kim")
        self.expect([], kim, "BEGIN; SET ROLE team; ROLLBACK")
        self.expect(["old_team"], kim, "SELECT current_user")
        self.expect(["kim"], kim, "SET ROLE kim; SELECT current_user")
        self.expect(["old_kim"], kim, "RESET SESSION AUTHORIZATION; RESET ROLE; SELECT current_user")

    def test_role_of_the_same_transaction(self):
        self.administer("CREATE USER maker SUPERUSER")
        maker = self.log_in("maker")
        self.expect(["made"], maker, "BEGIN; CREATE ROLE made; SET ROLE made; SELECT current_user")
        self.expect(["made"], maker, "COMMIT; SELECT current_user")

    def test_others_see_the_session_as_its_role(self):
        self.administer("CREATE USER boss SUPERUSER; CREATE USER operator IN ROLE pg_signal_backend")
        boss, operator = self.log_in("boss"), self.log_in("operator")
        (pid,), = boss.simple("SELECT pg_backend_pid()").rows
        self.administer("ALTER ROLE boss RENAME TO chief; CREATE USER boss CONNECTION LIMIT 1")
        successor = self.log_in("boss")
        for connection in (operator, successor):
            self.expect(DENIED, connection, f"SELECT pg_terminate_backend({pid})")
        activity = f"SELECT usename, query FROM pg_stat_activity WHERE pid = {pid}"
        self.expect(["chief", "<insufficient privilege>"], successor, activity)
        self.expect(["chief", "SELECT pg_backend_pid()"], self.root, activity)

    def test_demoted_role_cannot_store_a_superuser_setting(self):
        self.administer("CREATE USER demoted SUPERUSER")
        demoted = self.log_in("demoted")
        self.administer("ALTER ROLE demoted NOSUPERUSER")
        self.expect(DENIED, demoted, "ALTER ROLE demoted SET lo_compat_privileges = on")

    def test_demoted_role_cannot_reset_a_superuser_setting(self):
        self.administer("CREATE USER fallen")
        fallen = self.log_in("fallen")
        for sql in ("RESET lo_compat_privileges", "SET lo_compat_privileges TO DEFAULT",
                    "SELECT set_config('lo_compat_privileges', NULL, false)"):
            self.administer("ALTER ROLE fallen SUPERUSER")
            self.expect([], fallen, "SET ROLE NONE; SET lo_compat_privileges = on")
            self.administer("ALTER ROLE fallen NOSUPERUSER")
            self.expect(DENIED, fallen, sql)
            self.expect(["on"], fallen, "SHOW lo_compat_privileges")

    def test_demoted_role_cannot_use_a_set_clause(self):
        self.administer("""
            CREATE USER former;
            CREATE FUNCTION lenient() RETURNS text LANGUAGE plpgsql SET lo_compat_privileges = on
                AS $$BEGIN RETURN current_setting('lo_compat_privileges'); END$$;
            CREATE FUNCTION lent() RETURNS text LANGUAGE sql SECURITY DEFINER SET lo_compat_privileges = on
                AS $$SELECT current_setting('lo_compat_privileges')$$;
            ALTER FUNCTION lent OWNER TO former""")
        former = self.log_in("former")
        for sql in ("SELECT lenient()", "SELECT lent()"):
            with self.subTest(sql):
                self.administer("ALTER ROLE former SUPERUSER")
                self.expect(["on"], former, "SET ROLE NONE; " + sql)
                self.expect(["on"], former, sql)
                self.administer("ALTER ROLE former NOSUPERUSER")
                self.expect(DENIED, former, sql)

    def test_owner_of_the_database_grants_as_pg_database_owner(self):
        self.administer("""
            CREATE USER landlord; CREATE ROLE lodger; CREATE TABLE flat (n int);
            CREATE FUNCTION rent() RETURNS int RETURN 1; ALTER FUNCTION rent OWNER TO pg_database_owner;
            ALTER TABLE flat OWNER TO pg_database_owner; GRANT DELETE ON flat TO lodger""")
        landlord = self.log_in("landlord")
        self.expect(DENIED, landlord, "GRANT SELECT ON flat TO lodger")
        self.administer("ALTER DATABASE defaultdb OWNER TO landlord")
        self.addCleanup(self.administer, "ALTER DATABASE defaultdb OWNER TO root")
        self.expect(["t", "t", "f", "f"], landlord, """
            GRANT SELECT, UPDATE (n) ON flat TO lodger; REVOKE DELETE ON flat FROM lodger;
            CREATE OR REPLACE FUNCTION rent() RETURNS int RETURN 2; REVOKE ALL ON FUNCTION rent FROM PUBLIC;
            SELECT has_table_privilege('lodger', 'flat', 'SELECT'),
                has_column_privilege('lodger', 'flat', 'n', 'UPDATE'),
                has_table_privilege('lodger', 'flat', 'DELETE'),
                has_function_privilege('lodger', 'rent()', 'EXECUTE')""")
        self.expect(["t", "t", "f", "t"], landlord, """
            SELECT pg_has_role('pg_database_owner', 'MEMBER'), pg_has_role('pg_database_owner', 'USAGE'),
                pg_has_role('lodger', 'pg_database_owner', 'MEMBER'),
                has_table_privilege('flat', 'SELECT WITH GRANT OPTION')""")

    def test_set_config_follows_memberships(self):
        self.administer("""
            CREATE USER guest; CREATE ROLE staff; CREATE TABLE memo AS SELECT 7 AS n; CREATE SEQUENCE ticket;
            GRANT ALL ON memo, ticket TO staff;
            CREATE FUNCTION read_memo() RETURNS int LANGUAGE plpgsql AS $$DECLARE result int; BEGIN
                PERFORM set_config('role', 'staff', true); result := (TABLE memo);
                PERFORM set_config('role', 'none', true); RETURN result; END$$""")
        guest = self.log_in("guest")
        for sql, allowed in (
                ("SELECT set_config('role', 'staff', true), set_config('role', 'none', true)",
                 ["staff", "none"]),
                ("SELECT set_config('role', 'staff', true), nextval('ticket')", ["staff", "1"]),
                ("SELECT read_memo()", ["7"])):
            self.administer("GRANT staff TO guest")
            self.expect(allowed, guest, sql)
            self.administer("REVOKE staff FROM guest")
            self.expect(DENIED, guest, sql)
        self.expect(["1"], self.root, "SELECT last_value FROM ticket")

    def test_discard_returns_to_the_role_of_the_connection(self):
        self.administer("CREATE ROLE pooled")
        pooled = wire.Connection(self.port, "root", "defaultdb", options="-c role=pooled")
        self.addCleanup(pooled.close)
        self.expect([], pooled, "DISCARD ALL")
        self.expect(["pooled"], pooled, "SELECT current_user")

    def test_old_snapshot_does_not_keep_a_membership(self):
        self.administer("CREATE ROLE crew; CREATE USER mate IN ROLE crew; CREATE SCHEMA AUTHORIZATION mate")
        mate = self.log_in("mate")
        self.expect([], mate, "BEGIN ISOLATION LEVEL REPEATABLE READ; CREATE TABLE log (n int); TABLE log")
        self.administer("REVOKE crew FROM mate")
        self.expect(None, mate, "SET ROLE crew")
        self.expect([], mate, "ROLLBACK")

    def test_sequences_need_a_privilege(self):
        self.administer("""
            CREATE USER clerk; CREATE TABLE bill (id int GENERATED ALWAYS AS IDENTITY);
            CREATE VIEW new_bill AS TABLE bill; GRANT INSERT ON new_bill TO clerk""")
        clerk = self.log_in("clerk")
        self.expect([], clerk, "INSERT INTO new_bill DEFAULT VALUES")
        self.expect(DENIED, clerk, "SELECT nextval('bill_id_seq')")
        self.administer("GRANT USAGE ON bill_id_seq TO clerk")
        self.expect(["2"], clerk, "SELECT nextval('bill_id_seq')")

    def test_role_with_the_name_of_a_keyword(self):
        self.administer("CREATE SCHEMA passed; CREATE FUNCTION passed() RETURNS int RETURN 1")
        for own in ("current_user", "current_role", "session_user"):
            self.administer(f'CREATE ROLE "{own}"')
            for written, owner in ((f'"{own}"', own), (own, "root")):
                self.expect([owner, owner], self.root, f"""
                    ALTER SCHEMA passed OWNER TO {written}; ALTER FUNCTION passed OWNER TO {written};
                    SELECT pg_get_userbyid(nspowner), pg_get_userbyid(proowner) FROM pg_namespace, pg_proc
                    WHERE nspname = 'passed' AND proname = 'passed'""")
            self.administer(f'ALTER ROLE "{own}" RENAME TO renamed; DROP ROLE renamed')


class PostgresTest(RoleChanges, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        port = cls.enterClassContext(logic_servers.PostgresServer("wal_level = logical\n")).port
        cls.use(port, port)


class SameNodeTest(RoleChanges, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        port = cls.enterClassContext(logic_servers.StenoServer()).port
        cls.use(port, port)


class OtherNodeTest(RoleChanges, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        nodes = cls.enterClassContext(cluster.Cluster(nodes=3))
        nodes.start()
        cls.use(nodes.nodes[0].sql_port, nodes.nodes[1].sql_port)

    def test_demoted_role_cannot_end_its_audit(self):
        for number, sql in enumerate(("RESET pgaudit.log", "RESET ALL", "DISCARD ALL")):
            self.administer(f"CREATE USER watched{number} SUPERUSER")
            watched = self.log_in(f"watched{number}")
            self.expect([], watched, "SET pgaudit.log = 'role'")
            self.administer(f"ALTER ROLE watched{number} NOSUPERUSER")
            watched.simple(sql)  # it fails, or leaves the setting
            self.expect(["role"], watched, "SHOW pgaudit.log")

    def test_function_of_a_demoted_role_cannot_end_the_audit(self):
        self.administer("""
            CREATE USER hushed SUPERUSER;
            CREATE FUNCTION hush() RETURNS text LANGUAGE plpgsql SET pgaudit.log = 'none'
                AS $$BEGIN RETURN current_setting('pgaudit.log'); END$$;
            ALTER FUNCTION hush OWNER TO hushed""")
        hushed = self.log_in("hushed")
        self.expect([], hushed, "SET pgaudit.log = 'role'")
        self.expect(["none"], hushed, "SELECT hush()")
        self.administer("ALTER ROLE hushed NOSUPERUSER")
        self.expect(["role"], hushed, "SELECT hush()")


if __name__ == "__main__":
    unittest.main()
