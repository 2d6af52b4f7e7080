// The tasks of one job, and which of them a worker gets. A busy worker sends heartbeats, and if it is
// silent for too long, another one gets its task. If all tasks are taken, a worker gets one that has
// been running for much longer than usual (MapReduce, §3.6).

package main

import (
	"maps"
	"slices"
	"time"
)

const (
	leaseLength = time.Second
	// A task gets a backup attempt after twice the median time, within these bounds.
	backupDelayMin, backupDelayMax = 300 * time.Millisecond, time.Second
)

type lease struct{ beganAt, renewedAt time.Time }

type task struct {
	TaskID
	running   map[Attempt]*lease
	result    *Attempt // The attempt that counts.
	isRenamed bool     // Whether the output of a reduce task has its final name.
}

type jobState struct {
	Job
	tasks     map[Phase][]*task
	durations map[Phase][]time.Duration // Of the attempts that have ended.
	done      chan struct{}
}

func newJobState(job Job) *jobState {
	s := &jobState{job, map[Phase][]*task{}, map[Phase][]time.Duration{}, make(chan struct{})}
	for phase, files := range map[Phase][]string{PhaseMap: job.Inputs, PhaseReduce: job.Outputs} {
		for i := range files {
			added := &task{TaskID: TaskID{job.ID, phase, i}, running: map[Attempt]*lease{}}
			s.tasks[phase] = append(s.tasks[phase], added)
		}
	}
	return s
}

// taskOf returns nil for a task of another job.
func (s *jobState) taskOf(id TaskID) *task {
	if id.Job != s.ID {
		return nil
	}
	return s.tasks[id.Phase][id.Task]
}

// open returns the tasks without a result, of the first phase that has any.
func (s *jobState) open() []*task {
	hasResult := func(t *task) bool { return t.result != nil }
	reduces := slices.DeleteFunc(slices.Clone(s.tasks[PhaseReduce]), hasResult)
	mapTasks := slices.DeleteFunc(slices.Clone(s.tasks[PhaseMap]), hasResult)
	if len(reduces) > 0 && len(mapTasks) > 0 {
		return mapTasks
	}
	return reduces
}

// nextFor returns nil if there is no task for this worker at the moment.
func (s *jobState) nextFor(worker NodeID) *task {
	open := s.open()
	for _, t := range open {
		maps.DeleteFunc(t.running, func(_ Attempt, l *lease) bool { return time.Since(l.renewedAt) > leaseLength })
		if len(t.running) == 0 {
			return t
		}
	}
	for _, t := range open {
		for attempt, l := range t.running {
			if len(t.running) == 1 && attempt.Worker != worker && time.Since(l.beganAt) > s.backupDelay(t.Phase) {
				return t
			}
		}
	}
	return nil
}

func (s *jobState) backupDelay(phase Phase) time.Duration {
	durations := s.durations[phase]
	if len(durations) == 0 {
		return backupDelayMax
	}
	slices.Sort(durations)
	return min(max(2*durations[len(durations)/2], backupDelayMin), backupDelayMax)
}
