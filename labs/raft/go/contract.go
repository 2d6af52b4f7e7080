// The contract of the Raft lab: what the nodes send to each other (Figures 2 and 13), what your type
// offers to the grader, and what it reports.
//
// This file is given: the grader uses its own copy. You may add RPCs, and fields to a message by
// embedding it in a struct of your own. The fields that are listed here must mean what the paper
// says, because the grader reads the messages.

package main

import "lab/faultlab"

// NodeID names a node. The empty NodeID means nobody.
type NodeID = faultlab.NodeID

type LogEntry struct {
	Term int `json:"term"`
	// Command is nil in a no-op, which a leader may add (§8). The empty string is a command.
	Command *string `json:"command"`
}

// RequestVoteArgs belongs to the RPC "requestVote", and in part E also to "preVote" (thesis §9.6).
// There, Term is the term in which the candidate would campaign. A pre-vote changes neither the
// candidate's term nor the voter's, and a yes is no vote.
type RequestVoteArgs struct {
	Term         int    `json:"term"`
	CandidateID  NodeID `json:"candidateId"`
	LastLogIndex int    `json:"lastLogIndex"`
	LastLogTerm  int    `json:"lastLogTerm"`
}

type RequestVoteReply struct {
	// Term is the voter's current term, also in a pre-vote. A candidate that is behind adopts it.
	Term        int  `json:"term"`
	VoteGranted bool `json:"voteGranted"`
}

// AppendEntriesArgs belongs to the RPC "appendEntries". A heartbeat has no entries.
type AppendEntriesArgs struct {
	Term         int        `json:"term"`
	LeaderID     NodeID     `json:"leaderId"`
	PrevLogIndex int        `json:"prevLogIndex"`
	PrevLogTerm  int        `json:"prevLogTerm"`
	Entries      []LogEntry `json:"entries"`
	LeaderCommit int        `json:"leaderCommit"`
}

type AppendEntriesReply struct {
	Term int `json:"term"`
	// Success says that the log now agrees with the leader's up to PrevLogIndex + len(Entries).
	Success bool `json:"success"`
}

// InstallSnapshotArgs belongs to the RPC "installSnapshot". It carries the whole snapshot.
type InstallSnapshotArgs struct {
	Term              int    `json:"term"`
	LeaderID          NodeID `json:"leaderId"`
	LastIncludedIndex int    `json:"lastIncludedIndex"`
	LastIncludedTerm  int    `json:"lastIncludedTerm"`
	Data              string `json:"data"`
}

type InstallSnapshotReply struct {
	Term int `json:"term"`
}

// RaftNode is what NewRaft returns. NewRaft, Propose, Inspect and Snapshot must return at once. They
// may lock a mutex, so no goroutine may hold that while it waits for the disk, a reply or a timer.
type RaftNode interface {
	// Start is called once per boot, in a goroutine of its own, and need not return. It reads what
	// an earlier life left on the disk, then takes part. Requests may arrive meanwhile. The node may
	// leave them waiting, but must not answer from state that it has not read yet.
	Start()

	// Propose asks this node to replicate a command. It returns before anything is durable. A node
	// that does not believe that it leads says so, and does nothing else.
	Propose(command string) Proposal

	// Inspect is called after every event, also while Start reads the disk. It must have no effect.
	Inspect() State

	// Snapshot says that data holds everything up to and including index, which this node has
	// applied. The log up to there may be removed. The node persists the snapshot when it can. A call
	// for an index at or below the latest snapshot changes nothing. (Part D, §7)
	Snapshot(index int, data string)

	// ReadIndex blocks until it knows an index that covers every command committed before the call.
	// ok is false when this node is not, or is no longer, a leader that can know one. It must write
	// nothing to the log. Each call has a goroutine of its own. (Part E, thesis §6.4)
	ReadIndex() (index int, ok bool)
}

type Role string

const (
	Follower  Role = "follower"
	Candidate Role = "candidate"
	Leader    Role = "leader"
)

// State is the answer to Inspect. The first election is for term 1, and the first entry has index 1.
type State struct {
	Role        Role   `json:"role"`
	Term        int    `json:"term"`
	VotedFor    NodeID `json:"votedFor"`
	CommitIndex int    `json:"commitIndex"`
	LastApplied int    `json:"lastApplied"`
	// LastLogIndex includes entries that a snapshot has replaced. It is 0 for an empty log.
	LastLogIndex int `json:"lastLogIndex"`
}

// Proposal is the answer to Propose.
type Proposal struct {
	IsLeader bool `json:"isLeader"`
	// Term is the node's current term, which is also that of the new entry.
	Term int `json:"term"`
	// Index is where the command will be if it is ever committed.
	Index int `json:"index"`
}

// Apply passes a committed entry to the state machine, which the grader plays. It does not block.
// Each index is applied once per life of the node, in order and without gaps, including no-ops.
// After a restart, applying starts over: from the snapshot if there is one, or else from index 1.
func Apply(node *faultlab.Node, index int, entry LogEntry) {
	node.Emit("apply", struct {
		Index   int     `json:"index"`
		Term    int     `json:"term"`
		Command *string `json:"command"`
	}{index, entry.Term, entry.Command})
}

// Restore replaces the state machine by a snapshot of the log up to index. It does not block. Call
// it on a boot with a snapshot, and after an InstallSnapshot that is ahead of what was applied.
func Restore(node *faultlab.Node, index, term int, data string) {
	node.Emit("restore", struct {
		Index int    `json:"index"`
		Term  int    `json:"term"`
		Data  string `json:"data"`
	}{index, term, data})
}

func main() {
	faultlab.Run(func(node *faultlab.Node) faultlab.Program {
		var raft RaftNode = NewRaft(node)
		go raft.Start()
		return faultlab.Program{
			Inspect: func() any { return raft.Inspect() },
			Methods: faultlab.Methods{
				"propose": raft.Propose, "snapshot": raft.Snapshot, "readIndex": raft.ReadIndex,
			},
		}
	})
}
