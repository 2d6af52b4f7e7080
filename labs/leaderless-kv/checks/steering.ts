/**
 * What `lab steer leaderless-kv` offers. `place` selects a node from the preference list of the
 * key.
 */
import type { Steering } from 'faultlab';

const hotKeyInput = (what: string) => ({ what, key: 'hot' });

export const steering: Steering = {
  operations: {
    get: { input: { ...hotKeyInput('get'), context: 'none' } },
    put: { input: hotKeyInput('put') },
    delete: { parts: ['E', 'F'], input: hotKeyInput('delete') },
  },
};
