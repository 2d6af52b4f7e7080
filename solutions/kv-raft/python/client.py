"""The client tries the servers in turn until one succeeds, and remembers that one as leader."""

import asyncio
from collections import deque
from contextlib import suppress

from contract import REQUEST, Kv, Operation, RequestArgs, Result
from faultlab import Node

TIMEOUT_SECONDS = 0.3
"""Longer than a commit takes, shorter than an election."""
PAUSE_SECONDS = 0.05
"""The pause after a round in which no server was leader."""


class Client(Kv):
    def __init__(self, node: Node) -> None:
        self._node = node
        self._servers = deque(node.peers)
        self._seq = 0

    async def get(self, key: str) -> str:
        result = await self._do({"kind": "get", "key": key})
        return result.get("value", "")

    async def put(self, key: str, value: str) -> None:
        await self._do({"kind": "put", "key": key, "value": value})

    async def append(self, key: str, value: str) -> None:
        await self._do({"kind": "append", "key": key, "value": value})

    async def cas(self, key: str, from_: str, to: str) -> bool:
        result = await self._do({"kind": "cas", "key": key, "from": from_, "to": to})
        return result.get("done", False)

    async def _do(self, operation: Operation) -> Result:
        """All attempts carry the same sequence number, so that servers can detect duplicates."""
        self._seq += 1
        args: RequestArgs = {"client": self._node.id, "seq": self._seq, "operation": operation}
        while True:
            for _ in self._node.peers:
                with suppress(TimeoutError):
                    server = self._servers[0]
                    reply = await self._node.call(server, REQUEST, args, timeout=TIMEOUT_SECONDS)
                    if reply["ok"]:
                        return reply["result"]
                self._servers.rotate(-1)
            await asyncio.sleep(PAUSE_SECONDS)
