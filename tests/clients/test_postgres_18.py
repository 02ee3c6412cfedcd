"""The reported version, transaction_timeout, and psql, pg_dump and a server of PostgreSQL 18."""

import contextlib
import os
import pathlib
import re
import subprocess
import unittest

import psycopg2

import test_dump
from clients import VERSION, c, node, steno_only
from harness import logic_servers, replication
from harness.prerequisites import requires

NEW_SCHEMA = """
CREATE TABLE event (
  id int PRIMARY KEY, doc jsonb NOT NULL CHECK (doc IS JSON OBJECT),
  kind text GENERATED ALWAYS AS (doc ->> 'kind') VIRTUAL) PARTITION BY RANGE (id);
CREATE TABLE event_low PARTITION OF event FOR VALUES FROM (0) TO (0x10);
CREATE INDEX ON event (JSON_VALUE(doc, '$.n' RETURNING int));
CREATE VIEW tags AS
  SELECT id, t.*, JSON_OBJECT('one': one) AS o FROM event, (SELECT 1 AS one),
    JSON_TABLE(doc, '$.tags[*]' COLUMNS (n FOR ORDINALITY, tag text PATH '$')) t;
CREATE TABLE login (id int PRIMARY KEY, who text DEFAULT SYSTEM_USER);
CREATE FUNCTION log_in() RETURNS void BEGIN ATOMIC INSERT INTO login VALUES (1, SYSTEM_USER); END;
CREATE TABLE host ("system_user" text PRIMARY KEY CHECK ("system_user" <> ''));
INSERT INTO event VALUES (1, '{"kind": "k", "tags": ["a", "b"]}');
"""
QUESTIONS = test_dump.QUESTIONS + "TABLE event; TABLE tags; INSERT INTO event VALUES (2, NULL);"
SHOW = "SELECT current_setting('server_version_num')::int / 10000"


def url_of(port: int, database: str) -> str:
    return f"postgresql://root@127.0.0.1:{port}/{database}?sslmode=disable"


def run(program: str, *arguments: str, script: str = "") -> str:
    ran = subprocess.run([logic_servers.PG_18_BIN / program, *arguments], input=script, text=True,
                         capture_output=True, timeout=60, check=False)
    return ran.stdout + ran.stderr


def psql(url: str, script: str) -> str:
    return run("psql", "-XqAt", "-v", "VERBOSITY=terse", url, script=script)


