"""Puts by etcd's protocol, from bench/peers/etcd_load, to an etcd or to Steno."""

import json
import pathlib
import subprocess

import pgbench
import procstat
from harness.cluster import binary

SCENARIOS = ("etcd",)


def run(system, *, clients: int, seconds: int) -> pgbench.Result:
    load = pathlib.Path(binary()).parent / "bench/peers/etcd_load"
    if not load.exists():
        raise RuntimeError(f"{load} is missing: ninja -C build/release etcd_load")
    cpu_before = procstat.cpu_ms(system.roots)
    done = subprocess.run([load, f"--addresses={','.join(system.etcd_addresses)}",
                           f"--clients={clients}", f"--seconds={seconds}"],
                          capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"etcd_load: {done.stderr}{done.stdout}")
    return parse(json.loads(done.stdout), procstat.cpu_ms(system.roots) - cpu_before)


def parse(report, cpu_ms: float) -> pgbench.Result:
    """The median stands in for the average."""
    return pgbench.Result(tps=report["done"] / report["seconds"], latency_ms=report["p50_ms"],
                          p50_ms=report["p50_ms"], p99_ms=report["p99_ms"],
                          cpu_ms_per_txn=cpu_ms / max(report["done"], 1), failed=report["failed"])
