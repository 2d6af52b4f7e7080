// Your coordinator. It runs on m1, and assigns the tasks of a job to workers.

package main

import (
	"sync"
	"time"

	"lab/faultlab"
)

// Coordinator is a [CoordinatorLike].
type Coordinator struct {
	node *faultlab.Node

	// mu guards all below. Inspect locks it after every event, so never hold it while you wait for
	// the disk, a reply or a timer.
	mu    sync.Mutex
	known map[NodeID]bool
}

// NewCoordinator is called once per boot, and must not block.
func NewCoordinator(node *faultlab.Node) *Coordinator {
	c := &Coordinator{node: node, known: map[NodeID]bool{}}
	faultlab.ServeFrom(node, RPCHello, c.onHello)
	// TODO(D): in a goroutine, read what this node had on its disk before the crash.
	return c
}

// onHello is a worked example of a handler. Each request that arrives has a goroutine of its own.
func (c *Coordinator) onHello(args HelloArgs, from NodeID) HelloReply {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known[from] = true
	return HelloReply{Known: len(c.known)}
}

func (c *Coordinator) Run(job Job) {
	// A worked example of a request to the file service. It may be out of reach, like any other node.
	if len(job.Inputs) > 0 {
		var input ReadReply
		err := c.node.Call(FilesID, RPCRead, ReadArgs{job.Inputs[0]}, &input, 200*time.Millisecond)
		if err != nil {
			c.node.Logf("no reply from the file service")
		} else if input.OK {
			c.node.Logf("%s begins with %.20q", job.Inputs[0], input.Text)
		}
	}
	// TODO(A): all map tasks, then all reduce tasks. Return when every output file is complete.
	// TODO(B): a worker that has a task may crash, and never come back.
	// TODO(C): a worker may report a task long after another worker has done it.
}

func (c *Coordinator) Inspect() CoordinatorState {
	c.mu.Lock()
	defer c.mu.Unlock()
	// TODO(A): return the real state.
	return CoordinatorState{}
}
