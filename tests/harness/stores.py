"""The stores that earlier releases wrote, and the scripts that fill and print them."""

import subprocess

from harness import cluster as c

STORES = c.ROOT / "tests/stores"


def dump(node: c.Node, script: str = "dump.sql") -> str:
    """What the script prints, refusals included."""
    result = subprocess.run(
        [c.postgres_program("psql"), "-XqAt", "-v", "VERBOSITY=terse", "-d", node.url],
        input=(STORES / script).read_text(), stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        text=True, timeout=60, check=True)
    return result.stdout
