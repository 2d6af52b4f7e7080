/** What `lab steer replicated-kv` offers. */
import type { Steering } from 'faultlab';

const singleOperation = (kind: string) => ({
  nodeKinds: ['c'],
  input: { kinds: [kind], count: 1, valueBytes: 0 },
});

export const steering: Steering = {
  operations: {
    put: singleOperation('put'),
    get: singleOperation('get'),
    read: { ...singleOperation('read'), parts: ['D'] },
  },
};
