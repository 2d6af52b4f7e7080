/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

const PUBLISH =
  'For `publish`, which is called for one order at a time, always in the same process';
const REPAIR = 'After `repair`';
const CONSUME = 'For `consume`, which joins the group `GROUP` under the name `member`';

export const clauses: readonly Clause[] = [
  {
    id: 'finishes',
    text: 'No function throws. `createOrders` returns within a minute, `repair` within three, and `consume` never. Only the first two may run tools or change a machine.',
    rules: ['member-ends', 'runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  {
    id: 'confirmed-lost',
    when: PUBLISH,
    text: 'When it has returned, the order is in the log, and its leader lets consumers read all of it. The order stays there when any one broker loses its disk.',
    rules: ['confirmed-lost', 'orders-readable'],
  },
  {
    id: 'written-twice',
    when: PUBLISH,
    text: 'The log has each order once, in the order of the calls.',
  },
  {
    id: 'publish-stuck',
    when: PUBLISH,
    text: 'It may wait while a fault lasts. It returns within 30 s afterwards, also with one of three brokers gone.',
  },
  {
    id: 'three-in-sync',
    when: REPAIR,
    text: 'All three brokers run. Within 30 s the partition has a leader, and three replicas in sync.',
  },
  {
    id: 'best-copy-lost',
    when: REPAIR,
    text: 'Every order that any disk still had is in the log, at its old offset.',
  },
  {
    id: 'safe-next-time',
    when: REPAIR,
    text: 'The topic has `min.insync.replicas=2`, and `unclean.leader.election.enable=false`.',
  },
  { id: 'booked-twice', when: CONSUME, text: 'No order is booked twice.' },
  {
    id: 'order-skipped',
    when: CONSUME,
    text: 'The orders of a partition are booked in turn, without a gap, also those that are older than the group.',
  },
  {
    id: 'not-assigned',
    when: CONSUME,
    text: 'A member books only for partitions that the group has given to it at some time.',
  },
  {
    id: 'member-idle',
    when: CONSUME,
    text: 'Within 30 s an order is booked, and a member that joins or wakes has a share of the work.',
  },
];
