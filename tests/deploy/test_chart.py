"""What the chart renders from values other than its defaults."""

import re
import unittest

import yaml

import chart
import manifests
from harness import programs
from harness.prerequisites import requires

INSECURE = {"insecure": True}
SECURE = {"tls": {"nodeSecret": "node", "rootSecret": "root"}}
BACKUP = {"to": "s3://bucket/steno", "secret": "n", "keep": "30d", "encryptionSecret": "7"}


def render(values, release="steno"):
    text = chart.Chart(programs.find("helm"), release).render(values)
    return [item for item in yaml.safe_load_all(text) if item]


def pod_spec(objects):
    return manifests.only(objects, "StatefulSet")["spec"]["template"]["spec"]


def names(items):
    return [item["name"] for item in items]


def named(objects, kind):
    return {item["metadata"]["name"]: item for item in objects if item["kind"] == kind}


def jobs_of(objects, component):
    return [job for job in named(objects, "Job").values()
            if job["metadata"]["labels"].get("app.kubernetes.io/component") == component]


def secrets_of(job):
    volumes = job["spec"]["template"]["spec"]["volumes"]
    return [one["secret"]["secretName"] for one in volumes if "secret" in one]


@requires(programs.installed("helm"), "helm")
class Values(unittest.TestCase):
    def test_settings_keep_their_notation(self):
        settings = {"cache": 1000000, "huge": 10**15, "share": 0.25, "on": False, "text": "1e+06"}
        found = pod_spec(render({**INSECURE, "settings": settings}))["containers"][0]["env"]
        for name, value in [("CACHE", "1000000"), ("HUGE", "1000000000000000"), ("SHARE", "0.25"),
                            ("ON", "false"), ("TEXT", "1e+06")]:
            self.assertIn({"name": f"STENO_{name}", "value": value}, found)

    def test_a_cluster_is_created_only_if_all_pods_answer(self):
        self.assertIn("--nodes=5", manifests.container(manifests.only(render(INSECURE), "Job"))["args"])

    def test_pods_learn_the_number_of_nodes_without_a_restart(self):
        three, five = (render({**SECURE, "nodes": nodes}) for nodes in (3, 5))
        self.assertEqual(pod_spec(three), pod_spec(five))
        selector = named(five, "Service")["steno-last"]["spec"]["selector"]
        self.assertEqual("steno-4", selector["statefulset.kubernetes.io/pod-name"])
        kinds = [item["kind"] for item in five]
        self.assertNotIn("Service", kinds[kinds.index("StatefulSet"):], "kubectl applies them in this order")

    def test_only_the_named_image_is_finalized(self):
        values = {**SECURE, "image": "steno:2"}
        self.assertEqual([], jobs_of(render({**values, "finalize": "steno:1"}), "finalize"))
        (job,) = jobs_of(render({**values, "finalize": "steno:2"}), "finalize")
        self.assertEqual(["cluster", "finalize", "--host=steno:26257"], manifests.container(job)["args"])
        self.assertEqual(["root"], secrets_of(job))

    def test_a_job_restores(self):
        values = {**SECURE, "backup": BACKUP,
                  "restore": {"from": "s3://b/p", "database": "shop", "as": "old"}}
        helm = chart.Chart(programs.find("helm"))
        job = yaml.safe_load(helm.run("template", values, "--show-only=templates/restore.yaml").stdout)
        container = manifests.container(job)
        self.assertEqual(["restore", "--host=steno:26257", "--from=s3://b/p", "--database=shop", "--as=old"],
                         container["args"])
        self.assertEqual(["root", "7"], secrets_of(job))
        self.assertEqual(["STENO_CERTS_DIR", "STENO_ENCRYPTION_KEY_FILE"], names(container["env"]))
        self.assertIn({"name": "tmp", "mountPath": "/tmp"}, container["volumeMounts"])
        self.assertNotIn("name", job["metadata"], "kubectl could apply it, and later again")
        self.assertIn("restore.from is only for", helm.run("template", values, "--is-upgrade").stderr)

    def test_the_notes_name_a_host_of_the_manuals_certificate(self):
        done = chart.Chart(programs.find("helm")).run("install", SECURE, "--name-template=steno",
                                                      "--dry-run=client")
        hosts = re.search("steno cert create-node (.*)", (chart.ROOT / "docs/kubernetes.md").read_text())[1]
        self.assertIn(re.search("postgresql://root@(.*?):5432", done.stdout)[1], hosts.split())

    def test_a_hook_removes_surplus_nodes_without_a_lookup(self):
        text = chart.Chart(programs.find("helm")).render({**SECURE, "nodes": 3}, hooks=True)
        (hook,) = [job for job in chart.objects_of_kind(text, "Job") if "annotations" in job["metadata"]]
        self.assertEqual("pre-upgrade,pre-rollback", hook["metadata"]["annotations"]["helm.sh/hook"])
        self.assertEqual(["steno", "default", "3", "steno:26257"], manifests.container(hook)["args"])

    def test_an_exposed_service_keeps_the_address_of_the_client(self):
        for kind, policy in ("ClusterIP", None), ("NodePort", "Local"), ("LoadBalancer", "Local"):
            service = named(render({**SECURE, "service": {"type": kind}}), "Service")["steno-sql"]
            self.assertEqual(policy, service["spec"].get("externalTrafficPolicy"))

    def test_labels_and_annotations(self):
        objects = render({**SECURE, "podLabels": {"a": "1"}, "podAnnotations": {"b": "2"},
                          "monitoring": True, "monitoringLabels": {"c": "3"}})
        pod = manifests.only(objects, "StatefulSet")["spec"]["template"]["metadata"]
        self.assertEqual(("1", {"b": "2"}), (pod["labels"]["a"], pod["annotations"]))
        for kind in "PodMonitor", "PrometheusRule":
            self.assertEqual("3", manifests.only(objects, kind)["metadata"]["labels"]["c"])

    def test_region(self):
        found = pod_spec(render({**INSECURE, "region": "1"}))["containers"][0]["env"]
        self.assertIn({"name": "STENO_REGION", "value": "1"}, found)

    def test_volumes_and_containers_are_added(self):
        pod = {"volumes": [{"name": "scratch", "emptyDir": {}}],
               "containers": [{"name": "sidecar", "image": "proxy"}]}
        spec = pod_spec(render({**SECURE, "pod": pod}))
        self.assertEqual(["certs", "scratch"], names(spec["volumes"]))
        self.assertEqual(["steno", "sidecar"], names(spec["containers"]))
        self.assertEqual(["scratch"], names(pod_spec(render({**INSECURE, "pod": pod}))["volumes"]))

    def test_a_volume_of_the_same_name_replaces_the_charts(self):
        volumes = [{"name": "certs", "csi": {"driver": "issuer"}}]
        self.assertEqual(volumes, pod_spec(render({**SECURE, "pod": {"volumes": volumes}}))["volumes"])

    def test_login_rules_are_mounted(self):
        rules = {"loginRules": {"configMap": "rules"}}
        spec = pod_spec(render({**SECURE, **rules}))
        self.assertIn({"name": "login-rules", "configMap": {"name": "rules"}}, spec["volumes"])
        node = spec["containers"][0]
        (path,) = [mount["mountPath"] for mount in node["volumeMounts"] if mount["name"] == "login-rules"]
        self.assertIn({"name": "STENO_HBA_FILE", "value": f"{path}/pg_hba.conf"}, node["env"])
        self.assertIn({"name": "STENO_IDENT_FILE", "value": f"{path}/pg_ident.conf"}, node["env"])
        for values in INSECURE, {**SECURE, "settings": {"hba-file": "/other"}}:
            with self.assertRaisesRegex(SystemExit, "loginRules.configMap"):
                render({**values, **rules})

    def test_the_etcd_port_is_reachable(self):
        objects = render({**INSECURE, "settings": {"etcd": ":2380"}})
        self.assertIn({"name": "etcd", "containerPort": 2380}, pod_spec(objects)["containers"][0]["ports"])
        self.assertEqual([{"name": "etcd", "port": 2380, "targetPort": "etcd"}],
                         named(objects, "Service")["steno-etcd"]["spec"]["ports"])
        self.assertIn({"port": "etcd"},
                      manifests.only(objects, "NetworkPolicy")["spec"]["ingress"][0]["ports"])

    def test_an_etcd_port_on_loopback_gets_no_service(self):
        for address in ("127.0.0.1:2379", "localhost:2379", "[::1]:2379"):
            self.assertNotIn("steno-etcd",
                             named(render({**INSECURE, "settings": {"etcd": address}}), "Service"))

    def test_nodes_take_the_backups(self):
        objects = render({**SECURE, "backup": {**BACKUP, "by": "nodes", "serviceAccount": "y"}})
        self.assertEqual({}, named(objects, "CronJob"))
        spec = pod_spec(objects)
        (node,) = spec["containers"]
        for name, value in [("TO", BACKUP["to"]), ("KEEP", "30d"),
                            ("KEY_FILE", "/etc/steno/encryption/backup.key")]:
            self.assertIn({"name": f"STENO_BACKUP_{name}", "value": value}, node["env"])
        self.assertEqual([{"secretRef": {"name": "n"}}], node["envFrom"])
        self.assertEqual("y", spec["serviceAccountName"])
        self.assertEqual(["data", "certs", "encryption"], names(node["volumeMounts"]))
        self.assertEqual(["node", "7"], [volume["secret"]["secretName"] for volume in spec["volumes"]])

    def test_cronjobs_take_the_backups_by_default(self):
        # None removes the default, as `helm upgrade --reuse-values` from an older chart does.
        objects = render({**SECURE, "backup": {**BACKUP, "by": None, "deadline": None}})
        self.assertEqual(pod_spec(render({**SECURE, "settings": {"backup-max-age": 1800}})),
                         pod_spec(objects))
        self.assertEqual({"steno-backup-full": 82800, "steno-backup-incremental": 3600},
                         {name: job["spec"]["jobTemplate"]["spec"]["activeDeadlineSeconds"]
                          for name, job in named(objects, "CronJob").items()})

    def test_cronjobs_of_a_long_release_name(self):
        found = [name for last in "ab"
                 for name in named(render({**INSECURE, "backup": BACKUP}, "x" * 40 + last), "CronJob")]
        self.assertEqual(4, len(set(found)))
        self.assertLessEqual(max(map(len, found)), 52)

    def test_jobs_can_run_wherever_the_nodes_do(self):
        shared = {"imagePullSecrets": [{"name": "registry"}], "tolerations": [{"operator": "Exists"}],
                  "nodeSelector": {"kubernetes.io/arch": "arm64"}}
        pod = {**shared, "priorityClassName": "database", "securityContext": {"runAsUser": 1000660000}}
        objects = render({**SECURE, "backup": BACKUP, "pod": pod})
        jobs = [*named(objects, "Job").values(),
                *(item["spec"]["jobTemplate"] for item in named(objects, "CronJob").values())]
        self.assertEqual(3, len(jobs))
        for job in jobs:
            spec = job["spec"]["template"]["spec"]
            self.assertEqual(shared, {key: spec[key] for key in shared})
            self.assertNotIn("priorityClassName", spec)
            self.assertEqual(pod_spec(objects)["securityContext"], spec["securityContext"])
            self.assertEqual(1000660000, spec["securityContext"]["runAsUser"])

    def test_only_the_hook_extends_the_grace_period(self):
        # None removes the default, as `helm upgrade --reuse-values` from an older chart does.
        for value, seconds in [(None, 3600), (1000000, 1000000), (0, 0)]:
            with self.subTest(value=value):
                spec = pod_spec(render({**INSECURE, "drain": {"replicaWait": value}}))
                (node,) = spec["containers"]
                self.assertEqual(seconds + 60, spec["terminationGracePeriodSeconds"])
                for probe in ("startupProbe", "livenessProbe"):
                    self.assertEqual(60, node[probe]["terminationGracePeriodSeconds"])
                if seconds:
                    self.assertIn(str(seconds), node["lifecycle"]["preStop"]["exec"]["command"])
                else:
                    self.assertNotIn("lifecycle", node)

    def test_the_notes_warn_if_nothing_deletes_old_backups(self):
        helm = chart.Chart(programs.find("helm"))
        for change, warns in [({}, False), ({"full": ""}, True), ({"full": "", "keep": ""}, False)]:
            with self.subTest(change):
                done = helm.run("install", {**INSECURE, "backup": {**BACKUP, **change}},
                                "--generate-name", "--dry-run=client")
                self.assertEqual(0, done.returncode, done.stderr)
                self.assertEqual(warns, "backup.keep deletes nothing" in done.stdout)


if __name__ == "__main__":
    unittest.main()
