#!/usr/bin/python3
"""Renders deploy/chart and checks what comes out of it.

    tests/deploy/chart.py             with every value: types, refusals, alert rules; and that
                                      deploy/kubernetes/steno.yaml is what the defaults render
    tests/deploy/chart.py --update    writes that file

The types of Kubernetes' objects come from npm (tests/deploy/node), promtool from Debian; programs.py
says where helm is from.
"""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile

import yaml  # type: ignore[import]

import manifests
from harness import programs

ROOT = manifests.ROOT
CHART = manifests.CHART
MONITORING = CHART / "monitoring"
ALERT_TESTS = sorted((ROOT / "tests/deploy").glob("alerts*_test.yaml"))
NODE = ROOT / "build/deploy/node"
OLDEST_KUBERNETES = "1.27.0"
PLAIN_HEAD = """\
# Three nodes, as deploy/chart renders them with its defaults: for clusters without helm.
#
#   kubectl apply -f deploy/kubernetes/steno.yaml
#   kubectl set image statefulset/steno steno=IMAGE         to upgrade it
#
# First create the Secrets steno-node, steno-root and steno-password, as docs/kubernetes.md shows.
# Put the image where the cluster finds it, and its name below.
# Do not edit: tests/deploy/chart.py --update writes this file.
"""
PLAIN_VALUES = {"tls": {"nodeSecret": "steno-node", "rootSecret": "steno-root"},
                "rootPasswordSecret": "steno-password"}

# Every value of the chart, set to something else than its default.
OTHER_VALUES = {
    "nodes": 5,
    "image": "example/steno:1",
    "finalize": "example/steno:1",
    "defaults": "postgres",
    "insecure": True,
    "resources": {"limits": {"memory": "4Gi"}},
    "storage": {"size": "1Ti", "className": "fast"},
    "service": {"type": "LoadBalancer", "annotations": {"example.com/internal": "true"}},
    "spread": "preferred",
    "region": "eu-west",
    "drain": {"wait": 3, "timeout": 4, "replicaWait": 5},
    "backup": {"to": "s3://bucket/steno", "secret": "store", "full": "0 1 * * 0",
               "incremental": "*/2 * * * *", "encryptionSecret": "backup-key",
               "deadline": {"full": 7200, "incremental": 0}},
    "restore": {"from": "s3://bucket/old", "at": "-5min", "table": "t", "as": "t_before"},
    "networkPolicy": False,
    "monitoring": True,
    "monitoringLabels": {"release": "stack"},
    "podLabels": {"team": "data"},
    "podAnnotations": {"example.com/scrape": "true"},
    "settings": {"log-level": "debug", "cache": 512, "etcd": ":2379"},
    "pod": {"priorityClassName": "database", "nodeSelector": {"disk": "fast"},
            "imagePullSecrets": [{"name": "registry"}]},
}
# The same with certificates.
SECURE_VALUES = {
    **{name: value for name, value in OTHER_VALUES.items() if name != "insecure"},
    "tls": {"nodeSecret": "steno-node", "rootSecret": "steno-root"},
    "rootPasswordSecret": "steno-password",
    "loginRules": {"configMap": "steno-login"},
}
# What has to be refused, and a word of the reason.
REFUSED: list[tuple[manifests.Object, str]] = [
    ({}, "insecure=true"),
    ({"tls": {"nodeSecret": "node"}}, "tls.rootSecret"),
    ({"insecure": True, "tls": {"nodeSecret": "node", "rootSecret": "root"}}, "exclude each other"),
    ({"insecure": True, "tls": {"caSecret": "ca"}}, "caSecret"),
    ({"insecure": True, "region": "a,b"}, "region"),
    ({"insecure": True, "defaults": "postgresql"}, "defaults"),
    ({"insecure": True, "loginRules": {"configMap": "login"}}, "loginRules.configMap and insecure=true"),
    ({**SECURE_VALUES, "settings": {"hba-file": "/rules"}}, "sets settings.hba-file"),
    ({"insecure": True, "restore": {"from": "s3://b/p"}}, "backup.secret"),
    ({"insecure": True, "restore": {"table": "t"}}, "need restore.from"),
    ({**OTHER_VALUES, "restore": {"from": "s3://b/p", "as": "t"}}, "restore.as needs"),
    ({**OTHER_VALUES, "restore": {"from": "s3://b/p", "table": "t", "database": "d"}}, "exclude each other"),
    ({"insecure": True, "replicas": 3}, "replicas"),
    ({"insecure": True, "settings": {"join": "x:1"}}, "settings.join is the chart's own"),
    ({"insecure": True, "backup": {"to": "/backups", "secret": "store"}}, "s3://BUCKET/PREFIX"),
    ({"insecure": True, "backup": {"to": "s3://bucket/steno"}}, "backup.secret"),
    ({"insecure": True, "backup": {"to": "s3://b/p", "secret": "s", "by": "nodes", "full": "0 1 * * 0"}},
     "schedules of CronJobs"),
    ({"insecure": True, "backup": {"to": "s3://b/p", "secret": "s", "by": "nodes"},
      "settings": {"backup-keep": "1d"}}, "exclude each other"),
]


