/** Paxos: the definition of the lab. */
import { defineLab } from 'faultlab';
import { keepCalls } from '../kit/calls.ts';
import { ledgerOf } from './ledger.ts';
import { explain } from './questions.ts';
import { acceptors } from './rules/acceptors.ts';
import { form } from './rules/form.ts';
import { learners } from './rules/learners.ts';
import { proposers } from './rules/proposers.ts';
import { acceptor } from './scenarios/acceptor.ts';
import { forgetting } from './scenarios/forgetting.ts';
import { log } from './scenarios/log.ts';
import { oneValue } from './scenarios/one-value.ts';
import { reading } from './scenarios/reading.ts';
import { messageFormatters, outputFormatters } from './words.ts';

export default defineLab({
  slug: 'paxos',
  title: 'Paxos',
  summary: 'Consensus that is safe without a leader: one value, then a log of slots.',
  entry: 'acceptor.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts', 'memory.ts'],
  methods: { a: [], p: ['decide'], r: ['propose', 'read', 'inspect'], t: ['ask'] },
  peers: { a: [], p: ['a'], r: ['a', 'r'], t: ['a'] },
  randomize: { names: ['a', 'p', 'r'], clocksApartMs: 60_000 },
  hours: '12–16',
  messageFormatters,
  outputFormatters,
  explain,
  prepare: (cluster) => void ledgerOf(cluster, cluster.nodes),
  invariants: () => [keepCalls(), form, acceptors(), proposers(), learners],
  parts: [
    { id: 'A', title: 'The acceptor', scenarios: acceptor },
    { id: 'B', title: 'One value', needs: ['A'], scenarios: oneValue },
    { id: 'C', title: 'A log with a leader', needs: ['B'], scenarios: log },
    { id: 'D', title: 'Catching up and forgetting', needs: ['C'], scenarios: forgetting },
    { id: 'E', title: 'Reads', needs: ['C'], scenarios: reading },
  ],
});
