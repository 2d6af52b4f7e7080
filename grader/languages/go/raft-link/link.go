// Connects the package replicated to a solution of the Raft lab. The grader adds this file to that
// package when it adds the solution to the module, as raft/.

package replicated

import (
	"lab/faultlab"
	"lab/raft"
)

func init() {
	newRaft = func(node *faultlab.Node) raftNode { return linked{raft.NewRaft(node)} }
}

type linked struct{ raft.RaftNode }

func (l linked) Propose(command string) Proposal { return Proposal(l.RaftNode.Propose(command)) }

func (l linked) ReadIndex() (index int, ok bool) {
	if mitRaft, isMIT := l.RaftNode.(interface{ RequireReadIndex() }); isMIT {
		mitRaft.RequireReadIndex()
	}
	return l.RaftNode.ReadIndex()
}

func (l linked) Inspect() State {
	s := l.RaftNode.Inspect()
	return State{string(s.Role), s.Term, s.VotedFor, s.CommitIndex, s.LastApplied, s.LastLogIndex}
}
