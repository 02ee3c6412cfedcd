"""Without a quorum there is an error in bounded time; with it back, service, without a hand."""

import concurrent.futures
import threading
import time
import unittest

import psycopg2

from harness import cluster as c

# A request looks for a leaseholder for 8 s (kv/api/limits.h); the rest is connecting and rounding up.
ERROR_TIMEOUT_S = 20
RECOVERY_TIMEOUT_S = 20
# An interrupted statement must end before its request would fail anyway.
INTERRUPT_TIMEOUT_S = 7.5

# Statements that wait for something other than their transaction, each with what its session runs first.
# These need the catalog, so they start while the lease lasts.
EARLY_SIDE_WORK = (
    ("SELECT", "CREATE TABLE u (a int)"),
    ("SELECT", "CREATE INDEX CONCURRENTLY ON t (v)"),
    ("SELECT", "SELECT pg_advisory_lock(1)"),
)
LATE_SIDE_WORK = (
    ("PREPARE next AS SELECT nextval('s')", "EXECUTE next"),
    ("PREPARE put AS SELECT setval('s', 5)", "EXECUTE put"),
    ("PREPARE row_id AS INSERT INTO keyless VALUES (1)", "EXECUTE row_id"),
    ("PREPARE advisory AS SELECT pg_try_advisory_xact_lock_shared(2)", "EXECUTE advisory"),
    ("SELECT", "NOTIFY news"),
    ("PREPARE sizes AS TABLE pg_stat_user_tables; BEGIN; EXECUTE sizes", "EXECUTE sizes"),
    ("PREPARE slots AS TABLE pg_replication_slots; BEGIN; EXECUTE slots", "EXECUTE slots"),
    ("PREPARE saved AS SELECT FROM t WHERE id = 1 FOR UPDATE; BEGIN; SAVEPOINT a", "EXECUTE saved"),
)


def outcome_of(connection, statement):
    """The SQLSTATE and the message, or the first row."""
    cursor = connection.cursor()
    try:
        cursor.execute(statement)
    except psycopg2.Error as error:
        return error.pgcode, error.diag.message_primary
    return cursor.fetchone() if cursor.description else ()


class QuorumLossTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT)")
        self.cluster.sql("INSERT INTO t VALUES (1, 10)")

    def assert_fails_in_time(self, statement):
        begin = time.monotonic()
        with self.assertRaises(c.SqlError) as raised:
            self.cluster.nodes[0].sql(statement, timeout_s=ERROR_TIMEOUT_S)
        self.assertLess(time.monotonic() - begin, ERROR_TIMEOUT_S)
        self.assertNotEqual("", raised.exception.state, "the node itself answers, with an SQLSTATE")
        self.assertTrue(self.cluster.nodes[0].alive())

    def assert_recovers(self):
        def writes():
            try:
                self.cluster.nodes[0].sql("UPDATE t SET v = v + 1 WHERE id = 1", timeout_s=10)
                return True
            except (c.SqlError, TimeoutError):
                return False
        c.wait_until(writes, RECOVERY_TIMEOUT_S, "writes after the quorum is back")
        # What had failed without a quorum happened once or not at all, and does not change any more.
        before = self.cluster.sql("SELECT count(*) FROM t WHERE id = 2")
        self.assertIn(before, ("0", "1"))
        self.cluster.sql("INSERT INTO t VALUES (3, 30)")
        self.assertEqual(before, self.cluster.sql("SELECT count(*) FROM t WHERE id = 2"))
        self.assertEqual("30", self.cluster.sql("SELECT v FROM t WHERE id = 3"))

    def test_two_of_three_killed(self):
        for node in self.cluster.nodes[1:]:
            node.kill()
        self.assert_fails_in_time("INSERT INTO t VALUES (2, 20)")
        self.assert_fails_in_time("INSERT INTO t VALUES (2, 20)")
        # Probes tell who is to take clients from who is to be started again.
        self.assertEqual(503, self.cluster.nodes[0].health())
        self.assertEqual(200, self.cluster.nodes[0].health("/livez"))
        self.cluster.nodes[1].start()
        self.assert_recovers()
        c.wait_until(lambda: self.cluster.nodes[0].health() == 200, RECOVERY_TIMEOUT_S, "health")
        self.cluster.nodes[2].start()
        self.cluster.wait_serving(self.cluster.nodes[2])
        self.assertEqual("30", self.cluster.nodes[2].sql("SELECT v FROM t WHERE id = 3"))

    def test_a_cancelled_commit_leaves_its_session_alone(self) -> None:
        c.wait_until(self.cluster.whole, c.START_TIMEOUT_S, "three replicas")
        gateway = self.cluster.node(c.wait_until(self.cluster.leader, c.START_TIMEOUT_S, "a lease"))
        others = [node for node in self.cluster.nodes if node is not gateway]
        connection = psycopg2.connect(gateway.url)
        self.addCleanup(connection.close)
        cursor = connection.cursor()
        cursor.execute("CREATE TEMP TABLE kept (a int)")
        connection.commit()
        cursor.execute("INSERT INTO t VALUES (2, 20); INSERT INTO kept VALUES (1)")
        for node in others:
            node.pause()
        cancel = threading.Timer(0.5, connection.cancel)
        cancel.start()
        with self.assertRaises(psycopg2.OperationalError):
            connection.commit()
        cancel.join()
        # The commit ends in the middle of the session's next transaction.
        cursor.execute("DISCARD TEMP")
        for node in others:
            node.resume()
        self.assert_recovers()
        connection.rollback()
        cursor.execute("TABLE kept")
        self.assertEqual([], cursor.fetchall())

    def test_work_beside_a_transaction_can_be_interrupted(self):
        c.wait_until(self.cluster.whole, c.START_TIMEOUT_S, "three replicas")
        gateway = self.cluster.node(c.wait_until(self.cluster.leader, c.START_TIMEOUT_S, "a lease"))
        others = [node for node in self.cluster.nodes if node is not gateway]
        gateway.sql("CREATE SEQUENCE s; CREATE SEQUENCE early; CREATE TABLE keyless (a int)")
        gateway.sql("SELECT nextval('s'), nextval('early') FROM t WHERE id = 1")

        def connect(setup, timeout_ms=400):
            connection = psycopg2.connect(gateway.url)
            self.addCleanup(connection.close)
            connection.autocommit = True
            connection.cursor().execute(f"{setup}; SET statement_timeout = {timeout_ms}")
            return connection

        early, late = ([(statement, reason, connect(setup, timeout_ms)) for setup, statement in work
                        for reason, timeout_ms in (("user request", 0), ("statement timeout", 400))]
                       for work in (EARLY_SIDE_WORK, LATE_SIDE_WORK))
        setter, taker, writer = connect("SELECT"), connect("SELECT"), connect("SELECT")
        holder = connect("SELECT pg_advisory_lock(4)")
        bystander = connect("PREPARE next AS SELECT nextval('s')", timeout_ms=0)
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(len(early + late) + 5))

        for node in others:
            node.pause()
        # These get as far as their commits.
        was_set = pool.submit(outcome_of, setter, "SELECT setval('early', 100)")
        taken = pool.submit(outcome_of, taker, "SELECT pg_advisory_lock(3)")
        unlocked = pool.submit(outcome_of, holder, "SELECT pg_advisory_unlock(4)")
        written = pool.submit(outcome_of, writer, "ALTER SYSTEM SET steno.gc_ttl = '2h'")
        running = [pool.submit(outcome_of, connection, statement) for statement, _, connection in early]
        deadline = time.monotonic() + INTERRUPT_TIMEOUT_S
        time.sleep(1.5)
        running += [pool.submit(outcome_of, connection, statement) for statement, _, connection in late]
        time.sleep(0.1)
        shared = pool.submit(outcome_of, bystander, "EXECUTE next")
        unfinished = [*running, was_set, taken, unlocked, written]
        while unfinished and time.monotonic() < deadline:
            for _, reason, connection in early + late:
                if reason == "user request":
                    connection.cancel()
            unfinished = concurrent.futures.wait(unfinished, timeout=0.1).not_done
        for node in others:
            node.resume()

        for (statement, reason, _), done in zip(early + late, running):
            with self.subTest(statement, reason=reason):
                self.assertNotIn(done, unfinished)
                self.assertEqual(("57014", f"canceling statement due to {reason}"), done.result())
        self.assertFalse(unfinished)
        self.assertEqual("40003", written.result()[0])
        self.assertNotEqual("57014", shared.result()[0])
        self.assertEqual("57014", taken.result()[0])
        self.assert_recovers()
        # On a slow machine, the lease may have ended before it wrote anything.
        if was_set.result()[0] != "40003":
            self.assertEqual(("57014", "2"), (was_set.result()[0], gateway.sql("SELECT nextval('early')")))
        self.assertEqual(("",), outcome_of(holder, "RESET ALL; SELECT pg_advisory_unlock_all()"))
        take_all = "SELECT bool_and(pg_try_advisory_xact_lock(key)) FROM generate_series(1, 4) key"
        c.wait_until(lambda: others[0].sql(take_all) == "t", RECOVERY_TIMEOUT_S, "the locks to be free")
        self.assertEqual(("",), outcome_of(taker, "RESET ALL; SELECT pg_advisory_lock(3)"))
        self.assertEqual("f", others[0].sql("SELECT pg_try_advisory_lock(3)"))

    def test_two_of_three_paused(self):
        for node in self.cluster.nodes[1:]:
            node.pause()
        self.assert_fails_in_time("INSERT INTO t VALUES (2, 20)")
        for node in self.cluster.nodes[1:]:
            node.resume()
        self.assert_recovers()


if __name__ == "__main__":
    unittest.main()
