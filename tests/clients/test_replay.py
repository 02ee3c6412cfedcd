"""A statement or transaction that the server runs again starts from the session state that it had
the first time, by the simple and by the extended protocol."""

import concurrent.futures

from psycopg import errors

from clients import c, steno_only
from psycopg3 import Psycopg3Test


class Replays:
    extended: bool

    def setUp(self):
        super().setUp()
        self.other = self.connect()
        self.other.execute("CREATE SCHEMA replay; CREATE SEQUENCE replay.s")
        self.addCleanup(self.other.execute, "ROLLBACK; DROP SCHEMA replay CASCADE")
        self.addCleanup(self.conn.close)
        for conn in self.conn, self.other:
            conn.execute("SET search_path = replay")
            # These tests need the conflicts that reservations avoid. PostgreSQL takes any such name.
            conn.execute("SET steno.reservation_timeout = 0")
        self.other.execute("CREATE TABLE hot (id int PRIMARY KEY, v int); INSERT INTO hot VALUES (1, 0);"
                           "CREATE TABLE log (n int, what text)")

    def run_sql(self, *statements):
        """Returns the first value of the last statement."""
        for sql in statements:
            cursor = self.conn.execute(sql, binary=self.extended, prepare=False)
        return cursor.fetchone()[0] if cursor.description else None

    def log(self):
        return [row[0] for row in self.other.execute("SELECT what FROM log ORDER BY n")]

    def commit_by_replay(self):
        """What the transaction has read changes, but not its answer, so the server replays it."""
        self.run_sql("SELECT v < 0 FROM hot")
        self.other.execute("UPDATE hot SET v = v + 1")
        self.run_sql("UPDATE hot SET v = v + 1", "COMMIT")

    def behind_a_writer(self, sql, before="UPDATE hot SET v = v + 1", meanwhile="SELECT"):
        """Runs a statement that waits for a changed row, and so runs twice. Returns its value."""
        self.other.execute(f"BEGIN; {before}")
        watcher = self.connect()
        waits = "SELECT count(*) FROM pg_locks WHERE NOT granted"
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            result = pool.submit(self.run_sql, sql)
            try:
                c.wait_until(lambda: watcher.execute(waits).fetchone()[0], 20, "a waiter", 0.02)
            finally:
                self.other.execute(f"{meanwhile}; COMMIT")
            return result.result(30)

    def test_a_conflict_in_each_phase_goes_unnoticed(self):
        self.run_sql("CREATE TABLE gate (id int PRIMARY KEY)", "INSERT INTO gate VALUES (1)", """
            CREATE FUNCTION work(writes_hot boolean) RETURNS int LANGUAGE plpgsql AS $$
            DECLARE seen int := (SELECT v FROM hot);
            BEGIN
              RAISE NOTICE 'working';
              PERFORM FROM gate FOR UPDATE;
              INSERT INTO log VALUES (nextval('s'), seen);
              IF writes_hot THEN UPDATE hot SET v = v + 1; END IF;
              RETURN 7;
            END $$""", "CREATE TABLE sink (n int)")
        notices = []
        self.conn.add_notice_handler(lambda notice: notices.append(notice.message_primary))
        # A write of the changed row fails in its statement. A read of it fails only the commit.
        for phase, writes_hot in ("statement", "true"), ("commit", "false"):
            for in_block in False, True:
                for sql, answer in ("SELECT work({})", 7), ("INSERT INTO sink SELECT work({})", None):
                    with self.subTest(phase=phase, in_block=in_block, sql=sql):
                        self.other.execute("DELETE FROM log; UPDATE hot SET v = 0")
                        number = self.run_sql("SELECT nextval('s')") + 1
                        notices.clear()
                        if in_block:
                            self.run_sql("BEGIN", "SELECT count(*) FROM gate")
                        self.assertEqual(answer, self.behind_a_writer(
                            sql.format(writes_hot), "SELECT FROM gate FOR UPDATE",
                            "UPDATE hot SET v = 1; SELECT FROM log"))
                        if in_block:
                            self.run_sql("COMMIT")
                        self.assertEqual(["working"], notices)
                        # Only a second attempt can have seen the 1.
                        self.assertEqual([(number, "1")], self.other.execute("TABLE log").fetchall())

    @steno_only
    def test_a_new_custom_setting_is_unknown_again(self) -> None:
        self.run_sql("SET app.older = ''", "BEGIN",
                     "INSERT INTO log VALUES (1, current_setting('app.who', true)),"
                     " (2, current_setting('app.older', true))",
                     "SELECT set_config('app.who', 'ann', true)")
        self.commit_by_replay()
        self.assertEqual([None, ""], self.log())

    @steno_only
    def test_seeded_numbers_come_again(self) -> None:
        first = self.run_sql("SELECT setseed(0.5)", "SELECT random()::text")
        self.run_sql("SELECT setseed(0.5)", "BEGIN", "INSERT INTO log VALUES (1, random())")
        self.commit_by_replay()
        self.assertEqual([first], self.log())

    def test_a_retried_statement_has_its_seed_and_custom_settings(self) -> None:
        first = self.run_sql("SELECT setseed(0.5)", "SELECT random()::text")
        self.run_sql("""
            CREATE FUNCTION draw() RETURNS text LANGUAGE sql AS $$
              SELECT set_config('app.n', coalesce(current_setting('app.n', true), random()::text), true)
            $$""", "SELECT setseed(0.5)", "BEGIN ISOLATION LEVEL READ COMMITTED")
        self.behind_a_writer("UPDATE hot SET v = v + 1 WHERE (SELECT draw()) IS NOT NULL")
        self.assertEqual(first, self.run_sql("SHOW app.n"))

    def test_a_copy_that_has_taken_data_is_not_replayed(self):
        self.run_sql("CREATE FUNCTION heat() RETURNS trigger LANGUAGE plpgsql AS "
                     "$$ BEGIN UPDATE hot SET v = v + 1; RETURN NEW; END $$",
                     "CREATE TRIGGER heat BEFORE INSERT ON log FOR EACH ROW EXECUTE FUNCTION heat()",
                     "BEGIN", "SELECT v < 0 FROM hot")
        self.other.execute("UPDATE hot SET v = v + 1")
        with self.assertRaises(errors.SerializationFailure):
            with self.conn.cursor().copy("COPY log FROM STDIN") as copy:
                copy.write_row((1, "first"))

    def test_a_replay_compares_the_answer_of_show(self):
        self.run_sql("CREATE PROCEDURE load() LANGUAGE sql AS "
                     "$$ SELECT set_config('app.v', v::text, true) FROM hot $$")
        self.run_sql("BEGIN ISOLATION LEVEL SERIALIZABLE", "CALL load()", "SHOW app.v")
        with self.assertRaises(errors.SerializationFailure):
            self.commit_by_replay()

    @steno_only
    def test_show_does_not_prevent_a_replay(self):
        self.run_sql("BEGIN", "SHOW TimeZone", "SELECT count(*) FROM log", "SHOW TimeZone")
        self.commit_by_replay()
        self.assertEqual(2, self.run_sql("SELECT v FROM hot"))

    def test_a_lock_of_the_transaction_does_not_prevent_a_retry(self):
        self.behind_a_writer("DO $$ BEGIN PERFORM pg_try_advisory_xact_lock(30); PERFORM FROM hot;"
                             "UPDATE hot SET v = v + 1; END $$")
        self.assertEqual(2, self.run_sql("SELECT v FROM hot"))
        self.assertTrue(self.other.execute("SELECT pg_try_advisory_xact_lock(30)").fetchone()[0])

    def test_a_replay_does_not_take_a_session_lock_twice(self):
        self.run_sql("BEGIN", "SELECT count(*) FROM log", "SELECT pg_advisory_lock(31)")
        with self.assertRaises(errors.SerializationFailure):
            self.commit_by_replay()
        self.assertTrue(self.run_sql("ROLLBACK", "SELECT pg_advisory_unlock(31)"))
        self.assertFalse(self.run_sql("SELECT pg_advisory_unlock(31)"))

    def test_a_retry_does_not_take_the_session_lock_of_a_deferred_trigger_twice(self):
        self.run_sql("CREATE FUNCTION guard() RETURNS trigger LANGUAGE plpgsql AS "
                     "$$ BEGIN PERFORM pg_advisory_lock(32); RETURN NULL; END $$",
                     "CREATE CONSTRAINT TRIGGER guard AFTER INSERT ON log INITIALLY DEFERRED "
                     "FOR EACH ROW EXECUTE FUNCTION guard()",
                     "BEGIN", "SELECT v < 0 FROM hot", "INSERT INTO log VALUES (1, 'once')")
        self.other.execute("UPDATE hot SET v = v + 1; SELECT FROM log")
        with self.assertRaises(errors.SerializationFailure):
            self.run_sql("COMMIT")
        self.assertTrue(self.run_sql("SELECT pg_advisory_unlock(32)"))
        self.assertFalse(self.run_sql("SELECT pg_advisory_unlock(32)"))

    def test_a_replay_does_not_repeat_a_lasting_effect(self):
        name = f"replayed_{self.extended}"
        self.run_sql("BEGIN", "SELECT count(*) FROM log", f"SELECT steno.append('{name}', 'once') > 0")
        with self.assertRaises(errors.SerializationFailure):
            self.commit_by_replay()
        self.assertEqual(1, self.run_sql("ROLLBACK", f"SELECT count(*) FROM steno.read('{name}', 0)"))

    def test_a_replay_has_no_lasting_effect_of_its_own(self):
        self.run_sql("BEGIN", "SELECT CASE WHEN v > 0 THEN steno.lock('replayed') END FROM hot")
        with self.assertRaises(errors.SerializationFailure):
            self.commit_by_replay()
        self.assertFalse(self.run_sql("ROLLBACK", "SELECT steno.unlock('replayed')"))

    def test_pg_notify_does_not_prevent_a_retry(self):
        self.behind_a_writer("DO $$ BEGIN PERFORM pg_notify('replayed', v::text) FROM hot;"
                             "UPDATE hot SET v = v + 1; END $$")
        self.assertEqual(2, self.run_sql("SELECT v FROM hot"))

    def test_a_replay_compares_notices(self):
        self.run_sql("CREATE PROCEDURE report(tells_value boolean) LANGUAGE plpgsql AS $$ BEGIN "
                     "RAISE NOTICE '%', (SELECT CASE WHEN tells_value THEN v END FROM hot); END $$",
                     "BEGIN", "CALL report(false)")
        self.commit_by_replay()
        self.run_sql("BEGIN", "CALL report(true)")
        with self.assertRaises(errors.SerializationFailure):
            self.commit_by_replay()

    def session_changes(self) -> list[str]:
        """Defines change(sql), and returns statements that a second attempt must not repeat."""
        self.run_sql("DECLARE held CURSOR WITH HOLD FOR SELECT generate_series(1, 5)",
                     "CREATE FUNCTION change(sql text) RETURNS int LANGUAGE plpgsql AS "
                     "$$ BEGIN EXECUTE sql; RETURN 1; END $$")
        return ["PREPARE once AS SELECT", "DEALLOCATE once", "FETCH held", "CLOSE held"]

    def test_a_retry_does_not_repeat_what_a_function_did_to_the_session(self):
        for sql in self.session_changes():
            with self.subTest(sql), self.assertRaises(errors.SerializationFailure):
                self.behind_a_writer(f"DO $$ BEGIN PERFORM FROM hot; PERFORM change('{sql}');"
                                     "UPDATE hot SET v = v + 1; END $$")

    def test_a_replay_does_not_repeat_what_a_function_did_to_the_session(self):
        for sql in self.session_changes():
            self.run_sql("BEGIN", f"SELECT change('{sql}')")
            with self.subTest(sql), self.assertRaises(errors.SerializationFailure):
                self.commit_by_replay()
            self.run_sql("ROLLBACK")
            if sql == "FETCH held":
                self.assertEqual(2, self.run_sql("FETCH held"))

    def test_a_statement_is_not_retried_after_its_function_has_moved_a_cursor(self):
        self.session_changes()
        self.run_sql("BEGIN ISOLATION LEVEL READ COMMITTED",
                     "DECLARE c CURSOR FOR SELECT generate_series(1, 5)")
        with self.assertRaises(errors.SerializationFailure):
            self.behind_a_writer("SELECT v FROM (SELECT change('FETCH c') AS p OFFSET 0) l "
                                 "JOIN hot ON id = p FOR UPDATE OF hot")

    def test_a_retry_within_a_function_rewinds_its_cursors(self) -> None:
        self.run_sql("CREATE FUNCTION take(c refcursor, OUT n int) LANGUAGE plpgsql AS "
                     "$$ BEGIN FETCH c INTO n; END $$", "BEGIN ISOLATION LEVEL READ COMMITTED")
        self.behind_a_writer("""DO $$ DECLARE c refcursor; BEGIN
            OPEN c FOR SELECT generate_series(100, 109);
            INSERT INTO hot SELECT id, take(c) FROM hot ON CONFLICT (id) DO UPDATE SET v = excluded.v;
            END $$""")
        self.assertEqual(100, self.run_sql("SELECT v FROM hot"))

    def test_a_commit_is_not_replayed_without_its_settings(self):
        self.conn.execute("SET app.tenant = 'before'")
        self.conn.execute("SET app.tenant = 'inside'; BEGIN")
        self.run_sql("SELECT v < 0 FROM hot", "INSERT INTO log VALUES (1, current_setting('app.tenant'))")
        self.other.execute("UPDATE hot SET v = v + 1; SELECT FROM log")
        with self.assertRaises(errors.SerializationFailure):
            self.run_sql("COMMIT")
        self.assertEqual([], self.log())

    def test_settings(self):
        note = "INSERT INTO log VALUES ({}, current_setting('app.tenant'))"
        self.run_sql("SET app.tenant = 'first'", "BEGIN", note.format(1),
                     "SELECT set_config('app.tenant', 'second', true)", note.format(2))
        self.commit_by_replay()
        self.assertEqual(["first", "second"], self.log())

    def test_currval_and_lastval(self):
        self.run_sql("SELECT nextval('s')", "BEGIN", "INSERT INTO log VALUES (1, currval('s'))",
                     "INSERT INTO log VALUES (2, lastval())", "INSERT INTO log VALUES (3, nextval('s'))")
        self.commit_by_replay()
        self.assertEqual(["1", "1", "2"], self.log())

    def test_setval_is_not_repeated(self):
        self.run_sql("BEGIN", "SELECT setval('s', 50)", "SELECT nextval('s')")
        taken = self.other.execute("SELECT nextval('s')").fetchone()[0]
        self.commit_by_replay()
        self.assertGreater(self.run_sql("SELECT nextval('s')"), taken)

    def test_numbers_from_before_a_setval_do_not_follow_it(self) -> None:
        self.behind_a_writer("""DO $$ BEGIN
            PERFORM nextval('s') FROM hot WHERE v = 0;
            PERFORM setval('s', 1000);
            INSERT INTO log VALUES (1, nextval('s'));
            UPDATE hot SET v = v + 1;
            END $$""")
        self.assertEqual(["1001"], self.log())

    def test_a_failed_replay_gives_no_number_twice(self):
        self.run_sql("ALTER SEQUENCE s CACHE 10", "BEGIN", "SELECT v FROM hot", "SELECT nextval('s')")
        self.other.execute("UPDATE hot SET v = v + 1")
        with self.assertRaises(errors.SerializationFailure):
            self.run_sql("UPDATE hot SET v = v + 1")
        self.assertEqual(1, self.run_sql("ROLLBACK", "SELECT currval('s')"))
        self.assertEqual(2, self.run_sql("SELECT nextval('s')"))

    def test_set_constraints(self):
        self.run_sql("CREATE TABLE child (p int REFERENCES hot DEFERRABLE)", "BEGIN",
                     "SET CONSTRAINTS ALL DEFERRED", "INSERT INTO child VALUES (2)",
                     "INSERT INTO hot VALUES (2, 0)")
        self.commit_by_replay()
        self.assertEqual(1, self.run_sql("SELECT count(*) FROM child"))

    def test_a_function_in_a_select_writes_once(self):
        self.run_sql("CREATE FUNCTION pay() RETURNS int LANGUAGE plpgsql AS "
                     "$$ BEGIN INSERT INTO log VALUES (1, currval('s')); "
                     "PERFORM nextval('s'); RETURN 1; END $$",
                     "SELECT nextval('s')", "BEGIN ISOLATION LEVEL READ COMMITTED")
        self.behind_a_writer("SELECT v FROM pay() p JOIN hot ON id = p FOR UPDATE OF hot")
        self.run_sql("COMMIT")
        self.assertEqual(["1"], self.log())

    def test_an_advisory_lock_is_counted_once(self):
        self.run_sql("BEGIN ISOLATION LEVEL READ COMMITTED")
        self.behind_a_writer("SELECT v FROM (SELECT pg_try_advisory_lock(29)::int AS p OFFSET 0) l "
                             "JOIN hot ON id = p FOR UPDATE OF hot")
        self.assertTrue(self.run_sql("COMMIT", "SELECT pg_advisory_unlock(29)"))
        self.assertFalse(self.run_sql("SELECT pg_advisory_unlock(29)"))


@steno_only
class SimpleReplayTest(Replays, Psycopg3Test):
    extended = False


@steno_only
class ExtendedReplayTest(Replays, Psycopg3Test):
    extended = True
