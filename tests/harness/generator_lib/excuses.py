"""Accepted differences between Steno and PostgreSQL. A rule returns its reason, or an empty string."""

import math
import re
from collections.abc import Callable

from . import known
from .client import INTERNAL, REFUSED, RETRY, Answer, Result
from .nodes import parameterized
from .steps import Protocol, Step, Target

_TIMEOUT, _OUT_OF_MEMORY = "57014", "53200"
_NO_COLLATION = "42P22"  # PostgreSQL folds a generation expression before it assigns collations
_MISSING = ("42883", "42704")  # a function, operator or type
# Errors of a particular row. If several rows fail, the plan decides which one is first.
_OF_ROWS = ("21", "22", "23", "27", "44", "P0", "42501")
_WRONG_TUPLE = re.compile(r"attribute \d+ of type \w+ has wrong type")  # an internal check, with 42804
_STALE_TYPE = re.compile(r"type of parameter \d+ .* does not match that when preparing the plan .*")
_FOLDED_TARGET = re.compile(r" ON CONFLICT \(+\s*(CASE\s+WHEN \(*(true|false|NULL)\b|COALESCE\(NULL\b)")
_JSON_TARGET = re.compile(r" ON CONFLICT \((?:(?! DO ).)*JSON_QUERY\((?:(?! DO ).)* RETURNING jsonb ")
_STATISTIC = re.compile(r"SELECT (regr_|covar_|corr\()")
_PER_ROW = re.compile("more than one row returned by a subquery|does not support deferrable"
                      "|invalid range bound flags|null character not permitted")
# Unlike a function, a DO block, a procedure or a trigger runs under any plan.
_IN_FUNCTION = re.compile(r'^(SQL|PL/pgSQL) function (?!inline_code_block|"?(run|trigger)\d)', re.MULTILINE)
_STRICTER_IN_STENO = re.compile(r"multiple assignments to same column|\(USING expression\)"
                                "|permission denied for (table|view|materialized view)")
_COMPARES_COMPOSITES = re.compile(r" duos .*\bw\b(?!\)\.)|::pair\b")
# Among the given views and those that they read, the ones with a subquery whose owner may not read the
# relation.
_VIEWS_THAT_MAY_NOT_READ = """
    WITH RECURSIVE reads AS (
        SELECT ev_class AS reader, refobjid AS source FROM pg_rewrite r
        JOIN pg_depend ON classid = r.tableoid AND objid = r.oid AND refclassid = 'pg_class'::regclass),
    used AS (SELECT oid FROM pg_class WHERE relname = ANY ('{{{views}}}')
             UNION SELECT source FROM used JOIN reads ON reader = used.oid)
    SELECT relname FROM used JOIN pg_class USING (oid) JOIN reads ON reader = oid
    WHERE relkind = 'v' AND pg_get_viewdef(oid) LIKE '%( SELECT %' AND source = to_regclass('{relation}')
      AND coalesce(reloptions::text, '') NOT LIKE '%security_invoker%'
      AND NOT has_any_column_privilege(relowner, source, 'SELECT')"""


def for_rows(sql: str, steno: Result, peer: Result) -> str:
    if _STATISTIC.match(sql) and len(steno.rows) == len(peer.rows) == 1 and math.isclose(
            float(steno.rows[0][0] or "nan"), float(peer.rows[0][0] or "nan"), rel_tol=1e-12):
        return "the last digit of a statistic of floats differs"
    # The query counts the rows that a filter has added to a result, so only 0 is right.
    if sql.endswith(") AS extra") and steno.rows == [["0"]]:
        return "PostgreSQL filters rows before it groups them"
    return ""


def _upserts_key_in_with(sql: str) -> bool:
    """Returns whether an upsert in WITH assigns a column of its conflict target."""
    upsert = re.match(r"WITH .* ON CONFLICT \((.*?)\) .*?DO UPDATE( SET .*) RETURNING ", sql)
    return upsert is not None and not _assigned_columns(upsert[2]).isdisjoint(upsert[1].split(", "))


def _assigned_columns(sql: str) -> set[str]:
    targets = re.findall(r"(?: SET|,) \(?([\w, ]+)\)? = ", sql)
    return {column for target in targets for column in target.split(", ")}


