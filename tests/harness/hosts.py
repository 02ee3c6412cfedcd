"""Several machines on this one: each has a network of its own, a name, and the others' names.

    with Hosts(3) as hosts:
        hosts[0].run("steno", "start", ...)   # on host1, 10.0.0.1

All are behind the name `all`, too. Needs root, as `ip netns` does. Nothing outside of them is reached.
"""

import os
import pathlib
import subprocess
import tempfile

_SETUP = 'mount --bind "$1" /etc/hosts && hostname "$2" && shift 2 && exec "$@"'


class Host:
    """One machine. Processes on it are started by what `command` returns."""

    def __init__(self, switch: str, namespace: str, name: str, address: str,
                 names: pathlib.Path) -> None:
        self._switch = switch
        self.namespace = namespace
        self.name = name
        self.address = address
        self._names = names

    def command(self, *arguments: str) -> list[str]:
        return ["ip", "netns", "exec", self.namespace, "unshare", "--uts", "--mount", "sh", "-c", _SETUP,
                "sh", str(self._names), self.name, *arguments]

    def cut(self) -> None:
        """Nothing reaches it, or comes from it, until mend()."""
        _ip("-n", self._switch, "link", "set", self.name, "down")

    def mend(self) -> None:
        _ip("-n", self._switch, "link", "set", self.name, "up")

    def drop_large_packets(self) -> None:
        """Its switch port gets a smaller MTU, of which no sender learns."""
        _ip("-n", self._switch, "link", "set", self.name, "mtu", "1000")

    def run(self, *arguments: str, timeout_s: float = 90) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(self.command(*arguments), capture_output=True, text=True,
                              timeout=timeout_s, check=False)


class Hosts:
    """A context manager: leaving it removes the networks. End what runs there before."""

    def __init__(self, count: int) -> None:
        prefix = f"steno-{os.getpid()}"
        self._switch = f"{prefix}-switch"
        self._directory = tempfile.TemporaryDirectory(prefix="steno-hosts.")
        names = pathlib.Path(self._directory.name) / "hosts"
        self._hosts = [Host(self._switch, f"{prefix}-{i}", f"host{i}", f"10.0.0.{i}", names)
                       for i in range(1, count + 1)]
        names.write_text("127.0.0.1 localhost\n" + "".join(
            f"{host.address} {host.name}\n{host.address} all\n" for host in self._hosts),
            encoding="ascii")

    def __getitem__(self, index: int) -> Host:
        return self._hosts[index]

    def __len__(self) -> int:
        return len(self._hosts)

    def __enter__(self) -> "Hosts":
        _ip("netns", "add", self._switch)
        _ip("-n", self._switch, "link", "add", "switch", "type", "bridge")
        _ip("-n", self._switch, "link", "set", "switch", "up")
        for host in self._hosts:
            _ip("netns", "add", host.namespace)
            _ip("-n", host.namespace, "link", "add", "eth0", "type", "veth", "peer", host.name,
                "netns", self._switch)
            _ip("-n", self._switch, "link", "set", host.name, "master", "switch", "up")
            _ip("-n", host.namespace, "address", "add", f"{host.address}/24", "dev", "eth0")
            # A batch of segments would pass any MTU.
            _ip("-n", host.namespace, "link", "set", "eth0", "gso_max_segs", "1")
            for device in ("lo", "eth0"):
                _ip("-n", host.namespace, "link", "set", device, "up")
        return self

    def __exit__(self, *_: object) -> None:
        for namespace in [host.namespace for host in self._hosts] + [self._switch]:
            subprocess.run(["ip", "netns", "delete", namespace], check=False)
        self._directory.cleanup()


def _ip(*arguments: str) -> None:
    subprocess.run(["ip", *arguments], check=True)
