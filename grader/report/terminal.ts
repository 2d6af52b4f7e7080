/**
 * Formats a Report for a terminal of 80 columns. All functions are pure. Everything is readable
 * without colour, which only repeats what marks and words say.
 */

import { scoreOf } from '../grading/assemble.ts';
import { explainNotation, type LegendEntry } from '../results/legend.ts';
import type {
  BuildProblem,
  Chart,
  Finding,
  PartResult,
  Report,
  ScenarioResult,
  SeedResult,
  ShrinkResult,
  Verdict,
} from '../results/report.ts';
import { formatBareSeconds, plural, wrap } from '../results/text.ts';
import { describeDisabled, isShorter } from '../runners/simulation/shrink.ts';
import type { Colours } from '../text/colours.ts';
import { truncate } from '../text/truncate.ts';
import { chartLines } from './chart.ts';

export interface Style {
  readonly colours: Colours;
  /** How the command is called: `lab` or `npx lab`. */
  readonly command: string;
  /** Arguments for replay commands that select the submission, if it is not the student's own. */
  readonly replayArguments?: string;
}

const WIDTH = 80;
/** Where the text of a detail begins: after `  Broken rule  `. */
const DETAIL_COLUMN = 15;
/** Where a title begins: after `✗ C2  `. */
const TITLE_COLUMN = 6;
const RIGHT_COLUMN_WIDTH = 17;

const VERDICT_SYMBOLS = { passed: '✓', failed: '✗', undecided: '?' } as const;

function colourOf(verdict: PartResult['verdict'], { colours }: Style): (text: string) => string {
  if (verdict === 'passed') return colours.green;
  if (verdict === 'failed') return colours.red;
  return colours.yellow;
}

export const verdictSymbol = (verdict: Verdict, style: Style): string =>
  colourOf(verdict, style)(VERDICT_SYMBOLS[verdict]);

/** The failing seed or the number of seeds. A specification has no seeds. */
function describeSeeds({ states, firstBad, seedsRun }: ScenarioResult): string {
  if (states !== undefined) return '';
  return firstBad ? `seed ${firstBad.seed}` : plural(seedsRun, 'seed');
}

/** Formats a result as `✓ A1  a leader is elected  5/5  20 seeds`, followed by its notes. */
export function resultLines(result: ScenarioResult, style: Style): string[] {
  const { verdict } = result;
  // A hunt has no points.
  const points = (
    result.points > 0 ? `${verdict === 'undecided' ? '?' : result.earned}/${result.points}` : ''
  ).padStart(5);
  // Points with decimals take their room from the title.
  const titleWidth = WIDTH - TITLE_COLUMN - RIGHT_COLUMN_WIDTH - (points.length - 5);
  const title = wrap(result.title, titleWidth - 1);
  const rightColumn = `${points}  ${describeSeeds(result)}`;
  const first = (title[0] ?? '').padEnd(titleWidth);
  const symbol = verdictSymbol(verdict, style);
  const head =
    `${symbol} ${style.colours.bold(result.id.padEnd(4))}${first}${rightColumn}`.trimEnd();
  const notes = (result.notes ?? [])
    .flatMap((line) =>
      line.length > WIDTH - TITLE_COLUMN ? wrap(line, WIDTH - TITLE_COLUMN) : line,
    )
    .map((line) => style.colours.dim(line));
  return [head, ...[...title.slice(1), ...notes].map((line) => ' '.repeat(TITLE_COLUMN) + line)];
}

/** Prefixes the first line with a label, and indents the others to match. */
function labelLines(
  label: string,
  [first = '', ...rest]: readonly string[],
  style: Style,
): string[] {
  return [
    `  ${style.colours.dim(label.padEnd(DETAIL_COLUMN - 2))}${first}`,
    ...rest.map((text) => ' '.repeat(DETAIL_COLUMN) + text),
  ];
}

/** Formats a labelled paragraph, such as `Evidence`. Without a text, there is no label. */
export const detailLines = (label: string, text: string | undefined, style: Style): string[] =>
  text ? labelLines(label, wrap(text, WIDTH - DETAIL_COLUMN), style) : [];