def _may_write_no_row(step: Step, answer: Answer) -> bool:
    sql = str(step.statement)
    main = sql.rpartition(".*) ")[2] if sql.startswith("WITH changed AS (") else ""
    if main == "SELECT count(*) FROM changed":
        return answer.rows == [["0"]]
    # These two hide the count. Without a row, PostgreSQL checks only parameters.
    if main == "SELECT 1" or main.startswith("SELECT * FROM changed UNION ALL "):
        return step.protocol != Protocol.SIMPLE
    tag = "SELECT 0" if main == "SELECT * FROM changed" else "(INSERT 0|UPDATE|MERGE) 0"
    return any(re.fullmatch(tag, result.tag) for result in answer.results)


def _may_leave_parameter_unused(step: Step) -> bool:
    """PostgreSQL checks a parameter of DO UPDATE against its domain even if no row conflicts."""
    return step.protocol in (Protocol.PARAMETERS, Protocol.PREPARED, Protocol.EXECUTE) and bool(
        re.search(r" DO UPDATE SET .*\$\d+\b(?!::)", parameterized(step.statement)[0]))


def _may_have_two_errors(step: Step, steno: Answer, peer: Answer) -> bool:
    states = {steno.state, peer.state}
    if steno.message.startswith("multiple assignments to same column") and peer.state.startswith("42"):
        return True
    if peer.message.startswith("multiple assignments to same column") and steno.state == "428C9":
        return True
    if steno.message.startswith("JOIN/USING types") and peer.state == "42883":
        return True
    # A parameter in VALUES is text, which several clauses may then misuse.
    if states == {"42804", "42883"} and step.protocol != Protocol.SIMPLE and (
            "(VALUES " in str(step.statement) and " text" in steno.message and " text" in peer.message):
        return True
    # PostgreSQL checks the arguments before READ ONLY, and before it looks the statement's names up again.
    if step.protocol != Protocol.SIMPLE and steno.state in ("25006", "42P01", "42703") and (
            peer.message.startswith("value for domain")):
        return True
    if all(state.startswith(_OF_ROWS) for state in states):
        return not (step.exact_errors and str(step.statement).startswith("SELECT '"))
    # The grammar writes statements without regard to privileges, READ ONLY or a conflict target's index.
    return not step.exact_errors and bool({"25006", "42501", "42P10"} & states) and all(
        state.startswith(("25006", "42", "55000")) for state in states)


def _depends_on_plan(failed: Answer, other: Answer) -> bool:
    """Only a row that is computed can fail, and only a function that is called."""
    if failed.state.startswith("42") and failed.context:
        return bool(other.state or _IN_FUNCTION.search(failed.context))
    return failed.state.startswith("22") or bool(_PER_ROW.search(failed.message))


def is_known_refusal(step: Step, steno: Answer) -> bool:
    if step.optional_functions and steno.state in (REFUSED, *_MISSING):
        return True
    return steno.state == REFUSED and any(re.match(refusal, steno.message) for refusal in known.REFUSALS)


