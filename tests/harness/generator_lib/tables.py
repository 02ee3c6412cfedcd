"""Productions that create, fill, index, split and alter tables."""

import itertools
import re
from collections.abc import Callable, Iterator

from . import statements
from .changes import Changes
from .context import Context
from .datatypes import TYPES
from .expressions import IMMUTABLE, IMMUTABLE_TEXT, Expressions, Scope
from .nodes import Node, Part, clause, joined, listed, optional, quoted
from .schema import LONG_PREFIX, Column, Relation
from .steps import Step, ddl, steno_only, write

# Few names, so that tables share some, and a new column often collides with a name in a stored query.
COLUMN_NAMES = list("bcdefghj")
# Around the thresholds: 100 outer rows for decorrelation, a scan cost of 2,000, and 4,096 lookups.
LONG_SIZES = [90, 150, 150, 1100, 2500, 4500]
_HASHABLE = ("int", "bool", "text", "bytea", "uuid", "date", "timestamp", "timestamptz")
_INVERTED = {"jsonb": ["", " jsonb_path_ops"], "ints": [""], "text": [" gin_trgm_ops"]}
_ACTIONS = ["CASCADE", "CASCADE", "SET NULL", "SET DEFAULT", "RESTRICT", "NO ACTION"]
_WIDER = {"smallint": "integer", "integer": "bigint", "character varying(8)": "text", "real": "float8",
          "numeric(30,2)": "numeric", "date": "timestamp", "timestamp without time zone": "timestamptz",
          "interval day": "interval"}


def _column(c: Context, name: str, not_null: bool = False) -> Column:
    declared = c.random.choices(list(c.types), [weight for _, weight in c.types.values()])[0]
    if c.chance(0.9):
        declared = c.column_types.setdefault(name, declared)
    return Column(name, declared, c.types[declared][0], not_null)


def _keyable(columns: list[Column]) -> list[Column]:
    return [column for column in columns if column.family != "pair"]


def _row_scope(columns: list[Column], calls: bool = True) -> Scope:
    """Returns the scope of checks, generated columns and indexes."""
    return Scope([column.reference() for column in _keyable(columns)], volatility=IMMUTABLE, calls=calls)


def _definition(c: Context, column: Column, others: list[Column]) -> Node:
    changes = Changes(c)
    if others and column.family != "pair" and c.chance(0.06):
        value = changes.assigned(column, _row_scope([x for x in others if x.writable][:1]))
        return clause(f"{column.name} {column.declared}",
                      optional(" GENERATED ALWAYS AS (", value, ") STORED"))
    return clause(f"{column.name} {column.declared}", c.maybe(column.not_null, " NOT NULL"),
                  c.maybe(0.25, " DEFAULT ", changes.value(column)))


def _partitions(c: Context, name: str, key: Column, method: str) -> Iterator[Step]:
    values = c.some(TYPES[key.family].values, 3, 4)
    if method == "HASH":
        bounds = [f"FOR VALUES WITH (MODULUS 3, REMAINDER {i})" for i in range(3)]
    elif method == "LIST":
        bounds = [f"FOR VALUES IN ({', '.join(map(quoted, values[1:]))})",
                  f"FOR VALUES IN ({quoted(values[0])}{', NULL' * c.chance(0.5)})", "DEFAULT"]
    else:
        order: Callable[[str], float | str] = float if key.family == "int" else str
        limits = ["MINVALUE", *map(quoted, sorted(values[:2], key=order))]
        bounds = [f"FOR VALUES FROM ({a}) TO ({b})" for a, b in itertools.pairwise(limits)]
        bounds.append("DEFAULT" if c.chance(0.5) else f"FOR VALUES FROM ({limits[-1]}) TO (MAXVALUE)")
    for number, bound in enumerate(bounds):
        part, nested = f"{name}_part{number}", c.chance(0.12)
        yield ddl(f"CREATE TABLE {part} PARTITION OF {name} {bound}" + " PARTITION BY HASH (a)" * nested)
        for i in range(2 * nested):
            yield ddl(f"CREATE TABLE {part}_{i} PARTITION OF {part} "
                      f"FOR VALUES WITH (MODULUS 2, REMAINDER {i})")


def create_table(c: Context) -> Iterator[Step]:
    name = c.name("t")
    columns = [Column("a", "integer", "int")]
    columns += [_column(c, column, c.chance(0.12)) for column in sorted(c.some(COLUMN_NAMES, 2, 5))]
    key = c.some(columns, 1, 2) if c.chance(0.25) else columns[:c.pick([0, 1, 1, 1, 2])]
    by = c.pick([column for column in columns if "COLLATE" not in column.declared
                 and column.family in ("int", "text", "date", "timestamp", "timestamptz", "numeric")])
    method = c.pick(["RANGE", "LIST", "HASH" if by.family in _HASHABLE else "LIST"]) * c.chance(0.25)
    if method and key:
        key = list(dict.fromkeys([columns[0], *key, by]))
    key = _keyable(key)
    items: list[Part] = [_definition(c, column, [] if column in [*key, by] else columns[:at])
                         for at, column in enumerate(columns)]
    items += [f"PRIMARY KEY ({', '.join(column.name for column in key)})"] * bool(key)
    yield ddl(f"CREATE TABLE {name} (", listed(items), ")",
              f" PARTITION BY {method} ({by.name})" * bool(method))
    if method:
        yield from _partitions(c, name, by, method)
    table = c.schema.find(name)
    for _ in range(c.pick([0, 2, 2, 3, 3]) if table else 0):
        assert table
        yield write(Changes(c).insert_values(table, 5), " ON CONFLICT DO NOTHING")


