"""Databases as PostgreSQL's own tools make, dump and drop them."""

import os
import re
import subprocess
import unittest
import urllib.parse

import definitions
import test_dump
from clients import c, server_url, steno_only

URL = urllib.parse.urlsplit(server_url())
ENVIRONMENT = {**os.environ, "PGHOST": str(URL.hostname), "PGPORT": str(URL.port),
               "PGUSER": str(URL.username), "PGSSLMODE": "disable"}


def run(*command: str, script: str = "") -> str:
    """What a program of PostgreSQL prints, errors included."""
    ran = subprocess.run([test_dump.BIN / command[0], *command[1:]], input=script, text=True,
                         capture_output=True, timeout=60, env=ENVIRONMENT, check=False)
    return (ran.stdout + ran.stderr).strip()


def psql(database: str, script: str) -> str:
    return run("psql", "-X", "-q", "-A", "-t", "-v", "ON_ERROR_STOP=1", database, script=script)


# With test_dump.SCHEMA, every kind of object that refers to another by its id.
MORE_OBJECTS = """
CREATE EXTENSION pg_trgm;
CREATE COLLATION german (provider = icu, locale = 'de');
CREATE TYPE entry AS (feels mood, all_of mood[], mail email);
CREATE TABLE diary (day int, what entry, whats entry[], title text COLLATE german, who customer,
  number int DEFAULT nextval('invoice')) PARTITION BY RANGE (day);
CREATE TABLE diary_early PARTITION OF diary FOR VALUES FROM (0) TO (10);
CREATE INDEX ON diary (title) INCLUDE (what);
CREATE INDEX by_tax ON purchase (taxed(net));
CREATE INDEX ON customer USING gin (name gin_trgm_ops);
INSERT INTO diary SELECT 1, e, ARRAY[e], 'a', c
  FROM customer c, (SELECT '(ok,{sad},a@b)'::entry AS e) q WHERE id = 1;
CREATE FUNCTION add_taxed(numeric, numeric) RETURNS numeric LANGUAGE sql RETURN $1 + taxed($2);
CREATE AGGREGATE sum_taxed(numeric) (sfunc = add_taxed, stype = numeric, initcond = '0');
CREATE FUNCTION named(c customer, m mood DEFAULT 'ok') RETURNS SETOF customer LANGUAGE sql
  BEGIN ATOMIC SELECT * FROM customer WHERE id = c.id AND feels > m AND nextval('invoice') > 0; END;
CREATE VIEW numbered AS SELECT nextval('invoice') AS n, 'ok'::mood AS m, 'customer'::regclass AS r;
CREATE POLICY own ON purchase USING (customer IN (SELECT id FROM customer WHERE feels > 'sad'));
ALTER TABLE purchase ENABLE ROW LEVEL SECURITY;
GRANT SELECT (name) ON customer TO pg_monitor;
REVOKE EXECUTE ON FUNCTION bought FROM PUBLIC;
GRANT USAGE ON SCHEMA tenant TO pg_monitor;
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO pg_monitor;
ALTER DEFAULT PRIVILEGES IN SCHEMA tenant GRANT INSERT ON TABLES TO pg_monitor;
COMMENT ON INDEX by_tax IS 'i'; COMMENT ON FUNCTION taxed IS 'f'; COMMENT ON SCHEMA tenant IS 's';
COMMENT ON TRIGGER shout ON customer IS 't';
"""
MORE_QUESTIONS = """
TABLE diary; TABLE numbered;
SELECT what FROM diary WHERE title = 'a';
SELECT sum_taxed(net) FROM purchase WHERE taxed(net) > 1;
SELECT n.name FROM customer c, named(c) n;
SELECT id FROM customer WHERE name LIKE '%ann%';
INSERT INTO diary (day) VALUES (2) RETURNING number;
DROP TYPE mood; DROP FUNCTION taxed; DROP SEQUENCE invoice; DROP COLLATION german;
"""


