"""What messages leave behind for those that follow: portals, errors and implicit transactions."""

import collections
import itertools
import unittest

import clients
import messages


class MessagesTest(unittest.TestCase):
    def setUp(self):
        self.a = messages.connect(self)

    def run_sql(self, *statements):
        session = messages.connect(self)
        for sql in statements:
            result = session.simple(sql)
            self.assertIsNone(result.error, f"{sql}: {result.error}")
        return result.rows

    def table(self):
        self.run_sql("DROP TABLE IF EXISTS m", "CREATE TABLE m (a INT PRIMARY KEY)")

    def execute(self, sql, portal="", rows=0):
        self.a.parse(sql)
        self.a.bind(portal=portal)
        self.a.execute(portal, rows)

    def answers(self, kinds="DCE"):
        """Of the messages up to ReadyForQuery, those that say something."""
        return [m for m in self.a.until("Z") if m[0] in kinds]

    def test_a_suspended_portal_does_not_see_the_writes_of_its_functions(self):
        self.table()
        self.addCleanup(self.run_sql, "DROP FUNCTION m_add, m_count")
        self.run_sql("CREATE FUNCTION m_add(i int) RETURNS int LANGUAGE sql AS "
                     "'INSERT INTO m SELECT i WHERE i > 1; SELECT 1'",
                     "CREATE FUNCTION m_count(i int) RETURNS bigint STABLE "
                     "LANGUAGE sql AS 'SELECT count(*) FROM m'")
        self.execute("SELECT m_add(i), m_count(i) FROM generate_series(1, 3000) i", "p", 1)
        for rows in 1, 1, 0:
            self.a.execute("p", rows)
        self.a.sync()
        self.assertEqual({("1", "0"): 3000}, collections.Counter(tuple(row) for _, row in self.answers("DE")))

    def test_a_query_sees_the_state_of_its_bind(self):
        self.table()
        self.a.simple("PREPARE all_of_m AS SELECT a FROM m ORDER BY a")
        query = "SELECT a FROM m ORDER BY a"
        cases = [(query, "p", "1"), (query, "", "1"), (f"{query} FOR UPDATE", "p", "1"),
                 ("EXECUTE all_of_m", "p", "123")]
        for (sql, portal, expected), flushes in itertools.product(cases, (False, True)):
            with self.subTest(sql=sql, portal=portal, flushes=flushes):
                self.run_sql("DELETE FROM m", "INSERT INTO m VALUES (1)")
                self.a.simple("BEGIN ISOLATION LEVEL READ COMMITTED")
                self.a.parse(sql)
                self.a.bind(portal=portal)
                (self.a.flush if flushes else self.a.sync)()
                self.a.until("2" if flushes else "Z")
                self.run_sql("INSERT INTO m VALUES (2)")
                self.execute("INSERT INTO m VALUES (3)", "own")
                self.a.execute(portal)
                self.a.sync()
                answers = self.answers("DE")
                self.a.simple("ROLLBACK")
                self.assertEqual([("D", [a]) for a in expected], answers)

    def test_unlisten_drops_what_has_arrived_during_its_transaction(self):
        self.a.simple("LISTEN m_left; LISTEN m_kept")
        self.a.simple("BEGIN")
        self.a.simple("UNLISTEN m_left")
        # Its own notification tells the sender that the node has handed out both.
        self.run_sql("LISTEN m_kept", "NOTIFY m_left; NOTIFY m_kept")
        self.a.query("COMMIT")
        self.assertEqual([("A", "m_kept")], self.a.until("A")[-1:])

    def test_a_portal_does_not_outlive_its_transaction(self):
        self.table()
        self.run_sql("INSERT INTO m SELECT generate_series(1, 3000)")
        self.execute("SELECT a FROM m ORDER BY a", "p", 1)
        self.a.flush()
        self.assertIn(("D", ["1"]), self.a.until("s"))
        self.a.query("SELEC")
        self.assertEqual([("E", "42601")], self.answers())
        self.execute("SELECT count(*) FROM m")
        self.a.execute("p")
        self.a.sync()
        self.assertEqual([("D", ["3000"]), ("C", "SELECT 1"), ("E", "34000")], self.answers())

    def test_nor_is_it_run_in_a_block_that_has_failed(self):
        self.table()
        self.run_sql("INSERT INTO m SELECT generate_series(1, 3000)")
        self.a.simple("BEGIN")
        self.execute("SELECT a FROM m ORDER BY a", "p", 1)
        self.a.sync()
        self.a.until("Z")
        self.assertEqual("42601", self.a.simple("SELEC").error["C"])
        self.a.execute("p")
        self.a.sync()
        self.assertEqual([("E", "25P02")], self.answers())
        self.a.simple("ROLLBACK")

    def test_an_empty_query_ends_the_implicit_transaction(self):
        for empty in ("", ";", "-- nothing"):
            with self.subTest(empty):
                self.table()
                self.execute("INSERT INTO m VALUES (1)")
                self.a.query(empty)
                self.assertEqual([("C", "INSERT 0 1"), ("I", None)], self.answers("CEI"))
                self.assertEqual([["1"]], self.run_sql("SELECT a FROM m"))

    def test_so_does_a_query_that_is_no_text(self):
        self.table()
        self.execute("INSERT INTO m VALUES (1)")
        self.a.query(b"SELECT '\xff'")
        self.assertIn(("E", "22021"), self.answers())
        self.assertEqual("SELECT 0", self.a.simple("SELECT a FROM m").tag)
        self.run_sql("INSERT INTO m VALUES (1)")

    def test_a_pipeline_does_not_roll_back_discard_all(self) -> None:
        self.a.simple("SET m.tenant = 'earlier'")
        for sql in "DISCARD ALL", "BEGIN", "ROLLBACK", "SHOW m.tenant":
            self.execute(sql)
        self.a.sync()
        self.assertEqual([("D", [""])], self.answers("DE"))

    def test_names_that_are_no_text(self):
        refused = [("E", "22021")]
        for send in (lambda: self.a.parse("SELECT 1", name=b"\xff"), lambda: self.a.bind(name=b"\xff"),
                     lambda: self.execute("SELECT 1", portal=b"\xff"),
                     lambda: self.a.describe(b"\xff"), lambda: self.a.execute(b"\xff")):
            send()
            self.a.sync()
            self.assertEqual(refused, self.answers())

    # --- A tag says that the transaction of its statement has committed.

    # Its rows are read when the transaction commits, which then fails.
    FAILS_LATE = "DECLARE c CURSOR WITH HOLD FOR SELECT 1 / (a - 3) FROM generate_series(1, 3) a"

    def test_begin_keeps_the_level_of_its_implicit_transaction(self) -> None:
        self.a.simple("SET default_transaction_isolation = 'read committed'")
        self.a.simple("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; BEGIN")
        self.assertEqual([["serializable"]], self.a.simple("SHOW transaction_isolation").rows)

    def test_the_last_tag_waits_for_the_commit(self):
        self.table()
        before = ("C", "DECLARE CURSOR")
        rows = [("D", [str(i)]) for i in range(20_000)]
        for sql, answers in (
                (self.FAILS_LATE, []),
                (f"{self.FAILS_LATE}; DELETE FROM m", [before]),
                (f"{self.FAILS_LATE}; SET work_mem = '1MB'", [before]),
                (f"{self.FAILS_LATE}; SELECT 7", [before, ("D", ["7"])]),
                (f"{self.FAILS_LATE}; SELECT i FROM generate_series(0, 19999) i", [before, *rows]),
                (f"INSERT INTO m VALUES (1); {self.FAILS_LATE}", [("C", "INSERT 0 1")])):
            with self.subTest(sql):
                self.a.query(sql)
                self.assertEqual([*answers, ("E", "22012")], self.answers())
        self.assertEqual([], self.run_sql("SELECT a FROM m"))

    def test_so_does_that_of_a_copy(self):
        self.table()
        self.a.query(f"{self.FAILS_LATE}; COPY m FROM STDIN")
        self.a.until("G")
        self.a.copy_data("1\n2\n")
        self.assertEqual([("E", "22012")], self.answers())
        self.assertEqual([], self.run_sql("SELECT a FROM m"))

    @clients.steno_only  # PostgreSQL gives the tag, then commits
    def test_and_under_the_extended_protocol_that_before_sync(self):
        self.table()
        for sql, answers in (("DELETE FROM m", []), ("SET work_mem = '1MB'", []),
                             ("INSERT INTO m VALUES (1) RETURNING a", [("D", ["1"])])):
            with self.subTest(sql):
                self.execute(self.FAILS_LATE)
                self.execute(sql)
                self.a.sync()
                self.assertEqual([("C", "DECLARE CURSOR"), *answers, ("E", "22012")],
                                 self.answers())
        self.execute(self.FAILS_LATE)
        self.execute("COPY m FROM STDIN")
        self.a.until("G")
        self.a.copy_data("1\n2\n")
        self.a.sync()
        self.assertEqual([("E", "22012")], self.answers())
        self.assertEqual([], self.run_sql("SELECT a FROM m"))

    # --- Values and rows by the settings and the catalog of their time.

    def test_a_default_does_not_take_the_temporary_sequence_of_another_session(self) -> None:
        self.table()
        self.a.simple("CREATE TEMP SEQUENCE mine; ALTER TABLE m ALTER a SET DEFAULT nextval('mine')")
        self.addCleanup(self.a.simple, "DROP TABLE m")
        other = messages.connect(self)
        other.simple("CREATE TEMP SEQUENCE unrelated")
        self.assertIsNotNone(other.simple("INSERT INTO m DEFAULT VALUES").error)
        self.assertIsNone(self.a.simple("INSERT INTO m DEFAULT VALUES").error)

    def test_names_of_tables_are_those_of_now(self):
        self.table()
        for _ in range(2):
            self.run_sql("DROP TABLE m", "CREATE TABLE m (a INT PRIMARY KEY)")
            oid = self.run_sql("SELECT 'm'::regclass::oid")
            result = self.a.extended("SELECT $1::regclass::oid", parameters=("m",))
            self.assertEqual((None, oid), (result.error, result.rows))
            result = self.a.extended("SELECT ($1::regclass[])[1]::oid", parameters=("{m}",))
            self.assertEqual((None, oid), (result.error, result.rows))
        b = messages.connect(self)
        b.simple("PREPARE named (regclass) AS SELECT $1::oid")
        self.assertEqual(oid, b.simple("EXECUTE named ('m')").rows)

    def test_rows_print_by_the_names_of_their_statement(self) -> None:
        self.table()
        self.a.query("SELECT 'm'::regclass; ALTER TABLE m RENAME TO m2; SELECT 'm2'::regclass; DROP TABLE m2")
        self.assertEqual([("D", ["m"]), ("D", ["m2"])], self.answers("DE"))

    def test_rows_print_by_the_settings_of_their_statement(self):
        self.a.query("SELECT '2020-01-01 00:00Z'::timestamptz;"
                     "SELECT set_config('TimeZone', 'Asia/Tokyo', false);"
                     "SELECT '2020-01-01 00:00Z'::timestamptz")
        self.assertEqual([("D", ["2020-01-01 00:00:00+00"]), ("D", ["Asia/Tokyo"]),
                          ("D", ["2020-01-01 09:00:00+09"])], self.answers("D"))

    def test_a_row_that_cannot_be_encoded_fails_its_transaction(self) -> None:
        self.table()
        self.a.simple("SET client_encoding = LATIN1; SELECT FROM set_config('m.euro', chr(8364), false)")
        insert = "INSERT INTO m VALUES (1) RETURNING chr(8364)"
        for send, in_block in itertools.product((self.a.simple, self.a.extended), (False, True)):
            with self.subTest(send=send.__name__, in_block=in_block):
                if in_block:
                    self.a.simple("BEGIN")
                error = send(insert).error
                self.a.simple("COMMIT")
                self.assertEqual([], self.run_sql("DELETE FROM m RETURNING a"))
                self.assertEqual("22P05", error["C"])
        for sql in ("SHOW m.euro; SET m.a = 1", "SET m.a = 1; SHOW m.euro", "SHOW m.euro; BEGIN",
                    "SHOW m.euro; COPY m TO STDOUT"):
            self.assertEqual("22P05", self.a.simple(sql).error["C"], sql)

    def test_explain_takes_parameters(self):
        self.table()
        result = self.a.extended("EXPLAIN SELECT * FROM m WHERE a = $1", parameters=("1",))
        self.assertIsNone(result.error)
        self.assertNotEqual([], result.rows)

    # --- Cursors and prepared statements by either protocol.

    def test_a_cursor_is_a_portal(self):
        self.a.simple("BEGIN")
        self.a.simple("DECLARE c CURSOR FOR SELECT generate_series(1, 4)")
        self.assertEqual([["1"]], self.a.simple("FETCH c").rows)
        self.a.describe("c")
        self.a.execute("c", 1)
        self.a.execute("c")
        self.a.sync()
        self.assertEqual([("T", ["generate_series"]), ("D", ["2"]), ("s", None), ("D", ["3"]),
                          ("D", ["4"]), ("C", "SELECT 2")], self.answers("TDCEIs"))
        self.assertEqual([], self.a.simple("FETCH c").rows)
        self.a.simple("ROLLBACK")

    def test_execute_and_fetch_share_a_position(self) -> None:
        query = "SELECT * FROM generate_series(1, 4)"
        for declare in (f"DECLARE c SCROLL CURSOR FOR {query}", f"DECLARE c CURSOR FOR {query}",
                        f"DO $$ DECLARE c refcursor := 'c'; BEGIN OPEN c SCROLL FOR {query}; END $$"):
            with self.subTest(declare):
                self.a.simple(f"ROLLBACK; BEGIN; {declare}; FETCH c")
                self.a.execute("c", 1)
                self.execute("FETCH RELATIVE 0 c")
                self.a.execute("c")
                self.execute("FETCH FIRST c")
                self.a.sync()
                self.assertEqual([("D", [n]) for n in "22341"], self.answers("DE"))

    def test_current_of_follows_execute(self) -> None:
        self.table()
        self.a.simple("BEGIN; INSERT INTO m VALUES (1), (2), (3), (4)")
        self.execute("SELECT a FROM m ORDER BY a FOR UPDATE", "p", 1)
        self.execute("FETCH p")
        self.a.execute("p", 1)
        self.execute("DELETE FROM m WHERE CURRENT OF p RETURNING a")
        self.a.sync()
        self.assertEqual([("D", [n]) for n in "1233"], self.answers("DE"))

    def test_a_cursor_in_a_string_of_statements(self):
        self.a.query("DECLARE c CURSOR FOR SELECT 1; FETCH c; FETCH c")
        self.assertEqual([("C", "DECLARE CURSOR"), ("D", ["1"]), ("C", "FETCH 1"),
                          ("C", "FETCH 0")], self.answers())
        self.assertEqual("34000", self.a.simple("FETCH c").error["C"])
        self.assertEqual("25P01", self.a.simple("DECLARE c CURSOR FOR SELECT 1").error["C"])

    def test_a_cursor_does_not_see_the_changes_of_a_later_query(self) -> None:
        self.table()
        change = "WITH added AS (INSERT INTO m VALUES (1)) SELECT 1"
        for sql in f"COPY ({change}) TO STDOUT", f"CREATE TEMP TABLE filled AS {change}":
            with self.subTest(sql):
                result = self.a.simple(f"BEGIN; DECLARE c CURSOR FOR TABLE m; {sql}; FETCH c; ROLLBACK")
                self.assertEqual((None, []), (result.error, result.rows))

    def test_execute_goes_on_without_its_name(self):
        self.a.simple("PREPARE z AS SELECT generate_series(1, 3)")
        self.execute("EXECUTE z", "p", 1)
        self.execute("DEALLOCATE z")
        self.a.execute("p")
        self.a.sync()
        self.assertEqual([("D", ["1"]), ("C", "DEALLOCATE"), ("D", ["2"]), ("D", ["3"])],
                         self.answers()[:4])

    def test_names_are_looked_up_by_execute(self):
        for sql, state in (("FETCH nothing", "34000"), ("EXECUTE nothing", "26000")):
            self.a.parse(sql)
            self.a.bind()
            self.a.describe()
            self.a.execute()
            self.a.sync()
            self.assertEqual([("n", None), ("E", state)], self.answers("TnDCE"))

    def test_what_is_prepared_is_looked_at_before_its_name(self):
        self.a.simple("PREPARE twice AS SELECT 1")
        for body, state in (("SELEC 1", "42601"), ("SELECT nope", "42703"), ("SELECT 2", "42P05")):
            self.assertEqual(state, self.a.simple(f"PREPARE twice AS {body}").error["C"])

    def test_an_advisory_call_does_not_undo_the_rest_of_its_message(self) -> None:
        self.a.simple("CREATE TEMP TABLE left_over (a int)")
        self.a.simple("SELECT pg_advisory_unlock_all(); DISCARD TEMP")
        self.assertEqual([[None]], self.a.simple("SELECT to_regclass('left_over')").rows)
        self.a.simple("BEGIN; SELECT pg_advisory_unlock_all(); DECLARE c CURSOR FOR SELECT 1")
        self.assertEqual([["1"]], self.a.simple("FETCH c").rows)

    def test_an_advisory_call_does_not_end_an_exported_snapshot(self) -> None:
        self.table()
        self.a.simple("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_advisory_unlock_all();"
                      "SELECT pg_export_snapshot()")
        self.run_sql("INSERT INTO m VALUES (1)")
        self.assertEqual([["0"]], self.a.simple("SELECT count(*) FROM m").rows)

    def test_a_setting_of_ones_own_stays_known(self):
        for given in ("SET own.a = '1'; RESET own.a", "BEGIN; SET LOCAL own.a = '2'; COMMIT",
                      "BEGIN; SET own.b = '1'; ROLLBACK", "RESET own.c", "DISCARD ALL"):
            for one in given.split("; "):
                self.assertIsNone(self.a.simple(one).error)
            name = given[given.index("own."):][:5] if "own." in given else "own.a"
            self.assertEqual([[""]], self.a.simple(f"SHOW {name}").rows)
        self.assertEqual("42704", self.a.simple("SHOW own.d").error["C"])


if __name__ == "__main__":
    unittest.main()
