/**
 * Leads: the lines of a program that failed runs reach and passed runs do not. This is spectrum-based fault
 * localization with the Ochiai coefficient (Abreu, Zoeteweij and van Gemund, 2007), over statements and the
 * outcomes of conditions. Most leads are not the bug, so they are shown only when a learner asks. It does no I/O.
 */
import { findScenario, type SimulatedLab } from '../lab/lab.ts';
import type { Scenario } from '../lab/scenario.ts';
import type { SeedResult } from '../results/report.ts';
import { sanitize } from '../results/sanitize.ts';
import { plural, seconds, wrap } from '../results/text.ts';
import { planOf } from '../runners/simulation/run.ts';
import type { SimulationSession } from '../runners/simulation/session.ts';
import { truncate } from '../text/truncate.ts';
import { formatOutcome, formatSite, type PathEntry, type Site } from '../trace/path.ts';
import type { RunToReplay } from './replay-run.ts';

const LEADS_MAX = 3;
/** Lines that are nearer than this to a better lead mostly repeat it. */
const LINES_APART_MIN = 5;
/** The budget is in events, so that the leads are the same on every machine. It is about a second of work. */
const COMPARED_EVENTS_MAX = 35_000;
const RUN_EVENTS_MAX = 12_000;
const WIDTH = 80;
const TIE = 'with both sides equal';

/** The last time that a run has reached a site with one outcome. */
interface Visit extends PathEntry {
  readonly node: string;
  readonly atMs: number;
}

/** All that a run has reached; see `aspectsOf`. */
type Spectrum = ReadonlySet<string>;

export interface Lead extends Visit {
  /** Only ties were counted, and not all runs with this outcome. */
  readonly countsTies: boolean;
  readonly failedCount: number;
  readonly passedCount: number;
}

export type Comparison =
  | { readonly leads: readonly Lead[]; readonly failedRuns: number; readonly passedRuns: number }
  | { readonly whyNone: string };

export async function findLeads(session: SimulationSession, run: RunToReplay): Promise<Comparison> {
  const { lab } = session;
  const scenario = findScenario(lab, run.scenario);
  if (scenario === undefined) throw new Error(`${lab.slug} has no scenario ${run.scenario}`);
  /** In the order of the last visits. */
  const visits = new Map<string, Visit>();
  const { result } = await session.run(scenario, run.seed, {
    ...(run.plan && { plan: run.plan }),
    recordsPaths: true,
    onPath(path, node, atMs) {
      for (const entry of path.filter(({ site }) => !isInOtherLab(site)))
        for (const aspect of aspectsOf(entry)) {
          visits.delete(aspect);
          visits.set(aspect, { ...entry, node, atMs });
        }
    },
  });
  if (result.verdict === 'passed')
    return { whyNone: `seed ${run.seed} passes with your present code, so test it again` };
  if (!hasEnded(result)) return { whyNone: 'this run does not come to an end' };
  if (visits.size === 0) return { whyNone: 'this run reaches no TypeScript of yours' };
  const [failed, passed]: [Spectrum[], Spectrum[]] = [[new Set(visits.keys())], []];
  let eventsLeft = COMPARED_EVENTS_MAX;
  for (const [other, seed] of runsToCompare(lab, scenario, run.seed)) {
    const spectrum = new Set<string>();
    const { result } = await session.run(other, seed, {
      plan: planOf(lab, other, seed),
      eventsMax: RUN_EVENTS_MAX,
      recordsPaths: true,
      onWholePath: (path) => path.flatMap(aspectsOf).forEach(spectrum.add, spectrum),
    });
    if (hasEnded(result)) (result.verdict === 'passed' ? passed : failed).push(spectrum);
    eventsLeft -= result.events;
    // Each further endless loop would take seconds.
    if (eventsLeft <= 0 || result.finding?.ruleId === 'endless-loop') break;
  }
  const leads = rank(visits, failed, passed);
  return { leads, failedRuns: failed.length, passedRuns: passed.length };
}

const hasEnded = ({ verdict, finding }: SeedResult) =>
  verdict !== 'undecided' && finding?.kind !== 'runaway';

