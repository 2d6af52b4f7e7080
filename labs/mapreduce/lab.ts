/** MapReduce: the definition of the lab. */
import { defineLab } from 'faultlab';
import { closeUp } from './close-up.ts';
import { invariants } from './invariants.ts';
import { explain } from './questions.ts';
import { leases } from './scenarios/leases.ts';
import { phases } from './scenarios/phases.ts';
import { restarts } from './scenarios/restarts.ts';
import { zombies } from './scenarios/zombies.ts';
import { outputFormatters } from './words.ts';

export default defineLab({
  slug: 'mapreduce',
  title: 'MapReduce',
  summary:
    'Work that survives those who do it: leases, attempts, lost disks, zombies and stragglers.',
  entry: 'worker.ts',
  program: 'main.ts',
  given: ['contract.ts', 'files.ts', 'jobs.ts', 'main.ts'],
  sealed: ['files.ts'],
  methods: { m: ['run', 'inspect'], f: ['put', 'take'], w: [] },
  peers: { m: ['f'], w: ['m', 'f', 'w'], f: [] },
  randomize: { names: ['w'], clocksApartMs: 60_000 },
  diagnose: closeUp,
  hours: '8–12',
  outputFormatters,
  explain,
  invariants,
  parts: [
    { id: 'A', title: 'One phase after another', scenarios: phases },
    { id: 'B', title: 'Crashes and lost disks', needs: ['A'], scenarios: leases },
    { id: 'C', title: 'Zombies and stragglers', needs: ['B'], scenarios: zombies },
    { id: 'D', title: 'The coordinator restarts', needs: ['C'], scenarios: restarts },
  ],
});
