"""A lookup of many rows that are not cached, on a slow disk, does not cost the range its leader."""

import pathlib
import shutil
import subprocess
import unittest

from harness import cluster as c

ROWS = 12_000
# Each of the rows that are looked up is in a block of its own.
STRIDE = 8


class ColdReadsTest(unittest.TestCase):
    def test_an_index_lookup_causes_no_election(self):
        cluster = self.enterContext(c.Cluster(nodes=3))
        preload = cluster.directory / "slow_reads.so"
        trigger = cluster.directory / "slow"
        subprocess.run([shutil.which("clang-19") or "cc", "-O1", "-shared", "-fPIC", "-o", preload,
                        pathlib.Path(__file__).with_name("slow_reads.c")], check=True)
        for node in cluster.nodes:
            node.environment = {"LD_PRELOAD": str(preload), "SLOW_READS": str(trigger)}
        cluster.start()
        c.wait_until(cluster.whole, 60, "three replicas")
        # A table that is loaded in the transaction that creates it goes straight to files.
        cluster.sql(f"""
            BEGIN; CREATE TABLE t (id int PRIMARY KEY, filler text);
            INSERT INTO t SELECT g, repeat(md5(g::text), 20) FROM generate_series(1, {ROWS}) g; COMMIT""")
        before = cluster.ranges()
        trigger.touch()
        keys = ", ".join(str(key) for key in range(STRIDE, ROWS + 1, STRIDE))
        self.assertEqual(str(ROWS // STRIDE * 640),
                         cluster.sql(f"SELECT sum(length(filler)) FROM t WHERE id IN ({keys})"))
        self.assertEqual(before, cluster.ranges())


if __name__ == "__main__":
    unittest.main()