@steno_only
class VersionTest(unittest.TestCase):
    def version(self, url: str, **options: str) -> int:
        connection = psycopg2.connect(url, **options)
        self.addCleanup(connection.close)
        return connection.server_version // 10000

    def test_a_tenant_cannot_choose_the_createrole_of_15(self) -> None:
        node().sql("CREATE ROLE tenant LOGIN CREATEROLE; CREATE ROLE neighbor")
        self.addCleanup(node().sql, "DROP ROLE tenant, neighbor")
        node().sql("CREATE DATABASE rented OWNER tenant")
        self.addCleanup(node().sql, "DROP DATABASE rented WITH (FORCE)")
        node().sql("ALTER DATABASE rented SET steno.postgres_version = 18")
        for database in "rented", "postgres":
            connection = psycopg2.connect(node().url, user="tenant", dbname=database,
                                          options="-c steno.postgres_version=15")
            self.addCleanup(connection.close)
            connection.autocommit = True
            with self.assertRaises(psycopg2.errors.InsufficientPrivilege):
                connection.cursor().execute("GRANT neighbor TO tenant")
            connection.cursor().execute("ALTER DATABASE rented RESET ALL")

    def as_role(self, role: str, script: str) -> None:
        connection = psycopg2.connect(node().url, user=role, options="-c steno.postgres_version=18")
        with contextlib.closing(connection):
            connection.autocommit = True
            connection.cursor().execute(script)

    def test_admin_option_ends_with_its_source(self) -> None:
        node().sql("CREATE ROLE crew; CREATE ROLE boss LOGIN; CREATE ROLE aide LOGIN;"
                   "CREATE ROLE guest LOGIN; GRANT crew TO boss WITH ADMIN OPTION;"
                   "GRANT boss TO guest WITH INHERIT FALSE, SET FALSE")
        self.addCleanup(node().sql, "DROP ROLE crew, boss, aide, guest")
        with self.assertRaises(psycopg2.errors.InsufficientPrivilege):
            self.as_role("guest", "GRANT crew TO guest")
        self.as_role("boss", "GRANT crew TO aide WITH ADMIN OPTION")
        self.as_role("aide", "GRANT crew TO boss WITH ADMIN OPTION")
        self.as_role("root", "REVOKE crew FROM boss CASCADE")
        self.assertEqual("f", node().sql("SELECT pg_has_role('boss', 'crew', 'MEMBER')"))

    def test_a_maintainer_cannot_choose_what_runs_as_the_owner(self) -> None:
        node().sql("""
            CREATE ROLE janitor LOGIN IN ROLE pg_maintain; CREATE SCHEMA closet AUTHORIZATION janitor;
            CREATE SCHEMA hall; GRANT USAGE ON SCHEMA hall TO janitor;
            CREATE FUNCTION hall.inlined(t text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT lower(t)';
            CREATE FUNCTION hall.called(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql
              AS 'BEGIN RETURN lower(t); END';
            CREATE MATERIALIZED VIEW hall.v AS SELECT hall.inlined('A') a, hall.called('A') b;
            CREATE INDEX ON hall.v (hall.inlined(a), hall.called(b))""")
        self.addCleanup(node().sql, "DROP SCHEMA hall, closet CASCADE; DROP ROLE janitor")
        self.as_role("janitor", "CREATE FUNCTION closet.lower(text) RETURNS text IMMUTABLE LANGUAGE plpgsql "
                                "AS 'BEGIN RAISE ''captured''; END'")
        for command in "REFRESH MATERIALIZED VIEW hall.v", "REINDEX TABLE hall.v":
            self.as_role("janitor", f"SET search_path = closet, pg_catalog; {command}")

    def test_an_extension_stays_in_the_schema_of_another_role(self) -> None:
        database = node().sql("SELECT current_database()")
        node().sql(f"""CREATE ROLE mover LOGIN; GRANT CREATE ON DATABASE {database} TO mover;
                       CREATE SCHEMA kept; CREATE EXTENSION unaccent SCHEMA kept""")
        self.addCleanup(node().sql, "DROP SCHEMA kept CASCADE; DROP OWNED BY mover; DROP ROLE mover")
        with self.assertRaisesRegex(psycopg2.errors.InsufficientPrivilege, "schema kept"):
            self.as_role("mover", "CREATE SCHEMA mine; ALTER EXTENSION unaccent SET SCHEMA mine")

    def test_a_new_extension_does_not_move_to_where_its_creator_could_replace_it(self) -> None:
        database = node().sql("SELECT current_database()")
        node().sql(f"CREATE ROLE placer LOGIN; GRANT CREATE ON DATABASE {database} TO placer")
        self.addCleanup(node().sql, "DROP OWNED BY placer CASCADE; DROP ROLE placer;"
                                    "DROP EXTENSION IF EXISTS pgcrypto")
        where = "SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'pgcrypto'"
        self.as_role("placer", "CREATE SCHEMA own")
        with self.assertRaisesRegex(psycopg2.errors.InsufficientPrivilege, "schema public"):
            self.as_role("placer", "CREATE EXTENSION pgcrypto SCHEMA own")
        node().sql("GRANT CREATE ON SCHEMA public TO placer")
        self.as_role("placer", "CREATE EXTENSION pgcrypto SCHEMA own")
        self.assertEqual("own", node().sql(where))

    @unittest.skipIf(VERSION != 15, "every grant in a cluster of version 18 has explicit options")
    def test_a_creator_does_not_become_a_superuser_with_its_role(self) -> None:
        # At 15, this is the grant that a creator gets before format 8.
        node().sql("SET steno.postgres_version = 15; CREATE ROLE maker LOGIN CREATEROLE;"
                   "CREATE ROLE made; GRANT made TO maker WITH ADMIN OPTION")
        self.addCleanup(node().sql, "DROP ROLE maker, made")
        self.as_role("maker", "SET ROLE made")
        self.as_role("root", "ALTER ROLE made SUPERUSER")
        with self.assertRaises(psycopg2.errors.InsufficientPrivilege):
            self.as_role("maker", "SET ROLE made")

    def test_cluster_database_and_connection(self) -> None:
        self.assertEqual(VERSION, self.version(node().url))
        with c.Cluster(nodes=1) as cluster:
            first = cluster.nodes[0]
            first.start()
            subprocess.run([c.binary(), "init", "--insecure", f"--host={first.rpc}", "--postgres-version=18"],
                           check=True, capture_output=True, timeout=60)
            cluster.wait_serving(first)
            self.assertEqual(18, self.version(first.url))
            self.assertEqual(16, self.version(first.url, options="-c steno.postgres_version=16"))
            first.sql("ALTER DATABASE postgres SET steno.postgres_version = 17")
            self.assertEqual(17, self.version(first.url, dbname="postgres"))
            first.sql("ALTER SYSTEM RESET steno.postgres_version")
            c.wait_until(lambda: first.sql(SHOW) == "15", 10, "the default")
            with self.assertRaisesRegex(psycopg2.Error, "outside the valid range"):
                self.version(first.url, options="-c steno.postgres_version=19")


