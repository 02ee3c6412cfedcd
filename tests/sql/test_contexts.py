"""A sample of the files of slt/ in their contexts; and that the contexts do what they say."""

import collections
import functools
import pathlib
import subprocess
import sys
import unittest

import logic_contexts
from harness import logic_file, logic_servers, wire

HERE = pathlib.Path(__file__).resolve().parent


class SampleTest(unittest.TestCase):
    def test_answers_stay_the_same(self):
        result = subprocess.run([sys.executable, "-B", str(HERE / "logic"), "--sample=30", "--seed=1"],
                                capture_output=True, text=True)
        self.assertEqual(0, result.returncode, result.stdout + result.stderr)


class ContextTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(logic_servers.StenoServer())

    def sent_answers(self, names, sql, probe):
        """What `probe` returns wherever the contexts send `sql`, which must not be skipped."""
        counts = collections.Counter()
        contexts = logic_contexts.Contexts(names, "", counts)
        session = contexts.open(functools.partial(wire.Connection, self.server.port, "root", "defaultdb"))
        self.addCleanup(lambda: session.connection.close())
        session.require("DROP TABLE IF EXISTS t; CREATE TABLE t (a int)")
        answers = []

        def send(statement):
            answers.append(session.value(probe))
            return session.connection.simple(statement.sql)

        block, = logic_file.parse(sql)
        self.assertIsNone(contexts.run(logic_contexts.Statement(session, block, sql), send).error)
        self.assertEqual({(name, "ran") for name in names}, set(counts))
        return answers

    def test_a_policy_applies_to_the_first_run(self):
        self.assertEqual(["t", "f"], self.sent_answers(["policy", "unused_with"], "INSERT INTO t VALUES (1)",
                                                       "SELECT row_security_active('t')"))

    def test_a_cursor_is_open_at_another_level(self):
        probe = "SELECT name || ' ' || current_setting('transaction_isolation') FROM pg_cursors"
        self.assertEqual(["beside read committed"],
                         self.sent_answers(["open_cursor", "read_committed"], "SELECT * FROM t", probe))

    def test_a_planner_setting_applies_to_the_first_run(self):
        self.assertEqual(["off", "on"], self.sent_answers(["no_hashjoin"], "SELECT * FROM t",
                                                          "SHOW enable_hashjoin"))

    def test_tables_are_in_the_tablespace(self):
        logic_contexts.prepare(["tablespace"], self.server.name, self.server.port)
        probe = "SELECT tablespace FROM pg_tables WHERE tablename = 't'"
        self.assertEqual(["in_context"], self.sent_answers(["tablespace"], "SELECT * FROM t", probe))

    def test_the_server_replays(self):
        before = self.server.total("steno_txn_restarts_total")
        self.sent_answers(["replay"], "INSERT INTO t VALUES (1)", "SELECT 1")
        self.assertGreater(self.server.total("steno_txn_restarts_total"), before)


if __name__ == "__main__":
    unittest.main()
