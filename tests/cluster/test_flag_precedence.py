"""A flag on the command line overrides its environment variable, in every subcommand."""

import os
import pathlib
import subprocess
import tempfile
import unittest
import unittest.mock

from harness import cluster as c


def steno(*arguments, **variables):
    return subprocess.run([c.binary(), *arguments], env={**os.environ, **variables},
                          capture_output=True, text=True, timeout=60, check=False)


class FlagPrecedenceTest(unittest.TestCase):
    def test_certs_dir(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        given, other = directory / "given", directory / "other"
        ran = steno("cert", "create-ca", f"--certs-dir={given}", STENO_CERTS_DIR=str(other))
        self.assertEqual(0, ran.returncode, ran.stderr)
        self.assertEqual((True, False), ((given / "ca.crt").exists(), other.exists()))

    def test_host(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        [unused] = c.free_ports(1)
        for command in ("ls", "status"):
            with self.subTest(command):
                ran = steno("node", command, "--insecure", f"--host={cluster.nodes[0].rpc}",
                            STENO_HOST=f"127.0.0.1:{unused}")
                self.assertEqual(0, ran.returncode, ran.stdout + ran.stderr)

    def test_key_file_of_backups(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        place, right, wrong = (str(cluster.directory / name) for name in ("b", "right", "wrong"))
        pathlib.Path(right).write_text("1" * 64)
        pathlib.Path(wrong).write_text("2" * 64)
        key = "--encryption-key-file="
        ran = steno("backup", "--insecure", f"--host={cluster.nodes[0].rpc}", f"--to={place}", key + right)
        self.assertEqual(0, ran.returncode, ran.stderr)
        for command in ("ls", "verify"):
            for arguments, variable in (([key + right, command], wrong), ([command, key + right], wrong),
                                        ([key + wrong, command, key + right], wrong), ([command], right)):
                with self.subTest(arguments):
                    ran = steno("backup", *arguments, place, STENO_ENCRYPTION_KEY_FILE=variable)
                    self.assertEqual(0, ran.returncode, ran.stderr)

    def test_variable_that_another_command_refuses(self):
        self.assertEqual(0, steno("version", STENO_NODES="12").returncode)
        self.assertIn("not in range", steno("demo", STENO_NODES="12").stderr)
        store = self.enterContext(tempfile.TemporaryDirectory())
        ran = steno("start", f"--store={store}", "--log-level=info", STENO_LOG_LEVEL="loud")
        self.assertIn("--insecure", ran.stderr)

    def test_database_overrides_table(self):
        empty = self.enterContext(tempfile.TemporaryDirectory())
        restore = ("restore", "--insecure", f"--from={empty}", "--database=d")
        self.assertIn("backup", steno(*restore, STENO_TABLE="t").stderr)
        self.assertIn("--table excludes --database", steno(*restore, "--table=t").stderr)

    def test_restore_refuses_an_empty_choice(self):
        empty = self.enterContext(tempfile.TemporaryDirectory())
        for flag in ("--at", "--table", "--database"):
            ran = steno("restore", "--insecure", f"--from={empty}", flag, "")
            self.assertEqual(2, ran.returncode)
            self.assertIn(f"{flag}: the value is empty", ran.stderr)

    def test_no_command_goes_on_with_an_empty_or_unknown_value(self):
        [unused] = c.free_ports(1)
        sql = ("sql", "-c", "SELECT", f"--port={unused}")
        start = ("start", "--store=/dev/null/a")
        for arguments, variables in (((*sql, "-d", ""), {}), ((*sql, "--certs-dir", ""), {}),
                                     (sql, {"STENO_URL": ""}), (sql, {"STENO_ULR": "x"}),
                                     ((*start, "--insecure="), {}), ((*start, "--hba-file", ""), {}),
                                     (start, {"STENO_HBA_FILE": ""}), (start, {"STENO_BACKUP_TO": ""})):
            with self.subTest(arguments=arguments, variables=variables):
                ran = steno(*arguments, **variables)
                self.assertEqual(2, ran.returncode)
                self.assertRegex(ran.stderr, "is empty|is missing|no flag has")

    def test_insecure_and_certs_dir_override_each_other(self):
        empty = self.enterContext(tempfile.TemporaryDirectory())
        with unittest.mock.patch.dict(os.environ, STENO_CERTS_DIR=empty), c.Cluster(nodes=1) as cluster:
            cluster.start()
            ls = ("node", "ls", f"--host={cluster.nodes[0].rpc}")
            ran = steno(*ls, "--insecure")
            self.assertEqual(0, ran.returncode, ran.stderr)
            self.assertIn("cannot be read", steno(*ls, "--insecure=false").stderr)
            ran = steno(*ls, "--certs-dir", "", STENO_INSECURE="true")
            self.assertEqual(0, ran.returncode, ran.stderr)
        self.assertIn("cannot be read", steno(*ls, f"--certs-dir={empty}", STENO_INSECURE="true").stderr)
        for ran in (steno(*ls, f"--certs-dir={empty}", "--insecure"),
                    steno(*ls, STENO_CERTS_DIR=empty, STENO_INSECURE="true")):
            self.assertIn("give --certs-dir=DIR, or --insecure", ran.stderr)


if __name__ == "__main__":
    unittest.main()
