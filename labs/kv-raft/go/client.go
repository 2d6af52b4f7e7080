// Your client, which a program uses instead of RPCs. It repeats a request until it gets an answer.

package main

import (
	"time"

	"lab/faultlab"
)

// Client needs no mutex, as a program calls one method at a time.
type Client struct {
	node *faultlab.Node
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

func (c *Client) do(operation Operation) Result {
	// A worked example of one attempt. After a timeout, the operation may or may not have run.
	server := c.node.Peers[0]
	args := RequestArgs{Client: c.node.ID, Seq: 1, Operation: operation}
	var reply Reply
	if err := c.node.Call(server, RPCRequest, args, &reply, 300*time.Millisecond); err != nil {
		c.node.Logf("no reply from %s", server) // "lab replay" shows this.
	} else if reply.OK {
		return reply.Result
	}
	// TODO(A): find the leader. Retry until there is an answer, without flooding the servers.
	// TODO(B): how does a server recognize a retry as a duplicate?
	return Result{}
}
