"""Rolling updates of deploy/kubernetes/steno.yaml under Kubernetes' own controllers.

There are no machines, so no pod runs: the test sets each pod's readiness. test_manifests.py checks
the probes against real nodes.
"""

import datetime
import pathlib
import sys
import tempfile
import unittest
import urllib.error

import control_plane
import manifests
import programs

sys.path.insert(0, str(manifests.ROOT / "tests/cluster"))

from cluster import wait_until  # noqa: E402
from prerequisites import requires  # noqa: E402

TIMEOUT_S = 120
PODS = "/api/v1/namespaces/default/pods"
NODES = ["steno-0", "steno-1", "steno-2"]
CHECK = "replication-check"
CONTROLLER = "system:serviceaccount:kube-system:statefulset-controller"


@requires(all(map(programs.installed, control_plane.PROGRAMS)), "Kubernetes' servers")
class Updates(unittest.TestCase):
    def setUp(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.plane = self.enterContext(control_plane.ControlPlane(directory))
        self.kubectl(f"apply -f {manifests.PLAIN}")

    def kubectl(self, arguments):
        return self.plane.type(f"kubectl {arguments}")

    def pods(self):
        """The nodes by name, and the replication check."""
        found = {}
        for pod in self.plane.get(PODS)["items"]:
            component = pod["metadata"]["labels"].get("app.kubernetes.io/component")
            if component is not None:
                found[pod["metadata"]["name"] if component == "node" else component] = pod
        return found

    def image(self, name):
        pod = self.pods().get(name)
        return pod and pod["spec"]["containers"][0]["image"]

    def set_ready(self, ready, *names):
        # Longer ago than minReadySeconds.
        since = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=1)
        condition = {"type": "Ready", "status": str(ready), "lastTransitionTime": f"{since:%FT%TZ}"}
        for name in names:
            pod = wait_until(lambda: self.pods().get(name), TIMEOUT_S, f"pod {name}")
            self.plane.set_status(f"{PODS}/{pod['metadata']['name']}",
                                  {"phase": "Running", "conditions": [condition]})

    def is_protected(self, name):
        """Whether the API server would deny the controller's deletion of this pod."""
        try:
            self.plane.request("DELETE", f"{PODS}/{name}?dryRun=All", user=CONTROLLER)
            return False
        except urllib.error.HTTPError as error:
            return "the update waits" in error.read().decode()

    def was_denied(self, name):
        log = (self.plane.directory / "kube-controller-manager.log").read_text()
        return any(name in line and "the update waits" in line for line in log.splitlines())

    def assert_update_waits_at(self, name):
        wait_until(lambda: self.was_denied(name) or self.image(name) == "steno:next", TIMEOUT_S,
                   f"the controller reaches {name}")
        self.assertNotEqual("steno:next", self.image(name))

    def wait_for_image(self, name, image):
        wait_until(lambda: self.image(name) == image, TIMEOUT_S, f"{name} has {image}")

    def test_an_update_takes_no_second_pod_down(self):
        self.set_ready(True, "steno-1", "steno-2", CHECK)
        self.set_ready(False, "steno-0")
        wait_until(lambda: self.is_protected("steno-2"), TIMEOUT_S, "the policy is in effect")
        self.kubectl("set image statefulset/steno steno=steno:next")
        self.assert_update_waits_at("steno-2")

        self.set_ready(True, "steno-0")
        self.wait_for_image("steno-2", "steno:next")

        # The new pod serves, but has not caught up.
        self.set_ready(False, CHECK)
        wait_until(lambda: self.is_protected("steno-1"), TIMEOUT_S, "the budget is used up")
        self.set_ready(True, "steno-2")
        self.assert_update_waits_at("steno-1")
        self.set_ready(True, CHECK)
        self.wait_for_image("steno-1", "steno:next")

        # A pod that is down is replaced although the budget is used up.
        self.set_ready(False, CHECK, "steno-2")
        self.kubectl("set image statefulset/steno steno=steno:fixed")
        self.wait_for_image("steno-2", "steno:fixed")
        self.set_ready(True, CHECK)
        for name in reversed(NODES):
            self.wait_for_image(name, "steno:fixed")
            self.set_ready(True, name)

        self.kubectl("scale statefulset/steno --replicas=0")
        wait_until(lambda: list(self.pods()) == [CHECK], TIMEOUT_S, "all nodes are deleted")


if __name__ == "__main__":
    unittest.main()
