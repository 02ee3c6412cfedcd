"""Queries that need a particular structure to have one right answer, or to reach a particular plan."""

import dataclasses
from collections.abc import Callable

from . import datatypes
from .context import Context
from .datatypes import TYPES, canonical
from .expressions import COMPARISONS, VOLATILE, Scope
from .nodes import QUERY, Node, Part, clause, joined, listed, optional
from .queries import DIRECTIONS, JOINS, Queries
from .schema import Index, Relation

# The rows of a spilling query together exceed servers.SQL_MEMORY_MB.
_SPILL_ROWS, _SPILL_WIDTH = 3000, 8000


class Composites:
    def __init__(self, context: Context):
        self._c = context
        self._queries = Queries(context)
        self._expressions = self._queries.expressions

    def make(self) -> Node:
        return self._c.pick([self._distinct_on, self._star_join, self._recursive, self._filter_above,
                             self._locking, self._volatile, self._per_key, self._aggregates, self._whole_rows,
                             *[self._near_duplicates, self._semi_join] * 2])()

    def _scope(self, relation: Relation | None = None) -> tuple[Node, Scope]:
        """Returns a FROM clause, of `relation` or of anything, and its scope."""
        scope = self._queries.scope(VOLATILE).nested()
        if relation is None:
            return self._queries.source(scope, 1), scope
        alias = self._c.name("x")
        scope.add(relation, alias)
        return clause(f"{relation.name} AS {alias}"), scope

    def page(self, table: Relation) -> Node:
        """Returns part of a table, mostly in the order of an index."""
        c = self._c
        source, scope = self._scope(table)
        columns = c.some(scope.columns, 1, 8)
        keys = c.pick(scope.keys) if scope.keys and c.chance(0.7) else []
        order = optional(self._queries.order_by(len(columns), keys),
                         c.maybe(0.7, f" LIMIT {c.pick([1, 2, 3, 5, 1100])}", c.maybe(0.3, " OFFSET 2")))
        return Node(QUERY, "SELECT ", joined(columns), " FROM ", source,
                    self._queries.where(scope.flat(), 1, 0.7), order if c.chance(0.6) else "")

    def by_index(self, table: Relation, index: Index) -> Node:
        """Returns a query whose condition is on the keys of one index."""
        source, scope = self._scope(dataclasses.replace(table, indexes=[index]))
        condition = self._expressions.key_condition(scope.flat(), 1)
        return Node(QUERY, "SELECT * FROM ", source, " WHERE ", condition)

    def point(self, table: Relation) -> Node:
        """Returns a read of one row by its key."""
        keys = (table.key_columns(table.indexes[0]) if table.indexes else []) or table.columns[:1]
        tests = (clause(f"{key.name} = ", self._expressions.constant(key.family)) for key in keys)
        return Node(QUERY, f"SELECT * FROM {table.name} WHERE ", joined(tests, " AND "))

    def _aggregates(self) -> Node:
        return self.summary(self._queries.relation())

    def _near_duplicates(self) -> Node:
        """Prints two expressions that differ only in a constant, where the two constants are equal."""
        c = self._c
        source, scope = self._scope(self._queries.relation())
        make: Callable[[str, Scope], Node] = self._queries.aggregate
        if c.chance(0.2):
            make = self._expressions.make
        for _ in range(20):
            value = make(c.pick(["numeric", "interval", "timestamp", "text"]), scope.flat())
            if datatypes.equal_replacements(value):
                break
        return Node(QUERY, "SELECT (", value, ")::text, (", c.twin(value), ")::text FROM ", source)

    def summary(self, table: Relation) -> Node:
        """Returns aggregates of one table, which a scan can compute where the rows are."""
        c = self._c
        source, scope = self._scope(table)
        key = self._expressions.over_columns(scope.flat(), 0) if c.chance(0.4) else None
        family = self._expressions.family
        calls = [self._queries.aggregate(family(scope), scope) for _ in range(c.random.randint(1, 3))]
        calls += [c.twin(call) for call in calls if c.chance(0.5)]
        return Node(QUERY, "SELECT ", clause(key, ", ") if key else "", listed(calls), " FROM ", source,
                    self._queries.where(scope.flat()), " GROUP BY 1" if key else "")

    def long_join(self, table: Relation) -> Node:
        """Returns a join or subquery on the key of a long table, with few or many outer rows."""
        c = self._c
        outer, scope = self._scope(c.pick([table, table, self._queries.relation(views=False)]))
        inner, right = self._scope(table)
        numbers = [column for column in scope.columns if column.type == "int"] or [clause("1")]
        key = clause(numbers[0] if c.chance(0.5) else c.pick(numbers), " = ", right.columns[0],
                     c.maybe(0.4, " + 1"))
        both = Scope(scope.columns + right.columns, calls=False)
        condition = clause(key, c.maybe(0.3, " AND ", self._expressions.make("bool", both, 1)))
        where = self._queries.where(scope.flat(), 1, 0.4)
        if c.chance(0.4):
            source = clause(outer, f" {c.pick(JOINS)} ", inner, " ON ", condition, where)
        elif c.chance(0.7):
            source = clause(outer, c.pick([" WHERE EXISTS", " WHERE NOT EXISTS"]), " (SELECT FROM ", inner,
                            " WHERE ", condition, ")")
            both = scope
        else:
            value = self._queries.aggregate(self._expressions.family(right), right)
            source = clause("(SELECT (SELECT ", clause(value), " FROM ", inner, " WHERE ", condition,
                            ") FROM ", outer, where, ") AS s(c0)")
            both = Scope([Node(value.type, "s.c0", column=True)])
        return Node(QUERY, "SELECT count(*), ", self._queries.aggregate(self._expressions.family(both), both),
                    " FROM ", source)

    def spill(self) -> Node:
        """Returns a checksum of an operator's output, whose input does not fit in memory."""
        c = self._c
        rows = (f"(SELECT g % {c.pick([7, 1000, 2999])} AS k, g, "
                f"repeat(md5((g % {c.pick([2500, 5000])})::text), {_SPILL_WIDTH // 32}) AS w "
                f"FROM generate_series(1, {_SPILL_ROWS}) AS g)")
        query = c.pick([
            f"SELECT g, w FROM {rows} AS a ORDER BY w{c.pick(DIRECTIONS)}, g OFFSET 100",
            f"SELECT min(g), w FROM {rows} AS a GROUP BY w", f"SELECT DISTINCT k, w FROM {rows} AS a",
            f"SELECT a.g + b.k, b.w FROM {rows} AS a {c.pick(JOINS)} {rows} AS b ON a.w = b.w AND a.k > 2",
            f"SELECT rank() OVER (PARTITION BY k ORDER BY w), w FROM {rows} AS a",
            f"SELECT k, w FROM {rows} AS a {c.pick(['EXCEPT', 'INTERSECT ALL', 'UNION'])} "
            f"SELECT 1, w FROM {rows} AS b",
            f"WITH a AS MATERIALIZED {rows} SELECT g, w FROM a UNION ALL SELECT k, w FROM a"])
        return Node(QUERY, f"SELECT count(*), sum(n), sum(n * ascii(w)) FROM ({query}) AS s(n, w)")

    def clock(self) -> Node:
        """Compares two ways to read the transaction's time, which no cache may freeze."""
        readings = ["now()", "current_timestamp", "transaction_timestamp()", "'now'::timestamptz",
                    "lower('[now,)'::tstzrange)", "('{now}'::timestamptz[])[1]"]
        if self._c.chance(0.3):
            readings = ["current_date", "'today'::date", "now()::date", "('{today}'::date[])[1]",
                        "upper('(,today)'::daterange)", "('tomorrow'::date - 1)"]
        return Node(QUERY, f"SELECT {self._c.pick(readings)} = {self._c.pick(readings)}")

    def guarded(self) -> Node:
        """Returns a query that must not fail, because a condition guards its division."""
        c = self._c
        source, scope = self._scope(self._queries.relation(views=False))
        number = c.pick([column for column in scope.columns if column.type == "int"] or [clause("1")])
        quotient: Part = f"10 / {number}"
        functions = [f for f in c.schema.functions if f.parameters == ["int"] and f.volatility == "i"]
        if functions and c.chance(0.5):
            quotient = f"{c.pick(functions).name}({quotient})"
        return Node(QUERY, "SELECT ", c.pick([
            f"CASE WHEN {number} <> 0 THEN {quotient} END", f"count({quotient}) FILTER (WHERE {number} <> 0)",
            f"CASE WHEN {number} = 0 THEN NULL ELSE (SELECT {quotient}) END",
            f"coalesce(CASE WHEN {number} = 0 THEN 'zero' END, ({quotient})::text)"]), " FROM ", source)

    def _whole_rows(self) -> Node:
        """Passes whole rows through an expression that keeps their type, and takes them apart again."""
        c = self._c
        table = self._queries.relation()
        rows, field = clause(f"{table.name} AS x"), c.pick(table.columns).name
        return Node(QUERY, c.pick([
            clause(f"SELECT (u).{field} FROM (SELECT unnest(ARRAY(SELECT x FROM ", rows, ")) AS u) AS s"),
            clause(f"SELECT (r).{field} FROM (SELECT unnest(array_agg(x)) AS r FROM ", rows, ") AS s"),
            clause(f"SELECT (CASE WHEN x.{field} IS NOT NULL THEN x END).{field} FROM ", rows),
            clause(f"SELECT ((SELECT x)).{field} FROM ", rows),
            clause(f"SELECT (lag(x, 0) OVER ()).{field} FROM ", rows)]))

    def _distinct_on(self) -> Node:
        c = self._c
        source, scope = self._scope()
        keys = c.some(scope.columns, 1, 2)
        outputs = self._queries.outputs(scope.flat(), 1)
        return Node(QUERY, "SELECT DISTINCT ON (", joined(keys), ") ", joined(outputs), " FROM ", source,
                    self._queries.where(scope), " ORDER BY ",
                    joined([*(clause(key, c.pick(DIRECTIONS)) for key in keys),
                            *(f"{i + 1}{c.pick(DIRECTIONS)}" for i in range(len(outputs)))]))

    def _semi_join(self) -> Node:
        c = self._c
        (outer, left), (inner, right) = (self._scope(self._queries.relation()) for _ in range(2))
        pairs = [(a, b) for a in left.columns for b in right.columns if a.type == b.type]
        a, b = c.pick(pairs or [(left.columns[0], left.columns[0])])
        return Node(QUERY, "SELECT * FROM ", outer, c.pick([" WHERE EXISTS", " WHERE NOT EXISTS"]),
                    " (SELECT FROM ", inner, " WHERE ", a, f" {c.pick(COMPARISONS)} ", b,
                    c.maybe(0.3, " AND ", self._expressions.condition(right.flat(), 1)), ")")

    def _per_key(self) -> Node:
        """Returns one row for each value of an index's first key, which a scan can skip to."""
        c = self._c
        source, scope = self._scope(c.pick(c.schema.tables))
        keys = c.pick([key for key in scope.keys if len(key) > 1] or [c.some(scope.columns, 2, 2)])
        if len(keys) > 1 and TYPES[keys[1].type].has_min and c.chance(0.5):
            return Node(QUERY, "SELECT ", keys[0], c.pick([", min(", ", max("]), keys[1], ") FROM ", source,
                        " GROUP BY 1")
        return Node(QUERY, "SELECT DISTINCT ON (", keys[0], ") ", joined(keys), " FROM ", source,
                    " ORDER BY ", joined(keys))

    def _star_join(self) -> Node:
        scope = self._queries.scope().nested()
        source = self._queries.join_by_name(scope) or self._queries.source(scope, 2)
        # DISTINCT allows for the merged column of equal values, which may come from either side.
        return Node(QUERY, "SELECT DISTINCT * FROM ", source, self._queries.where(scope))

    def _recursive(self) -> Node:
        c = self._c
        start = self._queries.exact(self._queries.query(self._queries.scope(), 1, ["int"]))
        source, scope = self._scope(self._queries.relation(views=False))
        scope.columns.append(Node("int", "walk.n", column=True))
        cycle = c.chance(0.2)
        return Node(QUERY, "WITH RECURSIVE walk(n, depth) AS ((SELECT c0::bigint, 0 FROM ",
                    start.as_source("s"), f" ORDER BY 1 LIMIT 3) {c.pick(['UNION', 'UNION ALL'])} SELECT (",
                    self._expressions.make("int", scope.flat(), 1), ")::bigint, depth + 1 FROM walk JOIN ",
                    source, " ON ", self._expressions.make("bool", scope.flat(), 1), " WHERE depth < 2)",
                    " CYCLE n SET seen USING path" * cycle, " SELECT * FROM walk")

    def _filter_above(self) -> Node:
        """Tells equal values apart above an operator that merges them.

        Which value represents a class is unspecified, but a filter can only remove rows from the result.
        """
        c = self._c
        source, scope = self._scope()
        key = c.pick([column for column in scope.columns if TYPES[column.type].equal] or scope.columns)
        keys = clause("SELECT ", key, ", 1 FROM ", source)
        other = datatypes.literal(key.type, c.pick(TYPES[key.type].pool))
        inner = c.pick([
            clause("SELECT ", key, ", count(*) FROM ", source, " GROUP BY 1"),
            clause("SELECT ", key, ", count(*) OVER (PARTITION BY ", key, ") FROM ", source),
            clause(keys, c.pick([" EXCEPT ", " EXCEPT ALL "]), "SELECT ", other, ", 1"),
            clause(keys, " EXCEPT ", keys, self._queries.where(scope.flat(), 1, 1))])
        value = Node(key.type, "s.k", column=True)
        select = clause("SELECT ", canonical(value), ", n FROM (", inner, ") AS s(k, n)")
        return Node(QUERY, "SELECT count(*) FROM (", select, " WHERE ",
                    self._expressions.distinguishing_test(value), " EXCEPT ALL ", select, ") AS extra")

    def _locking(self) -> Node:
        c = self._c
        source, scope = self._scope(c.pick(c.schema.short_tables))
        return Node(QUERY, "SELECT * FROM ", source, self._queries.where(scope.flat()),
                    f" FOR {c.pick(['UPDATE', 'NO KEY UPDATE', 'SHARE', 'KEY SHARE'])}")

    def _volatile(self) -> Node:
        """Counts how often a volatile function runs."""
        c = self._c
        source, scope = self._scope(self._queries.relation(views=False))
        call, column = c.pick(["gen_random_uuid()", "nextval('counter')"]), c.pick(scope.columns)
        rows = c.pick([
            clause(source, f", LATERAL (SELECT {call} AS u, ", column, ") AS s"),
            clause(f"(SELECT {call} AS u FROM ", source, ") AS s"),
            clause(f"(SELECT (SELECT {call}) AS u FROM ", source, ") AS s"),
            clause(f"(WITH w AS (SELECT {call} AS u FROM ", source, ") TABLE w UNION ALL TABLE w) AS s"),
            clause(f"(SELECT unnest(ARRAY[{call}, {call}]) AS u FROM ", source, ") AS s")])
        return Node(QUERY, "SELECT count(*), count(DISTINCT u) FROM ", rows)
