package faultlab

import (
	"bytes"
	"encoding/json"
	"runtime"
	"strconv"
	"strings"
)

// Program is what the grader calls on a node. The contract.go of a lab fills it in.
type Program[State comparable] struct {
	// Inspect is called after each event. A state that equals the last one is not sent again.
	Inspect func() State
	Methods map[string]func(Arguments) any
}

// Arguments are what the grader passes to a method.
type Arguments []json.RawMessage

// Argument decodes the argument at a position.
func Argument[T any](args Arguments, position int) (value T) {
	decode(args[position], &value)
	return value
}

// event is something that happens to a node.
type event struct {
	kind, name string
	id         int
	payload    []byte
}

// effect is something that a node does. The grader reads its fields by their offsets.
type effect struct {
	kind, name, target string
	id                 int
	amount             int64
	payload            []byte
}

var (
	self        = &Node{handlers: map[string]func(event){}, waiting: map[int]chan event{}}
	events      = make(chan int, 1) // The size of each event, in bytes.
	inspections = make(chan struct{}, 1)
)

// Run waits for the boot, creates the program, and passes events to it. It never returns.
func Run[State comparable](create func(*Node) Program[State]) {
	requireGrader()
	boot := parseEvent(receive(<-events))
	self.ID, self.Disk = NodeID(boot.name), Disk{self}
	decode(boot.payload, &self.Peers)
	var program Program[State]
	self.runNonBlocking("the constructor", func() { program = create(self) })
	go reportStates(program.Inspect)
	for sizeBytes := range events {
		self.dispatch(parseEvent(receive(sizeBytes)), program.Methods)
	}
}

func parseEvent(text []byte) event {
	fields := bytes.SplitN(text, []byte("\n"), 4)
	id, _ := strconv.Atoi(string(fields[1]))
	return event{kind: string(fields[0]), id: id, name: string(fields[2]), payload: fields[3]}
}

func (node *Node) dispatch(next event, methods map[string]func(Arguments) any) {
	switch next.kind {
	case "request":
		if handler := node.handlers[next.name]; handler != nil {
			handler(next)
		} else {
			perform(effect{kind: "unserved", id: next.id})
		}
	case "invoke":
		var args Arguments
		decode(next.payload, &args)
		invoke := func() {
			perform(effect{kind: "return", id: next.id, payload: encode(methods[next.name](args))})
		}
		if next.id == 0 {
			node.runNonBlocking(strings.ToUpper(next.name[:1])+next.name[1:], invoke)
		} else {
			go invoke()
		}
	default:
		node.mu.Lock()
		defer node.mu.Unlock()
		// Nobody waits for a reply that comes late, or a second time.
		if done := node.waiting[next.id]; done != nil {
			delete(node.waiting, next.id)
			done <- next
		}
	}
}

func reportStates[State comparable](inspect func() State) {
	var state, last State
	for isFirst := true; ; isFirst = false {
		<-inspections
		self.runNonBlocking("Inspect", func() { state = inspect() })
		if isFirst || state != last {
			perform(effect{kind: "state", payload: encode(state)})
		}
		last = state
	}
}

// runNonBlocking runs a method that must return within this event.
func (node *Node) runNonBlocking(method string, run func()) {
	node.running = method
	run()
	node.running = ""
}

// failIfBlocked ends the run if such a method has not returned.
func (node *Node) failIfBlocked() {
	if node.running != "" {
		stacks := make([]byte, 1<<18)
		perform(effect{kind: "blocked", name: node.running, payload: stacks[:runtime.Stack(stacks, true)]})
	}
}

// traceWriter turns each write into a line of the trace.
type traceWriter struct{}

func (traceWriter) Write(text []byte) (int, error) {
	perform(effect{kind: "log", payload: bytes.TrimRight(text, "\n")})
	return len(text), nil
}
