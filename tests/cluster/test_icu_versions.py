"""A node with another version of ICU gives right results or refuses, until one statement rebuilds the keys.

other_icu.c changes every sort key, so a path that lacks the check finds no rows.
"""

import pathlib
import shutil
import subprocess
import unittest

from harness import cluster as c

SCHEMA = """
CREATE COLLATION german (provider = icu, locale = 'de');
CREATE TABLE keyed (w text COLLATE german PRIMARY KEY);
CREATE TABLE words (id int PRIMARY KEY, w text COLLATE german UNIQUE, other text COLLATE german);
CREATE VIEW shown AS TABLE words;
CREATE TABLE users (w text COLLATE german REFERENCES words (w));
CREATE TABLE owners (id int PRIMARY KEY);
CREATE TABLE owned (id int REFERENCES owners ON DELETE CASCADE, w text COLLATE german UNIQUE);
CREATE TABLE parts (id int, w text COLLATE german) PARTITION BY LIST (id);
CREATE TABLE part PARTITION OF parts DEFAULT;
CREATE INDEX ON part (w);
CREATE TABLE late (id int PRIMARY KEY, w text);
CREATE INDEX ON late (id) WHERE w COLLATE "de-x-icu" > 'm';
CREATE TABLE emptied (w text COLLATE german PRIMARY KEY);
CREATE TABLE bare (w text COLLATE german);
INSERT INTO keyed VALUES ('a'); INSERT INTO words VALUES (1, 'a', 'a'); INSERT INTO owners VALUES (1);
INSERT INTO owned VALUES (1, 'a'); INSERT INTO parts VALUES (1, 'a'); INSERT INTO bare VALUES ('a');
CREATE MATERIALIZED VIEW kept AS SELECT w FROM words;
CREATE INDEX ON kept (w)"""
WRITES = ("INSERT INTO words VALUES (2, 'b')", "INSERT INTO shown VALUES (3, 'c')",
          "INSERT INTO users VALUES ('a')", "DELETE FROM owners", "INSERT INTO parts VALUES (2, 'b')",
          "INSERT INTO late VALUES (1, 'z')", "CREATE INDEX ON words (w, id)",
          "CREATE INDEX CONCURRENTLY ON keyed (length(w))",
          "ALTER TABLE bare ADD FOREIGN KEY (w) REFERENCES keyed")
OUTDATED = "SELECT count(*) FROM steno.problems WHERE problem ~ 'version of ICU'"


class IcuVersionsTest(unittest.TestCase):
    def assert_refused(self, node, sql):
        with self.subTest(sql), self.assertRaisesRegex(c.SqlError, "(?s)55000.*REINDEX"):
            node.sql(sql)

    def assert_found(self, node, *tables):
        for table in tables:
            found = node.sql(f"SET enable_seqscan = off; SELECT count(*) FROM {table} WHERE w = 'a'")
            self.assertEqual(found, "1", table)

    def test_cluster_with_two_versions(self):
        with c.Cluster(nodes=2) as cluster:
            old, new = cluster.nodes
            library = cluster.directory / "other_icu.so"
            subprocess.run([shutil.which("clang-19") or "cc", "-shared", "-fPIC", "-o", library,
                            pathlib.Path(__file__).with_name("other_icu.c")], check=True)
            new.environment = {"LD_PRELOAD": str(library)}
            cluster.start()
            old.sql(SCHEMA)
            self.assertEqual(old.sql(OUTDATED), "0")
            self.assertNotEqual(new.sql(OUTDATED), "0")
            self.assert_found(new, "words", "parts", "kept")
            # A dump reads all rows in any order, so it needs no current keys.
            self.assertEqual(new.sql("COPY keyed TO STDOUT"), "a")
            for sql in ("TABLE keyed", *WRITES):
                self.assert_refused(new, sql)

            # New entries have the version of the node that makes them.
            new.sql("TRUNCATE emptied; INSERT INTO emptied VALUES ('a'); CREATE INDEX ON bare (w)")
            new.sql("REFRESH MATERIALIZED VIEW kept")
            self.assert_found(new, "emptied", "bare", "kept")
            self.assert_found(old, "bare", "kept")
            self.assert_refused(old, "TABLE emptied")

            new.sql("BEGIN; REINDEX TABLE keyed; ROLLBACK")
            self.assert_found(old, "keyed")
            new.sql("REINDEX INDEX keyed_pkey")
            self.assert_found(new, "keyed")
            self.assert_refused(old, "TABLE keyed")
            new.sql("ALTER COLLATION german REFRESH VERSION")
            version = new.sql("SELECT collversion FROM pg_collation WHERE collname = 'german'")
            self.assertEqual(version, "199.1")
            new.sql("ALTER DATABASE defaultdb REFRESH COLLATION VERSION")
            self.assertEqual(new.sql(OUTDATED), "0")
            self.assert_found(new, "words", "parts", "owned")
            for sql in WRITES:
                new.sql(sql)
            self.assertEqual(new.sql("CHECK DATABASE"), "")

            old.sql("REINDEX DATABASE")
            self.assertEqual(old.sql(OUTDATED), "0")
            self.assertEqual(old.sql("CHECK DATABASE"), "")
