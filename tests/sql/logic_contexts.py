"""Contexts for the logic files: surroundings that must not change the answer to a statement.

A context gets each statement, and a function that sends it on through the other contexts. If it cannot apply
to a statement it raises Skip while it has left no trace, and the statement runs without it. To add one,
derive it from Context and list it in CONTEXTS. `tests/sql/logic --peer --context=NAME` checks on PostgreSQL
that it changes no answer.
"""

import collections
import contextlib
import dataclasses
import functools
import random
import re
from collections.abc import Callable, Iterable, Iterator

import logic_backups
import logic_repeat
import schema_dump
from harness import logic_file, logic_servers, wire

_QUERY = re.compile(r"[(\s]*(SELECT|VALUES|TABLE)\b", re.IGNORECASE)
_CHANGE = re.compile(r"(INSERT|UPDATE|DELETE|MERGE)\b", re.IGNORECASE)
_SETS_ROLE = re.compile(r"set_config\('(role|session_auth)")
_WITH = re.compile(r"WITH\b", re.IGNORECASE)


def _any_of(*patterns: str) -> re.Pattern[str]:
    return re.compile("|".join(patterns), re.IGNORECASE)


_CATALOG = _any_of(r"\bpg_\w+\b(?!\()", r"information_schema", r"\bsteno\.")
_OWN_SURROUNDINGS = _any_of(r"AS OF SYSTEM TIME", r"current_query", r"pg_context", r"\bxm(in|ax)\b",
                            r"txid_|_xact_id", r"transaction_", r"pg_cursors", r"pg_stat_activity",
                            r"pg_prepared_statements", r"pg_export_snapshot", r"pg_advisory_xact")


class Skip(Exception):
    """The rule by which a context does not apply to a statement."""


class ContextError(Exception):
    """A statement of the context itself has failed, or has shown a wrong result."""


class Session:
    """One named connection of a file."""

    def __init__(self, connect: Callable[[], wire.Connection]):
        self.connect = connect
        self.connection = connect()
        self.rehearser = logic_repeat.Rehearser(self.connection)

    def reconnect(self) -> None:
        self.connection.close()
        self.connection = self.connect()
        self.rehearser = logic_repeat.Rehearser(self.connection)

    def require(self, sql: str) -> wire.Result:
        result = self.connection.simple(sql)
        if result.error:
            raise ContextError(f"{sql}: {result.error['C']} {result.error['M']}")
        return result

    def value(self, sql: str) -> str:
        return str(self.require(sql).rows[0][0])

    @property
    def is_idle(self) -> bool:
        return self.connection.transaction_status == wire.IDLE


@dataclasses.dataclass(frozen=True)
class Statement:
    session: Session
    block: logic_file.Block
    sql: str


Send = Callable[[Statement], wire.Result]


def _skip_if(condition: object, rule: str) -> None:
    if condition:
        raise Skip(rule)


def _require_plain(statement: Statement) -> None:
    """Admits one query or change that a transaction block around it does not affect."""
    sql = statement.block.sql
    _skip_if(not (_QUERY.match(sql) or _CHANGE.match(sql) or _WITH.match(sql)), "not a query or change")
    _skip_if(statement.block.simple_only or ";" in sql, "perhaps several statements")
    _skip_if(statement.session.connection.transaction_status == wire.FAILED, "in a failed transaction")
    _skip_if(_OWN_SURROUNDINGS.search(sql), "looks at its own transaction or text")


def _require_repeatable(statement: Statement) -> None:
    _require_plain(statement)
    _skip_if(not statement.session.rehearser.can_rehearse(statement.block), "a rollback does not undo it")


def _require_root(statement: Statement) -> None:
    _skip_if(not statement.session.is_idle, "in a transaction block")
    facts = statement.session.require("SELECT current_user, session_user").rows[0]
    _skip_if(facts != ["root", "root"], "runs as another role")
    _skip_if(statement.session.value("SHOW transaction_read_only") == "on", "read-only session")


def _in_transaction(session: Session, run: Callable[[], wire.Result]) -> wire.Result:
    """Opens a block if there is none. An error of its COMMIT is the result, as without the block."""
    if not session.is_idle:
        return run()
    session.require("BEGIN")
    try:
        result = run()
    except ContextError:
        session.require("ROLLBACK")
        raise
    committed = session.connection.simple("COMMIT")
    return committed if committed.error else result


def _quoted(text: str) -> str:
    return f"$in_context${text}$in_context$"


