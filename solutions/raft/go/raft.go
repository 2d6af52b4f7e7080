// Raft, after "In Search of an Understandable Consensus Algorithm (Extended Version)" ("§" below)
// and Ongaro's thesis.
//
// One mutex guards all state. It is released only while a goroutine waits, as in call and sync, so
// the code after those checks the term and the role again. A node changes its memory at once, and no
// reply leaves before that is durable. Exported methods, serve and spawn lock the mutex; all
// other methods expect it to be locked.
//
// Read on in this order: log.go, journal.go, election.go, follower.go, leader.go.

package main

import (
	"runtime"
	"sync"
	"time"

	"lab/faultlab"
)

const (
	heartbeatInterval  = 50 * time.Millisecond
	electionTimeoutMin = 150 * time.Millisecond
	// A leader that has not heard a majority for this long resigns. It leaves room for slow disks.
	quorumTimeout = 500 * time.Millisecond
	// Entries are sent again after resendInterval, but a reply is welcome until callTimeout.
	resendInterval = 120 * time.Millisecond
	callTimeout    = time.Second
)

type Raft struct {
	node      *faultlab.Node
	majority  int
	recovered chan struct{} // Closed when the disk has been read.

	mu      sync.Mutex
	journal *journal

	// These are persistent: each change goes into the journal too.
	term     int
	votedFor NodeID
	log      raftLog

	role                 Role
	commitIndex          int
	lastApplied          int
	durableSnapshotIndex int
	leaderHeardAt        time.Time
	electionDeadline     time.Time
	leadership           *leadership // Nil unless this node leads.
}

func NewRaft(node *faultlab.Node) *Raft {
	r := &Raft{node: node, majority: (len(node.Peers)+1)/2 + 1, role: Follower}
	r.recovered = make(chan struct{})
	r.journal = newJournal(node.Disk, &r.mu)
	serve(r, "preVote", r.onPreVote)
	serve(r, "requestVote", r.onRequestVote)
	serve(r, "appendEntries", r.onAppendEntries)
	serve(r, "installSnapshot", r.onInstallSnapshot)
	return r
}

// serve registers a handler that runs after recovery, with the mutex locked.
func serve[Args, Reply any](r *Raft, method string, handler func(Args) Reply) {
	faultlab.Serve(r.node, method, func(args Args) Reply {
		<-r.recovered
		r.mu.Lock()
		defer r.mu.Unlock()
		r.exitIfHalted()
		return handler(args)
	})
}

// spawn starts a goroutine that runs with the mutex locked.
func (r *Raft) spawn(run func()) {
	go func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		run()
	}()
}

func (r *Raft) Start() {
	changes, err := r.journal.read()
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		for _, change := range changes {
			r.replay(change)
		}
		// What was read may be only in the cache, or end in a torn line. A new journal cures both.
		r.journal.rewrite()
		r.spawn(r.finishRecovery)
		err = r.journal.writeUntilError(r.persistentState)
	}
	r.node.Logf("halted: %v", err)
	r.becomeFollower(r.term)
}

func (r *Raft) finishRecovery() {
	r.sync()
	r.durableSnapshotIndex = r.log.snapshot.Index
	r.commit(r.log.snapshot.Index)
	close(r.recovered)
	r.runElectionTimer()
}

func (r *Raft) replay(c change) {
	r.term, r.votedFor = c.Term, c.VotedFor
	if c.Snapshot != nil {
		r.log.compact(*c.Snapshot)
	}
	if c.From > 0 {
		r.log.replaceFrom(c.From, c.Entries)
	}
}

func (r *Raft) persistentState() change {
	return change{r.term, r.votedFor, &r.log.snapshot, r.log.snapshot.Index + 1, r.log.entries}
}

// sync waits until all changes so far are durable.
func (r *Raft) sync() {
	r.journal.wait()
	r.exitIfHalted()
}

// exitIfHalted ends the goroutine if the disk has failed, as the node can then promise nothing.
func (r *Raft) exitIfHalted() {
	if r.journal.err != nil {
		runtime.Goexit()
	}
}

// call reports whether a reply has come.
func (r *Raft) call(peer NodeID, method string, args, reply any) bool {
	r.mu.Unlock()
	err := r.node.Call(peer, method, args, reply, callTimeout)
	r.mu.Lock()
	r.exitIfHalted()
	return err == nil
}

func (r *Raft) sleep(duration time.Duration) {
	r.mu.Unlock()
	time.Sleep(duration)
	r.mu.Lock()
	r.exitIfHalted()
}

func (r *Raft) Inspect() State {
	r.mu.Lock()
	defer r.mu.Unlock()
	return State{r.role, r.term, r.votedFor, r.commitIndex, r.lastApplied, r.log.lastIndex()}
}

func (r *Raft) Snapshot(index int, data string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if index > r.log.snapshot.Index && index <= r.lastApplied {
		r.log.compact(snapshot{index, r.log.termAt(index), data})
		r.journal.rewrite()
	}
}

func (r *Raft) setHardState(term int, votedFor NodeID) {
	r.term, r.votedFor = term, votedFor
	r.journal.add(change{Term: term, VotedFor: votedFor})
}

func (r *Raft) appendFrom(from int, entries []LogEntry) {
	r.log.replaceFrom(from, entries)
	r.journal.add(change{Term: r.term, VotedFor: r.votedFor, From: from, Entries: entries})
}

// observeTerm is the rule for every request and reply: a higher term makes a follower (§5.1).
func (r *Raft) observeTerm(term int) {
	if term > r.term {
		r.becomeFollower(term)
	}
}

func (r *Raft) becomeFollower(term int) {
	if term > r.term {
		r.setHardState(term, "")
	}
	if r.leadership != nil {
		r.leadership.progressed.Broadcast()
		r.leadership = nil
		r.resetElectionTimer()
	}
	r.role = Follower
}

// commit raises commitIndex, and applies what it can.
func (r *Raft) commit(index int) {
	r.commitIndex = max(r.commitIndex, index)
	if s := r.log.snapshot; r.lastApplied < s.Index {
		if r.durableSnapshotIndex < s.Index {
			return // onInstallSnapshot calls again once it is written.
		}
		Restore(r.node, s.Index, s.Term, s.Data)
		r.lastApplied = s.Index
	}
	for r.lastApplied < r.commitIndex {
		r.lastApplied++
		Apply(r.node, r.lastApplied, r.log.from(r.lastApplied)[0])
	}
}
