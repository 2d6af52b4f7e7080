/** The latest and shortest partition possible: servers renew when the network returns. */
import type { Trigger } from './contract.ts';

export default [{ do: 'cut-network', share: 0.55, atMs: 90_000, forMs: 1 }] satisfies Trigger;
