"""Messages of the protocol one by one, for what no client library sends."""

import contextlib
import struct
import urllib.parse

from clients import server_url
from harness import wire


def _string(text) -> bytes:
    """A string of the protocol; bytes are taken as they are, for what is no text."""
    return (text if isinstance(text, bytes) else text.encode()) + b"\0"


class Session(wire.Connection):
    _held = None

    @contextlib.contextmanager
    def together(self):
        """What is sent meanwhile leaves in one piece, as drivers do it."""
        self._held = []
        yield
        held, self._held = self._held, None
        self._send_all(*held)

    def _send_all(self, *messages):
        if self._held is None:
            super()._send_all(*messages)
        else:
            self._held += messages

    def parse(self, sql, name=""):
        self._send(b"P", _string(name) + _string(sql) + struct.pack(">h", 0))

    def bind(self, *values, name="", portal=""):
        body = b"".join(struct.pack(">i", len(v.encode())) + v.encode() for v in values)
        self._send(b"B", _string(portal) + _string(name) + struct.pack(">hh", 0, len(values)) + body
                   + struct.pack(">h", 0))

    def describe(self, portal=""):
        self._send(b"D", b"P" + _string(portal))

    def execute(self, portal="", rows=0):
        self._send(b"E", _string(portal) + struct.pack(">i", rows))

    def flush(self):
        self._send(b"H", b"")

    def sync(self):
        self._send(b"S", b"")

    def query(self, sql):
        self._send(b"Q", _string(sql))

    def copy_data(self, data):
        """All the data of a COPY."""
        self._send(b"d", data.encode())
        self._send(b"c", b"")

    def until(self, end):
        """The messages up to the first of type `end`: (type, what it says)."""
        seen = []
        while not seen or seen[-1][0] != end:
            kind, body = self._receive()
            if kind == b"D":
                seen.append(("D", wire._row(body)))
            elif kind == b"E":
                seen.append(("E", wire._fields(body)["C"]))
            elif kind == b"A":
                seen.append(("A", body[4:].split(b"\0")[0].decode()))
            elif kind == b"T":
                seen.append(("T", [name for name, _ in wire._columns(body)]))
            else:
                seen.append((kind.decode(), body[:-1].decode() if kind == b"C" else None))
        return seen


def connect(test, user="root") -> Session:
    """A session with the server under test, until the end of the test."""
    url = urllib.parse.urlparse(server_url())
    session = Session(url.port, user=user, database="defaultdb")
    test.addCleanup(session.close)
    return session
