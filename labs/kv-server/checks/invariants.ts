/** The invariants: what clients have heard, causality for locks and leases, and fencing. */

import type { Invariant, Scenario } from 'faultlab';
import { trackCausality } from './causality.ts';
import { recordClientLogs } from './client-log.ts';
import { recordLastPuts } from './last-puts.ts';
import { fencingInvariant } from './storage.ts';
import type { KvServerContract } from './types.ts';

/** The hunt whose clients call get and put themselves. */
export const KV_HUNT_ID = 'H1';

/** Creates the invariants of one run. */
export const invariants = ({ id }: Scenario<KvServerContract>): Invariant<KvServerContract>[] =>
  /^[AB]/.test(id) || id === KV_HUNT_ID
    ? [recordClientLogs()]
    : [recordLastPuts(), fencingInvariant(), trackCausality()];
