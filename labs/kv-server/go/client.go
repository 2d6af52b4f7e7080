// Your client of the key-value server, which a program uses instead of RPCs.

package main

import (
	"time"

	"lab/faultlab"
)

// Client is a [KV]. Several goroutines call it at once.
type Client struct {
	node *faultlab.Node
}

func NewClient(node *faultlab.Node) *Client { return &Client{node} }

func (c *Client) Get(key string) GetResult {
	// A worked example of a call. It fails when no reply comes within 200 ms. Then the request may
	// be lost, the reply may be lost, or one of them is late.
	var reply GetResult
	if err := c.node.Call(ServerID, RPCGet, GetArgs{key}, &reply, 200*time.Millisecond); err != nil {
		c.node.Logf("no reply to get %s", key) // "lab replay" shows this.
		// TODO(B): retry. A get must not return until it has a reply.
		return GetResult{Error: ErrNoKey}
	}
	return reply
}

func (c *Client) Put(key, value string, version Version) PutResult {
	// TODO(A): make one call, as Get does, and return its reply.
	// TODO(B): handle a timeout. What can the client then tell its caller for certain?
	return PutResult{Error: ErrMaybe}
}
