// Package mit runs a Raft that was written for MIT's course 6.5840. It stands in for that course's
// packages labrpc, labgob, raftapi and tester, and plays the service above Raft.
//
// This package is given: the grader uses its own copy.
package mit

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"lab/faultlab"
)

// Raft is what Make returns.
type Raft interface {
	Start(command any) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
	Snapshot(index int, snapshot []byte)
}

// ApplyMsg is what a Raft sends on its channel. A type of its own with such fields works too.
type ApplyMsg struct {
	CommandValid bool
	Command      any
	CommandIndex int
	CommandTerm  int // Needed only for a no-op.

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

// State is what the grader must see beyond GetState. The method Inspect of a Raft returns it.
type State struct {
	IsCandidate bool
	VotedFor    int // An index of peers. Any other number means nobody.
	CommitIndex int
	// LastLogIndex includes entries that a snapshot has replaced. It is 0 for an empty log.
	LastLogIndex int
}

// command is what Start gets. It has its term with it, which the grader wants and ApplyMsg lacks.
type command struct {
	Term int
	Text string
}

func init() { gob.RegisterName("command", command{}) }

// Node is one life of a Raft. It has the methods of RaftNode in contract.go.
type Node struct {
	node      *faultlab.Node
	names     []faultlab.NodeID // All nodes, in the order of peers.
	persister *Persister
	create    func(peers []*ClientEnd, me int)

	isReady chan struct{} // Closed when raft is set.
	raft    Raft
	report  Report // The latest answer of Inspect.

	lastApplied int
	terms       map[int]int   // The terms of the applied entries that no snapshot covers, by index.
	emitted     chan struct{} // Closed when the grader has been told all that was applied so far.
}

// New prepares a node that will call makeRaft, which is the function Make.
func New[Message any, R Raft](
	node *faultlab.Node, makeRaft func([]*ClientEnd, int, *Persister, chan Message) R,
) *Node {
	n := &Node{
		node:      node,
		names:     slices.Sorted(slices.Values(append([]faultlab.NodeID{node.ID}, node.Peers...))),
		persister: newPersister(node.Disk),
		isReady:   make(chan struct{}),
		report:    Report{Role: "follower"},
		terms:     map[int]int{},
		emitted:   make(chan struct{}),
	}
	close(n.emitted)
	n.create = func(peers []*ClientEnd, me int) {
		// The channel is read from the start, as Make may send on it.
		applyCh := make(chan Message)
		go func() {
			for message := range applyCh {
				n.apply(reflect.ValueOf(message))
			}
		}()
		n.raft = makeRaft(peers, me, n.persister, applyCh)
	}
	for rpc := range paperFields {
		faultlab.Serve(node, rpc, func(request parcel) map[string]any { return n.serve(rpc, request) })
	}
	return n
}

func (n *Node) Start() {
	err := n.persister.load()
	if err == nil {
		// As in 6.5840, the service reads the snapshot itself after a restart.
		if snapshot := n.persister.ReadSnapshot(); len(snapshot) > 0 {
			n.restore(parseSnapshot(snapshot))
		}
		peers := make([]*ClientEnd, len(n.names))
		for i, name := range n.names {
			peers[i] = &ClientEnd{n, name}
		}
		n.create(peers, slices.Index(n.names, n.node.ID))
		close(n.isReady)
		err = n.persister.writeUntilError()
	}
	n.node.Logf("halted: %v", err)
}

func (n *Node) isRunning() bool { return n.raft != nil && !n.persister.hasFailed() }

// Proposal is the answer to Propose.
type Proposal struct {
	IsLeader    bool
	Term, Index int
}

func (n *Node) Propose(text string) Proposal {
	if !n.isRunning() {
		return Proposal{Term: n.report.Term}
	}
	term, _ := n.raft.GetState()
	index, entryTerm, isLeader := n.raft.Start(command{term, text})
	if !isLeader {
		return Proposal{Term: term}
	}
	if last := n.Inspect().LastLogIndex; last != index {
		panic(fmt.Sprintf("Start returned index %d, but LastLogIndex in translation.go is %d; "+
			"both must count all entries, also no-ops and those in the snapshot", index, last))
	}
	return Proposal{true, entryTerm, index}
}

// Report is the answer to Inspect.
type Report struct {
	Role                                   string
	Term                                   int
	VotedFor                               faultlab.NodeID
	CommitIndex, LastApplied, LastLogIndex int
}

func (n *Node) Inspect() Report {
	if !n.isRunning() {
		n.report.Role = "follower"
		return n.report
	}
	inspector, ok := n.raft.(interface{ Inspect() State })
	if !ok {
		panic(fmt.Sprintf("%T needs a method Inspect() mit.State", n.raft))
	}
	term, isLeader := n.raft.GetState()
	state := inspector.Inspect()
	n.report = Report{"follower", term, "", state.CommitIndex, n.lastApplied, state.LastLogIndex}
	if isLeader {
		n.report.Role = "leader"
	} else if state.IsCandidate {
		n.report.Role = "candidate"
	}
	if 0 <= state.VotedFor && state.VotedFor < len(n.names) {
		n.report.VotedFor = n.names[state.VotedFor]
	}
	return n.report
}

// Snapshot puts the index and the term before the data, for the restore after a restart.
func (n *Node) Snapshot(index int, data string) {
	term, isNew := n.terms[index]
	if isNew && n.isRunning() {
		n.forgetTermsUpTo(index)
		n.raft.Snapshot(index, fmt.Appendf(nil, "%d %d\n%s", index, term, data))
	}
}

func parseSnapshot(snapshot []byte) (index, term int, data string) {
	header, rest, _ := bytes.Cut(snapshot, []byte("\n"))
	if _, err := fmt.Sscan(string(header), &index, &term); err != nil {
		return 0, 0, string(snapshot) // The grader will say that it has never made this one.
	}
	return index, term, string(rest)
}

// reader is no part of 6.5840, but a Raft may add its method for part E.
type reader interface{ ReadIndex() (int, bool) }

func (n *Node) ReadIndex() (index int, ok bool) {
	if raft, has := n.raft.(reader); has && n.isRunning() {
		return raft.ReadIndex()
	}
	return 0, false
}

// RequireReadIndex is for a service above this Raft, whose reads would otherwise fail for ever.
func (n *Node) RequireReadIndex() {
	if _, has := n.raft.(reader); !has && n.isRunning() {
		panic("your Raft of 6.5840 has no method ReadIndex() (int, bool). Add it as in part E " +
			"of the Raft lab, or give --with-reference raft. It is needed")
	}
}

func (n *Node) apply(message reflect.Value) {
	if lookUp[bool](message, "CommandValid") {
		n.applyEntry(message)
	} else if lookUp[bool](message, "SnapshotValid") {
		index, snapshot := lookUp[int](message, "SnapshotIndex"), lookUp[[]byte](message, "Snapshot")
		_, term, data := parseSnapshot(snapshot)
		// Until 2022, the service asked Raft before it took a snapshot.
		asked, mustAsk := n.raft.(interface{ CondInstallSnapshot(int, int, []byte) bool })
		if !mustAsk || asked.CondInstallSnapshot(lookUp[int](message, "SnapshotTerm"), index, snapshot) {
			n.restore(index, term, data)
		}
	}
}

func (n *Node) applyEntry(message reflect.Value) {
	index, proposed := lookUp[int](message, "CommandIndex"), lookUp[any](message, "Command")
	if known, ok := proposed.(command); ok {
		n.terms[index] = known.Term
	} else if n.terms[index] = lookUp[int](message, "CommandTerm"); n.terms[index] == 0 {
		panic(fmt.Sprintf("the ApplyMsg of index %d has the command %v, which Start was never given; "+
			"if that is a no-op, set CommandTerm", index, proposed))
	}
	n.emit("apply", index, map[string]any{"term": n.terms[index], "command": textOf(proposed)})
}

func (n *Node) restore(index, term int, data string) {
	n.forgetTermsUpTo(index)
	n.emit("restore", index, map[string]any{"term": term, "data": data})
}

func (n *Node) forgetTermsUpTo(last int) {
	maps.DeleteFunc(n.terms, func(index, _ int) bool { return index <= last })
}

// emit tells the grader, in order, once all that was saved is durable. It does not block, because a
// Raft may hold its mutex while it sends on the channel.
func (n *Node) emit(name string, index int, fields map[string]any) {
	previous, done, version := n.emitted, make(chan struct{}), n.persister.version()
	n.emitted, fields["index"] = done, index
	go func() {
		<-previous
		n.persister.awaitDurable(version)
		n.lastApplied = index
		n.node.Emit(name, fields)
		close(done)
	}()
}
