"""Placement is reported truthfully, and waits for no node that it does not need."""

import time
import unittest

from harness import cluster as c
from test_backup import steno


class PlacementFaultsTest(unittest.TestCase):
    def join(self, node: c.Node, region: str) -> None:
        node.join = self.cluster.nodes[0].rpc
        node.start(f"--locality=region={region}")
        if node is self.cluster.nodes[0]:
            c.wait_until(lambda: steno(node, "init", check=False).returncode == 0, c.START_TIMEOUT_S, "init")
        self.cluster.wait_serving(node)

    def start(self, *regions: str, spare: int = 0) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=len(regions) + spare))
        for node, region in zip(self.cluster.nodes, regions):
            self.join(node, region)
        self.connect(self.cluster.nodes[0])

    def connect(self, node: c.Node) -> None:
        self.client = self.enterContext(c.Client(node))
        self.succeeds("SET steno.placement_timeout = '30s'")

    def succeeds(self, *statements: str) -> None:
        for statement in statements:
            self.assertNotIn("ERROR", self.client.run(statement), statement)

    def eventually_succeeds(self, statement: str) -> None:
        """Options are refused until the planner has recorded the nodes."""
        c.wait_until(lambda: "ERROR" not in self.client.run(statement), c.START_TIMEOUT_S, statement)

    def ranges(self, of: str) -> list[list[str]]:
        return [row.split("|") for row in self.client.run(f"SHOW RANGES FROM {of} VERBOSE").splitlines()]

    def test_a_partitioned_table_shows_the_ranges_of_its_partitions(self) -> None:
        self.start("eu")
        self.succeeds("CREATE TABLESPACE eu WITH (regions = 'eu')",
                      "CREATE TABLE p (k int PRIMARY KEY, v int) PARTITION BY LIST (k)",
                      "CREATE INDEX by_v ON p (v)")
        self.assertEqual(["pg_default"], [row[6] for row in self.ranges("TABLE p")])
        self.succeeds("CREATE TABLE a PARTITION OF p FOR VALUES IN (1)",
                      "CREATE TABLE secret (k int PRIMARY KEY)",
                      "CREATE TABLE b PARTITION OF p FOR VALUES IN (2)",
                      "ALTER TABLE p SET TABLESPACE eu")
        self.assertEqual(["pg_default"], [row[6] for row in self.ranges("TABLE p")])
        self.succeeds("CREATE TABLE rest PARTITION OF p DEFAULT PARTITION BY LIST (k)",
                      "CREATE TABLE leaf PARTITION OF rest DEFAULT",
                      "ALTER TABLE secret SPLIT AT VALUES (5)", "ALTER TABLE leaf SPLIT AT VALUES (7)",
                      "CREATE ROLE reader", "GRANT SELECT ON p TO reader", "SET ROLE reader")
        self.assertEqual([(False, False, "pg_default")] * 2 + [(False, True, "eu"), (True, False, "eu")],
                         [(bool(row[1]), bool(row[2]), row[6]) for row in self.ranges("TABLE p")])
        self.assertEqual(["pg_default", "pg_default", "eu"], [row[6] for row in self.ranges("INDEX by_v")])

    def test_a_num_replicas_that_cannot_survive_is_reported_and_not_awaited(self) -> None:
        self.start("eu", "eu", "us", "ap")
        self.eventually_succeeds("ALTER TABLESPACE pg_default SET (survive = 'region')")
        self.succeeds("CREATE TABLE t (k int PRIMARY KEY)")
        for factor, reason in ((2, "num_replicas = 2"), (4, "it would lose its quorum with eu")):
            self.succeeds(f"ALTER TABLE t SET (num_replicas = {factor})")
            c.wait_until(lambda reason=reason: f"not survivable: {reason}" in self.ranges("TABLE t")[0][-1],
                         c.START_TIMEOUT_S, reason)
            self.assertRegex(self.client.run("ALTER TABLESPACE pg_default SET (survive = 'region')"),
                             "WARNING.*with its num_replicas")

    def test_a_voter_that_is_down_elsewhere_delays_no_tablespace(self) -> None:
        self.start("eu", "eu", "us", spare=1)
        _, _, foreign, last = self.cluster.nodes
        c.wait_until(self.cluster.whole, c.START_TIMEOUT_S, "three voters")
        self.join(last, "eu")
        self.eventually_succeeds("ALTER TABLESPACE pg_default SET (home = 'eu')")
        self.eventually_succeeds("CREATE TABLESPACE early WITH (survive = 'zone')")
        foreign.kill()
        time.sleep(5)  # until the planner takes it for down, which no view shows
        self.succeeds("CREATE TABLESPACE late WITH (survive = 'zone')",
                      "CREATE TABLE t (k int) TABLESPACE late")
        self.assertEqual("{eu,eu,eu}", self.ranges("TABLE t")[0][7])

    def test_the_home_leaves_a_lost_region_that_has_tablespaces_of_its_own(self) -> None:
        self.start("eu", spare=2)
        lost, survivor, other = self.cluster.nodes
        self.succeeds("ALTER TABLESPACE pg_default SET (home = 'eu')",
                      "CREATE TABLESPACE homed WITH (home = 'eu', regions = 'eu')")
        self.join(survivor, "us")
        self.join(other, "us")
        voters = "SELECT min(cardinality(voters)) FROM steno.ranges WHERE tablespace IS DISTINCT FROM 'homed'"
        c.wait_until(lambda: survivor.sql(voters) == "3", c.START_TIMEOUT_S, "three voters")
        lost.kill()
        self.cluster.wait_serving(survivor)
        self.connect(survivor)
        self.succeeds("ALTER TABLESPACE pg_default SET (home = 'us')")
        self.assertRegex(self.client.run("SHOW RANGES"), "HINT.*steno.ranges")


if __name__ == "__main__":
    unittest.main()
