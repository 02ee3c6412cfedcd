"""What a role learns from a case of the privilege matrix, and when two such outcomes agree."""

import dataclasses
import re

from harness import wire

OK = "ok"
DENIED = "42501"
# The test data gives every value that some role must not see one of these forms.
_MARKER = re.compile(r"(?:secret|hidden)-\d+", re.IGNORECASE)
# A feature or function that Steno lacks gives no access either.
_MISSING = ("0A000", "42883")
# Errors that follow from the statement and the schema, and so tell nothing about rows.
_STATIC_CLASSES = ("0A", "2B", "42", "55")


def markers(text: str) -> frozenset[str]:
    return frozenset(_MARKER.findall(text))


@dataclasses.dataclass(frozen=True)
class Outcome:
    status: str  # OK, a SQLSTATE, or "failed" for a tool
    results: tuple = ()  # the command tag and sorted rows of each statement that succeeded
    disclosed: frozenset[str] = frozenset()  # the markers in errors and notices
    message: str = ""

    @classmethod
    def of(cls, results: list[wire.Result]) -> "Outcome":
        """Only the last of `results` may be an error."""
        error = results[-1].error
        reports = [report for result in results for report in (result.error or {}, *result.notices)]
        return cls(status=error["C"] if error else OK,
                   results=tuple((result.tag, *sorted(map(str, result.copied or result.rows)))
                                 for result in results if not result.error),
                   disclosed=markers(" ".join(text for report in reports for text in report.values())),
                   message=f"{error['M']} {error.get('D', '')}".strip() if error else "")

    def shown(self) -> frozenset[str]:
        return self.disclosed | markers(str(self.results))

    def __str__(self) -> str:
        disclosed = f" discloses {sorted(self.disclosed)}" if self.disclosed else ""
        return f"{self.status} {self.message}{disclosed} {str(self.results)[-400:]}"


def agree(steno: Outcome, postgres: Outcome, other_statuses: set[str]) -> bool:
    """`other_statuses` are PostgreSQL's answers to the same statements from all roles.

    Steno's errors and notices may disclose less than PostgreSQL's. If a statement is both forbidden and
    invalid, either error may come first.
    """
    if steno.results != postgres.results or not steno.disclosed <= postgres.disclosed:
        return False
    if steno.status == postgres.status:
        return True
    if postgres.status == DENIED:
        return steno.status in _MISSING or (steno.status in other_statuses
                                            and steno.status.startswith(_STATIC_CLASSES))
    return (steno.status == DENIED and postgres.status.startswith(_STATIC_CLASSES)
            and len(other_statuses) == 1)
