"""What the tests of whole applications share: three nodes, and the programs that `install` provides."""

import concurrent.futures
import os
import pathlib
import signal
import subprocess
import sys
import typing
import unittest
import urllib.request

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cluster"))

import cluster as c  # noqa: E402

INSTALLED = c.ROOT / "build/apps"
SLOW_S = 900  # for a schema of many tables, or a server's start


def fetch(url: str, data: bytes | None = None, headers: dict[str, str] | None = None) -> str:
    with urllib.request.urlopen(urllib.request.Request(url, data, headers or {}), timeout=120) as response:
        return response.read().decode()


def answers(url: str) -> bool:
    try:
        fetch(url)
    except OSError:
        return False
    return True


def at_once(work: typing.Callable[[int], None], clients: int) -> None:
    with concurrent.futures.ThreadPoolExecutor(clients) as pool:
        list(pool.map(work, range(clients)))


class AppTest(unittest.TestCase):
    """The database `app` has PostgreSQL's default isolation level, as docs/migrating.md advises."""

    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.directory = self.cluster.directory
        self.etcd_ports = c.free_ports(3)
        for node, port in zip(self.cluster.nodes, self.etcd_ports):
            node.environment["STENO_ETCD"] = f"127.0.0.1:{port}"
        self.cluster.start()
        self.cluster.sql("CREATE DATABASE app")
        self.cluster.sql("ALTER DATABASE app SET default_transaction_isolation = 'read committed'")
        self.ports = [node.sql_port for node in self.cluster.nodes]
        self.urls = [node.url.replace("/defaultdb", "/app") for node in self.cluster.nodes]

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
