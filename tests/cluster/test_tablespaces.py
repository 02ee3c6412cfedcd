"""The statements about tablespaces, on three nodes in three regions."""

import contextlib
import subprocess
import threading
import unittest

from harness import cluster as c
from test_scaling import steno


class TablespacesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(c.Cluster(nodes=3))
        flags = ["--locality=region=a", "--locality=region=b", "--region=c"]
        for node, flag in zip(cls.cluster.nodes, flags):
            node.start(flag)
        c.wait_until(cls.cluster.init, c.START_TIMEOUT_S, "init")
        for node in cls.cluster.nodes:
            cls.cluster.wait_serving(node)
        c.wait_until(cls.cluster.whole, c.START_TIMEOUT_S, "three replicas")
        located = "SELECT count(*) FROM steno.nodes WHERE locality LIKE 'region=%'"
        c.wait_until(lambda: cls.cluster.sql(located) == "3", c.START_TIMEOUT_S, "three regions")

    def setUp(self):
        self.client = self.enterContext(c.Client(self.cluster.nodes[0]))

    def succeeds(self, *statements):
        for sql in statements:
            self.assertNotIn("ERROR", self.client.run(sql), sql)

    def test_region_of_the_gateway(self):
        self.assertEqual(list("abc"), [node.sql("SHOW steno.region") for node in self.cluster.nodes])
        self.assertIn("55P02", self.client.run("SET steno.region = 'b'"))

    def test_a_statement_returns_when_the_lease_is_at_home(self):
        def leaseholder():
            return int(self.cluster.sql("SHOW RANGES FROM TABLE homed").split("|")[4])

        self.succeeds("CREATE TABLESPACE homes WITH (home = 'b', survive = 'region')",
                      "CREATE TABLE homed (id int) TABLESPACE homes")
        self.assertEqual(self.cluster.nodes[1].number(), leaseholder())
        self.succeeds("ALTER TABLESPACE homes SET (home = 'a')")
        self.assertEqual(self.cluster.nodes[0].number(), leaseholder())
        self.assertIn("need 3 nodes in a", self.client.run("ALTER TABLESPACE homes SET (regions = 'a')"))
        self.assertIn("has no effect on an index",
                      self.client.run("CREATE INDEX ON homed (id) TABLESPACE pg_default"))

    def test_ranges_show_their_placement(self):
        self.succeeds("CREATE TABLESPACE shown WITH (survive = 'region')",
                      "CREATE TABLE seen (id int) TABLESPACE shown")
        regions = dict(sorted(zip((node.number() for node in self.cluster.nodes), "abc")))
        voters, places = ",".join(map(str, regions)), ",".join(regions.values())
        self.assertEqual([f"{{{voters}}}"], self.client.run("SHOW RANGES FROM TABLE seen").split("|")[5:])
        self.assertEqual(f"{{{voters}}}|shown|{{{places}}}|{{}}|",
                         self.client.run("SHOW RANGES FROM TABLE seen VERBOSE").split("|", 5)[5])
        self.assertEqual(f"{{{voters}}}|{{{places}}}|{{}}|", self.client.run(
            "SELECT voters, voter_regions, non_voters, violation FROM steno.ranges "
            "WHERE tablespace = 'shown'"))

    def test_its_owner_cannot_change_regions(self) -> None:
        self.succeeds("CREATE ROLE app", "CREATE TABLESPACE bound WITH (regions = 'a, b, c')",
                      "ALTER TABLESPACE bound OWNER TO app", "SET ROLE app")
        self.assertIn("42501", self.client.run("ALTER TABLESPACE bound RESET (regions)"))
        self.succeeds("RESET ROLE", "DROP TABLESPACE bound")

    def test_its_size_needs_a_privilege(self) -> None:
        size = "SELECT pg_tablespace_size('sized')"
        self.succeeds("CREATE TABLESPACE sized", "CREATE ROLE curious", size, "SET ROLE curious",
                      "SELECT pg_tablespace_size('pg_default')")
        self.assertIn("42501", self.client.run(size))
        self.assertIn("42501", self.client.run("SELECT pg_tablespace_size(oid) FROM pg_tablespace"))
        self.succeeds("RESET ROLE", "GRANT CREATE ON TABLESPACE sized TO curious", "SET ROLE curious", size)

    def test_the_size_of_a_database_needs_a_privilege_too(self) -> None:
        size = "SELECT pg_database_size('weighed')"
        self.succeeds("CREATE DATABASE weighed", "CREATE ROLE nosy", "SET ROLE nosy", size, "RESET ROLE",
                      "REVOKE CONNECT ON DATABASE weighed FROM PUBLIC", "SET ROLE nosy")
        self.assertIn("42501", self.client.run(size))
        self.succeeds("RESET ROLE", "GRANT pg_monitor TO nosy", "SET ROLE nosy",
                      "SELECT pg_database_size(oid) FROM pg_database")

    def test_drop_waits_for_a_new_table(self):
        states = []

        def drop():
            try:
                self.cluster.sql("DROP TABLESPACE raced")
            except c.SqlError as error:
                states.append(error.state)

        self.succeeds("CREATE TABLESPACE raced", "BEGIN", "CREATE TABLE racer (id int) TABLESPACE raced")
        with c.Client(self.cluster.nodes[1]) as other:
            other.run("SET lock_timeout = 100")
            self.assertIn("55P03", other.run("DROP TABLESPACE raced"))
        dropping = threading.Thread(target=drop)
        dropping.start()
        self.succeeds("COMMIT")
        dropping.join()
        self.assertEqual(["55000"], states)

    def test_an_interrupted_create_heals(self):
        def takes_table():
            with contextlib.suppress(c.SqlError):
                return self.cluster.sql("CREATE TABLE late (id int) TABLESPACE hasty") == ""

        self.client.run("SET steno.placement_timeout = 1")
        self.client.run("CREATE TABLESPACE hasty WITH (home = 'b')")
        self.assertEqual("1", self.client.run("SELECT count(*) FROM pg_tablespace WHERE spcname = 'hasty'"))
        c.wait_until(takes_table, 90, "a table in the tablespace")

    def check_that_operators_see_a_lost_home(self):
        node = self.cluster.nodes[0]
        c.wait_until(lambda: node.metric('steno_ranges_misplaced{kind="lease away from home"}') == 1, 60,
                     "the metric")
        problem = r"placement of tablespace away is not met by range \d+ \(lease away from home: .* c\)"

        def status_once_served():
            status = subprocess.run([c.binary(), "node", "status", "--insecure", f"--host={node.rpc}"],
                                    capture_output=True, text=True, timeout=60).stdout
            return "no node serves it" not in status and status

        status = c.wait_until(status_once_served, 60, "every range has a leaseholder")
        self.assertRegex(status, f"! {problem}.*a node that is down")
        self.assertNotIn("outside regions", status)
        self.assertRegex(node.sql("SELECT problem FROM steno.problems"), problem)
        self.assertEqual(200, node.health())
        show = "SHOW RANGES FROM TABLE exiled VERBOSE"
        self.assertRegex(self.client.run(show), r"\|lease away from home: its lease is on node \d")
        self.succeeds("CREATE ROLE reader", "GRANT SELECT ON exiled TO reader", "SET ROLE reader")
        self.assertRegex(self.client.run(show), r"\|lease away from home$")
        self.assertIn("42501", self.client.run("SHOW RANGES VERBOSE"))
        self.succeeds("RESET ROLE")

    # The last one, because it leaves a node down.
    def test_without_its_home_a_tablespace_takes_no_table(self):
        self.succeeds("CREATE TABLESPACE away WITH (home = 'c')",
                      "CREATE TABLE exiled (id int) TABLESPACE away")
        self.cluster.nodes[2].stop()
        self.check_that_operators_see_a_lost_home()
        self.succeeds("SET steno.placement_timeout = 500")
        self.assertIn("makes no progress", self.client.run("CREATE TABLESPACE stuck WITH (home = 'c')"))
        self.assertIn("has not been placed yet",
                      self.client.run("CREATE TABLE early (id int) TABLESPACE stuck"))
        self.succeeds("RESET steno.placement_timeout", "SET statement_timeout = 500")
        self.assertIn("57014", self.client.run("ALTER TABLESPACE stuck SET (home = 'c')"))
        self.succeeds("RESET statement_timeout", "ALTER TABLESPACE stuck SET (home = 'a')",
                      "CREATE TABLE early (id int) TABLESPACE stuck")


