"""Productions of functions, procedures and DO blocks."""

from collections.abc import Iterator

from . import datatypes, statements
from .changes import Changes
from .context import Context
from .datatypes import pinned, widest
from .expressions import IMMUTABLE, STABLE, Scope
from .nodes import Node, clause, joined, listed
from .queries import Queries
from .schema import JOURNAL, WRITER_PREFIX, Routine
from .steps import Effect, Step, Target, ddl, read, write

_VOLATILITIES = {"i": "IMMUTABLE", "s": "STABLE", "v": "VOLATILE"}
# The second name is also a column's, so that a new column can collide with it.
_PARAMETERS = ["p", "j"]


def body(code: Node, tag: str = "body") -> Node:
    """Quotes code that a server parses when it runs, and whose plans it may cache."""
    return clause(f"${tag}$ ", pinned(code), f" ${tag}$")


def _result(c: Context, family: str, scope: Scope) -> Node:
    queries = Queries(c)
    if scope.subquery and family == "int" and c.chance(0.15):
        value = clause(f"(SELECT count(*) FROM {JOURNAL})")
    elif scope.subquery and c.chance(0.4):
        # An aggregate of a whole table shows most changes to it.
        table, inner = c.pick(c.schema.short_tables), Scope(calls=scope.calls)
        inner.add(table, "x")
        value = clause("(SELECT ", queries.aggregate(family, inner), f" FROM {table.name} AS x)")
    elif scope.subquery and c.chance(0.7):
        value = queries.subquery("scalar", family, scope, 1)
    else:
        value = queries.expressions.make(family, scope, 2)
    return clause("(", value, f")::{widest(family)}")


def _plpgsql(c: Context, family: str, scope: Scope) -> Node:
    expressions = Queries(c).expressions
    inner = Scope([*scope.columns, Node(family, "result", column=True)], volatility=scope.volatility,
                  calls=False)
    # In PostgreSQL, INTO fills a composite variable field by field, even from one composite value.
    fields = ".*" if family == "pair" else ""
    steps = [clause("IF (", expressions.make("bool", inner, 1), ") THEN RETURN ", _result(c, family, inner),
                    "; END IF;"),
             clause("FOR i IN 1..2 LOOP result := ", _result(c, family, inner), "; END LOOP;"),
             clause("BEGIN IF (", expressions.make("bool", inner, 1), ") THEN RAISE 'rejected'; END IF; "
                    "EXCEPTION WHEN raise_exception THEN result := NULL; END;"),
             clause("SELECT (", _result(c, family, scope), f"){fields} INTO result;")]
    return clause(f"DECLARE result {widest(family)} := ", _result(c, family, scope), "; BEGIN ",
                  listed(c.some(steps, 0, 2), " "), " RETURN result; END")


def _function(c: Context, routine: Routine, replace: bool = False) -> Iterator[Step]:
    """A body calls no function that reads tables, which bounds its cost and rules out recursion."""
    assert routine.result
    queries, immutable = Queries(c), routine.volatility == "i"
    names = _PARAMETERS[:len(routine.parameters)]
    scope = Scope([Node(family, name, column=True) for name, family in zip(names, routine.parameters)],
                  subquery=None if immutable else queries.subquery,
                  volatility=IMMUTABLE if immutable else STABLE, calls=immutable and not replace, level=1)
    style = c.pick(["sql", "return", "atomic", "plpgsql"])
    if routine.returns_set:
        rows = queries.exact(queries.query(scope, 1, [routine.result]))
        query = clause(f"SELECT c0::{widest(routine.result)} FROM ", rows.as_source("s"))
        code = clause("BEGIN RETURN QUERY ", query, "; END")
    else:
        value = _result(c, routine.result, scope)
        query, code = clause("SELECT ", value), _plpgsql(c, routine.result, scope)
    if style == "return" and not routine.returns_set:
        definition = clause("RETURN ", value)
    elif style == "plpgsql":
        definition = clause("LANGUAGE plpgsql AS ", body(code))
    elif style == "sql":
        definition = clause("LANGUAGE sql AS ", body(query))
    else:
        definition = clause("BEGIN ATOMIC ", query, "; END")
    parameters = ", ".join(f"{name} {widest(family)}" for name, family in zip(names, routine.parameters))
    yield ddl(f"CREATE {'OR REPLACE ' * replace}FUNCTION {routine.name}({parameters}) RETURNS "
              f"{'SETOF ' * routine.returns_set}{widest(routine.result)} ",
              f"{_VOLATILITIES[routine.volatility]} ",
              c.maybe(0.2, "STRICT "), c.maybe(0.2, "SECURITY DEFINER "),
              c.maybe(0.1, f"SET TimeZone = '{c.pick(datatypes.ZONES)}' "), definition)
    # PostgreSQL 18 builds indexes and materialized views without the session's search path.
    yield Step(clause(f"ALTER FUNCTION {routine.name} SET search_path = public"), Effect.SESSION,
               target=Target.PEER)


