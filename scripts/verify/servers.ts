/**
 * The contract of the labs and outages on real servers: the solution and other correct ones pass, the
 * skeleton scores nothing and breaks nothing, whoever refuses or throws earns nothing, every mutant is killed
 * by the scenario that it names, and nothing is left behind. `npm run servers [-- --lab SLUG --mutant NAME --repeat 20 --show]`; with
 * `--repeat` only the solution, with `--mutant` only that mutant or correct variant, with `--idle` only those
 * that do no work. `--jobs` says how many clusters run at a time, `--system` takes the labs of one system.
 */

import { join } from 'node:path';
import { createColors } from 'picocolors';
import { grade } from '../../grader/grading/grade.ts';
import type { GradeOptions } from '../../grader/grading/options.ts';
import type { CatalogEntry } from '../../grader/lab/catalog.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isOnServers, type ServerLab } from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';
import { failureLines } from '../../grader/report/terminal.ts';
import type { Report } from '../../grader/results/report.ts';
import { findBackend } from '../../grader/servers/backend.ts';
import { type Backend, inWords } from '../../grader/servers/harness/machines/machine.ts';
import { clusterFolders, thisProcess } from '../../grader/servers/harness/machines/registry.ts';
import { SYSTEM_NAMES } from '../../grader/servers/systems.ts';
import { chosen, readOptions, wholeNumber } from '../options.ts';
import { withIdle } from './no-op.ts';

const values = readOptions('servers', {
  system: { type: 'string' },
  lab: { type: 'string' },
  mutant: { type: 'string' },
  scenario: { type: 'string' },
  repeat: { type: 'string' },
  jobs: { type: 'string' },
  idle: { type: 'boolean', default: false },
  show: { type: 'boolean', default: false },
});
const labs = (await Promise.all(course.map((entry) => entry.load()))).filter(isOnServers);
const slugs = chosen(
  'lab on servers',
  labs.map(({ slug }) => slug),
  values.lab,
);
const systems = chosen('system', SYSTEM_NAMES, values.system);

const jobs = values.jobs === undefined ? {} : { jobs: wholeNumber('jobs', values.jobs) };

const STYLE = { colours: createColors(false), command: 'lab' };
/** What went wrong, repeated at the end: a run prints more than a CI page keeps. */
const troubles: string[] = [];

function say(isGood: boolean, text: string): void {
  console.log(`${isGood ? '✓' : '✗'} ${text}`);
  if (!isGood) troubles.push(text);
}

const scenarioIdsOf = ({ parts }: ServerLab) =>
  parts.flatMap(({ scenarios }) => scenarios.map(({ id }) => id));

const askedScenarios = (lab: ServerLab) =>
  values.scenario ? { only: [...chosen('scenario', scenarioIdsOf(lab), values.scenario)] } : {};

const resultsOf = (report: Report) => report.parts.flatMap((part) => part.scenarios);

function show(report: Report): void {
  for (const { where, text } of report.problems) console.log(`    ${where}: ${text}`);
  for (const result of resultsOf(report)) {
    if (result.verdict === 'passed') continue;
    const lines = failureLines(report.lab, result, STYLE);
    for (const line of lines) console.log(`    ${line}`);
    if (!values.show) troubles.push(...lines);
  }
}

async function solution(lab: ServerLab): Promise<void> {
  const repeats = wholeNumber('repeat', values.repeat ?? '1');
  for (let round = 1; round <= repeats; round++) {
    const startMs = performance.now();
    const report = await run(lab, askedScenarios(lab));
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    const isFull = report.verdict === 'passed';
    say(isFull, `${lab.slug}: the solution scores ${report.earned}/${report.points}, ${seconds} s`);
    if (!isFull) show(report);
  }
}

async function skeleton(lab: ServerLab): Promise<void> {
  const submission = join(labFolder(lab.slug), 'skeleton');
  const report = await run(lab, { submission, seeds: { list: [1] } });
  for (const { id, verdict, firstBad } of resultsOf(report)) {
    const kind = firstBad?.finding?.kind ?? firstBad?.undecided ?? '';
    const isRight = verdict === 'failed' && kind !== 'crash' && kind !== 'runaway';
    say(isRight, `${lab.slug} ${id}: the skeleton fails it (${kind})`);
  }
  if (values.show) show(report);
}

/** Points are earned: who does no work gets none, not even for a scenario in which there is little to do. */
async function idle(lab: ServerLab): Promise<void> {
  await withIdle(lab, async (submission, what) => {
    const report = await run(lab, { submission, evenIfBlocked: true, seeds: { list: [1] } });
    const passed = resultsOf(report).filter(({ verdict }) => verdict === 'passed');
    const why = passed.length > 0 ? `, for ${passed.map(({ id }) => id).join(', ')}` : '';
    const isRight = report.earned === 0 && report.problems.length === 0;
    say(isRight, `${lab.slug}: who ${what} earns ${report.earned}/${report.points}${why}`);
    if (values.show) show(report);
  });
}

