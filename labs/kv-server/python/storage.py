"""Your storage service, which the lock of part D protects."""

from contract import WRITTEN, StorageLike, WriteArgs, WriteReply
from faultlab import Node


class Storage(StorageLike):
    def __init__(self, node: Node) -> None:
        self._node = node

    def write(self, args: WriteArgs) -> WriteReply:
        # TODO(D): fencing. A writer may have lost the lock without knowing it.
        self._node.emit(WRITTEN, args)
        return {"ok": True}
