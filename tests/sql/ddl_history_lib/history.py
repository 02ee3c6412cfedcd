"""Draws the steps of a history. They depend on the seed and on PostgreSQL, and never on Steno."""

from collections.abc import Sequence

from harness.generator_lib.client import Session

from . import changes, definitions, objects
from .steps import Step
from .vocabulary import Vocabulary

_FIRST_OBJECTS = 8
_ATTEMPTS = 12


# Counts the permanent definitions that use a temporary object.
_USES_TEMPORARY = """SET LOCAL search_path = pg_catalog, pg_temp;
SELECT count(*) FROM pg_depend, pg_identify_object(refclassid, refobjid, 0) AS used,
  pg_identify_object(classid, objid, 0) AS definition
WHERE objid >= 16384 AND used.schema ~ '^pg_temp' AND definition.identity ~ 'defs[.]'"""


def _uses_temporary(session: Session, sql: str) -> bool:
    answer = session.query(f"BEGIN; {sql}; {_USES_TEMPORARY}")
    session.query("ROLLBACK")
    return not answer.state and answer.rows[-1][0] != "0"


def _accepts(session: Session, sql: str) -> bool:
    accepted = not session.query(f"BEGIN; {sql}").state
    session.query("ROLLBACK")
    return accepted


def draw(v: Vocabulary, place: int, postgres: Sequence[Session]) -> Step:
    """Prefers a step that PostgreSQL accepts, because only that one leads on."""
    session = int(bool({"C", "E"} & set(v.roots)) and v.random.random() < 0.2)
    v.look(postgres[session])
    kind = "object" if place < _FIRST_OBJECTS else v.pick("object", "definition", "definition", "change",
                                                          "change")
    for _ in range(_ATTEMPTS if v.random.random() < 0.85 else 1):
        drawn = definitions.define(v) if kind == "definition" else Step(
            objects.create(v) if kind == "object" else changes.change(v))
        if _accepts(postgres[session], drawn.sql):
            break
    # What becomes of such a definition is a matter of dependencies.
    avoids_temporary = drawn.probe and "C" in v.roots and "E" not in v.roots
    if avoids_temporary and _uses_temporary(postgres[session], drawn.sql):
        return draw(v, place, postgres)
    return Step(drawn.sql, session, drawn.probe)
