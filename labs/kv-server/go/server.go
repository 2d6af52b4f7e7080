// Your key-value server. contract.go says exactly what it answers. It keeps everything in memory.
// In this lab it is sometimes slow and hard to reach, but it never crashes.

package main

import (
	"sync"

	"lab/faultlab"
)

type Server struct {
	mu sync.Mutex
	// TODO(A): the keys, each with its value and its version.
}

func NewServer(node *faultlab.Node) *Server {
	s := &Server{}
	// A handler gets a goroutine for each request that arrives. It returns the reply.
	faultlab.Serve(node, RPCGet, s.get)
	faultlab.Serve(node, RPCPut, s.put)
	return s
}

func (s *Server) get(args GetArgs) GetResult {
	// TODO(A): return the current value and version of the key.
	return GetResult{Error: ErrNoKey}
}

// put is called for each request that arrives, including those that a client sends again.
func (s *Server) put(args PutArgs) PutReply {
	// TODO(A): write the key if it is at the version that the request names. A success has OK: true.
	return PutReply{Error: ErrVersion}
}