/** Context for a failure message that the report does not contain. */
export interface FailureContext {
  readonly legend?: readonly LegendEntry[];
  /** Names the unimplemented stubs that the failing run has reached. */
  readonly stubs?: string | undefined;
  /** A message with more rows prints its timeline first, so that the rule stays on the screen. */
  readonly rowsMax?: number;
  /** Lines that belong right above the rule, so that they stay on the screen with it. */
  readonly overview?: readonly string[];
  /** The section of the handout that teaches this scenario. */
  readonly section?: string | undefined;
}

/** Formats a failure: rule, evidence, story, a question, and a command to paste. */
export function failureLines(
  lab: string,
  result: ScenarioResult,
  style: Style,
  context: FailureContext = {},
): string[] {
  const { legend = [], stubs, section, overview = [], rowsMax = Infinity } = context;
  const above = overview.length > 0 ? [...overview, ''] : [];
  const { firstBad, shrunk, withheld: redactedFailure } = result;
  const formatDetail = (label: string, value?: string) => detailLines(label, value, style);
  const verdictLines = resultLines(result, style);
  if (redactedFailure)
    verdictLines.push(
      ...formatDetail('Broken rule', redactedFailure.rule ?? `kind: ${redactedFailure.kind}`),
    );
  if (firstBad === undefined) return [...above, ...verdictLines];
  if (firstBad.verdict === 'undecided') {
    const reason = firstBad.undecided ?? 'no reason was given';
    verdictLines.push(
      ...formatDetail('Undecided', `${reason} (no fault of your code; it is not scored as passed)`),
    );
  }
  const reproduction = reproductionLines(lab, { ...result, firstBad }, style);
  const finding = shrunk?.finding ?? firstBad.finding;
  if (finding === undefined) return [...above, ...verdictLines, ...reproduction];

  verdictLines.push(
    ...formatDetail('Broken rule', finding.rule),
    ...formatDetail('Evidence', finding.evidence),
  );
  const timeline = timelineLines(finding, result.chart, style);
  const shrinkLines =
    shrunk && isShorter(shrunk) ? formatDetail('Shrunk', describeShrinking(shrunk)) : [];
  const advice = [
    ...formatDetail('Look at', finding.lookAt),
    ...formatDetail('Not written', stubs),
    ...reproduction,
    ...(section ? labelLines('Read', [section], style) : []),
  ];
  const appendLegend = (lines: string[]) => [
    ...lines,
    ...formatDetail('Notation', explainNotation(legend, lines)),
  ];
  const allLines = [
    ...above,
    ...appendLegend([...verdictLines, ...timeline]),
    ...shrinkLines,
    ...advice,
  ];
  if (allLines.length <= rowsMax || timeline.length === 0) return allLines;
  const heading = style.colours.bold(`How ${result.id} failed`);
  const timelineSection = [heading, ...appendLegend(timeline), ...shrinkLines];
  return [
    ...timelineSection,
    ...(timelineSection.at(-1) === '' ? [] : ['']),
    ...above,
    ...appendLegend(verdictLines),
    ...advice,
  ];
}

const padWithBlankLines = (lines: readonly string[]) =>
  lines.length > 0 ? ['', ...lines, ''] : [];

/** Formats the diagram of a finding, which ends with the lab's diagnosis. */
export const diagramLines = (diagram: readonly string[] = []) =>
  padWithBlankLines(diagram.map((line) => `  ${line}`.trimEnd()));

/** Formats what led to a finding: its diagram, its story and the chart of the run. */
function timelineLines(
  { picture: diagram, story = [] }: Finding,
  chart: Chart | undefined,
  style: Style,
): string[] {
  const events = story.map(({ atMs, text }) => `${formatBareSeconds(atMs)} ${text}`);
  return [
    ...diagramLines(diagram),
    ...(events.length > 0
      ? labelLines('Story', packIntoLines(events, WIDTH - DETAIL_COLUMN), style)
      : []),
    ...padWithBlankLines(chart ? indentedChartLines(chart) : []),
  ];
}

