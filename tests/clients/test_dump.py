"""pg_dump of a database: PostgreSQL 15 restores it with the same rows, and so does Steno."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import definitions
from clients import VERSION, server_url, steno_only
from harness import logic_servers, view_blocks

ROOT = pathlib.Path(__file__).resolve().parents[2]

# pg_dump refuses a server that is newer than itself.
BIN = logic_servers.PG_BIN if VERSION == 15 else logic_servers.PG_18_BIN

SCHEMA = r"""
CREATE SCHEMA tenant;
CREATE TYPE mood AS ENUM ('sad', 'ok', 'very happy');
CREATE TYPE tenant.kind AS ENUM ('a', 'b');
CREATE DOMAIN email AS text CONSTRAINT has_at CHECK (VALUE LIKE '%_@_%');
CREATE TABLE customer (
  id serial PRIMARY KEY, name text NOT NULL, feels mood DEFAULT 'ok', past mood[], mail email,
  CHECK (feels <> 'sad' OR length(name) > 1));
CREATE TABLE purchase (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  customer int NOT NULL REFERENCES customer ON DELETE CASCADE,
  net numeric(8,2) CHECK (net >= 0), gross numeric GENERATED ALWAYS AS (net * 1.2) STORED,
  at timestamptz DEFAULT now());
CREATE INDEX ON purchase (customer, at DESC) WHERE net > 0;
CREATE UNIQUE INDEX ON customer (lower(name)) INCLUDE (mail);
CREATE TABLE tenant.stock (id int PRIMARY KEY, kind tenant.kind, doc jsonb, raw bytea, tags text[]);
CREATE VIEW spent AS
  SELECT c.id, c.name, sum(p.net) AS total FROM customer c JOIN purchase p ON p.customer = c.id
  GROUP BY c.id, c.name HAVING sum(p.net) > 1;
CREATE VIEW happy AS SELECT * FROM customer WHERE feels = 'very happy' WITH CHECK OPTION;
CREATE MATERIALIZED VIEW totals AS SELECT customer, count(*) AS n FROM purchase GROUP BY customer;
CREATE UNIQUE INDEX ON totals (customer);
CREATE SEQUENCE invoice START 1000 INCREMENT 5;
CREATE FUNCTION taxed(net numeric, rate numeric DEFAULT 0.2) RETURNS numeric LANGUAGE sql IMMUTABLE
  AS 'SELECT round(net * (1 + rate), 2)';
CREATE FUNCTION bought(who int) RETURNS numeric LANGUAGE sql STABLE
  AS 'SELECT sum(net) FROM purchase WHERE customer = who';
CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql SET search_path TO public AS $_$
BEGIN
  NEW.name := upper(NEW.name);
  RETURN NEW;
END $_$;
CREATE TRIGGER shout BEFORE INSERT OR UPDATE OF name ON customer FOR EACH ROW
  WHEN (NEW.name LIKE 'loud%') EXECUTE FUNCTION shout();
COMMENT ON TABLE customer IS 'who buys''s';
COMMENT ON COLUMN customer.name IS 'in full';
COMMENT ON TYPE mood IS 'how it goes';
INSERT INTO customer (name, feels, past, mail) VALUES
  ('ann', 'very happy', '{sad,"very happy"}', 'a@b'), ('bob', DEFAULT, NULL, NULL),
  (E'tab\tand\\', 'sad', '{}', 'x@y');
INSERT INTO purchase (customer, net, at) VALUES
  (1, 10.5, '2024-01-01 00:00+00'), (1, 3, '2024-02-01 00:00+00'), (2, 0, NULL);
INSERT INTO tenant.stock VALUES
  (1, 'b', '{"a": [1, null]}', '\x00ff', '{a,"b c",NULL}'), (2, NULL, NULL, NULL, NULL);
