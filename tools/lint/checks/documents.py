"""Documents: links lead somewhere, and tests/MATRIX.md counts its own rows."""

import posixpath
import re

from checks.tree import Finding

RELIABILITY = "tests/MATRIX.md"
_LINK = re.compile(r"\]\((?!https?://|#|mailto:)([^)#\s]+)(?:#[^)]*)?\)")
_COUNTS = re.compile(r"Of (\d+) scenarios, (\d+) hold, (\d+) in part, and (\d+) are open")
_ROW = re.compile(r"^\| [A-Z]\d+ \|.*\| ([^|]*) \|$", re.MULTILINE)
_STATES = ("holds", "in part", "open")


def _check_links(tree):
    directories = {posixpath.dirname(path) for path in tree.paths}
    for path in tree.paths:
        if not path.endswith(".md"):
            continue
        for number, line in enumerate(tree.text(path).splitlines(), 1):
            for target in _LINK.findall(line):
                full = posixpath.normpath(posixpath.join(posixpath.dirname(path), target))
                if full not in tree.paths and full not in directories:
                    yield Finding(path, number, "documents", f"{target} does not exist")


def _check_reliability(tree):
    if RELIABILITY not in tree.paths:
        return
    text = tree.text(RELIABILITY)
    states = _ROW.findall(text)
    for state in sorted(set(states) - set(_STATES)):
        yield Finding(RELIABILITY, 1, "documents", f"'{state}' is none of {', '.join(_STATES)}")
    found = (len(states), *(states.count(state) for state in _STATES))
    counts = _COUNTS.search(text)
    if counts is None or tuple(map(int, counts.groups())) != found:
        yield Finding(RELIABILITY, 1, "documents",
                      "write: Of %d scenarios, %d hold, %d in part, and %d are open" % found)


def check(tree, exceptions):
    return [*_check_links(tree), *_check_reliability(tree)]
