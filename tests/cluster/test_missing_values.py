"""Whatever reads a row that is older than a column finds the column's default there (ADR 46)."""

import re
import tarfile
import unittest

from harness import cluster as c
from harness.stores import STORES
from test_backup import now, steno

MISSING = "SELECT attname FROM pg_attribute WHERE attrelid = 't'::regclass AND atthasmissing"
ROWS = "SELECT * FROM {} ORDER BY id"


class MissingValuesTest(unittest.TestCase):
    def start(self, store=None):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]
        self.sql = self.node.sql
        if store is None:
            self.cluster.start()
        else:
            self.node.environment["STENO_REGION"] = "eu"  # for the tablespaces of the store
            with tarfile.open(STORES / store) as archive:
                archive.extractall(self.node.store)
            self.node.start()
            self.cluster.wait_serving(self.node)
        self.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3)")

    def test_format_8_rewrites(self):
        self.start("format8.tar.xz")
        self.sql("ALTER TABLE t ADD a int DEFAULT 7")
        self.assertEqual("", self.sql(MISSING))
        steno(self.node, "cluster", "finalize")
        c.wait_until(lambda: self.sql("SHOW steno.format") == "9", 30, "the node knows the format")
        self.sql("ALTER TABLE t ADD b int DEFAULT 8")
        self.assertEqual("b", self.sql(MISSING))
        self.assertEqual("1|7|8\n2|7|8\n3|7|8", self.sql(ROWS.format("t")))

    def test_streams(self):
        self.start()
        self.sql("ALTER TABLE t REPLICA IDENTITY FULL")
        self.sql("SELECT pg_create_logical_replication_slot('s', 'test_decoding')")
        self.sql("""DELETE FROM t WHERE id = 1; ALTER TABLE t ADD a int DEFAULT 7, ALTER a SET DEFAULT 8;
                    UPDATE t SET a = NULL WHERE id = 2; DELETE FROM t WHERE id = 2""")
        self.sql("DELETE FROM t WHERE id = 3; ALTER TABLE t ALTER a TYPE text")
        changes = self.sql("SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL) WHERE data ~ '^t'")
        self.assertEqual(["DELETE: id:1", "UPDATE: old-key: id:2 a:7 new-tuple: id:2 a:null",
                          "DELETE: id:2", "DELETE: id:3 a:7"],
                         re.sub(r"\[[a-z]+\]|table public.t: ", "", changes).splitlines())

    def test_restores_and_past_reads(self):
        self.start()
        place = self.cluster.directory / "backups"
        steno(self.node, "backup", f"--to={place}")
        before = now()
        self.sql("""CREATE TYPE mood AS ENUM ('sad'); ALTER TABLE t ADD a mood DEFAULT 'sad';
                    ALTER TABLE t ALTER a DROP DEFAULT; UPDATE t SET a = NULL WHERE id = 2""")
        added = now()
        self.sql("ALTER TABLE t ALTER a TYPE text USING 'rewritten'")
        steno(self.node, "backup", f"--to={place}", "--incremental")
        expected = "1|sad\n2|\n3|sad"
        for name, at, rows in ("u", before, "1\n2\n3"), ("v", added, expected):
            self.assertEqual(rows, self.sql(ROWS.format(f"t AS OF SYSTEM TIME '{at}'")))
            steno(self.node, "restore", f"--from={place}", f"--at={at}", "--table=t", f"--as={name}")
            self.assertEqual(rows, self.sql(ROWS.format(name)))
        other = self.enterContext(c.Cluster(nodes=1))
        other.start()
        steno(other.nodes[0], "restore", f"--from={place}", f"--at={added}")
        self.assertEqual(expected, other.sql(ROWS.format("t")))

    def test_a_writer_from_before_keeps_the_new_value(self):
        self.start()
        self.sql("ALTER TABLE t ADD v int")
        with c.Client(self.node) as writer:
            writer.run("PREPARE u AS UPDATE t SET v = 1 WHERE id = 1; EXECUTE u")
            writer.run("BEGIN ISOLATION LEVEL READ COMMITTED; SELECT FROM t")
            self.sql("ALTER TABLE t ADD a int DEFAULT 7; UPDATE t SET a = 8 WHERE id = 1")
            writer.run("EXECUTE u; INSERT INTO t (id) VALUES (4); COMMIT")
        self.assertEqual("1|1|8\n2||7\n3||7\n4||7", self.sql(ROWS.format("t")))


if __name__ == "__main__":
    unittest.main()
