"""`steno init` makes one cluster: not at a node that has data, and not while others may have it."""

import concurrent.futures
import shutil
import subprocess
import threading
import unittest

from harness import cluster as c

RESTARTS = 8


def init(node: c.Node, *arguments: str):
    return subprocess.run([c.binary(), "init", "--insecure", f"--host={node.rpc}", *arguments],
                          capture_output=True, text=True, timeout=90)


class InitTest(unittest.TestCase):
    def test_init_while_a_node_with_data_restarts(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        cluster.start()
        cluster.sql("CREATE TABLE t (id INT PRIMARY KEY)")
        stop = threading.Event()
        answers = []

        def ask():
            while not stop.is_set():
                answers.append(init(node))

        askers = [threading.Thread(target=ask) for _ in range(4)]
        for asker in askers:
            asker.start()
        try:
            for restart in range(RESTARTS):
                cluster.sql(f"INSERT INTO t VALUES ({restart})")
                node.kill()
                node.start()
                cluster.wait_serving(node)
                self.assertEqual(str(restart + 1), cluster.sql("SELECT count(*) FROM t"))
        finally:
            stop.set()
            for asker in askers:
                asker.join()
        self.assertEqual([], [a.stdout for a in answers if a.returncode == 0])
        self.assertTrue(any("is initialized already" in a.stderr for a in answers))

    def test_init_again_while_the_nodes_with_the_data_restart(self):
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        cluster.sql("CREATE TABLE t (id INT PRIMARY KEY)")
        c.wait_until(lambda: len(cluster.replicas()) == 3, 20, "three replicas")
        empty, *others = cluster.nodes
        for node in cluster.nodes:
            node.kill()
        shutil.rmtree(empty.store)
        empty.start()
        c.wait_until(lambda: "waiting to be initialized" in empty.log_text(), 20, "an empty node")
        again = init(empty)  # gives up before the others are back
        self.assertNotEqual(0, again.returncode, again.stdout)
        self.assertIn("only 1 of 3 nodes answer", again.stderr)
        c.wait_until(lambda: f"still no answer from a member of the cluster peer={others[0].rpc}"
                     in empty.log_text(), 30, "the log says for whom it waits")
        for node in others:
            node.start()
        again = init(empty, "--if-needed")
        self.assertEqual(0, again.returncode, again.stderr)
        self.assertIn("exists already", again.stdout)
        for node in cluster.nodes:
            cluster.wait_serving(node)
            self.assertEqual("0", node.sql("SELECT count(*) FROM t"))

    def test_two_inits_at_once_make_one_cluster(self):
        cluster = self.enterContext(c.Cluster(nodes=3))
        for node in cluster.nodes:
            node.start()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            answers = list(pool.map(lambda node: init(node, "--if-needed"), cluster.nodes))
        self.assertEqual([0, 0, 0], [a.returncode for a in answers], answers)
        self.assertEqual(1, len([a for a in answers if "is initialized" in a.stdout]), answers)
        for node in cluster.nodes:
            cluster.wait_serving(node)
        cluster.sql("CREATE TABLE t (id INT PRIMARY KEY)")
        self.assertEqual("0", cluster.nodes[2].sql("SELECT count(*) FROM t"))

    def test_nodes_with_data_outlive_a_cluster_of_strangers(self):
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        cluster.sql("CREATE TABLE t (id INT PRIMARY KEY)")
        c.wait_until(lambda: len(cluster.replicas()) == 3, 20, "three replicas")
        lost, *others = cluster.nodes
        for node in cluster.nodes:
            node.kill()
        shutil.rmtree(lost.store)
        lost.join = lost.rpc  # so that it knows nothing of the others
        lost.start()
        c.wait_until(lambda: init(lost).returncode == 0, c.START_TIMEOUT_S, "a second cluster")
        for node in others:
            node.start()
        for node in others:
            cluster.wait_serving(node)
            self.assertEqual("0", node.sql("SELECT count(*) FROM t"))
            c.wait_until(lambda: "a node of another cluster" in node.log_text(), 20, "a warning")


if __name__ == "__main__":
    unittest.main()
