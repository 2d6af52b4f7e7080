/** What `lab steer sharded-kv` offers. Clock offsets are bounded, so time passes for all at once. */
import type { Steering } from 'faultlab';

const single = (kind: string) => ({ input: { kinds: [kind], count: 1, keyCount: 2 } });

export const steering: Steering = {
  operations: {
    get: single('get'),
    append: single('append'),
    move: { ...single('move'), parts: ['C', 'D', 'E', 'F', 'G'] },
    snapshot: { ...single('snapshot'), parts: ['E'] },
    transact: { ...single('transact'), parts: ['F'] },
  },
};
