// The state of a group, and the commands of its log.
//
// The log decides who owns a shard. A configuration takes effect at an entry: on every replica, the
// group serves a shard before that entry and not after it. So the copy that the next owner fetches
// has every write that was acknowledged here.
//
// A shard migrates in four steps, each of them an entry, so that no crash can lose one. The old
// owner's Config freezes the shard. The new owner fetches the frozen copy and serves it from its
// Install. The old owner's Delete drops the copy, and the new owner's Forget ends the move. Each
// names the configuration and the shard, so late and duplicate ones are ignored.

package main

import (
	"maps"
	"slices"
)

// command has exactly one of its fields set.
type command struct {
	Request *RequestArgs `json:",omitzero"`
	Config  *Config      `json:",omitzero"`
	Install *frozenShard `json:",omitzero"`
	Delete  *MoveArgs    `json:",omitzero"`
	Forget  *MoveArgs    `json:",omitzero"`
}

type frozenShard struct {
	Move  MoveArgs
	State shardState
}

// arrival is a move to this group, from the replicas of another.
type arrival struct {
	Move MoveArgs
	From []NodeID
}

type groupState struct {
	Config    Config
	Served    map[Shard]shardState
	Frozen    []frozenShard     // What this group has given away, oldest first.
	Awaited   map[Shard]arrival // Shards of this configuration that are not here yet.
	Undeleted []arrival         // Shards whose previous owner still holds its copy.
}

func (g *groupState) apply(self GroupID, c command) any {
	switch {
	case c.Request != nil:
		return g.execute(*c.Request)
	case c.Config != nil:
		g.configure(self, *c.Config)
	case c.Install != nil:
		g.install(*c.Install)
	case c.Delete != nil:
		g.Frozen = slices.DeleteFunc(g.Frozen, func(f frozenShard) bool { return f.Move == *c.Delete })
	case c.Forget != nil:
		g.Undeleted = slices.DeleteFunc(g.Undeleted, func(a arrival) bool { return a.Move == *c.Forget })
	}
	return nil
}

// refusal says why a key is not served, or is empty if it is.
func (g *groupState) refusal(key string) Err {
	if _, ok := g.Served[ShardOf(key)]; ok {
		return ""
	}
	if _, ok := g.Awaited[ShardOf(key)]; ok {
		return ErrNotReady
	}
	return ErrWrongGroup
}

// execute checks the owner again, as the shard may have moved since the request arrived.
func (g *groupState) execute(args RequestArgs) RequestReply {
	key := args.Operation.Key
	if err := g.refusal(key); err != "" {
		return RequestReply{Error: err}
	}
	shard := g.Served[ShardOf(key)]
	if args.Operation.Kind == KindGet {
		return RequestReply{OK: true, Result: Result{Value: shard.Values[key]}}
	}
	return RequestReply{OK: true, Result: shard.executeOnce(args)}
}

// configure takes configurations strictly in order, each after all shards of the last have arrived.
func (g *groupState) configure(self GroupID, config Config) {
	before := g.Config
	if config.Num != before.Num+1 || len(g.Awaited) > 0 {
		return
	}
	g.Config = config
	for shard, to := range config.Shards {
		move := MoveArgs{Num: config.Num, Shard: shard}
		switch from := before.Shards[shard]; {
		case from == self && to != self:
			g.Frozen = append(g.Frozen, frozenShard{move, g.Served[shard]})
			delete(g.Served, shard)
		case from == "" && to == self:
			g.Served[shard] = newShardState()
		case from != self && to == self:
			g.Awaited[shard] = arrival{move, before.Groups[from]}
		}
	}
}

func (g *groupState) install(fetched frozenShard) {
	shard := fetched.Move.Shard
	if awaited := g.Awaited[shard]; awaited.Move == fetched.Move {
		delete(g.Awaited, shard)
		g.Served[shard] = fetched.State
		g.Undeleted = append(g.Undeleted, awaited)
	}
}

// dump lets the latest copy of each shard count, also where a key is empty now.
func (g *groupState) dump() map[string]string {
	latest := map[Shard]shardState{}
	for _, frozen := range g.Frozen {
		latest[frozen.Move.Shard] = frozen.State
	}
	maps.Copy(latest, g.Served)
	values := map[string]string{}
	for _, shard := range latest {
		maps.Copy(values, shard.Values)
	}
	return values
}
