"""Your coordinator. It runs on `m1`, and assigns the tasks of a job to workers."""

from contract import FILES, READ, CoordinatorLike, CoordinatorState, Job
from faultlab import Node, NodeId
from messages import HELLO, Hello


class Coordinator(CoordinatorLike):
    def __init__(self, node: Node) -> None:
        self._node = node
        self._known: set[NodeId] = set()
        node.serve(HELLO, self._on_hello)

    async def start(self) -> None:
        """Called once per boot. Requests and calls of `run` may arrive while this waits."""
        # TODO(D): read what this node had on its disk before the crash.

    def _on_hello(self, args: Hello, sender: NodeId) -> int:
        # A worked example of a handler. It is called for each request that arrives, and returns
        # the reply.
        self._known.add(sender)
        return len(self._known)

    async def run(self, job: Job) -> None:
        # A worked example of a request to the file service. It may be out of reach, like any other
        # node.
        for name in job["inputs"][:1]:
            try:
                reply = await self._node.call(FILES, READ, {"name": name}, timeout=0.2)
                if reply["ok"]:
                    print(f"{name} begins with {reply['text'][:20]!r}")
            except TimeoutError:
                print("no reply from the file service")
        # TODO(A): all map tasks, then all reduce tasks. Return when every output file is complete.
        # TODO(B): a worker that has a task may crash, and never come back.
        # TODO(C): a worker may report a task long after another worker has done it.

    def inspect(self) -> CoordinatorState:
        # TODO(A): return the real state.
        return {"job": None, "phase": None, "open": []}
