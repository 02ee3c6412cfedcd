"""The types of expressions and columns, and the small pools from which data and conditions both draw."""

import dataclasses
import re
from collections.abc import Sequence

from .nodes import Literal, Node, clause, rewrite


@dataclasses.dataclass(frozen=True)
class DataType:
    """A family of SQL types whose values can stand for each other in an expression."""

    sql: str  # the type of its constants
    values: Sequence[str]
    equal: Sequence[Sequence[str]] = ()  # classes of values that are equal but not identical
    canonical: str = ""  # maps {} to the same value for all members of a class
    has_min: bool = True  # min() and max() accept it

    @property
    def pool(self) -> list[str]:
        return [*self.values, *(value for values in self.equal for value in values)]


_INTEGERS = ["-9", "-3", "-2", "-1", "0", "1", "2", "3", "4", "7", "9"]
_STAMPS = ["2024-01-01 00:00:00", "2024-02-01 00:00:00", "2024-03-01 00:00:00", "2024-01-01 10:30:00.25",
           "2023-12-31 23:59:59.999999", "2024-03-30 12:00:00", "1969-07-20 20:17:40"]
EXTREMES = {"smallint": ["-32768", "32767"], "integer": ["-2147483648", "2147483647"],
            "bigint": ["-9223372036854775808", "9223372036854775807", "4294967296"]}
ZONES = ["UTC", "Europe/Berlin", "America/New_York", "Pacific/Chatham", "Asia/Kolkata"]

TYPES = {
    "int": DataType("integer", _INTEGERS),
    "numeric": DataType("numeric", ["-2.50", "0.01", "3", "10.10", "NaN", "12345678901234567890.5"],
                        [["1", "1.0", "1.00"], ["1.5", "1.50"], ["0", "0.00"]], "trim_scale({})"),
    "float": DataType("double precision", ["-2.5", "0.25", "1", "1.5", "3", "NaN", "Infinity", "-Infinity"],
                      [["0", "-0"]], "({} + 0)"),
    "text": DataType("text", ["", "a", "A", "b", "ab", "abc", "a b", " a", "é", "z_%", "B", "10", "foo\\",
                              "it's"]),
    "bpchar": DataType("character(3)", ["", "a", "b", "ab", "A", "é"]),
    "citext": DataType("citext", ["", "b"], [["a", "A"], ["ab", "Ab", "AB"]], "lower(({})::text)::citext"),
    "bool": DataType("boolean", ["true", "false"], has_min=False),
    "date": DataType("date", ["2024-01-01", "2024-02-01", "2024-02-29", "2023-12-31", "1999-06-15",
                              "2024-01-31", "0001-01-01"]),
    "time": DataType("time", ["00:00:00", "10:30:00.25", "23:59:59.999999", "12:00:00"]),
    "timestamp": DataType("timestamp", _STAMPS),
    "timestamptz": DataType("timestamptz", [*_STAMPS, "2024-03-31 01:30:00+00", "2024-01-01 00:00:00+01"]),
    "interval": DataType("interval", ["-1 mon", "1 mon 3 days", "00:00:01.5", "0", "30"],
                         [["1 day", "24 hours"], ["1 mon", "30 days"], ["1 year", "360 days"]],
                         "justify_interval({})"),
    "uuid": DataType("uuid", [f"00000000-0000-0000-0000-{i:012x}" for i in (0, 1, 2, 255)]
                     + ["ffffffff-ffff-ffff-ffff-ffffffffffff"], has_min=False),
    "bytea": DataType("bytea", ["", "\\x00", "\\x6100", "\\xff", "\\x61"], has_min=False),
    "inet": DataType("inet", ["10.0.0.1", "10.0.0.0/8", "10.1.0.0/16", "::1", "192.0.2.7"]),
    "ints": DataType("integer[]", ["{}", "{1}", "{1,2}", "{2,1}", "{NULL,1}", "{1,2,3}", "{3,3}"]),
    "jsonb": DataType("jsonb", ["null", '"a"', "[1]", "[1, null]", '{"a": 1, "b": [2]}', "true"],
                      [["1", "1.0"], ['{"a": 1}', '{"a": 1.0}']], "to_jsonb(jsonb_typeof({}))", False),
    "range": DataType("int4range", ["empty", "[1,3)", "[2,5)", "[3,4)", "(,2)", "[0,)"], has_min=False),
    "period": DataType("tstzrange", ["empty", "[2024-01-01 00:00:00,)", "(,2024-02-01 00:00:00]",
                                     "[2024-02-01 00:00:00,2024-03-01 00:00:00)"], has_min=False),
    "mood": DataType("mood", ["sad", "ok", "happy"]),
    "pair": DataType("pair", ["(1,a)", "(1,)", "(,)", "(2,b)", "(1,b)"], has_min=False),
    "money": DataType("money", ["-2.50", "0", "0.01", "1", "1234.50"]),
    "ltree": DataType("ltree", ["", "a", "a.b", "a.b.c", "ab", "B", "a_b.a"], has_min=False),
    "mac": DataType("macaddr", ["00:00:00:00:00:00", "02:00:00:00:00:01", "02:00:00:ff:00:00",
                                "ff:ff:ff:ff:ff:ff"], has_min=False),
    "bits": DataType("varbit", ["", "0", "00", "1", "10", "10000000", "100000001"], has_min=False),
    "spans": DataType("int4multirange", ["{}", "{[1,3)}", "{[1,3),[4,6)}", "{(,2),[3,4)}", "{[0,)}"],
                      has_min=False),
}
# The statements that create the user-defined types above and below.
DEFINITIONS = ["CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy')", "CREATE TYPE pair AS (x int, y text)",
               "CREATE DOMAIN bounded AS int CHECK (VALUE > -9)"]

