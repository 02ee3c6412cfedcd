"""The extension vector beside a live pgvector: the same random statements get the same answers.

STENO_VECTOR_SEED and STENO_VECTOR_STATEMENTS choose another or a longer run.
"""

import os
import random
import struct
import unittest

import vector_searches
from harness import logic_servers, programs, wire
from harness.prerequisites import requires
from vector_generator import TYPES, Generator

SEED = int(os.environ.get("STENO_VECTOR_SEED", "1"))
STATEMENTS = int(os.environ.get("STENO_VECTOR_STATEMENTS", "3000"))
FIRST_EXTENSION_OID = 10000
CATALOG = (
    "SELECT extname, extversion, extrelocatable, obj_description(oid) FROM pg_extension WHERE oid > 16000",
    "SELECT typname, typnamespace::regnamespace, typlen, typcategory, typstorage, typalign, typelem::regtype "
    "FROM pg_type WHERE typname ~ '^_?(vector|halfvec|sparsevec)$' ORDER BY 1",
    "SELECT amname, opcname, opcintype::regtype, opcdefault, opfname FROM pg_opclass c "
    "JOIN pg_am a ON a.oid = opcmethod JOIN pg_opfamily f ON f.oid = opcfamily "
    "WHERE opcnamespace = 'public'::regnamespace ORDER BY 1, 2",
    "SELECT oprname, oprleft::regtype, oprresult::regtype, oprcom <> 0, oprnegate <> 0 FROM pg_operator "
    "WHERE oprleft::regtype::text IN ('vector', 'halfvec', 'sparsevec') ORDER BY 1, oprleft::regtype::text",
    "SELECT name, setting, vartype FROM pg_settings "
    "WHERE name ~ '^(hnsw|ivfflat)' AND '[1]'::vector IS NOT NULL ORDER BY 1",
)
INDEX = ("SELECT pg_get_indexdef(oid), reloptions FROM pg_class WHERE relname = 'i'; DROP INDEX IF EXISTS i")


def outcome(result: wire.Result) -> object:
    if result.error:
        return [result.error.get(field) for field in "CMD"]
    return [oid if oid < FIRST_EXTENSION_OID else None for _, oid in result.columns], result.rows


def copy_data(value: bytes) -> bytes:
    return b"PGCOPY\n\xff\r\n\0" + struct.pack(">iihi", 0, 0, 1, len(value)) + value + struct.pack(">h", -1)


