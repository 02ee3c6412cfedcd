"""Runs a history on both servers, finds its first difference, and shrinks it."""

import contextlib
import dataclasses
import re
import time
from collections.abc import Callable, Iterator, Sequence

from harness.generator_lib import nodes, shrink
from harness.generator_lib.client import REFUSED, Session

from . import history, observe, servers
from .steps import Difference, Step
from .vocabulary import SETUP, Vocabulary

STEPS = 40
# The messages of the refusals that are excused. The manual must list each of them.
REFUSALS: frozenset[str] = frozenset({"only relations can be made in schema pg_temp"})
# A superuser of PostgreSQL may change pg_catalog.
_CHANGES_BUILT_IN = re.compile(r'permission denied to create "pg_catalog\..*|.*"\w+" is built in')
# The manual lists this refusal too: a built-in operator takes these types.
_SHADOWS_OPERATOR = re.compile(r"operator \S+\(.*\) is not supported")
_DATABASE, _COPY = "history", "copied"

# Returns the step at a place, given PostgreSQL's sessions; None at the end.
Source = Callable[[int, Sequence[Session]], Step | None]


@dataclasses.dataclass
class Failure:
    steps: list[Step]
    difference: Difference
    upgrade_at: int | None  # the number of steps that the older binary has run


def _compare(kind: str, subject: str, steno: object, expected: object) -> Iterator[Difference]:
    if steno != expected:
        yield Difference(kind, subject, steno, expected)


class Run:
    """One history. Its methods yield differences, and are not continued after the first."""

    def __init__(self, steno: servers.Steno, postgres: servers.Server, roots: str):
        self.steps: list[Step] = []
        self._steno, self._postgres, self._roots = steno, postgres, roots
        self._probes: list[str] = []
        self._ours: list[Session] = []
        self._theirs: list[Session] = []

    def close(self) -> None:
        for session in self._ours + self._theirs:
            session.close()

    def differences(self, source: Source, upgrade_at: int | None) -> Iterator[Difference]:
        for server in (self._steno, self._postgres):
            server.recreate(_DATABASE)
        self._connect()
        self._ours[0].rows(SETUP)
        self._theirs[0].rows(SETUP)
        while True:
            if len(self.steps) == upgrade_at:
                yield from self._upgrade()
            if (step := source(len(self.steps), self._theirs)) is None:
                break
            self.steps.append(step)
            if upgrade_at is not None and len(self.steps) <= upgrade_at:
                self._take_if_both_accept(step)
            else:
                yield from self._take(step)
        if "B" in self._roots:
            yield from self._copies()

    def _connect(self) -> None:
        self._disconnect()
        self._ours, self._theirs = ([server.connect(_DATABASE) for _ in range(2)]
                                    for server in (self._steno, self._postgres))

    def _disconnect(self) -> None:
        # A server would drop the temporary objects only some time after the session's end.
        for session in self._ours + self._theirs:
            session.query("DISCARD ALL")
        self.close()
        self._ours, self._theirs = [], []

    def _take(self, step: Step) -> Iterator[Difference]:
        ours, theirs = self._ours[step.session], self._theirs[step.session]
        if observe.may_name_extension(step.sql) and observe.finds_nothing(observe.observe(theirs, step.sql)):
            return
        got = ours.query(step.sql)
        if got.state == REFUSED and got.message in REFUSALS or _CHANGES_BUILT_IN.fullmatch(got.message):
            return
        if got.state == REFUSED and _SHADOWS_OPERATOR.fullmatch(got.message):
            return
        expected = theirs.query(step.sql)
        if got.state != expected.state:
            yield Difference(f"SQLSTATE {got.state or 'none'} for {expected.state or 'none'}", step.sql,
                             got.message, expected.message)
        if step.probe and not got.state:
            self._probes.append(step.probe)
        for kind, sql in observe.questions(self._roots, self._probes, step):
            subject = "" if kind in ("objects", "pg_depend") else sql
            answer = observe.observe(theirs, sql)
            if not (kind == "name" and observe.may_name_extension(sql) and observe.finds_nothing(answer)):
                yield from _compare(kind, subject, observe.observe(ours, sql), answer)

    def _take_if_both_accept(self, step: Step) -> None:
        """The faults of the older binary are not looked for, so this keeps the servers alike."""
        pair = self._ours[step.session], self._theirs[step.session]
        states = [session.query(f"BEGIN; {step.sql}").state for session in pair]
        _, objects = observe.questions("", [], step)[0]
        accepted = not any(states) and len({
            str(sorted(map(str, session.query(objects).rows))) for session in pair}) == 1
        for session in pair:
            session.rows("COMMIT" if accepted else "ROLLBACK")
        if accepted and step.probe:
            self._probes.append(step.probe)

    def _results(self, server: servers.Server, database: str) -> dict[str, observe.Observation]:
        with contextlib.closing(server.connect(database)) as session:
            return {probe: observe.observe(session, probe) for probe in self._probes}

    def _compare_results(self, kind: str, server: servers.Server, database: str,
                         expected: dict[str, observe.Observation]) -> Iterator[Difference]:
        for probe, got in self._results(server, database).items():
            yield from _compare(kind, probe, got, expected[probe])

    def _upgrade(self) -> Iterator[Difference]:
        self._disconnect()
        before = self._results(self._steno, _DATABASE)
        for kind, advance in (("upgrade", self._steno.upgrade), ("finalizing", self._steno.finalize)):
            advance()
            yield from self._compare_results(f"result after {kind}", self._steno, _DATABASE, before)
            with contextlib.closing(self._steno.connect(_DATABASE)) as session:
                yield from _compare(f"CHECK after {kind}", "", observe.observe(session, "CHECK DATABASE")[:2],
                                    ("", []))
        # A definition keeps the meaning that the older binary gave it, even if that is not PostgreSQL's.
        expected = self._results(self._postgres, _DATABASE)
        self._probes = [probe for probe in self._probes if before[probe] == expected[probe]]
        self._connect()

    def _copies(self) -> Iterator[Difference]:
        self._disconnect()
        expected = self._results(self._postgres, _DATABASE)
        self._steno.recreate(_COPY, f"TEMPLATE {_DATABASE}")
        yield from self._compare_results("result in a template copy", self._steno, _COPY, expected)
        theirs = self._postgres.dump(_DATABASE)
        theirs.check_returncode()
        if self._postgres.restore(_COPY, theirs.stdout) or self._results(self._postgres, _COPY) != expected:
            return  # PostgreSQL cannot restore its own dump
        ours = self._steno.dump(_DATABASE)
        yield from _compare("pg_dump of Steno", "", ours.returncode and ours.stderr, 0)
        for kind, dump, target in (("Steno's dump in Steno", ours, self._steno),
                                   ("Steno's dump in PostgreSQL", ours, self._postgres),
                                   ("PostgreSQL's dump in Steno", theirs, self._steno)):
            yield from _compare(f"restore of {kind}", "", target.restore(_COPY, dump.stdout), "")
            yield from self._compare_results(f"result of {kind}", target, _COPY, expected)