class Context:
    """One instance serves one file."""

    name = ""
    # A file that matches is not run in this context.
    conflicts: re.Pattern[str] | None = None
    # Parameters of each new connection, and statements that it runs first.
    settings: dict[str, str] = {}
    setup: tuple[str, ...] = ()
    # If true, the files in this context have a cluster of their own: see `flags` and `prepare`.
    changes_cluster = False
    flags: tuple[str, ...] = ()
    # If false, the context changes the text that the position of an error refers to.
    keeps_positions = True

    @classmethod
    def prepare(cls, session: Session, server: str) -> None:
        """Runs once on a new cluster. `server` is its name."""

    def finish(self, session: Session, port: int) -> None:
        """Runs after the file's last statement, in a new session, before its tables are dropped."""

    def begin(self, server: object, text: str) -> None:
        """Is called before the first statement of the file that has this text."""

    def run(self, statement: Statement, send: Send) -> wire.Result:
        return send(statement)

    def end(self, count: Callable[[str], None]) -> None:
        """Is called after the last statement. `count` adds a line to the summary."""


class NewSession(Context):
    """No statement may depend on what an earlier one has left in the session's caches."""

    name = "new_session"
    _SETTING = re.compile(r"(SET|RESET) (?!LOCAL|CONSTRAINTS|TRANSACTION)[^;]*$", re.IGNORECASE)
    _STATE = _any_of(r"\b(PREPARE|LISTEN|DISCARD|TEMP|TEMPORARY|HOLD|CACHE)\b", r"pg_temp", r"set_config",
                     r"setseed", r"set_limit", r"advisory", r"\bsteno\.\w+\(", r"\bSET (SESSION|ROLE)\b",
                     r"_replication_slot\(.*\btrue\)",  # a temporary slot
                     r"(^|;|\bBEGIN)\s*SET\b", r"\bALTER (ROLE|USER|DATABASE|SYSTEM)\b")
    conflicts = _any_of(r"currval|lastval|backend_pid|pg_prepared_statements")

    def __init__(self) -> None:
        self._stateful: set[Session] = set()
        self._settings: dict[Session, list[str]] = collections.defaultdict(list)

    def run(self, statement: Statement, send: Send) -> wire.Result:
        session = statement.session
        was_stateful = session in self._stateful
        is_setting = session.is_idle and self._SETTING.match(statement.sql)
        if not is_setting and self._STATE.search(statement.sql):
            self._stateful.add(session)
        _skip_if(was_stateful, "the session has state")
        _skip_if(not session.is_idle, "in a transaction block")
        session.reconnect()
        for setting in self._settings[session]:
            session.connection.simple(setting)  # it may name a role that was dropped since
        result = send(statement)
        if is_setting and not result.error:
            self._settings[session].append(statement.sql)
        return result


class AfterSearchPath(Context):
    """The statement has just run under another search path, and was rolled back."""

    name = "search_path"

    def run(self, statement: Statement, send: Send) -> wire.Result:
        _require_repeatable(statement)
        session = statement.session

        def under_another_path() -> wire.Result:
            session.require("SET LOCAL search_path = pg_catalog")
            session.require("SELECT name::regclass FROM (VALUES ('pg_class'::text)) names (name)")
            return session.connection.simple(statement.sql)

        session.rehearser.rehearse(statement.block, under_another_path, times=1)
        return send(statement)


class AfterTemporaryTable(Context):
    name = "temporary_table"
    setup = ("CREATE TEMPORARY TABLE in_context (a int)", "DROP TABLE in_context")
    conflicts = _any_of(r"current_schemas", r"pg_my_temp_schema", r"\bpg_temp", r"nspname LIKE")


