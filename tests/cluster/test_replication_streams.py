"""Steno's streams against PostgreSQL's, message by message, and the life of the operation log.

STENO_STREAM_SEED and STENO_STREAM_SECONDS choose the first seed, and how long to go on with more.
Every third seed has its tables in a tablespace. STENO_STREAM_TABLESPACE=named does that for the other tests.
"""

import contextlib
import json
import os
import random
import re
import struct
import time
import typing
import unittest

import psycopg2
import psycopg2.errors
import psycopg2.extras

import stream_generator
from harness import cluster as c
from harness import replication as r

TRANSACTIONS = 40
PLUGINS = ["pgoutput", "test_decoding", "wal2json"]


def split_relation(data: bytes) -> tuple[bytes, list[object]]:
    """Returns the table's name, and the description without the OIDs of user-defined types."""
    schema, name, rest = data[5:].split(b"\0", 2)
    identity, rest = rest[:1], rest[3:]
    keys, columns = [], []
    while rest:
        column, tail = rest[1:].split(b"\0", 1)
        oid, modifier = struct.unpack(">Ii", tail[:8])
        keys.append(rest[0])
        columns.append((column, oid if oid < 16384 else None, modifier))
        rest = tail[8:]
    if not any(keys):  # Steno sends such a table as REPLICA IDENTITY FULL
        identity, keys = b"f", [1] * len(keys)
    return schema + b"." + name, [identity, keys, columns]


def comparable_pgoutput(messages: list[bytes]) -> list[object]:
    """PostgreSQL repeats descriptions at will, so each change is paired with the latest one."""
    relations = {}
    out: list[object] = []
    for data in messages:
        kind = data[:1]
        if kind == b"R":
            relations[data[1:5]] = split_relation(data)
        elif kind in b"IUD":
            out.append((kind, relations[data[1:5]], data[5:]))
        elif kind == b"T":
            out.append((kind, data[5], [relations[data[i:i + 4]] for i in range(6, len(data), 4)]))
        elif kind == b"M":
            out.append((kind, data[1], data[10:]))
        elif kind in b"BC":
            out.append(kind)
    return out


def comparable_json(messages: list[bytes]) -> list[object]:
    """Only the extension sends empty transactions, and a stray comma before a lone message."""
    out: list[object] = []
    for message in (json.loads(text.replace(b'"change":[,', b'"change":[')) for text in messages):
        if message == {"action": "C"} and out[-1] == {"action": "B"}:
            out.pop()
        elif message.get("change") != []:
            out.append(message)
    return out


def comparable_text(messages: list[bytes]) -> list[object]:
    """Only PostgreSQL sends empty transactions."""
    return list(re.sub(rb"BEGIN\0COMMIT\0", b"", b"".join(m + b"\0" for m in messages)).split(b"\0"))


def peek(url: str, slot: str, options: str) -> list[bytes]:
    words = "".join(f", '{word}'" for word in re.split("[ =]", options))
    return [bytes(data) for data, in r.rows(
        url, f"SELECT data FROM pg_logical_slot_peek_binary_changes('{slot}', NULL, NULL{words})")]


def outcomes(url: str, statements: list[str]) -> list[tuple[str, bool]]:
    """Returns whether each statement has succeeded."""
    out = []
    with contextlib.closing(psycopg2.connect(url)) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        for sql in statements:
            if sql.startswith(("BEGIN", "SAVEPOINT", "ROLLBACK", "COMMIT")):
                cursor.execute(sql)
                continue
            try:
                cursor.execute(f"SAVEPOINT one; {sql}; RELEASE one")
                out.append((sql, True))
            except psycopg2.Error:
                cursor.execute("ROLLBACK TO one; RELEASE one")
                out.append((sql, False))
    return out