def for_errors(step: Step, steno: Answer, peer: Answer) -> str:
    """Returns why the two may fail differently, if they may."""
    states = (steno.state, peer.state)
    if is_known_refusal(step, steno):
        return f"refused: {steno.message}"
    if steno.state == REFUSED and peer.state:
        return f"PostgreSQL refuses it for another reason: {steno.message}"
    if peer.state in (_TIMEOUT, _OUT_OF_MEMORY) or steno.state == _OUT_OF_MEMORY and step.optional_functions:
        return f"time or memory limit: {states} {str(step.statement)[:200]}"
    if steno.state == _TIMEOUT and re.search(r"^(?=.* JOIN ).*\bf\d+\(", str(step.statement)):
        return "a function that reads a table is slow if it runs for each row of a join"
    if peer.state in (REFUSED, INTERNAL, _NO_COLLATION):
        return "PostgreSQL cannot run it"
    if _WRONG_TUPLE.fullmatch(peer.message) and " RETURNING " in str(step.statement):
        return "PostgreSQL mistakes the type of a partition's generated column in RETURNING"
    if steno.message.startswith("conflicting row is not visible through view"):
        return "an upsert does not update a row that its view hides"
    if "(USING expression)" in steno.message and re.search(" DO UPDATE .* WHERE ", str(step.statement)):
        return "an upsert tests the policies before its condition, which could reveal a hidden row"
    if not steno.state and peer.state == "23514" and " FOR VALUES " in str(step.statement) and (
            peer.message.startswith("value for domain")):
        return "a partition's bound need not be a value of the key's domain"
    if not peer.state and steno.message.startswith("updated partition constraint for default") and (
            re.search(r" ATTACH PARTITION \w+ FOR VALUES IN \(.*\bNULL\b", str(step.statement))):
        return "PostgreSQL attaches a list with NULL although the default partition has its other values"
    if not steno.state and peer.message.startswith("value for domain") and (
            _may_write_no_row(step, steno) or _may_leave_parameter_unused(step)):
        return "PostgreSQL checks a parameter or constant against its domain even if no row needs it"
    if step.protocol == Protocol.RESUME and set(states) == {"34000", "25P02"}:
        return "only one server opened the portal before the transaction failed"
    if step.protocol == Protocol.RESUME and states in (("25P02", ""), ("34000", "")) and not peer.results:
        return "PostgreSQL runs a portal whose Bind has failed as an empty query"
    if states == ("42P17", "") and _COMPARES_COMPOSITES.search(str(step.statement)):
        return "an index or generated column cannot compare composite values"
    if peer.message == "subquery has too few columns" and ")::pair " in str(step.statement):
        return "PostgreSQL compares ROW(..)::pair with a subquery field by field"
    if steno.state == "25006" and "MERGE" in steno.message and not re.search(
            "THEN (INSERT|UPDATE|DELETE)", str(step.statement)):
        return "a MERGE that can only do nothing still counts as a change"
    if states == ("42725", "42804") and peer.message.startswith("could not determine polymorphic type"):
        return "a polymorphic call with only untyped literals is ambiguous"
    if states == ("", "42702") and re.match(r"CREATE FUNCTION \w+\([^)]*, j ", str(step.statement)) and (
            peer.message == 'column reference "j" is ambiguous'):
        return "a name of several columns means the SQL function's parameter"
    if steno.message.startswith("multiple assignments to same column") and re.search(
            r"INSERT INTO [uv]\d+ .*\bDEFAULT\b", str(step.statement)):
        return "DEFAULT counts as an assignment if a view shows a column twice"
    if states == ("", "42P10") and _FOLDED_TARGET.search(str(step.statement)):
        return "PostgreSQL misses a conflict target's index if it folds the expression to a column"
    if states == ("", "42P10") and _JSON_TARGET.search(str(step.statement)):
        return "PostgreSQL misses a conflict target's index if only the target says RETURNING jsonb"
    if peer.state == "42P18":
        return "a parameter without a type is text"
    if _may_have_two_errors(step, steno, peer):
        return "another error comes first"
    if peer.state == "55006" and re.match("cannot ALTER TABLE .* pending trigger events", peer.message):
        return "deferred triggers do not block ALTER TABLE"
    if step.exact_errors:
        return ""
    if states in (("", "55006"), ("23505", "55006")) and peer.message.startswith("cannot CREATE INDEX"):
        return "cursors and deferred triggers do not block CREATE INDEX"
    if _depends_on_plan(steno, peer) or _depends_on_plan(peer, steno):
        return "the plan decides whether it fails"
    if str(step.statement).startswith("CALL") and (
            peer.message == "subquery has too few columns" or _STRICTER_IN_STENO.search(steno.message)):
        return "an accepted difference, in a procedure whose text the other rules do not see"
    if states == ("", "23505") and re.search(r"\b(UPDATE|CALL)\b", str(step.statement)):
        return "UPDATE checks unique keys at its end"
    if states in (("21000", ""), ("23505", "")) and _upserts_key_in_with(str(step.statement)):
        return "in WITH, an upsert with RETURNING cannot take a key that it frees"
    actions = re.findall(r" THEN (\w+)", str(step.statement))
    if states == ("", "23505") and "INSERT" in actions and "DELETE" in actions:
        return "MERGE can insert a key that it deletes later"
    return ""


