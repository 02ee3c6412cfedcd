"""LOCK TABLE on one node keeps off statements of all, whatever becomes of the nodes."""

import random
import threading
import time
import unittest

from harness import cluster as c


class Writers:
    """A session a node that changes rows, one statement after the other, until it is stopped."""

    def __init__(self, nodes: list[c.Node], spread: int = 1) -> None:
        self.spread = spread
        self.stopping = False
        self.errors: list[str] = []
        self.done = 0
        self.threads = [threading.Thread(target=self.run, args=(node, n + 1)) for n, node in enumerate(nodes)]
        for thread in self.threads:
            thread.start()

    def run(self, node: c.Node, row: int) -> None:
        with c.Client(node) as client:
            while not self.stopping:
                key = row + random.randrange(self.spread)
                answer = client.run(f"UPDATE t SET n = n + 1 WHERE id = {key}")
                if "ERROR" in answer:
                    self.errors.append(answer)
                self.done += 1

    def stop(self) -> None:
        self.stopping = True
        for thread in self.threads:
            thread.join()


class TableLocksTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (id int PRIMARY KEY, n int);"
                         "INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)")

    def check_locks_among_writers(self, level: str) -> None:
        """While the table is locked its rows stay as they are, and the lock costs nobody an error."""
        writers = Writers(self.cluster.nodes)
        self.addCleanup(writers.stop)
        for node in self.cluster.nodes * 5:
            first, second = self.sums(node, level)
            self.assertEqual(first, second)
        done = writers.done
        c.wait_until(lambda: writers.done > done, 5, "writers go on")
        writers.stop()
        self.assertEqual([], writers.errors)

    def sums(self, node: c.Node, level: str) -> list[str]:
        """As the table is when it has been locked, and a moment later."""
        with c.Client(node) as client:
            for _ in range(5):
                answer = client.run(
                    f"BEGIN ISOLATION LEVEL {level}; LOCK TABLE t IN SHARE ROW EXCLUSIVE MODE; "
                    "SELECT sum(n) FROM t; SELECT pg_sleep(0.02); SELECT sum(n) FROM t; "
                    "INSERT INTO t SELECT max(id) + 1, 0 FROM t; COMMIT")
                # Ranges that have just been split change their leaders, who forget locks.
                if "40001" not in answer:
                    return answer.split()
        raise AssertionError(answer)

    def test_repeatable_read_notices_a_row_lock_that_a_split_has_dropped(self) -> None:
        lock = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT id FROM t WHERE id = {} FOR UPDATE NOWAIT"
        for row, work in ((3, "UPDATE t SET n = 1 WHERE id = 1"), (2, "SELECT 1")):
            with c.Client(self.cluster.nodes[0]) as first, c.Client(self.cluster.nodes[1]) as second:
                first.run(lock.format(row))
                self.cluster.sql(f"ALTER TABLE t SPLIT AT VALUES ({row})")
                first.run("SELECT count(*) FROM t")
                second.run(lock.format(row) + f"; INSERT INTO t VALUES ({row + 10}, 0); COMMIT")
                # The savepoint rules out a replay.
                self.assertIn("40001", first.run(f"SAVEPOINT s; {work}; COMMIT"))

    def test_an_entry_of_a_deleted_row_is_no_damage_after_a_lost_lock(self) -> None:
        self.cluster.sql("ALTER TABLE t ADD u int UNIQUE")
        with c.Client(self.cluster.nodes[0]) as first:
            first.run("BEGIN ISOLATION LEVEL READ COMMITTED; DELETE FROM t WHERE id = 3")
            self.cluster.sql("ALTER TABLE t SPLIT AT VALUES (2)")
            self.cluster.sql("UPDATE t SET u = 7 WHERE id = 3")
            self.assertIn("40001", first.run("SAVEPOINT s; SELECT * FROM t WHERE u = 7"))

    def test_a_large_update_at_read_committed_gets_past_a_writer(self) -> None:
        self.cluster.sql("INSERT INTO t SELECT i, 0 FROM generate_series(4, 120000) i")
        writers = Writers(self.cluster.nodes[1:2], spread=120000)
        self.addCleanup(writers.stop)
        self.cluster.nodes[0].sql("BEGIN ISOLATION LEVEL READ COMMITTED; UPDATE t SET n = n + 1; COMMIT", 120)
        writers.stop()
        self.assertEqual([], writers.errors)
        self.assertEqual(str(120000 + writers.done), self.cluster.sql("SELECT sum(n) FROM t"))

    def test_among_writers(self) -> None:
        for level in "SERIALIZABLE", "READ COMMITTED":
            self.check_locks_among_writers(level)
        self.assertEqual("33", self.cluster.sql("SELECT max(id) FROM t"))
        self.cluster.sql("ALTER TABLE t SPLIT AT VALUES (2), (3)")
        self.check_locks_among_writers("READ COMMITTED")

    def test_waits_for_open_transactions_of_other_nodes(self) -> None:
        a, b, _ = self.cluster.nodes
        with c.Client(a) as writer, c.Client(b) as locker:
            writer.run("BEGIN; UPDATE t SET n = 5 WHERE id = 1")
            refused = locker.run("BEGIN; LOCK TABLE t IN SHARE MODE NOWAIT")
            self.assertIn('could not obtain lock on relation "t"', refused)
            locker.run("ROLLBACK")
            writer.run("COMMIT")
            self.assertNotIn("ERROR", locker.run("BEGIN; LOCK TABLE t IN SHARE MODE NOWAIT; COMMIT"))

    def test_a_cascade_from_partitions_locks_its_child(self) -> None:
        a, b, _ = self.cluster.nodes
        a.sql("CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id);"
              "CREATE TABLE rest PARTITION OF p DEFAULT; INSERT INTO p VALUES (1), (2), (3);"
              "ALTER TABLE t ADD FOREIGN KEY (id) REFERENCES p ON DELETE CASCADE")
        with c.Client(a) as writer, c.Client(b) as locker:
            writer.run("BEGIN; DELETE FROM p WHERE id = 1")
            self.assertIn("55P03", locker.run("BEGIN; LOCK TABLE t IN SHARE MODE NOWAIT"))

    def test_the_node_ends(self) -> None:
        leader = self.cluster.leader()
        holds, writes = [node for node in self.cluster.nodes if node.number() != leader]
        # A node announces its table locks only to peers that have answered its ping.
        c.wait_until(lambda: holds.metric("steno_nodes_silent") == 0, 20, "the holder hears its peers")
        with c.Client(holds) as client:
            client.run("BEGIN; LOCK TABLE t")
            self.assertIn("lock timeout", self.error(writes, "SET lock_timeout = '300ms'; SELECT n FROM t"))
            holds.kill()
            started = time.monotonic()
            writes.sql("UPDATE t SET n = 7 WHERE id = 1")
            self.assertLess(time.monotonic() - started, 20)
        self.assertEqual("7", writes.sql("SELECT n FROM t WHERE id = 1"))

    def test_timeouts_of_a_crashed_nodes_waiters_do_not_add_up(self) -> None:
        """Each waiter meets the holder's commit, so the leaseholder retries it and refreshes its scan."""
        waiters = 8
        change = "UPDATE t SET n = n + 1 WHERE id BETWEEN 1 AND 2"
        stays = self.cluster.node(self.cluster.leader())
        crashes = next(node for node in self.cluster.nodes if node is not stays)
        waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
        with c.Client(stays) as holder:
            holder.run("BEGIN; UPDATE t SET n = 7 WHERE id = 1")
            for _ in range(waiters):
                self.enterContext(c.Client(crashes)).send(f"BEGIN; {change}")
            c.wait_until(lambda: stays.sql(waiting) == str(waiters), 20, "all wait for the row")
            crashes.kill()
            self.assertEqual("", holder.run("COMMIT"))
            self.assertEqual("", holder.run(f"SET lock_timeout = '20s'; {change}"))

    def test_ends_in_time_while_a_node_stands_still(self) -> None:
        leader = self.cluster.leader()
        silent, other = [node for node in self.cluster.nodes if node.number() != leader]
        with c.Client(other) as client:
            silent.pause()
            self.addCleanup(silent.resume)
            for setting in "lock_timeout", "statement_timeout":
                answer = client.run(f"SET {setting} = '100ms'; BEGIN; LOCK TABLE t IN SHARE MODE")
                self.assertIn("canceling statement due to", answer)
                client.run(f"ROLLBACK; RESET {setting}")
            other.sql("UPDATE t SET n = 1 WHERE id = 1")

    def error(self, node: c.Node, sql: str) -> str:
        with self.assertRaises(c.SqlError) as raised:
            node.sql(sql)
        return str(raised.exception)


if __name__ == "__main__":
    unittest.main()
