/** Classic bugs, planted in the reference in Go. */
import { defineMutants, mutantsIn } from 'faultlab';

const inAssignment = mutantsIn('assignment.go');
const inGroup = mutantsIn('group.go');

export default defineMutants([
  inAssignment('ties-by-map-order', {
    bug: 'The order of a map decides between groups that have as many shards.',
    killedBy: 'A3',
    find: 'cmp.Or(load[b]-load[a], cmp.Compare(a, b))',
    replace: 'cmp.Compare(load[b], load[a])',
  }),
  inAssignment('move-changes-the-past', {
    bug: 'A new configuration shares its slice with the one before.',
    killedBy: 'A1',
    find: 'slices.Clone(config.Shards)',
    replace: 'config.Shards',
  }),
  inGroup('sessions-do-not-move', {
    bug: 'A shard arrives with its keys, and without its sessions.',
    killedBy: 'C4',
    find: 'g.Served[shard] = fetched.State',
    replace: 'g.Served[shard] = shardState{fetched.State.Values, newShardState().Sessions}',
  }),
]);
