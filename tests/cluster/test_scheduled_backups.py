"""What scheduled backups do with a location that they cannot use."""

import subprocess
import unittest
import urllib.request

from harness import cluster as c
from scheduled_backups import LOCATION, Fixture

COLLECTED = "steno_gc_collected_versions_total"


class LocationTest(Fixture):
    def has_history(self, time):
        try:
            self.gateway.sql(f"BEGIN AS OF SYSTEM TIME '{time}'; TABLE counter; COMMIT")
            return True
        except c.SqlError as error:
            self.assertEqual("72000", error.state, error)
            return False

    def test_the_chain_outlasts_a_lost_location(self):
        self.start(1, f"--backup-to={LOCATION}")
        self.fill(megabytes=2)
        first = self.wait_until_restorable()
        self.store.lost = True
        self.gateway.sql("UPDATE filler SET n = -n")  # enough garbage to be collected
        self.assertIn("the bucket is gone",
                      self.wait_for("SELECT error FROM steno.backup_status WHERE overdue"))
        self.assertGreater(self.gateway.metric("steno_backup_overdue_seconds"), 0)
        self.assertEqual(1, self.gateway.metric("steno_backup_failing"))
        self.assertIn("Scheduled backups have fallen behind", self.gateway.sql("TABLE steno.problems"))
        address = f"http://127.0.0.1:{self.gateway.http_port}"
        browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())
        browser.open(urllib.request.Request(f"{address}/login", b"user=root", {"Origin": address})).close()
        with browser.open(f"{address}/operations") as page:
            operations = page.read().decode()
        self.assertRegex(operations, "(?s)Newest restorable time.*the bucket is gone.*failed")
        self.assertRegex(operations, "(?s)Cluster settings.*cron.launch_active_jobs.*steno.gc_ttl")
        self.assertNotIn("steno.calling_role", operations)
        self.assertLess(self.gateway.metric(COLLECTED), 2000)
        self.assertTrue(self.has_history(self.marks[first]))
        during = len(self.marks)
        self.store.lost = False
        self.wait_until_restorable()
        self.assertEqual("f|", self.gateway.sql("SELECT overdue, error FROM steno.backup_status"))
        self.assertEqual(1, self.steno("backup", "ls", LOCATION).count("full"))
        self.assert_restores([first + 1, (first + during) // 2, during])
        self.wait(lambda: not self.has_history(self.marks[first]), "the hold moves on")

    def test_a_gap_in_the_chain_is_reported_and_ends_it(self):
        self.start(1, f"--backup-to={LOCATION}")
        self.wait_until_restorable()

        def incrementals():
            return sorted(name.removesuffix("BASE") for name in list(self.store.objects)
                          if name.endswith("/BASE"))

        self.wait(lambda: len(incrementals()) >= 3, "a chain")
        lost = incrementals()[-3]
        for name in list(self.store.objects):
            if name.startswith(lost):
                del self.store.objects[name]
        self.assertIn("cannot be restored",
                      self.wait_for("SELECT error FROM steno.backup_status WHERE error IS NOT NULL"))
        self.wait(lambda: "backup" in self.gateway.sql("TABLE steno.problems"), "the problem")
        self.assert_restores([self.wait_until_restorable()])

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
