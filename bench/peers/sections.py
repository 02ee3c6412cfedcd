"""The commands behind the figures of docs/performance.md."""

import dataclasses

# Programs of the build, relative to the directory of the steno binary.
RELAY = "bench/peers/relay"
ETCD_LOAD = "bench/peers/etcd_load"
HELPERS = (RELAY, ETCD_LOAD)


@dataclasses.dataclass(frozen=True)
class Section:
    name: str
    title: str
    # An estimate for two cores.
    minutes: float
    # They run in the root of the repository, and print their figures on standard output.
    commands: list[str]
    # Some of HELPERS, and programs that tools/setup does not install.
    needs: tuple[str, ...] = ()


def _compare(scenarios: str, flags: str, idle_seconds: int = 0) -> list[str]:
    """Each scenario gets new servers, or it would pay for compacting the data of the one before."""
    return [f"bench/peers/compare --scenarios={scenario} {flags} --idle-seconds={idle_seconds}"
            for scenario in scenarios.split()]


def _zones(rtt_ms: int, scenarios: str) -> list[str]:
    fair = f"--fair --rtt-us={1000 * rtt_ms} --rounds=5 --warmup=20"
    return [*_compare(scenarios, f"{fair} --seconds=5 --clients=18 --parts=6 --scale=6"),
            *_compare("tpcc", f"{fair} --seconds=10 --clients=9 --parts=3 --warehouses=3")]


_SHORT = "--rounds=3 --seconds=3"
_MILLION_VECTORS = "bench/peers/vectors --rows=1000000 --dimensions=128"
_THREE_NODES = "--nodes=3 --rtt-us=1000 --only=steno"

DEFAULT = [
    Section("zones-1ms", "Clients in three zones, 1 ms apart", 16,
            _zones(1, "select insert update tpcb"), (RELAY,)),
    Section("zones-10ms", "Clients in three zones, 10 ms apart", 13,
            _zones(10, "select update tpcb"), (RELAY,)),
    Section("failover", "Pauses of clients during restarts and crashes", 1,
            ["python3 -B tests/cluster/test_restarts.py RestartsTest.test_each_node_in_turn"]),
    Section("regions", "Nine nodes in three regions, 30 to 100 ms apart", 12,
            [f"bench/peers/regions {figure}" for figure in ("zone", "region", "tpcc", "failover")]),
    Section("one-gateway", "All clients on one node; idle nodes", 3,
            [*_compare("tpcb", _SHORT), *_compare("select", f"{_SHORT} --warmup=15", idle_seconds=10),
             *_compare("load", "--rounds=3")]),
    Section("reports", "Reports, and updates beside them", 4,
            ["bench/peers/reports times", "bench/peers/reports beside"], (RELAY,)),
    Section("storm", "Probes and logins beside reports and a reconnect storm", 2.5,
            ["bench/peers/storm", "bench/peers/storm --tls",
             "bench/peers/storm --tls --storm-from=127.0.0.2"]),
    Section("overload", "pgbench with 2,400 clients against its peak", 3,
            [f"bench/peers/overload {scenario}" for scenario in ("simple-update", "tpcb")]),
    Section("scale-out", "More nodes, 1,000 ranges, and replica moves", 5,
            [f"bench/peers/scaling {scenario}" for scenario in ("capacity", "idle", "move")]),
    Section("bulk", "Statements over all rows of a table", 1, ["bench/peers/bulk"]),
    Section("tls", "The cost of TLS", 1.5,
            _compare("tpcb select", f"--subject=steno-tls --peer=steno {_SHORT} --scale=6")),
    Section("search", "Searches through GIN indexes", 3, ["bench/peers/search"]),
    Section("vectors", "100,000 vectors of 768 dimensions", 6, ["bench/peers/vectors"]),
    Section("catalog", "Catalog queries with 5,000 tables", 3, ["bench/peers/catalog"]),
    Section("streams", "The cost of logical replication", 2.5, ["bench/peers/replication stream"]),
    Section("strict", "The cost of strict serializability", 1,
            _compare("update", f"--subject=steno-strict --peer=steno {_SHORT} --warmup=3 --clients=1 "
                               "--scale=1")),
    Section("etcd", "Puts through the etcd API", 1,
            _compare("etcd", f"{_SHORT} --warmup=3 --clients=64"), (ETCD_LOAD, "etcd")),
    # Debian's Python is the one that has gRPC.
    Section("watchers", "10,000 etcd watchers and leases", 1, ["/usr/bin/python3 bench/peers/watchers"]),
]

ON_REQUEST = [
    Section("queue", "A queue after a million jobs", 5, ["bench/peers/queue"]),
    Section("large-stream", "Memory while 1,000 MB are streamed", 5, ["bench/peers/replication memory"]),
    Section("many-ranges", "Idle nodes and failover with 10,000 ranges", 10,
            ["bench/peers/scaling idle --ranges=10000"]),
    Section("kubernetes", "Pauses of clients on Kubernetes; needs root and tools/setup --deploy", 10,
            ["tests/deploy/pods.py"], ("dnsmasq",)),
    Section("zones-vectors", "100,000 and a million vectors on three nodes", 15,
            [f"bench/peers/vectors {_THREE_NODES}", f"{_MILLION_VECTORS} {_THREE_NODES}"], (RELAY,)),
    Section("million-vectors", "A million vectors of 128 dimensions", 20, [_MILLION_VECTORS]),
    Section("large-table", "A table of 2 GB on nodes with 512 MiB", 23,
            [f"python3 -B tests/cluster/large_table.py --table-mb={size}" for size in (200, 2000)]),
    Section("endurance", "Two hours of mixed load", 121, ["bench/peers/endurance"]),
]

ALL = DEFAULT + ON_REQUEST
