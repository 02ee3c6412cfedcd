"""A database's default collation, where PostgreSQL's answers cannot say what is right."""

import pathlib
import shutil
import subprocess
import unittest

from harness import cluster as c
from harness import wire

SORTS_BY_LANGUAGE = "SELECT 'a' < 'B'"


class DefaultCollationTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(c.Cluster(nodes=2))
        library = cls.cluster.directory / "other_icu.so"
        subprocess.run([shutil.which("clang-19") or "cc", "-shared", "-fPIC", "-o", library,
                        pathlib.Path(__file__).with_name("other_icu.c")], check=True)
        cls.cluster.nodes[1].environment = {"LD_PRELOAD": str(library)}
        cls.cluster.init_flags = ("--locale=en_US.UTF-8",)
        cls.cluster.start()

    def run_in(self, database, sql):
        connection = wire.Connection(self.cluster.nodes[0].sql_port, "root", database)
        result = connection.simple(sql)
        connection.close()
        return result.error["C"] if result.error else [list(row) for row in result.rows]

    def test_databases_get_the_locale_of_the_cluster(self):
        self.cluster.sql("CREATE DATABASE made")
        self.cluster.sql("CREATE DATABASE fresh TEMPLATE template0")
        for database in ("defaultdb", "postgres", "template1", "made", "fresh"):
            self.assertEqual([["t", "en_US.UTF-8", "ß"]], self.run_in(
                database, f"{SORTS_BY_LANGUAGE}, current_setting('lc_collate'), upper('ß')"), database)

    def test_only_an_empty_database_changes_its_locale(self):
        self.cluster.sql("CREATE DATABASE changed")
        self.assertEqual([["t"]], self.run_in("changed", SORTS_BY_LANGUAGE))
        self.assertEqual("55006", self.run_in("changed", "ALTER DATABASE changed LOCALE 'C'"))
        self.cluster.sql("ALTER DATABASE changed LOCALE 'C'")
        self.assertEqual([["f"]], self.run_in("changed", SORTS_BY_LANGUAGE))
        self.run_in("changed", "CREATE TABLE t (a text)")
        self.assertEqual("0A000", self.run_in("defaultdb", "ALTER DATABASE changed LOCALE 'de-DE'"))

    def test_an_index_serves_patterns_and_orders(self):
        self.cluster.sql("""CREATE TABLE words (id int PRIMARY KEY, w text UNIQUE);
                            INSERT INTO words SELECT i, md5(i::text) FROM generate_series(1, 2000) i""")
        for rest in ("WHERE w LIKE 'abc%'", "WHERE w = current_user::text", "ORDER BY w LIMIT 1"):
            plan = self.cluster.sql(f"EXPLAIN SELECT w FROM words {rest}")
            self.assertIn("words_w_key", plan)
            self.assertNotIn("Sort", plan)

    def test_a_copy_keeps_its_orders(self):
        self.cluster.sql("CREATE DATABASE model TEMPLATE template0 LOCALE 'sv-SE'")
        self.run_in("model", """CREATE TYPE coded AS (code text COLLATE "C");
                                CREATE TABLE t (w text PRIMARY KEY, c coded);
                                INSERT INTO t VALUES ('z', '(a)'), ('ä', '(B)')""")
        self.cluster.sql("CREATE DATABASE copy TEMPLATE model")
        self.assertEqual([["ä"]], self.run_in("copy", "SELECT w FROM t WHERE w > 'z'"))
        self.assertEqual([["ä"], ["z"]], self.run_in("copy", "SELECT w FROM t ORDER BY c"))

    def test_a_column_with_c_keeps_its_plans(self):
        self.cluster.sql("""CREATE TABLE codes (code text COLLATE "C" PRIMARY KEY);
                            INSERT INTO codes SELECT md5(i::text) FROM generate_series(1, 2000) i""")
        self.assertIn("Limit", self.cluster.sql("EXPLAIN SELECT min(code) FROM codes"))

    def test_the_shared_logs_keep_the_order_of_bytes(self):
        self.cluster.sql("SELECT steno.append('a', '1'), steno.append('B', '2')")
        self.assertEqual([["B"]], self.run_in("defaultdb", "SELECT log FROM steno.log WHERE log < 'a'"))

    def test_another_version_of_icu(self):
        old, new = self.cluster.nodes
        old.sql("""CREATE TABLE keyed (w text PRIMARY KEY); INSERT INTO keyed VALUES ('a');
                   CREATE TABLE parts (w text) PARTITION BY LIST (w);
                   CREATE TABLE part PARTITION OF parts FOR VALUES IN ('a')""")
        with self.assertRaisesRegex(c.SqlError, "(?s)55000.*REINDEX"):
            new.sql("TABLE keyed")
        new.sql("INSERT INTO parts VALUES ('a'); REINDEX TABLE keyed")
        self.assertEqual("a", new.sql("SELECT w FROM keyed JOIN parts USING (w) WHERE w = 'a'"))
