"""Productions of views and materialized views."""

from collections.abc import Iterator

from . import statements
from .context import Context
from .expressions import Scope
from .nodes import Node, clause, joined
from .queries import Queries
from .schema import SIMPLE_PREFIX
from .steps import Step, ddl, read, write
from .tables import COLUMN_NAMES


def _updatable(c: Context) -> Node:
    queries = Queries(c)
    base = c.pick([view for view in c.schema.views if view.name.startswith(SIMPLE_PREFIX)]
                  + c.schema.short_tables)
    scope = Scope()
    columns = scope.add(base, "")
    outputs = clause("*") if c.chance(0.5) else joined(
        [columns[0], *c.some(columns[1:], 1, 5)]
        + [clause("coalesce(", queries.expressions.over_columns(scope), ") AS k")] * c.chance(0.4))
    option = c.pick(["security_barrier", "security_invoker"])
    if base.kind == "v" and c.has_instead_trigger:
        option = "security_invoker"
    options = c.maybe(0.3, f" WITH ({option})")
    c.has_barrier_over_view |= base.kind == "v" and "barrier" in str(options)
    return clause(options, " AS SELECT ", outputs, f" FROM {base.name}", queries.where(scope, 1, 0.8),
                  c.maybe(0.4, f" WITH {c.pick(['LOCAL', 'CASCADED'])} CHECK OPTION"))


def _general(c: Context) -> Node:
    queries = Queries(c)
    scope = queries.scope().nested()
    # New columns can capture the names in a join by name.
    source = queries.join_by_name(scope) if c.chance(0.3) else None
    query = queries.exact(queries.select(source, scope, 1) if source else
                          queries.query(queries.scope(), c.pick([1, 1, 2])))
    names = ["a", *COLUMN_NAMES][:len(query.families)]
    return clause(f" ({', '.join(names)}) AS ", query.node)


def view(c: Context, temporary: bool = False) -> Step:
    if temporary or c.chance(0.35):
        return ddl(f"CREATE {'TEMP ' * temporary}VIEW {c.name(SIMPLE_PREFIX)}", _updatable(c))
    return ddl(f"CREATE {'MATERIALIZED ' * c.chance(0.2)}VIEW {c.name('v')}", _general(c))


def create_view(c: Context) -> Iterator[Step]:
    if len(c.schema.views) >= 5:
        yield ddl(f"DROP {'MATERIALIZED ' * (c.schema.views[0].kind == 'm')}VIEW {c.schema.views[0].name} "
                  "CASCADE")
    yield view(c)
    for created in c.schema.views[-1:]:
        yield read(f"SELECT * FROM {created.name}")


def refresh(c: Context) -> Iterator[Step]:
    for materialized in c.some([v for v in c.schema.views if v.kind == "m"], 1, 1):
        yield write(f"REFRESH MATERIALIZED VIEW {materialized.name}")
        yield from statements.revisit(c)