type Names = ReadonlySet<string>;

/** Other correct submissions: none of them may be accused. */
async function variants(lab: ServerLab, entry: CatalogEntry, names: Names): Promise<void> {
  for (const { name, edit } of await entry.variants()) {
    if (!names.has(name)) continue;
    const report = await run(lab, { edits: edit, ...askedScenarios(lab) });
    const isFull = report.verdict === 'passed';
    say(isFull, `${lab.slug}: ${name} is correct, too: ${report.earned}/${report.points}`);
    if (!isFull) show(report);
  }
}

/** Those that `lab grade` runs on servers. */
const GRADED_SEEDS = 3;

/** Seed after seed, and no further than the first finding: most kills wait for a deadline to pass. */
async function untilKilled(lab: ServerLab, { edit, killedBy }: Mutant): Promise<Report> {
  for (let seed = 1; ; seed++) {
    const report = await run(lab, { edits: edit, only: [killedBy], seeds: { list: [seed] } });
    if (seed === GRADED_SEEDS || resultsOf(report)[0]?.firstBad?.finding) return report;
  }
}

async function mutants(lab: ServerLab, entry: CatalogEntry, names: Names): Promise<void> {
  for (const mutant of await entry.mutants()) {
    const { name, killedBy, equivalent } = mutant;
    if (equivalent !== undefined || !names.has(name)) continue;
    const report = await untilKilled(lab, mutant);
    const finding = resultsOf(report)[0]?.firstBad?.finding;
    say(finding !== undefined, `${lab.slug} ${killedBy} kills ${name} (${finding?.ruleId})`);
    if (finding && !finding.lookAt?.includes('?')) say(false, `${name}: no question is asked`);
    if (values.show || finding === undefined) show(report);
  }
}

function run({ slug, uses = [] }: ServerLab, options: Partial<GradeOptions>): Promise<Report> {
  const submission = join(ROOT, 'solutions', slug);
  const used = Object.fromEntries(uses.map((other) => [other, join(ROOT, 'solutions', other)]));
  const recordsIn = join(ROOT, '.lab', 'servers');
  const request = { lab: slug, submission, uses: used, recordsIn, ...jobs };
  return grade({ ...request, seeds: { mode: 'grade' }, ...options });
}

/** Their mutants take too long to run with all the others: they run when their lab is named. */
const LONG = new Set([
  'postgres-disk-full',
  'postgres-failover',
  'kafka-once',
  'cassandra-repair',
  'gitlab-2017',
  'sentry-2015',
]);

/** What the lab needs and this backend cannot do; '' when there is nothing. */
function missingFor({ parts }: ServerLab, backend: Backend): string {
  const wanted = parts.flatMap(({ scenarios }) =>
    scenarios.flatMap(({ requires = [] }) => requires),
  );
  return inWords([...new Set(wanted)].filter((name) => !backend.can.has(name)));
}

const announced = new Set<string>();
for (const entry of course) {
  const lab = await entry.load();
  if (!isOnServers(lab) || !slugs.has(lab.slug) || !systems.has(lab.on)) continue;
  const backend = await findBackend(lab.on).catch((error: Error) => error);
  if (backend instanceof Error) {
    const words = `not on this machine: ${lab.slug}: ${backend.message}`;
    if ((values.lab ?? values.system) === undefined) console.log(words);
    else say(false, words);
    continue;
  }
  if (!announced.has(lab.on)) console.log(backend.words);
  announced.add(lab.on);
  const missing = missingFor(lab, backend);
  if (missing !== '') {
    const words = `not on this backend: ${lab.slug}, for want of ${missing}`;
    if (values.lab === undefined) console.log(words);
    else say(false, words);
    continue;
  }
  if (values.idle) {
    await idle(lab);
    continue;
  }
  if (values.mutant === undefined) await solution(lab);
  if (values.mutant === undefined && (values.repeat ?? values.scenario) !== undefined) continue;
  if (values.lab === undefined && LONG.has(lab.slug)) {
    console.log(`its mutants are not run here: npm run servers -- --lab ${lab.slug}`);
    continue;
  }
  if (values.mutant === undefined) await skeleton(lab);
  if (values.mutant === undefined) await idle(lab);
  const all = [...(await entry.variants()), ...(await entry.mutants())];
  const names = chosen(
    'mutant or variant',
    all.map(({ name }) => name),
    values.mutant,
  );
  await variants(lab, entry, names);
  await mutants(lab, entry, names);
}
if (announced.size === 0) say(false, 'no lab was run');
const left = clusterFolders().filter(({ owner }) => owner?.pid === thisProcess().pid);
say(
  left.length === 0,
  `no cluster is left behind (${left.map(({ folder }) => folder).join(', ')})`,
);
if (troubles.length > 0) console.log(`\nWhat went wrong:\n${troubles.join('\n')}`);
process.exit(troubles.length === 0 ? 0 : 1);
