// The shard controller: a replicated, append-only list of configurations.

package main

import (
	"encoding/json"
	"sync"

	"lab/faultlab"
)

type Controller struct {
	log Replicated

	mu    sync.Mutex
	state controllerState
}

type controllerState struct {
	Configs  []Config
	Sessions map[NodeID]session[int] // The result is the number of the configuration.
}

func NewController(node *faultlab.Node, log Replicated) *Controller {
	c := &Controller{log: log, state: controllerState{[]Config{NoConfig}, map[NodeID]session[int]{}}}
	faultlab.Serve(node, RPCControl, c.onControl)
	return c
}

func (c *Controller) onControl(args ControlArgs) ControlReply {
	if args.Operation.Kind != KindQuery {
		if config, ok := c.log.Submit(args); ok {
			return ControlReply{OK: true, Config: config.(Config)}
		}
	} else if num := args.Operation.Num; c.lookUp(num).Num == num || c.log.Sync() {
		// A configuration never changes, so any controller may return it. Only the latest needs Sync.
		return ControlReply{OK: true, Config: c.lookUp(num)}
	}
	return ControlReply{Error: ErrNotLeader}
}

// lookUp returns the latest configuration if none has this number.
func (c *Controller) lookUp(num int) Config {
	c.mu.Lock()
	defer c.mu.Unlock()
	if num < 0 || num >= len(c.state.Configs) {
		num = len(c.state.Configs) - 1
	}
	return c.state.Configs[num]
}

func (c *Controller) Latest() Config { return c.lookUp(-1) }

func (c *Controller) Apply(command json.RawMessage) any {
	var args ControlArgs
	faultlab.Decode(command, &args)
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &c.state
	if args.Seq > s.Sessions[args.Client].Seq {
		if config, ok := next(s.Configs[len(s.Configs)-1], args.Operation); ok {
			s.Configs = append(s.Configs, config)
		}
		s.Sessions[args.Client] = session[int]{args.Seq, len(s.Configs) - 1}
	}
	return s.Configs[s.Sessions[args.Client].Result]
}

func (c *Controller) Save() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return string(faultlab.Encode(c.state))
}

func (c *Controller) Restore(text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	faultlab.Decode([]byte(text), &c.state)
}
