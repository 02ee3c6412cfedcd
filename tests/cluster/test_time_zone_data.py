"""An update of the host's time zone data changes what an index expression returns."""

import shutil
import unittest

from harness import cluster as c


class TimeZoneDataTest(unittest.TestCase):
    def test_a_deleted_row_stays_deleted(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        node, zones = cluster.nodes[0], cluster.directory / "zones"
        (zones / "Test").mkdir(parents=True)
        node.environment["TZDIR"] = str(zones)
        shutil.copy("/usr/share/zoneinfo/UTC", zones)
        shutil.copy("/usr/share/zoneinfo/UTC", zones / "Test/Town")
        cluster.start()
        key = "timezone('Test/Town', at)"
        node.sql("CREATE TABLE t (id int PRIMARY KEY, at timestamptz); "
                 f"CREATE UNIQUE INDEX ON t ({key}); INSERT INTO t VALUES (1, '2030-01-01 09:00Z')")
        node.stop()
        shutil.copy("/usr/share/zoneinfo/Asia/Tokyo", zones / "Test/Town")
        node.start()
        cluster.wait_serving(node)
        node.sql("DELETE FROM t")
        node.sql("INSERT INTO t VALUES (2, '2030-01-01 00:00Z')")
        self.assertEqual("2", node.sql(f"SELECT id FROM t WHERE {key} = '2030-01-01 09:00'"))


if __name__ == "__main__":
    unittest.main()
