"""One node is down for good and another has restarted since, so it has never heard of the first."""

import subprocess
import unittest

from harness import cluster as c

ROWS = 30_000


class NodeDownTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.cluster.sql(f"""
            CREATE TABLE t (id int PRIMARY KEY, v int);
            INSERT INTO t SELECT g, 0 FROM generate_series(1, {ROWS}) g""")
        self.cluster.sql("ALTER TABLE t SPLIT AT VALUES (5001), (10001), (15001), (20001), (25001)")
        c.wait_until(self.cluster.whole, 60, "three replicas of each range")
        self.stayed, self.restarted, self.lost = self.cluster.nodes
        self.lost.kill()
        self.restarted.kill()
        self.restarted.start()
        for node in (self.stayed, self.restarted):
            self.cluster.wait_serving(node)

    def steno(self, *arguments):
        done = subprocess.run([c.binary(), *arguments], capture_output=True, text=True, timeout=120)
        self.assertEqual(0, done.returncode, done.stderr)
        return done

    def test_large_updates_lose_no_row(self):
        c.wait_until(lambda: all(node.metric("steno_ranges_led") >= 2 for node in self.cluster.alive()),
                     60, "both nodes lead ranges of the table")
        for count, node in enumerate((self.stayed, self.restarted), 1):
            node.sql("UPDATE t SET v = v + 1")
            self.assertEqual(f"{ROWS}|{count}|{count}", node.sql("SELECT count(*), min(v), max(v) FROM t"))

    def test_incremental_backups_stay_incremental(self):
        place = self.cluster.directory / "backups"
        for count in range(3):
            self.stayed.sql(f"UPDATE t SET v = {count} WHERE id = 1")
            done = self.steno("backup", "--insecure", "--incremental", f"--to={place}",
                              f"--host={self.restarted.rpc}")
            self.assertEqual(count == 0, "full" in done.stderr, done.stderr)
        self.assertEqual(1, self.restarted.metric("steno_nodes_silent"))


if __name__ == "__main__":
    unittest.main()
