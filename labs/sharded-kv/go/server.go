// Your replica in a group that owns some of the shards. The group's log determines the contents of
// its shards, and the log index at which it starts to own each one.

package main

import (
	"encoding/json"
	"sync"
	"time"

	"lab/faultlab"
)

// tickInterval is how often a leader looks for something to do.
const tickInterval = 50 * time.Millisecond

type Server struct {
	node    *faultlab.Node
	log     Replicated
	options ServerOptions

	// mu guards all below. Never hold it during Submit, Sync or Call: Apply must return at once.
	mu sync.Mutex
	// TODO(B): the configuration, and the shards with their keys and the answers that clients were
	// given.
	// TODO(C): the shards that are migrating out of this group, and those migrating in. Only Apply
	// may change any of this state.
}

// NewServer is called once per boot, with nothing in memory.
func NewServer(node *faultlab.Node, log Replicated, options ServerOptions) *Server {
	s := &Server{node: node, log: log, options: options}
	faultlab.Serve(node, RPCRequest, s.onRequest)
	// TODO(C): serve RPCFetchShard.
	// TODO(D): serve RPCDeleteShard.
	go func() {
		for range time.Tick(tickInterval) {
			if log.IsLeader() {
				s.tick()
			}
		}
	}()
	return s
}

func (s *Server) onRequest(args RequestArgs) RequestReply {
	// TODO(B): only the owner answers, and the log says who that is.
	return RequestReply{Error: ErrWrongGroup}
}

// tick is what the leader of a group has to do on its own. While it blocks, there is no next tick.
func (s *Server) tick() {
	s.node.Logf("leads %s; the controllers are %v", s.options.Group, s.options.Controllers)
	// TODO(B): is there a next configuration? All replicas must switch to it at the same log index.
	// TODO(C): is there a shard to fetch?
	// TODO(D): is there a shard that its old owner should delete?
}

func (s *Server) Apply(command json.RawMessage) any {
	// TODO(B): what kinds of commands are there? Use no clocks, no random numbers and no calls here,
	// and let nothing depend on the order of a map.
	return nil
}

func (s *Server) Save() string {
	// TODO(B): save all of the state.
	return ""
}

func (s *Server) Restore(state string) {
	// TODO(B): replace the state by what Save has returned.
}

func (s *Server) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	// TODO(B): report what has been applied.
	return Status{}
}

func (s *Server) Dump() map[string]string {
	// TODO(B): the latest value of each key. The grader sees the state of a replica through this.
	return map[string]string{}
}
