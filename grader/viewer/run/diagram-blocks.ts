/**
 * Splits the diagram of a finding, which is text for a terminal of 80 columns, into blocks for the
 * page. A timeline is unwrapped, or the narrow panel would wrap it a second time.
 */
import type { PageBlock } from './data.ts';

const TIMELINE_ENTRY = /^ {2,}(\d+\.\d{3}|⋮) (.*)$/;

export function splitIntoBlocks(diagram: readonly string[]): PageBlock[] {
  return diagram
    .join('\n')
    .split('\n\n')
    .filter((text) => text.trim() !== '')
    .map((text) => parseTimeline(text.split('\n')) ?? { kind: 'drawing', text });
}

function parseTimeline(lines: readonly string[]): PageBlock | undefined {
  const firstEntryIndex = lines.findIndex((line) => TIMELINE_ENTRY.test(line));
  const title = lines.slice(0, firstEntryIndex).join(' ');
  if (firstEntryIndex < 0 || !title.endsWith(':')) return undefined;
  const entries: { time: string; text: string }[] = [];
  // Times are right-aligned. A number that ends further right belongs to a continuation line.
  const timeEndOf = (line: string) => /^ +\S+/.exec(line)?.[0].length ?? 0;
  for (const line of lines.slice(firstEntryIndex)) {
    const [, time, text = ''] = TIMELINE_ENTRY.exec(line) ?? [];
    const lastEntry = entries.at(-1);
    if (time !== undefined && timeEndOf(line) <= timeEndOf(lines[firstEntryIndex] ?? '') + 1)
      entries.push({ time, text });
    else if (lastEntry !== undefined) lastEntry.text += ` ${line.trim()}`;
  }
  return { kind: 'timeline', title: title.slice(0, -1), entries };
}
