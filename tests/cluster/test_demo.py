"""steno demo: the bank's total holds while its commands kill, partition, restart and add nodes."""

import os
import pathlib
import subprocess
import unittest
import urllib.error
import urllib.request

from demo_terminal import DemoCase
from harness import cluster as c


def health(console: str) -> int:
    try:
        with urllib.request.urlopen(console + "health", timeout=5) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code


class DemoTest(DemoCase):
    def test_the_total_holds(self) -> None:
        demo = self.start("--load")
        moving = r"{} nodes up \| [1-9]\d* transfers/s \| total 1019200.37, unchanged in"
        second, console = self.expect(r"node 1: .*\nnode (\d+): \S+ +(http://\S+)[\s\S]*=> ").groups()
        self.expect(moving.format("3 of 3"))
        self.expect("Node 1 is dead[\\s\\S]*now connected", "\\demo kill 1")
        self.expect("INSERT 0 1", "INSERT INTO customers VALUES (6, 'Grace', 'Arlington');")
        self.expect(moving.format("2 of 3"))
        self.expect("is running", "\\demo restart 1")
        self.expect("is cut off[\\s\\S]*now connected", f"\\demo partition {second}")
        c.wait_until(lambda: health(console) == 503, 30, "the node to lose its peers")
        self.expect(r"Grace", "SELECT name FROM customers WHERE id = 6;")
        self.expect("All nodes are connected", "\\demo heal")
        c.wait_until(lambda: health(console) == 200, 30, "the node to find its peers")
        self.expect("there is no node 99", "\\demo kill 99")
        self.expect(moving.format("4 of 4"), "\\demo add")
        # Even so, nothing is left behind.
        demo.kill()
        c.wait_until(lambda: not list(pathlib.Path(self.directory).glob("steno-demo*")), 20, "the clean-up")

    def test_scripts_get_an_empty_database(self) -> None:
        ran = subprocess.run([c.binary(), "demo", "--nodes=1", "-c", "CREATE TABLE accounts (a int)"],
                             capture_output=True, text=True, timeout=60, env=self.environment)
        self.assertEqual((0, "CREATE TABLE\n", ""), (ran.returncode, ran.stdout, ran.stderr))
        self.assertEqual([], os.listdir(self.directory))


if __name__ == "__main__":
    unittest.main()
