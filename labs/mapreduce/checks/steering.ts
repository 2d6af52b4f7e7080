/** What `lab steer mapreduce` offers. Tasks have leases, so time passes for all at once. */
import type { Steering } from 'faultlab';

export const steering: Steering = { operations: { job: { input: { words: 5 } } } };
