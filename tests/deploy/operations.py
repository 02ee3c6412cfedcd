#!/usr/bin/python3
"""Follows the manual on three machines of its own, from the package to an upgrade.

    tests/deploy/operations.py

A machine is a Debian 12 under its own systemd, in its own network. What is typed there are the lines
of SECTIONS. Needs root, and build/steno_*.deb (tools/package).
"""

import contextlib
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

from harness import hosts

ROOT = pathlib.Path(__file__).resolve().parents[2]
SECTIONS = (("security.md", "Creating certificates"), ("installation.md", "Three machines, from the package"),
            ("upgrading.md", "Rolling upgrade"))
NAMES = "abc"
BOOT_S_MAX = 60
COMMAND_S_MAX = 180


def lines_to_type() -> list[str]:
    """The shell blocks of the sections, in order."""
    text = "".join((ROOT / "docs" / page).read_text().partition(f"## {title}\n")[2].partition("\n## ")[0]
                   for page, title in SECTIONS)
    return re.findall(r"^```sh\n(.*?)^```", text, re.MULTILINE | re.DOTALL)


def prepare(directory: pathlib.Path) -> pathlib.Path:
    """A root with the package installed, and the next version of it at /next.deb."""
    script = """
      source tests/deploy/machine.sh
      unpack "$0"
      install_in "$0" /steno.deb
    """
    directory.mkdir()
    subprocess.run(["bash", "-euo", "pipefail", "-c", script, directory], cwd=ROOT, check=True)
    return directory


class Machine:
    def __init__(self, name: str, root: pathlib.Path, network: hosts.Host, names: str) -> None:
        self.name = name
        self.root = root
        (root / "etc/hostname").write_text(f"{name}\n")
        # The second line as Debian's installer writes it.
        (root / "etc/hosts").write_text(f"127.0.0.1 localhost\n127.0.1.1 {name}.example {name}\n{names}")
        (root / "etc/machine-id").write_text("")
        with open(root / "boot.log", "wb") as log:
            self.process = subprocess.Popen(
                ["systemd-nspawn", "--quiet", f"--directory={root}", "--boot", "--register=no",
                 "--keep-unit", f"--machine={name}",
                 f"--network-namespace-path=/run/netns/{network.namespace}"], stdout=log, stderr=log)

    def run(self, command: str, timeout_s: float = COMMAND_S_MAX) -> str:
        """What root types; its output."""
        init = subprocess.run(["pgrep", "--parent", str(self.process.pid), "--newest"],
                              capture_output=True, text=True, check=True).stdout.strip()
        done = subprocess.run(
            ["nsenter", "--all", "--target", init, "env", "-i", "HOME=/root",
             "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "bash", "-ec", f"cd; {command}"],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=timeout_s)
        if done.returncode != 0:
            raise SystemExit(f"{self.name}: {command.strip()}\nended with {done.returncode}: {done.stdout}")
        return done.stdout

    def wait_until_up(self) -> None:
        deadline = time.monotonic() + BOOT_S_MAX
        while True:
            with contextlib.suppress(SystemExit, subprocess.CalledProcessError):
                self.run("systemctl is-active dbus")
                return
            if time.monotonic() > deadline:
                raise SystemExit(f"{self.name} does not start within {BOOT_S_MAX} s")
            time.sleep(0.2)

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()


def check(condition: bool, what: str) -> None:
    if not condition:
        raise SystemExit(what)


def follow(machines: list[Machine]) -> None:
    certificates, settings, init, restart, wait, finalize = lines_to_type()
    first = machines[0]

    def sql(text: str, machine: Machine = first) -> str:
        return first.run(f'steno sql --certs-dir=certs --host={machine.name} -t -A -c "{text}"').strip()

    first.run(certificates)
    for machine in machines:
        shutil.copytree(first.root / "root" / machine.name, machine.root / "etc/steno/certs")
        machine.run(settings)
    print(first.run(init))
    listed = first.run("steno node ls --certs-dir=certs --host=a:26257")
    for name in NAMES:
        check(f" {name}.example:5433 " in listed, f"clients are not told of {name}: {listed}")
    sql("CREATE TABLE kept (name text PRIMARY KEY)")

    process = "systemctl show --property=MainPID --value steno"
    before = [machine.run(process) for machine in machines]
    for machine in machines:
        said = machine.run("DEBIAN_FRONTEND=noninteractive apt install -y /next.deb")
        check("systemctl restart steno" in said, f"the upgrade does not say what is left to do: {said}")
    check(before == [machine.run(process) for machine in machines], "the upgrade restarted a node")
    for machine in machines:
        began = time.monotonic()
        machine.run(restart)
        first.run(wait)
        print(f"{machine.name} is upgraded after {time.monotonic() - began:.1f} s")
        sql(f"INSERT INTO kept VALUES ('{machine.name}')", machine)
    for machine in machines:
        check(sql("SELECT count(*) FROM kept", machine) == str(len(machines)), "a row is lost")
    print(first.run(finalize))


def main() -> int:
    directory = pathlib.Path(tempfile.mkdtemp(prefix="steno-machines."))
    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, directory)
        first = prepare(directory / NAMES[0])
        networks = stack.enter_context(hosts.Hosts(len(NAMES)))
        names = "".join(f"{networks[i].address} {name}.example {name}\n" for i, name in enumerate(NAMES))
        roots = [first]
        for name in NAMES[1:]:
            roots.append(directory / name)
            subprocess.run(["cp", "-a", "--reflink=auto", first, roots[-1]], check=True)
        machines = []
        for i, (name, root) in enumerate(zip(NAMES, roots)):
            machines.append(Machine(name, root, networks[i], names))
            stack.callback(machines[-1].stop)
        for machine in machines:
            machine.wait_until_up()
        follow(machines)
    print(f"operations: {len(NAMES)} machines installed, initialized and upgraded by the page's lines")
    return 0


if __name__ == "__main__":
    sys.exit(main())
