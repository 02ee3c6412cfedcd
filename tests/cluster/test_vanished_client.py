"""A client whose machine is gone without a word does not keep its locks for ever."""

import pathlib
import subprocess
import tempfile
import unittest

from harness import cluster as c
from harness import hosts

# Keep-alive says nothing of a connection that has something to send.
VANISHED_S_MAX = 120
LOCK = """
BEGIN;
UPDATE t SET v = 1;
\\echo locked
SELECT pg_sleep(1), repeat('x', 100000);
"""


class VanishedClientTest(unittest.TestCase):
    def test_its_locks_are_given_to_others(self) -> None:
        server, client = self.enterContext(hosts.Hosts(2))
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        node = subprocess.Popen(server.command(
            c.binary(), "start-single-node", "--insecure", f"--store={directory}/store",
            f"--log-file={directory}/log", "--listen=:26257", "--sql=:5433", "--http=:8080"))
        self.addCleanup(node.wait)
        self.addCleanup(node.kill)

        def sql(text: str) -> "subprocess.CompletedProcess[str]":
            return server.run(c.binary(), "sql", "-c", text, timeout_s=VANISHED_S_MAX)

        c.wait_until(lambda: sql("SELECT 1").returncode == 0, c.START_TIMEOUT_S, "service")
        self.assertEqual(0, sql("CREATE TABLE t (v int); INSERT INTO t VALUES (0)").returncode)
        lost = subprocess.Popen(
            client.command("psql", "--quiet", f"postgresql://root@{server.name}:5433/defaultdb"),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.addCleanup(lost.communicate)
        self.addCleanup(lost.kill)
        assert lost.stdin is not None and lost.stdout is not None
        lost.stdin.write(LOCK)
        lost.stdin.flush()
        self.assertEqual("locked\n", lost.stdout.readline())
        subprocess.run(["ip", "-n", client.namespace, "link", "set", "eth0", "down"], check=True)

        self.assertIn("timeout", sql("SET statement_timeout = 3000; UPDATE t SET v = 2").stderr)
        done = sql("UPDATE t SET v = 2")
        self.assertEqual(0, done.returncode, done.stderr)


if __name__ == "__main__":
    unittest.main()
