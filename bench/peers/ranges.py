"""What it costs that rows lie in several ranges: Steno beside itself, on the same nodes.

Each scenario has two sides. Their ratio is that of tables in several ranges to those in one.
"""

import dataclasses

import pgbench
from harness.cluster import wait_until

ROWS = 100_000


@dataclasses.dataclass(frozen=True)
class Side:
    """What one of them does: a script of pgbench's, and its variables."""
    name: str
    arguments: tuple[str, ...]


def _script(name: str, *arguments: str) -> tuple[str, ...]:
    return ("-f", str(pgbench.SCRIPTS / name), *arguments)


SCENARIOS = {
    # Rows so far apart are in two ranges, as the table is cut in its middle; others in one of them.
    "two_ranges": (Side("two ranges", _script("two_rows.sql", "-D", "distance=50000")),
                   Side("one range", _script("two_rows.sql", "-D", "distance=25000"))),
    "hundred_ranges": (Side("100 ranges", _script("read_parts.sql")),
                       Side("one range", _script("read_whole.sql"))),
}
# Table, and how many ranges it has. Behind one that is cut others would be in its last range, with
# the leaseholder of that: what is to stay with the first node comes first.
TABLES = {"two_ranges": {"bench_pairs": 2}, "hundred_ranges": {"bench_whole": 1, "bench_parts": 100}}


def borders(count: int) -> list[int]:
    """The first keys of all ranges but the first one, which are of equal size."""
    return [ROWS * i // count + 1 for i in range(1, count)]


def load(system, scenario: str):
    """Makes the tables, and waits until every node leads some of their ranges."""
    for table, count in TABLES[scenario].items():
        system.sql(f"DROP TABLE IF EXISTS {table}")
        system.sql(f"CREATE TABLE {table} (id int PRIMARY KEY, n int)")
        system.sql(f"INSERT INTO {table} SELECT i, 0 FROM generate_series(1, {ROWS}) i")
        if count > 1:
            points = ", ".join(f"({key})" for key in borders(count))
            system.sql(f"ALTER TABLE {table} SPLIT AT VALUES {points}")
            wait_until(lambda: is_spread(_leaseholders(system, table), len(system.roots)), 120,
                       f"the leaseholders of {table} are spread")


def _leaseholders(system, table: str) -> list[str]:
    return [line.split("|")[4] for line in system.sql(f"SHOW RANGES FROM TABLE {table}").splitlines()]


def is_spread(leaseholders: list[str], nodes: int) -> bool:
    """Whether as many nodes lead as can, and none more than half as much again as its share."""
    leading = min(nodes, len(leaseholders))
    most = max(leaseholders.count(node) for node in leaseholders)
    return len(set(leaseholders)) == leading and most * leading <= 1.5 * len(leaseholders)


def run(system, side: Side, *, clients: int, seconds: int, mode: str,
        isolation: str) -> pgbench.Result:
    return pgbench.run_script(system, side.arguments, clients=clients, seconds=seconds, mode=mode,
                              isolation=isolation)
