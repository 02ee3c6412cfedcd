#!/usr/bin/env python3
"""Combines each place that stores SQL, each kind of object that it can name, and each change of that object.

Steno must give PostgreSQL's SQLSTATE for the change and its answer for a later use, or refuse the
definition, its use or the change with 0A000. No message may contain a marker. The uses must also work
in a copy by TEMPLATE and in a restored dump, after a rename.

Usage: tests/sql/dependency_matrix.py [--full] [KIND...]
Without --full it takes a third of the pairs, and copies only two kinds.
"""

import argparse
import dataclasses
import sys
from collections.abc import Iterator

sys.dont_write_bytecode = True

import schema_dump  # noqa: E402
from harness import logic_servers, wire  # noqa: E402

OK = "ok"
REFUSED = "0A000"
Answer = tuple[str, list[list[str]]]  # a status and rows


@dataclasses.dataclass(frozen=True)
class Kind:
    setup: str
    expression: str  # of type text
    target: str  # as DROP and ALTER name it
    changes: tuple[str, ...] = ()  # beside DROP, RENAME and SET SCHEMA

    def all_changes(self) -> list[str]:
        stays = self.target.startswith(("SCHEMA", "INDEX", "CAST"))
        moves = [] if stays else [f"ALTER {self.target} SET SCHEMA other"]
        return [f"DROP {self.target}", f"DROP {self.target} CASCADE", *self.renames(), *moves, *self.changes]

    def renames(self) -> list[str]:
        has_no_name = self.target.startswith(("OPERATOR", "CAST"))
        return [] if has_no_name else [f"ALTER {self.target} RENAME TO renamed"]


def _swap(alter: str) -> str:
    return f"{alter} x TO z; {alter} y TO x"


_MOOD = "CREATE TYPE mood AS ENUM ('a', 'b')"
_PAIR = "CREATE TYPE pair AS (x int, y int)"
_TABLE = "CREATE TABLE src (x int, y int)"
_SWAP_FIELDS = _swap("ALTER TYPE pair RENAME ATTRIBUTE")
_SWAP_COLUMNS = _swap("ALTER TABLE src RENAME")
_FUNCTION = "CREATE FUNCTION g(int) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT ''g'''"
_ONE_TWO = "IMMUTABLE LANGUAGE sql AS 'SELECT 1, 2'"
_CAST = (f"{_MOOD}; CREATE FUNCTION g(mood) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 7'; "
         "CREATE CAST (mood AS int) WITH FUNCTION g(mood)")
