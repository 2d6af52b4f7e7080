/**
 * What `lab steer sharded-kv` offers. Clock offsets are bounded, so time passes for all at once.
 */
import type { Steering } from 'faultlab';

const singleOperation = (kind: string) => ({ input: { kinds: [kind], count: 1, keyCount: 2 } });

export const steering: Steering = {
  operations: {
    get: singleOperation('get'),
    append: singleOperation('append'),
    move: { ...singleOperation('move'), parts: ['C', 'D', 'E', 'F', 'G'] },
    snapshot: { ...singleOperation('snapshot'), parts: ['E'] },
    transact: { ...singleOperation('transact'), parts: ['F'] },
  },
};
