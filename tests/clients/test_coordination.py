"""What the cluster coordinates, in SQL: locks with tokens, keys, logs, elections, notifications."""

import select
import threading
import time
import unittest

from psycopg import errors

from clients import steno_only
from psycopg3 import Psycopg3Test


class IdsTest(Psycopg3Test):
    @steno_only
    def test_uuids_are_in_the_order_in_which_they_were_made(self) -> None:
        made = [self.connect().execute("SELECT uuidv7()").fetchone()[0] for _ in range(3)]
        more = self.conn.execute("SELECT uuidv7() FROM generate_series(1, 999)")
        made += [row[0] for row in more]
        self.assertEqual(sorted(made), made)
        self.assertEqual({7}, {one.version for one in made})
        self.assertLess(abs(made[0].int / 2**80 / 1000 - time.time()), 60)
        before, after = self.one("SELECT hlc_timestamp()"), self.one("SELECT hlc_timestamp()")
        self.assertLess(before, after)


@steno_only
class KeysTest(Psycopg3Test):
    def tearDown(self) -> None:
        self.connect().execute("DELETE FROM steno.kv")

    def keys(self) -> list:
        return self.conn.execute("SELECT encode(key, 'escape'), encode(value, 'escape'), version "
                                 "FROM steno.kv ORDER BY key").fetchall()

    def test_compare_and_set(self) -> None:
        self.conn.execute("INSERT INTO steno.kv (key, value) VALUES ('/a', 'one'), ('/b', 'two')")
        revision = self.one("SELECT mod_revision FROM steno.kv WHERE key = '/a'")
        self.assertEqual(revision, self.one("SELECT steno.revision()"))
        update = "UPDATE steno.kv SET value = 'new' WHERE key = '/a' AND mod_revision = %s"
        self.assertEqual(1, self.conn.execute(update, [revision]).rowcount)
        self.assertEqual(0, self.conn.execute(update, [revision]).rowcount)
        self.assertEqual([("/a", "new", 2), ("/b", "two", 1)], self.keys())
        self.assertEqual(revision + 1, self.one("SELECT steno.revision()"))

    def test_returning_shows_no_outdated_revision(self) -> None:
        self.conn.execute("INSERT INTO steno.kv (key, value) VALUES ('/a', '')")
        first = self.one("SELECT create_revision FROM steno.kv WHERE key = '/a'")
        merge = "MERGE INTO steno.kv USING (SELECT) s ON key = "
        kept, unknown = (first, None, None), (None, None, None)
        for change, expected in (
                ("UPDATE steno.kv SET key = key WHERE key = '/a'", kept),
                ("UPDATE steno.kv SET key = '/b' WHERE key = '/a'", unknown),
                ("UPDATE steno.kv SET value = 'x' WHERE key = '/new'", unknown),
                ("INSERT INTO steno.kv VALUES ('/a', '') ON CONFLICT (key) DO UPDATE SET value = 'x'", kept),
                (merge + "'/a' WHEN MATCHED THEN UPDATE SET value = 'x'", kept),
                (merge + "'/a' WHEN MATCHED THEN UPDATE SET key = '/b'", unknown),
                (merge + "'/a' WHEN MATCHED THEN DELETE", (first, first, 1)),
                (merge + "'/b' WHEN NOT MATCHED THEN INSERT VALUES ('/b', '')", unknown)):
            for version in ("version", "(SELECT version)"):
                with self.subTest(change), self.conn.transaction(force_rollback=True):
                    self.conn.execute("INSERT INTO steno.kv (key, value) VALUES ('/new', '')")
                    sql = f"{change} RETURNING create_revision, mod_revision, {version}, new.version"
                    self.assertEqual((*expected, None), self.conn.execute(sql).fetchone())

    def test_renewing_leadership_changes_no_key(self) -> None:
        campaign = "SELECT steno.campaign('renewed', 'me', ttl => '1 min')"
        self.assertEqual(self.one(campaign), self.one(campaign))
        self.assertEqual(1, self.one("SELECT version FROM steno.kv WHERE value = 'me'"))
        self.assertTrue(self.one("SELECT steno.resign('renewed')"))

    def test_rows_and_keys_change_together(self) -> None:
        self.create("t", "a int")
        with self.connect(autocommit=False) as conn:
            conn.execute("INSERT INTO t VALUES (1)")
            conn.execute("INSERT INTO steno.kv (key, value) VALUES ('/a', '1')")
            conn.execute("SAVEPOINT s")
            conn.execute("INSERT INTO steno.kv (key, value) VALUES ('/b', '1')")
            conn.execute("ROLLBACK TO s")
            self.assertEqual([], self.keys())
        self.assertEqual([("/a", "1", 1)], self.keys())
        self.assertEqual(1, self.one("SELECT count(*) FROM t"))

    def test_a_lease_may_be_newer_than_the_snapshot(self) -> None:
        self.create("t", "a int")
        holder = self.connect()
        for level in ("REPEATABLE READ", "SERIALIZABLE"):
            self.conn.execute(f"BEGIN ISOLATION LEVEL {level}; SELECT count(*) FROM t")
            holder.execute("SELECT steno.lock('new', '1 min')")
            lease = holder.execute("SELECT lease FROM steno.locks WHERE name = 'new'").fetchone()[0]
            self.conn.execute(f"INSERT INTO steno.kv (key, value, lease) VALUES ('/a', '', {lease}); COMMIT")
            self.assertIn(("/a", "", 1), self.keys())
            holder.execute("SELECT steno.unlock('new')")
            self.assertEqual([], self.keys())

    def test_watch(self) -> None:
        start = self.one("SELECT steno.revision()")
        watch = ("SELECT revision - %s, op, encode(key, 'escape'), encode(value, 'escape'), "
                 "encode(previous, 'escape') FROM steno.watch('/w', %s, '10 s')")
        threading.Timer(0.3, lambda: self.connect().execute(
            "INSERT INTO steno.kv (key, value) VALUES ('/v', '0'), ('/w1', '1')")).start()
        self.assertEqual([(1, "put", "/w1", "1", None)],
                         self.conn.execute(watch, [start, start]).fetchall())
        self.conn.execute("DELETE FROM steno.kv WHERE key = '/w1'")
        self.assertEqual([(2, "delete", "/w1", None, "1")],
                         self.conn.execute(watch, [start, start + 1]).fetchall())

    def test_they_are_not_for_every_role(self) -> None:
        self.conn.execute("INSERT INTO steno.kv (key, value) VALUES ('/secret/a', 'x')")
        self.conn.execute("CREATE ROLE passer_by IN ROLE pg_use_coordination")
        self.addCleanup(lambda: self.connect().execute("DROP ROLE passer_by"))
        other = self.connect()
        other.execute("SET ROLE passer_by")
        for query in ("SELECT * FROM steno.kv", "SELECT * FROM steno.watch('/secret/', 0)"):
            with self.subTest(query), self.assertRaises(errors.InsufficientPrivilege):
                other.execute(query)
        self.assertEqual([], other.execute("SELECT * FROM steno.leader('/secret')").fetchall())

    def test_locks_give_no_access_to_other_keys(self) -> None:
        self.conn.execute("INSERT INTO steno.kv (key, value) VALUES ('app/mode', 'x')")
        token = self.one("SELECT steno.campaign('/secret', 'hidden')")
        self.conn.execute("CREATE ROLE locker IN ROLE pg_use_coordination")
        self.addCleanup(lambda: self.connect().execute("DROP ROLE locker"))
        other = self.connect()
        other.execute("SET ROLE locker")
        for call in ("campaign('/config', 'x')", "lock('app')", "lock('app/a/b')",
                     "share('/config', 2)", "leader('/secret')"):
            with self.subTest(call), self.assertRaises(errors.InsufficientPrivilege):
                other.execute(f"SELECT * FROM steno.{call}")
        other.execute("RESET ROLE; SELECT steno.lock('/lent'); SET ROLE locker")
        other.execute("SELECT steno.lock('/lent')")
        with self.assertRaises(errors.InsufficientPrivilege):
            other.execute("SELECT steno.campaign('/lent', 'x')")
        other.execute("SELECT steno.unlock('/lent')")
        other.execute("SELECT steno.lock('jobs/a'), steno.lock('jobs/b')")
        other.execute(f"SET steno.fence = '/secret:{token - 1}'")
        with self.assertRaises(errors.Error) as raised:
            other.execute("NOTIFY news")
        self.assertNotIn("hidden", raised.exception.diag.message_detail)

    def test_lock_names_can_be_confined(self) -> None:
        self.conn.execute("CREATE ROLE confined IN ROLE pg_use_coordination")
        self.addCleanup(lambda: self.connect().execute("DROP ROLE confined"))
        other = self.connect()
        other.execute("SET steno.lock_prefix = 'locks/'; SET ROLE confined")
        other.execute("SELECT steno.lock('locks/a'), steno.unlock('locks/a')")
        for statement in ("SELECT steno.campaign('services/api', 'x')", "SELECT steno.share('services', 2)",
                          "SET steno.lock_prefix = ''"):
            with self.subTest(statement), self.assertRaises(errors.InsufficientPrivilege):
                other.execute(statement)

    def test_bad_input(self) -> None:
        for statement, state in [
            ("INSERT INTO steno.kv (key, value, lease) VALUES ('a', 'b', 5)", "23503"),
            ("INSERT INTO steno.kv (key, value) VALUES ('', 'b')", "22023"),
            ("INSERT INTO steno.kv (key, value) VALUES ('a', repeat('b', 1600000)::bytea)", "54000"),
            ("DELETE FROM steno.leases", "42501"),
            ("TRUNCATE steno.kv", "42501"),
            ("SELECT steno.lock('')", "22023"),
            ("SELECT steno.lock('a', '10 ms')", "22023"),
            ("SELECT steno.lock('a', '1000 years')", "22023"),
            ("SELECT steno.append('', 'x')", "22023"),
            ("SELECT * FROM steno.read('log', -1)", "22023"),
            ("SET steno.fence = 'job'", "22023"),
            ("SET steno.fence = 'job:x'", "22023"),
            ("SET steno.listen_from = 'yesterday'", "22023"),
        ]:
            with self.subTest(statement):
                with self.assertRaises(errors.Error) as raised:
                    self.conn.execute(statement)
                self.assertEqual(state, raised.exception.sqlstate)


