/** Replicated data: the definition of the lab. */

import { type Cluster, defineLab, type Scenario } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { envelope } from './checks/envelope.ts';
import { gossipChecker } from './checks/gossip.ts';
import { trackCausality } from './checks/set-knowledge.ts';
import { sharedSetChecker } from './checks/shared-set.ts';
import { stateChecker } from './checks/states.ts';
import { steering } from './checks/steering.ts';
import { textChecker } from './checks/text.ts';
import { benchmark } from './feedback/benchmark.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { stateDiagram } from './feedback/diagram.ts';
import { messageFormatters, outputFormatters } from './feedback/format.ts';
import { explain } from './feedback/questions.ts';
import { renamedSteps } from './renamed-steps.ts';
import { stateMerging } from './scenarios/a-merging.ts';
import { gossip } from './scenarios/b-gossip.ts';
import { text } from './scenarios/c-text.ts';
import { deltas } from './scenarios/d-deltas.ts';
import { names } from './scenarios/e-names.ts';
import { hunts } from './scenarios/h-hunts.ts';
import { STEPS } from './steps.ts';

const stateMethods = ['do', 'send', 'save', 'load'];
const sharedSetMethods = ['add', 'remove', 'value'];

/** The checker for each part, by the letter of its first node. */
const checkers: Readonly<Record<string, (cluster: Cluster) => unknown>> = {
  r: stateChecker,
  l: stateChecker,
  g: gossipChecker,
  t: textChecker,
  s: sharedSetChecker,
};
const nodePrefixOf = ({ nodes: [first = ''] }: Cluster) => first.charAt(0);
const hasKind = (nodes: Scenario['nodes'], kind: string) =>
  typeof nodes === 'object' && kind in nodes;

export default defineLab({
  slug: 'crdt',
  title: 'Replicated data',
  summary:
    'Copies that change without asking anybody, and converge: counters, sets, gossip, a text with several authors.',
  entry: 'counter.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts'],
  sealed: ['main.ts'],
  methods: {
    r: stateMethods,
    g: ['publish'],
    t: ['insert', 'delete', 'send', 'save', 'load', 'inspect'],
    s: sharedSetMethods,
    j: sharedSetMethods,
    l: stateMethods,
  },
  // Newcomers (`j`) have the original replicas (`s`) as peers, but are in no node's peer list.
  peers: { r: ['r'], g: ['g'], t: ['t'], s: ['s'], j: ['s'], l: ['l'] },
  randomize: { names: ['r', 'g', 't', 's', 'j', 'l'], clockSkewMs: 60_000 },
  hours: '14–20',
  benchmark,
  stateDiagram,
  messageFormatters,
  outputFormatters,
  explain,
  // The checker must see all outputs, so it is created before the nodes boot.
  prepare(cluster, scenario) {
    if (!scenario?.bypassesWorkload) checkers[nodePrefixOf(cluster)]?.(cluster);
  },
  diagnose,
  invariants: ({ nodes }) => (hasKind(nodes, 's') ? [trackCausality()] : []),
  clauses: Object.values(clauses),
  envelope,
  steering,
  renamedSteps,
  hunts,
  parts: [
    { id: 'A', title: 'Values that merge', scenarios: stateMerging, steps: STEPS.A },
    { id: 'B', title: 'Gossip', scenarios: gossip, steps: STEPS.B },
    { id: 'C', title: 'A collaborative text', scenarios: text, steps: STEPS.C },
    { id: 'D', title: 'Deltas and forgetting', needs: ['A'], scenarios: deltas, steps: STEPS.D },
    { id: 'E', title: 'A unique name', scenarios: names, steps: STEPS.E },
  ],
});
