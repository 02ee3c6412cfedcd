"""Liquibase applies a changelog, reads the schema back, and undoes both."""

import apps

CHANGELOG = """databaseChangeLog:
- changeSet:
    id: items
    author: ann
    changes:
    - createTable:
        tableName: items
        columns:
        - column: {name: id, type: int, autoIncrement: true, constraints: {primaryKey: true}}
        - column: {name: name, type: varchar(20), constraints: {unique: true}}
        - column: {name: part_of, type: int, constraints: {foreignKeyName: whole, references: items(id)}}
    - createSequence: {sequenceName: tickets}
    - loadData: {tableName: items, file: items.csv}
- changeSet:
    id: prices
    author: ann
    changes:
    - addColumn: {tableName: items, columns: [column: {name: price, type: int, defaultValueNumeric: 3}]}
    - createView: {viewName: worth, selectQuery: SELECT sum(price) FROM items}
"""


class LiquibaseTest(apps.NewClusterTest):
    def liquibase(self, node: int, *words: str) -> None:
        self.run_program(apps.INSTALLED / "node/node_modules/liquibase/dist/liquibase/liquibase", *words,
                         f"--url=jdbc:postgresql://127.0.0.1:{self.ports[node]}/app", "--username=app",
                         cwd=self.directory)

    def test_changelog(self) -> None:
        self.create_database()
        self.write("changes.yaml", CHANGELOG)
        self.write("items.csv", "name\npen\nink\n")
        self.liquibase(0, "update", "--changelog-file=changes.yaml")
        self.assertEqual("6", self.sql("TABLE worth"))
        self.liquibase(1, "generate-changelog", "--changelog-file=found.yaml")
        for line in ("viewName: worth", "constraintName: whole", "sequenceName: tickets"):
            self.assertIn(line, (self.directory / "found.yaml").read_text())
        self.liquibase(2, "rollback-count", "--count=1", "--changelog-file=changes.yaml")
        self.assertEqual("1|pen|", self.sql("SELECT * FROM items WHERE id = 1"))
        self.liquibase(0, "drop-all")
        self.assertEqual("", self.sql("SELECT to_regclass('items')"))
