"""Indexes of large tables: built while others write, and to their end whatever happens to the builder."""

import threading
import time
import unittest

from harness import cluster as c
from harness import wire

ROWS = 60_000
# Until another node has noticed, and then built.
TAKE_OVER_S = 120
# An index column that makes a build last for seconds.
SLOW = f"md5(repeat(v, {300 if c.SANITIZED else 3000}))"


class Writer:
    """Inserts, changes and deletes rows until it is stopped; with the same effect on all nodes."""

    def __init__(self, node: c.Node, first: int):
        self.first = first
        self.stopping = False
        self.errors: list[str] = []
        self.statements = 0
        self.connection = wire.Connection(node.sql_port, user="root", database="defaultdb")
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def run(self):
        for n in range(self.first, self.first + ROWS):
            if self.stopping:
                break
            for sql in (f"INSERT INTO big VALUES ({n}, 'w{n}')",
                        f"UPDATE big SET v = 'changed {n}' WHERE id = {n - self.first}",
                        f"DELETE FROM big WHERE id = {ROWS - 1 - (n - self.first)}"):
                result = self.connection.simple(sql)
                if result.error is not None:
                    self.errors.append(f"{sql}: {result.error}")
                self.statements += 1

    def stop(self):
        self.stopping = True
        self.thread.join()
        self.connection.close()


class IndexBuildsTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        for node in self.cluster.nodes:
            self.cluster.wait_serving(node)
        self.builds, self.writes, self.looks = self.cluster.nodes
        self.looks.sql(f"CREATE TABLE big (id INT PRIMARY KEY, v TEXT);"
                       f"INSERT INTO big SELECT i, 'v' || i FROM generate_series(0, {ROWS - 1}) i")

    def begin(self, statement: str) -> threading.Thread:
        def build():
            try:
                self.answer = self.builds.sql(statement, timeout_s=300)
            except c.SqlError as error:
                self.answer = str(error)

        self.answer = ""
        thread = threading.Thread(target=build)
        thread.start()
        return thread

    def progress(self) -> str:
        return self.looks.sql("SELECT command, tuples_done > 0 FROM pg_stat_progress_create_index")

    def begin_unique(self) -> threading.Thread:
        """Returns when the first rows are read, and most likely before their entries are written."""
        build = self.begin(f"CREATE UNIQUE INDEX big_v ON big (v, {SLOW})")
        c.wait_until(lambda: self.progress() == "CREATE INDEX|t", 60, "progress")
        return build

    def try_write(self, statement: str) -> bool:
        """Returns False if the statement is refused as a duplicate."""
        try:
            self.writes.sql(statement)
        except c.SqlError as error:
            self.assertIn("23505", str(error))
            return False
        return True

    def check_index(self):
        """The index has what the table has."""
        by_index = "SELECT count(*), min(v), max(v) FROM big WHERE v >= ''"
        self.assertIn("big_v", self.looks.sql(f"EXPLAIN {by_index}"))
        self.assertEqual(self.looks.sql("SELECT count(*), min(v || ''), max(v || '') FROM big"),
                         self.looks.sql(by_index))
        rows = "SELECT md5(string_agg(v || ':' || id, ',' ORDER BY {0}, id)) FROM big WHERE {0} >= ''"
        self.assertIn("big_v", self.looks.sql("EXPLAIN " + rows.format("v")))
        self.assertNotIn("big_v", self.looks.sql("EXPLAIN " + rows.format("(v || '')")))
        self.assertEqual(self.looks.sql(rows.format("(v || '')")), self.looks.sql(rows.format("v")))
        missing = self.looks.sql("SELECT count(*) FROM big a WHERE NOT EXISTS "
                                 "(SELECT FROM big b WHERE b.v = a.v AND b.id = a.id)")
        self.assertEqual("0", missing)

    def test_unique_while_others_write(self):
        writer = Writer(self.writes, ROWS)
        build = self.begin_unique()
        build.join()
        writer.stop()
        self.assertEqual(([], ""), (writer.errors, self.answer))
        self.assertGreater(writer.statements, 10)
        self.assertEqual("", self.progress())
        self.check_index()

    def test_a_duplicate_fails_its_writer_or_the_build(self) -> None:
        build = self.begin_unique()
        written = self.try_write("INSERT INTO big VALUES (-1, 'v10')")
        # An entry that stayed behind would make up for the hidden one in the count.
        self.writes.sql("DELETE FROM big WHERE id = 20")
        build.join()
        self.assertRegex(self.answer, "23505" if written else "^$")

    def test_a_deleted_duplicate_hides_no_entry(self) -> None:
        self.looks.sql("DELETE FROM big WHERE id >= 30000")
        build = self.begin_unique()
        self.try_write("INSERT INTO big VALUES (-1, 'v10'), (-2, 'v20')")
        self.writes.sql("DELETE FROM big WHERE id IN (-1, -2, 20)")
        build.join()
        self.assertEqual("", self.answer)
        self.check_index()

    def test_the_next_builder_finds_a_duplicate_among_the_first_rows(self) -> None:
        build = self.begin_unique()
        written = self.try_write("INSERT INTO big VALUES (-1, 'v10')")
        time.sleep(2.5)  # for the first step to be on record
        self.builds.kill()
        build.join()
        valid = "SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass('big_v')"
        c.wait_until(lambda: self.looks.sql(valid) != "f", TAKE_OVER_S, "another builder")
        self.assertEqual("" if written else "t", self.looks.sql(valid))

    def test_from_snapshots_while_others_write(self):
        writer = Writer(self.writes, ROWS)
        build = self.begin(f"CREATE INDEX big_v ON big (v, {SLOW})")
        c.wait_until(lambda: self.progress() == "CREATE INDEX|t", 60, "progress")
        # These rows are in the snapshot, and their entries are not written yet.
        self.looks.sql("UPDATE big SET v = v || '!' WHERE id BETWEEN 5000 AND 5100")
        self.looks.sql("DELETE FROM big WHERE id BETWEEN 6000 AND 6100")
        build.join()
        writer.stop()
        self.assertEqual(([], ""), (writer.errors, self.answer))
        self.check_index()

    def test_the_builder_is_killed(self):
        # The node that takes over has no client's transaction in which to call a function.
        self.looks.sql("CREATE FUNCTION slow(v text) RETURNS text LANGUAGE plpgsql IMMUTABLE "
                       f"AS 'BEGIN RETURN {SLOW}; END'")
        build = self.begin("CREATE INDEX CONCURRENTLY big_v ON big (v, slow(v))")
        c.wait_until(lambda: self.progress() == "CREATE INDEX CONCURRENTLY|t", 60, "progress")
        self.builds.kill()
        build.join()
        writer = Writer(self.writes, ROWS)
        valid = "SELECT indisvalid FROM pg_index WHERE indexrelid = 'big_v'::regclass"
        self.assertEqual("f", self.looks.sql(valid))
        c.wait_until(lambda: self.looks.sql(valid) == "t", TAKE_OVER_S, "another builder")
        writer.stop()
        self.assertEqual([], writer.errors)
        self.check_index()

    def test_writer_computes_other_values_than_the_builder(self):
        self.looks.sql("""
            CREATE FUNCTION shifted(x int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
              IF current_setting('application_name') = 'shifted' THEN RETURN x + 100; END IF;
              IF x = 3 THEN PERFORM pg_sleep(2); END IF;
              RETURN x;
            END $$""")
        self.looks.sql("CREATE TABLE few (id int PRIMARY KEY, a int);"
                       "INSERT INTO few VALUES (1, 1), (2, 2), (3, 3), (4, 4)")
        build = self.begin("CREATE INDEX CONCURRENTLY few_a ON few (shifted(a))")
        c.wait_until(lambda: self.progress() != "", 60, "the build")
        time.sleep(0.5)  # until it has read the rows
        self.writes.sql("SET application_name = shifted;"
                        "DELETE FROM few WHERE id IN (1, 3); UPDATE few SET a = 20 WHERE id = 2")
        build.join()
        valid = "SELECT indisvalid FROM pg_index WHERE indexrelid = 'few_a'::regclass"
        self.assertEqual("t", self.looks.sql(valid))
        self.assertEqual("", self.looks.sql("CHECK TABLE few"))

    def test_the_table_is_dropped(self):
        build = self.begin_unique()
        self.writes.sql("DROP TABLE big")
        build.join()
        # The build may have ended first.
        self.assertRegex(self.answer, "^$|42704: the index was dropped")

    def test_a_table_that_its_function_reads_is_altered(self):
        self.looks.sql("""CREATE TABLE few AS SELECT i FROM generate_series(1, 9) i;
            CREATE TABLE other (i int); CREATE SEQUENCE calls; CREATE SEQUENCE altered;
            CREATE FUNCTION hold() RETURNS void LANGUAGE plpgsql AS $$BEGIN
              PERFORM FROM other; PERFORM nextval('calls');
              WHILE pg_sequence_last_value('altered') IS NULL LOOP PERFORM pg_sleep(0.05); END LOOP;
            END$$;
            CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE plpgsql
              AS 'BEGIN PERFORM hold(); RETURN $1; END'""")
        build = self.begin("CREATE INDEX CONCURRENTLY ON few (f(i))")
        c.wait_until(lambda: self.looks.sql("SELECT is_called FROM calls") == "t", 60, "a call")
        self.builds.sql("ALTER TABLE other ADD j int")
        self.builds.sql("SELECT nextval('altered')")
        build.join()
        self.assertRegex(self.answer, "^$|55000")
        self.looks.sql("REINDEX TABLE few")
        self.assertEqual("t", self.looks.sql(
            "SELECT indisvalid FROM pg_index WHERE indexrelid::regclass::text LIKE 'few_f%'"))

    def test_equal_values(self):
        self.looks.sql("UPDATE big SET v = 'v1' WHERE id = 59000")
        left = "SELECT indexrelid::regclass, indisvalid FROM pg_index WHERE indrelid = 'big'::regclass"
        self.begin("CREATE UNIQUE INDEX big_v ON big (v)").join()
        self.assertIn("23505", self.answer)
        self.assertIn("Key (v)=(v1) is duplicated", self.answer)
        self.assertEqual("big_pkey|t", self.looks.sql(left))
        self.begin("CREATE UNIQUE INDEX CONCURRENTLY big_v ON big (v)").join()
        self.assertIn("23505", self.answer)
        self.assertEqual("big_pkey|t\nbig_v|f", self.looks.sql(left + " ORDER BY 1"))
        started = time.monotonic()
        self.looks.sql("DROP INDEX big_v")
        self.assertLess(time.monotonic() - started, 10)


if __name__ == "__main__":
    unittest.main()
