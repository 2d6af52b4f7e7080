/** Correct implementations that decide otherwise where the contract leaves it open. None may fail. */
import type { Variant } from 'faultlab';

const file = (name: string) => (find: string, replace: string) => ({ file: name, find, replace });
const gossip = file('gossip.ts');
const shared = file('shared.ts');

/** The class of another file in place of ours. */
const classOf = (of: string, name: string, from: string) => [
  file(of)('export default class', `export { ${name} as default } from './${from}';\nexport class`),
];

const variants: readonly Variant[] = [
  {
    name: 'second',
    what: 'Values keep their history, gossip is a graph, the text is a tree, and deltas are acknowledged: alternatives/second/solution.ts.',
    edit: [
      ...classOf('counter.ts', 'SecondCounter', 'alternatives/second/solution.ts'),
      ...classOf('set.ts', 'SecondSet', 'alternatives/second/solution.ts'),
      ...classOf('register.ts', 'SecondRegister', 'alternatives/second/solution.ts'),
      ...classOf('map.ts', 'SecondMap', 'alternatives/second/solution.ts'),
      ...classOf('gossip.ts', 'SecondGossip', 'alternatives/second/solution.ts'),
      ...classOf('text.ts', 'SecondText', 'alternatives/second/solution.ts'),
      ...classOf('shared.ts', 'SecondSharedSet', 'alternatives/second/solution.ts'),
      ...classOf('names.ts', 'SecondNames', 'alternatives/second/solution.ts'),
    ],
  },
  {
    name: 'third',
    what: 'Tags with tombstones, version vectors, logs that are pushed until they are acknowledged: alternatives/third/solution.ts.',
    edit: [
      ...classOf('counter.ts', 'ThirdCounter', 'alternatives/third/solution.ts'),
      ...classOf('set.ts', 'ThirdSet', 'alternatives/third/solution.ts'),
      ...classOf('register.ts', 'ThirdRegister', 'alternatives/third/solution.ts'),
      ...classOf('map.ts', 'ThirdMap', 'alternatives/third/solution.ts'),
      ...classOf('gossip.ts', 'ThirdGossip', 'alternatives/third/solution.ts'),
      ...classOf('text.ts', 'ThirdText', 'alternatives/third/solution.ts'),
    ],
  },
  {
    name: 'quick-gossip',
    what: 'Nodes compare notes twenty times a second, and replicas of the shared set ten times.',
    edit: [
      gossip('const PERIOD_MS = 200;', 'const PERIOD_MS = 50;'),
      shared('const PERIOD_MS = 250;', 'const PERIOD_MS = 100;'),
    ],
  },
  {
    name: 'slow-gossip',
    what: 'Nodes compare notes twice a second.',
    edit: [
      gossip('const PERIOD_MS = 200;', 'const PERIOD_MS = 400;'),
      shared('const PERIOD_MS = 250;', 'const PERIOD_MS = 400;'),
    ],
  },
  {
    name: 'short-memory',
    what: 'Only the last 20 changes of the shared set are kept; who has missed more gets the whole state.',
    edit: [shared('const CHANGES_MAX = 60;', 'const CHANGES_MAX = 20;')],
  },
  {
    name: 'last-name-owns',
    what: 'Of two leaders that have given a name, the one that comes last prevails; so does the lower life of a write.',
    edit: [
      file('names.ts')('mine.leader <= theirs.leader', 'mine.leader >= theirs.leader'),
      file('dots.ts')('b.number - a.number || (a.life', 'a.number - b.number || (a.life'),
    ],
  },
];

export default variants;
