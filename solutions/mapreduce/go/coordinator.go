// The coordinator gives tasks to workers that ask, and decides which attempt at a task counts: for a
// map task any whose pairs can be fetched, and for a reduce task the first that is reported. Workers
// only write drafts. The coordinator journals its choice, and then renames that draft, so a late
// worker cannot create an output file.

package main

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"lab/faultlab"
)

type Coordinator struct {
	node    *faultlab.Node
	journal journal

	// journalMu is locked before mu, from a change of the state until its record is durable. So
	// whoever holds it sees nothing that a crash could erase.
	journalMu sync.RWMutex

	mu              sync.Mutex
	boots, attempts int
	job             *jobState // The current job, or else the last one.
}

func NewCoordinator(node *faultlab.Node) *Coordinator {
	c := &Coordinator{node: node, journal: journal{node.Disk}, job: newJobState(Job{})}
	faultlab.ServeFrom(node, rpcAsk, c.onAsk)
	faultlab.Serve(node, rpcBeat, c.onHeartbeat)
	faultlab.Serve(node, rpcReport, c.onReport)
	c.journalMu.Lock()
	go func() {
		defer c.journalMu.Unlock()
		// Workers may still run attempts from before the crash. New attempts must have other names.
		c.journal.add(record{Boots: c.recover(c.journal.read())})
		for _, t := range c.job.tasks[PhaseReduce] {
			if t.result != nil {
				go c.commit(c.job, *t.result)
			}
		}
	}()
	return c
}

func (c *Coordinator) recover(records []record) (boots int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, next := range records {
		c.boots = max(c.boots, next.Boots)
		if next.Job != nil {
			c.job = newJobState(*next.Job)
		}
		if next.Result != nil {
			c.job.taskOf(next.Result.TaskID).result = next.Result
		}
	}
	c.boots++
	return c.boots
}

func (c *Coordinator) Run(job Job) {
	c.journalMu.Lock()
	state := c.job
	if state.ID != job.ID {
		state = newJobState(job)
		c.journal.replace(record{Boots: c.boots, Job: &job})
		c.mu.Lock()
		c.job = state
		c.mu.Unlock()
	}
	c.journalMu.Unlock()
	<-state.done
}

func (c *Coordinator) Inspect() (state CoordinatorState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.job.open() {
		state.Job, state.Phase, state.Open = &t.Job, &t.Phase, append(state.Open, t.Task)
	}
	return state
}

func (c *Coordinator) onAsk(_ struct{}, worker NodeID) *Assignment {
	c.journalMu.RLock()
	defer c.journalMu.RUnlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.job.nextFor(worker)
	if t == nil {
		return nil
	}
	c.attempts++
	attempt := Attempt{t.TaskID, worker, fmt.Sprintf("%s.%d.%d", t.Job, c.boots, c.attempts)}
	t.running[attempt] = &lease{time.Now(), time.Now()}
	assignment := &Assignment{Job: c.job.Job, Attempt: attempt}
	if t.Phase == PhaseReduce {
		for _, source := range c.job.tasks[PhaseMap] {
			assignment.Sources = append(assignment.Sources, *source.result)
		}
	}
	return assignment
}

func (c *Coordinator) onHeartbeat(attempt Attempt) struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.job.taskOf(attempt.TaskID); t != nil && t.running[attempt] != nil {
		t.running[attempt].renewedAt = time.Now()
	}
	return struct{}{}
}

// onReport may get a report late or twice. A worker that is not needed deletes its draft.
func (c *Coordinator) onReport(report Report) (isNeeded bool) {
	c.journalMu.Lock()
	defer c.journalMu.Unlock()
	isNeeded, isNew := c.choose(report)
	if isNew {
		c.journal.add(record{Result: &report.Attempt})
		if report.Attempt.Phase == PhaseReduce {
			go c.commit(c.job, report.Attempt)
		}
	}
	return isNeeded
}

func (c *Coordinator) choose(report Report) (isChosen, isNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.job.taskOf(report.Attempt.TaskID)
	if t == nil {
		return false, false
	}
	ended := t.running[report.Attempt]
	delete(t.running, report.Attempt)
	for _, lost := range report.Lost {
		// The map task may have been run again meanwhile.
		if source := c.job.taskOf(lost.TaskID); source.result != nil && *source.result == lost {
			source.result = nil
		}
	}
	if !report.IsDone {
		return false, false
	}
	if t.result != nil {
		return *t.result == report.Attempt, false
	}
	t.result = &report.Attempt
	if ended != nil {
		c.job.durations[t.Phase] = append(c.job.durations[t.Phase], time.Since(ended.beganAt))
	}
	return true, true
}

// commit gives a draft its final name (MapReduce, §3.3). It never gives up, as a rename without a
// reply may still arrive. The reply "no-file" is fine: only the reply to an earlier request was lost.
func (c *Coordinator) commit(job *jobState, chosen Attempt) {
	insist(c.node, FilesID, RPCRename, RenameArgs{chosen.draft(), job.Outputs[chosen.Task]}, nil)
	c.mu.Lock()
	defer c.mu.Unlock()
	job.taskOf(chosen.TaskID).isRenamed = true
	if !slices.ContainsFunc(job.tasks[PhaseReduce], func(t *task) bool { return !t.isRenamed }) {
		close(job.done)
	}
}
