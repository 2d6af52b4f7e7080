// The journal is an append-only file of changes, which one goroutine writes. Changes that come during
// a write share the next one (group commit). Each write is a line with a checksum, and is synced before
// the next begins. So only the last line can be torn, and nothing in it has been promised.

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/adler32"
	"io/fs"
	"sync"

	"lab/faultlab"
)

const journalFile, nextJournalFile = "journal", "journal.next"

// change is a change of what Figure 2 calls persistent state.
type change struct {
	Term     int
	VotedFor NodeID    `json:",omitempty"`
	Snapshot *snapshot `json:",omitempty"`
	// From this index on, the log consists of Entries.
	From    int        `json:",omitempty"`
	Entries []LogEntry `json:",omitempty"`
}

// journal shares the mutex of its node. All methods but read expect that to be locked.
type journal struct {
	disk           faultlab.Disk
	changed        *sync.Cond
	pending        []change
	mustRewrite    bool
	added, durable int
	err            error
}

func newJournal(disk faultlab.Disk, mu *sync.Mutex) *journal {
	return &journal{disk: disk, changed: sync.NewCond(mu)}
}

func (j *journal) read() (all []change, err error) {
	text, err := j.disk.Read(journalFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for line := range bytes.SplitSeq(text, []byte("\n")) {
		var changes []change
		sum, body, _ := bytes.Cut(line, []byte(" "))
		if string(sum) != checksum(body) || json.Unmarshal(body, &changes) != nil {
			break
		}
		all = append(all, changes...)
	}
	return all, err
}

func (j *journal) add(c change) {
	j.pending = append(j.pending, c)
	j.added++
	j.changed.Broadcast()
}

// rewrite asks for a new journal, which begins with the whole state.
func (j *journal) rewrite() {
	j.mustRewrite = true
	j.added++
	j.changed.Broadcast()
}

// wait returns when all that was added is durable, or the disk has failed.
func (j *journal) wait() {
	for position := j.added; j.durable < position && j.err == nil; {
		j.changed.Wait()
	}
}

// writeUntilError never retries: after a failed fsync, another would succeed and prove nothing.
func (j *journal) writeUntilError(wholeState func() change) error {
	for j.err == nil {
		for j.durable == j.added {
			j.changed.Wait()
		}
		position, changes, write := j.added, j.pending, appendLine
		if j.mustRewrite {
			changes, write = []change{wholeState()}, replaceAtomically
		}
		j.pending, j.mustRewrite = nil, false
		body, _ := json.Marshal(changes) // These types always have an encoding.
		j.changed.L.Unlock()
		err := write(j.disk, fmt.Appendf(nil, "%s %s\n", checksum(body), body))
		j.changed.L.Lock()
		if j.err = err; err == nil {
			j.durable = position
		}
		j.changed.Broadcast()
	}
	return j.err
}

func appendLine(disk faultlab.Disk, line []byte) error {
	if err := disk.Append(journalFile, line); err != nil {
		return err
	}
	return disk.Fsync(journalFile)
}

// replaceAtomically renames a new journal over the old one, so that there always is a complete one.
func replaceAtomically(disk faultlab.Disk, line []byte) error {
	if err := disk.Write(nextJournalFile, line); err != nil {
		return err
	}
	if err := disk.Fsync(nextJournalFile); err != nil {
		return err
	}
	if err := disk.Rename(nextJournalFile, journalFile); err != nil {
		return err
	}
	return disk.FsyncDirectory()
}

func checksum(body []byte) string { return fmt.Sprintf("%08x", adler32.Checksum(body)) }
