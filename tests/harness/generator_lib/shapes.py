"""Random SELECTs of particular shapes: each shape is one clause in all of its forms.

The module queries nests the common clauses to any depth. Clauses that are rarer, or that matter only in
many variants, are here. Their constants are plain text, so they run without parameters.
"""

from .context import Context
from .datatypes import TYPES
from .expressions import COMPARISONS, Expressions, Scope
from .nodes import QUERY, Node, Part, listed, optional, quoted
from .queries import DIRECTIONS

NUMBERS = ["1", "2.5", "1::smallint", "3::bigint", "1.0", "0.25::float8", "2::float4", "NULL",
           "'3'"]
FAMILIES = [NUMBERS,
            ["'a'", "'a'::text", "'a '::char(2)", "'a'::varchar", "NULL", "'b'::name"],
            ["'2024-01-01'", "date '2024-01-01'", "timestamp '2024-01-01 10:00'", "NULL",
             "timestamptz '2024-01-01 00:00+02'"],
            ["true", "NULL", "'f'", "false"],
            ["'1 day'", "interval '24:00'", "time '10:00'", "NULL"]]
# Constants of another type, or of none, that a column of the type in the key may meet.
FOREIGN = {
    "int": ["'3'", "2.5", "2.0", "1e0::float8", "3000000000", "2::smallint", "2::bigint", "NULL",
            "-0.5", "99999999999999999999", "'NaN'::float8", "'-7'", "2::float4", "1.5::float4"],
    "numeric": ["'1.5'", "1", "1.50", "1.5::float8", "3::bigint", "NULL", "0.1::float4", "-2.5",
                "'Infinity'::float8"],
    "float": ["'1.5'", "1", "0.25", "1.5::float4", "'NaN'", "'-0'", "NULL", "0.1::float4", "3::bigint"],
    "text": ["'a'", "'a'::char(3)", "'ab'::varchar(2)", "'a'::name", "NULL", "''"],
    "bpchar": ["'a'", "'a  '", "'a'::text", "'a '::text", "'ab'::varchar", "'a'::char(5)", "NULL"],
    "date": ["'2024-01-01'", "timestamp '2024-01-01'", "timestamp '2024-01-01 00:00:01'",
             "timestamptz '2024-02-29 00:00+05'", "NULL", "'infinity'", "timestamp '-infinity'"],
    "timestamp": ["'2024-01-01'", "date '2024-01-01'", "timestamptz '2024-01-01 10:30:00.25+00'",
                  "NULL", "date 'infinity'"],
    "timestamptz": ["'2024-01-01'", "date '2024-01-01'", "timestamp '2024-02-29 12:00'", "NULL"],
    "interval": ["'1 day'", "'24:00'", "time '00:00:01.5'", "'31 days'", "NULL"],
    "bool": ["'t'", "true", "NULL", "'no'"],
    "uuid": [f"'{u}'" for u in TYPES["uuid"].values] + ["NULL"],
    "bytea": ["'\\x61'", "'a'", "''", "NULL"],
    "ints": ["'{1}'", "'{1,2}'", "ARRAY[1, 2]", "NULL", "'{}'"],
    "jsonb": ["'1'", "'[1]'", "'{\"a\": 1}'", "NULL", "'null'"],
}


def foreign(family: str) -> list[str]:
    """Returns constants of other types, or of none, that a column of the family may meet."""
    return FOREIGN.get(family) or [f"{quoted(v)}::{TYPES[family].sql}" for v in TYPES[family].pool] + ["NULL"]


