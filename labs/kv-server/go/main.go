// Which program runs on which node: n1 is the server, s1 the storage service of part D, and c… are
// clients. This file is given: the grader uses its own copy. There is nothing to do here.

package main

import (
	"sync"
	"time"

	"lab/faultlab"
)

func main() {
	faultlab.RunByKind(func(kind string, node *faultlab.Node) (program faultlab.Program) {
		switch kind {
		case "n":
			NewServer(node)
		case "s":
			var storage StorageLike = NewStorage(node)
			faultlab.Serve(node, RPCWrite, storage.Write)
		default:
			program.Methods = clientMethods(node)
		}
		return program
	})
}

// clientMethods are what the grader calls on a client. Each call has a goroutine of its own.
func clientMethods(node *faultlab.Node) faultlab.Methods {
	var kv KV = NewClient(node)
	var locks, leases sync.Map // By their names.
	lockOf := func(name string) LockLike {
		return loadOrCreate(&locks, name, func() LockLike { return NewLock(kv, name, string(node.ID)) })
	}
	return faultlab.Methods{
		"get":     kv.Get,
		"put":     kv.Put,
		"acquire": func(name string) { lockOf(name).Acquire() },
		"release": func(name string) { lockOf(name).Release() },
		"acquireLease": func(name string, leaseMs float64) int {
			length := time.Duration(leaseMs * float64(time.Millisecond))
			create := func() LeaseLike { return NewLease(kv, name, string(node.ID), length) }
			return loadOrCreate(&leases, name, create).Acquire()
		},
		"renewLease": func(name string) bool {
			lease, exists := leases.Load(name)
			return exists && lease.(LeaseLike).Renew()
		},
		"releaseLease": func(name string) {
			if lease, exists := leases.Load(name); exists {
				lease.(LeaseLike).Release()
			}
		},
		// This is one attempt, by a program that believes that it holds the lock.
		"write": func(token int, value string) (reply WriteReply, isAnswered bool) {
			err := node.Call(StorageID, RPCWrite, WriteArgs{token, value}, &reply, 500*time.Millisecond)
			return reply, err == nil
		},
	}
}

func loadOrCreate[T any](instances *sync.Map, name string, create func() T) T {
	instance, exists := instances.Load(name)
	if !exists {
		instance, _ = instances.LoadOrStore(name, create())
	}
	return instance.(T)
}
