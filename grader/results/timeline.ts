/** Formats the steps of a finding, which are data, as text for a terminal. */
import type { Finding, Timeline } from './report.ts';
import { formatBareSeconds, wrap } from './text.ts';

const WIDTH = 78;

/** The title, and below it each entry beside its time. */
export function timelineLines({ title, entries }: Timeline): string[] {
  if (entries.length === 0) return [];
  const timeWidth = formatBareSeconds(entries.at(-1)?.atMs ?? 0).length + 2;
  const rows = entries.flatMap(({ atMs, text, omittedBefore }) => [
    ...(omittedBefore ? [`${'⋮'.padStart(timeWidth)} ${omittedBefore} more`] : []),
    ...wrapStep(text, WIDTH - timeWidth - 1).map(
      (line, i) => `${(i === 0 ? formatBareSeconds(atMs) : '').padStart(timeWidth)} ${line}`,
    ),
  ]);
  return [...wrap(`${title}:`, WIDTH), ...rows];
}

/** Line numbers are wrapped as if all were equally long, so that an edit above them moves no word. */
function wrapStep(text: string, width: number): string[] {
  const paddedText = text.replace(/(?<=\.ts:)\d+/g, (line) => line.padEnd(3, '\0'));
  return wrap(paddedText, width).map((line) => line.replaceAll('\0', ''));
}

/** The diagram of a finding, followed by its steps. */
export function pictureOf({ picture = [], steps }: Pick<Finding, 'picture' | 'steps'>): string[] {
  const stepLines = steps ? timelineLines(steps) : [];
  return [...picture, ...(picture.length > 0 && stepLines.length > 0 ? [''] : []), ...stepLines];
}
