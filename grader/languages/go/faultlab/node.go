// Package faultlab is a node's only interface to the outside: RPCs, a disk and a log. Time and
// random numbers come from the standard library, and are virtual.
//
// This package is given: the grader uses its own copy.
package faultlab

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"
)

// NodeID names a node, such as "n3". The empty NodeID means nobody, and is null in JSON.
type NodeID string

func (id NodeID) MarshalJSON() ([]byte, error) {
	if id == "" {
		return []byte("null"), nil
	}
	return json.Marshal(string(id))
}

// Node is one life of one node, from a boot to the next crash.
type Node struct {
	ID    NodeID
	Peers []NodeID // All other nodes.
	Disk  Disk

	handlers map[string]func(request event)
	running  string // The method that must return within this event, if any.

	mu      sync.Mutex
	waiting map[int]chan event
	lastID  int
}

// ErrTimeout means that no reply came in time. The peer may or may not have handled the request.
var ErrTimeout = errors.New("no reply in time")

// Serve registers the handler of an RPC. Each request gets a goroutine, so a handler may block.
// The handler's return value is the reply. To send no reply, the handler calls runtime.Goexit.
func Serve[Args, Reply any](node *Node, method string, handler func(Args) Reply) {
	if node.handlers[method] != nil {
		panic("Serve: " + method + " has a handler already")
	}
	requireExportedFields(reflect.TypeFor[Args]())
	requireExportedFields(reflect.TypeFor[Reply]())
	node.handlers[method] = func(request event) {
		var args Args
		decode(request.payload, &args)
		go func() { perform(effect{kind: "reply", id: request.id, payload: encode(handler(args))}) }()
	}
}

// Call sends a request, and blocks until it has stored the answer in reply, which is a pointer.
// Its only error is ErrTimeout.
func (node *Node) Call(peer NodeID, method string, args, reply any, timeout time.Duration) error {
	if node.handlers[method] == nil {
		panic("Call: no handler is registered for " + method + "; call Serve first")
	}
	if timeout < time.Millisecond {
		panic(fmt.Sprintf("Call: the timeout is %v, but must be at least time.Millisecond", timeout))
	}
	outcome := node.await(effect{
		kind: "call", name: method, target: string(peer),
		amount: timeout.Microseconds(), payload: encode(args),
	})
	if outcome.kind == "timeout" {
		return ErrTimeout
	}
	decode(outcome.payload, reply)
	return nil
}

// Emit reports an output of the lab's contract to the grader. It does not block.
func (node *Node) Emit(name string, value any) {
	perform(effect{kind: "emit", name: name, payload: encode(value)})
}

// Logf adds a line to the trace that "lab replay" shows. It does not block.
func (node *Node) Logf(format string, args ...any) {
	fmt.Fprintf(traceWriter{}, format, args...)
}

// await performs an effect, and blocks until the event that completes it.
func (node *Node) await(started effect) event {
	done := make(chan event, 1)
	node.mu.Lock()
	node.lastID++
	started.id = node.lastID
	node.waiting[started.id] = done
	node.mu.Unlock()
	perform(started)
	return <-done
}
