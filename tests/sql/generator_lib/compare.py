"""Decides whether two answers to a statement agree.

Rows compare as multisets unless the statement orders them. If the statement may return any one of several
equal values (1.0 or 1.00, '1 day' or '24 hours'), values compare by equality instead of by their text.
"""

import collections
import dataclasses
import decimal
import json
import math
import re
from collections.abc import Callable

from . import known
from .client import LOST, Answer, Result, Row
from .steps import Effect, Protocol, Step

REFUSED, INTERNAL, RETRY = "0A000", "XX000", "40001"
NOT_AUDITED = "no entry in the audit log"
_LIMITS = ("57014", "53200")  # a timeout; out of memory
_NO_COLLATION = "42P22"  # PostgreSQL folds a generation expression before it assigns collations
_MISSING = ("42883", "42704")  # a function, operator or type
# Errors of a particular row. If several rows fail, the plan decides which one is first.
_OF_ROWS = ("21", "22", "23", "27", "44", "P0", "42501")
# In Steno, ARRAY[..] of a domain's values has the base type. The values are still compared.
_ARRAY_OF_DOMAIN = (("array", "_int4"), ("array", "user-defined"))
_STATISTIC = re.compile(r"SELECT (regr_|covar_|corr\()")
_PER_ROW = re.compile("more than one row returned by a subquery|does not support deferrable"
                      "|invalid range bound flags|null character not permitted")
_COMPARES_COMPOSITES = re.compile(r" duos .*\bw\b(?!\)\.)|::pair\b")
_LOOSE = re.compile(r"\b(DISTINCT|GROUP BY|UNION|INTERSECT|EXCEPT|min|max|LIMIT|OFFSET|FETCH FIRST|USING)\b")
_INTERVAL = re.compile(r"(?:([-+]?\d+) years? ?)?(?:([-+]?\d+) mons? ?)?(?:([-+]?\d+) days? ?)?"
                       r"(?:([-+])?(\d+):(\d+):([\d.]+))?")


@dataclasses.dataclass(frozen=True)
class Verdict:
    fault: str = ""  # what differs
    excuse: str = ""  # why the answers may differ, or cannot be compared


def _number(text: str) -> str:
    number = decimal.Decimal(text)
    return str(number.normalize(decimal.Context(prec=1000)) if number else 0)


def _interval(text: str) -> str:
    match = _INTERVAL.fullmatch(text)
    if not match:  # infinite
        return text
    years, months, days = (int(match[i] or 0) for i in (1, 2, 3))
    hours, minutes, seconds = (decimal.Decimal(match[i] or 0) for i in (5, 6, 7))
    clock = (hours * 3600 + minutes * 60 + seconds) * (-1 if match[4] == "-" else 1)
    return _number(str(((years * 12 + months) * 30 + days) * 86400 + clock))


_CANONICAL: dict[str, Callable[[str], str]] = {
    "numeric": _number, "float4": _number, "float8": _number, "interval": _interval, "citext": str.lower,
    "jsonb": lambda text: json.dumps(json.loads(text, parse_float=_number, parse_int=_number)),
}


def _canonical_rows(result: Result) -> list[Row]:
    forms = [_CANONICAL.get(type_, str) for _, type_ in result.columns]
    return [[None if text is None else form(text) for form, text in zip(forms, row)] for row in result.rows]


def is_ordered(sql: str) -> bool:
    """Returns whether the text has an ORDER BY outside of all parentheses."""
    depth = 0
    for part in re.split(r"([()])", re.sub(r"'[^']*'", "''", sql)):
        depth += {"(": 1, ")": -1}.get(part, 0)
        if depth == 0 and " ORDER BY " in part:
            return True
    return False


def _multiset(rows: list[Row]) -> collections.Counter[tuple[str | None, ...]]:
    return collections.Counter(tuple(row) for row in rows)


def _same_rows(one: list[Row], two: list[Row], ordered: bool) -> bool:
    if ordered or one == two:
        return one == two
    return _multiset(one) == _multiset(two)


def _difference(step: Step, steno: Result, peer: Result) -> str:
    if [name for name, _ in steno.columns] != [name for name, _ in peer.columns]:
        return "names"
    if any(pair[0] != pair[1] and pair != _ARRAY_OF_DOMAIN for pair in zip(steno.columns, peer.columns)):
        return "types"
    sql = str(step.statement)
    ordered = step.effect == Effect.READ and is_ordered(sql)
    same = _same_rows(steno.rows, peer.rows, ordered) or bool(
        (" ORDER BY " in sql or _LOOSE.search(sql))
        and _same_rows(_canonical_rows(steno), _canonical_rows(peer), ordered))
    return "rows" if not same else "tag" if steno.tag != peer.tag else ""


def _excuse_rows(sql: str, steno: Result, peer: Result) -> str:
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


