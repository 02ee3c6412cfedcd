"""What the cluster reports if its machines break their promises, and that the remedies work."""

import shutil
import time
import unittest

from clocks import control_clocks
from harness import cluster as c


def has_problem(node: c.Node, words: str) -> bool:
    return words in node.sql("SELECT problem FROM steno.node_problems")


class BrokenAssumptionsTest(unittest.TestCase):
    def test_a_disk_that_loses_acknowledged_entries_is_reported(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        c.wait_until(cluster.whole, 120, "all replicas exist")
        number = c.wait_until(lambda: [n for n, r in cluster.ranges().items() if r.role == "leaseholder"], 60,
                              "range 1 has a leaseholder")[0]
        leader = next(node for node in cluster.nodes if node.number() == number)
        follower = next(node for node in cluster.nodes if node is not leader)
        older = cluster.directory / "older"
        follower.kill()
        shutil.copytree(follower.store, older)
        follower.start()
        leader.sql("CREATE TABLE t AS SELECT 1 AS i")
        c.wait_until(lambda: follower.health("/ready") == 200 and cluster.whole(), 120, "it is current")
        self.assertFalse(has_problem(leader, "lost writes"))
        follower.kill()
        shutil.rmtree(follower.store)
        older.rename(follower.store)
        follower.start()
        c.wait_until(lambda: has_problem(leader, "lost writes"), 60, "the loss is reported")
        self.assertIn(f"older copy node={follower.number()} ", leader.log_text())
        cluster.wait_serving(follower)
        self.assertEqual("1", follower.sql("TABLE t"))
        follower.kill()
        c.wait_until(lambda: not has_problem(leader, "lost writes"), 60, "the report ends with the node")

    def test_clocks_that_were_ahead_together(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        set_clocks = control_clocks(cluster)
        set_clocks(3600)
        cluster.start()
        cluster.sql("CREATE TABLE t AS SELECT 1 AS i")
        c.wait_until(cluster.whole, 120, "all replicas exist")
        set_clocks(0)
        for node in cluster.nodes:
            c.wait_until(lambda node=node: node.metric("steno_clock_lead_seconds") > 3000, 60, "time leads")
        for node in cluster.nodes:
            cluster.wait_serving(node)
            self.assertEqual("1", node.sql("UPDATE t SET i = 1 RETURNING i").split()[0])
        self.assertAlmostEqual(time.time(), float(cluster.sql("SELECT extract(epoch FROM now())")), delta=600)
        c.wait_until(lambda: has_problem(cluster.nodes[0], "Timestamps lead"), 60, "the lead is reported")

    def test_a_single_node_whose_clock_was_set_back(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]

        def is_reported() -> bool:
            try:
                return has_problem(node, "Timestamps lead")
            except c.SqlError:  # for two seconds after a step of the clock
                return False

        set_clocks = control_clocks(cluster)
        set_clocks(3600)
        cluster.start()
        self.assertFalse(has_problem(node, "Timestamps lead"))
        set_clocks(0)
        c.wait_until(is_reported, 60, "the clock is reported", interval_s=0.5)
        self.assertEqual("1", node.sql("CREATE TABLE t AS SELECT 1; TABLE t").split()[-1])

    def test_an_interval_after_a_step_ahead(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        set_clocks = control_clocks(cluster)
        set_clocks(0)
        cluster.start()
        client = self.enterContext(c.Client(cluster.nodes[0]))
        client.run("CREATE TABLE t AS SELECT 1 AS i")
        set_clocks(120)

        def read() -> str:
            answer = client.run("SELECT i FROM t AS OF SYSTEM TIME '-1min'")
            return "" if "57P03" in answer else answer

        self.assertEqual("1", c.wait_until(read, 60, "the step is confirmed"))

    def test_lock_names_that_etcd_clients_may_mistake_for_data_are_reported(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start(f"--etcd=127.0.0.1:{c.free_ports(1)[0]}")
        cluster.sql("CREATE ROLE app IN ROLE pg_use_coordination; SELECT steno.lock('services')")
        cluster.sql("SET steno.lock_prefix = 'locks/'; SET ROLE app; SELECT steno.lock('locks/a')")
        self.assertEqual(0, cluster.nodes[0].metric("steno_unconfined_lock_timestamp_seconds"))
        cluster.sql("SET ROLE app; SELECT steno.campaign('services', 'forged')")
        c.wait_until(lambda: has_problem(cluster.nodes[0], "added an etcd key"), 60, "the lock is reported")
