"""kube-apiserver keeps its objects in Steno in place of etcd, while nodes fail."""

import json
import re
import secrets
import ssl
import typing
import urllib.error
import urllib.request

import apps
from harness import cluster as c

MAPS = "/api/v1/namespaces/default/configmaps"
CLIENTS, OBJECTS_EACH, STEPS_EACH = 4, 50, 10
DEFINITION = {
    "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
    "metadata": {"name": "shelves.example.com"},
    "spec": {"group": "example.com", "scope": "Cluster", "names": {"plural": "shelves", "kind": "Shelf"},
             "versions": [{"name": "v1", "served": True, "storage": True,
                           "schema": {"openAPIV3Schema": {"type": "object"}}}]}}


class KubernetesTest(apps.AppTest):
    def setUp(self) -> None:
        super().setUp()
        (self.port,) = c.free_ports(1)
        self.token = secrets.token_hex(16)
        key, tokens = self.directory / "accounts.key", self.directory / "tokens.csv"
        self.run_program("openssl", "genrsa", "-out", key, 2048)
        tokens.write_text(f"{self.token},admin,1,system:masters\n")
        self.serve("apiserver", apps.INSTALLED / "kubernetes/bin/kube-apiserver",
                   "--etcd-servers=" + ",".join(f"http://127.0.0.1:{port}" for port in self.etcd_ports),
                   "--etcd-compaction-interval=10s", "--etcd-db-metric-poll-interval=1s",
                   "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", f"--secure-port={self.port}",
                   "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24",
                   f"--cert-dir={self.directory}", f"--token-auth-file={tokens}", "--authorization-mode=RBAC",
                   f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}",
                   "--service-account-issuer=https://localhost")
        c.wait_until(lambda: self.serves("/readyz") and self.serves("/api/v1/namespaces/default"), 300,
                     "kube-apiserver", 1)

    def open(self, path: str, body: object = None, method: str | None = None) -> typing.Any:
        request = urllib.request.Request(
            f"https://127.0.0.1:{self.port}{path}", None if body is None else json.dumps(body).encode(),
            {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}, method=method)
        trusted = ssl.create_default_context(cafile=self.directory / "apiserver.crt")
        return urllib.request.urlopen(request, timeout=120, context=trusted)

    def call(self, path: str, body: object = None, method: str | None = None) -> typing.Any:
        with self.open(path, body, method) as response:
            return json.load(response)

    def serves(self, path: str) -> bool:
        try:
            self.open(path).close()
        except OSError:
            return False
        return True

    def create_objects(self, client: int) -> None:
        for n in range(OBJECTS_EACH):
            self.call(MAPS, {"metadata": {"name": f"map-{client}-{n}"}, "data": {"text": "x" * 1000}})

    def count_up(self, _: int) -> None:
        done = 0
        while done < STEPS_EACH:
            counter = self.call(MAPS + "/counter")
            counter["data"]["n"] = str(int(counter["data"]["n"]) + 1)
            try:
                self.call(MAPS + "/counter", counter, "PUT")
                done += 1
            except urllib.error.HTTPError as error:
                self.assertEqual(409, error.code, error.read())

    def check_lists(self) -> None:
        names, more = [], ""
        while more is not None:
            page = self.call(f"{MAPS}?limit=30&continue={more}")
            names += [item["metadata"]["name"] for item in page["items"]]
            more = page["metadata"].get("continue")
        self.assertEqual(sorted(set(names)), names)
        self.assertEqual(CLIENTS * OBJECTS_EACH, len(names))
        streaming = "?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=1"
        with self.open(MAPS + streaming) as events:
            kinds = [json.loads(events.readline())["type"] for _ in range(len(names) + 1)]
        self.assertEqual(["ADDED"] * len(names) + ["BOOKMARK"], kinds)

    def check_custom_resources(self) -> None:
        shelves = "/apis/example.com/v1/shelves"
        self.call("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION)
        c.wait_until(lambda: self.serves(shelves), 120, "the custom resource")
        self.call(shelves, {"apiVersion": "example.com/v1", "kind": "Shelf", "metadata": {"name": "top"}})
        self.assertEqual(1, len(self.call(shelves)["items"]))
        self.call(shelves + "/top", method="DELETE")
        self.assertEqual([], self.call(shelves)["items"])

    def check_updates_while_nodes_fail(self) -> None:
        created = self.call(MAPS, {"metadata": {"name": "counter"}, "data": {"n": "0"}})
        with self.open(f"{MAPS}?watch=1&resourceVersion={created['metadata']['resourceVersion']}") as events:
            for node in self.cluster.nodes:
                node.kill()
                c.wait_until(lambda: self.serves(MAPS + "/counter"), 120, "the failover")
                apps.at_once(self.count_up, CLIENTS)
                node.start()
                self.cluster.wait_serving(node)
            steps = len(self.cluster.nodes) * CLIENTS * STEPS_EACH
            seen = [int(json.loads(events.readline())["object"]["data"]["n"]) for _ in range(steps)]
        self.assertEqual(list(range(1, steps + 1)), seen)

    def test_api_server(self) -> None:
        apps.at_once(self.create_objects, CLIENTS)
        self.check_lists()
        self.check_custom_resources()
        with self.open("/metrics") as response:
            metrics = response.read().decode()
        for wanted in (r"apiserver_storage_size_bytes\S* [1-9]",
                       r'apiserver_watch_cache_consistent_read_total\S*fallback="false"'):
            self.assertTrue(re.search(wanted, metrics), wanted)
        self.check_updates_while_nodes_fail()
        log = (self.directory / "apiserver.log").read_text()
        self.assertEqual([], re.findall(r".*(?:is not supported by|Unimplemented).*", log))
