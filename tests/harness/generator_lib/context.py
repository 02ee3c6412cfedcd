"""The state that all productions of one seed share."""

import collections
import random
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import TypeVar

from . import datatypes, known
from .calls import Catalog
from .nodes import Literal, Node, Part, optional, rewrite
from .schema import Schema
from .steps import Step

T = TypeVar("T")


class Context:
    def __init__(self, seed: int, catalog: Catalog, included: Collection[str] = (), newer_sql: bool = False):
        self.newer_sql = newer_sql  # expressions may need PostgreSQL 18, and ltree
        self.types = datatypes.COLUMN_TYPES | (datatypes.NEWER_COLUMN_TYPES if newer_sql else {})
        # One entry for each unit of frequency.
        self.families = [family for family, frequency in self.types.values() for _ in range(frequency)]
        self.random = random.Random(seed)
        self.catalog = catalog
        self.schema = Schema()  # replaced between two steps, after DDL
        self.failed = False  # the open transaction has failed
        self.history: list[Step] = []  # queries and changes that may run again later
        self.column_types: dict[str, str] = {}  # columns of one name mostly have one type, so they join
        # PostgreSQL loses a security barrier's condition in a change that reaches an INSTEAD OF trigger
        # below it. So a script has only one of these.
        self.has_barrier_over_view = self.has_instead_trigger = False
        # A partitioned table has a transition table.
        self.may_capture_moved_rows = False
        self._included = included
        self._counters: collections.Counter[str] = collections.Counter()

    def allows(self, construct: str) -> bool:
        """Returns whether to generate a construct of known.AVOIDED."""
        if construct not in known.AVOIDED:
            raise KeyError(construct)
        return construct in self._included

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def pick(self, items: Sequence[T]) -> T:
        return self.random.choice(items)

    def some(self, items: Sequence[T], least: int, most: int) -> list[T]:
        """Returns distinct items in random order; fewer than `least` if there are not enough."""
        return self.random.sample(items, min(len(items), self.random.randint(least, most)))

    def maybe(self, probability: float, *parts: Part) -> Node:
        return optional(*parts) if self.chance(probability) else optional()

    def name(self, prefix: str) -> str:
        """Returns a name that the seed has not used."""
        self._counters[prefix] += 1
        return f"{prefix}{self._counters[prefix]}"

    def varied(self, root: Node) -> Node:
        """Returns the same statement with other values."""
        values: dict[str, str] = {}

        def vary(constant: Literal) -> Node:
            other = self.pick(constant.pool) if self.chance(0.7) else constant.value
            return constant.with_value(values.setdefault(f"{constant.pool}{constant}", other))

        return rewrite(root, vary)

    def twin(self, root: Node) -> Node:
        """Returns a near-duplicate: one constant differs, and is still equal if its type allows that."""
        constants = [node for node in root.walk() if isinstance(node, Literal)]
        changes = datatypes.equal_replacements(root) or [(c, self.pick(c.pool)) for c in constants]
        if not changes:
            return root
        old, value = self.pick(changes)
        return rewrite(root, lambda c: c.with_value(value) if (c.type, str(c)) == (old.type, str(old)) else c)


Production = Callable[[Context], Iterator[Step]]
