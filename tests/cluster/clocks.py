"""Moves the wall clocks of a cluster's nodes."""

import pathlib
import shutil
import struct
import subprocess
import typing

from harness import cluster as c


def build_clock_library(directory: pathlib.Path) -> pathlib.Path:
    """Returns a library for LD_PRELOAD that adds the microseconds in the file $CLOCK_OFFSET to the time."""
    library = directory / "clock_offset.so"
    subprocess.run([shutil.which("clang-19") or "cc", "-O1", "-shared", "-fPIC", "-o", library,
                    pathlib.Path(__file__).with_name("clock_offset.c")], check=True)
    return library


def control_clocks(cluster: c.Cluster) -> typing.Callable[[int], None]:
    """Returns a function that sets all clocks some seconds ahead. Call this before the nodes start."""
    library, offset = build_clock_library(cluster.directory), cluster.directory / "offset"
    offset.touch()
    for node in cluster.nodes:
        node.environment = {"LD_PRELOAD": str(library), "CLOCK_OFFSET": str(offset)}

    def set_clocks(ahead_s: int) -> None:
        with open(offset, "r+b") as file:
            file.write(struct.pack("q", ahead_s * 1_000_000))
    return set_clocks
