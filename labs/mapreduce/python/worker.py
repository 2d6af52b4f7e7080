"""Your worker. One runs on each of the nodes `w4`, `w7` and so on. The coordinator does not know a
worker before the worker has sent it a message.

You may add files, classes and messages. `# TODO(A)` marks what part A needs, and so on.
"""

import asyncio

from contract import COORDINATOR, Functions
from faultlab import Node
from messages import HELLO


class Worker:
    def __init__(self, node: Node, functions: Functions) -> None:
        """Register handlers here, so that no early request is lost."""
        self._node = node
        self._functions = functions

    async def start(self) -> None:
        """Called once per boot, and need not return."""
        # A worked example of every mechanic. Delete it when you have seen it work.
        # Disk: a write is certain to survive a crash only after fsync.
        disk = self._node.disk
        boots = len(await disk.read("boots") or b"") + 1
        await disk.write("boots", b"|" * boots)
        await disk.fsync("boots")
        # A call raises TimeoutError when no reply comes. The request may still have arrived.
        try:
            known = await self._node.call(COORDINATOR, HELLO, {"boots": boots}, timeout=0.2)
            print(f"the coordinator knows {known} workers")  # shown by: lab replay
        except TimeoutError:
            print("no reply from the coordinator")
        await asyncio.sleep(0.1)
        # TODO(A): get a task, run it with `self._functions`, report it, and get the next one.
        # TODO(B): other workers read what is on this disk. Which part of it survives a crash?
        # TODO(C): this worker may be paused for ten seconds between any two lines.
