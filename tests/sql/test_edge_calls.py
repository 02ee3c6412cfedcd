"""Every function and operator survives edge values, and answers as PostgreSQL does."""

import unittest

import edge_calls


class EdgeCallsTest(unittest.TestCase):
    def test_fixed_seed(self):
        count, failures = edge_calls.run(seed=1, calls=4, names=[])
        self.assertFalse(failures, "\n".join(failures))
        self.assertGreater(count, 5000)


if __name__ == "__main__":
    unittest.main()
