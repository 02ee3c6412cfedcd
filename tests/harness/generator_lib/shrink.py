"""Shrinks a failure: its statement first, then the steps before it, then their indexes, rows and columns."""

import dataclasses
import re
import time
from collections.abc import Callable, Iterator
from typing import Any

from .client import LOST
from .datatypes import TYPES, literal, null
from .nodes import LIST, OPTIONAL, Literal, Node, Part, listed, rewrite
from .runner import Failure, Runner, Statistics, replay
from .servers import Servers
from .steps import Effect, Protocol, Step


def _replacements(node: Node) -> Iterator[Node]:
    """Yields the nodes below `node`, except those that a canonical form hides."""
    for part in node.parts:
        if isinstance(part, Node) and node.raw is None:
            yield part
            yield from _replacements(part)


def _smaller(node: Node) -> Iterator[list[Part]]:
    """Yields parts that may replace those of `node`, the most radical first."""
    if node.type == OPTIONAL and node.parts:
        yield []
    elif node.type == LIST and len(node.parts) > 1:
        items, separator = node.parts[::2], str(node.parts[1])
        halves = [items[:len(items) // 2], items[len(items) // 2:]] * (len(items) > 3)
        for fewer in halves + [items[:at] + items[at + 1:] for at in range(len(items))]:
            yield listed(fewer, separator).parts
    elif node.type in TYPES and not isinstance(node, Literal) and len(node.parts) > 1:
        yield [literal(node.type, TYPES[node.type].values[0])]
        inner = {str(other): other for other in _replacements(node) if other.type == node.type}
        for text in sorted(inner, key=len)[:6]:
            yield [inner[text]]
        yield [null(node.type)]


def reduce(root: Node, fails: Callable[[], bool]) -> None:
    """Makes the tree smaller in place, as long as `fails` stays true."""
    def attempt(node: Node) -> bool:
        before, size = node.parts, len(str(root))
        for parts in list(_smaller(node)):
            node.parts = parts
            if len(str(root)) < size and fails():
                return True
        node.parts = before
        return False

    def visit(node: Node) -> None:
        while attempt(node):
            pass
        for part in node.parts:
            if isinstance(part, Node):
                visit(part)

    visit(root)


def _names(step: Step) -> set[str]:
    return set(re.findall(r"\b(?:t|u|v|f|long|write|run|trigger)\d+", str(step.statement)))


class Shrinker:
    def __init__(self, servers: Servers, failure: Failure, seconds: float):
        self.failure = failure
        self._servers = servers
        self._deadline = time.monotonic() + seconds

    def shrink(self) -> Failure:
        self._reduce_query()
        *before, last = self.failure.steps
        before = [dataclasses.replace(step, explain=False) for step in before]
        changing = [step for step in before if step.effect != Effect.READ]
        related = _names(last)
        for step in reversed(changing):
            if step.effect == Effect.SCHEMA and _names(step) & related and "CREATE" in str(step.statement):
                related |= _names(step)
        for guess in (changing, [step for step in changing if not _names(step) or _names(step) & related]):
            self._fails([*guess, last])
        self._remove_steps()
        self._simplify_steps()
        self._remove_steps()
        return self.failure

    def _fails(self, steps: list[Step]) -> bool:
        if time.monotonic() > self._deadline:
            return False
        failure = replay(self._servers, steps)
        if failure is None or failure.fault != self.failure.fault or len(failure.steps) != len(steps):
            return False
        self.failure = failure
        return True

    def _reduce_query(self) -> None:
        """Reduces a final query without replaying the steps before it each time."""
        *before, last = self.failure.steps
        if last.effect != Effect.READ or self.failure.in_transaction or self.failure.steno.state == LOST:
            return
        last = dataclasses.replace(last, statement=rewrite(last.statement, lambda constant: constant))

        def fails() -> bool:
            failure = runner.run(last) if time.monotonic() < self._deadline else None
            return failure is not None and failure.fault == self.failure.fault

        with Runner(self._servers, Statistics()) as runner:
            if runner.first_failure(before) is None:
                reduce(last.statement, fails)
        self._fails([*before, last])

    def _remove_steps(self) -> None:
        size = max(len(self.failure.steps) // 3, 1)
        while size:
            end = len(self.failure.steps) - 1
            while end > 0:
                start, steps = max(end - size, 0), self.failure.steps
                self._fails(steps[:start] + steps[end:])
                end = start
            size = (size + 1) // 3

    def _simplify_steps(self) -> None:
        for at in reversed(range(len(self.failure.steps))):
            steps = list(self.failure.steps)
            changes: list[dict[str, Any]] = [{"protocol": Protocol.SIMPLE}, {"runs": 1}, {"stale": False}]
            for change in changes:
                simpler = dataclasses.replace(steps[at], **change)
                if simpler != steps[at] and self._fails([*steps[:at], simpler, *steps[at + 1:]]):
                    steps[at] = simpler
            reduce(steps[at].statement, lambda: self._fails(self.failure.steps))
