"""Slots with unread changes while the clock steps."""

import time
import unittest

from clocks import control_clocks
from harness import cluster as c
from harness import replication as r

# With a TTL of one second, this covers a round of the log's maintenance and of the slots' expiry.
ROUND_S = 4


class RetentionTest(unittest.TestCase):
    def setUp(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        self.set_clocks, self.ahead_h = control_clocks(cluster), 0
        self.set_clocks(0)
        cluster.start("--locality=region=eu")
        self.node = cluster.nodes[0]
        for sql in ["ALTER SYSTEM SET steno.slot_retention = '7d'", "ALTER SYSTEM SET steno.gc_ttl = '1s'",
                    "CREATE TABLESPACE eu WITH (regions = 'eu')", "CREATE TABLE t (id int PRIMARY KEY)",
                    "SELECT pg_create_logical_replication_slot('s', 'test_decoding')",
                    "INSERT INTO t VALUES (1)"]:
            self.node.sql(sql)

    def serves(self) -> bool:
        try:
            return self.node.sql("SELECT count(*) > 0 FROM t") == "t"
        except c.SqlError:  # for two seconds after a step of the clock
            return False

    def pass_hours(self, hours: int) -> None:
        self.ahead_h += hours
        self.set_clocks(self.ahead_h * 3600)
        time.sleep(ROUND_S)
        c.wait_until(self.serves, r.WAIT_S, "the node serves")
        time.sleep(ROUND_S)

    def change_within_regions(self, key: int) -> None:
        for sql in ["ALTER TABLE t SET TABLESPACE eu", f"INSERT INTO t VALUES ({key})",
                    f"DELETE FROM t WHERE id = {key}", "ALTER TABLE t SET TABLESPACE pg_default"]:
            self.node.sql(sql)
        time.sleep(ROUND_S)

    def status(self) -> str:
        return self.node.sql("SELECT wal_status FROM pg_replication_slots")

    def test_a_slot_reads_its_changes_after_the_clock_has_stepped_by_days(self) -> None:
        self.pass_hours(30)
        self.change_within_regions(2)
        self.pass_hours(240)
        self.assertEqual("reserved", self.status())
        changes = r.rows(self.node.url, "SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL)")
        self.assertEqual([f"table public.t: {op}: id[integer]:{key}"
                          for op, key in [("INSERT", 1), ("INSERT", 2), ("DELETE", 2)]],
                         [line for line, in changes if line.startswith("table")])


if __name__ == "__main__":
    unittest.main()