def create_function(c: Context) -> Iterator[Step]:
    families = ["int"] * 12 + [column.family for table in c.schema.short_tables for column in table.columns]
    volatility = c.pick("iisssv")
    yield from _function(c, Routine(
        c.name("f"), "f", volatility, volatility != "i" and c.chance(0.15), c.pick(families),
        [c.pick(families) for _ in range(c.pick([0, 1, 1, 2]))]))


def replace_function(c: Context) -> Iterator[Step]:
    """Changes a function under cached plans. Indexes may contain the immutable ones, so these stay."""
    for function in c.some([f for f in c.schema.functions if f.volatility != "i"], 1, 1):
        yield from _function(c, function, replace=True)
        yield from statements.revisit(c)


def call_writer(c: Context) -> Iterator[Step]:
    """Calls a function that writes once for each row, beside functions that must not see its writes."""
    if not any(routine.writes for routine in c.schema.routines):
        record = f"INSERT INTO {JOURNAL} VALUES ('call', p::text);"
        yield ddl(f"CREATE FUNCTION {c.name(WRITER_PREFIX)}(p bigint) RETURNS bigint ", c.pick([
            f"LANGUAGE sql AS $$ {record} SELECT p $$", f"BEGIN ATOMIC {record} SELECT p; END",
            f"LANGUAGE plpgsql AS $$ BEGIN {record} RETURN p; END $$"]))
    queries, table, scope = Queries(c), c.pick(c.schema.short_tables), Scope()
    scope.add(table, "")
    for writer in [routine for routine in c.schema.routines if routine.writes][:1]:
        readers = c.some([f for f in c.schema.functions if f.volatility == "s"], 0, 2)
        outputs = [queries.expressions.call(routine, scope, 0) for routine in [writer, *readers]]
        yield from statements.send_change(c, clause("SELECT ", joined(outputs), f" FROM {table.name}",
                                                    queries.where(scope, 1)))


def _block(c: Context, variables: list[Node], commits: bool) -> Node:
    changes = Changes(c, variables)

    def statement() -> Node:
        roll = c.random.random()
        if roll < 0.2:
            return clause("BEGIN ", changes.insert_values(c.pick(c.schema.short_tables), 1),
                          "; EXCEPTION WHEN integrity_constraint_violation THEN "
                          f"INSERT INTO {JOURNAL} VALUES ('caught', NULL); END;")
        if roll < 0.45 and commits:
            return clause(c.pick(["COMMIT;", "COMMIT;", "ROLLBACK;"]),
                          c.maybe(0.15, " SET TRANSACTION READ ONLY;"))
        return clause(changes.make(changes.target(), returning=False),
                      f"; INSERT INTO {JOURNAL} VALUES ('found', FOUND::text);")

    return clause("BEGIN ", listed([statement() for _ in range(c.random.randint(1, 4))], " "), " END")


def do_block(c: Context) -> Iterator[Step]:
    yield write("DO ", body(_block(c, [], commits=c.chance(0.4))))
    yield statements.observe(c)


def call_procedure(c: Context) -> Iterator[Step]:
    """Calls an old procedure more often than a new one, so that DDL comes between two calls."""
    if not any(routine.kind == "p" for routine in c.schema.routines) or c.chance(0.25):
        older = [routine.name for routine in c.schema.routines if routine.kind == "p"]
        code = _block(c, [Node("int", "p", column=True)], commits=c.chance(0.5))
        if older and c.chance(0.5):
            code = clause(f"BEGIN CALL {c.pick(older)}(p); ", code, "; END")
        yield ddl(f"CREATE PROCEDURE {c.name('run')}(p bigint) LANGUAGE plpgsql AS ", body(code))
    for procedure in c.some([routine for routine in c.schema.routines if routine.kind == "p"], 1, 2):
        yield write("CALL ", Queries(c).expressions.call(procedure, Scope(), 0))
        yield statements.observe(c)


def clear_journal(c: Context) -> Iterator[Step]:
    yield read(f"SELECT event, count(*) FROM {JOURNAL} GROUP BY 1")
    yield write(c.pick([f"DELETE FROM {JOURNAL}", f"TRUNCATE {JOURNAL}"]))
