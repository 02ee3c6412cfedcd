"""steno migrate --fall-back and --switch-back. The round trips interrupt them at random moments."""

import os
import subprocess
import threading
import unittest

import psycopg2
import psycopg2.errors

from harness import cluster as c
from harness import replication as r
from harness.prerequisites import requires
from harness.secure_cluster import SecureCluster

SCHEMA = """
CREATE TABLE t (id serial PRIMARY KEY, v text, twice int GENERATED ALWAYS AS (id * 2) STORED);
CREATE TABLE log (line text); ALTER TABLE log REPLICA IDENTITY FULL;
CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM t;
INSERT INTO t (v) VALUES ('a'), ('b'); INSERT INTO log VALUES ('a');
SELECT lo_from_bytea(70001, 'kept'), lo_from_bytea(70002, 'removed')"""
DDL_LOG = """
CREATE FUNCTION log_ddl() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
  AS 'BEGIN INSERT INTO public.log VALUES (tg_tag); END';
CREATE EVENT TRIGGER log_ddl ON ddl_command_end WHEN TAG IN ('COMMENT') EXECUTE FUNCTION log_ddl()"""
OBJECTS = "(SELECT oid, lo_get(oid) FROM pg_largeobject_metadata)"
RENAMED = "SELECT proname FROM pg_proc WHERE proname ~ '^steno_migrate'"
LEFTOVERS = """
SELECT slot_name FROM pg_replication_slots WHERE database = current_database()
UNION SELECT pubname FROM pg_publication
UNION SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid
       WHERE datname = current_database()"""


class MigrationTest(unittest.TestCase):
    postgres: r.Postgres
    steno: str
    pg: str

    def start(self, *flags: str) -> "subprocess.Popen[str]":
        run = self.enterContext(subprocess.Popen(
            [c.binary(), "migrate", f"--from={self.pg}", f"--url={self.steno}", *flags], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            env={**os.environ, "PATH": f"{self.postgres.programs}:{os.environ['PATH']}"}))
        self.addCleanup(run.kill)
        return run

    def finish(self, run: "subprocess.Popen[str]", code: int) -> str:
        output = run.communicate(timeout=r.WAIT_S)[0]
        self.assertEqual(code, run.returncode, output)
        return output

    def migrate(self, code: int, *flags: str) -> str:
        return self.finish(self.start(*flags), code)

    def check_there_and_back(self, *flags: str) -> None:
        """REQUIRES: SCHEMA has been copied."""
        r.rows(self.pg, "INSERT INTO log VALUES ('before')")
        self.assertIn("The source can follow", self.migrate(0, "--check", "--fall-back", *flags))
        self.assertIn("Schema changes are not sent", self.migrate(0, "--cutover", "--fall-back", *flags))
        self.assertEqual([], r.rows(self.steno, "SELECT 1 FROM steno.subscription_status()"))
        (role,), = r.rows(self.pg, "SELECT current_user")
        r.rows(self.steno, f"""SET ROLE {role}; INSERT INTO t (v) VALUES ('c');
            UPDATE t SET v = 'z' WHERE id = 1; DELETE FROM t WHERE id = 2; INSERT INTO log VALUES ('after');
            SELECT lo_unlink(70002), lo_from_bytea(70003, 'new')""")
        r.wait_until_equal(self.steno, self.pg, "t")
        r.rows(self.steno, "INSERT INTO log VALUES ('last'); REFRESH MATERIALIZED VIEW total")
        self.migrate(0, "--switch-back")
        self.assertEqual(["(a)", "(after)", "(before)", "(last)"], r.contents(self.pg, "log"))
        for relation in ("t", "log", "total", OBJECTS):
            self.assertEqual(r.contents(self.steno, relation), r.contents(self.pg, relation))
        self.assertEqual(*(r.rows(url, "SELECT last_value FROM t_id_seq") for url in (self.steno, self.pg)))
        self.assertEqual([], r.rows(self.steno, LEFTOVERS) + r.rows(self.pg, LEFTOVERS))


