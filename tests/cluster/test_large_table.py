"""The steps of `tools/test --large`, with a table that is larger than each of the nodes' tiny budgets."""

import unittest

import large_table


class LargeTableTest(unittest.TestCase):
    def test_all_steps(self) -> None:
        large_table.run(large_table.Options(table_mb=36, memory_mb=64, flags=("--sql-memory=32",),
                                            measures=False))


if __name__ == "__main__":
    unittest.main()