/** Names the failing seed, and the command that shows its run. */
function reproductionLines(
  lab: string,
  result: ScenarioResult & { readonly firstBad: SeedResult },
  style: Style,
): string[] {
  const { id, firstBad, shrunk, seedsPassed, seedsRun } = result;
  const kind = firstBad.verdict === 'undecided' ? 'undecided' : 'failing';
  const count = `${seedsPassed}/${seedsRun} passed, first ${kind} seed ${firstBad.seed}`;
  const seeds = seedsRun > 1 ? detailLines('Seeds', count, style) : [];
  if (result.states !== undefined) return seeds;
  // A command is never wrapped, so that it can be copied.
  const command = (label: string, name: string, ...options: (string | undefined)[]) => {
    const argv = [style.command, name, lab, id, `--seed ${firstBad.seed}`, ...options];
    return labelLines(label, [style.colours.cyan(argv.filter(Boolean).join(' '))], style);
  };
  if (firstBad.onServers) {
    const { record, byHand: allowsManualRepair } = firstBad.onServers;
    const recordLines = record ? labelLines('Record', [record], style) : [];
    return [
      ...seeds,
      ...recordLines,
      ...command(allowsManualRepair ? 'By hand' : 'Look around', 'up'),
    ];
  }
  const shrunkFlag = shrunk && isShorter(shrunk) ? '--shrunk' : '';
  return [...seeds, ...command('Replay', 'replay', shrunkFlag, style.replayArguments)];
}

const indentedChartLines = (chart: Chart) => chartLines(chart).map((line) => `  ${line}`);

/** Summarizes shrinking: `412 events → 17, 34 operations and faults → 3; without n5`. */
export function describeShrinking(shrunk: ShrinkResult): string {
  const { plan, eventsBefore, eventsAfter, stepsBefore, stepsAfter } = shrunk;
  // A plan with fewer steps may take more events to fail, so show only the counts that shrank.
  const counts = [
    eventsAfter < eventsBefore ? `${eventsBefore} events → ${eventsAfter}` : '',
    stepsAfter < stepsBefore ? `${stepsBefore} operations and faults → ${stepsAfter}` : '',
  ];
  return [counts.filter(Boolean).join(', '), describeDisabled(plan)].filter(Boolean).join('; ');
}

/** Formats the build problems of a submission. */
export function problemLines(problems: readonly BuildProblem[], style: Style): string[] {
  const { colours } = style;
  const lines = [`${colours.red('✗')} ${colours.bold('the submission does not build')}`];
  for (const { where, text, line, advice } of problems) {
    const message = wrap(where === '' ? text : `${where}  ${text}`, WIDTH - 2);
    lines.push(...message.map((part) => `  ${part}`));
    if (line !== undefined && line.trim() !== '') lines.push(`      ${colours.dim(line.trim())}`);
    if (advice) lines.push(...wrap(advice, WIDTH - 6).map((part) => `      ${part}`));
  }
  return lines;
}

/** Formats the heading above the scenarios of a part: `Part A  Leader election`. */
export function partHeading(id: string, title: string, { colours }: Style): string {
  return colours.bold(`Part ${id}  ${title}`);
}

/** Formats the points, with one line per part and one for the total. */
export const summaryLines = (report: Report, style: Style): string[] => [
  ...report.parts.map((part) => partLine(part, style)),
  totalLine(report, style),
];

/** Formats the verdict and the points of a part. */
export function partLine(part: PartResult, style: Style): string {
  const symbol = part.verdict === 'blocked' ? '-' : VERDICT_SYMBOLS[part.verdict];
  const note =
    part.verdict === 'blocked' ? `   not run: part ${part.blockedBy} earned nothing yet` : '';
  const title = truncate(`Part ${part.id}  ${part.title}`, 32).padEnd(33);
  const earned = part.scenarios.some(({ verdict }) => verdict === 'undecided') ? '?' : part.earned;
  const points = (part.points > 0 ? `${earned}/${part.points}` : '').padStart(7);
  return `${colourOf(part.verdict, style)(symbol)} ${title}${points}${note}`.trimEnd();
}

/** While anything is undecided there is no total, which is not the same as 0. */
export const totalLine = (report: Report, { colours }: Style): string =>
  colours.bold(
    `  ${'Total'.padEnd(33)}${`${scoreOf(report) ?? '?'}/${report.points}`.padStart(7)}`,
  );

/** Packs events into as few lines as possible, preferring to break between events. */
function packIntoLines(events: readonly string[], width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const event of events) {
    const extendedLine = line === '' ? event : `${line} · ${event}`;
    if (extendedLine.length <= width) {
      line = extendedLine;
      continue;
    }
    if (line !== '') lines.push(line);
    const parts = wrap(event, width - 2).map((part, i) => (i === 0 ? part : `  ${part}`));
    // An event that spans several lines does not share them with other events.
    line = parts.length === 1 ? event : '';
    if (parts.length > 1) lines.push(...parts);
  }
  return line === '' ? lines : [...lines, line];
}
