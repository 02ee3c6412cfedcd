"""Numbers of sequences over several nodes: each is above all that were given before it was asked
for, whichever node gives it, and none comes twice, also where nodes end."""

import threading
import time
import typing
import unittest

from harness import cluster as c

BUSY_BLOCK = 1024


class Given(typing.NamedTuple):
    asked: float
    answered: float
    number: int


class SequencesTest(unittest.TestCase):
    def test_numbers_ascend_over_all_nodes(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        cluster.sql("CREATE SEQUENCE s")
        given: list[Given] = []

        def ask(node: c.Node, bursts: int) -> None:
            with c.Client(node) as client:
                for burst in range(bursts):
                    # Alone for a while, so that numbers are taken ahead; then beside the others.
                    for _ in range(40 if burst % 2 else 5):
                        asked = time.monotonic()
                        number = int(client.run("SELECT nextval('s')"))
                        given.append(Given(asked, time.monotonic(), number))
                    time.sleep(0.02)

        threads = [threading.Thread(target=ask, args=(node, 12)) for node in cluster.nodes]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.check(given, 3 * 12 * 45 // 2)

        last = max(given, key=lambda one: one.number).number
        cluster.nodes[1].kill()
        ask(cluster.nodes[2], 2)
        cluster.nodes[1].start()
        cluster.wait_serving(cluster.nodes[1])
        ask(cluster.nodes[1], 2)
        self.check(given, 3 * 12 * 45 // 2 + 2 * 45)
        # The killed node may have held one block of a busy sequence. Later blocks begin small again.
        self.assertLess(max(one.number for one in given), last + 2 * 45 + 200 + BUSY_BLOCK)

    def test_a_quiet_sequence_skips_few_numbers(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        node = cluster.nodes[0]
        node.sql("CREATE SEQUENCE s")
        # Blocks that went on doubling would reach 256 numbers.
        node.sql("DO 'BEGIN FOR i IN 1..270 LOOP PERFORM nextval(''s''), pg_sleep(0.003); END LOOP; END'")
        node.kill()
        node.start()
        cluster.wait_serving(node)
        self.assertIn(int(node.sql("SELECT nextval('s')")), range(271, 272 + 32))

    def check(self, given: list[Given], count: int) -> None:
        self.assertEqual(count, len({one.number for one in given}))
        self.assertEqual(count, len(given))
        highest = 0  # of those that were answered before the next one was asked for
        answers = sorted(given, key=lambda one: one.answered)
        answered = 0
        for one in sorted(given, key=lambda one: one.asked):
            while answers[answered].answered < one.asked:
                highest = max(highest, answers[answered].number)
                answered += 1
            self.assertGreater(one.number, highest)


if __name__ == "__main__":
    unittest.main()
