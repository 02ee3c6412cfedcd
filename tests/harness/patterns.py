"""Random regular expressions and texts. A small alphabet makes most groups ambiguous."""

import random

QUANTIFIERS = ["*", "+", "?", "*", "+", "?", "{2}", "{0,2}", "{1,2}", "{1,1}", "{2,}", "{0}", "{0,3}"]
CHARACTERS = ["a", "a", "a", "b", "b", "c", ".", ".", "[ab]", "[^a]", "[Aa]", r"\w", r"\W", r"\s", "é"]
CONSTRAINTS = ["^", "$", r"\m", r"\M", r"\y", r"\Y", r"\A", r"\Z"]
LOOKS = ["(?=", "(?!", "(?<=", "(?<!"]
FLAGS = ["", "", "", "", "", "i", "n", "p", "w"]


class _Writer:
    def __init__(self, rng: random.Random):
        self._rng = rng
        self._lazy = rng.choice([0, 0.3, 0.7])
        self._refers = rng.random() < 0.15
        self._opened = 0
        self._closed: list[int] = []

    def alternatives(self, depth: int, in_look: bool = False) -> str:
        count = self._rng.choice([1, 1, 1, 2, 2, 3] if depth else [1, 1, 1, 1, 2])
        sizes = [0, 1, 1, 1, 2, 2, 3] if depth else [1, 2, 3, 4]
        return "|".join("".join(self._item(depth, in_look) for _ in range(self._rng.choice(sizes)))
                        for _ in range(count))

    def _item(self, depth: int, in_look: bool) -> str:
        rng = self._rng
        kind = rng.random()
        if kind < 0.04:
            return rng.choice(CONSTRAINTS)
        if kind < 0.06 and depth < 2:
            return rng.choice(LOOKS) + self.alternatives(2, True) + ")"
        atom = self._group(depth, in_look) if kind < 0.6 - 0.2 * depth else self._character(in_look)
        if rng.random() < 0.5:
            return atom
        return atom + rng.choice(QUANTIFIERS) + ("?" if rng.random() < self._lazy else "")

    def _group(self, depth: int, in_look: bool) -> str:
        if in_look or self._rng.random() < 0.25:
            return "(?:" + self.alternatives(depth + 1, in_look) + ")"
        self._opened += 1
        number = self._opened
        inner = self.alternatives(depth + 1)
        if number < 10:
            self._closed.append(number)
        return f"({inner})"

    def _character(self, in_look: bool) -> str:
        if self._refers and self._closed and not in_look and self._rng.random() < 0.4:
            return f"\\{self._rng.choice(self._closed)}"
        return self._rng.choice(CHARACTERS)


def pattern(rng: random.Random) -> str:
    while len(written := _Writer(rng).alternatives(0)) > 50:
        pass
    return written


def text(rng: random.Random) -> str:
    return "".join(rng.choices(rng.choice(["ab", "aab", "aabbc", "aaabbcA é\n"]), k=rng.randrange(9)))
