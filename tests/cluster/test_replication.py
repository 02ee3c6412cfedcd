"""Logical replication between one Steno node and PostgreSQL, in both directions."""

import json
import os
import re
import socket
import subprocess
import threading
import unittest
import unittest.mock

import psycopg2

from harness import cluster as c
from harness import replication as r
from harness.prerequisites import requires

SCHEMA = """
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, u int UNIQUE, m mood, at timestamptz,
                doc jsonb, a int[], f float8, big text, twice int GENERATED ALWAYS AS (u * 2) STORED);
CREATE TABLE child (id int PRIMARY KEY, t int REFERENCES t, owner int, active bool);
CREATE UNIQUE INDEX ON child (owner) WHERE active;
CREATE TABLE "Key's ""less" (x int, y text);
ALTER TABLE "Key's ""less" REPLICA IDENTITY FULL;
CREATE TABLE parts (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (100);
CREATE TABLE high PARTITION OF parts DEFAULT;
"""
KEYLESS = '"Key\'s ""less"'
TABLES = ["t", "child", KEYLESS, "parts"]
ROWS = f"""
INSERT INTO t (u, m, at, doc, a, f, big)
  SELECT g, 'glad', now(), '{{"a": [1, "\\\\"]}}', ARRAY[g, NULL], 0.1 * g, E'tab\\t\\\\ é'
  FROM generate_series(1, 50) g;
UPDATE t SET big = (SELECT string_agg(md5(g::text), '') FROM generate_series(1, 500) g) WHERE id = 1;
INSERT INTO child VALUES (1, 1, 7, false), (2, 2, 7, true);
INSERT INTO {KEYLESS} VALUES (1, NULL), (1, NULL), (2, 'b'), (2, 'b');
INSERT INTO parts VALUES (1, 'a'), (200, 'b');
"""
# Each is a transaction. The first three depend on the order of their statements.
CHANGES = [
    "UPDATE t SET u = -1 WHERE id = 1; UPDATE t SET u = 1 WHERE id = 2; UPDATE t SET u = 2 WHERE id = 1",
    "UPDATE t SET u = 51 WHERE id = 50; UPDATE t SET u = 50 WHERE id = 49",
    "UPDATE child SET active = false WHERE id = 2; UPDATE child SET active = true WHERE id = 1",
    "UPDATE t SET id = DEFAULT WHERE id = 30; DELETE FROM t WHERE id > 10 AND id < 20",
    f"UPDATE {KEYLESS} SET y = 'c' WHERE ctid = (SELECT ctid FROM {KEYLESS} WHERE x = 1 LIMIT 1)",
    f"DELETE FROM {KEYLESS} WHERE ctid = (SELECT ctid FROM {KEYLESS} WHERE x = 2 LIMIT 1)",
    "UPDATE parts SET id = 300 WHERE id = 1",
    "TRUNCATE high; INSERT INTO parts SELECT g, 'bulk' FROM generate_series(90, 190) g",
]


JSON_SCHEMA = """
CREATE SCHEMA w; CREATE TYPE w.mood AS ENUM ('sad'); CREATE TYPE "Mood" AS ENUM ('so so');
CREATE DOMAIN w.qty AS int; CREATE DOMAIN flag AS bool; CREATE DOMAIN mail AS varchar(20);
CREATE TYPE pair AS (a int, b text);
CREATE TABLE t (id int, gone int, vc varchar(9), n numeric(6, 2), f float8, b bytea, ts timestamptz(3),
                j jsonb, a int[], m w.mood, ms w.mood[], q "Mood", qs "Mood"[], d w.qty, ds w.qty[], fl flag,
                ma mail, p pair, "Odd name" char(2), o bool NOT NULL DEFAULT true,
                twice int GENERATED ALWAYS AS (id * 2) STORED, PRIMARY KEY (vc, id));
ALTER TABLE t DROP gone;
CREATE TABLE wide (a serial, b text, m w.mood DEFAULT 'sad');
ALTER TABLE wide REPLICA IDENTITY FULL
"""
JSON_CHANGES = [
    """INSERT INTO t VALUES (1, E'é"\\n', 1.5, 'NaN', '\\x01', '2020-01-01 00:00Z', '{"a": 1}', '{1,NULL}',
                             'sad', '{sad}', 'so so', '{"so so"}', 3, '{4}', true, 'a@b', (1, 'x y'), 'x')""",
    "UPDATE t SET f = 1e100", "DELETE FROM t",
    "INSERT INTO wide VALUES (1, NULL)", "UPDATE wide SET a = 2", "DELETE FROM wide",
]
JSON_OPTIONS = [
    "include-pk=1 include-type-oids=1 include-not-null=1 include-column-positions=1",
    "include-pk=1 include-types=0 include-schemas=0 include-transaction=0",
    "include-typmod=0",
    "include-domain-data-type=1 include-type-oids=1",
    "include-domain-data-type=1 include-typmod=0",
    "actions=insert include-default=1",
]


