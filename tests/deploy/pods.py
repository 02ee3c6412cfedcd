#!/usr/bin/python3
"""Follows docs/kubernetes.md: from `helm install` to an upgrade, and to the loss of all pods.

    STENO=build/release/steno tests/deploy/pods.py

Kubernetes' own servers decide what runs where and when (control_plane.py); kubelet.py runs it. Clients
write all the time, each time over a new connection. Ends with 1 if one was refused, or had to wait for
more than a second, while anything but the loss of all pods went on. Needs root, and what tools/setup
--deploy installs.
"""

import collections
import collections.abc
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time

import psycopg2  # type: ignore[import]

import control_plane
import kubelet
import manifests

STENO = pathlib.Path(os.environ.get("STENO", manifests.ROOT / "build/release/steno")).resolve()
PAGE = "".join((manifests.ROOT / "docs" / name).read_text() for name in ("installation.md", "kubernetes.md"))
# Says that the process has a network and mounts of its own.
INSIDE = "--inside"
MACHINES = 6
SETTLE_S = 5
GAP_S_MAX = 1.0
STARTED = time.monotonic()


def say(text: str) -> None:
    print(f"{time.monotonic() - STARTED:7.2f}  {text}", flush=True)


class Client(threading.Thread):
    """Writes rows all the time, each over a new connection to some pod of the Service."""

    def __init__(self, machines: kubelet.Kubelet) -> None:
        super().__init__(daemon=True)
        self.machines = machines
        self.stopped = False
        self.reset()

    def reset(self) -> None:
        self.rows = 0
        self.gap_s = 0.0
        self.gap_ended = ""
        self.errors: collections.Counter[str] = collections.Counter()
        self.last = time.monotonic()

    def run(self) -> None:
        while not self.stopped:
            pods = self.machines.addresses("steno-sql")
            if not pods:
                self.errors["no pod is ready"] += 1
                time.sleep(0.1)
                continue
            pod = random.choice(pods)
            try:
                sql(pod, "INSERT INTO written VALUES (gen_random_uuid())")
                self.rows += 1
                gap_s = time.monotonic() - self.last
                self.last += gap_s
                if gap_s > self.gap_s:
                    self.gap_s = gap_s
                    self.gap_ended = f"{kubelet.timestamp()} at {pod}"
            except psycopg2.Error as error:
                self.errors[str(error).strip().splitlines()[0][-90:]] += 1
            time.sleep(0.01)

    def report(self, during: str) -> bool:
        """Whether nobody was refused, and nobody had to wait."""
        gap_s = max(self.gap_s, time.monotonic() - self.last)
        say(f"{during}: {self.rows} rows, longest gap {gap_s:.2f} s until {self.gap_ended}, "
            f"errors {dict(self.errors)}")
        good = not self.errors and gap_s <= GAP_S_MAX and self.rows > 0
        self.reset()
        return good


def sql(address: str, text: str) -> str:
    connection = psycopg2.connect(host=address, port=5432, user="root", dbname="defaultdb",
                                  connect_timeout=5)
    try:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(text)
        return str(cursor.fetchone()[0]) if cursor.description else ""
    finally:
        connection.close()


class Operator:
    """Types what the page says."""

    def __init__(self, plane: control_plane.ControlPlane, machines: kubelet.Kubelet) -> None:
        self.plane = plane
        self.machines = machines

    def type(self, line: str, **words: str) -> str:
        """A line of the page, with `words` for what it leaves open."""
        if line not in PAGE:
            raise RuntimeError(f"the manual does not have: {line}")
        for word, meaning in words.items():
            line = line.replace(word, meaning)
        return self.plane.type(line)

    def enlarge_volumes(self, size: str) -> None:
        """By the commands that `helm status` prints."""
        notes = self.type("helm status steno")
        notes = notes.partition("Larger volumes")[2]
        commands = re.findall(r"^  ((?:kubectl|helm) .*)$", notes, re.MULTILINE)
        if len(commands) < 3:
            raise RuntimeError(f"there are no commands for larger volumes: {notes}")
        for command in commands:
            self.plane.type(command.replace("SIZE", size).replace("CHART", "deploy/chart"))

    def apply(self, values: str) -> None:
        """As a tool does it that neither looks anything up nor waits for a hook."""
        self.plane.type(f"helm template steno deploy/chart --set insecure=true,{values} | kubectl apply -f -")

    def wait(self) -> None:
        """Until all pods are of the latest specification, and ready."""
        self.plane.type("kubectl rollout status statefulset/steno --timeout=240s")
        time.sleep(2 * kubelet.ENDPOINTS_LAG_S)

    def pods(self) -> dict[str, str]:
        """The nodes' names and what tells one pod from the next of that name."""
        selector = "labelSelector=app.kubernetes.io/component=node"
        return {pod["metadata"]["name"]: pod["metadata"]["uid"]
                for pod in self.plane.get(f"/api/v1/pods?{selector}")["items"]}

    def rows(self) -> str:
        """What a client finds, as soon as it finds anything."""
        deadline = time.monotonic() + 60
        while True:
            try:
                address = random.choice(self.machines.addresses("steno-sql"))
                return sql(address, "SELECT count(*) FROM written")
            except (IndexError, psycopg2.Error):
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.05)


