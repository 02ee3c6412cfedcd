"""Every entry of PostgreSQL 18's catalog is implemented, or listed as missing with its reason."""

import pathlib
import subprocess
import sys
import unittest


class InventoryTest(unittest.TestCase):
    def test_missing_entries_are_listed(self):
        done = subprocess.run([sys.executable, pathlib.Path(__file__).with_name("inventory")],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(0, done.returncode, done.stdout)


if __name__ == "__main__":
    unittest.main()