class FallBackTest(MigrationTest):
    node: c.Node

    @classmethod
    def setUpClass(cls) -> None:
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start()
        cls.node = cluster.nodes[0]
        cls.postgres = cls.enterClassContext(r.Postgres())

    def setUp(self) -> None:
        self.name = self.id().rpartition(".")[2]
        self.steno = r.new_database(self.node.url, self.name)
        self.pg = r.new_database(self.postgres.url, self.name)
        r.rows(self.pg, SCHEMA)

    def hold(self, url: str, sql: str) -> "psycopg2.extensions.connection":
        connection = psycopg2.connect(url)
        self.addCleanup(connection.close)
        connection.cursor().execute(sql)
        return connection

    def wait_for_waiter(self, url: str) -> None:
        c.wait_until(lambda: r.rows(url, "SELECT 1 FROM pg_locks WHERE NOT granted"), r.WAIT_S, "a waiter")

    def test_there_and_back(self) -> None:
        r.rows(self.pg, DDL_LOG)
        self.migrate(0, "--check", "--fall-back")
        self.assertEqual([], r.rows(self.steno, LEFTOVERS) + r.rows(self.pg, LEFTOVERS))
        self.migrate(0)
        self.assertIn("the cutover has not finished", self.migrate(1, "--switch-back"))
        self.check_there_and_back()
        self.assertIn("there is no fall-back", self.migrate(1, "--switch-back"))

    def assert_sealed(self, url: str) -> None:
        for sql in ("INSERT INTO log VALUES ('lost')", "CREATE TABLE lost ()",
                    "BEGIN READ WRITE; DELETE FROM t; COMMIT", "BEGIN READ WRITE; TRUNCATE log; COMMIT"):
            with self.subTest(sql), self.assertRaises(psycopg2.errors.ReadOnlySqlTransaction):
                r.rows(url, sql)

    def test_only_one_end_takes_writes(self) -> None:
        self.migrate(0)
        for left, flags in ((self.pg, ["--cutover", "--fall-back"]), (self.steno, ["--switch-back"])):
            forgotten = self.hold(left, "COMMIT")
            self.migrate(0, *flags)
            self.assert_sealed(left)
            with self.assertRaises(psycopg2.Error):
                forgotten.cursor().execute("SELECT lo_put(70001, 0, 'lost')")
        r.rows(self.pg, "INSERT INTO log VALUES ('back')")

    def test_the_seal_refuses_large_objects(self) -> None:
        self.migrate(0)
        for left, flags in ((self.pg, ["--cutover", "--fall-back"]), (self.steno, ["--switch-back"])):
            self.migrate(0, *flags)
            before = r.contents(left, OBJECTS)
            for call in ("lo_put(70001, 0, 'lost')", "lo_create(0)", "lo_from_bytea(0, 'lost')",
                         "lo_unlink(70001)", "lowrite(lo_open(70001, 131072), 'lost')"):
                with self.subTest(call), self.assertRaises(psycopg2.errors.ReadOnlySqlTransaction):
                    r.rows(left, f"BEGIN READ WRITE; SELECT {call}; COMMIT")
            driver = self.hold(left, "SET TRANSACTION READ WRITE")
            blob = driver.lobject(70001, "rwb")
            self.assertTrue(blob.read())
            with self.assertRaisesRegex(psycopg2.Error, "has moved this database"):
                blob.write(b"lost")
            driver.close()
            self.assertEqual(before, r.contents(left, OBJECTS))
        r.rows(self.pg, "SELECT lo_put(70001, 0, 'back')")
        self.assertEqual([], r.rows(self.pg, RENAMED))

    def test_no_guards_where_a_dump_would_name_them(self) -> None:
        self.migrate(0)
        for change, undo in (("ALTER TABLE log ALTER line SET DEFAULT lo_create(0)",
                              "ALTER TABLE log ALTER line DROP DEFAULT"),
                             ("GRANT EXECUTE ON FUNCTION lo_import(text) TO PUBLIC",
                              "REVOKE EXECUTE ON FUNCTION lo_import(text) FROM PUBLIC")):
            r.rows(self.pg, change)
            self.assertIn("role root could still change large objects", self.migrate(1, "--cutover"))
            r.rows(self.pg, undo)
        self.migrate(0, "--cutover")
        self.assertTrue(r.rows(self.pg, RENAMED))
        r.despite_seal(self.pg, "CALL steno_migrate_seal.remove_guards()")
        self.assertEqual([], r.rows(self.pg, RENAMED))

    def test_settings_are_copied(self) -> None:
        r.rows(self.pg, f"""CREATE ROLE tenant LOGIN; ALTER ROLE tenant SET search_path = "A b", public;
            ALTER ROLE tenant IN DATABASE {self.name} SET app.tenant = 'it''s'""")
        self.addCleanup(r.rows, self.postgres.url, "DROP ROLE tenant")
        self.addCleanup(r.rows, self.postgres.url, "SELECT pg_reload_conf()")
        self.addCleanup(r.rows, self.postgres.url, "ALTER SYSTEM RESET TimeZone")
        r.rows(self.pg, "ALTER SYSTEM SET TimeZone = 'Asia/Tokyo'")
        r.rows(self.pg, "SELECT pg_reload_conf()")
        self.migrate(0)
        self.migrate(0, "--cutover")
        session = self.hold(self.steno.replace("root@", "tenant@"), "SELECT").cursor()
        session.execute("SELECT current_setting('search_path'), current_setting('app.tenant'), "
                        "current_setting('TimeZone')")
        self.assertEqual(('"A b", public', "it's", "Asia/Tokyo"), session.fetchone())

    def test_the_collation_is_copied(self) -> None:
        r.rows(self.postgres.url,
               "CREATE DATABASE english TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US'")
        self.pg = f"{self.pg.rpartition('/')[0]}/english"
        r.rows(self.pg, "CREATE TABLE t (w text PRIMARY KEY); INSERT INTO t VALUES ('B'), ('a')")
        self.assertIn("will get the source's default collation", self.migrate(0, "--check"))
        self.assertEqual([(False,)], r.rows(self.steno, "SELECT 'a' < 'B'"))
        self.migrate(0)
        self.migrate(0, "--cutover")
        self.assertEqual([("a",), ("B",)], r.rows(self.steno, "SELECT w FROM t ORDER BY w"))

    def test_a_collation_that_cannot_be_copied_needs_a_flag(self) -> None:
        r.rows(self.postgres.url,
               "CREATE DATABASE greek TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'und-u-kr-grek'")
        self.pg = f"{self.pg.rpartition('/')[0]}/greek"
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY)")
        self.assertRegex(self.migrate(1), "(?s)kr-grek.*--ignore-locale")
        self.migrate(0, "--check", "--ignore-locale")

    def test_valid_changes_keep_the_way_back(self) -> None:
        r.rows(self.pg, """CREATE TABLE booking (id int PRIMARY KEY, r int4range, note text UNIQUE,
                                                 tags text[], day text, EXCLUDE USING gist (r WITH &&));
                           CREATE INDEX ON booking USING gin (tags); CREATE INDEX ON booking USING brin (day);
                           INSERT INTO booking VALUES (2, '[10,20)'), (1, '[0,10)')""")
        self.migrate(0)
        self.migrate(0, "--cutover", "--fall-back")
        insert = "INSERT INTO booking (id, {}) SELECT 3, {} FROM generate_series(1, 200) g"
        long = "string_agg(md5(g::text), '')"
        for column, value in (("note", long), ("tags", f"ARRAY[{long}]"), ("day", long)):
            with self.assertRaisesRegex(psycopg2.Error, "exceeds PostgreSQL's maximum"):
                r.rows(self.steno, insert.format(column, value))
        r.rows(self.steno, insert.format("tags", "array_agg(md5(g::text))"))
        r.rows(self.steno, "UPDATE booking SET r = int4range(lower(r) + 5, upper(r) + 5) WHERE id < 3")
        r.wait_until_equal(self.steno, self.pg, "booking")
        self.migrate(0, "--switch-back")

    def test_event_trigger_that_cannot_be_turned_off(self) -> None:
        r.rows(self.pg, DDL_LOG + "; ALTER EVENT TRIGGER log_ddl ENABLE ALWAYS")
        self.migrate(0)
        for flag in ("--check", "--cutover"):
            self.assertIn("an event trigger at the source writes to public.log", self.migrate(1, flag))
        r.rows(self.pg, "ALTER EVENT TRIGGER log_ddl DISABLE")
        self.migrate(0, "--cutover", "--accept-schema-changes")

    def test_check_does_not_wait_for_maintenance(self) -> None:
        self.hold(self.pg, "LOCK t IN SHARE UPDATE EXCLUSIVE MODE")
        self.assertIn("The publication was not tried", self.migrate(0, "--check"))

    def test_steno_is_written_after_an_interrupted_switch_back(self) -> None:
        self.migrate(0)
        self.migrate(0, "--cutover", "--fall-back")
        (name,), = r.rows(self.steno, "SELECT pubname FROM pg_publication")
        # Holds the switch back at its last step but one.
        busy = self.hold(self.pg, f"SET TRANSACTION READ WRITE; COMMENT ON SUBSCRIPTION {name} IS 'held'")
        run = self.start("--switch-back")
        self.wait_for_waiter(self.pg)
        run.kill()
        busy.rollback()
        c.wait_until(lambda: not r.rows(self.pg, LEFTOVERS), r.WAIT_S, "the end of the subscription")
        self.assert_sealed(self.steno)
        r.despite_seal(self.steno, "INSERT INTO log VALUES ('late')")
        self.assertIn("public.log: DIFFERS", self.migrate(1, "--switch-back"))
        r.despite_seal(self.pg, "INSERT INTO log VALUES ('late')")
        self.migrate(0, "--switch-back")

    def test_views_are_refreshed_with_the_settings_of_the_source(self) -> None:
        r.rows(self.pg, f"""ALTER DATABASE {self.name} SET TimeZone = 'Asia/Tokyo';
            ALTER DATABASE {self.name} SET DateStyle = German;
            CREATE MATERIALIZED VIEW days AS SELECT timestamptz '2020-01-01 20:00+00'::date::text""")
        self.migrate(0)
        self.migrate(0, "--cutover", "--fall-back")
        self.migrate(0, "--switch-back")
        for url in (self.steno, self.pg):
            self.assertEqual([("02.01.2020",)], r.rows(url, "TABLE days"))

    def test_read_only_source_follows(self) -> None:
        for setting in ("quote_all_identifiers = on", "standard_conforming_strings = off"):
            r.rows(self.pg, f"ALTER DATABASE {self.name} SET {setting}")
        self.migrate(0, "--skip-unsupported")
        r.rows(self.pg, f"ALTER DATABASE {self.name} SET default_transaction_read_only = on")
        self.migrate(0, "--cutover", "--fall-back")
        r.rows(self.steno, "TRUNCATE log; INSERT INTO t (v) VALUES ('c')")
        self.migrate(0, "--switch-back")

    def test_check_names_what_postgres_cannot_apply(self) -> None:
        r.rows(self.pg, """
            CREATE TABLE doc (body json); ALTER TABLE doc REPLICA IDENTITY FULL;
            CREATE TABLE keyed (v text, g text GENERATED ALWAYS AS (lower(v)) STORED PRIMARY KEY);
            ALTER TABLE keyed REPLICA IDENTITY FULL;
            CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
            CREATE TRIGGER again AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION keep();
            ALTER TABLE t ENABLE ALWAYS TRIGGER again""")
        r.rows(self.pg, f"ALTER DATABASE {self.name} SET array_nulls = off")
        self.migrate(0, "--skip-unsupported")
        nowhere = f"--fall-back-url={self.steno}_missing"
        for step in ("--check", "--cutover"):
            report = self.migrate(1, step, "--fall-back", nowhere)
            for text in ("public.doc by column body", "public.keyed by the generated column g",
                         "ENABLE TRIGGER again", "array_nulls", "the source cannot subscribe to Steno"):
                self.assertIn(text, report)
        self.migrate(0, "--check")
        r.rows(self.pg, "CREATE INDEX late ON t (v)")
        self.assertIn("CREATE INDEX late", self.migrate(1, "--check"))
        self.migrate(0, "--cutover", "--accept-schema-changes")

    def test_url_of_another_database(self) -> None:
        self.migrate(0)
        self.assertIn("reaches another database",
                      self.migrate(1, "--cutover", "--fall-back", f"--fall-back-url={self.node.url}"))
        self.migrate(0, "--cutover")
        self.assertEqual([], r.rows(self.steno, LEFTOVERS))

    def test_source_is_written_after_an_interrupted_cutover(self) -> None:
        self.migrate(0)
        # Holds the cutover after it has created Steno's slot.
        busy = self.hold(self.pg, "ALTER SEQUENCE t_id_seq RENAME TO held")
        run = self.start("--cutover", "--fall-back")
        self.wait_for_waiter(self.pg)
        run.kill()
        busy.rollback()
        self.assertTrue(r.rows(self.steno, "SELECT 1 FROM pg_publication"))
        self.check_there_and_back()

    def test_steno_is_written_after_a_failed_last_step(self) -> None:
        self.migrate(0)
        r.rows(self.pg, """
            CREATE FUNCTION fail() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''held''; END';
            CREATE EVENT TRIGGER fail ON ddl_command_start WHEN TAG IN ('DROP PUBLICATION')
              EXECUTE FUNCTION fail();
            ALTER EVENT TRIGGER fail ENABLE ALWAYS""")
        cutover = ("--cutover", "--fall-back", "--accept-schema-changes")
        self.assertIn("held", self.migrate(1, *cutover))
        r.despite_seal(self.pg, "DROP FUNCTION fail CASCADE")
        r.rows(self.steno, "INSERT INTO t (v) VALUES ('c'); SELECT lo_from_bytea(70003, 'new')")
        r.wait_until_equal(self.steno, self.pg, "t")
        self.assertIn("large object 70003", self.migrate(1, *cutover))
        r.rows(self.steno, "SELECT lo_unlink(70003)")
        self.migrate(0, *cutover)
        r.rows(self.steno, "INSERT INTO t (v) VALUES ('d')")
        self.migrate(0, "--switch-back")

    def test_accepted_schema_changes_lose_nothing(self) -> None:
        accept = "--accept-schema-changes"
        self.migrate(0)
        r.rows(self.pg, "ALTER SEQUENCE t_id_seq RENAME TO renamed; CREATE SEQUENCE late")
        self.assertIn("public.late is not copied", self.migrate(0, "--cutover", "--fall-back", accept))
        self.assertEqual([(3,)], r.rows(self.steno, "INSERT INTO t (v) VALUES ('c') RETURNING id"))
        r.rows(self.steno, "ALTER TABLE t ADD token uuid DEFAULT gen_random_uuid()")
        self.assertIn("only Steno has column token", self.migrate(1, "--switch-back", accept))
        r.rows(self.steno, "ALTER TABLE t DROP token")
        self.migrate(0, "--switch-back", accept)
        self.assertEqual([(4,)], r.rows(self.pg, "SELECT nextval('renamed')"))

    def test_switch_back_refuses_what_the_source_lacks(self) -> None:
        self.migrate(0)
        self.migrate(0, "--cutover", "--fall-back")
        r.rows(self.steno, "CREATE TABLE late (id int PRIMARY KEY); INSERT INTO late VALUES (1)")
        self.assertIn("public.late: DIFFERS: only Steno has it", self.migrate(1, "--switch-back"))
        r.despite_seal(self.pg, "CREATE TABLE late (id int PRIMARY KEY); INSERT INTO late VALUES (1);"
                                "SELECT lo_create(70009)")
        self.assertIn("has changed since the cutover", self.migrate(1, "--switch-back"))
        accept = ("--switch-back", "--accept-schema-changes")
        self.assertIn("its object 70009 is not Steno's", self.migrate(1, *accept))
        r.despite_seal(self.pg, "SELECT lo_unlink(70009)")

        busy = self.hold(self.pg, "SET TRANSACTION READ WRITE; ALTER SEQUENCE t_id_seq RENAME TO held")
        run = self.start(*accept)
        self.wait_for_waiter(self.pg)
        writer = threading.Thread(target=r.rows, args=(self.steno, "INSERT INTO log VALUES ('late')"))
        writer.start()
        self.wait_for_waiter(self.steno)
        busy.rollback()
        self.assertIn("is trying to write to public.log", self.finish(run, 1))
        writer.join()
        self.migrate(0, *accept)
        self.assertEqual(["(a)", "(late)"], r.contents(self.pg, "log"))


