"""What nodes know of tables stays true when another node changes them."""

import concurrent.futures
import unittest
import urllib.parse

from harness import cluster as c
from harness import wire


def sqlstate(result):
    return result.error["C"] if result.error else ""


class SchemaChangesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(c.Cluster(nodes=3))
        cls.cluster.start()
        for node in cls.cluster.nodes:
            cls.cluster.wait_serving(node)
        cls.changes, cls.uses = cls.cluster.nodes[0], cls.cluster.nodes[1]

    def connect(self, node, user="root", database="defaultdb"):
        url = urllib.parse.urlparse(node.url)
        connection = wire.Connection(url.port, user=user, database=database)
        self.addCleanup(connection.close)
        return connection

    def test_tables_that_swap_their_names(self):
        self.changes.sql("CREATE TABLE swapped (id INT PRIMARY KEY, v TEXT);"
                         "CREATE TABLE swapped_new (id INT PRIMARY KEY, v TEXT);"
                         "INSERT INTO swapped VALUES (1, 'old');"
                         "INSERT INTO swapped_new VALUES (1, 'new')")
        self.assertEqual("old", self.uses.sql("SELECT v FROM swapped"))
        self.assertEqual("new", self.uses.sql("SELECT v FROM swapped_new"))
        self.changes.sql("BEGIN; ALTER TABLE swapped RENAME TO swapped_old;"
                         "ALTER TABLE swapped_new RENAME TO swapped; COMMIT")
        # By its new name first: that tells the node of the table, but not of the other one.
        self.assertEqual("old", self.uses.sql("SELECT v FROM swapped_old"))
        self.assertEqual("new", self.uses.sql("SELECT v FROM swapped"))
        self.uses.sql("INSERT INTO swapped VALUES (2, 'newer')")
        self.assertEqual("1", self.changes.sql("SELECT count(*) FROM swapped_old"))
        self.assertEqual("2", self.changes.sql("SELECT count(*) FROM swapped"))

    def test_a_new_table_hides_one_later_in_the_search_path(self):
        self.changes.sql("CREATE SCHEMA early; CREATE TABLE hidden (id INT PRIMARY KEY, v TEXT);"
                         "INSERT INTO hidden VALUES (1, 'public')")
        with c.Client(self.uses) as client:
            client.run("SET search_path = missing, early, public")
            for schema, before in ("early", "public"), ("missing", "early"):
                for _ in range(4):  # to reach the plan cache
                    self.assertEqual(before, client.run("SELECT v FROM hidden WHERE id = 1"))
                    self.assertEqual(before, client.run("SELECT max(v) FROM hidden"))
                self.changes.sql(f"CREATE SCHEMA IF NOT EXISTS {schema};"
                                 f"CREATE TABLE {schema}.hidden (id INT PRIMARY KEY, v TEXT);"
                                 f"INSERT INTO {schema}.hidden VALUES (1, '{schema}')")
                self.assertEqual(schema, client.run("SELECT v FROM hidden WHERE id = 1"))
                self.assertEqual(schema, client.run("SELECT max(v) FROM hidden"))

    def test_a_schema_takes_the_name_of_one_that_was_skipped(self):
        self.changes.sql("CREATE SCHEMA skipped; CREATE TABLE behind AS SELECT 'public' AS v;"
                         "CREATE SCHEMA taker; CREATE TABLE taker.behind AS SELECT 'taker' AS v")
        with c.Client(self.uses) as client:
            client.run("SET search_path = skipped, public")
            for _ in range(4):  # to reach the plan cache
                self.assertEqual("public", client.run("SELECT v FROM behind"))
            self.changes.sql("DROP SCHEMA skipped; ALTER SCHEMA taker RENAME TO skipped")
            self.assertEqual("taker", client.run("SELECT v FROM behind"))

    def test_a_new_overload_reaches_a_cached_statement_without_tables(self):
        client = self.connect(self.uses)
        for _ in range(4):  # to reach the plan cache
            self.assertEqual([["2"]], client.simple("SELECT sqrt(4)").rows)
        self.changes.sql("CREATE FUNCTION sqrt(int) RETURNS float8 RETURN 7")
        self.assertEqual([["7"]], client.simple("SELECT sqrt(4)").rows)

    def test_a_change_of_no_rows_notices_a_schema_change(self) -> None:
        self.changes.sql("CREATE TABLE untouched (id INT PRIMARY KEY, v INT)")
        with c.Client(self.uses) as client:
            client.run("SELECT FROM untouched")
            self.changes.sql("ALTER TABLE untouched DROP v")
            self.assertIn("42703", client.run("UPDATE untouched SET v = 1 WHERE id = NULL"))

    def test_explain_notices_a_revoke(self):
        self.changes.sql("CREATE ROLE explainer; CREATE TABLE explained (id INT PRIMARY KEY)")
        with c.Client(self.uses) as client:
            client.run("SET ROLE explainer; PREPARE p AS SELECT * FROM explained")
            for sql in "EXPLAIN EXECUTE p", "EXPLAIN DELETE FROM explained":
                with self.subTest(sql):
                    self.changes.sql("GRANT ALL ON explained TO explainer")
                    self.assertNotIn("ERROR", client.run(sql))
                    self.changes.sql("REVOKE ALL ON explained FROM explainer")
                    self.assertIn("42501", client.run(sql))

    def test_cached_plans_notice_a_change_of_a_group_or_a_views_owner(self):
        self.changes.sql("""
            CREATE ROLE top; CREATE ROLE middle IN ROLE top; CREATE ROLE viewer IN ROLE middle;
            CREATE ROLE guest; CREATE SCHEMA shown; GRANT ALL ON SCHEMA shown TO PUBLIC;
            CREATE TABLE shown.t (id INT PRIMARY KEY); INSERT INTO shown.t VALUES (1);
            GRANT SELECT ON shown.t TO top; CREATE VIEW shown.v AS TABLE shown.t;
            ALTER VIEW shown.v OWNER TO viewer; GRANT SELECT ON shown.v TO guest""")
        for role, relation in ("viewer", "t"), ("guest", "v"):
            for change, undo in (
                    ("REVOKE top FROM middle", "GRANT top TO middle"),
                    ("ALTER ROLE middle NOINHERIT", "ALTER ROLE middle INHERIT"),
                    ("DROP ROLE middle", "CREATE ROLE middle IN ROLE top ROLE viewer"),
                    ("REVOKE ALL ON SCHEMA shown FROM PUBLIC", "GRANT ALL ON SCHEMA shown TO PUBLIC")):
                with self.subTest(role=role, change=change):
                    client = self.connect(self.uses)
                    client.simple(f"SET ROLE {role}")
                    sql = f"SELECT id FROM shown.{relation} WHERE id = "
                    for _ in range(4):  # to reach the plan cache
                        self.assertEqual([["1"]], client.simple(sql + "1").rows)
                        self.assertEqual([["1"]], client.extended(sql + "$1", parameters=("1",)).rows)
                    self.changes.sql(change)
                    self.assertEqual("42501", sqlstate(client.extended(sql + "$1", parameters=("1",))))
                    self.assertEqual("42501", sqlstate(client.simple(sql + "1")))
                    self.changes.sql(undo)

    def test_a_migration_outlasts_changes_of_other_roles_and_databases(self):
        self.changes.sql("CREATE ROLE staff; CREATE ROLE migrator LOGIN IN ROLE staff; CREATE ROLE other")
        self.changes.sql("CREATE DATABASE migrated OWNER migrator")
        self.changes.sql("CREATE DATABASE elsewhere")
        migration = self.connect(self.uses, user="migrator", database="migrated")
        elsewhere = self.connect(self.changes, database="elsewhere")
        for number, change in enumerate((
                "CREATE ROLE newcomer IN ROLE staff", "GRANT staff TO other", "REVOKE staff FROM other",
                "ALTER ROLE other BYPASSRLS", "DROP ROLE newcomer", "REVOKE ALL ON SCHEMA public FROM PUBLIC",
                "CREATE SCHEMA s; ALTER SCHEMA s OWNER TO other", "DROP OWNED BY other",
                "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO staff",
                "ALTER DATABASE elsewhere OWNER TO other")):
            with self.subTest(change):
                # The time makes the transaction impossible to replay.
                for sql in ("BEGIN", f"CREATE SCHEMA s{number}", f"CREATE TABLE s{number}.t (id INT)",
                            f"ALTER DEFAULT PRIVILEGES IN SCHEMA s{number} GRANT SELECT ON TABLES TO staff",
                            f"INSERT INTO s{number}.t VALUES (1) RETURNING clock_timestamp()",
                            f"REVOKE ALL ON SCHEMA s{number} FROM staff", f"DROP SCHEMA s{number} CASCADE"):
                    self.assertEqual("", sqlstate(migration.simple(sql)), sql)
                self.assertEqual("", sqlstate(elsewhere.simple(change)))
                self.assertEqual("", sqlstate(migration.simple("COMMIT")))

    def test_eight_migrations_beside_a_loop_of_create_role(self):
        def migrate(number):
            name = f"application{number}"
            connection = self.connect(self.cluster.nodes[number % 3], user=name, database=name)
            for step in range(25):
                for sql in ("BEGIN", "SELECT clock_timestamp()", f"CREATE TABLE t{step} (v varchar(9))",
                            f"ALTER TABLE t{step} ALTER v TYPE varchar(20)", "SELECT count(*) FROM pg_class",
                            f"INSERT INTO t{step} VALUES ('')", "COMMIT"):
                    self.assertIsNone(connection.simple(sql).error, sql)

        admin = self.connect(self.changes)
        for number in range(8):
            for sql in ("CREATE ROLE {0} LOGIN", "CREATE DATABASE {0} OWNER {0}"):
                self.assertIsNone(admin.simple(sql.format(f"application{number}")).error)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            migrations, roles = [pool.submit(migrate, number) for number in range(8)], 0
            while concurrent.futures.wait(migrations, timeout=0.005).not_done:
                roles += 1
                self.assertIsNone(admin.simple(f"CREATE ROLE bystander{roles}").error)
        for migration in migrations:
            migration.result()

    def test_a_conflict_about_the_schema_names_the_object(self):
        self.changes.sql("CREATE ROLE team; CREATE ROLE member LOGIN IN ROLE team;"
                         "CREATE TABLE consulted (id INT); CREATE TABLE journal (at timestamptz);"
                         "GRANT ALL ON consulted, journal TO team")
        client = self.connect(self.uses, user="member")
        for change, detail in (("ALTER TABLE consulted ADD v INT", 'the definition of table "consulted"'),
                               ("GRANT pg_monitor TO team", 'the privileges of role "member"')):
            with self.subTest(change):
                client.simple("BEGIN; INSERT INTO journal VALUES (clock_timestamp()) RETURNING at")
                client.simple("SELECT FROM journal WHERE EXISTS (TABLE consulted) AND false")
                client.simple("SELECT 1")
                self.changes.sql(change)
                self.changes.sql("TABLE journal")
                self.assertIn(detail, str(client.simple("COMMIT").error))

    def test_parse_messages_share_plans_until_the_schema_changes(self):
        self.changes.sql("CREATE TABLE reparsed (id INT PRIMARY KEY, v INT)")
        client = self.connect(self.uses)
        insert, select = "INSERT INTO reparsed VALUES ($1, $2)", "SELECT * FROM reparsed WHERE id > $1"
        for i in range(4):
            self.assertEqual("", sqlstate(client.extended(insert, parameters=(str(i), "1"))))
            self.assertEqual([[str(i), "1"]], client.extended(select, parameters=(str(i - 1),)).rows)
        self.changes.sql("ALTER TABLE reparsed ALTER v TYPE text, ADD w INT DEFAULT 7")
        self.assertEqual("", sqlstate(client.extended(insert, parameters=("4", "text"))))
        self.assertEqual([["4", "text", "7"]], client.extended(select, parameters=("3",)).rows)

    def test_cached_plans_notice_a_change_of_one_partition(self):
        self.changes.sql("CREATE TABLE parted (k INT PRIMARY KEY, v INT) PARTITION BY RANGE (k);" + "".join(
            f"CREATE TABLE parted{n} PARTITION OF parted FOR VALUES FROM ({n}00) TO ({n + 1}00);"
            for n in range(1, 6)))
        with c.Client(self.uses) as client:
            def warm_up():
                for k in range(100, 104):
                    client.run(f"INSERT INTO parted VALUES ({k}, 1)")
                    client.run(f"SELECT v FROM parted WHERE k = {k}")
                    client.run(f"UPDATE parted SET v = 2 WHERE k = {k}")
                    client.run(f"UPDATE parted SET k = 150 WHERE k = {k}")
                    client.run("DELETE FROM parted WHERE k = 150")

            self.changes.sql("INSERT INTO parted VALUES (199, 1), (300, 1), (400, 1)")
            for n, change, statement in (
                    (2, "CREATE INDEX ON parted2 (v)", "INSERT INTO parted VALUES (200, 7)"),
                    (3, "CREATE INDEX ON parted3 (v)", "UPDATE parted SET v = 7 WHERE k = 300"),
                    (5, "CREATE INDEX ON parted5 (v)", "UPDATE parted SET k = 500 WHERE k = 199")):
                warm_up()
                self.changes.sql(change)
                client.run(statement)
                self.assertEqual("1", self.changes.sql(f"SELECT count(*) FROM parted{n} WHERE v IN (1, 7)"))
            warm_up()
            self.changes.sql("TRUNCATE parted4")
            self.assertEqual("", client.run("SELECT v FROM parted WHERE k = 400"))

    def test_a_statement_is_undone_before_a_stale_trigger_retries_it(self):
        self.changes.sql(
            "CREATE TABLE owners (id INT PRIMARY KEY); INSERT INTO owners VALUES (1), (2);"
            "CREATE TABLE pets (id INT PRIMARY KEY, owner INT REFERENCES owners);"
            "CREATE TABLE departures (id INT);"
            "CREATE FUNCTION depart() RETURNS trigger LANGUAGE plpgsql AS"
            "  $$BEGIN INSERT INTO departures VALUES (OLD.id); RETURN OLD; END$$;"
            "CREATE TRIGGER depart BEFORE DELETE ON owners FOR EACH ROW EXECUTE FUNCTION depart()")
        self.assertEqual("1", self.uses.sql("DELETE FROM owners WHERE id = 1 RETURNING id"))
        self.changes.sql("CREATE INDEX ON departures (id)")
        self.assertEqual("2", self.uses.sql("DELETE FROM owners WHERE id = 2 RETURNING id"))
        self.assertEqual("1", self.changes.sql("SELECT count(*) FROM departures WHERE id = 2"))

    def test_a_table_that_gave_its_name_up(self):
        self.changes.sql("CREATE TABLE renamed (id INT PRIMARY KEY)")
        self.uses.sql("INSERT INTO renamed VALUES (1), (2)")
        self.changes.sql("ALTER TABLE renamed RENAME TO renamed_old")
        self.assertEqual("2", self.uses.sql("SELECT count(*) FROM renamed_old"))
        with self.assertRaises(c.SqlError) as raised:
            self.uses.sql("SELECT count(*) FROM renamed")
        self.assertEqual("42P01", raised.exception.state)
        self.changes.sql("CREATE TABLE renamed (id INT PRIMARY KEY)")
        self.uses.sql("DELETE FROM renamed")
        self.assertEqual("2", self.uses.sql("SELECT count(*) FROM renamed_old"))

    # Rows without a key are written without a read: nothing tells that the table is another one
    # before the commit does.
    def test_inserts_that_read_nothing(self):
        self.changes.sql("CREATE TABLE keyless (a INT)")
        self.uses.sql("INSERT INTO keyless VALUES (1)")
        self.changes.sql("DROP TABLE keyless; CREATE TABLE keyless (a INT)")
        self.uses.sql("INSERT INTO keyless VALUES (2)")
        self.assertEqual("2", self.changes.sql("SELECT a FROM keyless"))

    def test_an_insert_that_reads_nothing_after_a_savepoint(self):
        self.changes.sql("CREATE TABLE logbook (a INT)")
        client = self.enterContext(c.Client(self.uses))
        client.run("INSERT INTO logbook VALUES (1)")
        self.changes.sql("GRANT SELECT ON logbook TO PUBLIC")
        self.assertEqual("", client.run("BEGIN; SAVEPOINT s; INSERT INTO logbook VALUES (2); COMMIT"))

    def test_a_function_that_runs_before_any_read_after_a_savepoint(self):
        self.changes.sql("""
            CREATE TABLE noted (a INT); CREATE TABLE calls (a INT PRIMARY KEY);
            CREATE FUNCTION note(p INT) RETURNS INT LANGUAGE sql AS 'INSERT INTO noted VALUES (p); SELECT p';
            CREATE FUNCTION add_call(p INT) RETURNS void LANGUAGE sql AS 'INSERT INTO calls VALUES (note(p))';
            CREATE TABLE fired (a INT PRIMARY KEY);
            CREATE FUNCTION on_insert() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN INSERT INTO noted VALUES (NEW.a); RETURN NEW; END';
            CREATE TRIGGER early BEFORE INSERT ON fired FOR EACH ROW EXECUTE FUNCTION on_insert()""")
        client = self.enterContext(c.Client(self.uses))
        for n, sql in enumerate(("INSERT INTO calls VALUES (note({}))", "SELECT FROM add_call({})",
                                 "INSERT INTO fired VALUES ({})")):
            with self.subTest(sql):
                client.run(sql.format(2 * n))
                self.changes.sql("GRANT SELECT ON calls, fired TO PUBLIC")
                self.changes.sql("REVOKE SELECT ON calls, fired FROM PUBLIC")
                self.assertEqual("", client.run(f"BEGIN; SAVEPOINT s; {sql.format(2 * n + 1)}; COMMIT"))
        self.assertEqual("6", client.run("SELECT count(*) FROM noted"))

    def test_a_prepared_insert_that_reads_nothing(self):
        self.changes.sql("CREATE TABLE prepared (a INT)")
        client = self.enterContext(c.Client(self.uses))
        self.assertEqual("", client.run("PREPARE i AS INSERT INTO prepared VALUES (1)"))
        self.assertEqual("", client.run("EXECUTE i"))
        for change in ("DROP TABLE prepared; CREATE TABLE prepared (a INT)",
                       "CREATE INDEX ON prepared (a)", "TRUNCATE prepared"):
            self.changes.sql(change)
            self.assertEqual("", client.run("EXECUTE i"))
            self.assertEqual("1", client.run("SELECT count(*) FROM prepared"))
            self.changes.sql("TRUNCATE prepared")
            # The transaction fails at most once. It succeeds if its node has not yet heard that TRUNCATE
            # released the table lock: the statement then takes that lock, and checks the schema early.
            if error := client.run("BEGIN; EXECUTE i; COMMIT"):
                self.assertIn("40001", error)
                self.assertEqual("", client.run("BEGIN; EXECUTE i; COMMIT"))
            self.assertEqual("1", client.run("SELECT count(*) FROM prepared"))
            self.changes.sql("TRUNCATE prepared")
            client.run("SELECT count(*) FROM prepared")

    def test_what_has_changed_is_no_error_where_it_was_cached(self):
        def tables():
            self.changes.sql("DROP TABLE IF EXISTS grown; CREATE TABLE grown (id INT PRIMARY KEY,"
                             " n INT NOT NULL, s VARCHAR(3), CHECK (n < 10))")
            self.uses.sql("INSERT INTO grown VALUES (1, 1, 'a')")
            self.uses.sql("SELECT * FROM grown")
            self.changes.sql("ALTER TABLE grown ADD COLUMN c INT DEFAULT 7;"
                             "ALTER TABLE grown ALTER n DROP NOT NULL;"
                             "ALTER TABLE grown DROP COLUMN s;"
                             "ALTER TABLE grown ADD COLUMN s TEXT;"
                             "ALTER TABLE grown DROP CONSTRAINT grown_n_check")

        for statement in ("SELECT c FROM grown", "INSERT INTO grown (id, n, c) VALUES (2, 2, 2)",
                          "INSERT INTO grown (id) VALUES (2)", "UPDATE grown SET c = 1",
                          "INSERT INTO grown VALUES (2, 100)", "UPDATE grown SET s = 'longer'",
                          "PREPARE p AS SELECT * FROM grown; EXECUTE p",
                          "BEGIN; DECLARE d CURSOR FOR SELECT c FROM grown; FETCH d; COMMIT",
                          "EXPLAIN SELECT c FROM grown", "COPY grown (c) TO STDOUT",
                          "ALTER TABLE grown DROP COLUMN c"):
            with self.subTest(statement):
                tables()
                self.uses.sql(statement)

    def test_what_a_client_is_told_of_the_rows(self):
        self.changes.sql("CREATE TABLE told (id INT PRIMARY KEY); INSERT INTO told VALUES (1)")
        self.uses.sql("SELECT * FROM told")
        self.changes.sql("ALTER TABLE told ADD COLUMN c INT DEFAULT 7")
        result = self.connect(self.uses).extended("SELECT * FROM told WHERE id = $1",
                                                  parameters=("1",))
        self.assertEqual((None, ["id", "c"], [["1", "7"]]),
                         (result.error, [name for name, _ in result.columns], result.rows))

    def test_a_transaction_of_before_does_not_bring_it_back(self):
        self.changes.sql("CREATE TABLE back (id INT PRIMARY KEY); CREATE TABLE seen (a INT)")
        before = self.connect(self.changes)
        before.simple("BEGIN")
        before.simple("SELECT * FROM seen")
        self.changes.sql("ALTER TABLE back ADD COLUMN c INT DEFAULT 7")
        before.simple("EXPLAIN SELECT * FROM back")
        self.changes.sql("INSERT INTO back (id, c) VALUES (1, 2)")
        self.assertEqual("2", self.changes.sql("SELECT c FROM back"))


if __name__ == "__main__":
    unittest.main()
