/** The pieces of Markdown that generated blocks are made of. */

type Row = readonly (string | number)[];

export function table(header: readonly string[], rows: readonly Row[]): string {
  const formatRow = (cells: Row) => `| ${cells.join(' | ')} |`;
  return [formatRow(header), formatRow(header.map(() => '---')), ...rows.map(formatRow)].join('\n');
}

/** Escapes plain text for a cell of a table. */
export const escapeCell = (text: string) => text.replaceAll('|', '\\|').replaceAll('<', '\\<');

export const codeBlock = (language: string, lines: readonly string[]) =>
  [`\`\`\`${language}`, ...lines, '```'].join('\n');

export const consoleBlock = (command: string, lines: readonly string[]) =>
  codeBlock('text', [`$ ${command}`, ...lines]);
