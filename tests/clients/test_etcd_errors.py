"""What clients of etcd get for what cannot be done: codes and texts are etcd's, as they know them by
these."""

import typing
import unittest

import grpc

import clients
from harness import cluster as c

assert clients

KV = "etcdserverpb.KV/"
LEASE = "etcdserverpb.Lease/"
ELECTION = "v3electionpb.Election/"
LARGE = "x" * (3 << 19)


def varint(number: int) -> bytes:
    number &= (1 << 64) - 1
    out = b""
    while number >= 0x80:
        out += bytes([number & 0x7F | 0x80])
        number >>= 7
    return out + bytes([number])


def message(*fields) -> bytes:
    """A protocol buffer of (number, value): integers, texts, or messages."""
    out = b""
    for number, value in fields:
        if isinstance(value, int):
            out += varint(number << 3) + varint(value)
        else:
            data = value.encode() if isinstance(value, str) else value
            out += varint(number << 3 | 2) + varint(len(data)) + data
    return out


def read(data: bytes) -> dict:
    """The last value of each field; a number is unsigned."""
    fields: dict[int, typing.Any] = {}
    at = 0

    def number() -> int:
        nonlocal at
        value = shift = 0
        while True:
            byte = data[at]
            at += 1
            value |= (byte & 0x7F) << shift
            shift += 7
            if byte < 0x80:
                return value
    while at < len(data):
        tag = number()
        if tag & 7 == 0:
            fields[tag >> 3] = number()
        else:
            size = number()
            fields[tag >> 3] = data[at:at + size]
            at += size
    return fields


def put(key: str, value: str = "x", *others) -> bytes:
    return message((1, key), (2, value), *others)


def txn(*operations, compares=()) -> bytes:
    """Of (1: range, 2: put, 3: delete, 4: transaction; its message)."""
    return message(*((1, one) for one in compares), *((2, message(one)) for one in operations))


