"""Every command takes every address of a node, and prints keys as SQL does."""

import subprocess
import unittest

from harness import cluster as c


def steno(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([c.binary(), *arguments, "--insecure"], capture_output=True, text=True, timeout=60)


class ConnectionFlagsTest(unittest.TestCase):
    def test_every_address_works_for_every_command(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        node = cluster.nodes[0]
        commands = [["sql", "-c", "SELECT 1"], ["check"], ["node", "ls"], ["init", "--if-needed"],
                    ["backup", f"--to={cluster.directory}/backups"], ["debug", "recover"],
                    ["debug", "bundle", f"--output={cluster.directory}/bundle.tar.gz"]]
        addresses = [[f"--url={node.url}"], [f"--host={node.rpc}"], [f"--host=127.0.0.1:{node.sql_port}"],
                     ["--host=127.0.0.1", f"--port={node.sql_port}"]]
        for command in commands:
            for address in addresses:
                with self.subTest(command=command, address=address):
                    ran = steno(*command, *address)
                    self.assertEqual(0, ran.returncode, ran.stderr)

    def test_keys_have_names_also_without_a_quorum(self) -> None:
        cluster = self.enterContext(c.Cluster())
        cluster.start()
        cluster.sql("CREATE SCHEMA hr; CREATE TABLE hr.pay (id int, name text, PRIMARY KEY (id, name))")
        cluster.sql("ALTER TABLE hr.pay SPLIT AT VALUES (12, 'Ann')")
        c.wait_until(cluster.whole, 60, "all ranges are replicated")
        host = f"--host={cluster.nodes[0].rpc}"
        self.assertRegex(steno("node", "status", "--ranges", host).stdout,
                         r"r\d+ \[/hr\.pay/primary/12/Ann, /max\) n\d")
        for node in cluster.nodes[1:]:
            node.kill()
        self.assertIn("keys /hr.pay/primary/12/Ann to the end", steno("debug", "recover", host).stdout)


if __name__ == "__main__":
    unittest.main()
