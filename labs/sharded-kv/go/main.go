// Which program runs on which node: k1 … are controllers, c… are clients, and every other letter is
// a group of replicas. Each controller and replica runs a Raft with the other nodes of its letter.
// This file is given: the grader uses its own copy. There is nothing to do here.
//
// Raft comes from ../raft: yours, or the reference solution with --with-reference raft.

package main

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	"lab/faultlab"
	"lab/faultlab/replicated"
)

func main() {
	faultlab.RunByKind(func(kind string, node *faultlab.Node) faultlab.Program {
		controllers := slices.Sorted(slices.Values(peersOfKind(node, "k")))
		if kind == "c" {
			return clientProgram(NewClient(node, controllers))
		}
		log := newReplica(replicated.New(node, peersOfKind(node, kind)))
		if kind == "k" {
			var controller ShardController = NewController(node, log)
			go log.run(controller, func(index int) { reportConfigured(node, index, controller) })
			return faultlab.Program{Inspect: log.inspect}
		}
		var server ShardServer = NewServer(node, log, ServerOptions{GroupID(kind), controllers})
		go log.run(server, func(index int) { reportApplied(node, index, server) })
		return faultlab.Program{Inspect: log.inspect, Methods: faultlab.Methods{"dump": server.Dump}}
	})
}

func peersOfKind(node *faultlab.Node, kind string) []NodeID {
	return slices.DeleteFunc(slices.Clone(node.Peers), func(id NodeID) bool { return id.Kind() != kind })
}

func clientProgram(client interface {
	KV
	Operator
}) faultlab.Program {
	return faultlab.Program{Methods: faultlab.Methods{
		"get": client.Get, "put": client.Put, "append": client.Append, "cas": client.Cas,
		"join": client.Join, "leave": client.Leave, "move": client.Move, "query": client.Query,
	}}
}

func reportConfigured(node *faultlab.Node, index int, controller ShardController) {
	var config Config
	faultlab.AtOnce("Latest", func() { config = controller.Latest() })
	var owners, groups []string
	for _, owner := range config.Shards {
		owners = append(owners, cmp.Or(string(owner), "-"))
	}
	for _, group := range slices.Sorted(maps.Keys(config.Groups)) {
		groups = append(groups, string(group))
	}
	node.Emit(OutputConfigured, map[string]any{
		"index": index, "num": config.Num, "splits": []any{},
		"owners": strings.Join(owners, ""), "groups": strings.Join(groups, ","),
	})
}

// reportApplied sums the checksums of all key-value pairs, so that their order does not matter.
func reportApplied(node *faultlab.Node, index int, server ShardServer) {
	var status Status
	var dump map[string]string
	faultlab.AtOnce("Status", func() { status = server.Status() })
	faultlab.AtOnce("Dump", func() { dump = server.Dump() })
	digest := crc32.ChecksumIEEE(fmt.Append(nil, status))
	for key, value := range dump {
		digest += crc32.ChecksumIEEE([]byte(key + "=" + value))
	}
	node.Emit(OutputApplied, AppliedOutput{index, status.Num, status.Serving, int(digest)})
}