class ReplicationTest(unittest.TestCase):
    node: c.Node
    postgres: r.Postgres

    @classmethod
    def setUpClass(cls) -> None:
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start("--locality=region=eu")
        cls.node = cluster.nodes[0]
        cls.postgres = cls.enterClassContext(r.Postgres())

    def setUp(self) -> None:
        self.name = self.id().rpartition(".")[2]
        self.steno = r.new_database(self.node.url, self.name)
        self.pg = r.new_database(self.postgres.url, self.name)

    def both(self, sql: str) -> None:
        r.rows(self.steno, sql)
        r.rows(self.pg, sql)

    def subscribe(self, source: str, target: str, publication: str = "FOR ALL TABLES") -> None:
        r.rows(source, f"CREATE PUBLICATION p {publication}")
        r.rows(target, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{source}' PUBLICATION p")
        self.addCleanup(r.rows, target, f"DROP SUBSCRIPTION {self.name}")

    def check_all_changes(self, source: str, target: str) -> None:
        self.both(SCHEMA)
        r.rows(source, ROWS)
        self.subscribe(source, target)
        r.wait_until_copied(target)
        for change in CHANGES:
            r.rows(source, change)
        r.wait_until_equal(source, target, *reversed(TABLES))

    def check_filters(self, source: str, target: str) -> None:
        r.rows(source, """CREATE TABLE t (id int PRIMARY KEY, v text, secret text) PARTITION BY HASH (id);
                          CREATE TABLE t0 (secret text, v text, id int NOT NULL);
                          ALTER TABLE t ATTACH PARTITION t0 FOR VALUES WITH (MODULUS 1, REMAINDER 0);
                          INSERT INTO t VALUES (1, 'a', 's'), (10, 'b', 's'), (11, 'c', 's')""")
        r.rows(target, "CREATE TABLE t (id int PRIMARY KEY, v text)")
        self.subscribe(source, target,
                       "FOR TABLE t (id, v) WHERE (id >= 10) WITH (publish_via_partition_root)")
        r.wait_until_copied(target)
        r.rows(source, "UPDATE t SET id = 2 WHERE id = 10; UPDATE t SET id = 12 WHERE id = 1")
        c.wait_until(lambda: r.contents(target, "t") == ["(11,c)", "(12,a)"], r.WAIT_S, "filtered rows")

    def test_out(self) -> None:
        self.check_all_changes(self.steno, self.pg)

    def test_in(self) -> None:
        self.check_all_changes(self.pg, self.steno)
        self.assertEqual([("streaming", 0)],
                         r.rows(self.steno, "SELECT state, missing_rows FROM steno.subscription_status()"))

    def test_filters_out(self) -> None:
        self.check_filters(self.steno, self.pg)

    def test_filters_in(self) -> None:
        self.check_filters(self.pg, self.steno)

    def test_root_without_partitions_out(self) -> None:
        r.rows(self.steno, "CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id)")
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY)")
        self.subscribe(self.steno, self.pg, "FOR TABLE t WITH (publish_via_partition_root)")
        self.assertEqual([(1,)], r.rows(self.pg, "SELECT count(*) FROM pg_subscription_rel"))
        r.wait_until_copied(self.pg)
        for change in ("CREATE TABLE part PARTITION OF t DEFAULT; INSERT INTO t VALUES (1)",
                       "DROP TABLE part; TRUNCATE t"):
            r.rows(self.steno, change)
            r.wait_until_equal(self.steno, self.pg, "t")

    def test_object_identifiers_out(self) -> None:
        self.both("CREATE TYPE mood AS ENUM (); CREATE SCHEMA other; CREATE TABLE other.u ();"
                  "CREATE TABLE t (id int PRIMARY KEY, r regclass, n regnamespace, types regtype[])")
        self.subscribe(self.steno, self.pg, "FOR TABLE t")
        r.wait_until_copied(self.pg)
        r.rows(self.steno, "INSERT INTO t VALUES (1, 'other.u', 'other', '{int4,mood}')")
        c.wait_until(lambda: r.contents(self.pg, "t"), r.WAIT_S, "the row")
        self.assertEqual(r.contents(self.steno, "t"), r.contents(self.pg, "t"))

    @requires(r.POSTGRES_18, "PostgreSQL 18")
    def test_generated_columns_out(self) -> None:
        target = self.enterContext(r.Postgres(18)).url
        for table in ("whole", "listed"):
            r.rows(target, f"CREATE TABLE {table} (id int PRIMARY KEY, a int, b int, v int)")
            r.rows(self.steno, f"""CREATE TABLE {table} (id int PRIMARY KEY,
                a int GENERATED ALWAYS AS (id * 2) STORED, b int GENERATED ALWAYS AS (id * 3) STORED,
                v int GENERATED ALWAYS AS (-id) VIRTUAL); INSERT INTO {table} VALUES (1), (2)""")
        publication = "FOR TABLE whole, listed (id, b) WITH (publish_generated_columns = stored)"
        with self.assertRaisesRegex(psycopg2.Error, "needs version 18"):
            r.rows(self.steno, f"SET steno.postgres_version = 17; CREATE PUBLICATION p {publication}")
        r.rows(self.steno, f"ALTER DATABASE {self.name} SET steno.postgres_version = 18")
        with self.assertRaisesRegex(psycopg2.Error, 'generated column "v"'):
            r.rows(self.steno, "CREATE PUBLICATION p FOR TABLE listed (id, v)")
        self.subscribe(self.steno, target, publication)
        self.assertEqual([("s",)], r.rows(self.steno, "SELECT pubgencols FROM pg_publication"))
        r.wait_until_copied(target)
        r.rows(self.steno, "UPDATE whole SET id = 3 WHERE id = 2; UPDATE listed SET id = 3 WHERE id = 2")
        c.wait_until(lambda: r.contents(target, "whole") == ["(1,2,3,)", "(3,6,9,)"], r.WAIT_S, "the update")
        self.assertEqual(["(1,,3,)", "(3,,9,)"], r.contents(target, "listed"))

    def test_origin_none_leaves_out_subscribed_changes(self) -> None:
        self.both("CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.steno, "CREATE PUBLICATION p FOR TABLE t")
        r.rows(self.steno, "SELECT pg_create_logical_replication_slot('origins', 'pgoutput')")
        self.addCleanup(r.rows, self.steno, "SELECT pg_drop_replication_slot('origins')")
        r.rows(self.pg, "INSERT INTO t VALUES (1)")
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        r.rows(self.pg, "TRUNCATE t; INSERT INTO t VALUES (2)")
        r.wait_until_equal(self.pg, self.steno, "t")
        r.rows(self.steno, "SET session_replication_role = replica; DELETE FROM t")
        for origin, expected in (("any", "BICBTICBDC"), ("none", "BDC")):
            kinds = r.rows(self.steno, f"""SELECT chr(get_byte(data, 0))
                FROM pg_logical_slot_peek_binary_changes('origins', NULL, NULL, 'proto_version', '1',
                                                         'publication_names', 'p', 'origin', '{origin}')""")
            self.assertEqual(expected, "".join(kind for kind, in kinds if kind != "R"))

    @requires(r.POSTGRES_18, "PostgreSQL 18")
    def test_origin_none_replicates_in_both_directions(self) -> None:
        ends = (self.steno, self.enterContext(r.Postgres(18)).url)
        r.rows(self.steno, f"ALTER DATABASE {self.name} SET steno.postgres_version = 18")
        for end in ends:
            r.rows(end, "CREATE TABLE t (id int); CREATE PUBLICATION p FOR TABLE t")
        for end, other in (ends, ends[::-1]):
            r.rows(end, f"CREATE SUBSCRIPTION mutual CONNECTION '{other}' PUBLICATION p "
                        "WITH (origin = NONE, copy_data = false)")
            self.addCleanup(r.rows, end, "DROP SUBSCRIPTION mutual")
        # A row that came back would arrive before the next one.
        for n in range(4):
            r.rows(ends[n % 2], f"INSERT INTO t VALUES ({n})")
            r.wait_until_equal(*ends, "t")
        self.assertEqual(["(0)", "(1)", "(2)", "(3)"], r.contents(self.steno, "t"))
        shown = "SELECT suborigin FROM pg_subscription WHERE subname = 'mutual'"
        self.assertEqual([("none",)], r.rows(self.steno, shown))
        with self.assertRaisesRegex(psycopg2.Error, "unrecognized origin"):
            r.rows(self.steno, "ALTER SUBSCRIPTION mutual SET (origin = other)")
        r.rows(self.steno, "ALTER SUBSCRIPTION mutual SET (origin = any)")
        self.assertEqual([("any",)], r.rows(self.steno, shown))

    def test_schema_changes_out(self) -> None:
        r.rows(self.steno, "CREATE TABLE t (id int PRIMARY KEY, v int)")
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY, v bigint, w int DEFAULT 7, x int)")
        self.subscribe(self.steno, self.pg)
        r.wait_until_copied(self.pg)
        for change in [
                "INSERT INTO t VALUES (1, 1), (2, 2)",
                "CREATE INDEX ON t (v)",
                "UPDATE t SET v = 3 WHERE id = 1; ALTER TABLE t ADD w int DEFAULT 7 + floor(random());"
                "INSERT INTO t VALUES (3, 3, 3); UPDATE t SET w = 8 WHERE id = 2",
                "INSERT INTO t VALUES (4, 4, 4)"]:
            r.rows(self.steno, change)
        r.wait_until_equal(self.steno, self.pg, "(SELECT id, v, w FROM t)")
        r.rows(self.steno, "ALTER TABLE t ADD x int; UPDATE t SET x = id; ALTER TABLE t ALTER v TYPE bigint")
        r.wait_until_equal(self.steno, self.pg, "t")

    def test_tables_with_regions_out(self) -> None:
        r.rows(self.steno, f"CREATE TABLESPACE {self.name} WITH (regions = 'eu')")
        schema = """CREATE TABLE rewritten (id int PRIMARY KEY, v int, w int) {0};
                    CREATE TABLE appended (LIKE rewritten INCLUDING ALL) {0};
                    CREATE TABLE outbox (id int PRIMARY KEY) {0};
                    CREATE TABLE parent (id int PRIMARY KEY);
                    CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent) {0};"""
        r.rows(self.steno, schema.format(f"TABLESPACE {self.name}") + """
            CREATE PUBLICATION p FOR TABLE rewritten, parent, child;
            CREATE PUBLICATION q FOR TABLE appended, outbox WITH (publish = 'insert, update')""")
        r.rows(self.pg, schema.format("") + "INSERT INTO rewritten VALUES (100)")
        r.rows(self.pg, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{self.steno}' PUBLICATION p, q "
                        "WITH (copy_data = false)")
        self.addCleanup(r.rows, self.pg, f"DROP SUBSCRIPTION {self.name}")
        for table in ("rewritten", "appended"):
            r.rows(self.steno, f"INSERT INTO {table} VALUES (1, 1)")
            r.rows(self.steno, f"""ALTER TABLE {table} ALTER v SET DEFAULT 0; UPDATE {table} SET w = 2;
                                   ALTER TABLE {table} ALTER v TYPE text""")
        for change in ["INSERT INTO outbox VALUES (1); DELETE FROM outbox",
                       "INSERT INTO parent VALUES (1); INSERT INTO child VALUES (1, 1)",
                       "TRUNCATE parent, child", "INSERT INTO parent VALUES (9)"]:
            r.rows(self.steno, change)
        r.wait_until_equal(self.steno, self.pg, "parent", "child", "appended")
        self.assertEqual(["(1,1,2)", "(100,,)"], r.contents(self.pg, "rewritten"))
        self.assertEqual(["(1)"], r.contents(self.pg, "outbox"))

    def test_wal2json_equals_the_extension(self) -> None:
        def messages(url: str, options: str) -> list[object]:
            words = ", ".join(f"'{word}'" for word in re.split("[ =]", options))
            texts = r.rows(url, "SELECT data FROM "
                                f"pg_logical_slot_peek_changes('{self.name}', NULL, NULL, {words})")
            # The OIDs of user-defined types differ, and only the extension sends empty transactions.
            parsed = [json.loads(re.sub(r"(?<=[:,[])\d{5,}\b", "0", text)) for text, in texts]
            return [one for one in parsed if one.get("change") != [] and one.get("action") not in ("B", "C")]

        self.both(JSON_SCHEMA)
        self.both(f"SELECT pg_create_logical_replication_slot('{self.name}', 'wal2json')")
        self.addCleanup(self.both, f"SELECT pg_drop_replication_slot('{self.name}')")
        for change in JSON_CHANGES:
            self.both(change)
        self.maxDiff = None
        for options in (f"format-version={version} {more}" for version in (1, 2) for more in JSON_OPTIONS):
            with self.subTest(options):
                self.assertEqual(messages(self.pg, options), messages(self.steno, options))

    def wait_for_error(self, text: str) -> str:
        def error() -> str:
            (found,), = r.rows(self.steno, "SELECT error FROM steno.subscription_status()")
            return found if text in (found or "") else ""
        return c.wait_until(error, r.WAIT_S, f"the error {text}")

    def test_defaults_use_the_time_zone_of_the_database_in(self) -> None:
        r.rows(self.steno, f"ALTER DATABASE {self.name} SET TimeZone = 'Asia/Tokyo'")
        self.both("CREATE TABLE t (at timestamptz PRIMARY KEY)")
        r.rows(self.steno, "ALTER TABLE t ADD zone text DEFAULT current_setting('TimeZone')")
        r.rows(self.pg, "INSERT INTO t VALUES ('2020-01-01 00:00Z')")
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        r.rows(self.pg, "INSERT INTO t VALUES (now()); UPDATE t SET at = at + '1 h'")
        r.wait_until_equal(self.pg, self.steno, "(SELECT at FROM t)")
        self.assertEqual([("Asia/Tokyo",)] * 2, r.rows(self.steno, "SELECT zone FROM t"))

    def test_errors_in(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY, v int); CREATE PUBLICATION early FOR TABLE t")
        for source, publication, error in [
                (self.pg, "early", 'relation "public.t" does not exist'),
                (self.pg, "nothing", "does not exist on the publisher"),
                (f"host=127.0.0.1 port={c.free_ports(1)[0]}", "early", "could not connect to the publisher"),
                ("nonsense", "early", "invalid connection string")]:
            with self.assertRaisesRegex(psycopg2.Error, error):
                r.rows(self.steno, f"CREATE SUBSCRIPTION s CONNECTION '{source}' PUBLICATION {publication}")
        r.rows(self.steno, "CREATE TABLE t (id int PRIMARY KEY)")
        self.subscribe(self.pg, self.steno)
        self.wait_for_error('missing replicated column "v"')
        r.rows(self.steno, "ALTER TABLE t ADD v int CONSTRAINT positive CHECK (v > 0)")
        r.wait_until_copied(self.steno)
        for row in ["1, 1", "2, -2", "3, 3"]:
            r.rows(self.pg, f"INSERT INTO t VALUES ({row})")
        lsn = self.wait_for_error('violates check constraint "positive"').split()[-1].rstrip(")")
        c.wait_until(lambda: r.contents(self.steno, "t") == ["(1,1)"], r.WAIT_S, "the row before")
        c.wait_until(lambda: self.node.metric("steno_subscriptions_failing") == 1, r.WAIT_S, "the metric")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} SKIP (lsn = '{lsn}')")
        c.wait_until(lambda: r.contents(self.steno, "t") == ["(1,1)", "(3,3)"], r.WAIT_S, "the row after")
        r.rows(self.pg, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication;"
                        "CREATE TABLE later (id int PRIMARY KEY); INSERT INTO later VALUES (1)")
        r.rows(self.steno, "CREATE TABLE later (id int PRIMARY KEY)")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} REFRESH PUBLICATION")
        r.wait_until_equal(self.pg, self.steno, "later")

    def test_another_publisher_in(self) -> None:
        table = "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t"
        slot = f"SELECT pg_create_logical_replication_slot('{self.name}', 'pgoutput')"
        switch = f"ALTER SUBSCRIPTION {self.name} CONNECTION '{{}}'".format
        r.rows(self.steno, table)
        with r.Postgres() as other:
            for url in (self.pg, other.url):
                r.rows(url, table)
                r.rows(url, slot)
            r.rows(other.url, "INSERT INTO t VALUES (-1)")
            self.advance_log(self.pg, beyond=other.url)
            r.rows(self.pg, "INSERT INTO t VALUES (1)")
            r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{self.pg}' PUBLICATION p "
                               "WITH (create_slot = false)")
            r.wait_until_equal(self.pg, self.steno, "t")
            r.rows(self.pg, "INSERT INTO t VALUES (2)")
            r.wait_until_equal(self.pg, self.steno, "t")
            self.advance_log(other.url, beyond=self.pg)
            r.rows(self.steno, switch(other.url))
            self.wait_for_error("the publisher has another log")
            # A slot that begins behind the position loses nothing, as after pg_upgrade.
            r.rows(other.url, f"SELECT pg_drop_replication_slot('{self.name}'); DELETE FROM t; "
                              "INSERT INTO t VALUES (1), (2)")
            r.rows(other.url, slot)
            r.rows(other.url, "INSERT INTO t VALUES (3)")
            r.wait_until_equal(other.url, self.steno, "t")
            r.rows(self.steno, f"DROP SUBSCRIPTION {self.name}")
        r.rows(self.pg, f"SELECT pg_drop_replication_slot('{self.name}')")

    def advance_log(self, url: str, beyond: str) -> None:
        (end,), = r.rows(beyond, "SELECT pg_current_wal_insert_lsn()")
        while r.rows(url, f"SELECT pg_current_wal_flush_lsn() <= '{end}'")[0][0]:
            r.rows(url, "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal()")

    def test_publisher_that_loses_commits_in(self) -> None:
        alter = f"ALTER SUBSCRIPTION {self.name}"
        with r.Postgres() as pg:
            for url in (pg.url, self.steno):
                r.rows(url, "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t")
            r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{pg.url}' PUBLICATION p")
            self.addCleanup(r.rows, self.steno, f"DROP SUBSCRIPTION {self.name}")
            self.addCleanup(r.rows, self.steno, f"{alter} DISABLE; {alter} SET (slot_name = NONE)")
            r.wait_until_copied(self.steno)
            r.rows(pg.url, "INSERT INTO t VALUES (1)")
            r.wait_until_equal(pg.url, self.steno, "t")
            pg.fail_over()
            pg.back_up()
            self.advance_log(pg.url, beyond=pg.url)
            r.rows(pg.url, "INSERT INTO t VALUES (2)")
            r.wait_until_equal(pg.url, self.steno, "t")
            pg.restore()
            self.wait_for_error("the publisher is behind")
            c.wait_until(lambda: r.rows(self.steno, "SELECT state FROM steno.subscription_status()")
                         == [("disabled",)], r.WAIT_S, "the subscription to disable itself")
            c.wait_until(lambda: self.node.metric("steno_subscriptions_failing") == 1, r.WAIT_S, "the metric")
            pg.restore(standby=True)
            r.rows(self.steno, f"{alter} ENABLE")
            self.wait_for_error("a standby that has not reached")
            r.rows(pg.url, "SELECT pg_promote()")
            r.rows(pg.url, "INSERT INTO t VALUES (3)")
            for _ in range(2):
                self.advance_log(pg.url, beyond=pg.url)
            self.wait_for_error("the publisher has another log")

    @requires(r.POSTGRES_18, "PostgreSQL 18")
    def test_failover_after_a_promotion_within_the_stream_in(self) -> None:
        alter = f"ALTER SUBSCRIPTION {self.name}"
        with r.Postgres(18) as pg:
            for url in (pg.url, self.steno):
                r.rows(url, "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t")
            r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{pg.url}' PUBLICATION p "
                               "WITH (enabled = false, copy_data = false)")
            r.rows(pg.url, "SET synchronous_commit = on; INSERT INTO t VALUES (1)")
            pg.back_up()
            pg.restore(standby=True)
            r.rows(self.steno, f"{alter} ENABLE")
            self.addCleanup(r.rows, self.steno, f"{alter} DISABLE")
            r.wait_until_equal(pg.url, self.steno, "t")
            r.rows(pg.url, "SELECT pg_promote()")
            self.advance_log(pg.url, beyond=pg.url)
            r.rows(pg.url, "INSERT INTO t VALUES (2)")
            r.wait_until_equal(pg.url, self.steno, "t")
            r.rows(self.steno, f"{alter} DISABLE")
            pg.restore()
            r.rows(pg.url, "INSERT INTO t VALUES (3)")
            for _ in range(3):
                self.advance_log(pg.url, beyond=pg.url)
            r.rows(self.steno, f"{alter} ENABLE")
            self.wait_for_error("the publisher has another log")

    @requires(r.POSTGRES_18, "PostgreSQL 18")
    def test_standby_with_few_senders_in(self) -> None:
        with r.Postgres(18) as pg:
            r.rows(pg.url, "ALTER SYSTEM SET max_wal_senders = 2")
            pg.restart()
            for url in (pg.url, self.steno):
                r.rows(url, "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t")
            r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{pg.url}' PUBLICATION p "
                               "WITH (enabled = false, copy_data = false)")
            pg.back_up()
            self.advance_log(pg.url, beyond=pg.url)
            r.rows(pg.url, "CHECKPOINT; SET synchronous_commit = on; INSERT INTO t VALUES (1)")
            pg.become_standby()
            r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} ENABLE")
            self.addCleanup(r.rows, self.steno, f"ALTER SUBSCRIPTION {self.name} DISABLE")
            r.wait_until_equal(pg.url, self.steno, "t")
            self.assertEqual([(1,)], r.rows(pg.url, "SELECT count(*) FROM pg_stat_replication"))
            r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} DISABLE")
            pg.restore()
            pg.fail_over()
            r.rows(pg.url, "INSERT INTO t VALUES (2)")
            for _ in range(3):
                self.advance_log(pg.url, beyond=pg.url)
            r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} ENABLE")
            self.wait_for_error("the publisher has another log")

    def test_another_log_on_the_same_timeline_in(self) -> None:
        alter = f"ALTER SUBSCRIPTION {self.name}"
        with r.Postgres() as pg:
            for url in (pg.url, self.steno):
                r.rows(url, "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t")
            r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{pg.url}' PUBLICATION p "
                               "WITH (enabled = false, copy_data = false)")
            self.addCleanup(r.rows, self.steno, f"{alter} DISABLE")
            pg.back_up()
            self.advance_log(pg.url, beyond=pg.url)
            r.rows(pg.url, "INSERT INTO t VALUES (1)")
            r.rows(self.steno, f"{alter} ENABLE")
            r.wait_until_equal(pg.url, self.steno, "t")
            r.rows(self.steno, f"{alter} DISABLE")
            pg.restore()
            r.rows(pg.url, "INSERT INTO t VALUES (2)")
            for _ in range(3):
                self.advance_log(pg.url, beyond=pg.url)
            r.rows(self.steno, f"{alter} ENABLE")
            self.wait_for_error("the publisher has another log")

    def test_another_log_after_the_copy_in(self) -> None:
        alter = f"ALTER SUBSCRIPTION {self.name}"
        with r.Postgres() as pg:
            for url in (pg.url, self.steno):
                r.rows(url, "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t")
            r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{pg.url}' PUBLICATION p "
                               "WITH (enabled = false)")
            self.addCleanup(r.rows, self.steno, f"{alter} DISABLE")
            r.rows(pg.url, "INSERT INTO t VALUES (1)")
            pg.back_up()
            self.advance_log(pg.url, beyond=pg.url)
            r.rows(self.steno, f"{alter} ENABLE")
            r.wait_until_equal(pg.url, self.steno, "t")
            r.rows(self.steno, f"{alter} DISABLE")
            pg.restore()
            r.rows(pg.url, "INSERT INTO t VALUES (2)")
            for _ in range(3):
                self.advance_log(pg.url, beyond=pg.url)
            r.rows(self.steno, f"{alter} ENABLE")
            self.wait_for_error("the publisher has another log")

    def test_another_log_from_before_the_copy_in(self) -> None:
        alter = f"ALTER SUBSCRIPTION {self.name}"
        with r.Postgres() as pg:
            for url in (pg.url, self.steno):
                r.rows(url, "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t")
            r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{pg.url}' PUBLICATION p "
                               "WITH (enabled = false)")
            self.addCleanup(r.rows, self.steno, f"{alter} DISABLE")
            r.rows(pg.url, "INSERT INTO t VALUES (1)")
            pg.back_up()
            r.rows(pg.url, "INSERT INTO t VALUES (2)")
            for _ in range(3):
                self.advance_log(pg.url, beyond=pg.url)
            pg.back_up("second primary")
            pg.restore()
            self.advance_log(pg.url, beyond=pg.url)
            r.rows(self.steno, f"{alter} ENABLE")
            origin = f"""SELECT 1 FROM pg_replication_origin_status JOIN pg_subscription s ON s.oid = local_id
                         WHERE subname = '{self.name}' AND remote_lsn > '0/0'"""
            c.wait_until(lambda: r.rows(self.steno, origin), r.WAIT_S, "the stream passes the copy")
            r.rows(self.steno, f"{alter} DISABLE")
            pg.restore(name="second primary")
            r.rows(self.steno, f"{alter} ENABLE")
            self.wait_for_error("the publisher has another log")

    def test_another_log_after_new_publications_in(self) -> None:
        alter = f"ALTER SUBSCRIPTION {self.name}"
        with r.Postgres() as pg:
            for url in (pg.url, self.steno):
                r.rows(url, "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t")
            r.rows(pg.url, "CREATE PUBLICATION q FOR TABLE t")
            r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{pg.url}' PUBLICATION p "
                               "WITH (enabled = false, copy_data = false)")
            self.addCleanup(r.rows, self.steno, f"{alter} DISABLE")
            pg.back_up()
            self.advance_log(pg.url, beyond=pg.url)
            r.rows(pg.url, "INSERT INTO t VALUES (1)")
            r.rows(self.steno, f"{alter} ENABLE")
            r.wait_until_equal(pg.url, self.steno, "t")
            r.rows(self.steno, f"{alter} DISABLE; {alter} SET PUBLICATION q WITH (refresh = false)")
            pg.restore()
            r.rows(pg.url, "INSERT INTO t VALUES (2)")
            for _ in range(3):
                self.advance_log(pg.url, beyond=pg.url)
            r.rows(self.steno, f"{alter} ENABLE")
            self.wait_for_error("the publisher has another log")

    def test_silent_first_host_in(self) -> None:
        self.both("CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.pg, "INSERT INTO t VALUES (1)")
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.subscribe(f"host=127.0.0.1,127.0.0.1 port={silent.getsockname()[1]},{self.postgres.port} "
                       f"user=root dbname={self.name} connect_timeout=2", self.steno)
        r.wait_until_copied(self.steno)

    def test_silent_first_address_in(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.fake_names()
        cluster.start()
        self.steno = r.new_database(cluster.nodes[0].url, self.name)
        self.both("CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.pg, "INSERT INTO t VALUES (1); CREATE PUBLICATION p FOR ALL TABLES")
        self.enterContext(socket.create_server(("127.0.0.2", self.postgres.port)))
        r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION 'host=two.test user=root "
                           f"port={self.postgres.port} dbname={self.name} connect_timeout=2' PUBLICATION p")
        self.addCleanup(r.rows, self.steno, f"DROP SUBSCRIPTION {self.name}")
        r.wait_until_equal(self.pg, self.steno, "t")

    def follow(self, schema: str, publication: str = "FOR ALL TABLES") -> None:
        self.both(schema)
        self.subscribe(self.pg, self.steno, publication)
        r.wait_until_copied(self.steno)

    def test_partitions_of_two_publications_are_copied_once_in(self) -> None:
        self.both("CREATE TABLE t (id int) PARTITION BY LIST (id); CREATE TABLE part PARTITION OF t DEFAULT")
        r.rows(self.pg, "INSERT INTO t VALUES (1); CREATE PUBLICATION leaves FOR TABLE t;"
                        "CREATE PUBLICATION root FOR TABLE t WITH (publish_via_partition_root)")
        r.rows(self.steno, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{self.pg}' PUBLICATION leaves, root")
        self.addCleanup(r.rows, self.steno, f"DROP SUBSCRIPTION {self.name}")
        r.wait_until_copied(self.steno)
        self.assertEqual(["(1)"], r.contents(self.steno, "t"))
        r.rows(self.pg, "INSERT INTO t VALUES (2)")
        r.wait_until_equal(self.pg, self.steno, "t")

    def test_renamed_tables_in(self) -> None:
        self.follow("CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE t_new (id int PRIMARY KEY)")
        self.both("ALTER TABLE t RENAME TO t_old; ALTER TABLE t_new RENAME TO t")
        r.rows(self.pg, "CREATE TABLE unknown AS SELECT 0 AS id;"
                        "INSERT INTO t VALUES (1); INSERT INTO t_old VALUES (2)")
        r.wait_until_equal(self.pg, self.steno, "t", "t_old")
        r.rows(self.pg, "ALTER TABLE t RENAME TO away; INSERT INTO away VALUES (3);"
                        "ALTER TABLE away RENAME TO t")
        r.wait_until_equal(self.pg, self.steno, "t")
        r.rows(self.steno, "ALTER TABLE t_old RENAME TO u")
        r.rows(self.pg, "ALTER TABLE t_old RENAME TO u; INSERT INTO u VALUES (4)")
        r.wait_until_equal(self.pg, self.steno, "u")
        r.rows(self.pg, "ALTER TABLE t RENAME TO v; INSERT INTO v VALUES (5)")
        self.wait_for_error('relation "public.v" does not exist')
        r.rows(self.steno, "ALTER TABLE t RENAME TO v")
        r.wait_until_equal(self.pg, self.steno, "v")

    def test_swapped_tables_in(self) -> None:
        swap = "ALTER TABLE a RENAME TO x; ALTER TABLE b RENAME TO a; ALTER TABLE x RENAME TO b;"
        alter = f"ALTER SUBSCRIPTION {self.name}"
        self.follow("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY)")
        r.rows(self.pg, swap + "INSERT INTO a VALUES (1)")
        self.wait_for_error('has renamed "public.b" to "public.a"')
        with self.assertRaisesRegex(psycopg2.Error, "rows of another table"):
            r.rows(self.steno, f"{alter} REFRESH PUBLICATION")
        r.rows(self.steno, swap)
        r.wait_until_equal(self.pg, self.steno, "a", "b")
        # With a backlog, before and after a refresh has recorded the new names.
        for row, refresh in ((2, False), (4, True)):
            r.rows(self.steno, f"{alter} DISABLE")
            r.rows(self.pg, f"INSERT INTO a VALUES ({row})")
            self.both(swap)
            r.rows(self.pg, f"INSERT INTO a VALUES ({row + 1})")
            if refresh:
                r.rows(self.steno, f"{alter} REFRESH PUBLICATION")
            r.rows(self.steno, f"{alter} ENABLE")
            r.wait_until_equal(self.pg, self.steno, "a", "b")
        r.rows(self.steno, swap)
        r.rows(self.pg, "INSERT INTO a VALUES (6)")
        r.rows(self.pg, swap)
        r.wait_until_equal(self.pg, self.steno, "a", "b")

    def test_table_replaced_at_the_publisher_in(self) -> None:
        create = "CREATE TABLE t (id int PRIMARY KEY);"
        self.follow(create)
        r.rows(self.pg, f"DROP TABLE t; {create} INSERT INTO t VALUES (1)")
        r.wait_until_equal(self.pg, self.steno, "t")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} REFRESH PUBLICATION")
        r.rows(self.pg, f"ALTER TABLE t RENAME TO t_old; {create} INSERT INTO t VALUES (2)")
        self.wait_for_error("given its name to another table")
        r.rows(self.steno, f"ALTER TABLE t RENAME TO t_old; {create}")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} REFRESH PUBLICATION")
        r.wait_until_equal(self.pg, self.steno, "t", "t_old")

    def test_replaced_table_in(self) -> None:
        self.follow("CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.steno, "ALTER TABLE t RENAME TO t_old; CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.pg, "INSERT INTO t VALUES (1)")
        self.wait_for_error("REFRESH PUBLICATION")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} REFRESH PUBLICATION")
        r.wait_until_equal(self.pg, self.steno, "t")
        self.assertEqual([], r.contents(self.steno, "t_old"))

    def test_identity_columns_in(self) -> None:
        self.follow("CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE TABLE t (code text PRIMARY KEY,"
                    "version int GENERATED ALWAYS AS IDENTITY, m mood, at date, big text)")
        r.rows(self.steno, "ALTER TABLE t ADD note text")
        r.rows(self.pg, "INSERT INTO t (code, big) SELECT 'a', string_agg(md5(g::text), '') "
                        "FROM generate_series(1, 500) g")
        published = "(SELECT code, version, m, at, big FROM t)"
        r.wait_until_equal(self.pg, self.steno, published)
        r.rows(self.steno, "UPDATE t SET note = 'local'")
        r.rows(self.pg, "UPDATE t SET version = DEFAULT, m = 'sad', at = '2020-01-01';"
                        "UPDATE t SET m = 'glad'")
        r.wait_until_equal(self.pg, self.steno, published)
        self.assertEqual([("local",)], r.rows(self.steno, "SELECT note FROM t"))

    def test_trigger_suppresses_an_update_beside_an_identity_in(self) -> None:
        self.follow("CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, v int)")
        r.rows(self.steno, """
            CREATE FUNCTION veto() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
            CREATE TRIGGER veto BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION veto();
            ALTER TABLE t ENABLE REPLICA TRIGGER veto""")
        r.rows(self.pg, "INSERT INTO t (v) VALUES (5); UPDATE t SET v = 1")
        self.assertEqual(["(1,5)"], c.wait_until(lambda: r.contents(self.steno, "t"), r.WAIT_S, "the row"))

    def test_deferrable_constraints_in(self) -> None:
        self.follow("""CREATE TABLE t (id int PRIMARY KEY, pos int UNIQUE DEFERRABLE);
                       CREATE TABLE parts (pos int UNIQUE DEFERRABLE) PARTITION BY RANGE (pos);
                       CREATE TABLE part PARTITION OF parts DEFAULT;
                       ALTER TABLE parts REPLICA IDENTITY FULL; ALTER TABLE part REPLICA IDENTITY FULL""",
                    "FOR ALL TABLES WITH (publish_via_partition_root)")
        swap = """INSERT INTO t VALUES (1, 1), (2, 2); UPDATE t SET pos = 3 - pos;
                  INSERT INTO parts VALUES (1), (2); UPDATE parts SET pos = pos + 1;"""
        r.rows(self.pg, f"{swap} TRUNCATE t, parts; {swap}")
        r.wait_until_equal(self.pg, self.steno, "t", "parts")
        r.rows(self.steno, "INSERT INTO t VALUES (3, 3)")
        r.rows(self.pg, "UPDATE t SET pos = 3 WHERE id = 1")
        self.assertIn("Key (pos)=(3)", self.wait_for_error("the transaction that commits at"))

    def test_expressions_run_as_the_owner_of_the_table_in(self) -> None:
        self.follow("CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.steno, """
            CREATE ROLE tenant; CREATE TABLE log (op text, who text, rows int); GRANT INSERT ON log TO tenant;
            CREATE FUNCTION caller() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN current_user; END';
            ALTER TABLE t OWNER TO tenant, ADD a text DEFAULT current_user, ADD b text DEFAULT caller();
            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
              INSERT INTO public.log SELECT tg_op, current_user, count(*) FROM public.t; RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER late AFTER INSERT ON t INITIALLY DEFERRED
              FOR EACH ROW EXECUTE FUNCTION note();
            CREATE TRIGGER wipe AFTER TRUNCATE ON t WHEN (current_user = 'tenant') EXECUTE FUNCTION note();
            ALTER TABLE t ENABLE REPLICA TRIGGER late; ALTER TABLE t ENABLE REPLICA TRIGGER wipe""")
        r.rows(self.pg, "TRUNCATE t; INSERT INTO t VALUES (1), (2)")
        self.assertEqual(["(1,tenant,tenant)", "(2,tenant,tenant)"],
                         c.wait_until(lambda: r.contents(self.steno, "t"), r.WAIT_S, "the rows"))
        self.assertEqual(["(INSERT,tenant,2)"] * 2 + ["(TRUNCATE,tenant,0)"], r.contents(self.steno, "log"))

    def test_stopped_worker_ends_its_statement_in(self) -> None:
        def changes() -> list[tuple[int, ...]]:
            return r.rows(self.steno, "SELECT pid FROM pg_stat_activity "
                                      "WHERE state = 'active' AND query LIKE 'INSERT%'")

        self.follow("CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.steno, "ALTER TABLE t ADD slow text DEFAULT pg_sleep(1000)::text")
        r.rows(self.pg, "INSERT INTO t VALUES (1)")
        c.wait_until(changes, r.WAIT_S, "the change")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} DISABLE")
        c.wait_until(lambda: not changes(), r.WAIT_S, "the end of the change")
        r.rows(self.steno, f"ALTER TABLE t DROP slow; ALTER SUBSCRIPTION {self.name} ENABLE")
        r.wait_until_equal(self.pg, self.steno, "t")

    def test_error_names_the_row_in(self) -> None:
        self.follow("CREATE TABLE t (id int PRIMARY KEY, v int)")
        r.rows(self.steno, "ALTER TABLE t ALTER v TYPE smallint")
        r.rows(self.pg, "INSERT INTO t VALUES (1, 1), (2, 100000), (3, 3)")
        self.wait_for_error('INSERT into "public"."t" with key ("id")=(2)')

    def check_stops(self, change: str, error: str) -> None:
        before = r.contents(self.steno, "t")
        r.rows(self.pg, change)
        self.wait_for_error(error)
        self.assertEqual(before, r.contents(self.steno, "t"))

    def test_generated_key_column_in(self) -> None:
        self.follow("CREATE TABLE t (tenant int, email text, "
                    "folded text GENERATED ALWAYS AS (lower(email)) STORED, PRIMARY KEY (tenant, folded))")
        r.rows(self.pg, "INSERT INTO t VALUES (1, 'Ann'), (1, 'Bob'), (2, 'Cy');"
                        "DELETE FROM t WHERE tenant = 2")
        r.wait_until_equal(self.pg, self.steno, "t")
        self.check_stops("DELETE FROM t WHERE email = 'Ann'", "matches 2 rows")

    def test_column_that_is_generated_only_here_in(self) -> None:
        self.follow("CREATE TABLE t (id int PRIMARY KEY, v int)")
        r.rows(self.steno, "ALTER TABLE t DROP v; ALTER TABLE t ADD v int GENERATED ALWAYS AS (id) STORED")
        self.check_stops("INSERT INTO t VALUES (1, 2)", 'missing replicated column "v"')

    def check_wider_key(self, identity: str) -> None:
        r.rows(self.pg, f"CREATE TABLE t (id int PRIMARY KEY, v text); ALTER TABLE t {identity}")
        r.rows(self.steno, "CREATE TABLE t (shop text DEFAULT 'new', id int, v text, PRIMARY KEY (shop, id))")
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        r.rows(self.pg, "INSERT INTO t VALUES (1, 'a'); UPDATE t SET v = 'b'")
        r.wait_until_equal(self.pg, self.steno, "(SELECT id, v FROM t)")
        r.rows(self.steno, "INSERT INTO t VALUES ('another', 1, 'b')")
        self.check_stops("UPDATE t SET v = 'c'", "matches 2 rows")
        r.rows(self.steno, "DELETE FROM t WHERE shop = 'another'")
        r.wait_until_equal(self.pg, self.steno, "(SELECT id, v FROM t)")

    def test_wider_key_in(self) -> None:
        self.check_wider_key("REPLICA IDENTITY DEFAULT")

    def test_wider_key_with_full_identity_in(self) -> None:
        self.check_wider_key("REPLICA IDENTITY FULL")

    def follow_into(self, local: str, identity: str = "DEFAULT", key: str = "PRIMARY KEY") -> None:
        r.rows(self.pg, f"CREATE TABLE t (id int {key}, v text); ALTER TABLE t REPLICA IDENTITY {identity}")
        r.rows(self.steno, local)
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        r.rows(self.pg, "INSERT INTO t VALUES (1, 'a'); UPDATE t SET v = 'b'")
        r.wait_until_equal(self.pg, self.steno, "(SELECT id, v FROM t)")

    def check_row_of_another_shop(self, change: str) -> None:
        r.rows(self.steno, "UPDATE t SET shop = 'old'")
        self.check_stops(change, "may have come from elsewhere")
        r.rows(self.steno, "UPDATE t SET shop = DEFAULT")
        r.wait_until_equal(self.pg, self.steno, "(SELECT id, v FROM t)")

    def test_row_of_another_shop_in(self) -> None:
        self.follow_into("CREATE TABLE t (shop text DEFAULT 'new', id int, v text, PRIMARY KEY (shop, id))")
        self.check_row_of_another_shop("UPDATE t SET v = 'c'")

    def test_row_of_another_shop_under_a_unique_key_in(self) -> None:
        self.follow_into("""CREATE TYPE shop AS ENUM ('old', 'new');
                            CREATE TABLE t (n serial PRIMARY KEY, shop shop NOT NULL DEFAULT 'new',
                                            id int NOT NULL, v text, UNIQUE (shop, id))""", "FULL")
        self.check_row_of_another_shop("DELETE FROM t")

    def test_row_of_another_shop_in_a_filled_column_in(self) -> None:
        fills = ["text DEFAULT public.shop()", "shop", "text DEFAULT current_database()", "text"]
        tables = [f"t{i}" for i in range(len(fills))]
        r.rows(self.pg, "".join(f"CREATE TABLE {t} (id int PRIMARY KEY, v text);"
                                f"INSERT INTO {t} VALUES (1, 'a');" for t in tables))
        r.rows(self.steno, """
            CREATE FUNCTION shop() RETURNS text RETURN 'new'; CREATE DOMAIN shop AS text DEFAULT 'new';
            CREATE FUNCTION mark() RETURNS trigger LANGUAGE plpgsql AS
              $$ BEGIN NEW.k = 'new'; RETURN NEW; END $$;"""
               + "".join(f"CREATE TABLE {t} (k {k}, id int, v text, PRIMARY KEY (k, id));"
                         for t, k in zip(tables, fills))
               + """CREATE TRIGGER mark BEFORE INSERT ON t3 FOR EACH ROW EXECUTE FUNCTION mark();
                    ALTER TABLE t3 ENABLE REPLICA TRIGGER mark""")
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        for t in tables:
            (own,), = r.rows(self.steno, f"SELECT k FROM {t}")
            r.rows(self.steno, f"UPDATE {t} SET k = 'old'")
            r.rows(self.pg, f"UPDATE {t} SET v = 'b'")
            self.wait_for_error(f'"{t}" that may have come from elsewhere')
            r.rows(self.steno, f"UPDATE {t} SET k = '{own}'")
            r.wait_until_equal(self.pg, self.steno, f"(SELECT id, v FROM {t})")

    def test_local_keys_that_keep_working_in(self) -> None:
        keys = ["serial PRIMARY KEY", "int GENERATED ALWAYS AS IDENTITY, PRIMARY KEY (k, id)",
                "timestamptz DEFAULT now(), PRIMARY KEY (k, id)", "int DEFAULT -1, PRIMARY KEY (k, id)",
                "char(5) DEFAULT 'it''s', PRIMARY KEY (k, id)",
                "date DEFAULT '2020-02-03', PRIMARY KEY (k, id)",
                "numeric(3, 1) DEFAULT 0.25, PRIMARY KEY (k, id)", "real DEFAULT 0.1, PRIMARY KEY (k, id)",
                "text DEFAULT now()::text, PRIMARY KEY (k, id)",
                "uuid DEFAULT public.new_id(), PRIMARY KEY (k, id)",
                "numeric DEFAULT public.epoch(), PRIMARY KEY (k, id)",
                "int DEFAULT 1, PRIMARY KEY (k, id), UNIQUE (id)"]
        r.rows(self.steno, """CREATE FUNCTION new_id() RETURNS uuid RETURN gen_random_uuid();
                              CREATE FUNCTION epoch() RETURNS numeric RETURN extract(epoch FROM now())""")
        tables = [f"t{i}" for i in range(len(keys))]
        r.rows(self.pg, "".join(f"CREATE TABLE {t} (id int PRIMARY KEY, v text);"
                                f"INSERT INTO {t} VALUES (1, 'a'), (2, 'a');" for t in tables))
        r.rows(self.steno, "".join(f"CREATE TABLE {t} (id int, v text, k {k});"
                                   for t, k in zip(tables, keys)))
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        r.rows(self.steno, f"UPDATE {tables[-1]} SET k = 2")
        r.rows(self.pg, "".join(f"UPDATE {t} SET v = 'b'; DELETE FROM {t} WHERE id = 2;" for t in tables))
        r.wait_until_equal(self.pg, self.steno, *(f"(SELECT id, v FROM {t})" for t in tables))

    def test_local_keys_with_triggers_keep_working_in(self) -> None:
        bodies = ["IF TG_OP = 'UPDATE' THEN NEW.k = OLD.k + 1; END IF",
                  "IF TG_OP = 'INSERT' THEN NEW.k = length(NEW.v); END IF",
                  "IF TG_OP = 'INSERT' THEN NEW.k = random() * 2; END IF",
                  "IF TG_OP = 'INSERT' AND NEW.v <> 'a' THEN RAISE 'not new'; END IF"]
        tables = [f"t{i}" for i in range(len(bodies))]
        for t, body in zip(tables, bodies):
            r.rows(self.pg, f"""CREATE TABLE {t} (id int PRIMARY KEY, v text);
                                INSERT INTO {t} SELECT generate_series(1, 10), 'a'""")
            r.rows(self.steno, f"""
                CREATE TABLE {t} (id int, v text, k int DEFAULT 0, PRIMARY KEY (id, k));
                CREATE FUNCTION f{t}() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN {body}; RETURN NEW; END$$;
                CREATE TRIGGER fill BEFORE INSERT OR UPDATE ON {t} FOR EACH ROW EXECUTE FUNCTION f{t}();
                ALTER TABLE {t} ENABLE REPLICA TRIGGER fill""")
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        r.rows(self.pg, "".join(f"UPDATE {t} SET v = v || 'b';" for t in tables) * 3)
        r.wait_until_equal(self.pg, self.steno, *(f"(SELECT id, v FROM {t})" for t in tables))

    def test_equal_rows_of_two_shops_in(self) -> None:
        self.follow_into("CREATE TABLE t (ours bool DEFAULT true, id int, v text, PRIMARY KEY (ours, id))",
                         "FULL")
        r.rows(self.steno, "INSERT INTO t VALUES (false, 1, 'b')")
        self.check_stops("DELETE FROM t", "matches 2 rows")

    def test_equal_rows_of_two_shops_with_a_trigger_in(self) -> None:
        self.follow_into("""
            CREATE TABLE t (shop text DEFAULT 'none', id int, v text, PRIMARY KEY (shop, id));
            CREATE FUNCTION mark() RETURNS trigger LANGUAGE plpgsql AS
              $$ BEGIN NEW.shop = 'new'; RETURN NEW; END $$;
            CREATE TRIGGER mark BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION mark();
            ALTER TABLE t ENABLE REPLICA TRIGGER mark""", "FULL")
        r.rows(self.steno, "INSERT INTO t VALUES ('another', 1, 'b')")
        self.check_stops("DELETE FROM t", "matches 2 rows")

    def test_duplicates_under_a_random_key_in(self) -> None:
        self.follow_into("CREATE TABLE t (k uuid PRIMARY KEY DEFAULT gen_random_uuid(), id int, v text)",
                         "FULL", key="")
        r.rows(self.pg, "INSERT INTO t VALUES (2, 'a'), (2, 'a');"
                        "DELETE FROM t WHERE ctid = (SELECT max(ctid) FROM t)")
        r.wait_until_equal(self.pg, self.steno, "(SELECT id, v FROM t)")

    def test_partition_with_another_identity_in(self) -> None:
        self.follow("""CREATE TABLE t (id int NOT NULL, v int) PARTITION BY HASH (id);
                       CREATE TABLE t0 PARTITION OF t (PRIMARY KEY (id))
                         FOR VALUES WITH (MODULUS 1, REMAINDER 0);
                       ALTER TABLE t REPLICA IDENTITY FULL""",
                    "FOR TABLE t WITH (publish_via_partition_root)")
        r.rows(self.pg, "INSERT INTO t VALUES (1, 1)")
        r.wait_until_equal(self.pg, self.steno, "t")
        self.check_stops("UPDATE t SET v = 2", "sent no replica identity")

    def test_changed_column_types_in(self) -> None:
        self.follow("CREATE TABLE t (id int PRIMARY KEY, f real, d date, code int)")
        r.rows(self.pg, "INSERT INTO t VALUES (1, 1, '2020-01-01', 1)")
        r.wait_until_equal(self.pg, self.steno, "t")
        self.both("ALTER TABLE t ALTER f TYPE float8, ALTER d TYPE timestamp, ALTER code TYPE text")
        r.rows(self.pg, "INSERT INTO t VALUES (2, pi(), '2020-01-01 12:34', '007')")
        r.wait_until_equal(self.pg, self.steno, "t")

    def test_identity_that_is_rounded_in(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int, n numeric, at time); ALTER TABLE t REPLICA IDENTITY FULL")
        r.rows(self.steno, "CREATE TABLE t (id int, n numeric(5, 1), at time(0))")
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        r.rows(self.pg, "INSERT INTO t VALUES (1, 1.26, '01:01:01.3'); UPDATE t SET id = 2")
        r.wait_until_equal(self.pg, self.steno, "(SELECT id FROM t)")

    def test_equal_values_that_differ_in(self) -> None:
        pairs = [("box", "(1,1),(0,0)", "(6,6),(5,5)"), ("circle", "<(0,0),1>", "<(5,5),1>"),
                 ("path", "[(0,0),(1,1)]", "[(5,5),(6,6)]"), ("point", "(0,0)", "(5,5)"),
                 ("circle[]", '{"<(0,0),1>"}', '{"<(5,5),1>"}'), ("json", "[1]", "[ 1]"),
                 ("numeric", "1.0", "1.00"), ("numeric[]", "{1.0}", "{1.00}"), ("float8", "0", "-0"),
                 ("interval", "1 day", "24:00:00"), ("jsonb", "1.0", "1.00"), ("bpchar", "a", "a "),
                 ("citext", "a", "A"), ("text COLLATE blind", "a", "A"), ("pair", "(1.0,)", "(1.00,)"),
                 ("positive", "1.0", "1.00"), ("numrange", "[1.0,2)", "[1.00,2)")]
        self.follow("""CREATE EXTENSION citext; CREATE TYPE pair AS (a numeric, b text);
            CREATE DOMAIN positive AS numeric CHECK (VALUE > 0);
            CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level2', deterministic = false);"""
                    + "".join(f"CREATE TABLE t{i} (v {kind}, n int); ALTER TABLE t{i} REPLICA IDENTITY FULL;"
                              for i, (kind, _, _) in enumerate(pairs)))
        # Both orders, because either row may be found first.
        r.rows(self.pg, "".join(f"""
            INSERT INTO t{i} VALUES ('{a}', 1), ('{b}', 1), ('{b}', 2), ('{a}', 2);
            DELETE FROM t{i} WHERE ctid = '(0,2)'; UPDATE t{i} SET n = 3 WHERE ctid = '(0,4)';"""
                                for i, (_, a, b) in enumerate(pairs)))
        r.wait_until_equal(self.pg, self.steno, *(f"t{i}" for i in range(len(pairs))))

    def test_duplicates_in_a_table_of_another_shape_in(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (part int, v numeric); ALTER TABLE t REPLICA IDENTITY FULL")
        r.rows(self.steno, """CREATE TABLE t (id serial, part int, v numeric(5, 2)) PARTITION BY LIST (part);
                              CREATE TABLE t1 PARTITION OF t (PRIMARY KEY (id)) FOR VALUES IN (1);
                              CREATE TABLE t2 PARTITION OF t (PRIMARY KEY (id)) FOR VALUES IN (2)""")
        self.subscribe(self.pg, self.steno)
        r.wait_until_copied(self.steno)
        r.rows(self.steno, "INSERT INTO t VALUES (1, 2, 7), (2, 2, 7)")
        r.rows(self.pg, "INSERT INTO t VALUES (1, 1.5), (1, 1.5); DELETE FROM t WHERE ctid = '(0,1)'")
        c.wait_until(lambda: r.contents(self.steno, "(SELECT part, v FROM t)")
                     == ["(1,1.50)", "(2,7.00)", "(2,7.00)"], r.WAIT_S, "one row of the publisher")

    def change_during_copy(self, url: str, sql: str, partitions: str = "") -> None:
        """Runs `sql` after the copy has its snapshot, and before it comes to the table b."""
        self.both("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int REFERENCES a, v int)"
                  + partitions)
        r.rows(self.pg, "INSERT INTO a VALUES (1); INSERT INTO b VALUES (1, 1)")
        blocker = psycopg2.connect(self.steno)
        self.addCleanup(blocker.close)
        blocker.cursor().execute("LOCK a")
        self.subscribe(self.pg, self.steno, "FOR TABLE a, b WITH (publish_via_partition_root)")
        c.wait_until(lambda: r.rows(self.pg, "SELECT 1 FROM pg_stat_activity WHERE query LIKE 'COPY%\"a\"%' "
                                             "AND datname = current_database()"), r.WAIT_S, "the copy of a")
        r.rows(url, sql)
        blocker.rollback()
        r.wait_until_copied(self.steno)

    def test_rewrite_at_the_publisher_during_the_copy_in(self) -> None:
        self.change_during_copy(self.pg, "ALTER TABLE b ALTER v TYPE bigint")
        self.assertEqual(["(1,1)"], r.contents(self.steno, "b"))

    def test_replaced_partition_during_the_copy_in(self) -> None:
        self.change_during_copy(
            self.pg, "CREATE TABLE b2 AS TABLE b1; DROP TABLE b1; ALTER TABLE b ATTACH PARTITION b2 DEFAULT",
            partitions="PARTITION BY LIST (v); CREATE TABLE b1 PARTITION OF b DEFAULT")
        self.assertEqual(["(1,1)"], r.contents(self.steno, "b"))

    def test_replaced_table_during_the_copy_in(self) -> None:
        self.change_during_copy(self.steno, "ALTER TABLE b RENAME TO old; CREATE TABLE b (id int, v int)")
        self.assertEqual([["(1,1)"], []], [r.contents(self.steno, name) for name in ("old", "b")])

    def test_refresh_without_a_copy_in(self) -> None:
        self.follow("CREATE TABLE t (id int PRIMARY KEY)")
        for name in ("u", "v", "w"):
            self.both(f"CREATE TABLE {name} (id int PRIMARY KEY)")
            r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} REFRESH PUBLICATION WITH (copy_data = false)")
            r.rows(self.pg, f"INSERT INTO {name} VALUES (1)")
            r.wait_until_equal(self.pg, self.steno, name)

    def test_triggers_equal_those_of_postgres_in(self) -> None:
        peer = r.new_database(self.postgres.url, self.name + "_peer")
        table = "CREATE TABLE t (id int PRIMARY KEY, v int)"
        r.rows(self.pg, f"{table}; ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1, 1);"
                        "CREATE PUBLICATION p FOR TABLE t")
        r.rows(self.pg, "SELECT pg_create_logical_replication_slot('peer', 'pgoutput')")
        for url, options in ((self.steno, ""), (peer, "WITH (create_slot = false, slot_name = 'peer')")):
            r.rows(url, f"""{table}; CREATE TABLE fired (n serial, what text, seen bigint);
                CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                  INSERT INTO public.fired (what, seen) SELECT TG_NAME || TG_OP, count(*) FROM public.t;
                  RETURN NULL;
                END $$;
                CREATE TRIGGER each AFTER INSERT OR UPDATE OR DELETE ON t
                  FOR EACH ROW EXECUTE FUNCTION note();
                CREATE TRIGGER once AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON t EXECUTE FUNCTION note();
                ALTER TABLE t ENABLE REPLICA TRIGGER each; ALTER TABLE t ENABLE ALWAYS TRIGGER once""")
            r.rows(url, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{self.pg}' PUBLICATION p {options}")
            self.addCleanup(r.rows, url, f"DROP SUBSCRIPTION {self.name}")
            r.wait_until_copied(url)
        r.rows(self.pg, "INSERT INTO t VALUES (2, 2), (3, 3); UPDATE t SET v = v; DELETE FROM t WHERE id = 1;"
                        "TRUNCATE t; INSERT INTO t VALUES (4, 4)")
        for url in (self.steno, peer):
            r.wait_until_equal(self.pg, url, "t")
        self.assertEqual(r.contents(peer, "fired"), r.contents(self.steno, "fired"))

    def start_migrate(self, *flags: str) -> "subprocess.Popen[str]":
        path = os.path.dirname(c.postgres_program("pg_dump")) + os.pathsep + os.environ["PATH"]
        run = self.enterContext(subprocess.Popen(
            [c.binary(), "migrate", f"--from={self.pg}", f"--url={self.steno}", *flags], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env={**os.environ, "PATH": path}))
        self.addCleanup(run.kill)
        return run

    def finish(self, run: "subprocess.Popen[str]", code: int) -> str:
        output = run.communicate(timeout=r.WAIT_S)[0]
        self.assertEqual(code, run.returncode, output)
        return output

    def migrate(self, code: int, *flags: str) -> str:
        return self.finish(self.start_migrate(*flags), code)

    def begin_at_source(self, sql: str) -> "psycopg2.extensions.connection":
        connection = psycopg2.connect(self.pg)
        self.addCleanup(connection.close)
        connection.cursor().execute(sql)
        return connection

    def test_migrate_keeps_access(self) -> None:
        r.rows(self.pg, f"""
            CREATE ROLE keeper; CREATE ROLE readers; CREATE ROLE other;
            CREATE ROLE web LOGIN PASSWORD 'secret' IN ROLE readers;
            REVOKE CONNECT ON DATABASE {self.name} FROM PUBLIC; GRANT CONNECT ON DATABASE {self.name} TO web;
            CREATE TABLE doc (id int PRIMARY KEY, tenant text); INSERT INTO doc VALUES (1, 'web'), (2, 'b');
            ALTER TABLE doc ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY, OWNER TO keeper;
            CREATE POLICY own ON doc USING (tenant = current_user);
            CREATE VIEW mine AS TABLE doc; ALTER VIEW mine OWNER TO keeper; GRANT SELECT ON mine TO readers;
            CREATE FUNCTION who() RETURNS text SECURITY DEFINER BEGIN ATOMIC SELECT current_user::text; END;
            REVOKE ALL ON FUNCTION who FROM PUBLIC; GRANT EXECUTE ON FUNCTION who TO web;
            ALTER FUNCTION who OWNER TO keeper""")
        r.rows(self.steno, "CREATE ROLE keeper SUPERUSER")
        self.assertIn("public.who()", self.migrate(1, "--skip-unsupported"))
        r.rows(self.steno, "DROP ROLE keeper")
        self.assertNotIn("password of role web", self.migrate(0, "--check"))
        self.assertEqual([], r.rows(self.steno, "SELECT 1 FROM pg_roles WHERE rolname = 'web' "
                                                "UNION SELECT 1 FROM pg_class WHERE relname = 'doc'"))
        self.migrate(0)
        self.migrate(0, "--cutover")
        for query in ("SET ROLE web; SELECT who(), * FROM mine", "SHOW default_transaction_isolation",
                      "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'web'",
                      "SELECT has_database_privilege(r, current_database(), 'CONNECT'), "
                      "has_function_privilege(r, 'who()', 'EXECUTE'), "
                      "has_table_privilege(r, 'mine', 'SELECT') FROM unnest(ARRAY['web', 'other']) r"):
            self.assertEqual(r.rows(self.pg, query), r.rows(self.steno, query), query)

    def test_migrate_makes_nobody_a_member_of_a_stronger_role(self) -> None:
        r.rows(self.steno, "CREATE ROLE chief SUPERUSER; CREATE ROLE staff IN ROLE chief")
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY); CREATE ROLE staff;"
                        "CREATE ROLE intern IN ROLE staff")
        self.addCleanup(r.rows, self.pg, "DROP ROLE staff, intern")
        self.assertRegex(self.migrate(1), r"intern in role staff\s+In Steno it gives SUPERUSER")
        r.rows(self.steno, "DROP ROLE chief")
        self.migrate(0, "--check")

    def test_migrate_report(self) -> None:
        r.rows(self.pg, "CREATE ROLE mover LOGIN REPLICATION IN ROLE pg_read_all_data "
                        f"PASSWORD 'md5{'0' * 32}'")
        r.rows(self.pg, "CREATE DATABASE sorted TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US'")
        self.pg = self.pg.replace(self.name, "sorted")
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION feed FOR TABLE t; "
                        "ALTER DATABASE sorted CONNECTION LIMIT 50")
        self.pg = self.pg.replace("root@", "mover@")
        report = self.migrate(1, "--check")
        for text in ("ICU_LOCALE 'en-US'", "may not publish table public.t", "password of role mover",
                     "publication feed", "connection limit"):
            self.assertIn(text, report)

    def test_migrate_does_not_skip_a_restrictive_policy(self) -> None:
        r.rows(self.pg, """
            CREATE TABLE t (id int PRIMARY KEY); ALTER TABLE t ENABLE ROW LEVEL SECURITY;
            CREATE POLICY everyone ON t USING (true);
            CREATE POLICY cheap ON t AS RESTRICTIVE USING (xml_is_well_formed(id::text))""")
        self.assertIn("has 0 restrictive policies", self.migrate(1, "--skip-unsupported"))

    def test_migrate_keeps_the_stronger_isolation_level(self) -> None:
        setting = "default_transaction_isolation"
        r.rows(self.pg, f"""
            CREATE TABLE t (id int PRIMARY KEY); ALTER DATABASE {self.name} SET {setting} = 'repeatable read';
            ALTER ROLE root IN DATABASE {self.name} SET {setting} = 'read committed'""")
        self.migrate(0)
        self.migrate(0, "--cutover")
        self.assertEqual([("read committed",)], r.rows(self.steno, f"SHOW {setting}"))
        r.rows(self.steno, f"ALTER ROLE root IN DATABASE {self.name} RESET ALL")
        self.assertEqual([("repeatable read",)], r.rows(self.steno, f"SHOW {setting}"))

    def test_migrate_check_finds_an_unreadable_sequence(self) -> None:
        r.rows(self.pg, f"""
            CREATE ROLE copier LOGIN REPLICATION; GRANT CREATE ON DATABASE {self.name} TO copier;
            CREATE TABLE t (id int PRIMARY KEY); ALTER TABLE t OWNER TO copier; CREATE SEQUENCE tickets""")
        self.pg = self.pg.replace("root@", "copier@")
        self.assertIn("may not read sequence public.tickets", self.migrate(1, "--check"))

    def test_migrate_refuses_a_key_that_is_not_sent(self) -> None:
        folded = "email text, folded text GENERATED ALWAYS AS (lower(email)) STORED"
        r.rows(self.pg, f"""CREATE TABLE t (tenant int, {folded}, PRIMARY KEY (tenant, folded));
                            CREATE TABLE fine (id int UNIQUE, {folded}, PRIMARY KEY (id, folded));
                            CREATE TABLE covering (id int, {folded}, PRIMARY KEY (id) INCLUDE (folded));
                            INSERT INTO t VALUES (1, 'Ann'), (1, 'Bob')""")
        for flags in (["--check"], []):
            self.assertEqual(["ALTER TABLE public.t REPLICA IDENTITY FULL"],
                             re.findall("ALTER TABLE .*", self.migrate(1, *flags)))
        r.rows(self.pg, "ALTER TABLE t REPLICA IDENTITY FULL")
        self.migrate(0)
        r.rows(self.pg, "DELETE FROM t WHERE email = 'Ann'")
        self.migrate(0, "--cutover")

    def test_migrate_asks_the_source_before_it_publishes(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY)")
        # Blocks CREATE PUBLICATION, but not the report.
        busy = self.begin_at_source("LOCK t IN SHARE UPDATE EXCLUSIVE MODE")
        run = self.start_migrate()
        waiting = "SELECT 1 FROM pg_locks WHERE NOT granted AND relation = 't'::regclass"
        c.wait_until(lambda: r.rows(self.pg, waiting), r.WAIT_S, "the publication waits")
        busy.cursor().execute("ALTER TABLE t REPLICA IDENTITY NOTHING")
        busy.commit()
        self.assertIn("publishing table public.t would make writes to it fail", self.finish(run, 1))
        r.rows(self.pg, "DELETE FROM t")

    def test_migrate_check_knows_the_role_of_rds(self) -> None:
        r.rows(self.pg, f"""
            CREATE ROLE rds_replication; CREATE ROLE master LOGIN; ALTER DATABASE {self.name} OWNER TO master;
            CREATE TABLE t (id int PRIMARY KEY); ALTER TABLE t OWNER TO master""")
        root, self.pg = self.pg, self.pg.replace("root@", "master@")
        self.assertIn("GRANT rds_replication TO master", self.migrate(1, "--check"))
        r.rows(root, "GRANT rds_replication TO master")
        self.migrate(0, "--check")

    def test_migrate_from_a_source_that_was_made_read_only(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY)")
        self.migrate(0)
        r.rows(self.pg, f"ALTER DATABASE {self.name} SET default_transaction_read_only = on")
        self.migrate(0, "--cutover")

    def test_migrate_passes_on_the_tls_settings_of_the_environment(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY)")
        with unittest.mock.patch.dict(os.environ, PGSSLMODE="allow", PGSSLROOTCERT="/etc/source-ca.crt"):
            self.migrate(0)
        (connection,), = r.rows(self.steno, "SELECT subconninfo FROM pg_subscription JOIN pg_database d "
                                            "ON d.oid = subdbid WHERE datname = current_database()")
        self.assertIn("sslmode='allow' sslrootcert='/etc/source-ca.crt'", connection)
        self.migrate(0, "--cutover")

    def test_migrate_names_what_differs(self) -> None:
        r.rows(self.pg, """
            CREATE TABLE t (v text, id int PRIMARY KEY, w text, g text GENERATED ALWAYS AS (upper(v)) STORED);
            INSERT INTO t SELECT E'a\\tb', n, 'c' FROM generate_series(1, 200) n;
            CREATE TABLE log (n int, line text); ALTER TABLE log REPLICA IDENTITY FULL;
            INSERT INTO log VALUES (1, 'a'), (1, 'a')""")
        self.migrate(0)
        r.rows(self.steno, """UPDATE t SET v = NULL WHERE id IN (9, 100); DELETE FROM t WHERE id = 7;
                              UPDATE log SET line = 'b' WHERE ctid = (SELECT min(ctid) FROM log)""")
        self.assertEqual(["column line differs", "only the source has 1 row, first at (n, line)=(1, a)",
                          "only Steno has 1 row, first at (n, line)=(1, b)",
                          "column v differs in 2 rows, first at (id)=(9)",
                          "only the source has 1 row, first at (id)=(7)"],
                         re.findall("(?m)^ +((?:column|only) .*)", self.migrate(1, "--cutover")))
        (name,), = r.rows(self.pg, "SELECT pubname FROM pg_publication")
        r.rows(self.steno, f"DROP SUBSCRIPTION {name}")

    def test_migrate_large_objects(self) -> None:
        r.rows(self.pg, """
            CREATE ROLE "Up loader"; CREATE TABLE t (id int PRIMARY KEY); SELECT lo_create(3000000000);
            SELECT lo_from_bytea(70000 + n, n::text::bytea) FROM generate_series(1, 150) n;
            ALTER LARGE OBJECT 70001 OWNER TO "Up loader"; COMMENT ON LARGE OBJECT 70001 IS 'it''s';
            GRANT SELECT ON LARGE OBJECT 70001 TO PUBLIC; REVOKE ALL ON LARGE OBJECT 70002 FROM root;
            GRANT UPDATE ON LARGE OBJECT 70003 TO "Up loader" WITH GRANT OPTION""")
        self.migrate(0)
        r.rows(self.pg, "SELECT lo_from_bytea(80000, repeat('late', 300000)::bytea);"
                        "CREATE ROLE latecomer; ALTER LARGE OBJECT 80000 OWNER TO latecomer")
        r.rows(self.steno, "SELECT lo_create(90000)")
        self.assertIn("large object 90000 that is not the source's", self.migrate(1, "--cutover"))
        r.rows(self.steno, "SELECT lo_unlink(90000)")
        self.assertIn('role "latecomer" does not exist', self.migrate(1, "--cutover"))
        r.rows(self.steno, "CREATE ROLE latecomer")
        r.rows(self.pg, "SELECT lo_unlink(70004), lo_put(70005, 0, 'changed')")
        self.migrate(0, "--cutover")
        objects = """(SELECT oid, md5(lo_get(oid)), pg_get_userbyid(lomowner),
                             obj_description(oid, 'pg_largeobject'),
                             ARRAY(SELECT a::text FROM unnest(lomacl) a ORDER BY 1)
                        FROM pg_largeobject_metadata)"""
        self.assertEqual(r.contents(self.pg, objects), r.contents(self.steno, objects))

    def test_migrate_notices_a_late_large_object(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY); CREATE SEQUENCE tickets")
        self.migrate(0)
        # Holds the cutover after its copy of the large objects.
        busy = self.begin_at_source("ALTER SEQUENCE tickets RENAME TO held")
        run = self.start_migrate("--cutover")
        waiting = "SELECT 1 FROM pg_locks WHERE NOT granted AND relation = 'tickets'::regclass"
        c.wait_until(lambda: r.rows(self.pg, waiting), r.WAIT_S, "the cutover waits")
        r.rows(self.pg, "SELECT lo_create(70000)")
        busy.rollback()
        self.assertIn("large objects have changed during the cutover", self.finish(run, 1))
        self.assertIn("Large objects copied: 1", self.migrate(0, "--cutover"))

    def test_migrate_repeats_its_checks(self) -> None:
        r.rows(self.pg, f"""
            CREATE ROLE porter LOGIN REPLICATION BYPASSRLS; ALTER DATABASE {self.name} OWNER TO porter;
            CREATE TABLE t (id int PRIMARY KEY); ALTER TABLE t OWNER TO porter""")
        root, self.pg = self.pg, self.pg.replace("root@", "porter@")
        self.migrate(0)
        r.rows(root, "SELECT lo_create(70000); CREATE ROLE newcomer")
        report = self.migrate(1, "--cutover")
        for text in ("may not read large object 70000", "CREATE ROLE newcomer"):
            self.assertIn(text, report)
        r.rows(root, "ALTER ROLE newcomer LOGIN")
        r.rows(self.steno, "CREATE ROLE newcomer")
        for owner in ("root", "porter", "newcomer"):
            r.rows(root, f"ALTER LARGE OBJECT 70000 OWNER TO {owner}")
            self.assertIn(f"role {owner} could still change large objects", self.migrate(1, "--cutover"))
        r.rows(root, "ALTER ROLE newcomer NOLOGIN")
        r.rows(root, "GRANT SELECT ON LARGE OBJECT 70000 TO porter; ALTER ROLE porter NOBYPASSRLS")
        self.assertIn("bypasses row security, unlike at the source", self.migrate(1, "--cutover"))
        r.rows(root, "ALTER ROLE porter BYPASSRLS")
        self.assertIn("Large objects copied: 1", self.migrate(0, "--cutover"))

    def test_migrate_notices_changes_in_steno(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY, n int CONSTRAINT positive CHECK (n > 0))")
        self.migrate(0)
        r.rows(self.steno, "ALTER TABLE t DROP CONSTRAINT positive; GRANT SELECT ON t TO PUBLIC")
        report = self.migrate(1, "--cutover")
        for text in ("Steno's schema has changed", "public.t grants SELECT to PUBLIC", "dropped or changed"):
            self.assertIn(text, report)
        self.migrate(0, "--cutover", "--accept-schema-changes")

    def test_migrate_notices_changed_types_options_and_privileges(self) -> None:
        r.rows(self.pg, """CREATE TABLE t (id serial PRIMARY KEY); CREATE VIEW v AS TABLE t;
                           CREATE TYPE e AS ENUM ('a'); CREATE TYPE pair AS (a int); CREATE DOMAIN d int""")
        self.migrate(0)
        self.migrate(0, "--check")
        changes = {"GRANT SELECT (id) ON t TO PUBLIC": "column public.t id grants SELECT",
                   "GRANT CREATE ON SCHEMA public TO pg_monitor": "schema public grants CREATE",
                   "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC": "the default of root",
                   "ALTER VIEW v SET (security_invoker)": "view public.v security_invoker",
                   "ALTER SEQUENCE t_id_seq INCREMENT 2": "sequence public.t_id_seq",
                   "ALTER TYPE e ADD VALUE 'b'": "type public.e",
                   "ALTER TYPE pair ADD ATTRIBUTE b int": "attribute public.pair b",
                   "ALTER DOMAIN d ADD CHECK (VALUE > 0)": "domain public.d"}
        r.rows(self.steno, ";".join(changes))
        report = self.migrate(1, "--cutover")
        for text in changes.values():
            self.assertIn(text, report)
        self.migrate(0, "--cutover", "--accept-schema-changes")

    def test_migrate_notices_changes_of_the_database(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY)")
        self.migrate(0)
        revoke = f"REVOKE CONNECT ON DATABASE {self.name} FROM PUBLIC"
        grant = f"GRANT CONNECT ON DATABASE {self.name} TO PUBLIC"
        alter = f"ALTER DATABASE {self.name}"
        for url, change, text, undo in (
                (self.pg, revoke, "grants TEMPORARY to PUBLIC", grant),
                (self.steno, revoke, "grants TEMPORARY to PUBLIC", grant),
                (self.pg, f"{alter} SET work_mem = '8MB'", "sets work_mem=8MB", f"{alter} RESET ALL")):
            r.rows(url, change)
            self.assertIn(text, self.migrate(1, "--cutover"))
            r.rows(url, undo)
        r.rows(self.steno, f"{alter} SET work_mem = '8MB'")
        self.migrate(0, "--cutover")

    def test_migrate_lists_comments_but_no_absent_password(self) -> None:
        r.rows(self.pg, f"""CREATE TABLE t (id int PRIMARY KEY); CREATE ROLE trusted LOGIN;
            COMMENT ON ROLE trusted IS 'x'; COMMENT ON DATABASE {self.name} IS 'y'""")
        report = self.migrate(0, "--check")
        self.assertIn("comment on role trusted", report)
        self.assertIn("comment on the database", report)
        self.assertNotIn("password of role trusted", report)

    def test_migrate_lists_the_tables_of_extensions(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE member (id int);"
                        "ALTER EXTENSION plpgsql ADD TABLE member")
        self.assertIn("table public.member of extension plpgsql", self.migrate(1, "--check"))

    def test_migrate_lists_equal_roles_together(self) -> None:
        self.both("CREATE ROLE twin_a; CREATE ROLE twin_b; CREATE ROLE unlike")
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY); ALTER ROLE unlike LOGIN")
        self.pg += "?sslnegotiation=postgres"
        report = self.migrate(0, "--check")
        self.assertRegex(report, "that Steno has already: .*twin_a, twin_b")
        self.assertIn("the attributes and password of role unlike", report)

    def test_migrate_check_warns_of_a_view_that_cannot_be_refreshed(self) -> None:
        r.rows(self.pg, """CREATE TABLE t (id int PRIMARY KEY); CREATE MATERIALIZED VIEW m AS TABLE t;
                           CREATE ROLE heir; ALTER MATERIALIZED VIEW m OWNER TO heir""")
        self.assertIn("GRANT SELECT ON public.t TO heir", self.migrate(0, "--check"))

    def test_migrate_keeps_an_unvalidated_constraint_after_a_rename(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY); ALTER TABLE t ADD CHECK (id > 0) NOT VALID")
        self.migrate(0)
        self.both("ALTER TABLE t RENAME id TO n")
        self.migrate(0, "--cutover", "--accept-schema-changes")
        with self.assertRaisesRegex(psycopg2.Error, "t_id_check"):
            r.rows(self.steno, "INSERT INTO t VALUES (0)")

    def test_migrate_a_table_without_columns(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (); ALTER TABLE t REPLICA IDENTITY FULL;"
                        "INSERT INTO t SELECT FROM generate_series(1, 3)")
        self.migrate(0)
        r.rows(self.pg, "DELETE FROM t WHERE ctid = '(0,1)'; INSERT INTO t SELECT FROM generate_series(1, 2)")
        self.assertIn("public.t: 4 rows", self.migrate(0, "--cutover"))

    def test_migrate_refreshes_views_in_a_working_order(self) -> None:
        r.rows(self.pg, """
            CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (7);
            CREATE MATERIALIZED VIEW z AS TABLE t;
            CREATE FUNCTION top() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT max(id) FROM z); END';
            CREATE MATERIALIZED VIEW a AS SELECT top()""")
        self.migrate(0)
        self.migrate(0, "--cutover")
        self.assertEqual([(7,)], r.rows(self.steno, "TABLE a"))

    def test_migrate_after_a_crash_while_the_subscription_is_dropped(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)")
        self.migrate(0)
        (name, state), = r.rows(self.pg, "SELECT pubname, obj_description(oid, 'pg_publication') "
                                         "FROM pg_publication")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {name} DISABLE")
        self.assertIn("is disabled", self.migrate(1, "--cutover"))
        # What a cutover leaves if its node dies before DROP SUBSCRIPTION commits.
        r.rows(self.pg, f"COMMENT ON PUBLICATION {name} IS '{state.replace('following', 'verified')}'")
        drop = (f"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots "
                f"WHERE slot_name = '{name}' AND NOT active")
        c.wait_until(lambda: r.rows(self.pg, drop), r.WAIT_S, "the slot is dropped")

        self.assertRegex(self.migrate(1), "is disabled.*Run with --cutover")
        r.rows(self.pg, "INSERT INTO t VALUES (2)")
        self.assertRegex(self.migrate(1, "--cutover"),
                         "(?s)public.t: DIFFERS.*databases differ, and Steno no longer follows.*"
                         f"make the tables that differ equal.*DROP SUBSCRIPTION {name}")
        r.rows(self.steno, "INSERT INTO t VALUES (2)")
        r.rows(self.pg, "CREATE INDEX i ON t (id)")
        self.assertIn("schemas differ, and Steno no longer follows", self.migrate(1, "--cutover"))
        r.rows(self.pg, "DROP INDEX i; INSERT INTO t VALUES (3)")
        r.rows(self.steno, f"DROP SUBSCRIPTION {name}")
        self.assertIn("public.t: DIFFERS", self.migrate(1, "--cutover"))
        r.rows(self.steno, "INSERT INTO t VALUES (3)")
        self.assertIn("The migration is complete", self.migrate(0, "--cutover"))
        self.assertEqual([], r.rows(self.steno, "SELECT 1 FROM steno.subscription_status()"))
        self.assertEqual([], r.rows(self.pg, "TABLE pg_publication"))

    def test_migrate_after_interruptions(self) -> None:
        r.rows(self.pg, """
            CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, -1);
            ALTER TABLE t ADD CONSTRAINT positive CHECK (n > 0) NOT VALID;
            COMMENT ON CONSTRAINT positive ON t IS 'for new rows';
            CREATE FUNCTION low() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT min(n) FROM t); END';
            CREATE MATERIALIZED VIEW lowest AS SELECT low(); CREATE TABLE z (id int PRIMARY KEY)""")
        slots = "SELECT 1 FROM pg_replication_slots WHERE database = current_database()"
        busy = self.begin_at_source("INSERT INTO t VALUES (2, 2)")
        run = self.start_migrate()
        c.wait_until(lambda: r.rows(self.pg, slots), r.WAIT_S, "the slot waits for the transaction")
        run.kill()
        run.wait()
        busy.commit()
        c.wait_until(lambda: not r.rows(self.pg, slots), r.WAIT_S, "no slot retains the log")
        self.migrate(0)

        # A write arrives while the cutover waits for its last lock.
        def wait_for_waiter(table: str) -> None:
            query = f"SELECT 1 FROM pg_locks WHERE NOT granted AND relation = '{table}'::regclass"
            c.wait_until(lambda: r.rows(self.pg, query), r.WAIT_S, f"a session waits for {table}")
        busy = self.begin_at_source("LOCK z IN ROW EXCLUSIVE MODE")
        run = self.start_migrate("--cutover")
        wait_for_waiter("z")
        writer = threading.Thread(target=r.rows, args=(self.pg, "INSERT INTO t VALUES (3, 3)"))
        writer.start()
        wait_for_waiter("t")
        busy.commit()
        self.assertIn("is trying to write to public.t", self.finish(run, 1))
        writer.join()

        r.rows(self.pg, "CREATE UNIQUE INDEX late ON t (n)")
        self.assertIn("CREATE UNIQUE INDEX late", self.migrate(1, "--cutover"))
        self.migrate(0, "--cutover", "--accept-schema-changes")
        r.wait_until_equal(self.pg, self.steno, "t", "lowest")
        self.assertEqual([(False, "for new rows")],
                         r.rows(self.steno, "SELECT convalidated, obj_description(oid, 'pg_constraint') "
                                            "FROM pg_constraint WHERE conname = 'positive'"))

    def test_migrate(self) -> None:
        r.rows(self.pg, SCHEMA + ROWS + """
            CREATE MATERIALIZED VIEW total AS SELECT sum(u) FROM t WHERE id < 5;
            CREATE TABLE shapes (id int PRIMARY KEY, c xml); CREATE TABLE log (line text)""")
        self.assertIn("no migration is running", self.migrate(1, "--cutover"))
        report = self.migrate(1, "--check")
        self.assertIn("CREATE TABLE public.shapes", report)
        self.assertIn("ALTER TABLE public.log REPLICA IDENTITY FULL", report)
        r.rows(self.pg, "DROP TABLE log")
        [(database,)] = r.rows(self.pg, "SELECT current_database()")
        r.rows(self.pg, f"ALTER DATABASE {database} SET work_mem = '8MB'")
        self.migrate(0, "--skip-unsupported")
        self.assertEqual([("8MB",)], r.rows(self.steno, "SHOW work_mem"))
        r.rows(self.pg, "CREATE TABLE late (id int PRIMARY KEY)")
        self.assertIn("public.late: DIFFERS", self.migrate(1, "--cutover", "--skip-unsupported"))
        r.rows(self.pg, "DROP TABLE late")
        for change in CHANGES:
            r.rows(self.pg, change)
        r.rows(self.steno, "UPDATE t SET f = -f WHERE id = 5")
        self.assertIn("public.t: DIFFERS", self.migrate(1, "--cutover"))
        r.rows(self.steno, "UPDATE t SET f = -f WHERE id = 5")
        self.assertIn("public.shapes: left out", self.migrate(0, "--cutover"))
        r.wait_until_equal(self.pg, self.steno, "total", *TABLES)
        self.assertEqual([(52,)], r.rows(self.steno, "INSERT INTO t DEFAULT VALUES RETURNING id"))
        self.assertEqual([], r.rows(self.pg, "SELECT slot_name FROM pg_replication_slots WHERE database = "
                                             "current_database() UNION SELECT pubname FROM pg_publication"))


if __name__ == "__main__":
    unittest.main()
