"""Random expressions of a given type. They rarely fail, because divisors are not zero and numbers small."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Callable

from . import datatypes
from .context import Context
from .datatypes import TYPES
from .nodes import Literal, Node, Part, clause, joined, listed, quoted
from .schema import Relation, Routine

COMPARISONS = ["=", "=", "=", "<>", "<", "<=", ">", ">="]
# Each constant lists the values of pg_proc.provolatile that it admits.
IMMUTABLE, STABLE, VOLATILE = "i", "is", "isv"

# In a form, $name is an expression of that family ($any: of any family), or one of these words.
WORDS = {
    "small": ["-2", "0", "1", "2", "3", "4"],
    "divisor": ["2", "3", "7", "(-4)"],
    "field": ["year", "quarter", "month", "week", "day", "dow", "doy", "isodow", "decade", "century"],
    "unit": ["year", "quarter", "month", "week", "day", "hour", "second", "decade"],
    "zone": [quoted(zone) for zone in datatypes.ZONES],
    "pattern": [quoted(p) for p in ("%", "", "a%", "%b", "_", "%a%", "a_", "%abc%", "z\\_\\%", "A%b_")],
    "regex": ["'^a'", "'b$'", "'abc'", "'[0-9]+'", "'a.?b'"],
    "path": ["'$'", "'$.a'", "'$[0]'", "'$.b[*]'", "'strict $.a'"],
    "sign": ["+", "-"],
}
FORMS = {
    "bool": ["($text LIKE $pattern)", "($text NOT LIKE $pattern)", "($text ILIKE $pattern)",
             "($text ~ $regex)", "($citext LIKE $pattern)", "($ints @> $ints)", "($ints && $ints)",
             "($ints <@ $ints)", "($int = ANY ($ints))", "($jsonb @> $jsonb)", "($jsonb ? 'a')",
             "($jsonb ?| ARRAY['a', 'b'])", "($jsonb @? '$.a')", "($range && $range)", "($range @> $range)",
             "($range -|- $range)", "($period @> $timestamptz)", "($period && $period)", "($inet <<= $inet)",
             "(to_tsvector('simple', $text) @@ to_tsquery('simple', 'a | abc'))", "(($bool) IS TRUE)",
             "(($bool) IS NOT FALSE)", "(($bool) IS UNKNOWN)", "(scale($numeric) = $small)"],
    "int": ["($int $sign $int)", "($int $sign $int)", "($int * $int)", "($int % $divisor)",
            "($int / $divisor)", "abs($int)", "(-($int))", "length($text)", "octet_length($text)",
            "ascii($text)", "strpos($text, $text)", "($date - $date)", "($bool)::int", "($int)::bigint",
            "scale($numeric)", "cardinality($ints)", "($ints)[$small]", "lower($range)", "masklen($inet)"],
    "numeric": ["($numeric $sign $numeric)", "($numeric * $numeric)", "($numeric / nullif($numeric, 0))",
                "($numeric % 3.5)", "round($numeric, $small)", "trunc($numeric)", "ceil($numeric)",
                "abs($numeric)", "(-($numeric))", "sign($numeric)", "($int)::numeric", "($int * $numeric)",
                "extract($field FROM $date)", "extract($field FROM $timestamp)",
                "extract(day FROM $interval)", "extract(epoch FROM $interval)"],
    "float": ["($float $sign $float)", "abs($float)", "(-($float))", "floor($float)", "round($float)",
              "($float * 2)", "($int)::float8", "sign($float)", "atan2($float, -1)"],
    "text": ["($text || $text)", "upper($text)", "lower($text)", "left($text, $small)",
             "right($text, $small)", "substr($text, $small)", "reverse($text)", "trim($text)",
             "replace($text, $text, 'x')", "lpad($text, $small, 'xy')", "repeat($text, $small)",
             "translate($text, 'abz', 'xy')", "md5($text)", "split_part($text, 'a', 1)",
             "quote_literal($text)", "regexp_replace($text, $regex, 'q')", "($int)::text",
             "($numeric)::text", "($citext)::text", "($jsonb)::text", "($bpchar)::text",
             "($jsonb ->> 'a')", "encode($bytea, 'hex')"],
    # JSON drops the text's collation, which only PostgreSQL's citext would keep.
    "citext": ["(jsonb_build_array(($text)::text) ->> 0)::citext"],
    "bytea": ["($bytea || $bytea)", "substr($bytea, $small)"],
    "date": ["($date $sign $small)", "($timestamp)::date"],
    "time": ["($time $sign $interval)", "($timestamp)::time"],
    "timestamp": ["($timestamp $sign $interval)", "($date)::timestamp", "date_trunc('$unit', $timestamp)",
                  "($date + $interval)", "($date + $time)", "($timestamptz AT TIME ZONE $zone)"],
    "timestamptz": ["($timestamp AT TIME ZONE $zone)", "lower($period)"],
    "interval": ["($interval $sign $interval)", "($interval * 2)", "(-($interval))",
                 "justify_hours($interval)", "($timestamp - $timestamp)", "age($timestamp, $timestamp)",
                 "($timestamptz - $timestamptz)"],
    "ints": ["array_append($ints, 7)", "array_remove($ints, 1)", "($ints || $ints)",
             "ARRAY[($int)::int, $small]", "($ints)[1:2]"],
    "jsonb": ["($jsonb -> 'a')", "($jsonb -> 0)", "($jsonb #> '{b,0}')", "($jsonb || $jsonb)"],
    "range": ["($range * $range)", "range_merge($range, $range)"],
    "period": ["($period * $period)", "tstzrange($timestamptz, NULL)"],
}
# Forms that read a setting or the catalog, and forms that indexes do not support.
STABLE_FORMS = {
    "int": ["($pair).x"],
    "numeric": ["extract($field FROM $timestamptz)", "extract(hour FROM $timestamptz)"],
    "text": ["($any)::text", "($any)::text", "($any)::text", "concat($any, $text)", "($pair).y",
             "concat_ws('-', $any, $any)", "to_char($timestamptz, 'YYYY-MM-DD HH24:MI')",
             "format('%s:%L', $any, $any)"],
    "date": ["($timestamptz)::date"],
    "timestamp": ["($timestamptz)::timestamp"],
    "timestamptz": ["($timestamptz $sign $interval)", "($timestamp)::timestamptz", "($date)::timestamptz",
                    "date_trunc('$unit', $timestamptz)"],
    # age() is declared immutable, but reads the time zone. The stable sum keeps PostgreSQL from
    # folding it into a cached plan, where it would keep an earlier zone's result.
    "interval": ["age($timestamptz + interval '0', $timestamptz)"],
    "jsonb": ["to_jsonb($any)", "jsonb_build_object('a', $any)"],
    "pair": ["ROW($int, $text)::pair"],
}
# Forms of PostgreSQL 16 to 18, and of the newer column types.
# After a row with an error, 18.6 applies ON ERROR to NULL documents too.
NEWER_FORMS = {
    "bool": ["($text IS JSON)", "($jsonb IS NOT JSON SCALAR)",
             "JSON_EXISTS(coalesce($jsonb, '0'), $path)", "($ltree @> $ltree)", "($ltree ~ 'a.*'::lquery)",
             "($spans && $range)", "($spans @> $spans)"],
    "int": ["($int + 0b1_0)", "JSON_VALUE(coalesce($jsonb, '0'), $path RETURNING int DEFAULT 7 ON ERROR)",
            "nlevel($ltree)", "length($bits)", "upper($spans)"],
    "text": ["JSON_VALUE($jsonb, $path)", "to_bin(($int)::bigint)"],
    "ints": ["array_sort($ints)", "array_reverse($ints)"],
    "jsonb": ["JSON_QUERY($jsonb, $path WITH WRAPPER)"],
    "money": ["($money $sign $money)", "($money * $small)", "($money / $divisor)"],
    "ltree": ["($ltree || $ltree)", "lca($ltree, $ltree)"],
    "mac": ["trunc($mac)", "($mac & $mac)"],
    "bits": ["($bits || $bits)"],
    "spans": ["($spans $sign $spans)", "($spans * $spans)", "multirange($range)"],
}
# Families with equal values whose text depends on no setting.
IMMUTABLE_TEXT = ("numeric", "citext", "jsonb")
_PLACEHOLDER = re.compile(r"\$([a-z]+)")


@dataclasses.dataclass
class Scope:
    """Everything that an expression may refer to."""

    columns: list[Node] = dataclasses.field(default_factory=list)
    outer: list[Node] = dataclasses.field(default_factory=list)  # columns of enclosing queries
    keys: list[list[Node]] = dataclasses.field(default_factory=list)  # of indexes
    predicates: list[Node] = dataclasses.field(default_factory=list)  # of partial indexes
    # Makes a subquery of (kind, family, scope, depth), if subqueries are allowed.
    subquery: Callable[[str, str, Scope, int], Node] | None = None
    volatility: str = STABLE
    calls: bool = True  # user-defined functions are allowed
    level: int = 0  # the number of enclosing queries
    made: list[Node] = dataclasses.field(default_factory=list, init=False)  # for near-duplicates

    def nested(self) -> Scope:
        """Returns the scope of a subquery, before its FROM clause."""
        return Scope(outer=self.columns + self.outer, subquery=self.subquery, volatility=self.volatility,
                     calls=self.calls, level=self.level + 1)

    def flat(self) -> Scope:
        """Returns the scope without subqueries and outer columns."""
        return dataclasses.replace(self, outer=[], subquery=None)

    def add(self, relation: Relation, qualifier: str) -> list[Node]:
        """Adds the relation's columns and what its indexes contain, and returns the columns."""
        columns = {column.name: column.reference(qualifier) for column in relation.columns}

        def qualified(text: str) -> str:
            return re.sub(r"'[^']*'|\w+", lambda word: str(columns.get(word[0], word[0])), text)

        self.columns += columns.values()
        for index in relation.indexes:
            keys = [columns.get(key) or Node(str(family), f"({qualified(key)})", column=True)
                    for key, family in index.keys
                    if key in columns or family and not index.name.startswith(("gin", "hash", "other"))]
            self.keys += [keys] if keys else []
            if index.predicate:
                self.predicates.append(Node("bool", f"({qualified(index.predicate)})", column=True))
        return list(columns.values())