/** What is compared of an entry: its site with its outcome, and apart from that, a tie. */
function aspectsOf({ site, outcome, isTie }: PathEntry): string[] {
  const aspect = `${site.id} ${outcome}`;
  return isTie ? [`${aspect} ${TIE}`, aspect] : [aspect];
}

/** An earlier lab has passed its own tests, or a reference stands in for it. */
const isInOtherLab = ({ file }: Site) => file.startsWith('../');

/** Other seeds of the scenario, and the scenarios up to the end of its part, the nearest first. */
function runsToCompare(lab: SimulatedLab, scenario: Scenario, seed: number): [Scenario, number][] {
  const partIndex = lab.parts.findIndex(({ scenarios }) => scenarios.includes(scenario));
  const reached = lab.parts
    .slice(0, partIndex < 0 ? undefined : partIndex + 1)
    .flatMap(({ scenarios }) => scenarios);
  const distanceOf = (other: Scenario) =>
    Math.abs(reached.indexOf(other) - reached.indexOf(scenario) + 0.1);
  const neighbours = reached
    .filter((other) => other !== scenario && other.shipped === scenario.shipped)
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .map((other): [Scenario, number] => [other, 1]);
  return [
    [scenario, seed + 1],
    ...neighbours.slice(0, 4),
    [scenario, seed + 2],
    [scenario, seed + 3],
    ...neighbours.slice(4),
  ];
}

/** The best leads. Of equal ones, that with the latest visit wins. */
function rank(
  visits: ReadonlyMap<string, Visit>,
  failed: readonly Spectrum[],
  passed: readonly Spectrum[],
): Lead[] {
  const leads = [...visits].reverse().map(([aspect, visit]) => {
    const countIn = (runs: readonly Spectrum[]) => runs.filter((run) => run.has(aspect)).length;
    return {
      ...visit,
      countsTies: aspect.endsWith(TIE),
      failedCount: countIn(failed),
      passedCount: countIn(passed),
    };
  });
  const scoreOf = ({ failedCount, passedCount }: Lead) =>
    failedCount / Math.sqrt(failed.length * (failedCount + passedCount));
  leads.sort((a, b) => scoreOf(b) - scoreOf(a));
  const best: Lead[] = [];
  for (const lead of leads) {
    const { file, line } = lead.site;
    const isNear = ({ site }: Lead) =>
      site.file === file && Math.abs(site.line - line) < LINES_APART_MIN;
    if (best.length < LEADS_MAX && !best.some(isNear)) best.push(lead);
  }
  return best;
}

/** The leads of a failed run as lines of text, or why there are none. */
export async function describeLeads(
  session: SimulationSession,
  run: RunToReplay,
): Promise<string[]> {
  const comparison = await findLeads(session, run);
  if ('whyNone' in comparison) return [`There are no leads: ${comparison.whyNone}.`];
  const { leads, failedRuns, passedRuns } = comparison;
  const rows = leads.flatMap((lead) => {
    const { site, node, atMs, failedCount, passedCount } = lead;
    const code =
      site.condition ?? session.sourceLine(formatSite(site))?.slice(site.column).trim() ?? '';
    const setsApart = failedCount * passedRuns > passedCount * failedRuns;
    const passedText = `, and ${passedCount} of ${passedRuns} passed${setsApart ? '' : ': it only ran late'}`;
    return [
      `${formatSite(site)}  ${code}`,
      `    ${formatOutcome(lead)}${lead.countsTies ? ` ${TIE}` : ''}, last on ${node} at ${seconds(atMs)}`,
      `    in ${failedCount} of ${plural(failedRuns, 'failed run')}${passedRuns === 0 ? '' : passedText}`,
    ];
  });
  const choice =
    passedRuns > 0
      ? 'Your lines were ranked by how well they tell failed runs from passed ones.'
      : 'No similar run passes, so these are only late lines that the failed runs share.';
  const caveat =
    'They are leads and no proof: a line may only follow from the bug, or have nothing to do with it.';
  return [
    ...wrap(`${choice} ${caveat}`, WIDTH),
    '',
    ...rows.map((row) => truncate(sanitize(row), WIDTH)),
  ];
}
