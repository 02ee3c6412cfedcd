"""Productions of privileges and policies, and statements of ordinary roles."""

from collections.abc import Iterator

from . import statements, views
from .changes import Changes
from .context import Context
from .expressions import Expressions, Scope
from .nodes import Node, clause
from .schema import Relation
from .steps import Step, control, ddl, write

ROLES = ["alice", "bob"]
_CORRELATED = "NOT EXISTS (SELECT FROM generate_series(1, 3) AS n WHERE n = a)"
# Conditions that need more than the row. A subquery that wrongly gives NULL satisfies some and fails others.
_LOOKUPS = ["a % 2 IN (SELECT n FROM generate_series(0, 0) AS n)", "(SELECT 2) IS NULL OR a < (SELECT 2)",
            "coalesce(a > (SELECT min(n) FROM generate_series(0, 3) AS n), true)",
            _CORRELATED, "a < length(current_user) - 2",
            "pg_has_role('alice', 'member') = (a > 0)", "(SELECT current_user) = 'alice' OR a > 1"]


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


def _lookup(c: Context, table: Relation, correlated: bool = True) -> Node:
    scope = Scope(calls=False)
    scope.add(table, "")
    lookup = c.pick(_LOOKUPS)
    if lookup == _CORRELATED and not correlated:
        lookup = "a NOT IN (SELECT generate_series(1, 3))"
    return clause(f"({lookup})", c.maybe(0.3, " OR ", Expressions(c).condition(scope, 1)))


def policy_with_lookup(c: Context, table: Relation) -> Iterator[Step]:
    yield ddl(f"ALTER TABLE {table.name} ENABLE ROW LEVEL SECURITY")
    yield ddl(f"DROP POLICY IF EXISTS lookup ON {table.name}")
    yield ddl(f"CREATE POLICY lookup ON {table.name} USING (", _lookup(c, table), ")",
              c.maybe(0.3, " WITH CHECK (", _lookup(c, table), ")"))


def checked_change(c: Context) -> Iterator[Step]:
    """Runs one change under a policy or a check option, in each of the forms that are planned differently."""
    table, role = c.pick(c.schema.short_tables), c.pick(ROLES)
    if c.chance(0.6):
        yield from policy_with_lookup(c, table)
    else:
        yield ddl(f"CREATE VIEW checked AS SELECT * FROM {table.name} WHERE ",
                  _lookup(c, table, correlated=c.allows("correlated-view")), " WITH CHECK OPTION")
    yield ddl(f"GRANT ALL ON ALL TABLES IN SCHEMA public TO {role}")
    target = c.schema.find("checked") or table
    change, returning = Changes(c).make(target, returning=False), f" RETURNING {target.name}.*"
    for before, after in (("", ""), ("WITH unused AS (SELECT) ", ""), ("", returning),
                          ("WITH changed AS (", f"{returning}) SELECT * FROM changed")):
        yield control(f"BEGIN; SET LOCAL ROLE {role}")
        yield write(before, change, after)
        yield control("RESET ROLE")
        yield statements.observe(c)
        yield control("ROLLBACK")
    yield ddl("DROP VIEW IF EXISTS checked")
