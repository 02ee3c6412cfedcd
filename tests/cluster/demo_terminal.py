"""steno demo at a terminal, for its tests."""

import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import tempfile
import termios
import unittest

from harness import cluster as c


class DemoCase(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = self.enterContext(tempfile.TemporaryDirectory())
        self.environment = {**os.environ, "TMPDIR": self.directory, "HOME": self.directory, "TERM": "xterm"}
        self.terminal = -1

    def expect(self, pattern: str, typed: str = "", timeout_s: float = 60) -> re.Match[str]:
        """Types a line, and waits for the pattern in what the terminal shows from then on."""
        while typed and select.select([self.terminal], [], [], 0)[0]:
            os.read(self.terminal, 1 << 16)
        os.write(self.terminal, typed.encode() + b"\n" if typed else b"")
        shown = ""

        def has_appeared() -> bool:
            nonlocal shown
            while select.select([self.terminal], [], [], 0)[0]:
                shown += os.read(self.terminal, 1 << 16).decode(errors="replace")
            return re.search(pattern, shown) is not None

        c.wait_until(has_appeared, timeout_s, pattern)
        return re.search(pattern, shown)

    def start(self, *flags: str) -> subprocess.Popen:
        self.terminal, other_end = pty.openpty()
        self.addCleanup(os.close, self.terminal)
        fcntl.ioctl(other_end, termios.TIOCSWINSZ, struct.pack("HHHH", 40, 120, 0, 0))
        demo = subprocess.Popen([c.binary(), "demo", *flags], stdin=other_end, stdout=other_end,
                                stderr=other_end, env=self.environment)
        self.addCleanup(demo.wait)
        self.addCleanup(demo.kill)
        os.close(other_end)
        return demo