class ThroughExecute(Context):
    """PL/pgSQL runs the text: a change by EXECUTE, and a query by OPEN FOR EXECUTE."""

    name = "execute"
    conflicts = _any_of(r"\bREVOKE .* ON LANGUAGE plpgsql\b")
    keeps_positions = False

    def run(self, statement: Statement, send: Send) -> wire.Result:
        _require_plain(statement)
        _skip_if(_WITH.match(statement.block.sql), "WITH may hide a change")
        _skip_if(re.search(r"\$\d", statement.sql), "has parameters")
        if change := _CHANGE.match(statement.block.sql):
            _skip_if(re.search(r"\bRETURNING\b", statement.sql, re.IGNORECASE), "a change returns rows")
            return self._change(change[1].upper(), statement, send)
        _skip_if(re.search(r"\bINTO\b", statement.sql, re.IGNORECASE), "SELECT INTO")
        return _in_transaction(statement.session, lambda: self._query(statement, send))

    def _change(self, verb: str, statement: Statement, send: Send) -> wire.Result:
        result = send(dataclasses.replace(statement, sql=f"""DO $context$ DECLARE n bigint; BEGIN
            EXECUTE {_quoted(statement.sql)}; GET DIAGNOSTICS n = ROW_COUNT;
            RAISE INFO 'changed %', n; END $context$"""))
        counts = [notice["M"].split()[1] for notice in result.notices if notice["M"].startswith("changed ")]
        return dataclasses.replace(result, tag=" ".join(["INSERT 0" if verb == "INSERT" else verb, *counts]))

    def _query(self, statement: Statement, send: Send) -> wire.Result:
        opened = statement.session.connection.simple(f"""DO $context$ DECLARE c refcursor := 'executed'; BEGIN
            OPEN c NO SCROLL FOR EXECUTE {_quoted(statement.sql)}; END $context$""")
        if opened.error:
            return opened
        result = send(dataclasses.replace(statement, sql="FETCH ALL executed"))
        if not result.error:
            statement.session.require("CLOSE executed")
        return dataclasses.replace(result, tag=result.tag.replace("FETCH", "SELECT"))


class UnusedWith(Context):
    name = "unused_with"
    _PREFIX = "WITH unused_in_context AS (SELECT) "

    def run(self, statement: Statement, send: Send) -> wire.Result:
        _require_plain(statement)
        _skip_if(re.match(r"[(\s]*WITH\b", statement.sql, re.IGNORECASE), "has WITH")
        result = send(dataclasses.replace(statement, sql=self._PREFIX + statement.sql))
        if result.error and "P" in result.error:
            result.error["P"] = str(int(result.error["P"]) - len(self._PREFIX))
        return result


class UnderPolicy(Context):
    """An ordinary role owns the statement's tables, whose policy admits all rows by a subquery.

    That run is rolled back, and must give the same answer as the real one.
    """

    name = "policy"
    conflicts = _any_of(r"\b(CREATE|ALTER) (ROLE|USER|POLICY)\b", r"\bREVOKE\b", r"ROW LEVEL SECURITY",
                        r"current_user|current_role|session_user", r"\blo_\w+\(",
                        r"CREATE OPERATOR = \(LEFTARG = int,")
    _TABLES = """SELECT relname, oid::pg_catalog.regclass FROM pg_catalog.pg_class
        WHERE relkind IN ('r', 'p') AND relnamespace = 2200"""

    def __init__(self) -> None:
        self._sessions: set[Session] = set()

    def run(self, statement: Statement, send: Send) -> wire.Result:
        self._sessions.add(statement.session)
        _require_repeatable(statement)
        _skip_if(_CATALOG.search(statement.sql), "reads the catalog")
        _skip_if("plan_of(" in statement.sql, "shows its plan")
        _require_root(statement)
        _skip_if(not all(one.is_idle for one in self._sessions), "ALTER TABLE would wait for another session")
        session = statement.session
        words = set(re.findall(r"\w+", statement.sql.lower()))
        tables = [table for name, table in session.require(self._TABLES).rows if name in words]
        _skip_if(not tables, "names no table")

        def as_owner() -> wire.Result:
            session.require("; ".join([
                "CREATE ROLE in_context IN ROLE pg_read_all_data, pg_write_all_data",
                "GRANT CREATE ON SCHEMA public TO in_context",
                *(f"""ALTER TABLE {table} OWNER TO in_context;
                      ALTER TABLE {table} ENABLE ROW LEVEL SECURITY;
                      ALTER TABLE {table} FORCE ROW LEVEL SECURITY;
                      CREATE POLICY in_context ON {table} USING ((SELECT 1) IN (SELECT 1))"""
                  for table in tables),
                "SET LOCAL ROLE in_context"]))
            return send(statement)

        rehearsed = session.rehearser.rehearse(statement.block, as_owner, times=1)
        result = send(statement)
        return next((one for one in rehearsed if not _same_answer(statement.block, one, result)), result)


def _same_answer(block: logic_file.Block, first: wire.Result, second: wire.Result) -> bool:
    return bool(logic_file.answer(block, first, {}) == logic_file.answer(block, second, {}))


