"""Runs the cases of tests/sql/privileges on Steno and on PostgreSQL, and lists the differences.

Usage: python3 tests/sql/privilege_matrix.py [--match REGEX] [--all] [FILE...]

FILE is a name such as `queries` or `past`. The first line of each difference has the form of an entry
of known.txt. privilege_cases.py describes the files.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import pathlib
import re
import shlex
import string
import subprocess
import sys
import tempfile
import tomllib
from collections.abc import Iterator

import privilege_cases
from harness import cluster, logic_servers, wire
from privilege_outcome import DENIED, OK, Outcome, agree, markers

FILES = ("queries", "changes", "indirect", "crossed", "objects", "roles", "managers", "catalog", "tools",
         "past")
# The other files show the catalog or administer the server, where Steno follows the version that it reports.
FILES_OF_18 = ("queries", "changes", "indirect", "crossed", "managers")
STATED = " => "
COPY_DATA = b"0\tx\n"
PAST_WAYS = ("clause", "transaction", "snapshot")


@dataclasses.dataclass(frozen=True)
class Verdict:
    case: str
    agrees: bool
    steno: Outcome
    expected: str

    def __str__(self) -> str:
        return f"{self.steno.status} {self.case}\n    Steno:    {self.steno}\n    expected: {self.expected}"


class Sessions(contextlib.ExitStack):
    """One connection for each role to one server."""

    def __init__(self, port: int):
        super().__init__()
        self.port = port
        self._connections: dict[str, wire.Connection] = {}

    def of(self, role: str) -> wire.Connection:
        if role not in self._connections:
            self._connections[role] = wire.Connection(self.port, role, "defaultdb")
            self.callback(self._connections[role].close)
        return self._connections[role]

    def require(self, sql: str, role: str = "root") -> list[str]:
        """Runs a statement that must succeed, and returns its first column."""
        result = self.of(role).simple(sql)
        if result.error:
            raise AssertionError(f"{role}: {sql}: {result.error}")
        return [row[0] for row in result.rows]

    def run(self, case: str) -> Outcome:
        role, _, text = case.partition(": ")
        if text.startswith("$ "):
            return self._run_tool(role, text[2:])
        if text.startswith("! "):
            return self._run_statements(role, text[2:])
        self.require("BEGIN", role)
        outcome = self._run_statements(role, text)
        self.require("ROLLBACK; DEALLOCATE ALL" if "PREPARE" in text else "ROLLBACK", role)
        return outcome

    def _run_statements(self, role: str, text: str) -> Outcome:
        results = []
        for sql in privilege_cases.statements(text):
            results.append(self.of(role).simple(sql, COPY_DATA))
            if results[-1].error:
                break
        return Outcome.of(results)

    def _run_tool(self, role: str, command: str) -> Outcome:
        with tempfile.TemporaryDirectory(prefix="steno-privileges.") as directory:
            csv = pathlib.Path(directory) / "rows.csv"
            csv.write_text("id,note,secret\n1,one,x\n2,two,y\n")
            url = f"postgresql://{role}@127.0.0.1:{self.port}/%s?sslmode=disable"
            values = {"URL": url % "defaultdb", "SHOP_URL": url % "shop", "CSV": csv,
                      "DIRECTORY": f"{directory}/dump"}
            name, *arguments = (string.Template(word).substitute(values) for word in shlex.split(command))
            program = cluster.binary() if name == "steno" else logic_servers.PG_BIN / name
            result = subprocess.run([program, *arguments], stdin=subprocess.DEVNULL, capture_output=True,
                                    text=True, timeout=120)
        if result.returncode != 0:
            return Outcome("failed", disclosed=markers(result.stdout + result.stderr), message=result.stderr)
        return Outcome(OK, results=tuple(sorted(markers(result.stdout))), disclosed=markers(result.stderr))


class Matrix(contextlib.ExitStack):
    """All servers, with the roles and objects of schema.txt."""

    def __enter__(self) -> "Matrix":
        if logic_servers.PG_18_BIN is None:
            raise SystemExit("PostgreSQL 18 is missing: run tests/deploy/programs.py postgres18")
        with contextlib.ExitStack() as stack:
            servers = (logic_servers.StenoServer(), logic_servers.PostgresServer("autovacuum = off\n"),
                       logic_servers.PostgresServer("autovacuum = off\n", logic_servers.PG_18_BIN))
            self.steno, self.postgres, self.postgres_18 = (
                stack.enter_context(Sessions(stack.enter_context(server).port)) for server in servers)
            self._variables: privilege_cases.Variables = {}
            schema = self._read("schema", self._variables)
            for sessions in (self.steno, self.postgres, self.postgres_18):
                for sql in schema:
                    sessions.require(sql)
                sessions.of("owner")  # cases look for this session in pg_stat_activity
            self.push(stack.pop_all())
        return self

    def _read(self, name: str, variables: privilege_cases.Variables) -> list[str]:
        text = (privilege_cases.DIRECTORY / f"{name}.txt").read_text()
        return privilege_cases.read(text, variables, self._reference(name).require)

    def _reference(self, name: str) -> Sessions:
        return self.postgres_18 if name in FILES_OF_18 else self.postgres

    def known(self) -> dict[str, str]:
        """Returns Steno's status for each case that is known to differ."""
        entries = (line.split(" ", 1) for line in self._read("known", dict(self._variables)))
        return {case: status for status, case in entries}

    def run(self, name: str, match: str = "") -> list[Verdict]:
        if name == "past":
            return list(self._run_past(match))
        cases = [case for case in dict.fromkeys(self._read(name, dict(self._variables)))
                 if re.search(match, case)]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            oracle = pool.submit(lambda: [self._expected(name, case) for case in cases])
            got = [self.steno.run(case.partition(STATED)[0]) for case in cases]
            expected = oracle.result()
        statuses = collections.defaultdict(set)
        for case, outcome in zip(cases, expected):
            assert outcome.status != "42601", f"{case}: {outcome}"
            statuses[case.partition(": ")[2]].add(outcome.status)
        return [Verdict(case, agree(steno, postgres, statuses[case.partition(": ")[2]]), steno, str(postgres))
                for case, steno, postgres in zip(cases, got, expected)]

    def _expected(self, name: str, case: str) -> Outcome:
        status = case.partition(STATED)[2]
        return Outcome(status) if status else self._reference(name).run(case)

    def _run_past(self, match: str) -> Iterator[Verdict]:
        self.steno.require("CREATE ROLE app LOGIN")
        for name, case in tomllib.loads((privilege_cases.DIRECTORY / "past.toml").read_text()).items():
            if re.search(match, name):
                yield from self._run_past_case(name, case)
        self.steno.require("RESET search_path")

    def _run_past_case(self, name: str, case: dict) -> Iterator[Verdict]:
        def administer(text: str) -> None:
            for sql in privilege_cases.statements(text.replace("@", name)):
                self.steno.require(sql)

        administer("CREATE SCHEMA @; GRANT USAGE ON SCHEMA @ TO app; SET search_path = @;"
                   "CREATE TABLE t (id int, tenant text, secret text);"
                   "INSERT INTO t VALUES (1, 'open', 'secret-1'), (3, 'shut', 'secret-3')")
        administer(case.get("before", ""))
        then, = self.steno.require("SELECT hlc_timestamp()")
        snapshot, = self.steno.require("SELECT pg_export_snapshot()")
        administer(case["after"])
        self.steno.require(f"SET search_path = {name}", "app")
        read = case.get("read", "SELECT * FROM t").replace("@", name)
        texts = {"clause": f"{read} AS OF SYSTEM TIME {then}",
                 "transaction": f"SET TRANSACTION AS OF SYSTEM TIME {then}; {read}",
                 "snapshot": f"SET TRANSACTION SNAPSHOT '{snapshot}'; {read}"}
        shows = case.get("shows")
        for way in case.get("ways", PAST_WAYS):
            outcome = self.steno.run(f"app: {texts[way]}")
            if outcome.status == OK:
                agrees = shows is not None and outcome.shown() == set(shows)
            else:
                may_refuse = case.get("may_refuse", shows is None)
                agrees = may_refuse and outcome.status == DENIED and not outcome.shown()
            yield Verdict(f"past: {name} by {way}", agrees, outcome, DENIED if shows is None else str(shows))


def surprises(verdicts: list[Verdict], known: dict[str, str]) -> list[str]:
    """Returns the differences that are not known as they are, and the known ones that are gone."""
    found = []
    for verdict in verdicts:
        if verdict.agrees and verdict.case in known:
            found.append(f"agrees now, remove it from known.txt: {verdict.case}")
        elif not verdict.agrees and known.get(verdict.case) != verdict.steno.status:
            found.append(str(verdict))
    return found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--match", default="", metavar="REGEX", help="run only the cases that match")
    parser.add_argument("--all", action="store_true", help="list the known differences too")
    parser.add_argument("files", nargs="*", metavar="FILE")
    options = parser.parse_args()
    failed = False
    with Matrix() as matrix:
        known = {} if options.all else matrix.known()
        for name in options.files or FILES:
            verdicts = matrix.run(name, options.match)
            found = surprises(verdicts, known)
            print(*found, f"# {name}: {len(verdicts)} cases, {len(found)} listed", sep="\n", flush=True)
            failed = failed or bool(found)
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