class ConfinedStoreTest(unittest.TestCase):
    """Each test begins with one node in the region a, which has a confined table."""

    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=4))
        self.first = self.cluster.nodes[0]
        for node in self.cluster.nodes:
            node.join = self.first.rpc
        self.first.start("--region=a")
        c.wait_until(lambda: self.steno(self.first, "init").returncode == 0, c.START_TIMEOUT_S, "init")
        self.cluster.wait_serving(self.first)
        self.first.sql("CREATE TABLESPACE inside WITH (regions = 'a')")
        self.first.sql("CREATE TABLE t (id serial PRIMARY KEY) TABLESPACE inside")

    def steno(self, node, *arguments):
        return subprocess.run([c.binary(), *arguments, "--insecure", f"--host={node.rpc}"],
                              capture_output=True, text=True, timeout=90)

    def join(self, node, region):
        node.start(f"--region={region}")
        self.cluster.wait_serving(node)

    def test_it_starts_in_no_other_region(self):
        self.first.stop()
        self.first.start("--region=b")
        self.assertEqual(1, self.first.wait())
        self.assertIn("must stay in a", self.first.log_text())
        self.join(self.first, "a")

    def lose_the_region(self) -> None:
        _, survivor, other, _ = self.cluster.nodes
        self.join(survivor, "b")
        self.join(other, "b")
        voters = "SELECT min(cardinality(voters)) FROM steno.ranges WHERE tablespace = 'pg_default'"
        c.wait_until(lambda: survivor.sql(voters) == "3", c.START_TIMEOUT_S, "three voters")
        self.first.kill()
        self.cluster.wait_serving(survivor)

    def test_a_position_from_another_database_precedes_later_commits(self) -> None:
        self.first.sql("CREATE DATABASE other")
        self.first.sql("CREATE TABLE plain (id int) TABLESPACE inside")
        self.first.sql("SELECT pg_create_logical_replication_slot('s', 'test_decoding')")
        with c.Client(self.first) as writer, c.Client(self.first) as asker:
            asker.run("\\connect other")
            for _ in range(3):
                writer.run("BEGIN; SELECT FROM plain; INSERT INTO plain VALUES (1)")
                position = asker.run("SELECT pg_current_wal_lsn()")
                writer.run("COMMIT")
                writer.run(f"SELECT pg_replication_slot_advance('s', '{position}')")
                changes = writer.run("SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL)")
                self.assertIn("INSERT", changes)

    def test_other_tables_are_streamed_without_its_region(self) -> None:
        survivor = self.cluster.nodes[1]

        def succeeds(node: c.Node, database: str, sql: str) -> None:
            url = f"{node.url}&dbname={database}&replication=database"
            done = subprocess.run([c.postgres_program("psql"), "-X", "-d", url, "-c", sql],
                                  capture_output=True, text=True, timeout=90)
            with self.subTest(sql):
                self.assertEqual(0, done.returncode, done.stderr)

        self.first.sql("SELECT pg_create_logical_replication_slot('confined', 'test_decoding')")
        self.first.sql("CREATE DATABASE other")
        succeeds(self.first, "other", "CREATE TABLE unpublished (id int) TABLESPACE inside")
        self.lose_the_region()
        succeeds(survivor, "defaultdb", "IDENTIFY_SYSTEM")
        succeeds(survivor, "other", "CREATE_REPLICATION_SLOT published LOGICAL pgoutput")
        succeeds(survivor, "other", "SELECT pg_current_wal_lsn()")

    def test_an_unavailable_sequence_is_not_shown_as_unused(self) -> None:
        self.first.sql("INSERT INTO t DEFAULT VALUES")
        self.lose_the_region()
        with self.assertRaisesRegex(c.SqlError, "57P03"):
            self.cluster.nodes[1].sql("SELECT last_value FROM pg_sequences")

    def test_a_recovery_ends_without_its_region(self):
        _, survivor, _, successor = self.cluster.nodes
        self.lose_the_region()
        applied = self.steno(survivor, "debug", "recover", "--apply")
        self.assertEqual(0, applied.returncode, applied.stdout + applied.stderr)
        with self.assertRaises(c.SqlError):
            survivor.sql("SET statement_timeout = '1s'; INSERT INTO t VALUES (1)")
        successor.join = survivor.rpc
        self.join(successor, "a")
        violation = "SELECT violation LIKE 'too few%' FROM steno.ranges WHERE tablespace = 'inside'"
        c.wait_until(lambda: survivor.sql(violation) == "t", c.START_TIMEOUT_S, "a move into a")
        self.assertGreater(int(survivor.sql("INSERT INTO t DEFAULT VALUES RETURNING id")), 1000)