class EtcdErrorsTest(unittest.TestCase):
    cluster: c.Cluster
    channel: typing.Any  # grpc tells no types
    revision: int

    @classmethod
    def setUpClass(cls):
        port, = c.free_ports(1)
        cls.cluster = c.Cluster(nodes=1)
        cls.addClassCleanup(cls.cluster.__exit__, None)
        cls.cluster.nodes[0].environment["STENO_ETCD"] = f"127.0.0.1:{port}"
        cls.cluster.start()
        cls.channel = grpc.insecure_channel(f"127.0.0.1:{port}",
                                            options=[("grpc.max_send_message_length", -1)])
        cls.addClassCleanup(cls.channel.close)
        for value in "12345":
            answer = cls.call(KV + "Put", put("a", value))
        cls.revision = read(answer[1])[3]

    @classmethod
    def call(cls, method: str, request: bytes) -> dict:
        return read(cls.channel.unary_unary(f"/{method}")(request, timeout=20))

    def stream(self, method: str, requests: list, count: int) -> list:
        """The first answers, without their headers."""
        answers = self.channel.stream_stream(f"/{method}")(iter(requests), timeout=20)
        found = [read(next(answers)) for _ in range(count)]
        answers.cancel()
        return [{number: value for number, value in one.items() if number != 1} for one in found]

    def test_errors(self):
        self.call(KV + "Compact", message((1, self.revision - 1)))
        self.call(LEASE + "LeaseGrant", message((1, 3_155_760_000), (2, 5)))  # a century
        future, twice = "mvcc: required revision is a future revision", "duplicate key given in txn request"
        compacted, no_key = "mvcc: required revision has been compacted", "key is not provided"
        no_lease, many = "requested lease not found", "too many operations in txn request"
        a = message((1, "a"))
        for method, request, code, text in [
            (KV + "Range", b"", "INVALID_ARGUMENT", no_key),
            (KV + "Range", message((1, "a"), (4, 10**6)), "OUT_OF_RANGE", future),
            (KV + "Range", message((1, "a"), (4, self.revision - 2)), "OUT_OF_RANGE", compacted),
            (KV + "Range", message((1, "a"), (6, 77)), "INVALID_ARGUMENT", "invalid sort option"),
            (KV + "Compact", message((1, 10**6)), "OUT_OF_RANGE", future),
            (KV + "Compact", message((1, self.revision - 1)), "OUT_OF_RANGE", compacted),
            (KV + "Compact", message((1, -1)), "OUT_OF_RANGE", compacted),
            (KV + "Put", message((2, "x")), "INVALID_ARGUMENT", no_key),
            (KV + "Put", put("a", LARGE), "INVALID_ARGUMENT", "request is too large"),
            (KV + "Put", put("a", "x", (3, 77)), "NOT_FOUND", no_lease),
            (KV + "Put", put("a", "x", (5, 1)), "INVALID_ARGUMENT", "value is provided"),
            (KV + "Put", put("a", "x", (3, 5), (6, 1)), "INVALID_ARGUMENT", "lease is provided"),
            (KV + "Put", message((1, "none"), (5, 1)), "INVALID_ARGUMENT", "key not found"),
            (KV + "DeleteRange", b"", "INVALID_ARGUMENT", no_key),
            (KV + "Txn", txn((2, put("a")), (2, put("a"))), "INVALID_ARGUMENT", twice),
            (KV + "Txn", txn((3, a), (2, put("a"))), "INVALID_ARGUMENT", twice),
            (KV + "Txn", txn((2, put("a")), (4, txn((2, put("a"))))), "INVALID_ARGUMENT", twice),
            (KV + "Txn", txn(*[(1, a)] * 129), "INVALID_ARGUMENT", many),
            (KV + "Txn", txn((4, txn(*[(1, a)] * 128))), "INVALID_ARGUMENT", many),
            (KV + "Txn", txn(compares=[b""]), "INVALID_ARGUMENT", no_key),
            (KV + "Txn", message((2, b"")), "INVALID_ARGUMENT", "key not found"),
            (LEASE + "LeaseGrant", message((1, 9_000_000_001)), "OUT_OF_RANGE", "too large lease TTL"),
            (LEASE + "LeaseGrant", message((1, 9), (2, 5)), "FAILED_PRECONDITION",
             "lease already exists"),
            (LEASE + "LeaseRevoke", message((1, 99)), "NOT_FOUND", no_lease),
            ("v3lockpb.Lock/Lock", message((1, "job"), (2, 99)), "NOT_FOUND", no_lease),
            ("v3lockpb.Lock/Unlock", b"", "INVALID_ARGUMENT", no_key),
            (ELECTION + "Campaign", message((1, "boss"), (2, 99)), "NOT_FOUND", no_lease),
            ("etcdserverpb.Auth/Authenticate", b"", "FAILED_PRECONDITION",
             "authentication is not enabled"),
        ]:
            with self.subTest(f"{method}: {text}"), self.assertRaises(grpc.RpcError) as raised:
                self.call(method, request)
            self.assertEqual((code, f"etcdserver: {text}"),
                             (raised.exception.code().name, raised.exception.details()))

    def test_other_errors(self):
        for method, request, code, text in [
            (ELECTION + "Leader", message((1, "boss")), "UNKNOWN", "election: no leader"),
            (ELECTION + "Resign", b"", "UNKNOWN", '"leader" field must be provided'),
            (ELECTION + "Proclaim", message((1, message((2, "boss/9"), (3, 7)))), "UNKNOWN",
             "election: not leader"),
            (KV + "Put", put("a", 2 * LARGE), "RESOURCE_EXHAUSTED", "received message larger than max"),
            (KV + "Put", b"\xff", "INTERNAL", "error while reading the message"),
            (KV + "Guess", b"", "UNIMPLEMENTED", "unknown method"),
        ]:
            with self.subTest(text), self.assertRaises(grpc.RpcError) as raised:
                self.call(method, request)
            self.assertEqual(code, raised.exception.code().name)
            self.assertIn(text, raised.exception.details())
        # The connection serves on.
        self.assertIn(1, self.call(KV + "Put", put("b")))

    def test_leases_that_are_none(self):
        self.assertEqual({2: 99}, self.stream(LEASE + "LeaseKeepAlive", [message((1, 99))], 1)[0])
        self.assertEqual(2**64 - 1, self.call(LEASE + "LeaseTimeToLive", message((1, 99)))[3])
        for ttl in (0, -1):
            self.assertEqual(2, self.call(LEASE + "LeaseGrant", message((1, ttl)))[3])

    def test_watches(self):
        def watch(*fields) -> bytes:
            return message((1, message(*fields)))
        method = "etcdserverpb.Watch/Watch"
        with self.subTest("the future"):
            self.assertEqual([{3: 1}], self.stream(method, [watch((1, "a"), (3, 10**6))], 1))
        with self.subTest("no key"):
            self.assertEqual([{3: 1}], self.stream(method, [watch()], 1))
        with self.subTest("an empty range"):
            answer, = self.stream(method, [watch((1, "b"), (2, "a"))], 1)
            self.assertEqual(b"mvcc: watcher range is empty", answer[6])
        with self.subTest("one number twice"):
            twice = self.stream(method, [watch((1, "a"), (7, 5)), watch((1, "b"), (7, 5))], 2)[1]
            self.assertEqual(b"mvcc: duplicate watch ID provided on the WatchStream", twice[6])
        with self.subTest("what was compacted"):
            revision = read(self.call(KV + "Put", put("w"))[1])[3]
            self.call(KV + "Compact", message((1, revision)))
            begun, ended = self.stream(method, [watch((1, "w"), (3, 2))], 2)
            self.assertEqual({3: 1}, begun)
            self.assertEqual((1, revision), (ended[4], ended[5]))


if __name__ == "__main__":
    unittest.main()
