"""Logical replication between one Steno node and PostgreSQL, in both directions."""

import os
import subprocess
import unittest

import psycopg2

import cluster as c
import replication as r

SCHEMA = """
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, u int UNIQUE, m mood, at timestamptz,
                doc jsonb, a int[], f float8, big text, twice int GENERATED ALWAYS AS (u * 2) STORED);
CREATE TABLE child (id int PRIMARY KEY, t int REFERENCES t, owner int, active bool);
CREATE UNIQUE INDEX ON child (owner) WHERE active;
CREATE TABLE "Key's ""less" (x int, y text);
ALTER TABLE "Key's ""less" REPLICA IDENTITY FULL;
CREATE TABLE parts (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (100);
CREATE TABLE high PARTITION OF parts DEFAULT;
"""
KEYLESS = '"Key\'s ""less"'
TABLES = ["t", "child", KEYLESS, "parts"]
ROWS = f"""
INSERT INTO t (u, m, at, doc, a, f, big)
  SELECT g, 'glad', now(), '{{"a": [1, "\\\\"]}}', ARRAY[g, NULL], 0.1 * g, E'tab\\t\\\\ é'
  FROM generate_series(1, 50) g;
UPDATE t SET big = (SELECT string_agg(md5(g::text), '') FROM generate_series(1, 500) g) WHERE id = 1;
INSERT INTO child VALUES (1, 1, 7, false), (2, 2, 7, true);
INSERT INTO {KEYLESS} VALUES (1, NULL), (1, NULL), (2, 'b'), (2, 'b');
INSERT INTO parts VALUES (1, 'a'), (200, 'b');
"""
# Each is a transaction. The first three depend on the order of their statements.
CHANGES = [
    "UPDATE t SET u = -1 WHERE id = 1; UPDATE t SET u = 1 WHERE id = 2; UPDATE t SET u = 2 WHERE id = 1",
    "UPDATE t SET u = 51 WHERE id = 50; UPDATE t SET u = 50 WHERE id = 49",
    "UPDATE child SET active = false WHERE id = 2; UPDATE child SET active = true WHERE id = 1",
    "UPDATE t SET id = DEFAULT WHERE id = 30; DELETE FROM t WHERE id > 10 AND id < 20",
    f"UPDATE {KEYLESS} SET y = 'c' WHERE ctid = (SELECT ctid FROM {KEYLESS} WHERE x = 1 LIMIT 1)",
    f"DELETE FROM {KEYLESS} WHERE ctid = (SELECT ctid FROM {KEYLESS} WHERE x = 2 LIMIT 1)",
    "UPDATE parts SET id = 300 WHERE id = 1",
    "TRUNCATE high; INSERT INTO parts SELECT g, 'bulk' FROM generate_series(90, 190) g",
]


