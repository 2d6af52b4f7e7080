// Your lock that is held for a limited time, with fencing tokens: part D. Its holders may stop or
// crash.

package main

import "time"

// Lease is a [LeaseLike].
type Lease struct {
	kv          KV
	name, owner string
	length      time.Duration // The handout calls this leaseMs.
}

func NewLease(kv KV, name, owner string, length time.Duration) *Lease {
	return &Lease{kv: kv, name: name, owner: owner, length: length}
}

func (l *Lease) Acquire() (token int) {
	// TODO(D): return a token higher than all before it. Wait for a silent holder, but not forever.
	return 0
}

func (l *Lease) Renew() bool {
	// TODO(D): return true only if the lock is still held.
	return false
}

func (l *Lease) Release() {
	// TODO(D): free the lock, unless another client holds it by now.
}
