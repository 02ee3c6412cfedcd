"""Stored SQL keeps and follows what it names, as in PostgreSQL; see dependency_matrix.py."""

import unittest

import dependency_matrix
import schema_dump
from harness import logic_servers

GROUPED = """CREATE DOMAIN id AS int NOT NULL; CREATE TABLE a (id id PRIMARY KEY, name text);
    CREATE VIEW v AS SELECT a.id, a.name, count(*) FROM a GROUP BY a.id;
    CREATE MATERIALIZED VIEW m AS SELECT a.name FROM a GROUP BY a.id"""


class DependencyMatrixTest(unittest.TestCase):
    def test_sample(self):
        self.assertEqual("", "\n".join(dependency_matrix.differences(False, list(dependency_matrix.KINDS))))

    def test_dumps_of_views_that_group_by_a_key(self):
        with logic_servers.StenoServer() as steno, logic_servers.PostgresServer() as postgres:
            for source in (steno, postgres):
                dependency_matrix.Database(source.port).require(GROUPED)
                dependency_matrix.Database(steno.port).require(f"CREATE DATABASE from_{source.name}")
                script = schema_dump.dump(source.port, "defaultdb")
                schema_dump.restore(steno.port, f"from_{source.name}", script)


if __name__ == "__main__":
    unittest.main()
