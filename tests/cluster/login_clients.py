"""Nodes with login rules, and clients that choose their loopback address, which libpq cannot."""

import base64
import contextlib
import hashlib
import hmac
import http.client
import pathlib
import socket
import ssl
import struct
import typing
import urllib.parse

from harness import cluster as c
from harness import wire
from harness.secure_cluster import SecureCluster


class RuledCluster(SecureCluster):
    """Each node has its own hba and ident file. Root logs in by certificate from 127.0.0.1."""

    ROOT_RULE = "hostssl all root 127.0.0.1/32 cert\n"

    def file(self, node: c.Node, kind: str) -> pathlib.Path:
        return self.directory / f"{node.name}.{kind}.conf"

    def __enter__(self) -> "RuledCluster":
        for node in self.nodes:
            self.file(node, "hba").write_text(self.ROOT_RULE)
            self.file(node, "ident").write_text("")
            node.environment |= {"STENO_HBA_FILE": str(self.file(node, "hba")), "no_proxy": "*",
                                 "STENO_IDENT_FILE": str(self.file(node, "ident"))}
        return self

    def write(self, node: c.Node, kind: str, text: str) -> None:
        """Replaces a file, and waits until the node has read it. Root's rule comes before `text`."""
        def reloads() -> int:
            log = node.log_text()
            return log.count("login: rules loaded") + log.count("login: a file is invalid")

        text = self.ROOT_RULE + text if kind == "hba" else text
        if self.file(node, kind).read_text() != text:
            before = reloads()
            self.file(node, kind).write_text(text)
            c.wait_until(lambda: reloads() > before, 30, "the reload")


def tls_context(certs: pathlib.Path, certificate: str = "") -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=certs / "ca.crt")
    if certificate:
        context.load_cert_chain(certs / f"client.{certificate}.crt", certs / f"client.{certificate}.key")
    return context


def _scram_final(password: str, client_first: bytes, server_first: bytes) -> bytes:
    fields = dict(field.split(b"=", 1) for field in server_first.split(b","))
    salt, iterations = base64.b64decode(fields[b"s"]), int(fields[b"i"])
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, iterations)
    key = hmac.digest(salted, b"Client Key", "sha256")
    final = b"c=biws,r=" + fields[b"r"]
    messages = b",".join([client_first, server_first, final])
    signature = hmac.digest(hashlib.sha256(key).digest(), messages, "sha256")
    return final + b",p=" + base64.b64encode(bytes(a ^ b for a, b in zip(key, signature)))


def _sasl_start(mechanism: bytes, data: bytes) -> bytes:
    return mechanism + b"\0" + struct.pack("!i", len(data)) + data


def _converse(stream: typing.Any, secret: str) -> str:
    first = b"n=,r=nonce"
    method = "cert"
    while True:
        kind, size = struct.unpack("!ci", stream.read(5))
        body = stream.read(size - 4)
        if kind == b"Z":
            return method
        if kind == b"E":
            fields = {field[:1]: field[1:].decode() for field in body.split(b"\0")}
            return f"{fields[b'C']} {fields[b'M']}"
        request = struct.unpack("!i", body[:4])[0] if kind == b"R" else 0
        if request == 3:
            method, answer = "jwt", secret.encode() + b"\0"
        elif request == 10 and b"OAUTHBEARER" in body:
            method, answer = "oauth", _sasl_start(b"OAUTHBEARER", f"n,,\1auth=Bearer {secret}\1\1".encode())
        elif request == 10:
            method, answer = "password", _sasl_start(b"SCRAM-SHA-256", b"n,," + first)
        elif request == 11:
            answer = b"\1" if method == "oauth" else _scram_final(secret, first, body[4:])
        else:
            continue
        stream.write(b"p" + struct.pack("!i", len(answer) + 4) + answer)
        stream.flush()


def log_in(port: int, context: ssl.SSLContext, source: str, secret: str, proxy_header: bytes = b"",
           **startup: str) -> str:
    """Returns the method that has admitted the client, or the SQLSTATE and the message."""
    with socket.create_connection(("127.0.0.1", port), 60, (source, 0)) as plain:
        plain.sendall(proxy_header + struct.pack("!ii", 8, 80877103))
        assert plain.recv(1) == b"S"
        with context.wrap_socket(plain, server_hostname="localhost") as tls, tls.makefile("rwb") as stream:
            tls.sendall(wire.startup_packet(**startup))
            return _converse(stream, secret)


class ConsoleClient:
    def __init__(self, node: c.Node, certs: pathlib.Path, source: str):
        self.source = source
        self._port = node.http_port
        self._context = tls_context(certs)
        self._cookie = ""

    def ask(self, path: str, form: dict[str, str] | None = None) -> tuple[int, str]:
        host = f"127.0.0.1:{self._port}"
        with contextlib.closing(http.client.HTTPSConnection(
                host, timeout=60, source_address=(self.source, 0), context=self._context)) as connection:
            connection.request("POST" if form else "GET", path, form and urllib.parse.urlencode(form),
                               {"Cookie": self._cookie, "Origin": f"https://{host}"})
            answer = connection.getresponse()
            self._cookie = answer.getheader("set-cookie", self._cookie).split(";")[0]
            return answer.status, answer.read().decode()

    def log_in(self, user: str, secret: str) -> bool:
        return self.ask("/login", {"user": user, "password": secret})[0] == 303

    def can_use(self, database: str) -> bool:
        status, page = self.ask(f"/data?database={database}")
        return status == 200 and '<p class="bad">' not in page
