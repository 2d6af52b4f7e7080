/** Turns the entries of a lab's diagnosis into a timeline: folds repetitions, and ranks the rest. */
import type { Timeline } from '../results/report.ts';
import { collapseRepeats, sanitizeLine } from '../results/sanitize.ts';
import { formatBareSeconds } from '../results/text.ts';
import { instantsCitedIn } from './cited-steps.ts';
import type { TimelineEntry } from './failed-run.ts';

const ENTRIES_MAX = 16;
/** The entry of a request has the time of its sending, which may be this long before its effect. */
const REQUEST_MS = 50;
/** The longest sequence of entries whose repetition is folded, such as a request and its loss. */
const PERIOD_MAX = 3;
/** Fewer repetitions are easier to read one by one. */
const REPETITIONS_MIN = 3;
/** For each entry from the start of a timeline, this many from its end are shown. */
const START_WEIGHT = 2.5;

export const marked = (entry: TimelineEntry): TimelineEntry => ({
  ...entry,
  text: `> ${entry.text}`,
});

/** An entry may quote whatever the submission has sent. */
export const cleaned = (entry: TimelineEntry): TimelineEntry => ({
  ...entry,
  text: sanitizeLine(collapseRepeats(entry.text)),
});

/**
 * The suspects are needed, and so are the entries that the `verdict`, which is the evidence and the
 * question, cites by their time. Then come the last and the first.
 */
export function timelineOf(
  title: string,
  moments: readonly TimelineEntry[],
  suspects: readonly TimelineEntry[],
  verdict: string,
): Timeline {
  const isSuspect = ({ atMs, text }: TimelineEntry) =>
    suspects.some((suspect) => suspect.atMs === atMs && suspect.text === text);
  const markedSuspects = suspects.map(marked);
  const all = [...moments.filter((entry) => !isSuspect(entry)), ...markedSuspects];
  const folded = foldRepetitions(all.toSorted((a, b) => a.atMs - b.atMs));
  const cited = instantsCitedIn(verdict).flatMap(
    ({ fromMs, untilMs }) =>
      folded.findLast(({ atMs }) => atMs >= fromMs - REQUEST_MS && atMs <= untilMs) ?? [],
  );
  // A lab may mark an entry itself.
  const needed = new Set([...folded.filter(({ text }) => text.startsWith('> ')), ...cited]);
  const distanceOf = (i: number) => Math.min(folded.length - 1 - i, START_WEIGHT * i + 0.5);
  const order = [...folded.entries()].sort(([a], [b]) => distanceOf(a) - distanceOf(b));
  const best = [...new Set([...needed, ...order.map(([, entry]) => entry)])].slice(0, ENTRIES_MAX);
  let omittedBefore = 0;
  const entries = folded.flatMap((entry) => {
    if (!best.includes(entry)) {
      omittedBefore++;
      return [];
    }
    const gap = omittedBefore > 0 ? { omittedBefore } : {};
    omittedBefore = 0;
    return { ...cleaned(entry), rank: needed.has(entry) ? 0 : best.indexOf(entry), ...gap };
  });
  return { title, entries };
}

/** Keeps the first round of a sequence that repeats, and says how often and until when it does. */
function foldRepetitions(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const roundsAt = (start: number, period: number) => {
    let end = start + period;
    while (end < entries.length && entries[end]?.text === entries[end - period]?.text) end++;
    return Math.floor((end - start) / period);
  };
  const folded: TimelineEntry[] = [];
  for (let start = 0; start < entries.length;) {
    let period = 1;
    while (period <= PERIOD_MAX && roundsAt(start, period) < REPETITIONS_MIN) period++;
    if (period > PERIOD_MAX) {
      folded.push(entries[start++] as TimelineEntry);
      continue;
    }
    const rounds = roundsAt(start, period);
    for (const [i, entry] of entries.slice(start, start + period).entries()) {
      const lastTime = formatBareSeconds(entries[start + (rounds - 1) * period + i]?.atMs ?? 0);
      folded.push({ ...entry, text: `${entry.text} (${rounds} times, until ${lastTime})` });
    }
    start += rounds * period;
  }
  return folded;
}
