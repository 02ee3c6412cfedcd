"""pgvector's client libraries, and dumps between Steno and a PostgreSQL that has pgvector."""

import pathlib
import subprocess
import unittest

import node_tests
from clients import c, server_url
from harness import logic_servers, programs
from harness.prerequisites import requires

HERE = pathlib.Path(__file__).resolve().parent
SCHEMA = """
CREATE EXTENSION vector;
CREATE TABLE doc (
  id int PRIMARY KEY, v vector(3) NOT NULL DEFAULT '[1,2,3]' CHECK (vector_norm(v) > 0), h halfvec(3),
  s sparsevec(9), many vector(2)[], unit vector(3) GENERATED ALWAYS AS (l2_normalize(v)) STORED);
INSERT INTO doc (id, h, s, many) VALUES (1, '[0.1,2,3]', '{2:1.5}/9', '{"[1,2]","[3,4]"}');
CREATE INDEX ON doc USING hnsw (v vector_cosine_ops) WITH (m = 8, ef_construction = 32);
CREATE INDEX ON doc USING ivfflat (v) WITH (lists = 3) WHERE id > 0;
CREATE INDEX ON doc USING hnsw ((v::halfvec(3)) halfvec_ip_ops);
CREATE VIEW near AS
  SELECT id, v <=> '[1,1,1]' AS far, binary_quantize(h) <~> '101' AS bits, avg(v) OVER () AS mean FROM doc;
"""
QUESTIONS = "TABLE doc; TABLE near; SELECT indexdef FROM pg_indexes WHERE tablename = 'doc' ORDER BY 1;"


def run(program: str, *arguments: str, script: str = "") -> str:
    directory = programs.pgvector()
    assert directory is not None
    ran = subprocess.run([directory / program, *arguments], input=script, text=True, capture_output=True,
                         timeout=120, check=False)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return ran.stdout


def psql(url: str, script: str) -> str:
    return run("psql", "-XqAt", "-v", "ON_ERROR_STOP=1", url, script=script)


class PgvectorTest(unittest.TestCase):
    @requires(programs.pgvector(), "conda-forge's pgvector")
    def test_python(self) -> None:
        run("python", "-B", str(HERE / "pgvector_clients.py"), server_url())

    @requires((node_tests.INSTALLED / "pgvector").exists(), "npm's pgvector")
    def test_node(self) -> None:
        self.assertEqual("", node_tests.run("pgvector"))

    @requires(programs.pgvector(), "conda-forge's pgvector")
    def test_dumps_go_there_and_back(self) -> None:
        directory = programs.pgvector()
        assert directory is not None
        peer = self.enterContext(logic_servers.PostgresServer(programs=directory))
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        cluster.sql("CREATE DATABASE again")
        first, there, again = (
            f"postgresql://root@127.0.0.1:{port}/{database}?sslmode=disable"
            for port, database in ((cluster.nodes[0].sql_port, "defaultdb"), (peer.port, "defaultdb"),
                                   (cluster.nodes[0].sql_port, "again")))
        psql(first, SCHEMA)
        for source, target in ((first, there), (there, again)):
            psql(target, run("pg_dump", source))
            self.assertEqual(psql(first, QUESTIONS), psql(target, QUESTIONS))


if __name__ == "__main__":
    unittest.main()
