// The programs of the nodes, which call your two functions. This file is given.

package main

import "lab/faultlab"

func main() {
	faultlab.RunByKind(func(kind string, node *faultlab.Node) faultlab.Program {
		if kind == "b" {
			serveCharges(node)
			return faultlab.Program{}
		}
		pay := func(payment Payment) { Pay(node, payment) }
		return faultlab.Program{Methods: faultlab.Methods{"pay": pay}}
	})
}

func serveCharges(node *faultlab.Node) {
	// A request takes the ledger and puts it back, so the bank handles one at a time.
	idle := make(chan Ledger, 1)
	go func() { idle <- openLedger(node) }()
	faultlab.Serve(node, RPCCharge, func(payment Payment) struct{} {
		ledger := <-idle
		defer func() { idle <- ledger }()
		Charge(ledger, payment)
		return struct{}{}
	})
}