@requires(programs.pgvector(), "conda-forge's pgvector")
class VectorsTest(unittest.TestCase):
    connections: list[wire.Connection]

    @classmethod
    def setUpClass(cls) -> None:
        directory = programs.pgvector()
        assert directory is not None
        ports = (cls.enterClassContext(logic_servers.PostgresServer(programs=directory)).port,
                 cls.enterClassContext(logic_servers.StenoServer()).port)
        cls.connections = [wire.Connection(port, "root", "defaultdb") for port in ports]
        for connection in cls.connections:
            cls.addClassCleanup(connection.close)
            assert connection.simple("CREATE EXTENSION vector").error is None

    def setUp(self) -> None:
        self.differences: list[str] = []
        self.failures = 0

    def tearDown(self) -> None:
        self.assertEqual(0, len(self.differences), "\n" + "\n".join(self.differences[:25]))

    def compare(self, sql: str, data: bytes = b"") -> None:
        results = [connection.simple(sql, data) for connection in self.connections]
        self.failures += results[0].error is not None
        theirs, ours = map(outcome, results)
        if theirs != ours:
            self.differences.append(f"{sql[:600]} {data[25:]!r}\n  pgvector: {theirs}\n  Steno: {ours}"[:999])

    def test_expressions(self) -> None:
        generator = Generator(SEED)
        for _ in range(STATEMENTS):
            self.compare(generator.statement())
        self.assertTrue(STATEMENTS / 5 < self.failures < STATEMENTS * 0.6, self.failures)

    def test_searches_return_the_rows_of_a_scan(self) -> None:
        steno = self.connections[1]
        self.compare(vector_searches.TABLES)
        self.compare("ANALYZE")
        for index in vector_searches.INDEXES:
            self.assertIsNone(steno.simple(index).error)
        self.addCleanup(self.compare, "RESET ROLE")
        numbers = random.Random(SEED)
        plans = []
        for _ in range(STATEMENTS // 12):
            self.compare(numbers.choice(("RESET ROLE", "RESET ROLE", "SET ROLE searcher")))
            query = vector_searches.search(numbers)
            self.compare(query)
            plans.append(str(steno.simple("EXPLAIN ANALYZE " + query).rows))
        self.assertEqual(0, self.failures)
        for join in ("Nested Loop", "Hash Join", "Append", "WindowAgg"):
            for end in ("Exact Scans: 0", "Exact Scans: 1"):
                self.assertTrue(any(join in plan and end in plan for plan in plans), (join, end))

    def test_types_outside_the_search_path_are_qualified(self) -> None:
        self.compare("CREATE FUNCTION same(q vector[]) RETURNS TABLE (v halfvec) LANGUAGE sql "
                     "AS 'SELECT q[1]::halfvec'")
        self.addCleanup(self.compare, "RESET search_path")
        self.compare("SET search_path = ''")
        self.compare("SELECT pg_get_function_arguments(oid), pg_get_function_result(oid), oid::regprocedure, "
                     "prorettype::regtype FROM pg_proc WHERE proname = 'same'")

    def test_limits(self) -> None:
        for kind in TYPES:
            for size in (16000, 16001):
                self.compare(f"SELECT md5(('[' || repeat('1,', {size - 1}) || '1]')::vector::{kind}::text)")
        self.compare("SELECT array_fill(1, ARRAY[16000])::vector || '[1]'")
        self.compare("SELECT ('{' || string_agg(i || ':1', ',') || '}/20000')::sparsevec "
                     "FROM generate_series(1, 16001) i")

    def test_binary_input(self) -> None:
        generator = Generator(SEED)
        for kind in (*TYPES, "vector(2)", "sparsevec(8)"):
            self.compare(f"CREATE TEMPORARY TABLE b (v {kind})")
            for _ in range(STATEMENTS // 20):
                self.compare("COPY b FROM STDIN (FORMAT binary)",
                             copy_data(generator.binary(kind.partition("(")[0])))
            self.compare("SELECT v FROM b; DROP TABLE b")

    def test_keys(self) -> None:
        generator = Generator(SEED)
        for kind in TYPES:
            self.compare(f"CREATE TABLE k (v {kind} PRIMARY KEY, w {kind}); CREATE INDEX ON k (w DESC)")
            for i in range(100):
                v, w = (generator.literal(kind, 1 + (i + j) % 3, 0.05) for j in range(2))
                self.compare(f"INSERT INTO k VALUES ('{v}', '{w}')")
                self.compare(f"SELECT v FROM k WHERE v >= '{w}' ORDER BY v LIMIT 4")
                self.compare(f"SELECT * FROM k WHERE w < '{v}' ORDER BY w DESC, v LIMIT 4")
            self.compare("DROP TABLE k")

    def test_long_sums_agree_within_rounding(self) -> None:
        numbers = random.Random(SEED)
        for kind in TYPES:
            for size in (100, 768, 1537):
                a, b = (f"ARRAY{[numbers.gauss(0.1, 1) for _ in range(size)]}::{kind}" for _ in range(2))
                sql = f"SELECT a <-> b, a <#> b, a <=> b, a <+> b FROM (SELECT {a} a, {b} b) t"
                theirs, ours = (connection.simple(sql).rows[0] for connection in self.connections)
                for x, y in zip(map(float, theirs), map(float, ours)):
                    self.assertAlmostEqual(x, y, delta=1e-5 * max(abs(x), 10))

    def test_catalog_and_settings(self) -> None:
        for sql in CATALOG:
            self.compare(sql)
        self.assertEqual(0, self.failures)
        for setting in ("hnsw.ef_search", "hnsw.iterative_scan", "ivfflat.probes",
                        "hnsw.scan_mem_multiplier"):
            for value in ("0", "7", "1001", "strict_order"):
                self.compare(f"SET LOCAL {setting} = {value}; SHOW {setting}")

    def test_index_definitions(self) -> None:
        self.compare("CREATE TABLE d (v vector(3), h halfvec(3), s sparsevec(3), b bit(3), u vector, n int)")
        parts = [f"{column} {kind}_{metric}_ops" for column in "vhsu" for kind in TYPES
                 for metric in ("l2", "ip", "cosine", "l1")]
        parts += ["v", "h", "n", "b bit_hamming_ops", "b bit_jaccard_ops", "v public.vector_l2_ops DESC",
                  "(u::halfvec(3)) halfvec_l2_ops", "(binary_quantize(v)::bit(3)) bit_hamming_ops", "v, h"]
        options = ("m = 8", "m = 1", "m = 50", "m = '4', ef_construction = 10", "lists = 7", "lists = 0",
                   "lists = x", "m = 4, m = 5", "fillfactor = 50")
        tails = [f"({part})" for part in parts] + [f"(v vector_ip_ops) WITH ({one})" for one in options]
        tails += ["(v vector_l2_ops) INCLUDE (n)", "(v vector_l2_ops) WITH (lists = 2) WHERE n = 1"]
        for method in ("hnsw", "ivfflat"):
            for tail in tails:
                self.compare(f"CREATE INDEX i ON d USING {method} {tail}")
                self.compare(INDEX)
            self.compare(f"CREATE UNIQUE INDEX ON d USING {method} (v vector_l2_ops)")
        self.compare("DROP TABLE d")


if __name__ == "__main__":
    unittest.main()