def check(condition: bool, what: str) -> None:
    if not condition:
        raise RuntimeError(what)


def test_changes(operator: Operator, client: Client) -> bool:
    """What a client must not notice."""
    good = True

    def during(what: str, change: collections.abc.Callable[[], object]) -> None:
        nonlocal good
        client.reset()
        change()
        operator.wait()
        good = client.report(what) and good

    during("quiet", lambda: time.sleep(SETTLE_S))
    before = operator.pods()
    during("upgrade", lambda: operator.type(
        "helm upgrade steno deploy/chart --reset-then-reuse-values --set image=IMAGE", IMAGE="steno:next"))
    upgraded = operator.pods()
    check(not set(before.values()) & set(upgraded.values()), "a pod was not replaced")
    during("two more nodes", lambda: operator.type(
        "helm upgrade steno deploy/chart --reset-then-reuse-values --set nodes=5"))
    more = operator.pods()
    check(len(more) == 5 and upgraded.items() <= more.items(), "adding nodes restarted others")
    during("larger volumes", lambda: operator.enlarge_volumes("20Gi"))
    check(operator.pods() == more, "larger volumes restarted a node")
    during("a machine is drained", lambda: operator.plane.type(
        "kubectl drain --timeout=200s $(kubectl get pod steno-0 -o jsonpath='{.spec.nodeName}')"))
    during("two nodes are removed", lambda: operator.plane.type(
        "helm upgrade steno deploy/chart --reset-then-reuse-values --set nodes=3 && "
        "kubectl wait --for=delete pod/steno-3 pod/steno-4 --timeout=90s"))
    check(len(operator.pods()) == 3, "a removed node still has a pod")
    return good


def test_declared_scaling(operator: Operator, rows: str) -> None:
    """The added pods get the volumes of decommissioned nodes."""
    splits = ", ".join(f"('{digit:x}0000000-0000-0000-0000-000000000000')" for digit in range(1, 16))
    sql(operator.machines.addresses("steno-sql")[0], f"ALTER TABLE written SPLIT AT VALUES {splits}")
    for nodes in 5, 3, 5:
        operator.apply(f"image=steno:next,nodes={nodes}")
        if nodes == 3:
            operator.plane.type("kubectl wait --for=delete pod/steno-3 pod/steno-4 --timeout=240s")
        operator.wait()
        check(operator.rows() == rows, f"rows are lost with {nodes} nodes")
        members = sql(operator.machines.addresses("steno-sql")[0], "SELECT count(*) FROM steno.nodes")
        check(members == str(nodes), f"the cluster has {members} nodes instead of {nodes}")


def test(operator: Operator) -> bool:
    operator.plane.type("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted")
    operator.type("helm install steno deploy/chart --set insecure=true --set image=IMAGE",
                  IMAGE="steno:first")
    operator.wait()
    say("installed")
    check(not any(pod.restarts for pod in operator.machines.pods.values()), "a pod had to start twice")
    sql(operator.machines.addresses("steno-sql")[0], "CREATE TABLE written (id uuid PRIMARY KEY)")
    client = Client(operator.machines)
    client.start()
    good = test_changes(operator, client)
    client.stopped = True
    client.join()

    rows = operator.rows()
    say(f"all pods are lost at once, with {rows} rows")
    operator.plane.type("kubectl delete pods --all --force --grace-period=0")
    while operator.machines.addresses("steno-sql"):
        time.sleep(0.05)
    check(operator.rows() == rows, "rows are lost")
    say("all are back")
    operator.wait()

    operator.plane.type("helm uninstall steno")
    operator.plane.type("kubectl wait --for=delete pod --selector=app.kubernetes.io/name=steno --timeout=90s")
    # Not the plain manifest, because this kubelet mounts no Secrets.
    operator.plane.type("helm template steno deploy/chart --no-hooks --set insecure=true | "
                        "kubectl apply -f -")
    operator.wait()
    check(operator.rows() == rows, "the cluster is not the one that was uninstalled")
    say("uninstalled, installed without helm, and the rows are there")
    operator.type("kubectl set image statefulset/steno steno=IMAGE", IMAGE="steno:next")
    operator.wait()
    check(operator.rows() == rows, "rows are lost")
    test_declared_scaling(operator, rows)
    return good


def main() -> int:
    if sys.argv[1:] != [INSIDE]:
        for name in control_plane.PROGRAMS:
            control_plane.programs.find(name)
        inside = ["unshare", "--net", "--mount", sys.executable, "-B", __file__, INSIDE]
        return subprocess.run(inside).returncode
    directory = pathlib.Path(tempfile.mkdtemp(prefix="steno-pods."))
    directory.chmod(0o755)
    failures = []

    def fail(details: threading.ExceptHookArgs) -> None:
        failures.append(details)
        threading.__excepthook__(details)

    threading.excepthook = fail
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with control_plane.ControlPlane(directory) as plane:
        machines = kubelet.Kubelet(plane, directory, STENO, MACHINES)
        machines.start()
        try:
            good = test(Operator(plane, machines))
        finally:
            machines.end()
    if failures or not good:
        what = "the test broke" if failures else "clients noticed"
        print(f"{what}; logs are in {directory}", file=sys.stderr)
        return 1
    shutil.rmtree(directory)
    return 0


if __name__ == "__main__":
    sys.exit(main())
