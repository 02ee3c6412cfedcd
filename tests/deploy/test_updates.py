"""The readiness probe and the preStop hook of deploy/kubernetes/steno.yaml, against real nodes.

A script stands in for getent, and so for the cluster's DNS. pods.py runs whole updates.
"""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import manifests
from harness import cluster as c
from harness.secure_cluster import SecureCluster

STENO = pathlib.Path(c.binary()).resolve()
TIMEOUT_S = 60
NEVER_S = 3600
GETENT = """\
#!/bin/sh
cd "$(dirname "$0")" && echo "$2" >>lookups && grep " $2$" names
"""
# A node with this flag gets no replicas.
NO_SPACE = f"--disk-reserve={1 << 20}"


class Updates(unittest.TestCase):
    def setUp(self):
        objects = manifests.load()
        self.container = manifests.container(manifests.only(objects, "StatefulSet"))
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.bin = self.cluster.directory / "bin"
        self.bin.mkdir()
        self.write_script("steno", f"#!/bin/sh\nexec '{STENO}' \"$@\"\n")
        self.write_script("getent", GETENT)
        self.services = [item for item in objects if item["kind"] == "Service"]
        self.publish_names(any_pod_ready=True)
        self.cluster.start()
        c.wait_until(self.cluster.whole, TIMEOUT_S, "all ranges are replicated")

    def write_script(self, name, text):
        (self.bin / name).write_text(text)
        (self.bin / name).chmod(0o755)

    def publish_names(self, any_pod_ready):
        """Only a headless Service that omits unready pods can lose its DNS name."""
        (self.bin / "names").write_text("".join(
            f"192.0.2.1 {service['metadata']['name']}.default.svc\n" for service in self.services
            if any_pod_ready or service["spec"].get("clusterIP") != "None"
            or service["spec"].get("publishNotReadyAddresses")) + "192.0.2.9 steno-0.steno.default.svc\n")

    def start_hook(self, node, limit_s, patience_s):
        command = self.container["lifecycle"]["preStop"]["exec"]["command"]
        fields = {"metadata.name": "steno-0", "metadata.namespace": "default", "metadata.uid": "u"}
        environment = {**manifests.environment(self.container, fields),
                       "STENO_ADVERTISE": "127.0.0.1", "STENO_LISTEN": f":{node.rpc_port}",
                       "PATH": f"{self.bin}:{os.environ['PATH']}", "STENO_INSECURE": "true"}
        del environment["STENO_CERTS_DIR"]
        (self.bin / "lookups").write_text("")
        hook = self.enterContext(subprocess.Popen([*command[:-2], str(limit_s), str(patience_s)],
                                                  env=environment, stdin=subprocess.DEVNULL))
        self.addCleanup(hook.kill)
        return hook

    def would_wait(self, node):
        """With a limit of 0 the hook checks once, and exits with 1 if it had a reason to wait."""
        return {0: False, 1: True}[self.start_hook(node, limit_s=0, patience_s=0).wait(TIMEOUT_S)]

    def checks(self):
        return (self.bin / "lookups").read_text().count("steno-last.")

    def test_while_a_node_is_missing(self):
        first, restarted, missing = self.cluster.nodes
        missing.kill()
        c.wait_until(lambda: any(n.metric("steno_range_replicas_missing") for n in self.cluster.alive()),
                     TIMEOUT_S, "the replica is reported missing")
        restarted.kill()
        restarted.start()
        self.cluster.wait_serving(restarted)
        path = self.container["readinessProbe"]["httpGet"]["path"]
        for node in (first, restarted):
            c.wait_until(lambda: node.health(path) == 200, TIMEOUT_S, f"{node.name} is an endpoint")

        c.wait_until(lambda: self.would_wait(first), TIMEOUT_S, "the hook waits")
        self.assertFalse(self.would_wait(missing))
        self.publish_names(any_pod_ready=False)
        self.assertFalse(self.would_wait(first), "all pods are terminating")
        self.publish_names(any_pod_ready=True)

        hook = self.start_hook(restarted, limit_s=NEVER_S, patience_s=NEVER_S)
        c.wait_until(lambda: self.checks() >= 2, TIMEOUT_S, "the hook checks again")
        self.assertIsNone(hook.poll())
        missing.start()
        self.assertEqual(0, hook.wait(TIMEOUT_S))

    def test_only_replicas_count(self):
        first, _, third = self.cluster.nodes
        spare = c.Node(self.cluster.directory, "spare", c.free_ports(3))
        spare.join = first.join
        self.cluster.nodes.append(spare)
        spare.start(NO_SPACE)
        self.cluster.wait_serving(spare)
        spare.kill()
        c.wait_until(lambda: not self.cluster.whole() and not self.would_wait(first), TIMEOUT_S,
                     "the hook ignores a spare that is down")

        spare.start(NO_SPACE)
        self.cluster.wait_serving(spare)
        # Ranges with the same problem share a line.
        first.sql("CREATE TABLE t (id int PRIMARY KEY)")
        first.sql("ALTER TABLE t SPLIT AT VALUES (1)")
        third.kill()
        # A node that answers but is behind shows only in the ranges; a draining one only in the nodes.
        for hidden in ("node", "range"):
            self.write_script("steno", f"#!/bin/sh\n'{STENO}' \"$@\" | grep -v '^! {hidden} '\nexit 1\n")
            c.wait_until(lambda: self.would_wait(first), TIMEOUT_S, f"the hook waits without {hidden} lines")
        self.assertFalse(self.would_wait(spare))


