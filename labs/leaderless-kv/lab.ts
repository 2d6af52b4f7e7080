/** A leaderless store: the definition of the lab. */
import { defineLab } from 'faultlab';
import { closeUp } from './close-up.ts';
import { witnesses } from './invariants.ts';
import { explain } from './questions.ts';
import { deletes } from './scenarios/deletes.ts';
import { entropy } from './scenarios/entropy.ts';
import { prices } from './scenarios/prices.ts';
import { quorums } from './scenarios/quorums.ts';
import { ring } from './scenarios/ring.ts';
import { standIns } from './scenarios/stand-ins.ts';

export default defineLab({
  slug: 'leaderless-kv',
  title: 'A leaderless store',
  summary: 'Any copy takes a write: quorums, siblings, handoff, Merkle trees, and what CAP costs.',
  entry: 'ring.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts', 'storage.ts'],
  methods: ['get', 'put', 'inspect', 'preferenceLists', 'rowWith'],
  randomize: { names: ['n'], clocksApartMs: 1000 },
  diagnose: closeUp,
  hours: '18–25',
  explain,
  invariants: () => [witnesses],
  parts: [
    { id: 'A', title: 'The ring', scenarios: ring },
    { id: 'B', title: 'Quorums and siblings', scenarios: quorums },
    { id: 'C', title: 'Stand-ins', needs: ['B'], scenarios: standIns },
    { id: 'D', title: 'Anti-entropy', needs: ['B'], scenarios: entropy },
    { id: 'E', title: 'Deletes', needs: ['C', 'D'], scenarios: deletes },
    { id: 'F', title: 'The price of consistency', needs: ['B'], scenarios: prices },
  ],
});
