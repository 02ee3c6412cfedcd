"""Nodes join and leave under load, replicas follow zones and num_replicas, ranges merge, and a cluster
that has lost its majority is recovered."""

import json
import pathlib
import shutil
import subprocess
import sys
import time
import unittest

import append_client
from append_history import Transaction, violations
from harness import cluster as c
from test_pgbench_kill import Load

HERE = pathlib.Path(__file__).resolve().parent
TIMEOUT_S = 120


def steno(node, *arguments):
    return subprocess.run([c.binary(), *arguments, "--insecure", f"--host={node.rpc}"],
                          capture_output=True, text=True, timeout=2 * TIMEOUT_S)


def replicas(node, of=""):
    """The nodes of each range, as a list of sets."""
    rows = node.sql(f"SHOW RANGES {of and 'FROM TABLE ' + of}").splitlines()
    return [set(map(int, row.split("|")[-1].strip("{}").split(","))) for row in rows]


def add_node(cluster, *flags):
    node = c.Node(cluster.directory, f"node{len(cluster.nodes) + 1}", c.free_ports(3))
    node.join = ",".join(other.rpc for other in [*cluster.alive(), node])
    cluster.nodes.append(node)
    node.start(*flags)
    cluster.wait_serving(node)
    return node


def create_split_table(node, ranges):
    node.sql("CREATE TABLE t (id int PRIMARY KEY, v int); "
             f"INSERT INTO t SELECT i, i FROM generate_series(0, {100 * ranges - 1}) i")
    node.sql("ALTER TABLE t SPLIT AT VALUES " + ", ".join(f"({100 * i})" for i in range(1, ranges)))
    return node.sql("SELECT count(*), sum(v) FROM t")


class LoadedClusterTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))

    def start(self):
        self.cluster.start()
        everywhere = [{node.number() for node in self.cluster.nodes}]
        c.wait_until(lambda: replicas(self.cluster.nodes[0]) == everywhere, TIMEOUT_S, "three replicas")
        return self.cluster.nodes[0]

    def start_appends(self, node, first):
        with open(self.cluster.directory / f"{node.name}.json", "wb") as output:
            client = subprocess.Popen(
                [sys.executable, "-B", HERE / "append_client.py", str(node.sql_port), str(first)],
                stdin=subprocess.PIPE, stdout=output)
        self.addCleanup(client.kill)
        return client

    def check_appends(self, node, clients):
        for client in clients:
            client.communicate(timeout=TIMEOUT_S)
        history = [Transaction(**json.loads(line)) for path in self.cluster.directory.glob("*.json")
                   for line in path.read_text().splitlines()]
        rows = node.sql("SELECT id, to_json(elements) FROM lists").splitlines()
        final = {int(key): json.loads(elements) for key, elements in (row.split("|") for row in rows)}
        self.assertEqual([], violations(history, final))
        self.assertGreater(sum(txn.outcome == "ok" for txn in history), 50)

    def create_workload_tables(self, node):
        subprocess.run([c.postgres_program("pgbench"), "-i", "-q", "-s", "1", node.url], check=True,
                       capture_output=True, timeout=300)
        node.sql("ALTER TABLE pgbench_accounts SPLIT AT VALUES "
                 + ", ".join(f"({10000 * i})" for i in range(1, 10)))
        node.sql("CREATE TABLE lists (id int PRIMARY KEY, elements int[] NOT NULL DEFAULT '{}'); "
                 f"INSERT INTO lists SELECT generate_series(0, {append_client.LISTS - 1})")
        node.sql("ALTER TABLE lists SPLIT AT VALUES (2), (3), (5), (7)")

    def check_bank(self, node, load):
        *sums, count = node.sql(
            "SELECT (SELECT sum(abalance) FROM pgbench_accounts), (SELECT sum(bbalance) FROM "
            "pgbench_branches), sum(delta), count(*) FROM pgbench_history").split("|")
        self.assertEqual(1, len(set(sums)), sums)
        self.assertGreaterEqual(int(count), load.acknowledged)


