"""Runs a statement of a logic file twice without effect, so that its real run finds a cached plan.

Each rehearsal is rolled back, to a savepoint if a transaction is open, and sequences are set back.
"""

import contextlib
import re
from collections.abc import Callable, Iterator

from harness import logic_file, wire

REHEARSALS = 2
# Statements that have a plan, or run others that do.
_PLANNED = re.compile(r"[(\s]*(SELECT|VALUES|TABLE|WITH|INSERT|UPDATE|DELETE|MERGE|COPY|EXECUTE|EXPLAIN|"
                      r"CALL|DO)\b", re.IGNORECASE)
_KEEPS_SCHEMA = re.compile(r"(SELECT|INSERT|UPDATE|DELETE)\b", re.IGNORECASE)
# A rollback does not undo what these do to session locks and replication slots.
_NOT_TRANSACTIONAL = re.compile(
    r"pg_(try_)?advisory_(un)?lock|pg_\w*replication_slot\w*\(|pg_logical_slot_get", re.IGNORECASE)
# The statement cannot run in a transaction block, or commits by itself.
_NEEDS_OWN_TRANSACTION = ("25001", "2D000")
_SEQUENCES = """SELECT pg_catalog.format('%I.%I', nspname, relname)
    FROM pg_catalog.pg_class JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
    WHERE relkind = 'S' AND NOT pg_catalog.pg_is_other_temp_schema(n.oid)"""


class RehearsalError(Exception):
    """A statement that prepares or undoes a rehearsal has failed."""


class Rehearser:
    """For one connection."""

    def __init__(self, connection: wire.Connection):
        self._connection = connection
        self._sequences: list[str] | None = None

    def note(self, block: logic_file.Block) -> None:
        """Call it after each statement of the file, which may have created or dropped sequences."""
        if not _KEEPS_SCHEMA.match(block.sql):
            self._sequences = None

    def rehearse(self, block: logic_file.Block, send: Callable[[], wire.Result],
                 times: int = REHEARSALS) -> list[wire.Result]:
        """Returns the results of the rehearsals; none if the statement can run only once."""
        if not self.can_rehearse(block):
            return []
        before = self.read_sequences()
        results = []
        for _ in range(times):
            results.append(self._run_and_roll_back(send))
            self.reset_sequences(before)
        return [r for r in results if not r.error or r.error["C"] not in _NEEDS_OWN_TRANSACTION]

    def reset_sequences(self, before: dict[str, tuple[str, str]]) -> None:
        for name, (value, is_called) in before.items() - self.read_sequences().items():
            self._as_root(f"SELECT pg_catalog.setval($name${name}$name$, {value}, '{is_called}')")

    def can_rehearse(self, block: logic_file.Block) -> bool:
        return (bool(_PLANNED.match(block.sql)) and not _NOT_TRANSACTIONAL.search(block.sql)
                and not block.once and not block.simple_only
                and self._connection.transaction_status != wire.FAILED)

    def _run_and_roll_back(self, send: Callable[[], wire.Result]) -> wire.Result:
        would_commit = self._connection.transaction_status == wire.IDLE
        with self._rolled_back():
            result = send()
            if would_commit and not result.error:
                deferred = self._connection.simple("SET CONSTRAINTS ALL IMMEDIATE")
                return deferred if deferred.error else result
            return result

    def read_sequences(self) -> dict[str, tuple[str, str]]:
        if self._sequences is None:
            self._sequences = [name for name, in self._require(_SEQUENCES).rows]
        if not self._sequences:
            return {}
        rows = self._as_root(" UNION ALL ".join(f"SELECT {i}, last_value, is_called FROM {name}"
                                                for i, name in enumerate(self._sequences))).rows
        return {self._sequences[int(i)]: (value, is_called) for i, value, is_called in rows}

    def _as_root(self, sql: str) -> wire.Result:
        # A change of role discards the session's plans, so try without one first.
        with self._rolled_back():
            result = self._connection.simple(sql)
        if not result.error:
            return result
        with self._rolled_back():
            return self._require(f"SET LOCAL SESSION AUTHORIZATION root; {sql}")

    @contextlib.contextmanager
    def _rolled_back(self) -> Iterator[None]:
        is_idle = self._connection.transaction_status == wire.IDLE
        self._require("BEGIN" if is_idle else "SAVEPOINT rehearsal")
        try:
            yield
        finally:
            self._require("ROLLBACK" if is_idle else "ROLLBACK TO rehearsal; RELEASE rehearsal")

    def _require(self, sql: str) -> wire.Result:
        result = self._connection.simple(sql)
        if result.error:
            raise RehearsalError(f"{sql}: {result.error['C']} {result.error['M']}")
        return result
