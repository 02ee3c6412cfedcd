#!/usr/bin/python3
"""Runs the relocatable archive in a root that has nothing but a static BusyBox.

    tests/deploy/archive.py [ARCHIVE]

Needs root and busybox-static. The default is the archive that tools/package has made in build/.
"""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
HOME = "opt/any where"
# The root has its own loopback, and its processes end with the command.
ENTER = """
  ip link set lo up
  mount -t proc proc "$0/proc"
  for device in null urandom; do mount --bind /dev/$device "$0/dev/$device"; done
  exec chroot --userspec=10001:10001 "$0" /bin/env -i PATH=/bin HOME=/tmp sh -ec "cd /tmp; $1"
"""
NODE = """
  store=$(mktemp -d)
  steno start-single-node --insecure --store=$store/data --log-file=$store/log &
  until steno sql -c 'SELECT 1' >/dev/null 2>&1; do kill -0 $!; sleep 0.1; done
"""


class Archive(unittest.TestCase):
    archive: pathlib.Path

    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(tempfile.mkdtemp(prefix="steno-archive."))
        cls.addClassCleanup(shutil.rmtree, cls.root)
        cls.root.chmod(0o755)
        for directory in ("bin", "dev", "etc", "proc", "tmp", HOME):
            (cls.root / directory).mkdir(parents=True)
        (cls.root / "tmp").chmod(0o1777)
        for device in ("null", "urandom"):
            (cls.root / "dev" / device).touch()
        (cls.root / "etc/hosts").write_text("127.0.0.1 localhost database.test\n")
        shutil.copy("/bin/busybox", cls.root / "bin")
        subprocess.run(["chroot", cls.root, "/bin/busybox", "--install", "-s", "/bin"], check=True)
        cls.home = cls.root / HOME
        subprocess.run(["tar", "-xf", cls.archive, "-C", cls.home, "--strip-components=1"], check=True)
        (cls.root / "bin/steno").symlink_to(f"/{HOME}/bin/steno")

    def shell(self, script):
        """Runs the script in the root as an ordinary user, and returns its output."""
        done = subprocess.run(["unshare", "--mount", "--net", "--pid", "--kill-child",
                               "sh", "-ec", ENTER, self.root, script],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=180)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)
        return done.stdout.strip()

    def provide(self, path, content):
        """Gives the root a file for the duration of one test."""
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
        self.addCleanup(file.unlink)

    def sql(self, query):
        return self.shell(f'{NODE} steno sql --host=database.test -t -A -c "{query}"')

    def test_the_root_has_no_libraries(self):
        self.assertEqual("fails", self.shell(f"'/{HOME}/libexec/steno' version || echo fails"))

    def test_demo_starts_its_nodes(self):
        self.assertIn("42", self.shell("steno demo -c 'SELECT 40 + 2 AS answer'"))

    def test_process_is_called_steno(self):
        self.assertEqual("steno", self.shell(f"{NODE} cat /proc/$!/comm"))

    def test_collations_and_bundled_time_zones(self):
        self.assertEqual("t|2020-07-01 21:00:00", self.sql(
            """SELECT 'a' < 'B' COLLATE \\"de-x-icu\\",
                      timestamptz '2020-07-01 12:00Z' AT TIME ZONE 'Asia/Tokyo'"""))

    def test_time_zones_of_the_host_come_first(self):
        self.provide("usr/share/zoneinfo/Europe/London",
                     (self.home / "share/zoneinfo/Asia/Tokyo").read_bytes())
        self.assertEqual("2020-07-01 21:00:00",
                         self.sql("SELECT timestamptz '2020-07-01 12:00Z' AT TIME ZONE 'Europe/London'"))

    def test_old_time_zone_names_without_files(self):
        self.provide("usr/share/zoneinfo/Europe/London",
                     (self.home / "share/zoneinfo/Asia/Tokyo").read_bytes())
        self.provide("usr/share/zoneinfo/tzdata.zi", b"L Europe/London Europe/Belfast\n")
        self.assertEqual("2020-07-01 21:00:00",
                         self.sql("SELECT timestamptz '2020-07-01 12:00Z' AT TIME ZONE 'europe/belfast'"))

    def test_import_converts_a_character_set(self):
        self.provide("tmp/city.csv", "id,name\n1,東京\n".encode("shift_jis"))
        self.assertEqual("東京", self.shell(f"""{NODE}
          steno import --encoding=SHIFT_JIS city.csv >&2
          steno sql -t -A -c 'SELECT name FROM city'"""))

    def test_node_converts_a_character_set(self):
        self.assertEqual("\\xe9", self.sql("SELECT convert_to(chr(233), 'LATIN1')"))

    def test_environment_of_child_processes(self):
        """The CA certificates are found at Red Hat's path, and no variable leads to our libraries."""
        self.provide("etc/pki/tls/certs/ca-bundle.crt", b"")
        environment = self.shell(f"{NODE} steno lock job -- env")
        self.assertIn("AWS_CA_BUNDLE=/etc/pki/tls/certs/ca-bundle.crt", environment)
        self.assertNotIn(f"{HOME}/lib", environment)

    def test_tls(self):
        self.assertEqual("1", self.shell("""
          cd $(mktemp -d)
          (steno cert create-ca; steno cert create-client root; steno cert create-node localhost) >&2
          steno start-single-node --certs-dir=certs --store=data --log-file=log >&2 &
          until steno sql --certs-dir=certs --host=localhost -t -A -c 'SELECT 1'; do
            kill -0 $!; sleep 0.1
          done"""))

    def test_licences(self):
        licences = self.home / "share/licenses"
        sources = (licences / "SOURCES").read_text()
        for package in ("libc6", "libssl3", "libicu72", "libboost1.81-dev", "tzdata"):
            self.assertIn(f"\n{package} ", sources)
            self.assertGreater((licences / package).stat().st_size, 0)

    def test_links_stay_inside(self):
        for path in self.home.rglob("*"):
            self.assertTrue(path.exists() and path.resolve().is_relative_to(self.home.resolve()), path)


def main():
    built = ROOT.glob(f"build/steno-*-{os.uname().machine}.tar.gz")
    archives = [pathlib.Path(name) for name in sys.argv[1:]] or list(built)
    if len(archives) != 1 or os.geteuid() != 0:
        raise SystemExit(__doc__)
    Archive.archive = archives[0]
    unittest.main(argv=sys.argv[:1])


if __name__ == "__main__":
    main()
