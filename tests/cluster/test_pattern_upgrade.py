"""Regular expressions, overloads and collation "C" follow release 0.5 until the upgrade is finalized.
Finalizing, or restoring a backup from before it, repairs the indexes whose values change, and lists the
other definitions."""

import subprocess
import tarfile
import unittest

from harness import cluster as c
from harness.stores import STORES
from test_stores import steno

# Release 0.5 captures 's Lee' of 'Mrs Lee', and PostgreSQL 'Lee'.
NAME = r"(regexp_match(t, '^(Mr|Mrs) ?(.*)$'))[2]"
DEFINITIONS = rf"""
CREATE FUNCTION name_in(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN {NAME}; END $$;
CREATE TABLE guests (id int PRIMARY KEY, t text, stored text GENERATED ALWAYS AS ({NAME}) STORED,
                     CONSTRAINT is_named CHECK ({NAME} <> 'Nobody'), CONSTRAINT is_word CHECK (t ~ '\bMr'));
CREATE UNIQUE INDEX direct ON guests (({NAME}));
CREATE INDEX by_function ON guests (name_in(t));
CREATE INDEX of_lee ON guests (id) WHERE {NAME} = 'Lee';
CREATE INDEX inverted ON guests USING gin (regexp_match(t, '^(Mr|Mrs) ?(.*)$'));
CREATE INDEX unchanged ON guests (substring(t FROM ' (.*)$'));
CREATE POLICY of_word ON guests USING (t ~ '\bO''Lee\b');
INSERT INTO guests VALUES (1, 'Mrs Lee'), (2, 'Mr Kim'), (3, 'Mrs Nobody');

CREATE TABLE twins (id int PRIMARY KEY, t text, note text);
CREATE UNIQUE INDEX twins_name ON twins (({NAME}));
INSERT INTO twins VALUES (1, 'Mrs Lee'), (2, 'Mr Lee'), (3, 'Mrs Kim');
CREATE TABLE stays (id int PRIMARY KEY, t text, days int4range,
                    CONSTRAINT apart EXCLUDE USING gist (days WITH &&) WHERE ({NAME} = 'Lee'));
INSERT INTO stays VALUES (1, 'Mrs Lee', '[1,5)'), (2, 'Mr Lee', '[4,8)');

CREATE TABLE parts (t text) PARTITION BY LIST (({NAME}));
CREATE TABLE lees PARTITION OF parts FOR VALUES IN ('Lee');
CREATE TABLE others PARTITION OF parts DEFAULT;
CREATE INDEX ON parts (name_in(t));
INSERT INTO parts VALUES ('Mrs Lee'), ('Mr Lee');
CREATE TABLE notes (t text CHECK (t ~ '\bMr'));
CREATE TABLE old_syntax (word bool DEFAULT 'a cat' ~ '\bcat\b',
                         letter text DEFAULT substring('abc', '2', '1'))
"""
PROBLEMS = ("SELECT string_agg(p, ', ' ORDER BY p) FROM (SELECT split_part(problem, ' of public', 1) AS p "
            "FROM steno.problems WHERE problem LIKE '%regular expression%') AS listed")
LASTING = "Check is_named, Generated column stored, {}The partition key"

BODIES = """
CREATE TABLE people (id int PRIMARY KEY, c text COLLATE "C", t text);
CREATE DOMAIN code AS text;
CREATE FUNCTION kind(text) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT 'text' $$;
CREATE FUNCTION kind(code) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT 'code' $$;
CREATE FUNCTION of_code(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql
    AS $$ DECLARE v code := t; BEGIN RETURN kind(v); END $$;
CREATE FUNCTION of_type(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql
    AS $$ DECLARE v code := t; BEGIN RETURN pg_typeof(v); END $$;
CREATE FUNCTION small(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN lower(t); END $$;
CREATE FUNCTION of_row(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql
    AS $$ DECLARE p people; BEGIN p.c := t; RETURN lower(p.c); END $$;
CREATE FUNCTION passed_on(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql
    AS $$ DECLARE p people; BEGIN p.c := t; RETURN small(p.c); END $$;
CREATE FUNCTION is_like(t text) RETURNS bool IMMUTABLE LANGUAGE plpgsql
    AS $$ BEGIN RETURN t ILIKE 'é'; END $$;
CREATE FUNCTION written(t text) RETURNS bool IMMUTABLE LANGUAGE sql AS $$ SELECT t COLLATE "C" ILIKE 'é' $$;
CREATE UNIQUE INDEX by_code ON people (of_code(t));
CREATE INDEX by_type ON people (of_type(t));
CREATE INDEX by_row ON people (of_row(t));
CREATE INDEX by_passed_on ON people (passed_on(t));
CREATE INDEX by_argument ON people (is_like(t COLLATE "C"));
CREATE INDEX by_written ON people (written(t));
CREATE INDEX unchanged ON people (small(c), lower(c), kind(t));
CREATE COLLATION of_people (provider = icu, locale = 'de');
CREATE INDEX by_language ON people (t COLLATE of_people);
INSERT INTO people VALUES (1, 'É', 'É');

CREATE TABLE marks (t text CONSTRAINT is_text CHECK (of_code(t) = 'text'),
                    stored text GENERATED ALWAYS AS (of_row(t)) STORED,
                    same text GENERATED ALWAYS AS (small(t)) STORED CHECK (kind(t) = small('TEXT')))
"""
RESULTS = """SELECT of_code(t), of_type(t), of_row(t), passed_on(t), is_like(t COLLATE "C"), written(t)
             FROM people"""


