#!/usr/bin/env python3
"""Runs random histories of DDL over few names on Steno and on PostgreSQL 18, and prints their differences.

Every function, operator, cast and column gives its own number, so a definition that is bound to the wrong
object has another result. The modules are in ddl_history_lib.
"""

import argparse
import collections
import contextlib
import itertools
import sys
import time

from ddl_history_lib.runner import Failure, Oracle
from ddl_history_lib.steps import ROOTS


def describe(failure: Failure, with_steps: bool = True) -> str:
    lines = [f"{step.sql};" + "  -- in the second session" * step.session for step in failure.steps]
    if failure.upgrade_at is not None:
        lines.insert(failure.upgrade_at, "-- upgrade and finalize")
    difference = failure.difference
    steno, expected = difference.steno, difference.expected
    if isinstance(steno, tuple) and isinstance(expected, tuple):
        steno, expected = ((one[0], [row for row in one[1] if row not in other[1]], *one[2:])
                           for one, other in ((steno, expected), (expected, steno)))
    return "\n".join([*(lines if with_steps else lines[-1:]), f"-- {difference.kind}: {difference.subject}",
                      f"--   Steno:    {steno}", f"--   expected: {expected}"])


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="roots:\n" + "\n".join(f"  {root}  {aim}" for root, aim in ROOTS.items()))
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=10)
    parser.add_argument("--seconds", type=float, help="run seeds for this long instead")
    parser.add_argument("--roots", nargs="+", default=["".join(ROOTS)], metavar="LETTERS",
                        help="each word is run for each seed; - selects only plain objects and renames")
    parser.add_argument("--older", metavar="BINARY", help="runs the first half of each history")
    parser.add_argument("--shrink", type=float, default=30, metavar="SECONDS",
                        help="for the first difference of each kind; 0 prints only the last step")
    options = parser.parse_args()
    if set("".join(options.roots)) - {*ROOTS, "-"}:
        parser.error("unknown root")
    deadline = time.monotonic() + (options.seconds or 0)
    seeds = range(options.seed, options.seed + options.seeds) if options.seconds is None else (
        itertools.takewhile(lambda _: time.monotonic() < deadline, itertools.count(options.seed)))
    kinds: collections.Counter[str] = collections.Counter()
    histories = 0
    with contextlib.ExitStack() as stack:
        oracle = Oracle(stack, options.older)
        for seed, roots in ((seed, roots) for seed in seeds for roots in options.roots):
            histories += 1
            if (failure := oracle.run_seed(seed, roots)) is None:
                continue
            kinds[failure.difference.kind] += 1
            shrinks = options.shrink > 0 and kinds[failure.difference.kind] == 1
            if shrinks:
                failure = oracle.shrink(failure, roots, options.shrink)
            print(f"-- --seed {seed} --roots {roots}\n{describe(failure, shrinks)}\n", flush=True)
    print(f"{kinds.total()} of {histories} histories differ: {dict(kinds)}")
    return int(bool(kinds))


if __name__ == "__main__":
    sys.exit(main())
