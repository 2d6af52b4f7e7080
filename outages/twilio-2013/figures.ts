/** The figures of the handout. */
import type { Figure } from 'faultlab';
import { groundTruthOf } from './checks/ground-truth.ts';
import type { BillingContract } from './checks/types.ts';
import { THRESHOLD } from './contract.ts';

export default [
  {
    name: 'charged-twice',
    run: {
      scenario: 'F3',
      program: 'skeleton',
      nodes: { j: 1, w: 1, s: 1, g: 1 },
      script(cluster) {
        const truth = groundTruthOf(cluster, { accounts: 1, openingBalanceMax: THRESHOLD });
        cluster.drop({ reply: 'charge', where: () => truth.charges === 1 }, { isTold: false });
        cluster.runUntil(() => truth.charges === 2, 60_000);
        cluster.run(100);
      },
    },
    nodes: ['j1', 'w1', 's1', 'g1'],
    roles: { j1: 'journal', w1: 'worker', s1: 'store', g1: 'gateway' },
    from: 'j1 -> w1 usage',
    to: 'charges the card #2',
    show: [],
    labels: {
      'j1 -> w1 usage #2': 'the same usage again',
      'j1 -> w1 usage': 'a usage that costs 1',
      'balance reply *': 'the balance is $1',
      'w1 -> g1 charge': 'charge 50',
      'charges the card #2': 'charges the card again',
      'charges the card': 'charges the card',
      'g1 -> w1 charge reply': 'done',
      'usage reply': 'not done',
    },
    notes: { 'balance reply #2': 'the 50 were never added' },
  },
] satisfies Figure<BillingContract>[];