def install_types() -> None:
    """What tests/deploy/node names, into build/."""
    lock = pathlib.Path(__file__).parent / "node/package-lock.json"
    installed = NODE / "installed.json"
    if not installed.exists() or installed.read_text() != lock.read_text():
        NODE.mkdir(parents=True, exist_ok=True)
        shutil.copy(lock, NODE)
        shutil.copy(lock.with_name("package.json"), NODE)
        subprocess.run(["npm", "ci", "--no-audit", "--no-fund", "--silent"], cwd=NODE, check=True)
        shutil.copy(lock, installed)


class Chart:
    def __init__(self, helm: str, release: str = "steno") -> None:
        self.helm = helm
        self.release = release

    def run(self, command: str, values: manifests.Object, *flags: str) -> "subprocess.CompletedProcess[str]":
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            json.dump(values, file)
            file.flush()
            name = [self.release, f"--kube-version={OLDEST_KUBERNETES}"] if command == "template" else []
            return subprocess.run([self.helm, command, *name, CHART, "--values", file.name, *flags],
                                  capture_output=True, text=True)

    def render(self, values: manifests.Object, hooks: bool = False) -> str:
        done = self.run("template", values, f"--no-hooks={not hooks}")
        if done.returncode != 0:
            raise SystemExit(f"the chart does not render with {values}: {done.stderr}")
        # Some versions of helm put an empty line between objects.
        return done.stdout.replace("\n\n---\n", "\n---\n")

    def check_refusals(self) -> None:
        for values, reason in REFUSED:
            done = self.run("template", values)
            if done.returncode == 0 or reason not in done.stderr:
                raise SystemExit(f"{values} is not refused with \"{reason}\": {done.stderr}")

    def lint(self, values: manifests.Object) -> None:
        done = self.run("lint", values)
        if done.returncode != 0 or "[WARNING]" in done.stdout:
            raise SystemExit(f"helm lint: {done.stdout}{done.stderr}")


def check_types(rendered: list[str]) -> int:
    """Kubernetes ignores a field that is misspelt; TypeScript does not."""
    lines = []
    objects = [item for text in rendered for item in yaml.safe_load_all(text) if item]
    for number, item in enumerate(objects):
        group = item["apiVersion"]
        package = "kubernetes-models"
        if group.startswith("monitoring.coreos.com/"):
            package = "@kubernetes-models/prometheus-operator"
        kind = item["kind"]
        lines.append(f'import {{ I{kind} as T{number} }} from "{package}/{group}/{kind}";')
        lines.append(f"export const o{number}: T{number} = {json.dumps(item)};")
    source = NODE / "objects.ts"
    source.write_text("\n".join(lines))
    done = subprocess.run([NODE / "node_modules/.bin/tsc", "--noEmit", "--strict", "--skipLibCheck",
                           source], cwd=NODE, capture_output=True, text=True)
    if done.returncode != 0:
        raise SystemExit(f"Kubernetes' types: {done.stdout}")
    return len(objects)


def objects_of_kind(rendered: str, kind: str) -> list[manifests.Object]:
    return [item for item in yaml.safe_load_all(rendered) if item and item["kind"] == kind]


def variable_of(pod: manifests.Object, name: str) -> str:
    container, = pod["containers"]
    return str({one["name"]: one.get("value") for one in container["env"]}[name])


