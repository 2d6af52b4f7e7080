/** What `lab steer kv-server` offers. Leases depend on clocks, so all clocks advance together. */
import type { Steering } from 'faultlab';

const kvOperation = (kind: 'get' | 'put') => ({
  nodeKinds: ['c'],
  parts: ['B'],
  input: { kind, versionOffset: 0, hasCommonValue: false },
});

export const steering: Steering = {
  operations: {
    get: kvOperation('get'),
    put: kvOperation('put'),
    lock: { nodeKinds: ['c'], parts: ['C'], input: { turns: 1, restMs: 0 } },
    lease: { nodeKinds: ['c'], parts: ['D'] },
  },
};
