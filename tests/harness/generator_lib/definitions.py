"""Productions of user-defined operators, casts and text search configurations.

Each redefines its object under the plans and views that use it. Their functions are in a schema of
their own, which keeps them out of other productions.
"""

from collections.abc import Iterator

from . import statements
from .context import Context
from .expressions import Scope
from .nodes import Node, clause
from .queries import Queries
from .steps import Step, ddl, read

# Not German, whose stemmer differs between PostgreSQL 15 and 18.
_DICTIONARIES = ["simple", "english_stem", "swedish_stem"]
_TOKEN_TYPES = ["asciiword", "word", "numword", "uint", "asciihword"]


def _function(c: Context, signature: str, result: str, value: str) -> Iterator[Step]:
    yield ddl("CREATE SCHEMA IF NOT EXISTS support")
    yield ddl(f"DROP FUNCTION IF EXISTS support.{signature} CASCADE")
    yield ddl(f"CREATE FUNCTION support.{signature} RETURNS {result} IMMUTABLE ", c.maybe(0.4, "STRICT "),
              c.pick([f"RETURN {value}", f"LANGUAGE plpgsql AS $$ BEGIN RETURN {value}; END $$"]))


def _use(c: Context, family: str, before: str, after: str) -> Iterator[Step]:
    """Reads a random expression between the two texts, directly and through a view."""
    table, scope, queries = c.pick(c.schema.short_tables), Scope(), Queries(c)
    scope.add(table, "")
    query: Node = clause(f"SELECT {before}(", queries.expressions.make(family, scope, 1),
                         f"){after} AS c FROM {table.name}", queries.where(scope, 1))
    yield from statements.send_query(c, query)
    yield ddl("CREATE VIEW support.stored AS ", query)
    yield read("SELECT * FROM support.stored")
    yield ddl("DROP VIEW IF EXISTS support.stored")


def user_operator(c: Context) -> Iterator[Step]:
    yield from _function(c, "alike(bigint, bigint)", "boolean",
                         c.pick(["$1 % 3 = $2 % 3", "coalesce($1, 0) < $2", "$1 IS DISTINCT FROM $2"]))
    yield ddl("CREATE OPERATOR =~= (LEFTARG = bigint, RIGHTARG = bigint, FUNCTION = support.alike)")
    for right in c.some(["2", "'1'", "NULL", "ANY (ARRAY[1, NULL])", "ALL ('{2,5}')"], 1, 2):
        yield from _use(c, "int", "", f" {c.pick(['=~=', 'OPERATOR(public.=~=)'])} {right}")


def user_cast(c: Context) -> Iterator[Step]:
    yield from _function(c, "paired(bigint)", "pair", f"ROW($1 % {c.pick([2, 7])}, 'cast')::pair")
    yield ddl("CREATE CAST (bigint AS pair) WITH FUNCTION support.paired(bigint)")
    yield from _use(c, "int", "(", f"::bigint::pair){c.pick(['.x', '.y', '::text'])}")


def search_configuration(c: Context) -> Iterator[Step]:
    yield ddl("CREATE SCHEMA IF NOT EXISTS support")
    yield ddl("DROP TEXT SEARCH CONFIGURATION IF EXISTS own")
    yield ddl(f"CREATE TEXT SEARCH CONFIGURATION own ({c.pick(['COPY = english', 'PARSER = default'])})")
    for _ in range(2):
        kinds = ", ".join(c.some(_TOKEN_TYPES, 1, 3))
        yield ddl("ALTER TEXT SEARCH CONFIGURATION own ", c.pick([
            f"ALTER MAPPING FOR {kinds} WITH {', '.join(c.some(_DICTIONARIES, 1, 2))}",
            f"DROP MAPPING IF EXISTS FOR {kinds}", "ALTER MAPPING REPLACE english_stem WITH simple"]))
        yield from _use(c, "text", f"{c.pick(['to_tsvector', 'phraseto_tsquery'])}('own', ",
                        " || ' the 2 running dogs')::text")
