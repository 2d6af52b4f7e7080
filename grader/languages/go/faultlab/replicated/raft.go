// Package replicated runs your Raft underneath a service, on the same node. The grader compiles
// that Raft from the folder ../raft, or takes the reference solution with --with-reference raft.
//
// This package is given: the grader uses its own copy.
package replicated

import (
	"sync"
	"unicode/utf8"

	"lab/faultlab"
)

// raftNode, Proposal and State are as in the contract of the Raft lab.
type raftNode interface {
	Start()
	Propose(command string) Proposal
	Inspect() State
	Snapshot(index int, data string)
	ReadIndex() (index int, ok bool)
}

type Proposal struct {
	IsLeader    bool
	Term, Index int
}

type State struct {
	Role         string          `json:"role"`
	Term         int             `json:"term"`
	VotedFor     faultlab.NodeID `json:"votedFor"`
	CommitIndex  int             `json:"commitIndex"`
	LastApplied  int             `json:"lastApplied"`
	LastLogIndex int             `json:"lastLogIndex"`
}

// newRaft is set by a file that the grader adds.
var newRaft func(*faultlab.Node) raftNode

// Update is a committed entry, or a snapshot that replaces the log up to Index.
type Update struct {
	IsSnapshot  bool
	Index, Term int
	Command     *string // Nil in a no-op.
	Data        string
}

// Raft is one life of a Raft. It queues what that applies, because a Raft may hold its mutex
// meanwhile, while the service holds its own and calls Propose or Snapshot.
type Raft struct {
	raftNode

	mu      sync.Mutex
	queued  *sync.Cond
	updates []Update
}

// New creates a Raft that shares the disk and the network of node, and replicates to peers.
func New(node *faultlab.Node, peers []faultlab.NodeID) *Raft {
	r := &Raft{}
	r.queued = sync.NewCond(&r.mu)
	r.raftNode = newRaft(node.Nested(peers, r.enqueue))
	return r
}

// Run starts Raft, and passes its updates to handle, in order and one at a time. It never returns.
func (r *Raft) Run(handle func(Update)) {
	go r.Start()
	for {
		for _, update := range r.awaitUpdates() {
			handle(update)
		}
	}
}

func (r *Raft) Propose(command string) Proposal {
	requireText("the command", command)
	return r.raftNode.Propose(command)
}

func (r *Raft) Snapshot(index int, data string) {
	requireText("the snapshot", data)
	r.raftNode.Snapshot(index, data)
}

// requireText refuses bytes that no message can carry, while the caller's line is still known.
func requireText(what, text string) {
	if !utf8.ValidString(text) {
		panic(what + " travels as text, so make it with faultlab.Encode and not with gob. It is not UTF-8")
	}
}

// enqueue takes an output of the Raft lab's contract, which is "apply" or "restore".
func (r *Raft) enqueue(output string, value any) {
	var update Update
	faultlab.Decode(faultlab.Encode(value), &update)
	update.IsSnapshot = output == "restore"
	r.mu.Lock()
	defer r.mu.Unlock()
	r.updates = append(r.updates, update)
	r.queued.Signal()
}

func (r *Raft) awaitUpdates() (updates []Update) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.updates) == 0 {
		r.queued.Wait()
	}
	updates, r.updates = r.updates, nil
	return updates
}
