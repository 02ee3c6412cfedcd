"""Stand-in for the machines of a Kubernetes: runs the pods that the scheduler gives to them.

A pod is a network namespace on a bridge, with the environment, arguments, user, volume and readiness
probe that its specification says; the program under test stands for its image. A pod that comes back
has another address. dnsmasq serves the names of headless Services. Needs root, and a network and
mounts of its own.
"""

import collections
import datetime
import os
import pathlib
import signal
import subprocess
import threading
import time
import urllib.request

import control_plane
import manifests

DOMAIN = "svc.cluster.local"
LOOK_S = 0.1
# Until every machine of a cluster has heard that a pod is ready, or is not.
ENDPOINTS_LAG_S = 1.0


def run(*command: str) -> None:
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)}: {done.stdout.strip()}")


def timestamp() -> str:
    return datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


class Network:
    """A bridge, and the names of what is on it."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.hosts = directory / "hosts"
        self.next_address = 10
        for place in ("/run/netns", "/etc/netns", "/var/lib"):
            os.makedirs(place, exist_ok=True)
            run("mount", "-t", "tmpfs", "none", place)
        os.mkdir("/var/lib/steno")
        run("ip", "link", "set", "lo", "up")
        run("ip", "link", "add", "bridge0", "type", "bridge")
        run("ip", "addr", "add", "10.77.0.1/24", "dev", "bridge0")
        run("ip", "link", "set", "bridge0", "up")
        self.hosts.touch()
        self.server = subprocess.Popen(
            ["dnsmasq", "--keep-in-foreground", "--no-resolv", "--no-hosts", "--conf-file=/dev/null",
             f"--addn-hosts={self.hosts}", "--user=root", "--listen-address=10.77.0.1",
             "--bind-interfaces", "--local=/cluster.local/", "--local-ttl=5",
             f"--pid-file={directory}/dnsmasq.pid"])

    def add(self, name: str, scope: str) -> str:
        """A machine with a new address, which is returned. `scope`: the Kubernetes namespace."""
        number = self.next_address
        self.next_address += 1
        address = f"10.77.0.{number}"
        run("ip", "netns", "add", name)
        run("ip", "link", "add", f"pod{number}", "type", "veth", "peer", "name", "eth0", "netns", name)
        run("ip", "link", "set", f"pod{number}", "master", "bridge0", "up")
        run("ip", "-n", name, "addr", "add", f"{address}/24", "dev", "eth0")
        for device in ("eth0", "lo"):
            run("ip", "-n", name, "link", "set", device, "up")
        settings = pathlib.Path("/etc/netns") / name
        settings.mkdir(exist_ok=True)
        (settings / "resolv.conf").write_text(
            f"nameserver 10.77.0.1\nsearch {scope}.{DOMAIN} {DOMAIN} cluster.local\noptions ndots:5\n")
        return address

    def remove(self, name: str) -> None:
        # Its links go with it, at once and not when the kernel finds the time.
        run("ip", "-n", name, "link", "del", "eth0")
        run("ip", "netns", "del", name)

    def name(self, lines: list[str]) -> None:
        text = "".join(f"{line}\n" for line in lines)
        if text != self.hosts.read_text():
            self.hosts.write_text(text)
            self.server.send_signal(signal.SIGHUP)


class Pod(threading.Thread):
    """What a kubelet does with one pod, from its start until it is gone."""

    def __init__(self, pod: manifests.Object, kubelet: "Kubelet", before: "Pod | None") -> None:
        super().__init__(daemon=True)
        self.name = pod["metadata"]["name"]
        self.scope = pod["metadata"]["namespace"]
        self.path = f"/api/v1/namespaces/{self.scope}/pods/{self.name}"
        self.uid = pod["metadata"]["uid"]
        self.spec = pod["spec"]
        (self.container,) = self.spec["containers"]
        self.kubelet = kubelet
        self.before = before
        self.restarts = 0
        self.address = ""
        # Seconds that the process has to end, once the pod is to go; 0 for at once.
        self.grace_s: float | None = None
        self.forgotten = False

    def stop(self, grace_s: float) -> None:
        self.grace_s = grace_s

    def forget(self) -> None:
        """The pod was deleted by force."""
        self.forgotten = True
        self.grace_s = 0

    def run(self) -> None:
        if self.before is not None:  # has the same volume
            self.before.join()
        self.address = self.kubelet.network.add(self.name, self.scope)
        while True:
            process = self._launch([*self.container.get("command", ["steno"]),
                                    *self.container.get("args", [])])
            code = self._watch(process)
            if self.grace_s is not None or (code == 0 and self.spec["restartPolicy"] != "Always"):
                break
            self.restarts += 1
            time.sleep(1)
        self.kubelet.network.remove(self.name)
        if self.grace_s is None:
            self._tell("Succeeded", {"terminated": {"exitCode": 0}}, ready=False)
        elif not self.forgotten:
            self.kubelet.plane.delete_now(self.path, self.uid)

    def _launch(self, command: list[str]) -> "subprocess.Popen[bytes]":
        """Starts a command in the container."""
        user = self.spec["securityContext"]["runAsUser"]
        volume = self.kubelet.volume(self.scope, self.spec)
        os.chown(volume, user, user)
        fields = {"metadata.name": self.name, "metadata.namespace": self.scope, "metadata.uid": self.uid}
        environment = {"PATH": f"{self.kubelet.bin}:{os.environ['PATH']}",
                       **manifests.environment(self.container, fields)}
        inside = 'hostname "$0" && mount --bind "$1" /var/lib/steno && shift && exec "$@"'
        with open(self.kubelet.directory / f"{self.name}.log", "ab") as log:
            return subprocess.Popen(
                ["ip", "netns", "exec", self.name, "unshare", "--mount", "--uts", "sh", "-c", inside,
                 self.name, str(volume), "setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups",
                 "--no-new-privs", *command],
                env=environment, stdout=log, stderr=log)

    def _watch(self, process: "subprocess.Popen[bytes]") -> int:
        """Until the process has ended: its exit code."""
        running = {"running": {"startedAt": timestamp()}}
        self._tell("Running", running, ready=False)
        ready = False
        next_probe = time.monotonic()
        end = None
        while process.poll() is None:
            now = time.monotonic()
            if self.grace_s is not None and end is None:
                end = now + self.grace_s
                self._run_pre_stop_hook(end)
                if self.grace_s > 0:
                    process.terminate()
            if self.grace_s == 0 or (end is not None and now >= end):
                process.kill()
            if end is None and now >= next_probe:
                next_probe = now + self.container.get("readinessProbe", {}).get("periodSeconds", 10)
                if self._probe() != ready:
                    ready = not ready
                    self._tell("Running", running, ready)
            time.sleep(LOOK_S / 2)
        return process.returncode

    def _run_pre_stop_hook(self, end: float) -> None:
        hook = self.container.get("lifecycle", {}).get("preStop")
        if hook is None or self.grace_s == 0:
            return
        process = self._launch(hook["exec"]["command"])
        while process.poll() is None:
            if self.grace_s == 0 or time.monotonic() >= end:
                process.kill()
            time.sleep(LOOK_S / 2)

    def _probe(self) -> bool:
        probe = self.container.get("readinessProbe")
        if probe is None:
            return True
        (port,) = [port["containerPort"] for port in self.container["ports"]
                   if port["name"] == probe["httpGet"]["port"]]
        url = f"http://{self.address}:{port}{probe['httpGet']['path']}"
        try:
            with urllib.request.urlopen(url, timeout=probe["timeoutSeconds"]) as answer:
                return bool(answer.status == 200)
        except OSError:
            return False

    def _tell(self, phase: str, state: manifests.Object, ready: bool) -> None:
        if self.forgotten:
            return
        conditions = {"Initialized": True, "PodReadyToStartContainers": True, "ContainersReady": ready,
                      "Ready": ready}
        self.kubelet.plane.set_status(self.path, {
            "phase": phase, "podIP": self.address, "podIPs": [{"ip": self.address}],
            "conditions": [{"type": kind, "status": str(met), "lastTransitionTime": timestamp()}
                           for kind, met in conditions.items()],
            "containerStatuses": [{
                "name": self.container["name"], "image": self.container["image"], "imageID": "",
                "ready": ready, "started": True, "restartCount": self.restarts, "state": state}]}, self.uid)


class Kubelet(threading.Thread):
    """All machines, and what kube-proxy and the cluster's name server know."""

    def __init__(self, plane: control_plane.ControlPlane, directory: pathlib.Path, program: pathlib.Path,
                 machines: int) -> None:
        super().__init__(daemon=True)
        self.plane = plane
        self.directory = directory
        self.bin = directory / "bin"
        self.bin.mkdir()
        (self.bin / "steno").symlink_to(program)
        self.network = Network(directory)
        self.pods: dict[str, Pod] = {}
        self.stopped = threading.Event()
        # By Service: its ready pods, and since when.
        self.endpoints: dict[str, collections.deque[tuple[float, list[str]]]] = {}
        for number in range(machines):
            self._add_machine(f"machine-{number}")
        plane.create("/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": "disks",
                         "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
            "provisioner": "kubernetes.io/no-provisioner", "allowVolumeExpansion": True})

    def _add_machine(self, name: str) -> None:
        plenty = {"cpu": "64", "memory": "256Gi", "pods": "100"}
        self.plane.create("/api/v1/nodes", {"metadata": {
            "name": name, "labels": {"kubernetes.io/hostname": name}}})
        self.plane.set_status(f"/api/v1/nodes/{name}", {
            "capacity": plenty, "allocatable": plenty,
            "conditions": [{"type": "Ready", "status": "True", "reason": "Test",
                            "lastHeartbeatTime": timestamp(), "lastTransitionTime": timestamp()}]})
        (self.directory / f"disk-{name}").mkdir()
        self.plane.create("/api/v1/persistentvolumes", {
            "metadata": {"name": f"disk-{name}"},
            "spec": {"capacity": {"storage": "1Ti"}, "accessModes": ["ReadWriteOnce"],
                     "storageClassName": "disks", "persistentVolumeReclaimPolicy": "Retain",
                     "hostPath": {"path": str(self.directory / f"disk-{name}")}}})

    def volume(self, scope: str, spec: manifests.Object) -> pathlib.Path:
        """The directory of a pod's one claim, or an empty one."""
        for volume in spec.get("volumes", []):
            if "emptyDir" in volume:
                continue
            claim = volume["persistentVolumeClaim"]["claimName"]
            found = self.plane.get(f"/api/v1/namespaces/{scope}/persistentvolumeclaims/{claim}")
            return self.directory / str(found["spec"]["volumeName"])
        (self.directory / "empty").mkdir(exist_ok=True)
        return self.directory / "empty"

    def run(self) -> None:
        while not self.stopped.wait(LOOK_S):
            self._look_at_pods()
            self._look_at_services()

    def end(self) -> None:
        self.stopped.set()
        self.join()
        for pod in self.pods.values():
            pod.forget()
        for pod in self.pods.values():
            pod.join()
        self.network.server.terminate()
        self.network.server.wait()

    def _look_at_pods(self) -> None:
        found = {item["metadata"]["uid"]: item for item in self.plane.get("/api/v1/pods")["items"]}
        for uid, item in found.items():
            leaves = "deletionTimestamp" in item["metadata"]
            if uid in self.pods:
                if leaves:
                    self.pods[uid].stop(item["metadata"]["deletionGracePeriodSeconds"])
            elif "nodeName" in item["spec"] and not leaves:
                name = item["metadata"]["name"]
                before = [pod for pod in self.pods.values() if pod.name == name]
                self.pods[uid] = Pod(item, self, before[-1] if before else None)
                self.pods[uid].start()
        for uid, pod in self.pods.items():
            if uid not in found:
                pod.forget()

    def _look_at_services(self) -> None:
        names = []
        ready: dict[str, list[str]] = {}
        for part in self.plane.get("/apis/discovery.k8s.io/v1/endpointslices")["items"]:
            service = part["metadata"]["labels"].get("kubernetes.io/service-name")
            domain = f"{service}.{part['metadata']['namespace']}.{DOMAIN}"
            for endpoint in part["endpoints"] or []:
                if not endpoint["conditions"]["ready"]:
                    continue
                (address,) = endpoint["addresses"]
                ready.setdefault(service, []).append(address)
                if "service.kubernetes.io/headless" in part["metadata"]["labels"]:
                    host = f"{endpoint['hostname']}.{domain} " if "hostname" in endpoint else ""
                    names.append(f"{address} {host}{domain}")
        self.network.name(sorted(names))
        for service in {*ready, *self.endpoints}:
            history = self.endpoints.setdefault(service, collections.deque([(0.0, [])]))
            addresses = sorted(ready.get(service, []))
            if history[-1][1] != addresses:
                history.append((time.monotonic(), addresses))

    def addresses(self, service: str) -> list[str]:
        """The pods that clients of a Service are sent to: those that were ready a moment ago."""
        history = self.endpoints.get(service)
        if history is None:
            return []
        while len(history) > 1 and history[1][0] < time.monotonic() - ENDPOINTS_LAG_S:
            history.popleft()
        return history[0][1]
