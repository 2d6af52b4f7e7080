/** After an incident is judged: its cause and its costs, and a postmortem to go on with. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { GAP } from '../../grader/notes/files.ts';
import type { SeedResult } from '../../grader/results/report.ts';
import { plural, wrap } from '../../grader/results/text.ts';
import type { Episode, NodeWrites } from '../../grader/runners/servers/episode.ts';
import { truncate } from '../../grader/text/truncate.ts';
import type { Ui } from '../terminal/ui.ts';
import type { PagedIncident, TypedCommand } from '../workspace/incidents.ts';
import { clockTimeOf } from './page.ts';

export interface Review extends PagedIncident {
  readonly symptom: string;
  readonly causes: readonly string[];
  readonly result: SeedResult;
  readonly episode: Episode;
  readonly commands: readonly TypedCommand[];
  readonly tookMs: number;
}

const COMMAND_LENGTH_MAX = { shown: 120, written: 600 };
const SHOWN_COMMANDS_MAX = 4;
const LABEL_COLUMNS = 13;

function describeDuration(ms: number): string {
  const seconds = Math.round(ms / 1000);
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** Says whose writes were counted, because the clients that saw the symptom may be others. */
function describeWrites({ episode: { writes } }: Review): string[] {
  const isCounted = (to: NodeWrites) => to.acknowledged + to.failed + to.unknown > 0;
  if (!writes.some(isCounted)) return ['none were counted during your repair'];
  const others = writes.filter((to) => !isCounted(to)).map(({ node }) => node);
  return [
    ...writes
      .filter(isCounted)
      .map(
        ({ node, acknowledged, failed, unknown }) =>
          `to ${node}: ${acknowledged} acknowledged, ${failed} failed, ${unknown} of unknown outcome`,
      ),
    ...(others.length > 0 ? [`the clients of ${others.join(', ')} were not counted`] : []),
  ];
}

const verdictOf = ({ result: { verdict, finding, undecided } }: Review) =>
  verdict === 'passed'
    ? 'Solved'
    : finding
      ? `Not solved: ${finding.evidence}. Broken rule: ${finding.rule.replace(' (CONTRACT.md)', '')}`
      : `Undecided: ${undecided}`;

export function formatReview(ui: Ui, review: Review, postmortem: string): string[] {
  const { lab, scenario, seed, causes, commands, tookMs } = review;
  const row = (label: string, ...texts: string[]) =>
    texts
      .flatMap((text) => wrap(text, 78 - LABEL_COLUMNS))
      .map((line, i) => `  ${(i === 0 ? label : '').padEnd(LABEL_COLUMNS)}${line}`);
  const shown = commands
    .slice(-SHOWN_COMMANDS_MAX)
    .map(({ text }) => truncate(text, COMMAND_LENGTH_MAX.shown));
  return [
    ...wrap(verdictOf(review), 80).map(ui.style.colours.bold),
    '',
    ...causes.flatMap((cause, i) => row(i === 0 ? 'Causes' : '', `${i + 1}. ${cause}`)),
    ...row('Time', `${describeDuration(tookMs)}, with ${plural(commands.length, 'command')}`),
    ...row('Writes', ...describeWrites(review)),
    ...row('Typed last', ...shown),
    ...row('Its lab', `${lab}; the same again: ${ui.command} up ${lab} ${scenario} --seed ${seed}`),
    ...row('Postmortem', `write it down in ${postmortem}, which has the timeline`),
  ];
}

/** Never replaces a file. Returns the path. */
export function writePostmortem(root: string, review: Review): string {
  const folder = join(root, 'postmortems');
  mkdirSync(folder, { recursive: true });
  const day = Temporal.Now.plainDateISO();
  for (let number = 1; ; number++) {
    const file = join(folder, `${day}-${number}.md`);
    try {
      writeFileSync(file, formatPostmortem(review), { flag: 'wx' });
      return file;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

export function formatPostmortem(review: Review): string {
  const { lab, scenario, symptom, causes, episode, commands, pagedAtMs, tookMs } = review;
  const timeline = [
    ...episode.events.map(({ agoMs, text }) => ({ atMs: pagedAtMs - agoMs, text })),
    { atMs: pagedAtMs, text: 'paged' },
    ...commands.map(({ atMs, text }) => ({
      atMs,
      text: `$ ${truncate(text, COMMAND_LENGTH_MAX.written)}`,
    })),
    { atMs: pagedAtMs + tookMs, text: verdictOf(review) },
  ];
  return `# Postmortem: ${lab} ${scenario}

## Impact

${symptom}

The verdict came after ${describeDuration(tookMs)}. Writes: ${describeWrites(review).join('; ')}.

## Timeline

${timeline.map(({ atMs, text }) => `    ${clockTimeOf(atMs)}  ${text.replaceAll('\n', `\n${' '.repeat(14)}`)}`).join('\n')}

## Causes

${causes.map((cause) => `    ${cause}`).join('\n')}

<!-- Which conditions had to come together? Name conditions, and not people. -->

${GAP}

## Detection and diagnosis

<!-- Which command first showed the cause? What misled you, and which alarm would have paged before clients noticed? -->

${GAP}

## What changes

<!-- What keeps this from happening again, and how would you test that? -->

${GAP}
`;
}
