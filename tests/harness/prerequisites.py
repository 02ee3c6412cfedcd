"""Tests that need a tool which a developer's machine may lack."""

import os
import typing
import unittest

Test = typing.TypeVar("Test")


def requires(present: object, tool: str) -> typing.Callable[[Test], Test]:
    """Decorates a test or test class: skips it if `present` is false.

    If CI=true, a missing tool is an error instead, because a skip would hide that the test never runs.
    """
    reason = f"needs {tool}; see tools/setup"
    if not present and os.environ.get("CI") == "true":
        raise RuntimeError(f"a test {reason} (with CI=true it may not be skipped)")
    return typing.cast(typing.Callable[[Test], Test], unittest.skipUnless(present, reason))
