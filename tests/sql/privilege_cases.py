"""Reads the files of tests/sql/privileges, in which one line stands for many cases.

    # a comment
    let role = owner | stranger             a variable and its values
    let name from SELECT relname FROM ..    a variable whose values PostgreSQL returns
    {role}: SELECT {id|secret} FROM {name}  one case for each combination

An indented line continues the previous one. A variable has one value throughout a case, and each list
of alternatives varies by itself. Variables of schema.txt are visible in all files.

A case is `ROLE: STATEMENT[; STATEMENT]...`. It runs until its first error, in a transaction that is
rolled back. `ROLE: ! STATEMENT` runs outside a transaction, and `ROLE: $ COMMAND` runs a client tool.
A case that ends in `=> SQLSTATE` must fail so at its first statement, whatever PostgreSQL does.
"""

import pathlib
import re
from collections.abc import Callable, Iterator

DIRECTORY = pathlib.Path(__file__).resolve().parent / "privileges"
_LET = re.compile(r"let (\w+) (=|from) (.*)")
_STATEMENT = re.compile(r"(?:\$\$.*?\$\$|'[^']*'|[^;])+", re.DOTALL)

Variables = dict[str, list[str]]


def statements(text: str) -> list[str]:
    """Splits at the semicolons outside quotes."""
    return [statement.strip() for statement in _STATEMENT.findall(text)]


def _alternatives(text: str) -> list[str]:
    """Splits at the bars outside braces."""
    parts, depth = [""], 0
    for character in text:
        depth += (character == "{") - (character == "}")
        if character == "|" and depth == 0:
            parts.append("")
        else:
            parts[-1] += character
    return [part.strip() for part in parts]


def _closing_brace(text: str, start: int) -> int:
    depth = 0
    for at in range(start, len(text)):
        depth += (text[at] == "{") - (text[at] == "}")
        if depth == 0:
            return at
    raise ValueError(f"unbalanced braces: {text}")


def expand(text: str, variables: Variables) -> Iterator[str]:
    start = text.find("{")
    if start < 0:
        yield " ".join(text.split())
        return
    end = _closing_brace(text, start)
    inside = text[start + 1:end]
    is_variable = len(_alternatives(inside)) == 1
    for value in variables[inside] if is_variable else _alternatives(inside):
        bound = {**variables, inside: [value]} if is_variable else variables
        yield from expand(text[:start] + value + text[end + 1:], bound)


def read(text: str, variables: Variables, query: Callable[[str], list[str]]) -> list[str]:
    """Returns the expanded lines, and adds the text's definitions to `variables`."""
    lines = []
    for line in re.sub(r"\n +", " ", text).splitlines():
        if definition := _LET.fullmatch(line):
            name, kind, value = definition.groups()
            variables[name] = (_alternatives(value) if kind == "="
                               else [row for sql in expand(value, variables) for row in query(sql)])
        elif line and not line.startswith("#"):
            lines += expand(line, variables)
    return lines
