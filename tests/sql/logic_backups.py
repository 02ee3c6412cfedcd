"""Backs up the server of a logic file, restores a time within the file, and compares the copies."""

import contextlib
import random
import re
import subprocess
import tempfile
from collections.abc import Callable

from harness import logic_servers, wire

_RELATIONS = """SELECT format('%I.%I', nspname, relname), relkind FROM pg_class c JOIN pg_namespace n
    ON n.oid = relnamespace WHERE c.oid >= 16384 AND relpersistence <> 't' ORDER BY 1"""
_DEFINITIONS = """SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indexrelid >= 16384
    UNION ALL SELECT oid::regprocedure::text FROM pg_proc WHERE oid >= 16384
    UNION ALL SELECT oid::regtype::text FROM pg_type WHERE oid >= 16384 AND typtype IN ('d', 'e')"""
# The restore of a database or table goes through SQL, which may refuse it. The manual lists these causes.
_REFUSALS = {
    "an old row violates a constraint": r"violates (check|foreign key) constraint|does not allow null",
    "a function reads a materialized view too early":
        r"(?s)has not been populated.*CONTEXT: .*function",
}

Rows = dict[str, list[str]]  # by table


class Difference(Exception):
    """A backup or a restore has failed, or the copy is not like the original."""


def _require(connection: wire.Connection, sql: str) -> list[list[str]]:
    result = connection.simple(sql)
    if result.error:
        raise Difference(f"{sql}: {result.error['C']} {result.error['M']}")
    return list(result.rows)


def _connect(port: int, database: str = "defaultdb") -> contextlib.closing[wire.Connection]:
    return contextlib.closing(wire.Connection(port, "root", database, search_path="pg_catalog"))


def _rows_of(connection: wire.Connection, table: str) -> list[str]:
    """An error, as of a virtual column, is an answer that the copy has to give too."""
    result = connection.simple(f"SELECT * FROM ONLY {table}")
    return [result.error["C"]] if result.error else sorted(map(repr, result.rows))


def _tables_of(connection: wire.Connection) -> Rows:
    relations = _require(connection, _RELATIONS)
    return {name: _rows_of(connection, name) for name, kind in relations if kind == "r"}


def _schema_of(connection: wire.Connection) -> Rows:
    return {"relations": sorted(map(repr, _require(connection, _RELATIONS))),
            "definitions": sorted(map(repr, _require(connection, _DEFINITIONS)))}


def _compare(what: str, original: Rows, copy: Rows) -> None:
    for name in sorted(original.keys() | copy.keys()):
        if original.get(name) != copy.get(name):
            raise Difference(f"{what}: {name} has {copy.get(name)} instead of {original.get(name)}"[:2000])


def _why_refused(restore: subprocess.CompletedProcess[str]) -> str:
    for cause, pattern in _REFUSALS.items():
        if re.search(pattern, restore.stderr):
            return cause
    raise Difference(restore.stderr)


class RestorePoint:
    """Takes a full backup now. `mark` then chooses the time that `check` restores."""

    def __init__(self, server: logic_servers.StenoServer):
        self._server = server
        self._directory = tempfile.TemporaryDirectory(prefix="steno-backups.")
        self._time = ""
        self._tables: Rows = {}
        self._schema: Rows = {}
        self._back_up()

    def mark(self) -> None:
        with _connect(self._server.port) as connection:
            _require(connection, "SET TimeZone = 'UTC'")
            self._time = _require(connection, "SELECT clock_timestamp()::timestamp")[0][0]
            # After a large commit the node's clock is ahead, and stays in one microsecond for a while.
            passed = f"SELECT WHERE clock_timestamp() > '{self._time}'"
            logic_servers.c.wait_until(lambda: _require(connection, passed), 60, "the next microsecond")
            _require(connection, "RESET TimeZone")
            self._tables, self._schema = _tables_of(connection), _schema_of(connection)

    def check(self, rng: random.Random, count: Callable[[str], None]) -> None:
        with self._directory, logic_servers.StenoServer() as copy:
            self._back_up("--incremental")
            if (restored := self._restore(copy)).returncode:
                raise Difference(restored.stderr)
            with _connect(copy.port) as connection:
                _compare("the cluster", self._schema, _schema_of(connection))
                _compare("the cluster", self._tables, _tables_of(connection))
                count("clusters restored")
                count(self._check_database(copy))
                if self._tables:
                    count(self._check_table(copy, connection, rng.choice(list(self._tables))))
                self._write(connection)

    def _back_up(self, *flags: str) -> None:
        if (taken := self._server.command("backup", f"--to={self._directory.name}", *flags)).returncode:
            raise Difference(taken.stderr)

    def _restore(self, into: logic_servers.StenoServer, *flags: str) -> subprocess.CompletedProcess[str]:
        return into.command("restore", f"--from={self._directory.name}", f"--at={self._time} UTC", *flags)

    def _check_database(self, copy: logic_servers.StenoServer) -> str:
        if (ran := self._restore(copy, "--database=defaultdb", "--as=restored")).returncode:
            return f"databases refused, as {_why_refused(ran)}"
        with _connect(copy.port, "restored") as connection:
            _compare("the database", self._tables, _tables_of(connection))
        return "databases restored"

    def _check_table(self, copy: logic_servers.StenoServer, connection: wire.Connection, table: str) -> str:
        if (ran := self._restore(copy, f"--table={table}", "--as=public.restored_copy")).returncode:
            return f"tables refused, as {_why_refused(ran)}"
        rows = _rows_of(connection, "public.restored_copy")
        _compare("the table", {table: self._tables[table]}, {table: rows})
        return "tables restored"

    def _write(self, connection: wire.Connection) -> None:
        """New rows and tables must get ids that the restored ones do not have."""
        _require(connection, "SET event_triggers = off")  # the file's may fail, or change its tables
        _require(connection, "CREATE TABLE public.written_after_restore AS SELECT generate_series(1, 100)")
        _compare("after a write", self._tables, {name: _rows_of(connection, name) for name in self._tables})
        _require(connection, "SET session_replication_role = replica")
        for table, rows in self._tables.items():
            inserted = connection.simple(f"INSERT INTO {table} SELECT * FROM ONLY {table}")
            added = 0 if inserted.error else int(inserted.tag.split()[-1])
            if len(_rows_of(connection, table)) < len(rows) + added:
                raise Difference(f"an insert into {table} has replaced restored rows")
