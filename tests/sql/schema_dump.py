"""Dumps a database with pg_dump, and restores it into another one on the same server."""

import difflib
import re
import subprocess

from harness import logic_servers, wire

MARKER = re.compile(r"\x02[a-z]\d")


class DumpError(Exception):
    pass


def _run(program: str, port: int, database: str, *arguments: str, script: str = "") -> str:
    connection = wire.Connection(port, "root", database)
    is_18 = int(connection.simple("SHOW server_version_num").rows[0][0]) >= 160000
    connection.close()
    directory = logic_servers.PG_18_BIN if is_18 else logic_servers.PG_BIN
    done = subprocess.run([f"{directory}/{program}", "-h", "127.0.0.1", "-p", str(port), "-U", "root",
                           "-d", database, *arguments], input=script, capture_output=True, text=True)
    if done.returncode != 0:
        raise DumpError(f"{program}: {done.stderr}")
    return done.stdout


def dump(port: int, database: str) -> str:
    text = _run("pg_dump", port, database, "--schema-only", "--no-subscriptions")
    if marker := MARKER.search(text):
        raise DumpError(f"the dump has a marker: {text[max(0, marker.start() - 80):marker.end() + 20]!r}")
    return re.sub(r"^\\(un)?restrict .*\n", "", text, flags=re.MULTILINE)


def restore(port: int, database: str, script: str) -> None:
    _run("psql", port, database, "-X", "-q", "-v", "ON_ERROR_STOP=1", script=script)


def check_round_trip(port: int, source: str, target: str) -> None:
    """`target` must be empty. Its dump may differ in text, but must create the same objects."""
    first = dump(port, source)
    restore(port, target, first)
    before, after = (sorted(re.findall(r"^-- Name: .*", text, re.MULTILINE))
                     for text in (first, dump(port, target)))
    _check_equal(before, after, "dumped", "restored")


def check_same(port: int, original: str, copy: str) -> None:
    before, after = (dump(port, database).splitlines() for database in (original, copy))
    _check_equal(before, after, original, copy)


def _check_equal(before: list[str], after: list[str], old_name: str, new_name: str) -> None:
    if before != after:
        raise DumpError("\n".join(difflib.unified_diff(before, after, old_name, new_name, lineterm="")))
