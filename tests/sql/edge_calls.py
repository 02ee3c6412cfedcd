"""Calls every function, aggregate, operator and cast that Steno lists, with edge values.

Usage: python3 tests/sql/edge_calls.py [--seed N] [--calls N] [--postgres BIN] [NAME...]

A call fails the test if the node dies or answers XX000, or if PostgreSQL has the function and answers
differently, unless edge_calls_known.txt has a rule for it. All errors count as the same answer.
STENO_BINARY names the program. For functions that PostgreSQL 15 lacks, give --postgres the directory of a
newer one's programs. A cast has the name of its target type.
"""

import argparse
import dataclasses
import math
import pathlib
import random
import re
import sys

from harness import logic_servers, wire

_TEXTS = ["", " ", "a", "é€😀", "%_\\", "{1,2}", "-1", "(", "a,b,,c", "x" * 300]
_NAMES = ['"a.b"', '"a.b"(', '"', '""', ".", "a.", ".a", "a.b.c.d", "a(b.c)", '"("."a"', "[]", "pg_catalog."]
_MOMENTS = ["infinity", "-infinity", "2000-01-01", "2024-02-29 23:59:59.999999", "4713-01-01 BC",
            "294276-12-30"]
_DOCUMENTS = ["null", "[]", "{}", '""', "1e400", '{"a": [1, {"b": null}]}', '[1, "a", [[]]]']
_LITERALS = {
    "boolean": ["true", "false"],
    "smallint": ["0", "1", "-1", "32767", "-32768"],
    "integer": ["0", "1", "-1", "2", "2147483647", "-2147483648"],
    "bigint": ["0", "1", "-1", "9223372036854775807", "-9223372036854775808"],
    "oid": ["0", "23", "4294967295"],
    "real": ["0", "-0", "1.5", "NaN", "inf", "-inf", "3.4e38", "1e-45"],
    "double precision": ["0", "-0", "-1.5", "1", "NaN", "inf", "-inf", "1.7e308", "5e-324"],
    "numeric": ["0", "1", "-1.50", "NaN", "inf", "-inf", "1e1000", "1e-1000"],
    "text": _TEXTS, "name": _TEXTS, "character": _TEXTS, "character varying": _TEXTS,
    "citext": _TEXTS, '"char"': ["", "a"],
    "bytea": ["", "\\x00", "\\xff80", "abc"],
    "date": ["infinity", "-infinity", "2024-02-29", "4713-01-01 BC", "5874897-12-31"],
    "timestamp without time zone": _MOMENTS, "timestamp with time zone": _MOMENTS,
    "time without time zone": ["00:00", "24:00", "12:34:56.789"],
    "time with time zone": ["00:00+15:59", "24:00-15:59", "12:00+00"],
    "interval": ["0", "-1 microsecond", "1 mon -30 days", "178956970 years 7 months",
                 "-2147483648 days", "2562047788 hours"],
    "uuid": ["00000000-0000-0000-0000-000000000000", "c232ab00-9414-11ec-b3c8-9f6bdeced846",
             "017f22e2-79b0-7cc3-98c4-dc0c0c07398f"],
    "money": ["0", "0.01", "-1,234.565", "($7)", "92233720368547758.07", "-1000020.50"],
    "pg_lsn": ["0/0", "16/B374D848", "FFFFFFFF/FFFFFFFF"],
    "ltree": ["", "a", "a.b", "a.b.c", "a.B_c.é.a", "ab.c"],
    "lquery": ["*", "a.*", "*.c", "a*.!b|c{1,}", "*{1}.b%@.*", "*{,2}", "a{0,1}.b"],
    "ltxtquery": ["a", "!a", "a & !c", "b%@ | ab* & c", "!(a | c)"],
    "json": _DOCUMENTS, "jsonb": _DOCUMENTS,
    "jsonpath": ["$", "strict $.a[*]", "$.**", "$[last]", "$ / 0", "$ ? (@ > $x)"],
    "inet": ["0.0.0.0/0", "255.255.255.255", "::", "ffff::1/64"], "cidr": ["0.0.0.0/0", "::1"],
    "tsvector": ["", "a", "a:1A,16383 b:2"], "tsquery": ["a", "!a <-> b:*", "a & (b | !c)"],
    "regconfig": ["simple", "english"], "regclass": ["0", "pg_class"],
}
_BOUNDS = {"int4": ("-2147483648", "2147483647"), "int8": ("0", "9223372036854775807"),
           "num": ("-inf", "NaN"), "date": ("-infinity", "infinity"),
           "ts": ("-infinity", "infinity"), "tstz": ("2000-01-01", "infinity")}
for _name, (_low, _high) in _BOUNDS.items():
    _LITERALS[_name + "range"] = ["empty", "(,)", f"[{_low},{_high})", f"(,{_low}]"]
    _LITERALS[_name + "multirange"] = ["{}", "{(,)}", f"{{[{_low},{_high})}}"]