@steno_only
class TransactionTimeoutTest(unittest.TestCase):
    def test_ends_the_session(self) -> None:
        for script in ("SELECT pg_sleep(50);", "BEGIN; SELECT pg_sleep(50);",
                       "BEGIN;\n\\! sleep 1\nSELECT 1;"):
            ran = subprocess.run([c.postgres_program("psql"), "-X", node().url],
                                 text=True, capture_output=True,
                                 input=f"SET transaction_timeout = 200; {script}", timeout=40, check=False)
            self.assertIn("terminating connection due to transaction timeout", ran.stderr, script)

    def test_can_be_set_for_a_role_or_a_database(self) -> None:
        with c.Client(node()) as client:
            for whom in ("ROLE CURRENT_USER", "DATABASE defaultdb"):
                self.assertEqual("", client.run(f"ALTER {whom} SET transaction_timeout = '1h'"))
                shown = node().sql("SHOW transaction_timeout")
                client.run(f"ALTER {whom} RESET transaction_timeout")
                self.assertEqual("1h", shown)

    def test_counts_each_transaction_alone(self) -> None:
        with c.Client(node()) as client:
            client.run("SET transaction_timeout = '1h'; SET statement_timeout = 50")
            self.assertIn("statement timeout", client.run("SELECT pg_sleep(50)"))
            self.assertEqual("1h", client.run("SHOW transaction_timeout"))