_DICTIONARY = "CREATE TEXT SEARCH DICTIONARY dict (template = simple)"
KINDS = {
    "enum": Kind(_MOOD, "('a'::mood < 'b')::text", "TYPE mood", ("ALTER TYPE mood RENAME VALUE 'a' TO 'z'",)),
    "enum_text": Kind(_MOOD, "'a'::mood::text", "TYPE mood", ("ALTER TYPE mood RENAME VALUE 'a' TO 'z'",)),
    "enum_array": Kind(_MOOD, "cardinality('{a,b}'::mood[])::text", "TYPE mood"),
    "composite": Kind(_PAIR, "(ROW(1, 2)::pair).x::text", "TYPE pair",
                      (_SWAP_FIELDS, "ALTER TYPE pair DROP ATTRIBUTE y",
                       "ALTER TYPE pair ADD ATTRIBUTE z int")),
    "composite_literal": Kind(_PAIR, "('(1,2)'::pair < ROW(1, 3)::pair)::text", "TYPE pair", (_SWAP_FIELDS,)),
    "field_label": Kind(f"{_MOOD}; CREATE TYPE felt AS (m mood)", "((ROW('a')::felt).m < 'b')::text",
                        "TYPE felt", ("ALTER TYPE mood RENAME VALUE 'a' TO 'z'",)),
    "result_field": Kind(f"{_PAIR}; CREATE FUNCTION g() RETURNS pair {_ONE_TWO}",
                         "(g()).x::text", "FUNCTION g()", (_SWAP_FIELDS,)),
    "row_type": Kind(_TABLE, "(ROW(1, 2)::src).x::text", "TABLE src", (_SWAP_COLUMNS,)),
    "result_column": Kind(f"{_TABLE}; CREATE FUNCTION g() RETURNS src {_ONE_TWO}",
                          "(g()).x::text", "FUNCTION g()", (_SWAP_COLUMNS,)),
    "domain": Kind("CREATE DOMAIN dom AS int CHECK (VALUE > 0)", "(1::dom + 1)::text", "DOMAIN dom"),
    "range": Kind("CREATE TYPE span AS RANGE (subtype = int)", "lower('[1,3)'::span)::text", "TYPE span"),
    "sequence": Kind("CREATE SEQUENCE seq", "(nextval('seq') > 0)::text", "SEQUENCE seq"),
    "function": Kind(_FUNCTION, "g(1)", "FUNCTION g(int)"),
    "operator": Kind(f"{_FUNCTION}; CREATE OPERATOR ### (function = g, rightarg = int)", "(### 1)",
                     "OPERATOR ### (NONE, int)"),
    "cast": Kind(_CAST, "'a'::mood::int::text", "CAST (mood AS int)"),
    "cast_function": Kind(_CAST, "'a'::mood::int::text", "FUNCTION g(mood)"),
    "cast_inout": Kind("CREATE CAST (int AS jsonb) WITH INOUT", "1::jsonb::text", "CAST (int AS jsonb)"),
    "configuration": Kind("CREATE TEXT SEARCH CONFIGURATION conf (copy = english)",
                          "to_tsvector('conf', 'cats')::text", "TEXT SEARCH CONFIGURATION conf"),
    "dictionary": Kind(_DICTIONARY, "(ts_lexize('dict', 'Cats'))[1]", "TEXT SEARCH DICTIONARY dict"),
    "mapped_dictionary": Kind(f"{_DICTIONARY}; CREATE TEXT SEARCH CONFIGURATION conf (copy = english); "
                              "ALTER TEXT SEARCH CONFIGURATION conf ALTER MAPPING FOR asciiword WITH dict",
                              "to_tsvector('conf', 'cats')::text", "TEXT SEARCH DICTIONARY dict"),
    "collation": Kind("CREATE COLLATION coll (locale = 'C')", "('a' < 'b' COLLATE coll)::text",
                      "COLLATION coll"),
    "regclass": Kind(_TABLE, "'src'::regclass::text", "TABLE src"),
    "regclass_array": Kind(_TABLE, "('{src}'::regclass[])[1]::text", "SCHEMA other",
                           ("ALTER TABLE src RENAME TO renamed",)),
    "regclass_uncast": Kind(f"{_TABLE}; CREATE FUNCTION g(regclass) RETURNS text RETURN $1::text",
                            "g('src')", "TABLE src"),
    "regclass_index": Kind(f"{_TABLE}; CREATE INDEX idx ON src (x)", "'idx'::regclass::text", "INDEX idx"),
    "regtype": Kind(_MOOD, "'mood'::regtype::text", "TYPE mood"),
    "regprocedure": Kind(_FUNCTION, "'g(int)'::regprocedure::text", "FUNCTION g(int)"),
    "regnamespace": Kind("CREATE SCHEMA named", "'named'::regnamespace::text", "SCHEMA named"),
}

# A definition and its use. {e} is the expression, and {p} the name of the place.
_INSERT = "INSERT INTO {p} (a) VALUES (1) RETURNING *"
_POLICY = ("CREATE TABLE {p} AS SELECT 1 AS a; GRANT SELECT ON {p} TO PUBLIC; "
           "ALTER TABLE {p} ENABLE ROW LEVEL SECURITY; CREATE POLICY {p} ON {p} USING ")
