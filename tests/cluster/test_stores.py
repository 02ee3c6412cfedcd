"""Stores that earlier versions wrote (tests/stores) open whole, and with a flipped bit give no
wrong rows. content.sql made them, dump.sql prints all that they hold."""

import pathlib
import random
import re
import shutil
import subprocess
import tarfile
import time
import unittest

from harness import cluster as c
from harness.stores import STORES, dump

FLIPS = 24


def flip_bit(file: pathlib.Path, offset: int, bit: int) -> None:
    with open(file, "r+b") as f:
        f.seek(offset)
        byte = f.read(1)[0]
        f.seek(offset)
        f.write(bytes([byte ^ 1 << bit]))


def steno(node: c.Node, *arguments: str) -> None:
    subprocess.run([c.binary(), *arguments, "--insecure", f"--host={node.rpc}"],
                   stdout=subprocess.DEVNULL, timeout=120, check=True)


def sql_in(node: c.Node, database: str, sql: str) -> str:
    url = node.url.replace("defaultdb", database)
    return subprocess.run([c.postgres_program("psql"), "-XqAt", "-d", url, "-c", sql],
                          stdout=subprocess.PIPE, text=True, timeout=60, check=True).stdout.strip()


class StoresTest(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]

    def unpack(self, name: str) -> None:
        shutil.rmtree(self.node.store, ignore_errors=True)
        with tarfile.open(STORES / name) as archive:
            archive.extractall(self.node.store)

    def start(self) -> None:
        self.node.start()
        self.cluster.wait_serving(self.node)

    def check_whole(self, node: c.Node, number: str = "", first_format: str = "9") -> None:
        """Compares dumpN.sql with expectedN.txt, before and after finalizing."""
        for format_ in (first_format, "9"):
            self.assertEqual(format_, node.sql("SHOW steno.format"))
            self.assertEqual((STORES / f"expected{number}.txt").read_text(), dump(node, f"dump{number}.sql"))
            self.assertEqual("", node.sql("CHECK DATABASE"))
            steno(node, "cluster", "finalize")

    def check_opens_whole(self, name: str) -> None:
        self.unpack(name)
        self.start()
        self.check_whole(self.node)

    def test_format_1_opens_whole(self) -> None:
        self.check_opens_whole("format1.tar.xz")

    def test_format_3_opens_whole(self) -> None:
        """Its tables are split, and its node was killed amid commits over several ranges."""
        self.check_opens_whole("format3.tar.xz")

    def test_format_5_opens_whole(self) -> None:
        """Written by release 0.2: four ranges, and the node was killed during distributed commits."""
        self.check_opens_whole("format5.tar.xz")

    def test_format_6_opens_whole(self) -> None:
        """Written by release 0.3, with its kinds of indexes, tables and stored definitions (content6.sql)."""
        self.check_opens_whole("format6.tar.xz")
        self.assertEqual(5, len(self.node.sql("SHOW RANGES").splitlines()))
        # This script changes the store, so it runs only once.
        self.assertEqual((STORES / "expected6.txt").read_text(), dump(self.node, "dump6.sql"))

    def test_format_7_opens_whole_once_it_has_a_quorum(self) -> None:
        """Three nodes of release 0.4, with vectors, large objects, operators and casts (content7.sql)."""
        cluster = self.enterContext(c.Cluster(nodes=3))
        with tarfile.open(STORES / "format7.tar.xz") as archive:
            archive.extractall(cluster.directory)
        for number, node in enumerate(cluster.nodes, start=1):
            (cluster.directory / f"n{number}").rename(node.store)
            # It names the ports of the nodes that wrote the stores, which are not this test's.
            (node.store / "PEERS").unlink()
        first, second, third = cluster.nodes
        # The first start raises the store's version, and the second must still refuse clients.
        first.start()
        c.wait_until(first.number, 30, "the first start")
        first.kill()
        first.log.unlink()
        first.start()
        c.wait_until(first.number, 30, "the second start")
        with self.assertRaisesRegex(c.SqlError, "has yet to be migrated"):
            first.sql("SELECT 1")
        self.assertEqual(503, first.health())
        second.start()
        for node in (first, second):
            cluster.wait_serving(node)
            self.assertEqual("9", node.sql("SHOW steno.format"))
        third.start()
        cluster.wait_serving(third)
        self.check_whole(third, "7")

        # Root gets into a migrated node without a quorum, as into any other.
        c.wait_until(lambda: not (first.store / "UNMIGRATED").exists(), 30, "the mark is removed")
        for node in cluster.nodes:
            node.kill()
        first.start()
        cluster.wait_serving(first)

    def test_an_old_store_is_migrated_on_a_full_disk(self) -> None:
        self.unpack("format6.tar.xz")
        free_mb = shutil.disk_usage(self.node.store).free >> 20
        self.node.start(f"--disk-reserve={free_mb + 1024}")
        self.cluster.wait_serving(self.node)
        self.assertEqual("9", self.node.sql("SHOW steno.format"))
        with self.assertRaisesRegex(c.SqlError, "53100"):
            self.node.sql("CREATE TABLE more (id int)")

    def test_format_8_opens_whole(self) -> None:
        """Written by release 0.5, with tablespaces, an event trigger and a job (content8.sql)."""
        self.unpack("format8.tar.xz")
        self.node.environment["STENO_REGION"] = "eu"
        self.start()
        self.node.sql("ALTER SYSTEM SET steno.format = 8")
        self.check_whole(self.node, "8", first_format="8")
        for value in (7, 8, 10, "DEFAULT"):
            with self.subTest(value), self.assertRaisesRegex(c.SqlError, "can only be set to 9"):
                self.node.sql(f"ALTER SYSTEM SET steno.format = {value}")

    def test_tables_of_an_old_store_move_to_a_tablespace(self) -> None:
        self.node.environment["STENO_REGION"] = "eu"
        self.unpack("format6.tar.xz")
        self.start()
        self.node.sql("CREATE TABLESPACE named WITH (home = 'eu')")
        self.node.sql("ALTER TABLE ALL IN TABLESPACE pg_default SET TABLESPACE named")
        self.assertEqual("named", self.node.sql(
            "SELECT DISTINCT tablespace FROM pg_tables WHERE schemaname = 'public'"))
        for node in (self.restored_copy(self.node), self.node):
            self.assertEqual((STORES / "expected.txt").read_text(), dump(node))

    def unpack_names(self) -> pathlib.Path:
        """Gives the node the store of names7.sql, and returns the place of its backup."""
        shutil.rmtree(self.node.store, ignore_errors=True)
        with tarfile.open(STORES / "names7.tar.xz") as archive:
            archive.extractall(self.cluster.directory)
        (self.cluster.directory / "store").rename(self.node.store)
        return self.cluster.directory / "backup"

    def check_has_had_the_steps(self, node: c.Node, database: str = "old") -> None:
        self.assertEqual("9", node.sql("SHOW steno.format"))
        self.assertEqual("1000|own|own|10|x|$1.00|790|f", sql_in(node, database, """
            SELECT to_bin(8), public.to_bin(8), to_oct(current_date), to_oct(8), 'x'::public.circle,
                   '1'::money, 'money'::regtype::oid, 'circle'::regtype = 'public.circle'::regtype"""))
        for drop in ("DROP TYPE only_named", "DROP SEQUENCE only_called"):
            with self.assertRaisesRegex(c.SqlError, "2BP01"):
                node.sql(drop)

    def test_the_migration_and_a_restore_run_the_upgrade_steps(self) -> None:
        backup = self.unpack_names()
        self.start()
        nodes = {"migrated": self.node, "restored": self.restored(backup),
                 "migrated and restored": self.restored_copy(self.node)}
        query = "SET enable_seqscan = off; {} SELECT count(*) FROM tagged WHERE tags @> '{{5}}'"
        for how, node in nodes.items():
            with self.subTest(how):
                self.check_has_had_the_steps(node)
                c.wait_until(lambda n=node: "tagged_tags" in n.sql(query.format("EXPLAIN")), 60,
                             "the GIN index is built")
                self.assertEqual("5", node.sql(query.format("")))
                self.assertEqual("", node.sql("CHECK DATABASE"))

    def test_an_index_follows_a_hidden_name_in_a_function(self) -> None:
        self.unpack("format8.tar.xz")
        self.node.environment["STENO_REGION"] = "eu"
        self.start()
        self.node.sql("""
            CREATE FUNCTION to_bin(int) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT 'own' $$;
            CREATE DOMAIN money AS int;
            CREATE FUNCTION called(int) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT to_bin($1)';
            CREATE FUNCTION typed(int) RETURNS text IMMUTABLE LANGUAGE plpgsql
              AS 'BEGIN RETURN $1::money; END';
            CREATE TABLE keyed (n int, direct text GENERATED ALWAYS AS (to_bin(n)) STORED);
            CREATE INDEX by_call ON keyed (called(n));
            CREATE INDEX by_type ON keyed (typed(n));
            INSERT INTO keyed VALUES (2)""")
        query = "SET enable_seqscan = off; {} SELECT n FROM keyed WHERE {}"
        self.assertEqual("2", self.node.sql(query.format("", "called(n) = 'own' AND typed(n) = '2'")))
        steno(self.node, "cluster", "finalize")
        condition = "called(n) = '10' AND typed(n) = '$2.00'"
        self.assertEqual("2", self.node.sql(query.format("", condition)))
        # pg_index calls an index valid while it is repaired, so only a plan shows that it is done.
        plan = query.format("EXPLAIN", "called(n) = '10'")
        c.wait_until(lambda: "by_call" in self.node.sql(plan), 60, "by_call is repaired")
        # No plan uses the index of a function in PL/pgSQL.
        c.wait_until(lambda: self.node.sql("CHECK DATABASE") == "", 60, "by_type is repaired")
        self.assertEqual("2", self.node.sql(query.format("", condition)))
        self.assertEqual("own", self.node.sql("INSERT INTO keyed VALUES (3) RETURNING direct"))
        self.assertEqual("", self.node.sql("CHECK DATABASE"))

    def test_ddl_that_needs_a_tree_waits_for_finalizing(self) -> None:
        self.unpack("format8.tar.xz")
        self.node.environment["STENO_REGION"] = "eu"
        self.start()
        sql = self.node.sql
        sql("CREATE TABLE early (n serial, a int CHECK (a > 0), b int GENERATED ALWAYS AS (a + 1) STORED)")
        waiting = ("CREATE VIEW late AS SELECT a FROM early",
                   "CREATE FUNCTION late() RETURNS int RETURN 1",
                   "CREATE POLICY late ON early USING (a IN (SELECT 1))",
                   "ALTER TABLE early RENAME a TO c")
        for ddl in waiting:
            with self.subTest(ddl), self.assertRaisesRegex(c.SqlError, "55000"):
                sql(ddl)
        steno(self.node, "cluster", "finalize")
        self.assertEqual("", sql("SELECT problem FROM steno.problems WHERE problem LIKE '%convert%'"))
        for ddl in waiting:
            sql(ddl)
        self.assertEqual("1|2|3", sql("INSERT INTO early (c) VALUES (2) RETURNING *"))
        with self.assertRaisesRegex(c.SqlError, "23514"):
            sql("INSERT INTO early (c) VALUES (0)")

    def test_the_next_start_finishes_a_migration_that_was_killed(self) -> None:
        def has_migrated() -> bool:
            return "the catalog is migrated" in self.node.log_text()

        self.unpack_names()
        began = time.monotonic()
        self.node.start()
        c.wait_until(has_migrated, 60, "the migration", interval_s=0.002)
        took_s = time.monotonic() - began
        self.node.kill()
        self.start()
        self.check_has_had_the_steps(self.node)
        self.node.kill()

        for share in (0.3, 0.7, 0.9, 0.97):
            with self.subTest(share):
                self.unpack_names()
                self.node.start()
                time.sleep(share * took_s)
                self.node.kill()
                self.start()
                self.check_has_had_the_steps(self.node)
                self.node.kill()

    def test_definitions_of_release_0_4_gain_their_dependencies(self) -> None:
        self.unpack("definitions7.tar.xz")
        self.start()
        sql = self.node.sql
        objects = re.findall(r"CREATE ((?:TYPE|SEQUENCE) \w+)", (STORES / "definitions7.sql").read_text())
        for name in objects:
            with self.subTest(name), self.assertRaisesRegex(c.SqlError, "2BP01"):
                sql(f"DROP {name}")
        sql("; ".join(f"DROP {name} CASCADE" for name in objects))
        self.assertEqual("a|", sql("INSERT INTO item (x, n) VALUES ('a'::other, 9) RETURNING x, y"))

    def test_old_spellings_are_corrected_or_reported(self) -> None:
        self.unpack("spellings7.tar.xz")
        self.start()
        sql = self.node.sql
        self.assertEqual("Inner", sql("SELECT outer_schema()"))
        self.assertEqual("{abc}|x", sql("INSERT INTO codes (t) VALUES ('abc') RETURNING listed, initial"))
        reported = [line.split("|")[1] for line in sql("CHECK TABLE codes").splitlines()]
        self.assertEqual(["copied", "by_cast"], reported)
        sql("""ALTER TABLE codes ALTER copied SET EXPRESSION AS (t::bpchar);
               DROP INDEX by_cast; CREATE INDEX by_cast ON codes ((t::bpchar))""")
        self.assertEqual("", sql("CHECK TABLE codes"))
        self.assertEqual("abc\nold", sql("SELECT copied FROM codes ORDER BY 1"))

    def restored(self, place: pathlib.Path) -> c.Node:
        other = self.enterContext(c.Cluster(nodes=1))
        other.start()
        steno(other.nodes[0], "restore", f"--from={place}")
        return other.nodes[0]

    def restored_copy(self, source: c.Node) -> c.Node:
        place = self.cluster.directory / "copy"
        steno(source, "backup", f"--to={place}")
        return self.restored(place)

    def read(self) -> str:
        """The rows of the store, or nothing where the node reports damage."""
        selects = [line for line in (STORES / "dump.sql").read_text().splitlines()
                   if line.startswith(("SET", "SELECT"))]
        self.node.start()
        try:
            c.wait_until(lambda: not self.node.alive() or self.node.health() == 200, 30, "a start")
            return self.node.sql(" ".join(selects)) if self.node.alive() else ""
        except (c.SqlError, TimeoutError):
            return ""
        finally:
            if self.node.alive():
                self.node.kill()

    def test_a_flipped_bit_gives_the_right_rows_or_an_error(self) -> None:
        self.unpack("format1.tar.xz")
        rows = self.read()
        self.assertIn("2700|5064525.00", rows)
        self.unpack("format1.tar.xz")
        files = sorted(path.relative_to(self.node.store) for path in self.node.store.rglob("*")
                       if path.is_file() and path.stat().st_size > 0)
        rng = random.Random(1)
        noticed = 0
        for i in range(FLIPS):
            self.unpack("format1.tar.xz")
            file = self.node.store / files[i % len(files)]
            offset = rng.randrange(file.stat().st_size)
            flip_bit(file, offset, rng.randrange(8))
            found = self.read()
            if found != rows:
                self.assertEqual("", found, f"{file.name} at {offset}")
                noticed += 1
        self.assertGreater(noticed, FLIPS // 8)


if __name__ == "__main__":
    unittest.main()
