"""Tables that lie in several ranges: by hand and by themselves, while nodes are killed and paused, and
from a store of the first release on."""

import re
import shutil
import subprocess
import tarfile
import unittest

from harness import cluster as c
from harness.stores import STORES, dump
from test_pgbench_kill import Load

PROGRESS = 60
TIMEOUT_S = 60
SUMS = """SELECT (SELECT sum(abalance) FROM pgbench_accounts), (SELECT sum(tbalance) FROM pgbench_tellers),
                 (SELECT sum(bbalance) FROM pgbench_branches), (SELECT sum(delta) FROM pgbench_history)"""
# Eight ranges each: what has fewer rows gets empty ones.
SPLITS = {"pgbench_accounts": range(12_500, 100_000, 12_500), "pgbench_tellers": range(2, 9),
          "pgbench_branches": range(2, 9)}


def ranges(node: c.Node, of: str) -> list:
    """Of each range: its id, where it begins and ends, its leaseholder and its replicas."""
    rows = [line.split("|") for line in node.sql(f"SHOW RANGES {of}").splitlines()]
    return [(int(row[0]), row[1], row[2], row[4], row[5]) for row in rows]


def leaseholders(node: c.Node) -> list:
    return [holder for _, _, _, holder, _ in ranges(node, "")]


def count(node: c.Node) -> int:
    return int(node.sql("SELECT count(*) FROM pgbench_history"))


def progress(node: c.Node, what: str) -> None:
    """Waits until clients have committed more, as the node sees it."""
    def seen() -> int:
        try:
            return count(node)
        except (c.SqlError, TimeoutError):
            return 0
    goal = c.wait_until(seen, TIMEOUT_S, what) + PROGRESS
    c.wait_until(lambda: seen() >= goal, TIMEOUT_S, what)


class RangesTest(unittest.TestCase):
    def test_placement_without_an_effect_warns(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        cluster.sql("CREATE TABLE p (a int PRIMARY KEY) PARTITION BY LIST (a)")
        done = subprocess.run(["psql", "-X", cluster.nodes[0].url, "-c", "ALTER TABLE p SPLIT AT VALUES (1)"],
                              capture_output=True, text=True, check=True)
        self.assertEqual(1, done.stderr.count("WARNING"))

    def test_a_bank_over_many_ranges_stays_whole(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        first, second, third = cluster.nodes
        subprocess.run([c.postgres_program("pgbench"), "-i", "-q", first.url], check=True,
                       timeout=300)
        c.wait_until(lambda: len(cluster.replicas()) == 3, 30, "three replicas")
        for table, keys in SPLITS.items():
            points = ", ".join(f"({key})" for key in keys)
            first.sql(f"ALTER TABLE {table} SPLIT AT VALUES {points}")
        found = ranges(second, "FROM TABLE pgbench_accounts")
        self.assertEqual(8, len(found))
        self.assertEqual("/pgbench_accounts/primary/12500", found[1][1])
        self.assertEqual(("", ""), (found[0][1], found[-1][2]), "borders in other tables")
        with Load(cluster) as load:
            progress(first, "progress over many ranges")
            # Each node gets to lead some, while clients go on.
            numbers = [str(node.number()) for node in cluster.nodes]
            c.wait_until(lambda: min(map(leaseholders(first).count, numbers)) >= 2, 60, "a spread")
            third.kill()
            progress(first, "progress without a node")
            third.start()
            cluster.wait_serving(third)
            second.pause()
            progress(first, "progress while a node stands still")
            second.resume()
            progress(second, "progress with all")
        self.assertGreater(load.acknowledged, 0)
        for node in cluster.nodes:
            sums = node.sql(SUMS).split("|")
            self.assertEqual(1, len(set(sums)), f"{node.name}: {sums}")
            self.assertGreaterEqual(count(node), load.acknowledged, f"{node.name} lost commits")
        self.assertEqual(8, len(ranges(third, "FROM TABLE pgbench_accounts")))

    def test_a_table_that_grows_is_split_by_itself(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        node = cluster.nodes[0]
        node.sql("ALTER SYSTEM SET steno.range_max_size = '2MB'")
        node.sql("CREATE TABLE t (id int PRIMARY KEY, body text)")
        # In descending order, so that the gateway does not split ahead.
        for first in reversed(range(0, 8000, 1000)):
            node.sql("INSERT INTO t SELECT g, repeat(md5(g::text), 32) "
                     f"FROM generate_series({first + 1}, {first + 1000}) g")
        try:
            found = c.wait_until(lambda: len(all := ranges(node, "FROM TABLE t")) >= 3 and all, 120,
                                 "ranges of a growing table")
        except TimeoutError:
            told = [line for line in node.log_text().splitlines() if "split" in line]
            self.fail("\n".join([str(ranges(node, "")), *told]))
        for _, start, _, _, _ in found[1:]:
            self.assertRegex(start, r"^/t/primary/\d+$")
        sizes = sum(int(line.split("|")[3])
                    for line in node.sql("SHOW RANGES FROM TABLE t").splitlines())
        self.assertAlmostEqual(8000 * 1024, sizes, delta=1 << 20)
        self.assertEqual("8000|32004000", node.sql("SELECT count(*), sum(id) FROM t"))

    def test_a_store_of_the_first_release_can_be_split(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        shutil.rmtree(node.store, ignore_errors=True)
        with tarfile.open(STORES / "format1.tar.xz") as archive:
            archive.extractall(node.store)
        node.start()
        cluster.wait_serving(node)
        tables = node.sql("SELECT c.relname FROM pg_class c JOIN pg_index i ON i.indrelid = c.oid "
                          "AND i.indisprimary JOIN pg_attribute a ON a.attrelid = c.oid "
                          "AND a.attnum = i.indkey[0] AND a.atttypid = 'int4'::regtype "
                          "WHERE c.relnamespace = 'public'::regnamespace").split()
        self.assertTrue(tables)
        finalized = subprocess.run(
            [c.binary(), "cluster", "finalize", "--insecure", f"--host={node.rpc}"],
            capture_output=True, text=True, timeout=60, check=True).stdout
        self.assertIn("the cluster writes format 9 from now on", finalized)
        with self.assertRaisesRegex(c.SqlError, "can only be set to 9"):
            node.sql("ALTER SYSTEM SET steno.format = 1")
        node.sql("ALTER SYSTEM RESET ALL")
        self.assertEqual("9", node.sql("SHOW steno.format"))
        c.wait_until(lambda: (node.store / "IDENTITY").read_bytes()[8] == 7, 30,
                     "a store that earlier programs refuse")
        for table in tables:
            node.sql(f"ALTER TABLE {table} SPLIT AT VALUES (2), (100)")
        self.assertEqual((STORES / "expected.txt").read_text(), dump(node))
        node.kill()
        node.start()
        cluster.wait_serving(node)
        self.assertEqual((STORES / "expected.txt").read_text(), dump(node))
        self.assertEqual(2 * len(tables) + 1, len(ranges(node, "")))
        status = subprocess.run([c.binary(), "node", "status", "--ranges", "--insecure",
                                 f"--host={node.rpc}"],
                                capture_output=True, text=True, timeout=60, check=True).stdout
        self.assertEqual(2 * len(tables) + 1, len(re.findall(r"^  range \d+ ", status, re.MULTILINE)))
        self.assertEqual(2 * len(tables) + 1, node.metric("steno_ranges_led"))


if __name__ == "__main__":
    unittest.main()
