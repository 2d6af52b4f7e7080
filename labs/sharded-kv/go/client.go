// Your client, which programs and operators use instead of RPCs. It finds out which group owns a
// key and which node leads it, and asks until it gets an answer.

package main

import (
	"time"

	"lab/faultlab"
)

type Client struct {
	node        *faultlab.Node
	controllers []NodeID
}

func NewClient(node *faultlab.Node, controllers []NodeID) *Client {
	return &Client{node: node, controllers: controllers}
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
	// A worked example of one attempt. After a timeout, the change may or may not have been made.
	controller := c.controllers[0]
	args := ControlArgs{Client: c.node.ID, Seq: 1, Operation: operation}
	var reply ControlReply
	if err := c.node.Call(controller, RPCControl, args, &reply, 300*time.Millisecond); err != nil {
		c.node.Logf("no reply from %s", controller) // "lab replay" shows this.
	} else if reply.OK {
		return reply.Config
	}
	// TODO(A): find the leader. Retry until there is an answer, without flooding the controllers.
	// How does a controller recognize a retry as a duplicate?
	return NoConfig
}

func (c *Client) request(operation Operation) Result {
	// TODO(B): which group owns ShardOf(operation.Key), and who leads it?
	return Result{}
}
