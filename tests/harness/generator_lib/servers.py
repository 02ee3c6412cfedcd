"""The servers under test: three Steno nodes and PostgreSQL, on loopback and in temporary directories."""

import contextlib
import subprocess
from collections.abc import Iterator

from harness import cluster, logic_servers

from .audit import AUDITOR
from .calls import Catalog
from .client import Session
from .roles import ROLES
from .sessions import NODES

SQL_MEMORY_MB = 16  # small enough for a cheap query to spill
_FLAGS = (f"--sql-memory={SQL_MEMORY_MB}",)
# Memoize reuses the rows of a LATERAL subquery even if it calls a volatile function.
# A presorted aggregate loses the second key of ORDER BY x, x::text if x is citext.
_PEER_SETTINGS = ("default_transaction_isolation = serializable\njit = off\nautovacuum = off\n"
                  "enable_memoize = off\nenable_presorted_aggregate = off\n")
# These support functions make `range @> NULL` a constant if the range is empty or unbounded.
_PEER_SETUP = """UPDATE pg_proc SET prosupport = 0
                 WHERE proname IN ('range_contains_elem', 'elem_contained_by_range')"""
_DEFAULT = "defaultdb"
_TYPE_NAMES = """SELECT oid, typname FROM pg_type WHERE oid < 10000
                 UNION SELECT 'citext'::regtype::oid, 'citext'
                 UNION SELECT 'ltree'::regtype::oid, 'ltree' UNION SELECT 'ltree[]'::regtype::oid, '_ltree'
                 UNION SELECT 'citext[]'::regtype::oid, '_citext'"""


class Servers:
    def __init__(self, steno: cluster.Cluster, peer_port: int, older_port: int):
        self._older_port = older_port
        self._cluster = steno
        self._peer_port = peer_port
        self._databases = 0
        self._type_names: dict[bool, dict[int, str]] = {True: {}, False: {}}
        with contextlib.closing(self._admin()) as ours, contextlib.closing(self.peer()) as theirs:
            theirs.rows(_PEER_SETUP)
            for extension in ("citext", "pg_trgm", "ltree"):
                theirs.rows(f"CREATE EXTENSION {extension} SCHEMA pg_catalog")
            # Long runs would pile up the ranges of dropped tables otherwise.
            ours.rows("ALTER SYSTEM SET steno.merge_after = '30s'")
            for session in (ours, theirs):
                session.rows("; ".join(f"CREATE ROLE {role}" for role in [*ROLES, AUDITOR]))
                self._type_names[session is ours] = {
                    int(oid or 0): name or "" for oid, name in session.rows(_TYPE_NAMES)}
            self.catalog = Catalog(ours.rows, theirs.rows)

    def steno(self, node: int) -> Session:
        session = Session(self._cluster.nodes[node].sql_port, f"test{self._databases}")
        session.type_names = self._type_names[True]
        return session

    def peer(self) -> Session:
        session = Session(self._peer_port, _DEFAULT)
        session.type_names = self._type_names[False]
        return session

    def older_peer(self) -> Session:
        """Returns a session of PostgreSQL 15, whose database stays empty."""
        session = Session(self._older_port, _DEFAULT)
        session.type_names = self._type_names[False]
        return session

    def reset(self) -> None:
        """Empties both servers. Steno gets a new database, for which no node has cached a plan."""
        with contextlib.closing(self._admin()) as ours, contextlib.closing(self.peer()) as theirs:
            ours.rows(f"DROP DATABASE IF EXISTS test{self._databases} WITH (FORCE)")
            self._databases += 1
            ours.rows(f"CREATE DATABASE test{self._databases}")
            theirs.rows("DROP SCHEMA public CASCADE; CREATE SCHEMA public; "
                        "GRANT USAGE ON SCHEMA public TO PUBLIC")

    def restart_exited_nodes(self) -> str:
        """Returns the end of the log of each node that has exited."""
        logs = ""
        for node in self._cluster.nodes:
            with contextlib.suppress(subprocess.TimeoutExpired):
                node.wait(timeout_s=2)  # a process that aborts takes a moment
                logs += f"{node.name} exited:\n{node.log_text()[-1500:]}"
                node.start(*_FLAGS)
        for node in self._cluster.nodes:
            self._cluster.wait_serving(node)
        return logs

    def all_alive(self) -> bool:
        return len(self._cluster.alive()) == NODES

    def metric(self, name: str) -> int:
        return int(sum(node.metric(name) for node in self._cluster.nodes))

    def check(self) -> str:
        """Runs `steno check`, and returns its output if it fails."""
        result = subprocess.run([cluster.binary(), "check", "--insecure", "--host=127.0.0.1",
                                 f"--port={self._cluster.nodes[0].sql_port}"],
                                capture_output=True, text=True, timeout=300)
        return f"exit status {result.returncode}\n{result.stdout}{result.stderr}" if result.returncode else ""

    def _admin(self) -> Session:
        return Session(self._cluster.nodes[0].sql_port, _DEFAULT)


@contextlib.contextmanager
def started() -> Iterator[Servers]:
    if logic_servers.PG_18_BIN is None:
        raise SystemExit("PostgreSQL 18 is missing: run tests/deploy/programs.py postgres18")
    with cluster.Cluster(nodes=NODES) as steno:
        for node in steno.nodes:
            node.start(*_FLAGS)
        with (logic_servers.PostgresServer(_PEER_SETTINGS, logic_servers.PG_18_BIN) as peer,
              logic_servers.PostgresServer() as older):
            cluster.wait_until(steno.init, cluster.START_TIMEOUT_S, "steno init")
            for node in steno.nodes:
                steno.wait_serving(node)
            cluster.wait_until(steno.whole, cluster.START_TIMEOUT_S, "three replicas")
            yield Servers(steno, peer.port, older.port)
