"""The storage service. It refuses any token below the highest that it has seen."""

from contract import WRITTEN, StorageLike, WriteArgs, WriteReply
from faultlab import Node


class Storage(StorageLike):
    def __init__(self, node: Node) -> None:
        self._node = node
        self._highest_token = 0

    def write(self, args: WriteArgs) -> WriteReply:
        if args["token"] < self._highest_token:
            return {"ok": False}
        self._highest_token = args["token"]
        self._node.emit(WRITTEN, args)
        return {"ok": True}
