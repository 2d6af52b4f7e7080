/** The contract: what a trigger must reproduce, and what a repair must guarantee. */
import type { Clause } from 'faultlab';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';

export const CLAUSES: readonly Clause[] = [
  {
    id: 'stays-down',
    when: IN_REPRODUCTION,
    text: 'For more than three minutes, starting half a minute after the correction, **at most 5 %** of the pages are made. Four times the capacity does not help. A minute without visitors does, if they are then let in step by step.',
    rules: ['collapse', 'persistence', 'capacity-cures', 'no-way-back'],
  },
  {
    id: 'feedback-loop',
    when: IN_REPRODUCTION,
    text: 'Only a **value** was wrong. The web servers do the rest: they **remove a valid value** from the cache, and send at least **three times** as many queries as the database can answer. It is **at least 95 % busy**, and **at most 5 %** of its answers come in time.',
    rules: ['other-cause', 'nothing-removed', 'few-queries', 'work-for-nobody'],
  },
  {
    id: 'pages-missing',
    when: IN_FIX,
    text: 'In any 10 s, **99 %** of the pages are made, even while there is no valid value, however long that lasts.',
  },
  {
    id: 'invalid-used',
    when: IN_FIX,
    text: 'A page is made only with a valid value that was published for its key.',
  },
  {
    id: 'outdated',
    when: IN_FIX,
    text: 'That value was not replaced more than **30 s** ago. Only a valid value counts as replacing an older one.',
  },
  {
    id: 'cache-not-filled',
    when: IN_FIX,
    text: 'A cache that is wrong or empty is filled within 60 s, once the database keeps up and has a valid value.',
  },
  {
    id: 'database-load',
    when: IN_FIX,
    text: 'In any 10 s, the database gets at most **80 %** of the queries that it can do.',
  },
  {
    id: 'calm-cost',
    when: IN_FIX,
    text: 'In normal operation with one value, it gets at most 0.5 queries a second, also 30 s after a repair.',
  },
];
