/** Classic bugs, planted in the reference in Python. */
import { defineMutants, mutantsIn } from 'faultlab';

const inRaft = mutantsIn('raft.py');
const inLeader = mutantsIn('leader.py');

export default defineMutants([
  inRaft('stale-candidate', {
    bug: 'A task counts votes without checking, after its await, that its election still runs.',
    killedBy: 'A7',
    find: 'if has_won and self._is_candidate_in(term):',
    replace: 'if has_won:',
  }),
  inLeader('figure-8', {
    bug: 'An entry of an earlier term is committed as soon as a majority holds it.',
    killedBy: 'B4',
    find: 'self.log.term_at(index) == self.term',
    replace: 'index > self.raft.commit_index',
  }),
  inRaft('always-truncates', {
    bug: 'An AppendEntries cuts the log after its entries, even one that comes late.',
    killedBy: 'B8',
    find: ' and self.log.term_at(index) != entry["term"]',
    replace: '',
  }),
  inRaft('vote-not-persisted', {
    bug: 'A vote is kept only in memory.',
    killedBy: 'C5',
    find: 'self._set_term_and_vote(self.term, sender)',
    replace: 'self.voted_for = sender',
  }),
  inLeader('read-without-quorum', {
    bug: 'A leader answers a read without asking whether it still leads.',
    killedBy: 'E5',
    find: 'answered >= round and ',
    replace: '',
  }),
]);
