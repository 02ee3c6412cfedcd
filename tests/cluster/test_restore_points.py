"""A restore has the commits up to its time, and continues all counters. Pruning ignores a wrong clock."""

import concurrent.futures
import datetime
import pathlib
import random
import tarfile
import tempfile
import time
import unittest

import clocks
from harness import cluster as c
from harness.stores import STORES
from test_backup import steno

LEVELS = ("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED")
BACKDATING_S = 0.05


def as_time(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).isoformat(" ")


class RestorePointTest(unittest.TestCase):
    def setUp(self):
        self.place = self.enterContext(tempfile.TemporaryDirectory())
        self.node = self.new_node()

    def new_node(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        return cluster.nodes[0]

    def back_up(self, *flags):
        steno(self.node, "backup", f"--to={self.place}", *flags)

    def restore(self, node, *flags):
        ran = steno(node, "restore", f"--from={self.place}", *flags)
        return ran.stdout + ran.stderr

    def write_slowly(self, client_number):
        """Returns the name of each commit, and the times around its COMMIT."""
        rng, commits = random.Random(client_number), []
        with c.Client(self.node) as client:
            for i in range(12):
                name = f"w{client_number}_{i}"
                client.run(f"BEGIN ISOLATION LEVEL {LEVELS[client_number % 3]}; TABLE unchanged")
                time.sleep(rng.choice((0, 0.3)))
                client.run(f"INSERT INTO keyless VALUES ('{name}');"
                           f"INSERT INTO numbered (name) VALUES ('{name}')")
                if client_number == 0:  # concurrent ones would conflict
                    client.run(f"CREATE ROLE {name}")
                time.sleep(rng.choice((0, 0.3)))
                sent = time.time()
                client.run("COMMIT")
                commits.append((name, sent, time.time()))
        return commits

    def test_a_restore_has_the_commits_up_to_its_time(self):
        self.node.sql("CREATE TABLE unchanged (id int PRIMARY KEY); CREATE TABLE keyless (name text);"
                      "CREATE TABLE numbered (id serial PRIMARY KEY, name text)")
        self.back_up()
        began = time.time()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            commits = sum(pool.map(self.write_slowly, range(3)), [])
        ended = time.time()
        self.back_up("--incremental")
        committed = set(self.node.sql("SELECT name FROM numbered").split())
        self.assertGreater(len(committed), len(commits) // 2)
        for at in (began + (ended - began) * share for share in (0.1, 0.4, 0.7)):
            copy = self.new_node()
            self.assertNotIn("was behind", self.restore(copy, f"--at={as_time(at)}"))
            names = set(copy.sql("SELECT name FROM numbered").split())
            self.assertLessEqual({name for name, _, done in commits if done < at} & committed, names)
            self.assertLessEqual(names, {name for name, sent, _ in commits if sent < at + BACKDATING_S})
            self.assertEqual(names, set(self.node.sql(
                f"SELECT name FROM numbered AS OF SYSTEM TIME '{as_time(at)}'").split()))
            copy.sql("INSERT INTO keyless SELECT NULL FROM generate_series(1, 100);"
                     "INSERT INTO numbered (name) SELECT NULL FROM generate_series(1, 100);"
                     + "".join(f"CREATE ROLE later{i};" for i in range(10)))
            self.assertEqual(names, set(copy.sql("TABLE keyless").split()))
            roles = copy.sql("SELECT rolname FROM pg_roles WHERE rolname ~ '^w'")
            self.assertEqual({name for name in names if name.startswith("w0")}, set(roles.split()))

    def test_a_sequence_that_is_behind_on_purpose_stays(self):
        self.node.sql("CREATE TABLE t (n serial); INSERT INTO t VALUES (1000)")
        self.back_up()
        copy = self.new_node()
        self.restore(copy)
        self.assertEqual("1", copy.sql("INSERT INTO t DEFAULT VALUES RETURNING n"))

    def test_each_restore_raises_the_counters_of_an_old_backup(self):
        """See counters8.sql."""
        with tarfile.open(STORES / "counters8.tar.xz") as archive:
            archive.extractall(self.place)
        at = "--at=" + pathlib.Path(self.place, "at").read_text()
        self.place += "/backup"

        def run(database, sql):
            with c.Client(self.node) as client:
                client.run(f"\\c {database} \\\\")
                return client.run(sql)

        self.assertIn("the sequence t_a_seq was behind", self.restore(self.node, at))
        self.assertEqual("4|4|7|8|4", run("shop", "INSERT INTO t DEFAULT VALUES RETURNING *"))
        run("shop", "INSERT INTO keyless SELECT generate_series(1, 5)")
        self.assertEqual("10", run("shop", "SELECT count(*) FROM keyless"))
        self.node.sql("".join(f"CREATE ROLE later{i};" for i in range(10)))
        self.assertEqual("11", self.node.sql("SELECT count(*) FROM pg_roles WHERE rolname ~ '^(app|later)'"))
        self.assertIn("was behind", self.restore(self.node, at, "--database=shop", "--as=copy"))
        self.assertEqual("4|4|7|8|4", run("copy", "INSERT INTO t DEFAULT VALUES RETURNING *"))
        self.assertIn("was behind", self.restore(self.node, at, "--table=shop.public.t", "--as=u"))
        self.assertEqual("4|4", run("shop", "INSERT INTO u DEFAULT VALUES RETURNING a, b"))


class WrongClockTest(unittest.TestCase):
    def test_backups_outlast_a_clock_that_is_a_year_ahead(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        set_clocks = clocks.control_clocks(cluster)
        set_clocks(0)
        place = cluster.directory / "backups"
        cluster.start(f"--backup-to={place}", "--backup-keep=30d")
        node = cluster.nodes[0]
        node.sql("ALTER SYSTEM SET steno.gc_ttl = '4s'")
        c.wait_until(lambda: node.sql("SELECT restorable_to FROM steno.backup_status"), 60, "a backup")
        steno(node, "backup", f"--to={place}")
        before = set(place.glob("*/MANIFEST"))
        set_clocks(365 * 86400)
        c.wait_until(lambda: node.sql(
            "SELECT 1 FROM steno.backup_runs WHERE kind = 'prune' AND state = 'finished' "
            f"AND started > '{as_time(time.time() + 86400)}'"), 90, "a prune under the wrong clock")
        steno(node, "backup", f"--to={place}", "--keep=30d")
        self.assertLessEqual(before, set(place.glob("*/MANIFEST")))
