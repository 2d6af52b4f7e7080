"""Raft, after "In Search of an Understandable Consensus Algorithm (Extended Version)" ("§" below)
and Ongaro's thesis.

A node changes its memory at once, and no reply leaves before that is durable. The code after each
`await` checks the term and the role again. This file has recovery, elections and the follower.
"""

import asyncio
import math
import random
import time

from contract import (
    APPLY,
    INSTALL_SNAPSHOT,
    PRE_VOTE,
    REQUEST_VOTE,
    RESTORE,
    AppendEntriesArgs,
    Command,
    InstallSnapshotArgs,
    InstallSnapshotReply,
    LogEntry,
    Proposal,
    RaftState,
    RequestVoteArgs,
    RequestVoteReply,
    Role,
)
from faultlab import Node, NodeId, Rpc
from journal import Change, Journal
from leader import APPEND_ENTRIES, AppendReply, Leader
from log import Log, Snapshot

ELECTION_TIMEOUT_MIN_S = 0.15


class Raft:
    def __init__(self, node: Node) -> None:
        self.node = node
        self.majority = (len(node.peers) + 1) // 2 + 1
        self.journal = Journal(node.disk)
        # These are persistent: each change goes into the journal too.
        self.term = 0
        self.voted_for: NodeId | None = None
        self.log = Log()

        self.role: Role = "follower"
        self.leader: Leader | None = None
        self.commit_index = self.last_applied = self.durable_snapshot_index = 0
        self.leader_heard_at = -math.inf
        self.election_timer: asyncio.TimerHandle | None = None
        self.is_running = asyncio.Event()  # From the end of recovery until the disk fails.
        node.serve(PRE_VOTE, self._on_pre_vote)
        node.serve(REQUEST_VOTE, self._on_request_vote)
        node.serve(APPEND_ENTRIES, self._on_append_entries)
        node.serve(INSTALL_SNAPSHOT, self._on_install_snapshot)

    async def start(self) -> None:
        try:
            for change in await self.journal.read():
                self._replay(change)
            # What was read may be only in the cache, or end in a torn line. A rewrite cures both.
            self.journal.rewrite()
            asyncio.create_task(self._finish_recovery())
            await self.journal.write_for_ever(self._persistent_state)
        except OSError as error:
            print("halted:", error)
            self.is_running.clear()
            self.become_follower(self.term)

    async def _finish_recovery(self) -> None:
        await self.journal.sync()
        self.durable_snapshot_index = self.log.snapshot.last_index
        self.commit(self.durable_snapshot_index)
        self.is_running.set()
        self._reset_election_timer()

    def _persistent_state(self) -> list[Change]:
        return [
            ["term", self.term, self.voted_for],
            ["snapshot", *self.log.snapshot],
            ["entries", self.log.snapshot.last_index + 1, self.log.entries],
        ]

    def _replay(self, change: Change) -> None:
        match change:
            case ["term", term, voted_for]:
                self.term, self.voted_for = term, voted_for
            case ["snapshot", index, term, data]:
                self.log.compact(Snapshot(index, term, data))
            case ["entries", start, entries]:
                self.log.replace_from(start, entries)

    def inspect(self) -> RaftState:
        return {
            "role": self.role,
            "term": self.term,
            "votedFor": self.voted_for,
            "commitIndex": self.commit_index,
            "lastApplied": self.last_applied,
            "lastLogIndex": self.log.last_index,
        }

    def propose(self, command: Command) -> Proposal:
        index = self.leader.append(command) if self.leader else 0
        return Proposal(isLeader=self.leader is not None, term=self.term, index=index)

    async def read_index(self) -> int | None:
        return await self.leader.read_index() if self.leader else None

    def snapshot(self, index: int, data: str) -> None:
        if self.log.snapshot.last_index < index <= self.last_applied:
            self.log.compact(Snapshot(index, self.log.term_at(index), data))
            self.journal.rewrite()

    def _set_term_and_vote(self, term: int, voted_for: NodeId | None) -> None:
        self.term, self.voted_for = term, voted_for
        self.journal.add("term", term, voted_for)

    def append_from(self, start: int, entries: list[LogEntry]) -> None:
        self.log.replace_from(start, entries)
        self.journal.add("entries", start, entries)

    def observe_term(self, term: int) -> None:
        """The rule for every request and reply: a higher term makes a follower (§5.1)."""
        if term > self.term:
            self.become_follower(term)

    def become_follower(self, term: int) -> None:
        if term > self.term:
            self._set_term_and_vote(term, None)
        if self.leader:
            self.leader.progressed.set()
            self._reset_election_timer()
        self.role, self.leader = "follower", None

    def commit(self, index: int) -> None:
        """Raises commitIndex, and applies what it can."""
        self.commit_index = max(self.commit_index, index)
        if self.last_applied < self.log.snapshot.last_index:
            index, term, data = self.log.snapshot
            if self.durable_snapshot_index < index:
                return  # _on_install_snapshot calls again once it is written.
            self.last_applied = index
            self.node.emit(RESTORE, {"index": index, "term": term, "data": data})
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            self.node.emit(APPLY, {"index": self.last_applied, **self.log[self.last_applied]})

    # Elections (§5.2, §5.4.1), with pre-votes (thesis §9.6)

    def _reset_election_timer(self) -> None:
        if self.election_timer:
            self.election_timer.cancel()
        self.election_timer = asyncio.get_running_loop().call_later(
            ELECTION_TIMEOUT_MIN_S * (1 + random.random()),
            lambda: asyncio.create_task(self._campaign()),
        )

    async def _campaign(self) -> None:
        if self.leader or not self.is_running.is_set():
            return
        self._reset_election_timer()
        term = self.term + 1
        # The term rises only if this node could win, so that it deposes no good leader.
        if not await self._wins(PRE_VOTE, term):
            return
        if self.term != term - 1 or self._has_live_leader() or not self.is_running.is_set():
            return
        self.role = "candidate"
        self._set_term_and_vote(term, self.node.id)
        self._reset_election_timer()
        await self.journal.sync()  # If this vote were forgotten, it could be given twice.
        has_won = self._is_candidate_in(term) and await self._wins(REQUEST_VOTE, term)
        if has_won and self._is_candidate_in(term):
            self.role, self.leader = "leader", Leader(self)
            await self.leader.run()

    def _is_candidate_in(self, term: int) -> bool:
        return self.role == "candidate" and self.term == term

    async def _wins(self, rpc: Rpc[RequestVoteArgs, RequestVoteReply], term: int) -> bool:
        """Asks all peers for their votes, and returns as soon as it has a majority."""
        args = RequestVoteArgs(
            term=term,
            candidateId=self.node.id,
            lastLogIndex=self.log.last_index,
            lastLogTerm=self.log.last_term,
        )

        async def ask(peer: NodeId) -> bool:
            try:
                reply = await self.node.call(peer, rpc, args)
            except TimeoutError:
                return False
            self.observe_term(reply["term"])
            return reply["voteGranted"]

        votes = 1
        for vote in asyncio.as_completed([ask(peer) for peer in self.node.peers]):
            votes += await vote
            if votes >= self.majority:
                break
        return votes >= self.majority

    async def _on_pre_vote(self, args: RequestVoteArgs, sender: NodeId) -> RequestVoteReply:
        await self.is_running.wait()
        is_open = args["term"] > self.term and not self._has_live_leader()
        reply = RequestVoteReply(term=self.term, voteGranted=is_open and self._is_up_to_date(args))
        await self.journal.sync()
        return reply

    async def _on_request_vote(self, args: RequestVoteArgs, sender: NodeId) -> RequestVoteReply:
        await self.is_running.wait()
        self.observe_term(args["term"])
        is_open = args["term"] == self.term and self.voted_for in (None, sender)
        reply = RequestVoteReply(term=self.term, voteGranted=is_open and self._is_up_to_date(args))
        if reply["voteGranted"]:
            self._set_term_and_vote(self.term, sender)
            self._reset_election_timer()
        await self.journal.sync()
        return reply

    def _is_up_to_date(self, args: RequestVoteArgs) -> bool:
        """The last term decides, then the length."""
        own = (self.log.last_term, self.log.last_index)
        return (args["lastLogTerm"], args["lastLogIndex"]) >= own

    def _has_live_leader(self) -> bool:
        silence_s = time.monotonic() - self.leader_heard_at
        return self.leader is not None or silence_s < ELECTION_TIMEOUT_MIN_S

    # The follower's side of replication (§5.3) and of snapshots (§7)

    def _follow(self, term: int) -> bool:
        """Returns whether a message of this term comes from the current leader."""
        if term < self.term:
            return False
        self.become_follower(term)
        self.leader_heard_at = time.monotonic()
        self._reset_election_timer()
        return True

    async def _on_append_entries(self, args: AppendEntriesArgs, sender: NodeId) -> AppendReply:
        await self.is_running.wait()
        reply: AppendReply = {"term": max(self.term, args["term"]), "success": False}
        if self._follow(args["term"]):
            if conflict := self._find_conflict(args["prevLogIndex"], args["prevLogTerm"]):
                reply["conflictIndex"] = conflict
            else:
                self._accept(args)
                reply["success"] = True
        await self.journal.sync()
        # A newer leader may have replaced the entries meanwhile.
        reply["success"] &= self.term == reply["term"]
        return reply

    def _find_conflict(self, index: int, leaders_term: int) -> int | None:
        """The index from which the leader should send, or None if the logs agree at `index`."""
        term = self.log.term_at(index)
        # All that a snapshot covers is committed, so it agrees.
        if term == leaders_term or index < self.log.snapshot.last_index:
            return None
        if index > self.log.last_index:
            return self.log.last_index + 1
        while index - 1 > self.commit_index and self.log.term_at(index - 1) == term:
            index -= 1
        return index

    def _accept(self, args: AppendEntriesArgs) -> None:
        start, entries = args["prevLogIndex"] + 1, args["entries"]
        # Only a conflict may cut the log: this message may be older than what was confirmed since.
        for index, entry in enumerate(entries, start):
            if index > self.log.snapshot.last_index and self.log.term_at(index) != entry["term"]:
                self.append_from(index, entries[index - start :])
                break
        # Beyond the end of this message, the log may be another leader's.
        self.commit(min(args["leaderCommit"], start + len(entries) - 1))

    async def _on_install_snapshot(
        self, args: InstallSnapshotArgs, sender: NodeId
    ) -> InstallSnapshotReply:
        await self.is_running.wait()
        reply = InstallSnapshotReply(term=max(self.term, args["term"]))
        index = args["lastIncludedIndex"]
        # A snapshot that comes late, or twice, would set the log back.
        if self._follow(args["term"]) and index > self.commit_index:
            self.log.compact(Snapshot(index, args["lastIncludedTerm"], args["data"]))
            self.commit_index = index
            self.journal.rewrite()
            await self.journal.sync()
            self.durable_snapshot_index = max(self.durable_snapshot_index, index)
            self.commit(index)
        await self.journal.sync()
        return reply
