"""A cluster that takes its own backups, and a store on loopback that fails or stalls on request.

A steno.gc_ttl of two seconds makes a backup due each second.
"""

import os
import subprocess
import threading
import unittest

import test_backup
import test_backup_store
from harness import cluster as c

LOCATION = "s3://bucket/b"


class Handler(test_backup_store.Handler):
    def answer(self):
        store = self.server
        if self.command == "PUT" and store.stalls_at and store.stalls_at in self.path:
            store.stalls_at = ""
            store.stalled.set()
            store.released.wait(120)
        if store.lost:
            self.close_connection = True
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            return 403, b"<Error><Message>the bucket is gone</Message></Error>"
        return super().answer()


class Store(test_backup_store.Store):
    def __init__(self):
        super().__init__()
        self.RequestHandlerClass = Handler
        self.page_keys = 1000
        self.lost = False
        self.stalls_at = ""  # the next PUT of such a name waits for `released`
        self.stalled, self.released = threading.Event(), threading.Event()

    def handle_error(self, *_):
        """A killed node resets its connections."""

    def stall(self, name):
        self.stalled, self.released = threading.Event(), threading.Event()
        self.stalls_at = name


class Fixture(unittest.TestCase):
    def setUp(self):
        self.store = self.enterContext(Store())
        threading.Thread(target=self.store.serve_forever, daemon=True).start()
        self.addCleanup(self.store.shutdown)
        self.addCleanup(lambda: self.store.released.set())
        self.environment = {
            "AWS_ENDPOINT_URL_S3": f"http://127.0.0.1:{self.store.server_port}", "no_proxy": "127.0.0.1",
            "AWS_ACCESS_KEY_ID": "temporary", "AWS_SECRET_ACCESS_KEY": "secret",
            "AWS_SESSION_TOKEN": "token0"}
        self.marks = []  # a time after each write of the counter
        self.copies = 0

    def new_cluster(self, nodes, *flags):
        cluster = self.enterContext(c.Cluster(nodes))
        for node in cluster.nodes:
            node.environment = dict(self.environment)
        cluster.start(*flags)
        return cluster

    def start(self, nodes, *flags):
        self.cluster = self.new_cluster(nodes, *flags)
        self.gateway = self.cluster.nodes[0]
        self.gateway.sql("ALTER SYSTEM SET steno.gc_ttl = '2s'")
        self.gateway.sql("CREATE TABLE counter (n int); INSERT INTO counter VALUES (0)")

    def steno(self, *arguments, node=None):
        host = ["--insecure", f"--host={(node or self.gateway).rpc}"] if arguments[0] == "restore" else []
        ran = subprocess.run([c.binary(), *arguments, *host], env={**os.environ, **self.environment},
                             capture_output=True, text=True, timeout=120)
        self.assertEqual(0, ran.returncode, ran.stderr)
        return ran.stdout + ran.stderr

    def fill(self, megabytes):
        self.gateway.sql("CREATE TABLE filler AS SELECT n, repeat('x', 1000) "
                         f"FROM generate_series(1, {megabytes}000) n")

    def write(self):
        self.gateway.sql(f"UPDATE counter SET n = {len(self.marks) + 1}")
        self.marks.append(test_backup.now())

    def wait(self, condition, what):
        """Writes meanwhile, so that there is always something to back up and to collect."""
        return c.wait_until(lambda: self.write() or condition(), 90, what, 0.2)

    def wait_for(self, query, node=None):
        return self.wait(lambda: (node or self.gateway).sql(query), query)

    def wait_until_restorable(self):
        """Returns the number of the last write that can be restored."""
        self.wait_for("SELECT 1 FROM steno.backup_status WHERE restorable_to IS NOT NULL")
        self.write()
        written = len(self.marks)
        self.wait_for(f"SELECT 1 FROM steno.backup_status WHERE restorable_to > '{self.marks[-1]}'")
        return written

    def assert_restores(self, numbers, location=LOCATION):
        for number in numbers:
            self.copies += 1
            self.steno("restore", f"--from={location}", f"--at={self.marks[number - 1]}", "--table=counter",
                       f"--as=copy{self.copies}")
            self.assertEqual(str(number), self.gateway.sql(f"TABLE copy{self.copies}"))

    def stalled_holder(self):
        """Returns the node whose run waits for the store, and moves the gateway off it."""
        self.wait(self.store.stalled.is_set, "a run reaches the store")
        holder = self.cluster.node(int(self.wait_for(
            "SELECT node FROM steno.backup_runs WHERE state = 'running' "
            "AND started < now() - interval '2 s'")))
        self.gateway = next(node for node in self.cluster.alive() if node is not holder)
        return holder
