/** MapReduce: the definition of the lab. */

import { defineLab, withChecks } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { idleTrafficMonitor } from './checks/costs.ts';
import { envelope } from './checks/envelope.ts';
import { invariants } from './checks/invariants.ts';
import { steering } from './checks/steering.ts';
import { benchmark } from './feedback/benchmark.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { outputFormatters } from './feedback/format.ts';
import { explain } from './feedback/questions.ts';
import { renamedSteps } from './renamed-steps.ts';
import { phases } from './scenarios/a-phases.ts';
import { leases } from './scenarios/b-leases.ts';
import { targetedFaults } from './scenarios/b-targeted-faults.ts';
import { races } from './scenarios/c-races.ts';
import { zombies } from './scenarios/c-zombies.ts';
import { restarts } from './scenarios/d-restarts.ts';
import { hunts } from './scenarios/h-swarm.ts';
import { STEPS } from './steps.ts';

export default defineLab({
  slug: 'mapreduce',
  title: 'MapReduce',
  summary:
    'Work that survives those who do it: leases, attempts, lost disks, zombies and stragglers.',
  entry: 'worker.ts',
  program: 'main.ts',
  given: ['contract.ts', 'files.ts', 'jobs.ts', 'main.ts'],
  sealed: ['files.ts', 'jobs.ts', 'main.ts'],
  givenNodes: { kinds: ['f'], program: 'files.ts' },
  methods: { m: ['run', 'inspect'], f: ['put', 'take'], w: [] },
  peers: { m: ['f'], w: ['m', 'f', 'w'], f: [] },
  randomize: { names: ['w'], clockSkewMs: 60_000 },
  diagnose,
  hours: '8–12',
  benchmark,
  outputFormatters,
  explain,
  clauses: Object.values(
    withChecks(clauses, { chatter: { since: 'A4', monitor: idleTrafficMonitor } }),
  ),
  envelope,
  steering,
  invariants,
  renamedSteps,
  hunts,
  parts: [
    { id: 'A', title: 'One phase after another', scenarios: phases, steps: STEPS.A },
    {
      id: 'B',
      title: 'Crashes and lost disks',
      needs: ['A'],
      scenarios: [...leases, ...targetedFaults],
      steps: STEPS.B,
    },
    {
      id: 'C',
      title: 'Zombies and stragglers',
      needs: ['B'],
      scenarios: [...zombies, ...races],
      steps: STEPS.C,
    },
    {
      id: 'D',
      title: 'The coordinator restarts',
      needs: ['C'],
      scenarios: restarts,
      steps: STEPS.D,
    },
  ],
});
