// Which group owns which shard: pure functions, so that every controller decides the same.

package main

import (
	"cmp"
	"maps"
	"slices"
)

// rebalance makes the shard counts differ by at most one, and moves only each group's surplus. Ties
// are broken by name, never by the order of a map.
func rebalance(owners []GroupID, groups Groups) []GroupID {
	load := map[GroupID]int{}
	for _, owner := range owners {
		load[owner]++
	}
	// The fullest groups get the remainder, which saves a move each.
	byLoad := slices.SortedFunc(maps.Keys(groups), func(a, b GroupID) int {
		return cmp.Or(load[b]-load[a], cmp.Compare(a, b))
	})
	room := map[GroupID]int{}
	for i := range owners {
		room[byLoad[i%len(byLoad)]]++
	}
	balanced := slices.Clone(owners)
	var surplus []Shard
	for shard, owner := range owners {
		if room[owner]--; room[owner] < 0 {
			surplus = append(surplus, shard)
		}
	}
	for _, group := range byLoad {
		for range room[group] {
			balanced[surplus[0]], surplus = group, surplus[1:]
		}
	}
	return balanced
}

// next returns the configuration that a change makes from this one, or false if it is impossible.
func next(config Config, change ControlOperation) (Config, bool) {
	isStranger := func(group GroupID) bool { _, ok := config.Groups[group]; return !ok }
	shards, groups := slices.Clone(config.Shards), Groups{}
	maps.Copy(groups, config.Groups)
	switch change.Kind {
	case KindJoin:
		maps.Copy(groups, change.Groups)
		if len(change.Groups) == 0 || len(groups) < len(config.Groups)+len(change.Groups) {
			return Config{}, false
		}
		shards = rebalance(shards, groups)
	case KindLeave:
		for _, group := range change.Leaving {
			delete(groups, group)
		}
		if len(change.Leaving) == 0 || len(groups) == 0 || slices.ContainsFunc(change.Leaving, isStranger) {
			return Config{}, false
		}
		shards = rebalance(shards, groups)
	case KindMove:
		shard := change.Shard
		if shard < 0 || shard >= len(shards) || isStranger(change.Group) || shards[shard] == change.Group {
			return Config{}, false
		}
		shards[shard] = change.Group
	}
	return Config{Num: config.Num + 1, Shards: shards, Groups: groups}, true
}
