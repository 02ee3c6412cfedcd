"""The files of slt/ through a remote gateway, with each statement repeated; and the rehearsals themselves."""

import os
import pathlib
import subprocess
import sys
import unittest

import logic_repeat
from harness import logic_file, logic_servers, wire

HERE = pathlib.Path(__file__).resolve().parent
ONE_IN = 4 if "STENO_SHORT_TESTS" in os.environ else 1


class RemoteLogicTest(unittest.TestCase):
    def test_repeated_from_a_remote_gateway(self):
        result = subprocess.run([sys.executable, "-B", str(HERE / "logic"), "--repeat", "--remote",
                                 f"--one-in={ONE_IN}"], capture_output=True, text=True)
        self.assertEqual(0, result.returncode, result.stdout + result.stderr)


class RehearsalTest(unittest.TestCase):
    def setUp(self):
        server = self.enterContext(logic_servers.StenoServer())
        self.connection = wire.Connection(server.port, "root", "defaultdb")
        self.addCleanup(self.connection.close)
        self.rehearser = logic_repeat.Rehearser(self.connection)

    def rows_of_each_run(self, text):
        block, = logic_file.parse(text)
        results = self.rehearser.rehearse(block, lambda: self.connection.simple(block.sql))
        results.append(self.connection.simple(block.sql))
        self.rehearser.note(block)
        self.assertFalse([result.error for result in results if result.error])
        return [result.rows for result in results]

    def test_rehearsals_leave_no_trace(self):
        insert = "INSERT INTO t DEFAULT VALUES RETURNING id"
        self.assertEqual([[]], self.rows_of_each_run("CREATE TABLE t (id serial PRIMARY KEY)"))
        self.assertEqual([[["1"]]] * 3, self.rows_of_each_run(insert))
        self.rows_of_each_run("BEGIN")
        self.assertEqual([[["2"]]] * 3, self.rows_of_each_run(insert))
        self.rows_of_each_run("COMMIT")
        self.assertEqual([[["3"]]], self.rows_of_each_run(f"once\n{insert}"))
        self.assertEqual([[["3"]]] * 3, self.rows_of_each_run("SELECT count(*) FROM t"))


if __name__ == "__main__":
    unittest.main()
