/** What `lab steer replicated-kv` offers. */
import type { Steering } from 'faultlab';

const single = (kind: string) => ({ of: ['c'], input: { kinds: [kind], count: 1, valueBytes: 0 } });

export const steering: Steering = {
  operations: { put: single('put'), get: single('get'), read: { ...single('read'), parts: ['D'] } },
};