REFRESH MATERIALIZED VIEW totals;
SELECT nextval('invoice'), nextval('invoice');
"""

DROP = """
SET client_min_messages = warning;
DROP SCHEMA IF EXISTS tenant CASCADE;
DROP VIEW IF EXISTS spent, happy;
DROP MATERIALIZED VIEW IF EXISTS totals;
DROP TABLE IF EXISTS customer, purchase;
DROP TYPE IF EXISTS mood;
DROP DOMAIN IF EXISTS email;
DROP SEQUENCE IF EXISTS invoice;
DROP FUNCTION IF EXISTS taxed, bought, shout;
"""

# What must be there again, and go on to work.
QUESTIONS = """
SELECT * FROM customer ORDER BY id;
SELECT * FROM purchase ORDER BY id;
SELECT * FROM tenant.stock ORDER BY id;
SELECT * FROM spent ORDER BY id;
SELECT id FROM happy;
SELECT * FROM totals ORDER BY customer;
SELECT nextval('invoice');
SELECT obj_description('customer'::regclass), col_description('customer'::regclass, 2);
SELECT indexname FROM pg_indexes WHERE schemaname = 'public' ORDER BY 1;
INSERT INTO customer (name) VALUES ('new') RETURNING id, feels;
INSERT INTO customer (name, mail) VALUES ('bad', 'nowhere');
INSERT INTO purchase (customer, net) VALUES (99, 1);
INSERT INTO purchase (customer, net) VALUES (1, 1) RETURNING id, gross;
INSERT INTO customer (name) VALUES ('ANN');
INSERT INTO customer (name) VALUES ('loud one') RETURNING name;
SELECT taxed(10), taxed(10, 0.1), bought(1);
\\sf taxed
"""


class Postgres:
    """PostgreSQL on a socket of its own, with an empty database."""

    def __init__(self) -> None:
        self.directory = tempfile.mkdtemp(prefix="steno-dump-")
        data = f"{self.directory}/data"
        if os.geteuid() == 0:
            shutil.chown(self.directory, "postgres")
        self.run("initdb", "-D", data, "-U", "root", "-A", "trust", "--locale=C", "--encoding=UTF8")
        options = f"-k {self.directory} -c listen_addresses= -c fsync=off"
        self.run("pg_ctl", "-D", data, "-o", options, "-l", f"{self.directory}/log", "-w", "start")
        self.url = f"postgresql:///postgres?host={self.directory}&user=root"

    def run(self, program: str, *arguments: str) -> None:
        user = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
        prefix = user if os.geteuid() == 0 else []
        subprocess.run([*prefix, str(BIN / program), *arguments], check=True, timeout=60,
                       stdout=subprocess.DEVNULL, cwd=self.directory)

    def stop(self) -> None:
        self.run("pg_ctl", "-D", f"{self.directory}/data", "-m", "immediate", "stop")
        shutil.rmtree(self.directory)


class Dumps(unittest.TestCase):
    def psql(self, url: str, text: str, *, stops: bool = True) -> str:
        ran = subprocess.run([str(BIN / "psql"), "-XqAt", "-v", "VERBOSITY=terse", "-v",
                              f"ON_ERROR_STOP={int(stops)}", url], input=text, capture_output=True,
                             text=True, timeout=60, check=False)
        if stops:
            self.assertEqual("", ran.stderr)
        return ran.stdout + ran.stderr

    def dump(self, *options: str, url: str = "") -> str:
        ran = subprocess.run([str(BIN / "pg_dump"), *options, url or server_url()],
                             capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual((0, ""), (ran.returncode, ran.stderr))
        # Each dump has a word of its own, by which psql refuses commands among the rows.
        return re.sub(r"^\\(un)?restrict .*\n", "", ran.stdout, flags=re.MULTILINE)


class DumpTest(Dumps):
    def setUp(self) -> None:
        self.psql(server_url(), DROP + SCHEMA)
        self.addCleanup(self.psql, server_url(), DROP)

    def test_both_restore_it(self) -> None:
        dumped = self.dump()
        peer = Postgres()
        self.addCleanup(peer.stop)
        self.psql(peer.url, dumped)
        self.psql(server_url(), DROP + dumped)
        wanted = self.psql(peer.url, "SET TimeZone = 'UTC';" + QUESTIONS, stops=False)
        self.assertIn("very happy", wanted)
        self.assertEqual(wanted, self.psql(server_url(), "SET TimeZone = 'UTC';" + QUESTIONS,
                                           stops=False))

    def test_a_restored_dump_dumps_as_before(self) -> None:
        dumped = self.dump("--no-comments")
        self.psql(server_url(), DROP + dumped)
        self.assertEqual(dumped, self.dump("--no-comments"))

    def test_after_a_dropped_column(self) -> None:
        """The hidden column of the index on lower(name) leaves a second gap in the numbers."""
        self.psql(server_url(), "ALTER TABLE customer ADD gone int, ADD kept int DEFAULT 7;"
                                "ALTER TABLE customer DROP gone")
        self.psql(server_url(), DROP + self.dump())
        self.assertEqual("7\n", self.psql(server_url(), "SELECT DISTINCT kept FROM customer"))

    def test_parts(self) -> None:
        self.assertIn("CREATE TYPE public.mood AS ENUM (\n    'sad',\n    'ok',\n    'very happy'\n);",
                      self.dump("--schema-only"))
        rows = self.dump("--data-only", "--column-inserts", "--table=tenant.stock")
        self.assertIn("""VALUES (1, 'b', '{"a": [1, null]}', '\\x00ff', '{a,"b c",NULL}');""", rows)
        self.assertNotIn("CREATE", self.dump("--data-only", "--table=customer"))

    @steno_only
    def test_custom_format(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            path = f"{directory}/db.dump"
            self.dump("-Fc", f"--file={path}")
            self.psql(server_url(), DROP)
            subprocess.run([str(BIN / "pg_restore"), f"--dbname={server_url()}", "--exit-on-error",
                            "--jobs=2", path], check=True, timeout=60)
        self.assertEqual("3\n", self.psql(server_url(), "SELECT count(*) FROM customer"))


EVENT_TRIGGERS = """
CREATE FUNCTION announce() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE '%', TG_TAG; END$$;
CREATE EVENT TRIGGER indexed ON ddl_command_end WHEN TAG IN ('CREATE INDEX', 'CREATE VIEW')
  EXECUTE FUNCTION announce();
