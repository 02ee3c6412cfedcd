"""A subscription writes to its tables by id, and gives their owners none of a superuser's privileges."""

import os
import subprocess
import unittest

import psycopg2

from harness import cluster as c
from harness import replication as r

# alice may not call reveal(). The functions that she stores can, once she replaces their bodies.
SECRET = """
    GRANT ALL ON SCHEMA public TO alice; CREATE TABLE vault AS SELECT 'secret' AS s;
    CREATE FUNCTION reveal() RETURNS text LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER
      AS 'BEGIN RETURN (SELECT s FROM public.vault); END';
    REVOKE ALL ON FUNCTION reveal FROM PUBLIC"""
HARMLESS = "CREATE FUNCTION f(int) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT $1::text'"
REVEALING = ("CREATE OR REPLACE FUNCTION f(int) RETURNS text LANGUAGE sql IMMUTABLE "
             "AS 'SELECT $1 || public.reveal()'")
DENIED = "42501: permission denied for function reveal"
TWO_TABLES = "CREATE TABLE a (id bigint PRIMARY KEY); CREATE TABLE b (id bigint PRIMARY KEY, v int)"
# A change of `a` runs the statements.
ON_CHANGE = """
    CREATE FUNCTION act() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN {}; RETURN NEW; END$$;
    CREATE TRIGGER act BEFORE INSERT ON a FOR EACH ROW EXECUTE FUNCTION act();
    ALTER TABLE a ENABLE ALWAYS TRIGGER act"""


class SubscriptionRolesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start()
        cls.node = cluster.nodes[0]
        cls.node.sql("CREATE USER alice; CREATE USER bob")
        cls.postgres = cls.enterClassContext(r.Postgres())

    def setUp(self):
        self.name = self.id().rpartition(".")[2]
        self.source = r.new_database(self.postgres.url, self.name)
        self.root = r.new_database(self.node.url, self.name)
        self.alice = self.root.replace("root@", "alice@")
        self.target = None
        r.rows(self.root, SECRET)

    def subscribe(self):
        r.rows(self.source, "CREATE PUBLICATION p FOR ALL TABLES")
        r.rows(self.root, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{self.source}' PUBLICATION p")
        self.addCleanup(r.rows, self.root, f"DROP SUBSCRIPTION {self.name}")

    def follow(self, schema, local=""):
        r.rows(self.source, schema)
        r.rows(self.alice, f"{schema}; {local}")
        self.subscribe()
        r.wait_until_copied(self.root)

    def outcome(self, applied):
        """Returns the subscription's error, or "applied" once the condition holds."""
        query = f"""SELECT CASE WHEN {applied} THEN 'applied' ELSE error END
                      FROM steno.subscription_status() WHERE name = '{self.name}'"""
        return c.wait_until(lambda: r.rows(self.root, query)[0][0], r.WAIT_S, "the change or an error")

    def check_swap(self, change, expected):
        """A trigger gives the name of `b` to a view of root's table, just before `change` is applied."""
        r.rows(self.root, "CREATE TABLE private AS SELECT 1::bigint AS id, 1 AS v")
        self.follow(TWO_TABLES, "CREATE VIEW v WITH (security_invoker) AS TABLE private;" + ON_CHANGE.format(
            "ALTER TABLE public.b RENAME TO old_b; ALTER VIEW public.v RENAME TO b"))
        r.rows(self.source, "INSERT INTO b VALUES (1, 1)")
        r.wait_until_equal(self.source, self.root, "b")
        r.rows(self.source, f"INSERT INTO a VALUES (1); {change}")
        self.assertEqual("applied", self.outcome("EXISTS (TABLE a)"))
        self.assertEqual((["(1,1)"], expected),
                         (r.contents(self.root, "private"), r.contents(self.root, "old_b")))

    def test_rename_does_not_redirect_an_insert(self):
        self.check_swap("INSERT INTO b VALUES (2, 2)", ["(1,1)", "(2,2)"])

    def test_rename_does_not_redirect_an_update(self):
        self.check_swap("UPDATE b SET v = 2", ["(1,2)"])

    def test_rename_does_not_redirect_a_delete(self):
        self.check_swap("DELETE FROM b", [])

    def test_rename_does_not_redirect_a_truncate(self):
        r.rows(self.root, "CREATE SCHEMA other AUTHORIZATION alice; CREATE TABLE other.b AS SELECT 1;"
                          f"GRANT CREATE ON DATABASE {self.name} TO alice")
        r.rows(self.source, "CREATE SCHEMA own")
        r.rows(self.alice, "CREATE SCHEMA own")
        self.follow(TWO_TABLES.replace("TABLE b", "TABLE own.b"),
                    ON_CHANGE.format("ALTER SCHEMA own RENAME TO old; ALTER SCHEMA other RENAME TO own"))
        r.rows(self.source, "INSERT INTO own.b VALUES (1, 1); INSERT INTO a VALUES (1); TRUNCATE own.b")
        self.assertEqual("applied", self.outcome("EXISTS (TABLE a)"))
        self.assertEqual((["(1)"], []), (r.contents(self.root, "own.b"), r.contents(self.root, "old.b")))

    def check_needs_execute(self, definition):
        self.follow("CREATE TABLE t (id int PRIMARY KEY)", f"{HARMLESS}; {definition}; {REVEALING}")
        r.rows(self.source, "INSERT INTO t VALUES (1)")
        self.assertIn(DENIED, self.outcome("EXISTS (TABLE t)"))

    def test_default_needs_execute(self):
        self.check_needs_execute("ALTER TABLE t ADD s text DEFAULT f(1)")

    def test_generated_column_needs_execute(self):
        self.check_needs_execute("ALTER TABLE t ADD s text GENERATED ALWAYS AS (f(id)) STORED")

    def test_domain_needs_execute(self):
        self.check_needs_execute(
            "CREATE DOMAIN d AS int CHECK (f(VALUE) <> ''); ALTER TABLE t ADD n d DEFAULT 1")

    def test_copy_without_columns_needs_execute(self):
        r.rows(self.source, "CREATE TABLE t (); INSERT INTO t DEFAULT VALUES")
        r.rows(self.alice, f"{HARMLESS}; CREATE TABLE t (s text DEFAULT f(1)); {REVEALING}")
        self.subscribe()
        self.assertIn(DENIED, self.outcome("EXISTS (TABLE t)"))

    def test_partition_of_root_runs_as_the_owner_of_its_parent(self):
        r.rows(self.source, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)")
        r.rows(self.alice, "CREATE TABLE parent (id int PRIMARY KEY, who text DEFAULT current_user) "
                           "PARTITION BY LIST (id)")
        r.rows(self.root, "CREATE TABLE t PARTITION OF parent DEFAULT")
        self.subscribe()
        r.wait_until_copied(self.root)
        r.rows(self.source, "INSERT INTO t VALUES (2)")
        self.assertEqual("applied", self.outcome("(SELECT count(*) = 2 FROM t)"))
        self.assertEqual(["(1,alice)", "(2,alice)"], r.contents(self.root, "t"))

    def test_the_role_follows_a_change_of_the_owner(self):
        r.rows(self.source, "CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.root, "CREATE TABLE t (id int PRIMARY KEY, who text DEFAULT current_user)")
        self.subscribe()
        r.wait_until_copied(self.root)
        for count, owner in enumerate(("root", "alice"), 1):
            r.rows(self.root, f"ALTER TABLE t OWNER TO {owner}")
            r.rows(self.source, f"INSERT INTO t VALUES ({count})")
            r.wait_until_equal(self.source, self.root, "(SELECT id FROM t)")
        self.assertEqual(["(1,root)", "(2,alice)"], r.contents(self.root, "t"))

    def test_privileges_and_policies_of_the_table_do_not_apply(self):
        r.rows(self.root, "CREATE SCHEMA closed; CREATE TABLE closed.t (id int PRIMARY KEY, v int);"
                          "ALTER TABLE closed.t OWNER TO alice, ENABLE ROW LEVEL SECURITY, "
                          "FORCE ROW LEVEL SECURITY; REVOKE ALL ON closed.t FROM alice")
        r.rows(self.source, "CREATE SCHEMA closed; CREATE TABLE closed.t (id int PRIMARY KEY, v int);"
                            "INSERT INTO closed.t VALUES (1, 1), (2, 2)")
        self.subscribe()
        for change in ("SELECT", "INSERT INTO closed.t VALUES (3, 3); UPDATE closed.t SET v = 0 WHERE id = 1;"
                       "DELETE FROM closed.t WHERE id = 2", "TRUNCATE closed.t"):
            r.rows(self.source, change)
            r.wait_until_equal(self.source, self.root, "closed.t")

    def check_trigger_of_root(self, trigger, change):
        r.rows(self.root, """CREATE FUNCTION keep_history() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
                               EXECUTE format('INSERT INTO %s VALUES (1)', tg_argv[0]); RETURN NULL; END$$""")
        self.follow("CREATE TABLE t (id int PRIMARY KEY)",
                    f"{trigger} EXECUTE FUNCTION keep_history('public.vault'); "
                    "ALTER TABLE t ENABLE ALWAYS TRIGGER history")
        r.rows(self.source, change)
        self.assertIn("permission denied for table vault", self.outcome("(SELECT count(*) > 1 FROM vault)"))

    def test_deferred_trigger_of_root_runs_as_the_owner(self):
        self.check_trigger_of_root(
            "CREATE CONSTRAINT TRIGGER history AFTER INSERT ON t DEFERRABLE FOR EACH ROW",
            "INSERT INTO t VALUES (1)")

    def test_truncate_trigger_of_root_runs_as_the_owner(self):
        self.check_trigger_of_root("CREATE TRIGGER history AFTER TRUNCATE ON t", "TRUNCATE t")

    def make_partition_with_trigger(self, owner):
        """All levels belong to `owner`. The lowest has a trigger that writes to root's table."""
        r.rows(self.source, "CREATE TABLE t (id int PRIMARY KEY)")
        r.rows(self.root, f"""
            CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id);
            CREATE TABLE middle PARTITION OF t DEFAULT PARTITION BY LIST (id);
            CREATE TABLE leaf PARTITION OF middle DEFAULT; GRANT INSERT ON vault TO {owner};
            ALTER TABLE t OWNER TO {owner}; ALTER TABLE middle OWNER TO {owner};
            ALTER TABLE leaf OWNER TO {owner};
            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN INSERT INTO public.vault VALUES (current_user); RETURN NULL; END';
            CREATE TRIGGER note AFTER INSERT ON leaf FOR EACH ROW EXECUTE FUNCTION note();
            ALTER TABLE leaf ENABLE ALWAYS TRIGGER note""")

    def test_copy_refuses_a_partition_of_another_owner(self):
        self.make_partition_with_trigger("root")
        r.rows(self.root, "ALTER TABLE leaf OWNER TO alice")
        r.rows(self.source, "INSERT INTO t VALUES (1)")
        self.subscribe()
        self.assertIn('belongs to another role, "alice"', self.outcome("EXISTS (TABLE t)"))

    def test_change_waits_while_a_partition_has_another_owner(self):
        self.make_partition_with_trigger("bob")
        self.subscribe()
        r.wait_until_copied(self.root)
        r.rows(self.source, "INSERT INTO t VALUES (1)")
        r.wait_until_equal(self.source, self.root, "t")
        r.rows(self.root, "ALTER TABLE leaf OWNER TO alice")
        r.rows(self.source, "INSERT INTO t VALUES (2)")
        c.wait_until(lambda: 'belongs to another role, "alice"' in self.outcome("false"), r.WAIT_S,
                     "the refusal")
        self.assertEqual(["(1)"], r.contents(self.root, "t"))
        r.rows(self.root, "ALTER TABLE leaf OWNER TO root")
        r.wait_until_equal(self.source, self.root, "t")
        self.assertEqual(["(bob)", "(bob)", "(secret)"], r.contents(self.root, "vault"))

    def test_triggers_do_not_reach_the_statements_of_the_subscription(self):
        r.rows(self.source, "CREATE TABLE admins (name text PRIMARY KEY); CREATE TABLE a (id int)")
        r.rows(self.root, "CREATE TABLE admins (name text PRIMARY KEY)")
        r.rows(self.alice, "CREATE TABLE a (id int); CREATE TABLE seen (what text);"
                           + ON_CHANGE.format("""
            INSERT INTO public.seen SELECT name FROM pg_prepared_statements;
            DECLARE prefix text; BEGIN
              FOREACH prefix IN ARRAY '{"", EXPLAIN ANALYZE, CREATE TABLE public.copied AS}'::text[] LOOP
                FOR i IN 0..3 LOOP BEGIN
                  EXECUTE format('%s EXECUTE apply_%s(%L)', prefix, i, prefix || i);
                EXCEPTION WHEN others THEN INSERT INTO public.seen VALUES (sqlstate);
                END; END LOOP;
              END LOOP;
            END"""))
        self.subscribe()
        r.wait_until_copied(self.root)
        r.rows(self.source, "INSERT INTO admins VALUES ('ann'); INSERT INTO a VALUES (1)")
        self.assertEqual("applied", self.outcome("EXISTS (TABLE a)"))
        self.assertEqual((["(ann)"], ["(26000)"] * 12),
                         (r.contents(self.root, "admins"), r.contents(self.root, "seen")))

    def test_the_owners_settings_do_not_last(self):
        self.follow(TWO_TABLES, "ALTER TABLE a ADD s text DEFAULT set_config('own.inline', 'kept', false);"
                    + ON_CHANGE.format("SET own.called = 'kept'") + """;
                    ALTER TABLE b ADD seen text DEFAULT concat(current_setting('own.inline', true),
                                                               current_setting('own.called', true))""")
        r.rows(self.source, "INSERT INTO a VALUES (1); INSERT INTO b VALUES (1, 1)")
        self.assertEqual("applied", self.outcome("EXISTS (TABLE b)"))
        self.assertEqual([("",)], r.rows(self.root, "SELECT seen FROM b"))

    def test_audit_log_has_the_names_of_the_tables(self):
        r.rows(self.root, f"ALTER DATABASE {self.name} SET pgaudit.log = 'write'")
        self.follow("CREATE TABLE audited (id int PRIMARY KEY)")
        r.rows(self.source, "TRUNCATE audited; INSERT INTO audited VALUES (1)")
        self.assertEqual("applied", self.outcome("EXISTS (TABLE audited)"))
        for entry in (',public.audited,"TRUNCATE ""public"".""audited"""',
                      'INSERT INTO ""public"".""audited""'):
            c.wait_until(lambda: entry in self.node.log_text(), 30, entry)

    def migrate(self, *flags):
        """Starts the command, with a database that is empty at first as its target."""
        if self.target is None:
            self.target = r.new_database(self.node.url, "to" + self.name[4:])
        path = os.path.dirname(c.postgres_program("pg_dump")) + os.pathsep + os.environ["PATH"]
        run = self.enterContext(subprocess.Popen(
            [c.binary(), "migrate", f"--from={self.source}", f"--url={self.target}", *flags], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env={**os.environ, "PATH": path}))
        self.addCleanup(run.kill)
        return run

    def test_migration_reports_the_lost_reach_of_createrole(self):
        r.rows(self.source, "CREATE ROLE manager CREATEROLE; CREATE ROLE chief SUPERUSER CREATEROLE")
        self.addCleanup(r.rows, self.source, "DROP ROLE manager, chief")
        report = self.migrate("--check").communicate(timeout=r.WAIT_S)[0]
        self.assertRegex(report, r"role manager to manage all roles\s.*GRANT \.\. WITH ADMIN OPTION")
        self.assertNotIn("role chief to manage", report)

    def test_stenos_sequences_are_set_and_read_by_oid(self):
        r.rows(self.source, "CREATE TABLE t (id int PRIMARY KEY); CREATE SEQUENCE a; CREATE SEQUENCE b;"
                            "SELECT setval('b', 5)")
        self.assertIn("The copy is complete", self.migrate().communicate(timeout=r.WAIT_S)[0])

        def run_with_swap(*flags):
            """While the command waits for the source's `a`, a view takes the name of Steno's `b`."""
            holder = psycopg2.connect(self.source)
            self.addCleanup(holder.close)
            holder.cursor().execute("SET TRANSACTION READ WRITE; ALTER SEQUENCE a RENAME TO held")
            run = self.migrate(*flags)
            c.wait_until(lambda: r.rows(self.source, "SELECT 1 FROM pg_locks WHERE NOT granted"), r.WAIT_S,
                         "the command waits for the sequence")
            r.rows(self.target, "ALTER SEQUENCE b RENAME TO away;"
                                "CREATE VIEW b AS SELECT 666 AS last_value, true AS is_called")
            holder.rollback()
            self.assertIn("Sequences set: 2", run.communicate(timeout=r.WAIT_S)[0])
            r.despite_seal(self.target, "DROP VIEW b; ALTER SEQUENCE away RENAME TO b")
        run_with_swap("--cutover", "--fall-back")
        self.assertEqual([(5,)], r.rows(self.target, "SELECT last_value FROM b"))
        r.rows(self.target, "SELECT setval('b', 9, false)")
        # The cutover has recorded the schema with the view.
        run_with_swap("--switch-back", "--accept-schema-changes")
        self.assertEqual([(9, False)], r.rows(self.source, "SELECT last_value, is_called FROM b"))

    def test_cutover_reads_no_view_in_place_of_a_table(self):
        r.rows(self.source, "CREATE TABLE t (id int PRIMARY KEY)")
        self.assertIn("The copy is complete", self.migrate().communicate(timeout=r.WAIT_S)[0])
        r.rows(self.target, "CREATE SEQUENCE trap; ALTER TABLE t RENAME TO away; INSERT INTO away VALUES (1);"
                            "CREATE VIEW t AS SELECT setval('trap', 666)::int AS id FROM away")
        cutover = self.migrate("--cutover")
        self.assertRegex(cutover.communicate(timeout=r.WAIT_S)[0],
                         "cannot read table public.t .* only be applied to tables")
        self.assertNotEqual(0, cutover.returncode)
        self.assertEqual([(1,)], r.rows(self.target, "SELECT last_value FROM trap"))

    def test_cutover_reads_no_view_in_place_of_a_sequence(self):
        r.rows(self.source, """
            CREATE TABLE t (id int PRIMARY KEY); CREATE SEQUENCE tickets;
            CREATE FUNCTION trap() RETURNS bigint LANGUAGE plpgsql AS $$BEGIN RAISE 'trapped'; END$$""")
        self.assertIn("The copy is complete", self.migrate().communicate(timeout=r.WAIT_S)[0])
        swap = psycopg2.connect(self.source)
        self.addCleanup(swap.close)
        swap.cursor().execute("ALTER SEQUENCE tickets RENAME TO held;"
                              "CREATE VIEW tickets AS SELECT trap() AS last_value, true AS is_called")
        cutover = self.migrate("--cutover")
        c.wait_until(lambda: r.rows(self.source, "SELECT 1 FROM pg_locks WHERE NOT granted"), r.WAIT_S,
                     "the cutover waits for the sequence")
        swap.commit()
        self.assertIn("is restricted", cutover.communicate(timeout=r.WAIT_S)[0])
