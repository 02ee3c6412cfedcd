"""What a session keeps between statements may be several times the node's --sql-memory."""

import unittest

from harness import cluster as c

POOL_MB = 32
ROWS = 4000
PAD = "repeat(md5(g::text), 500)"  # 64 MB in all rows


class SpillingTest(unittest.TestCase):
    def setUp(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = cluster.nodes[0]
        self.node.start(f"--sql-memory={POOL_MB}")
        c.wait_until(cluster.init, c.START_TIMEOUT_S, "steno init")
        cluster.wait_serving(self.node)
        self.client = self.enterContext(c.Client(self.node))

    def expect(self, sql: str, answer: object = "") -> None:
        self.assertEqual(str(answer), self.client.run(sql))

    def test_deferred_triggers(self) -> None:
        self.expect("CREATE TABLE t (id int PRIMARY KEY, pad text);"
                    "CREATE TABLE fired (n int); INSERT INTO fired VALUES (0);"
                    "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN"
                    " UPDATE fired SET n = n + 1 WHERE n + 1 = NEW.id AND length(NEW.pad) = 160000;"
                    " ASSERT FOUND; RETURN NULL; END';"
                    "CREATE CONSTRAINT TRIGGER note AFTER INSERT ON t INITIALLY DEFERRED"
                    " FOR EACH ROW EXECUTE FUNCTION note()")
        self.expect("BEGIN")
        for first in range(1, 400, 10):
            if first == 301:
                self.expect("SAVEPOINT s")
            self.expect(f"INSERT INTO t SELECT g, repeat({PAD}, 10)"
                        f" FROM generate_series({first}, {first + 9}) g")
        self.expect("SET CONSTRAINTS ALL IMMEDIATE; TABLE fired", 400)
        self.expect("ROLLBACK TO s; TABLE fired", 0)
        self.expect("COMMIT; TABLE fired", 300)

    def test_transition_tables(self) -> None:
        self.expect("CREATE TABLE t (gone int, g int PRIMARY KEY, pad text); ALTER TABLE t DROP gone;"
                    "CREATE TABLE seen (n int);"
                    "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN"
                    " IF pg_trigger_depth() = 1 THEN UPDATE t SET pad = pad WHERE g <= 3; END IF;"
                    f" INSERT INTO seen SELECT count(*) FROM o WHERE lower(pad) = {PAD}"
                    f" AND g IN (SELECT g FROM n WHERE pad = upper({PAD})); RETURN NULL; END';"
                    "CREATE TRIGGER note AFTER UPDATE ON t REFERENCING OLD TABLE o NEW TABLE n"
                    " EXECUTE FUNCTION note()")
        self.expect(f"INSERT INTO t SELECT g, {PAD} FROM generate_series(1, {ROWS // 2}) g")
        self.expect("UPDATE t SET pad = upper(pad)")
        self.expect("SELECT array_agg(n ORDER BY n) FROM seen", f"{{3,{ROWS // 2}}}")

    def test_deferred_checks(self) -> None:
        self.expect("CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE INITIALLY DEFERRED, pad text)")
        self.expect("BEGIN")
        for first in range(0, 800, 10):
            self.expect(f"INSERT INTO t SELECT g, g / 2, repeat({PAD}, 5)"
                        f" FROM generate_series({first}, {first + 9}) g")
            if first < 790:
                self.expect(f"DELETE FROM t WHERE id >= {first}")
        self.expect("SAVEPOINT s")
        self.assertIn("23505", self.client.run("SET CONSTRAINTS ALL IMMEDIATE"))
        self.expect("ROLLBACK TO s; DELETE FROM t WHERE id % 2 = 0; COMMIT; SELECT count(*) FROM t", 5)

    def test_temporary_table(self) -> None:
        self.expect("CREATE TEMP TABLE t (g int PRIMARY KEY, u int UNIQUE, pad text)")
        for first in range(20):
            self.expect(f"INSERT INTO t SELECT g, -g, {PAD}"
                        f" FROM generate_series({first}, {ROWS - 1}, 20) g")
        whole = f"SELECT count(*) FROM t WHERE u = -g AND pad = {PAD}"
        self.expect(whole, ROWS)
        self.assertIn("23505", self.client.run("INSERT INTO t VALUES (20, 1, '')"))
        self.expect("BEGIN; DELETE FROM t WHERE g % 4 = 3; SAVEPOINT s; UPDATE t SET u = g")
        self.expect(whole, 1)
        self.expect(f"ROLLBACK TO s; COMMIT; {whole}", ROWS * 3 // 4)
        self.expect("SELECT g FROM t ORDER BY g DESC OFFSET 300 LIMIT 1", ROWS - 402)
        self.expect("DROP TABLE t")
        self.assertEqual(0, self.node.metric("steno_sql_spilled_bytes"))


if __name__ == "__main__":
    unittest.main()
