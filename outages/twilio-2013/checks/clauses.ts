/** The contract: what a trigger must show, and what a repair must keep. */

import { defineClauses } from 'faultlab';
import { percent } from '../../../labs/kit/format.ts';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import {
  AFFECTED_SHARE_MIN,
  CHARGEABLE_BALANCE_MAX,
  EXTRA_CHARGES_MIN,
  RECOVERY_DEADLINE_MS,
  SETTLE_MS,
} from './limits.ts';

export const clauses = defineClauses({
  notEverybody: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'At its end, **nine of ten accounts** have been charged at least **five times too many**.',
    headline: `The goal: ${percent(AFFECTED_SHARE_MIN)} of the accounts have been charged at least ${EXTRA_CHARGES_MIN} times too many.`,
    hint: 'who is charged, and after whose answer? What would make it every account?',
  },
  configuration: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: "Only the store's configuration was wrong. Each charge is followed by a write that is **refused**, so **no usage is priced**: each account pays for its first one, which the journal gives out again. Once the configuration is right, cards are charged as often as before, and all usage is priced. But what was charged **does not show** in the balances.",
    rules: {
      otherCause: {
        text: 'The goal: the store was there, and nothing failed but its configuration.',
        hint: 'what was wrong with the store although it answered?',
      },
      notRefused: {
        text: 'The goal: each charge is followed by a write that the store refuses.',
        hint: 'why does the worker get no further after a charge?',
      },
      getsOn: {
        text: 'The goal: meanwhile no usage is priced: each account is charged for its first one, again and again.',
        hint: 'which usages does the journal hand out again?',
      },
      goesOn: {
        text: 'The goal: with the right configuration cards are charged about as often as before.',
        hint: 'what is still broken then?',
      },
      staysUnpriced: {
        text: 'The goal: all usage is priced in the end: calls and messages went on.',
        hint: 'does your trigger end?',
      },
      balancesRight: {
        text: `The goal: what was charged does not show in the balances of ${percent(AFFECTED_SHARE_MIN)} of the accounts.`,
        hint: 'where is the money that was charged?',
      },
    },
  },
  overcharge: {
    when: IN_FIX,
    text: `A card is charged only when its account has ${CHARGEABLE_BALANCE_MAX} or less left.`,
    hint: 'from which balance did the worker conclude that this charge was due?',
  },
  notRecharged: {
    when: IN_FIX,
    kind: 'liveness',
    text: `In normal operation no account has less than 0 left. Operation is normal again ${RECOVERY_DEADLINE_MS / 1000} s after a fault.`,
    hint: 'what was to recharge this account, and how far did that get?',
  },
  books: {
    when: IN_FIX,
    kind: 'liveness',
    text: `${SETTLE_MS / 1000} s after usage and faults have ended, all usage is priced, and the store says what each account has left.`,
    rules: {
      notPriced: {
        text: `All usage has been priced ${SETTLE_MS / 1000} s after the last of it.`,
        hint: 'how does a usage that is handed out again end, and how long may it pause?',
      },
      wrongBalance: {
        kind: 'safety',
        text: 'In the end the store says what each account has paid and not used.',
        hint: 'which usages and charges of this account has the store counted, and how often each?',
      },
    },
  },
  tooManyRequests: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'Normal operation takes at most 5 requests to the store per usage, and 3 to the gateway per charge.',
  },
});
