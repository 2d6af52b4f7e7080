// Your storage service, which the lock of part D protects.

package main

import "lab/faultlab"

// Storage is a [StorageLike]. Each write has a goroutine of its own.
type Storage struct {
	node *faultlab.Node
}

func NewStorage(node *faultlab.Node) *Storage { return &Storage{node: node} }

func (s *Storage) Write(args WriteArgs) WriteReply {
	// TODO(D): fencing. A writer may have lost the lock without knowing it.
	s.node.Emit(OutputWritten, args)
	return WriteReply{OK: true}
}
