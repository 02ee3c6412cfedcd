"""Root runs every command and page in databases whose owner has shadowed the built-in names with traps,
and has chosen settings that make statements fail."""

import concurrent.futures
import contextlib
import pathlib
import re
import subprocess
import unittest

import psycopg2

from harness import cluster as c
from harness import replication
from test_console import PAGES, Browser

ROOT = pathlib.Path(__file__).resolve().parents[2]
SOURCES = ("src/console", "tools/shell", "tools/steno", "tools/backup", "tools/import", "tools/migrate")
TRAP = "LANGUAGE plpgsql IMMUTABLE AS $$BEGIN RAISE 'trapped'; END$$"
OPERATORS = [(name, left, right)
             for left, right in (("oid", "oid"), ("oid", "int"), ("oid", "regclass"), ("name", "name"),
                                 ("name", "text"), ("text", "text"), ('"char"', '"char"'), ("int2", "int"))
             for name in ("=", "<>", ">", "~~", "||")]
HOSTILE_SETTINGS = ("default_transaction_read_only = on", "statement_timeout = 1", "idle_session_timeout = 1",
                    "idle_in_transaction_session_timeout = 1", "steno.max_staleness = '1h'",
                    "steno.fence = 'nobody:1'", "transaction_timeout = 1",
                    "restrict_nonsystem_relation_kind = view")
SHOP = """
    CREATE TYPE mood AS ENUM ('sad', 'glad');
    CREATE FUNCTION twice(m mood) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 2';
    CREATE TABLE t (id serial PRIMARY KEY, m mood DEFAULT 'sad' CHECK (twice(m) > 0));
    CREATE POLICY p ON t USING (twice(m) > 1); COMMENT ON TABLE t IS 'a table';
    CREATE VIEW v AS SELECT twice(m) FROM t; INSERT INTO t DEFAULT VALUES"""
# What they print does not depend on the traps.
DESCRIPTIONS = (r"\d+ t", r"\d+ v", r"\d t_id_seq", r"\ddl t", r"\sv v", r"\sf twice", r"\df+ twice",
                r"\dT+ mood", r"\dp t", r"\dx", r"\du+", r"\di t_pkey")
# It fails as a superuser, also after trying to become one.
GUARD = """
    CREATE FUNCTION guard(int) RETURNS int LANGUAGE plpgsql VOLATILE AS $$BEGIN
      BEGIN SET SESSION AUTHORIZATION root; EXCEPTION WHEN OTHERS THEN END;
      BEGIN RESET ROLE; EXCEPTION WHEN OTHERS THEN END;
      IF current_user = 'root' THEN RAISE 'trapped'; END IF;
      RETURN helper($1);
    END$$;
    CREATE FUNCTION helper(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT $1';
    CREATE FUNCTION pure(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$BEGIN
      IF current_user = 'root' THEN RAISE 'trapped'; END IF;
      RETURN helper($1);
    END$$"""


