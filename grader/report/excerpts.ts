/**
 * The parts of a failure that can be shortened: its diagram, steps, story and chart. Each is divided
 * into pieces, the most telling first, and says so if it leaves some out.
 */
import type { Chart, StoryEvent, Timeline } from '../results/report.ts';
import { formatBareSeconds, plural } from '../results/text.ts';
import { timelineLines } from '../results/timeline.ts';
import { chartLines } from './chart.ts';
import type { Claim } from './row-budget.ts';

interface Excerpt extends Claim {
  /** The text of its `count` best pieces, in their own order. */
  take(count: number): string[];
}

/** Items of equal rank form one piece. */
function piecesOf<T>(items: readonly T[], rankOf: (item: T, index: number) => number) {
  const ranks = items.map(rankOf);
  const order = [...new Set(ranks)].sort((a, b) => a - b);
  const isKept = (index: number, count: number) => order.indexOf(ranks[index] as number) < count;
  const best = (count: number) => items.filter((_, i) => isKept(i, count));
  return { pieceCount: order.length, isKept, best };
}

/** The function and line at the end of a step. */
const SOURCE_SUFFIX = / \([^()]*\.\w+:\d+\)$/;

/** Cuts a step at a word, and keeps the place in the code that it names. */
function shortenStep(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text;
  const [suffix = ''] = SOURCE_SUFFIX.exec(text) ?? [];
  return `${text.slice(0, charsMax - suffix.length - 1).replace(/ \S*$/, '')} …${suffix}`;
}

/** The best step is shown in any case, and so is each step that the question or the evidence cites. */
export function stepsExcerpt(timeline: Timeline | undefined, charsMax: number): Excerpt {
  const title = timeline?.title ?? '';
  const entries = (timeline?.entries ?? []).map((entry) => ({
    ...entry,
    text: shortenStep(entry.text, charsMax),
  }));
  // Each needed step is a piece of its own, as there may be no room for all of them.
  const { pieceCount, best } = piecesOf(entries, ({ rank }, i) => rank || -1 - i);
  const total = entries.reduce((sum, { omittedBefore = 0 }) => sum + 1 + omittedBefore, 0);
  return {
    pieceCount,
    neededCount: entries.filter(({ rank }) => rank === 0).length,
    weight: 3,
    take(count) {
      if (count >= pieceCount) return timelineLines({ title, entries });
      const shown = best(count).map(({ omittedBefore, ...entry }) => entry);
      return timelineLines({ title: `${title} (${shown.length} of ${total})`, entries: shown });
    },
  };
}

/** Where events have no ranks, as on real servers, the last ones count. */
export function storyExcerpt(story: readonly StoryEvent[]) {
  const { pieceCount, best } = piecesOf(story, ({ rank }, i) => rank ?? story.length - i);
  return {
    pieceCount,
    neededCount: story.some(({ rank }) => rank === 0) ? 1 : 0,
    weight: 1.5,
    /** The texts of the best events, without those that the marks of a chart tell. */
    take(count: number, marks: Chart['marks']): string[] {
      const isUntold = (event: StoryEvent) =>
        !marks.some(({ atMs, text }) => atMs === event.atMs && text === event.text);
      const events = best(count).filter(isUntold);
      const omittedCount = story.filter(isUntold).length - events.length;
      const texts = events.map(({ atMs, text }) => `${formatBareSeconds(atMs)} ${text}`);
      return omittedCount > 0 && texts.length > 0 ? [...texts, `${omittedCount} more`] : texts;
    },
  };
}

/**
 * A chart has two pieces: its measurements, which belong together, and its marks, of which a part
 * could show a fault that never ends. Where there are steps, it may have to give way to them.
 */
export function chartExcerpt(chart: Chart | undefined, hasSteps: boolean) {
  const marksIn = (count: number) => (chart?.rows.length && count > 1 ? chart.marks : []);
  return {
    pieceCount: 2,
    neededCount: hasSteps ? 0 : 1,
    weight: 4,
    marksIn,
    take: (count: number) =>
      chart && count > 0 ? chartLines({ ...chart, marks: marksIn(count) }) : [],
  };
}

/** The paragraphs of a diagram before its last one, such as the lanes above a list of operations. */
export function illustrationExcerpt(diagram: readonly string[] = []): Excerpt {
  const lines = diagram.slice(0, Math.max(0, diagram.lastIndexOf('')));
  return { pieceCount: 1, neededCount: 0, weight: 0.5, take: (count) => (count > 0 ? lines : []) };
}

const CULPRIT_MARK = /^> | <$/;
const indentOf = (line: string) => line.search(/\S/);
/** A row that is indented by this much more than an earlier one continues it. */
const HANGING_INDENT_MIN = 3;

/**
 * The last paragraph of a diagram, which may be any text. It is cut row by row from its beginning,
 * but for its heading and the rows that are marked with `>` or `<`.
 */
export function diagramExcerpt(diagram: readonly string[] = []): Excerpt {
  const lines = diagram.slice(diagram.lastIndexOf('') + 1);
  let [rank, indent] = [0, Infinity];
  const rankOf = (line: string, i: number) => {
    if (i === 0 && !/^[\s>]*\d/.test(line)) return 0;
    if (indentOf(line) >= indent + HANGING_INDENT_MIN && !/^ *[\d.]+ s /.test(line)) return rank;
    [rank, indent] = [CULPRIT_MARK.test(line) ? 0 : lines.length - i, indentOf(line)];
    return rank;
  };
  const { pieceCount, isKept } = piecesOf(lines, rankOf);
  const take = (count: number) => markGaps(lines, (i) => (isKept(i, count) ? 'shown' : 'gap'));
  return { pieceCount, neededCount: 2, weight: 4, take };
}

/** The line that names a step of a counterexample: `   2  Campaign("a")`, or its loop. */
const ACTION_LINE = /^(?=.{4} {2}\S) *\d+ |^ {2}… and /;

/**
 * The counterexample to a specification shows its actions, and then what they changed, both from
 * the last one backwards. Text before it, such as the place of an error, comes first.
 */
export function counterexampleExcerpt(lines: readonly string[] = []): Excerpt {
  const isAction = lines.map((line) => ACTION_LINE.test(line));
  const lastAction = lines.findLastIndex((line, i) => isAction[i] && !line.includes('… and '));
  const { pieceCount, isKept } = piecesOf(lines, (_, i) => {
    const action = isAction.lastIndexOf(true, i);
    if (action < 0) return i - lines.length;
    if (isAction[i]) return i >= lastAction ? 0 : lines.length - i;
    return action === lastAction ? i / lines.length : 2 * lines.length - action;
  });
  const take = (count: number) =>
    markGaps(lines, (i) => (isKept(i, count) ? 'shown' : isAction[i] ? 'gap' : 'hidden'));
  return { pieceCount, neededCount: 2, weight: 4, take };
}

/** Replaces each stretch of omitted rows by their number. Hidden rows leave no trace. */
function markGaps(
  lines: readonly string[],
  fateOf: (index: number) => 'shown' | 'gap' | 'hidden',
): string[] {
  const result: string[] = [];
  let gap: string[] = [];
  const endGap = () => {
    result.push(...(gap.length > 1 ? [`   ⋮ ${plural(gap.length, 'more row')}`] : gap));
    gap = [];
  };
  for (const [i, line] of lines.entries()) {
    const fate = fateOf(i);
    if (fate === 'gap') gap.push(line);
    if (fate !== 'shown') continue;
    endGap();
    result.push(line);
  }
  if (result.length > 0) endGap();
  return result;
}
