"""Only the upgrade module knows releases before 0.5 and cluster formats below 8."""

import re

from checks import cxx
from checks.exceptions import Exceptions
from checks.tree import Finding, Tree, is_test

_MODULES = ("src/sql/catalog/upgrade/", "src/sql/binder/upgrade/")
# Words of a comment may be on two lines.
_GAP = r"(?:\s|//)+"
_MENTION = re.compile(rf"\breleases?{_GAP}0\.[1-4]\b|\b(?:cluster|before|until|from|below|at){_GAP}"
                      rf"formats?{_GAP}[1-7]\b", re.IGNORECASE)
# Every node serves at format 8 or more, so such a comparison is dead code.
_OLD = r"(?:kv::)?ClusterFormat::k(?:First|BoundRoutines|Eighth)\b"
_GATE = re.compile(rf"\b(?:\w*HasFormat|IsKnownToHaveFormat|CheckNewSyntax|NeedsFormat)\([^;]*?{_OLD}|"
                   rf"\b(?:usable_)?format_?\s*[<>]=?\s*{_OLD}")


def check(tree: Tree, exceptions: Exceptions) -> list[Finding]:
    findings = []
    for path in tree.cxx_paths("src", "tools"):
        if is_test(path) or path.startswith(_MODULES):
            continue
        for text, pattern, message in (
                (tree.code(path), _GATE, "no node serves below format 8: delete this gate"),
                (tree.text(path), _MENTION, f"what old releases stored belongs in {_MODULES[0]}")):
            for match in pattern.finditer(text):
                if pattern is _GATE or not exceptions.allow("old-formats", path):
                    findings.append(Finding(path, cxx.line_of(text, match.start()), "old-formats", message))
    return findings