def _excuse(step: Step, steno: Answer, peer: Answer) -> str:
    """Returns why the two may fail differently, if they may."""
    states = (steno.state, peer.state)
    if steno.state == REFUSED or step.optional_functions and steno.state in _MISSING:
        return f"refused: {steno.message}"
    if any(state in _LIMITS for state in states):
        return f"time or memory limit: {states} {str(step.statement)[:200]}"
    if peer.state in (REFUSED, INTERNAL, _NO_COLLATION):
        return "PostgreSQL cannot run it"
    if steno.message.startswith("conflicting row is not visible through view"):
        return "an upsert does not update a row that its view hides"
    if "(USING expression)" in steno.message and re.search(" DO UPDATE .* WHERE ", str(step.statement)):
        return "an upsert tests the policies before its condition, which could reveal a hidden row"
    if not steno.state and peer.state == "23514" and " FOR VALUES " in str(step.statement) and (
            peer.message.startswith("value for domain")):
        return "a partition's bound need not be a value of the key's domain"
    if not steno.state and peer.message.startswith("value for domain") and any(
            re.fullmatch("(INSERT 0|UPDATE|MERGE) 0", result.tag) for result in steno.results):
        return "a column's domain is checked only if a row is written"
    if step.protocol == Protocol.RESUME and set(states) == {"34000", "25P02"}:
        return "only one server opened the portal before the transaction failed"
    if states == ("42P17", "") and _COMPARES_COMPOSITES.search(str(step.statement)):
        return "an index or generated column cannot compare composite values"
    if peer.message == "subquery has too few columns" and ")::pair " in str(step.statement):
        return "PostgreSQL compares ROW(..)::pair with a subquery field by field"
    if steno.state == "25006" and "MERGE" in steno.message and not re.search(
            "THEN (INSERT|UPDATE|DELETE)", str(step.statement)):
        return "a MERGE that can only do nothing still counts as a change"
    if states == ("42725", "42804") and peer.message.startswith("could not determine polymorphic type"):
        return "a polymorphic call with only untyped literals is ambiguous"
    if steno.message.startswith("multiple assignments to same column") and peer.state.startswith("42"):
        return "another error comes first"
    if states == ("42804", "42883") and steno.message.startswith("JOIN/USING types"):
        return "another error comes first"
    if states == ("", "42702") and re.match(r"CREATE FUNCTION \w+\([^)]*, j ", str(step.statement)) and (
            peer.message == 'column reference "j" is ambiguous'):
        return "a name of several columns means the SQL function's parameter"
    if steno.message.startswith("multiple assignments to same column") and re.search(
            r"INSERT INTO [uv]\d+ .*\bDEFAULT\b", str(step.statement)):
        return "DEFAULT counts as an assignment if a view shows a column twice"
    if peer.state == "42P18":
        return "a parameter without a type is text"
    if all(state.startswith(_OF_ROWS) for state in states) and not (
            step.exact_errors and str(step.statement).startswith("SELECT '")):
        return "another error comes first"
    if peer.state == "55006" and re.match("cannot ALTER TABLE .* pending trigger events", peer.message):
        return "deferred triggers do not block ALTER TABLE"
    if step.exact_errors:
        return ""
    if all(state.startswith("42") for state in states) and {"42501", "42P10"} & set(states):
        return "another error comes first"
    if all(state.startswith(("25006", "42", "55000")) for state in states) and (
            {"25006", "42501"} & set(states)):
        return "an invalid or forbidden change has a second reason to fail"
    if not steno.state and peer.state == "55006" and peer.message.startswith("cannot CREATE INDEX"):
        return "cursors and deferred triggers do not block CREATE INDEX"
    for answer in (steno, peer):
        # Only a row that is computed can fail, and only a function that is called.
        if answer.state.startswith("22") or _PER_ROW.search(answer.message) or (
                answer.in_routine and answer.state.startswith("42")):
            return "the plan decides whether it fails"
    if states == ("", "23505") and re.search(r"\b(UPDATE|CALL)\b", str(step.statement)):
        return "UPDATE checks unique keys at its end"
    if states in (("21000", ""), ("23505", "")) and _upserts_key_in_with(str(step.statement)):
        return "in WITH, an upsert with RETURNING cannot take a key that it frees"
    actions = re.findall(r" THEN (\w+)", str(step.statement))
    if states == ("", "23505") and "INSERT" in actions and "DELETE" in actions:
        return "MERGE can insert a key that it deletes later"
    return ""


def _excuse_call(sql: str, fault: str, steno: Answer, peer: Answer) -> str:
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


