/** What `lab steer crdt` offers. */
import type { Steering } from 'faultlab';

export const steering: Steering = {
  operations: {
    publish: { of: ['g'], input: { suffix: '' } },
    add: { of: ['s'], input: { kind: 'add' } },
    remove: { of: ['s'], input: { kind: 'remove' } },
  },
};
