// Calls the leader of a group, for clients and for replicas.

package main

import (
	"encoding/json"
	"sync"
	"time"

	"lab/faultlab"
)

// callTimeout is longer than a commit takes, and shorter than an election.
const callTimeout = 300 * time.Millisecond

type caller struct {
	node *faultlab.Node

	mu      sync.Mutex
	leaders map[NodeID]int // By the first node of each group, the position of its last known leader.
}

func newCaller(node *faultlab.Node) *caller { return &caller{node: node, leaders: map[NodeID]int{}} }

// call asks each node of a group at most once, beginning with the last known leader, until one
// answers for the group. It reports whether that answer, which it stores in reply, is OK.
func (c *caller) call(group []NodeID, method string, args, reply any) bool {
	for range group {
		c.mu.Lock()
		leader := c.leaders[group[0]]
		c.mu.Unlock()
		var text json.RawMessage
		if c.node.Call(group[leader], method, args, &text, callTimeout) == nil {
			var refusal Refusal
			if faultlab.Decode(text, &refusal); refusal.Error != ErrNotLeader {
				faultlab.Decode(text, reply)
				return refusal.OK
			}
		}
		c.mu.Lock()
		c.leaders[group[0]] = (leader + 1) % len(group)
		c.mu.Unlock()
	}
	return false
}

// query makes one round of the controllers. It changes nothing, and so needs no sequence number.
func (c *caller) query(controllers []NodeID, num int) (Config, bool) {
	args := ControlArgs{Client: c.node.ID, Operation: ControlOperation{Kind: KindQuery, Num: num}}
	var reply ControlReply
	ok := c.call(controllers, RPCControl, args, &reply)
	return reply.Config, ok
}
