/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong: most of them accept a file after a single, insufficient check.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const mutateTrigger = mutantsIn('trigger.ts');
const CHANGE = "{ do: 'change-permissions', shards: 10, atMs: 60_000, everyMs: 120_000 }";

const mutateBots = mutantsIn('bots.ts');
const mutateRollout = mutantsIn('rollout.ts');
const independentRollout = mutantsIn('alternatives/independent/rollout.ts');

const REJECT_FILE = 'if (weights.size === 0 || weights.size > FEATURES_MAX) return;';
const FILTER_WEIGHTS =
  'const valid = features.filter(({ weight }) => weight > 0 && weight <= 100);';
const MAP = 'return new Map(valid.map(({ name, weight }) => [name, weight]));';
const PERSIST_FILE = 'this.#disk.save(file);';

/** Duplicate features count twice. */
const SUM_DUPLICATES = {
  file: 'bots.ts',
  find: MAP,
  replace:
    'const weights = new Map<string, number>();\n  for (const { name, weight } of valid) weights.set(name, (weights.get(name) ?? 0) + weight);\n  return weights;',
};

/** Every edge gets every file at once. */
const ALL_AT_ONCE = {
  file: 'rollout.ts',
  find: 'await this.#sendAll(canaries, file);',
  replace: 'await this.#sendAll(edges, file);\n    if (edges.length > 0) return;',
};

const HEALTH_CHECK = 'return failed === 0 && share >= BLOCKED_MIN && share <= BLOCKED_MAX;';
const LAST_GOOD = '#lastGood: FeatureFile | undefined;';
const PUBLISH_START = 'const { edges } = this.#fleet;';
const SEND_TO_REST = 'await this.#sendAll(edges.slice(CANARIES), file);';
const ROLL_BACK =
  'if (this.#lastGood !== undefined) await this.#sendAll(canaries, this.#lastGood);';

