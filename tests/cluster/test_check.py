"""steno check finds what release 0.2 has damaged (tests/stores/damage.sql), and REINDEX repairs it."""

import concurrent.futures
import subprocess
import tarfile
import threading
import unittest

from harness import cluster as c

FINDINGS = """\
public.stale|stale_lower_idx|index entry without a matching row|1|(lower(s))=(other)
public.stale|stale_lower_idx|row without an index entry|1|(lower(s))=(s1)
public.stale|stale_v_idx|index entry without a matching row|14|(v)=(5100)
public.stale|stale_v_idx|row without an index entry|13|(v)=(1)
public.twice|twice_v_key|index entry without a matching row|1|(v)=(11)
public.twice|twice_v_key|duplicate unique key|1|(v)=(10)"""


class CheckTest(unittest.TestCase):
    def open_store(self, name: str) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = cluster.nodes[0]
        with tarfile.open(c.ROOT / "tests/stores" / name) as archive:
            archive.extractall(self.node.store)
        self.node.start()
        cluster.wait_serving(self.node)

    def check(self, *flags: str) -> subprocess.CompletedProcess:
        return subprocess.run([c.binary(), "check", "--url", self.node.url, *flags],
                              capture_output=True, text=True, timeout=120, check=False)

    def findings(self) -> str:
        return "\n".join(line.rpartition("|")[0] for line in self.node.sql("CHECK DATABASE").splitlines())

    def test_damage_is_found_and_repaired(self) -> None:
        self.open_store("damaged.tar.xz")
        self.assertEqual(FINDINGS, self.findings())
        ran = self.check()
        self.assertEqual(1, ran.returncode, ran.stderr)
        self.assertIn("repair: REINDEX INDEX public.stale_v_idx\n", ran.stdout)
        self.assertIn("database shop, table public.child, child_p_fkey: foreign key without a "
                      "referenced row\n  found:  1, for example (p)=(0)\n", ran.stdout)
        self.assertIn("[1/3] public.sound: 40 rows and index entries read\n", ran.stderr)
        self.assertEqual(0, self.check("--table=sound").returncode)
        self.assertEqual(2, self.check("--table=missing").returncode)

        self.node.sql("BEGIN; REINDEX TABLE stale; ROLLBACK")
        self.assertEqual(FINDINGS, self.findings())
        self.node.sql("REINDEX INDEX stale_v_idx")
        self.assertNotIn("stale_v_idx", self.findings())
        self.assertEqual("1", self.node.sql("SELECT id FROM stale WHERE v = 1"))
        with self.assertRaisesRegex(c.SqlError, r"23505(.|\n)*Key \(v\)=\(10\) is duplicated"):
            self.node.sql("REINDEX TABLE twice")
        self.node.sql("DELETE FROM twice WHERE id = 2")
        self.node.sql("REINDEX DATABASE")
        ran = self.check("--database=defaultdb", "--quiet")
        self.assertEqual((0, "No damage found.\n", ""), (ran.returncode, ran.stdout, ran.stderr))

    def test_templates_are_checked(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        self.node = cluster.nodes[0]
        self.node.sql("CREATE DATABASE model IS_TEMPLATE true")
        self.node.sql("CREATE DATABASE sealed IS_TEMPLATE true ALLOW_CONNECTIONS false")
        ran = self.check()
        self.assertEqual(0, ran.returncode, ran.stderr)
        self.assertIn("checking database model", ran.stderr)

    def test_writers_go_on(self) -> None:
        self.open_store("damaged.tar.xz")
        done = threading.Event()
        with c.Client(self.node) as writer, concurrent.futures.ThreadPoolExecutor(1) as pool:
            def write() -> None:
                while not done.is_set():
                    self.assertEqual("", writer.run("UPDATE stale SET v = v + 1 WHERE id IN (50, 200, 1150)"))
            writing = pool.submit(write)
            try:
                self.node.sql("REINDEX TABLE CONCURRENTLY stale")
                self.assertEqual("", self.node.sql("CHECK TABLE stale"))
            finally:
                done.set()
            writing.result(30)

    def test_sound_stores_of_earlier_releases_pass(self) -> None:
        for name in "format1.tar.xz", "format5.tar.xz":
            with self.subTest(name):
                self.open_store(name)
                ran = self.check()
                self.assertEqual(0, ran.returncode, ran.stdout + ran.stderr)


if __name__ == "__main__":
    unittest.main()
