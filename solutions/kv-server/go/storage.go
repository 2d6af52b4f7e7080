// The storage service. It refuses any token below the highest that it has seen.

package main

import (
	"sync"

	"lab/faultlab"
)

type Storage struct {
	node         *faultlab.Node
	mu           sync.Mutex
	highestToken int
}

func NewStorage(node *faultlab.Node) *Storage { return &Storage{node: node} }

func (s *Storage) Write(args WriteArgs) WriteReply {
	s.mu.Lock()
	defer s.mu.Unlock()
	if args.Token < s.highestToken {
		return WriteReply{OK: false}
	}
	s.highestToken = args.Token
	s.node.Emit(OutputWritten, args)
	return WriteReply{OK: true}
}
