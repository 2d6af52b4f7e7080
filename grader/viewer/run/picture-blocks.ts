/**
 * Splits the picture of a finding, which is text for a terminal of 80 columns, into blocks for the
 * page. A timeline is unwrapped, or the narrow panel would wrap it a second time.
 */
import type { PageBlock } from './data.ts';

const ENTRY = /^ {2,}(\d+\.\d{3}|⋮) (.*)$/;

export function blocksOf(picture: readonly string[]): PageBlock[] {
  return picture
    .join('\n')
    .split('\n\n')
    .filter((text) => text.trim() !== '')
    .map((text) => timelineOf(text.split('\n')) ?? { kind: 'drawing', text });
}

function timelineOf(lines: readonly string[]): PageBlock | undefined {
  const first = lines.findIndex((line) => ENTRY.test(line));
  const title = lines.slice(0, first).join(' ');
  if (first < 0 || !title.endsWith(':')) return undefined;
  const entries: { time: string; text: string }[] = [];
  // Times are right-aligned. One that ends further right is part of a wrapped text.
  const timeEndOf = (line: string) => /^ +\S+/.exec(line)?.[0].length ?? 0;
  for (const line of lines.slice(first)) {
    const [, time, text = ''] = ENTRY.exec(line) ?? [];
    const last = entries.at(-1);
    if (time !== undefined && timeEndOf(line) <= timeEndOf(lines[first] ?? '') + 1)
      entries.push({ time, text });
    else if (last !== undefined) last.text += ` ${line.trim()}`;
  }
  return { kind: 'timeline', title: title.slice(0, -1), entries };
}
