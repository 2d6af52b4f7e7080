// A lock under one key, whose value is the holder's name or empty. When a put says maybe, reading
// the key settles it: only a client itself writes or removes its name.

package main

import "time"

const (
	free         = "" // A get of a key that was never written has this value too, and version 0.
	pollInterval = 50 * time.Millisecond
)

type Lock struct {
	kv          KV
	name, owner string
}

func NewLock(kv KV, name, owner string) *Lock { return &Lock{kv, name, owner} }

func (l *Lock) Acquire() {
	for {
		current := l.kv.Get(l.name)
		if current.Value == l.owner {
			return
		}
		if current.Value == free && l.kv.Put(l.name, l.owner, current.Version).OK {
			return
		}
		sleepAbout(pollInterval)
	}
}

func (l *Lock) Release() {
	for {
		current := l.kv.Get(l.name)
		if current.Value != l.owner || l.kv.Put(l.name, free, current.Version).OK {
			return
		}
	}
}
