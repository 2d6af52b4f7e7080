/** The swarm: any faults of the envelope, overlapping and triggering each other. */
import { type Hunt, swarm } from 'faultlab';
import { waitForStoreRepair, watchCharges } from '../checks/balances.ts';
import { clauses } from '../checks/clauses.ts';
import { ENVELOPE, type StoreFault } from '../checks/envelope.ts';
import { FEW_ACCOUNTS, groundTruthOf } from '../checks/ground-truth.ts';
import type { BillingCluster, BillingContract } from '../checks/types.ts';

const DATA_SOURCES = {
  'without balances': 'nothing',
  'with old balances': 'dump',
  'with the right balances': 'file',
} as const;

const baseSwarm = swarm<BillingContract, StoreFault>({
  envelope: ENVELOPE,
  clauses,
  scale: {
    startMs: [1000, 40_000],
    windowMs: [10_000, 60_000, 120_000],
    operations: [2, 4, 10],
    faults: [2, 4, 8, 16],
  },
  prepare(cluster) {
    // The bugs are in charging, and low balances make charges happen during the faults.
    groundTruthOf(cluster, { accounts: FEW_ACCOUNTS, openingBalanceMax: 35 }).dumpStore();
    watchCharges(cluster);
  },
  operate(cluster, { restarts, when, forMs }) {
    const truth = groundTruthOf(cluster);
    const restart = () => truth.misconfigureStore(DATA_SOURCES[restarts], false, forMs);
    if (when === 'now') restart();
    else truth.onNextCharge = restart;
    return undefined;
  },
});

/** The swarm does not track the store's faults, so these must end before it checks recovery. */
export const randomFaults = {
  ...baseSwarm,
  run(cluster: BillingCluster): void {
    waitForStoreRepair(cluster);
    baseSwarm.run(cluster);
  },
};

export const hunts: readonly Hunt<BillingContract>[] = [
  {
    id: 'H1',
    title: 'under all faults of the contract, each charge that is due is made once',
    needs: ['F'],
    hint: 'which of the faults in the story does your code not expect?',
    ...randomFaults,
  },
];
