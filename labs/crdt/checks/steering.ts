/** What `lab steer crdt` offers. */
import type { Steering } from 'faultlab';

export const steering: Steering = {
  operations: {
    publish: { nodeKinds: ['g'], input: { suffix: '' } },
    add: { nodeKinds: ['s'], input: { kind: 'add' } },
    remove: { nodeKinds: ['s'], input: { kind: 'remove' } },
  },
};
