"""/ready of a node that was restarted says when the next one may be: not while the loss of one more would
stop the cluster. Later it says what /health does."""

import unittest

from harness import cluster as c


class ReadyTest(unittest.TestCase):
    def test_a_restarted_node_waits_for_the_data(self):
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        for node in cluster.nodes:
            c.wait_until(lambda node=node: node.health("/ready") == 200, 30, f"{node.name} ready")
        first, restarted, away = cluster.nodes
        away.kill()
        c.wait_until(lambda: sum(n.metric("steno_range_replicas_missing") for n in cluster.alive()) == 1,
                     30, "the replica is missed")
        restarted.stop()
        restarted.start()
        c.wait_until(lambda: restarted.health() == 200, 30, "service")
        self.assertEqual(503, restarted.health("/ready"))
        # The restart has cost the quorum, and a follower knows its new leader before that has the lease.
        c.wait_until(lambda: first.health() == 200, 30, "service by the other node")
        self.assertEqual(200, first.health("/ready"))  # nothing flaps where nobody restarts
        away.start()
        for node in cluster.nodes:
            c.wait_until(lambda node=node: node.health("/ready") == 200, 30, f"{node.name} ready")


if __name__ == "__main__":
    unittest.main()