# The number of points in a value of each geometric type.
_CORNERS = {"point": (1, 1), "lseg": (2, 2), "box": (2, 2), "line": (2, 2), "circle": (1, 1),
            "path": (1, 5), "polygon": (1, 5)}
_RECORDS = ["row()", "row(1)", "row(1, 'a'::text)", "row('a'::text, 1)", "row(NULL::int, 2)",
            "row(row(1), ARRAY[1])", "row(1, '1'::json)"]
_ELEMENTS = ["integer", "text", "numeric", "double precision", "jsonb", "record"]
_SUBTYPES = {"int4": "integer", "int8": "bigint", "num": "numeric", "date": "date"}

# Their answers depend on the server, the session or the moment.
_NOT_COMPARED = re.compile(r"pg_|has_|current_|inet_(client|server)|to_reg|txid_|session_user|user$|now$"
                           r"|\w+_timestamp$(?<!to_timestamp)|localtime|version|row_security|age$")
_CALLABLES = """
SELECT n.nspname, p.proname, p.prokind::text, p.provolatile = 'v', p.provariadic <> 0,
  (SELECT string_agg(t::regtype::text, ';' ORDER BY i)
   FROM unnest(p.proargtypes) WITH ORDINALITY AS u(t, i))
FROM pg_proc AS p JOIN pg_namespace AS n ON n.oid = p.pronamespace
UNION
SELECT '', oprname, 'o', false, false,
  concat_ws(';', nullif(oprleft, 0)::regtype::text, oprright::regtype::text)
FROM pg_operator
UNION
SELECT '', casttarget::regtype::text, 'c', false, false, castsource::regtype::text
FROM pg_cast WHERE casttarget::regtype::text NOT LIKE 'reg%'
ORDER BY 1, 2, 6"""


@dataclasses.dataclass
class Callable:
    name: str
    kind: str  # as pg_proc.prokind, or "o" for an operator, "c" for a cast
    compared: bool
    parameters: list[str]


def _shape(kind: str, rng: random.Random) -> str:
    """Few coordinates, so that shapes often touch, or are parallel."""
    coordinates = [-2, 0, 0, 1, 2, 2.5, 4]
    points = ",".join(f"({rng.choice(coordinates)},{rng.choice(coordinates)})"
                      for _ in range(rng.randint(*_CORNERS[kind])))
    if kind == "circle":
        return f"<{points},{rng.choice([0, 1, 2, 3.5])}>"
    return f"[{points}]" if kind == "path" and rng.random() < 0.5 else points


def _value(kind: str, rng: random.Random) -> str:
    if kind == "record":
        return f"(SELECT {rng.choice(_RECORDS)})"
    if rng.random() < 0.1:
        return f"NULL::{kind}"
    if kind.endswith("[]"):
        a, b = _value(kind[:-2], rng), _value(kind[:-2], rng)
        flat = [f"ARRAY[{a}]", f"ARRAY[{a}, {b}, NULL]"]
        if kind == "record[]":
            return flat[0]
        return rng.choice([*flat, f"'{{}}'::{kind}", f"ARRAY[[{a}], [{b}]]",
                           f"array_fill({a}, ARRAY[1], ARRAY[2147483646])"])
    if kind in _CORNERS:
        return f"'{_shape(kind, rng)}'::{kind}"
    if kind not in _LITERALS:
        return f"NULL::{kind}"
    return f"'{rng.choice(_LITERALS[kind])}'::{'bpchar' if kind == 'character' else kind}"


def _concrete(parameters: list[str], rng: random.Random) -> list[str]:
    """Returns the parameters with one consistent choice of types for the polymorphic ones."""
    ranges = rng.choice(sorted(_SUBTYPES))
    has_range = any(kind.startswith("any") and "range" in kind for kind in parameters)
    element = _SUBTYPES[ranges] if has_range else rng.choice(_ELEMENTS)
    chosen = {"anyelement": element, "anynonarray": element, "anyarray": element + "[]",
              "anyrange": ranges + "range", "anymultirange": ranges + "multirange",
              "anyenum": "edge_enum", "anycompatible": element}
    return [rng.choice(_ELEMENTS) if kind == '"any"'
            else chosen.get(kind) or chosen.get(kind.replace("compatible", ""), kind)
            for kind in parameters]


def statement_for(function: Callable, rng: random.Random) -> str:
    kinds = _concrete(function.parameters, rng)
    values = [_value(kind, rng) for kind in kinds]
    if function.kind == "c":
        return f"SELECT ({values[0]})::{function.name}"
    if function.kind == "o":
        return "SELECT " + f" {function.name} ".join([""] * (2 - len(values)) + [f"({v})" for v in values])
    if function.kind in "aw":
        names = [f"c{i}" for i in range(len(values))]
        rows = [values, [_value(kind, rng) for kind in kinds]]
        table = ", ".join("(" + ", ".join([*row, "0"]) + ")" for row in rows)
        over = " OVER ()" if function.kind == "w" or rng.random() < 0.3 else ""
        return (f"SELECT {function.name}({', '.join(names)}){over} "
                f"FROM (VALUES {table}) AS v({', '.join([*names, 'other'])})")
    return f"SELECT {function.name}({', '.join(values)}) LIMIT 5"


