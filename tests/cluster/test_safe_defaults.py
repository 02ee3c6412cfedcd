"""Without any option, a node and the shell keep rows, keys and passwords from others."""

import os
import unittest

from harness import cluster as c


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
