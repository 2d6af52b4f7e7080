// Elections (§5.2, §5.4.1), with pre-votes (thesis §9.6).

package main

import (
	"math/rand/v2"
	"time"
)

// resetElectionTimer draws a random timeout, so that two nodes rarely split the vote.
func (r *Raft) resetElectionTimer() {
	r.electionDeadline = time.Now().Add(electionTimeoutMin + rand.N(electionTimeoutMin))
}

func (r *Raft) runElectionTimer() {
	for r.resetElectionTimer(); ; {
		// A reset may bring the deadline forward, but never closer than the shortest timeout.
		r.sleep(min(time.Until(r.electionDeadline), electionTimeoutMin))
		if time.Now().Before(r.electionDeadline) {
			continue
		}
		r.resetElectionTimer()
		if r.role != Leader {
			r.askForPreVotes()
		}
	}
}

// askForPreVotes raises the term only if this node could win, so that it deposes no good leader.
func (r *Raft) askForPreVotes() {
	term := r.term
	r.collectVotes("preVote", term+1, func() {
		if r.term == term && r.role != Leader && !r.hasLiveLeader() {
			r.campaign()
		}
	})
}

func (r *Raft) campaign() {
	term := r.term + 1
	isCandidate := func() bool { return r.term == term && r.role == Candidate }
	r.role = Candidate
	r.setHardState(term, r.node.ID)
	r.resetElectionTimer()
	r.sync() // A vote for oneself is a vote: if it were forgotten, it could be given twice.
	if !isCandidate() {
		return
	}
	r.collectVotes("requestVote", term, func() {
		if isCandidate() {
			r.becomeLeader()
		}
	})
}

func (r *Raft) collectVotes(method string, term int, onMajority func()) {
	args := RequestVoteArgs{term, r.node.ID, r.log.lastIndex(), r.log.lastTerm()}
	votes := 0
	count := func() {
		if votes++; votes == r.majority {
			onMajority()
		}
	}
	for _, peer := range r.node.Peers {
		r.spawn(func() {
			var reply RequestVoteReply
			if !r.call(peer, method, args, &reply) {
				return
			}
			r.observeTerm(reply.Term)
			if reply.VoteGranted {
				count()
			}
		})
	}
	count()
}

func (r *Raft) onPreVote(args RequestVoteArgs) RequestVoteReply {
	wouldVote := args.Term > r.term && r.role != Leader && !r.hasLiveLeader() && r.isUpToDate(args)
	reply := RequestVoteReply{r.term, wouldVote}
	r.sync()
	return reply
}

func (r *Raft) onRequestVote(args RequestVoteArgs) RequestVoteReply {
	r.observeTerm(args.Term)
	canVote := r.votedFor == "" || r.votedFor == args.CandidateID
	reply := RequestVoteReply{r.term, args.Term == r.term && canVote && r.isUpToDate(args)}
	if reply.VoteGranted {
		r.setHardState(r.term, args.CandidateID)
		r.resetElectionTimer()
	}
	r.sync()
	return reply
}

// isUpToDate compares the candidate's log with this one. The last term decides, then the length.
func (r *Raft) isUpToDate(args RequestVoteArgs) bool {
	if args.LastLogTerm != r.log.lastTerm() {
		return args.LastLogTerm > r.log.lastTerm()
	}
	return args.LastLogIndex >= r.log.lastIndex()
}

func (r *Raft) hasLiveLeader() bool { return time.Since(r.leaderHeardAt) < electionTimeoutMin }
