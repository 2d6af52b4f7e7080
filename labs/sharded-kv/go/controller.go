// Your shard controller: a replicated list of all configurations (part A).

package main

import (
	"encoding/json"
	"sync"

	"lab/faultlab"
)

type Controller struct {
	node *faultlab.Node
	log  Replicated

	// mu guards all below. Never hold it during Submit or Sync: they wait for Apply, which needs it.
	mu sync.Mutex
	// TODO(A): all configurations, and the last reply to each client, for deduplication.
}

// NewController is called once per boot, with nothing in memory.
func NewController(node *faultlab.Node, log Replicated) *Controller {
	c := &Controller{node: node, log: log}
	faultlab.Serve(node, RPCControl, c.onControl)
	return c
}

// onControl runs in a goroutine of its own for each request that arrives, and may block as long as
// it likes. What it returns is the reply.
func (c *Controller) onControl(args ControlArgs) ControlReply {
	// A worked example: a command goes into the log, and Submit returns what Apply returned for it.
	if result, ok := c.log.Submit(args); ok {
		c.node.Logf("%s: %v", args.Operation.Kind, result) // "lab replay" shows this.
	}
	// TODO(A): handle changes, and queries too. A query needs no log entry.
	return ControlReply{Error: ErrNotLeader}
}

// Apply gets a command as JSON, which faultlab.Decode turns back into what was submitted.
func (c *Controller) Apply(command json.RawMessage) any {
	// TODO(A): this must be deterministic, and must not apply a duplicate of a change.
	return nil
}

func (c *Controller) Latest() Config {
	c.mu.Lock()
	defer c.mu.Unlock()
	// TODO(A): return the last configuration of the list.
	return NoConfig
}

func (c *Controller) Save() string {
	// TODO(A): snapshot all the state that Apply depends on. faultlab.Encode makes JSON of it.
	return ""
}

func (c *Controller) Restore(state string) {
	// TODO(A): replace the state by what Save has returned.
}
