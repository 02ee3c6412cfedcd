"""npm's client for etcd: node/etcd3.test.js under node's own test runner."""

import os
import pathlib
import subprocess
import unittest

import clients
from harness import cluster as c
from harness.prerequisites import requires

assert clients

HERE = pathlib.Path(__file__).resolve().parent
# Where tools/setup installs it; Debian has none.
MODULES = HERE.parents[1] / "build/node/node_modules"


@requires((MODULES / "etcd3").exists(), "npm's etcd3")
class EtcdNodeTest(unittest.TestCase):
    def test_all(self):
        port, = c.free_ports(1)
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.nodes[0].environment["STENO_ETCD"] = f"127.0.0.1:{port}"
        cluster.start()
        environment = {**os.environ, "STENO_ETCD_HOST": f"127.0.0.1:{port}",
                       "NODE_PATH": str(MODULES)}
        result = subprocess.run(["node", "--test", "etcd3.test.js"], cwd=HERE / "node",
                                env=environment, capture_output=True, text=True, timeout=120)
        self.assertEqual(0, result.returncode, result.stdout + result.stderr)


if __name__ == "__main__":
    unittest.main()
