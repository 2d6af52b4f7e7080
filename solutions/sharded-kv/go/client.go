// The client: it finds the group that owns a key and that group's leader, and retries until the
// operation is done. All attempts carry the same sequence number, which makes a retry safe.

package main

import (
	"time"

	"lab/faultlab"
)

// retryDelay is the pause after a round without a leader, or before asking for the owner again.
const retryDelay = 50 * time.Millisecond

type Client struct {
	caller      *caller
	controllers []NodeID
	config      Config
	seq         int
}

func NewClient(node *faultlab.Node, controllers []NodeID) *Client {
	return &Client{caller: newCaller(node), controllers: controllers, config: NoConfig}
}

func (c *Client) Get(key string) string {
	return c.request(Operation{Kind: KindGet, Key: key}).Value
}

func (c *Client) Put(key, value string) {
	c.request(Operation{Kind: KindPut, Key: key, Value: value})
}

func (c *Client) Append(key, value string) {
	c.request(Operation{Kind: KindAppend, Key: key, Value: value})
}

func (c *Client) Cas(key, from, to string) bool {
	return c.request(Operation{Kind: KindCas, Key: key, From: from, To: to}).Done
}

func (c *Client) Join(groups Groups) Config {
	return c.control(ControlOperation{Kind: KindJoin, Groups: groups})
}

func (c *Client) Leave(groups []GroupID) Config {
	return c.control(ControlOperation{Kind: KindLeave, Leaving: groups})
}

func (c *Client) Move(shard Shard, group GroupID) Config {
	return c.control(ControlOperation{Kind: KindMove, Shard: shard, Group: group})
}

func (c *Client) Query(num int) Config {
	return c.control(ControlOperation{Kind: KindQuery, Num: num})
}

func (c *Client) control(operation ControlOperation) Config {
	c.seq++
	args := ControlArgs{Client: c.caller.node.ID, Seq: c.seq, Operation: operation}
	for {
		var reply ControlReply
		if c.caller.call(c.controllers, RPCControl, args, &reply) {
			return reply.Config
		}
		time.Sleep(retryDelay)
	}
}

func (c *Client) request(operation Operation) Result {
	c.seq++
	args := RequestArgs{Client: c.caller.node.ID, Seq: c.seq, Operation: operation}
	for isFirst := true; ; isFirst = false {
		var reply RequestReply
		owner := c.config.Shards[ShardOf(operation.Key)]
		if c.caller.call(c.config.Groups[owner], RPCRequest, args, &reply) {
			return reply.Result
		}
		if !isFirst {
			time.Sleep(retryDelay)
		}
		// If no controller answers, the configuration that is known stays in use.
		if latest, ok := c.caller.query(c.controllers, -1); !ok {
			time.Sleep(retryDelay)
		} else if latest.Num > c.config.Num {
			c.config = latest
		}
	}
}
