/**
 * The long suites, as command lines. Some run for every change. The others would take hours together, so they take
 * turns: each lab is in one turn.
 */
import { run } from './processes.mjs';

export const TURNS = 8;

export const ALWAYS = [
  'npx vitest run --no-isolate --maxWorkers=100% --tags-filter=long solutions scripts tla',
  ...['new-lab', 'students', 'gradescope', 'class', 'pack'].map(
    (name) => `node scripts/${name}.mjs`,
  ),
];

const npm = (name, args = '') => `npm run --silent ${name} -- ${args}`.trim();

const OF_THE_GRADER = [
  ...[22, 24, 26].map((version) => `node scripts/determinism.mjs ${version}`),
  npm('fuzz'),
  npm('bench', 'repeat memory'),
  ...['raft', 'kv-raft'].map((lab) => `npx lab hunt ${lab} --solution --seed 1 --for 40s`),
  npm('ts', 'scripts/verify/conformance.ts --every 4'),
];

/** All its bugs against all its scenarios take most of an hour: `npm run mutants`, by hand, when they change. */
const LONGEST = 'sharded-kv';
const seedsOf = (lab) =>
  lab === LONGEST ? '--seeds 1 --reference 2' : `--seeds 5 --reference ${process.env.SEEDS ?? 30}`;

/** Systems that only the turn of their lab fetches. */
const ON_THE_JVM = ['kafka', 'cassandra'];

/** The suites of a turn, 1 to `TURNS`: first those that would show a false accusation. */
export function suitesOf(turn) {
  const share = (all) => all.filter((_, i) => i % TURNS === turn - 1);
  const labs = JSON.parse(run(process.execPath, ['bin/lab.mjs', 'list', '--json']));
  const kindOf = ({ on }) => (on === 'simulation' || on === 'specification' ? on : 'servers');
  const on = (kind) => share(labs.filter((lab) => kindOf(lab) === kind).map(({ slug }) => slug));
  const jarsOf = (lab) => {
    const system = labs.find(({ slug }) => slug === lab).on;
    return ON_THE_JVM.includes(system) ? `sh scripts/setup/with-jars.sh ${system} ` : '';
  };
  return [
    ...on('simulation').map((lab) => npm('soundness', `--lab ${lab} ${seedsOf(lab)}`)),
    ...share(OF_THE_GRADER),
    ...on('servers').map((lab) => jarsOf(lab) + npm('servers', `--lab ${lab}`)),
    ...on('simulation').flatMap((lab) => (lab === LONGEST ? [] : npm('mutants', `--lab ${lab}`))),
  ];
}
