"""Productions of queries and changes, and the ways to send and repeat them."""

import dataclasses
from collections.abc import Iterator

from .calls import Calls
from .changes import Changes
from .composites import Composites
from .context import Context
from .datatypes import TYPES
from .expressions import VOLATILE, Scope
from .nodes import QUERY, Node, clause, joined, listed
from .queries import Queries
from .schema import JOURNAL, Relation
from .shapes import Shapes, foreign
from .steps import Effect, Protocol, Step, Target, read, write

TEXT_RUNS = 3  # the plan cache keeps a text at its second run, and uses the plan from the third
_PROTOCOLS = [Protocol.SIMPLE] * 6 + [Protocol.EXTENDED, Protocol.PARAMETERS, Protocol.PREPARED,
                                      Protocol.PREPARED, Protocol.EXECUTE]


def observe(c: Context, *long_tables: Relation) -> Step:
    """Compares the rows of all short tables, and a checksum of each of `long_tables`."""
    queries = [f"SELECT * FROM {name}" for name in [*(t.name for t in c.schema.short_tables), JOURNAL]]
    queries += [f"SELECT count(*), sum(('x' || left(md5(t::text), 8))::bit(32)::int) FROM {table.name} AS t"
                for table in long_tables]
    return Step(listed(queries, "; "), Effect.READ, target=Target.OBSERVER, exact_errors=True)


def _as_text(statement: Node, exact_errors: bool = False) -> Step:
    return Step(statement, Effect.READ, runs=TEXT_RUNS, explain=True, exact_errors=exact_errors)


def send_query(c: Context, statement: Node) -> Iterator[Step]:
    """Runs a query repeatedly, then with other values, and keeps it for later."""
    step = Step(statement, Effect.READ, c.pick(_PROTOCOLS), runs=TEXT_RUNS, explain=True)
    c.history.append(step)
    yield step
    for _ in range(c.pick([0, 0, 1]) if step.protocol == Protocol.SIMPLE else c.pick([0, 1, 2])):
        yield Step(c.varied(statement), Effect.READ, step.protocol)


def send_change(c: Context, statement: Node, *long_tables: Relation) -> Iterator[Step]:
    """Runs a change, often again with other values, and compares the tables after each run."""
    step = Step(statement, Effect.WRITE, c.pick(_PROTOCOLS), explain=True)
    if not long_tables:
        c.history.append(step)
    for run in range(c.pick([1, 1, TEXT_RUNS])):
        yield Step(c.varied(statement), Effect.WRITE, step.protocol) if run else step
        yield observe(c, *long_tables)


def any_query(c: Context) -> Node:
    queries = Queries(c)
    return queries.query(queries.scope(VOLATILE), c.pick([1, 2, 2, 3])).node


def any_change(c: Context) -> Node:
    changes = Changes(c)
    return changes.by_key(changes.target()) if c.chance(0.25) else changes.make(changes.target())


def query(c: Context) -> Iterator[Step]:
    yield from send_query(c, any_query(c))


def page(c: Context) -> Iterator[Step]:
    composites, table = Composites(c), c.pick(c.schema.tables)
    yield from send_query(c, composites.point(table) if c.chance(0.15) else composites.page(table))


def index_query(c: Context) -> Iterator[Step]:
    for table, index in c.some([(t, index) for t in c.schema.tables for index in t.indexes], 1, 2):
        yield from send_query(c, Composites(c).by_index(table, index))


def partition_lookup(c: Context) -> Iterator[Step]:
    """Joins a few rows with a partitioned table, by the first columns of one of its indexes."""
    keyed = [(table, key) for table in c.schema.short_tables if table.kind == "p"
             for index in table.indexes if (key := table.key_columns(index))]
    if not keyed:
        return
    table, key = c.pick(keyed)
    key = key[:c.pick([1, len(key), len(key)])]
    # COALESCE gives each constant the type of its column.
    rows = listed([clause("(", joined([
        clause("COALESCE(", Changes(c).value(column), f", (NULL::{table.name}).{column.name})")
        for column in key]), ")") for _ in range(c.pick([2, 3, 5]))])
    source = clause(" FROM (VALUES ", rows, f") AS w ({', '.join(column.name for column in key)})")
    on = " AND ".join(f"x.{column.name} = w.{column.name}" for column in key)
    if c.chance(0.3):
        exists = f" WHERE {c.pick(['', 'NOT '])}EXISTS (SELECT FROM {table.name} AS x WHERE {on})"
        yield from send_query(c, clause("SELECT count(*)", source, exists))
    else:
        join = f" {c.pick(['JOIN', 'LEFT JOIN'])} {table.name} AS x ON {on}"
        yield from send_query(c, clause("SELECT x.*, x.tableoid::regclass::text", source, join))


def composite(c: Context) -> Iterator[Step]:
    yield from send_query(c, Composites(c).make())


def shape(c: Context) -> Iterator[Step]:
    composites = Composites(c)
    if c.chance(0.15):
        yield _as_text(c.pick([composites.clock, composites.guarded])(), exact_errors=True)
    else:
        yield _as_text(Shapes(c).make())


