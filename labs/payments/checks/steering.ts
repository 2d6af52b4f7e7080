/** What `lab steer payments` offers. */
import type { Steering } from 'faultlab';

export const steering: Steering = { operations: { pay: { nodeKinds: ['s'] } } };
