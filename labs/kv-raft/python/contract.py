# Generated from contract.ts. Do not edit.
"""The contract of the KV on Raft lab: what passes between clients and servers, and what your
classes offer.

This file is given: the grader uses its own copy. You may declare further RPCs in your own files,
and add fields to a message by subclassing it.
"""

from typing import Literal, NotRequired, Protocol, TypedDict

from faultlab import NodeId, Output, Rpc

type LogIndex = int
"""A position in the replicated log, from 1."""


class GetOperation(TypedDict):
    kind: Literal["get"]
    key: str


class PutOperation(TypedDict):
    kind: Literal["put"]
    key: str
    value: str


class AppendOperation(TypedDict):
    kind: Literal["append"]
    key: str
    value: str


CasOperation = TypedDict(
    "CasOperation",
    {
        "kind": Literal["cas"],
        "key": str,
        "from": str,
        "to": str,
    },
)
"""Compare and set: writes `to` if the key holds `from`."""

type Operation = GetOperation | PutOperation | AppendOperation | CasOperation
"""What a client wants done to a key. A key that was never written holds the empty string."""


class Result(TypedDict):
    """What an operation yields: `value` for a get, and `done` (whether it wrote) for a cas."""

    value: NotRequired[str]
    done: NotRequired[bool]


class RequestArgs(TypedDict):
    client: NodeId
    """The name of the node that asks."""
    seq: int
    """Increases with each operation of this client, and stays the same across retries."""
    operation: Operation


class ReplyOk(TypedDict):
    ok: Literal[True]
    result: Result


class ReplyFailed(TypedDict):
    ok: Literal[False]
    error: Literal["not-leader"]


type Reply = ReplyOk | ReplyFailed
"""A server's answer. It is `ok` only when the operation has taken effect exactly once. Otherwise
the client retries, possibly on another server.
"""

# What clients call on servers. The RPCs of Raft travel beside these.
REQUEST = Rpc[RequestArgs, Reply]("request")


class AppliedState(TypedDict):
    """A server's last applied index, and the key count and digest of its `dump` at that index."""

    index: LogIndex
    keys: int
    digest: int


# What `main.py` reports: after each entry, and after each snapshot that was restored.
APPLIED = Output[AppliedState]("applied")
RESTORED = Output[AppliedState]("restored")


class Proposal(TypedDict):
    """The answer to `propose`."""

    isLeader: bool
    term: int
    index: LogIndex


class Raft(Protocol):
    """Your Raft, as the server sees it. The comments in the Raft lab's contract apply."""

    def propose(self, command: str) -> Proposal:
        """Returns at once, with the index and term that the command will have if it is ever
        committed.
        """

    def snapshot(self, index: LogIndex, data: str) -> None:
        """Hands Raft a snapshot. `data` covers all entries up to and including `index`, which
        have been applied. Raft may then discard the log up to that index.
        """

    async def read_index(self) -> LogIndex | None:
        """The index that must be applied before a read; None if this node is not the leader, or
        cannot confirm such an index. Writes nothing to the log.
        """


class Entry(TypedDict):
    """A committed entry. `command` is None for an entry that Raft has added itself."""

    index: LogIndex
    term: int
    command: str | None


class Snapshot(TypedDict):
    """The state of a server that had applied the log up to and including `index`."""

    index: LogIndex
    data: str


SNAPSHOT_EVERY = 50
"""The most entries that a server may apply between two snapshots (part C)."""

LARGE_SNAPSHOT_CHARACTERS = 100_000
"""A size of state that no scenario builds, but your own store under `lab up` may. After a longer
snapshot, SNAPSHOT_EVERY no longer binds: the debriefing says how long a server should wait.
"""


class StateMachine(Protocol):
    """Your server: `Server(node, raft)` on each boot, with nothing in memory."""

    def apply(self, entry: Entry) -> None:
        """Gets the next entry of the log, in order, each index once per life. Takes no virtual
        time. It may be called some time after Raft has committed the entry.
        """

    def restore(self, snapshot: Snapshot) -> None:
        """Part C. Replaces all state by that in a snapshot, which some server gave to its Raft."""

    def dump(self) -> dict[str, str]:
        """The applied state, without keys whose value is empty. The grader compares servers by
        it.
        """


class Kv(Protocol):
    """Your client: `Client(node)`. A program calls one method at a time, and the next only when
    the one before has returned. Each call returns once a majority of the servers can be reached,
    however long that takes, and never fails. `node.peers` are the servers.
    """

    async def get(self, key: str) -> str: ...

    async def put(self, key: str, value: str) -> None: ...

    async def append(self, key: str, value: str) -> None: ...

    async def cas(self, key: str, from_: str, to: str) -> bool:
        """True if the key held `from_` and now holds `to`."""
