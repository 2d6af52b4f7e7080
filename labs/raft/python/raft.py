"""Your Raft. Keep Figure 2 of the paper beside you.

`contract.py` says exactly what the grader expects, and the handout says what to do in which order.
You may add attributes, classes, files, RPCs, and fields of messages. Only the public methods below,
and the messages of the contract, are fixed. `TODO(A)` marks what part A needs, and so on.
"""

import asyncio
import random

from contract import (
    APPEND_ENTRIES,
    REQUEST_VOTE,
    AppendEntriesArgs,
    AppendEntriesReply,
    Command,
    LogIndex,
    Proposal,
    RaftState,
    RequestVoteArgs,
    RequestVoteReply,
)
from faultlab import Node, NodeId


class Raft:
    def __init__(self, node: Node) -> None:
        """Called once per boot. Register handlers here, so that no early request is lost."""
        self.node = node
        # TODO(A): the state that Figure 2 lists, and a role.
        # TODO(C): what Figure 2 calls persistent must be on the disk before a reply depends on it.
        node.serve(REQUEST_VOTE, self._on_request_vote)
        node.serve(APPEND_ENTRIES, self._on_append_entries)
        # TODO(D): serve INSTALL_SNAPSHOT.
        # TODO(E): serve PRE_VOTE.

    async def start(self) -> None:
        # A worked example of every mechanic. Delete it when you have seen it work.
        # Disk: a write is certain to survive a crash only after fsync.
        await self.node.disk.append("boots", b"x")
        await self.node.disk.fsync("boots")
        print("one x for each boot:", await self.node.disk.read("boots"))  # shown by: lab replay
        # Random numbers and timers: both are virtual, and determined by the seed.
        asyncio.get_running_loop().call_later(random.uniform(0.1, 0.15), print, "a timer fired")
        await asyncio.sleep(0.01)
        # TODO(C): restore the state from before the crash, and only then take part.
        # TODO(A): a follower that hears from nobody for long enough starts an election (§5.2).

    def propose(self, command: Command) -> Proposal:
        # TODO(B): on a leader, the command is in its log when this returns (§5.3).
        return Proposal(isLeader=False, term=0, index=0)

    def inspect(self) -> RaftState:
        # TODO(A): return the real state.
        return RaftState(
            role="follower", term=0, votedFor=None, commitIndex=0, lastApplied=0, lastLogIndex=0
        )

    def snapshot(self, index: LogIndex, data: str) -> None:
        # TODO(D): the log up to `index` is no longer needed (§7).
        pass

    async def read_index(self) -> LogIndex | None:
        # TODO(E): an index that is safe to read at, or None (thesis §6.4).
        return None

    async def _on_request_vote(self, args: RequestVoteArgs, sender: NodeId) -> RequestVoteReply:
        """The receiver's side of RequestVote. It is called again for a duplicated request."""
        # TODO(A): one vote per term, and never for an older term.
        # TODO(B): never for a log that is less up to date than this one (§5.4.1).
        return RequestVoteReply(term=0, voteGranted=False)

    async def _on_append_entries(
        self, args: AppendEntriesArgs, sender: NodeId
    ) -> AppendEntriesReply:
        """The receiver's side of AppendEntries. An empty one is a heartbeat."""
        # TODO(A): follow a leader of the current term.
        # TODO(B): success means that the logs agree up to prevLogIndex + len(entries) (§5.3).
        return AppendEntriesReply(term=0, success=False)

    async def _ask_for_vote(self, peer: NodeId) -> bool:
        """A worked example of a call. To ask all peers at once, give each `asyncio.create_task`."""
        args = RequestVoteArgs(term=1, candidateId=self.node.id, lastLogIndex=0, lastLogTerm=0)
        try:
            reply = await self.node.call(peer, REQUEST_VOTE, args, timeout=0.1)
        except TimeoutError:
            return False  # Nobody knows whether the peer has handled the request.
        # Everything may have changed during the await, also the term and the role.
        return reply["voteGranted"]
