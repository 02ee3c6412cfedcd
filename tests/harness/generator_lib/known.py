"""Open faults of Steno. The grammar avoids each construct unless `--include` names it.

Remove an entry, and the Context.allows() calls that name it, together with its fault.
"""

AVOIDED: dict[str, str] = {
    "correlated-view": "only its owner can write to a view with a correlated subquery (55000)",
    "empty-jsonb-array": "'[]'::jsonb sorts above scalars; PostgreSQL sorts it below them",
    "generated-scale": "any UPDATE computes a generated column again, which shows once it has another scale",
    "view-generated-default": "UPDATE of a view accepts DEFAULT for a generated column; PostgreSQL fails",
}

# What Steno may refuse with 0A000 although PostgreSQL runs it, as patterns of the start of the message.
# The manual lists each of them.
REFUSALS = (
    "a foreign key between a nondeterministic collation and another one",
    "a policy with a correlated subquery cannot be applied for the owner of a view",
    "a user-defined operator over a (computed array|subquery)",
    "correlated subqueries (in ON CONFLICT|over both sides in the condition of a full join)",
    "in a stored definition, syntax that implies a user-defined operator",
    "several references to a WITH query that calls volatile functions",
)

_CLOCK = r"\d\d?:\d\d(:\d\d(\.\d+)?)?([-+]\d\d(:\d\d)?|Z| UTC| [AP]M)?"
_WELL_FORMED_TIME = (rf"\d+[-/ ](\d\d?|Jan|feb)[-/ ]\d+([ T]{_CLOCK})?( BC)?|{_CLOCK}|-?infinity"
                     rf"|epoch|P1Y(T2H)?|([-+]?\d+(\.\d+)? [a-z]+( |(?=')))+([-+]?{_CLOCK})?")
# Accepted differences in calls of built-in functions: a pattern of the fault, and one of the statement.
CALL_DIFFERENCES: dict[str, tuple[str, str]] = {
    "the servers have different Unicode tables": ("rows", r"unicode_version\(\)"),
    "a malformed date, time or interval fails with another code": (
        "220(07|08|09|15|23) instead of 220(07|08|09|15|23)", "'::(date|time|interval)"),
    "only one server reads a date, time or interval with stray characters or fields that run together": (
        "220(07|08|09|15|23) instead of success|success instead of 220(07|08|09|15|23)",
        rf"^SELECT '(?!({_WELL_FORMED_TIME})')[^']*'::(date|time|interval)[a-z \[\]]*$"),
    "a malformed number also overflows": ("22P02 instead of 22003", r"^SELECT '[^']*[eE][-+]?\d{6}"),
    "a comparison converts a date or timestamp, which can overflow": (
        "22008 instead of success", "'(5874897|294276)-"),
    "an interval cannot be infinite": (
        "22008 instead of success", r"^(?=.*(\bage\(| - |interval \* | \* \S*interval)).*[iI]nfinity'"),
    "age(xid) is missing, so a literal is not ambiguous": (".* instead of 42725", r"\bage\(('[^']*'|NULL)\)"),
    "a function with the name of a type is a cast": (
        "42846 instead of .*|success instead of 22003", r"\b(oid|timetz|bool)\("),
    "a missing function with the name of a type is a missing cast": (
        "42846 instead of 42(883|725)", r"\w\("),
    "the condition is bound before the select list": ("42... instead of 42...", r"\) WHERE "),
    "floats cannot be hexadecimal, or NaN with a sign": (
        "22P02 instead of .*", r"^SELECT ' *([-+]?0x|[-+]NaN)[^']*'::(real|double)"),
    "to_char() has no ISO year of an interval": ("22007 instead of success", r"^(?=.*\bto_char\().*'it''s'"),
    "pattern operators compare char(n) as text": ("rows", r"^(?=.* ~[<>]=?~ )(?=.*bpchar).* '(\)| ~|::)"),
    "substring() reads untyped literals as numbers": ("rows", r"\"substring\"\(.*, '-?\d+'\)"),
    "a negative ISO year of one digit": ("rows", r"\bto_(date|timestamp)\('-1\.5'.*'it''s'"),
    "a regular expression may start with a brace": ("success instead of 2201B", r"'\{1"),
    "jsonb reads nested keys": ("success instead of 2202E", r"^(?=.*jsonb)(?=.*( - |_delete\()).*'\{\{a"),
    "as in 15, infinity has any unit": ("success instead of 22023", r"^(?=.*\bdate_trunc\().*infinity'"),
    "a malformed name is reported as missing": ("42P01 instead of (42602|3F000)", r"\bregclass\("),
    "regclass() reads a number as an OID": ("(success|22...) instead of 42P01", r"\bregclass\((?!'\D)"),
    "bit_count() reads a literal as bits": (".* instead of 42725", r"\bbit_count\(('[^']*'|NULL)\)"),
    "to_char() prints the sign of a format without digits": ("rows", r"^(?=.*\bto_char\().*'it''s'"),
    "PostgreSQL overflows in right()": ("rows", r"^(?=.*\bright\().*'-2147483648'"),
    "PostgreSQL overflows in overlay()": ("success instead of 22003", r"^(?=.*\"overlay\"\().*2147483647"),
    "PostgreSQL overflows in date_bin()": ("success instead of 22008", r"^(?=.*\bdate_bin\().*'294276-"),
    "array_fill() reads nested dimensions": ("success instead of 2202E", r"^(?=.*\barray_fill\().*'\{\{"),
    "length() accepts zero bytes": ("success instead of 22021", r"^(?=.*\blength\().*\bname\b"),
    "PostgreSQL rounds seconds before it tests their sign": (
        "22008 instead of success", r"^(?=.*\bmake_time\w*\().*'-1e-\d+'"),
}
