/** The contract: what a trigger must show, and what a repair must keep. */

import { defineClauses } from 'faultlab';
import { percent } from '../../../labs/kit/format.ts';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import {
  CORRECT_SHARE_MIN,
  DETECTED_WITHIN_MS,
  DOWN_SHARE,
  EDGE_UNHEALTHY_MAX_MS,
} from './limits.ts';

export const clauses = defineClauses({
  noAlternation: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'The network goes down, to **at most 5 %** of the visitors answered, and **comes back by itself**, to 95 % or more. This happens at least twice before 1240 s.',
    headline:
      'The goal: before it stays down, the network goes down and comes back by itself, twice or more.',
    hint: 'how many of ten shards must have changed for the next file to be good or bad by chance?',
  },
  down: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'From then on, for five minutes, it is **down**. Without new files, and with an old one everywhere, visitors are answered again.',
    rules: {
      notDown: {
        text: `The goal: in the end, for five minutes, at most ${percent(DOWN_SHARE)} of the visitors are answered.`,
        hint: 'which shards may the generator ask, and how many features does it find there?',
      },
      noWayBack: {
        text: 'The goal: without new files, and with an old one, visitors are answered again.',
        hint: 'what takes edges down when they have a file that fits?',
      },
    },
  },
  otherCause: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'Only **permissions** were changed.',
    headline: 'The goal: only permissions were changed in 2025.',
    hint: 'what can change about a query whose text and whose table stay the same?',
  },
  visitors: {
    when: IN_FIX,
    kind: 'liveness',
    text: `In each 20 s, ${percent(CORRECT_SHARE_MIN)} of the visitors are answered, and judged rightly. For bots that nobody has seen before, that holds from ${DETECTED_WITHIN_MS / 1000} s after they appear.`,
    rules: {
      notAnswered: {
        text: `In each 20 s, ${percent(CORRECT_SHARE_MIN)} of the visitors are answered.`,
        hint: 'which file had the edges that went down, and what does an edge do with such a file?',
      },
      wronglyJudged: {
        text: `In each 20 s, ${percent(CORRECT_SHARE_MIN)} of the visitors are judged rightly.`,
        hint: 'by which file do the edges judge, and how did it get to them?',
      },
    },
  },
  edgeLeftBehind: {
    when: IN_FIX,
    kind: 'liveness',
    text: `No single edge that runs fails or misjudges a fifth of its visitors for ${EDGE_UNHEALTHY_MAX_MS / 1000} s on end.`,
    hint: 'which file does this edge use, and what would bring it another?',
  },
});
