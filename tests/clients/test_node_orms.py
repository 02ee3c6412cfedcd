"""What applications on node.js make their tables and queries with: knex, Sequelize, TypeORM, Drizzle."""

import unittest

import node_tests
from harness.prerequisites import requires


@requires(node_tests.INSTALLED.exists(), "npm's ORMs")
class NodeOrmsTest(unittest.TestCase):
    def test_knex(self) -> None:
        self.assertEqual("", node_tests.run("knex"))

    def test_sequelize(self) -> None:
        self.assertEqual("", node_tests.run("sequelize"))

    def test_typeorm(self) -> None:
        self.assertEqual("", node_tests.run("typeorm"))

    def test_drizzle(self) -> None:
        self.assertEqual("", node_tests.run("drizzle"))


if __name__ == "__main__":
    unittest.main()
