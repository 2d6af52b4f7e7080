/** What the grader calls: one file for each part. */
export { consume } from './consumer.ts';
export { createOrders, publish } from './producer.ts';
export { repair } from './runbook.ts';
