"""The commands of the chart's Jobs, with the certificates that a Kubernetes cluster has."""

import shutil
import subprocess
import time
import unittest

import manifests
from harness import cluster as c
from harness.secure_cluster import SecureCluster, SecureNode

AUTHORITY = """[ca]
default_ca = own
[own]
database = index
serial = serial
new_certs_dir = .
default_md = sha256
policy = named
x509_extensions = node
[named]
commonName = supplied
[node]
subjectAltName = URI:steno:node, DNS:localhost, IP:127.0.0.1
extendedKeyUsage = serverAuth, clientAuth
"""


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

    def test_an_expired_certificate_fails_health_but_leaves_the_pods_ready(self):
        with SecureCluster(nodes=1) as cluster:
            cluster.start()
            node = cluster.nodes[0]
            for name, text in ("authority", AUTHORITY), ("index", ""), ("serial", "01\n"):
                (cluster.certs / name).write_text(text)
            end = time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + 10))
            for words in ("req -new -key node.key -subj /CN=node -out request",
                          "ca -batch -notext -config authority -cert ca.crt -keyfile ca.key -in request "
                          f"-enddate {end} -out short"):
                subprocess.run(["openssl", *words.split()], cwd=cluster.certs, check=True,
                               capture_output=True)
            (cluster.certs / "short").replace(cluster.certs / "node.crt")
            c.wait_until(lambda: node.health() == 503, 60, "the node is unhealthy")
            pod = manifests.container(manifests.only(manifests.load(), "StatefulSet"))
            self.assertEqual(200, node.health(pod["readinessProbe"]["httpGet"]["path"]))


if __name__ == "__main__":
    unittest.main()
