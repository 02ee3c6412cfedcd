"""User-defined range types beside PostgreSQL, on random values of every supported subtype.

STENO_RANGE_SEED chooses other values.
"""

import os
import random
import unittest

from harness import logic_servers, wire

# Ascending. Neighbours that are joined by "=" are equal, but print differently.
BOUNDS = {
    "int2": "-32768|0|1|2|32767", "int4": "-5|0|1|2|2147483647", "int8": "-9|0|1|9223372036854775807",
    "numeric": "-Infinity|0=0.00|1.5=1.50|1e20|NaN", "float4": "-1.5|0=-0|0.1|Infinity",
    "float8": "-Infinity|0=-0|1e-300|2.5|NaN", "date": "-infinity|2000-01-01|2000-01-02|infinity",
    "time": "00:00|08:30:00.5|12:00|24:00", "timetz": "01:00+00|12:00+02|11:00+01|23:00-05",
    "timestamp": "-infinity|1999-12-31 23:59|2020-01-01", "timestamptz": "1970-01-01Z|2020-06-01Z|infinity",
    "interval": "-1 day=-24:00|0|36:00=1 day 12:00|1 mon=30 days=720:00|1 year -1 day",
    "text": '| |"|(,)|\\|a|a b|é', "varchar": "|A|a|ab", "bytea": "|\\x00|\\x0000|\\x01|\\xff",
    "uuid": "|".join(digit * 32 for digit in "07af"), "bool": "f|t", "oid": "0|7|4294967295",
    "inet": "10.0.0.0/8|10.0.0.1|192.168.0.1|::1", "macaddr": "000000000001|08002b010203|ff0000000000",
    "macaddr8": "0000000000000001|08002b0102030405", "money": "-1|0|1000.5", "pg_lsn": "0/0|0/FF|1/0",
    "varbit": "|0|01|1",
}
OPERATORS = "= <> < >= @> <@ && << >> &< &> -|- + * -".split()
FUNCTIONS = "lower upper isempty lower_inc upper_inc lower_inf upper_inf".split()


def a_range(rng: random.Random, values: list[str]) -> str:
    bounds = ["NULL" if rng.random() < 0.15 else f"'{values[i]}'"
              for i in sorted(rng.choices(range(len(values)), k=2))]
    return f"r({', '.join(bounds)}, '{rng.choice('[(')}{rng.choice('])')}')"


def statements(rng: random.Random, subtype: str) -> list[str]:
    # Which of two equal bounds an operation keeps is unspecified, so operands use one spelling.
    values = [rng.choice(equal.split("=")) for equal in BOUNDS[subtype].split("|")]
    spellings = BOUNDS[subtype].replace("=", "|").split("|")

    def multirange() -> str:
        return f"m({', '.join(a_range(rng, values) for _ in range(rng.randrange(4)))})"

    def operand() -> str:
        return a_range(rng, values) if rng.random() < 0.6 else multirange()

    rows = ", ".join(f"({a_range(rng, spellings)}, {multirange()})" for _ in range(20))
    return [
        f"CREATE TYPE r AS RANGE (subtype = {subtype}, multirange_type_name = m)",
        "CREATE TABLE t (a r PRIMARY KEY, b m); CREATE INDEX ON t (b DESC)",
        f"INSERT INTO t VALUES {rows} ON CONFLICT DO NOTHING",
        "SELECT a, b, a::text::r, b::text::m, ARRAY[a], multirange(a) FROM t ORDER BY a",
        "SELECT b, count(*), range_merge(b), ARRAY(SELECT unnest(b)) FROM t GROUP BY b ORDER BY b DESC",
        "SELECT range_agg(x.b), count(*) FROM t x JOIN t y ON x.a = range_merge(y.b)",
        *(f"SELECT a FROM t WHERE a {op} {a_range(rng, spellings)} ORDER BY a" for op in ("=", "<", ">=")),
        f"SELECT a FROM t WHERE b @> '{rng.choice(spellings)}'::{subtype} ORDER BY a",
        *(f"SELECT {operand()} {op} {operand()}" for op in OPERATORS * 2),
        *(f"SELECT {function}({operand()})" for function in FUNCTIONS),
        "DROP TABLE t; DROP TYPE r"]


class RandomTest(unittest.TestCase):
    def test_same_answers(self) -> None:
        rng = random.Random(int(os.environ.get("STENO_RANGE_SEED", "1")))
        connections = [wire.Connection(self.enterContext(server).port, "root", "defaultdb")
                       for server in (logic_servers.PostgresServer(), logic_servers.StenoServer())]
        for connection in connections:
            self.addCleanup(connection.close)
        # PostgreSQL plans to hash ranges of money and then finds that it cannot.
        connections[0].simple("SET enable_hashjoin = off; SET enable_hashagg = off")
        for subtype in BOUNDS:
            for sql in statements(rng, subtype):
                results = [connection.simple(sql) for connection in connections]
                expected, actual = (one.error["C"] if one.error else one.rows for one in results)
                self.assertEqual(expected, actual, f"{subtype}: {sql}")
                self.assertTrue(sql.startswith("SELECT") or not results[0].error, sql)
