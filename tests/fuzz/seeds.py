#!/usr/bin/env python3
"""Writes what fuzzers begin with, one directory a fuzzer: every SQL statement of tests/sql for
parser_fuzz, every string literal in them, as a value of some type, for value_fuzz, their calls
with constant arguments for function_fuzz, and the schedules of the unit tests for cron_fuzz.

    tests/fuzz/seeds.py DIRECTORY
"""

import hashlib
import pathlib
import re
import sys

from harness import logic_file

ROOT = pathlib.Path(__file__).resolve().parents[1]
VALUE_TYPES = 22  # of kTypes in value_fuzz.cc
OVERLOADS = 8
TOKEN_PARTS = [
    b"n,,\1auth=Bearer e30.e30.e30\1\1",
    b'{"alg": "ES256", "kid": "k", "typ": "JWT"}',
    b'{"iss": "i", "aud": ["a"], "scp": ["s"], "sub": "ann", "exp": 1, "nbf": 0}',
    b'{"keys": [{"kty": "RSA", "use": "sig", "alg": "PS256", "e": "AQAB", "n": "%s"}]}' % (b"x" * 344),
    b'{"keys": [{"kty": "EC", "crv": "P-256", "x": "%s", "y": "%s"}]}' % (b"Q" * 43, b"Q" * 43),
]


def write(directory, inputs):
    directory.mkdir(parents=True, exist_ok=True)
    for data in inputs:
        (directory / hashlib.sha1(data).hexdigest()).write_bytes(data)


def calls_in(sql: str) -> list[bytes]:
    """Returns inputs of function_fuzz, for the first overloads of each function or operator."""
    constant = r"(?:\w+ )?(?:'[^']{0,80}'|-?[\d.]+)(?:::\w+(?:\[\])?)?"
    found = re.findall(rf"(\w+)\(({constant}(?:, {constant})*)\)", sql)
    found += [(name, f"{left}, {right}") for left, name, right
              in re.findall(rf"({constant}) ([-+*/<>=~!@#%^&|?]+) ({constant})", sql)]
    inputs = []
    for name, arguments in found:
        texts = [quoted or number for quoted, number in re.findall(r"'([^']*)'|(-?\b[\d.]+)", arguments)]
        inputs += [b"\xff".join([name.lower().encode(), bytes([overload, 0]), *map(str.encode, texts)])
                   for overload in range(OVERLOADS)]
    return inputs


def main():
    target = pathlib.Path(sys.argv[1])
    statements = set()
    for path in sorted((ROOT / "sql" / "slt").glob("*.slt")):
        statements.update(block.sql for block in logic_file.parse(path.read_text()))
    write(target / "parser_fuzz", (sql.encode() for sql in statements))
    write(target / "tree_fuzz", (sql.encode() for sql in statements))

    literals = set()
    for sql in statements:
        literals.update(re.findall(r"'((?:[^'\\]){1,60})'", sql))
    write(
        target / "value_fuzz",
        (bytes([2 * (i % VALUE_TYPES)]) + text.encode() for i, text in enumerate(sorted(literals))),
    )
    write(target / "value_fuzz",
          (bytes([0xFF, i % 256, 0, 0]) + text.encode() for i, text in enumerate(sorted(literals))))
    write(target / "function_fuzz", (call for sql in statements for call in calls_in(sql)))
    schedules = (ROOT.parent / "src/sql/cron/testdata/schedules.td").read_text()
    write(target / "cron_fuzz", (text.encode() for text in re.findall(r'of="(.*?)"', schedules)))
    rules = [path.read_bytes() for path in (ROOT.parent / "src/auth/rules/testdata/rules").glob("*.td")]
    write(target / "login_rules_fuzz", (line for text in rules for line in text.splitlines()))
    write(target / "token_fuzz", TOKEN_PARTS)
    print(f"{len(statements)} statements, {len(literals)} literals")


if __name__ == "__main__":
    main()
