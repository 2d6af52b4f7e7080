// The client retries until it gets a reply. For a put, a success is definite on any attempt, as the
// version lets at most one through. An error is definite only on the first: an earlier attempt may
// have succeeded, or may still be in flight.

package main

import (
	"math/rand/v2"
	"time"

	"lab/faultlab"
)

// The timeout grows, or on a slow network every reply would arrive too late.
const timeoutMin, timeoutMax = 150 * time.Millisecond, 1500 * time.Millisecond

type Client struct{ node *faultlab.Node }

func NewClient(node *faultlab.Node) *Client { return &Client{node} }

func (c *Client) Get(key string) (reply GetResult) {
	c.retry(RPCGet, GetArgs{key}, &reply)
	return reply
}

func (c *Client) Put(key, value string, version Version) (reply PutResult) {
	if attempts := c.retry(RPCPut, PutArgs{key, value, version}, &reply); attempts > 1 && !reply.OK {
		return PutResult{Error: ErrMaybe}
	}
	return reply
}

// retry calls until there is a reply, and says how many attempts that took.
func (c *Client) retry(method string, args, reply any) (attempts int) {
	timeout := timeoutMin
	for attempts = 1; c.node.Call(ServerID, method, args, reply, timeout) != nil; attempts++ {
		sleepAbout(timeout / 5)
		timeout = min(2*timeout, timeoutMax)
	}
	return attempts
}

// sleepAbout has jitter, which keeps clients that failed together from trying again together.
func sleepAbout(mean time.Duration) { time.Sleep(mean/2 + rand.N(mean)) }
