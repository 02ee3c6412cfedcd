"""Python code does not use sys.path: what several directories share is the package tests/harness."""

import ast
import re
from collections.abc import Iterator

from checks.exceptions import Exceptions
from checks.tree import Finding, Tree

_SHEBANG = re.compile(r"#!.*\bpython3\b")
_MESSAGE = "do not edit sys.path: move shared code to tests/harness, and link to it (see CONTRIBUTING.md)"
_FORBIDDEN = {("sys", "path"), ("site", "addsitedir")}


def _forbidden_lines(module: ast.Module) -> Iterator[int]:
    for node in ast.walk(module):
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name):
            if (node.value.id, node.attr) in _FORBIDDEN:
                yield node.lineno
        elif isinstance(node, ast.ImportFrom):
            if any((node.module, alias.name) in _FORBIDDEN for alias in node.names):
                yield node.lineno


def check(tree: Tree, exceptions: Exceptions) -> list[Finding]:
    findings = []
    for path in tree.paths:
        if not path.endswith(".py") and not _SHEBANG.match(tree.text(path)):
            continue
        try:
            module = ast.parse(tree.text(path))
        except SyntaxError as error:
            findings.append(Finding(path, error.lineno or 1, "import-path", f"cannot be parsed: {error.msg}"))
            continue
        findings += [Finding(path, line, "import-path", _MESSAGE) for line in _forbidden_lines(module)]
    return findings
