"""A disk that fills up: leadership goes to a node with space; where there is none writes are refused
with 53100, reads go on, and so do writes with space again."""

import os
import shutil
import subprocess
import unittest

from harness import cluster as c

NOTICE_TIMEOUT_S = 20
# The node is told to keep all but this much free; the test then takes more than that away.
ROOM_MB = 256
FILL_MB = 512


class DiskFullTest(unittest.TestCase):
    def write_error(self) -> str:
        try:
            self.cluster.sql("UPDATE t SET v = v + 1 WHERE id = 1", timeout_s=10)
            return ""
        except c.SqlError as error:
            return error.state or str(error)

    def test_fills_and_is_freed(self):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        node = self.cluster.nodes[0]
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT)")
        self.cluster.sql("INSERT INTO t VALUES (1, 10)")
        self.cluster.sql("CREATE TABLE dropped (a INT); CREATE TABLE emptied (a INT)")
        self.cluster.sql("INSERT INTO emptied VALUES (1)")
        # The operation log is then in another range than the catalog.
        self.cluster.sql("ALTER TABLE t SPLIT AT VALUES (5)")
        self.cluster.sql("CREATE PUBLICATION p FOR ALL TABLES")
        for slot in ("stalled", "consumed"):
            self.cluster.sql(f"SELECT pg_create_logical_replication_slot('{slot}', 'pgoutput')")
        self.assertEqual(0, node.stop())
        free_mb = shutil.disk_usage(self.cluster.directory).free >> 20
        node.start(f"--disk-reserve={free_mb - ROOM_MB}")
        self.cluster.wait_serving(node)
        c.wait_until(lambda: self.write_error() == "", NOTICE_TIMEOUT_S, "writes with space left")

        filler = self.cluster.directory / "filler"
        with open(filler, "wb") as file:
            os.posix_fallocate(file.fileno(), 0, FILL_MB << 20)
        c.wait_until(lambda: self.write_error() == "53100", NOTICE_TIMEOUT_S, "a refusal")
        self.assertEqual("1", self.cluster.sql("SELECT count(*) FROM t WHERE v > 10"))
        with self.assertRaises(c.SqlError) as raised:
            self.cluster.sql("CREATE TABLE u (id INT PRIMARY KEY)")
        self.assertEqual("53100", raised.exception.state)
        # What gives space back is taken.
        changes = ("SELECT count(*) FROM pg_logical_slot_get_binary_changes('consumed', NULL, NULL, "
                   "'proto_version', '1', 'publication_names', 'p')")
        self.assertNotEqual("0", self.cluster.sql(changes))
        self.assertEqual("0", self.cluster.sql(changes))
        self.cluster.sql("SELECT pg_drop_replication_slot('stalled')")
        self.cluster.sql("ALTER SYSTEM SET steno.slot_retention = '1h'")
        self.cluster.sql("ALTER SYSTEM SET steno.gc_ttl = '1min'")
        self.cluster.sql("DROP TABLE dropped")
        self.cluster.sql("TRUNCATE emptied")
        self.assertEqual("0", self.cluster.sql("SELECT count(*) FROM emptied"))
        self.cluster.sql("BEGIN; TRUNCATE emptied; TRUNCATE emptied CASCADE; COMMIT")
        truncations = changes + " WHERE get_byte(data, 0) = ascii('T')"
        self.assertEqual("3", self.cluster.sql(truncations))

        filler.unlink()
        c.wait_until(lambda: self.write_error() == "", NOTICE_TIMEOUT_S, "writes with space again")

    def test_the_leader_hands_over_to_who_has_space(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT)")
        self.cluster.sql("INSERT INTO t VALUES (1, 10)")
        c.wait_until(lambda: len(self.cluster.replicas()) == 3, NOTICE_TIMEOUT_S, "three replicas")
        number = c.wait_until(self.cluster.leader, NOTICE_TIMEOUT_S, "one node leads")
        full = self.cluster.node(number)
        # It leads again once the others have led and gone; its disk is full from its start on.
        self.assertEqual(0, full.stop())
        free_mb = shutil.disk_usage(self.cluster.directory).free >> 20
        full.start(f"--disk-reserve={free_mb + FILL_MB}")
        self.cluster.wait_serving(full)
        for node in self.cluster.nodes:
            if node is not full:
                self.assertEqual(0, node.stop())
                node.start()
                self.cluster.wait_serving(node)
        c.wait_until(lambda: self.cluster.leader() not in (None, number), NOTICE_TIMEOUT_S,
                     "another leads")
        c.wait_until(lambda: self.write_error() == "", NOTICE_TIMEOUT_S, "writes")
        full.sql("UPDATE t SET v = v + 1 WHERE id = 1")
        status = subprocess.run([c.binary(), "node", "status", "--insecure", f"--host={full.rpc}"],
                                capture_output=True, text=True, timeout=60)
        self.assertIn(f"! node {number} does not serve: its disk is full", status.stdout)


if __name__ == "__main__":
    unittest.main()
