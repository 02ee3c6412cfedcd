"""Classes stay small: new state and new behaviour belong in a class of their own."""

import collections
import dataclasses
import re
from collections.abc import Iterator

from checks import cxx
from checks.exceptions import Exceptions
from checks.tree import Finding, Tree, is_test


@dataclasses.dataclass(frozen=True)
class Size:
    methods: int
    members: int
    files: int  # sources that define its methods


# Every class outside tests has DEFAULT, unless LIMITS or an exception names it.
DEFAULT = Size(methods=55, members=35, files=4)
# Lower a limit when its class shrinks; never raise one.
LIMITS = {
    ("src/kv/raft/core.h", "Core"): Size(102, 39, 9),
    ("src/kv/range/replica.h", "Replica"): Size(50, 12, 4),
    ("src/kv/store/store.h", "Store"): Size(45, 18, 4),
    ("src/kv/txn/coordinator.h", "Coordinator"): Size(45, 8, 1),
    ("src/server/server_impl.h", "Server::Impl"): Size(54, 45, 5),
    ("src/sql/session/session_impl.h", "SessionImpl"): Size(50, 16, 2),
    ("src/sql/session/state/transaction.h", "Transaction"): Size(66, 31, 1),
}
_CLASS = re.compile(r"^class (\w+(?:::\w+)*)\b[^;{]*\{(.*?)^\};", re.MULTILINE | re.DOTALL)
_BRACES = re.compile(r"\{[^{}]*\}")
_ANGLES = re.compile(r"<[^<>;]*>")
_PARENTHESES = re.compile(r"\([^()]*\)")
# The name of a data member ends in an underscore, and a comma or semicolon ends its declarator.
_MEMBER = re.compile(r"\b([a-z]\w*_)\s*(?:\[[^\]]*\]\s*)*(?:ABSL_\w+[\s@]*)*(?::\s*\d+\s*)?(?:=[^;,]*)?[;,]")
_METHOD = re.compile(r"(?<![\w~])(?!ABSL_)([A-Za-z](?:\w*[A-Za-z0-9])?)@")
_DEFINITION = re.compile(r"^(?:\S[^\n(]*[ *&])?(\w+(?:::\w+)*)::\w+\(", re.MULTILINE)


def _collapse(pattern: re.Pattern[str], replacement: str, text: str) -> str:
    removed = 1
    while removed:
        text, removed = pattern.subn(replacement, text)
    return text


def _count(name: str, body: str) -> tuple[int, int]:
    """Returns the number of methods, without constructors, and of data members."""
    body = _collapse(_ANGLES, " ", _collapse(_BRACES, " ", body))
    # An @ stands for each pair of parentheses.
    body = _collapse(_PARENTHESES, "@", body)
    methods = [found for found in _METHOD.findall(re.sub(r"=[^;]*;", ";", body)) if found != name]
    return len(methods), len(set(_MEMBER.findall(body)))


def _defining_files(tree: Tree) -> collections.Counter[tuple[str, str]]:
    """Counts sources by their top directory below src/ and the class whose methods they define."""
    return collections.Counter(
        (path.split("/")[1], name) for path in tree.cxx_paths("src")
        if path.endswith(".cc") and not is_test(path) for name in set(_DEFINITION.findall(tree.code(path))))


def _check_class(path: str, line: int, name: str, size: Size, limit: Size) -> Iterator[Finding]:
    for what, has, most in (("methods", size.methods, limit.methods),
                            ("data members", size.members, limit.members),
                            ("source files", size.files, limit.files)):
        if has > most:
            yield Finding(path, line, "members",
                          f"{name} has {has} {what}, {most} at most: split it by responsibility")


def check(tree: Tree, exceptions: Exceptions, limits: dict[tuple[str, str], Size] = LIMITS) -> list[Finding]:
    findings: list[Finding] = []
    files = _defining_files(tree)
    missing = set(limits)
    for path in tree.cxx_paths("src"):
        if is_test(path):
            continue
        code = tree.code(path)
        for found in _CLASS.finditer(code):
            name = found[1]
            limit = limits.get((path, name), DEFAULT)
            missing.discard((path, name))
            sources = files[path.split("/")[1], name] if path.endswith(".h") else 1
            size = Size(*_count(name.split("::")[-1], found[2]), sources)
            too_large = list(_check_class(path, cxx.line_of(code, found.start()), name, size, limit))
            if too_large and not exceptions.allow("class-size", f"{path}:{name}"):
                findings += too_large
    return findings + [Finding(path, 1, "members",
                               f"class {name} is not here: update tools/lint/checks/members.py")
                       for path, name in sorted(missing)]
