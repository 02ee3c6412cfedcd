"""Whichever node is asked: sessions, locks and statements of all of them, and a way to end them."""

import concurrent.futures
import contextlib
import subprocess
import time
import unittest

from harness import cluster as c
from harness import wire

SESSIONS = "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE 'test %'"


def client(node: c.Node, name: str) -> c.Client:
    made = c.Client(node)
    made.run(f"SET application_name = 'test {name}'")
    return made


def begin(node: c.Node, name: str, sql: str) -> subprocess.Popen[str]:
    """Runs it in a session of its own, whose end is the caller's to wait for."""
    return subprocess.Popen([c.postgres_program("psql"), "-X", "-q", "-A", "-t",
                             "-v", "VERBOSITY=verbose", "-d",
                             f"{node.url}&application_name=test%20{name}", "-c", sql],
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


class SessionsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0)")

    def wait(self, node: c.Node, sql: str, expected: str) -> None:
        c.wait_until(lambda: node.sql(sql) == expected, 20, f"{sql} gives {expected}")

    def test_who_waits_for_whom(self) -> None:
        a, b, d = self.cluster.nodes
        with client(b, "holder") as holder:
            holder.run("BEGIN; UPDATE t SET n = 1 WHERE id = 1; SELECT pg_advisory_lock(7)")
            number = int(holder.run("SELECT pg_backend_pid()"))
            row = begin(d, "row", "UPDATE t SET n = 2 WHERE id = 1")
            advisory = begin(a, "advisory", "SELECT pg_advisory_lock(7)")
            waits = ("SELECT application_name, state, wait_event_type, wait_event, pg_blocking_pids(pid) "
                     "FROM pg_stat_activity WHERE application_name LIKE 'test %' AND "
                     "cardinality(pg_blocking_pids(pid)) > 0 ORDER BY 1")
            expected = (f"test advisory|active|Lock|advisory|{{{number}}}\n"
                        f"test row|active|Lock|transactionid|{{{number}}}")
            for node in self.cluster.nodes:
                self.wait(node, waits, expected)
            # As tools ask that know pg_locks alone.
            self.assertEqual("test advisory|test holder\ntest row|test holder", a.sql("""
                SELECT wa.application_name, ha.application_name FROM pg_locks w
                JOIN pg_locks h ON h.locktype = w.locktype AND h.granted AND h.pid <> w.pid
                    AND h.database IS NOT DISTINCT FROM w.database
                    AND h.relation IS NOT DISTINCT FROM w.relation AND h.page IS NOT DISTINCT FROM w.page
                    AND h.tuple IS NOT DISTINCT FROM w.tuple AND h.classid IS NOT DISTINCT FROM w.classid
                    AND h.objid IS NOT DISTINCT FROM w.objid AND h.objsubid IS NOT DISTINCT FROM w.objsubid
                JOIN pg_stat_activity wa ON wa.pid = w.pid JOIN pg_stat_activity ha ON ha.pid = h.pid
                WHERE NOT w.granted ORDER BY 1"""))
            # What one node runs another ends.
            self.assertEqual("t", a.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity "
                                        "WHERE application_name = 'test row'"))
            self.assertIn("57014", row.communicate(timeout=30)[0])
            self.assertEqual("t", d.sql(f"SELECT pg_terminate_backend({number})"))
            self.assertEqual("", advisory.communicate(timeout=30)[0].strip())
            self.wait(a, SESSIONS, "0")
            self.assertEqual("0", a.sql("SELECT n FROM t WHERE id = 1"))
        self.check_deadlocks_with_advisory_locks()

    def check_deadlocks_with_advisory_locks(self) -> None:
        """Each pair takes two locks in opposite orders, and has one victim. All wait at once."""
        a, b, _ = self.cluster.nodes
        self.cluster.sql("CREATE TABLE u (n int)")
        lock = "SELECT pg_advisory_xact_lock({})".format
        pairs = [(a, a, lock(1), "UPDATE t SET n = 3 WHERE id = 1"),
                 (a, b, lock(2), "UPDATE t SET n = 3 WHERE id = 2"),
                 (b, a, lock(3), "LOCK TABLE u"),
                 (a, b, lock(4), lock(5))]
        with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(16) as pool:
            def holding(node: c.Node, sql: str) -> c.Client:
                session = stack.enter_context(c.Client(node))
                self.assertNotIn("ERROR", session.run(f"SET lock_timeout = '60s'; BEGIN; {sql}"))
                return session

            def then(session: c.Client, sql: str) -> concurrent.futures.Future[str]:
                return pool.submit(session.run, f"{sql}; ROLLBACK")

            # These wait for longer than any victim, and for the same lock, but in no cycle.
            idle = holding(b, lock(6))
            patient = [then(holding(node, lock(7 + i)), lock(6)) for i, node in enumerate((a, a, b))]
            waits = [[(holding(one, first), second), (holding(other, second), first)]
                     for one, other, first, second in pairs]
            for pair in [[then(*wait) for wait in pair] for pair in waits]:
                survivor, victim = sorted(answer.result().strip() for answer in pair)
                self.assertEqual("", survivor)
                self.assertRegex(victim, r"40P01: deadlock detected\nDETAIL:  Process \d+ waits for "
                                         r"ExclusiveLock on advisory lock \[\d+,0,\d,1\]; blocked by")
            idle.run("ROLLBACK")
            self.assertEqual([""] * 3, [answer.result().strip() for answer in patient])

    def test_a_cancel_request_finds_its_node(self) -> None:
        """Behind a load balancer it comes to another node than the session is at."""
        a, b, _ = self.cluster.nodes
        script = f"""
import socket, struct, time
with socket.create_connection(("127.0.0.1", {a.sql_port})) as s:
    s.sendall({wire.startup_packet(user="root", database="defaultdb")!r})
    data = b""
    while not data.endswith(b"Z\\0\\0\\0\\x05I"):
        data += s.recv(4096)
    at = data.index(b"K\\0\\0\\0\\x0c")
    pid, secret = struct.unpack("!iI", data[at + 5:at + 13])
    sql = b"SELECT pg_sleep(30)\\0"
    s.sendall(b"Q" + struct.pack("!i", len(sql) + 4) + sql)
    for code in (secret ^ 1, secret):
        time.sleep(0.5)
        with socket.create_connection(("127.0.0.1", {b.sql_port})) as other:
            other.sendall(struct.pack("!iiiI", 16, 80877102, pid, code))
            other.recv(1)
        s.settimeout(0.5 if code != secret else 10)
        try:
            answer = s.recv(4096)
        except TimeoutError:
            answer = b"silent"
        print(answer[:1] == b"s" and "runs on" or (b"57014" in answer and "cancelled"))
"""
        result = subprocess.run(["/usr/bin/python3", "-c", script], capture_output=True, text=True,
                                timeout=60)
        self.assertEqual("runs on\ncancelled\n", result.stdout, result.stderr)

    def test_statements_of_all_nodes_count(self) -> None:
        for node in self.cluster.nodes:
            c.wait_until(lambda: node.metric("steno_nodes_silent") == 0, 20, f"{node.name} hears its peers")
            node.sql("TABLE t")
        # The reset reaches the nodes in the background.
        earlier = "SELECT sum(calls) FROM pg_stat_statements WHERE query = 'TABLE t'"
        self.wait(self.cluster.nodes[0], earlier, "3")
        self.cluster.sql("SELECT pg_stat_statements_reset()")
        self.wait(self.cluster.nodes[0], earlier, "")
        for number, node in enumerate(self.cluster.nodes):
            for _ in range(3):
                node.sql(f"SELECT n FROM t WHERE id = {number}")
        for node in self.cluster.nodes:
            self.assertEqual("SELECT n FROM t WHERE id = $1|9|6|t|t", node.sql(
                "SELECT query, calls, rows, total_exec_time >= max_exec_time, mean_exec_time > 0 "
                "FROM pg_stat_statements WHERE query LIKE 'SELECT n FROM t%'"))
        # Sizes are estimates of what lies on the disk, which may be nothing for a few rows.
        self.cluster.sql("CREATE TABLE filler AS SELECT g, (SELECT string_agg(md5((g * 32 + i)::text), '') "
                         "FROM generate_series(1, 32) i) AS body FROM generate_series(1, 4000) g")
        self.assertEqual("t|t|t", self.cluster.sql("""
            SELECT pg_table_size('filler') > 1000000, pg_total_relation_size('filler') > 1000000,
                pg_database_size(current_database()) > 1000000"""))
        self.assertEqual("2|0", self.cluster.sql(
            "ANALYZE t; SELECT n_live_tup, n_tup_del FROM pg_stat_user_tables WHERE relname = 't'"))

    def test_slow_statements_are_logged_with_their_plan(self) -> None:
        node = self.cluster.nodes[1]
        node.sql("ALTER SYSTEM SET log_min_duration_statement = 0")

        def logged() -> bool:
            node.sql("SELECT n FROM t WHERE id = 41")
            return "statement=SELECT n FROM t WHERE id = 41" in node.log_text()
        c.wait_until(logged, 20, "the statement is logged")
        self.assertRegex(node.log_text(), r"sql: plan pid=\d+ waited_ms=\d+\.\d+ of_it_for_locks_ms=\S+ "
                                          r"plan=Index Scan using t_pkey on t ")
        node.sql(r"SELECT n FROM t WHERE n::text = E'é\nforged\r\x1b[2J\u0085\u2028'")
        self.assertIn(r"é\nforged\x0d\x1b[2J\xc2\x85\xe2\x80\xa8", node.log_text())

    def test_silent_nodes_are_named(self) -> None:
        a, b, _ = self.cluster.nodes
        with client(b, "there"):
            self.wait(a, SESSIONS, "1")
            b.pause()
            try:
                began = time.monotonic()
                result = subprocess.run([c.postgres_program("psql"), "-X", "-A", "-t", "-d", a.url,
                                         "-c", SESSIONS], capture_output=True, text=True, timeout=30)
                self.assertLess(time.monotonic() - began, 10)
                self.assertEqual("0\n", result.stdout)
                self.assertIn(f"WARNING:  node {b.number()} does not answer", result.stderr)
            finally:
                b.resume()
            self.wait(a, SESSIONS, "1")

    def test_others_see_little(self) -> None:
        self.cluster.sql("CREATE ROLE ann LOGIN; CREATE ROLE eve LOGIN; CREATE ROLE mona LOGIN; "
                         "GRANT pg_monitor TO mona")
        a, b, _ = self.cluster.nodes

        def run(role: str, sql: str) -> str:
            return subprocess.run(
                [c.postgres_program("psql"), "-X", "-A", "-t", "-d", a.url.replace("root@", f"{role}@"),
                 "-c", sql], capture_output=True, text=True, timeout=30).stdout.strip()

        with client(b, "root") as root:
            root.run("SELECT 'secret'")
            number = int(root.run("SELECT pg_backend_pid()"))
            query = f"SELECT query, client_port IS NULL FROM pg_stat_activity WHERE pid = {number}"
            self.assertEqual("<insufficient privilege>|t", run("eve", query))
            self.assertEqual("SELECT pg_backend_pid()|f", run("mona", query).replace(";", ""))
            self.assertEqual("", run("eve", f"SELECT pg_terminate_backend({number})"))
            self.assertEqual("", run("eve", "SELECT pg_stat_statements_reset()"))
            self.assertEqual("1", a.sql(SESSIONS))


if __name__ == "__main__":
    unittest.main()
