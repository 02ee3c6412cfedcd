"""Productions that store an expression, and use it after the names or settings around it have changed."""

import dataclasses
from collections.abc import Iterator

from . import sessions
from .context import Context
from .expressions import IMMUTABLE, Expressions, Scope
from .nodes import Node
from .steps import Step, Target, control, read, steno_only, write

_OBJECTS = ["CREATE TYPE duo AS (lo int, hi int)",
            "CREATE FUNCTION same(duo, duo) RETURNS bool IMMUTABLE RETURN ($1).lo % 2 = ($2).lo % 2",
            "CREATE TABLE duos (v duo DEFAULT '(3,4)', w duo DEFAULT '(1,2)'::duo)",
            "INSERT INTO duos VALUES ('(1,9)', '(3,0)'), ('(2,1)', '(2,1)'), ('(7,)', '(0,7)')"]
_CONDITIONS = ["v = w", "v IS NOT DISTINCT FROM w", "nullif(v, w) IS NULL", "v IN (w, NULL)",
               "CASE v WHEN w THEN true ELSE false END", "(v).lo < (w).hi", "v IN (w, '(4,4)'::duo)"]
_COPY = "INSERT INTO duos SELECT * FROM duos"
_FUNCTION = "CREATE FUNCTION holds(v duo, w duo DEFAULT '(1,1)') RETURNS bool "
_CALL = "SELECT *, holds(x, y), holds(x) FROM duos AS d(x, y)"
_POLICY = "GRANT ALL ON duos TO alice; ALTER TABLE duos ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON duos "
# A definition around a condition, and a statement that evaluates it.
_PLACES = [
    ("CREATE VIEW shown AS SELECT *, {} AS c FROM duos", "SELECT * FROM shown"),
    (_FUNCTION + "RETURN {}", _CALL), (_FUNCTION + "BEGIN ATOMIC SELECT {}; END", _CALL),
    (_POLICY + "USING ({})", "SET LOCAL ROLE alice; SELECT * FROM duos"),
    (_POLICY + "USING (({}) IN (SELECT true))", "SET LOCAL ROLE alice; SELECT * FROM duos"),
    ("ALTER TABLE duos ADD CHECK ({}) NOT VALID", "INSERT INTO duos DEFAULT VALUES RETURNING *"),
    ("ALTER TABLE duos ADD c bool GENERATED ALWAYS AS ({}) STORED",
     "INSERT INTO duos SELECT y, x FROM duos AS d(x, y) RETURNING *"),
    ("CREATE UNIQUE INDEX ON duos (((v).lo)) WHERE {}", f"{_COPY} ON CONFLICT DO NOTHING RETURNING *"),
]


def _swap(head: str, one: str, two: str) -> Iterator[Step]:
    for old, new in ((one, "spare"), (two, one), ("spare", two)):
        yield write(f"{head} {old} TO {new}")


def stored_expression(c: Context) -> Iterator[Step]:
    """A stored condition keeps its fields and operators after names are swapped."""
    fields = [Node("int", f"({row}).{field}", column=True) for row in "vw" for field in ("lo", "hi")]
    condition = c.pick(_CONDITIONS) if c.chance(0.6) else Expressions(c).condition(
        Scope(fields, volatility=IMMUTABLE, calls=False), 1)
    definition, use = c.pick(_PLACES)
    before, after = definition.split("{}")
    yield control("BEGIN")
    yield from map(write, _OBJECTS)
    if c.chance(0.5):
        yield write("CREATE OPERATOR = (LEFTARG = duo, RIGHTARG = duo, FUNCTION = same)")
    yield read("SELECT *, ", condition, " FROM duos")
    yield write(before, condition, after)
    if c.chance(0.7):
        yield from _swap("ALTER TYPE duo RENAME ATTRIBUTE", "lo", "hi")
    if c.chance(0.4):
        yield from _swap("ALTER TABLE duos RENAME COLUMN", "v", "w")
    yield write(use)
    yield control("ROLLBACK")


def any_index(c: Context) -> Iterator[Step]:
    """Offers an index on any expression. If Steno accepts it, no entry may outlive its row."""
    table, scope = c.pick(c.schema.short_tables), Scope(calls=False)
    scope.add(table, "")
    scope.columns.append(Node("timestamptz", "JSON_VALUE(doc, '$' RETURNING timestamptz)", column=True))
    yield steno_only(f"CREATE TABLE offered AS SELECT *, jsonb '\"2024-01-02 03:04:05\"' AS doc "
                     f"FROM {table.name}")
    offers = [write("CREATE INDEX ON offered ((", Expressions(c).over_columns(scope, 2), "))",
                    c.maybe(0.3, " WHERE ", Expressions(c).make("bool", scope, 1))) for _ in range(3)]
    offers += [write(sessions.local_formats(c).statement, "; ", change) for change in (
        "INSERT INTO offered SELECT * FROM offered", "UPDATE offered SET a = a / 2")]
    yield from (dataclasses.replace(offer, target=Target.OFFER) for offer in offers)
    yield steno_only(sessions.local_formats(c).statement, "; DELETE FROM offered")
    yield steno_only("CHECK TABLE offered")
    yield steno_only("DROP TABLE offered")
