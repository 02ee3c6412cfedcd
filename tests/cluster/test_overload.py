"""A node whose workers or sockets are all taken still answers probes, keeps locks and admits an operator."""

import concurrent.futures
import contextlib
import os
import socket
import threading
import time
import unittest

from harness import cluster as c
from harness import wire

# One worker and the threads that the pool can lend.
THREADS_MAX = 1 + 64
# Longer than a silent transaction keeps its locks.
STUCK_S = 7


def connect_to(node, user="root"):
    return wire.Connection(node.sql_port, user=user, database="defaultdb")


class OverloadTest(unittest.TestCase):
    def start(self, *flags):
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start(*flags)
        return cluster.nodes[0]

    def connect(self, node, user="root"):
        return self.enterContext(contextlib.closing(connect_to(node, user)))

    def test_every_thread_for_statements_is_stuck(self):
        # An audit entry blocks its thread while the pipe is full, which takes no CPU.
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        log = cluster.directory / "log"
        os.mkfifo(log)
        pipe = os.open(log, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)

        def drain():
            with contextlib.suppress(BlockingIOError):
                while os.read(pipe, 1 << 16):
                    pass

        cluster.start("--threads=1", f"--log-file={log}", "--log-level=error")
        node.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t VALUES (1, 0); CREATE USER app")
        holder, waiter = self.connect(node), self.connect(node)
        holder.simple("SELECT pg_advisory_lock(1); BEGIN; SELECT * FROM t FOR UPDATE")
        stuck = [self.connect(node) for _ in range(THREADS_MAX + 1)]
        for connection in stuck:
            self.assertIsNone(connection.simple("SET pgaudit.log = 'read'").error)
        with concurrent.futures.ThreadPoolExecutor(len(stuck) + 1) as pool:
            try:
                update = pool.submit(waiter.simple, "UPDATE t SET v = v * 10 WHERE id = 1")
                c.wait_until(lambda: node.sql("SELECT count(*) FROM pg_locks WHERE NOT granted") == "1",
                             20, "the update waits")
                long_text = f"SELECT length('{'x' * 100_000}')"
                statements = [pool.submit(connection.simple, long_text) for connection in stuck]
                until = time.monotonic() + STUCK_S + 2
                while time.monotonic() < until:
                    for path in ("/health", "/ready", "/livez"):
                        self.assertEqual(200, node.health(path))
                    self.assertEqual(1, node.metric("steno_serving"))
                    time.sleep(0.5)
                for user in ("root", "app"):
                    self.connect(node, user)
                self.assertFalse(any(statement.done() for statement in statements))
                c.wait_until(lambda: drain() or all(statement.done() for statement in statements), 60,
                             "the statements end", interval_s=0.002)
                self.assertFalse(update.done())
                self.assertIsNone(holder.simple("UPDATE t SET v = v + 1; COMMIT").error)
                self.assertEqual("UPDATE 1", update.result().tag)
                self.assertEqual([["10", "f"]],
                                 waiter.simple("SELECT v, pg_try_advisory_lock(1) FROM t").rows)
            finally:
                node.kill()

    def test_an_operator_gets_in_during_a_storm(self):
        node = self.start("--max-connections=2")
        node.sql("CREATE USER app")
        c.wait_until(lambda: node.metric("steno_sql_connections") == 0, 10, "no session is left")
        sessions = [self.connect(node, "app") for _ in range(2)]
        self.assertEqual([["2"]], sessions[0].simple("SHOW max_connections").rows)
        self.assertEqual([["2"]], sessions[0].simple(
            "SELECT setting FROM pg_settings WHERE name = 'max_connections'").rows)
        stop = threading.Event()

        def storm():
            # More than the node has places for handshakes. Each client gets its answer.
            while not stop.is_set():
                with contextlib.ExitStack() as stack:
                    clients = [stack.enter_context(socket.create_connection(("127.0.0.1", node.sql_port), 60))
                               for _ in range(300)]
                    for client in clients:
                        client.sendall(wire.startup_packet(user="app", database="defaultdb"))
                    answers = [client.recv(200) for client in clients]
                self.assertGreater(sum(b"53300" in answer for answer in answers), 0)

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            storming = pool.submit(storm)
            try:
                c.wait_until(lambda: node.metric("steno_sql_connections_refused_total") > 300, 60, "a storm")
                for _ in range(5):
                    c.wait_until(lambda: node.metric("steno_sql_connections") == 2, 20, "no operator")
                    self.assertEqual("1", node.sql("SELECT 1"))
                    self.assertEqual(200, node.health())
            finally:
                stop.set()
            storming.result()

    def test_a_limit_that_the_files_do_not_allow(self):
        node = self.enterContext(c.Cluster(nodes=1)).nodes[0]
        node.files = (1024, 1024)
        node.start("--max-connections=500")
        self.assertEqual(2, node.wait(timeout_s=20))
        self.assertIn("the limit of 1024 allows 64 connections", node.log_text())


if __name__ == "__main__":
    unittest.main()
