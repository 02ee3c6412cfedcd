"""Productions of cursors and portals that stay open across other work, and of WHERE CURRENT OF."""

import dataclasses
from collections.abc import Iterator

from . import datatypes, roles, sessions, statements
from .changes import Changes
from .context import Context
from .nodes import Node, clause, quoted
from .queries import Queries
from .routines import body
from .schema import JOURNAL
from .steps import Effect, Protocol, Step, Target, control, ddl, read, write

_DEFINER = ("CREATE OR REPLACE FUNCTION note() RETURNS void SECURITY DEFINER SET TimeZone = 'Asia/Tokyo' "
            f"BEGIN ATOMIC INSERT INTO {JOURNAL} VALUES ('note', current_user); END")
# PL/pgSQL statements whose effects _STATE shows, and that a rollback must undo.
_EFFECTS = ["LISTEN news;", "PERFORM pg_advisory_xact_lock(7);", "SET application_name = 'changed';",
            "DECLARE r refcursor := 'inner'; BEGIN OPEN r FOR SELECT 1; END;", "PERFORM note();"]
_STATE = """SELECT current_user, current_setting('application_name'), current_setting('TimeZone'),
 ARRAY(SELECT pg_listening_channels()), (SELECT count(*) FROM pg_cursors WHERE name = 'inner'),
 (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid())"""


def _undone(c: Context, code: Node) -> Iterator[Step]:
    """Runs PL/pgSQL statements in a subtransaction that is rolled back."""
    code = clause(" ".join(c.some(_EFFECTS, 1, 3)), " ", code)
    if c.chance(0.5):
        yield write("DO ", body(clause("BEGIN ", code, " RAISE 'undo'; EXCEPTION WHEN OTHERS THEN END")))
    else:
        yield control("SAVEPOINT undone")
        yield write("DO ", body(clause("BEGIN ", code, " END")))
        yield control("ROLLBACK TO undone")
    yield read(_STATE)


def _open(c: Context, query: Node) -> tuple[Step, Step]:
    """Returns the step that opens the query, and the one that reads its remaining rows."""
    if c.chance(0.3):
        return Step(query, Effect.READ, Protocol.SUSPEND), Step(clause("FETCH"), Effect.READ, Protocol.RESUME)
    opened = control("DO ", body(clause("DECLARE r refcursor := 'kept'; BEGIN OPEN r FOR ", query, "; END")))
    declared = control(f"DECLARE kept {c.pick(['', 'SCROLL ', 'NO SCROLL '])}CURSOR FOR ", query)
    return c.pick([opened, declared, declared]), read("FETCH ALL FROM kept")


def open_cursor(c: Context) -> Iterator[Step]:
    """The rows must show neither the work in between, nor its role and settings."""
    role, queries, changes = c.pick(roles.ROLES), Queries(c), Changes(c)
    yield ddl(_DEFINER)
    yield ddl(f"GRANT ALL ON ALL TABLES IN SCHEMA public TO {role}")
    if c.chance(0.5):
        yield from roles.policy_with_lookup(c, c.pick(c.schema.short_tables))
    yield control(f"BEGIN; SET LOCAL ROLE {role}")
    # A portal is suspended after its first row, which must not depend on the plan.
    opening, rest = _open(c, clause(
        "SELECT 'first' UNION ALL SELECT concat(current_user, current_setting('TimeZone'), q) FROM ",
        queries.exact(queries.query(queries.scope(), c.pick([1, 2]))).as_source("q")))
    yield opening
    for _ in range(c.pick([1, 2])):
        if c.chance(0.4):
            yield write("SELECT note()")
        else:
            yield from _undone(c, clause(changes.make(changes.target(), returning=False), ";"))
    yield rest
    yield control("COMMIT")
    yield read(_STATE)
    yield statements.observe(c)


def locking_cursor(c: Context) -> Iterator[Step]:
    """Another session must find all fetched rows locked, whatever was rolled back before the fetch."""
    query = f"SELECT * FROM {c.pick(c.schema.short_tables).name} FOR UPDATE"
    yield ddl(_DEFINER)
    yield control("BEGIN")
    yield control(f"DECLARE kept CURSOR FOR {query}")
    yield from _undone(c, clause("PERFORM note();"))
    yield read("FETCH ALL FROM kept")
    yield dataclasses.replace(read(f"{query} SKIP LOCKED"), target=Target.RIVAL)
    yield control("COMMIT")


def current_of(c: Context) -> Iterator[Step]:
    """Changes a row repeatedly, also its key, under formats in which a key's text may be ambiguous."""
    type_ = datatypes.TYPES[c.pick([family for family in datatypes.TYPES if family != "pair"])]
    spare, *keys = map(quoted, c.some(type_.values, 2, 5))
    yield control("BEGIN")
    yield write(f"CREATE TABLE keyed (k {type_.sql} PRIMARY KEY, n int)")
    yield write("INSERT INTO keyed VALUES ", ", ".join(f"({key}, {n})" for n, key in enumerate(keys)))
    yield sessions.local_formats(c)
    yield control(f"DECLARE kept CURSOR FOR SELECT n FROM keyed WHERE n = {c.random.randrange(len(keys))} "
                  "FOR UPDATE")
    yield read("FETCH kept")
    forms = [*["UPDATE keyed SET n = n + 10"] * 2, f"UPDATE keyed SET k = {spare}", "DELETE FROM keyed"]
    for form in c.some(forms, 2, 4):
        yield write(f"{form} WHERE CURRENT OF kept RETURNING n")
    yield read("SET LOCAL DateStyle = ISO; SELECT n, k::text FROM keyed")
    yield control("ROLLBACK")
