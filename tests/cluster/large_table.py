#!/usr/bin/env python3
"""Takes one table of 1 kB rows through its life on three nodes, and prints the cost of each step.

Fails if a result is wrong, if a node exceeds its memory, or if a small writer on another table fails or
waits too long. STENO_BINARY names the program. The stores in $TMPDIR take up to 15 times the table's size.
"""

import argparse
import base64
import contextlib
import dataclasses
import hashlib
import os
import pathlib
import random
import re
import shutil
import subprocess
import tempfile
import threading
import time
import typing

from harness import cluster as c
from test_scaling import add_node, replicas

PAD_BYTES = 1000
RANDOM_BATCH_ROWS = 2000
STEP_TIMEOUT_S = 7200
PRIME = 1_000_000_007


@dataclasses.dataclass
class Options:
    table_mb: int = 2000
    memory_mb: int = 512
    flags: tuple[str, ...] = ()
    # Whether to enforce the limits of memory and time, and to wait for each step's background work.
    measures: bool = True
    wait_max_s: float = 2


def cpu_s(node: c.Node) -> float:
    fields = pathlib.Path(f"/proc/{node.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def peak_mb(node: c.Node) -> float:
    """The highest resident size since the last call; 0 if the node has exited."""
    process = pathlib.Path(f"/proc/{node.pid}")
    try:
        peak = re.search(r"VmHWM:\s*(\d+)", (process / "status").read_text())
        (process / "clear_refs").write_text("5")
    except (FileNotFoundError, ProcessLookupError):
        return 0
    return int(peak.group(1)) / 1024 if peak else 0


class Sampler(threading.Thread):
    """Calls `sample` ten times a second, and keeps the highest result and the first failure."""

    def __init__(self, sample: typing.Callable[[], float]) -> None:
        super().__init__(daemon=True)
        self._sample = sample
        self._lock = threading.Lock()
        self._done = threading.Event()
        self._highest = 0.0
        self._failure: Exception | None = None

    def run(self) -> None:
        while not self._done.wait(0.1) and self._failure is None:
            self._take_sample()

    def _take_sample(self) -> None:
        with self._lock:
            try:
                self._highest = max(self._highest, self._sample())
            except Exception as error:
                self._failure = self._failure or error

    def take_highest(self) -> float:
        self._take_sample()
        with self._lock:
            if self._failure is not None:
                raise self._failure
            highest, self._highest = self._highest, 0.0
        return highest

    def __enter__(self) -> "Sampler":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._done.set()
        self.join()


class MeasuredCluster(contextlib.ExitStack):
    """Three nodes, a watchdog of their memory, and the small writer."""

    def __init__(self, options: Options) -> None:
        super().__init__()
        self.options = options
        self.rows = options.table_mb * 1000
        self.flags = (f"--memory={options.memory_mb}", *options.flags)
        self.cluster = self.enter_context(c.Cluster(nodes=3))
        self.gateway = self.cluster.nodes[0]
        self.slow_steps: list[str] = []
        self._watchdog = self.enter_context(Sampler(self._check_memory))
        self._writer: Sampler | None = None

    def start(self) -> None:
        for node in self.cluster.nodes:
            node.start(*self.flags)
        c.wait_until(self.cluster.init, c.START_TIMEOUT_S, "steno init")
        for node in self.cluster.nodes:
            self.cluster.wait_serving(node)
        c.wait_until(lambda: len(replicas(self.gateway)[0]) == 3, c.START_TIMEOUT_S, "three replicas")

    def start_writer(self) -> None:
        self.expect("CREATE TABLE IF NOT EXISTS small AS SELECT 0 AS n")
        client = self.enter_context(c.Client(self.cluster.nodes[1]))

        def write() -> float:
            began = time.monotonic()
            error = client.run("UPDATE small SET n = n + 1")
            assert not error, f"the small writer has failed: {error}"
            return time.monotonic() - began
        self._writer = self.enter_context(Sampler(write))

    def _check_memory(self) -> float:
        peaks = {node: peak_mb(node) for node in self.cluster.alive()}
        for node, peak in peaks.items():
            if self.options.measures and peak > self.options.memory_mb:
                node.kill()
                raise AssertionError(f"{node.name} was killed at {peak:.0f} MiB")
        return max(peaks.values(), default=0)

    def _cpu_s(self) -> float:
        return sum(cpu_s(node) for node in self.cluster.nodes)

    def _settle(self) -> None:
        """Waits for followers and compactions, until the nodes use under a fifth of a core."""
        for _ in range(120 if self.options.measures else 0):
            before = self._cpu_s()
            time.sleep(0.5)
            if self._cpu_s() - before < 0.1:
                return

    @contextlib.contextmanager
    def step(self, name: str) -> typing.Iterator[None]:
        began, cpu_before = time.monotonic(), self._cpu_s()
        try:
            yield
            seconds = time.monotonic() - began
            self._settle()
        finally:
            peak = self._watchdog.take_highest()
        wait_s = self._writer.take_highest() if self._writer else 0
        cpu_us = (self._cpu_s() - cpu_before) * 1e6 / self.rows
        print(f"{name:24}{cpu_us:14.1f}{seconds:10.1f}{peak:10.0f}{wait_s:16.2f}", flush=True)
        if self.options.measures and wait_s > self.options.wait_max_s:
            self.slow_steps.append(name)

    def expect(self, sql: str, answer: object = "") -> None:
        got = self.gateway.sql(sql, STEP_TIMEOUT_S)
        assert got == str(answer), f"{sql}: {got!r} instead of {answer!r}"

    def measure(self, name: str, sql: str, answer: object = "") -> None:
        with self.step(name):
            self.expect(sql, answer)

    def steno(self, *arguments: str) -> None:
        subprocess.run([c.binary(), *arguments, "--insecure", f"--host={self.gateway.rpc}"],
                       check=True, stdout=subprocess.DEVNULL, timeout=STEP_TIMEOUT_S)

    def load(self, key_of: typing.Callable[[int], str], batch_rows: int) -> int:
        """Fills the table with one COPY per batch. Returns the number of the row with the highest pad."""
        rng, highest = random.Random(1), ("", 0)
        command = [c.postgres_program("psql"), "-X", "-q", "-v", "ON_ERROR_STOP=1", "-d", self.gateway.url]
        with subprocess.Popen(command, stdin=subprocess.PIPE, text=True) as psql:
            assert psql.stdin is not None
            for first in range(0, self.rows, batch_rows):
                psql.stdin.write("COPY big FROM STDIN;\n")
                for n in range(first, min(first + batch_rows, self.rows)):
                    pad = base64.b64encode(rng.randbytes(PAD_BYTES * 3 // 4)).decode()
                    highest = max(highest, (pad, n))
                    psql.stdin.write(f"{key_of(n)}\t{n % 1000}\t{n * 700_000_001 % PRIME}\t{pad}\n")
                psql.stdin.write("\\.\n")
        assert psql.returncode == 0, "COPY has failed"
        return highest[1]

    def check_rows(self, updates: int) -> None:
        total = self.rows // 1000 * sum(range(1000)) + updates * self.rows
        self.expect("SELECT count(*), sum(k), sum(length(pad)) FROM big",
                    f"{self.rows}|{total}|{self.rows * PAD_BYTES}")


def load_random_keys(db: MeasuredCluster, _: pathlib.Path) -> None:
    db.start_writer()
    db.expect("CREATE TABLE big (id uuid PRIMARY KEY, k int, u bigint, pad text)")
    with db.step("load with random keys"):
        db.load(lambda n: hashlib.md5(b"%d" % n).hexdigest(), RANDOM_BATCH_ROWS)
    with db.step("scan"):
        db.check_rows(updates=0)


def load_and_back_up(db: MeasuredCluster, backups: pathlib.Path) -> None:
    db.start_writer()
    db.expect("CREATE TABLE big (id bigint PRIMARY KEY, k int, u bigint, pad text)")
    with db.step("load in key order"):
        last = db.load(str, db.rows)
    db.measure("ANALYZE", "ANALYZE big")
    db.measure("index", "CREATE INDEX ON big (k)")
    db.measure("unique index", "CREATE UNIQUE INDEX ON big (u)")
    db.measure("sort", f'SELECT id FROM big ORDER BY pad COLLATE "C" OFFSET {db.rows - 1}', last)
    db.measure("join", "SELECT count(*) FROM big a JOIN big b USING (pad)", db.rows)
    db.measure("UPDATE of all rows", "UPDATE big SET k = k + 1")
    with db.step("pg_dump"):
        with subprocess.Popen([c.postgres_program("pg_dump"), db.gateway.url],
                              stdout=subprocess.PIPE) as dump:
            assert dump.stdout is not None
            dumped = sum(len(line) > PAD_BYTES for line in dump.stdout)
        assert (dump.returncode, dumped) == (0, db.rows), f"pg_dump has written {dumped} rows"
    with db.step("backup"):
        db.steno("backup", f"--to={backups}")


def restore_and_delete(db: MeasuredCluster, backups: pathlib.Path) -> None:
    with db.step("restore"):
        db.steno("restore", f"--from={backups}")
    shutil.rmtree(backups)
    db.start_writer()
    # Whatever the table's size, the new node then has a share of it to take.
    db.expect("ALTER TABLE big SPLIT AT VALUES " + ", ".join(f"({db.rows * i // 8})" for i in range(1, 8)))
    with db.step("add a node"):
        added = add_node(db.cluster, *db.flags).number()

        def has_its_share() -> bool:
            ranges = replicas(db.gateway, "big")
            return (all(len(nodes) == 3 for nodes in ranges)
                    and 2 * sum(added in nodes for nodes in ranges) >= len(ranges))
        c.wait_until(has_its_share, 120 + db.options.table_mb, "replicas on the new node", 0.5)
    db.check_rows(updates=1)
    db.measure("DELETE of all rows", "WITH d AS (DELETE FROM big RETURNING 1) SELECT count(*) FROM d",
               db.rows)
    db.expect("SELECT count(*) FROM big", 0)


def run(options: Options) -> None:
    """Each phase has a cluster of its own, so that the disk holds one copy of the table at a time."""
    print(f"{'step':24}{'CPU µs a row':>14}{'seconds':>10}{'peak MiB':>10}{'writer waits, s':>16}")
    slow_steps = []
    with tempfile.TemporaryDirectory(prefix="steno-backups.") as directory:
        for phase in load_random_keys, load_and_back_up, restore_and_delete:
            with MeasuredCluster(options) as db:
                db.start()
                phase(db, pathlib.Path(directory, "backups"))
                slow_steps += db.slow_steps
    assert not slow_steps, f"the small writer has waited over {options.wait_max_s} s in {slow_steps}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--table-mb", type=int, default=Options.table_mb)
    parser.add_argument("--memory-mb", type=int, default=Options.memory_mb, help="of each node")
    run(Options(**vars(parser.parse_args())))


if __name__ == "__main__":
    main()
