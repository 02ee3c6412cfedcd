"""A row with more versions than a page holds, read by a lagging slot and by an incremental backup."""

import subprocess
import unittest

from harness import cluster as c
from harness import replication as r

UPDATES = 40


class BacklogTest(unittest.TestCase):
    def steno(self, node: c.Node, *arguments: str) -> None:
        ran = subprocess.run([c.binary(), *arguments, f"--host={node.rpc}", "--insecure"],
                             capture_output=True, text=True, check=False, timeout=r.WAIT_S)
        self.assertEqual(0, ran.returncode, ran.stderr)

    def test_hot_row(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        node, backups = cluster.nodes[0], cluster.directory / "backups"
        node.sql("CREATE TABLE t (id int PRIMARY KEY, n int, doc text)")
        node.sql("INSERT INTO t VALUES (0, 0, ''), (1, 0, repeat('x', 1000000)), (2, 0, '')")
        node.sql("CREATE PUBLICATION p FOR TABLE t (id, n)")
        node.sql("SELECT pg_create_logical_replication_slot('s', 'pgoutput')")
        self.steno(node, "backup", f"--to={backups}")
        times = []
        for _ in range(UPDATES):
            r.rows(node.url, "UPDATE t SET n = n + 1")
            times += r.rows(node.url, "SELECT now()::text")

        messages = r.rows(node.url, "SELECT data FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL,"
                                    "'proto_version', '1', 'publication_names', 'p')")
        streamed = [int(bytes(data).rpartition(b"t")[2][4:]) for data, in messages if bytes(data)[:1] == b"U"]
        self.assertEqual([n for n in range(1, UPDATES + 1) for _ in range(3)], streamed)

        self.steno(node, "backup", f"--to={backups}", "--incremental")
        for n in (3, UPDATES - 3):
            self.steno(node, "restore", f"--from={backups}", f"--at={times[n - 1][0]}", "--table=t",
                       f"--as=t{n}")
            self.assertEqual([(n,)] * 3, r.rows(node.url, f"SELECT n FROM t{n}"))


if __name__ == "__main__":
    unittest.main()
