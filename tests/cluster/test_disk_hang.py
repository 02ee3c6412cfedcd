"""A disk that hangs, without an error: the node ends itself, and others serve meanwhile."""

import os
import shutil
import subprocess
import unittest

from harness import cluster as c
from harness.prerequisites import requires

# 20 s of hanging (server/disk_watch.h), and some to spare.
END_TIMEOUT_S = 60
EXIT_DISK_FAILED = 4
# fdatasync waits, or is slow, for as long as there is a file.
SOURCE = """
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>
int fdatasync(int fd) {
  static int (*real)(int);
  if (!real) real = (int (*)(int))dlsym((void *)-1l, "fdatasync");
  while (access(getenv("HANG_WHILE"), F_OK) == 0) usleep(10000);
  if (access(getenv("SLOW_WHILE"), F_OK) == 0) usleep(250000);
  return real(fd);
}
"""
COMPILER = shutil.which("cc") or shutil.which("clang-19")


@requires(COMPILER, "a C compiler")
class DiskHangTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = cluster = self.enterContext(c.Cluster(nodes=3))
        library = cluster.directory / "hang.so"
        subprocess.run([COMPILER, "-shared", "-fPIC", "-o", library, "-xc", "-", "-ldl"],
                       input=SOURCE, text=True, check=True)
        for node in cluster.nodes:
            node.environment = {"LD_PRELOAD": str(library),
                                "SLOW_WHILE": str(cluster.directory / f"slow.{node.name}"),
                                "HANG_WHILE": str(cluster.directory / f"hang.{node.name}")}
        cluster.start()
        cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, v INT)")
        c.wait_until(lambda: len(cluster.replicas()) == 3, 20, "three replicas")

    def test_a_slow_disk_is_named_and_loses_its_leases(self) -> None:
        number = c.wait_until(self.cluster.leader, 20, "one node leads")
        slow = self.cluster.node(number)
        (self.cluster.directory / f"slow.{slow.name}").touch()

        def has_shed() -> bool:
            return slow.metric("steno_store_disk_slow") == 1 and slow.metric("steno_ranges_led") == 0

        c.wait_until(has_shed, 120, "it sheds its leases", interval_s=1)
        status = subprocess.run([c.binary(), "node", "status", "--insecure", f"--host={slow.rpc}"],
                                capture_output=True, text=True, check=False)
        self.assertIn(f"node {number} has a slow disk", status.stdout)
        self.assertRegex(slow.sql("TABLE steno.problems"), f"Node {number} .* has a slow disk")

    def test_the_node_ends_and_others_serve(self):
        cluster = self.cluster
        number = c.wait_until(cluster.leader, 20, "one node leads")
        hung = cluster.node(number)
        others = [node for node in cluster.nodes if node is not hung]
        (cluster.directory / f"hang.{hung.name}").touch()
        self.assertEqual(EXIT_DISK_FAILED, hung.wait(END_TIMEOUT_S))
        self.assertIn("the disk hangs", hung.log_text())
        c.wait_until(others[0].serves, 30, "service without it")
        others[0].sql("INSERT INTO t VALUES (1, 10)")
        os.unlink(cluster.directory / f"hang.{hung.name}")
        hung.start()
        cluster.wait_serving(hung)
        self.assertEqual("10", hung.sql("SELECT v FROM t"))


if __name__ == "__main__":
    unittest.main()
