/**
 * Formats a Report for a terminal of 80 columns. All functions are pure. Everything is readable
 * without colour, which only repeats what marks and words say.
 */

import { scoreOf } from '../grading/assemble.ts';
import { explainNotation, type LegendEntry } from '../results/legend.ts';
import {
  type BuildProblem,
  type Finding,
  type PartResult,
  REFUSED_LANGUAGE,
  type Report,
  type ScenarioResult,
  type SeedResult,
  type ShrinkResult,
  type Verdict,
} from '../results/report.ts';
import { plural, wrap } from '../results/text.ts';
import { describeDisabled, describeDownNodes, isShorter } from '../runners/simulation/shrink.ts';
import type { Colours } from '../text/colours.ts';
import { truncate } from '../text/truncate.ts';
import {
  chartExcerpt,
  counterexampleExcerpt,
  diagramExcerpt,
  illustrationExcerpt,
  stepsExcerpt,
  storyExcerpt,
} from './excerpts.ts';
import { type RowBudget, shareRows } from './row-budget.ts';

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
  /** Shortens the message to this many rows. @default it is whole */
  readonly budget?: RowBudget | undefined;
  /** Lines above and below the message, which count towards its budget. */
  readonly header?: readonly string[];
  readonly footer?: readonly string[];
}

/** A screen of 24 rows, less one for the prompt. */
export const ONE_SCREEN: RowBudget = { rows: 23, rowsMax: 32 };
/** The lengths to which paragraphs are cut, one after the other, if they alone exceed the budget. */
const PARAGRAPH_ROWS = [8, 4, 2, 1];
/** A step gets four rows, or three or two if that lets all the needed ones fit the screen. */
const STEP_CHARS_MAX = 260;
const STEP_CHARS = [190, 128];

/** Formats a failure: rule, evidence, steps, story, a question, and a command to paste. */
export function failureLines(
  lab: string,
  result: ScenarioResult,
  style: Style,
  context: FailureContext = {},
): string[] {
  const layOut = (stepChars: number) =>
    layOutFailure(lab, result, style, { ...context, stepChars });
  const lines = layOut(context.budget ? STEP_CHARS_MAX : Infinity);
  const fits = (layout: string[]) => screenRowsOf(layout) <= (context.budget?.rows ?? Infinity);
  return fits(lines) ? lines : (STEP_CHARS.map(layOut).find(fits) ?? lines);
}

function layOutFailure(
  lab: string,
  result: ScenarioResult,
  style: Style,
  context: FailureContext & { readonly stepChars: number },
): string[] {
  const { legend = [], stubs, budget, header = [], footer = [] } = context;
  const { firstBad, shrunk, chart } = result;
  const finding = shrunk?.finding ?? firstBad?.finding;
  const isSpecification = result.states !== undefined;
  const excerpts = {
    illustration: illustrationExcerpt(isSpecification ? [] : finding?.picture),
    diagram: (isSpecification ? counterexampleExcerpt : diagramExcerpt)(finding?.picture),
    steps: stepsExcerpt(finding?.steps, context.stepChars),
    chart: chartExcerpt(finding && chart, finding?.steps !== undefined),
    story: storyExcerpt(finding?.story ?? []),
    notes: { pieceCount: result.notes ? 1 : 0, neededCount: 0, weight: 1 },
  };
  type Counts = Readonly<Record<keyof typeof excerpts, number>>;

  function render(counts: Counts, paragraphRows: number, spacer: string[]): string[] {
    const paragraph = (label: string, text: string | undefined) =>
      cutParagraph(detailLines(label, text, style), paragraphRows);
    const block = (lines: readonly string[]) =>
      lines.length === 0 ? [] : [...spacer, ...lines.map(indent), ...spacer];
    const story = excerpts.story.take(counts.story, excerpts.chart.marksIn(counts.chart));
    const events = packIntoLines(story, WIDTH - DETAIL_COLUMN);
    const { notes, ...withoutNotes } = result;
    const account = [
      ...resultLines(counts.notes > 0 ? result : withoutNotes, style),
      ...verdictOf(result, finding).flatMap(([label, text]) => paragraph(label, text)),
      ...block(excerpts.illustration.take(counts.illustration)),
      ...block(excerpts.diagram.take(counts.diagram)),
      ...block(excerpts.steps.take(counts.steps)),
      ...(events.length > 0 ? labelLines('Story', events, style) : []),
      ...block(excerpts.chart.take(counts.chart)),
    ];
    const describeShrunk = budget ? () => describeDownNodes(shrunk?.plan ?? []) : describeShrinking;
    return [
      ...header,
      ...account,
      ...paragraph('Notation', explainNotation(legend, account)),
      ...paragraph('Shrunk', shrunk && isShorter(shrunk) ? describeShrunk(shrunk) : ''),
      // A question about code that is not written yet would mislead.
      ...(stubs ? paragraph('Not written', stubs) : paragraph('Look at', finding?.lookAt)),
      ...(budget ? [] : detailLines('Seeds', describeSeedCounts(result), style)),
      ...(firstBad ? reproductionLines(lab, { ...result, firstBad }, style) : []),
      ...footer,
    ].filter((line, i, lines) => line !== '' || lines[i - 1] !== '');
  }

  const countsOf = (count: number) =>
    Object.fromEntries(Object.keys(excerpts).map((name) => [name, count])) as Counts;
  if (budget === undefined) return render(countsOf(Infinity), Infinity, ['']);
  const rowsOf = (counts: Counts, paragraphRows: number, spacer: string[] = []) =>
    screenRowsOf(render(counts, paragraphRows, spacer));
  const paragraphRows =
    PARAGRAPH_ROWS.find((rows) => rowsOf(countsOf(0), rows) <= budget.rowsMax) ?? 1;
  const counts = shareRows(excerpts, budget, (tried) => rowsOf(tried, paragraphRows));
  const hasRoomForSpacers = rowsOf(counts, paragraphRows, ['']) <= budget.rows;
  return render(counts, paragraphRows, hasRoomForSpacers ? [''] : []);
}