class Shapes:
    def __init__(self, context: Context):
        self._c = context

    def make(self) -> Node:
        return self._c.pick([self._foreign] * 4 + [
            self._mixed_values, self._mixed_columns, self._sets, self._grouped_names, self._statistics,
            self._outer_aggregate, self._row_members, self._lateral, self._bounds, self._chain, self._stars,
            self._nothing])()

    def _table(self, alias: str) -> tuple[str, list[Node]]:
        """Returns a table under an alias, and its columns, of which the first is an integer."""
        table = self._c.pick(self._c.schema.short_tables)
        columns = sorted(table.columns, key=lambda column: column.family != "int")
        return f"{table.name} AS {alias}", [column.reference(alias) for column in columns]

    def _expression(self, leaves: list[Node], type_: str = "", depth: int = 2) -> Node:
        return Expressions(self._c).make(type_ or self._c.pick(leaves).type, Scope(leaves), depth)

    def _where(self, leaves: list[Node]) -> Node:
        return self._c.maybe(0.6, " WHERE ", self._expression(leaves, "bool", 2))

    def _order(self, count: int) -> str:
        keys = [f"{i + 1}{self._c.pick(DIRECTIONS)}" for i in self._c.random.sample(range(count), count)]
        return " ORDER BY " + ", ".join(keys)

    def _limit(self) -> Node:
        return optional(self._c.pick(["", " LIMIT 1", " LIMIT 3", " OFFSET 2", " LIMIT 2 OFFSET 1"]))

    def _foreign(self) -> Node:
        """Columns against constants of other types: what becomes of them in the spans of a scan."""
        source, leaves = self._table("x")
        parts = [self._foreign_test(self._c.pick(leaves))
                 for _ in range(self._c.pick([1, 1, 2, 3]))]
        condition = parts[0]
        for part in parts[1:]:
            condition = Node("bool", "(", condition, self._c.pick([" AND ", " AND ", " OR "]),
                             part, ")")
        if self._c.chance(0.2):
            condition = Node("bool", "(NOT ", condition, ")")
        return Node(QUERY, f"SELECT * FROM {source} WHERE ", condition)

    def _foreign_test(self, leaf: Node) -> Node:
        constants = foreign(leaf.type)
        one, two, three = (self._c.pick(constants) for _ in range(3))
        operator = self._c.pick(COMPARISONS)
        element = TYPES[leaf.type].sql.replace("character(3)", "bpchar")
        forms = [f"{leaf} {operator} {one}", f"{leaf} {operator} {two}", f"{one} {operator} {leaf}",
                 f"{leaf} IN ({one}, {two}, {three})", f"{leaf} NOT IN ({one}, {two})",
                 f"{leaf} BETWEEN {one} AND {two}", f"{leaf} NOT BETWEEN {one} AND {two}",
                 f"{leaf} IS NOT DISTINCT FROM {one}", f"{leaf} IS DISTINCT FROM {two}",
                 f"{leaf} {operator} ANY (ARRAY[{one}, {two}]::{element}[])",
                 f"{leaf} {operator} ALL (ARRAY[{one}, {two}]::{element}[])",
                 f"{leaf} BETWEEN SYMMETRIC {one} AND {two}",
                 f"({leaf}, 1) {operator} ({one}, 1)", f"{leaf} = {one} OR {leaf} = {two}",
                 f"({leaf} {operator} {one}) IS NOT TRUE", f"coalesce({leaf}, {one}) = {two}"]
        if leaf.type in ("text", "bpchar"):
            pattern = self._c.pick(["a%", "a", "%", "", "ab_", "A%b", "z\\_%", "é%", "\\%"])
            forms += [f"{leaf} LIKE '{pattern}'", f"{leaf} NOT LIKE '{pattern}'",
                      f"{leaf} ~ '^a'", f"starts_with({leaf}, 'a')"]
        if leaf.type == "ints":
            forms = [f for f in forms if "ARRAY" not in f or "::" not in f]
            forms += [f"{leaf} @> {one}", f"{leaf} && {two}", f"1 = ANY ({leaf})",
                      f"2 > ALL ({leaf})", f"{leaf}[1] = 1", f"cardinality({leaf}) > 1", f"{leaf} <@ {one}"]
        if leaf.type == "jsonb":
            forms += [f"{leaf} @> {one}", f"{leaf} ? 'a'", f"{leaf} ->> 'a' = '1'",
                      f"{leaf} -> 'b' IS NULL", f"{leaf} <@ {two}"]
        if leaf.type in ("int", "numeric", "float"):
            forms += [f"{leaf}::text = '1'", f"{leaf}::numeric = {one}", f"{leaf} + 0 = {two}",
                      f"-{leaf} {operator} {one}", f"{leaf}::float8 {operator} {two}"]
        if leaf.type in ("date", "timestamp", "timestamptz"):
            forms += [f"{leaf}::date = {one}", f"{leaf}::timestamp {operator} {two}",
                      f"date_trunc('month', {leaf}) = {one}", f"extract(year FROM {leaf}) = 2024"]
        if leaf.type == "bool":
            forms += [str(leaf), f"NOT {leaf}", f"{leaf} IS NOT FALSE"]
        return Node("bool", "(" + self._c.pick(forms) + ")")

    def _mixed(self) -> list[str]:
        family = self._c.pick(FAMILIES)
        if self._c.chance(0.1):
            family = family + self._c.pick(FAMILIES)
        return [self._c.pick(family) for _ in range(self._c.random.randint(1, 4))]

    def _mixed_values(self) -> Node:
        """Which type constants of several types have together."""
        items = self._mixed()
        roll = self._c.random.randint(0, 7)
        together = ", ".join(items)
        if roll == 0:
            return Node(QUERY, "VALUES ", listed([f"({i})" for i in items]))
        if roll == 1:
            kind = self._c.pick([" UNION ", " UNION ALL ", " EXCEPT ", " INTERSECT "])
            return Node(QUERY, listed([f"SELECT {i}" for i in items], kind))
        if roll == 2:
            rest = "".join(f" WHEN {n} THEN {i}" for n, i in enumerate(items))
            return Node(QUERY, f"SELECT CASE 1{rest} ELSE {items[0]} END")
        name = ["coalesce", "greatest", "least", "nullif", "array"][roll - 3]
        if name == "nullif":
            return Node(QUERY, f"SELECT nullif({items[0]}, {items[-1]})")
        return Node(QUERY, "SELECT " + (f"ARRAY[{together}]" if name == "array"
                                        else f"{name}({together})"))

    def _mixed_columns(self) -> Node:
        source, leaves = self._table("x")
        leaf = self._c.pick(leaves)
        other = self._c.pick(foreign(leaf.type))
        form = self._c.pick([
            f"coalesce({leaf}, {other})", f"CASE WHEN {leaf} IS NULL THEN {other} ELSE {leaf} END",
            f"greatest({leaf}, {other})", f"least({other}, {leaf})", f"nullif({leaf}, {other})",
            f"ARRAY[{leaf}, {other}]", f"{leaf} || 'x'", f"concat({leaf}, {other})",
            f"{leaf}::text", f"({leaf}, {other})", f"{leaf} IN ({other}, NULL)"])
        return Node(QUERY, f"SELECT {form} FROM {source}", self._where(leaves))

    def _sets(self) -> Node:
        """Functions that give sets, in the select list and in FROM."""
        source, leaves = self._table("x")
        numbers = [n for n in leaves if n.type == "int"] or [Node("int", "2")]
        bound = f"greatest(least({self._c.pick(numbers)}, 3), -3)::int"
        one = self._c.pick([f"generate_series(1, {bound})", "unnest(ARRAY['p', NULL, 'q'])",
                            f"generate_series({bound}, 0, -1)",
                            "unnest('{1,2}'::int[])", "regexp_split_to_table('a,b', ',')"])
        leaf = self._c.pick(leaves)
        forms = [f"SELECT {leaf}, {one} FROM {source}",
                 f"SELECT {one}, generate_series(1, 2) FROM {source}",
                 f"SELECT {leaf}, g FROM {source}, LATERAL {one} AS g",
                 f"SELECT {leaf}, g FROM {source} LEFT JOIN LATERAL {one} AS g ON true",
                 f"SELECT {leaf}, g, o FROM {source}, {one} WITH ORDINALITY AS f(g, o)",
                 f"SELECT {one} AS g, count(*) FROM {source} GROUP BY 1",
                 f"SELECT DISTINCT {one} FROM {source}",
                 f"SELECT {leaf} FROM {source} ORDER BY {one}, 1",
                 f"SELECT {one} FROM {source} ORDER BY 1 LIMIT 3",
                 f"SELECT count(*) FROM (SELECT {one} FROM {source}) AS s",
                 f"SELECT {leaf} IN (SELECT {leaf} FROM generate_series(1, {bound})) FROM {source}"]
        return Node(QUERY, self._c.pick(forms))

    def _grouped_names(self) -> Node:
        """GROUP BY and ORDER BY by position, alias and expression."""
        source, leaves = self._table("x")
        key = self._expression(leaves, depth=1)
        if not key.has_column:
            key = self._c.pick(leaves)
        how = self._c.pick(["1", "k", str(key), f"({key})"])
        aggregate = self._c.pick([
            "count(*)", f"count(DISTINCT {self._c.pick(leaves)})", f"min({leaves[0]})",
            f"count({self._c.pick(leaves)}) FILTER (WHERE {leaves[0]} > 0)",
            f"array_agg({leaves[0]} ORDER BY {leaves[0]})"])
        having = optional(self._c.pick(["", " HAVING count(*) > 1", " HAVING count(*) < 3",
                                        f" HAVING {key} IS NOT NULL"]))
        order = self._c.pick([" ORDER BY k, n", " ORDER BY 2 DESC, 1", "",
                              f" ORDER BY {aggregate}, 1", f" ORDER BY {key} DESC, 2"])
        return Node(QUERY, f"SELECT {key} AS k, {aggregate} AS n FROM {source}",
                    self._where(leaves), f" GROUP BY {how}", having, optional(order))

    def _statistics(self) -> Node:
        source, leaves = self._table("x")
        numbers = [n for n in leaves if n.type in ("int", "numeric")] or [Node("int", "1")]
        names = ["variance", "stddev", "var_pop", "var_samp", "stddev_pop", "stddev_samp", "avg",
                 "sum", "count", "min", "max"]
        calls = []
        for _ in range(self._c.random.randint(1, 4)):
            number = self._c.pick(numbers)
            distinct = self._c.pick(["", "", "DISTINCT "]) * (number.type == "int")
            calls.append(f"{self._c.pick(names)}({distinct}{number})")
        group = self._c.pick(["", f" GROUP BY {self._c.pick(leaves)}", " HAVING true",
                              " HAVING count(*) > 100", " GROUP BY ()"])
        return Node(QUERY, "SELECT ", listed(calls), f" FROM {source}", self._where(leaves),
                    optional(group))

    def _outer_aggregate(self) -> Node:
        """An aggregate in a subquery that is one of the query around it."""
        source, leaves = self._table("x")
        inner, others = self._table("y")
        key = self._c.pick(leaves)
        leaf = self._c.pick(leaves)
        call = self._c.pick([f"count({leaf})", f"max({leaf})", f"min({leaf})"])
        if not TYPES[leaf.type].has_min or TYPES[leaf.type].canonical:
            call = f"count({leaf})"
        body = self._c.pick([
            f"SELECT {call}", f"SELECT {call} FROM {inner} ORDER BY 1 LIMIT 1",
            f"SELECT count(*) FROM {inner} WHERE {call} IS NOT NULL",
            f"SELECT count({others[0]}) + count({key}) FROM {inner}",
            f"SELECT max({others[0]}) FROM {inner} WHERE {others[0]} >= count({leaf})"])
        group = self._c.pick([f" GROUP BY {key}", ""])
        output = f"{key}, " if group else ""
        return Node(QUERY, f"SELECT {output}({body}) FROM {source}{group}")

    def _row_members(self) -> Node:
        source, leaves = self._table("x")
        inner, others = self._table("y")
        pairs = [(a, b) for a in leaves for b in others if a.type == b.type]
        if len(pairs) < 2:
            return self._foreign()
        (a, b), (c, d) = self._c.random.sample(pairs, 2)
        where = self._c.pick(["", f" WHERE {b} IS NOT NULL", f" WHERE {d} IS NULL",
                              f" WHERE {b} = {a}", f" WHERE {b} IS DISTINCT FROM {c}"
                              if b.type == c.type else ""])
        form = self._c.pick([
            f"({a}, {c}) IN (SELECT {b}, {d} FROM {inner}{where})",
            f"({a}, {c}) NOT IN (SELECT {b}, {d} FROM {inner}{where})",
            f"{a} IN (SELECT {b} FROM {inner}{where})",
            f"{a} NOT IN (SELECT {b} FROM {inner}{where})",
            f"{a} = ANY (SELECT {b} FROM {inner}{where})",
            f"{a} <> ALL (SELECT {b} FROM {inner}{where})",
            f"{a} >= ALL (SELECT {b} FROM {inner}{where})",
            f"{a} < ANY (SELECT {b} FROM {inner}{where})",
            f"({a}, {c}) < (SELECT {b}, {d} FROM {inner}{where} ORDER BY 1, 2 LIMIT 1)",
            f"({a}, {c}) IS NULL", f"({a}, {c}) IS NOT NULL", f"NOT (({a}, {c}) IS NOT NULL)",
            f"({a}, {c}) IS DISTINCT FROM ({c}, {a})" if a.type == c.type else f"{a} IS NULL"])
        if self._c.chance(0.3):
            return Node(QUERY, f"SELECT {a}, {form} FROM {source}")
        return Node(QUERY, f"SELECT * FROM {source} WHERE {form}")

    def _lateral(self) -> Node:
        source, leaves = self._table("x")
        inner, others = self._table("y")
        condition = self._expression(leaves + others, "bool", 2)
        outputs = self._c.some(others, 2, 2)
        output = ", ".join(map(str, outputs))
        body: tuple[Part, ...] = self._c.pick([
            ("SELECT ", output, f" FROM {inner} WHERE ", condition, self._order(len(outputs)),
             self._limit()),
            (f"SELECT count(*), min({others[0]}) FROM {inner} WHERE ", condition),
            ("SELECT DISTINCT ", output, f" FROM {inner} WHERE ", condition),
            (f"SELECT {leaves[0]}, {leaves[-1]}",),
            (f"SELECT {leaves[0]} UNION ALL SELECT {others[0]} FROM {inner} WHERE ", condition)])
        join, on = self._c.pick([(" LEFT JOIN LATERAL ", " ON true"), (", LATERAL ", ""),
                                 (" CROSS JOIN LATERAL ", ""), (" JOIN LATERAL ", " ON true"),
                                 (" LEFT JOIN LATERAL ", f" ON {leaves[0]} > 0")])
        return Node(QUERY, f"SELECT {leaves[0]}, l.* FROM {source}{join}(", *body, f") AS l{on}")

    def _bounds(self) -> Node:
        """LIMIT and OFFSET in all spellings."""
        source, leaves = self._table("x")
        names = ", ".join(map(str, leaves))
        order = ", ".join(f"{n}{self._c.pick(DIRECTIONS)}" for n in
                          self._c.random.sample(leaves, len(leaves)))
        end = self._c.pick([
            " LIMIT NULL", " LIMIT ALL", " LIMIT 1 + 1", " FETCH FIRST ROW ONLY", " LIMIT -1",
            " FETCH FIRST 2 ROWS ONLY", " OFFSET 1 ROWS FETCH NEXT 2 ROWS ONLY", " OFFSET NULL",
            " LIMIT (SELECT count(*) FROM (VALUES (1), (2)) AS v)", " LIMIT 2.5", " LIMIT '2'",
            " OFFSET -1", " LIMIT 0", " OFFSET 100", " LIMIT 9223372036854775807 OFFSET 1",
            " FETCH FIRST 2 ROWS WITH TIES"])
        text = f"SELECT {names} FROM {source} ORDER BY {order}{end}"
        if self._c.chance(0.3):
            return Node(QUERY, f"SELECT count(*) FROM ({text}) AS s")
        return Node(QUERY, text)

    def _chain(self) -> Node:
        """Set operations without parentheses: INTERSECT binds tighter."""
        parts: list[Part] = []
        for _ in range(self._c.random.randint(2, 4)):
            source, leaves = self._table("x")
            numbers = [n for n in leaves if n.type in ("int", "numeric", "float")]
            output = self._c.pick(numbers or [Node("int", "1")])
            if self._c.chance(0.2):
                output = Node("int", self._c.pick(["NULL", "'1'", "1.0", "2"]))
            kind = self._c.pick(["UNION", "UNION ALL", "INTERSECT", "EXCEPT", "EXCEPT ALL",
                                 "INTERSECT ALL"])
            operand = Node(QUERY, f"SELECT {output} AS v FROM {source}", self._where(leaves))
            parts += [f" {kind} " if parts else "", operand]
        order = self._c.pick(["", " ORDER BY v", " ORDER BY 1 DESC LIMIT 3",
                              " ORDER BY v + 1"])
        return Node(QUERY, *parts, optional(order))

    def _stars(self) -> Node:
        """Names and types of what is selected."""
        source, leaves = self._table("x")
        one = self._c.pick(leaves)
        outputs = [self._c.pick([
            "*", "x.*", str(one), f"{one} AS n", f"{one} AS value", f"{one} AS Q",
            f'{one} AS "A b"',
            f"{one}::text", f"CASE WHEN true THEN {one} END", f"coalesce({one})", f"({one})",
            f"(SELECT {one})", f"(SELECT {one} AS z)", "now() IS NULL", f"ARRAY[{one}]",
            f"({one} IS NULL)", "count(*) OVER ()", f"EXISTS (SELECT {one})", "NULL", "'a'", "1",
            f"cast({one} AS text)", "current_date IS NULL", "extract(year FROM date '2024-01-01')"])
                   for _ in range(self._c.random.randint(1, 3))]
        if self._c.chance(0.3):
            return Node(QUERY, f"SELECT * FROM (SELECT {', '.join(outputs)} FROM {source}) AS s")
        return Node(QUERY, f"SELECT {', '.join(outputs)} FROM {source}")

    def _nothing(self) -> Node:
        """Conditions that are known before a row is read."""
        source, leaves = self._table("x")
        other, others = self._table("y")
        never = self._c.pick(["false", "NULL", "1 = 0", f"{leaves[0]} = NULL", "NOT true",
                              f"{leaves[0]} > 1 AND {leaves[0]} < 0"])
        return Node(QUERY, self._c.pick([
            f"SELECT count(*), max({leaves[0]}) FROM {source} WHERE {never}",
            f"SELECT count(*) FROM {source} WHERE {never} GROUP BY {leaves[0]}",
            f"SELECT * FROM {source} LEFT JOIN {other} ON {never}",
            f"SELECT * FROM {source} FULL JOIN {other} ON {leaves[0]} = {others[0]} AND {never}",
            f"SELECT * FROM {source} RIGHT JOIN (SELECT * FROM {other} WHERE {never}) AS z ON true",
            f"SELECT {leaves[0]}, (SELECT {others[0]} FROM {other} WHERE {never}) FROM {source}",
            f"SELECT 1 FROM {source} WHERE {never} UNION ALL SELECT 2 HAVING true",
            f"SELECT EXISTS (SELECT 1 FROM {source} WHERE {never}), 1 HAVING true"]))
