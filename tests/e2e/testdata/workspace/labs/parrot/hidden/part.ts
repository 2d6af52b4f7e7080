import type { Part, Scenario } from 'faultlab';
import { repeats } from '../repeats.ts';

export const part: Part<Scenario> = {
  id: 'B',
  title: 'Hidden',
  scenarios: [{ ...repeats('B1', 'open sesame', 40), hidden: true }],
};
