/** A key-value server and a lock: the definition of the lab. */
import { defineLab } from 'faultlab';
import { invariants } from './checks/invariants.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { explain } from './feedback/questions.ts';
import { server } from './scenarios/a-server.ts';
import { network } from './scenarios/b-network.ts';
import { lock } from './scenarios/c-lock.ts';
import { lease } from './scenarios/d-lease.ts';

export default defineLab({
  slug: 'kv-server',
  title: 'A key-value server and a lock',
  summary: 'What a timeout means: retries, versions, the answer “maybe”, leases and fences.',
  entry: 'server.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts'],
  methods: {
    n: [],
    s: [],
    c: ['get', 'put', 'acquire', 'release', 'acquireLease', 'renewLease', 'releaseLease', 'write'],
  },
  hours: '5–10',
  randomize: { names: ['c'], clocksApartMs: 60_000 },
  diagnose,
  invariants,
  explain,
  parts: [
    { id: 'A', title: 'A server', scenarios: server },
    { id: 'B', title: 'A lossy network', needs: ['A'], scenarios: network },
    { id: 'C', title: 'A lock', needs: ['B'], scenarios: lock },
    { id: 'D', title: 'A lease and a fence', needs: ['B'], scenarios: lease },
  ],
});
