"""SQL/JSON on random documents, paths and clauses: Steno answers as a live PostgreSQL 18 does.

STENO_JSON_SEED and STENO_JSON_CASES choose other and more cases.
"""

import json
import os
import random
import unittest

from harness import logic_servers, wire
from harness.prerequisites import requires

TYPES = ["text", "int", "numeric", "bool", "varchar(3)", "char(4)", "float8", "date", "int[]", "text[]"]
SCALARS = [None, True, False, 0, 1, -2, 1.5, 40000000000, "", "a", "1", "true", "x\"y", "{1}", "2020-01-02"]
STEPS = [".a", ".b", "[*]", "[0]", "[last]", ".*", "[0 to 1]", ".size()", ".type()",
         " ? (@ > 0)", " ? (@.a == $v)"]
VALUES = ["1", "NULL::int", "'a'", "true", "1.50", "ARRAY[1, NULL]", "'[1, 2]' FORMAT JSON",
          "'{\"a\": 1}'::json", "'{\"b\": 1,\"a\": 2}'::jsonb", "date '2020-01-02'", "ROW(1, 'a')"]


class Cases:
    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.columns = 0

    def pick(self, *choices):
        return self.rng.choice(choices)

    def several(self, make, most):
        return [make() for _ in range(self.rng.randint(1, most))]

    def value(self, depth):
        kind = self.pick("scalar", "array", "object", "object") if depth else "scalar"
        if kind == "scalar":
            return self.pick(*SCALARS)
        if kind == "array":
            return [self.value(depth - 1) for _ in range(self.rng.randint(0, 3))]
        return {key: self.value(depth - 1) for key in self.rng.sample("abc", self.rng.randint(1, 3))}

    def document(self):
        return f"'{json.dumps(self.value(self.rng.randint(0, 3)))}'{self.pick('', '::json', '::jsonb')}"

    def path(self):
        steps = "".join(self.rng.choices(STEPS, k=self.pick(0, 1, 1, 1, 2, 3)))
        return f"'{self.pick('', '', 'strict ')}${steps}'"

    def behaviors(self, type_name, *more):
        default = "DEFAULT NULL" if type_name.endswith("]") or type_name == "date" else "DEFAULT '1'"
        return "".join(f" {self.pick('NULL', 'ERROR', default, *more)} ON {event}"
                       for event in ("EMPTY", "ERROR") if self.rng.random() < 0.4)

    def query_clauses(self, type_name):
        return (self.pick("", "", " WITH WRAPPER", " WITH CONDITIONAL WRAPPER", " WITHOUT WRAPPER",
                          " OMIT QUOTES")
                + self.behaviors(type_name, "EMPTY ARRAY", "EMPTY OBJECT"))

    def exists_clause(self):
        return self.pick("", " TRUE ON ERROR", " UNKNOWN ON ERROR", " ERROR ON ERROR")

    def query(self):
        start = f"{self.document()}, {self.path()} PASSING {self.pick('1', 'true', '1.5')} AS v"
        scalar, other = self.pick(*TYPES), self.pick(*TYPES, "json", "jsonb")
        return "SELECT " + self.pick(f"JSON_EXISTS({start}{self.exists_clause()})",
                                     f"JSON_VALUE({start} RETURNING {scalar}{self.behaviors(scalar)})",
                                     f"JSON_QUERY({start} RETURNING {other}{self.query_clauses(other)})")

    def column(self, depth):
        self.columns += 1
        name, type_name = f"c{self.columns}", self.pick(*TYPES)
        kind = self.pick("value", "value", "query", "exists", "nested" if depth else "value")
        if kind == "nested":
            return f"NESTED {self.path()} {self.column_list(depth - 1)}"
        if kind == "exists":
            return (f"{name} {self.pick('bool', 'int', 'text')} EXISTS PATH {self.path()}"
                    f"{self.exists_clause()}")
        if kind == "query":
            return (f"{name} {self.pick('jsonb', 'text FORMAT JSON')} PATH {self.path()}"
                    f"{self.query_clauses('text')}")
        return f"{name} {type_name} PATH {self.path()}{self.behaviors(type_name)}"

    def column_list(self, depth):
        columns = self.several(lambda: self.column(depth), 3)
        self.columns += 1
        return f"COLUMNS (n{self.columns} FOR ORDINALITY, {', '.join(columns)})"

    def table(self):
        return (f"SELECT * FROM JSON_TABLE({self.document()}, {self.path()} PASSING 1 AS v "
                f"{self.column_list(2)}{self.pick('', '', ' ERROR ON ERROR')})")

    def constructor(self):
        nulls = self.pick("", " NULL ON NULL", " ABSENT ON NULL")
        unique = self.pick("", " WITH UNIQUE KEYS")
        returning = self.pick("", " RETURNING json", " RETURNING jsonb", " RETURNING text",
                              " RETURNING bytea")
        members = self.several(
            lambda: f"{self.pick('1', '2.0', 'true', 'chr(97)')}: {self.pick(*VALUES)}", 3)
        rows = ", ".join(self.several(
            lambda: f"({self.pick(1, 2, 3, 4)}, {self.pick(1, 2, 'NULL::int')})", 4))
        source = f" FROM (VALUES {rows}) AS r (k, v)"
        return "SELECT " + self.pick(
            f"JSON_OBJECT({', '.join(members)}{nulls}{unique}{returning})",
            f"JSON_ARRAY({', '.join(self.several(lambda: self.pick(*VALUES), 3))}{nulls}{returning})",
            f"JSON_OBJECTAGG(k: v{nulls}{unique}{returning}){source}",
            f"JSON_ARRAYAGG({self.pick('v', 'ARRAY[v]')} ORDER BY v DESC{nulls}{returning}){source}")

    def test(self):
        text = json.dumps(self.value(2))
        text = self.pick(text, text, text[:-1], text.replace('"b"', '"a"'), f" {text} ", text + "1")
        return (f"SELECT '{text}' IS JSON{self.pick('', ' ARRAY', ' OBJECT', ' SCALAR')}"
                f"{self.pick('', ' WITH UNIQUE')}")

    def next(self):
        return self.pick(self.query, self.query, self.table, self.table, self.constructor, self.test)()


