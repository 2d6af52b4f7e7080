// Which group owns which shard. You write this as pure functions, so that every controller decides
// the same.

package main

// rebalance distributes the shards among groups, evenly and with as few moves as possible (part A).
// It takes and returns the owner of each shard.
func rebalance(owners []GroupID, groups []GroupID) []GroupID {
	// TODO(A): shard counts differ by at most one, and no shard moves needlessly. Be deterministic:
	// the same arguments give the same result, on every node and after every restart. The order of
	// a map differs each time.
	return owners
}

// next returns the configuration that a change makes from this one, or false if it is impossible.
func next(config Config, change ControlOperation) (Config, bool) {
	// TODO(A): join, leave and move. A copy of config shares its slice and its map, so do not change
	// those: a client may ask for this configuration later.
	return Config{}, false
}
