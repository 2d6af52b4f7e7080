/** What a repair must withstand. The store keeps its data in memory, so its faults are inputs. */
import type { Envelope, WireMessage } from 'faultlab';

export const NODES = { j: 1, w: 3, s: 1, g: 1 };
export const FAULT_MS = 120_000;
export const DELAY_MAX_MS = 30_000;

export const STORE_FAULTS = [
  'with the right balances',
  'with old balances',
  'without balances',
] as const;

export type StoreFault = {
  /** How the store comes back, read-only. */
  readonly restarts: (typeof STORE_FAULTS)[number];
  /** A restart at a random time would hardly ever fall between a charge and its credit. */
  readonly when: 'now' | 'at the next charge';
  readonly forMs: number;
};

/** The journal's messages are spared, as it promises to keep the usages of an account in order. */
export const isBillingMessage = ({ method }: WireMessage) => method !== 'usage';

export const ENVELOPE: Envelope<StoreFault> = {
  sizes: [NODES],
  roles: { j: 'journal', w: 'worker', s: 'store', g: 'gateway' },
  faults: {
    crash: { nodeKinds: ['w'] },
    powerFailure: { nodeKinds: ['w'] },
    loss: { only: { text: 'billing messages', matches: isBillingMessage } },
    delay: { maxMs: DELAY_MAX_MS, only: { text: 'billing messages', matches: isBillingMessage } },
  },
  longestFaultMs: FAULT_MS,
  inputs: {
    restarts: STORE_FAULTS,
    when: ['now', 'at the next charge'],
    forMs: [FAULT_MS, 20_000, 3000, 100],
  },
  inputLabels: { restarts: 'The store restarts, at any point, and is read-only for a while' },
};
