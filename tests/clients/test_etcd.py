"""Clients of etcd, unchanged: Debian's etcdctl and python3-etcd3. They see the keys of SQL."""

import http.client
import os
import ssl
import subprocess
import threading
import time
import unittest

import etcd3
import grpc

import clients
from harness import cluster as c
from harness import secure_cluster as secure

assert clients


class EtcdTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.port, = c.free_ports(1)
        cls.cluster = c.Cluster(nodes=1)
        cls.addClassCleanup(cls.cluster.__exit__, None)
        cls.node = cls.cluster.nodes[0]
        cls.node.environment["STENO_ETCD"] = f"127.0.0.1:{cls.port}"
        cls.cluster.start()

    def tearDown(self):
        self.ctl("del", "", "--prefix")

    def popen(self, *args: str, **options) -> subprocess.Popen:
        return subprocess.Popen(
            ["etcdctl", "--endpoints", f"127.0.0.1:{self.port}", *args], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            env={**os.environ, "ETCDCTL_API": "3"}, **options)

    def ctl(self, *args: str, text: str = "", code: int = 0) -> str:
        process = self.popen(*args, stdin=subprocess.PIPE)
        said, _ = process.communicate(text, timeout=30)
        self.assertEqual(code, process.returncode, said)
        return said.strip()

    def test_keys(self):
        self.assertEqual("OK", self.ctl("put", "a/1", "one"))
        self.ctl("put", "a/2", "two")
        self.ctl("put", "b", "three")
        self.assertEqual("a/1\none", self.ctl("get", "a/1"))
        self.assertEqual("a/1\none\na/2\ntwo", self.ctl("get", "--prefix", "a/"))
        self.assertEqual("a/2\ntwo", self.ctl("get", "--prefix", "a/", "--limit=1",
                                              "--order=DESCEND", "--sort-by=KEY"))
        self.assertEqual("OK\na/1\none", self.ctl("put", "a/1", "1", "--prev-kv"))
        self.assertEqual("2", self.ctl("del", "--prefix", "a/"))
        self.assertEqual("", self.ctl("get", "a/1"))
        self.assertEqual("three", self.node.sql(
            "SELECT encode(value, 'escape') FROM steno.kv WHERE key = 'b'"))
        self.node.sql("UPDATE steno.kv SET value = 'by SQL' WHERE key = 'b'")
        self.assertEqual("b\nby SQL", self.ctl("get", "b"))

    def test_older_revisions(self):
        self.ctl("put", "a", "old")
        revision = int(self.node.sql("SELECT steno.revision()"))
        self.ctl("put", "a", "new")
        self.ctl("put", "b", "new")
        self.assertEqual("a\nold", self.ctl("get", "--prefix", "", f"--rev={revision}"))
        self.ctl("compact", str(revision + 1))
        self.assertIn("required revision has been compacted",
                      self.ctl("get", "a", f"--rev={revision}", code=1))
        self.assertIn("required revision is a future revision",
                      self.ctl("get", "a", f"--rev={revision + 100}", code=1))

    def test_transactions(self):
        self.ctl("put", "a", "1")
        swap = 'value("a") = "1"\n\nput a 2\nget a\n\nget a\n\n'
        self.assertEqual("SUCCESS\n\nOK\n\na\n2", self.ctl("txn", text=swap))
        self.assertEqual("FAILURE\n\na\n2", self.ctl("txn", text=swap))
        twice = 'version("x") = "0"\n\nput a 2\nput a 3\n\n\n'
        self.assertIn("duplicate key given in txn request", self.ctl("txn", text=twice, code=1))

    def test_watch(self):
        start = int(self.node.sql("SELECT steno.revision()"))
        self.ctl("put", "w/a", "1")
        watch = self.popen("watch", "--prefix", "w/", f"--rev={start + 1}")
        self.addCleanup(watch.stdout.close)
        self.addCleanup(watch.wait)
        self.addCleanup(watch.kill)
        read = [watch.stdout.readline().strip() for _ in range(3)]
        self.ctl("del", "w/a")
        self.ctl("put", "v", "1")
        self.node.sql("INSERT INTO steno.kv (key, value) VALUES ('w/b', '2')")
        read += [watch.stdout.readline().strip() for _ in range(6)]
        self.assertEqual(["PUT", "w/a", "1", "DELETE", "w/a", "", "PUT", "w/b", "2"], read)

    def test_leases(self):
        lease = self.ctl("lease", "grant", "2").split()[1]
        self.ctl("put", "a", "1", f"--lease={lease}")
        self.assertIn("attached keys([a])", self.ctl("lease", "timetolive", lease, "--keys"))
        self.assertIn("keepalived", self.ctl("lease", "keep-alive", lease, "--once"))
        c.wait_until(lambda: self.ctl("get", "a") == "", 20, "the end of the lease")
        self.assertIn("already expired", self.ctl("lease", "timetolive", lease))
        self.assertIn("requested lease not found",
                      self.ctl("put", "a", "1", f"--lease={lease}", code=1))

    def test_locks_of_all_kinds_exclude_each_other(self):
        with c.Client(self.node) as client:
            client.run("SELECT steno.lock('job')")
            holder = self.popen("lock", "job", "echo", "held")
            self.addCleanup(holder.stdout.close)
            time.sleep(1)
            self.assertIsNone(holder.poll())
            client.run("SELECT steno.unlock('job')")
            self.assertEqual("held\n", holder.communicate(timeout=30)[0])

    def test_locks_without_a_lease_exclude_each_other(self):
        with grpc.insecure_channel(f"127.0.0.1:{self.port}") as channel:
            lock = channel.unary_unary("/v3lockpb.Lock/Lock")
            name = b"\x0a\x03job"
            lock(name, timeout=10)
            with self.assertRaises(grpc.RpcError) as raised:
                lock(name, timeout=1)
            self.assertEqual(grpc.StatusCode.DEADLINE_EXCEEDED, raised.exception.code())

    def test_the_cluster(self):
        self.assertIn("is healthy", self.ctl("endpoint", "health"))
        self.assertIn("3.5.21", self.ctl("endpoint", "status"))
        self.assertIn("n1", self.ctl("member", "list"))

    def test_python_library(self):
        client = etcd3.client(port=self.port, timeout=10)
        self.addCleanup(client.close)
        client.put("key", "one")
        self.assertEqual(b"one", client.get("key")[0])
        self.assertTrue(client.replace("key", "one", "two"))
        self.assertFalse(client.replace("key", "one", "three"))
        events, cancel = client.watch("key")
        threading.Timer(0.2, lambda: client.put("key", "three")).start()
        self.assertEqual(b"three", next(iter(events)).value)
        cancel()
        with client.lock("job", ttl=5) as lock:
            self.assertTrue(lock.is_acquired())
        self.assertFalse(lock.is_acquired())


