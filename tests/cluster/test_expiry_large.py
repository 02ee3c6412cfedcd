"""The manual's recipe for expired rows, on a million rows."""

import unittest

import expiry
from harness import cluster as c


class LargeExpiryTest(unittest.TestCase):
    def test_a_million_rows_expire_beside_updates_and_a_killed_node(self):
        expiry.check(self, rows=100_000 if c.SANITIZED else 1_000_000, wait_s=1000)
