/**
 * Wraps text at spaces, and splits words that are longer than a line. Keeps existing line breaks.
 */
export function wrap(text: string, width: number): string[] {
  return text.split('\n').flatMap((paragraph) => {
    const lines: string[] = [];
    let line = '';
    for (const word of paragraph.trimEnd().split(' ')) {
      let rest = word;
      if (line !== '' && line.length + 1 + rest.length > width) {
        lines.push(line);
        line = '';
      }
      while (rest.length > width) {
        let breakIndex = width;
        // A line that starts with `::` could be a command to a CI runner.
        while (breakIndex > 1 && rest[breakIndex] === ':') breakIndex--;
        lines.push(rest.slice(0, breakIndex));
        rest = rest.slice(breakIndex);
      }
      line = line === '' ? rest : `${line} ${rest}`;
    }
    return [...lines, line];
  });
}

/** Wraps text and indents it by two spaces. */
export const wrapIndented = (text: string, width: number) =>
  wrap(text, width - 2).map((line) => `  ${line}`);

/** Formats a time or a duration in milliseconds as seconds: `1.204 s`. */
export const seconds = (ms: number) => `${formatBareSeconds(ms)} s`;

/** Formats milliseconds as seconds without the unit, for columns: `1.204`. */
export const formatBareSeconds = (ms: number) => (ms / 1000).toFixed(3);

/** Whether a sentence contains a time in the format of {@link seconds}. */
export const mentionsTime = (sentence: string) => /\d\.\d{3} s/.test(sentence);

/** Formats the hours of a lab: `5–10 hours`, `1 hour`, `15 minutes`. */
export function formatHours(hours: string): string {
  if (Number(hours) < 1) return `${Math.round(60 * Number(hours))} minutes`;
  return `${hours} ${hours === '1' ? 'hour' : 'hours'}`;
}

export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
