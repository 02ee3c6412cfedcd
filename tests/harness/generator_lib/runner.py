"""Runs steps on both servers, from empty databases, until the first difference."""

import collections
import contextlib
import dataclasses
import itertools
import time
from collections.abc import Iterable, Iterator

from harness.wire import FAILED, IDLE

from . import compare, coverage, excuses, program, schema
from .client import INTERNAL, LOST, REFUSED, Answer, Session
from .context import Context
from .nodes import clause
from .servers import Servers
from .sessions import NODES
from .steps import Effect, Protocol, Step, Target, steno_only

_STALENESS = "5s"
_REPEAT_SECONDS_MAX = 60
_RUNS_PER_NODE = 5


@dataclasses.dataclass
class Failure:
    fault: str
    steps: list[Step]  # the last one failed
    script: list[str]  # the lines of a psql script
    steno: Answer
    peer: Answer
    in_transaction: bool


@dataclasses.dataclass
class Statistics:
    statements: int = 0
    states: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    errors: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)  # of both
    excuses: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    diverged: int = 0  # seeds that ended early
    plans: coverage.Coverage = dataclasses.field(default_factory=coverage.Coverage)

    def has_diverged_too_often(self, seeds: int) -> bool:
        """About one seed in 20 ends early. Many more suggest a fault that looks like an excused one."""
        return self.diverged > 5 + seeds / 8


class Diverged(Exception):
    """The servers hold different data for a legitimate reason, so nothing more can be compared."""


