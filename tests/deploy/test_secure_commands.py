"""The commands of the chart's Jobs, with the certificates that a Kubernetes cluster has."""

import shutil
import subprocess
import unittest

from harness import cluster as c
from harness.secure_cluster import SecureNode


def steno(*words):
    done = subprocess.run([c.binary(), *words], capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr
    return done.stdout


class SecureCommands(unittest.TestCase):
    def test_cert_managers_names_and_an_advertised_name_outside_the_certificate(self):
        with c.Cluster(nodes=1) as cluster:
            node = cluster.nodes[0]
            node.__class__ = SecureNode
            node.certs = cluster.directory / "certs"
            # The node advertises 127.0.0.1.
            for words in ["create-ca"], ["create-node", "localhost"], ["create-client", "root"]:
                steno("cert", *words, f"--certs-dir={node.certs}")
            node.start()
            secret = cluster.directory / "secret"
            secret.mkdir()
            for name in "ca.crt", "client.root.crt", "client.root.key":
                shutil.copy(node.certs / name, secret / name.replace("client.root", "tls"))
            flags = [f"--certs-dir={secret}", f"--host=localhost:{node.rpc_port}"]
            steno("init", *flags)
            cluster.wait_serving(node)
            sql = [flags[0], f"--host=localhost:{node.sql_port}"]
            steno("sql", *sql, "-c", "CREATE TABLE t AS SELECT 4711 AS id")
            for address in flags, sql:
                self.assertIn("writes format", steno("cluster", "finalize", *address))
            steno("backup", *flags, f"--to={cluster.directory}/backups")
            steno("restore", *flags, f"--from={cluster.directory}/backups", "--table=t", "--as=u")
            self.assertEqual("4711", node.sql("TABLE u"))


if __name__ == "__main__":
    unittest.main()
