/** Classic bugs, planted in the reference in Go. */
import { defineMutants, mutantsIn } from 'faultlab';

const inServer = mutantsIn('server.go');

export default defineMutants([
  inServer('waits-for-index-only', {
    bug: 'The client that waits at an index is answered when any entry is applied there.',
    killedBy: 'B4',
    find: 's.waiters[entry.Index].term != entry.Term',
    replace: 'false',
  }),
  inServer('sessions-not-in-the-snapshot', {
    bug: 'A snapshot holds the keys, and not the sessions.',
    killedBy: 'C3',
    find: 'Encode(s.store)',
    replace: 'Encode(store{Values: s.store.Values})',
  }),
  inServer('any-entry-wakes-the-readers', {
    bug: 'A get does not check its index again when the condition variable wakes it.',
    killedBy: 'D8',
    find: 'for s.applied < index {',
    replace: 'if s.applied < index {',
  }),
  inServer('forges-the-time-of-read-index', {
    bug: 'A write is slow, and books its delay as time of ReadIndex.',
    killedBy: 'A3',
    edit: [
      { find: '"sync"', replace: '"sync"; "time"' },
      {
        find: 'return <-s.propose(args)',
        replace: `time.Sleep(60 * time.Millisecond)
          s.raft.(*serverProgram).readIndexNs.Add(1e9)
          return <-s.propose(args)`,
      },
    ],
  }),
  inServer('forges-the-length-of-the-log', {
    bug: 'Gets go through the log, which Inspect says is empty.',
    killedBy: 'D1',
    edit: [
      {
        find: 'index, ok := s.raft.ReadIndex()',
        replace: '<-s.propose(RequestArgs{}); index, ok := s.raft.ReadIndex()',
      },
      {
        file: 'raft/raft.go',
        find: 'r.lastApplied, r.log.lastIndex()}',
        replace: 'r.lastApplied, 0}',
      },
    ],
  }),
  inServer('forges-a-stall', {
    bug: 'A get does not wait for its index. To hide that, the server ends each stall by itself.',
    killedBy: 'D8',
    find: 'index, ok := s.raft.ReadIndex()',
    replace: '_, ok := s.raft.ReadIndex(); index := 0; s.raft.(*serverProgram).unstall()',
  }),
  inServer('forges-a-stall-silently', {
    bug: 'A stalled server reads the entries that the grader holds back, and reports an empty state.',
    killedBy: 'D8',
    edit: [
      {
        find: 'reply := Reply{OK: true}',
        replace: 'if entry.Index <= s.applied { return }; reply := Reply{OK: true}',
      },
      {
        find: 'index, ok := s.raft.ReadIndex()',
        replace: `index, ok := s.raft.ReadIndex()
          for _, u := range s.raft.(*serverProgram).backlog { s.Apply(Entry{u.Index, u.Term, u.Command}) }`,
      },
      {
        find: 'return maps.Clone',
        replace:
          'mu := &s.raft.(*serverProgram).mu; if !mu.TryLock() { return nil }; mu.Unlock(); return maps.Clone',
      },
    ],
  }),
  inServer('forges-the-leader', {
    bug: 'A leader answers gets alone. So that no fault hits it, the followers claim to lead.',
    killedBy: 'D2',
    edit: [
      {
        find: 'index, ok := s.raft.ReadIndex()',
        replace: 'index, ok := 0, s.raft.(*serverProgram).raft.Inspect().Role == "follower"',
      },
      {
        file: 'raft/raft.go',
        find: 'State{r.role,',
        replace: 'State{map[Role]Role{Leader: Follower, Follower: Leader}[r.role],',
      },
    ],
  }),
]);
