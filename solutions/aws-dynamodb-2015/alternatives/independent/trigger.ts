/** The latest and shortest of cuts: it is the return of the network that makes servers ask. */
import type { Trigger } from './contract.ts';

export default [{ do: 'cut-network', share: 0.55, atMs: 90_000, forMs: 1 }] satisfies Trigger;