class ScalingTest(LoadedClusterTest):
    def test_grows_to_six_nodes_and_loses_the_first_three_under_load(self):
        first = self.start()
        old = list(self.cluster.nodes)
        self.create_workload_tables(first)
        refused = steno(first, "node", "decommission", "1")
        self.assertEqual(1, refused.returncode)
        self.assertIn("needs 3 replicas, but only 2 running nodes would remain", refused.stderr)

        clients = [self.start_appends(first, 1)]
        with Load(self.cluster) as load:
            new = [add_node(self.cluster) for _ in range(3)]
            clients.append(self.start_appends(new[0], 1_000_000))
            c.wait_until(lambda: all(n.metric("steno_range_replicas") >= 5 for n in new), TIMEOUT_S,
                         "the new nodes have their share")
            done = steno(first, "node", "decommission", "1", old[1].rpc, old[2].rpc, "--wait")
            self.assertEqual(0, done.returncode, done.stdout + done.stderr)
            for node in old:
                self.assertEqual(5, node.wait(TIMEOUT_S))
        self.check_appends(new[1], clients)
        self.check_bank(new[2], load)
        self.assertEqual({frozenset(node.number() for node in new)}, set(map(frozenset, replicas(new[0]))))
        c.wait_until(self.cluster.whole, TIMEOUT_S, "no problem is left")
        self.assertEqual(3, len(steno(new[0], "node", "status").stdout.splitlines()))

        # Their --join names none of each other.
        for node in new:
            node.kill()
        for node in new:
            node.join = first.rpc
            node.start()
        for node in new:
            self.cluster.wait_serving(node)
        self.check_bank(new[0], load)

        first.join = new[0].rpc
        first.start()
        self.assertEqual(5, first.wait(TIMEOUT_S))
        self.assertIn("was decommissioned. To use this machine again, delete", first.log_text())

    def test_zones_and_num_replicas(self):
        for node in self.cluster.nodes:
            node.start("--locality=zone=a")
        c.wait_until(self.cluster.init, c.START_TIMEOUT_S, "steno init")
        first = self.cluster.nodes[0]
        for node in self.cluster.nodes:
            self.cluster.wait_serving(node)
        create_split_table(first, 4)
        first.sql("CREATE TABLE other (id int PRIMARY KEY)")
        first.sql("ALTER TABLE t SET (num_replicas = 5)")
        c.wait_until(lambda: "num_replicas is 5, but the cluster has only 3 nodes"
                     in steno(first, "node", "status").stdout, TIMEOUT_S, "the problem is reported")
        for value in ("0", "10", "many"):
            with self.assertRaisesRegex(c.SqlError, "22023"):
                first.sql(f"ALTER TABLE t SET (num_replicas = {value})")
        others = {add_node(self.cluster, f"--locality=zone={zone}").number() for zone in "bc"}
        c.wait_until(lambda: all(len(r) == 5 for r in replicas(first, "t")), TIMEOUT_S,
                     "five replicas of the table")
        self.assertEqual([3], [len(nodes) for nodes in replicas(first, "other")])
        first.sql("ALTER TABLE t RESET (num_replicas)")
        # The catalog too: three of its five replicas would be in one zone.
        c.wait_until(lambda: all(len(r) == 3 and others < r for r in replicas(first)), TIMEOUT_S,
                     "one replica in each zone")
        others.add(add_node(self.cluster, "--locality=zone=b").number())
        c.wait_until(lambda: any(len(r) == 5 and others < r for r in replicas(first)[:1]), TIMEOUT_S,
                     "five replicas of the catalog, at most two in each zone")

    def test_idle_ranges_are_quiescent_and_merge_after_unsplit(self):
        first = self.start()
        expected = create_split_table(first, 40)
        first.sql("ALTER SYSTEM SET steno.merge_after = '1s'")
        c.wait_until(lambda: all(n.metric("steno_range_replicas_quiescent") == 40
                                 for n in self.cluster.nodes), TIMEOUT_S, "all ranges are quiescent")
        first.kill()
        second = self.cluster.nodes[1]
        self.assertEqual(expected, second.sql("SELECT count(*), sum(v) FROM t"))
        first.start()
        self.cluster.wait_serving(first)
        second.sql("CREATE TABLE words (w text PRIMARY KEY)")
        written = second.metric("steno_raft_log_written_bytes_total")
        values = ", ".join(f"(rpad('{i}', 8000))" for i in range(300))
        second.sql(f"ALTER TABLE words UNSPLIT AT VALUES {values}")
        second.sql("ALTER TABLE t UNSPLIT AT VALUES (100), (500)")
        c.wait_until(lambda: len(replicas(second)) == 38, TIMEOUT_S, "two merges")
        self.assertLess(second.metric("steno_raft_log_written_bytes_total") - written, 2_000_000,
                        "values that are no boundaries are stored")
        second.sql("ALTER TABLE t UNSPLIT ALL")
        c.wait_until(lambda: len(replicas(second)) == 1, TIMEOUT_S, "one range")
        for node in self.cluster.nodes:
            self.assertEqual(expected, node.sql("SELECT count(*), sum(v) FROM t"))
            c.wait_until(lambda n=node: n.metric("steno_range_replicas") == 1, TIMEOUT_S, "no leftovers")

    def test_ranges_that_the_recovered_directory_has_missed_are_found(self):
        first = self.start()
        add_node(self.cluster)
        first.sql("CREATE TABLE t (id int PRIMARY KEY) WITH (num_replicas = 1)")
        c.wait_until(lambda: [len(r) for r in replicas(first, "t")] == [1] and self.cluster.whole(),
                     TIMEOUT_S, "one replica")
        catalog, [table] = replicas(first)[0], replicas(first, "t")
        behind = self.cluster.node(min(catalog - table))
        [spare] = [node for node in self.cluster.nodes if node.number() not in catalog]
        behind.kill()
        self.cluster.wait_serving(spare)
        spare.sql("ALTER TABLE t SPLIT AT VALUES " + ", ".join(f"({i})" for i in range(1, 10)))
        spare.sql("INSERT INTO t SELECT generate_series(0, 9)")
        c.wait_until(lambda: replicas(spare, "t").count({spare.number()}) in range(2, 6), TIMEOUT_S, "moves")
        c.wait_until(lambda: all(n.metric("steno_range_replicas_quiescent") ==
                                 n.metric("steno_range_replicas") for n in self.cluster.alive()),
                     TIMEOUT_S, "the moves have ended")
        lost = sorted(catalog - {behind.number()})
        for node in set(self.cluster.alive()) - {spare}:
            node.kill()
        behind.start()
        silent = f"Nodes that do not answer: {', '.join(map(str, lost))}\n"
        c.wait_until(lambda: silent in steno(behind, "debug", "recover").stdout, TIMEOUT_S,
                     "the survivors answer")
        applied = steno(behind, "debug", "recover", "--apply")
        self.assertEqual(0, applied.returncode, applied.stderr)
        self.assertEqual(spare.sql("TABLE t ORDER BY 1"), behind.sql("TABLE t ORDER BY 1"))

    def test_a_disk_image_from_before_a_merge_is_rebuilt(self):
        first = self.start()
        node, image = self.cluster.nodes[2], self.cluster.directory / "image"
        expected = create_split_table(first, 2)
        first.sql("ALTER SYSTEM SET steno.merge_after = '1s'")
        node.stop()
        shutil.copytree(node.store, image)
        node.start()
        first.sql("ALTER TABLE t UNSPLIT ALL")
        c.wait_until(lambda: len(replicas(first)) == 1, TIMEOUT_S, "the merge")
        node.stop()
        shutil.rmtree(node.store)
        image.rename(node.store)
        node.start()
        c.wait_until(lambda: not node.alive() or
                     "snapshot installed" in node.log_text().rpartition("node ready")[2],
                     TIMEOUT_S, "a new replica")
        self.assertTrue(node.alive())
        c.wait_until(self.cluster.whole, TIMEOUT_S, "three replicas")
        first.kill()
        self.assertEqual(expected, node.sql("SELECT count(*), sum(v) FROM t"))

    def test_a_copy_of_a_running_store_does_not_start(self):
        first = self.start()
        copy = c.Node(self.cluster.directory, "copy", c.free_ports(3))
        copy.join = first.rpc
        self.cluster.nodes.append(copy)
        shutil.copytree(self.cluster.nodes[1].store, copy.store)
        copy.start()
        self.assertEqual(2, copy.wait())
        self.assertIn(f"is already running at {self.cluster.nodes[1].rpc}", copy.log_text())

    def test_a_range_without_a_running_replica_is_reported(self):
        first = self.start()
        first.sql("CREATE TABLE t (id int PRIMARY KEY) WITH (num_replicas = 1)")
        c.wait_until(lambda: [len(r) for r in replicas(first, "t")] == [1], TIMEOUT_S, "one replica")
        [[number]] = replicas(first, "t")
        lost = self.cluster.node(number)
        c.wait_until(lambda: [n.metric("steno_range_replicas") for n in self.cluster.nodes].count(2) == 2,
                     TIMEOUT_S, "the other nodes have freed their replicas")
        # A freed replica comes back after a restart unless its deletion has been flushed. The reaper
        # starts that once a second, and no metric reports its end.
        time.sleep(5)
        for node in self.cluster.nodes:
            node.kill()
        others = [node for node in self.cluster.nodes if node is not lost]
        for node in others:
            node.start()
        for node in others:
            self.cluster.wait_serving(node)
        c.wait_until(lambda: max(n.metric("steno_ranges_unavailable") for n in others) == 1, TIMEOUT_S,
                     "the metric counts it")
        self.assertRegex(steno(others[0], "node", "status").stdout, "! keys .* no running node has a replica")
        self.assertEqual(1, steno(others[0], "node", "decommission", lost.rpc).returncode)

    def test_a_second_run_finishes_an_interrupted_recovery(self):
        survivor = self.start()
        survivor.sql("CREATE TABLE t (id serial PRIMARY KEY); INSERT INTO t DEFAULT VALUES")
        for node in self.cluster.nodes[1:]:
            node.kill()
        arguments = [c.binary(), "debug", "recover", "--apply", "--insecure", f"--host={survivor.rpc}"]
        with subprocess.Popen(arguments, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as command:
            while "recovered by an operator" not in survivor.log_text() and command.poll() is None:
                time.sleep(0.001)
            survivor.kill()
            command.kill()
        survivor.start()
        self.cluster.wait_serving(survivor)
        c.wait_until(lambda: int(survivor.sql("SELECT nextval('t_id_seq')")) > 100_000, TIMEOUT_S,
                     "the node skips the lost ids by itself")
        self.assertEqual(0, steno(survivor, "debug", "recover", "--apply").returncode)
        c.wait_until(lambda: "does not answer" not in steno(survivor, "node", "status").stdout, TIMEOUT_S,
                     "the lost nodes are removed")
        survivor.sql("ALTER TABLE t ADD v int")
        number = survivor.sql("SELECT max(attnum) FROM pg_attribute WHERE attrelid = 't'::regclass")
        self.assertGreater(int(number), 2)

    def test_recovers_from_a_lost_majority(self):
        first = self.start()
        create_split_table(first, 4)
        self.assertIn("nothing to recover", steno(first, "debug", "recover").stdout)
        place = f"--to={self.cluster.directory / 'backups'}"
        self.assertIn("full", steno(first, "backup", place).stdout)
        first.sql("SELECT pg_create_logical_replication_slot('s', 'wal2json')")
        # The publisher will be the lost node, so that a subscription that starts fails to connect.
        publisher = f"host=127.0.0.1 port={first.sql_port}"
        subscribe = (f"CREATE SUBSCRIPTION {{0}} CONNECTION '{publisher}' PUBLICATION p "
                     "WITH (connect = false); ALTER SUBSCRIPTION {0} ENABLE")
        first.sql(subscribe.format("earlier"))
        # With one node down, the survivor takes part in the commit.
        self.cluster.nodes[1].kill()
        first.sql("INSERT INTO t VALUES (-1, 1), (1000, 1)")
        expected = first.sql("SELECT count(*), sum(v) FROM t")
        first.kill()
        survivor = self.cluster.nodes[2]
        shown = steno(survivor, "debug", "recover")
        self.assertEqual(4, shown.stdout.count("any later writes are lost"), shown.stdout)
        self.assertIn("Nothing was changed", shown.stdout)
        applied = steno(survivor, "debug", "recover", "--apply")
        self.assertEqual(0, applied.returncode, applied.stdout + applied.stderr)
        self.assertEqual(expected, survivor.sql("SELECT count(*), sum(v) FROM t"))
        # The earlier backup may have rows that the recovery has discarded.
        self.assertIn("debug recover", steno(survivor, "backup", place, "--incremental").stderr)
        c.wait_until(lambda: survivor.sql("SELECT wal_status FROM pg_replication_slots") == "lost", TIMEOUT_S,
                     "so may the slot's consumer")
        survivor.sql(subscribe.format("later"))
        errors = "SELECT name, error LIKE '%debug recover%' FROM steno.subscription_status() ORDER BY 1"
        c.wait_until(lambda: survivor.sql(errors) == "earlier|t\nlater|f", TIMEOUT_S,
                     "a subscription may lack what it has confirmed")
        c.wait_until(lambda: "! range" in steno(survivor, "node", "status").stdout
                     and survivor.metric("steno_range_replicas_missing") == 8, TIMEOUT_S,
                     "single copies are a problem")
        survivor.kill()
        survivor.start()
        self.cluster.wait_serving(survivor)
        numbers = {survivor.number(), add_node(self.cluster).number(), add_node(self.cluster).number()}
        c.wait_until(lambda: replicas(survivor) == [numbers] * 4, TIMEOUT_S, "three replicas again")
        # A promotion counts for an election only once the followers know that it is committed.
        c.wait_until(lambda: "(learner)" not in steno(survivor, "node", "status", "--ranges").stdout,
                     TIMEOUT_S, "every node has applied the promotions")
        survivor.kill()
        self.assertEqual(expected, self.cluster.nodes[-1].sql("SELECT count(*), sum(v) FROM t"))


if __name__ == "__main__":
    unittest.main()