class ScaleDown(unittest.TestCase):
    """The preStop hook while pods 3 and 4 of five healthy ones are deleted together."""

    STENO = """#!/bin/bash
cd "$(dirname "$0")"
case $2 in
  ls) for i in {0..4}; do echo "1$i db-$i.db.ns.svc:26257 sql http yes 0 us"; done ;;
  status) for i in {0..4}; do echo "node 1$i  version 1  serving"; done ;;
  *) echo "$@" >>calls; cp later names ;;
esac
"""

    def run_hook(self, ordinal, last, last_later, limit_s=0):
        """`last` is the highest pod of the manifests. Returns the exit code and the node's requests."""
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        pods = "".join(f"192.0.2.{i} {name}.ns.svc\n" for i in range(5)
                       for name in [f"db-{i}.db", "db", *(["db-ready"] if i < 3 else [])])
        for name, text in [("names", f"{pods}192.0.2.{last} db-last.ns.svc\n"), ("calls", ""),
                           ("later", f"{pods}192.0.2.{last_later} db-last.ns.svc\n"),
                           ("getent", GETENT), ("steno", self.STENO), ("sleep", "#!/bin/sh\n")]:
            (directory / name).write_text(text)
            (directory / name).chmod(0o755)
        hook = subprocess.run(
            ["bash", manifests.CHART / "files/wait-for-replicas.sh", "db", str(limit_s), "0"],
            capture_output=True, timeout=TIMEOUT_S,
            env={"PATH": f"{directory}:{os.environ['PATH']}", "POD_NAME": f"db-{ordinal}",
                 "POD_NAMESPACE": "ns", "STENO_LISTEN": ":26257",
                 "STENO_ADVERTISE": f"db-{ordinal}.db.ns.svc"})
        return hook.returncode, (directory / "calls").read_text().replace(" --host=127.0.0.1:26257", "")

    def test_a_surplus_node_leaves_until_it_is_wanted_again(self):
        self.assertEqual((0, "node decommission db-4.db.ns.svc:26257\n"
                             "node decommission --cancel db-4.db.ns.svc:26257\n"),
                         self.run_hook(4, 2, 4, NEVER_S))

    def test_a_removal_that_does_not_end_in_time_fails(self):
        self.assertEqual((1, "node decommission db-4.db.ns.svc:26257\n"), self.run_hook(4, 2, 2))

    def test_wanted_pods_stop_one_at_a_time(self):
        self.assertEqual((0, ""), self.run_hook(4, 4, 4))
        self.assertEqual((1, ""), self.run_hook(3, 4, 4))


