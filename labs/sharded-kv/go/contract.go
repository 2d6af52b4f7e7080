// Code generated from contract.ts. DO NOT EDIT.

// The contract of the sharded KV lab: what passes between clients, controllers and groups, and
// what your types offer.
//
// The names of nodes: k1 … are the controllers, and c… the clients. Every other letter is a group
// of replicas: p1, p2, p3 are group p.
//
// Go has parts A to D of this lab. Where a comment speaks of parts E to G, or of splits, which
// belong to part G, it does not concern you.
//
// This file is given: the grader uses its own copy. You may add RPCs, and fields to a message by
// embedding it in a struct of your own.

package main

import (
	"encoding/json"

	"lab/faultlab"
)

// NodeID names a node. The empty NodeID means nobody.
type NodeID = faultlab.NodeID

// Shard is the number of a shard, from 0. A shard is a subset of the keys, and moves as a whole.
type Shard = int

type GroupID string

// Groups maps groups to their replicas.
type Groups = map[GroupID][]NodeID

const Shards = 10

// Config says which group owns which shard. Configurations are numbered, and none ever changes.
type Config struct {
	// Num starts at 0, the configuration in which there are no groups, and no shard has an owner.
	Num int `json:"num"`
	// Shards holds the owner of each shard. Splits add shards at the end.
	Shards []GroupID `json:"shards"`
	// Groups lists the replicas of each group.
	Groups Groups `json:"groups"`
}

// Change is a change that an operator requests. It creates the next configuration, unless it is
// impossible. These changes are impossible:
//
//   - a join or a leave that names no group
//   - a join that names a group which is already a member
//   - a leave that names a group which is not a member, or that names all members
//   - a move of a shard that does not exist, or to a non-member, or to the shard's current owner
//   - a split at a key that does not belong to the shard, or at the key where the shard was
//     itself split off
//
// Each kind uses these fields:
//   - KindJoin: Groups.
//   - KindLeave: Leaving.
//   - KindMove: Shard, Group. Holds until the next Join or Leave, which distributes the shards
//     evenly again.
type Change struct {
	Kind    Kind      `json:"kind"`
	Groups  Groups    `json:"groups"`
	Leaving []GroupID `json:"leaving"`
	Shard   Shard     `json:"shard"`
	Group   GroupID   `json:"group"`
}

// Query asks for the configuration with that number. For a number that does not exist (for
// example −1), the answer is the latest.
type Query struct {
	Kind Kind `json:"kind"`
	Num  int  `json:"num"`
}

// Operation is what a client wants done to a key. A key that was never written holds the empty
// string.
//
// Each kind uses these fields:
//   - KindGet: Key.
//   - KindPut: Key, Value.
//   - KindAppend: Key, Value.
//   - KindCas: Key, From, To. Compare and set: writes To if the key holds From.
type Operation struct {
	Kind  Kind   `json:"kind"`
	Key   string `json:"key"`
	Value string `json:"value"`
	From  string `json:"from"`
	To    string `json:"to"`
}

// Result is what an operation yields: Value for a get, and Done (whether it wrote) for a cas.
// Parts E and F add further fields.
type Result struct {
	Value string `json:"value"`
	Done  bool   `json:"done"`
}

// RequestID is the client, and a sequence number that increases with each of its operations. All
// attempts at one operation use the same number.
type RequestID struct {
	Client NodeID `json:"client"`
	Seq    int    `json:"seq"`
}

// ControlOperation has several cases.
//
// Each kind uses these fields:
//   - KindJoin: Groups.
//   - KindLeave: Leaving.
//   - KindMove: Shard, Group. Holds until the next Join or Leave, which distributes the shards
//     evenly again.
//   - KindQuery: Num.
type ControlOperation struct {
	Kind    Kind      `json:"kind"`
	Groups  Groups    `json:"groups"`
	Leaving []GroupID `json:"leaving"`
	Shard   Shard     `json:"shard"`
	Group   GroupID   `json:"group"`
	Num     int       `json:"num"`
}

