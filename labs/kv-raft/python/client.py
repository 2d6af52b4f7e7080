"""Your client, which a program uses instead of RPCs. It repeats a request until it is answered."""

from contract import REQUEST, Kv, Operation, RequestArgs, Result
from faultlab import Node


class Client(Kv):
    def __init__(self, node: Node) -> None:
        self._node = node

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
        # A worked example of one attempt. After a timeout, the operation may or may not have run.
        server = self._node.peers[0]
        args: RequestArgs = {"client": self._node.id, "seq": 1, "operation": operation}
        try:
            reply = await self._node.call(server, REQUEST, args, timeout=0.3)
            if reply["ok"]:
                return reply["result"]
        except TimeoutError:
            print(f"no reply from {server}")  # shown by: lab replay
        # TODO(A): find the leader. Retry until there is an answer, without flooding the servers.
        # TODO(B): how does a server recognize a retry as a duplicate?
        return {}
