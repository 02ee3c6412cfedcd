"""Backups that the cluster takes by itself. A steno.gc_ttl of two seconds makes one due each second."""

import os
import pathlib
import random
import subprocess
import tempfile
import threading
import unittest

import cluster as c
import test_backup
import test_backup_store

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


class FailoverTest(Fixture):
    def test_runs_survive_their_holders(self):
        flags = (f"--backup-to={LOCATION}", "--memory=256")
        self.store.lost = True
        self.start(3, *flags)
        self.fill(megabytes=5)
        c.wait_until(self.cluster.whole, 60, "three replicas")

        # A full backup of several files is resumed.
        self.store.stall("/data-000002")
        self.store.lost = False
        holder = self.stalled_holder()
        (unfinished,) = [name for name in self.store.objects if name.endswith("/UNFINISHED")]
        holder.kill()
        self.store.released.set()
        self.assertIn("going on with the backup", self.wait_for(
            "SELECT message FROM steno.backup_runs WHERE kind = 'full' AND state = 'finished'"))
        self.assertIn(unfinished.replace("UNFINISHED", "MANIFEST"), self.store.objects)
        self.assertEqual(str(holder.number()), self.gateway.sql(
            "SELECT node FROM steno.backup_runs WHERE state = 'interrupted'"))
        first = len(self.marks)
        holder.start(*flags)
        self.cluster.wait_serving(holder)

        # The holder of an incremental one is paused, and wakes after others have gone on.
        self.store.stall("/data-")
        holder = self.stalled_holder()
        holder.pause()
        self.wait_until_restorable()
        self.store.released.set()
        holder.resume()
        self.wait(lambda: "another node has taken over the run" in holder.log_text(), "it gives up")
        last = self.wait_until_restorable()
        self.assertEqual(1, self.steno("backup", "ls", LOCATION).count("full"))
        self.assertIn("are whole", self.steno("backup", "verify", LOCATION))
        self.assert_restores(random.sample(range(first, last + 1), 4))

    def test_a_backup_command_goes_on_through_another_node(self):
        self.start(3)
        self.fill(megabytes=20)
        self.gateway.sql("ALTER SYSTEM RESET steno.gc_ttl")
        c.wait_until(self.cluster.whole, 60, "three replicas")
        self.store.stall("/data-000001")
        with subprocess.Popen(
                [c.binary(), "backup", "--insecure", f"--host={self.gateway.rpc}", f"--to={LOCATION}",
                 "--workers=1"], env={**os.environ, **self.environment}, text=True,
                stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as backup:
            self.assertTrue(self.store.stalled.wait(60))
            self.gateway.kill()
            self.store.released.set()
            remarks = backup.communicate(timeout=120)[1]
        self.assertEqual(0, backup.returncode, remarks)
        self.assertIn("going on through", remarks)
        self.assertIn("1 backups are whole", self.steno("backup", "verify", LOCATION))


class LocationTest(Fixture):
    def test_the_chain_outlasts_a_lost_location(self):
        self.start(1, f"--backup-to={LOCATION}")
        first = self.wait_until_restorable()
        self.store.lost = True
        self.assertIn("the bucket is gone",
                      self.wait_for("SELECT error FROM steno.backup_status WHERE overdue"))
        self.assertGreater(self.gateway.metric("steno_backup_overdue_seconds"), 0)
        self.assertEqual(1, self.gateway.metric("steno_backup_failing"))
        self.assertIn("Scheduled backups have fallen behind", self.gateway.sql("TABLE steno.problems"))
        during = len(self.marks)
        self.store.lost = False
        self.wait_until_restorable()
        self.assertEqual("f|", self.gateway.sql("SELECT overdue, error FROM steno.backup_status"))
        self.assertEqual(1, self.steno("backup", "ls", LOCATION).count("full"))
        self.assert_restores([first + 1, (first + during) // 2, during])
        self.wait(lambda: self.gateway.metric("steno_gc_collected_versions_total") > 0, "the hold moves on")

    def test_a_restored_cluster_leaves_the_location_alone(self):
        self.start(1, f"--backup-to={LOCATION}")
        written = self.wait_until_restorable()
        self.gateway.kill()
        before = dict(self.store.objects)
        node = self.new_cluster(1, f"--backup-to={LOCATION}", "--backup-keep=1s").nodes[0]
        self.steno("restore", f"--from={LOCATION}", f"--at={self.marks[written - 1]}", node=node)
        self.assertEqual(str(written), node.sql("TABLE counter"))
        c.wait_until(lambda: "backups of another cluster" in node.sql("TABLE steno.backup_status"), 60,
                     "the error")
        self.assertEqual("|0", node.sql(
            "SELECT restorable_to, (SELECT count(*) FROM steno.backup_runs WHERE state = 'finished') "
            "FROM steno.backup_status"))
        self.assertEqual(before, self.store.objects)

    def test_a_restored_cluster_backs_up_to_a_new_location(self):
        self.start(1, f"--backup-to={LOCATION}")
        written = self.wait_until_restorable()
        self.gateway.kill()
        self.gateway = self.new_cluster(1, "--backup-to=s3://bucket/new").nodes[0]
        c.wait_until(lambda: self.gateway.metric("steno_backup_restorable_timestamp_seconds"), 60,
                     "a backup of the empty cluster")
        self.steno("restore", f"--from={LOCATION}", f"--at={self.marks[written - 1]}")
        self.wait_until_restorable()
        self.assert_restores([self.wait_until_restorable()], "s3://bucket/new")

    def test_old_backups_are_deleted_and_recent_times_stay(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "key").write_text("ab" * 32)
        self.environment["STENO_ENCRYPTION_KEY_FILE"] = str(directory / "key")
        location = directory / "backups"
        self.start(1, f"--backup-to={location}", "--backup-keep=4s", f"--backup-key-file={directory / 'key'}")
        first = self.wait_until_restorable()
        oldest = min(location.iterdir())
        self.assertTrue((oldest / "MANIFEST").read_bytes().startswith(b"steno backup encrypted"))
        self.wait(lambda: not oldest.exists(), "the first backup is deleted")
        last = self.wait_until_restorable()
        self.gateway.stop()
        self.gateway.start()
        self.cluster.wait_serving(self.gateway)
        listed = self.steno("backup", "ls", str(location)).splitlines()
        since = next(line for line in listed if line.endswith("full")).split("  ")[0]
        self.assert_restores([n for n in range(first, last + 1) if self.marks[n - 1] > since][::4], location)
        self.gateway.sql("CREATE ROLE app")
        self.assertEqual("0", self.gateway.sql("SET ROLE app; SELECT count(*) FROM steno.backup_runs"))

    def test_a_node_with_other_flags_stands_aside_until_it_is_the_last(self):
        self.start(3)
        old, new = self.cluster.directory / "old", self.cluster.directory / "new"
        c.wait_until(self.cluster.whole, 60, "three replicas")
        first, second = self.cluster.nodes[1:]
        for node, location in ((first, old), (second, new)):
            node.stop()
            node.start(f"--backup-to={location}")
            self.cluster.wait_serving(node)
            self.wait_until_restorable()
        self.wait_for(f"SELECT 1 FROM steno.backup_status WHERE location = '{new}' "
                      f"AND error LIKE '%other nodes run with --backup-to={old}'")
        self.assertFalse(new.exists())
        first.kill()
        self.wait(lambda: any(new.glob("*/MANIFEST")), "the remaining node takes over")

    def test_wrong_flags_keep_a_node_from_starting(self):
        node = self.enterContext(c.Cluster(nodes=1)).nodes[0]
        for flags, reason in [(["--backup-keep=30d"], "need --backup-to"),
                              (["--backup-to=gs://b"], "or to s3://"),
                              (["--backup-to=b", "--backup-keep=30"], "needs a unit"),
                              (["--backup-to=b", f"--backup-key-file={node.store}"], str(node.store))]:
            ran = subprocess.run(node.command(*flags), capture_output=True, text=True, timeout=60)
            self.assertEqual(2, ran.returncode, ran.stderr)
            self.assertIn(reason, ran.stderr)


if __name__ == "__main__":
    unittest.main()
