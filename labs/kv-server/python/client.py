"""Your client of the key-value server, which a program uses instead of RPCs."""

from contract import GET, SERVER, GetResult, Kv, PutResult, Version
from faultlab import Node


class Client(Kv):
    def __init__(self, node: Node) -> None:
        self._node = node

    async def get(self, key: str) -> GetResult:
        # A worked example of a call. It raises TimeoutError when no reply comes within 200 ms. Then
        # the request may be lost, the reply may be lost, or one of them is late.
        try:
            return await self._node.call(SERVER, GET, {"key": key}, timeout=0.2)
        except TimeoutError:
            print(f"no reply to get {key}")  # shown by: lab replay
            # TODO(B): retry. A get must not return until it has a reply.
            return {"ok": False, "error": "no-key"}

    async def put(self, key: str, value: str, version: Version) -> PutResult:
        # TODO(A): make one call, as get does, and return its reply.
        # TODO(B): handle a timeout. What can the client then tell its caller for certain?
        return {"ok": False, "error": "maybe"}
