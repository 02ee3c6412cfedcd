"""A Step is one statement with the way to send it. A list of steps is a complete, replayable test."""

import dataclasses
import enum

from .nodes import Node, Part, clause


class Effect(enum.Enum):
    READ = enum.auto()
    WRITE = enum.auto()
    SCHEMA = enum.auto()  # the schema is read again afterwards
    SESSION = enum.auto()  # settings and transaction control


class Protocol(enum.Enum):
    SIMPLE = enum.auto()
    EXTENDED = enum.auto()  # an unnamed statement with its literals
    PARAMETERS = enum.auto()  # an unnamed statement with parameters
    PREPARED = enum.auto()  # a named statement, which the session keeps by its text as drivers do
    EXECUTE = enum.auto()  # the same through SQL's PREPARE and EXECUTE
    SUSPEND = enum.auto()  # a named portal, of which one row is read
    RESUME = enum.auto()  # the rest of that portal; the statement is not sent


class Target(enum.Enum):
    BOTH = enum.auto()
    OBSERVER = enum.auto()  # both servers, in a second session on another node if no transaction is open
    RIVAL = enum.auto()  # that second session, beside the open transaction
    STENO = enum.auto()  # Steno's own syntax; it must succeed and return no rows
    OFFER = enum.auto()  # Steno only, which may reject it
    PEER = enum.auto()  # PostgreSQL only, whose answer does not matter


@dataclasses.dataclass(frozen=True)
class Step:
    statement: Node
    effect: Effect
    protocol: Protocol = Protocol.SIMPLE
    target: Target = Target.BOTH
    runs: int = 1  # Steno runs a query this often, and each answer must be right
    stale: bool = False  # the session has steno.max_staleness
    exact_errors: bool = False  # whether it fails does not depend on the plan
    optional_functions: bool = False  # it reads no table, and Steno may lack an overload that it calls
    explain: bool = False  # its plan counts for coverage
    gateway: int | None = None  # first reconnect, to this node
    until_metric: str = ""  # repeat it through one node after another until this counter grows
    audit_entry: str = ""  # a pattern of an entry that Steno must send, unless the statement finds no row


def read(*parts: Part) -> Step:
    return Step(clause(*parts), Effect.READ)


def write(*parts: Part) -> Step:
    return Step(clause(*parts), Effect.WRITE)


def ddl(*parts: Part) -> Step:
    return Step(clause(*parts), Effect.SCHEMA)


def control(*parts: Part) -> Step:
    return Step(clause(*parts), Effect.SESSION)


def steno_only(*parts: Part) -> Step:
    return Step(clause(*parts), Effect.SESSION, target=Target.STENO)
