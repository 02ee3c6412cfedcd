"""Productions of privileges and policies, and statements of ordinary roles."""

from collections.abc import Iterator

from . import statements, views
from .context import Context
from .expressions import Expressions, Scope
from .nodes import clause
from .steps import Step, control, ddl

ROLES = ["alice", "bob"]


def _grant(c: Context) -> Step:
    relation, role = c.pick(c.schema.short_tables + c.schema.views), c.pick(ROLES)
    privileges = []
    for privilege in c.some(["SELECT", "INSERT", "UPDATE", "DELETE"], 1, 4):
        columns = ", ".join(column.name for column in c.some(relation.columns, 1, 5))
        privileges.append(privilege + f" ({columns})" * (privilege != "DELETE" and c.chance(0.4)))
    if c.chance(0.5):
        return ddl(f"GRANT {c.pick(['ALL', 'ALL', 'SELECT'])} ON ALL TABLES IN SCHEMA public TO {role}")
    if c.chance(0.4):
        return ddl(f"REVOKE {', '.join(privileges)} ON {relation.name} FROM {role}")
    return ddl(f"GRANT {', '.join(privileges)} ON {relation.name} TO {role}")


def _policy(c: Context) -> Iterator[Step]:
    table, scope = c.pick(c.schema.short_tables), Scope(calls=False)
    scope.add(table, "")
    command = c.pick(["ALL", "ALL", "ALL", "SELECT", "INSERT", "UPDATE", "DELETE"])
    using = clause(" USING (", Expressions(c).condition(scope, 1), ")")
    check = clause(" WITH CHECK (", Expressions(c).condition(scope, 1), ")")
    yield ddl(f"ALTER TABLE {table.name} ENABLE ROW LEVEL SECURITY")
    yield ddl(f"CREATE POLICY {c.name('policy')} ON {table.name}", c.maybe(0.15, " AS RESTRICTIVE"),
              f" FOR {command}", c.maybe(0.3, f" TO {c.pick(ROLES)}"),
              using if command != "INSERT" else check, c.maybe(0.3 * (command in ("ALL", "UPDATE")), check))


def as_role(c: Context) -> Iterator[Step]:
    for _ in range(c.pick([1, 2, 3])):
        yield _grant(c)
    if c.chance(0.4):
        yield from _policy(c)
    if c.schema.views and c.chance(0.15):
        yield ddl(f"ALTER TABLE {c.pick(c.schema.views).name} OWNER TO {c.pick(ROLES)}")
    yield control(f"SET ROLE {c.pick(ROLES)}")
    temporary = c.chance(0.25)
    if temporary:
        yield views.view(c, temporary=True)
    for _ in range(c.random.randint(2, 5)):
        yield from c.pick([statements.query, statements.page, statements.change, statements.change,
                           statements.again])(c)
    yield control("RESET ROLE")
    if temporary:  # a session with temporary relations does not use the plan cache
        yield ddl("DISCARD TEMP")
