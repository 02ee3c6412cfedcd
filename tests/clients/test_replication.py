"""Consumers of logical replication: pg_recvlogical, psycopg2, JDBC and npm's pg-logical-replication."""

import json
import os
import pathlib
import subprocess
import typing
import unittest

import psycopg2
import psycopg2.errors
import psycopg2.extras

import clients
import node_tests
import test_jdbc
from harness import cluster as c
from harness import replication as r


@clients.steno_only
class ReplicationTest(unittest.TestCase):
    def setUp(self) -> None:
        self.slot = self.id().rpartition(".")[2]
        self.url = r.new_database(clients.server_url(), self.slot)
        self.sql("CREATE TABLE t (id int PRIMARY KEY, v text); CREATE PUBLICATION p FOR TABLE t")

    def sql(self, text: str) -> list[tuple[typing.Any, ...]]:
        return r.rows(self.url, text)

    def cursor(self, **options: str) -> typing.Any:
        connection = psycopg2.connect(
            self.url, connection_factory=psycopg2.extras.LogicalReplicationConnection, **options)
        self.addCleanup(connection.close)
        return connection.cursor()

    def test_pg_recvlogical(self) -> None:
        def run(*flags: str) -> str:
            return subprocess.run([c.postgres_program("pg_recvlogical"), "-d", self.url, "-S", self.slot,
                                   "--no-loop", *flags], stdout=subprocess.PIPE, text=True, check=True,
                                  timeout=r.WAIT_S).stdout

        def kinds_until_now() -> list[list[str]]:
            (end,), = self.sql("SELECT pg_current_wal_lsn()")
            lines = run("--start", "-f", "-", f"--endpos={end}").splitlines()
            return [[change["kind"] for change in json.loads(line)["change"]] for line in lines]

        run("--create-slot", "--plugin=wal2json")
        self.sql("INSERT INTO t VALUES (1, 'a'), (2, 'b')")
        self.sql("UPDATE t SET v = 'c' WHERE id = 1")
        self.assertEqual([["insert", "insert"], ["update"]], kinds_until_now())
        self.sql("DELETE FROM t WHERE id = 2")
        self.assertEqual([["delete"]], kinds_until_now())
        run("--drop-slot")

    def test_a_copy_of_a_slot_outlives_its_source(self) -> None:
        def inserted(slot: str) -> list[str]:
            rows = self.sql(f"SELECT data FROM pg_logical_slot_get_changes('{slot}', NULL, NULL)")
            return [data for data, in rows if "INSERT" in data]

        source = self.cursor()
        source.execute("CREATE_REPLICATION_SLOT original TEMPORARY LOGICAL wal2json NOEXPORT_SNAPSHOT")
        start = source.fetchone()[1]
        self.sql("INSERT INTO t VALUES (1, 'a')")
        copy = "SELECT * FROM pg_copy_logical_replication_slot"
        self.assertEqual([("first", start)], self.sql(f"{copy}('original', 'first', false, 'test_decoding')"))
        source.execute("DROP_REPLICATION_SLOT original")
        self.sql(f"{copy}('first', 'second')")
        self.sql("INSERT INTO t VALUES (2, 'b')")
        self.assertEqual([2, 0, 2], [len(inserted(slot)) for slot in ("first", "first", "second")])
        self.sql("SELECT pg_create_logical_replication_slot('published', 'pgoutput', failover => true)")
        for arguments, state in (("'original', 'third'", "42704"), ("'first', 'second'", "42710"),
                                 ("'first', 'No name'", "42602"),
                                 ("'published', 'third', false, 'wal2json'", "0A000")):
            with self.assertRaises(psycopg2.errors.lookup(state)):
                self.sql(f"{copy}({arguments})")
        self.sql("SELECT pg_drop_replication_slot(s) FROM unnest('{first,second,published}'::name[]) AS s")

    def test_jdbc(self) -> None:
        host = self.url.partition("@")[2]
        ran = subprocess.run(
            ["java", "-XX:TieredStopAtLevel=1", "-cp", test_jdbc.DRIVER, "ReplicationTest.java"],
            cwd=pathlib.Path(__file__).parent / "java", capture_output=True, text=True, timeout=240,
            env={**os.environ, "STENO_JDBC": f"jdbc:postgresql://{host}"}, check=False)
        self.assertEqual(0, ran.returncode, ran.stdout + ran.stderr)

    @unittest.skipUnless((node_tests.INSTALLED / "pg-logical-replication").exists(), "needs npm")
    def test_npm(self) -> None:
        self.assertEqual("", node_tests.run("replication"))

    def test_exported_snapshot(self) -> None:
        self.sql("INSERT INTO t VALUES (1, 'before')")
        # Only the first slot that streams a table waits for its writers.
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}_first', 'pgoutput')")
        with psycopg2.connect(self.url) as open_before:
            open_before.cursor().execute("INSERT INTO t VALUES (2, 'after')")
            cursor = self.cursor()
            cursor.execute(f"CREATE_REPLICATION_SLOT {self.slot} TEMPORARY LOGICAL wal2json EXPORT_SNAPSHOT")
            snapshot = cursor.fetchone()[2]
        self.addCleanup(open_before.close)
        self.assertEqual([("before",)], self.sql(
            f"BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '{snapshot}'; SELECT v FROM t"))
        cursor.start_replication(self.slot, decode=True)
        (change,) = json.loads(r.next_message(cursor).payload)["change"]
        self.assertEqual([2, "after"], change["columnvalues"])
        c.wait_until(lambda: self.sql("SELECT 1 FROM pg_stat_replication"), r.WAIT_S, "the sender")
        cursor.connection.close()
        slot = f"SELECT 1 FROM pg_replication_slots WHERE slot_name = '{self.slot}'"
        c.wait_until(lambda: not self.sql(slot), r.WAIT_S, "the end of the temporary slot")

    def test_transaction_beyond_memory(self) -> None:
        count = 1500
        self.sql(f"""ALTER TABLE t ADD u int UNIQUE;
                     INSERT INTO t SELECT g, repeat('x', 12000), g FROM generate_series(1, {count}) g""")
        cursor = self.cursor()
        cursor.create_replication_slot(self.slot, output_plugin="wal2json")
        self.sql("""UPDATE t SET v = v || 'y' WHERE id > 1; UPDATE t SET u = 0 WHERE id = 2;
                    DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (0, '', 1)""")
        cursor.start_replication(self.slot, decode=True, options={"format-version": "2"})
        actions = ""
        while not actions.endswith("C"):
            actions += json.loads(r.next_message(cursor).payload)["action"]
        self.assertEqual("B" + "U" * count + "DIC", actions)

    def stream(self, start: int = 0) -> typing.Any:
        cursor = self.cursor()
        cursor.start_replication(self.slot, start_lsn=start,
                                 options={"proto_version": "1", "publication_names": "p"})
        return cursor

    def next_transaction(self, cursor: typing.Any) -> list[typing.Any]:
        """Returns its messages, without those that describe tables."""
        messages: list[typing.Any] = []
        while not messages or messages[-1].payload[:1] != b"C":
            message = r.next_message(cursor)
            messages += [message] * (message.payload[:1] != b"R")
        return messages

    def slot_has(self, condition: str) -> bool:
        (has,), = self.sql(f"SELECT {condition} FROM pg_replication_slots WHERE slot_name = '{self.slot}'")
        return has

    def disconnect(self, cursor: typing.Any) -> None:
        cursor.connection.close()
        c.wait_until(lambda: self.slot_has("NOT active"), r.WAIT_S, "the end of the stream")

    def test_resume_within_a_transaction(self) -> None:
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', 'pgoutput')")
        self.sql("INSERT INTO t VALUES (0, 'first')")
        self.sql("INSERT INTO t SELECT g, 'row' FROM generate_series(1, 100) g")
        cursor = self.stream()
        self.next_transaction(cursor)
        messages = self.next_transaction(cursor)
        lsns = [message.data_start for message in messages]
        self.assertEqual(sorted(set(lsns)), lsns)
        position = lsns[100] + len(messages[100].payload)
        cursor.send_feedback(flush_lsn=position, force=True)
        self.disconnect(cursor)
        again = self.next_transaction(self.stream(position))
        self.assertEqual([(m.data_start, m.payload) for m in messages],
                         [(m.data_start, m.payload) for m in again])

    def consume(self) -> str:
        """Returns the types of the slot's messages."""
        messages = self.sql(f"SELECT data FROM pg_logical_slot_get_binary_changes('{self.slot}', NULL, NULL,"
                            "'proto_version', '1', 'publication_names', 'p')")
        return "".join(chr(bytes(data)[0]) for data, in messages).replace("R", "")

    def test_open_transactions_commit_after_a_position(self) -> None:
        self.sql("CREATE TABLE u (id int PRIMARY KEY)")
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', 'pgoutput')")
        writer = psycopg2.connect(self.url)
        self.addCleanup(writer.close)
        with writer:
            writer.cursor().execute("INSERT INTO t VALUES (1); SELECT FROM u")
            self.sql(f"SELECT pg_replication_slot_advance('{self.slot}', pg_current_wal_lsn())")
        self.assertEqual("BIC", self.consume())
        with writer:
            writer.cursor().execute("SELECT FROM t")
            self.sql("ALTER PUBLICATION p ADD TABLE u")
            writer.cursor().execute("INSERT INTO u VALUES (1)")
        self.assertEqual("BIC", self.consume())
        with writer:
            writer.cursor().execute("INSERT INTO t VALUES (2)")
            (now,), = self.sql("SELECT pg_current_wal_lsn() - '0/0'")
            cursor = self.stream(int(now))
        self.sql("DELETE FROM t")
        self.assertEqual(b"I", self.next_transaction(cursor)[1].payload[:1])

    def test_a_table_that_is_filled_while_the_first_slot_is_created(self) -> None:
        writer = psycopg2.connect(self.url)
        self.addCleanup(writer.close)
        begin = "CREATE TABLE late (a int PRIMARY KEY); INSERT INTO late VALUES (1), (2)"
        end = "CREATE INDEX ON late (a); INSERT INTO late VALUES (3)"
        writer.cursor().execute(begin)
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', 'wal2json')")
        self.addCleanup(self.sql, f"SELECT pg_drop_replication_slot('{self.slot}')")
        # Its first rows are in no log, so it must not commit.
        with self.assertRaises(psycopg2.errors.SerializationFailure), writer:
            writer.cursor().execute(end)
        with writer:
            writer.cursor().execute(f"{begin}; {end}")
        messages = self.sql(f"SELECT data FROM pg_logical_slot_get_changes('{self.slot}', NULL, NULL)")
        sent = [change["columnvalues"] for data, in messages
                for change in json.loads(data)["change"] if change["kind"] == "insert"]
        self.assertEqual([[1], [2], [3]], sent)

    def test_a_message_is_refused_where_it_would_be_lost(self) -> None:
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', 'wal2json')")
        self.addCleanup(self.sql, f"SELECT pg_drop_replication_slot('{self.slot}')")
        with self.assertRaises(psycopg2.errors.ReadOnlySqlTransaction):
            self.sql("BEGIN AS OF SYSTEM TIME '-1us'; SELECT pg_logical_emit_message(true, 'a', 'b'); COMMIT")

    def test_rewrite_without_publishing_truncate(self) -> None:
        self.sql("INSERT INTO t VALUES (1), (2), (3); ALTER PUBLICATION p SET (publish = 'insert, delete')")
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', 'pgoutput')")
        self.sql("ALTER TABLE t ADD w int; DELETE FROM t WHERE id = 2; ALTER TABLE t ALTER w TYPE text")
        self.assertEqual("BDC", self.consume())
        self.sql("TRUNCATE t; INSERT INTO t VALUES (4)")
        self.assertEqual("BIC", self.consume())

    def test_truncate_of_a_partition(self) -> None:
        self.sql("""CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id);
                    CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (3);
                    CREATE TABLE high PARTITION OF parts DEFAULT;
                    INSERT INTO parts SELECT generate_series(1, 9);
                    ALTER PUBLICATION p ADD TABLE parts;
                    ALTER PUBLICATION p SET (publish_via_partition_root)""")
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', 'pgoutput')")
        self.sql("TRUNCATE low; INSERT INTO parts VALUES (1)")
        self.assertEqual("BIC", self.consume())
        self.sql("TRUNCATE parts")
        self.assertEqual("BTC", self.consume())

    def test_refusals(self) -> None:
        def refused(state: str, action: typing.Callable[[], object]) -> None:
            with self.assertRaises(psycopg2.Error) as raised:
                action()
            self.assertEqual(state, raised.exception.pgcode, raised.exception)

        cursor, other = self.cursor(), self.cursor()
        options = {"proto_version": "1", "publication_names": "p"}
        refused("58P01", lambda: cursor.create_replication_slot(self.slot, output_plugin="nothing"))
        refused("42704", lambda: cursor.start_replication(self.slot, options=options))
        cursor.create_replication_slot(self.slot, output_plugin="pgoutput")
        unknown = {**options, "publication_names": "q"}
        refused("42704", lambda: cursor.start_replication(self.slot, options=unknown))
        refused("22023", lambda: cursor.start_replication(self.slot, options=options, start_lsn="FFFFFFFF/0"))
        refused("0A000", lambda: cursor.execute("BASE_BACKUP"))
        cursor.start_replication(self.slot, options=options)
        refused("55006", lambda: other.start_replication(self.slot, options=options))
        self.sql("CREATE ROLE reader LOGIN; CREATE ROLE replicator LOGIN REPLICATION")
        with self.assertRaisesRegex(psycopg2.OperationalError, "must be superuser or replication role"):
            self.cursor(user="reader")
        self.cursor(user="replicator").execute("IDENTIFY_SYSTEM")

    def test_zz_idle_tables(self) -> None:
        """Among the last tests, because the setting concerns all slots."""
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', 'pgoutput')")
        self.sql("INSERT INTO t VALUES (1)")
        self.sql("INSERT INTO t VALUES (2)")
        cursor = self.stream()
        confirmed = self.next_transaction(cursor)[-1].data_start
        _, change, _ = self.next_transaction(cursor)
        cursor.send_feedback(flush_lsn=confirmed, force=True)
        stays = f"confirmed_flush_lsn - '0/0' = {confirmed} AND restart_lsn < confirmed_flush_lsn"
        c.wait_until(lambda: self.slot_has(stays), r.WAIT_S, "the confirmation")
        self.sql("ALTER SYSTEM SET steno.slot_retention = '2s'")
        self.addCleanup(self.sql, "ALTER SYSTEM RESET steno.slot_retention")
        c.wait_until(lambda: self.slot_has("wal_status <> 'reserved'"), r.WAIT_S, "the end of the retention")
        self.sql("ALTER SYSTEM RESET steno.slot_retention")
        node = clients.node()
        c.wait_until(lambda: node.metric("steno_slot_retention_seconds") > 2, r.WAIT_S, "the setting")
        self.assertTrue(self.slot_has(f"wal_status = 'unreserved' AND {stays}"))
        self.disconnect(cursor)
        with self.assertRaisesRegex(psycopg2.Error, "no longer retained"):
            self.stream(confirmed)
        self.sql("DELETE FROM t WHERE id = 1")
        self.assertEqual(b"D", self.next_transaction(self.stream(change.data_start))[1].payload[:1])

    def test_zz_lost_slot(self) -> None:
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', 'wal2json')")
        self.sql("ALTER SYSTEM SET steno.slot_retention = '1s'")
        self.addCleanup(self.sql, "ALTER SYSTEM RESET steno.slot_retention")
        status = f"SELECT wal_status FROM pg_replication_slots WHERE slot_name = '{self.slot}'"
        c.wait_until(lambda: self.sql(status) == [("lost",)], r.WAIT_S, "the loss of the slot")
        with self.assertRaisesRegex(psycopg2.Error, "steno.slot_retention"):
            self.cursor().start_replication(self.slot)
        self.sql(f"SELECT pg_drop_replication_slot('{self.slot}')")


if __name__ == "__main__":
    unittest.main()
