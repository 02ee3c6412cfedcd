"""pgbench's bank is replicated while the node that does the work is killed with kill -9, three times.

The subscriber never shows part of a transaction, and ends with the publisher's rows. The history has
no key, so a transaction that is applied twice would show.
"""

import types
import typing
import unittest

import psycopg2
import psycopg2.errors

from harness import cluster as c
from harness import replication as r
from test_pgbench_kill import Load

PROGRESS = 20  # transactions
NODE_SHIFT = 20  # of a process id


class ReplicationKillTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.postgres = self.enterContext(r.Postgres())

    def steno(self) -> str:
        hosts = ",".join(f"127.0.0.1:{node.sql_port}" for node in self.cluster.nodes)
        return f"postgresql://root@{hosts}/defaultdb"

    def ask(self, url: str, sql: str) -> tuple[typing.Any, ...]:
        def first_row() -> typing.Optional[tuple[typing.Any, ...]]:
            try:
                return next(iter(r.rows(url, sql)), None)
            except psycopg2.OperationalError:  # during a failover
                return None
        return c.wait_until(first_row, r.WAIT_S, sql)

    def transactions_at(self, url: str) -> int:
        *sums, count = self.ask(url, r.PGBENCH_SUMS)
        self.assertEqual(1, len(set(sums)), f"part of a transaction: {sums}")
        return count

    def run_with_kills(self, source: str, target: str, load: Load, worker: str) -> None:
        r.rows(source, "ALTER TABLE pgbench_history REPLICA IDENTITY FULL")
        r.rows(source, "CREATE PUBLICATION p FOR ALL TABLES")
        with load:
            r.rows(target, f"CREATE SUBSCRIPTION s CONNECTION '{source}' PUBLICATION p")
            r.wait_until_copied(target)
            for _ in self.cluster.nodes:
                self.wait_for_progress(source, target)
                node = self.cluster.node(self.ask(self.steno(), worker)[0] >> NODE_SHIFT)
                node.kill()
                self.wait_for_progress(source, target)
                node.start()
                self.cluster.wait_serving(node)
        c.wait_until(lambda: self.transactions_at(target) == self.transactions_at(source), r.WAIT_S,
                     "all transactions")
        r.wait_until_equal(source, target, *r.PGBENCH_TABLES)

    def wait_for_progress(self, source: str, target: str) -> None:
        goal = self.ask(source, "SELECT count(*) FROM pgbench_history")[0] + PROGRESS
        c.wait_until(lambda: self.transactions_at(target) >= goal, r.WAIT_S, "progress of the subscriber")

    def test_a_new_publication_reports_that_it_may_miss_writers(self) -> None:
        self.cluster.sql("CREATE TABLE single (a int PRIMARY KEY) WITH (num_replicas = 1);"
                         "CREATE PUBLICATION p FOR TABLE single")
        self.cluster.sql("SELECT pg_create_logical_replication_slot('s', 'pgoutput')")

        def holders() -> str:
            return self.cluster.sql("SHOW RANGES FROM TABLE single").split("|")[-1].strip("{}")

        c.wait_until(lambda: holders().isdigit(), r.WAIT_S, "one replica")
        c.wait_until(self.cluster.whole, r.WAIT_S, "all replicas exist")
        self.cluster.node(int(holders())).kill()
        other = self.cluster.alive()[0]
        self.ask(other.url, "SELECT count(*) FROM pg_publication")
        with self.assertRaises(psycopg2.errors.StatementCompletionUnknown):
            r.rows(other.url, "ALTER PUBLICATION p SET (publish = 'insert')", "-c statement_timeout=3s")
        self.assertEqual([(False,)], r.rows(other.url, "SELECT pubupdate FROM pg_publication"))

    def test_out(self) -> None:
        r.init_pgbench(self.steno())
        r.init_pgbench(self.postgres.url, "dtp")
        self.cluster.sql("ALTER TABLE pgbench_accounts SPLIT AT VALUES (30000), (60000)")
        self.run_with_kills(self.steno(), self.postgres.url, Load(self.cluster),
                            "SELECT active_pid FROM pg_replication_slots WHERE active AND slot_name = 's'")

    def test_in(self) -> None:
        r.init_pgbench(self.postgres.url)
        r.init_pgbench(self.steno(), "dtp")
        server = types.SimpleNamespace(url=self.postgres.url, alive=lambda: True)
        self.run_with_kills(self.postgres.url, self.steno(),
                            Load(types.SimpleNamespace(nodes=[server]), "--rate=30"),
                            "SELECT pid FROM pg_stat_subscription WHERE pid IS NOT NULL")


if __name__ == "__main__":
    unittest.main()