@steno_only
class LocksTest(Psycopg3Test):
    def setUp(self) -> None:
        super().setUp()
        self.other = self.connect()
        self.create("t", "a int")

    def test_names_are_listed_as_they_are(self) -> None:
        name = "a\\101/\u00e9\u0800\u20ac\ud7ff\U0001f512\U00040000\U0010ffff"
        self.other.execute("SELECT steno.lock(%s)", [name])
        lease = self.one("SELECT lease FROM steno.locks")
        self.conn.execute("INSERT INTO steno.kv (key, value, lease) VALUES (%s, %s, %s)",
                          [b"\xed\xa0\x80/%x" % lease, b"\0", lease])
        listed = self.conn.execute("SELECT name, holder FROM steno.locks ORDER BY token").fetchall()
        self.assertEqual((name, (r"\355\240\200", r"\000")), (listed[0][0], listed[1]))
        self.assertTrue(self.one("SELECT steno.break_lock(name, token) FROM steno.locks WHERE name ~ '^a'"))

    def test_one_holds_it_and_the_next_has_a_higher_token(self) -> None:
        token = self.one("SELECT steno.lock('job')")
        self.assertEqual(token, self.one("SELECT steno.lock('job')"))
        self.assertIsNone(self.other.execute("SELECT steno.lock('job', wait => '0')").fetchone()[0])
        waiter: list[int] = []
        thread = threading.Thread(target=lambda: waiter.append(
            self.other.execute("SELECT steno.lock('job')").fetchone()[0]))
        thread.start()
        time.sleep(0.3)
        self.assertEqual([("job", True), ("job", False)], self.conn.execute(
            "SELECT name, held FROM steno.locks ORDER BY token").fetchall())
        self.assertTrue(self.one("SELECT steno.unlock('job')"))
        thread.join(10)
        self.assertGreater(waiter[0], token)
        self.assertFalse(self.one("SELECT steno.unlock('job')"))
        self.other.execute("SELECT steno.unlock('job')")

    def test_who_has_lost_it_writes_nothing(self) -> None:
        token = self.one("SELECT steno.lock('job')")
        self.conn.execute("INSERT INTO t VALUES (1)")
        self.assertTrue(self.other.execute("SELECT steno.break_lock('job', %s)", [token])
                        .fetchone()[0])
        taken = self.other.execute("SELECT steno.lock('job')").fetchone()[0]
        with self.assertRaises(errors.Error) as raised:
            self.conn.execute("INSERT INTO t VALUES (2)")
        self.assertEqual("ST001", raised.exception.sqlstate)
        self.assertIn(str(taken), raised.exception.diag.message_detail)
        with self.assertRaises(errors.Error) as raised:
            self.conn.execute("SELECT steno.lock('job')")
        self.assertEqual("ST001", raised.exception.sqlstate)
        # Reads need no lock, and who gives it up writes as before.
        self.assertEqual(1, self.one("SELECT count(*) FROM t"))
        self.conn.execute("SELECT steno.unlock('job')")
        self.conn.execute("INSERT INTO t VALUES (3)")
        self.other.execute("SELECT steno.unlock('job')")

    def test_others_are_fenced_by_the_token(self) -> None:
        token = self.one("SELECT steno.lock('job')")
        fenced = self.connect(options=f"-c steno.fence=job:{token}")
        fenced.execute("INSERT INTO t VALUES (1)")
        fenced.execute("BEGIN")
        fenced.execute("INSERT INTO t VALUES (2)")
        self.conn.execute("SELECT steno.unlock('job')")
        with self.assertRaises(errors.Error) as raised:
            fenced.execute("COMMIT")
        self.assertEqual("ST001", raised.exception.sqlstate)
        self.assertEqual(1, self.one("SELECT count(*) FROM t"))

    def assert_fenced(self, *statements: str) -> None:
        with self.assertRaises(errors.Error) as raised:
            for statement in statements:
                self.conn.execute(statement)
        self.assertEqual("ST001", raised.exception.sqlstate)

    def test_a_transaction_that_has_written_keeps_it(self) -> None:
        attempt = "SELECT steno.lock('job', wait => '0')"
        for end in ("COMMIT", "ROLLBACK"):
            self.conn.execute("BEGIN")
            token = self.one("SELECT steno.lock('job')")
            self.conn.execute("INSERT INTO t VALUES (1)")
            self.assertTrue(self.one("SELECT steno.unlock('job')"))
            self.assertEqual(token, self.one("SELECT steno.lock('job')"))
            self.assertTrue(self.one("SELECT steno.unlock('job')"))
            self.assertFalse(self.one("SELECT steno.unlock('job')"))
            self.assertIsNone(self.other.execute(attempt).fetchone()[0])
            self.conn.execute(end)
            self.assertIsNotNone(self.other.execute(attempt).fetchone()[0])
            self.other.execute("SELECT steno.unlock('job')")

    def test_writes_stay_under_their_fence(self) -> None:
        token = self.one("SELECT steno.lock('job')")
        self.other.execute("SELECT steno.break_lock('job', %s)", [token])
        self.conn.execute("BEGIN; INSERT INTO t VALUES (1)")
        self.assertFalse(self.one("SELECT steno.unlock('job')"))
        self.assert_fenced("COMMIT")
        write = f"SET steno.fence = 'job:{token}'; INSERT INTO t VALUES (1)"
        self.assert_fenced("BEGIN", write, "RESET steno.fence", "COMMIT")
        self.conn.execute(f"BEGIN; SAVEPOINT s; {write}; ROLLBACK TO s; INSERT INTO t VALUES (2); COMMIT")
        self.assertEqual([(2,)], self.conn.execute("TABLE t").fetchall())

    def test_changes_in_with_stay_under_their_fence(self) -> None:
        write = "WITH i AS (INSERT INTO t VALUES (1) RETURNING a) SELECT steno.unlock('job') FROM i"
        self.conn.execute("SELECT steno.lock('job')")
        self.assertTrue(self.one(write))
        token = self.one("SELECT steno.lock('job')")
        self.other.execute("SELECT steno.break_lock('job', %s)", [token])
        self.assert_fenced(write)
        self.assertEqual(1, self.one("SELECT count(*) FROM t"))

    def test_it_fences_at_each_level_across_ranges(self) -> None:
        self.create("u", "a int PRIMARY KEY, b int")
        self.conn.execute("INSERT INTO u VALUES (1, 0), (9, 0)")
        self.conn.execute("ALTER TABLE u SPLIT AT VALUES (5)")
        for level in ("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"):
            for broken in (False, True):
                with self.subTest(level, broken=broken):
                    self.conn.execute(f"BEGIN ISOLATION LEVEL {level}; SELECT count(*) FROM u")
                    token = self.one("SELECT steno.lock('job')")
                    self.conn.execute("UPDATE u SET b = b + 1")
                    if broken:
                        self.other.execute("SELECT steno.break_lock('job', %s)", [token])
                        self.assert_fenced("COMMIT")
                    else:
                        self.conn.execute("COMMIT")
                    self.conn.execute("SELECT steno.unlock('job')")
        self.assertEqual(6, self.one("SELECT sum(b) FROM u"))

    def test_every_writer_is_fenced(self) -> None:
        self.conn.execute("INSERT INTO t SELECT generate_series(1, 10001)")
        self.conn.execute("ALTER TABLE t ADD CONSTRAINT positive CHECK (a > 0) NOT VALID")
        token = self.one("SELECT steno.lock('job')")
        self.conn.execute("CREATE INDEX CONCURRENTLY timely ON t (a)")
        self.other.execute("SELECT steno.break_lock('job', %s)", [token])
        for statement in ("CREATE INDEX CONCURRENTLY late ON t (a)", "CREATE UNIQUE INDEX late ON t (a)",
                          "ALTER TABLE t VALIDATE CONSTRAINT positive", "CREATE TABLE late AS TABLE t",
                          "TRUNCATE t", "ALTER SYSTEM RESET steno.gc_ttl",
                          "DO $$ BEGIN DELETE FROM t WHERE a = 1; COMMIT; END $$"):
            with self.subTest(statement):
                self.assert_fenced(statement)
        self.assertIsNone(self.one("SELECT to_regclass('late')"))
        self.conn.execute("SELECT steno.unlock('job')")

    def test_taking_it_does_not_move_the_snapshot(self) -> None:
        self.create("u", "a int")
        self.conn.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t")
        self.other.execute("INSERT INTO t VALUES (1)")
        self.conn.execute("SELECT steno.lock('job'), pg_advisory_xact_lock(1)")
        self.conn.execute("INSERT INTO u VALUES (1); COMMIT")
        self.conn.execute("SELECT steno.unlock('job')")

    def test_lock_timeout_ends_a_wait_and_can_be_caught(self) -> None:
        self.other.execute("SELECT steno.lock('job'), pg_advisory_lock(1)")
        self.conn.execute("SET lock_timeout = '100ms'; SET statement_timeout = '30s'")
        for call in ("steno.lock('job')", "pg_advisory_lock(1)"):
            with self.subTest(call):
                with self.assertRaises(errors.LockNotAvailable):
                    self.conn.execute(f"SELECT {call}")
                self.conn.execute(f"DO $$ BEGIN PERFORM {call};"
                                  "EXCEPTION WHEN lock_not_available THEN NULL; END $$")
        self.other.execute("SELECT steno.unlock('job'), pg_advisory_unlock(1)")

    def test_it_ends_with_its_session(self) -> None:
        self.other.execute("SELECT steno.lock('job')")
        self.other.close()
        self.assertIsNotNone(self.one("SELECT steno.lock('job', wait => '5 s')"))
        self.conn.execute("SELECT steno.unlock('job')")

    def test_it_ends_where_nobody_renews_it(self) -> None:
        self.other.execute("SELECT steno.lock('job', '1 s')")
        begun = time.monotonic()
        self.assertIsNotNone(self.one("SELECT steno.lock('job', wait => '20 s')"))
        self.assertGreater(time.monotonic() - begun, 0.9)
        with self.assertRaises(errors.Error) as raised:
            self.other.execute("INSERT INTO t VALUES (1)")
        self.assertEqual("ST001", raised.exception.sqlstate)

    def test_it_lasts_as_long_as_the_last_call_says(self) -> None:
        self.other.execute("SELECT steno.lock('job', '1 s')")
        self.other.execute("SELECT steno.lock('job')")
        self.assertIsNone(self.one("SELECT steno.lock('job', wait => '9 s')"))
        self.other.execute("SELECT steno.lock('job', '1 s')")
        self.assertIsNotNone(self.one("SELECT steno.lock('job', wait => '20 s')"))
        self.conn.execute("SELECT steno.unlock('job')")
        self.other.execute("SELECT steno.unlock('job')")

    def test_names_may_have_commas(self) -> None:
        for name, written in (("a,b", "a,b"), ("a,b", '"a,b"'), ('"a:1,b"', '"""a:1,b"""')):
            with self.subTest(written):
                token = self.conn.execute("SELECT steno.lock(%s)", [name]).fetchone()[0]
                self.other.execute(f"SET steno.fence = '{written}:{token}'")
                self.other.execute("INSERT INTO t VALUES (1)")
                self.conn.execute("SELECT steno.unlock(%s)", [name])
                with self.assertRaises(errors.Error) as raised:
                    self.other.execute("INSERT INTO t VALUES (2)")
                self.assertEqual("ST001", raised.exception.sqlstate)
                self.other.execute("RESET steno.fence")

    def test_tokens_of_others(self) -> None:
        token = self.one("SELECT steno.lock('job')")
        other = self.one("SELECT steno.lock('task')")
        for fence in (f"job:{token - 1}", f"job:{other}", f"none:{token}"):
            with self.subTest(fence):
                self.other.execute(f"SET steno.fence = '{fence}'")
                with self.assertRaises(errors.Error) as raised:
                    self.other.execute("INSERT INTO t VALUES (1)")
                self.assertEqual("ST001", raised.exception.sqlstate)
        self.conn.execute("SELECT steno.unlock('job')")
        self.conn.execute("SELECT steno.unlock('task')")

    def test_election(self) -> None:
        leader = "SELECT value FROM steno.leader('boss')"
        self.assertIsNone(self.one(leader))
        self.conn.execute("SELECT steno.campaign('boss', 'one')")
        self.assertIsNone(
            self.other.execute("SELECT steno.campaign('boss', 'two', wait => '0')").fetchone()[0])
        self.assertEqual("one", self.one(leader))
        self.conn.execute("SELECT steno.campaign('boss', 'still one')")
        self.assertEqual("still one", self.one(leader))
        self.assertTrue(self.one("SELECT steno.resign('boss')"))
        self.assertIsNone(self.one(leader))

    def test_shares_of_work(self) -> None:
        share = "SELECT array_agg(part ORDER BY part) FROM steno.share('workers', 5)"
        self.assertEqual([0, 1, 2, 3, 4], self.one(share))
        self.assertEqual([1, 3], self.other.execute(share).fetchone()[0])
        self.assertEqual([0, 2, 4], self.one(share))
        with self.assertRaises(errors.InvalidParameterValue):
            self.other.execute("SELECT steno.lock('workers')")
        self.other.close()
        time.sleep(0.5)
        self.assertEqual([0, 1, 2, 3, 4], self.one(share))