class CertificatesTest(unittest.TestCase):
    def test_only_root_is_let_in(self):
        port, = c.free_ports(1)
        cluster = self.enterContext(c.Cluster(nodes=1))
        certs = secure.make_certificates(cluster.directory / "certs")
        node = cluster.nodes[0]
        node.__class__ = secure.SecureNode
        node.certs = certs
        node.environment["STENO_ETCD"] = f"127.0.0.1:{port}"
        node.start()
        init = secure.steno("init", f"--certs-dir={certs}", f"--host={node.rpc}")
        self.assertEqual(0, init.returncode, init.stderr)
        cluster.wait_serving(node)

        def read(user: str) -> bytes:
            names = ("ca.crt", f"client.{user}.key", f"client.{user}.crt")
            credentials = grpc.ssl_channel_credentials(*((certs / n).read_bytes() for n in names))
            with grpc.secure_channel(f"localhost:{port}", credentials) as channel:
                return channel.unary_unary("/etcdserverpb.KV/Range")(b"\x0a\x01a", timeout=30)

        self.assertTrue(read("root"))
        with self.assertRaises(grpc.RpcError) as raised:
            read("app")
        self.assertEqual(grpc.StatusCode.PERMISSION_DENIED, raised.exception.code())

        for user, status in ("root", 200), ("app", 403):
            context = ssl.create_default_context(cafile=certs / "ca.crt")
            context.load_cert_chain(certs / f"client.{user}.crt", certs / f"client.{user}.key")
            context.set_alpn_protocols(["http/1.1"])
            gateway = http.client.HTTPSConnection("localhost", port, timeout=30, context=context)
            self.addCleanup(gateway.close)
            gateway.request("POST", "/v3/kv/range", '{"key": "YQ=="}')
            self.assertEqual(status, gateway.getresponse().status)


if __name__ == "__main__":
    unittest.main()
