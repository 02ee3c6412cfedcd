"""Tools that load, migrate, browse and test a database, and PostgreSQL as a client."""

import pathlib
import re
import sqlite3

import apps
from harness import cluster as c

TAP_TESTS = """
CREATE TABLE shop (id int PRIMARY KEY, name text NOT NULL DEFAULT 'new', parent int REFERENCES shop);
CREATE INDEX by_name ON shop (name);
INSERT INTO shop VALUES (1), (2);
BEGIN;
SELECT plan(11);
SELECT has_table('shop');
SELECT has_index('shop', 'by_name');
SELECT columns_are('shop', ARRAY['id', 'name', 'parent']);
SELECT col_is_pk('shop', 'id');
SELECT col_type_is('shop', 'name', 'text');
SELECT col_default_is('shop', 'name', 'new');
SELECT fk_ok('shop', 'parent', 'shop', 'id');
SELECT is(count(*), 2::bigint) FROM shop;
SELECT throws_ok('INSERT INTO shop VALUES (1)', '23505');
SELECT set_eq('SELECT id FROM shop', ARRAY[1, 2]);
SELECT lives_ok('DELETE FROM shop');
SELECT * FROM finish();
ROLLBACK;
"""
FOREIGN_TABLES = """
CREATE EXTENSION postgres_fdw; CREATE EXTENSION dblink;
CREATE SERVER steno FOREIGN DATA WRAPPER postgres_fdw
  OPTIONS (host '127.0.0.1', port '{port}', dbname 'app', use_remote_estimate 'true');
CREATE USER MAPPING FOR CURRENT_USER SERVER steno OPTIONS (user 'root');
IMPORT FOREIGN SCHEMA public FROM SERVER steno INTO public;
INSERT INTO stock SELECT g, g FROM generate_series(1, 100) g;
UPDATE stock SET amount = 0 WHERE id <= 50 AND random() < 2;
ANALYZE stock;
SELECT sum(amount), (SELECT n FROM dblink('{url}', 'SELECT count(*) FROM stock') AS t (n int)) FROM stock;
"""


class AdministrationTest(apps.AppTest):
    def test_pgloader(self) -> None:
        with sqlite3.connect(self.directory / "shop.db") as source:
            source.execute("CREATE TABLE customer (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE)")
            source.execute("CREATE TABLE sale (id INT PRIMARY KEY, customer INT REFERENCES customer (id))")
            source.executemany("INSERT INTO customer VALUES (?, ?)", [(n, f"c{n}") for n in range(1, 1001)])
            source.executemany("INSERT INTO sale VALUES (?, ?)", [(n, n) for n in range(1, 1001)])
        output = self.run_program("pgloader", "--root-dir", self.directory / "pgloader",
                                  self.directory / "shop.db",
                                  f"postgresql://root@127.0.0.1:{self.ports[1]}/app")
        self.assertNotIn("ERROR", output)
        self.assertEqual("1000|1", self.sql(
            "SELECT count(*), (SELECT count(*) FROM pg_constraint WHERE contype = 'f')"
            " FROM sale JOIN customer c ON c.id = customer"))

    def test_sqitch(self) -> None:
        def sqitch(*words: str) -> None:
            self.run_program("sqitch", *words, cwd=self.directory,
                             env={"SQITCH_FULLNAME": "Ann", "SQITCH_EMAIL": "ann@example.com"})
        targets = [f"db:pg://root@127.0.0.1:{port}/app" for port in self.ports]
        sqitch("init", "shop", "--engine", "pg")
        sqitch("add", "stock", "-n", "Adds the stock")
        scripts = {"deploy": "CREATE TABLE stock ()", "verify": "TABLE stock", "revert": "DROP TABLE stock"}
        for step, text in scripts.items():
            (self.directory / step / "stock.sql").write_text(text)
        sqitch("deploy", targets[0])
        sqitch("verify", targets[1])
        sqitch("revert", "-y", targets[2])
        self.assertEqual("deploy\nrevert", self.sql("SELECT event FROM sqitch.events ORDER BY event"))

    def test_pgcli(self) -> None:
        self.sql("CREATE TABLE stock (id int PRIMARY KEY, amount numeric)")
        output = self.run_program("pgcli", self.urls[1], input="\\d stock\nSELECT 6 * 7;\n\\q\n",
                                  env={"HOME": str(self.directory), "PAGER": "cat"})
        self.assertIn("stock_pkey", output)
        self.assertIn("42", output)

    def test_pgtap(self) -> None:
        script = pathlib.Path("/usr/share/postgresql/15/extension/pgtap.sql").read_text()
        # results_eq() and results_ne(), which take a refcursor, are left out.
        parts = re.split(r"(?m)^(?=CREATE )", script)
        self.load("".join(part for part in parts if "refcursor" not in part.partition("\n")[0].lower()))
        lines = self.load(TAP_TESTS, self.urls[1]).splitlines()
        self.assertEqual([], [line for line in lines if not line.startswith(("ok ", "1..11"))])
        self.assertEqual(12, len(lines))

    def test_postgres_fdw_and_dblink(self) -> None:
        self.sql("CREATE TABLE stock (id int PRIMARY KEY, amount int)")
        home = self.directory_of_nobody("postgres")
        (port,) = c.free_ports(1)
        self.run_program(c.postgres_program("initdb"), "-N", "-Uroot", "-Atrust", home,
                         user="nobody", cwd=home)
        self.serve("postgres", c.postgres_program("postgres"), "-D", home, "-h127.0.0.1", f"-p{port}",
                   "-k", home, user="nobody", cwd=home)
        log = self.directory / "postgres.log"
        c.wait_until(lambda: "ready to accept" in log.read_text(), 60, "PostgreSQL")
        output = self.load(FOREIGN_TABLES.format(port=self.ports[1], url=self.urls[2]),
                           f"postgresql://root@127.0.0.1:{port}/postgres")
        self.assertEqual(f"{sum(range(51, 101))}|100", output.strip())
