"""Random queries of any depth from the common clauses. Rarer forms are in shapes."""

import dataclasses
import re
from collections.abc import Sequence

from . import datatypes
from .context import Context
from .datatypes import TYPES, canonical
from .expressions import STABLE, Expressions, Scope
from .nodes import QUERY, Literal, Node, Part, clause, joined, listed, optional
from .schema import Relation

DIRECTIONS = ["", "", "", " DESC", " DESC", " NULLS FIRST", " DESC NULLS LAST"]
JOINS = ["JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"]
SET_OPERATIONS = ["UNION", "UNION ALL", "UNION ALL", "INTERSECT", "INTERSECT ALL", "EXCEPT", "EXCEPT ALL"]
_PEER_FRAMES = ["", "", " RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING",
                " GROUPS BETWEEN 1 PRECEDING AND 1 FOLLOWING", " GROUPS 1 PRECEDING EXCLUDE GROUP",
                " RANGE UNBOUNDED PRECEDING EXCLUDE TIES"]
_ROW_FRAMES = ["", " ROWS 1 PRECEDING", " ROWS BETWEEN 1 FOLLOWING AND 2 FOLLOWING",
               " ROWS BETWEEN 2 PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE CURRENT ROW"]


@dataclasses.dataclass
class Query:
    node: Node
    families: list[str]

    def columns(self, alias: str) -> list[Node]:
        """Returns references to its columns, which as_source() names."""
        columns = [Node(family, f"{alias}.c{i}", column=True) for i, family in enumerate(self.families)]
        return [canonical(column) for column in columns] if self.node.loose else columns

    def heading(self, alias: str) -> str:
        return f"{alias}({', '.join(f'c{i}' for i in range(len(self.families)))})"

    def as_source(self, alias: str) -> Node:
        return clause("(", self.node, f") AS {self.heading(alias)}")


