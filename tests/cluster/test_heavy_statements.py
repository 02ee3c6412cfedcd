"""Statements that compute for long, or write much, hold up neither the range's heartbeats nor other
clients."""

import os
import threading
import time
import unittest

from harness import cluster as c

HEAVY_S = 12
# More than a node has workers.
HEAVY_CLIENTS = (os.cpu_count() or 2) + 2
# A short statement takes no longer while all processors are busy with others.
SHORT_TIMEOUT_S = 10
COUNTING = ("SELECT count(*) FROM generate_series(1, 3000) a, generate_series(1, 3000) b,"
            " generate_series(1, 3000) c")
SORTING = ("SELECT max(x) FROM (SELECT x::text x FROM generate_series(1, 1000000) x"
           " ORDER BY md5(x::text) DESC OFFSET 10) y, generate_series(1, 1000)")
# Rows that one commit deletes: as many as take longer to apply than an election timeout. A build with a
# sanitizer is ten times slower.
HUGE_ROWS = 30_000 if c.SANITIZED else 300_000
# A write that comes behind it in the log waits for it; where that takes long, a node gives up.
BEHIND_TIMEOUT_S = 100
GIVEN_UP = ("40003", "57P03")
# One cursor's step computes for long: nothing between its rows could give way.
MATCHING = ("SELECT count(*) FROM generate_series(1, 10000000) x"
            " WHERE (repeat('a', 30000) || x::text) ~ '(a*)*b'")


class HeavyStatementsTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT)")
        self.cluster.sql("INSERT INTO t VALUES (1, 10)")
        number = c.wait_until(self.cluster.leader, 20, "one node leads")
        self.leader = self.cluster.node(number)
        c.wait_until(lambda: len(self.cluster.ranges()) == 3, 20, "three replicas")

    def run_heavy(self, statement, errors):
        try:
            self.leader.sql(f"SET statement_timeout = '{HEAVY_S}s'; {statement}",
                            timeout_s=HEAVY_S * 5)
            errors.append("")
        except (c.SqlError, TimeoutError) as error:
            errors.append(getattr(error, "state", str(error)))

    def assert_goes_on(self, statements):
        before = self.cluster.ranges()
        errors = []
        threads = [threading.Thread(target=self.run_heavy, args=(statement, errors))
                   for statement in statements]
        for thread in threads:
            thread.start()
        end = time.monotonic() + HEAVY_S
        done = 0
        time.sleep(1)
        while time.monotonic() < end:
            for node in self.cluster.nodes:
                node.sql("UPDATE t SET v = v + 1 WHERE id = 1", timeout_s=SHORT_TIMEOUT_S)
                done += 1
        for thread in threads:
            thread.join()
        # They were heavy to the end, which their time limit was.
        self.assertEqual(["57014"] * len(statements), errors)
        self.assertGreater(done, HEAVY_S)
        self.assertEqual(str(10 + done), self.cluster.sql("SELECT v FROM t WHERE id = 1"))
        self.assertEqual(before, self.cluster.ranges(), "leaders and terms are as before")

    def test_many_at_once(self):
        self.assert_goes_on([(COUNTING, SORTING, MATCHING)[i % 3] for i in range(HEAVY_CLIENTS)])

    def test_one_huge_commit(self):
        self.cluster.sql("CREATE TABLE huge (id INT PRIMARY KEY)")
        for first in range(1, HUGE_ROWS, 100_000):
            last = min(first + 99_999, HUGE_ROWS)
            self.leader.sql(f"INSERT INTO huge SELECT generate_series({first}, {last})",
                            timeout_s=60)
        before = self.cluster.ranges()
        failed = []

        def delete():
            try:
                self.leader.sql("DELETE FROM huge", timeout_s=120)
            except (c.SqlError, TimeoutError) as error:
                failed.append(str(error))

        thread = threading.Thread(target=delete)
        thread.start()
        done = unknown = 0
        while thread.is_alive():
            for node in self.cluster.nodes:
                try:
                    node.sql("UPDATE t SET v = v + 1 WHERE id = 1", timeout_s=BEHIND_TIMEOUT_S)
                    done += 1
                except c.SqlError as error:
                    self.assertIn(error.state, GIVEN_UP)
                    unknown += 1
        self.assertEqual([], failed)
        self.assertEqual("0", self.cluster.sql("SELECT count(*) FROM huge", timeout_s=60))
        written = int(self.cluster.sql("SELECT v FROM t WHERE id = 1")) - 10
        self.assertTrue(done <= written <= done + unknown, (done, written, unknown))
        self.assertEqual(before, self.cluster.ranges(), "leaders and terms are as before")


if __name__ == "__main__":
    unittest.main()
