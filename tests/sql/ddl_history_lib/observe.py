"""What is compared: the answers to probes, and what the catalogs and names show."""

import re
from collections.abc import Iterable

from harness.generator_lib.client import Session

from .steps import Step
from .vocabulary import BUILT_IN_NAMES, INVENTORY, PLAIN_NAMES

# Normal dependencies of definitions on relations and functions, by name.
_DEPENDENCIES = """
SELECT DISTINCT classid::regclass::text, coalesce(r.relname::text, p.proname::text), refobjsubid
FROM pg_catalog.pg_depend
  LEFT JOIN pg_catalog.pg_class r ON refclassid = 'pg_catalog.pg_class'::regclass AND r.oid = refobjid
  LEFT JOIN pg_catalog.pg_proc p ON refclassid = 'pg_catalog.pg_proc'::regclass AND p.oid = refobjid
  JOIN pg_catalog.pg_namespace n ON n.oid = coalesce(r.relnamespace, p.pronamespace)
WHERE deptype = 'n' AND nspname IN ('public', 's1', 's2') AND (p.oid IS NULL OR prosrc ~ '^SELECT [0-9]')"""
# Shows which object DDL finds. Steno has no comments on built-in types, or on the row types of tables.
_COMMENTED = ("SELECT o.schema::varchar(7) FROM pg_catalog.pg_description, "
              "pg_catalog.pg_identify_object(classoid, objoid, 0) AS o WHERE description LIKE 'found'")
_COMMENT_ON_TYPE = """DO $$BEGIN IF NOT EXISTS (SELECT FROM pg_catalog.pg_type t
    LEFT JOIN pg_catalog.pg_class c ON c.oid OPERATOR(pg_catalog.=) typrelid
    WHERE t.oid OPERATOR(pg_catalog.=) to_regtype('{0}') AND concat(typtype, relkind) ~ '^(b|c[^c])')
  THEN COMMENT ON TYPE {0} IS 'found'; END IF; END$$; """
_LOOKUPS = ("TABLE {0}", "SELECT {0}(1)", "SELECT {0}('X')", "SELECT pg_catalog.pg_typeof(NULL::{0})",
            "COMMENT ON TABLE {0} IS 'found'; " + _COMMENTED, _COMMENT_ON_TYPE + _COMMENTED,
            "SELECT to_regclass('{0}'), to_regcollation('{0}')", "SELECT to_regtype('{0}')",
            "SELECT to_regproc('{0}')")
_MEMBER_OF_EXTENSION = re.compile(r"\b(citext|digest)\b")
# The operators that a history creates must not change what these queries mean.
_BUILT_IN_PATH = "SET LOCAL search_path = pg_catalog, pg_temp; "

Observation = tuple[str, list[str], list[str]]  # the SQLSTATE, the rows, and what defs.tell() was told


def observe(session: Session, sql: str) -> Observation:
    answer = session.query(f"BEGIN; {sql}")
    session.query("ROLLBACK")
    if answer.state:
        return answer.state, [], []
    told = {notice for notice in answer.notices if notice.startswith("told ")}
    return "", sorted(map(str, answer.rows)), sorted(told)


def may_name_extension(sql: str) -> bool:
    return bool(_MEMBER_OF_EXTENSION.search(sql))


def finds_nothing(answer: Observation) -> bool:
    """Where PostgreSQL's path finds nothing, Steno still finds the members of extensions."""
    return answer[0] in ("42704", "42883") or answer[1] == ["[None]"]


def _names_affected_by(step: Step) -> list[str]:
    if step.probe:
        return []
    affects_all = step.sql.startswith(("SET", "RESET")) or "EXTENSION" in step.sql or "CASCADE" in step.sql
    # What follows the first parenthesis only names columns and parameters.
    words = re.findall(r"\w+", step.sql.partition("(")[0] if step.sql.startswith("CREATE") else step.sql)
    return [name for name in PLAIN_NAMES + BUILT_IN_NAMES if affects_all or name in words]


def questions(roots: str, probes: Iterable[str], step: Step) -> list[tuple[str, str]]:
    """Returns what to ask after a step, each with its kind."""
    asked = [("objects", _BUILT_IN_PATH + INVENTORY), *(("result", probe) for probe in probes)]
    if "E" in roots:
        asked.append(("pg_depend", _BUILT_IN_PATH + _DEPENDENCIES))
    if "C" in roots:
        asked += [("name", sql.format(name)) for name in _names_affected_by(step) for sql in _LOOKUPS]
    return asked
