"""steno.priority: who may change it, and that it makes statements yield."""

import threading
import unittest

from harness import cluster as c
from harness import wire

PAUSED = "steno_background_pause_seconds_total"


class PriorityTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.cluster.start()
        self.node = self.cluster.nodes[0]
        self.cluster.wait_serving(self.node)
        self.node.sql("CREATE ROLE reports LOGIN CREATEDB; CREATE ROLE app LOGIN;"
                      "ALTER ROLE reports SET steno.priority = 'low'")

    def connect(self, user, **settings):
        connection = wire.Connection(self.node.sql_port, user=user, database="defaultdb", **settings)
        self.addCleanup(connection.close)
        return connection

    def answer(self, connection, sql):
        """The SQLSTATE of an error, or else the first value, if any."""
        result = connection.simple(sql)
        if result.error:
            return result.error["C"]
        return result.rows[0][0] if result.rows else ""

    def test_only_a_superuser_raises_it(self):
        reports = self.connect("reports")
        self.assertEqual("", self.answer(reports, "CREATE DATABASE own"))
        for sql in ("SET steno.priority = normal",
                    "BEGIN; SET LOCAL \"Steno.Priority\" = 'NORMAL'",
                    "SELECT set_config('steno.priority', 'normal', false)",
                    "ALTER ROLE reports SET steno.priority = normal",
                    "ALTER ROLE reports IN DATABASE defaultdb SET steno.priority = normal",
                    "ALTER DATABASE own SET steno.priority = normal",
                    "ALTER ROLE reports RESET steno.priority",
                    "ALTER ROLE reports RESET \"Steno.Priority\"",
                    "ALTER ROLE reports SET steno.priority TO DEFAULT"):
            self.assertEqual("42501", self.answer(reports, sql), sql)
            reports.simple("ROLLBACK")
        for sql in ("RESET steno.priority", "RESET ALL", "DISCARD ALL", "ALTER ROLE reports RESET ALL"):
            self.assertEqual("", self.answer(reports, sql), sql)
            self.assertEqual("low", self.answer(reports, "SHOW steno.priority"), sql)
        self.assertEqual("low", self.answer(self.connect("reports"), "SHOW steno.priority"))
        with self.assertRaisesRegex(Exception, "steno.priority"):
            self.connect("reports", options="-c steno.priority=normal")

        self.node.sql("ALTER ROLE reports RESET steno.priority")
        self.assertEqual("normal", self.answer(self.connect("reports"), "SHOW steno.priority"))

        app = self.connect("app")
        for value in ("low", "normal"):
            self.assertEqual("", self.answer(app, f"SET steno.priority = {value}"))
            self.assertEqual(value, self.answer(app, "SHOW steno.priority"))
        self.assertEqual("", self.answer(app, "ALTER ROLE app SET steno.priority = low"))
        self.assertEqual("42501", self.answer(app, "ALTER ROLE app SET steno.priority = normal"))

    def test_computing_pauses_beside_transactions(self):
        self.node.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)")
        stop = threading.Event()

        def read(connection):
            while not stop.is_set():
                connection.simple("SELECT id FROM t WHERE id = 1")

        def report_has_paused():
            # It reads no table, so only its operators can be charged.
            sql = "SELECT count(*) FROM (SELECT i FROM generate_series(1, 20000) i ORDER BY -i OFFSET 1) s"
            self.assertEqual("19999", self.answer(reports, sql))
            return self.node.metric(PAUSED) > before

        reports = self.connect("reports")
        before = self.node.metric(PAUSED)
        reader = threading.Thread(target=read, args=(self.connect("root"),))
        reader.start()
        try:
            c.wait_until(report_has_paused, 60, "a pause")
        finally:
            stop.set()
            reader.join()


if __name__ == "__main__":
    unittest.main()