@steno_only
class LogTest(Psycopg3Test):
    def test_all_read_the_same_in_the_same_order(self) -> None:
        first = self.one("SELECT steno.append('audit', 'one')")
        second = self.connect().execute("SELECT steno.append('audit', 'two')").fetchone()[0]
        self.assertGreater(second, first)
        read = "SELECT position, payload FROM steno.read('audit', %s)"
        self.assertEqual([(first, "one"), (second, "two")],
                         self.conn.execute(read, [first - 1]).fetchall())
        self.assertEqual([(second, "two")], self.conn.execute(read, [first]).fetchall())
        self.assertEqual([], self.conn.execute(read, [second]).fetchall())

    def test_a_random_payload_is_appended_once(self) -> None:
        self.conn.execute("SET statement_timeout = '20s'")
        for payload in ("gen_random_bytes(8)", "gen_salt('bf')", "pgp_sym_encrypt('a', 'b')"):
            appended = self.conn.execute(
                f"SELECT steno.append(%s, {payload}::text) FROM generate_series(1, 3)", [payload])
            entries = self.conn.execute("SELECT payload, position FROM steno.read(%s)", [payload])
            self.assertEqual([row[0] for row in appended], list(dict(entries.fetchall()).values()))

    def test_a_setting_beside_an_append_changes_once(self) -> None:
        self.conn.execute("SET app.n = '0'")
        self.conn.execute("SELECT steno.append('counted', current_setting('app.n')), "
                          "set_config('app.n', (current_setting('app.n')::int + 1)::text, false), "
                          "steno.revision()")
        self.assertEqual("1", self.one("SHOW app.n"))
        self.assertEqual(["0"], self.one("SELECT array_agg(payload) FROM steno.read('counted')"))

    def test_only_the_server_writes_it(self) -> None:
        self.conn.execute("CREATE TEMP VIEW entries AS SELECT * FROM steno.log")
        with self.assertRaises(errors.InsufficientPrivilege):
            self.conn.execute("DELETE FROM entries")
        with self.assertRaises(errors.InsufficientPrivilege):
            with self.conn.cursor().copy("COPY steno.log FROM STDIN") as copy:
                copy.write("audit\t1\tforged\t2020-01-01\n")


