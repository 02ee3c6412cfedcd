"""A fixed sample of ddl_histories.py."""

import contextlib
import unittest

import ddl_histories
from ddl_history_lib.runner import Oracle
from harness import logic_servers
from harness.prerequisites import requires

SAMPLE = [(2, "B"), (1, "A"), (1, "C"), (1, "F")]  # seeds and roots


@requires(logic_servers.PG_18_BIN, "PostgreSQL 18")
class HistoriesTest(unittest.TestCase):
    def test_sample_agrees(self):
        with contextlib.ExitStack() as stack:
            oracle = Oracle(stack)
            for seed, roots in SAMPLE:
                with self.subTest(seed=seed, roots=roots):
                    if failure := oracle.run_seed(seed, roots):
                        self.fail(ddl_histories.describe(failure))