class Queries:
    def __init__(self, context: Context):
        self._c = context
        self.expressions = Expressions(context)

    def scope(self, volatility: str = STABLE) -> Scope:
        """Returns the scope around a statement."""
        return Scope(subquery=self.subquery, volatility=volatility)

    def query(self, outer: Scope, depth: int, families: Sequence[str] = ()) -> Query:
        """Returns a query with columns of `families`, or with any columns."""
        roll = self._c.random.random()
        if depth > 1 and roll < 0.1:
            return self._set_operation(outer, depth - 1, families)
        if depth > 1 and roll < 0.17:
            return self._with(outer, depth - 1, families)
        scope = outer.nested()
        return self.select(self.source(scope, depth), scope, depth, families)

    def exact(self, query: Query) -> Query:
        """Returns a query whose values can be stored."""
        if not query.node.loose or not any(TYPES[family].canonical for family in query.families):
            return query
        alias = self._c.name("x")
        return Query(Node(QUERY, "SELECT ", joined(query.columns(alias)), " FROM ", query.as_source(alias)),
                     query.families)

    def subquery(self, kind: str, family: str, outer: Scope, depth: int) -> Node:
        """Returns a subquery in parentheses. `kind` is scalar, column (for IN) or rows (for EXISTS)."""
        c, scope = self._c, outer.nested()
        scope.subquery = self.subquery if depth > 1 else None
        source = self.source(scope, depth)
        if kind != "scalar":
            return clause("(", self.select(source, scope, depth, [family]).node, ")")
        if c.chance(0.7):
            return Node(family, "(SELECT ", clause(self.aggregate(family, scope)), " FROM ", source,
                        self.where(scope, depth, 0.6), ")")
        query = self.select(source, scope, depth, [family], limit=" LIMIT 1")
        return canonical(Node(family, "(", query.node, ")"))

    def where(self, scope: Scope, depth: int = 2, probability: float = 0.65) -> Node:
        if not self._c.chance(probability):
            return optional()
        return optional(" WHERE ", self.expressions.condition(scope, max(depth, 1)))

    def relation(self, views: bool = True) -> Relation:
        """Picks a relation that is short enough to join."""
        c, schema = self._c, self._c.schema
        if views and schema.views and c.chance(0.3):
            return c.pick(schema.views)
        return c.pick(schema.partitions if schema.partitions and c.chance(0.05) else schema.short_tables)

    # FROM.

    def source(self, scope: Scope, depth: int) -> Node:
        """Returns the items of a FROM clause, and adds their columns to `scope`."""
        c = self._c
        count = c.pick([1, 1, 1, 2, 2, 3] if depth > 1 else [1, 1, 1, 2])
        if count == 1 and scope.level == 1 and not scope.outer and c.chance(0.3):
            relation = self.relation()
            scope.add(relation, "")
            self._add_whole_row(scope, relation.name)
            return clause(relation.name)
        if count == 2 and c.chance(0.3) and (by_name := self.join_by_name(scope)):
            return by_name
        source = self._item(scope, depth, lateral=False, views=scope.level == 1)
        for _ in range(count - 1):
            left, lateral = list(scope.columns), c.chance(0.12)
            item = self._item(scope, depth, lateral, views=scope.level == 1 and count == 2)
            kind = c.pick([*(JOINS[:4] if lateral else JOINS), "CROSS JOIN"])
            on = clause() if kind == "CROSS JOIN" else clause(" ON ", self._join_condition(scope, left, kind))
            source = clause(source, f" {kind} ", item, on)
        return source

    def join_by_name(self, scope: Scope) -> Node | None:
        """Returns a NATURAL or USING join, unless the common columns have different types."""
        c = self._c
        one, two = self.relation(views=False), self.relation(views=False)
        common = [(a, b) for a in one.columns for b in two.columns if a.name == b.name]
        if not common or any(a.family != b.family for a, b in common):
            return None
        left, right, kind = c.name("x"), c.name("x"), c.pick(JOINS)
        scope.add(one, left)
        scope.add(two, right)
        if c.chance(0.5):
            return clause(f"{one.name} AS {left} NATURAL {kind} {two.name} AS {right}")
        names = ", ".join(a.name for a, _ in c.some(common, 1, 2))
        return clause(f"{one.name} AS {left} {kind} {two.name} AS {right} USING ({names})")

    def _add_whole_row(self, scope: Scope, alias: str) -> None:
        if self._c.chance(0.15):
            family, text = self._c.pick([("jsonb", f"to_jsonb({alias})"), ("text", f"({alias})::text")])
            scope.columns.append(Node(family, text, column=True))

    def _item(self, scope: Scope, depth: int, lateral: bool, views: bool) -> Node:
        c, alias = self._c, self._c.name("x")
        visible = dataclasses.replace(scope, columns=list(scope.columns) * lateral, subquery=None)
        roll = c.random.random()
        functions = [r for r in c.schema.routines if r.returns_set and r.volatility in scope.volatility]
        if roll < 0.12 and functions and scope.calls:
            function = c.pick(functions)
            scope.columns.append(Node(function.result or "int", f"{alias}.c0", column=True))
            call = self.expressions.call(function, visible, 0)
            if function.result != "pair":
                return clause(call, f" AS {alias}(c0)")
            scope.columns.pop()
        if lateral or depth > 0 and roll < 0.2:
            query = self.query(visible, depth - 1 + c.chance(0.3))
            scope.columns += query.columns(alias)
            return clause("LATERAL " * lateral, query.as_source(alias))
        if roll > 0.96:
            scope.columns.append(Node("int", f"{alias}.c0", column=True))
            return clause(f"generate_series({c.random.randint(-3, 1)}, {c.random.randint(0, 4)}) "
                          f"AS {alias}(c0)")
        if roll > 0.9:
            query = self.values()
            scope.columns += query.columns(alias)
            return query.as_source(alias)
        relation = self.relation(views)
        scope.add(relation, alias)
        self._add_whole_row(scope, alias)
        return clause(f"{relation.name} AS {alias}")

    def values(self) -> Query:
        c = self._c
        families = [c.pick(c.families) for _ in range(2)]
        integers = TYPES["int"].pool + datatypes.EXTREMES["integer"] * 2

        def value(family: str) -> Node:
            if family == "int" and c.chance(0.8):
                return Literal(family, c.pick(integers), integers)
            return self.expressions.constant(family)

        rows = [clause("(", joined(map(value, families)), ")") for _ in range(c.random.randint(1, 5))]
        return Query(Node(QUERY, "VALUES ", listed(rows)), families)

    def _join_condition(self, scope: Scope, left: list[Node], kind: str) -> Node:
        c = self._c
        pairs = [(a, b) for a in left for b in scope.columns[len(left):] if a.type == b.type]
        inner = scope if kind == "JOIN" else dataclasses.replace(scope, subquery=None, calls=False, keys=[],
                                                                 predicates=[])
        if not pairs or kind != "FULL JOIN" and c.chance(0.25):
            # PostgreSQL needs an equality for a full join.
            return clause("true") if kind == "FULL JOIN" else self.expressions.condition(inner)
        a, b = c.pick(pairs)
        return clause(a.raw or a, " = ", b.raw or b,
                      c.maybe(0.3, " AND ", self.expressions.make("bool", inner, 1)))

    # SELECT.

    def select(self, source: Node, scope: Scope, depth: int, families: Sequence[str] = (),
               limit: str = "") -> Query:
        c = self._c
        where, grouping, roll = self.where(scope, depth), optional(), c.random.random()
        if roll < 0.25:
            grouping, scope = self._grouping(scope, families)
        elif roll < 0.35 and len(scope.columns) < 10:
            scope = self._windows(scope)
        outputs = self.outputs(scope, depth - 1, families)
        distinct = c.chance(0.12)
        if not limit and c.chance(0.2):
            limit = c.pick([" LIMIT 0", " LIMIT 1", " LIMIT 2", " LIMIT 5", " LIMIT 3 OFFSET 1", " OFFSET 2"])
        order = optional()
        if limit or c.chance(0.25 if scope.level == 1 else 0.05):
            keys = [] if distinct or not scope.columns or c.chance(0.5) else (
                c.pick(scope.keys) if scope.keys else [c.pick(scope.columns)])
            order = clause(self.order_by(len(outputs), keys), limit)
            order = order if limit == " LIMIT 1" else optional(order)
        node = Node(QUERY, "SELECT ", c.maybe(distinct, "DISTINCT "),
                    joined(outputs) if families else listed(outputs), " FROM ", source, where, grouping,
                    order, loose=distinct or bool(limit))
        return Query(node, [output.type for output in outputs])

    def outputs(self, scope: Scope, depth: int, families: Sequence[str] = ()) -> list[Node]:
        c, make = self._c, self.expressions.make
        if families:
            return [make(family, scope, depth) for family in families]
        outputs = [make(self.expressions.family(scope), scope, depth) for _ in range(c.random.randint(1, 3))]
        outputs += c.some(scope.columns, 0, 2)
        return outputs + [c.twin(c.pick(outputs))] * c.chance(0.15)

    def order_by(self, count: int, first: Sequence[Node] = ()) -> Node:
        """Orders by `first` in one direction, as an index could, and then by all `count` outputs."""
        c = self._c
        direction = c.pick(["", " DESC"])
        positions = [f"{i + 1}{c.pick(DIRECTIONS)}" for i in c.random.sample(range(count), count)]
        return clause(" ORDER BY ", *(optional(key, direction, ", ") for key in first), joined(positions))

    def _grouping(self, scope: Scope, families: Sequence[str]) -> tuple[Node, Scope]:
        """Returns GROUP BY and HAVING, and the scope of the select list."""
        c, flat = self._c, scope.flat()
        keys = [self.expressions.over_columns(flat, c.pick([0, 0, 1])) for _ in range(c.pick([0, 1, 1, 2]))]
        if flat.keys and c.chance(0.2):
            keys = list(c.pick(flat.keys))
        if keys and c.chance(0.2):
            keys.append(c.twin(keys[-1]))
        keys = list({str(key): key for key in keys}.values())
        # An aggregate in the select list keeps a query without GROUP BY to one row, and so does HAVING.
        aggregates = [self.aggregate(family, scope)
                      for family in [*families, "int", self.expressions.family(flat)]]
        aggregates += [c.twin(aggregate) for aggregate in aggregates if c.chance(0.5)]
        exact = [canonical(Node(key.type, key, column=True)) for key in keys]
        grouped = Scope(exact * 2 + aggregates, volatility=scope.volatility, calls=scope.calls,
                        level=scope.level)
        group_by: Part = clause(" GROUP BY ", joined(keys)) if keys else " GROUP BY ()"
        # If PostgreSQL folds a key to a constant, expressions over that key do not see its NULLs.
        may_fold = any(re.search(r"\bf\d+\(|coalesce\((?!x\d)|WHEN (true|false)", str(key)) for key in keys)
        if keys and c.chance(0.25) and not may_fold:
            sets = c.pick([clause("ROLLUP (", joined(keys), ")"), clause("CUBE (", joined(keys), ")"),
                           clause("GROUPING SETS ((", joined(keys), "), (", keys[-1], "), ())")])
            group_by = clause(" GROUP BY ", sets)
            grouped.columns.append(Node("int", "GROUPING(", joined(keys), ")", column=True))
        return clause(group_by, c.maybe(0.3, " HAVING ", self.expressions.make("bool", grouped, 1))), grouped

    def aggregate(self, family: str, scope: Scope, window: Node | None = None) -> Node:
        """Returns an aggregate, or with `window` a window function, whose result is exact."""
        c, flat = self._c, scope.flat()
        value = self.expressions.make(family, flat, c.pick([0, 1, 1, 2]))
        suffix = clause(c.maybe(0.2, " FILTER (WHERE ", self.expressions.make("bool", flat, 1), ")"),
                        window or "")
        distinct = "DISTINCT " if window is None and c.chance(0.3) else ""

        def call(*parts: Part) -> Node:
            return Node(family, clause(*parts), suffix, column=True)

        forms = [canonical(call(c.pick(["min(", "max("]), value, ")"))] * 2 * TYPES[family].has_min
        if family == "int":
            anything = self.expressions.over_columns(flat)
            forms += [call("count(*)"), call(f"count({distinct}", anything.raw or anything, ")"),
                      call(f"sum({distinct}(", value, ")::int)"), call("bit_or(", value, ")")]
        if family in ("numeric", "interval"):
            forms += [call("sum(", value, ")"), call("sum(", value, ")"), call("avg(", value, ")")]
        if family == "bool":
            forms += [call("bool_and(", value, ")"), call("bool_or(", value, ")")]
        if window is None:
            order = clause(" ORDER BY ", joined(datatypes.total_order([value])))
            if family == "text":
                forms.append(call(f"string_agg({distinct}", value, ", ','", order, ")"))
            if family == "jsonb":
                forms.append(call("jsonb_agg(", value, order, ")"))
            if family != "ints":
                forms.append(Node(family, "(", clause(call("array_agg(", value, order, ")")), ")[1]",
                                  column=True))
                forms.append(canonical(call("percentile_disc(0.5) WITHIN GROUP (ORDER BY ", value, ")")))
        return c.pick(forms) if forms else self.aggregate("int", scope, window)

    def _windows(self, scope: Scope) -> Scope:
        """Returns the scope of a select list with window functions."""
        c, flat = self._c, scope.flat()
        partition = c.maybe(0.6, "PARTITION BY ", self.expressions.over_columns(flat, c.pick([0, 0, 1])))
        key = self.expressions.over_columns(flat, 0)
        if c.chance(0.5):
            frames = list[Part](_PEER_FRAMES)
            direction = c.pick(DIRECTIONS)
            if key.type in ("int", "numeric"):
                frames.append(" RANGE BETWEEN 2 PRECEDING AND 1 FOLLOWING")
            if key.type in ("date", "timestamp", "timestamptz"):
                offset = datatypes.literal("interval", c.pick(["1 day", "24 hours", "1 mon", "30 days"]))
                frames += [clause(" RANGE ", offset, " PRECEDING")] * 3
            over = clause(" OVER (", partition, " ORDER BY ", key, direction, c.pick(frames), ")")
            calls = [Node("int", clause(c.pick(["rank()", "dense_rank()"]), over), column=True)]
        else:
            over = clause(" OVER (", partition, " ORDER BY ",
                          joined(datatypes.total_order([key, *scope.columns])), c.pick(_ROW_FRAMES), ")")
            value = self.expressions.over_columns(flat)
            name = c.pick(["lag", "lead", "first_value", "last_value"])
            calls = [Node("int", clause(c.pick(["row_number()", "ntile(3)"]), over), column=True),
                     Node(value.type, clause(f"{name}(", value, ")", over), column=True)]
        calls.append(self.aggregate(self.expressions.family(flat), scope, over))
        calls.append(c.twin(calls[-1]))
        return dataclasses.replace(flat, columns=scope.columns + calls * 3, keys=[], predicates=[])

    def _set_operation(self, outer: Scope, depth: int, families: Sequence[str]) -> Query:
        c = self._c
        first = self.query(outer, depth, families)
        parts: list[Part] = ["(", first.node, ")"]
        for _ in range(c.pick([1, 1, 2])):
            other = c.twin(first.node) if c.chance(0.3) else self.query(outer, depth, first.families).node
            parts.append(optional(f" {c.pick(SET_OPERATIONS)} (", other, ")"))
        if c.chance(0.3):
            parts.append(optional(self.order_by(len(first.families)), c.maybe(0.5, " LIMIT 4")))
        return Query(Node(QUERY, *parts, loose=True), first.families)

    def _with(self, outer: Scope, depth: int, families: Sequence[str]) -> Query:
        c, name = self._c, self._c.name("cte")
        inner, scope = self.query(outer, depth), outer.nested()
        aliases = [c.name("x") for _ in range(c.pick([1, 2]))]
        scope.columns = [column for alias in aliases for column in inner.columns(alias)]
        source = clause(f"{name} AS {aliases[0]}")
        if len(aliases) > 1:
            kind = c.pick(JOINS)
            source = clause(source, f" {kind} {name} AS {aliases[1]} ON ",
                            self._join_condition(scope, scope.columns[:len(inner.families)], kind))
        main = self.select(source, scope, depth, families)
        return Query(Node(QUERY, f"WITH {inner.heading(name)} AS ",
                          c.maybe(0.5, c.pick(["MATERIALIZED ", "NOT MATERIALIZED "])), "(",
                          clause(inner.node), ") ", main.node, loose=main.node.loose), main.families)
