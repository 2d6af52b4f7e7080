// The coordinator's durable state: a file with one record on each line. Each record begins with its
// line break, so that a torn record does not damage the next one.

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"

	"lab/faultlab"
)

const journalFile, nextJournalFile = "journal", "journal.next"

// record has at least one of its fields.
type record struct {
	Boots  int      `json:",omitzero"`
	Job    *Job     `json:",omitzero"`
	Result *Attempt `json:",omitzero"` // For a reduce task, no other attempt will ever count.
}

func (r record) line() []byte { return append([]byte("\n"), faultlab.Encode(r)...) }

// journal panics if its disk fails, which the coordinator's never does.
type journal struct{ disk faultlab.Disk }

func (j journal) read() (records []record) {
	text, err := j.disk.Read(journalFile)
	if !errors.Is(err, fs.ErrNotExist) {
		must(err)
	}
	for line := range bytes.Lines(text) {
		var next record
		if json.Unmarshal(line, &next) == nil {
			records = append(records, next)
		}
	}
	return records
}

func (j journal) add(next record) {
	must(j.disk.Append(journalFile, next.line()))
	must(j.disk.Fsync(journalFile))
}

// replace is one step: a crash leaves either the old records or the new one.
func (j journal) replace(first record) {
	must(j.disk.Write(nextJournalFile, first.line()))
	must(j.disk.Fsync(nextJournalFile))
	must(j.disk.Rename(nextJournalFile, journalFile))
	must(j.disk.FsyncDirectory())
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
