"""The steps of one seed: a schema, and then productions by weight."""

from collections.abc import Collection, Iterator

from . import (audit, cursors, datatypes, definitions, newer_sql, roles, routines, sessions, statements,
               stored, tables, triggers, views)
from .context import Context, Production
from .schema import JOURNAL
from .steps import Step, ddl, steno_only

PRODUCTIONS: dict[Production, float] = {
    statements.query: 20, statements.page: 8, statements.composite: 9, statements.shape: 8,
    statements.scalars: 4, statements.call: 8, statements.mistyped: 1, statements.long_query: 10,
    statements.spill: 0.2, statements.change: 12, statements.insert: 5, statements.conversion: 1,
    statements.long_change: 1, statements.again: 2, statements.index_query: 6, statements.partition_lookup: 3,
    tables.create_index: 2, tables.foreign_key: 0.5, tables.alter_table: 3, tables.maintain: 1,
    tables.analyze: 1, tables.split: 0.5, views.create_view: 2, views.refresh: 1,
    routines.create_function: 1, routines.replace_function: 0.5, routines.call_writer: 1,
    routines.do_block: 1, routines.call_procedure: 1.5, routines.clear_journal: 0.7,
    triggers.create_trigger: 0.5, roles.as_role: 1.5,
    sessions.transaction: 3, sessions.query_string: 2.5, sessions.stale_session: 2, sessions.time_zone: 1.5,
    sessions.reconnect: 0.5, sessions.each_gateway: 1.5, sessions.forwarded_update: 0.4,
    sessions.new_connections: 2.5,
    definitions.user_operator: 0.4, definitions.user_cast: 0.3, definitions.search_configuration: 0.3,
    cursors.open_cursor: 1.5, cursors.locking_cursor: 0.4, cursors.current_of: 0.7, roles.checked_change: 1.5,
    stored.stored_expression: 1, stored.any_index: 0.7, newer_sql.volatile_place: 1,
    newer_sql.row_versions: 3, newer_sql.json_table: 1, newer_sql.virtual_column: 0.4,
    audit.audited_session: 1, audit.audited_columns: 2,
}
NAMES = [production.__name__ for production in PRODUCTIONS]
# How often each production runs to build the schema. A seed picks one count, so it may lack a feature.
_SETUP: list[tuple[Production, list[int]]] = [
    (tables.create_long_table, [0, 0, 0, 1]), (routines.create_function, [0, 2, 4, 5]),
    (tables.create_index, [0, 3, 5, 7]), (tables.foreign_key, [0, 1, 2]), (views.create_view, [0, 2, 4]),
    (triggers.create_trigger, [0, 0, 2, 4]), (tables.analyze, [0, 3]), (tables.split, [0, 0, 2]),
]


def steps(c: Context, length: int, only: Collection[str] = ()) -> Iterator[Step]:
    """Yields the steps of `length` productions. The caller updates the context after each step."""
    yield from sessions.reconnect(c)
    for definition in [*datatypes.DEFINITIONS, "CREATE SEQUENCE counter",
                       f"CREATE TABLE {JOURNAL} (event text, detail text)",
                       f"GRANT ALL ON {JOURNAL}, counter TO PUBLIC"]:
        yield ddl(definition)
    while len(c.schema.short_tables) < c.pick([1, 2, 3, 3]):
        yield from tables.create_table(c)
    for production, counts in _SETUP:
        for _ in range(c.pick(counts)):
            yield from production(c)
    # Uneven weights make a seed dwell on a few features, which finds more than an even mix does.
    productions = [production for production in PRODUCTIONS if not only or production.__name__ in only]
    weights = [PRODUCTIONS[production] * c.pick([0.2, 1, 1, 3]) for production in productions]
    for production in c.random.choices(productions, weights, k=length):
        yield from production(c)
    yield from map(statements.join_by_key, c.schema.long_tables)
    yield from map(statements.full_join_of_all, c.schema.short_tables[:1])
    if not only:
        yield from statements.first_of_each_key()
    yield statements.observe(c, *c.schema.long_tables)
    yield steno_only("CHECK DATABASE")
