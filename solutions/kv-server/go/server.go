// The key-value server. A put names the version that it replaces, so a duplicate of a successful
// put finds a different version and does nothing.

package main

import (
	"sync"

	"lab/faultlab"
)

type entry struct {
	value   string
	version Version
}

type Server struct {
	mu      sync.Mutex
	entries map[string]entry
}

func NewServer(node *faultlab.Node) *Server {
	s := &Server{entries: map[string]entry{}}
	faultlab.Serve(node, RPCGet, s.get)
	faultlab.Serve(node, RPCPut, s.put)
	return s
}

func (s *Server) get(args GetArgs) GetResult {
	s.mu.Lock()
	defer s.mu.Unlock()
	current, exists := s.entries[args.Key]
	if !exists {
		return GetResult{Error: ErrNoKey}
	}
	return GetResult{OK: true, Value: current.value, Version: current.version}
}

func (s *Server) put(args PutArgs) PutReply {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch current, exists := s.entries[args.Key]; {
	case current.version == args.Version:
		s.entries[args.Key] = entry{args.Value, args.Version + 1}
		return PutReply{OK: true, Version: args.Version + 1}
	case exists:
		return PutReply{Error: ErrVersion}
	default:
		return PutReply{Error: ErrNoKey}
	}
}
