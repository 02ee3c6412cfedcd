"""Lists in several ranges, appended to and read through all nodes, while these are killed, paused and cut
off, and while their clocks jump: what every client saw fits into one order of the transactions."""

import json
import pathlib
import struct
import subprocess
import sys
import time
import unittest

import append_client
from append_history import Transaction, violations
from clocks import build_clock_library
from harness import cluster as c
from harness import hosts
from test_addresses import HostNode

HERE = pathlib.Path(__file__).resolve().parent
SQL_PORT = 5433
FAULT_S = 3
QUIET_S = 1.5
TIMEOUT_S = 60
LEAST = 200  # transactions that must have committed


class HistoryTest(unittest.TestCase):
    """The judge itself."""

    def judge(self, final: dict[int, list[int]], *transactions: tuple) -> str:
        return "; ".join(violations([Transaction(*txn) for txn in transactions], final))

    def test_in_order(self) -> None:
        self.assertEqual("", self.judge(
            {0: [1, 2], 1: [3]}, ("ok", [(0, [])], [(0, 1)]), ("ok", [(0, [1, 2])], [(0, 2), (1, 3)]),
            ("unknown", [], [(1, 4)]), ("failed", [], [(0, 5)]), ("ok", [(1, []), (0, [1])], [])))

    def test_lost_and_returned(self) -> None:
        self.assertIn("has lost 1", self.judge({0: []}, ("ok", [], [(0, 1)])))
        self.assertIn("has failed", self.judge({0: [1]}, ("failed", [], [(0, 1)])))
        self.assertIn("twice", self.judge({0: [1, 1]}, ("ok", [], [(0, 1)])))
        self.assertIn("was seen as", self.judge({0: [1, 2]}, ("ok", [], [(0, 1), (0, 2)]),
                                                ("ok", [(0, [2])], [])))

    def test_write_skew_and_torn_transactions(self) -> None:
        self.assertIn("circle", self.judge({0: [1], 1: [2]}, ("ok", [(1, [])], [(0, 1)]),
                                           ("ok", [(0, [])], [(1, 2)])))
        self.assertIn("circle", self.judge({0: [1], 1: [2]}, ("ok", [], [(0, 1), (1, 2)]),
                                           ("ok", [(0, [1]), (1, [])], [])))


class Machine(HostNode):
    """A node on a machine of its own, whose clock can be set."""

    def __init__(self, directory: pathlib.Path, host: hosts.Host, preload: pathlib.Path) -> None:
        super().__init__(directory, host)
        self.transactions = directory / f"{host.name}.json"
        self._clock = directory / f"{host.name}.clock"
        self.set_clock(0)
        self.environment = {"LD_PRELOAD": str(preload), "CLOCK_OFFSET": str(self._clock)}

    def set_clock(self, offset_us: int) -> None:
        with open(self._clock, "r+b" if self._clock.exists() else "wb") as file:
            file.write(struct.pack("q", offset_us))

    def query(self, text: str) -> str:
        result = self.host.run(c.postgres_program("psql"), "-X", "-q", "-A", "-t", "-v", "ON_ERROR_STOP=1",
                               "-d", f"postgresql://root@127.0.0.1:{SQL_PORT}/defaultdb", "-c", text)
        assert result.returncode == 0, result.stderr
        return result.stdout.strip()


class AppendTest(unittest.TestCase):
    def start(self) -> list[Machine]:
        cluster = self.enterContext(c.Cluster(nodes=3))
        preload = build_clock_library(cluster.directory)
        machines = [Machine(cluster.directory, host, preload)
                    for host in self.enterContext(hosts.Hosts(3))]
        cluster.nodes = machines
        for node in machines:
            node.start()
        made = machines[0].steno("init", "--insecure", "--if-needed", "--nodes=3")
        self.assertEqual(0, made.returncode, made.stderr)
        for node in machines:
            cluster.wait_serving(node)
        machines[0].query(
            "CREATE TABLE lists (id int PRIMARY KEY, elements int[] NOT NULL DEFAULT '{}'); "
            f"INSERT INTO lists SELECT generate_series(0, {append_client.LISTS - 1})")
        machines[0].query("ALTER TABLE lists SPLIT AT VALUES (2), (3), (5), (7)")
        return machines

    def start_client(self, node: Machine, first: int) -> subprocess.Popen[bytes]:
        with open(node.transactions, "wb") as output:
            client = subprocess.Popen(
                node.host.command(sys.executable, "-B", str(HERE / "append_client.py"), str(SQL_PORT),
                                  str(first)), stdin=subprocess.PIPE, stdout=output)
        self.addCleanup(client.kill)
        return client

    def strike(self, machines: list[Machine]) -> None:
        """Each fault once, on the nodes in turn; all is well again afterwards."""
        first, second, third = machines
        time.sleep(QUIET_S)
        for node in (first, third):
            node.kill()
            time.sleep(FAULT_S)
            node.start()
            time.sleep(QUIET_S)
        second.pause()
        time.sleep(FAULT_S)
        second.resume()
        time.sleep(QUIET_S)
        for node in (first, second):
            node.host.cut()
            time.sleep(FAULT_S)
            node.host.mend()
            time.sleep(QUIET_S)
        # Within the bound, and beyond it: then it must not serve.
        for offset_us in (200_000, -200_000, 3_000_000, -3_000_000):
            third.set_clock(offset_us)
            time.sleep(QUIET_S)
        third.set_clock(0)
        time.sleep(QUIET_S)

    def test_one_order_for_all(self) -> None:
        machines = self.start()
        clients = [self.start_client(node, n * 1_000_000) for n, node in enumerate(machines, 1)]
        self.strike(machines)
        self.assertIn("the clock has jumped", machines[2].log_text())
        for client in clients:
            assert client.stdin is not None
            client.stdin.close()
        for client in clients:
            self.assertEqual(0, client.wait(TIMEOUT_S))
        history = [Transaction(**json.loads(line)) for node in machines
                   for line in node.transactions.read_text().splitlines()]
        rows = [row.split("|") for row in machines[1].query("SELECT id, elements FROM lists").splitlines()]
        final = {int(key): [int(v) for v in text.strip("{}").split(",") if v] for key, text in rows}
        self.assertEqual([], violations(history, final))
        self.assertGreater(sum(txn.outcome == "ok" for txn in history), LEAST)


if __name__ == "__main__":
    unittest.main()