_AS_READER = "SET LOCAL ROLE reader; SELECT count(*) FROM {p}"
PLACES = {
    "in_default": ("CREATE TABLE {p} (a int, b text DEFAULT {e})", _INSERT),
    "in_check": ("CREATE TABLE {p} (a int CHECK (a::text || {e} <> '12'))", _INSERT),
    "in_generated": ("CREATE TABLE {p} (a int, b text GENERATED ALWAYS AS (a::text || {e}) STORED)", _INSERT),
    "in_index": ("CREATE TABLE {p} (a int); CREATE INDEX ON {p} ((a::text || {e}))", _INSERT),
    "in_predicate": ("CREATE TABLE {p} (a int); CREATE INDEX ON {p} (a) WHERE a::text <> {e}", _INSERT),
    "in_partition_key": ("CREATE TABLE {p} (a int) PARTITION BY LIST ((a::text || {e})); "
                         "CREATE TABLE {p}_all PARTITION OF {p} DEFAULT", _INSERT),
    "in_view": ("CREATE VIEW {p} AS SELECT {e} AS b", "TABLE {p}"),
    "in_materialized": ("CREATE MATERIALIZED VIEW {p} AS SELECT {e} AS b",
                        "REFRESH MATERIALIZED VIEW {p}; TABLE {p}"),
    "in_view_default": ("CREATE TABLE {p}_base (a int, b text); CREATE VIEW {p} AS SELECT * FROM {p}_base; "
                        "ALTER VIEW {p} ALTER b SET DEFAULT {e}", _INSERT),
    "in_policy": (_POLICY + "(a::text || {e} <> '12')", _AS_READER),
    "in_policy_query": (_POLICY + "(a::text || {e} NOT IN (SELECT '12'))", _AS_READER),
    "in_trigger": ("CREATE TABLE {p} (a int); CREATE TRIGGER {p} BEFORE INSERT ON {p} FOR EACH ROW "
                   "WHEN (new.a::text || {e} <> '12') EXECUTE FUNCTION bump()", _INSERT),
    "in_domain_default": ("CREATE DOMAIN {p}_type AS text DEFAULT {e}; CREATE TABLE {p} (a int, b {p}_type)",
                          _INSERT),
    "in_domain_check": ("CREATE DOMAIN {p} AS text CHECK (VALUE || {e} <> '12')", "SELECT '1'::{p}"),
    "in_parameter": ("CREATE FUNCTION {p}(b text DEFAULT {e}) RETURNS text LANGUAGE sql AS 'SELECT b'",
                     "SELECT {p}()"),
    "in_return": ("CREATE FUNCTION {p}() RETURNS text RETURN {e}", "SELECT {p}()"),
    "in_atomic": ("CREATE FUNCTION {p}() RETURNS text BEGIN ATOMIC SELECT {e}; END", "SELECT {p}()"),
}
COMMON = """CREATE SCHEMA other; GRANT USAGE ON SCHEMA other TO PUBLIC;
    ALTER DEFAULT PRIVILEGES GRANT ALL ON SEQUENCES TO PUBLIC;
    CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN new.a = new.a + 1; RETURN new; END'"""
COPIED_BY_DEFAULT = ("sequence", "regprocedure")
# pg_dump does not order a definition after the index or the elements of an array that it names.
NOT_DUMPED = ("regclass_index", "regclass_array")


class Database:
    def __init__(self, port: int, name: str = "defaultdb"):
        self.connection = wire.Connection(port, "root", name)

    def run(self, sql: str) -> Answer:
        result = self.connection.simple(sql)
        for message in (result.error or {}, *result.notices):
            if any(schema_dump.MARKER.search(text) for text in message.values()):
                return f"a marker in {message}", []
        return (result.error["C"], []) if result.error else (OK, result.rows)

    def require(self, sql: str) -> None:
        if error := self.connection.simple(sql).error:
            raise RuntimeError(f"{sql}: {error}")

    def attempt(self, *statements: str) -> list[Answer]:
        """Runs them up to the first error, and undoes them. Needs an open transaction."""
        self.require("SAVEPOINT attempt")
        answers = []
        for sql in statements:
            answers.append(self.run(sql))
            if answers[-1][0] != OK:
                break
        self.require("ROLLBACK TO attempt; RELEASE attempt")
        return answers


def statements_of(kind: Kind, place: str) -> tuple[str, str]:
    definition, use = PLACES[place]
    return definition.format(e=f"({kind.expression})", p=place), use.format(p=place)


