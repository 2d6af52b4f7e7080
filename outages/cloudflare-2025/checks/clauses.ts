/** The contract, from which the handout's rules are generated. `runChecked` checks part F. */
import type { Clause } from 'faultlab';
import { percent } from '../../../labs/kit/format.ts';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { CORRECT_SHARE_MIN, DETECTED_WITHIN_MS, EDGE_UNHEALTHY_MAX_MS } from './visitors.ts';

export const clauses: readonly Clause[] = [
  {
    id: 'flapping',
    when: IN_REPRODUCTION,
    text: 'The network goes down, to **at most 5 %** of the visitors answered, and **comes back by itself**, to 95 % or more. This happens at least twice before 1240 s.',
    rules: ['no-alternation'],
  },
  {
    id: 'down',
    when: IN_REPRODUCTION,
    text: 'From then on, for five minutes, it is **down**. Without new files, and with an old one everywhere, visitors are answered again.',
    rules: ['not-down', 'no-way-back'],
  },
  {
    id: 'permissions',
    when: IN_REPRODUCTION,
    text: 'Only **permissions** were changed.',
    rules: ['other-cause'],
  },
  {
    id: 'visitors',
    when: IN_FIX,
    text: `In each 20 s, ${percent(CORRECT_SHARE_MIN)} of the visitors are answered, and judged rightly. For bots that nobody has seen before, that holds from ${DETECTED_WITHIN_MS / 1000} s after they appear.`,
    rules: ['not-answered', 'wrongly-judged'],
  },
  {
    id: 'every-edge',
    when: IN_FIX,
    text: `No single edge that runs fails or misjudges a fifth of its visitors for ${EDGE_UNHEALTHY_MAX_MS / 1000} s on end.`,
    rules: ['edge-left-behind'],
  },
];
