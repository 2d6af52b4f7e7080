"""Your key-value server. `contract.py` says exactly what it answers. It keeps everything in memory.
In this lab it is sometimes slow and hard to reach, but it never crashes.
"""

from contract import GET, PUT, GetArgs, GetResult, PutArgs, PutReply
from faultlab import Node, NodeId


class Server:
    def __init__(self, node: Node) -> None:
        # TODO(A): the keys, each with its value and its version.
        # A handler is called once for each request that arrives. It returns the reply.
        node.serve(GET, self._get)
        node.serve(PUT, self._put)

    def _get(self, args: GetArgs, sender: NodeId) -> GetResult:
        # TODO(A): return the current value and version of the key.
        return {"ok": False, "error": "no-key"}

    def _put(self, args: PutArgs, sender: NodeId) -> PutReply:
        """Called for each request that arrives, including those that a client sends again."""
        # TODO(A): write the key if it is at the version that the request names.
        return {"ok": False, "error": "version"}
