"""Without any option, a node and the shell keep rows, keys and passwords from others."""

import os
import socket
import struct
import subprocess
import unittest

from harness import cluster as c


def steno(*arguments, **variables):
    return subprocess.run([c.binary(), *arguments], env={**os.environ, **variables},
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False)


class SafeDefaultsTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]

    def test_files_are_closed_to_other_users(self):
        self.addCleanup(os.umask, os.umask(0))
        log = self.cluster.directory / "own.log"
        self.cluster.start(f"--log-file={log}")
        self.node.stop()
        paths = [log, self.node.store, *self.node.store.rglob("*")]
        self.assertEqual([], [path for path in paths if path.stat().st_mode & 0o077])
        self.node.store.chmod(0o755)
        self.node.start()
        self.cluster.wait_serving(self.node)
        self.assertEqual(0o700, self.node.store.stat().st_mode & 0o777)

    def test_unknown_variable_prevents_the_start(self):
        for name, value in (("STENO_BACKUP_KEYFILE", "key"), ("STENO_SQL_PORT", "5432")):
            self.node.environment = {name: value}
            self.node.start()
            self.assertEqual(2, self.node.wait())
            self.assertIn(f"no flag has the environment variable {name}", self.node.log_text())
        self.node.environment = {"STENO_FENCE": "a:1", "STENO_SQL_SERVICE_HOST": "127.0.0.1",
                                 "STENO_SQL_PORT": "tcp://127.0.0.1:5432", "STENO_PORT_5432_TCP_PROTO": "tcp"}
        self.cluster.start()

    def test_unknown_variable_stops_the_commands_that_take_a_key(self):
        self.cluster.start()
        place, node = self.cluster.directory / "backups", ("--insecure", f"--host={self.node.rpc}")
        for arguments in (("backup", *node, f"--to={place}"), ("backup", "verify", place),
                          ("restore", *node, f"--from={place}")):
            with self.subTest(arguments[:2]):
                refused = steno(*arguments, STENO_ENCRYPTION_KEYFILE="key")
                self.assertEqual(2, refused.returncode)
                self.assertIn("no flag has the environment variable STENO_ENCRYPTION_KEYFILE", refused.stderr)
        self.assertFalse(place.exists())
        self.assertEqual(0, steno("version", STENO_ENCRYPTION_KEYFILE="key").returncode)

    def test_both_variables_give_the_key_of_backups(self):
        key, scheduled, manual = (self.cluster.directory / name for name in ("key", "scheduled", "manual"))
        key.write_text("1" * 64)
        self.node.environment = {"STENO_ENCRYPTION_KEY_FILE": str(key)}
        self.cluster.start(f"--backup-to={scheduled}")
        c.wait_until(lambda: self.node.sql("SELECT 1 FROM steno.backup_runs WHERE state = 'finished'"), 120,
                     "a scheduled backup")
        steno("backup", "--insecure", f"--host={self.node.rpc}", f"--to={manual}",
              STENO_BACKUP_KEY_FILE=str(key))
        for place in scheduled, manual:
            with self.subTest(place.name):
                self.assertNotEqual(0, steno("backup", "verify", place).returncode)
                with_key = steno("backup", "verify", place, f"--encryption-key-file={key}")
                self.assertEqual(0, with_key.returncode, with_key.stderr)

    def test_connect_keeps_the_password_only_for_the_same_role_and_server(self):
        first, second = (self.enterContext(socket.create_server(("127.0.0.1", 0))) for _ in range(2))

        def log_in(server):
            """Accepts a client, and returns the password that it sends in clear text, if any."""
            server.settimeout(60)
            client = self.enterContext(server.accept()[0])
            client.recv(4096)
            client.sendall(b"R" + struct.pack("!II", 8, 3))
            password = client.recv(4096)[5:-1]
            if password:
                client.sendall(b"R" + struct.pack("!II", 8, 0) + b"Z" + struct.pack("!I", 5) + b"I")
            return password

        port, other_port = first.getsockname()[1], second.getsockname()[1]
        for arguments, server, expected in (("other", first, b"secret"),
                                            (f"other ann 127.0.0.1 {port}", first, b"secret"),
                                            ("other bob", first, b""), ("other - localhost", first, b""),
                                            (f"other - - {other_port}", second, b"")):
            url = f"postgresql://ann:secret@127.0.0.1:{port}/db?sslmode=disable&gssencmode=disable"
            with self.subTest(arguments), subprocess.Popen(
                    [c.binary(), "sql", url, "-c", "\\c " + arguments], stdin=subprocess.DEVNULL,
                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as shell:
                try:
                    self.assertEqual([b"secret", expected], [log_in(first), log_in(server)])
                finally:
                    shell.kill()
