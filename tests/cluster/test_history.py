"""Reads of the past, stale reads without a quorum, exported snapshots and strict mode."""

import subprocess
import unittest

from harness import cluster as c


class ManyRolesTest(unittest.TestCase):
    def test_a_role_reads_the_past_if_the_roles_fill_several_pages(self):
        with c.Cluster(nodes=1) as cluster:
            cluster.start("--small-thresholds")
            cluster.sql("; ".join(f"CREATE ROLE r{i}" for i in range(30)))
            cluster.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); GRANT ALL ON t TO r0")
            cluster.sql("ALTER TABLE t SPLIT AT VALUES (1)")
            # The gateway asks for the clocks of the ranges whose leaseholders it knows.
            cluster.sql("INSERT INTO t VALUES (2); DELETE FROM t WHERE id = 2")
            query = f"SELECT * FROM t AS OF SYSTEM TIME '{cluster.sql('SELECT hlc_timestamp()')}'"
            self.assertEqual("1", cluster.nodes[0].sql(f"SET ROLE r0; {query}", timeout_s=20))


class HistoryTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.cluster.sql("CREATE TABLE t (id int PRIMARY KEY, v int)")
        self.cluster.sql("INSERT INTO t SELECT i, i FROM generate_series(1, 100) i")
        self.cluster.sql("ALTER TABLE t SPLIT AT VALUES (50)")

    def client(self, index):
        return self.enterContext(c.Client(self.cluster.nodes[index]))

    def wait_for_stale_table(self, client, table):
        def is_there():
            # Outside a block, a query of an unknown table is retried as a fresh one.
            rows = client.run(f"BEGIN READ ONLY; SELECT count(*) FROM {table}")
            client.run("ROLLBACK")
            return rows.isdigit()
        c.wait_until(is_there, 30, "the closed timestamp")

    def test_a_session_with_stale_reads_writes_the_present(self):
        self.cluster.sql("""
            CREATE SEQUENCE s;
            CREATE FUNCTION zero(i int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN
                IF EXISTS (SELECT FROM t WHERE id = i) THEN UPDATE t SET v = 0 WHERE id = i; RETURN 1; END IF;
                RETURN 0;
            END $$;
            CREATE TABLE later ()""")
        stale = self.client(1)
        stale.run("SET steno.max_staleness = '5min'")
        self.wait_for_stale_table(stale, "later")
        # psql sends statements that are joined by \; as one implicit transaction.
        statements = [
            "WITH u AS (UPDATE t SET v = 0 WHERE id + 0 = {} RETURNING 1) SELECT count(*) FROM u",
            "WITH d AS (DELETE FROM t WHERE id + 0 = {} RETURNING 1) SELECT count(*) FROM d",
            r"SELECT FROM t LIMIT 0\; UPDATE t SET v = 0 WHERE id + 0 = {} RETURNING 1",
            "SELECT 1 FROM t WHERE id + 0 = {} FOR UPDATE",
            "SELECT zero({})",
            r"SELECT FROM pg_advisory_xact_lock(1) WHERE false\; SELECT count(*) FROM t WHERE id = {}",
            "SELECT (setval('s', max(id)) = {})::int FROM t",
        ]
        # Three runs of each reach the plan cache.
        for row, statement in enumerate(statements * 3, start=1000):
            stale.run(f"INSERT INTO t VALUES ({row}, 1)")
            self.assertEqual("1", stale.run(statement.format(row)), statement)

    def test_a_query_that_writes_uses_the_present_schema(self) -> None:
        stale = self.client(1)
        stale.run("SET steno.max_staleness = '5min'")
        self.wait_for_stale_table(stale, "t")
        insert = "WITH i AS (INSERT INTO t VALUES (1000, 1) RETURNING *) TABLE i"
        stale.run("ALTER TABLE t ADD added int DEFAULT 7")
        self.assertEqual("1000|1|7", stale.run(insert))
        stale.run("ALTER TABLE t ADD latest int")
        self.assertIn("latest", stale.run(insert + "\\gdesc\n"))

    def test_a_dropped_table_keeps_what_its_last_transaction_changed(self) -> None:
        self.cluster.sql("CREATE ROLE reader")
        reader = self.client(1)
        reader.run("SET ROLE reader")
        grant = "GRANT SELECT ON s.u TO reader"
        reads = []
        for allow, change, expected in [
                (grant, "REVOKE SELECT ON s.u FROM reader", "42501"),
                (grant, "ALTER TABLE s.u ENABLE ROW LEVEL SECURITY", "^0$"),
                (grant, "REVOKE USAGE ON SCHEMA s FROM reader", "42501"),
                (grant, "DROP TABLE s.u; COMMIT; BEGIN; REVOKE USAGE ON SCHEMA s FROM reader", "42501"),
                ("ALTER TABLE s.u OWNER TO reader", "ALTER TABLE s.u OWNER TO root", "42501"),
                (grant, "GRANT INSERT ON s.u TO reader", "^1$")]:
            self.cluster.sql("CREATE SCHEMA s; GRANT USAGE ON SCHEMA s TO reader;"
                             f"CREATE TABLE s.u AS SELECT 1; {allow}")
            reads.append((self.cluster.sql("SELECT hlc_timestamp()"), change, expected))
            self.cluster.sql(f"BEGIN; {change}; DROP SCHEMA s CASCADE; COMMIT")
        for time, change, expected in reads:
            with self.subTest(change):
                self.assertRegex(reader.run(f"SELECT count(*) FROM s.u AS OF SYSTEM TIME {time}"), expected)

    def test_the_past_outlives_a_drop_and_a_failover(self):
        before = self.cluster.sql("SELECT hlc_timestamp()")
        self.cluster.sql("DELETE FROM t WHERE id > 10")
        self.cluster.sql("DROP TABLE t")
        self.cluster.node(c.wait_until(self.cluster.leader, 20, "one node leads")).kill()
        node = self.cluster.alive()[0]
        self.assertEqual("5050", node.sql(f"SELECT sum(v) FROM t AS OF SYSTEM TIME {before}"))

    def test_stale_reads_go_on_without_a_quorum_until_their_bound(self):
        stale, bounded, fresh = self.client(0), self.client(0), self.client(0)
        stale.run("SET steno.max_staleness = '5min'")
        bounded.run("SET steno.max_staleness = '100ms'")
        self.cluster.sql("CREATE TABLE later AS SELECT 1")
        self.wait_for_stale_table(stale, "later")
        for node in self.cluster.nodes[1:]:
            node.kill()

        def is_refused():
            return "57P03" in fresh.run("SELECT sum(v) FROM t")
        c.wait_until(is_refused, 30, "fresh reads are refused")
        self.assertEqual("5050", stale.run("SELECT sum(v) FROM t"))
        self.assertEqual("7", stale.run("BEGIN READ ONLY; SELECT v FROM t WHERE id = 7; COMMIT"))
        self.assertEqual("100", self.cluster.nodes[0].sql(
            "SET steno.max_staleness = '5min'; SELECT count(*) FROM t").split()[-1])
        self.assertGreater(self.cluster.nodes[0].metric("steno_follower_reads_total"), 0)
        self.assertIn("57P03", bounded.run("SELECT sum(v) FROM t"))

    def test_a_snapshot_is_the_same_on_every_node(self):
        exporter, importer = self.client(0), self.client(1)
        snapshot = exporter.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_export_snapshot()")
        self.cluster.nodes[2].sql("UPDATE t SET v = 0")
        importer.run(f"BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '{snapshot}'")
        for client in (exporter, importer):
            self.assertEqual("5050", client.run("SELECT sum(v) FROM t"))

    def test_pg_dump_runs_in_parallel(self):
        self.cluster.sql("CREATE TABLE u AS SELECT 'in u'")
        dump = self.cluster.directory / "dump"
        subprocess.run([c.postgres_program("pg_dump"), "-Fd", "-j3", "-f", dump,
                        self.cluster.nodes[1].url], check=True, timeout=120)
        script = subprocess.check_output([c.postgres_program("pg_restore"), "-f-", dump], text=True)
        self.assertIn("\n100\t100\n", script)
        self.assertIn("\nin u\n", script)

    def test_strict_commits_go_on_with_a_node_down(self):
        client = self.client(0)
        client.run("SET steno.strict = on")
        self.assertEqual("2", client.run("UPDATE t SET v = v + 1 WHERE id = 1 RETURNING v"))
        self.cluster.nodes[2].kill()
        self.assertEqual("3", client.run("UPDATE t SET v = v + 1 WHERE id = 1 RETURNING v"))

    def test_past_values_of_a_changed_composite_type_are_not_misread(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        cluster.sql("CREATE TYPE address AS (city text, street text); "
                    "CREATE TABLE c AS SELECT ('Oslo', 'Main')::address a")
        past = f"c AS OF SYSTEM TIME '{cluster.sql('SELECT clock_timestamp()')}'"
        cluster.sql("DROP TABLE c; ALTER TYPE address DROP ATTRIBUTE city")
        with self.assertRaisesRegex(c.SqlError, "0A000.*had other fields"):
            cluster.sql(f"CREATE TABLE c AS SELECT * FROM {past}")
        self.assertEqual("Oslo|Main", cluster.sql(f"SELECT (a).* FROM {past}"))
        self.assertEqual("(Oslo,Main)", cluster.sql(f"SELECT * FROM {past}"))
        # As many changes as changed names, but no rename.
        cluster.sql("ALTER TYPE address ADD ATTRIBUTE zip text")
        for misread in (f"CREATE TABLE c AS SELECT * FROM {past}",
                        f"PREPARE q (int) AS SELECT a, $1 FROM {past}; CREATE TABLE c AS EXECUTE q (1)",
                        f"DO $$ DECLARE v address; BEGIN SELECT a INTO v FROM {past}; END $$"):
            with self.assertRaisesRegex(c.SqlError, "0A000.*had other fields"):
                cluster.sql(misread)

        cluster.sql("CREATE TABLE d AS SELECT ('Main', '0150')::address a")
        past = f"d AS OF SYSTEM TIME '{cluster.sql('SELECT clock_timestamp()')}'"
        cluster.sql("ALTER TYPE address RENAME ATTRIBUTE zip TO code")
        cluster.sql("ALTER TYPE address ADD ATTRIBUTE floor int")
        cluster.sql(f"CREATE TABLE e AS SELECT * FROM {past}")
        self.assertEqual("Main|0150", cluster.sql("SELECT (a).street, (a).code FROM e"))


if __name__ == "__main__":
    unittest.main()
