"""A flag on the command line overrides its environment variable, in every subcommand."""

import os
import pathlib
import subprocess
import tempfile
import unittest

import cluster as c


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


if __name__ == "__main__":
    unittest.main()
