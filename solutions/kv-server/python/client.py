"""The client retries until it gets a reply.

After a retry, an error may mean that the first attempt at a put has succeeded, or still will, so
the client says "maybe". A success is definite, because the version lets only one attempt through.
"""

import asyncio
import random

from contract import GET, PUT, SERVER, GetResult, Kv, PutResult, Version
from faultlab import Node, Rpc


class Client(Kv):
    def __init__(self, node: Node) -> None:
        self._node = node

    async def get(self, key: str) -> GetResult:
        reply, _ = await self._retry(GET, {"key": key})
        return reply

    async def put(self, key: str, value: str, version: Version) -> PutResult:
        reply, was_repeated = await self._retry(
            PUT, {"key": key, "value": value, "version": version}
        )
        if was_repeated and not reply["ok"]:
            return {"ok": False, "error": "maybe"}
        return reply

    async def _retry[Args, Reply](self, rpc: Rpc[Args, Reply], args: Args) -> tuple[Reply, bool]:
        """Calls until there is a reply, and says whether that took more than one attempt."""
        timeout_seconds, pause_seconds, was_repeated = 0.15, 0.02, False
        while True:
            try:
                return await self._node.call(
                    SERVER, rpc, args, timeout=timeout_seconds
                ), was_repeated
            except TimeoutError:
                was_repeated = True
            # Jitter keeps clients that failed together from retrying together.
            await asyncio.sleep(pause_seconds * random.uniform(0.5, 1.5))
            pause_seconds = min(2 * pause_seconds, 0.5)
            # The timeout grows, or on a slow network every reply would arrive too late.
            timeout_seconds = min(2 * timeout_seconds, 1.5)
