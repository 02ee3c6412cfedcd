"""A Kubernetes without machines: API server, controllers and scheduler, as they are released.

    with ControlPlane(directory) as plane:
        plane.type("kubectl get pods")
        plane.get("/api/v1/pods")

They listen on free ports of 127.0.0.1.
"""

import json
import os
import pathlib
import ssl
import subprocess
import time
import types
import typing
import urllib.error
import urllib.request

import manifests
from harness import programs
from harness.cluster import free_ports

PROGRAMS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl", "helm")
START_S_MAX = 120
COMMAND_S_MAX = 300
TOKEN = "operator"


class ControlPlane:
    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory
        self.processes: list[subprocess.Popen[bytes]] = []
        found = {str(pathlib.Path(programs.find(name)).parent): None for name in PROGRAMS}
        # HOME: helm and kubectl keep caches there.
        self.environment = {"PATH": ":".join([*found, os.environ["PATH"]]), "HOME": str(directory),
                            "KUBECONFIG": str(directory / "config")}

    def __enter__(self) -> "ControlPlane":
        try:
            self._start_servers()
        except BaseException:
            self.__exit__(None, None, None)
            raise
        return self

    def _start_servers(self) -> None:
        api_port, etcd_port, peer_port = free_ports(3)
        self.server = f"https://127.0.0.1:{api_port}"
        etcd = f"http://127.0.0.1:{etcd_port}"
        (self.directory / "tokens.csv").write_text(f"{TOKEN},operator,operator,system:masters\n")
        subprocess.run(["openssl", "genrsa", "-out", "accounts.key"], cwd=self.directory, check=True,
                       capture_output=True)
        self._start("etcd", "--data-dir=etcd", "--unsafe-no-fsync=true", f"--listen-client-urls={etcd}",
                    f"--advertise-client-urls={etcd}", f"--listen-peer-urls=http://127.0.0.1:{peer_port}")
        self._start("kube-apiserver", f"--etcd-servers={etcd}", "--bind-address=127.0.0.1",
                    f"--secure-port={api_port}",
                    "--advertise-address=127.0.0.1", "--cert-dir=certificates",
                    "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
                    "--service-cluster-ip-range=10.96.0.0/16", "--service-account-issuer=https://kubernetes",
                    "--service-account-key-file=accounts.key",
                    "--service-account-signing-key-file=accounts.key")
        self._wait_until_ready()
        self._start("kube-controller-manager", "--kubeconfig=config", "--secure-port=0",
                    "--leader-elect=false", "--use-service-account-credentials",
                    "--service-account-private-key-file=accounts.key",
                    # Nobody renews the machines' leases.
                    "--node-monitor-grace-period=24h")
        self._start("kube-scheduler", "--kubeconfig=config", "--secure-port=0", "--leader-elect=false")

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: types.TracebackType | None) -> None:
        for process in reversed(self.processes):
            process.kill()
            process.wait()

    def _start(self, name: str, *arguments: str) -> None:
        with open(self.directory / f"{name}.log", "wb") as log:
            self.processes.append(subprocess.Popen([programs.find(name), *arguments], stdout=log, stderr=log,
                                                   cwd=self.directory, env=self.environment))

    def _wait_until_ready(self) -> None:
        certificate = self.directory / "certificates/apiserver.crt"
        deadline = time.monotonic() + START_S_MAX
        while True:
            try:
                self.tls = ssl.create_default_context(cafile=certificate)
                self.request("GET", "/readyz")
                break
            except OSError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.1)
        (self.directory / "config").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "operator"}}],
            "users": [{"name": "operator", "user": {"token": TOKEN}}],
            "clusters": [{"name": "test", "cluster": {"server": self.server,
                                                      "certificate-authority": str(certificate)}}]}))

    def request(self, method: str, path: str, body: manifests.Object | None = None,
                form: str = "application/json") -> bytes:
        request = urllib.request.Request(
            self.server + path, method=method, data=None if body is None else json.dumps(body).encode(),
            headers={"Authorization": f"Bearer {TOKEN}", "Content-Type": form})
        with urllib.request.urlopen(request, timeout=10, context=self.tls) as answer:
            return typing.cast(bytes, answer.read())

    def get(self, path: str) -> manifests.Object:
        return typing.cast(manifests.Object, json.loads(self.request("GET", path)))

    def create(self, path: str, item: manifests.Object) -> None:
        self.request("POST", path, item)

    def set_status(self, path: str, status: manifests.Object, uid: str = "") -> None:
        """Changes what `status` names, and leaves the rest. `uid`: of no other object than this."""
        named = {"metadata": {"uid": uid}} if uid else {}
        self._change_if_there("PATCH", path, "/status", {**named, "status": status}, uid)

    def delete_now(self, path: str, uid: str) -> None:
        now = {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}}
        self._change_if_there("DELETE", path, "", now, uid)

    def _change_if_there(self, method: str, path: str, part: str, body: manifests.Object, uid: str) -> None:
        """Somebody else may have deleted it a moment ago, and another may have its name."""
        form = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        try:
            self.request(method, path + part, body, form)
        except urllib.error.HTTPError as error:
            if error.code != 404 and not (uid and self._is_gone(path, uid)):
                raise

    def _is_gone(self, path: str, uid: str) -> bool:
        try:
            return bool(self.get(path)["metadata"]["uid"] != uid)
        except urllib.error.HTTPError as error:
            return error.code == 404

    def type(self, line: str) -> str:
        """What an operator types in the checkout; the output."""
        done = subprocess.run(["bash", "-c", line], cwd=manifests.ROOT, env=self.environment, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=COMMAND_S_MAX)
        if done.returncode != 0:
            raise RuntimeError(f"{line}\nended with {done.returncode}: {done.stdout}")
        return done.stdout
