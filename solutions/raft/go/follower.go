// The follower's side of replication (§5.3) and of snapshots (§7).

package main

import "time"

// appendReply adds a conflict index to a rejection, so a leader skips whole terms (end of §5.3).
type appendReply struct {
	AppendEntriesReply
	ConflictIndex int `json:"conflictIndex,omitempty"`
}

// follow reports whether a message of this term comes from the current leader.
func (r *Raft) follow(term int) bool {
	if term < r.term {
		return false
	}
	r.becomeFollower(term)
	r.leaderHeardAt = time.Now()
	r.resetElectionTimer()
	return true
}

func (r *Raft) onAppendEntries(args AppendEntriesArgs) (reply appendReply) {
	if r.follow(args.Term) {
		reply.ConflictIndex = r.findConflict(args)
		reply.Success = reply.ConflictIndex == 0
	}
	if reply.Success {
		r.accept(args)
	}
	reply.Term = r.term
	r.sync()
	// A newer leader may have replaced the entries meanwhile.
	reply.Success = reply.Success && r.term == reply.Term
	return reply
}

// findConflict returns the index from which the leader should send, or 0 if the logs agree.
func (r *Raft) findConflict(args AppendEntriesArgs) int {
	index, term := args.PrevLogIndex, r.log.termAt(args.PrevLogIndex)
	if index > r.log.lastIndex() {
		return r.log.lastIndex() + 1
	}
	// All that a snapshot covers is committed, so it agrees.
	if index < r.log.snapshot.Index || term == args.PrevLogTerm {
		return 0
	}
	for index-1 > r.commitIndex && r.log.termAt(index-1) == term {
		index--
	}
	return index
}

func (r *Raft) accept(args AppendEntriesArgs) {
	// Only a conflict may cut the log: this message may be older than what was confirmed since.
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + i
		if index > r.log.snapshot.Index && r.log.termAt(index) != entry.Term {
			r.appendFrom(index, args.Entries[i:])
			break
		}
	}
	// Beyond the end of this message, the log may be another leader's.
	r.commit(min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)))
}

func (r *Raft) onInstallSnapshot(args InstallSnapshotArgs) InstallSnapshotReply {
	reply := InstallSnapshotReply{max(r.term, args.Term)}
	// A snapshot that comes late, or twice, would set the log back.
	if index := args.LastIncludedIndex; r.follow(args.Term) && index > r.commitIndex {
		r.log.compact(snapshot{index, args.LastIncludedTerm, args.Data})
		r.commitIndex = index
		r.journal.rewrite()
		r.sync()
		r.durableSnapshotIndex = max(r.durableSnapshotIndex, index)
		r.commit(index)
	}
	r.sync()
	return reply
}
