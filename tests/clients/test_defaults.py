"""steno.defaults: one switch for PostgreSQL's isolation level and version."""

import os
import subprocess
import unittest

from clients import c, steno_only

SHOW = """SELECT concat_ws(',', current_setting('steno.defaults'), current_setting('transaction_isolation'),
                           current_setting('steno.postgres_version'))"""
POSTGRES = "postgres,read committed,18"
STENO = "steno,serializable,15"


@steno_only
class DefaultsTest(unittest.TestCase):
    def init(self, *flags):
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        node.start()
        env = {name: value for name, value in os.environ.items() if name != "STENO_POSTGRES_VERSION"}
        said = subprocess.run([c.binary(), "init", "--insecure", f"--host={node.rpc}", *flags],
                              check=True, capture_output=True, text=True, timeout=60, env=env).stdout
        cluster.wait_serving(node)
        return node, said

    def expect(self, node, shown):
        # A refresh of the cluster's settings that began earlier may bring the old values once more.
        c.wait_until(lambda: node.sql(SHOW) == shown, 20, shown)

    def test_of_a_new_cluster(self):
        node, said = self.init("--defaults=postgres")
        self.assertIn("READ COMMITTED", said)
        self.expect(node, POSTGRES)
        node.sql("ALTER DATABASE defaultdb SET steno.defaults = 'steno'")
        self.expect(node, STENO)
        node.sql("ALTER DATABASE defaultdb RESET steno.defaults")
        self.expect(node, POSTGRES)
        node.sql("ALTER SYSTEM RESET steno.defaults")
        self.expect(node, STENO)

    def test_a_named_version_goes_over_it(self):
        node, _ = self.init("--defaults=postgres", "--postgres-version=15")
        self.expect(node, "custom,read committed,15")

    def test_of_a_running_cluster(self):
        node, said = self.init()
        self.assertIn("can lose data", said)
        node.sql("ALTER SYSTEM SET default_transaction_isolation = 'REPEATABLE READ'")
        self.expect(node, "custom,repeatable read,15")
        node.sql("ALTER SYSTEM SET steno.defaults = postgres")
        self.expect(node, POSTGRES)
        node.sql("ALTER DATABASE defaultdb SET steno.defaults = 'postgres'")
        self.assertEqual('{"default_transaction_isolation=read committed",steno.postgres_version=18}',
                         node.sql("SELECT setconfig FROM pg_db_role_setting"))
        for wrong, message in (("ALTER SYSTEM SET steno.defaults = mysql", "invalid value"),
                               ("ALTER DATABASE defaultdb SET steno.defaults = custom", "invalid value"),
                               ("SET steno.defaults = postgres", "cannot be changed in a session")):
            with self.assertRaisesRegex(c.SqlError, message):
                node.sql(wrong)
