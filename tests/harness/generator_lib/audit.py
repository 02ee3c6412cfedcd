"""Productions under the audit log. PostgreSQL ignores its settings, so a step states its entry."""

import re
from collections.abc import Iterator

from . import statements
from .context import Context
from .expressions import Expressions, Scope
from .nodes import clause
from .steps import Effect, Protocol, Step, control, write

AUDITOR = "auditor"
_TO_CLIENT = "SET pgaudit.log_client = on; SET pgaudit.log_level = notice"
_PROTOCOLS = [Protocol.SIMPLE, Protocol.PARAMETERS, Protocol.PREPARED, Protocol.EXECUTE]


def audited_session(c: Context) -> Iterator[Step]:
    """Each statement is logged in its class, and has its usual result."""
    options = [f"; SET pgaudit.log_{name} = {c.pick(['on', 'off'])}"
               for name in ("relation", "parameter", "rows", "statement_once")]
    yield control(_TO_CLIENT, "; SET pgaudit.log = 'all'", *options)
    yield Step(statements.any_query(c), Effect.READ, c.pick(_PROTOCOLS), runs=statements.TEXT_RUNS,
               audit_entry=r"SESSION,\d+,\d+,READ,")
    yield Step(statements.any_change(c), Effect.WRITE, c.pick(_PROTOCOLS),
               audit_entry=r"SESSION,\d+,\d+,WRITE,")
    yield control("RESET pgaudit.log")
    yield statements.observe(c)


def audited_columns(c: Context) -> Iterator[Step]:
    """A condition that admits only some rows has read one of its columns, whichever index serves it."""
    table, scope = c.pick(c.schema.tables), Scope(calls=False)
    scope.add(table, "x")
    condition = Expressions(c).key_condition(scope, 1)
    audited = sorted(set(re.findall(r"\bx\.(\w+)", str(condition))))
    others = [column.name for column in table.columns if column.name not in audited]
    if not audited or not others:
        return
    # count(*) would count as a use of any column.
    count = f"count(x.{c.pick(others)} IS NULL)"
    query = f"SELECT {count} FROM {table.name} AS x"
    yield write(f"GRANT SELECT ({', '.join(audited)}) ON {table.name} TO {AUDITOR}")
    yield control(_TO_CLIENT, f"; SET pgaudit.role = {AUDITOR}")
    yield Step(clause(query, " WHERE ", condition, f" HAVING {count} NOT IN (0, ({query}))"), Effect.READ,
               c.pick(_PROTOCOLS), runs=statements.TEXT_RUNS,
               audit_entry=rf"OBJECT,\d+,\d+,READ,\w+,TABLE,public\.{table.name},")
    yield control("RESET pgaudit.role")
    yield write(f"REVOKE ALL ON {table.name} FROM {AUDITOR}")