class Oracle:
    """Keeps the servers for many histories. With `older`, each history starts on a new node of it."""

    def __init__(self, stack: contextlib.ExitStack, older: str | None = None):
        self._older = older
        self._postgres = stack.enter_context(servers.postgres())
        self._steno = None if older else stack.enter_context(servers.steno())

    def run_seed(self, seed: int, roots: str) -> Failure | None:
        vocabulary = Vocabulary(seed, roots)
        return self._run(lambda at, postgres: history.draw(vocabulary, at, postgres) if at < STEPS else None,
                         roots, STEPS // 2 if self._older else None)

    def shrink(self, failure: Failure, roots: str, seconds: float) -> Failure:
        deadline, whole = time.monotonic() + seconds, failure
        kept = nodes.listed([str(at) for at in range(len(whole.steps))], " ")

        def fails() -> bool:
            nonlocal failure
            if time.monotonic() > deadline:
                return False
            places = [int(at) for at in str(kept).split()]
            steps = (whole.steps[at] for at in places)
            upgrade_at = None if whole.upgrade_at is None else sum(at < whole.upgrade_at for at in places)
            found = self._run(lambda *_: next(steps, None), roots, upgrade_at)
            if found is None or found.difference.kind != whole.difference.kind:
                return False
            failure = found
            return True

        shrink.reduce(kept, fails)
        return failure

    def _run(self, source: Source, roots: str, upgrade_at: int | None) -> Failure | None:
        with contextlib.ExitStack() as stack:
            steno = self._steno or stack.enter_context(servers.steno(self._older))
            run = stack.enter_context(contextlib.closing(Run(steno, self._postgres, roots)))
            difference = next(run.differences(source, upgrade_at), None)
            return difference and Failure(run.steps, difference, upgrade_at)