class DecommissionTest(unittest.TestCase):
    """Each test removes the only node of the region c."""

    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=5))
        self.first, _, _, self.in_b, self.in_c = self.cluster.nodes
        for node, region in zip(self.cluster.nodes, "aaabc"):
            node.start(f"--region={region}")
        c.wait_until(self.cluster.init, c.START_TIMEOUT_S, "init")
        for node in self.cluster.nodes:
            self.cluster.wait_serving(node)
        located = "SELECT count(*) FROM steno.nodes WHERE locality LIKE 'region=%'"
        c.wait_until(lambda: self.first.sql(located) == "5", c.START_TIMEOUT_S, "all regions")
        c.wait_until(self.cluster.whole, c.START_TIMEOUT_S, "three replicas")

    def decommission(self):
        return steno(self.first, "node", "decommission", str(self.in_c.number()))

    def assert_refused(self, tablespace):
        refused = self.decommission()
        self.assertEqual(1, refused.returncode, refused.stdout)
        self.assertIn(f"options of tablespace {tablespace}.", refused.stderr)

    def test_it_leaves_only_once_it_is_lost(self):
        self.first.sql("ALTER TABLESPACE pg_default SET (survive = 'region')")
        self.assert_refused("pg_default")
        self.in_c.kill()
        c.wait_until(lambda: self.decommission().returncode == 0, c.START_TIMEOUT_S, "its decommission")

    def test_another_node_that_is_down_hides_no_option(self):
        self.first.sql("ALTER TABLESPACE pg_default SET (survive = 'region')")
        self.assertEqual(0, self.in_b.stop())
        self.assert_refused("pg_default")

    def test_a_dropped_tablespace_needs_no_node(self):
        self.first.sql("CREATE TABLESPACE away WITH (home = 'c')")
        self.first.sql("CREATE TABLE t (id int PRIMARY KEY) TABLESPACE away; INSERT INTO t VALUES (1)")
        self.assert_refused("away")
        self.first.sql("DROP TABLE t")
        self.first.sql("DROP TABLESPACE away")
        # The command may ask a replica that lags.
        c.wait_until(lambda: self.decommission().returncode == 0, 20, "its decommission")


if __name__ == "__main__":
    unittest.main()
