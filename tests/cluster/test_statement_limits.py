"""No statement ends a node: what it builds counts against --sql-memory, and it can be cancelled."""

import os
import pathlib
import re
import signal
import unittest

from harness import cluster as c

POOL_MB = 16
# Background jobs leave the catalog in its cache. What these statements take is far more.
IDLE_BYTES_MAX = 64 << 10
ENDLESS_LIKE = "SELECT repeat('a', 2000000) LIKE '%' || repeat('a_', 200000) || 'b'"


def block(declarations, body):
    return f"DO $$ DECLARE {declarations}; BEGIN {body}; END $$"


class NodeTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]
        self.node.start(f"--sql-memory={POOL_MB}")
        c.wait_until(self.cluster.init, c.START_TIMEOUT_S, "steno init")
        self.cluster.wait_serving(self.node)
        self.client = self.enterContext(c.Client(self.node))

    def used_bytes(self):
        return self.node.metric("steno_sql_memory_bytes")

    @unittest.skipUnless(c.COUNTS_ALLOCATIONS, "needs the node's operator new")
    def test_large_values_end_the_statement(self):
        self.client.run("CREATE TABLE doc AS SELECT '[]'::jsonb AS j")
        self.assertIn("54000", self.client.run("UPDATE doc SET j[2000000000] = '1'"))
        for sql in (
                "UPDATE doc SET j[20000000] = '1'",
                "SELECT cardinality(array_fill(1, ARRAY[10000000]))",
                "SELECT length(replace(repeat('a', 10000), 'a', repeat('b', 10000)))",
                "SELECT count(*) FROM string_to_table(repeat('x,', 2000000), ',')",
                "SELECT jsonb_array_length(('[' || repeat('1,', 500000) || '1]')::jsonb)",
                "SELECT " + ", ".join(f"repeat('x', 2000000 + {i})" for i in range(30)),
                block("a int[] := '{1}'", "a[10000000] := 1"),
                block("s text := 'x'", "FOR i IN 1..27 LOOP s := s || s; END LOOP")):
            with self.subTest(sql[:70]):
                self.assertRegex(self.client.run(sql)[:1000], r"(?s)53200.*--sql-memory")
                self.assertLess(self.used_bytes(), IDLE_BYTES_MAX)
        self.assertEqual("4000000", self.client.run("SELECT length(repeat('x', 4000000))"))
        self.assertRegex(self.node.log_text(), r"exceed --sql-memory fingerprint=-?\d+ statement=")

        self.client.run("BEGIN; INSERT INTO doc VALUES ('1')")
        self.assertIn("53200", self.client.run("SELECT length(repeat('x', 100000000))"))
        self.assertIn("25P02", self.client.run("SELECT 1"))
        self.assertEqual("1", self.client.run("COMMIT; SELECT count(*) FROM doc"))

    def test_long_computations_time_out(self):
        self.client.run("CREATE VIEW v0 AS SELECT 1 AS x")
        for i in range(1, 25):
            self.client.run(f"CREATE VIEW v{i} AS SELECT 1 AS x")
        for i in range(24, 0, -1):
            self.client.run(f"CREATE OR REPLACE VIEW v{i} AS TABLE v{i - 1} UNION ALL TABLE v{i - 1}")
        self.client.run("SET statement_timeout = 100")
        nested = "(repeat('[', 200) || repeat(']', 200))::jsonb"
        self.assertIn("57014", self.client.run(ENDLESS_LIKE))
        # Nested filters keep few results, so the timeout does not race with the memory limit.
        path = "strict $" + " ? (exists(@.**" * 6 + " ? (@ == 1)" + "))" * 6
        self.assertIn("57014", self.client.run(f"SELECT jsonb_path_exists({nested}, '{path}')"))
        self.assertRegex(self.client.run("TABLE v24 LIMIT 1"), "57014|53200")

    @unittest.skipUnless(c.COUNTS_ALLOCATIONS, "needs the node's operator new")
    def test_the_tokens_of_an_index_search_count(self):
        self.client.run("CREATE TABLE docs AS SELECT 'word' || g AS s FROM generate_series(1, 2000) g")
        self.client.run("CREATE INDEX ON docs USING gin (s gin_trgm_ops); ANALYZE docs")
        search = "SELECT count(*) FROM docs WHERE s LIKE '%' || repeat('abc', 500000) || '%'"
        self.assertIn("53200", self.client.run(search)[:1000])
        self.assertLess(self.used_bytes(), IDLE_BYTES_MAX)

    def test_the_keys_of_changes_in_with_spill(self):
        self.node.sql("CREATE TABLE t (id int PRIMARY KEY, v int); "
                      "INSERT INTO t SELECT generate_series(1, 150000), 0")
        self.assertEqual("150000", self.node.sql("""
            WITH u AS (UPDATE t SET v = 1 WHERE id > 1000 RETURNING id),
                 d AS (DELETE FROM t WHERE id % 2 = 0 OR id <= 1000 RETURNING id)
            SELECT (SELECT count(*) FROM u) + (SELECT count(*) FROM d)"""))

    def test_an_index_scan_fetches_large_rows_in_parts(self):
        self.node.sql("CREATE TABLE t (id int PRIMARY KEY, day int, body text); CREATE INDEX ON t (day); "
                      "INSERT INTO t SELECT -i, i, '' FROM generate_series(1, 20000) i")
        for i in range(40):
            self.node.sql(f"INSERT INTO t VALUES ({i}, {100 - i}, repeat('x', 300000))")
        self.node.sql("ANALYZE t")
        for lock in ("", "FOR UPDATE"):
            query = f"SELECT count(*), sum(n) FROM (SELECT length(body) n FROM t WHERE day <= 200 {lock}) s"
            self.assertIn("t_day_idx", self.node.sql("EXPLAIN " + query))
            self.assertEqual("240|12000000", self.node.sql(query))

    def test_notices_count(self):
        answer = self.client.run(block("t text := repeat('x', 1000000)",
                                       "FOR i IN 1..40 LOOP RAISE NOTICE '%', t; END LOOP"))
        self.assertIn("53200", answer[-1000:])

    def test_prepared_statements_count(self):
        answer = self.client.run(block("t text := repeat('x', 20000)", """
            FOR i IN 1..2000 LOOP EXECUTE format('PREPARE p%s AS SELECT %L', i, t); END LOOP"""))
        self.assertIn("53200", answer[:1000])
        self.client.run("DEALLOCATE ALL")
        self.assertLess(self.used_bytes(), IDLE_BYTES_MAX)

    def test_keys_and_notifications_count(self):
        self.assertIn("53200", self.client.run(block("t text := repeat('x', 7000)", """
            FOR i IN 1..3000 LOOP PERFORM pg_notify('c', i || t); END LOOP""")))
        put = "INSERT INTO steno.kv (key, value) VALUES ('big/{}', repeat('x', 1000000)::bytea);"
        for i in range(30):
            self.assertNotIn("ERROR", self.client.run(put.format(i)))
        self.assertEqual("0", self.node.sql("SELECT count(*) FROM steno.leader('big')"))
        watch = "SELECT count(previous) FROM steno.watch('big/', {})"
        start = int(self.node.sql("SELECT steno.revision()"))
        for i in range(8):
            self.client.run(f"DELETE FROM steno.kv WHERE key = 'big/{i}'")
        self.assertEqual("5", self.node.sql(watch.format(start)))
        self.assertEqual("3", self.node.sql(watch.format(start + 5)))
        self.node.sql("DELETE FROM steno.kv")
        self.assertRegex(self.client.run(watch.format(start + 8)), r"54000.*--sql-memory")

    def test_listeners_share_a_bounded_backlog(self):
        notify = block("t text := repeat('x', 7000)",
                       "FOR i IN 1..700 LOOP PERFORM pg_notify('c', i || t); END LOOP")
        listeners = [self.enterContext(c.Client(self.node)) for _ in range(3)]
        for listener in listeners:
            listener.run("LISTEN c; BEGIN")
        self.client.run(notify)
        c.wait_until(lambda: self.used_bytes() >= 700 * 7000, 30, "the backlog counts")
        self.assertLess(self.used_bytes(), 2 * 700 * 7000)
        received = []

        def has_all():
            received.extend(re.findall(r'payload "(\d+)', listeners[0].run("ROLLBACK")))
            return len(received) == 700

        c.wait_until(has_all, 30, "the backlog arrives")
        self.assertEqual([str(i) for i in range(1, 701)], received)
        listeners[0].run("UNLISTEN c")
        self.client.run(notify)
        c.wait_until(lambda: self.node.log_text().count("disconnecting a listener") == 2, 30,
                     "the listeners that are too far behind are disconnected")
        c.wait_until(lambda: self.used_bytes() < IDLE_BYTES_MAX, 30, "their backlog is freed")

    @unittest.skipIf(c.SANITIZED, "a sanitizer reports the signal itself")
    def test_a_crash_reports_the_stack_and_the_statement(self):
        self.client.process.stdin.write(ENDLESS_LIKE + ";\n")
        self.client.process.stdin.flush()

        def busy_thread():
            for task in pathlib.Path(f"/proc/{self.node.pid}/task").iterdir():
                fields = (task / "stat").read_text().rsplit(")", 1)[1].split()
                if fields[0] == "R" and int(fields[11]) - before.get(task.name, 0) >= 30:
                    return int(task.name)
                before.setdefault(task.name, int(fields[11]))
            return None

        before = {}
        c.wait_until(busy_thread, 30, "the statement runs")
        # Linux delivers the signal to the thread whose id is given.
        os.kill(busy_thread(), signal.SIGBUS)
        self.assertEqual(-signal.SIGBUS, self.node.wait())
        self.assertRegex(self.node.log_text(),
                         r"(?s)fatal signal SIGBUS, stack trace:.*Like.*"
                         r"while running fingerprint=-?\d+ statement=SELECT repeat\(\$1, \$2\) LIKE")

    def test_log_statement(self):
        for sql in ("SET log_statement = ddl", "SELECT 111111111", "CREATE ROLE logged PASSWORD 'unseen'",
                    "SET log_statement = 'all'", "SELECT 987654321"):
            self.client.run(sql)
        c.wait_until(lambda: "statement=SELECT 987654321" in self.node.log_text(), 30, "it is logged")
        self.assertIn("CREATE ROLE logged", self.node.log_text())
        self.assertNotRegex(self.node.log_text(), "SELECT 111111111|unseen")

    def test_settings_that_matter_are_not_ignored(self):
        for setting in ("exit_on_error = on", "session_preload_libraries = guard", "backslash_quote = off",
                        "default_table_access_method = columnar", "plpgsql.extra_errors = 'all'"):
            self.assertIn("is not supported", self.client.run("SET " + setting), setting)

    def test_settings_without_effect_warn(self):
        for setting in ("work_mem = '1GB'", "join_collapse_limit = 2", "log_duration = on",
                        "temp_file_limit = 1", "quote_all_identifiers = on",
                        "plan_cache_mode = force_custom_plan", "tcp_keepalives_idle = 60",
                        "log_lock_waits = on", "plpgsql.extra_warnings = 'all'"):
            self.assertRegex(self.client.run("SET " + setting), "^WARNING: .* has no effect", setting)
        for sql in ("SELECT set_config('work_mem', '8MB', true)", "ALTER ROLE root SET work_mem = 99"):
            self.assertIn("has no effect", self.client.run(sql))
        for setting in ("work_mem = '4MB'", "jit = off", "synchronize_seqscans = off", "my.own = 1",
                        "enable_seqscan = off", "join_collapse_limit = 1",
                        "xmloption = content", "default_table_access_method = heap",
                        "default_tablespace = ''", "lock_timeout = 5", "escape_string_warning = off"):
            self.assertEqual("", self.client.run("SET " + setting), setting)


if __name__ == "__main__":
    unittest.main()