type ControlArgs struct {
	Client    NodeID           `json:"client"`
	Seq       int              `json:"seq"`
	Operation ControlOperation `json:"operation"`
}

type RequestArgs struct {
	Client    NodeID    `json:"client"`
	Seq       int       `json:"seq"`
	Operation Operation `json:"operation"`
}

// MoveArgs is a moving shard, and the configuration that gives it to another group.
type MoveArgs struct {
	Num   int   `json:"num"`
	Shard Shard `json:"shard"`
}

// Refusal is the answer to a request that was not carried out.
type Refusal struct {
	OK    bool `json:"ok"`
	Error Err  `json:"error"`
}

type RefusalError = Err

// ControlReply has several cases.
//
// If OK is false, only Error counts.
type ControlReply struct {
	OK     bool   `json:"ok"`
	Config Config `json:"config"`
	Error  Err    `json:"error,omitzero"`
}

// RequestReply has several cases.
//
// If OK is false, only Error counts.
type RequestReply struct {
	OK     bool   `json:"ok"`
	Result Result `json:"result"`
	Error  Err    `json:"error,omitzero"`
}

// FetchShardReply has several cases.
//
// If OK is false, only Error counts.
type FetchShardReply struct {
	OK    bool   `json:"ok"`
	State string `json:"state"`
	Error Err    `json:"error,omitzero"`
}

// DeleteShardReply has several cases.
//
// If OK is false, only Error counts.
type DeleteShardReply struct {
	OK    bool `json:"ok"`
	Error Err  `json:"error,omitzero"`
}

const (
	// RPCControl takes ControlArgs and answers with ControlReply. To a controller. For a change,
	// returns the configuration that the change created. For an impossible change, returns the
	// latest configuration.
	RPCControl = "control"
	// RPCRequest takes RequestArgs and answers with RequestReply. To a replica. OK only when the
	// operation has taken effect exactly once, in the group that owns the key.
	RPCRequest = "request"
	// RPCFetchShard takes MoveArgs and answers with FetchShardReply. From the new owner's group
	// to the old one's. Returns the shard, which the old group has stopped serving.
	RPCFetchShard = "fetchShard"
	// RPCDeleteShard takes MoveArgs and answers with DeleteShardReply. From the new owner's
	// group, once it has the shard durably. The old group may delete it.
	RPCDeleteShard = "deleteShard"
)

type AppliedOutput struct {
	Index   int     `json:"index"`
	Num     int     `json:"num"`
	Serving []Shard `json:"serving"`
	Digest  int     `json:"digest"`
}

type ConfiguredOutput struct {
	Index  int    `json:"index"`
	Num    int    `json:"num"`
	Owners string `json:"owners"`
	Groups string `json:"groups"`
}

// What main.go reports after each entry that a node applies, in the order of the log.
const (
	// OutputApplied carries AppliedOutput. For a replica: its configuration, the shards it
	// serves, and a digest of everything that Dump returns.
	OutputApplied = "applied"
	// OutputConfigured carries ConfiguredOutput. For a controller: its latest configuration.
	// Owners is by shard, for example pppppqqqqq.
	OutputConfigured = "configured"
)

// Replicated is a replicated state machine under your type: your Raft, with the layer that you
// built on it in the previous lab. Entries are applied in one order on all nodes of the group.
// The layer calls your Save for a snapshot every SnapshotEvery entries. Whoever submitted a
// command gets its result.
type Replicated interface {
	// IsLeader says whether this node believes that it leads its group.
	IsLeader() bool

	// Submit puts a command (plain data) into the log. Returns what Apply returned for it on this
	// node. Returns false if this node does not lead, or has lost the lead meanwhile. After
	// false, the command may still be applied later, or may already have been applied. A leader
	// that is cut off learns that it was deposed only when it hears from other nodes again, so
	// nothing urgent should wait for this call.
	Submit(command any) (result any, ok bool)

	// Sync returns true when this node leads and has applied everything that was committed before
	// the call (ReadIndex). Returns false if it cannot confirm this, which may take as long as
	// Submit. Writes nothing to the log.
	Sync() bool
}

