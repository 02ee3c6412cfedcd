"""Decides whether two answers to a statement agree.

Rows compare as multisets unless the statement orders them. If the statement may return any one of several
equal values (1.0 or 1.00, '1 day' or '24 hours'), values compare by equality instead of by their text.
"""

import collections
import dataclasses
import decimal
import json
import re
from collections.abc import Callable

from . import excuses
from .client import INTERNAL, LOST, Answer, Result, Row
from .steps import Effect, Step

NOT_AUDITED = "no entry in the audit log"
# In Steno, ARRAY[..] of a domain's values has the base type. The values are still compared.
_ARRAY_OF_DOMAIN = (("array", "_int4"), ("array", "user-defined"))
_LOOSE = re.compile(r"\b(DISTINCT|GROUP BY|UNION|INTERSECT|EXCEPT|min|max|LIMIT|OFFSET|FETCH FIRST|USING)\b")
_INTERVAL = re.compile(r"(?:([-+]?\d+) years? ?)?(?:([-+]?\d+) mons? ?)?(?:([-+]?\d+) days? ?)?"
                       r"(?:([-+])?(\d+):(\d+):([\d.]+))?")


@dataclasses.dataclass(frozen=True)
class Verdict:
    fault: str = ""  # what differs
    excuse: str = ""  # why the answers may differ, or cannot be compared

    @property
    def is_other_state(self) -> bool:
        """Whether the fault lies only in the SQLSTATE."""
        return " instead of " in self.fault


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


def _jsonb(text: str) -> str:
    def number(digits: str) -> decimal.Decimal:
        return decimal.Decimal(_number(digits))

    return repr(json.loads(text, parse_float=number, parse_int=number))


_CANONICAL: dict[str, Callable[[str], str]] = {
    "numeric": _number, "float4": _number, "float8": _number, "interval": _interval, "citext": str.lower,
    "jsonb": _jsonb,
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


def judge(step: Step, steno: Answer, peer: Answer) -> Verdict:
    verdict = _judge(step, steno, peer)
    if verdict.fault and step.optional_functions and steno.state not in (LOST, INTERNAL):
        if excuse := excuses.for_call(str(step.statement), verdict.fault, steno, peer):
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
            excuse = excuses.for_rows(str(step.statement), one, two) if fault == "rows" else ""
            return Verdict(excuse=excuse) if excuse else Verdict(fault=fault)
    if steno.state == peer.state and (steno.state or len(steno.results) == len(peer.results)):
        return Verdict()
    excuse = excuses.for_errors(step, steno, peer)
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
