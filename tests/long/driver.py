"""Shares a given time among test jobs, runs them one at a time, and records how to replay each failure."""

import contextlib
import dataclasses
import os
import pathlib
import random
import re
import signal
import subprocess
import time

ROUND_S_MAX = 300
# A job that fails at once would otherwise fill its time with the same failure.
FAILURES_MAX = 3
CLEANUP_S = 10
TAIL_LINES = 20
# Jobs count upwards from their seed, and the seeds below this range are those of CI.
SEEDS = range(1_000_000, 2_000_000_000)
_LISTED_TEST = re.compile(r"^ *Test +#\d+: (\S+)$", re.MULTILINE)
# tests/sql/logic also prints counts for its context of that name.
_REPLAY = re.compile(r"\breplay: (\D.*)$", re.MULTILINE)


@dataclasses.dataclass(frozen=True)
class Job:
    """A shell command that runs in rounds, from the root of the checkout, and exits with 0 if it passes.

    In `command`, {seed} stands for a new seed and {seconds} for the time that the round should take. If a
    failed round prints "replay: COMMAND", the report shows them beside the round's own command.
    """
    name: str
    command: str
    share: int = 1  # of the time, relative to the other jobs
    # Prints test names as `ctest -N` does, and may build first; its time does not count. Each round then
    # gets one of the names as {test}, in random order.
    list_tests: str = ""
    # If false, the job ends after one round, or one for each of its tests.
    repeats: bool = True
    overtime_s: float = 1500  # a round that exceeds its time by this much hangs, and fails


@dataclasses.dataclass(frozen=True)
class Failure:
    job: str
    reason: str
    log: pathlib.Path
    replay: list[str]


@dataclasses.dataclass
class Progress:
    job: Job
    tests: list[str] = dataclasses.field(default_factory=lambda: [""])
    rounds: int = 0
    failures: int = 0
    used_s: float = 0

    def has_ended(self) -> bool:
        if self.job.repeats:
            return not self.tests or self.failures >= FAILURES_MAX
        return self.rounds >= len(self.tests)


def _stop(process: subprocess.Popen[bytes]) -> None:
    """Interrupts the process group first, so that a job can stop the servers that it started."""
    with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
        os.killpg(process.pid, signal.SIGINT)
        process.wait(CLEANUP_S)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


class Driver:
    def __init__(self, jobs: list[Job], root: pathlib.Path, logs: pathlib.Path, rng: random.Random):
        self._progress = [Progress(job) for job in jobs]
        self._root, self._logs, self._rng = root, logs, rng
        self.failures: list[Failure] = []

    def run(self, seconds: float) -> None:
        """Every job gets a round, even after `seconds`. A round that has started runs to its end."""
        self._logs.mkdir(parents=True, exist_ok=True)
        for progress in self._progress:
            if progress.job.list_tests:
                progress.tests = self._list_tests(progress.job)
        deadline = time.monotonic() + seconds
        shares = sum(progress.job.share for progress in self._progress)
        while progress_of_next := self._next(in_time=time.monotonic() < deadline):
            job = progress_of_next.job
            round_s = min(seconds * job.share / shares, deadline - time.monotonic())
            self._run_round(progress_of_next, min(round_s, ROUND_S_MAX) if job.repeats else round_s)

    def report(self) -> str:
        lines = []
        for progress in self._progress:
            line = (f"{progress.job.name}: {progress.rounds} rounds in {progress.used_s:.0f} s, "
                    f"{progress.failures} failed")
            if progress.job.list_tests and (unreached := progress.tests[progress.rounds:]):
                line += f"; not run: {' '.join(unreached)}"
            lines.append(line)
        for failure in self.failures:
            lines.append(f"FAILED {failure.job}: {failure.reason}; see {failure.log}")
            lines += [f"  replay: {command}" for command in failure.replay]
        passed = sum(progress.rounds - progress.failures for progress in self._progress)
        return "\n".join([*lines, f"long: {passed} passed, {len(self.failures)} failed"])

    def _next(self, in_time: bool) -> Progress | None:
        """The job that has used the least of its share."""
        waiting = [p for p in self._progress if not p.has_ended() and (in_time or p.rounds == 0)]
        return min(waiting, key=lambda p: p.used_s / p.job.share, default=None)

    def _list_tests(self, job: Job) -> list[str]:
        log = self._logs / f"{job.name}-list.log"
        if not self._execute(job, job.list_tests, log, timeout_s=None):
            return []
        tests = _LISTED_TEST.findall(log.read_text(errors="replace"))
        if not tests:
            self.failures.append(Failure(job.name, "no test is listed", log, [job.list_tests]))
        self._rng.shuffle(tests)
        return tests

    def _run_round(self, progress: Progress, seconds: float) -> None:
        job, seed = progress.job, self._rng.choice(SEEDS)
        command = job.command.format(seed=seed, seconds=max(1, round(seconds)),
                                     test=progress.tests[progress.rounds % len(progress.tests)])
        log = self._logs / f"{job.name}-{seed}.log"
        started = time.monotonic()
        if self._execute(job, command, log, timeout_s=max(0, seconds) + job.overtime_s):
            log.unlink()
        else:
            progress.failures += 1
        progress.rounds += 1
        progress.used_s += time.monotonic() - started

    def _execute(self, job: Job, command: str, log: pathlib.Path, timeout_s: float | None) -> bool:
        """Returns whether the command passed. If not, records the failure."""
        print(f"{job.name}: {command}", flush=True)
        with open(log, "wb") as file:
            process = subprocess.Popen(["bash", "-c", command], cwd=self._root, stdin=subprocess.DEVNULL,
                                       stdout=file, stderr=subprocess.STDOUT, start_new_session=True)
        try:
            if process.wait(timeout_s) == 0:
                return True
            reason = f"exit code {process.returncode}"
        except subprocess.TimeoutExpired:
            reason = f"still running after {timeout_s:.0f} s"
        finally:
            if process.poll() is None:
                _stop(process)
        output = log.read_text(errors="replace")
        replay = list(dict.fromkeys([command, *_REPLAY.findall(output)]))
        self.failures.append(Failure(job.name, reason, log, replay))
        print(*output.splitlines()[-TAIL_LINES:], f"FAILED {job.name}: {reason}", sep="\n", flush=True)
        return False
