"""The servers that logic files run on: a fresh Steno node or cluster, or PostgreSQL as the oracle.

All listen on a free port of loopback, keep their data in a temporary directory and call the user
root and the database defaultdb, so that answers compare.
"""

import os
import pathlib
import shutil
import subprocess
import tempfile

from harness import cluster as c
from harness import programs

PG_BIN = pathlib.Path("/usr/lib/postgresql/15/bin")
PG_18_BIN = programs.postgres_18()
PG_CONFIGURATION = """
port = {port}
listen_addresses = '127.0.0.1'
unix_socket_directories = '{directory}'
fsync = off
lc_messages = 'C'
"""


class StenoServer:
    name = "steno"

    def __init__(self, nodes: int = 1, flags: tuple[str, ...] = (), locale: str | None = None):
        self._flags = flags
        self._cluster = c.Cluster(nodes=nodes)
        self._cluster.init_flags = (f"--locale={locale}",) if locale else ()
        self._gateway = self._cluster.nodes[0]

    def __enter__(self):
        self._cluster.start(*self._flags)
        return self

    def __exit__(self, *exception):
        self._cluster.__exit__(*exception)

    @property
    def port(self) -> int:
        return self._gateway.sql_port

    def command(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Runs a subcommand of steno against the server."""
        return subprocess.run([c.binary(), *arguments, "--insecure", f"--host={self._gateway.rpc}"],
                              capture_output=True, text=True, timeout=300)

    def log_text(self) -> str:
        return self._gateway.log_text()

    def total(self, metric: str) -> int:
        return int(sum(node.metric(metric) for node in self._cluster.nodes))

    def restart_if_dead(self) -> str:
        """Starts the node again where it has ended; the end of its log, else nothing."""
        node = self._gateway
        try:
            node.wait(timeout_s=5)  # a process that aborts takes its time
        except subprocess.TimeoutExpired:
            return ""
        log = node.log_text()[-2000:]
        node.start(*self._flags)
        self._cluster.wait_serving(node)
        return log


class RemoteStenoServer(StenoServer):
    """Three nodes. `port` is that of a node that must send its requests to another."""

    def __init__(self, flags: tuple[str, ...] = (), locale: str | None = None) -> None:
        super().__init__(nodes=3, flags=flags, locale=locale)

    def __enter__(self) -> "RemoteStenoServer":
        super().__enter__()
        c.wait_until(self._cluster.whole, c.START_TIMEOUT_S, "three replicas")
        return self

    def change_gateway(self) -> None:
        """Moves on to a node without the lease. Call it often: a lease follows its only gateway."""
        leaseholder = self._cluster.node(c.wait_until(self._cluster.leader, c.START_TIMEOUT_S, "a lease"))
        self._gateway = next(node for node in self._cluster.nodes if node not in (leaseholder, self._gateway))


class RunningServer:
    """One that somebody else has started."""

    name = "running"

    def __init__(self, port: int):
        self.port = port

    def restart_if_dead(self) -> str:
        return ""


class PostgresServer:
    name = "postgres"

    def __init__(self, settings: str = "", programs: pathlib.Path = PG_BIN, locale: str | None = None):
        """`settings` are further lines of postgresql.conf; `programs` is the directory of initdb."""
        self._programs = programs
        self._settings = settings
        self._locale_flags = ("--locale-provider=icu", f"--icu-locale={locale}") if locale else ()
        self.port, = c.free_ports(1)
        self._directory = pathlib.Path(tempfile.mkdtemp(prefix="steno-oracle."))

    def __enter__(self):
        if os.getuid() == 0:
            shutil.chown(self._directory, "postgres", "postgres")
        self._run("initdb", "-D", self._data, "-A", "trust", "-U", "root", "--no-sync",
                  "--locale=C.UTF-8", "-E", "UTF8", *self._locale_flags)
        with open(self._data / "postgresql.conf", "a") as file:
            file.write(PG_CONFIGURATION.format(port=self.port, directory=self._directory) + self._settings)
            # Newer minor releases load only the listed plugins, and older ones refuse the setting.
            if self._has_setting("output_plugin_libraries"):
                file.write("\noutput_plugin_libraries = 'pgoutput, test_decoding, wal2json'\n")
        self._run("pg_ctl", "-D", self._data, "-l", self._directory / "log", "-w", "start")
        self._run("createdb", "-h", "127.0.0.1", "-p", self.port, "-U", "root", "defaultdb")
        return self

    def __exit__(self, *_):
        if (self._data / "postmaster.pid").exists():
            self._run("pg_ctl", "-D", self._data, "-m", "immediate", "stop")
        shutil.rmtree(self._directory, ignore_errors=True)

    @property
    def _data(self) -> pathlib.Path:
        return self._directory / "data"

    def restart_if_dead(self) -> str:
        return ""

    def _has_setting(self, name: str) -> bool:
        described = subprocess.check_output([self._programs / "postgres", "--describe-config"], text=True)
        return any(line.split("\t")[0] == name for line in described.splitlines())

    def _run(self, program, *arguments):
        command = [str(self._programs / program), *map(str, arguments)]
        if os.getuid() == 0:  # the server refuses to run as root
            command = ["runuser", "-u", "postgres", "--", *command]
        # Without pipes: the server would inherit them and keep them open.
        subprocess.run(command, cwd="/", stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                       stderr=subprocess.DEVNULL, check=True)