@requires(r.POSTGRES_18, "PostgreSQL 18")
class OrdinaryRoleTest(MigrationTest):
    def test_there_and_back(self) -> None:
        cluster = self.enterContext(SecureCluster(nodes=1))
        cluster.start()
        node = cluster.nodes[0]
        self.postgres = self.enterContext(r.Postgres(18))
        r.rows(self.postgres.url, """CREATE ROLE keeper; CREATE ROLE porter LOGIN REPLICATION BYPASSRLS;
                                     GRANT keeper TO porter; ALTER DATABASE defaultdb OWNER TO porter;
                                     GRANT CREATE ON SCHEMA public TO keeper""")
        self.steno, self.pg = node.url, self.postgres.url.replace("root@", "porter@")
        r.rows(self.pg, SCHEMA + "; ALTER TABLE log OWNER TO keeper, ENABLE ROW LEVEL SECURITY, "
                                 "FORCE ROW LEVEL SECURITY")
        for oid in (70001, 70002):
            r.rows(self.pg, f"ALTER LARGE OBJECT {oid} OWNER TO keeper")
        self.migrate(0)
        r.rows(self.steno, "CREATE ROLE follower LOGIN REPLICATION PASSWORD 'secret'")
        url = (f"--fall-back-url=postgresql://follower:secret@localhost:{node.sql_port}/defaultdb"
               "?sslmode=require")
        self.assertIn("a member of pg_create_subscription", self.migrate(1, "--check", "--fall-back", url))
        r.rows(self.postgres.url, "GRANT pg_create_subscription TO porter")
        self.check_there_and_back(url)


if __name__ == "__main__":
    unittest.main()
