"""Scheduled backups while their nodes fail, their flags change, and old ones are deleted."""

import os
import pathlib
import random
import subprocess
import tempfile
import unittest

from harness import cluster as c
from scheduled_backups import LOCATION, Fixture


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


class ChangeTest(Fixture):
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


if __name__ == "__main__":
    unittest.main()
