"""A plan that is used again, or by another session, prints user-defined types as they are now."""

import psycopg

from psycopg3 import Psycopg3Test


class CachedPlansTest(Psycopg3Test):
    def setUp(self):
        super().setUp()
        self.conn.execute("""CREATE TYPE cached_mood AS ENUM ('glad');
                             CREATE TYPE cached_pair AS (m cached_mood, n int);
                             CREATE DOMAIN cached_domain AS cached_mood""")
        self.addCleanup(self.conn.execute, "DROP TYPE cached_mood, cached_pair CASCADE")
        self.create("cached", "id int PRIMARY KEY, m cached_mood, a cached_mood[], p cached_pair,"
                              "d cached_domain")
        self.conn.execute("INSERT INTO cached VALUES (1, 'glad', '{glad}', '(glad,2)', 'glad')")

    def check(self, conn, label):
        expected = {
            "m": label,
            "m::text": label,
            "a::text": f"{{{label}}}",
            "p": f"({label},2)",
            "d": label,
            "to_json(p)::text": f'{{"m":"{label}","n":2}}',
            "cached::text": f'(1,{label},{{{label}}},"({label},2)",{label})',
        }
        for expression, value in expected.items():
            # The simple protocol, which the node's plan cache serves.
            session = conn or self.connect()
            cursor = psycopg.ClientCursor(session).execute(f"SELECT {expression} FROM cached WHERE id = 1")
            self.assertEqual([(value,)], cursor.fetchall(), expression)
            if conn is None:
                session.close()

    def test_new_sessions(self):
        for _ in range(4):
            self.check(None, "glad")

    def test_session_that_knew_the_old_label(self):
        self.check(self.conn, "glad")
        other = self.connect()
        other.execute("ALTER TYPE cached_mood RENAME VALUE 'glad' TO 'happy'")
        for _ in range(3):
            self.check(other, "happy")
        self.check(self.conn, "happy")

    def test_rename_that_was_rolled_back(self):
        self.conn.execute("PREPARE moods AS SELECT m FROM cached")
        self.assertEqual("glad", self.one("EXECUTE moods"))
        self.conn.execute("BEGIN; ALTER TYPE cached_mood RENAME VALUE 'glad' TO 'happy'")
        self.assertEqual("happy", self.one("SELECT m FROM cached"))
        self.conn.execute("ROLLBACK")
        self.assertEqual("glad", self.one("EXECUTE moods"))
