// A key-value server on a replicated log. Each write becomes an entry. Every server executes the
// entry when Raft applies it, and the server that proposed it answers the client.

package main

import (
	"maps"
	"sync"

	"lab/faultlab"
)

var notLeader = Reply{Error: ErrNotLeader}

type Server struct {
	raft Raft

	mu            sync.Mutex
	store         store
	applied       LogIndex
	snapshotIndex LogIndex
	advanced      *sync.Cond // Gets wait on this until their index is applied.
	waiters       map[LogIndex]waiter
}

// waiter is a request that waits for its entry.
type waiter struct {
	term  int
	reply chan Reply // It has room for the one reply, so Apply never blocks.
}

func NewServer(node *faultlab.Node, raft Raft) *Server {
	s := &Server{raft: raft, store: newStore(), waiters: map[LogIndex]waiter{}}
	s.advanced = sync.NewCond(&s.mu)
	faultlab.Serve(node, RPCRequest, s.onRequest)
	return s
}

func (s *Server) onRequest(args RequestArgs) Reply {
	if args.Operation.Kind == KindGet {
		return s.read(args.Operation.Key)
	}
	return <-s.propose(args)
}

// propose holds the mutex throughout, or the entry could be applied before anybody waits for it.
func (s *Server) propose(args RequestArgs) <-chan Reply {
	s.mu.Lock()
	defer s.mu.Unlock()
	reply := make(chan Reply, 1)
	if proposal := s.raft.Propose(string(faultlab.Encode(args))); proposal.IsLeader {
		// An entry of an earlier term at this index has just been overwritten by this one.
		s.answer(proposal.Index, notLeader)
		s.waiters[proposal.Index] = waiter{proposal.Term, reply}
	} else {
		reply <- notLeader
	}
	return reply
}

// answer ends the wait at an index, if there is one.
func (s *Server) answer(index LogIndex, reply Reply) {
	if waiter, ok := s.waiters[index]; ok {
		waiter.reply <- reply
		delete(s.waiters, index)
	}
}

// read answers once everything that was committed before the request is applied (thesis §6.4).
func (s *Server) read(key string) Reply {
	index, ok := s.raft.ReadIndex()
	if !ok {
		return notLeader
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.applied < index {
		s.advanced.Wait()
	}
	return Reply{OK: true, Result: Result{Value: s.store.Values[key]}}
}

func (s *Server) Apply(entry Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	reply := Reply{OK: true}
	if entry.Command != nil {
		var args RequestArgs
		faultlab.Decode([]byte(*entry.Command), &args)
		reply.Result = s.store.executeOnce(args)
	}
	// A different term means that another leader's entry has replaced the proposed one.
	if s.waiters[entry.Index].term != entry.Term {
		reply = notLeader
	}
	s.answer(entry.Index, reply)
	s.applied = entry.Index
	s.advanced.Broadcast()
	if s.applied-s.snapshotIndex >= SnapshotEvery {
		s.snapshotIndex = s.applied
		s.raft.Snapshot(s.applied, string(faultlab.Encode(s.store)))
	}
}

func (s *Server) Restore(snapshot Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	faultlab.Decode([]byte(snapshot.Data), &s.store)
	s.applied, s.snapshotIndex = snapshot.Index, snapshot.Index
	s.advanced.Broadcast()
	// The snapshot does not say what became of these entries, so their clients must retry.
	for index := range s.waiters {
		if index <= snapshot.Index {
			s.answer(index, notLeader)
		}
	}
}

func (s *Server) Dump() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.store.Values)
}