class WithoutPlanMethod(Context):
    """A planner setting discourages a method. That run is rolled back, and must give the same answer."""

    setting = ""
    # The order in which rows are read decides their results.
    _UNORDERED = _any_of(r"\b(LIMIT|OFFSET|FETCH|DISTINCT ON)\b(?![^;]*\bORDER BY\b)", r"\bOVER \(\)",
                         r"\b(\w*_agg\w*|xmlagg|any_value|ARRAY|nextval) ?\(")
    _FINAL_ORDER = re.compile(r"\bORDER BY\b([^()]|\([^()]*\))*$", re.IGNORECASE)

    def run(self, statement: Statement, send: Send) -> wire.Result:
        _require_repeatable(statement)
        sql = statement.block.sql
        _skip_if("ORDER BY" not in sql.upper() and self._UNORDERED.search(sql), "depends on the row order")
        _skip_if(re.search(r"pg_settings|statement_timeout|EXPLAIN|plan_of|<[-=#+]>", sql),
                 "shows its settings or plan")

        def steered() -> wire.Result:
            # A join of large tables may now compare all pairs of rows.
            statement.session.require(f"SET LOCAL {self.setting}; SET LOCAL statement_timeout = '3s'")
            return send(statement)

        def outcome(result: wire.Result) -> object:
            if result.error:
                return result.error["C"]
            is_ordered = self._FINAL_ORDER.search(sql) and not statement.block.sorted
            return result.tag, result.rows if is_ordered else sorted(result.rows, key=repr)

        rehearsed = statement.session.rehearser.rehearse(statement.block, steered, times=1)
        _skip_if(any(outcome(one) == "57014" for one in rehearsed), "the plan is too slow")
        result = send(statement)
        return next((one for one in rehearsed if outcome(one) != outcome(result)), result)


def _without(name: str, setting: str) -> type[Context]:
    return type(name, (WithoutPlanMethod,),
                {"name": name, "setting": setting, "conflicts": _any_of(r"\bSET (LOCAL )?enable_")})


_PLANNER_CONTEXTS = (
    *(_without(f"no_{method}", f"enable_{method} = off")
      for method in ("seqscan", "indexscan", "nestloop", "hashjoin", "mergejoin", "hashagg", "sort")),
    _without("written_join_order", "join_collapse_limit = 1"))


class BesideCursor(Context):
    """A cursor is half read. Afterwards it must return its other rows, with the settings that it had."""

    name = "open_cursor"

    def run(self, statement: Statement, send: Send) -> wire.Result:
        _require_plain(statement)
        session = statement.session

        def beside_cursor() -> wire.Result:
            session.require("DECLARE beside CURSOR FOR SELECT n, current_user "
                            "FROM pg_catalog.generate_series(1, 2000) n")
            user = session.require("FETCH beside").rows[0][1]
            result = send(statement)
            if not result.error:
                last = session.require("MOVE 1998 beside; FETCH ALL beside").rows
                if last != [["2000", user]]:
                    raise ContextError(f"the open cursor ends with {last[-3:]}")
                session.require("CLOSE beside")
            return result

        _skip_if(_SETS_ROLE.search(statement.sql), "changes the role")
        return _in_transaction(session, beside_cursor)


class AfterRollback(Context):
    """The transaction has just run the statement, and rolled back to a savepoint."""

    name = "savepoint"

    def run(self, statement: Statement, send: Send) -> wire.Result:
        _require_repeatable(statement)

        def twice() -> wire.Result:
            statement.session.rehearser.rehearse(statement.block, lambda: send(statement), times=1)
            return send(statement)

        return _in_transaction(statement.session, twice)


class Replayed(Context):
    """Another session makes the transaction's COMMIT conflict, so that the server replays it.

    If the server reports the conflict instead, the transaction must have left nothing behind.
    """

    name = "replay"
    # They would see the context's own table and its writes.
    conflicts = _any_of(r"\bEVENT TRIGGER\b", r"\bpg_logical_slot_")

    def run(self, statement: Statement, send: Send) -> wire.Result:
        _require_repeatable(statement)
        _skip_if(_CATALOG.search(statement.sql), "reads the catalog")
        _require_root(statement)
        _skip_if(_SETS_ROLE.search(statement.sql), "changes the role")
        session = statement.session
        sequences = session.rehearser.read_sequences()
        with self._conflict_table(session) as other:
            def with_conflict() -> wire.Result:
                session.require("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")
                session.require("SELECT count(*) FROM in_context.conflict WHERE n >= 0")
                result = send(statement)
                if not result.error:
                    other.require("UPDATE in_context.conflict SET n = n + 1 WHERE n >= 0")
                    written = session.connection.simple("UPDATE in_context.conflict SET n = n + 1")
                    return written if written.error else result
                return result

            result = _in_transaction(session, with_conflict)
        if not result.error or result.error["C"] != "40001":
            return result
        session.rehearser.reset_sequences(sequences)
        raise Skip("the server did not replay it")

    @contextlib.contextmanager
    def _conflict_table(self, session: Session) -> Iterator[Session]:
        other = Session(session.connect)
        other.require("""SET default_transaction_isolation = serializable; CREATE SCHEMA in_context;
                         CREATE TABLE in_context.conflict AS SELECT 0 AS n""")
        try:
            yield other
        finally:
            other.require("DROP SCHEMA in_context CASCADE")
            other.connection.close()


