/** What `lab steer mapreduce` offers. Tasks have leases, so all clocks advance together. */
import type { Steering } from 'faultlab';

export const steering: Steering = { operations: { job: { input: { words: 5 } } } };
