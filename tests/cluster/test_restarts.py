"""Writers on every node, while each node is restarted in turn (SIGTERM) and killed in turn: for how long
does nothing get through?

The bounds are those of a machine that does much else besides. What was measured is printed; run
alone on an idle machine, planned restarts stay below 0.2 s and kills below 1.5 s.
"""

import threading
import time
import typing
import unittest

from harness import cluster as c
from harness import wire

RESTART_GAP_S_MAX = 5.0
KILL_GAP_S_MAX = 10.0
# Before and after each strike.
QUIET_S = 1.5
# Between two statements of a writer.
PAUSE_S = 0.005


class Writer:
    """Updates a row of its own through one node, one statement after another."""

    def __init__(self, node: c.Node, row: int):
        self.node = node
        self.row = row
        self.acknowledged: list[float] = []  # when
        self.errors: list[str] = []
        self.stopping = False
        self.connected = True  # to a node that is meant to run
        self.thread = threading.Thread(target=self.run)

    def run(self):
        connection = None
        while not self.stopping:
            try:
                if connection is None:
                    connection = wire.Connection(self.node.sql_port, user="root",
                                                 database="defaultdb")
                result = connection.simple(f"UPDATE t SET n = n + 1 WHERE id = {self.row}")
                if result.error is None:
                    self.acknowledged.append(time.monotonic())
                    time.sleep(PAUSE_S)
                    continue
                error = result.error
            except wire.ConnectionLost as lost:
                error = {"S": "FATAL", "C": "", "M": str(lost)}
            if self.connected:
                self.errors.append(f"{error['C']} {error['M']}")
            if connection is not None and error["S"] == "FATAL":
                connection.close()
                connection = None
            time.sleep(PAUSE_S)
        if connection is not None:
            connection.close()

    def gap(self, since: float, until: float) -> float:
        """The longest time without an acknowledgement."""
        times = [since, *(t for t in self.acknowledged if since < t < until), until]
        return max(b - a for a, b in zip(times, times[1:]))


class RestartsTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        c.wait_until(lambda: len(self.cluster.replicas()) == 3, 60, "three replicas")
        self.cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, n INT NOT NULL)")
        self.cluster.sql("INSERT INTO t VALUES (0, 0), (1, 0), (2, 0)")
        self.writers = [Writer(node, row) for row, node in enumerate(self.cluster.nodes)]
        for writer in self.writers:
            writer.thread.start()
            self.addCleanup(self.stop, writer)

    @staticmethod
    def stop(writer: Writer):
        writer.stopping = True
        writer.thread.join()

    def strike_each(self, strike: typing.Callable[[c.Node], object], what: str) -> float:
        """The longest gap of a writer at a node that was not struck."""
        worst = 0.0
        for node, struck in zip(self.cluster.nodes, self.writers):
            c.wait_until(lambda: all(n.health("/ready") == 200 for n in self.cluster.nodes), 60, "all ready")
            time.sleep(QUIET_S)
            led = self.cluster.leader() == node.number()
            struck.connected = False
            since = time.monotonic()
            strike(node)
            node.start()
            self.cluster.wait_serving(node)
            time.sleep(QUIET_S)
            until = time.monotonic()
            struck.connected = True
            gaps = [w.gap(since, until) for w in self.writers if w is not struck]
            print(f"{what} {node.name}{' (leader)' if led else ''}: "
                  f"{', '.join(f'{gap * 1000:.0f} ms' for gap in gaps)}", flush=True)
            worst = max(worst, *gaps)
        return worst

    def test_each_node_in_turn(self):
        self.assertLess(self.strike_each(c.Node.stop, "restarted"), RESTART_GAP_S_MAX)
        self.assertLess(self.strike_each(c.Node.kill, "killed"), KILL_GAP_S_MAX)
        for writer in self.writers:
            self.stop(writer)
            self.assertEqual([], writer.errors)
        for row, writer in enumerate(self.writers):
            count = int(self.cluster.sql(f"SELECT n FROM t WHERE id = {row}"))
            # Whose connection was cut may have missed the answer to one statement each time.
            self.assertIn(count - len(writer.acknowledged), range(3))

    def test_who_comes_first_notices_nothing(self):
        """Not even that no other node has vouched for the clock yet."""
        node, writer = self.cluster.nodes[1], self.writers[1]
        self.stop(writer)
        node.kill()
        node.start()
        connections: list[wire.Connection] = []

        def connect() -> bool:
            try:
                connections.append(wire.Connection(node.sql_port, user="root", database="defaultdb"))
            except (wire.ConnectionLost, OSError):
                return False
            return True

        c.wait_until(connect, 60, "a connection")
        self.addCleanup(connections[0].close)
        self.assertIsNone(connections[0].simple("BEGIN").error)
        read = connections[0].extended("SELECT n FROM t WHERE id = $1", parameters=("1",))
        self.assertIsNone(read.error)


if __name__ == "__main__":
    unittest.main()
