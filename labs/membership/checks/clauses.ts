/** The contract of the lab, from which the handout's list of rules is generated. */
import type { SimulatedClause } from 'faultlab';
import {
  CONVERGE_MS,
  CONVERGE_PARTITIONED_MS,
  LEAVE_MS,
  MESSAGES_MAX,
  PHI_THRESHOLD,
  TOLERATED_SILENCE_MS,
} from '../contract.ts';
import { formatTimeLimit } from '../feedback/format.ts';
import { groupOf } from './group.ts';
import {
  CONCURRENT_FAILURES_MAX,
  CRASHED_AT_LEAVE_MAX,
  GRADUAL_RISE,
  LONG_SILENCE_INTERVALS,
  RATE_WINDOW_MS,
  RECOVERY_MS,
  SHORT_SILENCE_INTERVALS,
  SLOW_MEMBER,
  WARM_UP_MS,
} from './limits.ts';
import { expectSteadyMessageRate } from './message-rate.ts';
import type { MembershipCluster, MembershipContract } from './types.ts';
import { freezeFaults } from './workload.ts';

const DETECTOR_HEADING = 'The detector (part A)';
const REPORTS_HEADING = 'Each report of a member, when it is made';
const PROGRESS_HEADING = 'The group';

export const clauses: readonly SimulatedClause<MembershipContract>[] = [
  {
    id: 'no-view',
    when: REPORTS_HEADING,
    text: 'It names a member, and one of the four states.',
  },
  {
    id: 'false-death',
    when: REPORTS_HEADING,
    text: `A member that others can reach is not declared dead. Nor is one that is silent for up to ${formatTimeLimit(TOLERATED_SILENCE_MS)}, and then runs for ${formatTimeLimit(RECOVERY_MS)} or longer (${formatTimeLimit(WARM_UP_MS)} after a restart).`,
  },
  {
    id: 'risen',
    when: REPORTS_HEADING,
    text: `From ${formatTimeLimit(CONVERGE_MS)} after a member is gone, no member reports it alive, however much later old news arrives. Members that have just started may.`,
  },
  {
    id: 'false-leave',
    when: REPORTS_HEADING,
    text: 'Only a member that has called `leave` is reported as `left`.',
  },
  {
    id: 'leaver-dead',
    when: REPORTS_HEADING,
    text: `A member that has left is not declared dead by those who were running when it left. That holds if it had been up for ${formatTimeLimit(WARM_UP_MS)} or since the run began, and the network is whole, also when up to ${CRASHED_AT_LEAVE_MAX} others have just crashed, or one crashes just afterwards.`,
  },
  {
    id: 'needless-doubt',
    when: REPORTS_HEADING,
    text: 'While single links are cut and no message is lost on the others, a member that others can reach is not suspected. Of any three other running members, at least one can then reach both ends of such a link.',
  },
  {
    id: 'blames-others',
    when: REPORTS_HEADING,
    text: `While each message from or to one member takes ${formatTimeLimit(SLOW_MEMBER.latencyMs)}, that member suspects others at most ${SLOW_MEMBER.suspicionsMax} times in ${formatTimeLimit(SLOW_MEMBER.forMs)}.`,
  },
  {
    id: 'agreement',
    when: PROGRESS_HEADING,
    rules: ['not-detected', 'not-back', 'not-known', 'leave-lost'],
    text: `All agree within ${formatTimeLimit(CONVERGE_MS)} after a member crashes, restarts, joins or leaves, or the network is whole again, however long it was cut. They have ${formatTimeLimit(CONVERGE_PARTITIONED_MS)} if a member has more than ${CONCURRENT_FAILURES_MAX} deaths to find. After a boot, the time counts from when the member can reach one of its \`peers\`.`,
    whileFaulty: expectAgreementUnderFaults,
    afterRecovery: expectRecovery,
  },
  {
    id: 'cut-unnoticed',
    when: PROGRESS_HEADING,
    text: `While the network is cut in parts, the members of each part agree within ${formatTimeLimit(CONVERGE_PARTITIONED_MS)}.`,
  },
  {
    id: 'leave-hangs',
    when: PROGRESS_HEADING,
    text: `\`leave\` resolves within ${formatTimeLimit(LEAVE_MS)}, also just after any number of others have crashed.`,
  },
  {
    id: 'chatty',
    when: PROGRESS_HEADING,
    text: `While nothing changes, each member sends at most ${MESSAGES_MAX} messages a second, requests and replies, on average over ${formatTimeLimit(RATE_WINDOW_MS)} or longer.`,
    afterRecovery: expectSteadyMessageRate,
  },
  {
    id: 'no-level',
    when: DETECTOR_HEADING,
    text: 'A suspicion is a number from 0 on; `Infinity` is allowed.',
  },
  {
    id: 'false-alarm',
    when: DETECTOR_HEADING,
    text: `After a silence of less than ${SHORT_SILENCE_INTERVALS} usual intervals, it is below ${PHI_THRESHOLD}.`,
  },
  {
    id: 'overlooked',
    when: DETECTOR_HEADING,
    text: `After a silence of ${LONG_SILENCE_INTERVALS} usual intervals, it is at least ${PHI_THRESHOLD}.`,
  },
  {
    id: 'suspicion-falls',
    when: DETECTOR_HEADING,
    text: 'It does not fall while the sender is silent.',
  },
  {
    id: 'asking-changes',
    when: DETECTOR_HEADING,
    text: 'Asking for it does not change it.',
  },
  {
    id: 'no-degrees',
    when: DETECTOR_HEADING,
    text: `When a sender that beats every ${GRADUAL_RISE.intervalMs} ms falls silent, it is above 1 at least ${GRADUAL_RISE.riseMs} ms before it reaches ${PHI_THRESHOLD}.`,
  },
];

function expectAgreementUnderFaults(cluster: MembershipCluster): void {
  freezeFaults(cluster);
  groupOf(cluster).expectStableAgreement();
}

/** Ends the faults of the workload step by step, so that each step has to end in agreement. */
function expectRecovery(cluster: MembershipCluster): void {
  const group = groupOf(cluster);
  expectAgreementUnderFaults(cluster);
  const pausedNodes = cluster.nodes.filter((node) => cluster.isPaused(node));
  if (pausedNodes.length > 0 || group.truth.isPartitioned) {
    group.stopLeavers();
    for (const node of pausedNodes) group.resume(node);
    group.heal();
    group.expectStableAgreement();
  }
  group.stopLeavers();
  group.bootAndExpectJoined(...cluster.nodes);
  group.crashAndExpectDetected(cluster.rng.pick(cluster.nodes));
}
