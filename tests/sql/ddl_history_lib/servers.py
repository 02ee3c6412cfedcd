"""One Steno node and PostgreSQL 18, with their databases and dumps."""

import contextlib
import subprocess
from collections.abc import Iterator

from harness import cluster, logic_servers
from harness.generator_lib.client import Session

from .vocabulary import ROLE


class Server:
    def __init__(self, port: int):
        self._port = port
        self.administer(f"CREATE ROLE {ROLE}")

    def connect(self, database: str) -> Session:
        return Session(self._port, database)

    def administer(self, *statements: str) -> None:
        with contextlib.closing(self.connect("defaultdb")) as session:
            for sql in statements:
                session.rows(sql)

    def recreate(self, database: str, options: str = "") -> None:
        self.administer(f"DROP DATABASE IF EXISTS {database} WITH (FORCE)",
                        f"CREATE DATABASE {database} {options}")

    def dump(self, database: str) -> subprocess.CompletedProcess[str]:
        return self._run("pg_dump", database)

    def restore(self, database: str, dump: str) -> str:
        """Returns the first error, if there is one."""
        self.recreate(database)
        ran = self._run("psql", database, "-X", "-q", "-v", "ON_ERROR_STOP=1", script=dump)
        return ran.stderr.strip() if ran.returncode else ""

    def _run(self, program: str, database: str, *arguments: str,
             script: str = "") -> subprocess.CompletedProcess[str]:
        url = f"postgresql://root@127.0.0.1:{self._port}/{database}?sslmode=disable"
        return subprocess.run([f"{logic_servers.PG_18_BIN}/{program}", *arguments, "-d", url], input=script,
                              capture_output=True, text=True, timeout=300)


class Steno(Server):
    def __init__(self, nodes: cluster.Cluster):
        self._cluster = nodes
        self._node = nodes.nodes[0]
        super().__init__(self._node.sql_port)

    def upgrade(self) -> None:
        self._node.stop()
        self._node.binary = None
        self._node.start()
        self._cluster.wait_serving(self._node)

    def finalize(self) -> None:
        subprocess.run([cluster.binary(), "cluster", "finalize", "--insecure", f"--host={self._node.rpc}"],
                       stdout=subprocess.DEVNULL, check=True, timeout=300)


@contextlib.contextmanager
def steno(binary: str | None = None) -> Iterator[Steno]:
    with cluster.Cluster(nodes=1) as nodes:
        nodes.nodes[0].binary = binary
        nodes.start()
        yield Steno(nodes)


@contextlib.contextmanager
def postgres() -> Iterator[Server]:
    if logic_servers.PG_18_BIN is None:
        raise SystemExit("PostgreSQL 18 is missing: run tests/deploy/programs.py postgres18")
    with logic_servers.PostgresServer("autovacuum = off\njit = off\n", logic_servers.PG_18_BIN) as server:
        yield Server(server.port)