class Runner(contextlib.AbstractContextManager["Runner"]):
    def __init__(self, servers: Servers, statistics: Statistics):
        servers.reset()
        self._servers = servers
        self._statistics = statistics
        self._steps: list[Step] = []
        self._script: list[str] = []
        self._sessions: list[Session] = []
        self._node = 0
        self._stale = False
        self._observers: list[Session] = []

    def __exit__(self, *_: object) -> None:
        for session in self._sessions + self._observers:
            session.close()

    def update(self, context: Context, step: Step) -> None:
        """Tells the grammar what the step has done."""
        context.failed = self._peer.transaction_status == FAILED
        if step.effect == Effect.SCHEMA and not context.failed:
            context.schema = schema.parse(*self._peer.rows(schema.CATALOG_QUERY)[0])

    def first_failure(self, steps: Iterable[Step]) -> Failure | None:
        try:
            return next(filter(None, map(self.run, steps)), None)
        except Diverged:
            self._statistics.diverged += 1
            # A change that only Steno has accepted must still satisfy the constraints.
            return self.run(dataclasses.replace(steno_only("CHECK DATABASE"), gateway=self._node))

    def run(self, step: Step) -> Failure | None:
        self._steps.append(step)
        self._statistics.statements += 1
        if step.gateway is not None or not self._sessions:
            self._connect(step.gateway or 0)
        if step.until_metric:
            return self._repeat_until_counted(step)
        idle = self._peer.transaction_status == IDLE
        if step.target == Target.RIVAL or step.target == Target.OBSERVER and idle:
            self._observers = self._observers or [self._servers.steno((self._node + 1) % NODES),
                                                  self._servers.peer()]
            return self._compare(step, *self._observers)
        if idle and step.stale != self._stale:
            self._stale = step.stale
            self._steno.rows(sql := f"SET steno.max_staleness = '{_STALENESS if step.stale else 0}'")
            self._script.append(sql + ";")
        if step.target == Target.PEER:
            self._send(self._peer, step, " -- PostgreSQL only")
            return None
        if step.target in (Target.STENO, Target.OFFER):
            answer = self._send(self._steno, step, " -- Steno only")
            # Unless the seed was cut short, the step before CHECK has found the same rows in PostgreSQL.
            if excuses.has_only_orphans_of_triggers(answer, self._script):
                self._statistics.excuses["a BEFORE trigger leaves orphans in both servers"] += 1
                self._servers.reset()  # `steno check` would report them again
                return None
            failed = (answer.state in (LOST, INTERNAL) if step.target == Target.OFFER
                      else answer.state or answer.rows)
            return self._failure(answer.state or "rows", answer, Answer()) if failed else None
        return self._compare(step, self._steno, self._peer)

    def _repeat_until_counted(self, step: Step) -> Failure | None:
        """Reaches a path that depends on where the leases are, and on what a node has learned of them."""
        before, deadline = self._servers.metric(step.until_metric), time.monotonic() + _REPEAT_SECONDS_MAX
        for node in itertools.cycle(range(NODES)):
            self._connect(node)
            for _ in range(_RUNS_PER_NODE):
                answer = self._send(self._steno, step)
                theirs = self._peer.run(step.statement, step.protocol)
                if fault := compare.judge(step, answer, theirs).fault:
                    return self._failure(fault, answer, theirs)
            if answer.state or self._servers.metric(step.until_metric) > before:
                break
            if time.monotonic() > deadline:
                return self._failure(f"{step.until_metric} does not grow", answer, theirs)
        return None

    def _connect(self, node: int) -> None:
        self._script += ["\\connect"] * bool(self._sessions) + [f"-- The session is on node {node + 1}."]
        self.__exit__()
        self._steno, self._peer = self._servers.steno(node), self._servers.peer()
        self._sessions, self._observers, self._node, self._stale = [self._steno, self._peer], [], node, False

    def _send(self, session: Session, step: Step, remark: str = "") -> Answer:
        answer = session.run(step.statement, step.protocol)
        # psql sends statements that are separated by \; in one query string.
        several = not str(step.statement).startswith(("CREATE", "DO"))
        for sql in session.sent:
            self._script.append((sql.replace("; ", "\\; ") if several else sql) + ";" + remark)
        if step.protocol in (Protocol.PREPARED, Protocol.EXECUTE) and len(session.sent) == 1:
            self._statistics.plans.counts[coverage.PREPARED_AGAIN] += not answer.state
        return answer

    def _compare(self, step: Step, steno: Session, peer: Session) -> Failure | None:
        idle = peer.transaction_status == IDLE
        remark = "" if steno is self._steno else " -- in another session"
        ours = self._send(steno, step, remark)
        single = not ours.results and not str(step.statement).startswith(("DO", "CALL"))
        skips = ours.state == REFUSED and excuses.is_known_refusal(step, ours)
        if skips and idle and single and steno.transaction_status == IDLE:
            # PostgreSQL skips the statement too, so that both keep the same data.
            self._statistics.excuses[f"refused: {ours.message}"] += 1
            return None
        theirs = peer.run(step.statement, step.protocol)
        self._statistics.states[theirs.state or "ok"] += 1
        verdict = compare.judge(step, ours, theirs)
        for run in range(2, step.runs + 1):
            if verdict.fault or ours.state or theirs.state:
                break
            ours = self._send(steno, step)
            verdict = compare.judge(step, ours, theirs)
            if run == 3 and step.protocol == Protocol.SIMPLE:
                self._statistics.plans.counts[coverage.CACHED_PLAN] += 1
        if verdict.fault and step.optional_functions and self._answers_as_15(step, ours):
            verdict = compare.Verdict(excuse="a built-in function answers as in PostgreSQL 15")
        if verdict.is_other_state and (
                excuse := excuses.by_script(step, ours, theirs, self._script, in_block=not idle)):
            verdict = compare.Verdict(excuse=excuse)
        if verdict.is_other_state and excuses.is_denied_in_subquery(step, ours, theirs, peer.query):
            verdict = compare.Verdict(excuse="PostgreSQL skips the privileges of a subquery that it removes")
        if verdict.fault:
            return self._failure(verdict.fault, ours, theirs)
        if verdict.excuse:
            self._statistics.excuses[verdict.excuse] += 1
            self._reconcile(step, ours, theirs, steno, peer)
        elif ours.state:
            self._statistics.errors[f"{theirs.state} {theirs.message}"] += 1
        elif step.explain and idle:
            return self._explain(step)
        return None

    def _answers_as_15(self, step: Step, ours: Answer) -> bool:
        """Steno reports that version, and keeps the results that later ones have changed."""
        with contextlib.closing(self._servers.older_peer()) as older:
            older.rows(f"SET TimeZone = '{self._peer.rows('SHOW TimeZone')[0][0]}'")
            return compare.judge(step, ours, older.run(step.statement, step.protocol)) == compare.Verdict()

    def _reconcile(self, step: Step, ours: Answer, theirs: Answer, steno: Session, peer: Session) -> None:
        """Brings the servers into the same state after an excused difference, if that is possible."""
        statuses = {steno.transaction_status, peer.transaction_status}
        if IDLE not in statuses:
            for session in (steno, peer):
                session.query("SELECT 1 / 0")
            self._script.append("SELECT 1 / 0;")
        elif len(statuses) > 1 or step.effect != Effect.READ and (
                not ours.state or not theirs.state or str(step.statement).startswith(("DO", "CALL"))):
            raise Diverged

    def _explain(self, step: Step) -> Failure | None:
        options = "ANALYZE, " * (step.effect == Effect.READ)
        sql = clause(f"EXPLAIN ({options}FORMAT JSON) ", step.statement)
        answer = self._steno.run(sql, Protocol.SIMPLE)
        if answer.state in (LOST, INTERNAL):
            self._script.append(f"{sql};")
            return self._failure(answer.state, answer, Answer())
        if not answer.state:
            self._statistics.plans.add_plan("\n".join(row[0] or "" for row in answer.rows))
        return None

    def _failure(self, fault: str, steno: Answer, peer: Answer) -> Failure:
        if steno.state == LOST:
            steno.message += "\n" + self._servers.restart_exited_nodes()
        in_transaction = self._peer.transaction_status != IDLE
        return Failure(fault, list(self._steps), list(self._script), steno, peer, in_transaction)


def run_seed(servers: Servers, context: Context, length: int, only: list[str],
             statistics: Statistics) -> Failure | None:
    def steps() -> Iterator[Step]:
        for step in program.steps(context, length, only):
            yield step
            runner.update(context, step)

    with Runner(servers, statistics) as runner:
        return runner.first_failure(steps())


def replay(servers: Servers, steps: list[Step]) -> Failure | None:
    with Runner(servers, Statistics()) as runner:
        return runner.first_failure(steps)
