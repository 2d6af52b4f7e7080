// The library's storage is in memory. Each change also goes into the journal, and the responses that
// the library has attached to it wait until it is durable.

package main

import (
	"encoding/json"
	"strings"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// storage says that all nodes vote, so that the log can begin empty. membership.go corrects that.
type storage struct {
	*raft.MemoryStorage
	confState *pb.ConfState
}

func (s storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hardState, _, err := s.MemoryStorage.InitialState()
	return hardState, s.confState, err
}

func (s *server) recover() {
	changes, err := s.journal.read()
	must(err)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.storage = storage{raft.NewMemoryStorage(), &pb.ConfState{}}
	for _, name := range s.nodeIDs {
		s.storage.confState.Voters = append(s.storage.confState.Voters, s.idOf(name))
	}
	for _, c := range changes {
		s.store(c)
	}
	s.journal.rewrite()
	go s.startWhenDurable()
	s.journal.writeUntilError(func() change {
		return change{s.term, s.votedFor, &s.log.snapshot, s.log.snapshot.Index + 1, s.log.entries}
	})
	s.raw = nil
}

func (s *server) startWhenDurable() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.journal.wait(); s.journal.err != nil {
		return
	}
	s.commitIndex = s.log.snapshot.Index
	s.restore(s.log.snapshot)
	must(s.storage.SetHardState(&pb.HardState{
		Term: new(uint64(s.term)), Vote: new(s.idOf(s.votedFor)), Commit: new(uint64(s.commitIndex)),
	}))
	s.start()
}

func (s *server) store(c change) {
	s.term, s.votedFor = c.Term, c.VotedFor
	if c.Snapshot != nil && c.Snapshot.Index > 0 {
		s.log = raftLog{snapshot: *c.Snapshot}
		must(s.storage.ApplySnapshot(s.toSnapshot(*c.Snapshot)))
	}
	if c.From > 0 {
		s.log.replaceFrom(c.From, c.Entries)
		must(s.storage.Append(toEntries(c.From, c.Entries)))
	}
	s.findConfigurations()
}

func (s *server) persist(m *pb.Message, responses chan *pb.Message) {
	c := change{Term: s.term, VotedFor: s.votedFor}
	if m.GetTerm() > 0 {
		c.Term, c.VotedFor, s.commitIndex = int(m.GetTerm()), "", int(m.GetCommit())
		if m.GetVote() != raft.None {
			c.VotedFor = s.nodeIDs[m.GetVote()-1]
		}
	}
	if received := fromSnapshot(m.Snapshot); received.Index > 0 {
		c.Snapshot, s.installed = &received, configuration{Voters: s.nodeIDs}
		s.journal.rewrite()
	}
	if len(m.Entries) > 0 {
		c.From, c.Entries = int(m.Entries[0].GetIndex()), fromEntries(m.Entries)
	}
	if c.Snapshot != nil || c.From > 0 || c.Term != s.term || c.VotedFor != s.votedFor {
		s.store(c)
		s.journal.add(c)
	}
	s.afterSync(func() {
		if c.Snapshot != nil {
			s.restore(*c.Snapshot)
		}
		for _, response := range m.Responses {
			s.route(response, responses)
		}
	})
}

// afterSync keeps the order of its calls, as the library demands.
func (s *server) afterSync(deliver func()) {
	previous, done := s.lastWrite, make(chan struct{})
	s.lastWrite = done
	go func() {
		defer close(done)
		s.mu.Lock()
		s.journal.wait()
		s.mu.Unlock()
		<-previous
		s.process(deliver)
	}()
}

func (s *server) restore(from snapshot) {
	if from.Index > s.applied {
		s.applied = from.Index
		members, data := splitSnapshot(from.Data)
		s.node.Emit("restore", map[string]any{"index": from.Index, "term": from.Term, "data": data, "configuration": members})
	}
}

func (s *server) snapshot(index int, state string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if index <= s.log.snapshot.Index || index > s.applied {
		return
	}
	members, _ := s.configurationAt(index)
	data := joinSnapshot(members, state)
	_, err := s.storage.CreateSnapshot(uint64(index), s.storage.confState, []byte(data))
	must(err)
	must(s.storage.Compact(uint64(index)))
	s.log.compact(snapshot{index, s.log.termAt(index), data})
	s.journal.rewrite()
}

// joinSnapshot puts the configuration on a line before the state machine's data.
func joinSnapshot(members *configuration, data string) string {
	return string(toJSON(members)) + "\n" + data
}

func splitSnapshot(joined string) (members *configuration, data string) {
	line, data, _ := strings.Cut(joined, "\n")
	must(json.Unmarshal([]byte(line), &members))
	return members, data
}

func (s *server) toSnapshot(from snapshot) *pb.Snapshot {
	return &pb.Snapshot{Data: []byte(from.Data), Metadata: &pb.SnapshotMetadata{
		Index: new(uint64(from.Index)), Term: new(uint64(from.Term)), ConfState: s.storage.confState,
	}}
}

func fromSnapshot(from *pb.Snapshot) snapshot {
	return snapshot{int(from.GetMetadata().GetIndex()), int(from.GetMetadata().GetTerm()), string(from.GetData())}
}
