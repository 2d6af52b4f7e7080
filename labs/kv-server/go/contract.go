// Code generated from contract.ts. DO NOT EDIT.

// The contract of the key-value server lab: what passes over the network, and what your types
// offer.
//
// This file is given: the grader uses its own copy. You may add RPCs, and fields to a message by
// embedding it in a struct of your own.

package main

import "lab/faultlab"

// NodeID names a node. The empty NodeID means nobody.
type NodeID = faultlab.NodeID

// Version is how many times a key has been written; 0 for a key that was never written.
type Version = int

// PutError is a definite answer to a put that changed nothing.
type PutError = Err

// GetResult has several cases.
//
// If OK is false, only Error counts.
type GetResult struct {
	OK      bool    `json:"ok"`
	Value   string  `json:"value"`
	Version Version `json:"version"`
	Error   Err     `json:"error,omitzero"`
}

// PutReply is the server's answer to a put. Version is the key's version after this put.
//
// If OK is false, only Error counts.
type PutReply struct {
	OK      bool    `json:"ok"`
	Version Version `json:"version"`
	Error   Err     `json:"error,omitzero"`
}

// PutResult is what a client's Put returns. "maybe" is the third answer: the put has happened, or
// it has not, and this client has no way to know.
//
// If OK is false, only Error counts.
type PutResult struct {
	OK      bool    `json:"ok"`
	Version Version `json:"version"`
	Error   Err     `json:"error,omitzero"`
}

type GetArgs struct {
	// Key is any text.
	Key string `json:"key"`
}

type PutArgs struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	// Version is the version at which the key must be for the put to happen. With 0, it happens
	// only if the key was never written.
	Version Version `json:"version"`
}

// WriteArgs is a write to the storage service. (Part D)
type WriteArgs struct {
	// Token is the fencing token of the lease that the writer believes it holds.
	Token int    `json:"token"`
	Value string `json:"value"`
}

type WriteReply struct {
	// OK is false if a higher token was seen before, so the writer's lease is over.
	OK bool `json:"ok"`
}

// What clients call on the server "n1" and on the storage service "s1".
const (
	// RPCGet takes GetArgs and answers with GetResult.
	RPCGet = "get"
	// RPCPut takes PutArgs and answers with PutReply.
	RPCPut = "put"
	// RPCWrite takes WriteArgs and answers with WriteReply. Part D, served by the storage
	// service.
	RPCWrite = "write"
)

// What the storage service reports: each write that it accepts, in order.
const (
	// OutputWritten carries WriteArgs.
	OutputWritten = "written"
)

// ServerID is the key-value server.
const ServerID NodeID = "n1"

// StorageID is the storage service of part D.
const StorageID NodeID = "s1"

// KV is the server as a client sees it. Calls of one client may overlap. Every call ends once the
// network lets requests and replies through again, however long that takes. (Parts A and B)
type KV interface {
	// Get returns the value and version of a key as of some moment between the call and its end.
	Get(key string) GetResult

	// Put writes value if the key is at version; the key is then at version + 1.
	//
	// A success and the errors "no-key" and "version" are definite: the write has happened
	// exactly once, or it has not happened and never will. "maybe" is allowed only when the
	// answer really cannot be known.
	Put(key, value string, version Version) PutResult
}

// LockLike is a lock, kept under one key of the server. Each client has an instance of its own,
// and makes one call at a time. Instances with the same name are one lock. (Part C)
type LockLike interface {
	// Acquire waits until this client holds the lock. Never called by a client that already holds
	// it.
	Acquire()

	// Release waits until this client no longer holds the lock. Called only by its holder.
	Release()
}

// LeaseLike is a lock that is held for a limited time. A holder that is silent for the length of
// the lease loses it. That length is the same for all instances with one name. As with a lock, a
// client makes one call at a time. (Part D)
type LeaseLike interface {
	// Acquire returns the fencing token once this client holds the lock. A token is given out
	// only once, and is higher than every one that was given out under this name before the call.
	Acquire() int

	// Renew shows that the holder is alive. Returns false if this client no longer holds the
	// lock, and true only if it still held the lock during the call.
	Renew() bool

	// Release gives the lock back. It is no error if the lock was lost meanwhile.
	Release()
}

// StorageLike is the service that the lock protects. (Part D)
type StorageLike interface {
	// Write accepts the write and emits Written, or refuses a token that is older than one it has
	// seen.
	Write(args WriteArgs) WriteReply
}

// Err says why a request has failed. It is empty after a success.
type Err string

const (
	// ErrNoKey: The key was never written, and the request named a version above 0.
	ErrNoKey Err = "no-key"
	// ErrVersion: The key is at a different version from the one that the request named.
	ErrVersion Err = "version"
	ErrMaybe   Err = "maybe"
)
