// The leader: replication (§5.3), commitment (§5.4.2), check-quorum and reads (thesis §6.2, §6.4).

package main

import (
	"slices"
	"sync"
	"time"
)

// leadership is what a node knows as the leader of one term.
type leadership struct {
	*Raft
	followers    []*progress
	durableIndex int // The leader's own matchIndex: up to here its log is on its disk.
	noOpIndex    int
	round        int        // The number of rounds of heartbeats so far.
	progressed   *sync.Cond // Reads wait on this.
}

type progress struct {
	id         NodeID
	nextIndex  int
	matchIndex int
	sentAt     time.Time // When the entries or the snapshot under way were sent; zero if none are.
	heardAt    time.Time
	round      int // The latest round that it has answered.
}

func (r *Raft) becomeLeader() {
	l := &leadership{Raft: r, progressed: sync.NewCond(&r.mu)}
	for _, id := range r.node.Peers {
		l.followers = append(l.followers, &progress{id: id, nextIndex: r.log.lastIndex() + 1, heardAt: time.Now()})
	}
	r.role, r.leadership = Leader, l
	// Entries of earlier terms commit only with an entry of this term, such as this no-op (§8).
	l.noOpIndex = l.append(nil)
	r.spawn(l.runHeartbeats)
}

func (r *Raft) Propose(command string) Proposal {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.leadership == nil {
		return Proposal{Term: r.term}
	}
	return Proposal{IsLeader: true, Term: r.term, Index: r.leadership.append(&command)}
}

// ReadIndex waits until the no-op is committed, and a majority has answered a later heartbeat.
func (r *Raft) ReadIndex() (index int, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.leadership
	if l == nil {
		return 0, false
	}
	index = max(r.commitIndex, l.noOpIndex)
	l.sendHeartbeats()
	round := l.round
	hasAnswered := func(f *progress) bool { return f.round >= round }
	for l.isCurrent() && (r.commitIndex < index || !l.isMajority(hasAnswered)) {
		l.progressed.Wait()
	}
	return index, l.isCurrent()
}

func (l *leadership) isCurrent() bool { return l.Raft.leadership == l }

// isMajority counts the leader, and the followers for which the condition holds.
func (l *leadership) isMajority(holds func(*progress) bool) bool {
	count := 1
	for _, f := range l.followers {
		if holds(f) {
			count++
		}
	}
	return count >= l.majority
}

func (l *leadership) runHeartbeats() {
	for l.sleep(heartbeatInterval); l.isCurrent(); l.sleep(heartbeatInterval) {
		if l.isMajority(func(f *progress) bool { return time.Since(f.heardAt) <= quorumTimeout }) {
			l.sendHeartbeats()
		} else {
			l.becomeFollower(l.term)
		}
	}
}

func (l *leadership) sendHeartbeats() {
	l.round++
	for _, f := range l.followers {
		l.spawn(func() {
			if l.isCurrent() {
				l.sendAppend(f)
				l.replicate(f)
			}
		})
	}
}

// append lets the followers' disks and this one write at the same time (thesis §10.2.1).
func (l *leadership) append(command *string) int {
	index := l.log.lastIndex() + 1
	l.appendFrom(index, []LogEntry{{l.term, command}})
	for _, f := range l.followers {
		l.spawn(func() { l.replicate(f) })
	}
	l.spawn(func() {
		l.sync()
		if l.isCurrent() {
			l.durableIndex = max(l.durableIndex, index)
			l.maybeCommit()
		}
	})
	return index
}

func (f *progress) hasInflight() bool { return time.Since(f.sentAt) < resendInterval }

// replicate sends what a follower lacks, one message at a time.
func (l *leadership) replicate(f *progress) {
	for l.isCurrent() && !f.hasInflight() && f.nextIndex <= l.log.lastIndex() {
		l.sendAppend(f)
	}
}

// sendAppend makes one call: with the snapshot, with entries or, while those are under way, with none.
func (l *leadership) sendAppend(f *progress) {
	s := l.log.snapshot
	prevIndex := max(f.nextIndex-1, s.Index)
	carriesLog := !f.hasInflight() && f.nextIndex <= l.log.lastIndex()
	if carriesLog && f.nextIndex <= s.Index {
		args := InstallSnapshotArgs{l.term, l.node.ID, s.Index, s.Term, s.Data}
		if _, ok := l.send(f, "installSnapshot", args, carriesLog); ok {
			l.recordMatch(f, s.Index)
		}
		return
	}
	args := AppendEntriesArgs{l.term, l.node.ID, prevIndex, l.log.termAt(prevIndex), nil, l.commitIndex}
	if carriesLog {
		args.Entries = l.log.batch(prevIndex + 1)
	}
	reply, ok := l.send(f, "appendEntries", args, carriesLog)
	if ok && reply.Success {
		// Only what was sent is confirmed. The log may have grown since.
		l.recordMatch(f, prevIndex+len(args.Entries))
	} else if ok && reply.ConflictIndex > 0 {
		// A refusal that comes late must not undo what has been learnt since.
		f.nextIndex = max(f.matchIndex+1, min(f.nextIndex, reply.ConflictIndex))
	}
}

// send reports whether a reply has come that still counts.
func (l *leadership) send(f *progress, method string, args any, carriesLog bool) (reply appendReply, ok bool) {
	round, sentAt := l.round, time.Now()
	if carriesLog {
		f.sentAt = sentAt
	}
	if !l.call(f.id, method, args, &reply) {
		return reply, false
	}
	if carriesLog && f.sentAt.Equal(sentAt) {
		f.sentAt = time.Time{}
	}
	l.observeTerm(reply.Term)
	f.heardAt, f.round = time.Now(), max(f.round, round)
	l.progressed.Broadcast()
	return reply, l.isCurrent()
}

func (l *leadership) recordMatch(f *progress, index int) {
	f.matchIndex = max(f.matchIndex, index)
	f.nextIndex = max(f.nextIndex, index+1)
	l.maybeCommit()
}

func (l *leadership) maybeCommit() {
	matches := []int{l.durableIndex}
	for _, f := range l.followers {
		matches = append(matches, f.matchIndex)
	}
	slices.Sort(matches)
	// An entry of an earlier term can be on a majority and still be replaced (Figure 8).
	if index := matches[len(matches)-l.majority]; l.log.termAt(index) == l.term {
		l.commit(index)
		l.progressed.Broadcast()
	}
}
