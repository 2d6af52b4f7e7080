/**
 * Correct stores that choose differently where the contract allows it. No scenario may fail them.
 */
import type { Variant } from 'faultlab';

const useClassFrom = (path: string, name: 'Ring' | 'Replica') => ({
  file: `${name.toLowerCase()}.ts`,
  find: `export default class ${name}`,
  replace: `export { ${name} as default } from './${path}';\nclass Unused`,
});
const inReplica = (find: string, replace: string) => ({ file: 'replica.ts', find, replace });
const expectedFailures = (ids: string, feature: string) =>
  Object.fromEntries(ids.split(' ').map((id) => [id, `${feature} is not built yet`]));

const variants: readonly Variant[] = [
  {
    name: 'per-version-clocks',
    what: 'Rendezvous hashing, a past for each version, a hint for each owner, retries, buckets: alternatives/per-version-clocks/solution.ts.',
    edit: [
      useClassFrom('alternatives/per-version-clocks/solution.ts', 'Ring'),
      useClassFrom('alternatives/per-version-clocks/solution.ts', 'Replica'),
    ],
  },
  {
    name: 'operation-based',
    what: 'Single puts with exact ranges, owners that fetch hints, messages that cannot be read: alternatives/operation-based/solution.ts.',
    edit: [useClassFrom('alternatives/operation-based/solution.ts', 'Replica')],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: sets of replaced puts, a queue of hints, owners that only pull.',
    edit: ['ring.ts', 'replica.ts'].map((name) => ({
      file: 'main.ts',
      find: `'./${name}'`,
      replace: `'./alternatives/independent/${name}'`,
    })),
  },
  {
    name: 'strict',
    what: 'The reference, but it throws when the grader breaks a promise of the contract.',
    edit: [
      { file: 'main.ts', find: "'./replica.ts'", replace: "'./alternatives/strict/replica.ts'" },
    ],
  },
  {
    name: 'patient',
    what: 'Long timeouts and rare rounds.',
    edit: [
      inReplica('TIMEOUT_MS = 250', 'TIMEOUT_MS = 900'),
      inReplica('ROUND_MS = 2000', 'ROUND_MS = 4500'),
    ],
  },
  {
    name: 'hasty',
    what: 'Short timeouts, many rounds, and a put that leaves before its own disk has it.',
    edit: [
      inReplica('TIMEOUT_MS = 250', 'TIMEOUT_MS = 200'),
      inReplica('ROUND_MS = 2000', 'ROUND_MS = 400'),
      inReplica('await saved;', ''),
      inReplica('return stored ?', 'await saved;\nreturn stored ?'),
    ],
  },
  {
    name: 'before-part-d',
    what: 'Parts B, C and F can be passed without anti-entropy.',
    edit: [inReplica('void this.#syncWith(peer, [ROOT]);', ';')],
    mayFail: expectedFailures(
      'D1 D2 D3 D4 D5 D6 D7 D8 E2 E4 E5 E8 E9 E10 H6 H7 H8 H9',
      'anti-entropy',
    ),
  },
];

export default variants;