class Matrix:
    def __init__(self, steno_port: int, postgres_port: int):
        self.ports = (steno_port, postgres_port)
        self.steno, self.postgres = self.both = [Database(port) for port in self.ports]
        self.compared = 0
        for database in self.both:
            database.require("CREATE ROLE reader")

    def changes(self, name: str, places: list[str]) -> Iterator[str]:
        """Yields the differences."""
        kind = KINDS[name]
        for database in self.both:
            database.require(f"BEGIN; {COMMON}; {kind.setup}; SAVEPOINT place")
        for place in places:
            definition, use = statements_of(kind, place)
            got, wanted = (database.run(definition)[0] for database in self.both)
            if wanted == OK and got not in (OK, REFUSED):
                yield f"{name} {place}: {definition}: {got}"
            uses = [use] if got == OK and self.steno.attempt(use)[0][0] != REFUSED else []
            for change in kind.all_changes() if got == wanted == OK else ():
                steno, postgres = (database.attempt(change, *uses) for database in self.both)
                self.compared += 1
                if steno != postgres and steno[0][0] != REFUSED:
                    yield f"{name} {place}: {change}: Steno {steno}, PostgreSQL {postgres}"
            for database in self.both:
                database.require("ROLLBACK TO place")
        for database in self.both:
            database.require("ROLLBACK")

    def copies(self, name: str) -> Iterator[str]:
        """Yields the differences in a copy by TEMPLATE, and in a restored dump."""
        kind = KINDS[name]
        for database in self.both:
            database.require("CREATE DATABASE original")
        originals = [Database(port, "original") for port in self.ports]
        for database in originals:
            database.require(f"{COMMON}; {kind.setup}")
        uses = []
        for definition, use in (statements_of(kind, place) for place in PLACES):
            if all(database.run(definition)[0] == OK for database in reversed(originals)):
                uses.append(use)
        originals[0].require("BEGIN")
        uses = [use for use in uses if originals[0].attempt(use)[0][0] != REFUSED]
        originals[0].require("ROLLBACK")
        for database in originals:
            for rename in kind.renames():
                database.require(rename)
        originals[0].connection.close()
        wanted = self._answers(originals[1], uses, kind)
        self.steno.require("CREATE DATABASE copied TEMPLATE original")
        self.steno.require("CREATE DATABASE restored")
        copies = ["copied"]
        if name not in NOT_DUMPED:
            try:
                schema_dump.check_round_trip(self.ports[0], "original", "restored")
                copies.append("restored")
            except schema_dump.DumpError as error:
                yield f"{name}: {error}"
        for database in self.both:
            database.require("DROP DATABASE original WITH (FORCE)")
        for copy in copies:
            for sql, answer in self._answers(Database(self.ports[0], copy), uses, kind).items():
                # The dump has no rows for a policy to admit.
                same = answer[0][0] == wanted[sql][0][0] if copy == "restored" and "reader" in sql \
                    else answer == wanted[sql]
                if not same:
                    yield f"{name} {copy}: {sql}: Steno {answer}, PostgreSQL {wanted[sql]}"
        for copy in ("copied", "restored"):
            self.steno.require(f"DROP DATABASE {copy} WITH (FORCE)")

    @staticmethod
    def _answers(database: Database, uses: list[str], kind: Kind) -> dict[str, list[Answer]]:
        """Closes the connection."""
        words = kind.target.rsplit(" ", 1)
        renamed = f"{words[0]} renamed" if kind.renames() else kind.target
        database.require("BEGIN")
        answers = {sql: database.attempt(sql) for sql in (*uses, f"DROP {renamed}")}
        database.connection.close()
        return answers


def differences(full: bool, names: list[str]) -> list[str]:
    found: list[str] = []
    with logic_servers.StenoServer() as steno, logic_servers.PostgresServer() as postgres:
        matrix = Matrix(steno.port, postgres.port)
        for number, name in enumerate(names):
            found += matrix.changes(name, list(PLACES) if full else list(PLACES)[number % 3::3])
            if full or name in COPIED_BY_DEFAULT:
                found += matrix.copies(name)
        if matrix.compared < len(names):
            found.append(f"only {matrix.compared} changes were compared")
    return found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--full", action="store_true")
    parser.add_argument("kinds", nargs="*", metavar="KIND", help=", ".join(KINDS))
    options = parser.parse_args()
    found = differences(options.full, options.kinds or list(KINDS))
    print(*found, f"{len(found)} differences", sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
