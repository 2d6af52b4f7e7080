// This program runs unmodified go.etcd.io/raft against the labs raft and raft-membership. It adds
// ticks, a disk and the labs' messages, and decides nothing about elections or replication.
// programs.ts completes it with journal.go and log.go of the reference in Go.

package main

import (
	"encoding/json"
	"io"
	"log"
	"slices"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"lab/faultlab"
)

const tickInterval = 25 * time.Millisecond

type NodeID = faultlab.NodeID

type server struct {
	node    *faultlab.Node
	nodeIDs []NodeID // The library's id of a node is its position here, from 1.
	started chan struct{}

	mu          sync.Mutex
	raw         *raft.RawNode // Nil before recovery, and after the disk has failed.
	storage     storage
	journal     *journal
	term        int
	votedFor    NodeID
	log         raftLog // This mirrors the library's log.
	commitIndex int
	applied     int
	lastWrite   chan struct{} // Closed when the responses to all writes so far are delivered.
	reads       []chan any
	membership
}

func main() {
	faultlab.Run(func(node *faultlab.Node) faultlab.Program {
		s := &server{node: node, nodeIDs: append([]NodeID{node.ID}, node.Peers...), started: make(chan struct{})}
		slices.Sort(s.nodeIDs)
		s.lastWrite = s.started
		s.journal = newJournal(node.Disk, &s.mu)
		s.log.snapshot.Data = joinSnapshot(s.initialConfiguration(), "")
		s.findConfigurations()
		for _, method := range []string{"requestVote", "preVote", "appendEntries", "installSnapshot", "timeoutNow"} {
			faultlab.Serve(node, method, s.receive)
		}
		go s.recover()
		return faultlab.Program{Inspect: func() any { return s.inspect() }, Methods: faultlab.Methods{
			"propose":            s.propose,
			"snapshot":           s.snapshot,
			"readIndex":          s.readIndex,
			"changeMembers":      s.changeMembers,
			"transferLeadership": s.transferLeadership,
		}}
	})
}

func (s *server) idOf(name NodeID) uint64 { return uint64(slices.Index(s.nodeIDs, name) + 1) }

func (s *server) isLeader() bool {
	return s.raw != nil && s.raw.BasicStatus().RaftState == raft.StateLeader
}

func (s *server) start() {
	raw, err := raft.NewRawNode(&raft.Config{
		ID: s.idOf(s.node.ID), Storage: s.storage, Applied: uint64(s.applied),
		ElectionTick: 8, HeartbeatTick: 2, MaxSizePerMsg: 200_000, MaxInflightMsgs: 64,
		AsyncStorageWrites: true, DisableProposalForwarding: true, StepDownOnRemoval: true,
		PreVote: true, CheckQuorum: true, ReadOnlyOption: raft.ReadOnlySafe,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	must(err)
	s.raw, s.installed = raw, configuration{Voters: s.nodeIDs}
	s.installConfiguration()
	close(s.started)
	go func() {
		for range time.Tick(tickInterval) {
			s.process(raw.Tick)
		}
	}()
}

// process passes an input to the library, unless the node has halted.
func (s *server) process(input func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.raw != nil {
		input()
		s.handleReady(nil)
	}
}

// handleReady does what the library asks for. The response to the request that it has just been
// given goes to responses.
func (s *server) handleReady(responses chan *pb.Message) {
	for s.raw.HasReady() {
		ready := s.raw.Ready()
		for _, read := range ready.ReadStates {
			number, _ := strconv.Atoi(string(read.RequestCtx))
			trySend[any](s.reads[number], read.Index)
		}
		for _, m := range ready.Messages {
			s.route(m, responses)
		}
		s.installConfiguration()
		s.leaveJointConsensus()
		if ready.SoftState != nil && !s.isLeader() {
			for _, read := range s.reads {
				trySend(read, nil)
			}
		}
	}
}

func (s *server) route(m *pb.Message, responses chan *pb.Message) {
	switch {
	case m.GetTo() == raft.LocalAppendThread:
		s.persist(m, responses)
	case m.GetTo() == raft.LocalApplyThread:
		for i, entry := range fromEntries(m.Entries) {
			s.applied = int(m.Entries[i].GetIndex())
			s.node.Emit("apply", struct {
				Index int `json:"index"`
				LogEntry
			}{s.applied, entry})
		}
		s.route(m.Responses[0], nil)
	case m.GetTo() == s.idOf(s.node.ID):
		s.raw.Step(m)
	case raft.IsResponseMsg(m.GetType()):
		trySend(responses, m)
	default:
		s.send(m)
	}
}

type state struct {
	Role          string         `json:"role"`
	Term          int            `json:"term"`
	VotedFor      NodeID         `json:"votedFor"`
	CommitIndex   int            `json:"commitIndex"`
	LastApplied   int            `json:"lastApplied"`
	LastLogIndex  int            `json:"lastLogIndex"`
	LastLogTerm   int            `json:"lastLogTerm"`
	Configuration *configuration `json:"configuration,omitempty"`
}

func (s *server) inspect() state {
	s.mu.Lock()
	defer s.mu.Unlock()
	role := "follower"
	if s.isLeader() {
		role = "leader"
	} else if s.raw != nil && s.raw.BasicStatus().RaftState == raft.StateCandidate {
		role = "candidate"
	}
	return state{role, s.term, s.votedFor, s.commitIndex, s.applied, s.log.lastIndex(), s.log.lastTerm(), s.latest}
}

func (s *server) propose(command string) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	isAccepted := s.append(LogEntry{Command: &command})
	return map[string]any{"isLeader": isAccepted, "term": s.term, "index": s.log.lastIndex()}
}

func (s *server) append(entry LogEntry) bool {
	if !s.isLeader() || s.raw.Propose(dataOf(entry)) != nil {
		return false
	}
	s.handleReady(nil)
	return true
}

func (s *server) readIndex() any {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isLeader() {
		return nil
	}
	// A lone voter gets the commit index at once, even the outdated one that it has recovered.
	status := s.raw.Status()
	term, _ := s.storage.Term(status.GetCommit())
	if len(status.Config.Voters.IDs()) == 1 && term != status.GetTerm() {
		return nil
	}
	read := make(chan any, 1)
	s.reads = append(s.reads, read)
	s.raw.ReadIndex([]byte(strconv.Itoa(len(s.reads) - 1)))
	s.handleReady(nil)
	s.mu.Unlock()
	defer s.mu.Lock()
	return <-read
}

// trySend sends without blocking.
func trySend[T any](channel chan T, value T) {
	select {
	case channel <- value:
	default:
	}
}

func toJSON(value any) []byte {
	text, err := json.Marshal(value)
	must(err)
	return text
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
