/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const CLIENT_CONDITION = 'For `save` and `load`, which have only `cql`, and only on the node `via`';
const REPAIR_CONDITION =
  'After `repair` has done what the ticket asks for, while no client reads or writes';

export const clauses = defineClauses({
  finishes: {
    text: 'No function throws. `save` and `load` return within a minute, and `repair` within five.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  majorityServes: {
    when: CLIENT_CONDITION,
    text: 'While `via` reaches two of three replicas, itself included, both succeed.',
    headline: 'While a node reaches two of three replicas, itself included, save and load succeed.',
    hint: 'for how many replicas does this statement wait?',
  },
  savedAlone: {
    when: CLIENT_CONDITION,
    text: 'An order that was `saved` is in `shop.orders`, on two replicas.',
    headline:
      'An order that was saved is in shop.orders, on two replicas, and later loads find it.',
  },
  honestOutcome: {
    when: CLIENT_CONDITION,
    text: '`save` says `refused` if no replica was asked to store the order, and `unknown` if some may have it.',
    hint: 'which errors has this call seen, and what does each say about the replicas?',
  },
  staleRead: {
    when: CLIENT_CONDITION,
    text: 'A `load` that answers gives what was last saved, by whichever client. If it cannot know, it says `unavailable`.',
  },
  ringWhole: {
    when: REPAIR_CONDITION,
    text: 'The wanted members run, and a node that has left is stopped. Within 30 s the members see each other as up and normal, and nobody else.',
    headline: 'The wanted members run, and see each other as up and normal, and nobody else.',
    hint: 'what does the ticket ask for, and what does nodetool status say on each node?',
  },
  acknowledgedLost: {
    when: REPAIR_CONDITION,
    text: 'A read at `ALL` finds every acknowledged write.',
    hint: 'which node had this row, which owns it now, and what should have carried it there?',
  },
  deletedBack: {
    when: REPAIR_CONDITION,
    text: 'A deleted row stays deleted.',
    hint: 'which node never heard of the deletion, and who still had the tombstone?',
  },
  replicaBehind: {
    when: REPAIR_CONDITION,
    text: 'Every replica has every write and every deletion, before anybody reads.',
    hint: 'was there a hint for this change, and has a repair covered its table and its range?',
  },
  strayCopy: {
    when: REPAIR_CONDITION,
    text: 'No member stores a row that it does not own.',
    hint: 'would the former owner hear of a deletion, and what if the range comes back to it?',
  },
  schemaKept: {
    when: REPAIR_CONDITION,
    text: 'The replication factor, the tables and their grace periods are as they were.',
    hint: 'what would this change do the next time that a node is away?',
  },
  lasts: {
    when: REPAIR_CONDITION,
    text: '**The repair lasts.** Every member has `auto_bootstrap` and hints on, and incremental backups off.',
    headline: 'What a repair has switched for its own sake is switched back.',
    hint: 'which step has changed this, and for how long was that needed?',
  },
});
