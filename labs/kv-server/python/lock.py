"""Your lock on top of the key-value server: part C. Its holders never crash."""

from contract import Kv, LockLike


class Lock(LockLike):
    def __init__(self, kv: Kv, name: str, owner: str) -> None:
        """`name` is the key that the lock is kept under, `owner` the name of this client."""
        self._kv = kv
        self._name = name
        self._owner = owner

    async def acquire(self) -> None:
        # TODO(C): when this returns, no other client holds the lock, whatever the puts answered.
        return

    async def release(self) -> None:
        # TODO(C): when this returns, the lock is free, or already somebody else's.
        return
