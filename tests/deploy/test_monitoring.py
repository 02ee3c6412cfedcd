"""Alert rules, the dashboard and the manual ask only for metrics that a node has."""

import json
import pathlib
import re
import shutil
import subprocess
import unittest
import urllib.request

import chart
import manifests
from harness.cluster import Cluster
from harness.prerequisites import requires

ROOT = pathlib.Path(__file__).resolve().parents[2]
MONITORING = ROOT / "deploy/chart/monitoring"
OPERATOR_PAGES = ("backup", "installation", "kubernetes", "monitoring", "operations", "scaling", "security",
                  "troubleshooting", "upgrading")


def names(expressions: list[str]) -> set[str]:
    return set(re.findall(r"\bsteno_[a-z]\w+", " ".join(expressions)))


class Monitoring(unittest.TestCase):
    exported: set[str]

    @classmethod
    def setUpClass(cls) -> None:
        with Cluster(nodes=1) as cluster:
            cluster.start()
            url = f"http://127.0.0.1:{cluster.nodes[0].http_port}/metrics"
            with urllib.request.urlopen(url, timeout=10) as answer:
                text = answer.read().decode()
        # Series, and histograms as a whole.
        cls.exported = set(re.findall(r"^(?:# TYPE )?(steno_\w+)[{ ]", text, re.MULTILINE))

    def test_alerts(self) -> None:
        (group,) = manifests.load(MONITORING / "alerts.yaml")[0]["groups"]
        rules = [rule["expr"] for rule in group["rules"]]
        self.assertGreater(len(rules), 5)
        self.assertEqual(names(rules) - self.exported, set())

    @requires(shutil.which("promtool"), "promtool")
    def test_alerts_go_off(self) -> None:
        """Each when it should, over made-up time."""
        result = subprocess.run(["promtool", "test", "rules", *chart.ALERT_TESTS], capture_output=True,
                                text=True, timeout=120)
        self.assertEqual(0, result.returncode, result.stdout + result.stderr)

    def test_manual(self) -> None:
        """The pages for operators name only metrics that exist."""
        named = names([(ROOT / f"docs/{page}.md").read_text() for page in OPERATOR_PAGES])
        self.assertGreater(len(named), 5)
        self.assertEqual(named - self.exported, set())

    def test_dashboard(self) -> None:
        dashboard = json.loads((MONITORING / "dashboard.json").read_text())
        queries = [target["expr"] for panel in dashboard["panels"] for target in panel["targets"]]
        self.assertGreater(len(queries), 5)
        self.assertEqual(names(queries) - self.exported, set())
        # A Prometheus may have several clusters.
        unfiltered = r'steno_\w+\b(?!{namespace=~"\$namespace",job=~"\$job")'
        self.assertEqual([], re.findall(unfiltered, " ".join(queries)))


if __name__ == "__main__":
    unittest.main()
