"""`steno demo` as a system (see systems.py). Its network delays traffic by the regions of both ends."""

import dataclasses
import re
import subprocess

from harness.cluster import binary


@dataclasses.dataclass(frozen=True)
class Gateways:
    """Some nodes of a demo, to run a load through."""
    urls: list[str]
    roots: list[int]
    name: str = "steno demo"


class Demo:
    """An empty cluster and its shell. A context manager: leaving it ends the cluster."""

    def __init__(self, *flags: str) -> None:
        self._process = subprocess.Popen([binary(), "demo", "--empty", *flags], text=True,
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        listed = self.run("\\set ON_ERROR_STOP on")
        # Each node's address and region. Regions take turns.
        self._nodes: list[tuple[str, str]] = re.findall(r"(?m)^node \d+: (\S+)/\w+  \S+ *(\S*)$", listed)

    def __enter__(self) -> "Demo":
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.communicate()

    def run(self, *lines: str) -> str:
        """Types SQL or backslash commands, and returns what they print."""
        assert self._process.stdin is not None and self._process.stdout is not None
        self._process.stdin.write("\n".join([*lines, "\\echo END\n"]))
        self._process.stdin.flush()
        printed = ""
        for line in self._process.stdout:
            if line == "END\n":
                return printed
            printed += line
        raise RuntimeError(f"steno demo has ended during: {' '.join(lines)}")

    def gateways(self, region: str = "", database: str = "defaultdb") -> Gateways:
        """The nodes of one region, or all of them."""
        return Gateways([f"{address}/{database}" for address, of in self._nodes if region in ("", of)],
                        [self._process.pid])