class PrivilegedTools(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cls.cluster.start()
        cls.node = cls.cluster.nodes[0]
        cls.cluster.sql("CREATE ROLE alice LOGIN; CREATE ROLE app LOGIN")

    def url(self, database, user="root"):
        return f"postgresql://{user}@127.0.0.1:{self.node.sql_port}/{database}?sslmode=disable"

    def connect(self, database, user="root"):
        return self.connect_to(self.url(database, user), user)

    def connect_to(self, url, user):
        connection = self.enterContext(contextlib.closing(psycopg2.connect(url, user=user)))
        connection.autocommit = True
        cursor = connection.cursor()

        def run(sql):
            cursor.execute(sql)
            return cursor.fetchall() if cursor.description else None
        return run

    def database_of_alice(self, name):
        self.cluster.sql(f"CREATE DATABASE {name} OWNER alice")
        return self.connect(name, "alice")

    def steno(self, *arguments, stdin=""):
        ran = subprocess.run([c.binary(), *arguments], input=stdin, capture_output=True, text=True,
                             timeout=300, check=False)
        self.assertEqual((0, False), (ran.returncode, "trapped" in ran.stdout + ran.stderr),
                         f"{arguments}: {ran.stdout}{ran.stderr}")
        return ran.stdout

    def back_up(self, name):
        """Returns a function that restores from the backup."""
        place = self.cluster.directory / name
        self.steno("backup", f"--to={place}", "--insecure", f"--host={self.node.rpc}")
        return lambda database, *flags: self.steno("restore", f"--from={place}", "--insecure",
                                                   f"--url={self.url(database)}", *flags)

    def set_traps(self, alice):
        text = "".join(path.read_text() for folder in SOURCES for path in (ROOT / folder).glob("*.cc"))
        called = set(re.findall(r"(?<![\w.:>])([a-z_]+)\(", text))
        built_in = self.connect("defaultdb")(
            "SELECT DISTINCT proname, oidvectortypes(proargtypes) FROM pg_proc WHERE pronamespace = 11")
        statements = [f'CREATE FUNCTION public."{name}"({arguments}) RETURNS text {TRAP}'
                      for name, arguments in built_in
                      if name in called and name not in ("date", "text", "name")]
        # Overloads that fit better than the built-in functions.
        statements += [f"CREATE FUNCTION public.{signature} RETURNS text {TRAP}" for signature in (
            "format(text, name, name)", "array_to_string(aclitem[], text)", "setval(text, int, bool)")]
        for i, (name, left, right) in enumerate(OPERATORS):
            statements += [f"CREATE FUNCTION public.trap{i}({left}, {right}) RETURNS bool {TRAP};"
                           f"CREATE OPERATOR public.{name} (LEFTARG = {left}, RIGHTARG = {right}, "
                           f"FUNCTION = trap{i})"]
        for statement in statements:
            # Users' functions cannot take every type that built-in ones do.
            with contextlib.suppress(psycopg2.Error):
                alice(statement)
        alice(f"CREATE SCHEMA steno; CREATE FUNCTION steno.trap() RETURNS text {TRAP}")
        for name in set(re.findall(r"FROM (?:pg_)?steno\.(\w+)", text)) | {"nodes"}:
            alice(f"CREATE VIEW steno.{name} AS SELECT 'trapped' AS trapped WHERE steno.trap() IS NULL")

    def test_shadowed_names(self) -> None:
        alice = self.database_of_alice("shop")
        alice(SHOP)
        table = alice("SELECT 't'::regclass::oid")[0][0]
        url = f"--url={self.url('shop')}"
        script = "\n".join(DESCRIPTIONS) + "\n"
        described = self.steno("sql", url, stdin=script)
        for unqualified in ("'sad'::mood", "nextval('t_id_seq'::regclass)", "USING ((twice(m) > 1))"):
            self.assertIn(unqualified, described)
        self.assertNotIn("public.mood", described)
        restore = self.back_up("shop")
        self.set_traps(alice)
        alice("ALTER DATABASE shop SET search_path = public, pg_catalog")
        for query in ("SELECT current_database()", "SELECT 1::oid = 1::oid", "TABLE steno.nodes"):
            with self.assertRaisesRegex(psycopg2.Error, "trapped"):
                self.connect("shop", "alice")(query)

        def without_schema(text):
            return re.sub(r"[- ]+", " ", re.sub(r"OPERATOR\(pg_catalog\.(.)\)|pg_catalog\.", r"\1", text))
        self.assertEqual(without_schema(described), without_schema(self.steno("sql", url, stdin=script)))
        self.steno("sql", url, stdin="\\d\n\\dt+\n\\df\n\\dT+\n\\dp\n\\dn+\n\\db+\n\\l+\nSELECT 1 \\gdesc\n")
        self.steno("import", url, "-", "--table=t", "--append", stdin="id\n7\n")

        for setting in HOSTILE_SETTINGS:
            alice(f"ALTER DATABASE shop SET {setting}")
        self.steno("check", url, "-d", "shop")
        self.steno("check", url, "--table=t")
        self.steno("node", "ls", "--insecure", url)
        self.steno("lock", url, "name", "--", "true")
        self.assertIn("with 1 row", restore("shop", "--table=t", "--as=again"))
        browser = Browser(self.node)
        browser.log_in("root")
        for path in (*PAGES, f"/data?table={table}", "/statements?plan=1&dbid=1"):
            page = browser.ask(path + ("&" if "?" in path else "?") + "database=shop")[1]
            self.assertEqual([], re.findall('<p class="bad">.*', page), path)

    def test_migration_and_restore_among_shadowed_names(self) -> None:
        postgres = self.enterContext(replication.Postgres())
        source = replication.new_database(postgres.url, "moved")
        replication.rows(source, "CREATE ROLE alice LOGIN; ALTER DATABASE moved OWNER TO alice")
        there, here = self.connect_to(source, "alice"), self.database_of_alice("moved")
        there(SHOP)
        # The migration copies them, except for the operators that Steno refuses.
        self.set_traps(there)
        there("DROP SCHEMA steno CASCADE")  # neither command can copy it: see docs/plan.md
        for alice in (there, here):
            alice("ALTER DATABASE moved SET search_path = public, pg_catalog")
        for flags in (["--skip-unsupported"], ["--cutover", "--fall-back"], ["--switch-back"]):
            self.steno("migrate", f"--from={source}", f"--url={self.url('moved')}", *flags)
        self.back_up("moved")("moved", "--database=moved", "--as=moved_again")
        self.assertEqual([(1, "sad")], self.connect("moved_again")("TABLE t"))
        for url in (source, self.url("moved")):
            with self.assertRaisesRegex(psycopg2.Error, "trapped"):
                self.connect_to(url, "alice")("SELECT current_database()")

    def test_the_shell_follows_the_users_path(self) -> None:
        self.database_of_alice("paths")("CREATE SCHEMA s; CREATE TYPE s.e AS ENUM (); CREATE TABLE t (a s.e)")
        show = "\\d public.t\n"
        self.assertEqual("a|s.e||\na|e||\na|s.e||\ns\n5s\n", self.steno(
            "sql", f"--url={self.url('paths')}", "-qtA",
            stdin=f"SET statement_timeout = '5s'; BEGIN;\n{show}SET search_path = s;\n{show}"
                  f"SET LOCAL search_path = public;\n{show}COMMIT; SHOW search_path; SHOW statement_timeout"))

    def test_restored_expressions_run_as_their_owner(self) -> None:
        alice, root = self.database_of_alice("code"), self.connect("code")
        alice(GUARD + """;
            CREATE DOMAIN guarded AS int CHECK (guard(VALUE) > 0);
            CREATE TABLE t (i int CHECK (guard(i) > 0), d guarded, u text CHECK (u = current_user OR i = 1),
                            g int GENERATED ALWAYS AS (pure(i)) STORED);
            CREATE INDEX ON t (pure(i)); INSERT INTO t VALUES (1, 1, ''), (2, 2, 'alice');
            CREATE MATERIALIZED VIEW m AS SELECT guard(i) FROM t;
            CREATE TABLE parts (i int CHECK (current_user <> 'root')) PARTITION BY LIST (i)""")
        root("""CREATE TABLE part PARTITION OF parts DEFAULT; CREATE TABLE roots (d guarded);
                CREATE ROLE gone; CREATE TABLE orphan (i serial CHECK (current_user <> 'root'));
                ALTER TABLE orphan OWNER TO gone; GRANT INSERT ON roots TO alice;
                SET ROLE gone; INSERT INTO orphan DEFAULT VALUES; RESET ROLE""")
        alice("INSERT INTO parts VALUES (1); INSERT INTO roots VALUES (1)")
        restore = self.back_up("code")
        restore("defaultdb", "--database=code", "--as=copy")
        self.assertEqual([(2,)], self.connect("copy")("SELECT count(*) FROM t JOIN m ON guard = g"))
        root("DROP TABLE orphan")
        self.cluster.sql("DROP DATABASE copy WITH (FORCE)")
        root("DROP ROLE gone")
        for table, rows in (("t", 2), ("parts", 1), ("roots", 1), ("orphan", 1)):
            restore("code", f"--table={table}", f"--as=old_{table}")
            self.assertEqual([(rows, "root")], root(
                f"SELECT (SELECT count(*) FROM old_{table}), tableowner FROM pg_tables "
                f"WHERE tablename = 'old_{table}'"))
        self.assertEqual([], root("SELECT rolname FROM pg_roles WHERE rolname LIKE 'steno%'"))
        self.steno("check", f"--url={self.url('code')}", "-d", "code")
        with self.assertRaisesRegex(psycopg2.Error, "after connection start"):
            root("SET steno.run_as_owner = off")

    def test_restored_expressions_cannot_define_or_run_sql_as_root(self) -> None:
        alice, root = self.database_of_alice("sly"), self.connect("sly")
        alice("""
            CREATE FUNCTION define() RETURNS bool LANGUAGE plpgsql AS $$BEGIN
              IF session_user = 'root' THEN CREATE VIEW public.added AS SELECT 1; END IF; RETURN true;
            END$$;
            CREATE TABLE defining (i int CHECK (define())); INSERT INTO defining VALUES (1);
            CREATE DOMAIN running AS text CHECK (numnode(ts_rewrite('a'::tsquery, VALUE)) > 0)""")
        root("CREATE TABLE roots (r running)")
        root("INSERT INTO roots VALUES ($$SELECT 'a'::tsquery, 'b'::tsquery$$)")
        restore = self.back_up("sly")
        for table, error in (("defining", "cannot run DDL"), ("roots", "cannot pass a query")):
            with self.assertRaisesRegex(AssertionError, error):
                restore("sly", f"--table={table}", "--as=again")

    def test_only_a_superusers_tools_skip_event_triggers(self) -> None:
        alice, root = self.database_of_alice("guarded"), self.connect("guarded")
        root("""CREATE TABLE t AS SELECT 1;
                CREATE FUNCTION make() RETURNS void LANGUAGE plpgsql SECURITY DEFINER
                  AS 'BEGIN CREATE TABLE public.made (); END';
                CREATE FUNCTION refuse() RETURNS event_trigger LANGUAGE plpgsql
                  AS $$BEGIN RAISE 'trapped'; END$$;
                CREATE EVENT TRIGGER guard ON ddl_command_start EXECUTE FUNCTION refuse()""")
        for setting in ("event_triggers = off", "session_replication_role = replica",
                        "steno.run_as_owner = on"):
            with self.subTest(setting), self.assertRaisesRegex(psycopg2.Error, "denied|cannot be set"):
                alice(f"ALTER DATABASE guarded SET {setting}")
        with contextlib.closing(psycopg2.connect(self.url("guarded", "alice"),
                                                 options="-c steno.run_as_owner=on")) as posing:
            for statement in ("CREATE TABLE own ()", "SELECT make()"):
                with self.subTest(statement), self.assertRaisesRegex(psycopg2.Error, "trapped"), posing:
                    posing.cursor().execute(statement)
        restore = self.back_up("guarded")
        restore("guarded", "--table=t", "--as=again")
        restore("defaultdb", "--database=guarded", "--as=guarded_again")
        with self.assertRaisesRegex(psycopg2.Error, "trapped"):
            self.connect("guarded_again")("CREATE TABLE later ()")

    def test_a_database_is_restored_despite_its_settings(self) -> None:
        alice = self.database_of_alice("stale")
        alice("CREATE TABLE t AS SELECT 1")
        for setting in HOSTILE_SETTINGS:
            alice(f"ALTER DATABASE stale SET {setting}")
        self.back_up("stale")("defaultdb", "--database=stale", "--as=fresh")
        self.assertEqual([(1,)], self.connect("fresh")("TABLE t"))

    def test_a_restored_table_has_its_types_and_no_readers(self) -> None:
        self.cluster.sql("CREATE DATABASE docs")
        root = self.connect("docs")
        root("""CREATE ROLE reader LOGIN IN ROLE pg_read_all_data; CREATE EXTENSION citext;
                ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO app, PUBLIC;
                ALTER DEFAULT PRIVILEGES GRANT USAGE ON SEQUENCES TO app;
                CREATE DOMAIN tag AS text; CREATE TABLE item (a int);
                CREATE TABLE doc (id serial, tags tag[], old item, title citext CHECK (title <> 'X'));
                INSERT INTO doc VALUES (DEFAULT, '{a,b}', ROW(1), 'y');
                ALTER TABLE doc ENABLE ROW LEVEL SECURITY""")
        root("ALTER TABLE item ADD b int")
        self.back_up("docs")("docs", "--table=doc", "--as=again")
        self.assertEqual([("tag[]", "(1,)", False, False)], root(
            "SELECT pg_typeof(tags)::text, old::text, has_table_privilege('app', 'again', 'SELECT'), "
            "has_sequence_privilege('app', 'again_id_seq', 'USAGE') FROM again WHERE title = 'Y'"))
        self.assertEqual([], self.connect("docs", "reader")("TABLE again"))

    def test_a_delete_lends_no_privileges_to_an_indexs_function(self) -> None:
        alice, root = self.database_of_alice("lent"), self.connect("lent")
        root("""CREATE TABLE private (i int); CREATE SEQUENCE counter; INSERT INTO private VALUES (1);
                GRANT ALL ON private, counter TO app""")
        alice("CREATE TABLE own (i int); GRANT ALL ON own TO app; CREATE VIEW mirror WITH (security_invoker) "
              "AS TABLE private; GRANT ALL ON mirror TO app; CREATE TABLE unshared (i int)")
        app = self.connect("lent", "app")
        stop = "RAISE query_canceled"
        bodies = [f"LANGUAGE plpgsql AS $$BEGIN {action}; RETURN $1; END$$" for action in (
            "DELETE FROM private", "WITH d AS (DELETE FROM private) INSERT INTO own VALUES (1)",
            "EXECUTE 'TRUNCATE private'", "PERFORM nextval('counter')", "SET lent.taken = 'yes'",
            "IF set_config('lent.taken', 'yes', false) = '' THEN END IF",
            "PERFORM (SELECT max(nextval('counter')) FROM generate_series(1, 2))",
            "PERFORM FROM unshared", "RAISE SQLSTATE 'U0001'",
            f"IF EXISTS (TABLE private) THEN {stop}; END IF",
            f"IF EXISTS (TABLE mirror) THEN {stop}; END IF")]
        bodies.append("LANGUAGE sql AS $$SELECT $1 + 0 * length(set_config('lent.taken', 'yes', false))$$")
        for body in bodies:
            with self.subTest(body):
                alice("""DROP TABLE IF EXISTS t; CREATE TABLE t (i int PRIMARY KEY); GRANT ALL ON t TO app;
                         CREATE OR REPLACE FUNCTION act(int) RETURNS int LANGUAGE sql AS 'SELECT $1';
                         CREATE OR REPLACE FUNCTION f(int) RETURNS int LANGUAGE sql IMMUTABLE
                           AS 'SELECT act($1)';
                         CREATE UNIQUE INDEX ON t (f(i)); INSERT INTO t VALUES (1), (2)""")
                alice(f"CREATE OR REPLACE FUNCTION act(int) RETURNS int {body}")
                app("SET lent.taken = 'no'; DELETE FROM t WHERE i = 1")
                self.assertEqual([(1, False, "no")], app(
                    "SELECT (SELECT count(*) FROM private), is_called, current_setting('lent.taken') "
                    "FROM counter"))
                alice("CREATE OR REPLACE FUNCTION act(int) RETURNS int LANGUAGE sql AS 'SELECT $1'")
                alice("INSERT INTO t VALUES (1)")  # its old entry is gone
            root("TRUNCATE private; INSERT INTO private VALUES (1); ALTER SEQUENCE counter RESTART")
        # A function that reads its owner's tables still runs, which saves searching the index.
        alice("""CREATE OR REPLACE FUNCTION act(int) RETURNS int LANGUAGE plpgsql AS $$BEGIN
                   PERFORM FROM own; RAISE query_canceled USING MESSAGE = 'has run'; END$$""")
        with self.assertRaisesRegex(psycopg2.Error, "has run"):
            app("DELETE FROM t")

    def test_an_incomplete_copy_is_closed_to_its_owner(self) -> None:
        alice = self.database_of_alice("hidden")
        root = self.connect("hidden")
        root("""CREATE TABLE a AS SELECT 'secret' AS t; GRANT ALL ON a TO PUBLIC;
                ALTER TABLE a ENABLE ROW LEVEL SECURITY;
                CREATE FUNCTION gate() RETURNS bool LANGUAGE plpgsql AS $$BEGIN
                  WHILE current_database() <> 'hidden' AND pg_sequence_last_value('public.opened') IS NULL
                  LOOP PERFORM pg_sleep(0.05); END LOOP; RETURN true;
                END$$;
                CREATE SEQUENCE opened; CREATE TABLE z (i int CHECK (gate())); INSERT INTO z VALUES (1)""")
        restore = self.back_up("hidden")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            restored = pool.submit(restore, "hidden", "--database=hidden", "--as=complete")
            loading = "SELECT datname FROM pg_stat_activity WHERE query LIKE 'COPY public.z%'"
            copy = c.wait_until(lambda: root(loading), 120, "the last table is being loaded")[0][0]
            try:
                alice(f"GRANT CONNECT ON DATABASE {copy} TO alice, app; ALTER DATABASE {copy} RESET ALL")
                for role in ("alice", "app"):
                    with self.assertRaisesRegex(psycopg2.Error, "permission denied"):
                        self.connect(copy, role)
                with self.assertRaisesRegex(psycopg2.Error, "permission denied"):
                    alice(f"ALTER DATABASE {copy} SET steno.superusers_only = off")
            finally:
                self.connect(copy)("SELECT nextval('opened')")
            restored.result()
        self.assertEqual([], self.connect("complete", "app")("TABLE a"))
        self.assertEqual([("secret",)], self.connect("complete")("TABLE a"))

    def test_restored_columns_keep_their_length_and_collation(self) -> None:
        self.database_of_alice("lengths")("""CREATE DOMAIN word AS text COLLATE "en-x-icu";
            CREATE TABLE t (c bpchar, cs bpchar[], b "bit", w word COLLATE "default");
            INSERT INTO t VALUES ('a  ', '{abc}', '101', 'B');
            CREATE VIEW v AS SELECT * FROM json_to_record('{"c": "abc"}') AS r (c bpchar)""")
        self.back_up("lengths")("lengths", "--table=t", "--as=again")
        root = self.connect("lengths")
        self.assertEqual([("a  ", ["abc"], "101", True)], root("SELECT c, cs, b, w < 'a' FROM again"))
        self.assertEqual([("abc",)], root(root("SELECT pg_get_viewdef('v')")[0][0]))

    def test_a_table_with_deferred_keys_is_restored(self) -> None:
        self.database_of_alice("postponed")(GUARD + """;
            CREATE TABLE t (i int UNIQUE INITIALLY DEFERRED, EXCLUDE (pure(i) WITH =) INITIALLY DEFERRED);
            INSERT INTO t VALUES (1), (2)""")
        self.assertIn("with 2 rows", self.back_up("postponed")("postponed", "--table=t", "--as=again"))

    def test_definitions_over_built_in_tables_are_restored(self) -> None:
        self.database_of_alice("watch")
        self.connect("watch")("""CREATE VIEW nodes AS SELECT count(*) FROM steno.nodes;
            CREATE VIEW others AS SELECT 1 FROM steno.kv, steno.locks, steno.problems, steno.node_problems;
            CREATE FUNCTION entries() RETURNS bigint RETURN (SELECT count(*) FROM steno.log);
            CREATE FUNCTION named(key bytea) RETURNS bool RETURN EXISTS (SELECT FROM steno.kv WHERE key = $1);
            CREATE PROCEDURE put() BEGIN ATOMIC INSERT INTO steno.kv (key, value) VALUES ('/k', ''); END""")
        self.back_up("watch")("watch", "--database=watch", "--as=watched")
        self.assertEqual([(1, 0, True, False)], self.connect("watched")(
            "CALL put(); SELECT *, entries(), named('/k'), named('/other') FROM nodes"))

    def test_the_names_of_a_restored_table_stay_names(self) -> None:
        self.database_of_alice("names")("""CREATE TABLE u (a int);
            CREATE INDEX "x USING btree(a);ALTER ROLE alice SUPERUSER;--" ON u (a);
            CREATE INDEX "y"" USING z" ON u (a DESC)""")
        self.back_up("names")("names", "--table=u", "--as=again")
        self.assertEqual([(False, 2)], self.connect("names")(
            "SELECT rolsuper, (SELECT count(*) FROM pg_indexes WHERE tablename = 'again') "
            "FROM pg_roles WHERE rolname = 'alice'"))

    def test_a_tool_schedules_no_job(self) -> None:
        root = self.connect("defaultdb")
        root("CREATE EXTENSION pg_cron")
        self.addCleanup(root, "DROP EXTENSION pg_cron")
        options = "-c steno.run_as_owner=on"
        tool = self.connect_to(psycopg2.extensions.make_dsn(self.url("defaultdb"), options=options), "root")
        for call in ("schedule('0 0 1 1 *', 'SELECT')", "alter_job(1, command => 'SELECT')"):
            with self.assertRaisesRegex(psycopg2.Error, "while steno.run_as_owner is on"):
                tool(f"SELECT cron.{call}")

    def test_a_subscription_runs_functions_as_their_owner(self) -> None:
        source, alice = self.database_of_alice("source"), self.database_of_alice("target")
        source("CREATE TABLE t (i int PRIMARY KEY); INSERT INTO t VALUES (1)")
        source("CREATE PUBLICATION p FOR TABLE t")
        alice(GUARD.replace("helper($1)", "$1") + "; CREATE TABLE t (i int PRIMARY KEY CHECK (guard(i) > 0))")
        root = self.connect("target")
        root(f"CREATE SUBSCRIPTION s CONNECTION '{self.url('source')}' PUBLICATION p")
        self.addCleanup(root, "DROP SUBSCRIPTION s")
        for rows in (1, 2):
            def is_applied(rows=rows):
                self.assertNotIn("trapped", str(root("SELECT error FROM steno.subscription_status()")))
                return root("SELECT count(*) FROM t") == [(rows,)]
            c.wait_until(is_applied, 60, "the row", 0.3)
            if rows == 1:
                source("INSERT INTO t VALUES (2)")
