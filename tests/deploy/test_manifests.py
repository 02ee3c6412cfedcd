"""What deploy/ says to the program, the program understands."""

import json
import os
import re
import subprocess
import sys
import unittest

import manifests

sys.path.insert(0, str(manifests.ROOT / "tests/cluster"))

import cluster as c  # noqa: E402

STENO = os.environ["STENO_BINARY"]


def steno(*arguments: str) -> str:
    return subprocess.run([STENO, *arguments], check=True, capture_output=True, text=True).stdout


class Manifests(unittest.TestCase):
    def test_plain_file_is_the_rendered_chart(self) -> None:
        """Needs no helm; chart.py compares the text."""
        plain = manifests.PLAIN.read_text()
        said = manifests.DIGEST.search(plain)
        assert said is not None
        self.assertEqual(said[1], manifests.digest(plain), "run tests/deploy/chart.py --update")

    def test_settings_of_nodes(self) -> None:
        node = manifests.container(manifests.only(manifests.load(), "StatefulSet"))
        known = re.findall(r"Env:(STENO_\w+)", steno("help", *node["args"]))
        fields = {"metadata.name": "steno-0", "metadata.namespace": "default"}
        names = [name for name in manifests.environment(node, fields) if name.startswith("STENO_")]
        self.assertGreater(len(names), 5)
        self.assertEqual([name for name in names if name not in known], [])

    def test_flags_of_init(self) -> None:
        init = manifests.container(manifests.only(manifests.load(), "Job"))
        command, *flags = init["args"]
        known = steno("help", command)
        for flag in flags:
            self.assertIn(flag.partition("=")[0] + " ", known)

    def test_grace_is_longer_than_draining(self) -> None:
        template = manifests.only(manifests.load(), "StatefulSet")["spec"]["template"]
        environment = {entry["name"]: entry.get("value", "")
                       for entry in template["spec"]["containers"][0]["env"]}
        draining = (int(environment["STENO_DRAIN_WAIT"])
                    + int(environment["STENO_DRAIN_TIMEOUT"]) / 1000)
        self.assertGreater(template["spec"]["terminationGracePeriodSeconds"], draining)

    def test_probes_while_a_node_is_missing(self) -> None:
        """The nodes that commit stay in the Service, and the replication check holds updates back."""
        objects = manifests.load()
        node_probe = manifests.container(manifests.only(objects, "StatefulSet"))["readinessProbe"]
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        first, restarted, missing = cluster.nodes
        missing.kill()
        c.wait_until(lambda: any(n.metric("steno_range_replicas_missing") for n in cluster.alive()), 60,
                     "the replica is reported missing")
        restarted.stop()
        restarted.start()
        cluster.wait_serving(restarted)
        restarted.sql("CREATE TABLE committed (id int PRIMARY KEY)")
        for node in (first, restarted):
            c.wait_until(lambda: node.health(node_probe["httpGet"]["path"]) == 200, 30,
                         f"{node.name} is an endpoint")

        check = manifests.container(manifests.only(objects, "Deployment"))
        _, *arguments = check["readinessProbe"]["exec"]["command"]
        command = [STENO, *(argument.replace("steno:26257", first.rpc) for argument in arguments)]

        def check_passes() -> bool:
            return subprocess.run(command, env=manifests.environment(check, {}), capture_output=True,
                                  timeout=60).returncode == 0

        self.assertFalse(check_passes())
        missing.start()
        c.wait_until(check_passes, 60, "the replication check passes")

    def test_versions(self) -> None:
        version = json.loads(steno("version", "--json"))["version"]
        chart = (manifests.ROOT / "deploy/chart/Chart.yaml").read_text()
        self.assertEqual(re.findall(r"^(?:version|appVersion): (.*)$", chart, re.MULTILINE),
                         [version, version])
        node = manifests.container(manifests.only(manifests.load(), "StatefulSet"))
        self.assertEqual(node["image"], f"steno:{version}")


if __name__ == "__main__":
    unittest.main()
