/**
 * The entry point of CI, which runs the checks that gate a change; `.ci/run` and the GitHub
 * workflow call it. CONTRIBUTING.md explains it.
 *
 *     npm run ci                         always-run jobs, then due suites, then fresh seeds
 *     npm run ci -- --list               which deep suites are due
 *     npm run ci -- --due                only those, without a time limit
 *     npm run ci -- --suite raft,paxos   only these suites or labs; combines with --due
 */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { course } from '../../grader/lab/catalog.ts';
import { ROOT } from '../../grader/os/root.ts';
import { parseOptions, parseWholeNumber, selectNames } from '../options.ts';
import { executeJob, killRunningJobs } from './execute.ts';
import { Fingerprinter } from './fingerprint.ts';
import type { Job, JobResult, Suite } from './job.ts';
import { readPassCache, recordPass } from './pass-cache.ts';
import { alwaysRunJobs, deepSuites } from './plan.ts';
import { type Phase, type PhaseOptions, reseededJobs, runPhases } from './schedule.ts';
import { formatResult, summarize } from './summary.ts';

/** Fresh seeds stop this long after the start, so they never prolong a run past 30 minutes. */
const RESEEDED_DEADLINE_MS = 27 * 60_000;
/** The deadline for due suites. The summary lists the unfinished ones. */
const DUE_DEADLINE_MS = 72 * 60_000;
/** The deadline for retries. With the installation, CI stays within 90 minutes. */
const RETRY_DEADLINE_MS = 82 * 60_000;

const PASS_CACHE_FILE = join(ROOT, '.ci', 'passed.json');
const LOG_FOLDER = join(ROOT, '.lab', 'ci');

const options = parseOptions('ci', {
  list: { type: 'boolean', default: false },
  due: { type: 'boolean', default: false },
  suite: { type: 'string' },
  'server-jobs': { type: 'string', default: '2' },
});
const serverJobs = Math.max(1, parseWholeNumber('server-jobs', options['server-jobs']));

const labs = await Promise.all(course.map((entry) => entry.load()));
const allSuites = deepSuites(labs);
const passCache = readPassCache(PASS_CACHE_FILE);
const fingerprints = new Map<Job, string>();

const groupOf = ({ name }: Job) => name.split(':')[0] as string;

function selectSuites(): Suite[] {
  const knownNames = new Set([...allSuites.map(groupOf), ...allSuites.map(({ name }) => name)]);
  const names = selectNames('suite', [...knownNames], options.suite);
  return allSuites.filter((suite) => names.has(suite.name) || names.has(groupOf(suite)));
}

/** Fingerprints the suites, and returns those that are due. */
async function findDueSuites(suites: readonly Suite[]): Promise<Suite[]> {
  console.log(`Fingerprinting ${suites.length} deep suites`);
  const fingerprinter = new Fingerprinter();
  for (const suite of suites) fingerprints.set(suite, await fingerprinter.compute(suite));
  return suites.filter((suite) => fingerprints.get(suite) !== passCache[suite.name]?.fingerprint);
}

/** Records a suite that has passed, unless its inputs were edited while it ran. */
async function recordSuitePass({ job, seconds }: JobResult): Promise<void> {
  const suite = allSuites.find((candidate) => candidate === job);
  if (suite === undefined) return;
  const fingerprint = await new Fingerprinter().compute(suite);
  const names = allSuites.map(({ name }) => name);
  if (fingerprint === fingerprints.get(suite))
    recordPass(PASS_CACHE_FILE, suite.name, { fingerprint, seconds }, names);
  else console.log(`${suite.name} is not recorded: its inputs changed while it ran`);
}

async function runJob(job: Job, limitMs: number): Promise<JobResult> {
  console.log(`${'started'.padEnd(20)}${job.name}`);
  const result = await executeJob(job, { cwd: ROOT, logFolder: LOG_FOLDER, limitMs });
  console.log(formatResult(result));
  // The summary repeats this, but not after a retry that passes, nor if the run is cancelled.
  if (result.status === 'failed' || result.status === 'incomplete') console.log(result.outputTail);
  if (result.status === 'passed') await recordSuitePass(result);
  return result;
}

const schedule: PhaseOptions = {
  concurrency: { cpu: 1, core: availableParallelism(), servers: serverJobs },
  elapsedMs: () => performance.now(),
  expectedMs: ({ name }) => 1000 * (passCache[name.split(' ')[0] as string]?.seconds ?? 0),
  run: runJob,
};

/** Due suites wait for the always-run jobs, so that they cannot use up the time for a retry. */
async function phasesOfFullRun(dueSuites: readonly Job[]): Promise<Phase[]> {
  const mandatoryJobs = alwaysRunJobs(labs);
  const isExclusive = ({ lane }: Job) => lane === 'exclusive';
  const commit = await execa({ cwd: ROOT, reject: false })`git rev-parse HEAD`;
  return [
    { jobs: mandatoryJobs.filter(isExclusive) },
    { jobs: mandatoryJobs.filter((job) => !isExclusive(job)), retryDeadlineMs: RETRY_DEADLINE_MS },
    { jobs: dueSuites, deadlineMs: DUE_DEADLINE_MS, retryDeadlineMs: RETRY_DEADLINE_MS },
    {
      jobs: reseededJobs(allSuites, commit.failed ? '0' : commit.stdout),
      deadlineMs: RESEEDED_DEADLINE_MS,
    },
  ];
}

for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
process.on('exit', killRunningJobs);

const selectedSuites = selectSuites();
const dueSuites = await findDueSuites(selectedSuites);
if (options.list) {
  for (const { name } of dueSuites) console.log(`due  ${name}`);
  console.log(`${dueSuites.length} of ${selectedSuites.length} deep suites are due`);
} else {
  console.log(`${dueSuites.length} are due. The output of each job goes to .lab/ci/`);
  const isPartial = options.due || options.suite !== undefined;
  const phases = isPartial
    ? [{ jobs: options.due ? dueSuites : selectedSuites }]
    : await phasesOfFullRun(dueSuites);
  const results = await runPhases(phases, schedule);
  const unfinishedResults = results.filter(
    ({ job, status }) => status !== 'passed' && status !== 'failed' && fingerprints.has(job),
  );
  const { lines, exitCode } = summarize(
    results,
    unfinishedResults.map(({ job }) => job.name),
  );
  console.log(lines.join('\n'));
  process.exitCode = exitCode;
}
