// Your worker. One runs on each of the nodes w4, w7 and so on. The coordinator does not know a
// worker before the worker has sent it a message.
//
// You may add files, types and messages. TODO(A) marks what part A needs, and so on.

package main

import (
	"errors"
	"io/fs"
	"time"

	"lab/faultlab"
)

type Worker struct {
	node      *faultlab.Node
	functions Functions
}

// NewWorker is called once per boot. Register handlers here, so that no early request is lost.
func NewWorker(node *faultlab.Node, functions Functions) *Worker {
	return &Worker{node: node, functions: functions}
}

// Start is called once per boot, in a goroutine of its own, and need not return.
func (w *Worker) Start() {
	// A worked example of every mechanic. Delete it when you have seen it work.
	boots, err := w.countBoot()
	if err != nil {
		w.node.Logf("the disk has failed: %v", err) // "lab replay" shows this.
	}
	// A call fails on a timeout. The request may still have arrived.
	var reply HelloReply
	if w.node.Call(CoordinatorID, RPCHello, HelloArgs{boots}, &reply, 200*time.Millisecond) == nil {
		w.node.Logf("the coordinator knows %d workers", reply.Known)
	}
	time.Sleep(100 * time.Millisecond)
	// TODO(A): get a task, run it with w.functions, report it, and get the next one. The file
	// service counts characters and not bytes, so cut an output as a []rune.
	// TODO(B): other workers read what is on this disk. Which part of it survives a crash?
	// TODO(C): this worker may be paused for ten seconds between any two lines.
}

func (w *Worker) countBoot() (boots int, err error) {
	marks, err := w.node.Disk.Read("boots")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	if err := w.node.Disk.Append("boots", []byte("x")); err != nil {
		return 0, err
	}
	// A write is certain to survive a crash only after Fsync.
	return len(marks) + 1, w.node.Disk.Fsync("boots")
}
