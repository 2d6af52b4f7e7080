# Generated from contract.ts. Do not edit.
"""The contract of the Raft lab: what your class offers to the grader, what the nodes send to each
other, and what they report. The names are those of Figure 2 of "In Search of an Understandable
Consensus Algorithm (Extended Version)" (Ongaro and Ousterhout, 2014), in camelCase. Fields that
are listed here must mean what the paper says, because the grader reads the messages.

This file is given: the grader uses its own copy. You may declare further RPCs in your own files,
and add fields to a message by subclassing it.
"""

from typing import Literal, Protocol, TypedDict

from faultlab import NodeId, Output, Rpc

type Term = int
"""Terms are consecutive integers (§5.1). The first election is for term 1."""

type LogIndex = int
"""The position of an entry in the log. The first entry has index 1; 0 stands for "before the
log".
"""

type Command = str
"""What a client asks the state machine to do. Raft copies it and never interprets it."""


class LogEntry(TypedDict):
    """One entry of the log. A leader may add entries whose `command` is None (no-ops, §8)."""

    term: Term
    command: Command | None


class RequestVoteArgs(TypedDict):
    """Arguments of RequestVote (Figure 2), also of the pre-vote RPC (part E)."""

    term: Term
    candidateId: NodeId
    lastLogIndex: LogIndex
    lastLogTerm: Term


class RequestVoteReply(TypedDict):
    term: Term
    voteGranted: bool


class AppendEntriesArgs(TypedDict):
    """Arguments of AppendEntries (Figure 2). In a heartbeat, `entries` is empty."""

    term: Term
    leaderId: NodeId
    prevLogIndex: LogIndex
    prevLogTerm: Term
    entries: list[LogEntry]
    leaderCommit: LogIndex


class AppendEntriesReply(TypedDict):
    term: Term
    success: bool
    """True when the follower's log now agrees with the leader's up to the last of the `entries`,
    or up to `prevLogIndex` if there are none.
    """


class InstallSnapshotArgs(TypedDict):
    """Arguments of InstallSnapshot (Figure 13). The whole snapshot travels in one message."""

    term: Term
    leaderId: NodeId
    lastIncludedIndex: LogIndex
    lastIncludedTerm: Term
    data: str


class InstallSnapshotReply(TypedDict):
    term: Term


# What nodes call on each other.
REQUEST_VOTE = Rpc[RequestVoteArgs, RequestVoteReply]("requestVote")
APPEND_ENTRIES = Rpc[AppendEntriesArgs, AppendEntriesReply]("appendEntries")
INSTALL_SNAPSHOT = Rpc[InstallSnapshotArgs, InstallSnapshotReply]("installSnapshot")
PRE_VOTE = Rpc[RequestVoteArgs, RequestVoteReply]("preVote")
"""Part E (thesis §9.6): "would you vote for me?". `term` is the term in which the candidate would
campaign. The request changes neither the candidate's term nor the voter's, and granting it does
not count as voting. `term` in the reply is the voter's current term. A candidate that is behind
adopts it, as with every other reply (§5.1).
"""


class ApplyOutput(TypedDict):
    index: LogIndex
    term: Term
    command: Command | None


class RestoreOutput(TypedDict):
    index: LogIndex
    term: Term
    data: str


# What a node reports to the grader, which plays the state machine.
APPLY = Output[ApplyOutput]("apply")
"""Apply this committed entry now. Each index is reported exactly once per life of the node, in
order and without gaps, including no-ops. After a restart, applying starts over: from the snapshot
if there is one (see `restore`), otherwise from index 1.
"""
RESTORE = Output[RestoreOutput]("restore")
"""Replace the state machine by this snapshot, which covers the log up to `index`. Reported on a
boot with a snapshot on disk, and after an InstallSnapshot that is ahead of what was applied.
"""

type Role = Literal["follower", "candidate", "leader"]


class RaftState(TypedDict):
    """What `inspect` returns. The grader reads it after every event, so `inspect` must have no
    effect.
    """

    role: Role
    term: Term
    votedFor: NodeId | None
    commitIndex: LogIndex
    lastApplied: LogIndex
    lastLogIndex: LogIndex
    """The index of the last entry in the log, including entries that a snapshot has replaced; 0
    when empty.
    """


class Proposal(TypedDict):
    """The answer to `propose`."""

    isLeader: bool
    term: Term
    """This node's current term, which is also that of the new entry."""
    index: LogIndex
    """The index that the command will have if it is ever committed; a client waits for it there.
    Meaningless when `isLeader` is False.
    """


class RaftNode(Protocol):
    """What your class offers. `Raft(node)` is followed at once by `start()`."""

    async def start(self) -> None:
        """Called once per boot, after the constructor. Reads what an earlier life left on the
        disk, then takes part. Requests may arrive before it has finished. The node may leave them
        waiting, but must not answer from state that it has not read yet.
        """

    def propose(self, command: Command) -> Proposal:
        """Asks this node to replicate a command. Returns at once, before anything is committed. A
        node that does not believe that it leads says so in `isLeader`, and does nothing else.
        """

    def inspect(self) -> RaftState:
        """The current state. Called after every event, also before `start` has finished."""

    def snapshot(self, index: LogIndex, data: str) -> None:
        """Part D (§7). The state machine has put everything up to and including `index` into
        `data`, so the log up to there may be removed. `index` has been applied on this node.
        Returns at once; the node persists the snapshot when it can. A call for an index at or
        below the latest snapshot changes nothing.
        """

    async def read_index(self) -> LogIndex | None:
        """Part E (thesis §6.4, "ReadIndex"). Returns a read index: a state machine that has
        applied the log up to it reflects every command committed before this call. Returns None
        if this node is not the leader, or cannot confirm such an index. Must write nothing to the
        log.
        """
