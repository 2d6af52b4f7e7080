"""The leader: replication (§5.3), commitment (§5.4.2), check-quorum and reads (thesis §6)."""

import asyncio
import math
import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, NotRequired

from contract import (
    INSTALL_SNAPSHOT,
    AppendEntriesArgs,
    AppendEntriesReply,
    Command,
    InstallSnapshotArgs,
    InstallSnapshotReply,
)
from faultlab import NodeId, Rpc

if TYPE_CHECKING:
    from raft import Raft

HEARTBEAT_S = 0.05
QUORUM_TIMEOUT_S = 0.5
"""A leader that has not heard a majority for this long resigns. It leaves room for slow disks."""
RESEND_S = 0.12
"""Entries are sent again after this time, though a reply is welcome for longer."""


class AppendReply(AppendEntriesReply):
    conflictIndex: NotRequired[int]
    """Lets the leader skip a whole term after a rejection (end of §5.3)."""


APPEND_ENTRIES = Rpc[AppendEntriesArgs, AppendReply]("appendEntries")


@dataclass
class Follower:
    id: NodeId
    next_index: int
    heard_at: float
    match_index: int = 0
    sent_at: float = -math.inf
    """When the entries or the snapshot that are under way were sent."""
    round: int = 0
    """The latest round of heartbeats that it has answered."""


class Leader:
    """What a node knows as the leader of one term."""

    def __init__(self, raft: Raft) -> None:
        self.raft, self.term, self.log = raft, raft.term, raft.log
        now = time.monotonic()
        self.followers = [Follower(id, self.log.last_index + 1, now) for id in raft.node.peers]
        self.durable_index = 0  # The leader's own matchIndex.
        self.round = 0
        self.progressed = asyncio.Event()
        # Entries of earlier terms commit only with an entry of this term, such as this no-op (§8).
        self.no_op_index = self.append(None)

    @property
    def is_current(self) -> bool:
        return self.raft.leader is self

    async def run(self) -> None:
        await asyncio.sleep(HEARTBEAT_S)
        while self.is_current:
            heard_at = self._of_majority(math.inf, (f.heard_at for f in self.followers))
            if time.monotonic() - heard_at > QUORUM_TIMEOUT_S:
                self.raft.become_follower(self.term)
            else:
                self._send_heartbeats()
            await asyncio.sleep(HEARTBEAT_S)

    def append(self, command: Command | None) -> int:
        index = self.log.last_index + 1
        self.raft.append_from(index, [{"term": self.term, "command": command}])
        asyncio.create_task(self._spread(index))
        return index

    async def read_index(self) -> int | None:
        """Waits until the no-op is committed, and a majority has answered a later heartbeat."""
        index = max(self.raft.commit_index, self.no_op_index)
        self._send_heartbeats()
        round = self.round
        while self.is_current:
            answered = self._of_majority(round, (f.round for f in self.followers))
            if answered >= round and self.raft.commit_index >= index:
                return index
            self.progressed.clear()
            await self.progressed.wait()
        return None

    def _of_majority[T: float](self, own: T, others: Iterable[T]) -> T:
        """The highest value that a majority has reached."""
        return sorted([own, *others])[-self.raft.majority]

    async def _spread(self, index: int) -> None:
        """Lets the followers' disks and this one write at the same time (thesis §10.2.1)."""
        for follower in self.followers:
            self._replicate(follower)
        await self.raft.journal.sync()
        if self.is_current:
            self.durable_index = max(self.durable_index, index)
            self._maybe_commit()

    def _send_heartbeats(self) -> None:
        self.round += 1
        for follower in self.followers:
            self._replicate(follower, is_heartbeat=True)

    def _replicate(self, follower: Follower, is_heartbeat: bool = False) -> None:
        """Sends what a follower lacks, one message at a time. Other heartbeats are empty."""
        now = time.monotonic()
        is_due = follower.next_index <= self.log.last_index and now - follower.sent_at >= RESEND_S
        if is_due:
            follower.sent_at = now
        if is_due and follower.next_index <= self.log.snapshot.last_index:
            asyncio.create_task(self._send_snapshot(follower))
        elif is_due or is_heartbeat:
            asyncio.create_task(self._send_entries(follower, is_due))

    async def _send_snapshot(self, follower: Follower) -> None:
        index, term, data = self.log.snapshot
        args = InstallSnapshotArgs(
            term=self.term,
            leaderId=self.raft.node.id,
            lastIncludedIndex=index,
            lastIncludedTerm=term,
            data=data,
        )
        if await self._call(follower, INSTALL_SNAPSHOT, args, carries_log=True):
            self._record_match(follower, index)

    async def _send_entries(self, follower: Follower, carries_log: bool) -> None:
        previous = max(follower.next_index - 1, self.log.snapshot.last_index)
        args: AppendEntriesArgs = {
            "term": self.term,
            "leaderId": self.raft.node.id,
            "prevLogIndex": previous,
            "prevLogTerm": self.log.term_at(previous),
            "entries": self.log.batch(previous + 1) if carries_log else [],
            "leaderCommit": self.raft.commit_index,
        }
        reply = await self._call(follower, APPEND_ENTRIES, args, carries_log)
        if reply and reply["success"]:
            # Only what was sent is confirmed. The log may have grown since.
            self._record_match(follower, previous + len(args["entries"]))
        elif reply and (conflict := reply.get("conflictIndex")):
            # A refusal that comes late must not undo what has been learnt since.
            follower.next_index = max(follower.match_index + 1, min(follower.next_index, conflict))
            self._replicate(follower)

    async def _call[Args, Reply: InstallSnapshotReply](
        self, follower: Follower, rpc: Rpc[Args, Reply], args: Args, carries_log: bool
    ) -> Reply | None:
        """Returns None unless a reply comes that still counts."""
        if not self.is_current:
            return None
        round, sent_at = self.round, follower.sent_at
        try:
            reply = await self.raft.node.call(follower.id, rpc, args)
        except TimeoutError:
            return None
        if carries_log and follower.sent_at == sent_at:
            follower.sent_at = -math.inf
        self.raft.observe_term(reply["term"])
        follower.heard_at, follower.round = time.monotonic(), max(follower.round, round)
        self.progressed.set()
        return reply if self.is_current else None

    def _record_match(self, follower: Follower, index: int) -> None:
        if index > follower.match_index:
            follower.match_index = index
            follower.next_index = max(follower.next_index, index + 1)
            self._maybe_commit()
        self._replicate(follower)

    def _maybe_commit(self) -> None:
        index = self._of_majority(self.durable_index, (f.match_index for f in self.followers))
        # An entry of an earlier term can be on a majority and still be replaced (Figure 8).
        if self.log.term_at(index) == self.term:
            self.raft.commit(index)
            self.progressed.set()
