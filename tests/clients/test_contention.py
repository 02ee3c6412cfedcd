"""Clients that never retry, on three nodes that have not seen their statements (ADR 26)."""

import concurrent.futures
import threading
import unittest
import uuid

import psycopg2

from clients import c, steno_only

CLIENTS = 4
ROUNDS = 10


@steno_only
class ContentionTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(c.Cluster(nodes=3))
        cls.cluster.start()

    def connect(self, number, **options):
        connection = psycopg2.connect(self.cluster.nodes[number % 3].url, **options)
        self.addCleanup(connection.close)
        return connection

    def contend(self, table, statements):
        """A starved client may be passed, so a few failures are allowed. Most fail without reservations."""
        self.cluster.sql(f"CREATE TABLE {table} (id serial PRIMARY KEY, tag int, n int DEFAULT 0);"
                         f"CREATE INDEX ON {table} (tag); INSERT INTO {table} (tag) VALUES (0)")
        together = threading.Barrier(CLIENTS)

        def client(number):
            connection = self.connect(number)
            failed = 0
            for _ in range(ROUNDS):
                together.wait(60)
                try:
                    with connection, connection.cursor() as cursor:
                        for statement in statements(number):
                            cursor.execute(statement.format(t=table, alias="a" + uuid.uuid4().hex))
                except psycopg2.errors.SerializationFailure:
                    failed += 1
            return failed

        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            self.assertLessEqual(sum(pool.map(client, range(CLIENTS))), 2)

    def test_insert_then_read_with_a_new_alias(self):
        self.contend("links", lambda _: ["INSERT INTO {t} (tag) VALUES (1)",
                                         "SELECT {alias}.id FROM {t} {alias} WHERE tag = 1"])

    def test_insert_then_aggregate_and_update(self):
        self.contend("entries", lambda _: ["INSERT INTO {t} (tag) VALUES (1)", "SELECT avg(id) FROM {t}",
                                           "UPDATE {t} SET n = 1 WHERE n = 0"])

    def test_get_or_create_after_it_has_only_found_rows(self):
        self.cluster.sql("CREATE TABLE tags (name text UNIQUE); INSERT INTO tags VALUES ('old');"
                         "CREATE TABLE taggings (name text)")
        together = threading.Barrier(CLIENTS)

        def client(number):
            connection = self.connect(number)
            try:
                for name in ["old"] * ROUNDS + ["new"]:
                    together.wait(60)
                    with connection, connection.cursor() as cursor:
                        cursor.execute("SELECT FROM tags WHERE name = %s", [name])
                        if cursor.rowcount == 0:
                            cursor.execute("SELECT pg_sleep(0.05); INSERT INTO tags VALUES (%s)", [name])
                        cursor.execute("INSERT INTO taggings VALUES (%s)", [name])
            except psycopg2.errors.SerializationFailure:
                return 1
            return 0

        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            self.assertLessEqual(sum(pool.map(client, range(CLIENTS))), 1)

    def test_save_beside_a_plain_update(self):
        update = "UPDATE {t} SET n = n + 1 WHERE id = 1"
        save = ["SELECT * FROM {t} WHERE id = 1", update]
        self.contend("pages", lambda number: [update] if number % 2 else save)

    def test_save_beside_a_do_block_in_autocommit(self):
        update = "UPDATE {t} SET n = n + 1 WHERE id = 1"
        save = ["SELECT * FROM {t} WHERE id = 1", "SELECT pg_sleep(0.03)", update]
        alone = ["SELECT pg_sleep(0.01)", f"DO $$ BEGIN {update}; END $$"]
        self.contend("notes", lambda number: save if number else ["COMMIT", *alone, "BEGIN"])

    def test_a_block_that_begins_with_a_cursor(self):
        self.contend("drafts", lambda _: ["DECLARE c CURSOR FOR SELECT * FROM {t}", "FETCH ALL c",
                                          "UPDATE {t} SET n = n + 1 WHERE id = 1"])

    def test_an_application_that_does_not_retry_is_named(self):
        self.cluster.sql("CREATE TABLE lost (id int PRIMARY KEY, n int); INSERT INTO lost VALUES (1, 0)")
        cursor = self.connect(0, application_name="careless").cursor()
        cursor.execute("SELECT n FROM lost WHERE id = 1")
        self.cluster.sql("UPDATE lost SET n = 1")
        with self.assertRaises(psycopg2.errors.SerializationFailure) as raised:
            cursor.execute("UPDATE lost SET n = 2 WHERE id = 1")
        self.assertIn("ALTER DATABASE defaultdb SET", raised.exception.diag.message_hint)
        node = self.cluster.nodes[0]
        c.wait_until(lambda: "application=careless" in node.log_text(), 60, "the warning")
        self.assertGreater(node.metric("steno_txn_unretried_failures_total"), 0)
