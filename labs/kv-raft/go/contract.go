// Code generated from contract.ts. DO NOT EDIT.

// The contract of the KV on Raft lab: what passes between clients and servers, and what your
// types offer.
//
// This file is given: the grader uses its own copy. You may add RPCs, and fields to a message by
// embedding it in a struct of your own.

package main

import "lab/faultlab"

// NodeID names a node. The empty NodeID means nobody.
type NodeID = faultlab.NodeID

// LogIndex is a position in the replicated log, from 1.
type LogIndex = int

// Operation is what a client wants done to a key. A key that was never written holds the empty
// string.
//
// Each kind uses these fields:
//   - KindGet: Key.
//   - KindPut: Key, Value.
//   - KindAppend: Key, Value.
//   - KindCas: Key, From, To. Compare and set: writes To if the key holds From.
type Operation struct {
	Kind  Kind   `json:"kind"`
	Key   string `json:"key"`
	Value string `json:"value"`
	From  string `json:"from"`
	To    string `json:"to"`
}

// Result is what an operation yields: Value for a get, and Done (whether it wrote) for a cas.
type Result struct {
	Value string `json:"value"`
	Done  bool   `json:"done"`
}

type RequestArgs struct {
	// Client is the name of the node that asks.
	Client NodeID `json:"client"`
	// Seq increases with each operation of this client, and stays the same across retries.
	Seq       int       `json:"seq"`
	Operation Operation `json:"operation"`
}

// Reply is a server's answer. It is OK only when the operation has taken effect exactly once.
// Otherwise the client retries, possibly on another server.
//
// If OK is false, only Error counts.
type Reply struct {
	OK     bool   `json:"ok"`
	Result Result `json:"result"`
	Error  Err    `json:"error,omitzero"`
}

// What clients call on servers. The RPCs of Raft travel beside these.
const (
	// RPCRequest takes RequestArgs and answers with Reply.
	RPCRequest = "request"
)

// AppliedState is a server's last applied index, and the key count and digest of its Dump at that
// index.
type AppliedState struct {
	Index  LogIndex `json:"index"`
	Keys   int      `json:"keys"`
	Digest int      `json:"digest"`
}

// What main.go reports: after each entry, and after each snapshot that was restored.
const (
	// OutputApplied carries AppliedState.
	OutputApplied = "applied"
	// OutputRestored carries AppliedState.
	OutputRestored = "restored"
)

// Proposal is the answer to Propose.
type Proposal struct {
	IsLeader bool     `json:"isLeader"`
	Term     int      `json:"term"`
	Index    LogIndex `json:"index"`
}

// Raft is your Raft, as the server sees it. The comments in the Raft lab's contract apply.
type Raft interface {
	// Propose returns at once, with the index and term that the command will have if it is ever
	// committed.
	Propose(command string) Proposal

	// Snapshot hands Raft a snapshot. data covers all entries up to and including index, which
	// have been applied. Raft may then discard the log up to that index.
	Snapshot(index LogIndex, data string)

	// ReadIndex returns the index that must be applied before a read; false if this node is not
	// the leader, or cannot confirm such an index. Writes nothing to the log.
	ReadIndex() (LogIndex, bool)
}

// Entry is a committed entry. Command is nil for an entry that Raft has added itself.
type Entry struct {
	Index   LogIndex `json:"index"`
	Term    int      `json:"term"`
	Command *string  `json:"command"`
}

// Snapshot is the state of a server that had applied the log up to and including Index.
type Snapshot struct {
	Index LogIndex `json:"index"`
	Data  string   `json:"data"`
}

// SnapshotEvery is the most entries that a server may apply between two snapshots (part C).
const SnapshotEvery = 50

// LargeSnapshotCharacters is a size of state that no scenario builds, but your own store under
// lab up may. After a longer snapshot, SnapshotEvery no longer binds: the debriefing says how
// long a server should wait.
const LargeSnapshotCharacters = 100000

// StateMachine is your server: NewServer(node, raft) on each boot, with nothing in memory.
type StateMachine interface {
	// Apply gets the next entry of the log, in order, each index once per life. Takes no virtual
	// time. It may be called some time after Raft has committed the entry.
	Apply(entry Entry)

	// Restore replaces all state by that in a snapshot, which some server gave to its Raft.
	// (Part C)
	Restore(snapshot Snapshot)

	// Dump returns the applied state, without keys whose value is empty. The grader compares
	// servers by it.
	Dump() map[string]string
}

// KV is your client: NewClient(node). A program calls one method at a time, and the next only
// when the one before has returned. Each call returns once a majority of the servers can be
// reached, however long that takes, and never fails. node.Peers are the servers.
type KV interface {
	Get(key string) string
	Put(key, value string)
	Append(key, value string)
	// Cas returns true if the key held from and now holds to.
	Cas(key, from, to string) bool
}

// Kind says which operation is meant, and so which of its fields count.
type Kind string

const (
	KindGet    Kind = "get"
	KindPut    Kind = "put"
	KindAppend Kind = "append"
	KindCas    Kind = "cas"
)

// Err says why a request has failed. It is empty after a success.
type Err string

const (
	ErrNotLeader Err = "not-leader"
)
