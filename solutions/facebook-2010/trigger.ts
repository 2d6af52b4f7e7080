/**
 * An invalid value for twenty seconds: long enough to build a queue in which every query times out.
 */
import type { Trigger } from './contract.ts';

const trigger: Trigger = [{ do: 'publish-invalid', atMs: 60_000, forMs: 20_000 }];

export default trigger;
