/** Classic bugs, planted in the reference in Go. */
import { defineMutants, mutantsIn } from 'faultlab';

const inRaft = mutantsIn('raft.go');
const inElection = mutantsIn('election.go');
const inFollower = mutantsIn('follower.go');
const inLeader = mutantsIn('leader.go');

export default defineMutants([
  inElection('stale-candidate', {
    bug: 'A goroutine counts a vote without checking that its election still runs.',
    killedBy: 'A7',
    find: 'if isCandidate() {',
    replace: 'if r.role != Leader {',
  }),
  inRaft('vote-reset-by-heartbeat', {
    bug: 'Every AppendEntries clears votedFor, even in the same term.',
    killedBy: 'A7',
    find: 'if term > r.term {\n\t\tr.setHardState',
    replace: 'if term >= r.term {\n\t\tr.setHardState',
  }),
  inRaft('locked-during-call', {
    bug: 'The mutex stays locked during an RPC.',
    killedBy: 'A1',
    find: 'r.mu.Unlock()\n\terr := r.node.Call(peer, method, args, reply, callTimeout)\n\tr.mu.Lock()',
    replace: 'err := r.node.Call(peer, method, args, reply, callTimeout)',
  }),
  inElection('longer-log-wins', {
    bug: 'The longer log wins, whatever the term of its last entry.',
    killedBy: 'B7',
    find: 'args.LastLogTerm != r.log.lastTerm()',
    replace: 'args.LastLogIndex == r.log.lastIndex() && args.LastLogTerm != r.log.lastTerm()',
  }),
  inLeader('figure-8', {
    bug: 'An entry of an earlier term is committed as soon as a majority holds it.',
    killedBy: 'B4',
    find: 'l.log.termAt(index) == l.term',
    replace: 'index > l.commitIndex',
  }),
  inFollower('always-truncates', {
    bug: 'An AppendEntries cuts the log after its entries, even one that comes late.',
    killedBy: 'B8',
    find: ' && r.log.termAt(index) != entry.Term',
    replace: ' && entry.Term > 0',
  }),
  inLeader('match-from-log', {
    bug: 'matchIndex is taken from the end of the log when the reply comes.',
    killedBy: 'B11',
    find: 'prevIndex+len(args.Entries)',
    replace: 'l.log.lastIndex()',
  }),
  inElection('vote-not-persisted', {
    bug: 'A vote is kept only in memory.',
    killedBy: 'C5',
    find: 'r.setHardState(r.term, args.CandidateID)',
    replace: 'r.votedFor = args.CandidateID',
  }),
  inLeader('leader-counts-unsynced', {
    bug: 'A leader counts itself before its own disk has the entry.',
    killedBy: 'C3',
    find: '[]int{l.durableIndex}',
    replace: '[]int{l.log.lastIndex()}',
  }),
  inFollower('stale-snapshot', {
    bug: 'A snapshot that comes late is installed all the same.',
    killedBy: 'D4',
    find: ' && index > r.commitIndex {',
    replace: ' {',
  }),
  inLeader('read-without-quorum', {
    bug: 'A leader answers a read without asking whether it still leads.',
    killedBy: 'E5',
    find: 'f.round >= round',
    replace: 'round > 0',
  }),
]);
