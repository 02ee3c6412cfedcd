"""Runs `steno workload` against a system and reads its report."""

import json
import pathlib
import subprocess
import tempfile
import urllib.parse

import pgbench
import procstat
from harness.cluster import binary

SCENARIOS = ("tpcc", "kv", "bank", "ycsb")
# The tables whose keys begin with the warehouse.
TPCC_TABLES = ("warehouse", "district", "customer", "orders", "new_order", "order_line", "stock")


def load(system, scenario: str, warehouses: int = 1, *flags: str):
    size = [f"--warehouses={warehouses}"] if scenario == "tpcc" else []
    _run("init", scenario, "--drop", *size, *flags, f"--url={system.urls[0]}")


def split_tpcc(system, warehouses: int) -> None:
    points = ", ".join(f"({number})" for number in range(1, warehouses + 1))
    for table in TPCC_TABLES:
        system.sql(f"ALTER TABLE tpcc.{table} SPLIT AT VALUES {points}")


def url_of_all(urls: list[str], warehouses: int = 1) -> str:
    """One URL with the hosts of all, over which the workload spreads its clients.

    Clients take hosts and warehouses in turn. Each host is repeated, so that every warehouse has
    clients on all hosts, instead of one host that its leases could move to."""
    parts = [urllib.parse.urlsplit(url) for url in urls for _ in range(warehouses)]
    hosts = ",".join(f"{part.hostname}:{part.port}" for part in parts)
    return parts[0]._replace(netloc=f"{parts[0].username}@{hosts}").geturl()


def run(system, scenario: str, *, clients: int, seconds: int, isolation: str,
        warehouses: int = 1, rate: float = 0) -> pgbench.Result:
    """`tps` is what the workload counts: new orders a minute for tpcc. Latencies are those of its
    first operation, `failed` how often a transaction had to begin again."""
    with tempfile.TemporaryDirectory(prefix="steno-workload.") as directory:
        report = pathlib.Path(directory, "report.json")
        cpu_before = procstat.cpu_ms(system.roots)
        url = url_of_all(system.urls, warehouses if scenario == "tpcc" else 1)
        _run("run", scenario, f"--url={url}", f"--clients={clients}",
             f"--duration={seconds}", "--warmup=0", f"--isolation={isolation or 'serializable'}",
             f"--output={report}", *([f"--rate={rate}"] if rate else []))
        cpu = procstat.cpu_ms(system.roots) - cpu_before
        return parse(json.loads(report.read_text()), cpu)


def parse(report, cpu_ms: float) -> pgbench.Result:
    operations = report["operations"]
    done = sum(operation["done"] for operation in operations)
    if done == 0:
        raise ValueError(f"nothing was done within {report['seconds']} s")
    return pgbench.Result(tps=report["rate"]["value"],
                          latency_ms=operations[0]["p50_ms"],
                          p50_ms=operations[0]["p50_ms"],
                          p99_ms=operations[0]["p99_ms"],
                          cpu_ms_per_txn=cpu_ms / done,
                          failed=sum(operation["retries"] for operation in operations),
                          transactions=done, seconds=report["seconds"])


def _run(*arguments: str):
    done = subprocess.run([binary(), "workload", *arguments], capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"steno workload {' '.join(arguments)}: {done.stderr[-1000:]}")
