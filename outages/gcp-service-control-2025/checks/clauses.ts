/** The contract: what a trigger must show, and what a repair must keep. */

import { defineClauses } from 'faultlab';
import { percent } from '../../../labs/kit/format.ts';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { APPLIED_WITHIN_MS, RECOVERED_SHARE, SERVING_SHARE_MAX } from './limits.ts';

export const clauses = defineClauses({
  staysDown: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'For three minutes, from a minute after the trigger is over, **at most 5 %** of the tasks serve. If they are held back and then started in small groups, they come back.',
    rules: {
      comesBack: {
        text: `The goal: the region stays down: at most ${percent(SERVING_SHARE_MAX)} of the tasks serve.`,
        hint: 'how many tasks must start at the same time before none of them is ready in 30 s?',
      },
      noWayBack: {
        text: 'The goal: started in small groups, the tasks come back.',
        hint: 'what is still wrong with the data when the tasks are let go?',
      },
    },
  },
  restartStorm: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'It was a **policy** that crashed them. The tasks do the rest: the datastore is **at least 95 % busy**, with starts that are **killed before they end**, five or more per task.',
    rules: {
      otherCause: {
        text: 'The goal: it was a policy that crashed all tasks.',
        hint: 'which data does every task read, and what does it do with it?',
      },
      noHerd: {
        text: 'The goal: the datastore is busy all the time, with starts that are killed before they end.',
        hint: 'what is a read worth to a task that is killed before its last one?',
      },
    },
  },
  crash: {
    when: IN_FIX,
    text: '**No policy** crashes a task.',
    hint: 'which policy was this task given last, and what did `Check` do with it?',
  },
  wrongJudgements: {
    when: IN_FIX,
    text: 'A blank policy affects no other: while one of the twenty is blank, **94 %** of the judgements of serving tasks are still as the policies were meant.',
    hint: 'which policies did the tasks judge by, and where did they get them?',
  },
  lockedOut: {
    when: IN_FIX,
    text: 'A request far within the quota that was meant passes, on every task that serves.',
    hint: 'by which quota does this task judge, and where did it get that?',
  },
  oldPolicy: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'Every task follows a changed policy exactly, within **30 s**. A quota of 0 is valid, and lets no request pass.',
    headline: `A policy that is changed is followed within ${APPLIED_WITHIN_MS / 1000} s.`,
    hint: 'how does a task that serves learn of a changed policy?',
  },
  herd: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'After a crash, **95 %** of the tasks serve again within the time in the table below.',
    headline: `After a crash, ${percent(RECOVERED_SHARE)} of the tasks serve again in time.`,
    hint: 'how many tasks read at the same time, and what do the others wait for?',
  },
  slowStart: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'A task that crashes alone serves again within 30 s, however often it has crashed before.',
    hint: 'what does a task that starts alone wait for?',
  },
});