class Consumer:
    """Reads a pgoutput slot, is stopped again and again, and resumes as real consumers do."""

    def __init__(self, url: str, slot: str) -> None:
        self.url, self.slot = url, slot
        self.messages: list[typing.Any] = []

    def commits(self) -> list[int]:
        return [m.data_start for m in self.messages if m.payload[:1] == b"C"]

    def read(self, count: int, rule: str) -> None:
        last = self.messages[-1] if self.messages and rule == "stores the last LSN" else None
        while last is None and self.messages and self.messages[-1].payload[:1] != b"C":
            self.messages.pop()
        connection = psycopg2.connect(self.url,
                                      connection_factory=psycopg2.extras.LogicalReplicationConnection)
        with contextlib.closing(connection):
            cursor = connection.cursor()
            cursor.start_replication(self.slot, start_lsn=last.data_start if last else 0,
                                     options={"proto_version": "1", "publication_names": "everything"})
            # It skips what it has: up to that message, or else up to that commit.
            seeks = last.data_start if last and last.payload[:1] != b"C" else None
            applied, repeats = max(self.commits(), default=0), False
            while len(self.messages) < count:
                message = r.next_message(cursor)
                if message.payload[:1] == b"B":
                    repeats = struct.unpack(">Q", message.payload[1:9])[0] < applied
                if seeks is not None:
                    seeks = None if message.data_start == seeks else seeks
                elif not repeats and message.payload[:1] not in b"RY":
                    self.messages.append(message)
            end = self.messages[-1]
            flushed = {"confirms an LSN plus a length": end.data_start + len(end.payload),
                       "confirms a commit with the next": max(self.commits()[:-1], default=0)}
            cursor.send_feedback(flush_lsn=flushed.get(rule, 0), force=True)
        active = f"SELECT 1 FROM pg_replication_slots WHERE slot_name = '{self.slot}' AND active"
        c.wait_until(lambda: not r.rows(self.url, active), r.WAIT_S, "the end of the stream")


