"""A cluster with certificates, whose clients verify it and show one of their own."""

import pathlib
import subprocess

from harness import cluster as c


def steno(*arguments: str) -> subprocess.CompletedProcess:
    return subprocess.run([c.binary(), *arguments], capture_output=True, text=True, timeout=90)


def make_certificates(directory: pathlib.Path) -> pathlib.Path:
    for arguments in (["create-ca"], ["create-node", "localhost", "127.0.0.1"],
                      ["create-client", "root"], ["create-client", "app"]):
        result = steno("cert", *arguments, f"--certs-dir={directory}")
        assert result.returncode == 0, result.stderr
    return directory


class SecureNode(c.Node):
    certs = pathlib.Path()

    def command(self, *extra: str) -> list[str]:
        return [f"--certs-dir={self.certs}" if word == "--insecure" else word
                for word in super().command(*extra)]

    def url_as(self, user: str, certs: pathlib.Path) -> str:
        return (f"postgresql://{user}@localhost:{self.sql_port}/defaultdb?sslmode=verify-full"
                f"&sslrootcert={certs}/ca.crt&sslcert={certs}/client.{user}.crt"
                f"&sslkey={certs}/client.{user}.key")

    @property
    def url(self) -> str:
        return self.url_as("root", self.certs)


class SecureCluster(c.Cluster):
    def __init__(self, nodes: int = 3):
        super().__init__(nodes)
        self.certs = make_certificates(self.directory / "certs")
        for node in self.nodes:
            node.__class__ = SecureNode
            node.certs = self.certs

    def init(self) -> bool:
        result = steno("init", f"--certs-dir={self.certs}", f"--host={self.nodes[0].rpc}")
        return result.returncode == 0

    def whole(self) -> bool:
        result = steno("node", "status", f"--certs-dir={self.certs}", f"--host={self.alive()[0].rpc}")
        return result.returncode == 0
