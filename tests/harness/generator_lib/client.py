"""A session on one server, which sends a statement in each of the protocols."""

import dataclasses
import struct

from harness import wire

from .nodes import Node, parameterized, quoted
from .steps import Protocol

LOST = "lost"  # in place of an SQLSTATE: the server closed the connection or did not answer
REFUSED, INTERNAL, RETRY = "0A000", "XX000", "40001"
_TIMEOUT = "20s"  # a session with less than 2 s does not forward updates
Row = list[str | None]


@dataclasses.dataclass
class Result:
    columns: list[tuple[str, str]]  # names and types
    rows: list[Row]
    tag: str


@dataclasses.dataclass
class Answer:
    """The results of the statements of a query string, and the error that ended it."""

    results: list[Result] = dataclasses.field(default_factory=list)
    state: str = ""
    message: str = ""
    detail: str = ""
    context: str = ""  # the routines in which the error arose
    notices: list[str] = dataclasses.field(default_factory=list)

    @property
    def rows(self) -> list[Row]:
        return self.results[-1].rows if self.results else []


def _text(value: str) -> bytes:
    return value.encode() + b"\0"


class Session(wire.Connection):
    def __init__(self, port: int, database: str):
        super().__init__(port, "root", database, statement_timeout=_TIMEOUT)
        self.type_names: dict[int, str] = {}
        self.sent: list[str] = []  # the last statement, as psql would send it
        self._prepared: dict[tuple[Protocol, str], str] = {}

    def rows(self, sql: str) -> list[Row]:
        """Runs a statement of the harness, which must succeed."""
        answer = self.query(sql)
        if answer.state:
            raise RuntimeError(f"{sql}: {answer.state} {answer.message}")
        return answer.rows

    def query(self, sql: str) -> Answer:
        return self._exchange((b"Q", _text(sql)))

    def run(self, statement: Node, protocol: Protocol) -> Answer:
        self.sent = []
        if protocol == Protocol.SIMPLE:
            self.sent.append(str(statement))
            return self.query(str(statement))
        if protocol in (Protocol.SUSPEND, Protocol.RESUME):
            return self._run_portal(str(statement), opens=protocol == Protocol.SUSPEND)
        sql, values = (str(statement), ()) if protocol == Protocol.EXTENDED else parameterized(statement)
        name = self._prepared.get((protocol, sql))
        if name is None:
            name = f"s{len(self._prepared)}"
            self.sent.append(f"PREPARE {name} AS {sql}")
            if protocol in (Protocol.PREPARED, Protocol.EXECUTE):
                answer = self.query(self.sent[0]) if protocol == Protocol.EXECUTE else self._exchange(
                    self._parse(name, sql), (b"S", b""))
                if answer.state:
                    return answer
                self._prepared[protocol, sql] = name
        self.sent.append(f"EXECUTE {name}" + f"({', '.join(map(quoted, values))})" * bool(values))
        if protocol == Protocol.EXECUTE:
            return self.query(self.sent[-1])
        if protocol == Protocol.PREPARED:
            return self._exchange(*self._execute(name, values))
        self.sent = [*self.sent, f"DEALLOCATE {name}"] if values else [sql]
        return self._exchange(self._parse("", sql), *self._execute("", values))

    def _run_portal(self, sql: str, opens: bool) -> Answer:
        name = _text("portal")
        self.sent = [f"DECLARE portal CURSOR FOR {sql}", "FETCH portal"] if opens else ["FETCH ALL portal"]
        opening = [self._parse("", sql), (b"B", name + _text("") + struct.pack(">hhh", 0, 0, 0))]
        return self._exchange(*opening * opens, (b"D", b"P" + name),
                              (b"E", name + struct.pack(">i", 1 if opens else 0)), (b"S", b""))

    @staticmethod
    def _parse(name: str, sql: str) -> tuple[bytes, bytes]:
        return b"P", _text(name) + _text(sql) + struct.pack(">h", 0)

    @staticmethod
    def _execute(name: str, values: tuple[str, ...]) -> list[tuple[bytes, bytes]]:
        data = b"".join(struct.pack(">i", len(value.encode())) + value.encode() for value in values)
        return [(b"B", _text("") + _text(name) + struct.pack(">hh", 0, len(values)) + data + b"\0\0"),
                (b"D", b"P\0"), (b"E", _text("") + struct.pack(">i", 0)), (b"S", b"")]

    def _exchange(self, *messages: tuple[bytes, bytes]) -> Answer:
        answer, result = Answer(), Result([], [], "")
        try:
            self._send_all(*messages)
            while (message := self._receive())[0] != b"Z":
                kind, body = message
                if kind == b"T":
                    result.columns = [(name, self.type_names.get(oid, "user-defined"))
                                      for name, oid in wire._columns(body)]
                elif kind == b"D":
                    result.rows.append(wire._row(body))
                elif kind == b"C":
                    answer.results.append(dataclasses.replace(result, tag=body[:-1].decode()))
                    result = Result([], [], "")
                elif kind == b"N":
                    answer.notices.append(wire._fields(body)["M"])
                elif kind == b"E" and not answer.state:
                    fields = wire._fields(body)
                    answer.state, answer.message = fields["C"], fields["M"]
                    answer.detail, answer.context = fields.get("D", ""), fields.get("W", "")
            self.transaction_status = message[1].decode()
        except wire.ConnectionLost as error:
            return Answer(state=LOST, message=str(error))
        return answer