class NotifyTest(Psycopg3Test):
    def heard(self, conn, seconds: float = 5, count: int = 1) -> list:
        """What the server says by itself: nothing is asked before it has spoken."""
        found: list = []
        conn.add_notify_handler(lambda n: found.append((n.channel, n.payload)))
        while len(found) < count and select.select([conn.fileno()], [], [], seconds)[0]:
            conn.execute("SELECT 1")
        return found

    @steno_only
    def test_a_large_commit_takes_its_revisions_afterwards_in_small_steps(self) -> None:
        self.create("t", "a int PRIMARY KEY, b text")
        large, start = self.connect(), self.one("SELECT steno.revision()")
        large.execute("""BEGIN; INSERT INTO t SELECT i, repeat('x', 4000) FROM generate_series(1, 5000) i;
                         SELECT count(pg_notify('large', i::text)) FROM generate_series(1, 5000) i""")
        commit = threading.Thread(target=large.execute, args=["COMMIT"])
        commit.start()
        while commit.is_alive():
            self.conn.execute("NOTIFY small")
        read = "SELECT * FROM steno.notifications('large', %s)"
        sent = self.conn.execute(read, [start]).fetchall()
        sent += self.conn.execute(read, [sent[-1][0]]).fetchall()
        self.assertEqual([str(i) for i in range(1, 5001)], [row[1] for row in sent])
        self.assertEqual(2, len({row[0] for row in sent}))

    def test_a_notification_follows_those_of_a_large_commit_that_it_has_waited_for(self) -> None:
        self.create("t", "a int PRIMARY KEY, b text")
        self.conn.execute("INSERT INTO t VALUES (0, '')")
        listener, large = self.connect(), self.connect()
        listener.execute("LISTEN news")
        large.execute("""BEGIN; UPDATE t SET b = 'first'; NOTIFY news, 'first';
                         INSERT INTO t SELECT i, repeat('x', 4000) FROM generate_series(1, 2000) i""")
        waiter = threading.Thread(target=self.conn.execute,
                                  args=["UPDATE t SET b = 'second' WHERE a = 0; NOTIFY news, 'second'"])
        waiter.start()
        large.execute("COMMIT")
        waiter.join()
        self.assertEqual([("news", "first"), ("news", "second")], self.heard(listener, count=2))

    def test_listeners_hear_what_commits(self) -> None:
        listener = self.connect()
        listener.execute("LISTEN news")
        with self.connect(autocommit=False) as conn:
            conn.execute("NOTIFY news, 'one'")
            conn.execute("NOTIFY news, 'one'")
            conn.execute("SELECT pg_notify('news', 'two')")
            conn.execute("NOTIFY other, 'three'")
        with self.connect(autocommit=False) as conn:
            conn.execute("NOTIFY news, 'never'")
            conn.rollback()
        self.conn.execute("NOTIFY news")
        self.assertEqual([("news", "one"), ("news", "two"), ("news", "")],
                         self.heard(listener, count=3))
        listener.execute("UNLISTEN news")
        self.conn.execute("NOTIFY news, 'late'")
        self.assertEqual([], self.heard(listener, seconds=0.3))

    def test_what_was_read_may_change_before_the_commit(self) -> None:
        self.create("t", "a int")
        for level in ("READ COMMITTED", "REPEATABLE READ"):
            with self.subTest(level), self.connect(autocommit=False) as conn:
                conn.execute(f"SET TRANSACTION ISOLATION LEVEL {level}")
                conn.execute("NOTIFY news, 'mine'")
                conn.execute("SELECT count(*) FROM t")
                self.conn.execute("INSERT INTO t VALUES (1)")
                self.conn.execute("NOTIFY news, 'sooner'")

    def test_own_ones_come_with_the_answer(self) -> None:
        heard: list[str] = []
        self.conn.add_notify_handler(lambda n: heard.append(n.payload))
        self.conn.execute("LISTEN news")
        self.conn.execute("NOTIFY news, 'mine'")
        self.assertEqual(["mine"], heard)
        self.assertEqual("news", self.one("SELECT pg_listening_channels()"))

    def test_bad_input(self) -> None:
        for statement in ("SELECT pg_notify('', 'x')", "SELECT pg_notify('a', repeat('x', 8000))",
                          "SELECT pg_notify(repeat('x', 64), 'x')"):
            with self.subTest(statement):
                with self.assertRaises(errors.InvalidParameterValue):
                    self.conn.execute(statement)

    @steno_only
    def test_nothing_is_missed_between_two_connections(self) -> None:
        start = self.one("SELECT steno.revision()")
        self.conn.execute("NOTIFY news, 'while nobody listened'")
        again = self.connect()
        self.assertEqual(["while nobody listened"], [row[0] for row in again.execute(
            "SELECT payload FROM steno.notifications('news', %s)", [start])])
        heard: list[str] = []
        again.add_notify_handler(lambda n: heard.append(n.payload))
        again.execute(f"SET steno.listen_from = '{start}'")
        again.execute("LISTEN news")
        self.heard(again, seconds=2)
        self.assertEqual(["while nobody listened"], heard)

    @steno_only
    def test_each_channel_is_replayed_beside_other_listeners(self) -> None:
        self.connect().execute("LISTEN unrelated")
        self.conn.execute("NOTIFY unrelated")
        start = self.one("SELECT steno.revision()")
        self.conn.execute("NOTIFY a, 'a1'; NOTIFY b, 'b1'")
        late = self.connect()
        heard: list[str] = []
        late.add_notify_handler(lambda n: heard.append(n.payload))
        late.execute(f"SET steno.listen_from = '{start}'")
        for channel in "ab":
            late.execute(f"LISTEN {channel}")
            self.conn.execute(f"NOTIFY {channel}, '{channel}2'")
        while len(heard) < 4 and select.select([late.fileno()], [], [], 20)[0]:
            late.execute("SELECT 1")
        self.assertEqual(["a1", "a2", "b1", "b2"], sorted(heard))

    @steno_only
    def test_a_result_ends_with_a_whole_position(self) -> None:
        start = self.one("SELECT steno.revision()")
        self.conn.execute("SELECT pg_notify('many', i || repeat('x', 2000)) FROM generate_series(1, 1500) i")
        self.conn.execute("NOTIFY many")
        read = "SELECT count(*), max(position) FROM steno.notifications('many', %s)"
        count, position = self.conn.execute(read, [start]).fetchone()
        self.assertEqual(1500, count)
        self.assertEqual(1, self.conn.execute(read, [position]).fetchone()[0])


if __name__ == "__main__":
    unittest.main()