class DatabasesTest(unittest.TestCase):
    def setUp(self) -> None:
        for name in "shop", "copied":
            self.addCleanup(run, "dropdb", "--if-exists", "--force", name)

    @steno_only
    def test_tablespaces_survive_a_dump(self) -> None:
        def dumps() -> str:
            text = run("pg_dumpall", "--tablespaces-only") + "\n" + run("pg_dump", "--create", "shop")
            return re.sub(r"^\\(un)?restrict .*$", "", text, flags=re.MULTILINE)

        drop = "DROP DATABASE IF EXISTS shop; DROP TABLESPACE IF EXISTS near; DROP TABLESPACE IF EXISTS far;"
        self.addCleanup(psql, "postgres", drop)
        self.assertEqual("", psql("postgres", r"""
            CREATE TABLESPACE near;
            CREATE TABLESPACE far WITH (local_reads = 'none');
            GRANT CREATE ON TABLESPACE far TO pg_monitor;
            COMMENT ON TABLESPACE far IS 'away';
            CREATE DATABASE shop TABLESPACE near;
            \connect shop
            CREATE TABLE item (id serial PRIMARY KEY) PARTITION BY LIST (id);
            CREATE TABLE item_far PARTITION OF item FOR VALUES IN (1) TABLESPACE far;
            CREATE TABLE item_rest PARTITION OF item DEFAULT TABLESPACE pg_default;
            INSERT INTO item VALUES (DEFAULT), (DEFAULT);"""))
        before = dumps()
        for part in "SET (local_reads='none')", "TABLESPACE = near", "SET default_tablespace = far":
            self.assertIn(part, before)
        self.assertEqual("", psql("postgres", drop))
        self.assertNotIn("ERROR", psql("postgres", before))
        self.assertEqual(before, dumps())

    def test_made_and_dropped(self) -> None:
        self.assertEqual("", run("createdb", "shop", "where things are sold"))
        self.assertIn('database "shop" already exists', run("createdb", "shop"))
        self.assertIn("shop|root|UTF8|", run("psql", "-l", "-A"))
        self.assertEqual("", psql("shop", "CREATE TABLE own (a int)"))
        self.assertIn('relation "own" does not exist', psql("postgres", "SELECT * FROM own"))
        self.assertEqual("", run("dropdb", "shop"))
        self.assertIn('database "shop" does not exist', run("dropdb", "shop"))
        self.assertIn('database "shop" does not exist', psql("shop", "SELECT 1"))

    def test_copy_of_a_template_is_whole_and_independent(self) -> None:
        def state(database: str) -> tuple[str, str]:
            dump = re.sub(r"(?m)^\\(un)?restrict .*", "", run("pg_dump", database))
            questions = test_dump.QUESTIONS + MORE_QUESTIONS + definitions.QUESTIONS
            return dump, run("psql", "-XqAt", database, script=questions)

        run("createdb", "shop")
        self.assertNotIn("ERROR", psql("shop", test_dump.SCHEMA + MORE_OBJECTS))
        self.assertEqual("", run("psql", "-XqAt", "shop", script=definitions.CREATE))
        self.assertEqual("", run("createdb", "--template=shop", "copied"))
        expected = state("shop")
        self.assertEqual("", run("dropdb", "shop"))
        for one, other in zip(expected, state("copied")):
            self.assertEqual(one, other)

    def test_comments_stay_in_their_database(self) -> None:
        run("createdb", "shop")
        oid = psql("shop", "CREATE TABLE pay (a int); COMMENT ON TABLE pay IS 'salaries';"
                           "SELECT 'pay'::regclass::oid")
        found = (f"SELECT obj_description({oid}, 'pg_class'), count(*) FROM pg_description "
                 "WHERE description = 'salaries'")
        self.assertEqual("salaries|1", psql("shop", found))
        self.assertEqual("|0", psql("postgres", found))

    def test_template1_is_in_new_databases(self) -> None:
        self.addCleanup(psql, "template1", "DROP TABLE seed")
        self.assertEqual("", psql("template1", "CREATE TABLE seed AS SELECT 7 AS n; CREATE DATABASE shop"))
        self.assertEqual("7", psql("shop", "TABLE seed"))
        run("createdb", "--template=template0", "copied")
        self.assertIn("does not exist", psql("copied", "TABLE seed"))
        self.assertIn("cannot drop a template database", run("dropdb", "template1"))

    def test_a_copied_function_finds_its_key(self) -> None:
        self.addCleanup(run, "dropdb", "--if-exists", "copied")
        run("createdb", "shop")
        self.assertEqual("", psql("shop", """
            CREATE TABLE item (id int CONSTRAINT once PRIMARY KEY);
            CREATE FUNCTION put() RETURNS int BEGIN ATOMIC
                INSERT INTO item VALUES (1) ON CONFLICT ON CONSTRAINT once DO NOTHING RETURNING id; END"""))
        run("createdb", "--template=shop", "copied")
        self.assertEqual("1|", psql("copied", "SELECT put(), put()"))

    def test_marked_as_a_template(self) -> None:
        self.addCleanup(run, "dropuser", "runner")
        self.addCleanup(run, "dropdb", "--if-exists", "copied")
        run("createuser", "--createdb", "runner")
        run("createdb", "shop")
        psql("shop", "CREATE TABLE item (a int)")
        copy = "SET ROLE runner; CREATE DATABASE copied TEMPLATE shop"
        self.assertIn("permission denied to copy", psql("postgres", copy))
        self.assertIn("must be owner",
                      psql("postgres", "SET ROLE runner; ALTER DATABASE shop IS_TEMPLATE true"))
        self.assertEqual("",
                         psql("postgres",
                              "ALTER DATABASE shop WITH IS_TEMPLATE true ALLOW_CONNECTIONS false"))
        self.assertIn("not currently accepting connections", psql("shop", "SELECT 1"))
        self.assertIn("cannot drop a template database", run("dropdb", "shop"))
        self.assertEqual("", psql("postgres", copy + "; RESET ROLE; ALTER DATABASE shop IS_TEMPLATE false"))

    @steno_only
    def test_locale_of_libc(self) -> None:
        made = run("createdb", "--encoding=SQL_ASCII", "--locale=en_US.UTF-8", "--template=template0", "shop")
        self.assertIn('encoding "SQL_ASCII" has no effect', made)
        self.assertEqual("t", psql("shop", "SELECT 'a' < 'B'"))
        self.assertRegex(run("psql", "-l", "-A"), r"shop\|root\|UTF8\|(libc\|)?en_US.UTF-8\|")

    def test_not_while_somebody_is_there(self) -> None:
        run("createdb", "shop")
        with subprocess.Popen([c.postgres_program("psql"), "-X", "shop", "-c", "SELECT pg_sleep(60)"],
                              env=ENVIRONMENT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True) as session:
            counted = "SELECT count(*) FROM pg_stat_activity WHERE datname = 'shop'"
            c.wait_until(lambda: psql("postgres", counted) == "1", 10, "a session")
            refused = run("dropdb", "shop")
            self.assertIn('database "shop" is being accessed by other users', refused)
            self.assertIn("There is 1 other session using the database.", refused)
            self.assertEqual("", run("dropdb", "--force", "shop"))
            self.assertIn("terminating connection", session.communicate(timeout=20)[0])

    def test_dumped_with_the_database_itself(self) -> None:
        run("createdb", "shop")
        self.assertEqual("", psql("shop", """
            CREATE TABLE item (id serial PRIMARY KEY, name text);
            INSERT INTO item (name) VALUES ('a'), ('b');
            CREATE VIEW names AS SELECT name FROM item;
            COMMENT ON DATABASE shop IS 'a text';
            ALTER DATABASE shop SET lock_timeout = '7s'"""))
        dump = run("pg_dump", "--create", "shop")
        self.assertIn("CREATE DATABASE shop WITH TEMPLATE = template0 ENCODING = 'UTF8'", dump)
        run("dropdb", "shop")
        self.assertEqual("", run("psql", "-X", "-q", "-o", os.devnull, "postgres", script=dump))
        self.assertEqual("a\nb\n7s", psql("shop", "SELECT * FROM names; SHOW lock_timeout"))

        run("createdb", "copied")
        psql("copied", run("pg_dump", "shop"))
        psql("copied", "INSERT INTO item (name) VALUES ('c')")
        self.assertEqual("3", psql("copied", "SELECT max(id) FROM item"))
        self.assertEqual("2", psql("shop", "SELECT max(id) FROM item"))


if __name__ == "__main__":
    unittest.main()
