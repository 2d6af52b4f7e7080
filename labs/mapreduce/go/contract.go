// Code generated from contract.ts. DO NOT EDIT.

// The contract of the MapReduce lab: jobs, the file service, and what your types offer.
//
// This file is given: the grader uses its own copy. You may add RPCs, and fields to a message by
// embedding it in a struct of your own.

package main

import "lab/faultlab"

// NodeID names a node. The empty NodeID means nobody.
type NodeID = faultlab.NodeID

// CoordinatorID is the node on which your coordinator runs.
const CoordinatorID NodeID = "m1"

// FilesID is the node of the file service. It never crashes and never loses a file, but it may be
// out of reach for a while.
const FilesID NodeID = "f1"

type Job struct {
	// ID is unique among all jobs.
	ID string `json:"id"`
	// App is the application: "count" counts each word, and "index" lists the inputs that contain
	// it.
	App JobApp `json:"app"`
	// Inputs holds the names of the input files. There is one map task for each.
	Inputs []string `json:"inputs"`
	// Outputs holds the names of the output files, at least one. There is one reduce task for
	// each. Earlier jobs may have used the same names.
	Outputs []string `json:"outputs"`
}

// Pair is a key and a value. Map tasks produce pairs, and reduce tasks get them.
type Pair = [2]string

// Functions offers the map and reduce functions. Each worker is given them, so you only call
// them.
type Functions interface {
	// Map runs a map task on the text of its input file. Returns a list of pairs for each reduce
	// task: [3] is for reduce task 3.
	Map(job Job, task int, text string) [][]Pair

	// Reduce runs a reduce task. pairs must be all pairs that the map tasks have produced for it,
	// in any order. Returns the text of the output file, which may be empty.
	Reduce(job Job, task int, pairs []Pair) string
}

// WriteCharsMax is the most characters that one Write can carry. Write a longer file piece by
// piece.
const WriteCharsMax = 256

type ReadArgs struct {
	Name string `json:"name"`
}

// ReadReply has several cases.
//
// If OK is false, only Error counts.
type ReadReply struct {
	OK    bool   `json:"ok"`
	Text  string `json:"text"`
	Error Err    `json:"error,omitzero"`
}

type WriteArgs struct {
	Name string `json:"name"`
	At   int    `json:"at"`
	Text string `json:"text"`
}

// WriteReply has several cases.
//
// If OK is false, only Error counts.
type WriteReply struct {
	OK    bool `json:"ok"`
	Error Err  `json:"error,omitzero"`
}

type RenameArgs struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// RenameReply has several cases.
//
// If OK is false, only Error counts.
type RenameReply struct {
	OK    bool `json:"ok"`
	Error Err  `json:"error,omitzero"`
}

type RemoveArgs struct {
	Name string `json:"name"`
}

type RemoveReply struct {
	OK bool `json:"ok"`
}

type ListArgs struct {
	Prefix string `json:"prefix"`
}

// The requests that the file service "f1" answers. Each is atomic. A repeated request is carried
// out again.
const (
	// RPCRead takes ReadArgs and answers with ReadReply.
	RPCRead = "read"
	// RPCWrite takes WriteArgs and answers with WriteReply. Writes Text at character offset At,
	// overwriting what is there. Creates the file if it does not exist.
	RPCWrite = "write"
	// RPCRename takes RenameArgs and answers with RenameReply. Gives the file another name, in
	// one step. It never replaces a file: if To exists, the answer is "exists".
	RPCRename = "rename"
	// RPCRemove takes RemoveArgs and answers with RemoveReply. Also OK when there is no such
	// file.
	RPCRemove = "remove"
	// RPCList takes ListArgs and answers with []string. All file names that begin with Prefix,
	// sorted.
	RPCList = "list"
)

// TaskID identifies a map or reduce task of a job.
type TaskID struct {
	Job   string `json:"job"`
	Phase Phase  `json:"phase"`
	Task  int    `json:"task"`
}

type BeginsOutput struct {
	Job   string `json:"job"`
	Phase Phase  `json:"phase"`
	Task  int    `json:"task"`
	Size  int    `json:"size"`
}

type EndsOutput struct {
	Job    string `json:"job"`
	Phase  Phase  `json:"phase"`
	Task   int    `json:"task"`
	Digest int    `json:"digest"`
}

type HoldsOutput struct {
	Name string `json:"name"`
	Text string `json:"text"`
	By   NodeID `json:"by"`
}

// What the given files report to the grader. Your code reports nothing.
const (
	// OutputBegins carries BeginsOutput. A function begins on this worker. Size counts the words
	// or the pairs that it was given.
	OutputBegins = "begins"
	// OutputEnds carries EndsOutput. A function has ended on this worker. Digest is a hash of its
	// result.
	OutputEnds = "ends"
	// OutputHolds carries HoldsOutput. A file of "f1" has a new content or a new name. By is the
	// node that sent the request.
	OutputHolds = "holds"
)

// CoordinatorState is what Inspect returns. The grader shows it in traces, and in the message
// about a job that is not done.
type CoordinatorState struct {
	// Job is the id of the current job; nil when there is none.
	Job   *string `json:"job"`
	Phase *Phase  `json:"phase"`
	// Open holds the tasks of this phase that are not done.
	Open []int `json:"open"`
}

// CoordinatorLike is your coordinator, on "m1".
type CoordinatorLike interface {
	// Run waits until all output files of the job are there and complete. From then on they
	// belong to the caller, which takes them away. The caller submits one job after another.
	//
	// Part D: the coordinator may crash before this returns. The caller then calls again with the
	// same job, as soon as the coordinator is back. It never calls twice in one life of the
	// coordinator with the same job.
	Run(job Job)
	Inspect() CoordinatorState
}

type JobApp string

const (
	JobAppCount JobApp = "count"
	JobAppIndex JobApp = "index"
)

type Phase string

const (
	PhaseMap    Phase = "map"
	PhaseReduce Phase = "reduce"
)

// Err says why a request has failed. It is empty after a success.
type Err string

const (
	ErrNoFile  Err = "no-file"
	ErrTooLong Err = "too-long"
	ErrExists  Err = "exists"
)
