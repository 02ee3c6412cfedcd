"""The statement history: what it counts, who may see it, and what survives a crash."""

import struct
import unittest

from harness import cluster as c
from harness import wire

SLOT_BYTES = 36352
FINE_SLOTS = 288
HEADER_BYTES = 12
ONE_DATA_ERROR = b"\x01\x0222\x01"


def totals(node, text, columns="sum(calls), sum(errors)", view="statement_history"):
    return node.sql(f"SELECT {columns} FROM steno.{view} WHERE query = $q${text}$q$")


def history_file(node):
    return node.store / "STATEMENTS"


class StatementHistory(unittest.TestCase):
    def test_what_is_counted(self):
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            node = cluster.nodes[0]
            node.sql("""CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1);
                CREATE FUNCTION check_late() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                  PERFORM pg_sleep(0.1); PERFORM 1 / NEW.n; RETURN NULL; END $$;
                CREATE CONSTRAINT TRIGGER late AFTER UPDATE ON t INITIALLY DEFERRED
                  FOR EACH ROW EXECUTE FUNCTION check_late();
                CREATE ROLE ann LOGIN; CREATE ROLE mona LOGIN IN ROLE pg_monitor""")
            client = wire.Connection(node.sql_port, "root", "defaultdb")
            self.addCleanup(client.close)
            # The fast path takes over after a few runs. Comments are no part of a statement.
            for run in range(20):
                client.simple("SELECT n FROM t WHERE id = 1")
                client.extended(f"/* trace={run} */ SELECT n /* sesame */ FROM t WHERE id = 1")
            self.assertEqual("40|40", totals(node, "SELECT n FROM t WHERE id = $1", "sum(calls), sum(rows)"))
            # The time and the error of an implicit commit belong to its statement.
            for send in (client.simple, client.extended):
                send("UPDATE t SET n = 2")
                send("UPDATE t SET n = 0")
                send("SELECT * FROM missing")
            self.assertEqual("4|2|t", totals(node, "UPDATE t SET n = $1", """sum(calls),
                sum((error_classes->>'22')::int), min(min_exec_time) >= 100"""))
            self.assertEqual("2|2", totals(node, "SELECT * FROM missing"))
            for block in (("SELECT pg_sleep(0.1)", "COMMIT AND CHAIN", "SELECT 1 / 0", "SELECT 1", "COMMIT"),
                          ("SAVEPOINT s", "SELECT 1 / 0", "ROLLBACK TO s", "COMMIT"),
                          ("UPDATE t SET n = 0", "COMMIT")):
                for sql in ("BEGIN", "SELECT count(*) FROM t", *block):
                    client.simple(sql)
            self.assertEqual("3|1|t", totals(
                node, "SELECT count(*) FROM t", "sum(calls), sum(errors), max(max_exec_time) >= 100",
                "transaction_history"))
            self.assertEqual("1|1", totals(node, "SELECT $1 / $2", view="transaction_history"))
            client.simple("ALTER ROLE nobody PASSWORD 'sesame'")
            node.sql("SELECT pg_stat_statements_reset()")
            self.assertEqual("1|1", totals(node, "ALTER ROLE nobody PASSWORD $1"))
            self.assertNotIn(b"sesame", history_file(node).read_bytes())

            def seen_by(role):
                return node.sql(f"""SET ROLE {role}; SELECT string_agg(DISTINCT userid::regrole::text, ' ')
                    FROM steno.statement_history WHERE userid::regrole::text IN ('root', 'ann', 'bea')
                      AND (queryid IS NOT NULL OR query <> '<insufficient privilege>')""")

            node.sql("SET ROLE ann; SELECT 'hers'")
            self.assertEqual(["ann", "ann root"], [seen_by("ann"), seen_by("mona")])
            # A role that takes over a name does not take over its history.
            node.sql("ALTER ROLE ann RENAME TO bea; CREATE ROLE ann")
            self.assertEqual(["bea", ""], [seen_by("bea"), seen_by("ann")])

    def test_crashes(self):
        with c.Cluster(nodes=3) as cluster:
            cluster.start()
            first, second, _ = cluster.nodes
            number = second.number()
            sleeps = "SELECT pg_sleep($1), $2 / $3"
            for node in (first, second):
                with c.Client(node) as client:
                    for sql in ["SELECT pg_sleep(0.05), 1 / 1"] * 3 + ["SELECT pg_sleep(0), 1 / 0"]:
                        client.run(sql)
            # Nobody reads the history, so only the node's timer can have written it.
            path = history_file(second)
            c.wait_until(lambda: path.exists() and ONE_DATA_ERROR in path.read_bytes(), 30, "the write")
            every_column = "string_agg(statement_history::text, ' ')"
            before = totals(first, sleeps, every_column)
            self.assertEqual("8|2|t", totals(first, sleeps, "sum(calls), sum(errors), max(p99_ms) >= 40"))
            second.kill()
            with c.Client(first) as client:
                answer = client.run(
                    f"SELECT sum(calls) FROM steno.statement_history WHERE query = '{sleeps}'")
            self.assertRegex(answer, f"node {number} is unreachable, so its statement history is missing\n4$")

            def restart():
                second.start()
                cluster.wait_serving(second)
                c.wait_until(lambda: first.metric("steno_nodes_silent") == 0, 30, "the nodes hear each other")

            restart()
            self.assertEqual(before, totals(first, sleeps, every_column))
            # A node that is stopped writes its last statements.
            second.sql("SELECT 'last words' AS farewell")
            second.stop()
            restart()
            self.assertEqual("1|0", totals(first, "SELECT $1 AS farewell"))
            second.kill()
            with history_file(second).open("r+b") as file:
                for slot in range(FINE_SLOTS):
                    file.seek(slot * SLOT_BYTES)
                    length, = struct.unpack("<I", file.read(4))
                    file.seek(slot * SLOT_BYTES + HEADER_BYTES + length // 2)
                    file.write(b"\xff" * (length // 2))
            restart()
            self.assertEqual("4|1", totals(first, sleeps))
            second.sql("SELECT pg_sleep(0), 1 / 1")
            self.assertEqual("5|1", totals(first, sleeps))


if __name__ == "__main__":
    unittest.main()
