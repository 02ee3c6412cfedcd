"""Values print with their present names in a new session, and with a plan that is used again."""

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

    def test_parameters_after_another_session_changed_their_types(self):
        other, pq = self.connect(), self.conn.pgconn
        pq.prepare(b"change", b"UPDATE cached SET m = $1, p = $2")
        rename = "ALTER TYPE cached_mood RENAME VALUE"
        for change, label, pair in [
                ("ALTER TYPE cached_mood ADD VALUE 'sad'", "sad", "(sad,1)"),
                (f"{rename} 'glad' TO 'old'; {rename} 'sad' TO 'glad'", "glad", "(glad,1)"),
                ("ALTER TYPE cached_pair ADD ATTRIBUTE z int", "old", "(old,1,2)")]:
            other.execute(change)
            self.assertEqual(b"", pq.exec_prepared(b"change", [label.encode(), pair.encode()]).error_message)
            self.assertEqual((label, pair), other.execute("SELECT m, p FROM cached").fetchone())
        other.execute("ALTER TYPE cached_mood ADD VALUE 'new'")
        self.conn.execute("EXECUTE change('new', NULL)")
        self.assertEqual("new", self.one("SELECT m FROM cached"))

    def test_rename_that_was_rolled_back(self):
        self.conn.execute("PREPARE moods AS SELECT m FROM cached")
        self.assertEqual("glad", self.one("EXECUTE moods"))
        self.conn.execute("BEGIN; ALTER TYPE cached_mood RENAME VALUE 'glad' TO 'happy'")
        self.assertEqual("happy", self.one("SELECT m FROM cached"))
        self.conn.execute("ROLLBACK")
        self.assertEqual("glad", self.one("EXECUTE moods"))

    def test_regclass_in_a_session_that_has_not_read_the_catalog(self):
        self.create("named", "r regclass")
        self.conn.execute("INSERT INTO named VALUES ('named')")
        expected = {
            "named": "(named)",
            "ROW(r, 1)::text": "(named,1)",
            "to_json(named)::text": '{"r":"named"}',
            "to_json(r)::text": '"named"',
            "ARRAY[r]::text": "{named}",
            "format('%s', r)": "named",
            "json_agg(r)::text": '["named"]',
            "json_agg(r) OVER ()::text": '["named"]',
            "(SELECT concat(r) FROM named)": "named",
        }
        for expression, value in expected.items():
            with self.connect() as session:
                found = session.execute(f"SELECT {expression} FROM named").fetchall()
                self.assertEqual([(value,)], found, expression)

    def test_regclass_in_composites_and_variables_of_a_new_session(self):
        self.conn.execute("CREATE TYPE link AS (target regclass)")
        self.addCleanup(self.conn.execute, "DROP TYPE link CASCADE")
        self.create("linked", "r regclass, l link, said text")
        self.conn.execute("""CREATE FUNCTION say() RETURNS trigger LANGUAGE plpgsql
                             AS 'BEGIN NEW.said := NEW; RETURN NEW; END'""")
        self.addCleanup(self.conn.execute, "DROP FUNCTION say CASCADE")
        with self.connect() as session:
            session.execute("INSERT INTO linked (l) VALUES ('(linked)')")
        self.conn.execute("UPDATE linked SET r = 'linked'")
        with self.connect() as session, session.cursor().copy("COPY linked (r, l) TO STDOUT") as copy:
            self.assertEqual([("linked", "(linked)")], list(copy.rows()))
        self.conn.execute("CREATE TRIGGER say BEFORE UPDATE ON linked FOR EACH ROW EXECUTE FUNCTION say()")
        expected = {
            "SELECT l FROM linked": "(linked)",
            "SELECT ARRAY[l]::text FROM linked": "{(linked)}",
            "SELECT to_json(l)::text FROM linked": '{"target":"linked"}',
            "UPDATE linked SET said = NULL RETURNING said": '(linked,"(linked)",)',
        }
        for statement, value in expected.items():
            with self.connect() as session:
                self.assertEqual([(value,)], session.execute(statement).fetchall(), statement)
