/**
 * Reads `solutions/<lab>/kill-matrix.txt` back. A whole matrix takes minutes or hours, so a new
 * mutant or scenario is added to the cells that the file has already.
 */
import type { MatrixRow } from '../../grader/authoring/matrix.ts';

/** The first killing seed by symbol: 0 for none, 2 for any after 1, undefined if undecided. */
const SEED_BY_SYMBOL: Readonly<Record<string, number | undefined>> = {
  '·': 0,
  '●': 1,
  '○': 2,
  '?': undefined,
};

/** The cells of these mutants, by name. A shortened name that matches several is ignored. */
export function parseMatrix(
  text: string,
  names: readonly string[],
): ReadonlyMap<string, MatrixRow['firstKillingSeed']> {
  const [table = ''] = text.split(/^bugs found/m);
  const lines = table.split('\n');
  const headerLines = lines.filter((line) => line.startsWith(' '));
  const labelWidth = headerLines[0]?.search(/\S/) ?? 0;
  const idAt = (column: number) =>
    headerLines
      .map((line) => line[labelWidth + column] ?? '')
      .join('')
      .trim();
  const rows = lines.map((line) => line.split(/ +/));
  const cells = new Map<string, MatrixRow['firstKillingSeed']>();
  for (const [label = '', symbols = ''] of rows) {
    const [name, ...otherMatches] = names.filter((candidate) =>
      label.endsWith('…')
        ? candidate.length > label.length && candidate.startsWith(label.slice(0, -1))
        : candidate === label,
    );
    if (name === undefined || otherMatches.length > 0) continue;
    if (rows.filter(([otherLabel]) => otherLabel === label).length > 1) continue;
    const seeds = [...symbols].flatMap((symbol, column) =>
      symbol in SEED_BY_SYMBOL ? [[idAt(column), SEED_BY_SYMBOL[symbol]] as const] : [],
    );
    cells.set(name, new Map(seeds));
  }
  return cells;
}
