"""Which program runs on which node: `n1` is the server, `s1` the storage service of part D, and
`c…` are clients. This file is given: the grader uses its own copy and calls the methods of
`ClientProgram`. There is nothing to do here.
"""

from client import Client
from contract import (
    STORAGE,
    WRITE,
    GetResult,
    LeaseLike,
    LockLike,
    PutResult,
    Version,
    WriteReply,
)
from faultlab import Node
from lease import Lease
from lock import Lock
from server import Server
from storage import Storage


class StorageProgram:
    def __init__(self, node: Node) -> None:
        storage = Storage(node)
        node.serve(WRITE, lambda args, sender: storage.write(args))


class ClientProgram:
    def __init__(self, node: Node) -> None:
        self._node = node
        self._kv = Client(node)
        self._locks: dict[str, LockLike] = {}
        self._leases: dict[str, LeaseLike] = {}

    async def get(self, key: str) -> GetResult:
        return await self._kv.get(key)

    async def put(self, key: str, value: str, version: Version) -> PutResult:
        return await self._kv.put(key, value, version)

    async def acquire(self, name: str) -> None:
        await self._lock(name).acquire()

    async def release(self, name: str) -> None:
        await self._lock(name).release()

    async def acquire_lease(self, name: str, lease_ms: float) -> int:
        if name not in self._leases:
            self._leases[name] = Lease(self._kv, name, self._node.id, lease_ms / 1000)
        return await self._leases[name].acquire()

    async def renew_lease(self, name: str) -> bool:
        return name in self._leases and await self._leases[name].renew()

    async def release_lease(self, name: str) -> None:
        if name in self._leases:
            await self._leases[name].release()

    async def write(self, token: int, value: str) -> WriteReply | None:
        """One attempt, by a program that believes it holds the lock; None when no reply comes."""
        try:
            return await self._node.call(
                STORAGE, WRITE, {"token": token, "value": value}, timeout=0.5
            )
        except TimeoutError:
            return None

    def _lock(self, name: str) -> LockLike:
        if name not in self._locks:
            self._locks[name] = Lock(self._kv, name, self._node.id)
        return self._locks[name]


PROGRAMS = {"n": Server, "s": StorageProgram, "c": ClientProgram}
