"""What the tests of logical replication share: a PostgreSQL, and ways to compare it with Steno."""

import contextlib
import select
import shutil
import subprocess
import typing

import psycopg2  # type: ignore[import]

from harness import cluster as c
from harness import logic_servers

POSTGRES_18 = logic_servers.PG_18_BIN
WAIT_S = 180
PGBENCH_TABLES = ["pgbench_accounts", "pgbench_branches", "pgbench_tellers", "pgbench_history"]
# Each pgbench transaction adds the same amount to all four.
PGBENCH_SUMS = """SELECT (SELECT sum(abalance) FROM pgbench_accounts),
                         (SELECT sum(tbalance) FROM pgbench_tellers),
                         (SELECT sum(bbalance) FROM pgbench_branches),
                         (SELECT coalesce(sum(delta), 0) FROM pgbench_history),
                         (SELECT count(*) FROM pgbench_history)"""


class Postgres(logic_servers.PostgresServer):
    def __init__(self, version: int = 15) -> None:
        self.version = version
        self.programs = logic_servers.PG_BIN if version == 15 else POSTGRES_18
        super().__init__("wal_level = logical\nwal_retrieve_retry_interval = 200ms\n"
                         "max_logical_replication_workers = 8\nmax_worker_processes = 16\n"
                         "wal_receiver_status_interval = 1s\nmax_replication_slots = 20\n", self.programs)
        self.url = f"postgresql://root@127.0.0.1:{self.port}/defaultdb"

    def back_up(self, name: str = "backup") -> None:
        """Copies its files, with the slots."""
        with self._stopped():
            subprocess.run(["cp", "-a", self._data, self._directory / name], check=True)

    def restore(self, standby: bool = False, name: str = "backup") -> None:
        """Loses what has happened since back_up()."""
        with self._stopped():
            shutil.rmtree(self._data)
            subprocess.run(["cp", "-a", self._directory / name, self._data], check=True)
            if standby:
                (self._data / "standby.signal").touch()

    def restart(self) -> None:
        with self._stopped():
            pass

    def become_standby(self) -> None:
        with self._stopped():
            (self._data / "standby.signal").touch()

    def fail_over(self) -> None:
        """Begins a new timeline, and loses nothing."""
        self.become_standby()
        rows(self.url, "SELECT pg_promote()")

    @contextlib.contextmanager
    def _stopped(self) -> typing.Iterator[None]:
        self._run("pg_ctl", "-D", self._data, "-m", "immediate", "stop")
        yield
        self._run("pg_ctl", "-D", self._data, "-l", self._directory / "log", "-w", "start")


def rows(url: str, sql: str, options: str = "") -> list[tuple[typing.Any, ...]]:
    connection = psycopg2.connect(url, options=f"-c TimeZone=UTC {options}")
    try:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(sql)
        return cursor.fetchall() if cursor.description else []
    finally:
        connection.close()


def despite_seal(url: str, sql: str) -> list[tuple[typing.Any, ...]]:
    """Writes to a database that steno migrate has sealed."""
    return rows(url, sql, "-c default_transaction_read_only=off -c steno_migrate.allow_writes=on")


def unseal(url: str) -> None:
    (name,), = rows(url, "SELECT quote_ident(current_database())")
    despite_seal(url, "DROP SCHEMA IF EXISTS steno_migrate_seal CASCADE;"
                      f"ALTER DATABASE {name} RESET default_transaction_read_only")


def new_database(url: str, name: str, tablespace: str = "") -> str:
    rows(url, f"CREATE DATABASE {name}" + (f" TABLESPACE {tablespace}" if tablespace else ""))
    return f"{url.rpartition('/')[0]}/{name}"


def contents(url: str, relation: str) -> list[str]:
    return sorted(row[0] for row in rows(url, f"SELECT whole::text FROM {relation} whole"))


def wait_until_equal(first: str, second: str, *relations: str) -> None:
    for relation in relations:
        c.wait_until(lambda: contents(first, relation) == contents(second, relation), WAIT_S,
                     f"the same rows in {relation}")


def next_message(cursor: typing.Any) -> typing.Any:
    def read() -> typing.Any:
        message = cursor.read_message()
        if message is None:
            select.select([cursor], [], [], 1)
        return message
    return c.wait_until(read, WAIT_S, "a message", interval_s=0)


def wait_until_copied(url: str) -> None:
    c.wait_until(lambda: not rows(url, "SELECT 1 FROM pg_subscription_rel WHERE srsubstate <> 'r'"),
                 WAIT_S, "the initial copy")


def init_pgbench(url: str, steps: str = "dtgp") -> None:
    subprocess.run([c.postgres_program("pgbench"), "-i", "-q", "-I", steps, url], check=True,
                   stderr=subprocess.DEVNULL, timeout=300)
