/** What `lab steer leaderless-kv` offers. `place` selects a node from the preference list of the key. */
import type { Steering } from 'faultlab';

const onOneKey = (what: string) => ({ what, key: 'hot' });

export const steering: Steering = {
  operations: {
    get: { input: { ...onOneKey('get'), context: 'none' } },
    put: { input: onOneKey('put') },
    delete: { parts: ['E', 'F'], input: onOneKey('delete') },
  },
};
