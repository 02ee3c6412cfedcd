"""What the tests of whole applications share: three nodes, and the programs that `install` provides."""

import concurrent.futures
import ctypes
import json
import os
import pathlib
import signal
import subprocess
import typing
import unittest
import urllib.error
import urllib.request

from harness import cluster as c

HERE = pathlib.Path(__file__).resolve().parent
INSTALLED = c.ROOT / "build/apps"
SLOW_S = 900  # for a schema of many tables, or a server's start
CLONE_NEWNET = 0x40000000


def isolate_network() -> None:
    """Leaves this process and its children only a loopback interface, whatever an application's defaults."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "cannot create a network namespace")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def fetch(url: str, data: bytes | None = None, headers: dict[str, str] | None = None) -> str:
    with urllib.request.urlopen(urllib.request.Request(url, data, headers or {}), timeout=120) as response:
        return response.read().decode()


def call(method: str, url: str, body: object = None, headers: dict[str, str] | None = None) -> typing.Any:
    """Calls a JSON API."""
    request = urllib.request.Request(url, None if body is None else json.dumps(body).encode(),
                                     {"Content-Type": "application/json", **(headers or {})}, method=method)
    try:
        with urllib.request.urlopen(request, timeout=120) as response:
            return json.loads(response.read() or "null")
    except urllib.error.HTTPError as error:
        error.add_note(f"{method} {url}: {error.read(2000)!r}")
        raise


def answers(url: str) -> bool:
    try:
        fetch(url)
    except OSError:
        return False
    return True


def at_once(work: typing.Callable[[int], None], clients: int) -> None:
    with concurrent.futures.ThreadPoolExecutor(clients) as pool:
        list(pool.map(work, range(clients)))


class NewClusterTest(unittest.TestCase):
    """A cluster with default settings. The test or an installer creates the database `app`."""

    def setUp(self) -> None:
        isolate_network()
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.directory = self.cluster.directory
        self.etcd_ports = c.free_ports(3)
        for node, port in zip(self.cluster.nodes, self.etcd_ports):
            node.environment["STENO_ETCD"] = f"127.0.0.1:{port}"
        self.cluster.start()
        self.ports = [node.sql_port for node in self.cluster.nodes]
        self.urls = [node.url.replace("/defaultdb", "/app") for node in self.cluster.nodes]

    def create_database(self) -> list[str]:
        """Creates `app` for an ordinary role of the same name. Returns that role's URL for each node."""
        self.cluster.sql("CREATE ROLE app LOGIN")
        self.cluster.sql("CREATE DATABASE app OWNER app")
        return [f"postgresql://app@127.0.0.1:{port}/app" for port in self.ports]

    def use_read_committed(self) -> None:
        self.cluster.sql("ALTER DATABASE app SET default_transaction_isolation = 'read committed'")

    def libpq_environment(self) -> dict[str, str]:
        return {"PGHOST": "127.0.0.1", "PGPORT": str(self.ports[0]), "PGUSER": "root"}

    def conda_environment(self, name: str) -> dict[str, str]:
        return {"PATH": f"{INSTALLED / name}/bin:{os.environ['PATH']}", "HOME": str(self.directory),
                "DO_NOT_TRACK": "1"}

    def write(self, name: str, text: str) -> pathlib.Path:
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def sql(self, text: str) -> str:
        return self.run_program(c.postgres_program("psql"), "-XqAt", "-d", self.urls[0], "-c", text).strip()

    def load(self, script: str, url: str = "") -> str:
        return self.run_program(c.postgres_program("psql"), "-XqAt", "-vON_ERROR_STOP=1",
                                "-d", url or self.urls[0], input=script)

    def run_program(self, *command: object, env: dict[str, str] | None = None, **options: typing.Any) -> str:
        result = subprocess.run([str(word) for word in command], capture_output=True, text=True,
                                timeout=SLOW_S, env={**os.environ, **(env or {})}, **options)
        self.assertEqual(0, result.returncode, result.stdout[-4000:] + result.stderr[-8000:])
        return result.stdout

    def serve(self, name: str, *command: object, env: dict[str, str] | None = None,
              **options: typing.Any) -> subprocess.Popen[bytes]:
        """Starts a program that runs until the test ends; it writes to NAME.log."""
        with open(self.directory / f"{name}.log", "ab") as log:
            process = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=log,
                                       stderr=log, env={**os.environ, **(env or {})}, start_new_session=True,
                                       **options)
        self.addCleanup(self.end, process)
        return process

    def serve_http(self, name: str, url: str, *command: object,
                   **options: typing.Any) -> subprocess.Popen[bytes]:
        """Like `serve`, and waits until `url` answers."""
        process = self.serve(name, *command, **options)
        c.wait_until(lambda: process.poll() is not None or answers(url), SLOW_S, name, 0.5)
        self.assertIsNone(process.poll(), self.log_of(name)[-8000:])
        return process

    def log_of(self, name: str) -> str:
        return (self.directory / f"{name}.log").read_text(errors="replace")

    @staticmethod
    def end(process: subprocess.Popen[bytes]) -> None:
        if process.poll() is not None:
            return
        process.terminate()
        try:
            process.wait(c.STOP_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def directory_of_nobody(self, name: str) -> pathlib.Path:
        """For programs that refuse to run as root."""
        self.directory.chmod(0o755)
        path = self.directory / name
        path.mkdir()
        self.run_program("chown", "nobody", path)
        return path


class AppTest(NewClusterTest):
    """The database `app` has PostgreSQL's default isolation level, as docs/migrating.md advises."""

    def setUp(self) -> None:
        super().setUp()
        self.cluster.sql("CREATE DATABASE app")
        self.use_read_committed()