# Column types as format_type() prints them: (family, relative frequency).
COLUMN_TYPES = {
    "integer": ("int", 12), "smallint": ("int", 1), "bigint": ("int", 2), "bounded": ("int", 1),
    "numeric": ("numeric", 5), "numeric(30,2)": ("numeric", 1), "double precision": ("float", 2),
    "real": ("float", 1), "text": ("text", 6), "character varying(8)": ("text", 1),
    'text COLLATE "en-x-icu"': ("text", 1), "character(3)": ("bpchar", 1), "citext": ("citext", 3),
    "boolean": ("bool", 2), "date": ("date", 2), "time without time zone": ("time", 1),
    "timestamp without time zone": ("timestamp", 2), "timestamp(0) without time zone": ("timestamp", 1),
    "timestamp with time zone": ("timestamptz", 4), "interval": ("interval", 3),
    "interval day": ("interval", 1), "interval hour to minute": ("interval", 1), "uuid": ("uuid", 1),
    "bytea": ("bytea", 1), "inet": ("inet", 1), "integer[]": ("ints", 2), "jsonb": ("jsonb", 3),
    "int4range": ("range", 1), "tstzrange": ("period", 1), "mood": ("mood", 1), "pair": ("pair", 1),
}
# Only for Context.newer_sql.
NEWER_COLUMN_TYPES = {"money": ("money", 2), "ltree": ("ltree", 2), "macaddr": ("mac", 1),
                      "bit varying": ("bits", 1), "int4multirange": ("spans", 1)}


def widest(family: str) -> str:
    """Returns the SQL type to which every expression of the family converts implicitly."""
    return {"int": "bigint", "bpchar": "bpchar"}.get(family, TYPES[family].sql)


def family_of(declared: str) -> str | None:
    aliases = {"character varying": "text", "bpchar": "bpchar", "character": "bpchar"}
    types = COLUMN_TYPES | NEWER_COLUMN_TYPES
    return types[declared][0] if declared in types else aliases.get(declared)


def literal(family: str, value: str) -> Literal:
    if family == "int" and value not in _INTEGERS:
        return Literal(family, value, [v for values in EXTREMES.values() for v in values], "bigint")
    return Literal(family, value, TYPES[family].pool, TYPES[family].sql)


def null(family: str) -> Node:
    return Node(family, f"NULL::{TYPES[family].sql}")


def canonical(value: Node) -> Node:
    """Returns an expression that is identical for all values that are equal to `value`."""
    if not TYPES[value.type].canonical:
        return value
    before, after = TYPES[value.type].canonical.split("{}")
    # The clause keeps the shrinker from replacing the result by its argument.
    result = Node(value.type, before, clause(*value.parts), after, column=value.column)
    result.raw = value
    return result


def equal_replacements(root: Node) -> list[tuple[Literal, str]]:
    """Returns each literal of the tree with each other value that equals it."""
    return [(node, value) for node in root.walk() if isinstance(node, Literal)
            for values in TYPES[node.type].equal if node.value in values
            for value in values if value != node.value]


def total_order(values: Sequence[Node]) -> list[Node]:
    """Returns sort keys under which only identical rows are peers."""
    return [*values, *(clause("(", v, ")::text") for v in values if TYPES[v.type].canonical)]


def pinned(root: Node) -> Node:
    """Returns a copy whose literals mean the same in every time zone."""
    def pin(constant: Literal) -> Node:
        if constant.type not in ("timestamptz", "period"):
            return constant
        return constant.with_value(re.sub(r"(:\d\d:[\d.]+)(?![\d.+])", r"\1+00", constant.value))

    return rewrite(root, pin)
