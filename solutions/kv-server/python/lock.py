"""A lock under one key, whose value is the holder's name or empty.

When a put says "maybe", reading the key settles it: only a client itself writes or removes its
name, so it holds the lock exactly if its name is there.
"""

import asyncio
import random

from contract import Kv, LockLike, Version

FREE = ""


async def read(kv: Kv, key: str) -> tuple[str, Version]:
    """A key that was never written is free, at version 0."""
    result = await kv.get(key)
    return (result["value"], result["version"]) if result["ok"] else (FREE, 0)


class Lock(LockLike):
    def __init__(self, kv: Kv, name: str, owner: str) -> None:
        self._kv = kv
        self._name = name
        self._owner = owner

    async def acquire(self) -> None:
        pause_seconds = 0.02
        while True:
            holder, version = await read(self._kv, self._name)
            if holder == self._owner:
                return
            if holder == FREE:
                result = await self._kv.put(self._name, self._owner, version)
                if result["ok"]:
                    return
                if result["error"] == "maybe":
                    continue
            await asyncio.sleep(pause_seconds * random.uniform(0.5, 1.5))
            pause_seconds = min(2 * pause_seconds, 0.16)

    async def release(self) -> None:
        while True:
            holder, version = await read(self._kv, self._name)
            if holder != self._owner or (await self._kv.put(self._name, FREE, version))["ok"]:
                return
