"""A superuser's session with steno.run_as_owner, and the scheduler, lend no privileges to other roles."""

import contextlib
import io
import unittest

import psycopg2

from harness import cluster as c


class RunAsOwnerTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start()
        cls.node = cluster.nodes[0]
        cls.node.sql("CREATE USER alice; GRANT ALL ON SCHEMA public TO alice")

    def connect(self, user, options=""):
        connection = self.enterContext(contextlib.closing(
            psycopg2.connect(self.node.url, user=user, options=options)))
        connection.autocommit = True
        cursor = connection.cursor()

        def run(sql):
            cursor.execute(sql)
            return cursor.fetchall() if cursor.description else None
        return run

    def setUp(self):
        self.root, self.alice = self.connect("root"), self.connect("alice")
        self.tool = self.connect("root", "-c steno.run_as_owner=on")

    def test_function_is_not_inlined_into_the_superusers_statement(self):
        self.alice("""CREATE FUNCTION who() RETURNS name LANGUAGE sql AS 'SELECT current_user';
                      CREATE TABLE inlined (id int, who name DEFAULT who())""")
        # The repeats share their plan through the node's cache.
        for session, role in [(self.root, "root")] * 3 + [(self.tool, "alice")] * 3 + [(self.root, "root")]:
            self.assertEqual([(role,)], session("INSERT INTO inlined (id) VALUES (1) RETURNING who"))

    def test_domain_is_validated_with_the_privileges_of_the_tables_owner(self):
        self.root("""CREATE FUNCTION closed(int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN true; END';
                     REVOKE ALL ON FUNCTION closed FROM PUBLIC""")
        self.alice("CREATE DOMAIN d AS int; CREATE TABLE of_domain (v d); INSERT INTO of_domain VALUES (1)")
        with self.assertRaisesRegex(psycopg2.Error, "permission denied for function closed"):
            self.tool("ALTER DOMAIN d ADD CHECK (closed(VALUE))")

    def test_copy_refuses_a_partition_of_another_owner(self):
        self.root("""CREATE USER bob;
                     CREATE TABLE parted (id int, who name) PARTITION BY LIST (id);
                     CREATE TABLE of_bob PARTITION OF parted DEFAULT;
                     CREATE FUNCTION sign() RETURNS trigger LANGUAGE plpgsql
                       AS 'BEGIN NEW.who = current_user; RETURN NEW; END';
                     CREATE TRIGGER sign BEFORE INSERT ON of_bob FOR EACH ROW EXECUTE FUNCTION sign();
                     ALTER TABLE parted OWNER TO alice; ALTER TABLE of_bob OWNER TO bob""")
        connection = self.enterContext(contextlib.closing(
            psycopg2.connect(self.node.url, options="-c steno.run_as_owner=on")))
        connection.autocommit = True

        def copy(table, row):
            connection.cursor().copy_expert(f"COPY {table} (id) FROM STDIN", io.StringIO(f"{row}\n"))

        with self.assertRaisesRegex(psycopg2.errors.InsufficientPrivilege, 'belongs to another role, "bob"'):
            copy("parted", 1)
        # Restores load each partition by its own name.
        copy("of_bob", 2)
        self.root("ALTER TABLE of_bob OWNER TO alice")
        copy("parted", 3)
        self.assertEqual([(2, "bob"), (3, "alice")], self.root("SELECT * FROM parted ORDER BY id"))

    def test_scheduler_reads_no_view_in_place_of_its_tables(self):
        self.root("""CREATE EXTENSION pg_cron; CREATE SEQUENCE private;
                     SELECT cron.schedule('1 seconds', 'SELECT pg_sleep(1000)')""")
        running = "SELECT 1 FROM pg_stat_activity WHERE application_name LIKE 'pg_cron%'"
        c.wait_until(lambda: self.root(running + " AND query LIKE '%pg_sleep%'"), 60, "the job")
        [(state,)] = self.root("SELECT 'cron.job_state'::regclass::oid")
        self.root(f"""
            CREATE TABLE copy AS TABLE cron.job_state; CREATE TABLE runs AS TABLE cron.job_run_details;
            ALTER TABLE copy OWNER TO alice; ALTER TABLE runs OWNER TO alice;
            DROP EXTENSION pg_cron; CREATE SCHEMA cron AUTHORIZATION alice; SET LOCAL ROLE alice;
            CREATE VIEW cron.job_run_details AS TABLE runs;
            CREATE VIEW cron.job_state AS SELECT *, {state}::oid AS tableoid FROM copy
              WHERE nextval('public.private') > 0""")
        c.wait_until(lambda: not self.root(running), 60, "the end of the job")
        # A later installation starts only when the scheduler has finished with the first.
        self.root("ALTER SYSTEM SET cron.database_name = 'postgres'")
        with contextlib.closing(psycopg2.connect(self.node.url, dbname="postgres")) as other, other:
            other.cursor().execute("CREATE EXTENSION pg_cron;"
                                   "SELECT cron.schedule('1 seconds', 'SELECT pg_sleep(1000)')")
        c.wait_until(lambda: self.root(running + " AND query LIKE '%pg_sleep%'"), 60, "the next job")
        self.assertEqual([(False,)], self.root("SELECT is_called FROM private"))

    def test_delete_computes_index_entries_with_the_privileges_of_the_tables_owner(self):
        self.root("""CREATE FUNCTION reveal() RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN 'secret'; END$$;
                     REVOKE ALL ON FUNCTION reveal FROM PUBLIC""")
        self.alice("""
            CREATE FUNCTION tell(int, text) RETURNS int LANGUAGE plpgsql
              AS $$BEGIN RAISE query_canceled USING MESSAGE = $2; END$$;
            CREATE FUNCTION key(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT $1';
            CREATE TABLE indexed (i int PRIMARY KEY); CREATE UNIQUE INDEX ON indexed (key(i));
            INSERT INTO indexed VALUES (1);
            CREATE OR REPLACE FUNCTION key(int) RETURNS int LANGUAGE sql IMMUTABLE
              AS 'SELECT tell($1, reveal())'""")
        self.assertEqual([(1,)], self.root("DELETE FROM indexed RETURNING i"))
