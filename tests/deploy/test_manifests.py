"""What deploy/ says to the program, the program understands."""

import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

import manifests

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

    def test_plain_file_uses_tls(self) -> None:
        self.assertNotIn("STENO_INSECURE", manifests.PLAIN.read_text())

    def test_settings_of_nodes(self) -> None:
        node = manifests.container(manifests.only(manifests.load(), "StatefulSet"))
        known = re.findall(r"Env:(STENO_\w+)", steno("help", *node["args"]))
        fields = {"metadata.name": "steno-0", "metadata.namespace": "default", "metadata.uid": "u"}
        names = [name for name in manifests.environment(node, fields) if name.startswith("STENO_")]
        self.assertGreater(len(names), 5)
        self.assertEqual([name for name in names if name not in known], [])

    def test_a_node_gets_the_region_and_zone_of_its_pod(self) -> None:
        node = manifests.container(manifests.only(manifests.load(), "StatefulSet"))
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "steno").write_text('#!/bin/sh\necho "$* [$STENO_REGION|$STENO_LOCALITY]"\n')
        (directory / "steno").chmod(0o755)
        for region, zone, settings, expected in [
                ("", "", {}, "|"), ("", "eu-1a", {}, "|zone=eu-1a"), ("eu", "eu-1a", {}, "eu|zone=eu-1a"),
                ("eu", "eu-1a", {"STENO_REGION": "west"}, "west|zone=eu-1a"),
                ("eu", "eu-1a", {"STENO_LOCALITY": "rack=7"}, "|rack=7")]:
            fields = {"metadata.name": "steno-0", "metadata.namespace": "default", "metadata.uid": "u",
                      "metadata.labels['topology.kubernetes.io/region']": region,
                      "metadata.labels['topology.kubernetes.io/zone']": zone}
            environment = {**manifests.environment(node, fields), **settings,
                           "STENO_STORE": f"{directory}/data",
                           "PATH": f"{directory}:{os.environ['PATH']}"}
            self.assertEqual(f"start [{expected}]\n", subprocess.check_output(
                [*node["command"], *node["args"]], env=environment, text=True))

    def test_only_another_pod_sets_a_decommissioned_store_aside(self) -> None:
        node = manifests.container(manifests.only(manifests.load(), "StatefulSet"))
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "steno").write_text("#!/bin/sh\n")
        (directory / "steno").chmod(0o755)
        (directory / "data").mkdir()
        for pod, file, stays in (("a", "IDENTITY", True), ("b", "IDENTITY", True),
                                 ("b", "DECOMMISSIONED", True), ("c", "DECOMMISSIONED", False)):
            (directory / "data" / file).touch()
            subprocess.run([*node["command"], *node["args"]], check=True, env={
                "POD_UID": pod, "STENO_STORE": f"{directory}/data",
                "PATH": f"{directory}:{os.environ['PATH']}"})
            self.assertEqual((stays, not stays),
                             ((directory / "data").exists(), (directory / "data.decommissioned").exists()))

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

    def test_needs_only_namespaced_objects_of_kubernetes_1_27(self) -> None:
        self.assertEqual({("v1", "Service"), ("apps/v1", "StatefulSet"), ("batch/v1", "Job"),
                          ("policy/v1", "PodDisruptionBudget"), ("networking.k8s.io/v1", "NetworkPolicy")},
                         {(item["apiVersion"], item["kind"]) for item in manifests.load()})

    def test_versions(self) -> None:
        version = json.loads(steno("version", "--json"))["version"]
        chart = (manifests.ROOT / "deploy/chart/Chart.yaml").read_text()
        self.assertEqual(re.findall(r"^(?:version|appVersion): (.*)$", chart, re.MULTILINE),
                         [version, version])
        node = manifests.container(manifests.only(manifests.load(), "StatefulSet"))
        self.assertEqual(node["image"], f"steno:{version}")


if __name__ == "__main__":
    unittest.main()
