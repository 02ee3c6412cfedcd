"""Rows get a stored xmin only once the upgrade from release 0.5 is finalized (ADR 39)."""

import tarfile
import unittest

from harness import cluster as c
from harness.stores import STORES
from test_stores import steno


class RowVersionsTest(unittest.TestCase):
    def test_locks_from_before_finalizing_hold_until_the_row_is_written(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        node = cluster.nodes[0]
        node.environment["STENO_REGION"] = "eu"  # for the tablespaces of the store
        with tarfile.open(STORES / "format8.tar.xz") as archive:
            archive.extractall(node.store)
        node.start()
        cluster.wait_serving(node)
        node.sql("CREATE TABLE docs (id text PRIMARY KEY, n int); INSERT INTO docs VALUES ('a', 1)")
        version, place = node.sql("SELECT xmin, ctid FROM docs").split("|")
        node.sql("CREATE TABLE places AS SELECT ctid AS place FROM docs")
        touch = f"UPDATE docs SET n = n WHERE xmin = '{version}' AND ctid = '{place}' RETURNING id"
        self.assertIn("a", node.sql(touch).split())
        self.assertEqual(version, node.sql("SELECT xmin FROM docs"), "format 8 stores no version")

        steno(node, "cluster", "finalize")
        c.wait_until(lambda: node.sql("SHOW steno.format") == "9", 30, "the node knows the format")
        self.assertEqual("a", node.sql("SELECT id FROM docs JOIN places ON docs.ctid = place"))
        self.assertIn("a", node.sql(touch).split())
        self.assertNotIn("a", node.sql(touch).split())


if __name__ == "__main__":
    unittest.main()