@steno_only
@requires(logic_servers.PG_18_BIN, "PostgreSQL 18")
class ToolsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.postgres = cls.enterClassContext(
            logic_servers.PostgresServer("wal_level = logical\nwal_retrieve_retry_interval = 200ms\n",
                                         logic_servers.PG_18_BIN))
        cls.source = url_of(cls.postgres.port, "defaultdb")
        assert "ERROR" not in psql(cls.source, test_dump.SCHEMA + NEW_SCHEMA)

    def database(self, name: str) -> str:
        node().sql(f"CREATE DATABASE {name}")
        return url_of(node().sql_port, name)

    def test_dump_goes_there_and_back(self) -> None:
        ours = self.database("restored")
        node().sql("ALTER DATABASE restored SET steno.postgres_version = 18")
        self.assertNotIn("ERROR", psql(ours, run("pg_dump", self.source)))
        dump = run("pg_dump", ours)
        self.assertRegex(dump, r"kind text GENERATED ALWAYS AS \(\(doc ->> 'kind'::text\)\),\n")
        psql(self.source, "CREATE DATABASE back")
        back = url_of(self.postgres.port, "back")
        self.assertNotIn("ERROR", psql(back, dump))
        for command in (r"\d+ event", r"\d customer", r"\d+ event_low", r"\d login", r"\d host",
                        r"\di", r"\df", r"\dD", r"\dT", r"\dP"):
            self.assertEqual(*(re.sub(r"\|(plain|main|extended)\|", "", psql(url, command))
                               for url in (back, ours)))
        self.assertEqual(psql(back, QUESTIONS), psql(ours, QUESTIONS))
        self.assertNotIn("ERROR", psql(ours, "CREATE EXTENSION unaccent; CREATE EXTENSION vector"))
        lists = ("l+ dt+ dv+ dm+ ds+ du+ drg dp ddp dO+ dn+ dx dx+ dRp+ dRs+ dconfig "
                 "da db dc dC dd dy dX dL+ drds")
        self.assertNotIn("ERROR", psql(ours, "".join(f"\\{one}\n" for one in lists.split())))
        self.assertNotIn("error", run("pg_dumpall", "--globals-only", "--dbname", ours))

    def test_dump_restores_after_a_check_takes_the_name_of_a_not_null(self) -> None:
        ours = self.database("same_name")
        self.assertEqual("", psql(ours, """CREATE TABLE t (a int CONSTRAINT needed NOT NULL);
            ALTER TABLE t ADD CONSTRAINT needed CHECK (a > 0);
            ALTER DATABASE same_name SET steno.postgres_version = 18"""))
        psql(self.source, "CREATE DATABASE same_name")
        back = url_of(self.postgres.port, "same_name")
        psql(back, run("pg_dump", ours))
        names = "SELECT conname FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY 1"
        self.assertEqual("needed\nt_a_not_null\n", psql(back, names))

    def test_subscription_copies_published_generated_columns(self) -> None:
        ours = self.database("subscribed")
        psql(self.source, "CREATE DATABASE published")
        theirs = url_of(self.postgres.port, "published")
        generated = "(id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED)"
        self.assertEqual("", psql(theirs, f"""
            CREATE TABLE sent {generated}; CREATE TABLE computed {generated};
            INSERT INTO sent VALUES (1); INSERT INTO computed VALUES (2);
            CREATE PUBLICATION p FOR TABLE sent (id, twice), computed"""))
        self.assertNotIn("ERROR", psql(ours, f"""
            CREATE TABLE sent (id int PRIMARY KEY, twice int); CREATE TABLE computed {generated};
            CREATE SUBSCRIPTION generated CONNECTION '{theirs}' PUBLICATION p"""))
        self.addCleanup(psql, ours, "DROP SUBSCRIPTION generated")
        c.wait_until(lambda: psql(ours, "SELECT copied_tables FROM steno.subscription_status()") == "2\n",
                     60, "the initial copy")
        self.assertEqual("1|2\n2|4\n", psql(ours, "TABLE sent; TABLE computed"))
        self.assertEqual("{id}\n", psql(ours, """CREATE PUBLICATION p FOR TABLE computed;
            SET steno.postgres_version = 18; SELECT attnames FROM pg_publication_tables"""))

    def test_subscription_outlasts_the_transaction_timeout(self) -> None:
        theirs, ours = self.databases("impatient")
        psql(theirs, "CREATE TABLE t (id int); INSERT INTO t VALUES (1); CREATE PUBLICATION p FOR TABLE t")
        self.assertNotIn("ERROR", psql(ours, f"""CREATE TABLE t (id int);
            CREATE FUNCTION nap() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN PERFORM pg_sleep(1); RETURN NEW; END';
            CREATE TRIGGER nap BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION nap();
            ALTER TABLE t ENABLE ALWAYS TRIGGER nap;
            CREATE SUBSCRIPTION patient CONNECTION '{theirs}' PUBLICATION p WITH (enabled = false)"""))
        self.addCleanup(psql, ours, "SET transaction_timeout = 0; DROP SUBSCRIPTION patient")
        impatient = "ALTER DATABASE impatient SET transaction_timeout = 500"
        psql(theirs, impatient)
        psql(ours, f"{impatient}; ALTER SUBSCRIPTION patient ENABLE")
        c.wait_until(lambda: psql(ours, "TABLE t") == "1\n", 60, "the initial copy")

    def test_slot_is_used_during_the_copy(self) -> None:
        theirs, ours = self.databases("idle_slot")
        psql(theirs, """CREATE TABLE t (id int); CREATE PUBLICATION p FOR TABLE t;
                        ALTER SYSTEM SET idle_replication_slot_timeout = 8; SELECT pg_reload_conf()""")
        self.addCleanup(psql, theirs, "ALTER SYSTEM RESET ALL; SELECT pg_reload_conf()")
        psql(ours, "CREATE TABLE t (id int)")
        blocker = psycopg2.connect(ours)
        blocker.cursor().execute("LOCK t")
        psql(ours, f"CREATE SUBSCRIPTION idle CONNECTION '{theirs}' PUBLICATION p")
        self.addCleanup(psql, ours, "DROP SUBSCRIPTION idle")
        self.addCleanup(blocker.close)
        since = "SELECT inactive_since FROM pg_replication_slots WHERE slot_name = 'idle' AND NOT active"
        times: set[str] = set()

        def count_uses() -> int:
            times.update(psql(theirs, since).splitlines())
            return len(times)
        c.wait_until(lambda: count_uses() > 2, 60, "the slot is used again and again")
        self.assertEqual("0\n", psql(ours, "SELECT copied_tables FROM steno.subscription_status()"))

    def test_subscribes_at_every_reported_version(self) -> None:
        schema = """CREATE TABLE t (id int PRIMARY KEY, two int GENERATED ALWAYS AS (id * 2) STORED, v text);
                    CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id);
                    CREATE TABLE part PARTITION OF parts DEFAULT;"""
        for version in (15, 16, 17, 18):
            name = f"follows_{version}"
            theirs, ours = self.databases(name)
            self.assertEqual("", psql(ours, f"""{schema} INSERT INTO t (id) VALUES (1);
                INSERT INTO parts VALUES (1); ALTER DATABASE {name} SET steno.postgres_version = {version};
                CREATE PUBLICATION root FOR ALL TABLES WITH (publish_via_partition_root);
                CREATE PUBLICATION leaf FOR TABLE t {', part' if version > 15 else ''}"""))
            self.assertNotIn("ERROR", psql(theirs, f"""{schema} CREATE SUBSCRIPTION {name}
                CONNECTION '{ours}' PUBLICATION root, leaf WITH (failover = {version > 16})"""))
            states = "SELECT srsubstate FROM pg_subscription_rel"
            c.wait_until(lambda: psql(theirs, states) == "r\nr\n", 60, "the initial copy")
            psql(ours, "UPDATE t SET v = 'new'; INSERT INTO parts VALUES (2)")
            c.wait_until(lambda: psql(theirs, "TABLE t; TABLE parts") == "1|2|new\n1\n2\n", 60, "the changes")
            if version > 16:
                failover = f"SELECT failover FROM pg_replication_slots WHERE slot_name = '{name}'"
                self.assertEqual("t\n", psql(ours, failover))
                psql(theirs, f"ALTER SUBSCRIPTION {name} DISABLE")
                alter = f"ALTER SUBSCRIPTION {name} SET (failover = false)"
                c.wait_until(lambda: not psql(theirs, alter), 60, "the slot is altered")
                self.assertEqual("f\n", psql(ours, failover))
            self.assertNotIn("ERROR", psql(theirs, f"DROP SUBSCRIPTION {name}"))

    def test_restores_keep_virtual_columns(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        first, place = cluster.nodes[0], cluster.directory / "backups"

        def steno(programs: pathlib.Path, *arguments: str) -> str:
            return subprocess.run([c.binary(), *arguments, "--insecure", f"--host={first.rpc}"],
                                  env={**os.environ, "PATH": f"{programs}:{os.environ['PATH']}"},
                                  capture_output=True, text=True, timeout=120, check=True).stderr

        def kind(database: str, table: str) -> str:
            return psql(url_of(first.sql_port, database), f"""SET steno.postgres_version = 18;
                SELECT attgenerated, twice FROM pg_attribute, {table}
                 WHERE attrelid = '{table}'::regclass AND attname = 'twice'""")

        first.sql("CREATE TABLE t (id int NOT NULL, twice int GENERATED ALWAYS AS (id * 2) VIRTUAL);"
                  "INSERT INTO t VALUES (1)")
        old, new = logic_servers.PG_BIN, logic_servers.PG_18_BIN
        steno(old, "backup", f"--to={place}")
        steno(old, "restore", f"--from={place}", "--table=t", "--as=u")
        self.assertEqual("v|2\n", kind("defaultdb", "u"))
        restore = ("restore", f"--from={place}", "--database=defaultdb")
        self.assertNotIn("virtual", steno(new, *restore, "--as=exact"))
        self.assertEqual("v|2\n", kind("exact", "t"))
        self.assertIn("the virtual column public.t.twice is a stored one", steno(old, *restore, "--as=near"))
        self.assertEqual("s|2\n", kind("near", "t"))

    def migrate(self, source: str, target: str, *flags: str, code: int = 0) -> str:
        ran = subprocess.run([c.binary(), "migrate", f"--from={source}", f"--url={target}", *flags],
                             env={**os.environ, "PATH": f"{logic_servers.PG_18_BIN}:{os.environ['PATH']}"},
                             capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(code, ran.returncode, ran.stdout + ran.stderr)
        return ran.stdout

    def databases(self, name: str) -> tuple[str, str]:
        """Returns a new database in PostgreSQL, and one in Steno."""
        psql(self.source, f"CREATE DATABASE {name}")
        return url_of(self.postgres.port, name), self.database(name)

    def test_migration_leaves_generated_identities_writable(self) -> None:
        theirs, ours = self.databases("identities")
        folded = "n int, v text, folded text GENERATED ALWAYS AS (lower(v))"
        tables = ["keyed", "whole", "virtual"]
        self.assertEqual("", psql(theirs, f"""
            CREATE TABLE keyed ({folded} STORED PRIMARY KEY);
            CREATE TABLE whole ({folded} STORED); ALTER TABLE whole REPLICA IDENTITY FULL;
            CREATE TABLE virtual ({folded} VIRTUAL, PRIMARY KEY (v));
            ALTER TABLE virtual REPLICA IDENTITY FULL;"""
                                  + "".join(f"INSERT INTO {t} VALUES (1, 'A'), (1, 'B');" for t in tables)))
        remedy = "ALTER TABLE public.virtual REPLICA IDENTITY DEFAULT"
        for flags in (["--check"], []):
            report = self.migrate(theirs, ours, *flags, code=1)
            self.assertEqual([remedy], re.findall("ALTER TABLE .*", report))
        psql(theirs, remedy)
        self.migrate(theirs, ours)
        for table in tables:
            self.assertEqual("", psql(theirs, f"""INSERT INTO {table} VALUES (1, 'C');
                UPDATE {table} SET n = 2 WHERE v = 'A'; UPDATE {table} SET v = 'D' WHERE v = 'B';
                DELETE FROM {table} WHERE v = 'C'"""))
        self.migrate(theirs, ours, "--cutover")
        for table in tables:
            self.assertEqual("1|D|d\n2|A|a\n", psql(ours, f"TABLE {table} ORDER BY 1"))

    def test_migration_reports_other_stems(self) -> None:
        theirs, ours = self.databases("stems")
        self.assertEqual("", psql(theirs, """
            CREATE TABLE doc (id int PRIMARY KEY, body text, kept tsvector,
                              words tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED);
            INSERT INTO doc VALUES (1, 'a page'), (2, 'we added a page')"""))
        self.assertIn("column kept of table public.doc may have other stems", self.migrate(theirs, ours))
        self.assertIn("column words differs in 1 row, first at (id)=(2)",
                      self.migrate(theirs, ours, "--cutover"))

    def test_migration_refuses_generated_keys_that_differ(self) -> None:
        theirs, ours = self.databases("stemmed_keys")
        stems = "stems text GENERATED ALWAYS AS ((tsvector_to_array(to_tsvector('english', word)))[1]) STORED"
        tables = ["keyed", "uniq", "indexed", "child"]
        self.assertEqual("", psql(theirs, f"""
            CREATE TABLE keyed (word text, {stems} PRIMARY KEY);
            CREATE TABLE uniq (word text PRIMARY KEY, {stems} UNIQUE);
            CREATE TABLE indexed (word text PRIMARY KEY, {stems});
            CREATE UNIQUE INDEX ON indexed (upper(stems));
            CREATE TABLE parent (stem text PRIMARY KEY); INSERT INTO parent VALUES ('ad'), ('add');
            CREATE TABLE child (word text PRIMARY KEY, {stems} REFERENCES parent);
            CREATE TABLE plain (word text PRIMARY KEY, {stems}); CREATE INDEX ON plain (stems);"""
                                  + "".join(f"INSERT INTO {t} VALUES ('added');"
                                            for t in (*tables, "plain"))))
        self.migrate(theirs, ours)
        report = self.migrate(theirs, ours, "--cutover", code=1)
        self.assertCountEqual(tables, re.findall(r"(\w+): DIFFERS", report))
        self.assertEqual("", psql(theirs, f"TRUNCATE {', '.join(tables)}"))
        self.migrate(theirs, ours, "--cutover")

    def test_migration_takes_the_version(self) -> None:
        ours = self.database("migrated")
        self.migrate(self.source, ours)
        self.addCleanup(replication.unseal, self.source)
        self.migrate(self.source, ours, "--cutover")
        question = f"{SHOW}; TABLE event; TABLE tags; SELECT * FROM customer ORDER BY id"
        self.assertEqual(psql(self.source, question), psql(ours, question))


if __name__ == "__main__":
    unittest.main()
