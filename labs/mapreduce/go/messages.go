// The messages between the coordinator and the workers. You decide what they are. Each has a name,
// arguments and a reply, in which only fields with a capital letter travel.

package main

// RPCHello is a worked example: a worker says hello, and hears how many workers have done so.
const RPCHello = "hello"

type HelloArgs struct{ Boots int }

type HelloReply struct{ Known int }

// TODO(A): a worker gets a task, and reports it; other workers fetch the pairs that it has produced.