def create_long_table(c: Context) -> Iterator[Step]:
    name, columns = c.name(LONG_PREFIX), [_column(c, column) for column in sorted(c.some(COLUMN_NAMES, 3, 3))]
    columns = [column for column in columns if column.declared != "bounded"]
    yield ddl(f"CREATE TABLE {name} (a integer PRIMARY KEY",
              *(f", {column.name} {column.declared}" for column in columns), ")")
    values = []
    for column in columns:
        pool = [f"{quoted(value)}::{TYPES[column.family].sql}" for value in column.pool]
        branches = " ".join(f"WHEN {at} THEN {value}" for at, value in enumerate(pool))
        values.append(f", CASE g / {c.pick([1, 3, 7])} % {len(pool) + 1} {branches} END")
    yield write(f"INSERT INTO {name} SELECT g - 10", *values,
                f" FROM generate_series(1, {c.pick(LONG_SIZES)}) g")


def create_index(c: Context) -> Iterator[Step]:
    """Names each index for its kind, which is how the coverage report tells them apart."""
    table = c.pick(c.schema.tables)
    expressions, scope = Expressions(c), _row_scope(table.columns, calls=c.chance(0.2))
    columns = c.some(_keyable(table.columns), 1, 3)
    if not columns:
        return
    keys: list[Part] = [x.name + c.pick(["", "", " DESC", " DESC", " NULLS FIRST"]) for x in columns]
    kind = c.pick(["plain", "partial", "partial", "expression", "covering", "gin", "gin"])
    using, rest = "", []
    inverted = [column for column in table.columns if column.family in _INVERTED]
    if kind == "gin" and inverted:
        column = c.pick(inverted)
        using, keys = " USING gin", [column.name + c.pick(_INVERTED[column.family])]
    elif kind == "gin" and columns[0].family in ("money", "bits"):  # PostgreSQL cannot hash these
        kind = "plain"
    elif kind == "gin":
        kind, using, keys = "hash", " USING hash", [columns[0].name]
    elif kind == "expression":
        keys[0] = clause("(", expressions.over_columns(scope), ")")
    elif kind == "covering":
        rest.append(optional(f" INCLUDE ({c.pick(table.columns).name})"))
    unique = not using and not table.is_long and c.chance(0.15)
    rest.append(c.maybe(0.3 * unique, " NULLS NOT DISTINCT"))
    if kind == "partial":
        on_key = _row_scope(columns[:1], calls=False)
        predicate = expressions.make("bool", on_key if c.chance(0.6) else scope, 1)
        if columns[0].family in IMMUTABLE_TEXT and c.chance(0.6):
            predicate = expressions.distinguishing_test(on_key.columns[0])
        rest.append(optional(" WHERE ", predicate))
    yield ddl(f"CREATE {'UNIQUE ' * unique}INDEX {c.name(kind)} ON {table.name}{using} (", listed(keys), ")",
              *rest)


def foreign_key(c: Context) -> Iterator[Step]:
    """References only older tables, because the effect of a cycle of actions depends on their order."""
    candidates = []
    for parent, child in itertools.combinations(c.schema.short_tables, 2):
        for index in parent.indexes:
            keys = parent.key_columns(index)
            fitting = [[x for x in child.writable_columns if x.declared == key.declared] for key in keys]
            # Only PostgreSQL refuses a column that is referenced twice.
            is_plain = len({key.name for key in keys}) == len(index.keys)
            if index.unique and not index.predicate and is_plain and all(fitting):
                candidates.append((parent, child, keys, [c.pick(columns) for columns in fitting]))
    if not candidates:
        return
    parent, child, keys, columns = c.pick(candidates)
    ours, theirs = (", ".join(column.name for column in names) for names in (columns, keys))
    valid = child.kind == "p" or c.chance(0.7)
    if valid:
        yield write(f"DELETE FROM {child.name} WHERE (({ours}) IN (SELECT {theirs} FROM {parent.name})) "
                    "IS NOT TRUE")
    # An action cannot move a row to another partition.
    # PostgreSQL's actions are UPDATE statements, which fail if the key has a column twice.
    only_checks = child.kind == "p" or len({column.name for column in columns}) < len(columns)
    actions = _ACTIONS[-2:] if only_checks else _ACTIONS
    yield ddl(f"ALTER TABLE {child.name} ADD FOREIGN KEY ({ours}) REFERENCES {parent.name} ({theirs})",
              c.maybe(0.15, " MATCH FULL"), optional(f" ON DELETE {c.pick(actions)}"),
              optional(f" ON UPDATE {c.pick(actions)}"), c.maybe(0.2, " DEFERRABLE INITIALLY DEFERRED"),
              " NOT VALID" * (not valid))


