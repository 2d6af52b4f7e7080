// Your lock on top of the key-value server: part C. Its holders never crash.

package main

// Lock is a [LockLike].
type Lock struct {
	kv    KV
	name  string // The key that the lock is kept under.
	owner string // The name of this client.
}

func NewLock(kv KV, name, owner string) *Lock { return &Lock{kv, name, owner} }

func (l *Lock) Acquire() {
	// TODO(C): when this returns, no other client holds the lock, whatever the puts answered.
}

func (l *Lock) Release() {
	// TODO(C): when this returns, the lock is free, or already somebody else's.
}
