"""Migrations and large changes finish beside steady writers, and nobody has to retry."""

import concurrent.futures
import contextlib
import threading

from psycopg3 import Psycopg3Test


class MigrationsTest(Psycopg3Test):
    def setUp(self):
        super().setUp()
        self.create("busy", "id int PRIMARY KEY, v int")
        self.conn.execute("SET default_transaction_isolation = 'read committed'")

    def fill(self, rows):
        self.conn.execute(f"INSERT INTO busy SELECT g, 0 FROM generate_series(1, {rows}) g")

    @contextlib.contextmanager
    def writer(self, row):
        """Increments a row in slow transactions. Yields the list of the values that it committed."""
        stop = threading.Event()
        values = []
        conn = self.connect()

        def write():
            while not stop.is_set():
                conn.execute("BEGIN ISOLATION LEVEL READ COMMITTED")
                value, = conn.execute(f"UPDATE busy SET v = v + 1 WHERE id = {row} RETURNING v::int",
                                      prepare=False).fetchone()
                stop.wait(0.05)
                conn.execute("COMMIT")
                values.append(value)

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            writing = pool.submit(write)
            try:
                yield values
            finally:
                stop.set()
            writing.result()

    def test_transactions_with_ddl(self):
        self.fill(500)
        with self.writer(1) as values:
            for change in ("CREATE INDEX ON busy (v)", "ALTER TABLE busy ALTER v SET NOT NULL",
                           "ALTER TABLE busy ADD CHECK (v >= 0)", "ALTER TABLE busy ALTER v TYPE bigint",
                           "ALTER TABLE busy ADD w int DEFAULT 1"):
                with self.conn.transaction():
                    self.conn.execute(change)
                    self.conn.execute("SELECT pg_sleep(0.1)")
        self.assertEqual(len(values), self.one("SELECT v FROM busy WHERE v > 0"))

    def test_an_update_of_more_rows_than_can_be_locked(self):
        rows = 110_000
        self.fill(rows)
        with self.writer(rows) as values, self.conn.transaction():
            self.conn.execute("UPDATE busy SET v = v + 1")
        self.assertEqual(rows + len(values), self.one("SELECT sum(v) FROM busy"))

    def test_the_same_on_a_partitioned_table(self):
        self.conn.execute("DROP TABLE busy")
        self.conn.execute("CREATE TABLE busy (id int PRIMARY KEY, v int) PARTITION BY RANGE (id)")
        self.conn.execute("CREATE TABLE busy_low PARTITION OF busy FOR VALUES FROM (0) TO (55000)")
        self.conn.execute("CREATE TABLE busy_high PARTITION OF busy DEFAULT")
        self.test_an_update_of_more_rows_than_can_be_locked()

    def test_autocommit_statements_with_parameters_are_retried(self):
        self.fill(2)

        def work(row):
            conn = self.connect()
            for _ in range(30):
                conn.execute("UPDATE busy SET v = (SELECT max(v) + 1 FROM busy) WHERE id = %s RETURNING v",
                             [row])

        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            list(pool.map(work, (1, 2)))
        self.assertGreaterEqual(self.one("SELECT max(v) FROM busy"), 30)
