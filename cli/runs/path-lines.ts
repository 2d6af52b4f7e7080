/** The path of one event as text: its lines in the order in which they ran, and the outcomes of its conditions. */
import { sanitize } from '../../grader/results/sanitize.ts';
import { truncate } from '../../grader/text/truncate.ts';
import { formatOutcome, formatSite, type Path } from '../../grader/trace/path.ts';

const WIDTH = 80;
const INDENT = ' '.repeat(4);

/** Lines of files that `sources` lacks are left out. */
export function pathLines(path: Path, sources: Readonly<Record<string, string>>): string[] {
  const shownPath = path.filter(({ site }) => Object.hasOwn(sources, site.file));
  const rows: string[] = [];
  let lastHeading: string | undefined;
  for (const entries of Map.groupBy(shownPath, ({ site }) => formatSite(site)).values()) {
    const { file = '', line = 0, functionName } = entries[0]?.site ?? {};
    const heading = `${functionName} in ${file}`;
    if (heading !== lastHeading) rows.push(heading);
    lastHeading = heading;
    rows.push(`${String(line).padStart(5)}  ${sources[file]?.split('\n')[line - 1]?.trim()}`);
    for (const entry of entries) {
      if (entry.site.condition === undefined) continue;
      const [condition, outcome] = [
        `         ${entry.site.condition}`,
        `⇒ ${formatOutcome(entry)}`,
      ];
      const row = `${condition} ${outcome}`;
      rows.push(
        ...(INDENT.length + row.length <= WIDTH ? [row] : [condition, `           ${outcome}`]),
      );
    }
  }
  return rows.map((row) => truncate(INDENT + sanitize(row), WIDTH));
}
