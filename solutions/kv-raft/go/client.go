// The client tries the servers in turn until one succeeds, and remembers that one as leader.

package main

import (
	"time"

	"lab/faultlab"
)

const (
	callTimeout = 300 * time.Millisecond // Longer than a commit takes, shorter than an election.
	roundPause  = 50 * time.Millisecond  // After a round in which no server was leader.
)

type Client struct {
	node   *faultlab.Node
	leader int // The position in Peers of the last known leader.
	seq    int
}

func NewClient(node *faultlab.Node) *Client { return &Client{node: node} }

func (c *Client) Get(key string) string {
	return c.do(Operation{Kind: KindGet, Key: key}).Value
}

func (c *Client) Put(key, value string) {
	c.do(Operation{Kind: KindPut, Key: key, Value: value})
}

func (c *Client) Append(key, value string) {
	c.do(Operation{Kind: KindAppend, Key: key, Value: value})
}

func (c *Client) Cas(key, from, to string) bool {
	return c.do(Operation{Kind: KindCas, Key: key, From: from, To: to}).Done
}

// do gives all attempts the same sequence number, which makes a retry safe.
func (c *Client) do(operation Operation) Result {
	c.seq++
	servers := c.node.Peers
	args := RequestArgs{Client: c.node.ID, Seq: c.seq, Operation: operation}
	for {
		for range servers {
			var reply Reply
			if err := c.node.Call(servers[c.leader], RPCRequest, args, &reply, callTimeout); err == nil && reply.OK {
				return reply.Result
			}
			c.leader = (c.leader + 1) % len(servers)
		}
		time.Sleep(roundPause)
	}
}
