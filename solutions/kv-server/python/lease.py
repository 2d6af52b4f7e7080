"""A lease with fencing tokens. The token is the version at which the holder took the key.

Wall clocks disagree and jump, so none is used. If the version of the key has not changed for the
length of the lease on a waiter's own monotonic clock, the waiter tries to take the key at exactly
that version. If the holder renews in the meantime, the version changes and the attempt fails.
"""

import asyncio
import random
import time
import uuid

from contract import Kv, LeaseLike, Version
from lock import FREE, read

POLL_SECONDS = 0.04


class Lease(LeaseLike):
    def __init__(self, kv: Kv, name: str, owner: str, lease_seconds: float) -> None:
        self._kv = kv
        self._name = name
        self._owner = owner
        self._lease_seconds = lease_seconds
        self._held_version: Version | None = None
        """The version of this client's last write, while it believes that it holds the lock."""

    async def acquire(self) -> int:
        seen_version, seen_at = None, 0.0
        while True:
            holder, version = await read(self._kv, self._name)
            now = time.monotonic()
            if version != seen_version:
                seen_version, seen_at = version, now
            if holder != FREE and now - seen_at < self._lease_seconds:
                await asyncio.sleep(POLL_SECONDS * random.uniform(0.5, 1.5))
            elif await self._claim(version):
                return version + 1

    async def renew(self) -> bool:
        return self._held_version is not None and await self._claim(self._held_version)

    async def release(self) -> None:
        if self._held_version is not None:
            # Whatever the answer, the key is no longer at this client's version.
            await self._kv.put(self._name, FREE, self._held_version)
            self._held_version = None

    async def _claim(self, version: Version) -> bool:
        """Each claim is unique, so that a read shows what has become of a "maybe"."""
        claim = f"{self._owner} {uuid.uuid4()}"
        result = await self._kv.put(self._name, claim, version)
        is_written = result["ok"]
        if not result["ok"] and result["error"] == "maybe":
            is_written = await read(self._kv, self._name) == (claim, version + 1)
        self._held_version = version + 1 if is_written else None
        return is_written
