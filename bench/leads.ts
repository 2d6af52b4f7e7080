/**
 * Measures how near the path and the leads come to planted bugs. The bugs of a lab are in a fixed random order, and
 * `COUNT=10` are taken from `FROM=12` on: the ranking was chosen with those before. `LABS=raft,paxos` selects labs.
 * Each bug fails the scenario that it names, and is shrunk first.
 */
import { hash } from 'node:crypto';
import { diffLines } from 'diff';
import { bundleWithReferences } from '../grader/authoring/first-failure.ts';
import { sourcesOf } from '../grader/bundler/loaded-bundle.ts';
import { findLeads } from '../grader/grading/leads.ts';
import { syllabus } from '../grader/lab/catalog.ts';
import { findScenario, isSimulated, type SimulatedLab, seedCounts } from '../grader/lab/lab.ts';
import { loadLab, loadSolutionList } from '../grader/lab/load.ts';
import type { Mutant } from '../grader/lab/mutant.ts';
import { openBundle } from '../grader/runners/simulation/open.ts';
import { shrink } from '../grader/runners/simulation/shrink.ts';
import type { Site } from '../grader/trace/path.ts';
import { beginningsIn } from '../grader/viewer/run/page-code.ts';
import { median } from './parts/median.ts';

const { LABS, COUNT = '10', FROM = '12' } = process.env;
const SHRINK_EVENTS = 250_000;
const NEAR_LINES = 3;

type Sources = Record<string, string>;
/** Both ends are included. A deletion has `to` before `from`. */
type Hunk = { file: string; from: number; to: number };

function hunksBetween(before: Sources, after: Sources): Hunk[] {
  return Object.entries(after).flatMap(([file, text]) => {
    let line = 1;
    return diffLines(before[file] ?? '', text, { ignoreWhitespace: true }).flatMap((change) => {
      const from = line;
      if (!change.removed) line += change.count;
      return change.added || change.removed ? { file, from, to: line - 1 } : [];
    });
  });
}

const isWithin = (lines: number, hunks: readonly Hunk[]) => (site: Site) =>
  hunks.some(({ file, from, to }) => {
    const slack = to < from ? Math.max(lines, 2) : lines;
    return site.file === file && from - slack <= site.line && site.line <= to + slack;
  });

/** A bug in a variant begins with the edits of that variant, or replaces whole files. */
function editsOfBase({ edit }: Mutant, variants: readonly Pick<Mutant, 'edit'>[]) {
  const isPrefix = (start: Mutant['edit']) =>
    start.length < edit.length &&
    JSON.stringify(start) === JSON.stringify(edit.slice(0, start.length));
  const prefixes = variants.map((variant) => variant.edit).filter(isPrefix);
  return prefixes.sort((a, b) => b.length - a.length)[0] ?? edit.filter(({ find }) => find === '');
}

async function measure(lab: SimulatedLab, mutant: Mutant, base: Mutant['edit']) {
  const scenario = findScenario(lab, mutant.killedBy ?? '');
  if (scenario === undefined) return undefined;
  const bundle = await bundleWithReferences(lab, mutant.edit);
  const hunks = hunksBetween(sourcesOf(await bundleWithReferences(lab, base)), sourcesOf(bundle));
  const session = await openBundle(lab, bundle);
  // A learner asks for leads in a new process, whose realms are cold.
  const coldSession = session.openFreshSession();
  try {
    for (let seed = 1; seed <= seedCounts(lab, scenario).test; seed++) {
      const { result } = await session.run(scenario, seed);
      if (result.verdict !== 'failed') continue;
      if (result.finding?.kind === 'runaway') return undefined;
      const { plan = [] } = (await shrink(session, scenario, seed, SHRINK_EVENTS)) ?? {};
      const explained = await session.run(scenario, seed, {
        plan,
        keepTrace: true,
        recordsPaths: true,
      });
      const {
        trace,
        result: { finding },
      } = explained;
      const beginnings = beginningsIn(trace);
      const listed = (finding?.steps?.entries ?? [])
        .flatMap(({ event = -1 }) => [event, beginnings.get(event) ?? -1])
        .flatMap((event) => trace[event]?.path ?? []);
      const start = process.cpuUsage();
      const comparison = await findLeads(coldSession, { scenario: scenario.id, seed, plan });
      const { user, system } = process.cpuUsage(start);
      const leads = 'leads' in comparison ? comparison.leads : [];
      return {
        isOnPath: listed.map(({ site }) => site).some(isWithin(0, hunks)),
        isNearLead: leads.map(({ site }) => site).some(isWithin(NEAR_LINES, hunks)),
        cpuMs: (user + system) / 1000,
      };
    }
    return undefined;
  } finally {
    session.close();
    coldSession.close();
  }
}

type Row = NonNullable<Awaited<ReturnType<typeof measure>>>;

function printSummary(name: string, rows: readonly Row[]): void {
  const shareOf = (key: 'isOnPath' | 'isNearLead') =>
    `${rows.filter((row) => row[key]).length}/${rows.length}`;
  const times = rows.map(({ cpuMs }) => cpuMs);
  const cpuText = `${median(times).toFixed(0)} ms of CPU, ${times.filter((ms) => ms > 2000).length} above 2 s, at most ${Math.max(...times).toFixed(0)} ms`;
  console.log(
    `${name.padEnd(16)} on the path ${shareOf('isOnPath')}, near a lead ${shareOf('isNearLead')}, ${cpuText}`,
  );
}

const allRows: Row[] = [];
for (const { slug, mutants } of syllabus) {
  if (LABS?.split(',').includes(slug) === false) continue;
  const lab = await loadLab(slug);
  if (!isSimulated(lab)) continue;
  const variants = await loadSolutionList<Pick<Mutant, 'edit'>>(slug, 'variants');
  const orderOf = ({ name }: Mutant) => hash('sha256', `1 ${name}`);
  const rows: Row[] = [];
  const shuffled = (await mutants()).toSorted((a, b) => orderOf(a).localeCompare(orderOf(b)));
  for (const mutant of shuffled.slice(Number(FROM))) {
    if (rows.length === Number(COUNT)) break;
    const row = await measure(lab, mutant, editsOfBase(mutant, variants));
    if (row !== undefined) rows.push(row);
  }
  if (rows.length > 0) printSummary(slug, rows);
  allRows.push(...rows);
}
printSummary('all', allRows);
