"""The parts of the comparison that compute: parsing, percentiles, medians, tables."""

import os
import subprocess
import unittest
import unittest.mock

import fair
import pgbench
import procstat
import report
import sysbench
import etcd
import ranges
import workload

OUTPUT = """pgbench (15.7)
transaction type: <builtin: TPC-B (sort of)>
number of transactions actually processed: 1234
number of failed transactions: 2 (0.162%)
latency average = 12.962 ms
initial connection time = 30.001 ms
tps = 1234.375412 (without initial connection time)
"""

SYSBENCH = """SQL statistics:
    transactions:                        626    (154.78 per sec.)
    ignored errors:                      2      (0.49 per sec.)
Latency (ms):
         avg:                                   51.42
         99th percentile:                       90.78
"""


class PeersTest(unittest.TestCase):
    def test_parse(self):
        self.assertEqual({"tps": 1234.375412, "processed": 1234, "failed": 2},
                         pgbench.parse(OUTPUT))
        with self.assertRaises(ValueError):
            pgbench.parse("pgbench: error")

    def test_split(self):
        system = unittest.mock.Mock()
        pgbench.split(system, scale=2, parts=4)
        statements = [call.args[0] for call in system.sql.call_args_list]
        self.assertEqual(
            ["ALTER TABLE pgbench_accounts SPLIT AT VALUES (50001), (100001), (150001)",
             "ALTER TABLE pgbench_tellers SPLIT AT VALUES (6), (11), (16)",
             "ALTER TABLE pgbench_branches SPLIT AT VALUES (2)"], statements)

    def test_sysbench(self):
        result = sysbench.parse(SYSBENCH, cpu_ms=1878)
        self.assertEqual((154.78, 51.42, 90.78, 3, 2), (result.tps, result.latency_ms, result.p99_ms,
                                                        result.cpu_ms_per_txn, result.failed))
        with self.assertRaises(ValueError):
            sysbench.parse("FATAL: no connection", 1)

    def test_workload(self):
        operations = [{"name": "new order", "done": 30, "retries": 2, "p50_ms": 4, "p99_ms": 9},
                      {"name": "payment", "done": 20, "retries": 1, "p50_ms": 5, "p99_ms": 8}]
        report = {"rate": {"name": "tpmC", "value": 1800}, "operations": operations, "seconds": 1}
        result = workload.parse(report, cpu_ms=100)
        self.assertEqual((1800, 4, 9, 2, 3), (result.tps, result.p50_ms, result.p99_ms,
                                              result.cpu_ms_per_txn, result.failed))
        with self.assertRaises(ValueError):
            workload.parse({**report, "operations": []}, 1)

    def test_etcd(self):
        report = {"done": 500, "failed": 1, "seconds": 2.0, "p50_ms": 3.5, "p99_ms": 9.0}
        self.assertEqual(pgbench.Result(250, 3.5, 3.5, 9.0, 0.2, 1), etcd.parse(report, 100))

    def test_ranges(self):
        self.assertEqual([50001], ranges.borders(2))
        self.assertEqual([1001, 2001, 99001], [ranges.borders(100)[i] for i in (0, 1, -1)])
        self.assertTrue(ranges.is_spread(["1", "2"], nodes=3))
        self.assertTrue(ranges.is_spread(["1", "2", "3", "1"], nodes=3))
        self.assertFalse(ranges.is_spread(["1", "2", "1", "1"], nodes=3))
        self.assertFalse(ranges.is_spread(["1", "1"], nodes=3))

    def test_percentile(self):
        values = list(range(1, 101))
        self.assertEqual(50, pgbench.percentile(values, 0.5))
        self.assertEqual(99, pgbench.percentile(values, 0.99))
        self.assertEqual(7, pgbench.percentile([7], 0.99))

    def test_median_of_rounds(self):
        rounds = [pgbench.Result(tps, 1, 1, 1, 9 - tps, 0) for tps in (3, 1, 2)]
        self.assertEqual((2, 7), (pgbench.median(rounds).tps, pgbench.median(rounds).cpu_ms_per_txn))

    def test_fair_rate_is_half_of_the_slower_peak(self) -> None:
        def rounds(*counts: int) -> list[pgbench.Result]:
            return [pgbench.Result(1, 1, 1, 1, 1, 0, transactions=count, seconds=2) for count in counts]
        self.assertEqual(50, fair.common_rate([rounds(900, 800, 700), rounds(100, 200, 900)]))

    def test_fair_round_gives_each_zone_its_share(self) -> None:
        def run_zone(zone: fair.Zone, rate: float) -> pgbench.Result:
            latency = float(zone.urls[0])
            return pgbench.Result(1, 1, latency, 2 * latency, 0, 0, transactions=int(rate), seconds=1)
        with unittest.mock.patch("procstat.cpu_ms", side_effect=[10, 10, 70, 40]):
            measured = fair.run("s", ["1", "2", "3"], [1, 2], 30, run_zone)
        self.assertEqual(["s", 30, "1 / 2 / 3", "2 / 4 / 6", 2, 3], fair.row("s", [measured]))

    def test_table_aligns(self):
        self.assertEqual("a     bb\n--------\nlong   1\nx     23",
                         report.table(["a", "bb"], [["long", 1], ["x", "23"]]))

    def test_figures_have_no_exponent(self):
        self.assertEqual(["12700", "99.5", "0.0755", "0"],
                         [report.figure(v) for v in (12700.4, 99.5, 0.07551, 0)])

    def test_ratio_of_nothing(self):
        self.assertEqual("-", report.comparison("s", pgbench.Result(1, 1, 1, 1, 1, 0),
                                                pgbench.Result(0, 0, 0, 0, 0, 0))[3])

    def test_cpu_counts_ended_children(self):
        before = procstat.cpu_ms([os.getpid()])
        subprocess.run(["python3", "-c", "sum(range(10**7))"], check=True)
        self.assertGreater(procstat.cpu_ms([os.getpid()]), before)
        self.assertGreater(procstat.resident_bytes(os.getpid()), 1 << 20)


if __name__ == "__main__":
    unittest.main()
