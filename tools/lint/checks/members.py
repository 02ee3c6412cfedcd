"""The largest classes get no more data members: new state belongs in a small class of its own."""

import re

from checks import cxx
from checks.exceptions import Exceptions
from checks.tree import Finding, Tree

# Lower a limit when its class shrinks; never raise one.
DATA_MEMBERS_MAX = {
    ("src/kv/range/replica.h", "Replica"): 12,
    ("src/kv/store/store.h", "Store"): 18,
    ("src/kv/txn/coordinator.h", "Coordinator"): 33,
    ("src/sql/session/session_impl.h", "SessionImpl"): 50,
}
_INNERMOST_BRACKETS = re.compile(r"\{[^{}]*\}|\([^()]*\)")
# The name of a data member ends in an underscore, and a comma or semicolon ends its declarator.
_MEMBER = re.compile(r"\b([a-z]\w*_)\s*(?:\[[^\]]*\]\s*)*(?:ABSL_\w+\s*)*(?::\s*\d+\s*)?(?:=[^;,]*)?[;,]")


def data_members(code: str, name: str) -> tuple[int, set[str]] | None:
    """Returns the line and the data members of a class, or None if the code does not define it."""
    head = re.search(rf"^class {name}\b[^;{{]*\{{(.*?)^\}};", code, re.MULTILINE | re.DOTALL)
    if head is None:
        return None
    body, removed = head[1], 1
    while removed:  # function bodies, parameters, initializers and nested types
        body, removed = _INNERMOST_BRACKETS.subn(" ", body)
    return cxx.line_of(code, head.start()), set(_MEMBER.findall(body))


def check(tree: Tree, exceptions: Exceptions,
          limits: dict[tuple[str, str], int] = DATA_MEMBERS_MAX) -> list[Finding]:
    findings = []
    for (path, name), limit in limits.items():
        found = data_members(tree.code(path), name) if path in tree.paths else None
        if found is None:
            findings.append(Finding(path, 1, "members",
                                    f"class {name} is not here: update tools/lint/checks/members.py"))
        elif len(found[1]) > limit:
            findings.append(Finding(path, found[0], "members",
                                    f"{name} has {len(found[1])} data members, {limit} at most: move the "
                                    "new state into a class of its own"))
    return findings