class Handover(unittest.TestCase):
    def test_two_surplus_pods_leave_a_secure_cluster_with_the_nodes_certificate(self):
        with SecureCluster(nodes=5) as cluster:
            cluster.start()
            cluster.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 100)")
            cluster.sql("ALTER TABLE t SPLIT AT VALUES (20), (40), (60), (80)")
            directory = cluster.directory / "pod"
            directory.mkdir()
            for name in "ca.crt", "node.crt", "node.key":
                shutil.copy(cluster.certs / name, directory)
            pods = "".join(f"192.0.2.{i} {name}.ns.svc\n" for i in range(5)
                           for name in [f"db-{i}.db", "db", *(["db-ready"] if i < 3 else [])])
            (directory / "names").write_text(f"{pods}192.0.2.2 db-last.ns.svc\n")
            (directory / "getent").write_text(GETENT)
            (directory / "getent").chmod(0o755)
            (directory / "steno").symlink_to(STENO)
            for ordinal in 3, 4:
                hook = self.enterContext(subprocess.Popen(
                    ["bash", manifests.CHART / "files/wait-for-replicas.sh", "db", str(NEVER_S), "15"],
                    stdout=subprocess.DEVNULL,
                    env={"PATH": f"{directory}:{os.environ['PATH']}", "POD_NAME": f"db-{ordinal}",
                         "POD_NAMESPACE": "ns", "STENO_LISTEN": f":{cluster.nodes[ordinal].rpc_port}",
                         "STENO_ADVERTISE": "127.0.0.1", "STENO_CERTS_DIR": str(directory)}))
                self.addCleanup(hook.kill)
            for node in cluster.nodes[3:]:
                node.wait(2 * TIMEOUT_S)
                self.assertTrue((node.store / "DECOMMISSIONED").exists())
            self.assertEqual("100", cluster.sql("SELECT count(*) FROM t"))


class Rollback(unittest.TestCase):
    """The pre-rollback hook's script. A script stands in for steno too, since the nodes have DNS names."""

    def decommissioned(self, nodes, members, pods):
        """`members` is None if no node answers. Returns the ordinals that the hook tries to remove."""
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        listing = "".join(f"{10 + n}  my-db-{n}.my-db.ns.svc:26257  no  0 us\n" for n in members or [])
        (directory / "listing").write_text("id  address\n7  other-9.example:26257\n8    no  0 us\n" + listing)
        (directory / "names").write_text("".join(f"192.0.2.{n} my-db-{n}.my-db.ns.svc\n" for n in pods))
        ls = "exit 1" if members is None else f"exec cat '{directory}/listing'"
        steno = f'#!/bin/sh\n[ "$2" = ls ] && {ls}\necho "$@"; exit 7'
        for name, text in [("getent", GETENT), ("steno", steno)]:
            (directory / name).write_text(text)
            (directory / name).chmod(0o755)
        hook = subprocess.run(["bash", manifests.CHART / "files/remove-surplus-nodes.sh", "my-db", "ns",
                               str(nodes), "my-db:26257"], capture_output=True, text=True, timeout=TIMEOUT_S,
                              env={"PATH": f"{directory}:{os.environ['PATH']}"})
        self.assertEqual((7 if hook.stdout else 0, ""), (hook.returncode, hook.stderr))
        return [int(n) for n in re.findall(r" my-db-(\d+)\.my-db\.ns\.svc:26257", hook.stdout)]

    def test_nodes_above_the_count_are_decommissioned(self):
        self.assertEqual([3, 4], self.decommissioned(3, members=range(5), pods=range(5)))
        self.assertEqual([3, 4, 11], self.decommissioned(3, members=[0, 1, 2, 3, 11], pods=[0, 1, 2, 4]))
        self.assertEqual([3], self.decommissioned(3, members=None, pods=range(4)))

    def test_a_rollback_that_removes_no_pod_needs_no_cluster(self):
        self.assertEqual([], self.decommissioned(3, members=range(3), pods=range(3)))
        self.assertEqual([], self.decommissioned(3, members=None, pods=range(3)))


if __name__ == "__main__":
    unittest.main()
