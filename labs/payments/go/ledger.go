// The ledger on the bank's disk: one payment on each line, as JSON. This file is given.

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"slices"

	"lab/faultlab"
)

const ledgerFile = "ledger"

type diskLedger struct {
	node    *faultlab.Node
	entries []Payment
}

func openLedger(node *faultlab.Node) Ledger {
	text, err := node.Disk.Read(ledgerFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		panic(err)
	}
	ledger := &diskLedger{node: node}
	for line := range bytes.Lines(text) {
		// A torn entry was never acknowledged.
		var payment Payment
		if json.Unmarshal(line, &payment) == nil {
			ledger.entries = append(ledger.entries, payment)
		}
	}
	return ledger
}

func (l *diskLedger) Entries() []Payment { return slices.Clip(l.entries) }

func (l *diskLedger) Append(payment Payment) {
	// The line break comes first, so that an entry never continues one that a crash has torn.
	line := append([]byte("\n"), faultlab.Encode(payment)...)
	if err := l.node.Disk.Append(ledgerFile, line); err != nil {
		panic(err)
	}
	if err := l.node.Disk.Fsync(ledgerFile); err != nil {
		panic(err)
	}
	l.entries = append(l.entries, payment)
	l.node.Emit(OutputCharged, payment)
}