class AtReadCommitted(Context):
    name = "read_committed"
    settings = {"default_transaction_isolation": "read committed"}
    conflicts = _any_of(r"transaction_isolation", r"SHOW TRANSACTION", r"SHOW ALL", r"pg_export_snapshot")


class AtRepeatableRead(AtReadCommitted):
    name = "repeatable_read"
    settings = {"default_transaction_isolation": "repeatable read"}


class AtLowPriority(Context):
    """Operators yield between batches, sorts go in steps, and reads are background requests."""

    name = "low_priority"
    settings = {"steno.priority": "low"}
    conflicts = _any_of(r"steno\.priority", r"SHOW ALL")


class WithoutQuickWrites(Context):
    """Statements that lock, update or insert one row run through the ordinary operators."""

    name = "no_quick_writes"
    settings = {"steno.quick_writes": "off"}
    conflicts = _any_of(r"SHOW ALL")


class WithSmallThresholds(Context):
    """A few rows take the paths of large data: spilled writes, commits in chunks and scans in pages."""

    name = "small_thresholds"
    changes_cluster = True
    flags = ("--small-thresholds",)
    # Thousands of rows would take minutes.
    conflicts = _any_of(r"generate_series\(\d+, ?\d{4}")


class InTablespace(Context):
    """Tables are in a named tablespace, whose keys lie behind the operation logs and in another range."""

    name = "tablespace"
    changes_cluster = True
    settings = {"default_tablespace": "in_context"}
    conflicts = _any_of(r"tablespace", r"SHOW ALL", r"SHOW RANGE")

    @classmethod
    def prepare(cls, session: Session, server: str) -> None:
        if server == "postgres":
            session.require("SET allow_in_place_tablespaces = on")
        session.require("CREATE TABLESPACE in_context" + (" LOCATION ''" if server == "postgres" else ""))
        session.require("GRANT CREATE ON TABLESPACE in_context TO PUBLIC")


class BetweenBackups(Context):
    """The file runs between two backups. A random time in it is restored, and compared with the original."""

    name = "backup"
    # They would keep the comparison from connecting or reading, or collect the history that it needs.
    # A copy of a table has another tableoid, and that of a materialized view repeats its writes.
    # As after a dump, its generated columns follow a function's new definition.
    conflicts = _any_of(r"\bALTER (SYSTEM|DATABASE|(ROLE|USER) (root|ALL|CURRENT_USER))\b",
                        r"\bSUBSCRIPTION\b", r"\bGENERATED ALWAYS AS \(.*\btableoid\b",
                        r"\bAS 'INSERT\b[\s\S]*\bCREATE MATERIALIZED VIEW\b",
                        r"\bGENERATED ALWAYS AS \((?P<called>\w+)\([\s\S]*\bREPLACE FUNCTION (?P=called)\(")

    def __init__(self) -> None:
        self._point: logic_backups.RestorePoint | None = None
        self._rng = random.Random()
        self._sessions: set[Session] = set()
        self._until_mark = 0
        self._is_marked = False

    def begin(self, server: object, text: str) -> None:
        if isinstance(server, logic_servers.StenoServer):
            self._rng.seed(text)
            self._until_mark = int(len(logic_file.parse(text)) * self._rng.uniform(0.3, 0.9))
            self._point = logic_backups.RestorePoint(server)

    def run(self, statement: Statement, send: Send) -> wire.Result:
        self._sessions.add(statement.session)
        self._until_mark -= 1
        # An open transaction may hold locks that the comparison would wait for.
        if self._point and not self._is_marked and self._until_mark < 0 \
                and all(session.is_idle for session in self._sessions):
            self._is_marked = True
            self._point.mark()
        return send(statement)

    def end(self, count: Callable[[str], None]) -> None:
        if self._point and self._is_marked:
            self._point.check(self._rng, count)