CREATE EVENT TRIGGER dropped ON sql_drop EXECUTE FUNCTION announce();
ALTER EVENT TRIGGER dropped ENABLE REPLICA;
COMMENT ON EVENT TRIGGER indexed IS 'announces';
"""
DROP_EVENT_TRIGGERS = "SET client_min_messages = warning; DROP FUNCTION IF EXISTS announce CASCADE;"


class EventTriggersTest(Dumps):
    def setUp(self) -> None:
        self.addCleanup(self.psql, server_url(), DROP_EVENT_TRIGGERS)
        self.psql(server_url(), EVENT_TRIGGERS)

    def test_both_restore_them(self) -> None:
        dumped = self.dump()
        peer = Postgres()
        self.addCleanup(peer.stop)
        self.psql(peer.url, dumped)
        self.psql(server_url(), DROP_EVENT_TRIGGERS + dumped)
        questions = "\\dy+\nCREATE TEMP VIEW one AS SELECT 1;"
        wanted = self.psql(peer.url, questions, stops=False)
        self.assertIn("announces", wanted)
        self.assertIn("NOTICE:  CREATE VIEW", wanted)
        self.assertEqual(wanted, self.psql(server_url(), questions, stops=False))

    @unittest.skipIf(VERSION < 17, "the setting is of version 17")
    def test_turning_them_off_gives_no_warning(self) -> None:
        self.psql(server_url(), "SET event_triggers = off; CREATE TEMP VIEW one AS SELECT 1")


PARTITIONED = """
CREATE EXTENSION IF NOT EXISTS hstore; CREATE EXTENSION IF NOT EXISTS pg_trgm;
CREATE TABLE owner (id int PRIMARY KEY, place int UNIQUE DEFERRABLE INITIALLY DEFERRED,
  name text, tags hstore DEFAULT 'a=>1', flags bit(3) DEFAULT B'101', UNIQUE NULLS NOT DISTINCT (name));