def _add_column(c: Context, table: Relation) -> Node:
    taken = {column.name for column in table.columns}
    used = [name for t in c.schema.short_tables for name in [t.name, *(x.name for x in t.columns * 3)]]
    names = [name for name in COLUMN_NAMES + used if name not in taken]
    return clause("ADD COLUMN ", _definition(c, _column(c, c.pick(names or ["k"])), table.columns))


def _add_constraint(c: Context, table: Relation) -> Node:
    columns = c.some(_keyable(table.columns), 1, 2) or table.columns
    names = ", ".join(column.name for column in columns)
    ranges = [column.name for column in table.columns if column.family in ("range", "period")]
    if ranges and table.kind == "r" and c.chance(0.5):
        return clause(f"ADD CONSTRAINT {c.name('other')} EXCLUDE USING gist ({c.pick(ranges)} WITH &&)")
    if c.chance(0.4):
        return clause(f"ADD UNIQUE ({names})", c.maybe(0.3, " DEFERRABLE"))
    return clause("ADD CHECK (", Expressions(c).make("bool", _row_scope(table.columns), 1), " OR ",
                  Expressions(c).make("bool", _row_scope(table.columns), 1), ")", c.maybe(0.6, " NOT VALID"))


def _alter_column(c: Context, table: Relation) -> Node:
    column = c.pick(table.columns[1:] or table.columns)
    head = f"ALTER COLUMN {column.name} "
    forms = [clause(head, "SET DEFAULT ", Changes(c).value(column)), clause(head, "DROP DEFAULT"),
             clause(head, c.pick(["SET NOT NULL", "DROP NOT NULL"])),
             clause(f"RENAME COLUMN {column.name} TO {c.pick(COLUMN_NAMES)}")]
    if column.declared in _WIDER:
        keeps_scale = (column.family == "numeric" and not column.writable
                       and not c.allows("generated-scale"))
        forms += [clause(head, f"TYPE {column.declared if keeps_scale else _WIDER[column.declared]}")] * 2
    if len(table.columns) > 3:
        forms.append(clause(f"DROP COLUMN {column.name}", c.maybe(0.5, " CASCADE")))
    return c.pick(forms)


def alteration(c: Context) -> Step:
    table = c.pick(c.schema.short_tables)
    return ddl(f"ALTER TABLE {table.name} ",
               c.pick([*[_add_column] * 3, _add_constraint, _alter_column, _alter_column])(c, table))


def alter_table(c: Context) -> Iterator[Step]:
    yield alteration(c)
    yield statements.observe(c)
    yield from statements.revisit(c)


def maintain(c: Context) -> Iterator[Step]:
    table = c.pick(c.schema.short_tables)
    forms = [f"TRUNCATE {table.name} CASCADE", f"ALTER TABLE {table.name} RENAME TO {c.name('t')}"]
    forms += [f"DROP INDEX {index.name}" for index in table.indexes[-1:]]
    if c.schema.partitions and c.chance(0.5):
        partition = c.pick(c.schema.partitions)
        yield ddl(f"ALTER TABLE {partition.parent} DETACH PARTITION {partition.name}")
        yield from statements.change(c)
        forms = [f"ALTER TABLE {partition.parent} ATTACH PARTITION {partition.name} {partition.bound}"]
    yield ddl(c.pick(forms))
    yield statements.observe(c)
    yield from statements.revisit(c)


def analyze(c: Context) -> Iterator[Step]:
    yield ddl(f"ANALYZE {c.pick(c.schema.tables).name}")


def split(c: Context) -> Iterator[Step]:
    """Splits the ranges of a table or index at values of its first key."""
    candidates = [(table, index, column) for table in c.schema.tables + c.schema.partitions
                  if table.kind == "r" for index in table.indexes[:1 if table.parent else None]
                  for column in table.columns
                  # Only PostgreSQL numbers a repeated column in the name of a partition's index.
                  if not (table.parent and re.search(r"_[a-z]\d?1_.*idx", index.name))
                  if column.name == index.keys[0][0] and not index.name.startswith(("gin", "other"))]
    if candidates:
        table, index, column = c.pick(candidates)
        pool = ["0", "70", "1000"] if table.is_long and column.name == "a" else TYPES[column.family].pool
        values = joined(f"({quoted(value)})" for value in c.some(pool[1:], 1, 2))
        yield steno_only(f"ALTER INDEX {index.name} SPLIT AT VALUES ", values)