// SnapshotEvery is the number of entries after which a snapshot is taken, unless the state is
// very large.
const SnapshotEvery = 50

// StateMachine is what controllers and replicas have in common. With the same log, all must reach
// the same state.
type StateMachine interface {
	// Apply executes a command of the log. Takes no virtual time, and depends only on the state
	// and the command.
	Apply(command json.RawMessage) any
	// Save returns all state, as a string. Restore restores it, on another node or after a crash.
	Save() string
	Restore(state string)
}

// ShardController is your controller: NewController(node, log) on each boot, with nothing in
// memory. (Part A)
type ShardController interface {
	// Apply executes a command of the log. Takes no virtual time, and depends only on the state
	// and the command.
	Apply(command json.RawMessage) any
	// Save returns all state, as a string. Restore restores it, on another node or after a crash.
	Save() string
	Restore(state string)
	// Latest returns the latest configuration, as applied.
	Latest() Config
}

// Status is the number of a configuration, and the shards that are served in it, ascending.
type Status struct {
	Num     int     `json:"num"`
	Serving []Shard `json:"serving"`
}

// ShardServer is your replica: NewServer(node, log, options) on each boot. (Parts B, C, D)
type ShardServer interface {
	// Apply executes a command of the log. Takes no virtual time, and depends only on the state
	// and the command.
	Apply(command json.RawMessage) any
	// Save returns all state, as a string. Restore restores it, on another node or after a crash.
	Save() string
	Restore(state string)
	// Status returns what this replica serves, as applied.
	Status() Status
	// Dump returns every key with a non-empty value that this replica stores, even in shards that
	// it does not serve. A shard that it serves overrides any older copy of that shard.
	Dump() map[string]string
}

type ServerOptions struct {
	// Group is the group that this replica belongs to.
	Group       GroupID  `json:"group"`
	Controllers []NodeID `json:"controllers"`
}

// KV is your client: NewClient(node, controllers). A program calls one method at a time. Each
// call returns once the nodes that it needs can be reached, however long that takes, and never
// fails. In part E it also waits while clocks are too far apart.
type KV interface {
	Get(key string) string
	Put(key, value string)
	Append(key, value string)
	// Cas returns true if the key held from and now holds to.
	Cas(key, from, to string) bool
}

// Operator is what an operator does, with the same client. Each method returns what Control does.
// (Parts A and G)
type Operator interface {
	Join(groups Groups) Config
	Leave(groups []GroupID) Config
	Move(shard Shard, group GroupID) Config
	Query(num int) Config
}

// Kind says which operation is meant, and so which of its fields count.
type Kind string

const (
	KindJoin   Kind = "join"
	KindLeave  Kind = "leave"
	KindMove   Kind = "move"
	KindQuery  Kind = "query"
	KindGet    Kind = "get"
	KindPut    Kind = "put"
	KindAppend Kind = "append"
	KindCas    Kind = "cas"
)

// Err says why a request has failed. It is empty after a success.
type Err string

const (
	// ErrNotLeader: Ask another replica.
	ErrNotLeader Err = "not-leader"
	// ErrWrongGroup: Ask the owner.
	ErrWrongGroup Err = "wrong-group"
	// ErrNotReady: Ask again later.
	ErrNotReady Err = "not-ready"
)

// MarshalJSON writes the empty GroupID, which means none, as the grader expects it.
func (id GroupID) MarshalJSON() ([]byte, error) {
	if id == "" {
		return []byte("null"), nil
	}
	return json.Marshal(string(id))
}
