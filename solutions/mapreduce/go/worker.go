// A worker asks for a task, runs it, reports the result, and repeats. The pairs of a map task stay on
// its disk, where other workers fetch them. The output of a reduce task goes into a draft on f1.

package main

import (
	"context"
	"strings"
	"sync"
	"time"

	"lab/faultlab"
)

const (
	idleInterval      = 100 * time.Millisecond
	heartbeatInterval = 250 * time.Millisecond
	triesMax          = 5 // After so many calls without a reply, the worker abandons the attempt.
)

type Worker struct {
	node      *faultlab.Node
	functions Functions
}

func NewWorker(node *faultlab.Node, functions Functions) *Worker {
	w := &Worker{node, functions}
	faultlab.Serve(node, rpcFetch, w.readPairs)
	return w
}

func (w *Worker) Start() {
	for {
		var assignment *Assignment
		w.node.Call(CoordinatorID, rpcAsk, struct{}{}, &assignment, callTimeout)
		// A worker that fails at once must not take one task after the other.
		if assignment == nil || !w.run(*assignment) {
			time.Sleep(idleInterval)
		}
	}
}

func (w *Worker) run(assignment Assignment) (isDone bool) {
	ctx, stopHeartbeats := context.WithCancel(context.Background())
	defer stopHeartbeats()
	go w.sendHeartbeats(ctx, assignment.Attempt)

	report := Report{Attempt: assignment.Attempt}
	var err error
	if report.Attempt.Phase == PhaseMap {
		err = w.runMap(assignment)
	} else {
		report.Lost, err = w.runReduce(assignment)
	}
	if err != nil {
		w.node.Logf("%v", err) // Another worker may succeed.
	}
	report.IsDone = err == nil && len(report.Lost) == 0
	var isNeeded bool
	insist(w.node, CoordinatorID, rpcReport, report, &isNeeded)
	if !isNeeded && report.Attempt.Phase == PhaseReduce {
		go w.node.Call(FilesID, RPCRemove, RemoveArgs{report.Attempt.draft()}, nil, callTimeout)
	}
	return report.IsDone
}

func (w *Worker) sendHeartbeats(ctx context.Context, attempt Attempt) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(heartbeatInterval):
			go w.node.Call(CoordinatorID, rpcBeat, attempt, nil, callTimeout)
		}
	}
}

func (w *Worker) runMap(assignment Assignment) error {
	disk, job, attempt := w.node.Disk, assignment.Job, assignment.Attempt
	// No worker will fetch the pairs of earlier jobs. If they cannot be removed now, they are later.
	files, _ := disk.List()
	for _, file := range files {
		if !strings.HasPrefix(file, job.ID+".") {
			disk.Remove(file)
		}
	}
	var input ReadReply
	if err := w.try(FilesID, RPCRead, ReadArgs{job.Inputs[attempt.Task]}, &input); err != nil {
		return err
	}
	parts := w.functions.Map(job, attempt.Task, input.Text)
	if err := disk.Write(attempt.Name, faultlab.Encode(parts)); err != nil {
		return err
	}
	// After the report, other workers rely on this file.
	return disk.Fsync(attempt.Name)
}

func (w *Worker) runReduce(assignment Assignment) (lost []Attempt, err error) {
	attempt := assignment.Attempt
	pairs, lost := w.fetchAll(assignment.Sources, attempt.Task)
	if len(lost) > 0 {
		return lost, nil
	}
	text := []rune(w.functions.Reduce(assignment.Job, attempt.Task, pairs))
	for at := 0; err == nil && (at == 0 || at < len(text)); at += WriteCharsMax {
		piece := string(text[at:min(at+WriteCharsMax, len(text))])
		err = w.try(FilesID, RPCWrite, WriteArgs{attempt.draft(), at, piece}, nil)
	}
	return nil, err
}

func (w *Worker) fetchAll(sources []Attempt, reduce int) (pairs []Pair, lost []Attempt) {
	replies := make([]FetchReply, len(sources))
	var fetches sync.WaitGroup
	for i, source := range sources {
		fetches.Go(func() {
			if args := (FetchArgs{source.Name, reduce}); source.Worker == w.node.ID {
				replies[i] = w.readPairs(args)
			} else {
				w.try(source.Worker, rpcFetch, args, &replies[i])
			}
		})
	}
	fetches.Wait()
	for i, reply := range replies {
		pairs = append(pairs, reply.Pairs...)
		if !reply.IsFound {
			lost = append(lost, sources[i])
		}
	}
	return pairs, lost
}

func (w *Worker) readPairs(args FetchArgs) FetchReply {
	text, err := w.node.Disk.Read(args.Name)
	if err != nil {
		return FetchReply{}
	}
	var parts [][]Pair
	faultlab.Decode(text, &parts)
	return FetchReply{IsFound: true, Pairs: parts[args.Reduce]}
}

// try repeats a call a few times.
func (w *Worker) try(peer NodeID, method string, args, reply any) (err error) {
	for range triesMax {
		if err = w.node.Call(peer, method, args, reply, callTimeout); err == nil {
			break
		}
	}
	return err
}