def scalars(c: Context) -> Iterator[Step]:
    """Evaluates expressions of constants, which the planner folds."""
    queries = Queries(c)
    yield from send_query(c, clause("SELECT ", listed(queries.outputs(Scope(), 2))))


def call(c: Context) -> Iterator[Step]:
    """Calls any built-in function or operator with edge values."""
    statement = Calls(c.random, c.catalog).make()
    text = str(statement)
    # PostgreSQL skips a strict function's other arguments if one is NULL, and folds constants first.
    yield Step(statement, Effect.READ, runs=TEXT_RUNS, optional_functions=True,
               exact_errors=" WHERE " not in text and "NULL" not in text)


def mistyped(c: Context) -> Iterator[Step]:
    """Replaces an expression of a query by a wrong one; both servers must reject it alike."""
    source, scope = Queries(c).relation(), Scope()
    scope.add(source, "x")
    expression = clause(Queries(c).expressions.make(c.pick(scope.columns).type, scope, 2))
    place = c.pick([node for node in expression.walk() if node.type in TYPES])
    place.parts = [c.pick(["'a'::text", "1", "date '2024-01-01'", "true", "nosuch", "'1'"])]
    yield read("SELECT ", str(expression), f" FROM {source.name} AS x")


def long_query(c: Context) -> Iterator[Step]:
    if c.schema.long_tables:
        composites = Composites(c)
        form = c.pick([composites.summary, composites.long_join, composites.long_join, composites.page])
        step = _as_text(form(c.pick(c.schema.long_tables)))
        yield dataclasses.replace(step, runs=1, protocol=c.pick(_PROTOCOLS))


def join_by_key(table: Relation) -> Step:
    """Returns a join of two long inputs in key order, which random conditions seldom are."""
    return _as_text(Node(QUERY, f"SELECT count(*), sum(y.a) FROM {table.name} AS x JOIN {table.name} AS y"
                                " ON x.a = y.a"))


def full_join_of_all(table: Relation) -> Step:
    """Returns a full join without an equality, which random queries seldom have."""
    return _as_text(Node(QUERY, f"SELECT count(*) FROM {table.name} AS x"
                                f" FULL JOIN {table.name} AS y ON true"))


def first_of_each_key() -> Iterator[Step]:
    """Skips through an index, for which random queries seldom find a fitting one."""
    yield write("CREATE TABLE pairs (a int, b int, PRIMARY KEY (a, b)); "
                "INSERT INTO pairs SELECT n % 3, n FROM generate_series(1, 9) AS n")
    yield _as_text(Node(QUERY, "SELECT DISTINCT ON (a) a, b FROM pairs ORDER BY a, b"))
    yield write("DROP TABLE pairs")


def spill(c: Context) -> Iterator[Step]:
    yield Step(Composites(c).spill(), Effect.READ, explain=True)


def change(c: Context) -> Iterator[Step]:
    yield from send_change(c, any_change(c))


def insert(c: Context) -> Iterator[Step]:
    """Keeps the tables from running empty."""
    changes, table = Changes(c), c.pick(c.schema.short_tables)
    yield from send_change(c, changes.insert_in_order(table) if c.chance(0.3) else
                           changes.insert_values(table, c.pick([1, 1, 2])))


def conversion(c: Context) -> Iterator[Step]:
    """Assigns constants of other types, which the column converts or rejects."""
    table, changes = c.pick(c.schema.short_tables), Changes(c)
    columns = table.writable_columns
    values = [c.pick(foreign(column.family)) if c.chance(0.4) else str(changes.value(column))
              for column in columns]
    # The row does not stay, because its values are outside of the pools.
    yield write(f"BEGIN; INSERT INTO {table.name} ({', '.join(column.name for column in columns)}) "
                f"VALUES ({', '.join(values)}) RETURNING *")
    yield write("ROLLBACK")


def long_change(c: Context) -> Iterator[Step]:
    if c.schema.long_tables:
        table = c.pick(c.schema.long_tables)
        scope = Scope(calls=False)
        scope.add(table, "")
        column = c.pick(table.writable_columns[1:] or table.columns)
        head = clause(f"DELETE FROM {table.name}") if c.chance(0.2) else clause(
            f"UPDATE {table.name} SET {column.name} = ", Changes(c).assigned(column, scope))
        yield write(head, f" WHERE {table.columns[0].name} % {c.pick([2, 11, 101])} = 0 AND ",
                    Queries(c).expressions.condition(scope, 1))
        yield observe(c, table)


def again(c: Context) -> Iterator[Step]:
    """Repeats earlier statements, whose cached plans have outlived writes, DDL and settings."""
    for step in c.some(c.history[-12:], 1, 3):
        yield dataclasses.replace(step, explain=False, runs=1)
        if step.effect == Effect.WRITE:
            yield observe(c)


def revisit(c: Context) -> Iterator[Step]:
    """Reads views and calls functions, whose meaning must have survived a change around them."""
    for view in c.some(c.schema.views, 3, 3):
        yield read(f"SELECT * FROM {view.name}")
    for function in c.some(c.schema.functions, 2, 2):
        yield read("SELECT ", Queries(c).expressions.call(function, Scope(), 0))
    if c.chance(0.5):
        yield from again(c)