@contextlib.contextmanager
def _database_from(template: str, session: Session) -> Iterator[str]:
    """Creates a database for a comparison of dumps, and drops it afterwards."""
    session.require(f"CREATE DATABASE in_context TEMPLATE {template}")
    try:
        yield "in_context"
    except schema_dump.DumpError as error:
        raise ContextError(str(error)) from error
    finally:
        session.require("DROP DATABASE in_context WITH (FORCE)")


class DumpedAndRestored(Context):
    """The schema that the file leaves can be dumped, and restored into an empty database."""

    name = "dump"

    def finish(self, session: Session, port: int) -> None:
        with _database_from("template0", session) as empty:
            schema_dump.check_round_trip(port, "defaultdb", empty)


class CopiedAsTemplate(Context):
    """A copy of the database that the file leaves has the same schema, although its OIDs differ."""

    name = "template"
    # A template with values of these types is refused with 0A000.
    conflicts = _any_of(r"CREATE TABLE \w+ \((.*, )?\w+ reg(class|type|proc)")

    def finish(self, session: Session, port: int) -> None:
        with _database_from("defaultdb", session) as copy:
            schema_dump.check_same(port, "defaultdb", copy)


# Outermost first: those that need the idle session, then those that open a block, then those that edit text.
CONTEXTS: dict[str, type[Context]] = {context.name: context for context in (
    BetweenBackups, WithSmallThresholds, InTablespace, AtLowPriority, WithoutQuickWrites,
    AtReadCommitted, AtRepeatableRead, AfterTemporaryTable, NewSession, AfterSearchPath, UnderPolicy,
    Replayed, AfterRollback, *_PLANNER_CONTEXTS, BesideCursor,
    UnusedWith, ThroughExecute, DumpedAndRestored, CopiedAsTemplate)}


def applies(name: str, text: str) -> bool:
    """Returns whether the file with this text can run in the context."""
    conflicts = CONTEXTS[name].conflicts
    return not (conflicts and conflicts.search(text))


def prepare(names: Iterable[str], server: str, port: int) -> None:
    """Makes a new cluster ready for the contexts."""
    session = Session(functools.partial(wire.Connection, port, "root", "defaultdb"))
    with contextlib.closing(session.connection):
        for name in names:
            CONTEXTS[name].prepare(session, server)


class Contexts:
    """Runs the statements of one file in several contexts at once, and counts in `counts` what applied."""

    def __init__(self, names: list[str], text: str, counts: collections.Counter[tuple[str, str]]):
        self._counts = counts
        self._contexts = []
        for kind in (kind for name, kind in CONTEXTS.items() if name in names):
            if not applies(kind.name, text):
                counts[kind.name, "skipped: the file tests what it changes"] += len(logic_file.parse(text))
            else:
                self._contexts.append(kind())

    def begin(self, server: object, text: str) -> None:
        for context in self._contexts:
            context.begin(server, text)

    def end(self) -> None:
        for context in self._contexts:
            context.end(functools.partial(self._count, context.name))

    def _count(self, context: str, outcome: str) -> None:
        self._counts[context, outcome] += 1

    def open(self, connect: Callable[..., wire.Connection]) -> Session:
        """`connect` takes the parameters of the connection."""
        def connect_in_context() -> wire.Connection:
            connection = connect(**{k: v for context in self._contexts for k, v in context.settings.items()})
            for sql in (sql for context in self._contexts for sql in context.setup):
                if error := connection.simple(sql).error:
                    raise ContextError(f"{sql}: {error['C']} {error['M']}")
            return connection

        return Session(connect_in_context)

    def finish(self, session: Session, port: int) -> None:
        for context in self._contexts:
            context.finish(session, port)

    def run(self, statement: Statement, send: Send, depth: int = 0) -> wire.Result:
        if depth == len(self._contexts):
            return send(statement)
        context = self._contexts[depth]
        try:
            result = context.run(statement, lambda inner: self.run(inner, send, depth + 1))
        except Skip as rule:
            self._counts[context.name, f"skipped: {rule}"] += 1
            return self.run(statement, send, depth + 1)
        self._counts[context.name, "ran"] += 1
        if result.error and not context.keeps_positions:
            result.error.pop("P", None)
            if position := re.match(r"statement error \w+@(\d+)", statement.block.header):
                # An outer context may have put text in front, which it subtracts again.
                result.error["P"] = str(int(position[1]) + len(statement.sql) - len(statement.block.sql))
        return result
