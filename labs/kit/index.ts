/**
 * The helpers that labs share, imported as `faultlab/kit` by a lab outside the course. The course's
 * labs import individual files, so that each loads only what it uses.
 */
export * from './benchmarks.ts';
export * from './calls.ts';
export * from './calls-diagram.ts';
export * from './cases.ts';
export * from './clients.ts';
export * from './columns.ts';
export * from './episodes.ts';
export * from './etcd.ts';
export * from './event-swarm.ts';
export * from './exchanges.ts';
export * from './faults.ts';
export * from './files.ts';
export * from './format.ts';
export * from './history.ts';
export * from './log-diagram.ts';
export * from './nodes.ts';
export * from './outages.ts';
export * from './plans.ts';
export * from './postgres.ts';
export * from './postgres-next-day.ts';
export * from './raft-diagram.ts';
export * from './raft-goals.ts';
export * from './redis.ts';
export * from './redis-next-day.ts';
export * from './retries.ts';
export * from './sent-messages.ts';
export * from './short-histories.ts';
export * from './state-machines.ts';
export * from './store-diagnosis.ts';
export * from './store-requests.ts';
export * from './store-results.ts';
export * from './store-rules.ts';
export * from './store-trace.ts';
export * from './watch.ts';
