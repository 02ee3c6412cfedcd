"""Trees of SQL text, so that a statement can be varied, parameterized and shrunk mechanically.

A Node's text is the concatenation of its parts. Its `type` says what the shrinker may put in its place:
another node of that type, nothing if it is OPTIONAL, or a shorter list if it is a LIST. A node may occur
several times in a tree, like a grouping key, and then changes everywhere at once.
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterable, Iterator, Sequence

OPTIONAL = "optional"
LIST = "list"
QUERY = "query"
CLAUSE = "clause"  # never replaced as a whole


class Node:
    def __init__(self, type_: str, *parts: Node | str, column: bool = False, loose: bool = False):
        self.type = type_
        self.parts = list(parts)
        self.column = column  # refers to the current row
        self.loose = loose  # a query that may return any one of several equal values
        self.raw: Node | None = None  # the argument, if this node is a canonical form

    def __str__(self) -> str:
        return "".join(map(str, self.parts))

    def walk(self) -> Iterator[Node]:
        """Yields every node of the tree, outer ones first."""
        yield self
        for part in self.parts:
            if isinstance(part, Node):
                yield from part.walk()

    @property
    def has_column(self) -> bool:
        return any(node.column for node in self.walk())


Part = Node | str


def quoted(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


class Literal(Node):
    """A constant that any other value of `pool` could replace. Without `cast`, its context types it."""

    def __init__(self, type_: str, value: str, pool: Sequence[str], cast: str = ""):
        text = quoted(value) + (f"::{cast}" if cast else "")
        if type_ in ("int", "bool") or cast == "numeric" and "." in value:
            text = f"({value})" if cast and value.startswith("-") else value
        super().__init__(type_, text)
        self.value = value
        self.pool = pool
        self.cast = cast

    def with_value(self, value: str) -> Literal:
        return Literal(self.type, value, self.pool, self.cast)


def clause(*parts: Part) -> Node:
    return Node(CLAUSE, *parts)


def optional(*parts: Part) -> Node:
    return Node(OPTIONAL, *parts)


def _separated(items: Iterable[Part], separator: str) -> list[Part]:
    return [part for item in items for part in (separator, item)][1:]


def listed(items: Iterable[Part], separator: str = ", ") -> Node:
    """Returns a list from which the shrinker may remove items."""
    return Node(LIST, *_separated(items, separator))


def joined(items: Iterable[Part], separator: str = ", ") -> Node:
    """Returns a list that keeps its length."""
    return clause(*_separated(items, separator))


def rewrite(root: Node, replace: Callable[[Literal], Node]) -> Node:
    """Returns a copy of the tree with its literals replaced. Shared nodes stay shared."""
    copies: dict[int, Node] = {}

    def visit(node: Node) -> Node:
        if id(node) not in copies:
            if isinstance(node, Literal):
                copies[id(node)] = replace(node)
            else:
                copies[id(node)] = duplicate = copy.copy(node)
                duplicate.parts = [visit(p) if isinstance(p, Node) else p for p in node.parts]
                duplicate.raw = node.raw and visit(node.raw)
        return copies[id(node)]

    return visit(root)


def parameterized(root: Node) -> tuple[str, tuple[str, ...]]:
    """Returns the text with parameters in place of its literals, and their values."""
    values: list[str] = []

    def replace(literal: Literal) -> Node:
        values.append(literal.value)
        return clause(f"${len(values)}" + (f"::{literal.cast}" if literal.cast else ""))

    return str(rewrite(root, replace)), tuple(values)
