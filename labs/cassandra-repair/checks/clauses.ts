/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

const CLIENT = 'For `save` and `load`, which have only `cql`, and only on the node `via`';
const REPAIR = 'After `repair` has done what the ticket asks for, while no client reads or writes';

export const clauses: readonly Clause[] = [
  {
    id: 'finishes',
    text: 'No function throws. `save` and `load` return within a minute, and `repair` within five.',
    rules: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  {
    id: 'majority-serves',
    when: CLIENT,
    text: 'While `via` reaches two of three replicas, itself included, both succeed.',
  },
  {
    id: 'saved-alone',
    when: CLIENT,
    text: 'An order that was `saved` is in `shop.orders`, on two replicas.',
  },
  {
    id: 'honest-outcome',
    when: CLIENT,
    text: '`save` says `refused` if no replica was asked to store the order, and `unknown` if some may have it.',
  },
  {
    id: 'stale-read',
    when: CLIENT,
    text: 'A `load` that answers gives what was last saved, by whichever client. If it cannot know, it says `unavailable`.',
  },
  {
    id: 'ring-whole',
    when: REPAIR,
    text: 'The wanted members run, and a node that has left is stopped. Within 30 s the members see each other as up and normal, and nobody else.',
  },
  {
    id: 'acknowledged-lost',
    when: REPAIR,
    text: 'A read at `ALL` finds every acknowledged write.',
  },
  { id: 'deleted-back', when: REPAIR, text: 'A deleted row stays deleted.' },
  {
    id: 'replica-behind',
    when: REPAIR,
    text: 'Every replica has every write and every deletion, before anybody reads.',
  },
  { id: 'stray-copy', when: REPAIR, text: 'No member stores a row that it does not own.' },
  {
    id: 'schema-kept',
    when: REPAIR,
    text: 'The replication factor, the tables and their grace periods are as they were.',
  },
];
