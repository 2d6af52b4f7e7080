/** What `lab steer kv-server` offers. Leases depend on clocks, so time passes for all at once. */
import type { Steering } from 'faultlab';

const call = (kind: 'get' | 'put') => ({
  of: ['c'],
  parts: ['B'],
  input: { kind, versionOffset: 0, hasCommonValue: false },
});

export const steering: Steering = {
  operations: {
    get: call('get'),
    put: call('put'),
    lock: { of: ['c'], parts: ['C'], input: { turns: 1, restMs: 0 } },
    lease: { of: ['c'], parts: ['D'] },
  },
};
