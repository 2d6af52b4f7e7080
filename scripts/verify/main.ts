/**
 * `npm run verify`: the deep checks, which are too slow or too random for the gate. Several checks
 * run as jobs, each of which is this script with one check. CONTRIBUTING.md explains its use.
 */
import { randomInt } from 'node:crypto';
import { exitCodeOf } from '../../grader/results/report.ts';
import { runAndReport } from '../jobs/run.ts';
import { exitWithUsage, parseArguments, parsePositiveInteger, selectItems } from '../options.ts';
import { GROUPS } from './catalog.ts';
import { type Check, jobOf } from './check.ts';

/** Far from the seeds 1, 2, 3 … of the gate and of `lab grade`. */
const FRESH_SEED_RANGE = [1_000_000, 900_000_000] as const;

const { values, positionals } = parseArguments(
  'verify',
  {
    list: { type: 'boolean' },
    'first-seed': { type: 'string' },
    seeds: { type: 'string' },
    seconds: { type: 'string' },
    scenario: { type: 'string' },
    program: { type: 'string' },
    show: { type: 'boolean' },
  },
  { allowPositionals: true },
);
const { list, ...given } = values;

/** The checks of `all`, of a group, or the one that `group:check` names. */
async function checksNamed(name: string): Promise<readonly Check[]> {
  const [group] = name.split(':');
  const groups = selectItems('lab or group', GROUPS, 'name', name === 'all' ? undefined : group);
  const checks = (await Promise.all(groups.map((group) => group.checks()))).flat();
  if (name.includes(':')) return selectItems('check', checks, 'name', name);
  return checks.filter(({ isOnRequest }) => list || !isOnRequest);
}

/** An option that no check reads would seem to have worked. Only a seed can go to several. */
function refuseUnreadOptions(checks: readonly Check[]): void {
  for (const option of Object.keys(given) as (keyof typeof given)[]) {
    const readers = checks.filter(({ takes }) => takes?.includes(option)).map(({ name }) => name);
    if (readers.length === 0)
      exitWithUsage(`--${option} means nothing here`, 'the options that --list shows');
    if (checks.length > 1 && option !== 'first-seed')
      exitWithUsage(`--${option} needs a single check`, readers.join(', '));
  }
}

function printChecks(checks: readonly Check[]): void {
  for (const { name, claim, isOnRequest, takes = [] } of checks) {
    const notes = [...(isOnRequest ? ['only if named'] : []), ...takes.map((name) => `--${name}`)];
    console.log(`${name}  ${claim}${notes.length > 0 ? `\n    ${notes.join('  ')}` : ''}`);
  }
}

async function runChecks(checks: readonly Check[]): Promise<void> {
  refuseUnreadOptions(checks);
  const { seeds, seconds, 'first-seed': seed = `${randomInt(...FRESH_SEED_RANGE)}` } = given;
  const options = {
    ...given,
    'first-seed': parsePositiveInteger('first-seed', seed),
    seeds: seeds === undefined ? undefined : parsePositiveInteger('seeds', seeds),
    seconds: seconds === undefined ? undefined : parsePositiveInteger('seconds', seconds),
  };
  const seedOptionOf = ({ takes }: Check) =>
    takes?.includes('first-seed') ? `--first-seed ${seed}` : '';
  const [check] = checks;
  if (check === undefined || checks.length > 1)
    return runAndReport(checks.map((check) => jobOf(check, seedOptionOf(check))));
  console.log(`${check.name} ${seedOptionOf(check)}`);
  // Workers and servers may still hold the event loop.
  process.exit(exitCodeOf({ verdict: await check.run(options) }));
}

if (positionals.length === 0 && !list) {
  const names = ['all', ...GROUPS.map(({ name }) => name)];
  exitWithUsage('name what to verify, as in: npm run verify -- raft', names.join(', '));
}
const named = await Promise.all((positionals.length > 0 ? positionals : ['all']).map(checksNamed));
const checks = [...new Map(named.flat().map((check) => [check.name, check])).values()];
if (list) printChecks(checks);
else await runChecks(checks);
