// etcd acts on a configuration once it is applied. The thesis, and so the lab, acts on it once it is
// in the log. So configurations are ordinary entries here, and this file tells the library which one
// holds, and decides when a change may begin. Quorums, learners and transfers are the library's.

package main

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// isMembershipEnabled is true in the lab raft-membership. Otherwise all configurations are nil.
const isMembershipEnabled = false

const lagMax = 20

type configuration struct {
	Voters    []NodeID `json:"voters"`
	OldVoters []NodeID `json:"oldVoters"`
	Learners  []NodeID `json:"learners"`
}

func (c *configuration) isJoint() bool { return len(c.OldVoters) > 0 }

func (c *configuration) hasVoter(name NodeID) bool {
	return slices.Contains(c.Voters, name) || slices.Contains(c.OldVoters, name)
}

type membership struct {
	latest, previous *configuration
	latestIndex      int
	installed        configuration // The one that the library uses for quorums.
}

func (s *server) initialConfiguration() *configuration {
	if !isMembershipEnabled {
		return nil
	}
	return &configuration{s.nodeIDs[:3], []NodeID{}, []NodeID{}}
}

func (s *server) configurationAt(index int) (*configuration, int) {
	for ; index > s.log.snapshot.Index; index-- {
		if found := s.log.from(index)[0].Configuration; found != nil {
			return found, index
		}
	}
	found, _ := splitSnapshot(s.log.snapshot.Data)
	return found, index
}

func (s *server) findConfigurations() {
	if isMembershipEnabled {
		s.latest, s.latestIndex = s.configurationAt(s.log.lastIndex())
		s.previous, _ = s.configurationAt(s.latestIndex - 1)
	}
}

// wantedConfiguration keeps a voter in joint consensus until its own removal is committed. It must
// lead or campaign until then (§4.2.2), and in the library only voters do.
func (s *server) wantedConfiguration() configuration {
	wanted := *s.latest
	if s.latestIndex > s.commitIndex && s.previous.hasVoter(s.node.ID) && !wanted.hasVoter(s.node.ID) {
		if wanted.OldVoters = s.previous.Voters; s.previous.isJoint() {
			wanted.OldVoters = s.previous.OldVoters
		}
	}
	return wanted
}

// installConfiguration can go from any configuration to any other, as a truncation needs.
func (s *server) installConfiguration() {
	if !isMembershipEnabled {
		return
	}
	from, to := s.installed, s.wantedConfiguration()
	s.installed = to
	hasSameMembers := slices.Equal(from.Voters, to.Voters) && slices.Equal(from.Learners, to.Learners)
	if hasSameMembers && slices.Equal(from.OldVoters, to.OldVoters) {
		return
	}
	leaveJoint := func() { s.raw.ApplyConfChange(&pb.ConfChangeV2{}) }
	if from.isJoint() {
		leaveJoint()
	}
	if to.isJoint() && !slices.Equal(from.Voters, to.OldVoters) {
		s.enterJoint(configuration{Voters: to.OldVoters})
		leaveJoint()
	}
	s.enterJoint(to)
	if !to.isJoint() {
		leaveJoint()
	}
}

func (s *server) enterJoint(to configuration) {
	change := &pb.ConfChangeV2{Transition: pb.ConfChangeTransitionJointExplicit.Enum()}
	for _, name := range s.nodeIDs {
		kind := pb.ConfChangeRemoveNode
		if slices.Contains(to.Voters, name) {
			kind = pb.ConfChangeAddNode
		} else if slices.Contains(to.Learners, name) {
			kind = pb.ConfChangeAddLearnerNode
		}
		change.Changes = append(change.Changes, &pb.ConfChangeSingle{Type: &kind, NodeId: new(s.idOf(name))})
	}
	s.raw.ApplyConfChange(change)
}

func (s *server) mayAppendConfiguration() bool {
	return s.isLeader() && s.latestIndex <= s.commitIndex && s.log.termAt(s.commitIndex) == s.term
}

func (s *server) leaveJointConsensus() {
	if isMembershipEnabled && s.latest.isJoint() && s.mayAppendConfiguration() {
		s.append(LogEntry{Configuration: &configuration{s.latest.Voters, []NodeID{}, s.latest.Learners}})
	}
}

func (s *server) changeMembers(next configuration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.mayAppendConfiguration() || s.latest.isJoint() {
		return false
	}
	progress, changedVoters := s.raw.Status().Progress, 0
	for _, name := range s.nodeIDs {
		if next.hasVoter(name) == s.latest.hasVoter(name) {
			continue
		}
		changedVoters++
		if match := int(progress[s.idOf(name)].Match); next.hasVoter(name) && match < max(1, s.commitIndex-lagMax) {
			return false
		}
	}
	if next.OldVoters = []NodeID{}; changedVoters > 1 {
		next.OldVoters = s.latest.Voters
	}
	return s.append(LogEntry{Configuration: &next})
}

func (s *server) transferLeadership(to NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isLeader() || to == s.node.ID || !slices.Contains(s.latest.Voters, to) {
		return false
	}
	s.raw.TransferLeader(s.idOf(to))
	s.handleReady(nil)
	return true
}
