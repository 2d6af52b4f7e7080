// The messages between the coordinator and the workers.

package main

import (
	"time"

	"lab/faultlab"
)

const (
	rpcAsk    = "ask"    // An idle worker gets an *Assignment, which is nil if there is no task.
	rpcBeat   = "beat"   // A worker is still running this Attempt.
	rpcReport = "report" // A worker sends a Report, and hears whether its output is needed.
	rpcFetch  = "fetch"  // A worker sends FetchArgs to another, and gets a FetchReply.
)

// callTimeout is longer than any round trip on a working network.
const callTimeout = 200 * time.Millisecond

// Attempt is one run of a task on a worker.
type Attempt struct {
	TaskID
	Worker NodeID
	// Name begins with the id of the job, and is unique across restarts of the coordinator.
	Name string
}

// draft is the file on f1 with the output of a reduce task, until the coordinator renames it.
func (a Attempt) draft() string { return "draft-" + a.Name }

type Assignment struct {
	Job     Job
	Attempt Attempt
	Sources []Attempt // For a reduce task, the attempt that counts for each map task.
}

type Report struct {
	Attempt Attempt
	IsDone  bool
	Lost    []Attempt // The sources that could not be fetched.
}

type FetchArgs struct {
	Name   string
	Reduce int
}

type FetchReply struct {
	IsFound bool
	Pairs   []Pair
}

// insist repeats a call until there is a reply, so the request must be harmless when it arrives twice.
func insist(node *faultlab.Node, peer NodeID, method string, args, reply any) {
	for node.Call(peer, method, args, reply, callTimeout) != nil {
	}
}
