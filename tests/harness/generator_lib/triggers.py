"""Productions of triggers. They record their calls in the journal, whose order is not compared."""

from collections.abc import Iterator

from .changes import Changes
from .context import Context
from .expressions import IMMUTABLE, Expressions, Scope
from .nodes import Node, Part, clause
from .routines import body
from .schema import JOURNAL, Relation
from .steps import Step, ddl

_RETURN = " RETURN CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;"


def _record(detail: str) -> str:
    return f" INSERT INTO {JOURNAL} VALUES (concat_ws(' ', TG_NAME, TG_TABLE_NAME, TG_OP), {detail});"


def _scope(table: Relation, events: list[str]) -> Scope:
    """Has no access to tables, because a BEFORE trigger would see the statement's earlier rows."""
    rows = ["NEW"] * ("DELETE" not in events) + ["OLD"] * ("INSERT" not in events)
    return Scope([column.reference(row) for row in rows for column in table.writable_columns],
                 volatility=IMMUTABLE)


def _before_row(c: Context, table: Relation, scope: Scope) -> Node:
    column = c.pick(table.writable_columns)
    # A partition's trigger cannot move a row.
    plain = table.kind == "r"
    return clause(c.maybe(0.3, " IF (", Expressions(c).make("bool", scope, 1),
                          ") THEN RETURN NULL; END IF;"),
                  c.maybe(0.7 * plain, f" IF TG_OP <> 'DELETE' THEN NEW.{column.name} := ",
                          Changes(c).assigned(column, scope), "; END IF;"),
                  c.maybe(0.5, _record(f"concat(OLD.{column.name}, '>', NEW.{column.name})")), _RETURN)


def create_trigger(c: Context) -> Iterator[Step]:
    views = [view for view in c.schema.views if view.kind == "v"]
    on_view = bool(views) and c.chance(0.15) and not c.has_barrier_over_view
    c.has_instead_trigger |= on_view
    table = c.pick(views if on_view else c.schema.short_tables)
    events = c.some(["INSERT", "UPDATE", "DELETE"], 1, 3)
    scope, name, kind = _scope(table, events), c.name("trigger"), "TRIGGER"
    when = c.maybe(0.3 * bool(scope.columns), " WHEN (", Expressions(c).make("bool", scope, 1), ")")
    rows, roll = _record("concat(OLD, '>', NEW)"), c.random.random()
    code: Part
    if table.kind == "v":
        timing, each, code = "INSTEAD OF", clause("FOR EACH ROW"), rows + _RETURN
    elif roll < 0.35:
        timing, each, code = "BEFORE", clause("FOR EACH ROW", when), _before_row(c, table, scope)
    elif roll < 0.7:
        deferred = c.chance(0.25)
        kind = "CONSTRAINT TRIGGER" if deferred else kind
        timing, each = "AFTER", clause("INITIALLY DEFERRED " * deferred, "FOR EACH ROW", when)
        code = rows + " RETURN NULL;"
    elif roll < 0.85:
        timing, each = c.pick(["BEFORE", "AFTER"]), clause("FOR EACH STATEMENT")
        code = _record("TG_WHEN") + " RETURN NULL;"
    else:
        events = events[:1]
        c.may_capture_moved_rows |= table.kind == "p"
        version = {"INSERT": "NEW", "DELETE": "OLD"}.get(events[0]) or c.pick(["OLD", "NEW"])
        timing, each = "AFTER", clause(f"REFERENCING {version} TABLE AS changed_rows FOR EACH STATEMENT")
        code = f" INSERT INTO {JOURNAL} SELECT TG_NAME, r::text FROM changed_rows AS r; RETURN NULL;"
    if timing != "INSTEAD OF" and roll < 0.85 and c.chance(0.25):
        events = [f"UPDATE OF {c.pick(table.columns).name}" if e == "UPDATE" else e for e in events]
    yield ddl(f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS ",
              body(clause("BEGIN", code, " END")))
    yield ddl(f"CREATE {kind} {name} {timing} {' OR '.join(events)} ON {table.name} ", each,
              f" EXECUTE FUNCTION {name}()")
