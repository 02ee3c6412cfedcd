"""A store that is damaged on disk: with replicas clients get the right rows, and the node gets
its data back from the others; alone it says so, and serves what it can read."""

import os
import pathlib
import unittest
import urllib.request

from harness import cluster as c

ROWS = 70_000  # of 1 KiB: more than the engine keeps in memory
REBUILD_TIMEOUT_S = 120


def fill(cluster: c.Cluster) -> None:
    cluster.sql("CREATE TABLE t (id INT PRIMARY KEY, body TEXT)")
    for first in range(0, ROWS, 10_000):
        cluster.sql("INSERT INTO t SELECT g, repeat(md5(g::text), 32) "
                    f"FROM generate_series({first + 1}, {first + 10_000}) g")


def overwrite(file: pathlib.Path, offset: int) -> None:
    with open(file, "r+b") as f:
        f.seek(offset)
        f.write(b"damaged!")


def damage(node: c.Node) -> pathlib.Path:
    """Overwrites some bytes in the middle of the node's largest table file, while it runs."""
    file = c.wait_until(lambda: max((node.store / "state").glob("*.sst"), default=None,
                                    key=lambda path: path.stat().st_size), 30, "a table file")
    overwrite(file, file.stat().st_size // 2)
    return file


def wait_for_rebuild(node: c.Node, file: pathlib.Path) -> None:
    """Damages the node again if a compaction had already read the block, and replaces `file`."""
    def has_begun() -> bool:
        nonlocal file
        was_replaced = not file.exists()
        if "its data comes from other nodes" in node.log_text():
            return True
        if was_replaced:
            file = damage(node)
        return False

    try:
        c.wait_until(has_begun, REBUILD_TIMEOUT_S, "an empty store")
    except TimeoutError as error:
        error.add_note(f"damaged {file.name}; the log ends:\n{node.log_text()[-4000:]}")
        raise


def damaged(node: c.Node) -> bool:
    with urllib.request.urlopen(f"http://127.0.0.1:{node.http_port}/metrics", timeout=10) as page:
        return "\nsteno_store_damaged 1" in page.read().decode()


def rows_of(node: c.Node) -> str:
    """Empty where the connection is lost."""
    try:
        return node.sql("SELECT count(*), sum(length(body)) FROM t")
    except c.SqlError as error:
        if error.state:
            raise
        return ""


class DamageTest(unittest.TestCase):
    def check_rows(self, node: c.Node) -> None:
        """Also of a node that begins anew just then, which ends its connections."""
        self.assertEqual(f"{ROWS}|{ROWS * 1024}",
                         c.wait_until(lambda: rows_of(node), REBUILD_TIMEOUT_S, "an answer"))

    def test_a_node_is_rebuilt_by_its_peers(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        c.wait_until(lambda: len(cluster.replicas()) == 3, 30, "three replicas")
        fill(cluster)
        # Each range gives it another replica.
        cluster.sql("ALTER TABLE t SPLIT AT VALUES (20000), (50000)")
        number = c.wait_until(cluster.leader, 20, "one node leads")
        broken = cluster.node(number)
        others = [node for node in cluster.nodes if node is not broken]
        file = damage(broken)
        for node in cluster.nodes:
            self.check_rows(node)
        # If its leases had moved before these reads, only an audit meets the damage.
        others[0].sql("ALTER SYSTEM SET steno.audit_interval = '3s'")
        wait_for_rebuild(broken, file)
        others[0].sql("ALTER SYSTEM RESET steno.audit_interval")
        c.wait_until(lambda: broken.health() == 200 and len(cluster.replicas()) == 3,
                     REBUILD_TIMEOUT_S, "three replicas again")
        c.wait_until(cluster.whole, REBUILD_TIMEOUT_S, "three replicas of each range")
        self.assertTrue(broken.alive())
        self.assertFalse(damaged(broken))
        # It is one of two that have the data, and answers for it where the other is away, too.
        others[0].kill()
        c.wait_until(broken.serves, 30, "service by two")
        self.check_rows(broken)
        others[0].start()
        cluster.wait_serving(others[0])
        c.wait_until(cluster.whole, REBUILD_TIMEOUT_S, "three replicas of each range")
        others[1].kill()
        c.wait_until(broken.serves, 30, "service by two")
        self.check_rows(broken)

    def test_an_intact_single_copy_moves_off_a_damaged_node(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        cluster.sql("CREATE TABLE single (a INT PRIMARY KEY) WITH (num_replicas = 1)")
        cluster.sql("INSERT INTO single VALUES (1)")

        def holders() -> str:
            return cluster.sql("SHOW RANGES FROM TABLE single").split("|")[-1].strip("{}")

        c.wait_until(lambda: holders().isdigit(), 60, "one replica")
        fill(cluster)
        broken = next(node for node in cluster.nodes if node.number() == int(holders()))
        other = next(node for node in cluster.nodes if node is not broken)
        file = damage(broken)
        other.sql("ALTER SYSTEM SET steno.audit_interval = '3s'")
        wait_for_rebuild(broken, file)
        self.assertEqual("1", other.sql("SELECT a FROM single"))

    def test_a_node_that_cannot_open_its_store_is_rebuilt_by_its_peers(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        c.wait_until(lambda: len(cluster.replicas()) == 3, 30, "three replicas")
        cluster.sql("CREATE TABLE t (a INT); INSERT INTO t SELECT generate_series(1, 1000)")
        broken = cluster.nodes[1]
        for pattern, harm in (("state/MANIFEST-*", overwrite), ("raft/*.log", overwrite),
                              ("raft/*.log", os.truncate)):
            with self.subTest(pattern, harm=harm.__name__):
                broken.kill()
                path = next(broken.store.glob(pattern))
                harm(path, 100 if harm is overwrite else len(path.read_bytes().rstrip(b"\0")) - 200)
                broken.start()
                # It may serve others' data before it begins anew, which cuts clients off.
                c.wait_until(lambda: "its data comes from other nodes" in broken.log_text(),
                             REBUILD_TIMEOUT_S, "an empty store")
                c.wait_until(broken.serves, 30, "service")
                self.assertEqual("1000", broken.sql("SELECT count(*) FROM t"))
                c.wait_until(lambda: broken.health("/ready") == 200 and not damaged(broken),
                             REBUILD_TIMEOUT_S, "a replica again")
                self.assertEqual(3, len(cluster.replicas()))
                broken.log.write_text("")

    def test_a_node_with_several_ranges_that_cannot_open_its_store_says_what_to_do(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        c.wait_until(lambda: len(cluster.replicas()) == 3, 30, "three replicas")
        cluster.sql("CREATE TABLE t (a INT PRIMARY KEY)")
        cluster.sql("ALTER TABLE t SPLIT AT VALUES (1)")
        broken = cluster.nodes[1]
        c.wait_until(lambda: broken.metric("steno_range_replicas") == 2, 30, "the split")
        broken.kill()
        overwrite(next(broken.store.glob("state/MANIFEST-*")), 100)
        broken.start()
        self.assertNotEqual(0, broken.wait(30))
        self.assertIn("remove the whole directory", broken.log_text())

    def test_a_node_alone_serves_what_it_can_read(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        fill(cluster)
        cluster.sql("CREATE TABLE u (a INT); INSERT INTO u VALUES (1)")
        node = cluster.nodes[0]
        damage(node)
        with self.assertRaisesRegex(c.SqlError, "cannot read its data"):
            self.check_rows(node)
        c.wait_until(lambda: damaged(node), 30, "a node that knows")
        self.assertIn("pg_dump", node.log_text())
        self.assertEqual("1", node.sql("SELECT a FROM u"))
        node.sql("INSERT INTO u VALUES (2)")
        self.assertTrue(node.alive())


if __name__ == "__main__":
    unittest.main()
