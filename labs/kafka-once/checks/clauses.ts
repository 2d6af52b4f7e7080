/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const PUBLISH_HEADING =
  'For `publish`, which is called for one order at a time, always in the same process';
const REPAIR_HEADING = 'After `repair`';
const CONSUME_HEADING = 'For `consume`, which joins the group `GROUP` under the name `member`';

export const clauses = defineClauses({
  memberEnds: {
    text: 'No function throws. `createOrders` returns within a minute, `repair` within three, and `consume` never. Only the first two may run tools or change a machine.',
    headline: 'consume runs until its process is ended.',
    kind: 'contract',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  confirmedLost: {
    when: PUBLISH_HEADING,
    text: 'When it has returned, the order is in the log, and its leader lets consumers read all of it. The order stays there when any one broker loses its disk.',
    headline:
      'An order is in the log when publish has returned, and stays when one broker is lost.',
    hint: 'what did the last answer promise: for which record, and on how many disks?',
    rules: {
      ordersReadable: {
        text: 'The partition has a leader, whose whole log can be read.',
        hint: 'who may lead, and are enough replicas in sync to commit?',
      },
    },
  },
  writtenTwice: {
    when: PUBLISH_HEADING,
    text: 'The log has each order once, in the order of the calls.',
    hint: 'how could the leader have known that it had this record already?',
  },
  publishStuck: {
    when: PUBLISH_HEADING,
    text: 'It may wait while a fault lasts. It returns within 30 s afterwards, also with one of three brokers gone.',
    headline: 'Orders are taken again after a fault, also with one broker lost.',
    hint: 'which broker is asked, what does it answer, and can sending the same again ever change that?',
  },
  threeInSync: {
    when: REPAIR_HEADING,
    text: 'All three brokers run. Within 30 s the partition has a leader, and three replicas in sync.',
    hint: 'what does the missing broker need before it can copy the log?',
  },
  bestCopyLost: {
    when: REPAIR_HEADING,
    text: 'Every order that any disk still had is in the log, at its old offset.',
    hint: 'who became the leader, and what does a follower do whose log is longer?',
  },
  safeNextTime: {
    text: '**What `createOrders` and `repair` leave behind lasts.** The topic has `unclean.leader.election.enable=false`, no shorter retention than the default, and no throttle. After `repair` it also has `min.insync.replicas=2`.',
    headline: 'The next day costs no acknowledged order, and stops nothing.',
  },
  bookedTwice: {
    when: CONSUME_HEADING,
    text: 'No order is booked twice.',
    hint: 'what could have told the ledger, at this very moment, that the order was done?',
  },
  orderSkipped: {
    when: CONSUME_HEADING,
    text: 'The orders of a partition are booked in turn, without a gap, also those that are older than the group.',
    hint: 'where did this member begin to read, and who had written down that offset?',
  },
  notAssigned: {
    when: CONSUME_HEADING,
    text: 'A member books only for partitions that the group has given to it at some time.',
    hint: 'under which names does it send heartbeats, and what do the answers say?',
  },
  memberIdle: {
    when: CONSUME_HEADING,
    text: 'Within 30 s an order is booked, and a member that joins or wakes has a share of the work.',
    hint: 'what does each member say in its heartbeats, and what does it do after a refusal?',
  },
});
