// The library's messages go one way. Here they become the RPCs of the labs, which the invariants read.

package main

import (
	"encoding/json"
	"runtime"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

const callTimeout = time.Second

type LogEntry struct {
	Term          int            `json:"term"`
	Command       *string        `json:"command"`
	Configuration *configuration `json:"configuration,omitempty"`
}

// header holds the fields of a message that only the library needs.
type header struct {
	Type                       int32
	Term, Index, LogTerm, Hint uint64 `json:",omitempty"`
	Reject                     bool   `json:",omitempty"`
	Context                    []byte `json:",omitempty"`
}

func headerOf(m *pb.Message) header {
	return header{int32(m.GetType()), m.GetTerm(), m.GetIndex(), m.GetLogTerm(), m.GetRejectHint(), m.GetReject(), m.Context}
}

func (h header) message(from, to uint64) *pb.Message {
	return &pb.Message{
		Type: new(pb.MessageType(h.Type)), From: &from, To: &to, Term: &h.Term,
		Index: &h.Index, LogTerm: &h.LogTerm, RejectHint: &h.Hint, Reject: &h.Reject, Context: h.Context,
	}
}

// request is the union of the fields that a receiver reads from any of the RPCs.
type request struct {
	Etcd                                header
	LeaderID, CandidateID               NodeID
	Entries                             []LogEntry
	LeaderCommit                        uint64
	LastIncludedIndex, LastIncludedTerm int
	Data                                string
	Configuration                       *configuration
}

type reply struct {
	Etcd        header `json:"etcd"`
	Term        int    `json:"term"`
	VoteGranted *bool  `json:"voteGranted,omitempty"`
	Success     *bool  `json:"success,omitempty"`
}

func (s *server) requestOf(m *pb.Message) (method string, args map[string]any) {
	args = map[string]any{"etcd": headerOf(m), "term": m.GetTerm()}
	index, term := int(m.GetIndex()), int(m.GetLogTerm())
	if m.GetType() == pb.MsgVote || m.GetType() == pb.MsgPreVote {
		args["candidateId"], args["lastLogIndex"], args["lastLogTerm"] = s.node.ID, index, term
		if m.GetType() == pb.MsgPreVote {
			return "preVote", args
		}
		return "requestVote", args
	}
	args["leaderId"] = s.node.ID
	switch m.GetType() {
	case pb.MsgTimeoutNow:
		return "timeoutNow", args
	case pb.MsgSnap:
		sent := fromSnapshot(m.Snapshot)
		args["lastIncludedIndex"], args["lastIncludedTerm"] = sent.Index, sent.Term
		args["configuration"], args["data"] = splitSnapshot(sent.Data)
		return "installSnapshot", args
	case pb.MsgHeartbeat:
		// A heartbeat names no entry, but its commit index is one that the follower has confirmed.
		if commit := int(m.GetCommit()); commit >= s.log.snapshot.Index {
			index, term = commit, s.log.termAt(commit)
		}
	}
	args["prevLogIndex"], args["prevLogTerm"] = index, term
	args["entries"], args["leaderCommit"] = fromEntries(m.Entries), m.GetCommit()
	return "appendEntries", args
}

func (s *server) send(m *pb.Message) {
	method, args := s.requestOf(m)
	go func() {
		var answer reply
		err := s.node.Call(s.nodeIDs[m.GetTo()-1], method, args, &answer, callTimeout)
		s.process(func() {
			status := raft.SnapshotFailure
			if err == nil {
				status = raft.SnapshotFinish
				s.raw.Step(answer.Etcd.message(m.GetTo(), m.GetFrom()))
			}
			if m.GetType() == pb.MsgSnap {
				s.raw.ReportSnapshot(m.GetTo(), status)
			}
		})
	}()
}

func (s *server) receive(args request) (answer reply) {
	<-s.started
	m := args.Etcd.message(s.idOf(args.LeaderID+args.CandidateID), s.idOf(s.node.ID))
	m.Commit, m.Entries = &args.LeaderCommit, toEntries(int(m.GetIndex())+1, args.Entries)
	if m.GetType() == pb.MsgSnap {
		data := joinSnapshot(args.Configuration, args.Data)
		m.Snapshot = s.toSnapshot(snapshot{args.LastIncludedIndex, args.LastIncludedTerm, data})
	}
	responses, synced := make(chan *pb.Message, 1), make(chan struct{})
	s.process(func() {
		s.raw.Step(m)
		s.handleReady(responses)
		answer.Term = s.term
		// The library answers a heartbeat at once, but the labs require the term of each reply
		// to be durable.
		s.afterSync(func() { close(synced) })
	})
	if <-synced; len(responses) == 0 {
		runtime.Goexit() // The library has ignored the request.
	}
	response := <-responses
	answer.Etcd = headerOf(response)
	switch m.GetType() {
	case pb.MsgVote, pb.MsgPreVote:
		answer.VoteGranted = new(!response.GetReject())
	case pb.MsgHeartbeat:
		answer.Success = new(response.GetType() == pb.MsgHeartbeatResp)
	case pb.MsgApp:
		hasAll := response.GetIndex() >= m.GetIndex()+uint64(len(m.Entries))
		answer.Success = new(!response.GetReject() && answer.Term == int(m.GetTerm()) && hasAll)
	}
	return answer
}

// commandTag tells a command from a configuration, and the empty command from a no-op.
const commandTag = '>'

func dataOf(entry LogEntry) []byte {
	switch {
	case entry.Command != nil:
		return append([]byte{commandTag}, *entry.Command...)
	case entry.Configuration != nil:
		return toJSON(entry.Configuration)
	}
	return nil
}

func toEntries(from int, entries []LogEntry) (all []*pb.Entry) {
	for i, entry := range entries {
		all = append(all, &pb.Entry{Term: new(uint64(entry.Term)), Index: new(uint64(from + i)), Data: dataOf(entry)})
	}
	return all
}

func fromEntries(entries []*pb.Entry) []LogEntry {
	all := make([]LogEntry, len(entries))
	for i, entry := range entries {
		all[i].Term = int(entry.GetTerm())
		if len(entry.Data) > 0 && entry.Data[0] == commandTag {
			all[i].Command = new(string(entry.Data[1:]))
		} else if len(entry.Data) > 0 {
			must(json.Unmarshal(entry.Data, &all[i].Configuration))
		}
	}
	return all
}
