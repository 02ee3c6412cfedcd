"""Random INSERT, UPDATE, DELETE and MERGE whose effect does not depend on the order of rows."""

import dataclasses
from collections.abc import Callable, Sequence

from . import datatypes
from .context import Context
from .expressions import STABLE, VOLATILE, Scope
from .nodes import Literal, Node, Part, clause, joined, listed, optional
from .queries import Queries
from .schema import JOURNAL, SIMPLE_PREFIX, Column, Relation

# Conversions that keep a computed value small enough for its column, and close to the pools.
_BOUNDED = {"int": ("(", " % 10)"), "numeric": ("(", " % 1000)"), "text": ("left(", ", 8)"),
            "ints": ("(", ")[1:4]")}


class Changes:
    def __init__(self, context: Context, variables: Sequence[Node] = ()):
        """`variables` are the parameters of the routine that contains the statement."""
        self._c = context
        self._queries = Queries(context)
        self._expressions = self._queries.expressions
        self._variables = list(variables)

    def target(self) -> Relation:
        c, schema = self._c, self._c.schema
        views = [view for view in schema.views if view.name.startswith(SIMPLE_PREFIX) or c.chance(0.3)]
        others = [r for r in views * 3 + schema.partitions if r.updatable and r.writable_columns]
        return c.pick(others if others and c.chance(0.25) else schema.short_tables)

    def make(self, table: Relation, returning: bool = True) -> Node:
        c = self._c
        if table.kind != "v" and c.chance(0.08):
            return self._merge(table)
        if returning and c.chance(0.12):
            return self._in_cte(table)
        return clause(self._plain(table), self._returning(table) if returning else "")

    def value(self, column: Column) -> Node:
        """Returns a constant that takes its type from the column."""
        if self._c.chance(0.01 if column.not_null else 0.15):
            return clause("NULL")
        return Literal(column.family, self._c.pick(column.pool), column.pool)

    def insert_values(self, table: Relation, rows: int, computed: bool = False) -> Node:
        c = self._c
        columns = [column for column in table.writable_columns if column.not_null or c.chance(0.9)]
        columns = columns or table.writable_columns
        scope = Scope(outer=self._variables)

        def value(column: Column) -> Part:
            if computed and c.chance(0.4):
                return self.assigned(column, scope)
            return "DEFAULT" if not column.not_null and c.chance(0.04) else self.value(column)

        return self._values(table, columns, value, rows)

    def insert_in_order(self, table: Relation) -> Node:
        """Returns an INSERT whose volatile functions see the rows before theirs."""
        c = self._c
        scope = Scope(volatility=VOLATILE)
        writers = [r for r in c.schema.routines if r.writes]

        def value(column: Column) -> Node:
            if writers and column.family == "int" and c.chance(0.5):
                return self._expressions.call(c.pick(writers), Scope(), 0)
            return self.assigned(column, scope)

        return self._values(table, table.writable_columns, value, c.pick([1, 2, 3]))

    def by_key(self, table: Relation) -> Node:
        """Returns the kind of statement that applications send most, which has fast paths."""
        c = self._c
        keys = table.key_columns(table.indexes[0]) if table.indexes else []
        keys = keys or table.columns[:1]
        where = clause(" WHERE ", joined((clause(f"{k.name} = ", self.value(k)) for k in keys), " AND "))
        others = [column for column in table.writable_columns if column not in keys]
        indexed = [column for index in table.indexes for column in table.key_columns(index)]
        others = [column for column in others if column not in indexed or c.chance(0.3)] or others
        if not others or c.chance(0.1):
            return clause(f"DELETE FROM {table.name}", where)
        column = c.pick(others)
        value = self.assigned(column, Scope([x.reference() for x in table.columns], calls=False))
        return clause(f"UPDATE {table.name} SET {column.name} = ", value, where, c.maybe(0.3, " RETURNING *"))

    def merge_by_source(self, table: Relation) -> Node:
        scope = self._scope(table).flat()
        actions: list[Part] = ["DELETE", "DO NOTHING", self._merge_update(table, scope)]
        return clause(self._merge(table), " WHEN NOT MATCHED BY SOURCE AND ",
                      self._expressions.condition(scope, 1), " THEN ", self._c.pick(actions))

    def assigned(self, column: Column, scope: Scope) -> Node:
        c = self._c
        functions = [f for f in c.schema.functions
                     if f.result == column.family and f.volatility in scope.volatility and scope.calls]
        if functions and c.chance(0.4):
            value = self._expressions.call(c.pick(functions), scope, 0)
        elif c.chance(0.35):
            return self.value(column)
        else:
            value = self._expressions.make(column.family, scope, c.pick([1, 1, 2]))
        before, after = _BOUNDED.get(column.family, ("", ""))
        return clause(before, value, after)

    def _plain(self, table: Relation) -> Node:
        c = self._c
        roll = c.random.random()
        if roll < 0.35:
            return clause(self.insert_values(table, c.pick([1, 1, 1, 2, 3]), c.chance(0.4)),
                          self._conflict(table))
        if roll < 0.5:
            return self._insert_query(table)
        return self._update(table) if roll < 0.88 else self._delete(table)

    def _scope(self, table: Relation) -> Scope:
        scope = Scope(outer=self._variables, subquery=self._queries.subquery, volatility=STABLE, level=1)
        scope.add(table, table.name)
        return scope

    @staticmethod
    def _into(table: Relation, columns: Sequence[Column]) -> str:
        return f"INSERT INTO {table.name} ({', '.join(column.name for column in columns)}) "

    def _values(self, table: Relation, columns: Sequence[Column], value: Callable[[Column], Part],
                rows: int) -> Node:
        return clause(self._into(table, columns), "VALUES ",
                      listed(clause("(", joined(map(value, columns)), ")") for _ in range(rows)))

    def _returning(self, table: Relation) -> Node:
        c, scope = self._c, self._scope(table)
        if c.chance(0.5):
            return c.maybe(0.5, f" RETURNING {table.name}.*")
        readers = c.some([f for f in c.schema.functions if f.volatility == "s"], 0, 2)
        calls = [self._expressions.call(function, scope, 0) for function in readers]
        return optional(" RETURNING ", listed(self._queries.outputs(scope, 1) + calls))

    def _insert_query(self, table: Relation) -> Node:
        c, columns = self._c, table.writable_columns
        scope = dataclasses.replace(self._queries.scope(), outer=self._variables).nested()
        conflict = self._conflict(table)
        if c.chance(0.4):
            source = clause(f"generate_series(1, {c.random.randint(1, 4)}) AS g(n)")
            scope.columns.append(Node("int", "g.n", column=True))
            rest = self._queries.where(scope, 1, 0.2)
            rest = clause(rest, " ORDER BY g.n") if conflict.parts else rest
        else:
            source = self._queries.source(scope, 1)
            rest = clause(self._queries.where(scope), " ORDER BY ",
                          joined(datatypes.total_order(scope.columns)), " LIMIT 4")
        return clause(self._into(table, columns), "SELECT ",
                      joined(self.assigned(column, scope) for column in columns), " FROM ", source, rest,
                      conflict)

    def _conflict(self, table: Relation) -> Node:
        c = self._c
        targets = [(f"({', '.join(f'({key})' if '(' in key else key for key, _ in index.keys)})"
                    + (f" WHERE {index.predicate}" if index.predicate else ""))
                   for index in table.indexes if index.unique]
        if table.kind == "v":
            targets = [f"({table.columns[0].name})"] * c.chance(0.5)
        if not targets or c.chance(0.3):
            return optional()
        if c.chance(0.4):
            return optional(" ON CONFLICT ", c.maybe(0.4, c.pick(targets), " "), "DO NOTHING")
        scope = self._scope(table)
        scope.columns += [column.reference("excluded") for column in table.writable_columns]
        return optional(f" ON CONFLICT {c.pick(targets)} DO UPDATE SET ", self._assignments(table, scope),
                        self._queries.where(scope, 1, 0.3))

    def _assignments(self, table: Relation, scope: Scope) -> Node:
        c = self._c
        unique = [column for index in table.indexes if index.unique for column in table.key_columns(index)]
        others = [column for column in table.writable_columns if column not in unique]
        columns = c.some(others if others and c.chance(0.75) else table.writable_columns, 1, 2)
        values = [self._default(table, column) if c.chance(0.06) else self.assigned(column, scope)
                  for column in columns]
        if c.chance(0.1):
            return clause(f"({', '.join(column.name for column in columns)}) = ROW(", joined(values), ")")
        return listed(clause(f"{column.name} = ", value) for column, value in zip(columns, values))

    def _default(self, table: Relation, column: Column) -> Node:
        may_be_generated = table.kind == "v" and any(
            other.family == column.family and not other.writable
            for base in self._c.schema.tables for other in base.columns)
        avoided = may_be_generated and not self._c.allows("view-generated-default")
        return clause("NULL" if avoided else "DEFAULT")

    def _keyed_source(self, scope: Scope) -> tuple[Node, Node]:
        """Returns a source with at most one row for each target row, and its join condition."""
        c, inner, alias = self._c, self._queries.scope().nested(), self._c.name("x")
        column = c.pick(scope.columns)
        source = self._queries.source(inner, 1)
        key = self._expressions.make(column.type, inner.flat(), 0)
        aggregate = self._queries.aggregate(self._expressions.family(scope), inner)
        scope.columns += [datatypes.canonical(Node(key.type, f"{alias}.c0", column=True)),
                          Node(aggregate.type, f"{alias}.c1", column=True)]
        return (clause("(SELECT ", key, ", ", clause(aggregate), " FROM ", source,
                       f" GROUP BY 1) AS {alias}(c0, c1)"), clause(column, f" = {alias}.c0"))

    def _update(self, table: Relation) -> Node:
        scope = self._scope(table)
        if self._c.chance(0.15):
            source, condition = self._keyed_source(scope)
            return clause(f"UPDATE {table.name} SET ", self._assignments(table, scope), " FROM ", source,
                          " WHERE ", condition)
        return clause(f"UPDATE {table.name} SET ", self._assignments(table, scope),
                      self._queries.where(scope, 2, 0.85))

    def _delete(self, table: Relation) -> Node:
        scope = self._scope(table)
        source, condition = self._keyed_source(scope) if self._c.chance(0.2) else (
            None, self._expressions.condition(scope))
        return clause(f"DELETE FROM {table.name}", clause(" USING ", source) if source else "", " WHERE ",
                      condition, optional(" AND ", self._expressions.condition(scope)))

    def _merge_update(self, table: Relation, scope: Scope) -> Part:
        # PostgreSQL puts a row that changes partitions into the transition tables of the other actions.
        if self._c.may_capture_moved_rows and table.kind != "r":
            table = dataclasses.replace(table, columns=[
                column for column in table.writable_columns if column.name not in table.partition_keys])
            if table.kind != "p" or not table.columns:
                return "DO NOTHING"
        return clause("UPDATE SET ", self._assignments(table, scope))

    def _merge(self, table: Relation) -> Node:
        c, scope = self._c, self._scope(table)
        source, condition = self._keyed_source(scope)
        unmatched = Scope(scope.columns[-2:])
        columns = table.writable_columns
        actions = [
            clause("WHEN MATCHED AND ", self._expressions.make("bool", scope, 1), " THEN ",
                   c.pick(["DELETE", "DO NOTHING"])),
            clause("WHEN MATCHED THEN ", self._merge_update(table, scope)),
            clause(f"WHEN NOT MATCHED THEN INSERT ({', '.join(column.name for column in columns)}) VALUES (",
                   joined(self.assigned(column, unmatched) for column in columns), ")")]
        return clause(f"MERGE INTO {table.name} USING ", source, " ON ", condition, " ",
                      listed([action for action in actions if c.chance(0.7)] or actions, " "))

    def _in_cte(self, table: Relation) -> Node:
        main = self._c.pick(["SELECT count(*) FROM changed", "SELECT * FROM changed",
                             f"SELECT * FROM changed UNION ALL SELECT * FROM {table.name}", "SELECT 1",
                             f"INSERT INTO {JOURNAL} SELECT 'changed', changed::text FROM changed"])
        return clause("WITH changed AS (", self._plain(table), f" RETURNING {table.name}.*) {main}")
