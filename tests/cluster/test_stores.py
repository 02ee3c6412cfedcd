"""Stores that earlier versions wrote (tests/stores) open whole, and with a flipped bit give no
wrong rows. content.sql made them, dump.sql prints all that they hold."""

import pathlib
import random
import re
import shutil
import subprocess
import tarfile
import unittest

from harness import cluster as c
from harness.stores import STORES, dump

FLIPS = 24


def flip_bit(file: pathlib.Path, offset: int, bit: int) -> None:
    with open(file, "r+b") as f:
        f.seek(offset)
        byte = f.read(1)[0]
        f.seek(offset)
        f.write(bytes([byte ^ 1 << bit]))


class StoresTest(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]

    def unpack(self, name: str) -> None:
        shutil.rmtree(self.node.store, ignore_errors=True)
        with tarfile.open(STORES / name) as archive:
            archive.extractall(self.node.store)

    def test_format_1_opens_whole(self) -> None:
        self.check_opens_whole("format1.tar.xz")

    def test_format_3_opens_whole(self) -> None:
        """Its tables are split, and its node was killed amid commits over several ranges."""
        self.check_opens_whole("format3.tar.xz")

    def test_format_5_opens_whole(self) -> None:
        """Written by release 0.2: four ranges, and the node was killed during distributed commits."""
        self.check_opens_whole("format5.tar.xz")
        self.assertEqual("5", self.node.sql("SHOW steno.format"))

    def test_format_6_opens_whole(self) -> None:
        """Written by release 0.3, with its kinds of indexes, tables and stored definitions (content6.sql)."""
        self.check_opens_whole("format6.tar.xz")
        self.assertEqual("6", self.node.sql("SHOW steno.format"))
        self.assertEqual(5, len(self.node.sql("SHOW RANGES").splitlines()))
        self.assertEqual("", self.node.sql("CHECK DATABASE"))
        self.assertEqual((STORES / "expected6.txt").read_text(), dump(self.node, "dump6.sql"))

    def test_format_7_opens_whole(self) -> None:
        """Three nodes of release 0.4, with vectors, large objects, operators and casts (content7.sql)."""
        cluster = self.enterContext(c.Cluster(nodes=3))
        with tarfile.open(STORES / "format7.tar.xz") as archive:
            archive.extractall(cluster.directory)
        for number, node in enumerate(cluster.nodes, start=1):
            (cluster.directory / f"n{number}").rename(node.store)
            # It names the ports of the nodes that wrote the stores, which are not this test's.
            (node.store / "PEERS").unlink()
            node.start()
        for node in cluster.nodes:
            cluster.wait_serving(node)
        self.assertEqual("7", cluster.sql("SHOW steno.format"))
        self.assertEqual((STORES / "expected7.txt").read_text(), dump(cluster.nodes[0], "dump7.sql"))

    def test_format_8_opens_whole(self) -> None:
        """Written by release 0.5, with tablespaces, an event trigger and a job (content8.sql)."""
        self.unpack("format8.tar.xz")
        self.node.environment["STENO_REGION"] = "eu"
        self.node.start()
        self.cluster.wait_serving(self.node)
        self.assertEqual("8", self.node.sql("SHOW steno.format"))
        self.assertEqual((STORES / "expected8.txt").read_text(), dump(self.node, "dump8.sql"))

    def test_definitions_that_release_0_3_cannot_use_wait_for_format_7(self) -> None:
        self.check_opens_whole("format6.tar.xz")
        definitions = [
            "CREATE TABLE typed (m money)",
            "CREATE TABLE standard (n information_schema.cardinal_number)",
            "CREATE VIEW counted AS SELECT * FROM ts_stat('')",
            "CREATE TABLE defaulted (id uuid DEFAULT uuidv4())",
            "CREATE TABLE checked (n int CHECK (n::bytea <> ''))",
            "CREATE TABLE mixed (id numeric PRIMARY KEY, up int REFERENCES mixed)",
            "CREATE VIEW limited AS SELECT (SELECT 1 LIMIT n) FROM generate_series(1, 2) n",
            "CREATE VIEW advanced AS SELECT '0/0'::pg_lsn + 1::numeric",
            "CREATE VIEW pairs AS SELECT (json_each('{}')).key",
            "CREATE VIEW aggregated AS SELECT any_value(1)",
            "CREATE VIEW windowed AS SELECT any_value(1) OVER ()",
            "CREATE VIEW rolled AS SELECT (SELECT GROUPING(a)) FROM generate_series(1, 2) a GROUP BY a",
            "CREATE FUNCTION located(p point) RETURNS int LANGUAGE sql AS 'SELECT 1'",
            "CREATE OPERATOR <+> (LEFTARG = text, RIGHTARG = int, FUNCTION = repeat)",
            "CREATE CAST (uuid AS bytea) WITH INOUT",
            "CREATE TEXT SEARCH CONFIGURATION copied (COPY = english)",
            "CREATE TEXT SEARCH DICTIONARY plain (TEMPLATE = simple)",
        ]
        for definition in definitions:
            with self.subTest(definition), self.assertRaisesRegex(c.SqlError, "needs cluster format 7"):
                self.node.sql(definition)
        self.assertEqual("$1.00|1", self.node.sql("SELECT 1::money, to_bin(1)"))
        self.node.sql("CREATE TEMPORARY TABLE private (m money)")
        self.node.sql("CREATE VIEW members AS SELECT * FROM pg_auth_members")
        self.assertEqual("4", self.node.sql("SELECT relnatts FROM pg_class WHERE relname = 'members'"))
        self.node.sql("CREATE MATERIALIZED VIEW kept AS SELECT *, 7 AS last FROM pg_database")
        self.assertEqual("7", self.node.sql("SELECT DISTINCT last FROM kept"))
        subprocess.run([c.binary(), "cluster", "finalize", "--insecure", f"--host={self.node.rpc}"],
                       capture_output=True, timeout=60, check=True)
        for definition in definitions:
            self.node.sql(definition)

    def test_tables_move_to_a_tablespace_after_finalizing(self) -> None:
        self.node.environment["STENO_REGION"] = "eu"
        self.check_opens_whole("format6.tar.xz")
        self.node.sql("ALTER TABLE account SET TABLESPACE named")  # is ignored
        subprocess.run([c.binary(), "cluster", "finalize", "--insecure", f"--host={self.node.rpc}"],
                       capture_output=True, timeout=60, check=True)
        self.node.sql("CREATE TABLESPACE named WITH (home = 'eu')")
        self.node.sql("ALTER TABLE ALL IN TABLESPACE pg_default SET TABLESPACE named")
        self.assertEqual("named", self.node.sql(
            "SELECT DISTINCT tablespace FROM pg_tables WHERE schemaname = 'public'"))
        for node in (self.restored_copy(self.node), self.node):
            self.assertEqual((STORES / "expected.txt").read_text(), dump(node))

    def test_event_triggers_wait_for_format_8(self) -> None:
        definitions = [
            "CREATE FUNCTION refuse() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'fired'; END$$",
            "CREATE EVENT TRIGGER guard ON ddl_command_end EXECUTE FUNCTION refuse()",
        ]
        self.check_opens_whole("format6.tar.xz")
        self.node.sql("ALTER SYSTEM SET steno.format = 7")
        for definition in definitions:
            with self.subTest(definition), self.assertRaisesRegex(c.SqlError, "needs cluster format 8"):
                self.node.sql(definition)
        self.node.sql("ALTER SYSTEM SET steno.format = 8")
        for definition in definitions:
            self.node.sql(definition)
        for node in (self.node, self.restored_copy(self.node)):
            with self.assertRaisesRegex(c.SqlError, "fired"):
                node.sql("CREATE TABLE refused ()")
            with self.assertRaisesRegex(c.SqlError, "other objects depend on it"):
                node.sql("DROP FUNCTION refuse()")

    def test_index_collations_and_tableoid_are_stored_from_format_8(self) -> None:
        def define(table: str) -> str:
            self.node.sql(f'CREATE TABLE {table} (a text); CREATE INDEX ON {table} (a COLLATE "C"); '
                          f"ALTER TABLE {table} ADD home oid GENERATED ALWAYS AS (tableoid) STORED; "
                          f"CREATE POLICY own ON {table} USING (tableoid > 0)")
            return self.node.sql(
                "SELECT indexdef ~ 'COLLATE', qual ~ 'tableoid', generation_expression ~ 'tableoid' "
                "FROM pg_indexes JOIN pg_policies USING (tablename) JOIN information_schema.columns "
                f"ON table_name = tablename WHERE tablename = '{table}' AND column_name = 'home'")

        self.check_opens_whole("format6.tar.xz")
        self.node.sql("ALTER SYSTEM SET steno.format = 7")
        self.assertEqual("f|f|f", define("early"))
        self.node.sql("ALTER SYSTEM SET steno.format = 8")
        self.assertEqual("t|t|t", define("late"))

    def test_replication_options_wait_for_format_8(self) -> None:
        statements = [
            "CREATE PUBLICATION whole FOR TABLE doubled WITH (publish_generated_columns = stored)",
            "CREATE PUBLICATION listed FOR TABLE doubled (id, twice)",
            "CREATE SUBSCRIPTION idle CONNECTION '' PUBLICATION p WITH (connect = false, origin = none)",
            "SELECT count(*) FROM pg_logical_slot_peek_binary_changes('gated', NULL, NULL, "
            "'proto_version', '1', 'publication_names', 'plain', 'origin', 'none')",
        ]
        self.check_opens_whole("format6.tar.xz")
        self.node.sql("ALTER SYSTEM SET steno.format = 7")
        self.node.sql("CREATE TABLE doubled (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) "
                      "STORED); CREATE PUBLICATION plain FOR TABLE doubled")
        self.node.sql("SELECT pg_create_logical_replication_slot('gated', 'pgoutput', failover => true)")
        for statement in statements:
            with self.subTest(statement), self.assertRaisesRegex(c.SqlError, "finalize|format"):
                self.node.sql(f"SET steno.postgres_version = 18; {statement}")
        self.node.sql("ALTER SYSTEM SET steno.format = 8")
        for statement in statements:
            self.node.sql(f"SET steno.postgres_version = 18; {statement}")

    def test_only_names_from_before_the_upgrade_hide_built_in_ones_for_other_roles(self) -> None:
        def create(function: str) -> None:
            self.node.sql(f"SET ROLE maker; CREATE OR REPLACE FUNCTION {function}(int) RETURNS text "
                          "LANGUAGE sql AS $$ SELECT 'own' $$")

        def finalize() -> None:
            self.node.sql("ALTER SYSTEM SET steno.format = 7")

        self.check_opens_whole("format6.tar.xz")
        self.node.sql("CREATE ROLE maker; GRANT CREATE ON SCHEMA public TO maker")
        create("to_bin")
        self.node.sql("SET ROLE maker; CREATE DOMAIN circle AS text")
        self.assertEqual("own|x", self.node.sql("SELECT to_bin(8), 'x'::circle"))
        self.assertEqual("own|x", self.restored_copy(self.node).sql("SELECT to_bin(8), 'x'::circle"))
        finalize()
        create("to_bin")
        create("to_oct")
        self.node.sql("SET ROLE maker; CREATE DOMAIN money AS text")
        finalize()
        query = "SELECT to_bin(8), 'x'::circle, to_oct(8), '1'::money"
        self.assertEqual("own|x|10|$1.00", self.node.sql(query))
        self.assertEqual("own|x|own|1", self.node.sql(f"SET ROLE maker; {query}"))

    def test_overloads_and_restored_names_keep_their_age(self) -> None:
        def create(role: str, function: str) -> None:
            self.node.sql(f"SET ROLE {role}; CREATE FUNCTION {function} RETURNS text "
                          "LANGUAGE sql AS $$ SELECT 'own' $$")

        self.check_opens_whole("format6.tar.xz")
        self.node.sql("CREATE ROLE maker; CREATE ROLE other; GRANT CREATE ON SCHEMA public TO maker, other")
        create("maker", "to_bin(date)")
        create("other", "to_bin(int)")
        create("maker", "to_oct(date)")
        self.node.sql("SET ROLE maker; CREATE DOMAIN circle AS text")
        self.node.sql("ALTER SYSTEM SET steno.format = 7")
        create("other", "to_oct(int)")
        self.node.sql("SET ROLE maker; CREATE DOMAIN money AS text")
        copy = self.restored_copy(self.node)
        nodes = {"upgraded": self.node, "restored": copy, "restored twice": self.restored_copy(copy)}
        for name, node in nodes.items():
            for query, expected in {
                "to_bin(8), to_oct(current_date), 'x'::circle": "own|own|x",
                "'1'::money": "$1.00",
                "pg_catalog.to_oct(8) = to_oct(8)": "t",
                "'circle'::regtype = 'public.circle'::regtype, 'money'::regtype::oid": "t|790",
            }.items():
                with self.subTest(name, query=query):
                    self.assertEqual(expected, node.sql(f"SELECT {query}"))

    def test_finalizing_stores_the_age_of_each_name(self) -> None:
        def run(sql: str, node: c.Node = self.node, database: str = "old") -> str:
            url = f"postgresql://root@127.0.0.1:{node.sql_port}/{database}?sslmode=disable"
            return subprocess.run([c.postgres_program("psql"), "-XqAt", "-d", url, "-c", sql],
                                  stdout=subprocess.PIPE, text=True, timeout=60, check=True).stdout.strip()

        def create(role: str, function: str) -> None:
            run(f"SET ROLE {role}; CREATE FUNCTION {function} RETURNS text LANGUAGE sql AS $$SELECT 'own'$$")

        self.check_opens_whole("format6.tar.xz")
        self.node.sql("CREATE DATABASE old")
        run("CREATE ROLE maker; CREATE ROLE other; GRANT CREATE ON SCHEMA public TO maker, other")
        for role, function in (("maker", "to_bin(date)"), ("other", "to_bin(int)"),
                               ("maker", "to_oct(date)"), ("maker", "renamed(bigint)")):
            create(role, function)
        run("SET ROLE maker; CREATE DOMAIN circle AS text; CREATE DOMAIN moved AS text")
        run("ALTER SYSTEM SET steno.format = 8")
        create("maker", "to_bin(text)")
        create("maker", "to_oct(int)")
        run("ALTER FUNCTION renamed(bigint) RENAME TO to_oct; ALTER DOMAIN moved RENAME TO money")
        query = """SELECT to_bin(8), to_oct(current_date), to_oct(8), to_oct(8::bigint), 'x'::circle,
                          '1'::money, to_regtype('money')::oid, to_regtype('circle')::oid > 16384,
                          obj_description('public.circle'::regtype) IS NULL"""
        expected = "own|own|10|10|x|$1.00|790|t|t"
        self.assertEqual(expected, run(query))
        self.assertEqual(expected, run(query, self.restored_copy(self.node)))
        self.node.sql("CREATE DATABASE copied TEMPLATE old")
        self.assertEqual(expected, run(query, database="copied"))

    def test_older_definitions_gain_their_dependencies(self) -> None:
        self.check_opens_whole("format6.tar.xz")
        self.node.sql("""CREATE TYPE only_named AS ENUM ('a'); CREATE SEQUENCE only_called;
                         CREATE TABLE checked (x text CHECK ('a'::only_named::text <> x),
                                               n int CHECK (n < nextval('only_called')))""")
        restored = self.restored_copy(self.node)
        for node in (self.node, restored):
            node.sql("ALTER SYSTEM SET steno.format = 8")
            for drop in ("DROP TYPE only_named", "DROP SEQUENCE only_called"):
                with self.assertRaises(c.SqlError) as refused:
                    node.sql(drop)
                self.assertEqual("2BP01", refused.exception.state)

    def test_definitions_of_release_0_4_gain_their_dependencies(self) -> None:
        self.unpack("definitions7.tar.xz")
        self.node.start()
        self.cluster.wait_serving(self.node)
        objects = re.findall(r"CREATE ((?:TYPE|SEQUENCE) \w+)", (STORES / "definitions7.sql").read_text())
        restored = self.restored_copy(self.node)
        self.node.sql("ALTER SYSTEM SET steno.format = 8")
        for how, node in {"finalized": self.node, "restored": restored}.items():
            for name in objects:
                with self.subTest(how, name=name), self.assertRaisesRegex(c.SqlError, "2BP01"):
                    node.sql(f"DROP {name}")
            node.sql("; ".join(f"DROP {name} CASCADE" for name in objects))
            self.assertEqual("a|", node.sql("INSERT INTO item (x, n) VALUES ('a'::other, 9) RETURNING x, y"))

    def test_definitions_follow_a_field_before_finalizing(self) -> None:
        self.unpack("definitions7.tar.xz")
        self.node.start()
        self.cluster.wait_serving(self.node)
        self.node.sql("""
            CREATE TYPE two AS (a int, b int); CREATE ROLE viewer;
            CREATE TABLE secured (j text); INSERT INTO secured VALUES ('(1,2)'), ('(2,1)');
            ALTER TABLE secured ENABLE ROW LEVEL SECURITY; GRANT SELECT ON secured TO viewer;
            CREATE POLICY p ON secured USING ((j::two).a = 1);
            CREATE TABLE limited (j text CHECK ((j::two).a = 1))""")
        self.node.sql("ALTER TYPE two RENAME ATTRIBUTE a TO c; ALTER TYPE two RENAME ATTRIBUTE b TO a")
        self.assertEqual("(1,2)", self.node.sql("SET ROLE viewer; TABLE secured"))
        self.node.sql("INSERT INTO limited VALUES ('(1,2)')")

    def test_finalizing_misses_no_open_definition(self) -> None:
        self.unpack("definitions7.tar.xz")
        self.node.start()
        self.cluster.wait_serving(self.node)
        clients = []
        for i, level in enumerate(("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED")):
            self.node.sql(f"CREATE SEQUENCE late{i}")
            clients.append(self.enterContext(c.Client(self.node)))
            self.assertNotIn("ERROR", clients[i].run(f"""BEGIN ISOLATION LEVEL {level};
                CREATE TABLE open{i} (n int CHECK (n < nextval('late{i}')))"""))
        self.node.sql("ALTER SYSTEM SET steno.format = 8")
        for i, client in enumerate(clients):
            client.run("COMMIT")
            # The block has either failed or been replayed.
            if self.node.sql(f"SELECT to_regclass('open{i}')"):
                with self.subTest(i), self.assertRaisesRegex(c.SqlError, "2BP01"):
                    self.node.sql(f"DROP SEQUENCE late{i}")

    def test_old_spellings_are_corrected_or_reported(self) -> None:
        self.unpack("spellings7.tar.xz")
        self.node.start()
        self.cluster.wait_serving(self.node)
        sql = self.node.sql
        self.assertEqual("Inner", sql("SELECT outer_schema()"))
        self.assertEqual("{abc}|x", sql("INSERT INTO codes (t) VALUES ('abc') RETURNING listed, initial"))
        reported = [line.split("|")[1] for line in sql("CHECK TABLE codes").splitlines()]
        self.assertEqual(["copied", "by_cast"], reported)
        sql("""ALTER TABLE codes ALTER copied SET EXPRESSION AS (t::bpchar);
               DROP INDEX by_cast; CREATE INDEX by_cast ON codes ((t::bpchar))""")
        self.assertEqual("", sql("CHECK TABLE codes"))
        self.assertEqual("abc\nold", sql("SELECT copied FROM codes ORDER BY 1"))

    def restored_copy(self, source: c.Node) -> c.Node:
        other = self.enterContext(c.Cluster(nodes=1))
        other.start()
        place = other.directory / "backups"
        for node, command in ((source, ["backup", f"--to={place}"]),
                              (other.nodes[0], ["restore", f"--from={place}"])):
            subprocess.run([c.binary(), *command, "--insecure", f"--host={node.rpc}"],
                           capture_output=True, timeout=120, check=True)
        return other.nodes[0]

    def check_opens_whole(self, name: str) -> None:
        self.unpack(name)
        self.node.start()
        self.cluster.wait_serving(self.node)
        self.assertEqual((STORES / "expected.txt").read_text(), dump(self.node))

    def read(self) -> str:
        """The rows of the store, or nothing where the node reports damage."""
        selects = [line for line in (STORES / "dump.sql").read_text().splitlines()
                   if line.startswith(("SET", "SELECT"))]
        self.node.start()
        try:
            c.wait_until(lambda: not self.node.alive() or self.node.health() == 200, 30, "a start")
            return self.node.sql(" ".join(selects)) if self.node.alive() else ""
        except (c.SqlError, TimeoutError):
            return ""
        finally:
            if self.node.alive():
                self.node.kill()

    def test_a_flipped_bit_gives_the_right_rows_or_an_error(self) -> None:
        self.unpack("format1.tar.xz")
        rows = self.read()
        self.assertIn("2700|5064525.00", rows)
        self.unpack("format1.tar.xz")
        files = sorted(path.relative_to(self.node.store) for path in self.node.store.rglob("*")
                       if path.is_file() and path.stat().st_size > 0)
        rng = random.Random(1)
        noticed = 0
        for i in range(FLIPS):
            self.unpack("format1.tar.xz")
            file = self.node.store / files[i % len(files)]
            offset = rng.randrange(file.stat().st_size)
            flip_bit(file, offset, rng.randrange(8))
            found = self.read()
            if found != rows:
                self.assertEqual("", found, f"{file.name} at {offset}")
                noticed += 1
        self.assertGreater(noticed, FLIPS // 8)


if __name__ == "__main__":
    unittest.main()