def answer(connection, sql):
    result = connection.simple(sql)
    if result.error and "NESTED" in sql and result.error["C"].startswith("22"):
        # If a column and a nested path both fail, Steno reports the column and PostgreSQL the path.
        return "22"
    return result.error["C"] if result.error else ([oid for _, oid in result.columns], result.rows)


@requires(logic_servers.PG_18_BIN, "PostgreSQL 18")
class RandomTest(unittest.TestCase):
    def test_same_answers_also_from_the_text_of_a_view(self):
        cases = Cases(int(os.environ.get("STENO_JSON_SEED", "1")))
        count = int(os.environ.get("STENO_JSON_CASES", "300"))
        differences = []
        with (logic_servers.PostgresServer(programs=logic_servers.PG_18_BIN) as postgres,
              logic_servers.StenoServer() as steno):
            oracle, ours = (wire.Connection(server.port, "root", "defaultdb") for server in (postgres, steno))
            for number in range(count):
                sql = cases.next()
                expected = answer(oracle, sql)
                answers = [answer(ours, sql)]
                if number % 10 == 0 and not isinstance(expected, str):
                    shown = ours.simple(f"BEGIN; CREATE TEMP VIEW v AS {sql}; SELECT pg_get_viewdef('v')")
                    self.assertIsNone(shown.error, sql)
                    answers += [answer(ours, "TABLE v"), answer(oracle, shown.rows[0][0])]
                    ours.simple("ROLLBACK")
                if any(one != expected for one in answers):
                    differences.append(f"{sql}\n  PostgreSQL: {expected}\n  Steno: {answers}")
            oracle.close()
            ours.close()
        self.assertFalse(differences,
                         f"{len(differences)} differ:\n" + "\n".join(sorted(differences, key=len)[:12]))


if __name__ == "__main__":
    unittest.main()