class StreamTest(unittest.TestCase):
    node: c.Node

    @classmethod
    def setUpClass(cls) -> None:
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start("--locality=region=eu")
        cls.node = cluster.nodes[0]
        r.rows(cls.node.url, "CREATE TABLESPACE named")
        r.rows(cls.node.url, "CREATE TABLESPACE confined WITH (regions = 'eu')")

    def setUp(self) -> None:
        self.slot = self.id().rpartition(".")[2]
        self.url = r.new_database(self.node.url, self.slot, os.environ.get("STENO_STREAM_TABLESPACE", ""))

    def sql(self, text: str) -> list[tuple[typing.Any, ...]]:
        return r.rows(self.url, text)

    def create_slot(self, plugin: str = "test_decoding") -> None:
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}', '{plugin}')")
        self.addCleanup(self.sql, f"SELECT pg_drop_replication_slot('{self.slot}')")

    def consume(self, upto: str = "NULL") -> list[str]:
        lines = self.sql(f"SELECT data FROM pg_logical_slot_get_changes('{self.slot}', {upto}, NULL)")
        return [re.sub(r"\[[a-z]+\]|table public.", "", line) for line, in lines
                if not line.startswith(("BEGIN", "COMMIT"))]

    def assert_same(self, expected: list[object], actual: list[object], what: str) -> None:
        for i, (wanted, got) in enumerate(zip(expected + [None], actual + [None])):
            self.assertEqual(wanted, got, f"{what}: item {i}, after {expected[max(i - 2, 0):i]}")

    def compare(self, seed: int, postgres: r.Postgres) -> None:
        generator = stream_generator.Generator(seed)
        tablespace = ["named", "confined", ""][seed % 3]
        urls = pg, steno = [r.new_database(postgres.url, f"seed{seed}"),
                            r.new_database(self.node.url, f"seed{seed}", tablespace)]
        publications = [generator.publication(name) for name in ("p", "q", "everything")]
        # With all three, every table is streamed from the start.
        plugins = PLUGINS if seed % 2 == 1 else ["pgoutput"]
        for url in urls:
            r.rows(url, ";".join([stream_generator.SCHEMA, *publications]))
            for plugin in plugins:
                r.rows(url, f"SELECT pg_create_logical_replication_slot('{plugin}', '{plugin}')")
        statements = [sql for _ in range(TRANSACTIONS) for sql in generator.transaction()]
        statements += ["BEGIN", "SELECT pg_logical_emit_message(false, 'beat', 'x')", "ROLLBACK",
                       "BEGIN", "INSERT INTO outbox VALUES (99)", "COMMIT"]
        self.assert_same([*outcomes(pg, statements)], [*outcomes(steno, statements)], f"seed {seed}")
        # PostgreSQL can omit the TRUNCATE of a root if only one of two publications is via the root.
        mixed = sum("via_partition_root = True" in sql for sql in publications[:2]) == 1
        omits = mixed and any(sql.startswith("TRUNCATE parts") for sql in statements)
        reads = [("pgoutput", comparable_pgoutput, f"proto_version=1 messages=true publication_names={names}")
                 for names in ("p", "q" if omits else "p,q", "everything")]
        reads += [("test_decoding", comparable_text, "include-xids=0"),
                  ("wal2json", comparable_json, "format-version=1 include-not-null=1"),
                  ("wal2json", comparable_json, "format-version=2 filter-tables=public.child")]
        for slot, comparable, options in reads:
            if slot in plugins:
                self.assert_same(comparable(peek(pg, slot, options)), comparable(peek(steno, slot, options)),
                                 f"seed {seed}, {slot} {options}, {publications}")
        self.check_resumption(steno, generator.rng)
        for url, server in zip(urls, (postgres.url, self.node.url)):
            for plugin in plugins:
                r.rows(url, f"SELECT pg_drop_replication_slot('{plugin}')")
            r.rows(server, f"DROP DATABASE seed{seed} WITH (FORCE)")

    def check_resumption(self, url: str, rng: random.Random) -> None:
        whole = [data for data in peek(url, "pgoutput", "proto_version=1 publication_names=everything")
                 if data[:1] not in b"RY"]
        if len(whole) < 6:
            return
        consumer = Consumer(url, "pgoutput")
        rules = ["stores the last LSN", "confirms an LSN plus a length", "confirms a commit with the next"]
        for count, rule in zip([*sorted(rng.sample(range(1, len(whole)), 5)), len(whole)], rules * 2):
            consumer.read(count, rule)
        self.assert_same([*whole], [m.payload for m in consumer.messages], "a resumed stream")

    def test_equals_postgres(self) -> None:
        seed = first = int(os.environ.get("STENO_STREAM_SEED", "1"))
        end = time.monotonic() + float(os.environ.get("STENO_STREAM_SECONDS", "0"))
        with r.Postgres() as postgres:
            while seed < first + 2 or time.monotonic() < end:
                self.compare(seed, postgres)
                seed += 1

    def test_one_statement_moves_unique_keys(self) -> None:
        """PostgreSQL refuses such statements, so its subscribers need them in an order that works."""
        self.sql("CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE); INSERT INTO t VALUES (1, 1), (2, 2)")
        self.create_slot()
        self.sql("UPDATE t SET u = u + 1")
        self.assertEqual(["t: UPDATE: id:2 u:3", "t: UPDATE: id:1 u:2"], self.consume())
        self.sql("UPDATE t SET u = 5 - u")
        self.assertEqual(["t: DELETE: id:1", "t: UPDATE: id:2 u:2", "t: INSERT: id:1 u:3"], self.consume())

    def test_one_statement_moves_ranges(self) -> None:
        self.sql("""CREATE TABLE t (id int PRIMARY KEY, r int4range, pad text,
                                    EXCLUDE USING gist (r WITH &&));
                    INSERT INTO t VALUES (1, '[0,10)'), (2, '[10,20)')""")
        self.create_slot()

        def sent(change: str) -> list[str]:
            self.sql(change)
            return [line.partition(" r[")[0].removeprefix("t: ") for line in self.consume()]

        later = "UPDATE t SET r = int4range(lower(r) + 5, upper(r) + 5)"
        self.assertEqual(["UPDATE: id:2", "UPDATE: id:1"], sent(later))
        self.assertEqual(["DELETE: id:1", "UPDATE: id:2", "INSERT: id:1"],
                         sent("UPDATE t SET r = int4range(30 - upper(r), 30 - lower(r))"))
        sent("""TRUNCATE t; INSERT INTO t SELECT g, int4range(g * 10, g * 10 + 10), repeat('x', 20000)
                FROM generate_series(1, 500) g""")
        self.assertEqual([f"UPDATE: id:{i}" for i in range(500, 0, -1)], sent(later))

    def test_a_statement_that_spills_moves_unique_keys(self) -> None:
        self.sql("CREATE TABLE t (id int PRIMARY KEY, pad text);"
                 "INSERT INTO t SELECT g, repeat('x', 20000) FROM generate_series(1, 500) g")
        self.create_slot()
        self.sql("UPDATE t SET id = id + 1")
        self.assertEqual([f"t: UPDATE: old-key: id:{i} new-tuple: id:{i + 1}" for i in range(500, 0, -1)],
                         [line.partition(" pad:")[0] for line in self.consume()])

    def test_tables_with_regions_send_every_operation(self) -> None:
        self.sql("CREATE TABLESPACE later")
        self.sql("CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE u (id int)")
        self.create_slot()
        both = "INSERT INTO t VALUES (1); INSERT INTO u VALUES (2); DELETE FROM t"
        sent = ["t: INSERT: id:1", "u: INSERT: id:2", "t: DELETE: id:1"]
        move = "ALTER TABLE t SET TABLESPACE"
        for change, expected in (
                (f"{move} confined; {both}; {move} pg_default", sent),
                (f"{both}; {move} confined; {both}", sent * 2),
                (f"{both}; {both}", sent * 2),
                (f"BEGIN; SAVEPOINT s; ALTER TABLE u ADD v int; {both}; ROLLBACK TO s; {both}; COMMIT", sent),
                ("INSERT INTO t VALUES (1); TRUNCATE t, u",
                 ["t: INSERT: id:1", "t, public.u: TRUNCATE: (no-flags)"]),
                (f"{move} later", []),
                ("CREATE TABLE n (id int) TABLESPACE confined; INSERT INTO n VALUES (3); DROP TABLE n",
                 ["n: INSERT: id:3"]),
                ("ALTER TABLESPACE later SET (regions = 'eu')", []),
                (both, sent)):
            with self.subTest(change):
                self.sql(change)
                self.assertEqual(expected, self.consume())

    def publish_partitions_of_both_kinds(self) -> None:
        self.sql(f"CREATE TABLESPACE {self.slot} WITH (regions = 'eu')")
        self.sql(f"""CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id);
                     CREATE TABLE bound PARTITION OF t FOR VALUES IN (1, 2) TABLESPACE {self.slot};
                     CREATE TABLE logged PARTITION OF t DEFAULT;
                     CREATE PUBLICATION p FOR TABLE t WITH (publish_via_partition_root)""")
        self.create_slot("pgoutput")

    def consume_kinds(self) -> str:
        kinds = self.sql(f"""SELECT chr(get_byte(data, 0)) FROM pg_logical_slot_get_binary_changes(
                               '{self.slot}', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')""")
        return "".join(kind for kind, in kinds if kind in "IUDT")

    def test_partitions_with_regions_leave_others_alone(self) -> None:
        self.publish_partitions_of_both_kinds()
        for change, expected in (
                ("INSERT INTO t VALUES (1), (3)", "II"),
                ("TRUNCATE bound", ""),
                ("TRUNCATE t; INSERT INTO t VALUES (1), (3)", "TII"),
                ("ALTER TABLE t ADD v int; UPDATE bound SET v = 1; ALTER TABLE t ALTER v TYPE text", "U"),
                ("DROP TABLE logged; TRUNCATE bound", ""),
                ("INSERT INTO t VALUES (2); TRUNCATE t", "IT")):
            with self.subTest(change):
                self.sql(change)
                self.assertEqual(expected, self.consume_kinds())

    def test_a_row_leaves_its_partition_before_it_enters_another(self) -> None:
        self.publish_partitions_of_both_kinds()
        for change, expected in (
                ("INSERT INTO t VALUES (1)", "I"),
                ("UPDATE t SET id = 3", "DI"),
                ("UPDATE t SET id = 1", "DI"),
                ("ALTER TABLE t ADD v int; UPDATE t SET id = 4; INSERT INTO t VALUES (2)", "DII"),
                ("TRUNCATE bound; INSERT INTO t VALUES (5), (1)", "II"),
                ("UPDATE t SET id = 6 WHERE id = 1; DROP TABLE bound", "DI")):
            with self.subTest(change):
                self.sql(change)
                self.assertEqual(expected, self.consume_kinds())

    def test_ddl_keeps_a_moved_row_in_order(self) -> None:
        self.publish_partitions_of_both_kinds()
        self.sql(f"""ALTER TABLE t ADD v int;
                     CREATE TABLE other PARTITION OF t FOR VALUES IN (9) TABLESPACE {self.slot}""")
        for change in ("ALTER TABLE t ALTER v TYPE text; UPDATE t SET id = 3 WHERE id = 1",
                       "UPDATE t SET id = 4 WHERE id = 1; DROP TABLE logged",
                       "UPDATE t SET id = 9 WHERE id = 1; DROP TABLE other"):
            with self.subTest(change):
                self.sql("INSERT INTO t VALUES (1)")
                self.sql(change)
                self.assertEqual("IDI", self.consume_kinds())
        self.sql("INSERT INTO t VALUES (1); ALTER TABLE t ALTER v TYPE int USING 0; DELETE FROM t")
        self.assertEqual("ID", self.consume_kinds())

    def test_later_ddl_hides_no_change(self) -> None:
        self.publish_partitions_of_both_kinds()
        self.sql(f"CREATE TABLE u (id int) TABLESPACE {self.slot}")
        for change, expected in (
                ("INSERT INTO t VALUES (1); ALTER TABLE t DETACH PARTITION bound; DELETE FROM bound", "I"),
                ("ALTER TABLE t ATTACH PARTITION bound FOR VALUES IN (2); INSERT INTO t VALUES (2);"
                 "TRUNCATE bound; DROP TABLE bound", "I"),
                ("INSERT INTO u VALUES (1); ALTER PUBLICATION p ADD TABLE u; INSERT INTO u VALUES (2);"
                 "ALTER PUBLICATION p DROP TABLE u; INSERT INTO u VALUES (3)", "I")):
            with self.subTest(change):
                self.sql(change)
                self.assertEqual(expected, self.consume_kinds())

    def test_a_new_slot_misses_no_table(self) -> None:
        self.sql("CREATE TABLE t (id int)")
        create = f"SELECT pg_create_logical_replication_slot('{self.slot}', 'test_decoding')"
        for write in ("CREATE TABLE u ()", "INSERT INTO t VALUES (1)"):
            with self.subTest(write), self.assertRaises(psycopg2.errors.ActiveSqlTransaction):
                self.sql(f"BEGIN; {write}; {create}")
        self.url = r.new_database(self.node.url, "first_slot")
        with contextlib.closing(psycopg2.connect(self.url)) as writer:
            writer.cursor().execute("CREATE TABLE u (id int); INSERT INTO u VALUES (1); SELECT random()")
            self.create_slot()
            self.assertRaises(psycopg2.errors.SerializationFailure, writer.commit)

    def test_initial_copy_sends_no_truncate(self) -> None:
        self.publish_partitions_of_both_kinds()
        self.sql(f"CREATE TABLE u (id int) TABLESPACE {self.slot}; ALTER PUBLICATION p ADD TABLE u")
        source = r.new_database(self.node.url, "copied")
        r.rows(source, "CREATE TABLE t (id) AS VALUES (1), (3); CREATE TABLE u (id) AS VALUES (1);"
                       "CREATE PUBLICATION p FOR ALL TABLES")
        r.rows(source, "SELECT pg_create_logical_replication_slot('copied', 'pgoutput')")
        self.sql(f"CREATE SUBSCRIPTION copied CONNECTION '{source}' PUBLICATION p WITH (create_slot = false)")
        self.addCleanup(self.sql, "DROP SUBSCRIPTION copied")
        r.wait_until_copied(self.url)
        self.assertEqual("III", self.consume_kinds())

    def test_truncate_keeps_its_place(self) -> None:
        self.sql("CREATE TABLE t (id int); CREATE TABLE u (id int)")
        self.create_slot()
        self.sql("TRUNCATE t")
        self.sql("TRUNCATE t")
        self.assertEqual(["t: TRUNCATE: (no-flags)"] * 2, self.consume())
        self.sql("""BEGIN; TRUNCATE u CASCADE; SAVEPOINT s; TRUNCATE t; ROLLBACK TO s;
                    ALTER TABLE u RENAME TO v; TRUNCATE v RESTART IDENTITY; INSERT INTO v VALUES (1);
                    TRUNCATE t; DROP TABLE v; COMMIT""")
        self.assertEqual(["u: TRUNCATE: cascade", "v: TRUNCATE: restart_seqs", "v: INSERT: id:1",
                          "t: TRUNCATE: (no-flags)"], self.consume())

    def test_commit_below_its_last_snapshot(self) -> None:
        self.sql("CREATE TABLE t (id int); CREATE TABLE u (id int)")
        self.create_slot()
        with contextlib.closing(psycopg2.connect(self.url)) as writer:
            cursor = writer.cursor()
            cursor.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED")
            cursor.execute("PREPARE add AS INSERT INTO t VALUES (1)")
            cursor.execute("SAVEPOINT first; EXECUTE add; ROLLBACK TO first; SELECT FROM u")
            # Unlike pg_current_wal_lsn(), the clock does not move the commit.
            (between,), = self.sql("SELECT '0/0'::pg_lsn + extract(epoch FROM clock_timestamp()) * 4096e6")
            cursor.execute("EXECUTE add")
            writer.commit()
        self.assertEqual(["t: INSERT: id:1"], self.consume(f"'{between}'") + self.consume())

    def test_later_commits_are_above_a_position(self) -> None:
        self.sql("CREATE TABLE t (id int)")
        self.create_slot()
        other = psycopg2.connect(self.url, connection_factory=psycopg2.extras.LogicalReplicationConnection)
        self.addCleanup(other.close)
        asker = other.cursor()
        for question, column in (("SELECT pg_current_wal_lsn()", 0), ("IDENTIFY_SYSTEM", 2),
                                 ("SELECT checkpoint_lsn FROM pg_control_checkpoint()", 0),
                                 ("SELECT pg_logical_emit_message(false, 'beat', '')", 0)):
            with self.subTest(question), contextlib.closing(psycopg2.connect(self.url)) as writer:
                writer.cursor().execute("SELECT FROM t; INSERT INTO t VALUES (1)")
                asker.execute(question)
                position = asker.fetchone()[column]
                writer.commit()
                self.sql(f"SELECT pg_replication_slot_advance('{self.slot}', '{position}')")
                self.assertEqual(["t: INSERT: id:1"], self.consume())
        self.sql("ALTER TABLE t ADD at pg_lsn DEFAULT pg_current_wal_lsn()")
        self.assertEqual([(True,)], self.sql("SELECT bool_and(at <= pg_current_wal_lsn()) FROM t"))

    def test_unlogged_rows_do_not_commit_after_a_slot_of_all_tables(self) -> None:
        for number, level in enumerate(("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED")):
            self.slot = f"unlogged{number}"
            url = self.url = r.new_database(self.node.url, self.slot)
            self.sql(f"SELECT pg_create_logical_replication_slot('published{number}', 'pgoutput')")
            self.addCleanup(r.rows, url, f"SELECT pg_drop_replication_slot('published{number}')")
            with self.subTest(level), contextlib.closing(psycopg2.connect(url)) as writer:
                writer.cursor().execute(f"""SET TRANSACTION ISOLATION LEVEL {level};
                    CREATE TABLE t (id int); INSERT INTO t VALUES (1); CREATE PUBLICATION p FOR TABLE t""")
                self.create_slot()
                self.assertRaises(psycopg2.errors.SerializationFailure, writer.commit)

    def test_a_publication_depends_only_on_its_tables(self) -> None:
        self.sql("CREATE TABLE t (id int); CREATE TABLE u (id int); CREATE SCHEMA s; CREATE TABLE s.v ()")
        self.create_slot()
        elsewhere = r.new_database(self.node.url, "elsewhere")
        for number, (tables, url) in enumerate([("TABLE u", self.url), ("TABLES IN SCHEMA s", self.url),
                                                ("ALL TABLES", elsewhere)]):
            with self.subTest(tables), contextlib.closing(psycopg2.connect(self.url)) as writer:
                # The server cannot replay a transaction whose client has seen a random number.
                writer.cursor().execute(f"CREATE PUBLICATION p{number} FOR {tables}; SELECT random()")
                r.rows(url, f"CREATE TABLE unrelated{number} ()")
                self.sql("SELECT FROM t")  # moves the next write
                writer.cursor().execute("INSERT INTO t VALUES (1)")
                writer.commit()

    def test_cleanup_after_a_truncate_fails_no_transaction(self) -> None:
        self.sql("CREATE TABLE t (id int); CREATE TABLE u (id int); CREATE PUBLICATION p FOR TABLE t")
        self.create_slot()
        self.sql("TRUNCATE t")
        with contextlib.closing(psycopg2.connect(self.url)) as writer:
            writer.cursor().execute("ALTER PUBLICATION p ADD TABLE u")
            time.sleep(12)  # the log is maintained every 10 s
            self.sql("SELECT FROM t")  # moves the next write
            writer.cursor().execute("INSERT INTO t VALUES (1)")
            writer.commit()

    def test_roles_are_sent_by_the_names_of_their_time(self) -> None:
        self.sql("CREATE TABLE t (who regrole); CREATE ROLE ann")
        self.create_slot()
        for sql in ["INSERT INTO t VALUES ('ann')", "ALTER ROLE ann RENAME TO anna",
                    "INSERT INTO t VALUES ('anna'); CREATE ROLE bob; INSERT INTO t VALUES ('bob')",
                    "DROP ROLE anna, bob"]:
            self.sql(sql)
        self.assertEqual([f"t: INSERT: who:'{name}'" for name in ("ann", "anna", "bob")], self.consume())

    def test_row_types_of_tables(self) -> None:
        self.sql("""CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE shape (n int, m mood);
                    CREATE TABLE t (id int PRIMARY KEY, s shape); INSERT INTO t VALUES (1, (1, 'sad'));
                    ALTER TABLE shape ADD more int""")
        self.create_slot()
        self.sql("UPDATE t SET id = 1")
        self.assertEqual(["t: UPDATE: id:1 s:'(1,sad,)'"], self.consume())
        self.sql("CREATE UNIQUE INDEX ON t (((s).n)); DELETE FROM t")
        self.assertEqual(["t: DELETE: id:1"], self.consume())

    def test_index_on_a_temporary_function(self) -> None:
        self.create_slot()
        self.sql("""CREATE TABLE t (id int); CREATE FUNCTION pg_temp.f(int) RETURNS int IMMUTABLE RETURN $1;
                    CREATE UNIQUE INDEX ON t (pg_temp.f(id)); INSERT INTO t VALUES (1)""")
        self.assertEqual(["t: INSERT: id:1"], self.consume())

    def test_identity_that_admits_nulls_sends_the_whole_row(self) -> None:
        self.sql("""CREATE TABLE t (id int NOT NULL UNIQUE, v int);
                    ALTER TABLE t REPLICA IDENTITY USING INDEX t_id_key; ALTER TABLE t ALTER id DROP NOT NULL;
                    INSERT INTO t VALUES (NULL, 1), (NULL, 2)""")
        self.create_slot()
        self.sql("DELETE FROM t WHERE v = 2")
        self.assertEqual(["t: DELETE: v:2"], self.consume())

    def test_filter_on_the_whole_row(self) -> None:
        self.sql("CREATE TABLE t (a int, b int); CREATE PUBLICATION p FOR TABLE t WHERE (t IS NOT NULL)")
        self.create_slot("pgoutput")
        self.sql("ALTER TABLE t RENAME b TO c; INSERT INTO t VALUES (1, 1), (2, NULL)")
        messages = peek(self.url, self.slot, "proto_version=1 publication_names=p")
        self.assertEqual(b"BRIC", bytes(one[0] for one in messages))

    def test_false_precondition_consumes_nothing(self) -> None:
        self.sql("""CREATE TABLE t (id int);
                    CREATE FUNCTION is_due() RETURNS bool STABLE LANGUAGE plpgsql
                      AS 'BEGIN RETURN false; END'""")
        self.create_slot()
        self.sql("INSERT INTO t VALUES (1)")
        changes = f"SELECT data FROM pg_logical_slot_get_changes('{self.slot}', NULL, NULL) WHERE"
        for condition in ("NOT EXISTS (TABLE t)", "data <> '' AND now() < 'epoch'", "is_due()"):
            self.assertEqual([], self.sql(f"{changes} {condition}"))
        self.assertEqual(3, len(self.sql(f"{changes} NOT is_due()")))

    def wait_for_collection(self) -> None:
        (then,), = self.sql("SELECT now()::text")
        self.sql("ALTER SYSTEM SET steno.gc_ttl = '1s'")
        self.addCleanup(self.sql, "ALTER SYSTEM RESET steno.gc_ttl")

        def is_collected() -> bool:
            self.sql("UPDATE churn SET n = n + 1")
            try:
                self.sql(f"SELECT FROM t AS OF SYSTEM TIME '{then}'")
            except psycopg2.Error as error:
                return bool(error.pgcode == "72000")
            return False

        self.sql("CREATE TABLE IF NOT EXISTS churn AS SELECT generate_series(1, 200) AS n")
        c.wait_until(is_collected, r.WAIT_S, "the collection of old versions")

    def test_slot_outlives_row_versions(self) -> None:
        self.sql("CREATE TABLE t (id int PRIMARY KEY, v int); CREATE TABLE gone (id int)")
        self.create_slot()
        self.sql("ALTER SYSTEM SET steno.slot_retention = '7d'")
        self.addCleanup(self.sql, "ALTER SYSTEM RESET steno.slot_retention")
        for sql in ["INSERT INTO t VALUES (1, 1)", "INSERT INTO gone VALUES (5)", "TRUNCATE gone",
                    "DROP TABLE gone", "ALTER TABLE t RENAME v TO w", "UPDATE t SET w = 2",
                    "ALTER TABLE t DROP w", "DELETE FROM t"]:
            self.sql(sql)
        self.wait_for_collection()
        self.assertEqual(["t: INSERT: id:1 v:1", "gone: INSERT: id:5", "gone: TRUNCATE: (no-flags)",
                          "t: UPDATE: id:1 w:2", "t: DELETE: id:1"],
                         [line for line in self.consume() if not line.startswith("churn")])

    def test_slot_needs_no_row_versions_of_a_table_with_regions(self) -> None:
        self.sql("CREATE TABLE t (id int PRIMARY KEY)")
        self.create_slot()
        for sql in ["ALTER TABLE t SET TABLESPACE confined", "INSERT INTO t VALUES (1)", "DELETE FROM t"]:
            self.sql(sql)
        self.wait_for_collection()
        self.assertEqual(["t: INSERT: id:1", "t: DELETE: id:1"],
                         [line for line in self.consume() if not line.startswith("churn")])

    def test_exported_snapshot_lasts_until_the_next_command(self) -> None:
        self.sql("CREATE TABLE t AS SELECT generate_series(1, 20000) AS id, 0 AS v")
        other = psycopg2.connect(self.url, connection_factory=psycopg2.extras.LogicalReplicationConnection)
        self.addCleanup(other.close)
        exporter = other.cursor()
        exporter.execute(f"CREATE_REPLICATION_SLOT {self.slot} TEMPORARY LOGICAL pgoutput EXPORT_SNAPSHOT")
        snapshot = exporter.fetchone()[2]
        self.sql("ALTER SYSTEM SET steno.gc_ttl = '1s'")
        self.addCleanup(self.sql, "ALTER SYSTEM RESET steno.gc_ttl")
        for _ in range(3):
            self.sql("UPDATE t SET v = v + 1")
        time.sleep(15)  # the snapshot holds back the collection, so there is no event to wait for
        self.assertEqual([(0,)], self.sql("BEGIN ISOLATION LEVEL REPEATABLE READ;"
                                          f"SET TRANSACTION SNAPSHOT '{snapshot}'; SELECT sum(v) FROM t"))
        exporter.execute("SELECT 1")
        self.wait_for_collection()

    def test_new_slot_needs_no_rows_from_before_its_marks(self) -> None:
        self.sql("CREATE TABLE t (id int PRIMARY KEY)")
        self.sql(f"SELECT pg_create_logical_replication_slot('{self.slot}_older', 'pgoutput')")
        self.addCleanup(self.sql, f"SELECT pg_drop_replication_slot('{self.slot}_older')")
        self.create_slot()
        self.wait_for_collection()


if __name__ == "__main__":
    unittest.main()
