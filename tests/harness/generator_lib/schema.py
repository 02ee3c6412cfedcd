"""The objects that exist at the moment, as PostgreSQL's catalog describes them."""

import dataclasses
import json
from typing import Any

from . import datatypes
from .nodes import Node

JOURNAL = "journal"  # triggers and functions record their calls in this table
LONG_PREFIX = "long"  # tables of hundreds or thousands of rows
SIMPLE_PREFIX = "u"  # views that are meant to be updated
WRITER_PREFIX = "write"  # functions that write
# Integer columns of these names also hold the extremes of their type.
_EXTREME_COLUMNS = ("d", "g")

CATALOG_QUERY = """
SELECT (SELECT json_agg(json_build_object(
    'name', c.relname, 'kind', c.relkind, 'parent', (SELECT inhparent::regclass::text FROM pg_inherits
                                                     WHERE inhrelid = c.oid),
    'bound', pg_get_expr(c.relpartbound, c.oid), 'updatable', pg_relation_is_updatable(c.oid, true) = 28,
    'partition_keys', (SELECT json_agg(attname) FROM pg_partition_tree(c.oid)
                       JOIN pg_partitioned_table ON partrelid = relid
                       JOIN pg_attribute ON attrelid = relid AND attnum = ANY (partattrs)),
    'columns', (SELECT json_agg(json_build_array(attname, format_type(atttypid, atttypmod),
                    format_type(atttypid, NULL), attnotnull,
                    attgenerated = '' AND pg_column_is_updatable(c.oid, attnum, true)) ORDER BY attnum)
                FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped),
    'indexes', (SELECT json_agg(json_build_array(indexrelid::regclass, indisunique AND indimmediate,
                    pg_get_expr(indpred, indrelid),
                    (SELECT json_agg(json_build_array(pg_get_indexdef(indexrelid, attnum, false),
                                                      format_type(atttypid, NULL)) ORDER BY attnum)
                     FROM pg_attribute WHERE attrelid = indexrelid AND attnum <= indnkeyatts))
                    ORDER BY indexrelid) FROM pg_index WHERE indrelid = c.oid)) ORDER BY c.oid)
  FROM pg_class c WHERE c.relkind IN ('r', 'p', 'v', 'm')
    AND c.relnamespace IN ('public'::regnamespace, pg_my_temp_schema())),
 (SELECT json_agg(json_build_array(proname, prokind, provolatile, proretset, format_type(prorettype, NULL),
    (SELECT json_agg(format_type(t, NULL) ORDER BY n) FROM unnest(proargtypes) WITH ORDINALITY u(t, n)))
    ORDER BY oid) FROM pg_proc
  WHERE oid IN (SELECT objid FROM pg_depend
                WHERE refobjid = 'public'::regnamespace AND refclassid = 'pg_namespace'::regclass))"""


@dataclasses.dataclass(frozen=True)
class Column:
    name: str
    declared: str
    family: str
    not_null: bool = False
    writable: bool = True

    @property
    def pool(self) -> list[str]:
        extremes = datatypes.EXTREMES.get(self.declared, []) if self.name in _EXTREME_COLUMNS else []
        return datatypes.TYPES[self.family].pool + extremes * 2

    def reference(self, qualifier: str = "") -> Node:
        return Node(self.family, f"{qualifier}.{self.name}" if qualifier else self.name, column=True)


@dataclasses.dataclass(frozen=True)
class Index:
    name: str
    unique: bool  # and not deferrable, so that ON CONFLICT and foreign keys can use it
    predicate: str
    keys: list[tuple[str, str | None]]  # a column's name or an expression, and its family


@dataclasses.dataclass(frozen=True)
class Relation:
    name: str
    kind: str  # pg_class.relkind
    columns: list[Column]
    indexes: list[Index] = dataclasses.field(default_factory=list)
    updatable: bool = True
    parent: str = ""  # of a partition
    bound: str = ""
    partition_keys: list[str] = dataclasses.field(default_factory=list)  # at any level

    @property
    def is_long(self) -> bool:
        return self.name.startswith(LONG_PREFIX)

    @property
    def writable_columns(self) -> list[Column]:
        return [column for column in self.columns if column.writable]

    def key_columns(self, index: Index) -> list[Column]:
        """Returns the keys of the index that are plain columns."""
        return [column for key, _ in index.keys for column in self.columns if column.name == key]


@dataclasses.dataclass(frozen=True)
class Routine:
    name: str
    kind: str  # pg_proc.prokind
    volatility: str  # pg_proc.provolatile
    returns_set: bool
    result: str | None  # a family
    parameters: list[str]

    @property
    def writes(self) -> bool:
        return self.name.startswith(WRITER_PREFIX)


@dataclasses.dataclass(frozen=True)
class Schema:
    relations: list[Relation] = dataclasses.field(default_factory=list)
    routines: list[Routine] = dataclasses.field(default_factory=list)

    @property
    def tables(self) -> list[Relation]:
        """The tables that DDL may name: no partitions, and not the journal."""
        return [r for r in self.relations if r.kind in "rp" and not r.parent and r.name != JOURNAL]

    @property
    def short_tables(self) -> list[Relation]:
        return [table for table in self.tables if not table.is_long]

    @property
    def long_tables(self) -> list[Relation]:
        return [table for table in self.tables if table.is_long]

    @property
    def partitions(self) -> list[Relation]:
        return [r for r in self.relations if r.parent]

    @property
    def views(self) -> list[Relation]:
        return [r for r in self.relations if r.kind in "vm"]

    @property
    def functions(self) -> list[Routine]:
        """The scalar functions without side effects."""
        return [r for r in self.routines if r.kind == "f" and r.result and not (r.returns_set or r.writes)]

    def find(self, name: str) -> Relation | None:
        return next((r for r in self.relations if r.name == name), None)


def _relation(row: dict[str, Any]) -> Relation:
    columns = []
    for name, declared, plain, not_null, writable in row["columns"] or []:
        family = datatypes.family_of(plain)
        if family:
            columns.append(Column(name, declared, family, not_null, writable))
    indexes = [Index(name, unique, predicate or "", [(key, datatypes.family_of(t)) for key, t in keys])
               for name, unique, predicate, keys in row["indexes"] or []]
    return Relation(row["name"], row["kind"], columns, indexes, row["updatable"], row["parent"] or "",
                    row["bound"] or "", row["partition_keys"] or [])


def parse(relations: str | None, routines: str | None) -> Schema:
    """Builds the schema from the columns of CATALOG_QUERY."""
    return Schema(
        [relation for relation in map(_relation, json.loads(relations or "[]")) if relation.columns],
        [Routine(name, kind, volatility, returns_set, datatypes.family_of(result),
                 [family for family in map(datatypes.family_of, parameters or []) if family])
         for name, kind, volatility, returns_set, result, parameters in json.loads(routines or "[]")])
