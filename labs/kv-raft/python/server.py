"""Your key-value server on a replicated log. Every server applies the same commands in the same
order, so all servers reach the same state (Raft §2).
"""

from contract import REQUEST, Entry, Raft, Reply, RequestArgs, Snapshot, StateMachine
from faultlab import Node, NodeId


class Server(StateMachine):
    def __init__(self, node: Node, raft: Raft) -> None:
        self._raft = raft
        # TODO(A): the key-value state, and the requests that are waiting for their log entries.
        # TODO(B): the last reply to each client, for deduplication.
        # A handler is called once for each request that arrives. It may wait, and what it returns
        # is the reply.
        node.serve(REQUEST, self._on_request)

    async def _on_request(self, args: RequestArgs, sender: NodeId) -> Reply:
        # TODO(A): propose it, and answer when that very entry has been applied.
        # TODO(B): a duplicate of a request may arrive, at this server or at another.
        # TODO(D): serve a get without a log entry (`read_index`).
        return {"ok": False, "error": "not-leader"}

    def apply(self, entry: Entry) -> None:
        # TODO(A): this must be deterministic: no clocks, no random numbers, and no state that only
        # this server has.
        # TODO(C): take a snapshot at least every SNAPSHOT_EVERY entries.
        print(f"applied {entry['index']}")  # shown by: lab replay

    def restore(self, snapshot: Snapshot) -> None:
        # TODO(C): restore the whole state from the snapshot: the keys and the per-client state.
        return

    def dump(self) -> dict[str, str]:
        # TODO(A): return the keys whose values are not empty, with their values.
        return {}