class ReplicationTest(unittest.TestCase):
    node: c.Node
    postgres: r.Postgres

    @classmethod
    def setUpClass(cls) -> None:
        cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cluster.start()
        cls.node = cluster.nodes[0]
        cls.postgres = cls.enterClassContext(r.Postgres())

    def setUp(self) -> None:
        self.name = self.id().rpartition(".")[2]
        self.steno = r.new_database(self.node.url, self.name)
        self.pg = r.new_database(self.postgres.url, self.name)

    def both(self, sql: str) -> None:
        r.rows(self.steno, sql)
        r.rows(self.pg, sql)

    def subscribe(self, source: str, target: str, publication: str = "FOR ALL TABLES") -> None:
        r.rows(source, f"CREATE PUBLICATION p {publication}")
        r.rows(target, f"CREATE SUBSCRIPTION {self.name} CONNECTION '{source}' PUBLICATION p")
        self.addCleanup(r.rows, target, f"DROP SUBSCRIPTION {self.name}")

    def check_all_changes(self, source: str, target: str) -> None:
        self.both(SCHEMA)
        r.rows(source, ROWS)
        self.subscribe(source, target)
        r.wait_until_copied(target)
        for change in CHANGES:
            r.rows(source, change)
        r.wait_until_equal(source, target, *reversed(TABLES))

    def check_filters(self, source: str, target: str) -> None:
        r.rows(source, """CREATE TABLE t (id int PRIMARY KEY, v text, secret text) PARTITION BY HASH (id);
                          CREATE TABLE t0 (secret text, v text, id int NOT NULL);
                          ALTER TABLE t ATTACH PARTITION t0 FOR VALUES WITH (MODULUS 1, REMAINDER 0);
                          INSERT INTO t VALUES (1, 'a', 's'), (10, 'b', 's'), (11, 'c', 's')""")
        r.rows(target, "CREATE TABLE t (id int PRIMARY KEY, v text)")
        self.subscribe(source, target,
                       "FOR TABLE t (id, v) WHERE (id >= 10) WITH (publish_via_partition_root)")
        r.wait_until_copied(target)
        r.rows(source, "UPDATE t SET id = 2 WHERE id = 10; UPDATE t SET id = 12 WHERE id = 1")
        c.wait_until(lambda: r.contents(target, "t") == ["(11,c)", "(12,a)"], r.WAIT_S, "filtered rows")

    def test_out(self) -> None:
        self.check_all_changes(self.steno, self.pg)

    def test_in(self) -> None:
        self.check_all_changes(self.pg, self.steno)
        self.assertEqual([("streaming", 0)],
                         r.rows(self.steno, "SELECT state, missing_rows FROM steno.subscription_status()"))

    def test_filters_out(self) -> None:
        self.check_filters(self.steno, self.pg)

    def test_filters_in(self) -> None:
        self.check_filters(self.pg, self.steno)

    def test_schema_changes_out(self) -> None:
        r.rows(self.steno, "CREATE TABLE t (id int PRIMARY KEY, v int)")
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY, v bigint, w int DEFAULT 7, x int)")
        self.subscribe(self.steno, self.pg)
        r.wait_until_copied(self.pg)
        for change in [
                "INSERT INTO t VALUES (1, 1), (2, 2)",
                "CREATE INDEX ON t (v)",
                "UPDATE t SET v = 3 WHERE id = 1; ALTER TABLE t ADD w int DEFAULT 7;"
                "INSERT INTO t VALUES (3, 3, 3); UPDATE t SET w = 8 WHERE id = 2",
                "INSERT INTO t VALUES (4, 4, 4)"]:
            r.rows(self.steno, change)
        r.wait_until_equal(self.steno, self.pg, "(SELECT id, v, w FROM t)")
        r.rows(self.steno, "ALTER TABLE t ADD x int; UPDATE t SET x = id; ALTER TABLE t ALTER v TYPE bigint")
        r.wait_until_equal(self.steno, self.pg, "t")

    def wait_for_error(self, text: str) -> str:
        def error() -> str:
            (found,), = r.rows(self.steno, "SELECT error FROM steno.subscription_status()")
            return found if text in (found or "") else ""
        return c.wait_until(error, r.WAIT_S, f"the error {text}")

    def test_errors_in(self) -> None:
        r.rows(self.pg, "CREATE TABLE t (id int PRIMARY KEY, v int); CREATE PUBLICATION early FOR TABLE t")
        for source, publication, error in [
                (self.pg, "early", 'relation "public.t" does not exist'),
                (self.pg, "nothing", "does not exist on the publisher"),
                (f"host=127.0.0.1 port={c.free_ports(1)[0]}", "early", "could not connect to the publisher"),
                ("nonsense", "early", "invalid connection string")]:
            with self.assertRaisesRegex(psycopg2.Error, error):
                r.rows(self.steno, f"CREATE SUBSCRIPTION s CONNECTION '{source}' PUBLICATION {publication}")
        r.rows(self.steno, "CREATE TABLE t (id int PRIMARY KEY)")
        self.subscribe(self.pg, self.steno)
        self.wait_for_error('missing replicated column "v"')
        r.rows(self.steno, "ALTER TABLE t ADD v int CONSTRAINT positive CHECK (v > 0)")
        r.wait_until_copied(self.steno)
        for row in ["1, 1", "2, -2", "3, 3"]:
            r.rows(self.pg, f"INSERT INTO t VALUES ({row})")
        lsn = self.wait_for_error('violates check constraint "positive"').split()[-1].rstrip(")")
        c.wait_until(lambda: r.contents(self.steno, "t") == ["(1,1)"], r.WAIT_S, "the row before")
        c.wait_until(lambda: self.node.metric("steno_subscriptions_failing") == 1, r.WAIT_S, "the metric")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} SKIP (lsn = '{lsn}')")
        c.wait_until(lambda: r.contents(self.steno, "t") == ["(1,1)", "(3,3)"], r.WAIT_S, "the row after")
        r.rows(self.pg, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication;"
                        "CREATE TABLE later (id int PRIMARY KEY); INSERT INTO later VALUES (1)")
        r.rows(self.steno, "CREATE TABLE later (id int PRIMARY KEY)")
        r.rows(self.steno, f"ALTER SUBSCRIPTION {self.name} REFRESH PUBLICATION")
        r.wait_until_equal(self.pg, self.steno, "later")

    def migrate(self, code: int, *flags: str) -> str:
        path = os.path.dirname(c.postgres_program("pg_dump")) + os.pathsep + os.environ["PATH"]
        ran = subprocess.run([c.binary(), "migrate", f"--from={self.pg}", f"--url={self.steno}", *flags],
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
                             timeout=r.WAIT_S, env={**os.environ, "PATH": path})
        self.assertEqual(code, ran.returncode, ran.stdout)
        return ran.stdout

    def test_migrate(self) -> None:
        r.rows(self.pg, SCHEMA + ROWS + """
            CREATE MATERIALIZED VIEW total AS SELECT sum(u) FROM t WHERE id < 5;
            CREATE TABLE shapes (id int PRIMARY KEY, c circle); CREATE TABLE log (line text)""")
        self.assertIn("no migration is running", self.migrate(1, "--cutover"))
        report = self.migrate(1, "--check")
        self.assertIn("CREATE TABLE public.shapes", report)
        self.assertIn("ALTER TABLE public.log REPLICA IDENTITY FULL", report)
        r.rows(self.pg, "DROP TABLE log")
        [(database,)] = r.rows(self.pg, "SELECT current_database()")
        r.rows(self.pg, f"ALTER DATABASE {database} SET work_mem = '8MB'")
        self.assertIn("work_mem=8MB", self.migrate(0, "--check", "--skip-unsupported"))
        self.migrate(0, "--skip-unsupported")
        r.rows(self.pg, "CREATE TABLE late (id int PRIMARY KEY)")
        self.assertIn("public.late: DIFFERS", self.migrate(1, "--cutover", "--skip-unsupported"))
        r.rows(self.pg, "DROP TABLE late")
        for change in CHANGES:
            r.rows(self.pg, change)
        r.rows(self.steno, "UPDATE t SET f = -f WHERE id = 5")
        self.assertIn("public.t: DIFFERS", self.migrate(1, "--cutover"))
        r.rows(self.steno, "UPDATE t SET f = -f WHERE id = 5")
        self.assertIn("public.shapes: left out", self.migrate(0, "--cutover"))
        r.wait_until_equal(self.pg, self.steno, "total", *TABLES)
        self.assertEqual([(52,)], r.rows(self.steno, "INSERT INTO t DEFAULT VALUES RETURNING id"))
        self.assertEqual([], r.rows(self.pg, "SELECT slot_name FROM pg_replication_slots WHERE database = "
                                             "current_database() UNION SELECT pubname FROM pg_publication"))


if __name__ == "__main__":
    unittest.main()
