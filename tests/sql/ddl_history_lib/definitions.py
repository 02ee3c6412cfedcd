"""Expressions and queries over the objects, and the places that store them."""

from .steps import Step
from .vocabulary import Vocabulary

_INSERT = "INSERT INTO defs.{d} VALUES (1) RETURNING *"
_HOST = "CREATE TABLE defs.{d} (k int); "
# Statements with the expression {e}, and their probes. Only the first kind may have subqueries.
_PLACES_OF_QUERIES = [
    ("CREATE VIEW defs.{d} AS SELECT {e} AS v", "TABLE defs.{d}"),
    ("CREATE MATERIALIZED VIEW defs.{d} AS SELECT {e} AS v",
     "REFRESH MATERIALIZED VIEW defs.{d}; TABLE defs.{d}"),
    ("CREATE FUNCTION defs.{d}() RETURNS text RETURN {e}", "SELECT defs.{d}()"),
    ("CREATE FUNCTION defs.{d}({p} int) RETURNS text BEGIN ATOMIC SELECT {e}; END", "SELECT defs.{d}(1)"),
    (_HOST + "CREATE FUNCTION defs.{d}() RETURNS text BEGIN ATOMIC "
     "INSERT INTO defs.{d} VALUES (1) RETURNING {e}; END", "SELECT defs.{d}()"),
    (_HOST + "GRANT ALL ON defs.{d} TO other; ALTER TABLE defs.{d} ENABLE ROW LEVEL SECURITY; "
     "CREATE POLICY {d} ON defs.{d} USING (defs.tell(k, {e}))", "SET LOCAL ROLE other; " + _INSERT),
]
_PLACES = [
    ("CREATE TABLE defs.{d} (k int, v text DEFAULT {e})", _INSERT),
    ("CREATE TABLE defs.{d} (k int, v text GENERATED ALWAYS AS ({e}) STORED)", _INSERT),
    ("CREATE TABLE defs.{d} (k int CONSTRAINT {d} CHECK (defs.tell(k, {e})))", _INSERT),
    (_HOST + "CREATE INDEX {d}i ON defs.{d} (defs.tell(k, {e}))", _INSERT),
    (_HOST + "CREATE INDEX {d}i ON defs.{d} (k) WHERE defs.tell(k, {e})", _INSERT),
    (_HOST + "ALTER TABLE defs.{d} ADD CONSTRAINT {d}x EXCLUDE (k WITH =) WHERE (defs.tell(k, {e}))",
     _INSERT),
    (_HOST + "CREATE TRIGGER {d} BEFORE INSERT ON defs.{d} FOR EACH ROW WHEN (defs.tell(NEW.k, {e})) "
     "EXECUTE FUNCTION defs.pass()", _INSERT),
    ("CREATE FUNCTION defs.{d}({p} text DEFAULT {e}) RETURNS text RETURN $1", "SELECT defs.{d}()"),
    ("CREATE DOMAIN defs.{d} AS int CONSTRAINT {d} CHECK (defs.tell(VALUE, {e}))", "SELECT 1::defs.{d}"),
    ("CREATE DOMAIN defs.{d}d AS text DEFAULT {e}; CREATE TABLE defs.{d} (k int, v defs.{d}d)", _INSERT),
]


def _value(v: Vocabulary) -> str:
    row, field = v.used("column c")
    return v.pick(*v.of_roots({
        "": ["1", "1::bigint", "1.5", "'x'::text", f"(ROW(11, 12)::{row}).{field}"],
        "A": [f"ROW(11, 12)::{row}", f"'(11,12)'::{row}", "'2020-02-03'::date - '2020-01-01'"],
        "C": ["'X'", "'X'::citext"],
        "D": [f"{v.pick('1', '2')}::{v.used('domain')[0]}", f"NULL::{v.type()}"]}))


def expression(v: Vocabulary, operand: str = "") -> str:
    one, other = operand or _value(v), _value(v)
    call, collation = v.used("function")[0], v.used("collation")[0]
    return v.pick(*v.of_roots({
        "": [one, f"{call}({one})", f"{call}({one})", f"{call}({v.name()} => {one})"],
        "A": [f"{one} + {other}", f"{one} ### {other}", f"CASE {one} WHEN {other} THEN 1 ELSE 0 END",
              f"nullif({one}, {other})", f"{one} IN ({other}, {_value(v)})",
              f"{one} IS DISTINCT FROM {other}"],
        "C": [f"{v.name()}({one})"],
        "D": [f"{call}(coalesce({one}, {one}))", f"{call}((ARRAY[{one}])[1])", f"({one})::{v.type()}",
              f"'a10' COLLATE {collation} < 'A9'", f"'a10'::{v.used('domain')[0]} < 'A9'"]}))


def query(v: Vocabulary) -> str:
    (table, column), (second, shared) = v.used("column r"), v.used("column r")
    x, y, z = v.distinct_names(3)
    return v.pick(*v.of_roots({
        "": [f"SELECT {expression(v, column)} FROM {table}",
             f"SELECT {expression(v, f'{x}.{column}')} FROM {table} AS {x}"],
        "A": [f"SELECT {column} FROM {table} AS {x}, {second} AS {y}",
              f"SELECT {expression(v, y)} FROM {table} AS {x} ({y}, {z})",
              f"SELECT count(*) FROM {table} AS {x} JOIN {second} AS {y} USING ({shared})",
              f"SELECT count(*) FROM {table} AS {x} NATURAL JOIN {second} AS {y}",
              f"SELECT (SELECT {column} FROM {second} AS {y}) FROM {table} AS {x}",
              f"WITH {x} AS (SELECT * FROM {table}) SELECT {column} FROM {x}",
              f"SELECT to_jsonb({x}) FROM {table} AS {x}"],
        "D": [f"SELECT {expression(v, x)} FROM {table} AS {x}",
              f"SELECT pg_typeof({column}) FROM (TABLE {table} UNION ALL TABLE {table}) AS {x} LIMIT 1"]}))


def define(v: Vocabulary) -> Step:
    has_query = v.random.random() < 0.5
    statement, probe = v.random.choice(_PLACES_OF_QUERIES + _PLACES * (not has_query))
    parts = {"d": f"d{v.number()}", "p": v.name(), "e": f"({query(v) if has_query else expression(v)})::text"}
    return Step(statement.format(**parts), probe=probe.format(**parts))
