/** The contract: what a trigger must show, and what a repair must keep. */

import { defineClauses } from 'faultlab';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { PLANS_MAX, REQUESTS_PER_S_MAX, STALE_MAX_MS } from './limits.ts';

const STALENESS_LIMIT = `${STALE_MAX_MS / 1000} s`;

export const clauses = defineClauses({
  noAddresses: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'At 220 s, and for three minutes from then on, some endpoint has **no addresses**. The enactors continue to try, and are **refused**. Once the records are repaired by hand, everything works.',
    rules: {
      noEmptyRecord: {
        text: 'The goal: endpoints are left without addresses.',
        hint: 'how old must a plan that is still being written be before somebody removes it?',
      },
      heals: {
        text: 'The goal: with every process running, endpoints stay without addresses for three minutes.',
        hint: 'what does the next round of an enactor do to an endpoint whose plan is gone?',
      },
      notStuck: {
        text: 'The goal: the enactors try again and again, and are refused.',
        hint: 'what does a change need to know about the previous plan?',
      },
      breaksAgain: {
        text: 'The goal: once the records are repaired by hand, everything works again.',
        hint: 'is your trigger over by then?',
      },
    },
  },
  race: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: "Every process runs, and nobody touched a plan by hand. When the endpoint was given its plan, that plan was **more than ten generations old**, and **another** enactor's clean-up has removed it.",
    rules: {
      otherCause: {
        text: 'The goal: every process ran, and nobody deleted a plan by hand.',
        hint: 'every process ran in 2025: what else can happen to one?',
      },
      noOldPlan: {
        text: 'The goal: the plan that was written last is more than ten generations old.',
        hint: 'how many plans come while an enactor stalls?',
      },
      noCleanUp: {
        text: 'The goal: another enactor has removed the plan, as its clean-up is meant to.',
        hint: 'who removes old plans, and when?',
      },
    },
  },
  emptyRecord: {
    when: IN_FIX,
    text: 'No enactor ever leaves an endpoint without addresses.',
    hint: 'which request left the endpoint without addresses, and what had its enactor checked?',
  },
  notMended: {
    when: IN_FIX,
    kind: 'liveness',
    text: `After somebody has deleted its plan by hand, an endpoint has addresses again within ${STALENESS_LIMIT}.`,
    hint: 'what makes an enactor change a record whose plan is gone?',
  },
  staleRecord: {
    when: IN_FIX,
    kind: 'liveness',
    text: `No endpoint has a plan that has been outdated for over ${STALENESS_LIMIT}, even for a moment, and even while other enactors stall or are gone.`,
    hint: 'which enactor was to bring the newer plan to this endpoint, and what did it do instead?',
  },
  plansKept: {
    when: IN_FIX,
    kind: 'liveness',
    text: `At most ${PLANS_MAX} plans are kept.`,
    hint: 'who removes the plans that nobody needs?',
  },
  tooManyRequests: {
    when: IN_FIX,
    kind: 'liveness',
    text: `Normal operation takes at most ${REQUESTS_PER_S_MAX} requests a second, on average over any minute.`,
    hint: 'which of these requests does a round need, and how often does an enactor begin one?',
  },
});