def volume_of_file(pod: manifests.Object, variable: str, key: str) -> manifests.Object:
    """Returns the volume whose `key` is mounted at the path in an environment variable."""
    container, = pod["containers"]
    mounts = {f"{one['mountPath']}/{key}": one["name"] for one in container["volumeMounts"]}
    volumes: dict[str, manifests.Object] = {one["name"]: one for one in pod["volumes"]}
    return volumes[mounts[variable_of(pod, variable)]]


def check_login_rules(rendered: str) -> None:
    nodes, = objects_of_kind(rendered, "StatefulSet")
    for variable, key in (("STENO_HBA_FILE", "pg_hba.conf"), ("STENO_IDENT_FILE", "pg_ident.conf")):
        volume = volume_of_file(nodes["spec"]["template"]["spec"], variable, key)
        if volume["configMap"]["name"] != "steno-login":
            raise SystemExit(f"the nodes take {key} from {volume}")


def check_defaults(rendered: str) -> None:
    init, = (job for job in objects_of_kind(rendered, "Job") if "-init-" in job["metadata"].get("name", ""))
    defaults = variable_of(init["spec"]["template"]["spec"], "STENO_DEFAULTS")
    if defaults != "postgres":
        raise SystemExit(f"the cluster is created with the defaults {defaults}")


def check_backup_key(rendered: str) -> None:
    """Both backup jobs must find their key file in the Secret that the values name."""
    secrets = []
    for job in objects_of_kind(rendered, "CronJob"):
        pod = job["spec"]["jobTemplate"]["spec"]["template"]["spec"]
        secrets.append(volume_of_file(pod, "STENO_ENCRYPTION_KEY_FILE", "backup.key")["secret"]["secretName"])
    if secrets != ["backup-key"] * 2:
        raise SystemExit(f"the backup jobs take their keys from {secrets}")


def check_monitoring() -> None:
    """Alerts over made-up series, and each query of the dashboard as a rule."""
    subprocess.run(["promtool", "test", "rules", *ALERT_TESTS], check=True, stdout=subprocess.DEVNULL)
    dashboard = json.loads((MONITORING / "dashboard.json").read_text())
    rules = [{"record": "query", "expr": target["expr"].replace("$__rate_interval", "1m"),
              "labels": {"number": f"{panel['id']}{target['refId']}"}}
             for panel in dashboard["panels"] for target in panel["targets"]]
    file = NODE / "dashboard.yaml"
    file.write_text(json.dumps({"groups": [{"name": "dashboard", "rules": rules}]}))
    subprocess.run(["promtool", "check", "rules", file], check=True, stdout=subprocess.DEVNULL)


def main() -> int:
    chart = Chart(programs.find("helm"))
    default = {"insecure": True}
    plain = PLAIN_HEAD + chart.render(PLAIN_VALUES)
    plain = PLAIN_HEAD + f"# Digest: {manifests.digest(plain)}\n" + plain.removeprefix(PLAIN_HEAD)
    if sys.argv[1:] == ["--update"]:
        manifests.PLAIN.write_text(plain)
        return 0
    if sys.argv[1:]:
        print((__doc__ or "").strip(), file=sys.stderr)
        return 2
    if manifests.PLAIN.read_text() != plain:
        raise SystemExit(f"{manifests.PLAIN} is not what the chart renders: run {__file__} --update")
    values = yaml.safe_load((CHART / "values.yaml").read_text())
    missing = set(values) - set(OTHER_VALUES) - set(SECURE_VALUES)
    if missing:
        raise SystemExit(f"values without a test: {missing}")
    for linted in OTHER_VALUES, SECURE_VALUES:
        chart.lint({**linted, "restore": {}})  # no release may have that Job
    chart.check_refusals()
    check_backup_key(chart.render(OTHER_VALUES))
    check_backup_key(chart.render(SECURE_VALUES))
    check_login_rules(chart.render(SECURE_VALUES))
    check_defaults(chart.render(OTHER_VALUES))
    install_types()
    count = check_types([chart.render(default), chart.render(OTHER_VALUES),
                         chart.render(SECURE_VALUES, hooks=True),
                         chart.render({**default, "nodes": 1})])
    check_monitoring()
    print(f"chart: {count} objects of the right types, {len(REFUSED)} mistakes refused")
    return 0


if __name__ == "__main__":
    sys.exit(main())
