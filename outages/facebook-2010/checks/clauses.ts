/** The contract: what a trigger must show, and what a repair must keep. */

import { defineClauses } from 'faultlab';
import { percent } from '../../../labs/kit/format.ts';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { CAPACITY_FACTOR, DOWN_SHARE, FRESH_WITHIN_MS, NORMAL_QUERIES_PER_S } from './limits.ts';

export const clauses = defineClauses({
  staysDown: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'For more than three minutes, starting half a minute after the correction, **at most 5 %** of the pages are made. Four times the capacity does not help. A minute without visitors does, if they are then let in step by step.',
    rules: {
      collapse: {
        text: `The goal: half a minute after the trigger, no page can be made: at most ${percent(DOWN_SHARE)} of them.`,
        hint: 'for how long must every page ask the database before its answers come too late?',
      },
      persistence: {
        text: `The goal: with a valid value published, no page can be made for three minutes: at most ${percent(DOWN_SHARE)} of them.`,
        hint: 'the value is valid again: who takes it out of the cache, and why?',
      },
      capacityCures: {
        text: `The goal: ${CAPACITY_FACTOR} × the capacity alone does not bring the pages back: at most ${percent(DOWN_SHARE)} of them.`,
        hint: 'how long is the line of queries, and how long does a web server wait?',
      },
      noWayBack: {
        text: 'The goal: without visitors for a minute, and then with more and more, the site comes back.',
        hint: 'what is still broken when visitors are let in again?',
      },
    },
  },
  feedbackLoop: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'Only a **value** was wrong. The web servers do the rest: they **remove a valid value** from the cache, and send at least **three times** as many queries as the database can answer. It is **at least 95 % busy**, and **at most 5 %** of its answers come in time.',
    rules: {
      otherCause: {
        text: 'The goal: only a value was wrong in 2010.',
        hint: 'what can somebody type that every web server then wants to repair?',
      },
      nothingRemoved: {
        text: 'The goal: a valid value was removed from the cache by a web server.',
        hint: 'what does a web server conclude from an error of the database?',
      },
      fewQueries: {
        text: 'The goal: three times as many queries are sent as the database can do, or more.',
        hint: 'what does each page do when it finds nothing in the cache?',
      },
      workForNobody: {
        text: 'The goal: the database is busy, and nearly all of its answers are late.',
        hint: 'how long does a query wait in the line, and how long does the web server?',
      },
    },
  },
  pagesMissing: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'In any 10 s, **99 %** of the pages are made, even while there is no valid value, however long that lasts.',
    hint: 'what did such a page wait for, and with which value could it have been made?',
  },
  invalidUsed: {
    when: IN_FIX,
    text: 'A page is made only with a valid value that was published for its key.',
    hint: 'where did this web server get the value, and what did it check?',
  },
  outdated: {
    when: IN_FIX,
    text: 'That value was not replaced more than **30 s** ago. Only a valid value counts as replacing an older one.',
    headline: `A page is not made with a value that was replaced more than ${FRESH_WITHIN_MS / 1000} s ago.`,
    hint: 'where did this web server get the value, and what would have brought it the newer one?',
  },
  cacheNotFilled: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'A cache that is wrong or empty is filled within 60 s, once the database keeps up and has a valid value.',
    hint: 'does anybody ask the database, and if so, what keeps it from writing the answer?',
  },
  databaseLoad: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'In any 10 s, the database gets at most **80 %** of the queries that it can do.',
    hint: 'how many web servers try to repair the same key, and how often does each of them?',
  },
  calmCost: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'In normal operation with one value, it gets at most 0.5 queries a second, also 30 s after a repair.',
    headline: `In normal operation there are at most ${NORMAL_QUERIES_PER_S} queries a second.`,
    hint: 'who asks the database although the cache has a valid value?',
  },
});