def calls_with_names(function: Callable, rng: random.Random) -> list[str]:
    """Returns a call with each odd name, for a function that may parse its text as an object's name."""
    if "text" not in function.parameters or not re.search(r'\."(to_reg|has_|pg_get_|row_sec)', function.name):
        return []
    calls = []
    for name in _NAMES:
        values = [f"'{name}'::text" if kind == "text" else _value(kind, rng) for kind in function.parameters]
        calls.append(f"SELECT {function.name}({', '.join(values)})")
    return calls


def callables(session: wire.Connection) -> list[Callable]:
    found = []
    listed = session.simple("SET LOCAL statement_timeout = 0;" + _CALLABLES)
    assert listed.error is None, listed.error
    for schema, name, kind, volatile, variadic, types in listed.rows:
        parameters = types.split(";") if types else []
        if variadic == "t" and parameters:
            parameters[-1:] = [parameters[-1].removesuffix("[]")] * 2
        compared = volatile == "f" and not _NOT_COMPARED.match(name)
        found.append(Callable(f'{schema}."{name}"' if schema else name, kind, compared, parameters))
    return found


def _connect(port: int, timeout_ms: int) -> wire.Connection:
    session = wire.Connection(port, "root", "defaultdb")
    session.simple(f"SET TIME ZONE 'UTC'; SET statement_timeout = {timeout_ms}")
    session.simple("CREATE TYPE edge_enum AS ENUM ('a')")
    session.simple("CREATE EXTENSION ltree")
    return session


def _answer(result: wire.Result) -> str:
    return f"error {result.error['C']} {result.error['M']}" if result.error else repr(result.rows)


def _differ(ours: wire.Result, theirs: wire.Result) -> bool:
    # Missing on either side, or stopped by a limit.
    undecided = ("42883", "42704", "42725", "42846", "3F000", "0A000", "57014", "53200", "54000",
                 "XX000")
    if any(result.error and result.error["C"] in undecided for result in (ours, theirs)):
        return False
    if ours.error or theirs.error:
        return not (ours.error and theirs.error)
    return ours.rows != theirs.rows


def _is_known(sql: str, ours: wire.Result, theirs: wire.Result) -> bool:
    # The distance to a polygon is rounded in other steps.
    if " <-> " in sql and "::polygon" in sql and ours.rows and theirs.rows:
        one, two = (float(result.rows[0][0] or "nan") for result in (ours, theirs))
        return math.isclose(one, two, abs_tol=1e-14)
    rules = pathlib.Path(__file__).with_name("edge_calls_known.txt").read_text().splitlines()
    report = f"{sql} => {_answer(ours)} => {_answer(theirs)}"
    return any(re.search(rule, report) for rule in rules if rule and not rule.startswith("#"))


def run(seed: int, calls: int, names: list[str],
        programs: pathlib.Path = logic_servers.PG_BIN) -> tuple[int, list[str]]:
    """Returns the number of calls, and a report for each that failed."""
    count, failures = 0, []
    with logic_servers.StenoServer() as node, logic_servers.PostgresServer("", programs) as oracle:
        steno, postgres = _connect(node.port, 1000), _connect(oracle.port, 1000)
        # Steno lists the functions of extensions there.
        postgres.simple("ALTER EXTENSION ltree SET SCHEMA pg_catalog")
        for function in callables(steno):
            name = function.name.split(".")[-1].strip('"')
            if names and name not in names:
                continue
            # A generator of its own, so that a new function does not change the calls of the others.
            rng = random.Random(f"{seed} {function.name} {function.parameters}")
            statements = sorted({statement_for(function, rng) for _ in range(calls)})
            for sql in statements + calls_with_names(function, rng):
                count += 1
                try:
                    ours = steno.simple(sql)
                except wire.ConnectionLost:
                    log = node.restart_if_dead()
                    if log or name != "pg_terminate_backend":
                        failures.append(f"{sql}\n  connection lost\n{log}")
                    steno = _connect(node.port, 1000)
                    continue
                if ours.error and ours.error["C"] == "XX000":
                    failures.append(f"{sql}\n  {_answer(ours)}")
                elif function.compared:
                    theirs = postgres.simple(sql)
                    if _differ(ours, theirs) and not _is_known(sql, ours, theirs):
                        failures.append(f"{sql}\n  Steno:      {_answer(ours)[:200]}\n"
                                        f"  PostgreSQL: {_answer(theirs)[:200]}")
        steno.close()
        postgres.close()
    return count, failures


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--calls", type=int, default=4, help="for each signature")
    parser.add_argument("--postgres", type=pathlib.Path, default=logic_servers.PG_BIN, metavar="BIN")
    options = parser.parse_args()
    count, failures = run(options.seed, options.calls, options.names, options.postgres)
    for report in failures:
        print(report)
    print(f"{len(failures)} of {count} calls failed")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
