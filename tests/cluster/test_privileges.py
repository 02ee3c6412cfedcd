"""Privileges on a cluster: what one node takes away no other goes on to give, cached plans included."""

import types
import unittest

from harness import cluster as c


class Ann:
    def __init__(self, node: c.Node) -> None:
        self.url = node.url.replace("root@", "ann@")


class PrivilegesTest(unittest.TestCase):
    def test_revoked_on_all_nodes(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        first, second = cluster.nodes[:2]
        first.sql("CREATE TABLE t (a int PRIMARY KEY); INSERT INTO t VALUES (1); CREATE ROLE readers;"
                  "CREATE USER ann IN ROLE readers; GRANT SELECT ON t TO readers")

        client = self.enterContext(c.Client(Ann(second)))
        client.run("PREPARE q AS SELECT a FROM t")
        taken_and_given = (
            ("REVOKE SELECT ON t FROM readers", "GRANT SELECT ON t TO readers"),
            ("REVOKE readers FROM ann", "GRANT readers TO ann"),
            ("REVOKE USAGE ON SCHEMA public FROM public", "GRANT USAGE ON SCHEMA public TO public"),
            ("ALTER TABLE t ENABLE ROW LEVEL SECURITY", "ALTER TABLE t DISABLE ROW LEVEL SECURITY"))
        for taken, given in taken_and_given:
            self.assertEqual("1", client.run("EXECUTE q"), taken)
            first.sql(taken)
            self.assertNotEqual("1", client.run("EXECUTE q"), taken)
            first.sql(given)
        self.check_what_reads_no_table(first, client, second)
        become = "SELECT set_config('role', 'readers', false)"
        self.assertEqual("readers", client.run(become))
        client.run("RESET ROLE")
        first.sql("REVOKE readers FROM ann")
        self.assertIn("permission denied to set role", client.run(become))
        self.assertEqual("ann", client.run("SELECT current_user"))
        self.check_audit_role_follows(first, second)
        self.check_ranges_need_the_schema(first, client)
        self.check_oids_stay_in_their_database(first, client)

    def check_ranges_need_the_schema(self, node: c.Node, ann: c.Client) -> None:
        node.sql("CREATE SCHEMA closed; CREATE TABLE closed.k (a int PRIMARY KEY);"
                 "ALTER TABLE closed.k OWNER TO ann")
        statements = ("SHOW RANGES FROM TABLE closed.k", "SHOW RANGES FROM INDEX closed.k_pkey",
                      "ALTER TABLE closed.k SPLIT AT VALUES (1)")
        for statement in statements:
            self.assertIn("permission denied for schema closed", ann.run(statement))
        node.sql("GRANT USAGE ON SCHEMA closed TO ann")
        for statement in statements:
            self.assertNotIn("ERROR", ann.run(statement))

    def check_oids_stay_in_their_database(self, node: c.Node, ann: c.Client) -> None:
        url = node.url.replace("/defaultdb", "/postgres")
        other = self.enterContext(c.Client(types.SimpleNamespace(url=url)))
        other.run("CREATE SEQUENCE s; GRANT ALL ON s TO PUBLIC; CREATE VIEW v AS SELECT 1")
        sequence, view = (int(other.run(f"SELECT '{name}'::regclass::oid")) for name in "sv")
        for call in (f"nextval({sequence})", f"setval({sequence}, 7)"):
            self.assertIn(f"OID {sequence} does not exist", ann.run(f"SELECT {call}"))
        self.assertEqual("t", ann.run(f"SELECT pg_get_viewdef({view}) IS NULL"))

    def check_audit_role_follows(self, first: c.Node, second: c.Node) -> None:
        first.sql("CREATE ROLE auditor; GRANT SELECT ON t TO ann; ALTER ROLE ann SET pgaudit.role = auditor")
        ann = self.enterContext(c.Client(Ann(second)))
        self.assertEqual("1", ann.run("TABLE t"))
        self.assertNotIn("AUDIT: OBJECT", second.log_text())
        first.sql("GRANT readers TO auditor")
        self.assertEqual("1", ann.run("TABLE t"))
        self.assertIn("AUDIT: OBJECT", second.log_text())

    def test_revoked_on_a_node_that_was_silent(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        c.wait_until(cluster.whole, 120, "all replicas exist")
        first, silent = cluster.nodes[0], cluster.nodes[2]
        first.sql("CREATE USER ann")
        client = self.enterContext(c.Client(Ann(silent)))
        self.assertEqual("", client.run("PREPARE take AS SELECT pg_advisory_xact_lock(1); EXECUTE take"))
        silent.pause()
        try:
            # Once it counts as dead, no announcement is left in its socket.
            c.wait_until(lambda: not cluster.whole(), 60, "the node is missed")
            first.sql("REVOKE EXECUTE ON FUNCTION pg_advisory_xact_lock(int8) FROM public")
            client.send("EXECUTE take")
        finally:
            silent.resume()
        self.assertRegex(client.process.stdout.readline(), "42501|57P03")

    def check_what_reads_no_table(self, first: c.Node, ann: c.Client, second: c.Node) -> None:
        """Nothing there comes from ranges, which would know of a change."""
        first.sql("""
            CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 1'; CREATE SEQUENCE s;
            CREATE FUNCTION rows() RETURNS bigint LANGUAGE sql SECURITY DEFINER AS 'SELECT count(*) FROM t';
            REVOKE EXECUTE ON FUNCTION one, rows FROM public;
            REVOKE TEMP ON DATABASE defaultdb FROM public""")
        ann.run("PREPARE clock AS SELECT now()")
        root = self.enterContext(c.Client(second))
        cancel = f"SELECT pg_cancel_backend({root.run('SELECT pg_backend_pid()')})"
        for given, taken, sql in (
                ("GRANT EXECUTE ON FUNCTION one() TO ann", "REVOKE EXECUTE ON FUNCTION one() FROM ann",
                 "SELECT one()"),
                ("GRANT EXECUTE ON FUNCTION rows() TO ann", "REVOKE EXECUTE ON FUNCTION rows() FROM ann",
                 "SELECT rows()"),
                *((f"GRANT EXECUTE ON FUNCTION now() TO {role}",
                   f"REVOKE EXECUTE ON FUNCTION now() FROM {role}", "EXECUTE clock")
                  for role in ("public", "ann")),
                ("GRANT USAGE ON SEQUENCE s TO ann", "REVOKE USAGE ON SEQUENCE s FROM ann",
                 "SELECT currval('s')"),
                ("GRANT UPDATE ON t TO ann", "REVOKE UPDATE ON t FROM ann",
                 "BEGIN; LOCK TABLE t; COMMIT"),
                ("GRANT TEMP ON DATABASE defaultdb TO ann", "REVOKE TEMP ON DATABASE defaultdb FROM ann",
                 "CREATE TEMP TABLE own (a int); DROP TABLE own"),
                *(("ALTER ROLE ann SUPERUSER", "ALTER ROLE ann NOSUPERUSER", sql) for sql in (
                    cancel, "SET log_min_messages = error", "SELECT count(*) FROM pg_authid",
                    "SELECT set_config('log_min_messages', 'error', false)",
                    "SELECT steno.break_lock('nobody', 1)"))):
            with self.subTest(sql=sql):
                first.sql(given)
                # A superuser is one from his login on.
                client = self.enterContext(c.Client(Ann(second))) if "SUPER" in given else ann
                client.run("SELECT nextval('s')")
                self.assertNotIn("ERROR", client.run(sql))
                first.sql(taken)
                self.assertIn("42501", client.run(sql))


if __name__ == "__main__":
    unittest.main()
