"""Clients of one node that append to lists and read them, for append_history.py.

    append_client.py PORT FIRST     until its input ends; each transaction is a line of JSON

Values are counted from FIRST on.
"""

import itertools
import json
import random
import sys
import threading
import time

from harness import wire

CLIENTS = 3
LISTS = 8
RETRY_S = 0.2
# COMMIT has done nothing where it fails with one of these; any other error leaves it open.
UNDONE = ("40001", "40P01")


class Failed(Exception):
    """The server refused; what it said is the SQLSTATE."""


def ask(connection: wire.Connection, sql: str) -> wire.Result:
    result = connection.simple(sql)
    if result.error:
        raise Failed(result.error["C"])
    return result


def work(connection: wire.Connection, values: "itertools.count[int]", done: dict) -> None:
    """Runs a transaction up to its commit."""
    ask(connection, "BEGIN")
    for _ in range(random.randint(1, 4)):
        key = random.randrange(LISTS)
        appends = random.random() < 0.5
        lock = " FOR UPDATE" if appends and random.random() < 0.5 else ""
        row = ask(connection, f"SELECT elements FROM lists WHERE id = {key}{lock}").rows[0][0]
        done["reads"].append((key, [int(element) for element in row.strip("{}").split(",") if element]))
        if appends:
            value = next(values)
            done["appends"].append((key, value))
            ask(connection, f"UPDATE lists SET elements = elements || {value} WHERE id = {key}")


def client(port: int, values: "itertools.count[int]", stop: threading.Event) -> None:
    connection = None
    while not stop.is_set():
        done: dict = {"outcome": "failed", "reads": [], "appends": []}
        try:
            connection = connection or wire.Connection(port, "root", "defaultdb")
            work(connection, values, done)
            done["outcome"] = "unknown"
            ask(connection, "COMMIT")
            done["outcome"] = "ok"
        except wire.ConnectionLost:
            connection = None
            time.sleep(RETRY_S)
        except Failed as error:
            if str(error) in UNDONE:
                done["outcome"] = "failed"
            try:
                connection.simple("ROLLBACK")
            except wire.ConnectionLost:
                connection = None
        sys.stdout.write(json.dumps(done) + "\n")


def main() -> None:
    port, first = map(int, sys.argv[1:])
    values = itertools.count(first)
    stop = threading.Event()
    threads = [threading.Thread(target=client, args=(port, values, stop)) for _ in range(CLIENTS)]
    for thread in threads:
        thread.start()
    sys.stdin.read()
    stop.set()
    for thread in threads:
        thread.join()


if __name__ == "__main__":
    main()
