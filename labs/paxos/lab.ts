/** Paxos: the definition of the lab. */

import { defineLab } from 'faultlab';
import { acceptorInvariant } from './checks/acceptors.ts';
import { ENVELOPE } from './checks/envelope.ts';
import { historyOf } from './checks/history.ts';
import { learnerInvariant } from './checks/learners.ts';
import { monitoredClauses } from './checks/monitors.ts';
import { anyValueIsAllowed, proposerInvariant } from './checks/proposers.ts';
import { acceptorProbe, replicaProbe } from './checks/shadow-probes.ts';
import { steering } from './checks/steering.ts';
import { trafficRecorder } from './checks/tester.ts';
import { wellFormedInvariant } from './checks/well-formed.ts';
import { benchmark } from './feedback/benchmark.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { stateDiagram } from './feedback/diagram.ts';
import { messageFormatters, outputFormatters } from './feedback/format.ts';
import { legend } from './feedback/legend.ts';
import { explain } from './feedback/questions.ts';
import { renamedSteps } from './renamed-steps.ts';
import { acceptor } from './scenarios/a-acceptor.ts';
import { singleDecree } from './scenarios/b-single-decree.ts';
import { log } from './scenarios/c-log.ts';
import { takeovers } from './scenarios/c-takeover.ts';
import { forgetting } from './scenarios/d-forgetting.ts';
import { reads } from './scenarios/e-reads.ts';
import { hunts } from './scenarios/h-hunts.ts';
import { STEPS } from './steps.ts';

export default defineLab({
  slug: 'paxos',
  title: 'Paxos',
  summary: 'Consensus that is safe without a leader: one value, then a log of slots.',
  entry: 'acceptor.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts', 'memory.ts'],
  sealed: ['main.ts'],
  methods: { a: [], p: ['decide'], r: ['propose', 'read', 'inspect'], t: ['ask'] },
  peers: { a: [], p: ['a'], r: ['a', 'r'], t: ['a'] },
  randomize: { names: ['a', 'p', 'r'], clockSkewMs: 60_000 },
  hours: '12–16',
  legend,
  benchmark,
  stateDiagram,
  clauses: Object.values(monitoredClauses),
  envelope: ENVELOPE,
  shadowProbes: [acceptorProbe, replicaProbe],
  steering,
  renamedSteps,
  hunts,
  messageFormatters,
  outputFormatters,
  explain,
  diagnose,
  prepare: (cluster) => void historyOf(cluster, cluster.nodes),
  invariants: ({ bypassesWorkload }) => [
    ...(bypassesWorkload ? [anyValueIsAllowed] : []),

    wellFormedInvariant,
    trafficRecorder(),
    acceptorInvariant(),
    proposerInvariant(),
    learnerInvariant,
  ],
  parts: [
    { id: 'A', title: 'The acceptor', scenarios: acceptor, steps: STEPS.A },
    { id: 'B', title: 'One value', needs: ['A'], scenarios: singleDecree, steps: STEPS.B },
    {
      id: 'C',
      title: 'A log with a leader',
      needs: ['B'],
      scenarios: [...log, ...takeovers],
      steps: STEPS.C,
    },
    {
      id: 'D',
      title: 'Catching up and forgetting',
      needs: ['C'],
      scenarios: forgetting,
      steps: STEPS.D,
    },
    { id: 'E', title: 'Reads', needs: ['C'], scenarios: reads, steps: STEPS.E },
  ],
});