class PatternUpgradeTest(unittest.TestCase):
    def new_cluster(self) -> c.Cluster:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.nodes[0].environment["STENO_REGION"] = "eu"  # for the tablespaces of the store
        return cluster

    def old_cluster(self, definitions: str) -> c.Cluster:
        """Has the definitions, and is not finalized."""
        cluster = self.new_cluster()
        node = cluster.nodes[0]
        with tarfile.open(STORES / "format8.tar.xz") as archive:
            archive.extractall(node.store)
        node.start()
        cluster.wait_serving(node)
        node.sql("DROP EVENT TRIGGER no_drops")  # the store has it
        node.sql(definitions)
        return cluster

    def check_fails(self, node: c.Node, state: str, sql: str) -> None:
        with self.subTest(sql), self.assertRaisesRegex(c.SqlError, state):
            node.sql(sql)

    def check_repaired(self, node: c.Node) -> None:
        waiting = LASTING.format("Index apart, Index twins_name, ")
        c.wait_until(lambda: node.sql(PROBLEMS) == waiting, 90, "the indexes are repaired", interval_s=0.5)
        for index, condition in (("direct", f"{NAME} = 'Lee'"),
                                 ("inverted", "regexp_match(t, '^(Mr|Mrs) ?(.*)$') @> '{Lee}'")):
            query = f"SET enable_seqscan = off; {{}} SELECT id FROM guests WHERE {condition}"
            self.assertRegex(node.sql(query.replace("{}", "EXPLAIN")), f"{index}|of_lee")
            self.assertEqual("1", node.sql(query.replace("{}", "")))
        self.check_fails(node, "23505", "INSERT INTO guests VALUES (4, 'Mr Lee')")
        self.check_fails(node, "23514", "INSERT INTO guests VALUES (4, 'xMr Li')")
        self.assertEqual("2", node.sql(f"SELECT count(*) FROM parts WHERE {NAME} = 'Lee'"))
        self.assertEqual("t|b", node.sql("INSERT INTO old_syntax DEFAULT VALUES RETURNING *"))

    def check_conflicts_wait_for_the_user(self, node: c.Node) -> None:
        # Otherwise a dump would lack it.
        valid = node.sql("SELECT indisvalid FROM pg_index WHERE indexrelid = 'apart'::regclass")
        self.assertEqual("t", valid)
        for write in ("INSERT INTO twins VALUES (4, 'Mr Kim')",
                      "INSERT INTO twins VALUES (4, 'Mr s Kim') ON CONFLICT DO NOTHING",
                      "UPDATE twins SET t = 'Mr Kim' WHERE id = 2",
                      "INSERT INTO stays VALUES (3, 'Mr Lee', '[1,2)')"):
            self.check_fails(node, "55000", write)
        node.sql("UPDATE twins SET note = 'same key'; INSERT INTO stays VALUES (3, 'Mr Kim', '[1,2)')")
        self.check_fails(node, "23505", "REINDEX INDEX twins_name")
        self.check_fails(node, "23P01", "REINDEX INDEX apart")
        node.sql("DELETE FROM twins WHERE id = 2; DELETE FROM stays WHERE id = 2")
        node.sql("REINDEX INDEX twins_name")
        node.sql("REINDEX INDEX apart")
        self.check_fails(node, "23505", "INSERT INTO twins VALUES (4, 'Mr Kim')")
        self.check_fails(node, "23P01", "INSERT INTO stays VALUES (4, 'Mr Lee', '[1,2)')")
        self.assertEqual(LASTING.format(""), node.sql(PROBLEMS))

    def check_the_remedies(self, node: c.Node) -> None:
        self.assertEqual("s Lee", node.sql("SELECT stored FROM guests WHERE id = 1"))
        self.check_fails(node, "23514", "ALTER TABLE guests VALIDATE CONSTRAINT is_named")
        node.sql("DELETE FROM guests WHERE id = 3")
        node.sql("ALTER TABLE guests VALIDATE CONSTRAINT is_named")
        node.sql(f"ALTER TABLE guests ALTER stored SET EXPRESSION AS ({NAME})")
        self.assertEqual("Lee", node.sql("SELECT stored FROM guests WHERE id = 1"))
        self.assertEqual("The partition key", node.sql(PROBLEMS))
        self.assertEqual("", node.sql("CHECK DATABASE"))

    def check_dumps_as_today(self, node: c.Node) -> None:
        defaults = node.sql("""SELECT string_agg(pg_get_expr(adbin, adrelid), ', ' ORDER BY adnum)
                               FROM pg_attrdef WHERE adrelid = 'old_syntax'::regclass""")
        self.assertEqual("t|b", node.sql(f"SELECT {defaults}"))
        self.assertIn(r"\yO''Lee\y", node.sql("SELECT qual FROM pg_policies WHERE policyname = 'of_word'"))
        check = node.sql("SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'is_word'")
        node.sql(f"CREATE TABLE words (t text {check}); CREATE TABLE alike (LIKE guests INCLUDING ALL)")

    def test_finalizing_and_restoring(self) -> None:
        cluster = self.old_cluster(DEFINITIONS)
        node = cluster.nodes[0]
        place = cluster.directory / "backup"
        steno(node, "backup", f"--to={place}")
        other = self.new_cluster()
        other.start()
        steno(other.nodes[0], "restore", f"--from={place}")

        with c.Client(node) as client:
            client.run(f"PREPARE direct AS SELECT {NAME} FROM (VALUES ('Mrs Lee')) AS v (t)")
            both = "EXECUTE direct; SELECT name_in('Mrs Lee')"
            self.assertEqual("s Lee\ns Lee", client.run(both))
            self.assertEqual("", node.sql(PROBLEMS))
            index = f"CREATE INDEX own_name ON own (({NAME}))"
            client.run(f"CREATE TEMP TABLE own AS SELECT 'Mrs Lee' AS t; {index}")
            query = f"SET enable_seqscan = off; SELECT t FROM own WHERE {NAME} = 'Lee'"
            self.assertEqual("", client.run(query))
            steno(node, "cluster", "finalize")
            # Whether or not the repair has ended.
            self.check_fails(node, "55000|23505", "INSERT INTO guests VALUES (4, 'Mr Lee')")
            self.assertEqual("Lee\nLee", client.run(both))
            self.assertIn("55000", client.run(query))
            self.assertEqual("Mrs Lee", client.run(f"DROP INDEX own_name; {index}; {query}"))

        for upgraded in (node, other.nodes[0]):
            self.check_repaired(upgraded)
            self.check_conflicts_wait_for_the_user(upgraded)
            self.check_the_remedies(upgraded)
            self.check_dumps_as_today(upgraded)
        for what in ("--table=guests", "--database=defaultdb"):
            refused = subprocess.run([c.binary(), "restore", "--insecure", f"--host={node.rpc}",
                                      f"--from={place}", what, "--as=changed"],
                                     capture_output=True, text=True, check=False)
            self.assertIn("generated column stored of guests may get other values", refused.stderr)
        steno(node, "restore", f"--from={place}", "--table=notes", "--as=old_notes")
        self.check_fails(node, "23514", "INSERT INTO old_notes VALUES ('xMr Li')")

    def test_bodies_that_use_domains_and_collation_c(self) -> None:
        node = self.old_cluster(BODIES).nodes[0]
        with c.Client(node) as client:
            self.assertEqual("text|text|é|é|t|t", client.run(RESULTS))
            self.assertEqual("", node.sql(PROBLEMS))
            steno(node, "cluster", "finalize")
            self.assertEqual("code|code|É|É|f|f", client.run(RESULTS))
        listed = "Check is_text, Generated column stored"
        c.wait_until(lambda: node.sql(PROBLEMS) == listed, 90, "the indexes are repaired", interval_s=0.5)
        self.check_fails(node, "23505.*by_code", "INSERT INTO people VALUES (2, 'x', 'x')")
        query = "SELECT id FROM people WHERE written(t) = 'f'"
        self.assertIn("by_written", node.sql(f"SET enable_seqscan = off; EXPLAIN {query}"))
        self.assertEqual("1", node.sql(f"SET enable_seqscan = off; {query}"))
        self.assertEqual("", node.sql("CHECK DATABASE"))
        # Printed, an old definition still ignores the collation of the column.
        keys = node.sql("SELECT pg_get_expr(indexprs, indrelid) FROM pg_index "
                        "WHERE indexrelid = 'unchanged'::regclass")
        self.assertEqual("é|é|text|É", node.sql(f"SELECT {keys}, lower(c) FROM people"))


if __name__ == "__main__":
    unittest.main()
