"""The key-value server. A put names the version that it replaces, so a duplicate of a successful
put finds a different version and does nothing. The handlers contain no `await`, so each is atomic.
"""

from contract import GET, PUT, GetArgs, GetResult, PutArgs, PutReply, Version
from faultlab import Node, NodeId


class Server:
    def __init__(self, node: Node) -> None:
        self._entries: dict[str, tuple[str, Version]] = {}
        node.serve(GET, self._get)
        node.serve(PUT, self._put)

    def _get(self, args: GetArgs, sender: NodeId) -> GetResult:
        if args["key"] not in self._entries:
            return {"ok": False, "error": "no-key"}
        value, version = self._entries[args["key"]]
        return {"ok": True, "value": value, "version": version}

    def _put(self, args: PutArgs, sender: NodeId) -> PutReply:
        _, version = self._entries.get(args["key"], ("", 0))
        if args["version"] != version:
            return {"ok": False, "error": "version" if version > 0 else "no-key"}
        self._entries[args["key"]] = (args["value"], version + 1)
        return {"ok": True, "version": version + 1}