CREATE INDEX ON owner USING gin (name gin_trgm_ops, tags);
CREATE INDEX ON owner ((tags -> 'a'));
CREATE TABLE event (id serial, day date, owner int REFERENCES owner, doc jsonb CHECK (doc <> '0'),
  PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
CREATE TABLE event_old PARTITION OF event FOR VALUES FROM (MINVALUE) TO ('2024-01-01');
CREATE TABLE event_rest PARTITION OF event DEFAULT PARTITION BY HASH (id);
CREATE TABLE event_even PARTITION OF event_rest FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE event_odd PARTITION OF event_rest FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE INDEX ON event USING gin (doc jsonb_path_ops);
CREATE TABLE remark (id int, day date, FOREIGN KEY (id, day) REFERENCES event);
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER keep BEFORE UPDATE ON event FOR EACH ROW EXECUTE FUNCTION keep();
CREATE VIEW days AS SELECT DISTINCT day FROM event ORDER BY day USING >;
INSERT INTO owner VALUES (1, 1, 'Ann');
INSERT INTO event (day, owner, doc) SELECT date '2023-12-30' + i, 1, to_jsonb(i) FROM generate_series(1, 6) i;
INSERT INTO remark SELECT id, day FROM event;
"""

DROP_PARTITIONED = """SET client_min_messages = warning; DROP TABLE remark, event, owner CASCADE;
DROP FUNCTION keep; DROP EXTENSION hstore, pg_trgm;"""

PARTITIONED_QUESTIONS = r"""
SELECT tableoid::regclass, * FROM event ORDER BY id; SELECT * FROM owner; SELECT * FROM days;
SELECT indexdef FROM pg_indexes WHERE schemaname = 'public' ORDER BY indexname;
SELECT inhrelid::regclass::text, inhparent::regclass FROM pg_inherits ORDER BY 1;
SELECT count(*) FROM pg_index WHERE NOT indisvalid;
SELECT tgrelid::regclass::text FROM pg_trigger WHERE tgname = 'keep' ORDER BY 1;
"""


TYPES = """
CREATE DOMAIN score AS int CHECK (VALUE <= 10);
CREATE TYPE mark AS (points score, tries score[]);
CREATE TYPE exam AS (marks mark[]);
CREATE DOMAIN best_mark AS mark;
CREATE TABLE device (mac macaddr PRIMARY KEY, scores score[], best mark);
CREATE TABLE archive (was device, versions device[]);
CREATE FUNCTION longer(text, text) RETURNS text LANGUAGE sql STRICT
  AS 'SELECT CASE WHEN length($2) > length($1) THEN $2 ELSE $1 END';
CREATE AGGREGATE longest(text) (SFUNC = longer, STYPE = text, INITCOND = '', FINALFUNC = upper);
CREATE VIEW summary AS SELECT longest((was).mac::text) FROM archive;
CREATE VIEW good AS SELECT mac, scores FROM device WHERE scores <> '{0}'::score[];
ALTER VIEW good ALTER scores SET DEFAULT '{1}';
INSERT INTO device VALUES ('0a:00:00:00:00:01', '{1,2}', (3, '{4}'));
INSERT INTO archive SELECT device, ARRAY[device] FROM device;
"""

DROP_TYPES = """SET client_min_messages = warning; DROP TABLE archive, device CASCADE;
DROP FUNCTION longer CASCADE; DROP TYPE exam, best_mark; DROP TYPE mark; DROP DOMAIN score;"""

TYPES_QUESTIONS = """
TABLE archive; TABLE summary; INSERT INTO good VALUES ('0a:00:00:00:00:02') RETURNING *;
SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute
WHERE attrelid IN ('device'::regclass, 'archive'::regclass, 'mark'::regclass) AND attnum > 0
  AND NOT attisdropped ORDER BY 1;
"""


EXTENSIONS = """
CREATE SCHEMA ext;
CREATE EXTENSION citext SCHEMA ext;
CREATE EXTENSION hstore SCHEMA ext;
CREATE EXTENSION ltree;
SET search_path = public, ext;
CREATE TABLE page (a citext CHECK (strpos(a, 'x') > 0), b citext, path ltree CHECK (path ~ 'a.*'));
INSERT INTO page VALUES ('aX', 'Ax', 'a.b'), ('BX', 'c', 'a');
CREATE VIEW compared AS
  SELECT a IN (SELECT b FROM page) AS among, a <> ALL (SELECT b FROM page) AS apart,
    replace(a, b, 'y'), min(a) OVER (), path <@ path AS below, key, found
  FROM page, each('k=>v'), regexp_matches(a, 'x') found;
"""
DROP_EXTENSIONS = """
DROP VIEW compared; DROP TABLE page; DROP EXTENSION citext, hstore, ltree; DROP SCHEMA ext;
"""


class BothWaysTest(Dumps):
    def check_each_restores_the_dumps_of_both(self, create: str, drop: str, questions: str) -> None:
        self.maxDiff = None
        peer = Postgres()
        self.addCleanup(peer.stop)
        self.psql(peer.url, create)
        self.psql(server_url(), create)
        self.addCleanup(self.psql, server_url(), drop)
        dumps = self.dump("--no-owner"), self.dump("--no-owner", url=peer.url)
        wanted = self.psql(peer.url, questions)
        for dumped in dumps:
            for url in peer.url, server_url():
                self.psql(url, drop + "\n" + dumped)
                self.assertEqual(wanted, self.psql(url, questions))

    @steno_only
    def test_partitions(self) -> None:
        self.check_each_restores_the_dumps_of_both(PARTITIONED, DROP_PARTITIONED, PARTITIONED_QUESTIONS)

    @steno_only
    def test_materialized_views_over_each_other(self) -> None:
        self.check_each_restores_the_dumps_of_both(
            "CREATE MATERIALIZED VIEW z AS SELECT 1 AS n; CREATE MATERIALIZED VIEW a AS TABLE z;",
            "DROP MATERIALIZED VIEW a, z;", "TABLE a")

    @steno_only
    def test_empty_names_in_the_path_of_a_function(self) -> None:
        body = "LANGUAGE sql AS 'SELECT current_schemas(false)';"
        self.check_each_restores_the_dumps_of_both(
            f"CREATE FUNCTION f() RETURNS name[] SET search_path = '' {body}"
            f"CREATE FUNCTION g() RETURNS name[] SET search_path = public, '' {body}",
            "DROP FUNCTION f, g;", "SELECT f(), g()")

    @steno_only
    def test_extensions_in_two_schemas(self) -> None:
        self.check_each_restores_the_dumps_of_both(EXTENSIONS, DROP_EXTENSIONS, "TABLE compared ORDER BY 1")

    @steno_only
    def test_extensions_outside_views(self) -> None:
        self.check_each_restores_the_dumps_of_both(
            """CREATE SCHEMA one; CREATE SCHEMA two; CREATE EXTENSION citext;
            CREATE EXTENSION hstore SCHEMA one; CREATE EXTENSION ltree SCHEMA two;
            SET search_path = public, one, two;
            CREATE TABLE t (a citext, b citext, n int GENERATED ALWAYS AS (strpos(a, b)) STORED,
              h hstore, i hstore, l ltree, m ltree, CHECK (h @> i), CHECK (l @> m));
            CREATE FUNCTION same(a citext, b citext) RETURNS bool RETURN a = b;""",
            "DROP TABLE t; DROP FUNCTION same; DROP EXTENSION citext, hstore, ltree; DROP SCHEMA one, two;",
            "INSERT INTO t (a, b) VALUES ('abc', 'B') RETURNING n, same(a, 'ABC')")

    @steno_only
    def test_columns_that_were_added_later(self) -> None:
        self.check_each_restores_the_dumps_of_both(
            """CREATE TABLE a (id int); CREATE TABLE b (x int); CREATE TABLE c (id int);
            CREATE VIEW v AS SELECT x FROM a CROSS JOIN b JOIN c USING (id);
            CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT y FROM b AS q (y); END;
            ALTER TABLE b ADD id int, ADD y int;
            INSERT INTO a VALUES (1); INSERT INTO b VALUES (2, 3, 4); INSERT INTO c VALUES (1);""",
            "DROP VIEW v; DROP FUNCTION f; DROP TABLE a, b, c;", "SELECT x, f() FROM v")

    @steno_only
    def test_calls_and_casts_in_views(self) -> None:
        self.check_each_restores_the_dumps_of_both(
            """CREATE DOMAIN d AS int; CREATE TABLE t (n d, j json); INSERT INTO t VALUES (1, '{"n": 3}');
            CREATE FUNCTION f(a int DEFAULT 1, b int DEFAULT 2) RETURNS int
            LANGUAGE sql AS 'SELECT a * 10 + b';
            CREATE VIEW v AS SELECT n::int, f(b => 5), (json_populate_record(NULL::t, j)).n AS m FROM t;""",
            "DROP VIEW v; DROP FUNCTION f; DROP TABLE t; DROP DOMAIN d;",
            """CREATE OR REPLACE FUNCTION f(a int DEFAULT 7, b int DEFAULT 2) RETURNS int LANGUAGE sql
            AS 'SELECT a * 10 + b'; SELECT pg_typeof(n), f, m FROM v""")

    @steno_only
    def test_bodies_that_need_later_objects(self) -> None:
        self.check_each_restores_the_dumps_of_both(
            """CREATE TABLE t (id int PRIMARY KEY, a int); INSERT INTO t VALUES (1, 2);
            CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT a FROM t GROUP BY id; END;
            CREATE VIEW v AS SELECT 1 AS a;
            CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
            CREATE TRIGGER skip INSTEAD OF INSERT ON v FOR EACH ROW EXECUTE FUNCTION skip();
            CREATE FUNCTION g() RETURNS void BEGIN ATOMIC INSERT INTO v VALUES (1); END;""",
            "DROP FUNCTION f, g; DROP VIEW v; DROP FUNCTION skip; DROP TABLE t;", "SELECT f(), g()")

    @steno_only
    def test_aggregates_and_types(self) -> None:
        self.check_each_restores_the_dumps_of_both(TYPES, DROP_TYPES, TYPES_QUESTIONS)

    @steno_only
    def test_operators_casts_and_text_search(self) -> None:
        self.check_each_restores_the_dumps_of_both(definitions.CREATE, definitions.DROP,
                                                   definitions.QUESTIONS)


VIEWS = """
SELECT viewname, definition, pg_get_viewdef(c.oid, true)
FROM pg_views JOIN pg_class c ON relname = viewname WHERE schemaname = 'seen' ORDER BY 1
"""

DROP_VIEWS = "SET client_min_messages = warning; DROP SCHEMA seen CASCADE;"


def schema_of_views() -> str:
    """A view for each query whose text deparse_test.cc compares."""
    statements = ["CREATE SCHEMA seen", "SET search_path = seen"]
    path = ROOT / "src" / "sql" / "deparse" / "testdata" / "queries.td"
    for _, command, _ in view_blocks.blocks_of("\n" + path.read_text(encoding="utf-8")):
        kind, _, body = command.partition("\n")
        if kind == "ddl":
            statements.append(body.strip().rstrip(";"))
            continue
        for query in view_blocks.queries_of(body):
            statements.append(f"CREATE VIEW v{len(statements)} AS {query}")
    return ";\n".join(statements)


class ViewsTest(Dumps):
    def setUp(self) -> None:
        self.psql(server_url(), schema_of_views())
        self.addCleanup(self.psql, server_url(), DROP_VIEWS)

    def test_both_read_alike(self) -> None:
        dumped = self.dump("--schema=seen")
        peer = Postgres()
        self.addCleanup(peer.stop)
        self.psql(peer.url, dumped)
        self.psql(server_url(), DROP_VIEWS + dumped)
        wanted = self.psql(peer.url, VIEWS)
        self.assertGreater(wanted.count("SELECT"), 100)
        if VERSION == 15:
            self.assertEqual(wanted, self.psql(server_url(), VIEWS))
        else:
            # Later versions qualify fewer columns than Steno, so the peer prints both definitions.
            self.psql(peer.url, DROP_VIEWS + self.dump("--schema=seen"))
            self.assertEqual(wanted, self.psql(peer.url, VIEWS))
