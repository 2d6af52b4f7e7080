/** The contract: what a trigger must show, and what a repair must keep. */
import type { SimulatedClause } from 'faultlab';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { expectNormalAgain } from './normal-operation.ts';
import { awaitRecovery } from './service.ts';
import type { RetryStormContract } from './types.ts';

const IN_NORMAL_OPERATION =
  'In normal operation, which resumes two minutes after a cut, with memberships of the usual size';

export const CLAUSES: readonly SimulatedClause<RetryStormContract>[] = [
  {
    id: 'stays-down',
    when: IN_REPRODUCTION,
    text: 'For three minutes, starting a minute after the trigger is over, **at most 5 %** of the servers are in service, though nothing is broken. Four times the capacity alone does not help. Adding it during a pause of a minute does.',
    rules: ['collapse', 'persistence', 'capacity-cures', 'no-way-back'],
  },
  {
    id: 'retry-storm',
    when: IN_REPRODUCTION,
    text: 'Only the network failed. The servers do the rest: they ask at **ten times** the usual rate or more, the metadata service is **at least 95 % busy**, and **at most 5 %** of its answers come in time.',
    rules: ['other-cause', 'amplification', 'work-for-nobody'],
  },
  {
    id: 'stale-membership',
    when: IN_FIX,
    text: 'A server whose membership is older than two periods (`ServerHandle.maxAgeMs`) is **never** in service.',
  },
  {
    id: 'recovery',
    when: IN_FIX,
    text: 'From **60 s** after the network is back, at least 99 % of the servers are in service.',
    afterRecovery: (cluster) => void awaitRecovery(cluster),
  },
  {
    id: 'lone-server',
    when: IN_FIX,
    text: 'A server that is cut off alone takes no other out of service, and is back within 60 s.',
    rules: ['others-suffer', 'gives-up'],
  },
  {
    id: 'calm-latency',
    when: IN_NORMAL_OPERATION,
    text: 'All servers are in service, and 99 % of the answers come within 1 s.',
    afterRecovery: expectNormalAgain,
  },
  {
    id: 'calm-cost',
    when: IN_NORMAL_OPERATION,
    text: 'The servers ask once a period, ±20 %.',
  },
];
