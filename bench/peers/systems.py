"""The databases that are compared: how each is started, reached, and which processes it is.

A system has start(), stop(), urls (one per gateway), database_url (to load through) and roots (the
process ids whose CPU and memory count). All of them listen on loopback, on free ports, and keep their
data in a temporary directory.
"""

import os
import pathlib
import shutil
import subprocess
import tempfile

from harness.cluster import Cluster, binary, free_ports, wait_until
from harness.secure_cluster import SecureCluster

PG_BIN = pathlib.Path("/usr/lib/postgresql/15/bin")
# Durable, like Steno: an acknowledged commit is on disk here and, with ANY 1, on one standby's disk.
PG_CONFIGURATION = """
port = {port}
listen_addresses = '127.0.0.1'
unix_socket_directories = '{directory}'
max_connections = 200
shared_buffers = 512MB
max_wal_size = 4GB
fsync = on
synchronous_commit = on
full_page_writes = on
wal_level = replica
hot_standby = on
logging_collector = off
"""


class Relay:
    """The network between zones: `ports` lead to `targets`, with a round trip of `rtt_us`."""

    def __init__(self, rtt_us: int, targets: list[int]) -> None:
        program = pathlib.Path(binary()).parent / "bench/peers/relay"
        if not program.exists():
            raise RuntimeError(f"{program} is missing: ninja -C build/release relay")
        self.ports = free_ports(len(targets))
        pairs = [f"{port}:{target}" for port, target in zip(self.ports, targets)]
        self._process = subprocess.Popen([program, str(rtt_us // 2), *pairs], start_new_session=True)

    def stop(self) -> None:
        self._process.kill()
        self._process.wait()


class PostgreSql:
    """PostgreSQL 15: one server, or a primary whose commits wait for one of `standbys` servers.

    With `rtt_us`, the standbys and two of three gateways are in other zones than the primary."""

    def __init__(self, standbys: int = 0, rtt_us: int = 0, programs: pathlib.Path = PG_BIN,
                 settings: str = ""):
        self._settings = settings
        self._programs = programs
        self._rtt_us = rtt_us
        self._relay: Relay | None = None
        self.name = f"PostgreSQL ANY 1 of {standbys}" if standbys else "PostgreSQL"
        self._ports = free_ports(standbys + 1)
        self._directory = pathlib.Path(tempfile.gettempdir(), f"steno-peer-pg.{os.getpid()}.{self._ports[0]}")

    def start(self):
        self._directory.mkdir(mode=0o700)
        if os.getuid() == 0:
            shutil.chown(self._directory, "postgres", "postgres")
        self._run("initdb", "-D", self._data(0), "-A", "trust", "-U", "bench", "--no-sync")
        self._configure(0)
        self._control(0, "start")
        self._run("createdb", "-h", "127.0.0.1", "-p", self._ports[0], "-U", "bench", "bench")
        if self._rtt_us:
            self._relay = Relay(self._rtt_us, self._ports[:1])
            wait_until(lambda: subprocess.run(["pg_isready", "-q", "-d", self.urls[1]]).returncode == 0,
                       10, "the relay")
        primary = self._relay.ports[0] if self._relay else self._ports[0]
        for i in range(1, len(self._ports)):
            # Not through the relay, which blocks while pg_basebackup leaves a connection unread.
            self._run("pg_basebackup", "-h", "127.0.0.1", "-p", self._ports[0], "-U", "bench",
                      "-D", self._data(i), "-R", "-C", "-S", f"standby{i}", "-c", "fast",
                      "-d", f"application_name=standby{i}")
            self._configure(i)
            with open(self._data(i) / "postgresql.auto.conf", "a") as file:
                file.write(f"primary_conninfo = 'host=127.0.0.1 port={primary} user=bench "
                           f"application_name=standby{i}'\n")
            self._control(i, "start")
        if len(self._ports) > 1:
            self._require_standby()

    def _require_standby(self):
        names = ", ".join(f"standby{i}" for i in range(1, len(self._ports)))
        self.sql(f"ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 ({names})'")
        self.sql("SELECT pg_reload_conf()")
        count = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'"
        wait_until(lambda: self.sql(count) == str(len(self._ports) - 1), 30, "standbys connected")

    def stop(self):
        for i in reversed(range(len(self._ports))):
            if (self._data(i) / "postmaster.pid").exists():
                self._control(i, "stop", "-m", "immediate")
        if self._relay:
            self._relay.stop()
        shutil.rmtree(self._directory, ignore_errors=True)

    @property
    def urls(self):
        ports = self._ports[:1] + (self._relay.ports * 2 if self._relay else [])
        return [f"postgresql://bench@127.0.0.1:{port}/bench" for port in ports]

    @property
    def roots(self):
        return [int((self._data(i) / "postmaster.pid").read_text().split()[0])
                for i in range(len(self._ports))]

    def sql(self, text: str) -> str:
        return subprocess.run(["psql", "-X", "-q", "-A", "-t", "-v", "ON_ERROR_STOP=1",
                               "-d", self.urls[0], "-c", text],
                              check=True, capture_output=True, text=True).stdout.strip()

    def _data(self, i: int) -> pathlib.Path:
        return self._directory / f"node{i + 1}"

    def _configure(self, i: int):
        with open(self._data(i) / "postgresql.conf", "a") as file:
            file.write(PG_CONFIGURATION.format(port=self._ports[i], directory=self._directory))
            file.write(self._settings)

    def _control(self, i: int, *command):
        self._run("pg_ctl", "-D", self._data(i), "-l", self._directory / f"node{i + 1}.log", "-w",
                  *command)

    def _run(self, program, *arguments):
        command = [str(self._programs / program), *map(str, arguments)]
        if os.getuid() == 0:  # the server refuses to run as root
            command = ["runuser", "-u", "postgres", "--", *command]
        # Without pipes: the server would inherit them and keep them open.
        result = subprocess.run(command, cwd="/", stdin=subprocess.DEVNULL,
                                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        if result.returncode != 0:
            raise RuntimeError(f"{' '.join(command)} failed with {result.returncode}")


class Etcd:
    """Debian's etcd: three members, or one."""

    def __init__(self, members: int):
        self.name = f"etcd, {members} members" if members > 1 else "etcd, 1 member"
        self._ports = free_ports(2 * members)
        self._directory = pathlib.Path(tempfile.gettempdir(), f"steno-peer-etcd.{os.getpid()}.{members}")
        self._processes: list[subprocess.Popen] = []

    @property
    def etcd_addresses(self):
        return [f"127.0.0.1:{port}" for port in self._ports[::2]]

    @property
    def roots(self):
        return [process.pid for process in self._processes]

    def start(self):
        if shutil.which("etcd") is None:
            raise RuntimeError("there is no etcd: install Debian's etcd-server")
        self._directory.mkdir(mode=0o700)
        peers = [f"http://127.0.0.1:{port}" for port in self._ports[1::2]]
        cluster = ",".join(f"m{i}={peer}" for i, peer in enumerate(peers))
        for i, (address, peer) in enumerate(zip(self.etcd_addresses, peers)):
            with open(self._directory / f"m{i}.log", "wb") as log:
                self._processes.append(subprocess.Popen(
                    ["etcd", "--name", f"m{i}", "--data-dir", self._directory / f"m{i}",
                     "--listen-client-urls", f"http://{address}",
                     "--advertise-client-urls", f"http://{address}",
                     "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                     "--initial-cluster", cluster, "--initial-cluster-state", "new"],
                    # As Steno's nodes: systems share the processor among sessions.
                    stdout=log, stderr=log, start_new_session=True))
        wait_until(self._serves, 30, "etcd serves")

    def _serves(self) -> bool:
        return subprocess.run(["etcdctl", "--endpoints", self.etcd_addresses[0], "put", "a", "b"],
                              env={**os.environ, "ETCDCTL_API": "3"},
                              capture_output=True).returncode == 0

    def stop(self):
        for process in self._processes:
            process.kill()
            process.wait()
        shutil.rmtree(self._directory, ignore_errors=True)


class Steno:
    """Three Steno nodes, or one. With `tls` their clients and they themselves encrypt.

    With `rtt_us`, each node is in a zone of its own, and is a gateway."""

    def __init__(self, nodes: int = 3, gateways: int = 1, tls: bool = False, rtt_us: int = 0):
        self._rtt_us = rtt_us
        self._relay: Relay | None = None
        self.name = (f"Steno, {nodes} nodes" if nodes > 1 else "Steno, 1 node") + ", TLS" * tls
        self._tls = tls
        self._nodes = nodes
        self._gateways = nodes if rtt_us else gateways
        self._started: Cluster | None = None
        self._etcd_ports: list[int] = []

    def start(self):
        self._started = SecureCluster(self._nodes) if self._tls else Cluster(self._nodes)
        self._etcd_ports = free_ports(self._nodes)
        for node, port in zip(self._started.nodes, self._etcd_ports):
            node.environment["STENO_ETCD"] = f"127.0.0.1:{port}"
        if self._rtt_us:
            self._relay = Relay(self._rtt_us, [node.rpc_port for node in self._started.nodes])
            far = [f"127.0.0.1:{port}" for port in self._relay.ports]
            for node, address in zip(self._started.nodes, far):
                node.environment["STENO_ADVERTISE"] = address
                node.join = ",".join(far)
        self._started.start()

    def drain(self) -> None:
        """Ends each node with SIGTERM. `stop` must still be called."""
        for node in self._cluster.nodes:
            if (status := node.stop()) != 0:
                raise RuntimeError(f"{node.name} exited with {status}")

    def stop(self):
        if self._relay:
            self._relay.stop()
        if self._started is not None:
            self._started.__exit__(None, None, None)

    @property
    def _cluster(self) -> Cluster:
        assert self._started is not None, "start() comes first"
        return self._started

    @property
    def urls(self):
        return [node.url for node in self._cluster.nodes[:self._gateways]]

    @property
    def etcd_addresses(self):
        return [f"127.0.0.1:{port}" for port in self._etcd_ports]

    @property
    def roots(self):
        return [node.pid for node in self._cluster.nodes]

    def sql(self, text: str) -> str:
        return self._cluster.sql(text)

    def metric(self, name: str) -> list[float]:
        """Returns its value on each node."""
        return [node.metric(name) for node in self._cluster.nodes]


class StrictSteno(Steno):
    """Three nodes whose sessions have steno.strict on."""

    def start(self) -> None:
        self.name += ", strict"
        super().start()
        self.sql("ALTER ROLE root SET steno.strict = on")


def make(name: str, gateways: int = 1, rtt_us: int = 0):
    """The system of a name on the command line."""
    return {"pg": lambda: PostgreSql(rtt_us=rtt_us), "pg-any1": lambda: PostgreSql(2, rtt_us),
            "etcd": lambda: Etcd(3), "etcd-single": lambda: Etcd(1),
            "steno": lambda: Steno(3, gateways, rtt_us=rtt_us), "steno-single": lambda: Steno(1),
            "steno-strict": lambda: StrictSteno(3, gateways, rtt_us=rtt_us),
            "steno-tls": lambda: Steno(3, gateways, tls=True, rtt_us=rtt_us)}[name]()


NAMES = ("pg", "pg-any1", "etcd", "etcd-single", "steno", "steno-single", "steno-strict",
         "steno-tls")
