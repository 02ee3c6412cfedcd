"""Productions of the statements of PostgreSQL 16 to 18, and of volatile calls in unusual places."""

import re
from collections.abc import Iterator

from . import statements
from .changes import Changes
from .context import Context
from .expressions import IMMUTABLE, Expressions, Scope
from .nodes import Node, clause, listed
from .steps import Step, control, read, write

# Each gives rows with the column v, for which it evaluates {call} a defined number of times.
_VOLATILE_PLACES = [
    "SELECT {call} AS v FROM {table}", "SELECT unnest(ARRAY[{call}, {call}]) AS v FROM {table}",
    "SELECT max({call}) AS v FROM {table} GROUP BY a", "SELECT {call} AS v FROM {table} GROUP BY 1",
    "SELECT min({call}) OVER (PARTITION BY a) AS v FROM {table}",
    "SELECT CASE WHEN a > 0 THEN {call} END AS v FROM {table}", "SELECT (SELECT {call}) AS v FROM {table}",
    "SELECT v FROM {table} AS x, LATERAL (SELECT {call} AS v, x.a)",
    "WITH w AS (SELECT {call} AS v FROM {table}) SELECT v FROM w UNION ALL SELECT v FROM w",
    "SELECT y.a AS v FROM {table} AS x {join} {table} AS y ON x.a = y.a AND {call} <> concat(x.a, '/', y.a)",
    "SELECT JSON_VALUE(to_jsonb(a IS NULL), '$.b' DEFAULT concat({call}) ON EMPTY) AS v FROM {table}",
    "SELECT v FROM JSON_TABLE('[1, 2, 3]', '$[*]' COLUMNS (v text DEFAULT concat({call}) ON EMPTY))",
]
_VOLATILE_CALLS = ["gen_random_uuid()::text", "uuidv7()::text", "nextval('counter')::text",
                   "lo_from_bytea(0, 'a')::text"]


def volatile_place(c: Context) -> Iterator[Step]:
    rows = c.pick(_VOLATILE_PLACES).format(call=c.pick(_VOLATILE_CALLS), join=c.pick(["JOIN", "LEFT JOIN"]),
                                           table=c.pick(c.schema.short_tables).name)
    yield control("BEGIN")
    yield write(f"SELECT count(*), count(v), count(DISTINCT v) FROM ({rows})")
    yield control("ROLLBACK")


def row_versions(c: Context) -> Iterator[Step]:
    """Returns the rows from before and after a change."""
    table, changes, scope = c.pick(c.schema.short_tables), Changes(c), Scope(calls=False)
    renamed = c.chance(0.3)
    rows = ["o", "n"] if renamed else ["old", "new"]
    for row in rows:
        scope.add(table, row)
    whole = [c.pick([f"{row}.*", f"to_jsonb({row})", f"{row} IS NULL"]) for row in rows]
    merges = c.chance(0.4)
    yield from statements.send_change(c, clause(
        changes.merge_by_source(table) if merges else changes.make(table, returning=False), " RETURNING ",
        "WITH (OLD AS o, NEW AS n) " * renamed,
        listed([*whole, Expressions(c).over_columns(scope), *["merge_action()"] * merges])))


def json_table(c: Context) -> Iterator[Step]:
    table, scope = c.pick(c.schema.short_tables), Scope()
    scope.add(table, "x")
    columns = ["n FOR ORDINALITY", "a numeric", "b jsonb", "c text PATH '$' DEFAULT 'none' ON ERROR",
               "d bool EXISTS PATH '$.a'", "NESTED '$.b[*]' COLUMNS (e int PATH '$')"]
    join, document = c.pick(["JOIN", "LEFT JOIN"]), Expressions(c).make("jsonb", scope)
    # Outside a subquery, PostgreSQL assigns no collations here, and then misorders rows with strings.
    if re.search(r"\) [<>]=? \(", str(document)):
        document = clause("(SELECT ", document, ")")
    yield from statements.send_query(c, clause(
        f"SELECT x.a, j.* FROM {table.name} AS x {join} JSON_TABLE(", document, ", '$[*]' COLUMNS (",
        listed(c.some(columns, 1, 4)), ")) AS j ON true"))


def virtual_column(c: Context) -> Iterator[Step]:
    scope = Scope([Node("int", name, column=True) for name in "ab"], volatility=IMMUTABLE, calls=False)
    first, second = (Expressions(c).over_columns(scope, 1, "int") for _ in range(2))
    yield control("BEGIN")
    yield write("CREATE TABLE derived (a int, b int, v bigint GENERATED ALWAYS AS (", first,
                f") {c.pick(['VIRTUAL', 'VIRTUAL', 'STORED'])})")
    yield write("INSERT INTO derived SELECT n, nullif(n % 3, 0) FROM generate_series(-2, 4) AS n RETURNING *")
    yield write("ALTER TABLE derived ALTER v SET EXPRESSION AS (", second, ")")
    yield write("UPDATE derived SET b = v % 5 WHERE a > 0 RETURNING old.v, new.v")
    yield read("SELECT * FROM derived AS x LEFT JOIN derived AS y ON x.a = y.v")
    yield control("ROLLBACK")
