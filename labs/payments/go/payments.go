package main

import "lab/faultlab"

// Pay runs on a shop, in a goroutine for each payment. It returns once the customer has been charged.
func Pay(shop *faultlab.Node, payment Payment) {
	// TODO(A1): call the bank. The error of this call says that no reply has come within a second:
	// err := shop.Call(BankID, RPCCharge, payment, nil, faultlab.DefaultTimeout)
}

// Charge runs on the bank, for one request at a time.
func Charge(ledger Ledger, payment Payment) {
	// TODO(A3): recognize a retry.
	ledger.Append(payment)
}
