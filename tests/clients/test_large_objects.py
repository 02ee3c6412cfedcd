"""Large objects through libpq's function call messages, and in copies of a database."""

import io
import random
import subprocess
import unittest
from typing import Any

import psycopg2

from clients import server_url
from test_dump import BIN


def url_of(database: str) -> str:
    return server_url().replace("/defaultdb", f"/{database}")


class LargeObjectsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.admin = self.connect("defaultdb")
        self.admin.autocommit = True
        self.conn = self.create("blobs")

    def connect(self, database: str) -> Any:
        conn = psycopg2.connect(url_of(database))
        self.addCleanup(conn.close)
        return conn

    def create(self, database: str, options: str = "") -> Any:
        self.admin.cursor().execute(f"CREATE DATABASE {database} {options}")
        self.addCleanup(self.admin.cursor().execute, f"DROP DATABASE {database} WITH (FORCE)")
        return self.connect(database)

    def test_random_operations_behave_like_a_file(self) -> None:
        rng = random.Random(1)
        oid, committed = self.conn.lobject().oid, b""
        self.conn.commit()
        for _ in range(20):
            blob, model = self.conn.lobject(oid, "rwb"), io.BytesIO(committed)
            for _ in range(15):
                size = max(0, rng.randrange(5) * 2048 + rng.choice([-1, 0, 1, 700]))
                operation = rng.choice(["read", "write", "seek", "truncate"])
                if operation == "truncate":
                    blob.truncate(size)
                    position = model.tell()
                    model = io.BytesIO(model.getvalue()[:size].ljust(size, b"\0"))
                    model.seek(position)
                    continue
                argument = rng.randbytes(size) if operation == "write" else size
                self.assertEqual(getattr(model, operation)(argument), getattr(blob, operation)(argument))
            if rng.random() < 0.7:
                self.conn.commit()
                committed = model.getvalue()
            self.conn.rollback()
            self.assertEqual(committed, self.conn.lobject(oid, "rb").read())

    def test_a_reader_keeps_its_snapshot_and_writers_lose_nothing(self) -> None:
        blob = self.conn.lobject(mode="wb")
        blob.write(b"old")
        self.conn.commit()
        other = self.connect("blobs")
        other.set_session(isolation_level="READ COMMITTED")
        reader, writer = other.lobject(blob.oid, "rb"), other.lobject(blob.oid, "rwb")
        self.conn.lobject(blob.oid, "wb").write(b"newer")
        self.conn.commit()
        self.assertEqual(b"old", reader.read())
        writer.write(b"f")
        other.commit()
        self.assertEqual(b"fewer", self.conn.lobject(blob.oid, "rb").read())

    def test_an_error_fails_the_transaction(self) -> None:
        with self.assertRaisesRegex(psycopg2.Error, "large object 7 does not exist"):
            self.conn.lobject(7, "rb")
        with self.assertRaisesRegex(psycopg2.Error, "transaction is aborted"):
            self.conn.lobject()
        self.conn.rollback()
        self.assertEqual(1, self.conn.lobject(mode="wb").write(b"x"))

    def test_dumps_and_templates(self) -> None:
        data = random.Random(2).randbytes(100_000)
        self.conn.lobject(0, "wb", 4242).write(data)
        self.conn.cursor().execute("""COMMENT ON LARGE OBJECT 4242 IS 'scan';
                                      GRANT SELECT ON LARGE OBJECT 4242 TO PUBLIC""")
        self.conn.commit()
        self.conn.close()
        copies = [self.create("blobs_copied", "TEMPLATE blobs"), self.create("blobs_loaded")]
        for options, loader in ((["-Fp"], ["psql", "-Xq", "-vON_ERROR_STOP=1"]),
                                (["-Fc"], ["pg_restore", "--clean", "--exit-on-error"])):
            dump = subprocess.check_output([BIN / "pg_dump", *options, url_of("blobs")])
            subprocess.check_output(
                [BIN / loader[0], *loader[1:], "-d", url_of("blobs_loaded")], input=dump)
            for copy in copies:
                with copy, copy.cursor() as cursor:
                    cursor.execute("SELECT oid, obj_description(oid, 'pg_largeobject'), cardinality(lomacl) "
                                   "FROM pg_largeobject_metadata")
                    self.assertEqual([(4242, "scan", 2)], cursor.fetchall())
                    self.assertEqual(data, copy.lobject(4242, "rb").read())
