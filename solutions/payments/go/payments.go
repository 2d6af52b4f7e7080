// Exactly-once payments: the shop retries, and the bank recognizes a retry by its idempotency key.

package main

import (
	"slices"
	"uuid"

	"lab/faultlab"
)

func Pay(shop *faultlab.Node, payment Payment) {
	// The key names the payment, not the attempt, so it is made before the loop.
	payment.Key = uuid.New().String()
	for shop.Call(BankID, RPCCharge, payment, nil, faultlab.DefaultTimeout) != nil {
		// A timeout does not say whether the bank has charged. With the key, trying again is safe.
	}
}

func Charge(ledger Ledger, payment Payment) {
	// The key is stored in the same write as the charge, so no crash can separate the two.
	isRetry := slices.ContainsFunc(ledger.Entries(), func(p Payment) bool { return p.Key == payment.Key })
	if !isRetry {
		ledger.Append(payment)
	}
}
