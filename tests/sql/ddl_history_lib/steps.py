"""The steps of a history, and the roots of faults that they aim at."""

import dataclasses

ROOTS = {
    "A": "stored definitions keep their meaning after renames, moves and new overloads",
    "B": "dumps and template copies keep it",
    "C": "names resolve as in PostgreSQL: paths, built-in names, pg_temp, roles and extensions",
    "D": "expressions know their domains, collations and row types",
    "E": "drops follow all dependencies, and pg_depend shows them",
    "F": "ALTER TABLE with several actions, and changes of type",
}


@dataclasses.dataclass(frozen=True)
class Step:
    sql: str
    session: int = 0
    probe: str = ""  # shows the result of the definition that `sql` stores


@dataclasses.dataclass(frozen=True)
class Difference:
    kind: str  # what was compared; shrinking keeps it
    subject: str
    steno: object
    expected: object
