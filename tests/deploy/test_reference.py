"""docs/reference.md lists the flags, settings and metrics that the program has."""

import pathlib
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Reference(unittest.TestCase):
    def test_page_is_current(self):
        done = subprocess.run([ROOT / "tools/manual/reference", "--check"], capture_output=True, text=True)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
