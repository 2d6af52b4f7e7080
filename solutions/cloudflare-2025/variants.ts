/** The variants are other correct repairs, which the grader must accept. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const inBots = (find: string, replace: string) => ({ file: 'bots.ts', find, replace });
const inRollout = (find: string, replace: string) => ({ file: 'rollout.ts', find, replace });

const SEND_TO_REST = 'await this.#sendAll(edges.slice(CANARIES), file);';

const variants: readonly Variant[] = [
  {
    name: 'cleans-at-the-source',
    what: 'The generator leaves out what is there twice, or cannot be a weight; edges believe what they get.',
    edit: [
      inRollout(
        'async publish(file: FeatureFile): Promise<void> {',
        'async publish({ version, features }: FeatureFile): Promise<void> {\n    const byName = new Map(features.map((feature) => [feature.name, feature]));\n    const valid = [...byName.values()].filter(({ weight }) => weight > 0 && weight <= 100);\n    if (valid.length === 0 || valid.length > 20) return;\n    const file = { version, features: valid };',
      ),
      inBots(
        'const valid = features.filter(({ weight }) => weight > 0 && weight <= 100);',
        'const valid = features;',
      ),
      inBots('if (weights.size === 0 || weights.size > FEATURES_MAX) return;', ''),
    ],
  },
  {
    name: 'refuses-the-whole-file',
    what: 'A file with a weight that cannot be one is not used at all.',
    edit: [
      inBots(
        'if (weights.size === 0 || weights.size > FEATURES_MAX) return;',
        'const isSane = file.features.every(({ weight }) => weight > 0 && weight <= 100);\n    if (!isSane || weights.size === 0 || weights.size > FEATURES_MAX) return;',
      ),
    ],
  },
  {
    name: 'six-canaries',
    what: 'Twice as many edges try a file first.',
    edit: [inRollout('const CANARIES = 3;', 'const CANARIES = 6;')],
  },
  {
    name: 'other-canaries',
    what: 'The last edges try a file first, and do well when as little as a tenth of the visitors is blocked.',
    edit: [
      inRollout('edges.slice(0, CANARIES)', 'edges.slice(-CANARIES)'),
      inRollout('edges.slice(CANARIES)', 'edges.slice(0, -CANARIES)'),
      inRollout('const BLOCKED_MIN = 0.2;', 'const BLOCKED_MIN = 0.1;'),
    ],
  },
  {
    name: 'in-waves',
    what: 'A file goes to three edges, then to a third of all, and to the rest only when these do well, too.',
    edit: [
      {
        file: 'rollout.ts',
        find: SEND_TO_REST,
        replace:
          'const wave = edges.slice(CANARIES, edges.length / 3);\nawait this.#sendAll(wave, file);\nawait sleep(2500);\nif (await this.#areHealthy(wave)) await this.#sendAll(edges.slice(edges.length / 3), file);',
      },
    ],
  },
  {
    name: 'strict',
    what: 'The reference, which throws when the system breaks a promise about files.',
    edit: [
      inRollout(
        'const { edges } = this.#fleet;',
        `const { edges } = this.#fleet;
    if (file.version !== ++this.#version) throw new Error('file ' + file.version + ' is out of turn');
    const names = file.features.map(({ name }) => name);
    if (names.length > 4 * new Set(names).size) throw new Error('too many copies');
    if (file.version - (this.#lastGood?.version ?? 0) > 5) throw new Error('too many bad files');`,
      ),
      inRollout('readonly #fleet: Fleet;', 'readonly #fleet: Fleet;\n#version = 0;'),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: edges check nothing, and canaries are drawn by chance.',
    edit: useIndependentFix('bots.ts', 'rollout.ts'),
  },
  {
    name: 'scales-the-weights',
    what: 'Duplicates are added up, the weights are scaled back to 100, and a file with few features is refused.',
    edit: [
      { file: 'bots.ts', find: 'weights.size === 0', replace: 'weights.size < 6' },
      {
        file: 'bots.ts',
        find: 'return new Map(valid.map(({ name, weight }) => [name, weight]));',
        replace:
          'const total = valid.reduce((sum, { weight }) => sum + weight, 0);\nconst sums = new Map<string, number>();\nfor (const { name, weight } of valid) sums.set(name, (sums.get(name) ?? 0) + weight);\nreturn new Map([...sums].map(([name, sum]) => [name, (100 * sum) / total]));',
      },
    ],
  },
];

export default variants;
