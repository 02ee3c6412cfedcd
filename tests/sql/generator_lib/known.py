"""Open faults of Steno. The grammar avoids each construct unless `--include` names it.

Remove an entry, and the Context.allows() calls that name it, together with its fault.
"""

AVOIDED: dict[str, str] = {
    "correlated-view": "only its owner can write to a view with a correlated subquery (55000)",
    "composite-literal-in-list": "IN with a composite literal and a user's = fails in a stored body (42725)",
    "empty-jsonb-array": "'[]'::jsonb sorts above scalars; PostgreSQL sorts it below them",
    "view-generated-default": "UPDATE of a view accepts DEFAULT for a generated column; PostgreSQL fails",
}

# Accepted differences in calls of built-in functions: a pattern of the fault, and one of the statement.
CALL_DIFFERENCES: dict[str, tuple[str, str]] = {
    "the servers have different Unicode tables": ("rows", r"unicode_version\(\)"),
    "a malformed date, time or interval fails with another code": (
        "220(07|08|09|15|23) instead of 220(07|08|09|15|23)", "'::(date|time|interval)"),
    "PostgreSQL skips punctuation before a date or time": (
        "22007 instead of success", r"^SELECT '[^\w\s'+-][^']*'::(date|time)"),
    "a date beyond all timestamps cannot be compared with one": ("22008 instead of success", "'5874897-"),
    "an interval cannot be infinite": ("22008 instead of success", r"\bage\(.*infinity'"),
    "age(xid) is missing, so a literal is not ambiguous": (".* instead of 42725", r"\bage\(('[^']*'|NULL)\)"),
    "a function with the name of a type is a cast": (
        "42846 instead of .*|success instead of 22003", r"\b(oid|timetz)\("),
    "a malformed name is reported as missing": ("42P01 instead of 42602", r"\bregclass\("),
}
