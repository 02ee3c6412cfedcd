"""Random statements over the types of pgvector, valid and invalid ones.

Elements of vectors that are summed are small multiples of 1/4, so the order of a sum cannot change it.
"""

import random
import struct

TYPES = ("vector", "halfvec", "sparsevec")
ODD_NUMBERS = ("0", "-0", "+1", ".5", "5.", "1e2", "1E-2", "0x1p3", "0x", "1e", "-", "1e38", "4e38", "-3e38",
               "1e-38", "1e-40", "1e-46", "65504", "65519", "65520", "6e-8", "2e-8", "NaN", "-inf",
               "Infinity", "infinit", "0.1", "1.23456789", "16777217", "1e15", "123456789", "", "1 2", "a")
ODD_INTEGERS = (0, -1, 16000, 16001, 1000000000, 1000000001, 2147483647, -2147483647)
OF_TWO = ("l2_distance", "inner_product", "cosine_distance", "l1_distance", "{}_cmp", "{}_lt",
          "{}_l2_squared_distance", "{}_negative_inner_product")
OF_ONE = ("vector_dims", "vector_norm", "l2_norm", "l2_normalize", "binary_quantize", "to_json", "{}_send")


class Generator:
    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)

    def statement(self) -> str:
        kinds = (self._input, self._input, self._distance, self._distance, self._arithmetic, self._function,
                 self._cast, self._array, self._aggregate, self._order, self._bits)
        return "SELECT " + self._random.choice(kinds)(self._random.choice(TYPES))

    def binary(self, kind: str) -> bytes:
        """A value in binary form, often damaged."""
        numbers = [self._random.choice((0, 1, -2.5, 0.1, 6e-8, 7, float("inf"), float("nan")))
                   if self._chance(0.3) else 1.5 for _ in range(self._random.randint(0, 4))]
        count = len(numbers)
        if kind == "sparsevec":
            indexes = sorted(self._random.choices(range(9), k=count), reverse=self._chance(0.1))
            value = struct.pack(f">3i{count}i{count}f", 8, count, 0, *indexes, *numbers)
        else:
            value = struct.pack(f">2h{count}{'f' if kind == 'vector' else 'e'}", count, 0, *numbers)
        at = self._random.randrange(len(value))
        changed = value[:at] + self._random.randbytes(1) + value[at + 1:]
        return self._random.choice((value, value, value[:at], value + b"\0", changed))

    def literal(self, kind: str, size: int, odd: float = 0) -> str:
        numbers = [self._number(odd) for _ in range(size)]
        if kind != "sparsevec":
            return "[" + ",".join(numbers) + "]"
        pairs = [f"{self._integer(i + 1, odd / 3)}:{n}" for i, n in enumerate(numbers) if self._chance(0.6)]
        self._random.shuffle(pairs)
        return "{" + ",".join(pairs) + f"}}/{self._integer(size, odd / 3)}"

    def _chance(self, part: float) -> bool:
        return self._random.random() < part

    def _number(self, odd: float) -> str:
        return self._random.choice(ODD_NUMBERS) if self._chance(odd) else str(self._random.randint(-6, 6) / 4)

    def _integer(self, usual: int, odd: float) -> int:
        return self._random.choice((*ODD_INTEGERS, 1, 2)) if self._chance(odd) else usual

    def _values(self, kind: str, count: int, odd: float = 0) -> list[str]:
        size = self._random.choice((1, 2, 3) if odd else (1, 2, 3, 15, 16, 17, 40))
        return ["NULL::" + kind if self._chance(0.03)
                else f"'{self.literal(kind, size + self._chance(0.08), odd)}'::{kind}" for _ in range(count)]

    def _type(self, kind: str) -> str:
        return f"{kind}({self._integer(3, 0.4)})" if self._chance(0.3) else kind

    def _input(self, kind: str) -> str:
        text = self.literal(kind, self._random.randint(0, 4), 0.3)
        while self._chance(0.4):
            at = self._random.randint(0, len(text))
            text = text[:at] + self._random.choice(("", *" \t\n,[]{}:/1-e")) + text[at + self._chance(0.4):]
        return f"'{text}'::{self._type(kind)}"

    def _distance(self, kind: str) -> str:
        a, b = self._values(kind, 2)
        if self._chance(0.2):
            b = b.partition("::")[0] if self._chance(0.5) else f"{b}::{self._random.choice(TYPES)}"
        if self._chance(0.5):
            return f"{self._random.choice(OF_TWO).format(kind)}({a}, {b})"
        return f"{a} {self._random.choice(('<->', '<#>', '<=>', '<+>'))} {b}"

    def _arithmetic(self, kind: str) -> str:
        a, b = self._values(kind, 2, 0.25)
        return f"{a} {self._random.choice(('+', '-', '*', '||', '=', '<>', '<', '<=', '>', '>='))} {b}"

    def _function(self, kind: str) -> str:
        if self._chance(0.3):
            bounds = [self._integer(self._random.randint(-2, 5), 0.1) for _ in range(2)]
            return f"subvector({self._values(kind, 1)[0]}, {bounds[0]}, {bounds[1]})"
        name = self._random.choice(OF_ONE).format(kind)
        return f"{name}({self._values(kind, 1, 0 if name.endswith('norm') else 0.2)[0]})"

    def _cast(self, kind: str) -> str:
        target = self._random.choice((*map(self._type, TYPES), "real[]", "float8[]", "text"))
        return f"{self._values(kind, 1, 0.2)[0]}::{target}"

    def _array(self, kind: str) -> str:
        element = self._random.choice(("int", "real", "float8", "numeric", "bigint"))
        usual = ("1", "0", *(("-7", "70000", "NULL") if "int" in element else ("0.1", "1e-9", "7e4", "NaN")))
        items = ",".join(self._random.choices(usual, weights=range(len(usual), 0, -1),
                                              k=self._random.randint(0, 4)))
        items = f"{{{items}}}" if items and self._chance(0.1) else items
        return f"'{{{items}}}'::{element}[]::{self._type(kind)}"

    def _rows(self, kind: str, odd: float = 0) -> str:
        values = self._values(kind, self._random.randint(1, 5), odd)
        return f"(VALUES ({'), ('.join(values)})) t(v)"

    def _aggregate(self, kind: str) -> str:
        call = self._random.choice(("avg(v)", "sum(v)", "count(DISTINCT v)", "array_agg(v)"))
        return f"{call} FROM {self._rows(kind, 0.05)}"

    def _order(self, kind: str) -> str:
        return f"v, count(*) FROM {self._rows(kind, 1e-9)} GROUP BY v ORDER BY v"

    def _bits(self, _: str) -> str:
        size = self._random.choice((0, 1, 8, 70))
        a, b = ("".join(self._random.choices("01", k=size + self._chance(0.1))) for _ in range(2))
        return self._random.choice((f"B'{a}' <~> '{b}'", f"B'{a}' <%> B'{b}'",
                                    f"hamming_distance('{a}', '{b}')",
                                    f"jaccard_distance('{a}'::varbit, '{b}')"))
