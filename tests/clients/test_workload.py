"""steno workload: tables, runs, checks and reports, against a server."""

import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import time
import unittest

from clients import OTHER_URL, c, server_url, steno_only


class WorkloadTest(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)

    def start(self, *arguments: str, url: str = "") -> subprocess.Popen[str]:
        return subprocess.Popen([c.binary(), "workload", *arguments, f"--url={url or server_url()}"],
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                                cwd=self.directory)

    def workload(self, *arguments: str, exit_code: int = 0, url: str = "") -> tuple[str, str]:
        process = self.start(*arguments, url=url)
        out, err = process.communicate(timeout=240)
        self.assertEqual(process.returncode, exit_code, out + err)
        return out, err

    def sql(self, text: str) -> None:
        subprocess.run([c.binary(), "sql", f"--url={server_url()}", "-qc", text], check=True, timeout=60)

    def test_tpcc(self) -> None:
        out, _ = self.workload("init", "tpcc", "--drop")
        self.assertIn("tpcc: 1 warehouse loaded", out)
        out, _ = self.workload("run", "tpcc", "--duration=5", "--warmup=1", "--clients=4",
                               "--output=run.json,run.csv,run.svg,run.txt")
        self.assertRegex(out, r"tpcc, 1 warehouse, 4 clients, serializable, 5\.\d s")
        report = json.loads((self.directory / "run.json").read_text())
        done = {operation["name"]: operation["done"] for operation in report["operations"]}
        self.assertGreater(done["new order"], 0)
        self.assertGreater(done["payment"], 0)
        expected = done["new order"] * 60 / report["seconds"]  # which are rounded
        self.assertAlmostEqual(report["rate"]["value"], expected, delta=expected / 1000)
        self.assertEqual((self.directory / "run.txt").read_text(), out)
        self.assertIn("</svg>", (self.directory / "run.svg").read_text())
        out, _ = self.workload("check", "tpcc")
        self.assertEqual(re.findall(r"^ *(\d+)  holds", out, re.MULTILINE),
                         [str(number) for number in range(1, 13)])
        self.sql("UPDATE tpcc.warehouse SET w_ytd = w_ytd + 1")
        out, _ = self.workload("check", "tpcc", exit_code=1)
        self.assertRegex(out, r"1  BROKEN .*\n +1 \| ")
        self.assertEqual(out.count("BROKEN"), 2)

    def test_other_workloads(self) -> None:
        for name, more in (("kv", ["--reads=50"]), ("bank", []), ("ycsb", ["--mix=d"]),
                           ("ycsb", ["--mix=e"]), ("ycsb", ["--mix=f"])):
            with self.subTest(name, more=more):
                self.workload("init", name, "--rows=1000", "--drop")
                self.workload("run", name, "--duration=1", "--warmup=0", *more)
                # What an earlier run has inserted is not inserted again.
                out, _ = self.workload("run", name, "--duration=1", "--warmup=0", *more)
                self.assertRegex(out, r"[1-9][\d,.]* operations a second")
                self.workload("check", name)

    def test_rate(self) -> None:
        self.workload("init", "kv", "--rows=1000", "--drop")
        self.workload("run", "kv", "--duration=2", "--warmup=0", "--rate=50", "--output=run.json")
        operations = json.loads((self.directory / "run.json").read_text())["operations"]
        self.assertTrue(30 < sum(operation["done"] for operation in operations) < 170, operations)
        self.sql("DROP SCHEMA kv CASCADE")

    def test_tpch(self) -> None:
        self.workload("init", "tpch", "--rows=1500", "--drop")
        # Each client begins with another report.
        self.workload("run", "tpch", "--duration=5", "--warmup=0", "--clients=22", "--output=run.json")
        operations = json.loads((self.directory / "run.json").read_text())["operations"]
        self.assertEqual(22, len(operations))
        self.assertGreater(sum(operation["done"] for operation in operations), 0)
        self.workload("check", "tpch")
        self.sql("DELETE FROM tpch.lines WHERE order_id = 7")
        out, _ = self.workload("check", "tpch", exit_code=1)
        self.assertRegex(out, r"2  BROKEN .*\n +7 \| ")

    def test_tables_that_are_not_as_asked_for(self) -> None:
        _, err = self.workload("run", "kv", "--rows=7", exit_code=2)
        self.assertIn("steno workload init kv", err)
        self.workload("init", "kv", "--rows=1000", "--drop")
        _, err = self.workload("init", "kv", exit_code=1)
        self.assertIn("--drop replaces the tables", err)
        _, err = self.workload("run", "kv", "--rows=7", exit_code=2)
        self.assertIn("the tables hold 1,000 rows, not 7", err)
        self.sql("DELETE FROM kv.loaded")
        _, err = self.workload("check", "kv", exit_code=2)
        self.assertIn("not complete", err)
        self.sql("CREATE TABLE kv.mine (a int)")
        _, err = self.workload("init", "kv", "--drop", exit_code=1)
        self.assertIn("other tables are in the schema", err)
        self.sql("DROP TABLE kv.mine")
        self.workload("init", "kv", "--rows=10", "--drop")
        self.sql("DROP SCHEMA kv CASCADE")

    def test_an_applications_tables_are_not_dropped(self) -> None:
        self.addCleanup(self.sql, "DROP SCHEMA bank CASCADE")
        self.sql("DROP SCHEMA IF EXISTS bank CASCADE")
        self.sql("CREATE SCHEMA bank; CREATE TABLE bank.accounts (iban text)")
        self.workload("init", "bank", "--drop", exit_code=1)
        self.sql("SELECT iban FROM bank.accounts")

    def test_wrong_use(self) -> None:
        for arguments, text in ((["run", "kv", "--output=a.pdf"], "ends in none of"),
                                (["run", "kv", "--think-time"], "only tpcc"),
                                (["run", "tpcc", "--think-time", "--rate=5"], "either"),
                                (["init", "tpcc", "--rows=7"], "--warehouses"),
                                (["run", "tpcx"], "tpcx"),
                                (["run", "kv", "--output=nowhere/a.csv"], "nowhere/a.csv")):
            with self.subTest(arguments):
                _, err = self.workload(*arguments, exit_code=2)
                self.assertIn(text, err)

    def test_unknown_host(self) -> None:
        _, err = self.workload("run", "kv", exit_code=2, url="postgresql://root@no-such.invalid:1/db")
        self.assertIn("no-such.invalid", err)

    def test_full_disk(self) -> None:
        self.workload("init", "bank", "--drop")
        os.symlink("/dev/full", self.directory / "full.csv")
        out, err = self.workload("run", "bank", "--duration=1", "--warmup=0", "--output=full.csv",
                                 exit_code=1)
        self.assertIn("operations a second", out)
        self.assertIn("full.csv: No space left on device", err)

    def test_interrupt_reports_what_was_measured(self) -> None:
        self.workload("init", "bank", "--drop")
        process = self.start("run", "bank", "--duration=1000", "--warmup=0")
        time.sleep(3)
        process.send_signal(signal.SIGINT)
        out, err = process.communicate(timeout=20)
        self.assertEqual(process.returncode, 1)
        self.assertRegex(out, r"serializable, [23]\.\d s")
        self.assertIn("interrupted", err)

    @steno_only
    def test_server_that_goes_away(self) -> None:
        assert not OTHER_URL
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            node = cluster.nodes[0]
            self.workload("init", "bank", "--drop", url=node.url)
            process = self.start("run", "bank", "--duration=8", "--warmup=0", "--output=run.json",
                                 url=node.url)
            time.sleep(2)
            node.kill()
            node.start()
            out, err = process.communicate(timeout=60)
            self.assertEqual(process.returncode, 0, out + err)
            report = json.loads((self.directory / "run.json").read_text())
            self.assertGreater(sum(operation["lost"] for operation in report["operations"]), 0)
            self.assertGreater(report["moments"][-2]["done"], 0)
            self.workload("check", "bank", url=node.url)


if __name__ == "__main__":
    unittest.main()
