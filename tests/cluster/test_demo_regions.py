"""steno demo --regions: the tutorial of docs/regions.md."""

import re
import subprocess
import unittest

from demo_terminal import DemoCase
from harness import cluster as c


class RegionsDemoTest(DemoCase):
    def latencies(self) -> dict[str, list[str]]:
        """The cells of each row, from us-east, us-central and eu-west."""
        table = self.expect(r"read a local[\s\S]*write in pg_default.*\n", "\\demo latency").group(0)
        # The status line may be drawn between the rows.
        table = re.sub("\0337.*?\0338", "", table)
        rows = [re.split(r"  +", line.strip()) for line in table.splitlines()]
        return {row[0]: row[1:] for row in rows}

    def assert_takes(self, least_ms: float, cell: str) -> None:
        """No machine is faster than the delays, so a lower bound holds on all of them."""
        self.assertGreaterEqual(float(cell.removesuffix(" ms")), least_ms)

    def wait_for_latencies(self) -> dict[str, list[str]]:
        """Waits until all statements succeed in all regions."""
        def served() -> dict[str, list[str]] | None:
            rows = self.latencies()
            return rows if all(cell.endswith(" ms") for cells in rows.values() for cell in cells) else None

        return c.wait_until(served, 90, "all latencies")

    def test_the_tutorial(self) -> None:
        moving = r"{} of 9 nodes up \| [1-9]\d* transfers/s \| total 1019200.37, unchanged in"
        self.start("--regions")
        self.expect(r"eu-west[\s\S]*=> ", timeout_s=180)
        rows = self.wait_for_latencies()
        self.assert_takes(30, rows["write in pg_default"][0])
        self.assert_takes(70, rows["write in pg_default"][2])

        self.expect("there is no region eu_west", "\\demo connect eu_west")
        self.expect("now connected to node \\d+ in eu-west", "\\demo connect eu-west")
        self.expect(r" profiles_eu_west\s", "INSERT INTO profiles (name, currency) VALUES ('Emmy', 'EUR') "
                                            "RETURNING tableoid::regclass;")
        self.expect(r"\(1 row\)", "SHOW RANGES FROM TABLE profiles_eu_west VERBOSE;")
        self.expect("cannot be met", "ALTER TABLESPACE eu_west SET (survive = 'region');")

        self.expect(moving.format(9), "\\demo load on")
        self.expect(r"ALTER TABLESPACE\r\n", "ALTER TABLESPACE pg_default SET (home = 'eu-west');", 180)
        # The nearest other region is now 70 ms away.
        self.assert_takes(70, self.wait_for_latencies()["write in pg_default"][2])

        self.expect("Region eu-west is dead[\\s\\S]*now connected", "\\demo kill eu-west")
        self.expect("INSERT 0 1", "INSERT INTO customers VALUES (6, 'Grace', 'Arlington');")
        self.expect(moving.format(6))
        self.assertEqual(["unavailable"] * 3, self.latencies()["read a profile of eu-west"])
        self.expect("UPDATE 1", "UPDATE profiles SET logins = 0 WHERE region = 'us-east';")
        self.expect("no node is up in eu-west", "\\demo connect eu-west")

        self.expect("Region eu-west is running", "\\demo restart eu-west")
        self.wait_for_latencies()
        self.expect(r" Emmy\s", "SELECT name FROM profiles WHERE region = 'eu-west';")
        self.expect(moving.format(9))

    def test_the_number_of_nodes_is_fixed(self) -> None:
        ran = subprocess.run([c.binary(), "demo", "--regions", "--nodes=3"], capture_output=True, text=True,
                             timeout=60, env=self.environment)
        self.assertIn("--regions excludes --nodes", ran.stderr)


if __name__ == "__main__":
    unittest.main()
