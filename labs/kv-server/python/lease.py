"""Your lock that is held for a limited time, with fencing tokens: part D. Its holders may stop or
crash.
"""

from contract import Kv, LeaseLike


class Lease(LeaseLike):
    def __init__(self, kv: Kv, name: str, owner: str, lease_seconds: float) -> None:
        self._kv = kv
        self._name = name
        self._owner = owner
        self._lease_seconds = lease_seconds

    async def acquire(self) -> int:
        # TODO(D): return a token higher than all before it. Wait for a silent holder, but not
        # forever.
        return 0

    async def renew(self) -> bool:
        # TODO(D): return True only if the lock is still held.
        return False

    async def release(self) -> None:
        # TODO(D): free the lock, unless another client holds it by now.
        return
