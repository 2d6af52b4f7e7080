/** Replicated data: the definition of the lab. */
import { type Cluster, defineLab } from 'faultlab';
import { keepCalls } from '../kit/calls.ts';
import { closeUp } from './close-up.ts';
import { deliveries } from './deliveries.ts';
import { explain } from './questions.ts';
import { deltas } from './scenarios/deltas.ts';
import { gossip } from './scenarios/gossip.ts';
import { names } from './scenarios/names.ts';
import { merging } from './scenarios/states.ts';
import { text } from './scenarios/text.ts';
import { sharing } from './sharing.ts';
import { states } from './states.ts';
import { texts } from './texts.ts';
import { messageFormatters, outputFormatters } from './words.ts';

const state = ['do', 'send', 'save', 'load'];
const shared = ['add', 'remove', 'value'];

/** By the kind of the first node. */
const watchers: Readonly<Record<string, (cluster: Cluster) => unknown>> = {
  r: states,
  l: states,
  g: deliveries,
  t: texts,
  s: sharing,
};
const kindOf = ({ nodes: [first = ''] }: Cluster) => first.charAt(0);

export default defineLab({
  slug: 'crdt',
  title: 'Replicated data',
  summary:
    'Copies that change without asking anybody, and converge: counters, sets, gossip, a text with several authors.',
  entry: 'counter.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts'],
  methods: {
    r: state,
    g: ['publish'],
    t: ['insert', 'delete', 'send', 'save', 'load', 'inspect'],
    s: shared,
    j: shared,
    l: state,
  },
  // Newcomers know those who were there first; nobody knows them.
  peers: { r: ['r'], g: ['g'], t: ['t'], s: ['s'], j: ['s'], l: ['l'] },
  randomize: { names: ['r', 'g', 't', 's', 'j', 'l'], clocksApartMs: 60_000 },
  hours: '14–20',
  messageFormatters,
  outputFormatters,
  explain,
  // Each watches all that is reported, from the start.
  prepare: (cluster) => void watchers[kindOf(cluster)]?.(cluster),
  diagnose: closeUp,
  invariants: ({ id }) => (id.startsWith('B') ? [keepCalls()] : []),
  parts: [
    { id: 'A', title: 'Values that merge', scenarios: merging },
    { id: 'B', title: 'Gossip', scenarios: gossip },
    { id: 'C', title: 'A collaborative text', scenarios: text },
    { id: 'D', title: 'Deltas and forgetting', needs: ['A'], scenarios: deltas },
    { id: 'E', title: 'A unique name', scenarios: names },
  ],
});