def if_not_repeated(step: Step, fault: str) -> str:
    """Returns why the fault is accepted if a second run of its steps passes."""
    if fault.startswith(RETRY) or step.target == Target.RIVAL and fault == "rows":
        return "40001 or a lost row lock that does not recur, as after a lease transfer"
    if fault.startswith(_TIMEOUT):
        return "a timeout that does not recur, as on a busy machine"
    return ""


def for_call(sql: str, fault: str, steno: Answer, peer: Answer) -> str:
    for excuse, (faults, statement) in known.CALL_DIFFERENCES.items():
        if re.fullmatch(faults, fault) and re.search(statement, sql):
            return excuse
    if re.fullmatch(r'time zone ".*\d.*" not recognized', steno.message):
        return "PostgreSQL reads nearly any text with a digit as a POSIX time zone"
    if steno.message.startswith("cannot cast jsonb null"):
        return "a built-in function answers as in PostgreSQL 15"
    if steno.state and peer.state and "invalid range bound flags" in (steno.message, peer.message):
        return "another error comes first"
    # The NULL must have been computed by an inner call.
    for failed, other in ((steno, peer), (peer, steno)):
        if failed.state.startswith("22") and any(None in row for row in other.rows) and re.search(
                r"\([^)]*\(", sql.partition(" FROM (VALUES")[0]):
            return "a strict function need not evaluate its other arguments if one is NULL"
    return ""


def _count_updates(table_pattern: str, sql: str) -> int:
    return len(re.findall(rf"UPDATE {table_pattern} |INSERT INTO {table_pattern} .* DO UPDATE "
                          rf"|MERGE INTO {table_pattern} .* THEN UPDATE ", sql))


def _checks_old_orphan(step: Step, steno: Answer, peer: Answer, script: list[str]) -> bool:
    """Returns whether only PostgreSQL fails, on a NOT VALID foreign key that an update leaves as it is."""
    failed = re.match(r'insert or update on table "(\w+)"', peer.message)
    sql = str(step.statement)
    if steno.state or not failed or not _count_updates(rf"({failed[1]}|[uv]\d+)", sql):
        return False
    assigned = _assigned_columns(sql)
    # A block's second update of the table may assign the values that the key has.
    repeated = _count_updates(failed[1], "\n".join(script).rpartition("\nBEGIN")[2]) > 1
    keys = re.findall(rf"ALTER TABLE {failed[1]} ADD FOREIGN KEY \((.*?)\).* NOT VALID", "\n".join(script))
    return any(f'_{key.replace(", ", "_")}_fkey' in peer.message
               and (repeated or assigned.isdisjoint(key.split(", "))) for key in keys)


def _checks_old_mixed_nulls(step: Step, steno: Answer, peer: Answer, script: list[str]) -> bool:
    """Returns whether only PostgreSQL fails an update, on a partly NULL key that is NOT VALID."""
    failed = re.match(r'insert or update on table "(\w+)"', peer.message)
    if steno.state or not failed or not peer.detail.startswith("MATCH FULL does not allow mixing"):
        return False
    is_update = _count_updates(rf"({failed[1]}|[uv]\d+)", str(step.statement)) > 0
    old_key = rf"ALTER TABLE {failed[1]} ADD .* MATCH FULL.* NOT VALID"
    return is_update and any(re.match(old_key, sql) for sql in script)


def _checks_before_action(steno: Answer, peer: Answer, script: list[str]) -> bool:
    """Returns whether only PostgreSQL fails, on a child that a later key's action may change."""
    failed = re.match(r'update or delete on table .* on table "(\w+)"', peer.message)
    if steno.state or not failed:
        return False
    keys = [sql for sql in script if sql.startswith(f"ALTER TABLE {failed[1]} ADD FOREIGN KEY ")]
    return any(re.search(" ON (DELETE|UPDATE) (CASCADE|SET)", key) for key in keys[1:])


def _drops_joined_column(step: Step, script: list[str]) -> bool:
    """Returns whether the step drops a column that a function body or a policy may join by."""
    dropped = re.search(r" DROP COLUMN (?:IF EXISTS )?(\w+)", str(step.statement))
    return dropped is not None and any(
        re.match(rf"CREATE (OR REPLACE )?(FUNCTION|PROCEDURE|POLICY) .*"
                 rf"( NATURAL | USING \((\w+, )*{dropped[1]}[,)])", sql) for sql in script)


