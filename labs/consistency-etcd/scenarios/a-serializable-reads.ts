/**
 * Part A: each guarantee is broken by serializable reads, with increasingly strict client sessions.
 */
import { experimentScenario } from '../checks/experiment-scenario.ts';

export default [
  experimentScenario({
    id: 'A1',
    title: 'a serializable read misses the client’s own write; a linearizable one does not',
    points: 25,
    hint: 'which member is behind, and was the write acknowledged without it?',
    experiment: 'readYourWrites',
    sessionPolicy: 'nothing',
    claim: 'read-your-writes',
  }),
  experimentScenario({
    id: 'A2',
    title: 'a client that remembers its writes still reads backwards',
    points: 25,
    hint: 'what has the reader seen that it does not remember?',
    experiment: 'monotonicReads',
    sessionPolicy: 'their writes',
    claim: 'monotonic-reads',
  }),
  experimentScenario({
    id: 'A3',
    title: 'a client that remembers each key still misses a cause',
    points: 25,
    hint: 'how can a client depend on a key that it has never touched?',
    experiment: 'causal',
    sessionPolicy: 'each key',
    claim: 'causal',
  }),
  experimentScenario({
    id: 'A4',
    title: 'a client that remembers everything still gets a stale answer',
    points: 25,
    hint: 'which client cannot know that the member is behind?',
    experiment: 'linearizable',
    sessionPolicy: 'everything',
    claim: 'linearizable',
  }),
];
