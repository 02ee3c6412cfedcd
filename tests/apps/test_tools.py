"""A connection pool and a migration tool."""


import apps
from harness import cluster as c

MIGRATION = """-- Up Migration
ALTER TABLE pgbench_accounts ADD COLUMN note text;
ALTER TABLE pgbench_accounts ALTER abalance SET NOT NULL;
CREATE INDEX ON pgbench_accounts (abalance);
"""
BALANCED = ("SELECT count(*) > 0 AND sum(delta) = (SELECT sum(abalance) FROM pgbench_accounts)"
            " FROM pgbench_history")


class ToolsTest(apps.AppTest):
    def setUp(self) -> None:
        super().setUp()
        self.run_program(c.postgres_program("pgbench"), "-i", "-q", self.urls[0])

    def test_pgbouncer(self) -> None:
        home = self.directory_of_nobody("pgbouncer")
        (port,) = c.free_ports(1)
        databases = "".join(f"node{n} = host=127.0.0.1 port={p} dbname=app user=root\n"
                            for n, p in enumerate(self.ports))
        (home / "pool.ini").write_text(
            f"[databases]\n{databases}[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\n"
            "unix_socket_dir =\nauth_type = any\npool_mode = transaction\ndefault_pool_size = 2\n")
        self.serve("pgbouncer", "/usr/sbin/pgbouncer", home / "pool.ini", user="nobody")
        c.wait_until(lambda: "process up" in (self.directory / "pgbouncer.log").read_text(), 60, "PgBouncer")

        def transfer(node: int) -> None:
            self.run_program(c.postgres_program("pgbench"), "-n", "-c4", "-t20",
                             f"postgresql://root@127.0.0.1:{port}/node{node}")
        apps.at_once(transfer, 3)
        self.assertEqual("t", self.sql(BALANCED))

    def test_node_pg_migrate_beside_traffic(self) -> None:
        (self.directory / "migrations").mkdir()
        (self.directory / "migrations/1700000000000_notes.sql").write_text(MIGRATION)
        writers = [self.serve(f"pgbench{n}", c.postgres_program("pgbench"), "-n", "-N", "-c2", "-R5",
                              "-T3600", "-Mprepared", url) for n, url in enumerate(self.urls)]

        def transfers() -> int:
            return int(self.sql("SELECT count(*) FROM pgbench_history"))
        c.wait_until(lambda: transfers() > 10, 120, "traffic")
        program = apps.INSTALLED / "node/node_modules/node-pg-migrate/bin/node-pg-migrate.js"
        self.run_program(apps.INSTALLED / "conda/bin/node", program, "up", env={"DATABASE_URL": self.urls[1]},
                         cwd=self.directory)
        before = transfers()
        c.wait_until(lambda: transfers() > before + 10, 120, "traffic after the migration")
        self.assertEqual([None] * 3, [writer.poll() for writer in writers])
        self.assertEqual("", self.sql("CHECK TABLE pgbench_accounts"))
        self.assertEqual("t", self.sql(BALANCED))
