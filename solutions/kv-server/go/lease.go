// A lease with fencing tokens. A waiter watches the version of the key on its own monotonic clock.
// If it stays the same for the length of the lease, the waiter takes the key at exactly that
// version. The token is the version at which a holder took the key, since versions only grow.

package main

import (
	"time"
	"uuid"
)

type Lease struct {
	kv          KV
	name, owner string
	length      time.Duration
	heldVersion Version // That of this client's last write, or 0 if it does not hold the lease.
}

func NewLease(kv KV, name, owner string, length time.Duration) *Lease {
	return &Lease{kv: kv, name: name, owner: owner, length: length}
}

func (l *Lease) Acquire() (token int) {
	var seenVersion Version
	var seenAt time.Time
	for {
		current := l.kv.Get(l.name)
		if current.Version != seenVersion {
			seenVersion, seenAt = current.Version, time.Now()
		}
		if current.Value != free && time.Since(seenAt) < l.length {
			sleepAbout(pollInterval)
		} else if l.claim(current.Version) {
			return l.heldVersion
		}
	}
}

func (l *Lease) Renew() bool { return l.heldVersion != 0 && l.claim(l.heldVersion) }

func (l *Lease) Release() {
	if l.heldVersion != 0 {
		l.kv.Put(l.name, free, l.heldVersion)
		l.heldVersion = 0
	}
}

// claim replaces a version of the key. The value is unique, so that a get can settle a maybe.
func (l *Lease) claim(version Version) (isHeld bool) {
	value := l.owner + " " + uuid.New().String()
	result := l.kv.Put(l.name, value, version)
	isHeld = result.OK || result.Error == ErrMaybe && l.kv.Get(l.name).Value == value
	l.heldVersion = 0
	if isHeld {
		l.heldVersion = version + 1
	}
	return isHeld
}
