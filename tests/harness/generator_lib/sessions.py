"""Productions of transactions, query strings of several statements, settings and gateways."""

import dataclasses
from collections.abc import Iterator

from . import coverage, datatypes, routines, statements, tables, views
from .changes import Changes
from .composites import Composites
from .context import Context, Production
from .nodes import Part, listed
from .steps import Effect, Protocol, Step, Target, control, ddl, read, write

NODES = 3
_LEVELS = ["SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"]
_MODES = [*(f"ISOLATION LEVEL {level}" for level in _LEVELS), "READ ONLY", "READ WRITE"]
_SHOW = ("SELECT current_setting('transaction_isolation'), current_setting('transaction_read_only'), "
         "current_setting('TimeZone')")
_FAILURES = ["SELECT 1 / 0", "SELECT nosuch", "ROLLBACK TO nosuch"]
_FORMATS = {"DateStyle": ["SQL, DMY", "German", "Postgres, MDY"], "extra_float_digits": ["-14", "0"],
            "IntervalStyle": ["sql_standard", "iso_8601", "postgres_verbose"], "bytea_output": ["escape"],
            "TimeZone": [*datatypes.ZONES, "Asia/Shanghai"]}


def local_formats(c: Context) -> Step:
    """Changes how values are printed and read, until the transaction ends."""
    return control(listed([f"SET LOCAL {name} = '{c.pick(_FORMATS[name])}'"
                           for name in c.some(list(_FORMATS), 2, 5)], "; "))


def _local_setting(c: Context) -> str:
    return c.pick([f"SET TRANSACTION {c.pick(_MODES)}", f"SET TRANSACTION {c.pick(_MODES)}",
                   f"SET LOCAL TimeZone = '{c.pick(datatypes.ZONES)}'",
                   f"SET CONSTRAINTS ALL {c.pick(['DEFERRED', 'IMMEDIATE'])}"])


def _cursor(c: Context) -> Iterator[Step]:
    """Fetches a query's rows after a change, which they must not show."""
    name = c.name("cursor")
    yield control(f"DECLARE {name} CURSOR FOR ", f"SELECT * FROM {c.pick(c.schema.short_tables).name}")
    yield write(statements.any_change(c))
    yield read(f"FETCH ALL FROM {name}")
    yield control(f"CLOSE {name}")


def transaction(c: Context) -> Iterator[Step]:
    yield control("BEGIN", c.maybe(0.3, f" {c.pick(_MODES)}"))
    if c.chance(0.2):
        yield control(_local_setting(c))
        yield read(_SHOW)
    savepoints: list[str] = []
    productions: list[Production] = [*[statements.change] * 4, *[statements.insert] * 2, statements.query,
                                     statements.page, statements.again, tables.create_index, _cursor]
    for _ in range(c.random.randint(2, 6)):
        guarded = c.chance(0.6)
        if guarded:
            savepoints.append(c.pick(["s1", "s2"]))
            yield control(f"SAVEPOINT {savepoints[-1]}")
        roll = c.random.random()
        if roll < 0.12:
            yield tables.alteration(c) if c.chance(0.6) else views.view(c)
        elif roll < 0.16:
            yield control(c.pick(_FAILURES))
        else:
            yield from c.pick(productions)(c)
        if savepoints and (c.failed or c.chance(0.25)):
            yield ddl(f"ROLLBACK TO {c.pick(savepoints)}")
            yield statements.observe(c)
        elif guarded and c.chance(0.2):
            yield control(f"RELEASE {savepoints.pop()}")
        if c.failed:
            break
    yield ddl(c.pick(["COMMIT", "COMMIT", "ROLLBACK"]))
    yield statements.observe(c)


def query_string(c: Context) -> Iterator[Step]:
    """Sends several statements at once, which form an implicit transaction."""
    def statement() -> Part:
        roll = c.random.random()
        if roll < 0.5:
            return statements.any_change(c)
        if roll < 0.75:
            return Composites(c).page(c.pick(c.schema.short_tables))
        return c.pick([_SHOW, _SHOW, _SHOW, _local_setting(c), c.pick(_FAILURES)])

    items = [_local_setting(c)] * c.chance(0.4) + [statement() for _ in range(c.random.randint(1, 3))]
    yield write(listed([*items, statement()], "; "))
    yield statements.observe(c)


