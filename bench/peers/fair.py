"""Latency and CPU time at one arrival rate, which is the same for both systems and in all zones.

A closed loop favors a system with one primary, because the clients in its zone do most of the work.
On a shared machine it also compares the CPU time of all servers, while a deployment is limited by its
busiest one.
"""

import concurrent.futures
import dataclasses
import statistics
from collections.abc import Callable, Sequence

import pgbench
import procstat
import report


@dataclasses.dataclass(frozen=True)
class Zone:
    """One zone of a system, in the shape that pgbench.py and workload.py run against."""
    name: str
    urls: list[str]
    roots: Sequence[int] = ()


@dataclasses.dataclass(frozen=True)
class Round:
    zones: list[pgbench.Result]
    # Per transaction, for each server.
    cpu_ms: list[float]


HEADER = ["system", "per second", "p50 ms by zone", "p99 ms by zone", "busiest CPU ms/txn",
          "all CPU ms/txn"]


def per_second(result: pgbench.Result) -> float:
    """Transactions of all kinds; `tps` may count only one."""
    return result.transactions / result.seconds


def common_rate(peaks: Sequence[Sequence[pgbench.Result]]) -> float:
    """Half of the slower system's peak. `peaks` has the closed-loop rounds of each system."""
    return min(statistics.median(per_second(r) for r in rounds) for rounds in peaks) / 2


def run(name: str, urls: Sequence[str], roots: Sequence[int], rate: float,
        run_zone: Callable[[Zone, float], pgbench.Result]) -> Round:
    """Runs all zones at the same time, each at its share of the rate."""
    before = [procstat.cpu_ms([root]) for root in roots]
    with concurrent.futures.ThreadPoolExecutor(len(urls)) as pool:
        zones = list(pool.map(lambda url: run_zone(Zone(name, [url]), rate / len(urls)), urls))
    done = sum(zone.transactions for zone in zones)
    return Round(zones, [(procstat.cpu_ms([root]) - was) / done for root, was in zip(roots, before)])


def row(name: str, rounds: Sequence[Round]) -> list[str | float]:
    """Medians of the rounds, in the order of HEADER."""
    zones = [pgbench.median(results) for results in zip(*(r.zones for r in rounds))]
    return [name, sum(per_second(zone) for zone in zones),
            " / ".join(report.figure(zone.p50_ms) for zone in zones),
            " / ".join(report.figure(zone.p99_ms) for zone in zones),
            statistics.median(max(r.cpu_ms) for r in rounds),
            statistics.median(sum(r.cpu_ms) for r in rounds)]