/** The rows that these lines take in a terminal, which wraps a long command by itself. */
export const screenRowsOf = (lines: readonly string[]): number =>
  lines
    .map((line) => line.replaceAll(COLOUR_CODE, ''))
    .reduce((sum, { length }) => sum + Math.max(1, Math.ceil(length / WIDTH)), 0);

// biome-ignore lint/suspicious/noControlCharactersInRegex: a colour begins with an escape.
const COLOUR_CODE = /\[\d+m/g;

const cutParagraph = (lines: readonly string[], rows: number) =>
  lines.length > rows ? [...lines.slice(0, rows - 1), markAsCut(lines[rows - 1] ?? '')] : lines;

const markAsCut = (line: string) => line.replace(/.{0,2}$/u, ' …');

/** The labelled paragraphs that say why a scenario did not pass. */
function verdictOf(
  { withheld, firstBad }: ScenarioResult,
  finding: Finding | undefined,
): [label: string, text: string | undefined][] {
  if (withheld) return [['Broken rule', withheld.rule ?? `kind: ${withheld.kind}`]];
  const reason = firstBad?.undecided ?? 'no reason was given';
  const excuse = `${reason} (no fault of your code; it is not scored as passed)`;
  return [
    ['Undecided', firstBad?.verdict === 'undecided' ? excuse : undefined],
    ['Broken rule', finding?.rule],
    ['Evidence', finding?.evidence],
  ];
}

const indent = (line: string) => `  ${line}`.trimEnd();

/** Formats the diagram of a finding and its steps, between blank lines. */
export const diagramLines = (diagram: readonly string[] = []) =>
  diagram.length > 0 ? ['', ...diagram.map(indent), ''] : [];

/** Formats commands for further help below a failure, as many in a row as fit. */
export const helpLines = (commands: readonly string[], style: Style): string[] =>
  labelLines('More', packIntoLines(commands, WIDTH - DETAIL_COLUMN), style);

function describeSeedCounts({ firstBad, seedsPassed, seedsRun }: ScenarioResult): string {
  if (firstBad === undefined || seedsRun <= 1) return '';
  const kind = firstBad.verdict === 'undecided' ? 'undecided' : 'failing';
  return `${seedsPassed}/${seedsRun} passed, first ${kind} seed ${firstBad.seed}`;
}

/** Names the command that shows the failing run. */
function reproductionLines(
  lab: string,
  result: ScenarioResult & { readonly firstBad: SeedResult },
  style: Style,
): string[] {
  const { id, firstBad, shrunk } = result;
  if (result.states !== undefined) return [];
  // A command is never wrapped, so that it can be copied.
  const command = (label: string, name: string, ...options: (string | undefined)[]) => {
    const argv = [style.command, name, lab, id, `--seed ${firstBad.seed}`, ...options];
    return labelLines(label, [style.colours.cyan(argv.filter(Boolean).join(' '))], style);
  };
  if (firstBad.onServers) {
    const { record, byHand: allowsManualRepair } = firstBad.onServers;
    const recordLines = record ? labelLines('Record', [record], style) : [];
    return [...recordLines, ...command(allowsManualRepair ? 'By hand' : 'Look around', 'up')];
  }
  const shrunkFlag = shrunk && isShorter(shrunk) ? '--shrunk' : '';
  return command('Replay', 'replay', shrunkFlag, style.replayArguments);
}

/** Summarizes shrinking: `412 events → 17, 34 operations and faults → 3; n5 is down …`. */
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
  const refusal = problems.find(({ where }) => where === REFUSED_LANGUAGE);
  if (refusal) return [`${colours.red('✗')} ${colours.bold(refusal.text)}`, `  ${refusal.advice}`];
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
