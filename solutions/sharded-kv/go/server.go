// A replica of a group: its handlers, and what its leader does to move shards. All of that work
// follows from the state in group.go, so a new leader continues where the old one stopped.

package main

import (
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"lab/faultlab"
)

// tickInterval is how often a leader looks for something to do.
const tickInterval = 50 * time.Millisecond

type Server struct {
	log     Replicated
	options ServerOptions
	caller  *caller
	jobs    sync.Map // The set of the jobs that are running.

	mu    sync.Mutex
	state groupState
}

// job names a call that the leader makes, together with the entry that follows it.
type job struct {
	method string
	move   MoveArgs
}

func NewServer(node *faultlab.Node, log Replicated, options ServerOptions) *Server {
	s := &Server{log: log, options: options, caller: newCaller(node)}
	s.state = groupState{Config: NoConfig, Served: map[Shard]shardState{}, Awaited: map[Shard]arrival{}}
	faultlab.Serve(node, RPCRequest, s.onRequest)
	faultlab.Serve(node, RPCFetchShard, s.onFetchShard)
	faultlab.Serve(node, RPCDeleteShard, s.onDeleteShard)
	go func() {
		for range time.Tick(tickInterval) {
			if log.IsLeader() {
				s.tick()
			}
		}
	}()
	return s
}

func (s *Server) onRequest(args RequestArgs) RequestReply {
	if !s.log.IsLeader() {
		return RequestReply{Error: ErrNotLeader}
	}
	s.mu.Lock()
	err := s.state.refusal(args.Operation.Key)
	s.mu.Unlock()
	if err != "" {
		return RequestReply{Error: err}
	}
	if args.Operation.Kind != KindGet {
		if reply, ok := s.log.Submit(command{Request: &args}); ok {
			return reply.(RequestReply)
		}
	} else if s.log.Sync() {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.state.execute(args)
	}
	return RequestReply{Error: ErrNotLeader}
}

// onFetchShard needs no leader: a frozen copy is the same on all replicas that have it.
func (s *Server) onFetchShard(move MoveArgs) FetchShardReply {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, frozen := range s.state.Frozen {
		if frozen.Move == move {
			return FetchShardReply{OK: true, State: string(faultlab.Encode(frozen.State))}
		}
	}
	return FetchShardReply{Error: ErrNotLeader} // Another replica may be further ahead.
}

func (s *Server) onDeleteShard(move MoveArgs) DeleteShardReply {
	if _, ok := s.log.Submit(command{Delete: &move}); !ok {
		return DeleteShardReply{Error: ErrNotLeader}
	}
	return DeleteShardReply{OK: true}
}

func (s *Server) tick() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, awaited := range s.state.Awaited {
		s.startUnlessRunning(job{RPCFetchShard, awaited.Move}, func() { s.fetch(awaited) })
	}
	for _, undeleted := range s.state.Undeleted {
		s.startUnlessRunning(job{RPCDeleteShard, undeleted.Move}, func() { s.release(undeleted) })
	}
	if num := s.state.Config.Num + 1; len(s.state.Awaited) == 0 {
		s.startUnlessRunning(job{method: RPCControl}, func() { s.pollConfig(num) })
	}
}

// startUnlessRunning gives each job a goroutine, so that a silent group holds up no other.
func (s *Server) startUnlessRunning(name job, run func()) {
	if _, isRunning := s.jobs.LoadOrStore(name, true); !isRunning {
		go func() {
			defer s.jobs.Delete(name)
			run()
		}()
	}
}

func (s *Server) pollConfig(num int) {
	if config, ok := s.caller.query(s.options.Controllers, num); ok && config.Num == num {
		s.log.Submit(command{Config: &config})
	}
}

func (s *Server) fetch(awaited arrival) {
	var reply FetchShardReply
	if s.caller.call(awaited.From, RPCFetchShard, awaited.Move, &reply) {
		fetched := frozenShard{Move: awaited.Move}
		faultlab.Decode([]byte(reply.State), &fetched.State)
		s.log.Submit(command{Install: &fetched})
	}
}

// release lets the previous owner delete its copy.
func (s *Server) release(undeleted arrival) {
	if s.caller.call(undeleted.From, RPCDeleteShard, undeleted.Move, &DeleteShardReply{}) {
		s.log.Submit(command{Forget: &undeleted.Move})
	}
}

func (s *Server) Apply(text json.RawMessage) any {
	var c command
	faultlab.Decode(text, &c)
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.apply(s.options.Group, c)
}

func (s *Server) Save() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(faultlab.Encode(s.state))
}

func (s *Server) Restore(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	faultlab.Decode([]byte(text), &s.state)
}

func (s *Server) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return Status{Num: s.state.Config.Num, Serving: slices.Sorted(maps.Keys(s.state.Served))}
}

func (s *Server) Dump() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.dump()
}
