/** A leaderless store: the definition of the lab. */

import { defineLab, withChecks } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { limitContexts } from './checks/contexts.ts';
import { envelope } from './checks/envelope.ts';
import { trackParticipation } from './checks/invariants.ts';
import { quietAtRest } from './checks/network.ts';
import { replicaProbe } from './checks/shadow-probe.ts';
import { steering } from './checks/steering.ts';
import { benchmark } from './feedback/benchmark.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { stateDiagram } from './feedback/diagram.ts';
import { explain } from './feedback/questions.ts';
import { live } from './live.ts';
import { renamedSteps } from './renamed-steps.ts';
import { ring } from './scenarios/a-ring.ts';
import { quorums } from './scenarios/b-quorums.ts';
import { handoff } from './scenarios/c-hinted-handoff.ts';
import { antiEntropy } from './scenarios/d-anti-entropy.ts';
import { deletes } from './scenarios/e-deletes.ts';
import { tradeoffs } from './scenarios/f-tradeoffs.ts';
import { hunts } from './scenarios/h-hunts.ts';
import { STEPS } from './steps.ts';

export default defineLab({
  slug: 'leaderless-kv',
  title: 'A leaderless store',
  summary: 'Any copy takes a write: quorums, siblings, handoff, Merkle trees, and what CAP costs.',
  entry: 'ring.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts', 'storage.ts'],
  sealed: ['main.ts', 'storage.ts'],
  methods: ['get', 'put', 'inspect', 'preferenceLists'],
  randomize: { names: ['n'], clockSkewMs: 1000 },
  diagnose,
  stateDiagram,
  hours: '18–25',
  benchmark,
  live,
  explain,
  envelope,
  steering,
  clauses: Object.values(
    withChecks(clauses, {
      longContext: { since: 'B5', monitor: limitContexts },
      chatty: { since: 'D3', monitor: quietAtRest },
    }),
  ),
  renamedSteps,
  hunts,
  invariants: () => [trackParticipation],
  shadowProbes: [replicaProbe],
  parts: [
    { id: 'A', title: 'The ring', scenarios: ring, steps: STEPS.A },
    { id: 'B', title: 'Quorums and siblings', scenarios: quorums, steps: STEPS.B },
    { id: 'C', title: 'Stand-ins', needs: ['B'], scenarios: handoff, steps: STEPS.C },
    { id: 'D', title: 'Anti-entropy', needs: ['B'], scenarios: antiEntropy, steps: STEPS.D },
    { id: 'E', title: 'Deletes', needs: ['C', 'D'], scenarios: deletes, steps: STEPS.E },
    {
      id: 'F',
      title: 'The price of consistency',
      needs: ['B'],
      scenarios: tradeoffs,
      steps: STEPS.F,
    },
  ],
});