def _inserts_by_trigger_of_given_view(step: Step, script: str) -> bool:
    """Returns whether the step inserts into a view that has an INSTEAD OF trigger and a new owner."""
    views = re.findall(r" INSTEAD OF [A-Z ]*INSERT[A-Z ]* ON (\w+)", script)
    return any(f"INSERT INTO {view} " in str(step.statement) and f" {view} OWNER TO " in script
               for view in views)


def _changes_view_of_another_role(steno: Answer, script: list[str]) -> bool:
    """Returns whether Steno refuses a view with a subquery in its condition, in a script with roles."""
    refused = re.fullmatch(r'cannot (?:insert into|update|delete from) view "(\w+)"', steno.message)
    has_roles = any(re.search("SET (LOCAL )?ROLE | OWNER TO ", sql) for sql in script)
    return refused is not None and has_roles and any(
        re.match(rf"CREATE [A-Z ]*VIEW {refused[1]} .* WHERE .*\(SELECT ", sql) for sql in script)


def _tables_with_before_triggers(script: str) -> set[str]:
    tables = set(re.findall(r"TRIGGER \w+ BEFORE .*? ON (\w+) FOR EACH ROW", script))
    for old, new in re.findall(r"ALTER TABLE (\w+) RENAME TO (\w+)", script):
        if old in tables:
            tables.add(new)
    return tables


def has_only_orphans_of_triggers(check: Answer, script: list[str]) -> bool:
    """Returns whether CHECK reports only orphans, in tables whose triggers can undo a foreign key action."""
    tables = {f"public.{table}" for table in _tables_with_before_triggers("\n".join(script))}
    return bool(check.rows) and all(
        row[0] in tables and row[2] == "foreign key without a referenced row" for row in check.rows)


def is_denied_in_subquery(step: Step, steno: Answer, peer: Answer, ask_peer: Callable[[str], Answer]) -> bool:
    """Returns whether only Steno refuses to read a relation, which PostgreSQL agrees may not be read."""
    denied = re.fullmatch(r"permission denied for (?:table|view|materialized view) (\w+)", steno.message)
    if peer.state or not denied:
        return False
    sql = str(step.statement)
    views = ",".join(re.findall(r" (?:FROM|JOIN|USING) ([uv]\d+)\b", sql))
    if ask_peer(_VIEWS_THAT_MAY_NOT_READ.format(views=views, relation=denied[1])).rows:
        return True
    named = re.findall(r" (?:FROM|JOIN) (\w+)", sql.partition("(SELECT")[2])
    return any(ask_peer(f"EXPLAIN SELECT FROM {name}").message == steno.message
               for name in named if name == denied[1] or re.fullmatch(r"[uv]\d+", name))


def by_script(step: Step, steno: Answer, peer: Answer, script: list[str], in_block: bool) -> str:
    """Returns why only one server fails, if the earlier statements explain it."""
    if in_block and _checks_old_orphan(step, steno, peer, script):
        return "PostgreSQL checks an unchanged key at a row's second update"
    if _STALE_TYPE.fullmatch(peer.message) and not steno.state.startswith("XX") and any(
            re.search(r" ALTER COLUMN \w+ TYPE ", sql) for sql in script):
        return "PostgreSQL keeps a function's plan after a column changes its type"
    if _checks_old_mixed_nulls(step, steno, peer, script):
        return "PostgreSQL checks an unchanged MATCH FULL key that is partly NULL"
    if (steno.state, peer.state) == ("", "2BP01") and _drops_joined_column(step, script):
        return "a function body or a policy does not depend on the columns of USING"
    if not peer.state and steno.message.startswith("permission denied for table") and (
            _inserts_by_trigger_of_given_view(step, "\n".join(script))):
        return "an INSTEAD OF INSERT trigger needs the privileges of its view's query"
    if (steno.state, peer.state) == ("42830", "") and any(
            re.fullmatch("CREATE UNIQUE INDEX .* WHERE true;", sql) for sql in script):
        return "an index with WHERE true is partial, so a foreign key cannot reference it"
    if _changes_view_of_another_role(steno, script):
        return "only its owner can write to a view with a correlated subquery"
    if _checks_before_action(steno, peer, script):
        return "foreign key actions run before all checks"
    return ""
