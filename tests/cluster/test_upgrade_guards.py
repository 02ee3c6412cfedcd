"""A node does not run beside an earlier release in a cluster below format 8. CI has no build of
such a release, so a mock answers the calls of proto/steno/rpc/v1/rpc.proto in its place."""

import concurrent.futures
import struct
import subprocess
import tarfile
import unittest

import grpc

from harness import cluster as c
from harness.stores import STORES
from test_scaling import add_node, steno

BOTH_WAYS = "stop all nodes and start them with this release.*run release 0.5 on every node"


def field(number, value):
    """A protobuf field: a small integer, or fewer than 128 bytes."""
    if isinstance(value, int):
        return bytes([number << 3, value])
    assert len(value) < 128
    return bytes([number << 3 | 2, len(value)]) + value


def store_version(node):
    return struct.unpack_from("<I", (node.store / "IDENTITY").read_bytes(), 8)[0]


def cluster_id(node):
    identity = (node.store / "IDENTITY").read_bytes()
    return identity[13:13 + identity[12]]


def files(node):
    return {path: path.read_bytes() for path in node.store.rglob("*")
            if path.is_file() and path.name != "LOCK"}


class MockPeer:
    def __init__(self, cluster, release, cluster_format=None, newest_format=0, peer=None):
        self.address = f"127.0.0.1:{c.free_ports(1)[0]}"
        self.cluster_format = cluster_format
        self.joins = 0
        status = (field(1, cluster) + field(2, field(1, 2) + field(2, self.address.encode()))
                  + field(3, release.encode()) + field(13, newest_format))
        if peer is not None:
            status += field(5, field(1, field(1, 3) + field(2, peer.address.encode())))
        methods = {"Status": lambda *_: status, "Export": self.export, "Join": self.join}
        handlers = {name: grpc.unary_unary_rpc_method_handler(f) for name, f in methods.items()}
        self.server = grpc.server(concurrent.futures.ThreadPoolExecutor(2),
                                  [grpc.method_handlers_generic_handler("steno.rpc.v1.Admin", handlers)])
        self.server.add_insecure_port(self.address)
        self.server.start()

    def export(self, request, _):
        key = request[2:2 + request[1]]
        assert b"steno.format" in key
        return field(2, bytes([len(key)]) + key + bytes(8) + b"\x01\x01%d" % self.cluster_format)

    def join(self, _, context):
        self.joins += 1
        context.abort(grpc.StatusCode.UNAVAILABLE, "no quorum")


class UpgradeGuardsTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]

    def mock(self, *arguments, **options):
        peer = MockPeer(*arguments, **options)
        self.addCleanup(peer.server.stop, None)
        return peer

    def unpack_old_store(self, name="format6.tar.xz"):
        with tarfile.open(STORES / name) as archive:
            archive.extractall(self.node.store)
        # It would name the ports of the run that wrote the store.
        (self.node.store / "PEERS").unlink(missing_ok=True)

    def check_refused(self, release):
        before = files(self.node)
        self.node.log.unlink(missing_ok=True)
        self.node.start()
        self.assertEqual(2, self.node.wait())
        self.assertRegex(self.node.log_text(), f"still runs release {release}.*{BOTH_WAYS}")
        self.assertEqual(before, files(self.node))

    def test_an_old_store_stays_untouched_while_an_earlier_release_runs(self):
        self.unpack_old_store()
        for release in ("0.4.0", "0.5.0"):
            self.node.join = self.mock(cluster_id(self.node), release).address
            self.check_refused(release)

    def test_peers_that_join_does_not_name_are_asked(self):
        self.unpack_old_store()
        old = self.mock(cluster_id(self.node), "0.5.0")
        new = self.mock(cluster_id(self.node), "0.6.0", newest_format=9, peer=old)
        (self.node.store / "PEERS").write_text(f"{self.node.rpc}\n{new.address}\n")
        self.check_refused("0.5.0")

    def test_this_release_and_other_clusters_do_not_count(self):
        self.unpack_old_store()
        self.node.join = ",".join([self.mock(cluster_id(self.node), "0.6.0", newest_format=9).address,
                                   self.mock(b"another", "0.4.0").address])
        self.node.start()
        self.cluster.wait_serving(self.node)
        c.wait_until(lambda: store_version(self.node) == 7, 60, "the store has the version of format 9")

    def test_the_version_rises_before_the_store_is_opened(self):
        self.unpack_old_store()
        (self.node.store / "state/CURRENT").write_text("corrupt")
        self.node.start()
        self.assertNotEqual(0, self.node.wait())
        self.assertEqual(6, store_version(self.node))

    def test_an_empty_store_does_not_join_below_format_8(self):
        peer = self.mock(b"cluster", "0.5.0", cluster_format=7)
        self.node.join = peer.address
        self.node.start()
        self.assertEqual(1, self.node.wait())
        self.assertRegex(self.node.log_text(), f"has format 7.*{BOTH_WAYS}")
        self.assertEqual((0, {}), (peer.joins, files(self.node)))
        peer.cluster_format = 8
        self.node.start()
        c.wait_until(lambda: peer.joins > 0, 60, "the node asks for an id")

    def test_stores_stay_open_to_release_0_5_until_all_nodes_allow_finalizing(self):
        self.unpack_old_store("format8.tar.xz")
        self.node.environment["STENO_REGION"] = "eu"
        self.node.start()
        self.cluster.wait_serving(self.node)
        add_node(self.cluster)
        silent = add_node(self.cluster)
        c.wait_until(lambda: f"peer node={silent.number()} " in self.node.log_text(), 60, "gossip")
        silent.kill()
        c.wait_until(lambda: self.node.metric("steno_nodes_silent") == 1, 60, "the node is missed")
        # It may come back with release 0.5.
        self.assertIn("does not answer", steno(self.node, "cluster", "finalize").stderr)
        with self.assertRaisesRegex(c.SqlError, f"55000.*node {silent.number()} is of an earlier"):
            self.node.sql("ALTER SYSTEM SET steno.format = 9")
        self.assertEqual([6, 6, 6], [store_version(node) for node in self.cluster.nodes])
        silent.start()
        c.wait_until(lambda: steno(self.node, "cluster", "finalize").returncode == 0, 60, "finalizing")
        c.wait_until(lambda: all(store_version(node) == 7 for node in self.cluster.nodes), 60,
                     "all stores have the version of format 9")

    def test_the_backup_command_of_an_earlier_release_is_refused(self):
        self.cluster.start()
        with grpc.insecure_channel(self.node.rpc) as channel, self.assertRaises(grpc.RpcError) as raised:
            channel.unary_unary("/steno.rpc.v1.Admin/Export")(field(1, b"\x04") + field(2, b"\x05"))
        self.assertIn("release 0.5 or later", raised.exception.details())

    def test_a_node_of_an_earlier_release_gets_no_backup(self):
        self.cluster.start()
        place = self.cluster.directory / "backup"
        subprocess.run([c.binary(), "backup", "--insecure", f"--host={self.node.rpc}", f"--to={place}"],
                       capture_output=True, timeout=60, check=True)
        old = self.mock(b"cluster", "0.4.0")
        command = [c.binary(), "restore", "--insecure", f"--host={old.address}", f"--from={place}"]
        restore = subprocess.run(command, capture_output=True, text=True, timeout=60)
        self.assertIn("the node runs release 0.4.0", restore.stderr)
        self.assertEqual(1, restore.returncode)


if __name__ == "__main__":
    unittest.main()
