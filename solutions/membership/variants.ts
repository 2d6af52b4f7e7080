/**
 * Correct implementations that decide otherwise where the contract leaves it open. None may fail.
 */
import type { Variant } from 'faultlab';

const detector = (find: string, replace: string) => ({ file: 'detector.ts', find, replace });
const member = (find: string, replace: string) => ({ file: 'member.ts', find, replace });
const memberList = (find: string, replace: string) => ({ file: 'member-list.ts', find, replace });

/** A class of another file in place of ours. */
const detectorOf = (file: string, name: string) => [
  detector(
    '/**\n * An accrual',
    `export { ${name} as default } from './${file}';\n/**\n * An accrual`,
  ),
  detector('export default class', 'export class'),
];
const memberOf = (file: string, name: string) => [
  member('/**\n * SWIM', `export { ${name} as default } from './${file}';\n/**\n * SWIM`),
  member('export default class', 'export class'),
];

const variants: readonly Variant[] = [
  {
    name: 'heartbeat-counters',
    what: 'Intervals are normally distributed; members ask nothing, and gossip counts of heartbeats: alternatives/heartbeat-counters/solution.ts.',
    edit: [
      ...detectorOf('alternatives/heartbeat-counters/solution.ts', 'NormalDetector'),
      ...memberOf('alternatives/heartbeat-counters/solution.ts', 'CountingMember'),
    ],
  },
  {
    name: 'table-exchange',
    what: 'Suspicion goes by medians; members exchange tables of versions with each ping: alternatives/table-exchange/solution.ts.',
    edit: [
      ...detectorOf('alternatives/table-exchange/solution.ts', 'MedianDetector'),
      ...memberOf('alternatives/table-exchange/solution.ts', 'MergingMember'),
    ],
  },
  {
    name: 'random-targets',
    what: 'Whom to ping is drawn each time, not taken in turn.',
    edit: [member('return this.#round.pop();', 'return shuffled(live)[0];')],
  },
  {
    name: 'quick-suspicion',
    what: 'A suspicion times out after 4 s.',
    edit: [member('const SUSPECT_MS = 5000;', 'const SUSPECT_MS = 4000;')],
  },
  {
    name: 'patient-suspicion',
    what: 'A suspicion times out after 6 s.',
    edit: [member('const SUSPECT_MS = 5000;', 'const SUSPECT_MS = 6000;')],
  },
  {
    name: 'quick-periods',
    what: 'A ping every quarter of a second.',
    edit: [member('const PERIOD_MS = 400;', 'const PERIOD_MS = 250;')],
  },
  {
    name: 'slow-periods',
    what: 'A ping every half second.',
    edit: [member('const PERIOD_MS = 400;', 'const PERIOD_MS = 500;')],
  },
  {
    name: 'waits-long-always',
    what: 'An answer may take 800 ms, whatever the last ones took.',
    edit: [
      member('const ACK_MS = 80;', 'const ACK_MS = 800;'),
      member('Math.max(ACK_MS, 1.5 * this.#slowestMs)', 'ACK_MS'),
    ],
  },
  {
    name: 'tells-all',
    what: 'Each ping carries all news there is.',
    edit: [memberList('const PIGGYBACK_MAX = 32;', 'const PIGGYBACK_MAX = 1000;')],
  },
  {
    name: 'more-helpers',
    what: 'Five others are asked to try.',
    edit: [member('const HELPERS = 3;', 'const HELPERS = 5;')],
  },
];

export default variants;
