// A state machine on Raft. It puts commands into the log, executes what is committed, takes
// snapshots, and gives the result to whoever waits for it. This file is given, because it is what
// the lab on KV and Raft was about. It also has NoConfig and ShardOf, which belong to the contract.
//
// One goroutine calls Apply, Save and Restore, in the order of the log, and those must not block.
// Submit and Sync wait for that goroutine, so never call them with your mutex locked.

package main

import (
	"encoding/json"
	"sync"
	"unicode/utf16"
	"unicode/utf8"

	"lab/faultlab"
	"lab/faultlab/replicated"
)

// NoConfig is the configuration before all others.
var NoConfig = Config{Shards: make([]GroupID, Shards), Groups: Groups{}}

// ShardOf lets the first character of a key decide its shard: d is in shard 0, e in 1 … m in 9.
func ShardOf(key string) Shard {
	first, _ := utf8.DecodeRuneInString(key)
	return Shard(utf16.AppendRune(nil, first)[0]) % Shards // The grader counts in UTF-16.
}

// replica implements Replicated.
type replica struct {
	raft *replicated.Raft

	mu          sync.Mutex // Never locked while your state machine runs.
	applied     int
	advanced    *sync.Cond
	submissions map[int]submission // By the index of their entry.
}

// submission is a call of Submit that waits. Its channel gets the result, or else is closed.
type submission struct {
	term   int
	result chan any
}

func newReplica(raft *replicated.Raft) *replica {
	r := &replica{raft: raft, submissions: map[int]submission{}}
	r.advanced = sync.NewCond(&r.mu)
	return r
}

func (r *replica) IsLeader() bool { return r.raft.Inspect().Role == "leader" }

func (r *replica) Submit(command any) (result any, ok bool) {
	done := make(chan any, 1)
	r.mu.Lock()
	if proposal := r.raft.Propose(string(faultlab.Encode(command))); proposal.IsLeader {
		// An entry of an earlier term at this place is gone: Raft has put this one there.
		if earlier, ok := r.submissions[proposal.Index]; ok {
			close(earlier.result)
		}
		r.submissions[proposal.Index] = submission{proposal.Term, done}
	} else {
		close(done)
	}
	r.mu.Unlock()
	result, ok = <-done
	return result, ok
}

func (r *replica) Sync() bool {
	index, ok := r.raft.ReadIndex()
	r.mu.Lock()
	defer r.mu.Unlock()
	for ok && r.applied < index {
		r.advanced.Wait()
	}
	return ok
}

// run passes the log to machine, and calls report after each entry and snapshot. It never returns.
func (r *replica) run(machine StateMachine, report func(index int)) {
	snapshotIndex := 0
	r.raft.Run(func(update replicated.Update) {
		var result any
		if update.IsSnapshot {
			faultlab.AtOnce("Restore", func() { machine.Restore(update.Data) })
			snapshotIndex = update.Index
		} else if update.Command != nil {
			faultlab.AtOnce("Apply", func() { result = machine.Apply(json.RawMessage(*update.Command)) })
		}
		r.advance(update, result)
		if update.Index-snapshotIndex >= SnapshotEvery {
			faultlab.AtOnce("Save", func() { r.raft.Snapshot(update.Index, machine.Save()) })
			snapshotIndex = update.Index
		}
		report(update.Index)
	})
}

// advance wakes all who have waited for an update.
func (r *replica) advance(update replicated.Update, result any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.applied = update.Index
	r.advanced.Broadcast()
	for index, waiting := range r.submissions {
		// Another term means another leader's entry, and a snapshot does not record results.
		if index == update.Index && waiting.term == update.Term && !update.IsSnapshot {
			waiting.result <- result
		}
		// Terms never decrease along a log, so the entries of earlier terms are lost. Say so now:
		// without new commands, the log may never reach their indexes again.
		if index <= update.Index || waiting.term < update.Term {
			close(waiting.result)
			delete(r.submissions, index)
		}
	}
}

func (r *replica) inspect() any {
	state := r.raft.Inspect()
	r.mu.Lock()
	defer r.mu.Unlock()
	return struct {
		Role         string `json:"role"`
		Term         int    `json:"term"`
		LastLogIndex int    `json:"lastLogIndex"`
		Applied      int    `json:"applied"`
	}{state.Role, state.Term, state.LastLogIndex, r.applied}
}