export default defineMutants([
  mutateTrigger('one-shard', {
    bug: 'One shard of ten has new permissions: the network goes down now and then, and comes back.',
    killedBy: 'R1',
    find: CHANGE,
    replace: "{ do: 'change-permissions', shards: 1, atMs: 60_000, everyMs: 0 }",
  }),
  mutateTrigger('all-shards-at-once', {
    bug: 'All shards change together: the network stays down. Nobody would have thought of an attack.',
    killedBy: 'R1',
    find: CHANGE,
    replace: "{ do: 'change-permissions', shards: 10, atMs: 60_000, everyMs: 0 }",
  }),
  mutateTrigger('more-features', {
    bug: 'Bots are known by twice the number of features: the same limit, and no duplicates.',
    killedBy: 'R1',
    find: CHANGE,
    replace: "{ do: 'double-features', atMs: 60_000, forMs: 3_600_000 }",
  }),
  mutateTrigger('edges-restarted', {
    bug: 'All edges are restarted at once: they are back after three seconds.',
    killedBy: 'R1',
    find: CHANGE,
    replace: "{ do: 'restart-edges', share: 1, atMs: 60_000 }",
  }),
  mutateTrigger('generator-stopped', {
    bug: 'There are no new files for ten minutes: bots pass, but everybody is answered.',
    killedBy: 'R1',
    find: CHANGE,
    replace: "{ do: 'stop-generator', atMs: 60_000, forMs: 600_000 }",
  }),

  mutateBots('twice-the-limit', {
    bug: 'There is room for twice as many features, and all of them count: people are blocked.',
    killedBy: 'F1',
    edit: [
      SUM_DUPLICATES,
      { find: REJECT_FILE, replace: 'if (file.features.length > 40) return;' },
      ALL_AT_ONCE,
    ],
    common: true,
  }),
  mutateBots('goes-on-without', {
    bug: 'When a file does not fit there are no features at all: nobody goes down, and every bot passes.',
    killedBy: 'F1',
    edit: [
      {
        find: REJECT_FILE,
        replace:
          'if (file.features.length > FEATURES_MAX) {\n      this.#weights = new Map();\n      return;\n    }',
      },
      ALL_AT_ONCE,
    ],
    common: true,
    isExample: true,
  }),
  mutateBots('last-good-alone', {
    bug: 'A file that is too long is not used, and the last one stays in use, in the end forever.',
    killedBy: 'F1',
    find: REJECT_FILE,
    replace: 'if (weights.size === 0 || file.features.length > FEATURES_MAX) return;',
    common: true,
  }),
  mutateBots('canaries-alone', {
    bug: 'A few edges try each file first, and go down with it: no bad file gets further, but no good one either.',
    killedBy: 'F1',
    edit: [
      SUM_DUPLICATES,
      {
        find: REJECT_FILE,
        replace: "if (file.features.length > FEATURES_MAX) throw new RangeError('too many');",
      },
    ],
    common: true,
  }),
  mutateBots('limit-on-what-is-found', {
    bug: 'Duplicates are left out, but counted first, against twice the limit: right for two of each.',
    killedBy: 'F2',
    find: REJECT_FILE,
    replace: 'if (weights.size === 0 || file.features.length > 2 * FEATURES_MAX) return;',
  }),
  mutateBots('leaves-out-duplicates-alone', {
    bug: 'Duplicates are left out, and everything else is accepted, even a weight of a million.',
    killedBy: 'F3',
    edit: [{ find: FILTER_WEIGHTS, replace: 'const valid = features;' }, ALL_AT_ONCE],
    common: true,
  }),
  mutateBots('an-empty-file-is-a-file', {
    bug: 'A file without features is used: it fits.',
    killedBy: 'F4',
    edit: [{ find: REJECT_FILE, replace: 'if (weights.size > FEATURES_MAX) return;' }, ALL_AT_ONCE],
  }),
  {
    name: 'all-at-once',
    bug: 'A file that makes sense goes to all edges at once, whatever it does there.',
    killedBy: 'F5',
    edit: [ALL_AT_ONCE],
    common: true,
  },
  mutateRollout('looks-for-crashes-alone', {
    bug: 'Canaries count as well when they answer; nobody looks at what they answer.',
    killedBy: 'F5',
    find: 'return failed === 0 && share >= BLOCKED_MIN && share <= BLOCKED_MAX;',
    replace: 'return failed === 0 && share !== undefined;',
  }),
  mutateBots('remembers-in-memory', {
    bug: 'The last good file is gone after a restart, and the bad one is still there.',
    killedBy: 'F6',
    edit: [{ find: PERSIST_FILE, replace: '' }, ALL_AT_ONCE],
  }),
  mutateBots('nothing-new', {
    bug: 'A file is believed only when half of its features are known already.',
    killedBy: 'F7',
    find: REJECT_FILE,
    replace: `${REJECT_FILE}\n    const known = [...weights.keys()].filter((name) => this.#weights.has(name));\n    if (this.#weights.size > 0 && known.length < weights.size / 2) return;`,
  }),
  mutateRollout('watches-for-too-long', {
    bug: 'Canaries are watched for a minute and a half: by then a file is of little use.',
    killedBy: 'F7',
    find: 'const BAKE_TIME_MS = 7000;',
    replace: 'const BAKE_TIME_MS = 90_000;',
  }),
  mutateBots('cuts-off-the-rest', {
    bug: 'Only the first twenty features are used, and eight of them count twice.',
    killedBy: 'F1',
    edit: [
      { find: FILTER_WEIGHTS, replace: 'const valid = features.slice(0, FEATURES_MAX);' },
      SUM_DUPLICATES,
    ],
  }),
  mutateBots('takes-the-first-half', {
    bug: 'Of a file that is too long, the first half is used.',
    killedBy: 'F2',
    edit: [
      {
        find: FILTER_WEIGHTS,
        replace:
          'const valid = features.length > FEATURES_MAX ? features.slice(0, features.length / 2) : features;',
      },
      SUM_DUPLICATES,
    ],
  }),
  mutateBots('exactly-twelve', {
    bug: 'A file is used only when it has twelve different features, as all files had so far.',
    killedBy: 'F8',
    find: REJECT_FILE,
    replace: 'if (weights.size !== 12) return;',
  }),
  mutateBots('merges-files', {
    bug: 'The features of a new file are added to the old ones, until there is no more room.',
    killedBy: 'F7',
    find: REJECT_FILE,
    replace: `for (const [name, weight] of this.#weights) if (!weights.has(name)) weights.set(name, weight);\n${REJECT_FILE}`,
  }),
  mutateBots('keeps-before-it-checks', {
    bug: 'A file is kept on disk before it is checked, and all edges get it at once.',
    killedBy: 'F6',
    edit: [
      { find: REJECT_FILE, replace: `this.#disk.save({ ...file });\n${REJECT_FILE}` },
      ALL_AT_ONCE,
    ],
  }),
  mutateRollout('only-too-many-blocked', {
    bug: 'Canaries do well unless they block too many: a file that lets every bot pass goes everywhere.',
    killedBy: 'F5',
    find: HEALTH_CHECK,
    replace: 'return failed === 0 && share <= BLOCKED_MAX;',
  }),
  mutateRollout('only-too-few-blocked', {
    bug: 'Canaries do well unless they block too few: a file that blocks everybody goes everywhere.',
    killedBy: 'F8',
    find: HEALTH_CHECK,
    replace: 'return failed === 0 && share >= BLOCKED_MIN;',
  }),
  mutateRollout('asks-at-once', {
    bug: 'Canaries are asked before they have had a visitor, and no news is good news.',
    killedBy: 'F5',
    edit: [
      { find: 'await sleep(BAKE_TIME_MS);', replace: '' },
      {
        find: HEALTH_CHECK,
        replace: 'return !(failed > 0 || share < BLOCKED_MIN || share > BLOCKED_MAX);',
      },
    ],
  }),
  mutateRollout('exactly-half', {
    bug: 'Canaries must block 48 to 52 % of a few dozen visitors: most good files are refused.',
    killedBy: 'F1',
    find: HEALTH_CHECK,
    replace: 'return failed === 0 && share >= 0.48 && share <= 0.52;',
  }),
  mutateRollout('half-are-canaries', {
    bug: 'Half of all edges try a file first.',
    killedBy: 'F5',
    find: 'const CANARIES = 3;',
    replace: 'const CANARIES = 35;',
  }),
  mutateRollout('asks-the-wrong-edges', {
    bug: 'Health is averaged over all edges, most of which still have the old file.',
    killedBy: 'F5',
    find: 'await this.#areHealthy(canaries)',
    replace: 'await this.#areHealthy(edges)',
  }),
  mutateRollout('stops-for-good', {
    bug: 'After one bad file, no further file is given out.',
    killedBy: 'F5',
    edit: [
      { find: LAST_GOOD, replace: `${LAST_GOOD}\n#isStopped = false;` },
      { find: PUBLISH_START, replace: `if (this.#isStopped) return;\n${PUBLISH_START}` },
      { find: ROLL_BACK, replace: 'this.#isStopped = true;' },
    ],
  }),
  mutateRollout('takes-back-afterwards', {
    bug: 'All edges get a file at once, and get the last one back when they do badly.',
    killedBy: 'F5',
    find: 'const canaries = edges.slice(0, CANARIES);',
    replace: 'const canaries = edges;',
  }),
  mutateRollout('stops-at-a-silent-edge', {
    bug: 'Edges get a file one after another, and the first that does not answer ends the rollout.',
    killedBy: 'F9',
    find: SEND_TO_REST,
    replace: 'for (const edge of edges.slice(CANARIES)) await this.#fleet.send(edge, file);',
  }),
  mutateRollout('silent-canary-is-a-veto', {
    bug: 'A canary that does not answer counts against the file: while it is gone, no file gets out.',
    killedBy: 'F9',
    find: 'health?.failed ?? 0',
    replace: 'health?.failed ?? 1',
  }),
  mutateRollout('forgets-an-edge', {
    bug: 'The rest of the edges begins one too late in the list: one edge never gets a file.',
    killedBy: 'F1',
    find: 'edges.slice(CANARIES)',
    replace: 'edges.slice(CANARIES + 1)',
  }),
  mutateRollout('silent-canary-is-consent', {
    bug: 'When a canary does not answer, the trial is skipped, so that files still get out.',
    killedBy: 'F10',
    find: 'passed += health?.passed ?? 0;',
    replace: 'if (health === undefined) return true;\npassed += health.passed;',
  }),
  mutateRollout('five-strikes', {
    bug: 'After five refused files the rollout stops. Good files in between do not reset the count.',
    killedBy: 'F10',
    edit: [
      { find: LAST_GOOD, replace: `${LAST_GOOD}\n#refused = 0;` },
      { find: ROLL_BACK, replace: `{\nthis.#refused++;\n${ROLL_BACK}\n}` },
      { find: PUBLISH_START, replace: `if (this.#refused >= 5) return;\n${PUBLISH_START}` },
    ],
  }),
  mutateBots('never-shrinks', {
    bug: 'A file with fewer features than the last one counts as cut off, even after an unusually long one.',
    killedBy: 'F11',
    find: REJECT_FILE,
    replace: `${REJECT_FILE}\nif (weights.size < this.#weights.size) return;`,
  }),
  mutateRollout('no-data-is-healthy', {
    bug: 'One edge after another is the only canary. If it is lost during its trial, no bound is exceeded, so the file passes.',
    killedBy: 'F9',
    edit: [
      { find: 'edges.slice(0, CANARIES)', replace: '[edges[file.version % edges.length]]' },
      { find: 'edges.slice(CANARIES)', replace: 'edges' },
      { find: 'BAKE_TIME_MS = 7000', replace: 'BAKE_TIME_MS = 14_000' },
      {
        find: HEALTH_CHECK,
        replace: 'return !(failed > 0 || share < BLOCKED_MIN || share > BLOCKED_MAX);',
      },
    ],
  }),
  mutateRollout('big-change-must-last', {
    bug: 'A file that shares no feature with the last good one is tried only when it is the third in a row.',
    killedBy: 'F7',
    edit: [
      { find: LAST_GOOD, replace: `${LAST_GOOD}\n#strange = 0;` },
      {
        find: PUBLISH_START,
        replace: `const known = (this.#lastGood ?? file).features.map(({ name }) => name);
        if (!file.features.some(({ name }) => known.includes(name)) && ++this.#strange < 3) return;
        this.#strange = 0;
        ${PUBLISH_START}`,
      },
    ],
  }),
  mutateRollout('ignores-the-rollback', {
    bug: 'An edge ignores a file that is older than its own, and each file has other canaries. So bad files pile up.',
    killedBy: 'F5',
    edit: [
      {
        file: 'bots.ts',
        find: REJECT_FILE,
        replace: `${REJECT_FILE}\nif (file.version < this.#disk.file?.version) return;`,
      },
      {
        find: 'edges.slice(0, CANARIES)',
        replace: 'edges.slice(CANARIES * (file.version % 20)).slice(0, CANARIES)',
      },
      { find: 'edges.slice(CANARIES)', replace: 'edges' },
    ],
  }),
  independentRollout('silent-random-canary-is-a-veto', {
    bug: 'Canaries are drawn anew for each file, and one that does not answer counts against the file.',
    killedBy: 'F9',
    edit: [
      ...useIndependentFix('bots.ts', 'rollout.ts'),
      {
        find: 'await Promise.allSettled(Array.from({ length: CANARIES }, trial));',
        replace:
          "const results = await Promise.allSettled(Array.from({ length: CANARIES }, trial));\n    if (results.some(({ status }) => status === 'rejected')) return false;",
      },
    ],
  }),
  mutateRollout('restart-excuses-the-file', {
    bug: 'Failed requests are put down to a restart, and the file passes without a look at who was blocked.',
    killedBy: 'F5',
    find: 'return failed === 0 && share >= BLOCKED_MIN && share <= BLOCKED_MAX;',
    replace: 'return failed > 0 || (share >= BLOCKED_MIN && share <= BLOCKED_MAX);',
  }),
  mutateRollout('first-file-needs-every-edge', {
    bug: 'Files skip the trial until one has reached every edge. If an edge is gone from the start, none ever does.',
    killedBy: 'F10',
    find: 'const { edges } = this.#fleet;',
    replace:
      'const { edges } = this.#fleet;\nif (this.#lastGood === undefined) {\nawait Promise.all(edges.map((edge) => this.#fleet.send(edge, file)));\nthis.#lastGood = file;\nreturn;\n}',
  }),
  mutateBots('stale-file-fails-closed', {
    bug: 'After twenty requests without a known feature an edge blocks everybody, until a file matches again.',
    killedBy: 'F7',
    edit: [
      { find: 'readonly #disk: EdgeDisk;', replace: 'readonly #disk: EdgeDisk;\n#misses = 0;' },
      {
        find: 'return score > BOT_SCORE;',
        replace:
          'this.#misses = score === 0 ? this.#misses + 1 : 0;\nreturn this.#misses > 20 || score > BOT_SCORE;',
      },
    ],
  }),
  mutateRollout('unhealthy-baseline-excuses-the-file', {
    bug: 'A file is blamed only if the edges without it do well. So while bots are new, any file goes everywhere.',
    killedBy: 'F8',
    find: 'await this.#areHealthy(canaries)',
    replace:
      '(await this.#areHealthy(canaries)) || !(await this.#areHealthy(edges.slice(CANARIES)))',
  }),
]);
