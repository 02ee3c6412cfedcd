"""Runs pgbench against a system and reads what it measured."""

import dataclasses
import math
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import tempfile
import time

import procstat

PROGRAM = shutil.which("pgbench") or "/usr/lib/postgresql/15/bin/pgbench"
SCRIPTS = pathlib.Path(__file__).resolve().parent / "scripts"

# Name -> arguments of pgbench.
SCENARIOS = {
    "tpcb": ["-b", "tpcb-like"],
    "simple-update": ["-b", "simple-update"],
    "select": ["-b", "select-only"],
    "join": ["-f", str(SCRIPTS / "join.sql")],
    "update": ["-f", str(SCRIPTS / "update.sql")],
    "insert": ["-f", str(SCRIPTS / "insert.sql")],
    "load": ["-i"],  # of pgbench's tables; its transactions are rows
}


@dataclasses.dataclass(frozen=True)
class Result:
    """One run. Latencies in milliseconds; CPU of the servers, not of pgbench."""
    tps: float
    latency_ms: float
    p50_ms: float
    p99_ms: float
    cpu_ms_per_txn: float
    failed: int
    # How many committed, in how long. Only --fair needs them, so they do not count for equality.
    transactions: int = dataclasses.field(default=0, compare=False)
    seconds: float = dataclasses.field(default=0, compare=False)


def median(results) -> Result:
    """Field by field."""
    return Result(*(statistics.median(getattr(r, f.name) for r in results)
                    for f in dataclasses.fields(Result)))


def load(system, scale: int):
    subprocess.run([PROGRAM, "-i", "-q", "-s", str(scale), system.urls[0]], check=True,
                   capture_output=True)


# How many rows a table has for each unit of scale. The history has no key to cut it at.
ROWS_PER_SCALE = {"accounts": 100_000, "tellers": 10, "branches": 1}


def split(system, scale: int, parts: int):
    """Cuts the tables into ranges of as many rows; some tables may have too few."""
    for table, per_scale in ROWS_PER_SCALE.items():
        rows = per_scale * scale
        borders = sorted({rows * i // parts + 1 for i in range(1, parts)} - {1})
        if borders:
            points = ", ".join(f"({key})" for key in borders)
            system.sql(f"ALTER TABLE pgbench_{table} SPLIT AT VALUES {points}")


def run_load(system, scale: int) -> Result:
    """All of it is one latency."""
    cpu_before = procstat.cpu_ms(system.roots)
    begin = time.perf_counter()
    load(system, scale)
    took_ms = (time.perf_counter() - begin) * 1000
    rows = scale * 100_000
    return Result(tps=rows / took_ms * 1000, latency_ms=took_ms, p50_ms=took_ms, p99_ms=took_ms,
                  cpu_ms_per_txn=(procstat.cpu_ms(system.roots) - cpu_before) / rows, failed=0)


def run(system, scenario: str, *, clients: int, seconds: int, mode: str, isolation: str,
        scale: int, rate: float = 0) -> Result:
    """`rate`: arrivals a second at each gateway; latency then counts from the arrival."""
    if scenario == "load":
        return run_load(system, scale)
    paced = [f"--rate={rate}"] if rate else []
    return run_script(system, ["-D", f"scale={scale}", *paced, *SCENARIOS[scenario]], clients=clients,
                      seconds=seconds, mode=mode, isolation=isolation)


def run_script(system, arguments, *, clients: int, seconds: int, mode: str,
               isolation: str) -> Result:
    """Splits the clients among the system's gateways and adds up."""
    shares = [clients // len(system.urls) + (i < clients % len(system.urls))
              for i in range(len(system.urls))]
    environment = {**os.environ}
    if isolation:
        environment["PGOPTIONS"] = f"-c default_transaction_isolation={isolation}"
    with tempfile.TemporaryDirectory(prefix="steno-pgbench.") as directory:
        cpu_before = procstat.cpu_ms(system.roots)
        processes = []
        for i, (url, share) in enumerate(zip(system.urls, shares)):
            command = [PROGRAM, "-n", "-M", mode, "-c", str(share), "-j", "1", "-T", str(seconds),
                       "--max-tries=100", "-l", f"--log-prefix={directory}/{i}", *arguments, url]
            processes.append(subprocess.Popen(command, env=environment, text=True,
                                              stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        outputs = [(*p.communicate(), p.returncode) for p in processes]
        cpu = procstat.cpu_ms(system.roots) - cpu_before
        for _, errors, code in outputs:
            if code != 0:
                raise RuntimeError(f"pgbench against {system.name}: {errors[-1000:]}")
        latencies_us = _read_logs(pathlib.Path(directory))
    parsed = [parse(output) for output, _, _ in outputs]
    processed = sum(p["processed"] for p in parsed)
    return Result(tps=sum(p["tps"] for p in parsed),
                  latency_ms=statistics.fmean(latencies_us) / 1000,
                  p50_ms=percentile(latencies_us, 0.50) / 1000,
                  p99_ms=percentile(latencies_us, 0.99) / 1000,
                  cpu_ms_per_txn=cpu / processed,
                  failed=sum(p["failed"] for p in parsed),
                  transactions=processed, seconds=seconds)


def parse(output: str):
    """The figures in pgbench's report."""
    def number(pattern):
        match = re.search(pattern, output)
        if match is None:
            raise ValueError(f"pgbench printed no {pattern}:\n{output}")
        return float(match.group(1))
    return {"tps": number(r"tps = ([\d.]+) \(without initial"),
            "processed": int(number(r"transactions actually processed: (\d+)")),
            "failed": int(number(r"failed transactions: (\d+)"))}


def percentile(sorted_values, fraction: float):
    """The smallest value that at least this fraction of the values does not exceed."""
    return sorted_values[max(0, math.ceil(fraction * len(sorted_values)) - 1)]


def _read_logs(directory: pathlib.Path):
    """Latencies of committed transactions, in microseconds, sorted."""
    values = []
    for path in directory.iterdir():
        with open(path) as file:
            values += [int(v) for line in file if (v := line.split(" ", 3)[2]).isdigit()]
    return sorted(values)
