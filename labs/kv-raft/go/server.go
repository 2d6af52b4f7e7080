// Your key-value server on a replicated log. Every server applies the same commands in the same
// order, so all servers reach the same state (Raft §2). You may add fields, types and files.

package main

import (
	"sync"

	"lab/faultlab"
)

type Server struct {
	node *faultlab.Node
	raft Raft

	// mu guards all below. You may hold it while you call Propose or Snapshot, but not while you
	// wait for ReadIndex or for an entry: Apply needs it, and must return at once.
	mu sync.Mutex
	// TODO(A): the key-value state, and the requests that are waiting for their log entries.
	// TODO(B): the last reply to each client, for deduplication.
}

// NewServer is called once per boot, with nothing in memory.
func NewServer(node *faultlab.Node, raft Raft) *Server {
	s := &Server{node: node, raft: raft}
	faultlab.Serve(node, RPCRequest, s.onRequest)
	return s
}

// onRequest runs in a goroutine of its own for each request that arrives, and may block as long as
// it likes. What it returns is the reply.
func (s *Server) onRequest(args RequestArgs) Reply {
	// TODO(A): propose it, and answer when that very entry has been applied.
	// TODO(B): a duplicate of a request may arrive, at this server or at another.
	// TODO(D): serve a get without a log entry (ReadIndex).
	return Reply{Error: ErrNotLeader}
}

// Apply and Restore are called one at a time, in the order of the log. They must not block, so a
// channel on which they send needs a buffer.
func (s *Server) Apply(entry Entry) {
	// TODO(A): this must be deterministic: no clocks, no random numbers, no order of a map, and no
	// state that only this server has.
	// TODO(C): take a snapshot at least every SnapshotEvery entries.
	s.node.Logf("applied %d", entry.Index) // "lab replay" shows this.
}

func (s *Server) Restore(snapshot Snapshot) {
	// TODO(C): restore the whole state from the snapshot: the keys and the per-client state.
}

func (s *Server) Dump() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	// TODO(A): return the keys whose values are not empty, with their values.
	return map[string]string{}
}
