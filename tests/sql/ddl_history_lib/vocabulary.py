"""The few names that all objects share, and the numbers by which objects identify themselves."""

import random

from harness.generator_lib.client import Session

SCHEMAS = ("public", "s1", "s2")
ROLE = "other"
PLAIN_NAMES = ("a", "b", "c", "d")
BUILT_IN_NAMES = ("lower", "name", "citext", "digest")
# Definitions are in a schema of their own, whose names never change, so that probes find them.
SETUP = f"""
CREATE SCHEMA s1; CREATE SCHEMA s2; CREATE SCHEMA defs;
GRANT ALL ON SCHEMA public, s1, defs TO {ROLE};
CREATE FUNCTION defs.tell(k int, v text) RETURNS bool IMMUTABLE LANGUAGE plpgsql
  AS $$BEGIN RAISE NOTICE 'told %', v; RETURN true; END$$;
CREATE FUNCTION defs.pass() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RETURN NEW; END$$"""

# Rows of kind, schema, name, and the name of a column or the type of the first argument.
INVENTORY = """
SELECT * FROM (
  SELECT kind, CASE WHEN n.nspname ~ '^pg_temp' THEN 'pg_temp' ELSE n.nspname::text END AS place, label, part
  FROM (SELECT 'relation ' || relkind::text AS kind, relnamespace AS nsp, relname::text AS label, '' AS part
          FROM pg_catalog.pg_class
        UNION ALL SELECT 'column ' || relkind::text, relnamespace, relname::text, attname::text
          FROM pg_catalog.pg_class c JOIN pg_catalog.pg_attribute ON attrelid = c.oid
          WHERE attnum > 0 AND NOT attisdropped AND relkind IN ('r', 'c') AND c.oid >= 16384
        UNION ALL SELECT 'domain', typnamespace, typname::text, '' FROM pg_catalog.pg_type WHERE typtype = 'd'
        UNION ALL SELECT 'collation', collnamespace, collname::text, '' FROM pg_catalog.pg_collation
          WHERE oid >= 16384
        UNION ALL SELECT 'constraint', connamespace, conname::text, '' FROM pg_catalog.pg_constraint
          WHERE contype = 'c'
        UNION ALL SELECT 'function', pronamespace, proname::text,
            pg_catalog.format_type(proargtypes[0], NULL)
          FROM pg_catalog.pg_proc
          WHERE oid >= 16384 AND (prosrc ~ '^SELECT [0-9]' OR pronamespace = 'defs'::regnamespace)) o
  JOIN pg_catalog.pg_namespace n ON n.oid = nsp
  WHERE n.nspname IN ('public', 's1', 's2', 'defs') OR n.oid = pg_catalog.pg_my_temp_schema()) i"""


class Vocabulary:
    def __init__(self, seed: int, roots: str):
        self.random = random.Random(seed)
        self.roots = roots
        self.names = PLAIN_NAMES + BUILT_IN_NAMES * ("C" in roots)
        self._number = 100
        self._objects: list[tuple[str, ...]] = []

    def look(self, session: Session) -> None:
        rows = (tuple(value or "" for value in row) for row in session.rows(INVENTORY))
        self._objects = sorted(row for row in rows if row[1] != "defs")

    def pick(self, *choices: str) -> str:
        return self.random.choice(choices)

    def of_roots(self, choices: dict[str, list]) -> list:
        """Returns the choices for the selected roots. Those under "" need none."""
        return [one for roots, some in choices.items() if set(roots) <= set(self.roots) for one in some]

    def number(self) -> int:
        self._number += 1
        return self._number

    def name(self) -> str:
        return self.pick(*self.names)

    def distinct_names(self, count: int) -> list[str]:
        return self.random.sample(self.names, count)

    def new(self) -> str:
        places = ("", *(f"{schema}." for schema in SCHEMAS), *("pg_temp.",) * ("C" in self.roots))
        return self.pick(*places) + self.name()

    def used(self, kind: str) -> tuple[str, str]:
        """Returns a name and a part from INVENTORY. Without such an object it makes them up."""
        found = [row for row in self._objects if row[0] == kind]
        if not found:
            return self.name(), self.name()
        _, schema, name, part = self.random.choice(found)
        bare = self.random.random() < (0.6 if schema == "public" or "C" in self.roots else 0)
        return name if bare else f"{schema}.{name}", part

    def type(self) -> str:
        own = [self.used("domain")[0], self.used("relation c")[0], self.used("relation r")[0]]
        return self.pick(*self.of_roots({"": ["int", "int", "bigint", "numeric", "text"], "D": own}))