def _checks_old_orphan(step: Step, steno: Answer, peer: Answer, script: list[str]) -> bool:
    """Returns whether only PostgreSQL fails, on a NOT VALID foreign key that an update leaves as it is."""
    failed = re.match(r'insert or update on table "(\w+)"', peer.message)
    sql = str(step.statement)
    if steno.state or not failed or not re.search(rf"UPDATE ({failed[1]}|[uv]\d+) ", sql):
        return False
    assigned = _assigned_columns(sql)
    # A block's second update of the table may assign the values that the key has.
    repeated = "\n".join(script).rpartition("\nBEGIN")[2].count(f"UPDATE {failed[1]} ") > 1
    keys = re.findall(rf"ALTER TABLE {failed[1]} ADD FOREIGN KEY \((.*?)\).* NOT VALID", "\n".join(script))
    return any(f'_{key.replace(", ", "_")}_fkey' in peer.message
               and (repeated or assigned.isdisjoint(key.split(", "))) for key in keys)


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


def denied_in_subquery(step: Step, steno: Answer, peer: Answer) -> str:
    """Returns the relation that a subquery names and only Steno refuses to read, if there is one."""
    denied = re.fullmatch(r"permission denied for (?:table|view|materialized view) (\w+)", steno.message)
    if peer.state or not denied:
        return ""
    return denied[1] if re.search(rf"\(SELECT .* (FROM|JOIN) {denied[1]}\b", str(step.statement)) else ""


def excuse_by_script(step: Step, steno: Answer, peer: Answer, script: list[str], in_block: bool) -> str:
    """Returns why only one server fails, if the earlier statements explain it."""
    if in_block and _checks_old_orphan(step, steno, peer, script):
        return "PostgreSQL checks an unchanged key at a row's second update"
    if (steno.state, peer.state) == ("", "2BP01") and _drops_joined_column(step, script):
        return "a function body or a policy does not depend on the columns of USING"
    if not peer.state and steno.message.startswith("permission denied for table") and (
            _inserts_by_trigger_of_given_view(step, "\n".join(script))):
        return "an INSTEAD OF INSERT trigger needs the privileges of its view's query"
    if _checks_before_action(steno, peer, script):
        return "foreign key actions run before all checks"
    if not steno.state and peer.message.startswith("value for domain") and any(
            re.search(rf"\b{table}\b", str(step.statement))
            for table in _tables_with_before_triggers("\n".join(script))):
        return "a column's domain is checked after the BEFORE triggers"
    return ""


def judge(step: Step, steno: Answer, peer: Answer) -> Verdict:
    verdict = _judge(step, steno, peer)
    if verdict.fault and step.optional_functions and steno.state not in (LOST, INTERNAL):
        if excuse := _excuse_call(str(step.statement), verdict.fault, steno, peer):
            return Verdict(excuse=excuse)
    return verdict


def _judge(step: Step, steno: Answer, peer: Answer) -> Verdict:
    if steno.state in (LOST, INTERNAL) and steno.state != peer.state:
        return Verdict(fault=steno.state)
    if "\ufffd" in steno.message:
        return Verdict(fault="a message that is not UTF-8")
    if any("\0" in (value or "") for row in steno.rows for value in row):
        return Verdict(fault="a zero byte in a value")
    if step.audit_entry and any(not result.tag.endswith(" 0") for result in steno.results) and not any(
            re.match(f"AUDIT: {step.audit_entry}", notice) for notice in steno.notices):
        return Verdict(fault=NOT_AUDITED)
    for one, two in zip(steno.results, peer.results):
        if fault := _difference(step, one, two):
            excuse = _excuse_rows(str(step.statement), one, two) if fault == "rows" else ""
            return Verdict(excuse=excuse) if excuse else Verdict(fault=fault)
    if steno.state == peer.state and (steno.state or len(steno.results) == len(peer.results)):
        return Verdict()
    excuse = _excuse(step, steno, peer)
    return Verdict(excuse=excuse) if excuse else Verdict(
        fault=f"{steno.state or 'success'} instead of {peer.state or 'success'}")


def describe(answer: Answer, other: Answer) -> list[str]:
    """Returns the lines that show an answer, without the results and rows that `other` shares."""
    lines = []
    for at, result in enumerate(answer.results):
        theirs = other.results[at] if at < len(other.results) else Result([], [], "")
        surplus = _multiset(result.rows) - _multiset(theirs.rows)
        if len(answer.results) > 1 and not surplus and result.tag == theirs.tag:
            continue
        lines.append(f"{result.tag}: " + ", ".join(f"{name} {type_}" for name, type_ in result.columns))
        rows = [list(row) for row in surplus.elements()] if len(result.rows) > 12 and surplus else result.rows
        lines += ["  " + "|".join("NULL" if v is None else v[:200] for v in row) for row in rows[:12]]
        lines += ["  ..."] * (len(result.rows) > 12)
    return lines + [f"{answer.state} {answer.message}"] * bool(answer.state)
