"""--log-format=json and --audit-file."""

import concurrent.futures
import contextlib
import json
import os
import signal
import socket
import stat
import subprocess
import tarfile
import unittest
import urllib.request

from harness import cluster as c
from harness import wire
from harness.secure_cluster import SecureCluster

FORGER = 'a" ,"user":"root\n\\ pid=1'


def entries_of(*paths):
    """Fails unless every line is valid UTF-8, and an object with the keys that all entries have."""
    entries = [json.loads(line) for path in paths for line in path.read_bytes().decode().splitlines()]
    for entry in entries:
        assert {"timestamp", "error_severity", "message"} <= entry.keys(), entry
    return entries


def only(entries, message):
    return [entry for entry in entries if entry["message"].startswith(message)]


def connect_to(node, user="root"):
    return contextlib.closing(wire.Connection(node.sql_port, user=user, database="defaultdb"))


class LogsTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]
        self.audit = self.cluster.directory / "audit" / "audit.log"
        self.audit.parent.mkdir()

    def test_json_has_fields_that_names_cannot_forge(self):
        node = self.node
        self.cluster.start("--log-format=json")
        quoted = '"' + FORGER.replace('"', '""') + '"'
        node.sql(f"CREATE USER {quoted}; ALTER ROLE {quoted} SET pgaudit.log = 'read';"
                 f"ALTER ROLE {quoted} SET log_min_duration_statement = 0")
        with connect_to(node, FORGER) as connection:
            pid = int(connection.simple("SELECT pg_backend_pid(), 'sesame'").rows[0][0])
        with socket.create_connection(("127.0.0.1", node.sql_port), 30) as client:
            client.sendall(wire.startup_packet(user=b"bad\xff", database="defaultdb"))
            self.assertEqual(b"E", client.recv(1))

        subprocess.run([c.binary(), "debug", "bundle", "--insecure", f"--http=127.0.0.1:{node.http_port}"],
                       cwd=self.cluster.directory, check=True, capture_output=True, timeout=60)
        with tarfile.open(self.cluster.directory / "steno-debug.tar.gz") as archive:
            (log,) = [archive.extractfile(one).read().decode()
                      for one in archive if one.name.endswith("/log.txt")]
        self.assertIn("server: node ready node=1", log)
        self.assertIn(f"audit: pid={pid} user=<redacted>", log)
        self.assertNotIn("sesame", log)

        os.kill(node.pid, signal.SIGABRT)
        node.wait()
        entries = entries_of(node.log)
        keys = ("user", "dbname", "pid", "remote_host", "error_severity")
        for message in ("AUDIT: SESSION,", "sql: statement"):
            (entry,) = only(entries, message)
            self.assertEqual([FORGER, "defaultdb", pid, "127.0.0.1", "LOG"],
                             [entry[key] for key in keys])
        self.assertIn("sesame", only(entries, "sql: statement")[0]["statement"])
        self.assertEqual(["bad\ufffd"], [entry["user"] for entry in only(entries, "pgwire: login refused")])
        # A sanitizer may report the signal itself.
        if not c.SANITIZED:
            self.assertEqual("PANIC", only(entries, "fatal signal SIGABRT")[0]["error_severity"])

    def test_rotation_and_failure_lose_no_entry(self):
        node = self.node
        self.cluster.start("--log-format=json", "--log-level=error", f"--audit-file={self.audit}")
        node.sql("CREATE USER app; ALTER ROLE app SET pgaudit.log = 'read'")

        def select(numbers):
            for number in numbers:
                with connect_to(node, "app") as connection:
                    self.assertIsNone(connection.simple(f"SELECT {number}").error)

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for turn in range(5):
                clients = [pool.submit(select, range(40 * turn + i, 40 * turn + 40, 4)) for i in range(4)]
                c.wait_until(self.audit.exists, 30, "the file is created", interval_s=0.005)
                self.assertEqual(0o600, stat.S_IMODE(self.audit.stat().st_mode))
                self.audit.rename(self.audit.with_suffix(f".{turn}"))
                for client in clients:
                    client.result()
        self.assertEqual(0, node.metric("steno_audit_file_failures_total"))
        self.assertEqual([], only(entries_of(node.log), "AUDIT"))

        select([200])
        self.audit.rename(self.audit.with_suffix(".5"))
        self.audit.symlink_to("/dev/full")
        select([201])
        self.assertEqual(2, node.metric("steno_audit_file_failures_total"))
        self.assertIn("No space left", only(entries_of(node.log), "log: audit entries go")[0]["message"])
        self.audit.unlink()
        select([202])
        self.assertEqual(2, len(entries_of(self.audit)))

        entries = [entry for entry in entries_of(node.log, *self.audit.parent.iterdir())
                   if entry.get("user") == "app"]
        self.assertEqual(203, len(only(entries, "pgwire: login")))
        self.assertCountEqual([f"SELECT {number}" for number in range(203)],
                              [entry["message"].split(",")[7] for entry in only(entries, "AUDIT")])

    def test_text_audit_file_of_a_secure_node(self):
        cluster = self.enterContext(SecureCluster(nodes=1))
        cluster.start(f"--audit-file={self.audit}")
        cluster.sql("SET pgaudit.log = 'ddl'; CREATE TABLE t (id INT)")
        text = self.audit.read_text()
        self.assertRegex(text, r"(?m)^\S+Z I pgwire: login user=root peer=\S+ method=certificate$")
        self.assertRegex(text, r"(?m)^\S+Z I audit: pid=\d+ user=root .*CREATE TABLE")
        self.assertIn("pgwire: login user=root", cluster.nodes[0].log_text())
        self.assertNotIn("AUDIT", cluster.nodes[0].log_text())

    def test_refused_sessions_are_audited_and_hide_no_failed_login(self):
        self.cluster.start("--log-format=json", f"--audit-file={self.audit}")
        for user, database in [("root", "nowhere")] * 150 + [("ghost", "defaultdb")]:
            with socket.create_connection(("127.0.0.1", self.node.sql_port)) as client:
                client.sendall(wire.startup_packet(user=user, database=database))
                self.assertEqual(b"E", client.recv(1))
        audited = entries_of(self.audit)
        refused = only(audited, "pgwire: session refused")[-1]
        self.assertEqual(("nowhere", "3D000"), (refused["dbname"], refused["state_code"]))
        self.assertEqual(["ghost"], [entry["user"] for entry in only(audited, "pgwire: login refused")])
        self.assertEqual([], only(entries_of(self.node.log), "pgwire: session refused"))

    def test_console_logins_are_audited(self):
        self.cluster.start("--log-format=json", f"--audit-file={self.audit}")
        address = f"http://127.0.0.1:{self.node.http_port}"
        request = urllib.request.Request(f"{address}/login", data=b"user=root", headers={"Origin": address})
        urllib.request.urlopen(request, timeout=30).close()
        (entry,) = only(entries_of(self.audit), "console: login")
        self.assertEqual(("console: login", "root"), (entry["message"], entry["user"]))

    def test_a_role_cannot_fill_the_log_with_long_errors(self):
        self.cluster.start()
        self.node.sql("CREATE USER app; ALTER ROLE app SET pgaudit.log = 'read'")
        with connect_to(self.node, "app") as connection:
            connection.simple("DO $$BEGIN RAISE '%', repeat('y', 9000) USING ERRCODE = '42501'; END$$")
            connection.simple(f"SELECT '{'z' * 9000}'")
        log = self.node.log_text()
        self.assertIn(f'error="{"y" * 1024}"', log)
        self.assertIn("z" * 9000, log)

    def test_an_unusable_audit_file_prevents_the_start(self):
        cases = [([f"--audit-file={self.audit}/below"], "cannot open the audit file"),
                 ([f"--audit-file={self.audit}", f"--log-file={self.audit}"], "cannot be the log file")]
        for flags, complaint in cases:
            self.node.start("--log-format=json", *flags)
            self.assertNotEqual(0, self.node.wait(timeout_s=20))
            self.assertIn(complaint, entries_of(self.node.log)[-1]["message"])


if __name__ == "__main__":
    unittest.main()
