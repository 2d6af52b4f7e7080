# Generated from contract.ts. Do not edit.
"""The contract of the key-value server lab: what passes over the network, and what your classes
offer.

This file is given: the grader uses its own copy. You may declare further RPCs in your own files,
and add fields to a message by subclassing it.
"""

from typing import Literal, Protocol, TypedDict

from faultlab import NodeId, Output, Rpc

type Version = int
"""How many times a key has been written; 0 for a key that was never written."""

type PutError = Literal["no-key", "version"]
"""A definite answer to a put that changed nothing.

- "no-key": The key was never written, and the request named a version above 0.
- "version": The key is at a different version from the one that the request named.
"""


class GetResultOk(TypedDict):
    ok: Literal[True]
    value: str
    version: Version


class GetResultFailed(TypedDict):
    ok: Literal[False]
    error: Literal["no-key"]


type GetResult = GetResultOk | GetResultFailed


class PutReplyOk(TypedDict):
    ok: Literal[True]
    version: Version


class PutReplyFailed(TypedDict):
    ok: Literal[False]
    error: PutError


type PutReply = PutReplyOk | PutReplyFailed
"""The server's answer to a put. `version` is the key's version after this put."""


class PutResultFailed(TypedDict):
    ok: Literal[False]
    error: Literal["maybe"]


type PutResult = PutReply | PutResultFailed
"""What a client's `put` returns. `maybe` is the third answer: the put has happened, or it has
not, and this client has no way to know.
"""


class GetArgs(TypedDict):
    key: str
    """Any text."""


class PutArgs(TypedDict):
    key: str
    value: str
    version: Version
    """The version at which the key must be for the put to happen. With 0, it happens only if the
    key was never written.
    """


class WriteArgs(TypedDict):
    """Part D: a write to the storage service."""

    token: int
    """The fencing token of the lease that the writer believes it holds."""
    value: str


class WriteReply(TypedDict):
    ok: bool
    """False if a higher token was seen before, so the writer's lease is over."""


# What clients call on the server `n1` and on the storage service `s1`.
GET = Rpc[GetArgs, GetResult]("get")
PUT = Rpc[PutArgs, PutReply]("put")
WRITE = Rpc[WriteArgs, WriteReply]("write")
"""Part D, served by the storage service."""

# What the storage service reports: each write that it accepts, in order.
WRITTEN = Output[WriteArgs]("written")

SERVER: NodeId = "n1"
"""The key-value server."""

STORAGE: NodeId = "s1"
"""The storage service of part D."""


class Kv(Protocol):
    """Parts A and B: the server as a client sees it. Calls of one client may overlap. Every call
    ends once the network lets requests and replies through again, however long that takes.
    """

    async def get(self, key: str) -> GetResult:
        """The value and version of a key as of some moment between the call and its end."""

    async def put(self, key: str, value: str, version: Version) -> PutResult:
        """Writes `value` if the key is at `version`; the key is then at `version + 1`.

        A success and the errors "no-key" and "version" are definite: the write has happened
        exactly once, or it has not happened and never will. `maybe` is allowed only when the
        answer really cannot be known.
        """


class LockLike(Protocol):
    """Part C: a lock, kept under one key of the server. Each client has an instance of its own,
    and makes one call at a time. Instances with the same name are one lock.
    """

    async def acquire(self) -> None:
        """Waits until this client holds the lock. Never called by a client that already holds
        it.
        """

    async def release(self) -> None:
        """Waits until this client no longer holds the lock. Called only by its holder."""


class LeaseLike(Protocol):
    """Part D: a lock that is held for a limited time. A holder that is silent for the length of
    the lease loses it. That length is the same for all instances with one name. As with a lock, a
    client makes one call at a time.
    """

    async def acquire(self) -> int:
        """Returns the fencing token once this client holds the lock. A token is given out only
        once, and is higher than every one that was given out under this name before the call.
        """

    async def renew(self) -> bool:
        """Shows that the holder is alive. Returns False if this client no longer holds the lock,
        and True only if it still held the lock during the call.
        """

    async def release(self) -> None:
        """Gives the lock back. It is no error if the lock was lost meanwhile."""


class StorageLike(Protocol):
    """Part D: the service that the lock protects."""

    def write(self, args: WriteArgs) -> WriteReply:
        """Accepts the write and emits `written`, or refuses a token that is older than one it has
        seen.
        """