def stale_session(c: Context) -> Iterator[Step]:
    """Writes in a session that allows stale reads. Only its plain queries may be stale."""
    def writing_string(c: Context) -> Iterator[Step]:
        yield write(Composites(c).page(c.pick(c.schema.short_tables)), "; ", statements.any_change(c))
        yield statements.observe(c)

    for _ in range(c.random.randint(1, 3)):
        production = c.pick([statements.change] * 3 + [statements.insert, writing_string, routines.do_block,
                                                       routines.call_writer])
        for step in production(c):
            yield dataclasses.replace(step, stale=step.target == Target.BOTH and step.effect == Effect.WRITE)


def time_zone(c: Context) -> Iterator[Step]:
    yield control(f"SET TimeZone = '{c.pick(datatypes.ZONES)}'")
    yield from statements.revisit(c)


def settings(c: Context) -> Iterator[Step]:
    yield control(f"SET steno.pushdown = {c.pick(['on', 'on', 'auto', 'auto', 'off'])}")
    yield control(f"SET default_transaction_isolation = '{c.pick(_LEVELS[:1] + _LEVELS).lower()}'")
    if c.chance(0.6):
        yield control(f"SET TimeZone = '{c.pick(datatypes.ZONES)}'")


def each_gateway(c: Context) -> Iterator[Step]:
    """Sends a change by key through every node, of which two are remote from the row's leaseholder."""
    keyed = [table for table in c.schema.short_tables if table.kind == "r" and table.indexes]
    statement = Changes(c).by_key(c.pick(keyed or c.schema.short_tables))
    protocol = c.pick([Protocol.SIMPLE, Protocol.PREPARED])
    for node in c.random.sample(range(NODES), NODES):
        yield dataclasses.replace(ddl("SELECT 1"), gateway=node)
        for _ in range(statements.TEXT_RUNS):  # a node forwards only updates whose plan it has cached
            yield Step(c.varied(statement), Effect.WRITE, protocol)
    yield statements.observe(c)
    yield from settings(c)


def forwarded_update(c: Context) -> Iterator[Step]:
    """Updates a row until a gateway has left the whole statement to the row's leaseholder."""
    table = c.name("tally")
    yield ddl(f"CREATE TABLE {table} (id int PRIMARY KEY, n int NOT NULL, note text)")
    yield write(f"INSERT INTO {table} VALUES (1, 0), (2, 0)")
    note = datatypes.literal("text", c.pick(datatypes.TYPES["text"].pool))
    update = write(f"UPDATE {table} SET n = n + 1, note = ", note, " WHERE id = 1",
                   c.maybe(0.5, " RETURNING *"))
    yield dataclasses.replace(update, protocol=c.pick([Protocol.SIMPLE, Protocol.PREPARED]),
                              until_metric=coverage.METRICS["forwarded update"])
    yield statements.observe(c)
    yield ddl(f"DROP TABLE {table}")
    yield from settings(c)


def new_connections(c: Context) -> Iterator[Step]:
    """Sends each statement as the first of a session, whose caches are empty while the node's are not."""
    node = c.random.randrange(NODES)
    productions: list[Production] = [*[statements.again] * 3, statements.revisit, statements.query,
                                     statements.page, statements.change, routines.call_writer]
    for production in c.some(productions, 1, 3):
        for step in production(c):
            yield dataclasses.replace(step, gateway=node if step.target == Target.BOTH else None)
    yield from settings(c)


def reconnect(c: Context) -> Iterator[Step]:
    """Moves to another gateway, which is often not the leaseholder and has caches of its own."""
    yield dataclasses.replace(ddl("SELECT 1"), gateway=c.random.randrange(NODES))
    yield from settings(c)
