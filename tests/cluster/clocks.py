"""Moves the wall clocks of a cluster's nodes together."""

import pathlib
import shutil
import struct
import subprocess
import typing

import cluster as c


def control_clocks(cluster: c.Cluster) -> typing.Callable[[int], None]:
    """Returns a function that sets all clocks some seconds ahead. Call this before the nodes start."""
    library, offset = cluster.directory / "clock_offset.so", cluster.directory / "offset"
    subprocess.run([shutil.which("clang-19") or "cc", "-shared", "-fPIC", "-o", library,
                    pathlib.Path(__file__).with_name("clock_offset.c")], check=True)
    offset.touch()
    for node in cluster.nodes:
        node.environment = {"LD_PRELOAD": str(library), "CLOCK_OFFSET": str(offset)}

    def set_clocks(ahead_s: int) -> None:
        with open(offset, "r+b") as file:
            file.write(struct.pack("q", ahead_s * 1_000_000))
    return set_clocks
