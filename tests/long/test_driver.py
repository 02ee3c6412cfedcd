"""The driver of `tools/test --long`, with fake jobs and a fake clock."""

import contextlib
import io
import pathlib
import random
import shlex
import subprocess
import tempfile
import types
import unittest
import unittest.mock

import driver
from driver import Job
from jobs import JOBS

HERE = pathlib.Path(__file__).resolve().parent
LISTING = "printf 'Test project x\\n  Test  #7: one\\n  Test #12: two\\n  Test #13: three\\n'"


def job(name, script="true", takes="{seconds}", **fields):
    """A job that records its round, and so advances the clock by `takes` seconds."""
    return Job(name, f"echo {name} {takes} {{seed}} {{test}} >>rounds; {script}", **fields)


class DriverTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "rounds").touch()
        clock = types.SimpleNamespace(monotonic=self.seconds_of)
        self.enterContext(unittest.mock.patch.object(driver, "time", clock))

    def rounds_of(self, name=None):
        rounds = map(str.split, (self.root / "rounds").read_text().splitlines())
        return [fields for fields in rounds if name in (None, fields[0])]

    def seconds_of(self, name=None):
        return sum(int(fields[1]) for fields in self.rounds_of(name))

    def run_jobs(self, seconds, *jobs):
        self.driver = driver.Driver(list(jobs), self.root, self.root / "logs", random.Random(1))
        with contextlib.redirect_stdout(io.StringIO()):
            self.driver.run(seconds)
        return self.driver.report()

    def test_jobs_share_the_time_and_get_new_seeds(self):
        report = self.run_jobs(3600, job("large", share=3), job("small"))
        self.assertEqual((2700, 900), (self.seconds_of("large"), self.seconds_of("small")))
        self.assertEqual(12, len({fields[2] for fields in self.rounds_of()}))
        self.assertTrue(report.endswith("\nlong: 12 passed, 0 failed"), report)
        self.assertEqual([], list((self.root / "logs").iterdir()))

    def test_every_job_runs_even_if_the_time_is_over(self):
        self.run_jobs(10, job("slow", takes=500), job("late"))
        self.assertEqual([["slow", "500"], ["late", "1"]], [fields[:2] for fields in self.rounds_of()])

    def test_a_job_that_does_not_repeat_leaves_its_time_to_the_others(self):
        self.run_jobs(1000, job("once", takes=100, repeats=False), job("rest"))
        self.assertEqual((100, 900), (self.seconds_of("once"), self.seconds_of("rest")))

    def test_the_replay_command_repeats_the_failure(self):
        report = self.run_jobs(20, job("bad", "echo replay: exact {seed}; exit 3"), job("good"))
        (failure,) = self.driver.failures
        seed = self.rounds_of("bad")[0][2]
        self.assertIn(f"FAILED bad: exit code 3; see {failure.log}\n"
                      f"  replay: {failure.replay[0]}\n  replay: exact {seed}\n", report)
        self.assertTrue(report.endswith("long: 1 passed, 1 failed"), report)
        replayed = subprocess.run(failure.replay[0], shell=True, cwd=self.root, capture_output=True)
        self.assertEqual((3, failure.log.read_bytes()), (replayed.returncode, replayed.stdout))

    def test_a_job_that_keeps_failing_ends(self):
        self.run_jobs(100, job("broken", "no-such-program", takes=0), job("good"))
        self.assertEqual(driver.FAILURES_MAX, len(self.driver.failures))
        self.assertEqual(100, self.seconds_of("good"))

    def test_a_job_that_hangs_is_stopped_and_fails(self):
        report = self.run_jobs(0, Job("hangs", "sleep 600", overtime_s=0.1))
        self.assertIn("FAILED hangs: still running", report)

    def test_each_listed_test_runs_once(self):
        self.run_jobs(100, job("tests", "[ {test} != two ]", takes=1, list_tests=LISTING, repeats=False))
        self.assertCountEqual(["one", "two", "three"], [fields[3] for fields in self.rounds_of()])
        self.assertEqual([True], ["[ two != two ]" in f.replay[0] for f in self.driver.failures])

    def test_tests_beyond_the_time_are_named(self):
        report = self.run_jobs(15, job("tests", takes=10, list_tests=LISTING))
        (unreached,) = {"one", "two", "three"} - {fields[3] for fields in self.rounds_of()}
        self.assertIn(f"; not run: {unreached}\n", report)

    def test_a_listing_that_fails_or_is_empty_is_a_failure(self):
        report = self.run_jobs(10, job("a", list_tests=f"{LISTING}; exit 2"), job("b", list_tests="true"))
        self.assertEqual([], self.rounds_of())
        self.assertIn("FAILED a: exit code 2", report)
        self.assertIn("FAILED b: no test is listed", report)


class CommandTest(unittest.TestCase):
    def test_the_scripts_of_the_jobs_accept_their_flags(self):
        for one in JOBS:
            words = shlex.split(one.command.format(seed=1, seconds=1, test="t"))
            scripts = [word for word in words if word.startswith(("tests/", "tools/"))]
            for script in scripts:
                with self.subTest(one.name):
                    usage = subprocess.check_output([*words[:words.index(script) + 1], "--help"],
                                                    cwd=HERE.parents[1], text=True)
                    for flag in filter(lambda word: word.startswith("--"), words):
                        self.assertIn(flag.partition("=")[0], usage)

    def test_bad_arguments_are_refused(self):
        for argument in ("--minutes=0", "--minutes=soon", "--minutes=nan", "--only=nothing"):
            ran = subprocess.run([HERE / "run", argument], capture_output=True, timeout=60)
            self.assertEqual(2, ran.returncode, argument)


if __name__ == "__main__":
    unittest.main()