class Expressions:
    def __init__(self, context: Context):
        self._c = context

    def make(self, family: str, scope: Scope, depth: int = 2) -> Node:
        c = self._c
        earlier = [node for node in scope.made if node.type == family]
        if depth > 0 and earlier and c.chance(0.15):
            return c.twin(c.pick(earlier)) if c.chance(0.7) else c.pick(earlier)
        if depth <= 0 or c.chance(0.1 if family == "bool" else 0.3):
            return self._leaf(family, scope)
        made = self._compound(family, scope, depth - 1)
        scope.made.append(made)
        return made

    def family(self, scope: Scope) -> str:
        """Picks a family, mostly that of a column."""
        if scope.columns and self._c.chance(0.85):
            return self._c.pick(scope.columns).type
        return self._c.pick(self._c.families)

    def over_columns(self, scope: Scope, depth: int = 1, family: str = "") -> Node:
        """Returns an expression that is not constant. It may have another family than requested."""
        for _ in range(4):
            made = self.make(family or self.family(scope), scope, depth)
            if made.has_column:
                return made
        return self._c.pick(scope.columns)

    def constant(self, family: str) -> Node:
        c = self._c
        if c.chance(0.05):
            return datatypes.null(family)
        if family == "jsonb" and c.allows("empty-jsonb-array") and c.chance(0.1):
            return datatypes.literal(family, "[]")
        if family == "int" and c.chance(0.02):
            return datatypes.literal(family, c.pick(c.pick(list(datatypes.EXTREMES.values()))))
        return datatypes.literal(family, c.pick(TYPES[family].pool))

    def condition(self, scope: Scope, depth: int = 2) -> Node:
        """Returns a condition for WHERE, often one that an index can serve."""
        c = self._c
        if not scope.columns or c.chance(0.5):
            return self.make("bool", scope, depth)
        return self.key_condition(scope, depth)

    def key_condition(self, scope: Scope, depth: int) -> Node:
        c = self._c
        tests = [self._key_test(key) for key in self._key_prefix(scope) for _ in range(c.pick([1, 1, 1, 2]))]
        if scope.predicates and c.chance(0.5):
            tests.append(c.pick(scope.predicates))
        if c.chance(0.3):
            tests.append(self.make("bool", scope, depth - 1))
        return Node("bool", "(", listed(tests, " OR " if c.chance(0.2) else " AND "), ")")

    def call(self, routine: Routine, scope: Scope, depth: int) -> Node:
        arguments = joined(self.make(family, scope, depth) for family in routine.parameters)
        return Node(routine.result or "call", f"{routine.name}(", arguments, ")")

    def distinguishing_test(self, value: Node) -> Node:
        """Returns a condition that can be true for one of two equal values and false for the other."""
        constant = self._equal_value(value.type)
        return Node("bool", "((", value, f")::text {self._c.pick(['=', '=', '<>'])} (", constant, ")::text)")

    def _equal_value(self, family: str) -> Literal:
        """Returns a constant that has an equal but different one, if the family has such."""
        values = self._c.pick(TYPES[family].equal or [TYPES[family].pool])
        return datatypes.literal(family, self._c.pick(values))

    def _leaf(self, family: str, scope: Scope) -> Node:
        columns = [node for node in scope.columns * 3 + scope.outer if node.type == family]
        return self._c.pick(columns) if columns and self._c.chance(0.75) else self.constant(family)

    def _compound(self, family: str, scope: Scope, depth: int) -> Node:
        c = self._c
        functions = [f for f in c.schema.functions if f.result == family and f.volatility in scope.volatility]
        if functions and scope.calls and c.chance(0.25):
            return self.call(c.pick(functions), scope, depth)
        if c.chance(0.1):
            return self._conditional(family, scope, depth)
        if scope.subquery and c.chance(0.06):
            return scope.subquery("scalar", family, scope, depth)
        if family == "bool" and c.chance(0.85):
            tests = [self._logic, self._logic, self._compare, self._compare, self._compare, self._list,
                     self._null_test, self._row_compare, self._column_test, self._column_test]
            return c.pick(tests + [self._subquery_test] * 2 * bool(scope.subquery))(scope, depth)
        return self._form(family, scope, depth)

    def _form(self, family: str, scope: Scope, depth: int) -> Node:
        c = self._c
        forms = FORMS.get(family, []) + STABLE_FORMS.get(family, []) * (scope.volatility != IMMUTABLE)
        forms += NEWER_FORMS.get(family, []) * c.newer_sql
        if not forms:
            return self._leaf(family, scope)
        present = {"any", *(node.type for node in scope.columns)}
        fitting = [form for form in forms if present & set(_PLACEHOLDER.findall(form))]
        parts: list[Part] = []
        for at, piece in enumerate(_PLACEHOLDER.split(c.pick(forms + fitting * 2))):
            if at % 2 == 0:
                parts.append(piece)
            elif piece in WORDS:
                parts.append(c.pick(WORDS[piece]))
            else:
                parts.append(self.make(self.family(scope) if piece == "any" else piece, scope, depth))
        return Node(family, *parts)

    def _conditional(self, family: str, scope: Scope, depth: int) -> Node:
        c = self._c
        one, two = self.make(family, scope, depth), self.make(family, scope, depth)
        if c.chance(0.5):
            return Node(family, c.pick(["coalesce", "coalesce", "nullif", "greatest", "least"]), "(", one,
                        ", ", two, ")")
        test = clause(" WHEN ", self.make("bool", scope, depth)) if c.chance(0.8) else clause(
            " ", self.make("int", scope, depth), " WHEN ", self.make("int", scope, 0))
        return Node(family, "CASE", test, " THEN ", one, c.maybe(0.8, " ELSE ", two), " END")

    def _comparable(self, family: str, scope: Scope, depth: int) -> Node:
        """A comparison cannot tell equal values apart, so it does not need their canonical form."""
        made = self.make(family, scope, depth)
        return made.raw or made

    def _pair(self, scope: Scope, depth: int) -> tuple[Node, Node]:
        family = other = self.family(scope)
        for related in (["int", "numeric", "float"], ["date", "timestamp"]):
            if family in related and self._c.chance(0.15):
                other = self._c.pick(related)
        return self._comparable(family, scope, depth), self._comparable(other, scope, depth)

    def _logic(self, scope: Scope, depth: int) -> Node:
        one = self.make("bool", scope, max(depth, 1))
        if self._c.chance(0.2):
            return Node("bool", "(NOT ", one, ")")
        return Node("bool", "(", one, self._c.pick([" AND ", " OR "]), self.make("bool", scope, depth), ")")

    def _compare(self, scope: Scope, depth: int) -> Node:
        one, two = self._pair(scope, depth)
        if self._c.chance(0.15):
            operator = self._c.pick(["BETWEEN", "NOT BETWEEN", "BETWEEN SYMMETRIC"])
            return Node("bool", "(", one, f" {operator} ", two, " AND ", self.make(one.type, scope, 0), ")")
        operator = self._c.pick([*COMPARISONS, "IS DISTINCT FROM", "IS NOT DISTINCT FROM"])
        return Node("bool", "(", one, f" {operator} ", two, ")")

    def _list(self, scope: Scope, depth: int) -> Node:
        c = self._c
        one = self._comparable(self.family(scope), scope, depth)
        items = listed(self.make(one.type, scope, 0) for _ in range(c.random.randint(1, 4)))
        if one.type == "ints" or c.chance(0.6):
            return Node("bool", "(", one, c.pick([" IN (", " NOT IN ("]), items, "))")
        return Node("bool", "(", one, f" {c.pick(COMPARISONS)} {c.pick(['ANY', 'ALL'])} (ARRAY[", items,
                    "]))")

    def _null_test(self, scope: Scope, depth: int) -> Node:
        return Node("bool", "(", self.make(self.family(scope), scope, depth),
                    self._c.pick([" IS NULL)", " IS NOT NULL)"]))

    def _row_compare(self, scope: Scope, depth: int) -> Node:
        (a, b), (x, y) = self._pair(scope, depth - 1), self._pair(scope, depth - 1)
        return Node("bool", "((", a, ", ", x, f") {self._c.pick(COMPARISONS)} (", b, ", ", y, "))")

    def _column_test(self, scope: Scope, depth: int) -> Node:
        if not scope.columns:
            return self._compare(scope, depth)
        column = self._c.pick(scope.columns)
        printable = column.type in IMMUTABLE_TEXT or scope.volatility != IMMUTABLE
        if TYPES[column.type].equal and printable and self._c.chance(0.5):
            return self.distinguishing_test(column)
        return self._key_test(column)

    def _subquery_test(self, scope: Scope, depth: int) -> Node:
        c = self._c
        assert scope.subquery
        if c.chance(0.4):
            return Node("bool", c.pick(["(EXISTS ", "(NOT EXISTS "]),
                        scope.subquery("rows", "int", scope, depth), ")")
        one = self._comparable(self.family(scope), scope, depth)
        operator = c.pick(["IN", "NOT IN", f"{c.pick(COMPARISONS)} {c.pick(['ANY', 'ALL'])}"])
        return Node("bool", "(", one, f" {operator} ", scope.subquery("column", one.type, scope, depth), ")")

    def _key_prefix(self, scope: Scope) -> list[Node]:
        if not scope.keys or self._c.chance(0.25):
            return [self._c.pick(scope.columns)]
        key = self._c.pick(scope.keys)
        return key[:self._c.random.randint(1, len(key) + 1)]

    def _key_test(self, key: Node) -> Node:
        """Compares a key with constants, which is what becomes the spans of a scan or an index search."""
        c, key = self._c, key.raw or key

        def value() -> Node:
            if key.type != "pair" and c.chance(0.4):
                return Literal(key.type, c.pick(TYPES[key.type].pool), TYPES[key.type].pool)
            return self.constant(c.pick(["numeric", "float"]) if key.type == "int" and c.chance(0.15)
                                 else key.type)

        searches = {"ints": ["@>", "&&", "<@"], "jsonb": ["@>"], "range": ["&&"]}
        roll = c.random.random()
        if key.type in searches and c.chance(0.7):
            return Node("bool", "(", key, f" {c.pick(searches[key.type])} ", value(), ")")
        if TYPES[key.type].equal and c.chance(0.3):
            return Node("bool", "(", key, " = ", self._equal_value(key.type), ")")
        if key.type == "text" and c.chance(0.3):
            return Node("bool", "(", key, f" {c.pick(['LIKE', 'ILIKE'])} {c.pick(WORDS['pattern'])})")
        if roll < 0.2:
            return Node("bool", "(", key, c.pick([" IN (", " IN (", " NOT IN ("]),
                        listed(value() for _ in range(c.random.randint(1, 4))), "))")
        if roll < 0.3:
            return Node("bool", "(", key, " BETWEEN ", value(), " AND ", value(), ")")
        if roll < 0.37:
            return Node("bool", "(", key, c.pick([" IS NULL)", " IS NOT NULL)"]))
        left, right = (value(), key) if c.chance(0.15) else (key, value())
        return Node("bool", "(", left, f" {c.pick(COMPARISONS)} ", right, ")")
