// Code generated from contract.ts. DO NOT EDIT.

// The types that your code and the grader share.
//
// This file is given: the grader uses its own copy. You may add RPCs, and fields to a message by
// embedding it in a struct of your own.

package main

import "lab/faultlab"

// NodeID names a node. The empty NodeID means nobody.
type NodeID = faultlab.NodeID

// BankID is the id of the bank's node. The shops are s1 and s2.
const BankID NodeID = "b1"

type Payment struct {
	Customer string `json:"customer"`
	Dollars  int    `json:"dollars"`
	// Key is the idempotency key. The grader sets none: it is yours to use.
	Key string `json:"key,omitzero"`
}

// Ledger is the bank's record of charges, on its disk.
type Ledger interface {
	// Entries returns every payment that was appended, including those from before a crash.
	Entries() []Payment

	// Append takes the customer's money, by storing the whole payment in one atomic, durable
	// write.
	Append(payment Payment)
}

const (
	// RPCCharge takes Payment and answers with nothing. Runs your Charge on the bank.
	RPCCharge = "charge"
)

const (
	// OutputCharged carries Payment.
	OutputCharged = "charged"
)
