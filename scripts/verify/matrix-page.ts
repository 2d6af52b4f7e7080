/**
 * The text of docs/kill-matrix.md: writes the matrix of a lab into it, and reads it back. A whole
 * matrix takes minutes or hours, so a new mutant or scenario is added to the cells that the page
 * has already.
 */
import type { MatrixRow } from '../../grader/authoring/matrix.ts';
import { course } from '../../grader/lab/catalog.ts';

/** The page does not say which later seed it was. Undecided cells are not read. */
const SEED_OF: Readonly<Record<string, number>> = { '·': 0, '●': 1, '○': 2 };

function sectionsOf(page: string) {
  const [head = '', ...rest] = page.split(/^(?=<!-- )/m);
  const sections = new Map(rest.map((text) => [/^<!-- (\S+) -->/.exec(text)?.[1] ?? '', text]));
  return { head, sections };
}

/** The page with this lab's matrix; its labs are in the order of the course. */
export function withMatrix(
  page: string,
  { slug, title }: { readonly slug: string; readonly title: string },
  lines: readonly string[],
): string {
  const { head, sections } = sectionsOf(page);
  sections.set(
    slug,
    [`<!-- ${slug} -->`, '', `## ${title}`, '', '```text', ...lines, '```'].join('\n'),
  );
  const inOrder = course.flatMap((entry) => sections.get(entry.slug)?.trimEnd() ?? []);
  return `${[head.trimEnd(), ...inOrder].join('\n\n')}\n`;
}

/**
 * The cells of these mutants on the page, by name. A shortened name that matches several mutants is
 * ignored.
 */
export function cellsOnPage(
  page: string,
  slug: string,
  names: readonly string[],
): ReadonlyMap<string, MatrixRow['firstKillingSeed']> {
  const [, table = ''] =
    sectionsOf(page)
      .sections.get(slug)
      ?.split(/^```text\n|^bugs found/m) ?? [];
  const lines = table.split('\n');
  const headerLines = lines.filter((line) => line.startsWith(' '));
  const left = headerLines[0]?.search(/\S/) ?? 0;
  const idAt = (column: number) =>
    headerLines
      .map((line) => line[left + column] ?? '')
      .join('')
      .trim();
  const rows = lines.map((line) => line.split(/ +/));
  const cells = new Map<string, MatrixRow['firstKillingSeed']>();
  for (const [label = '', marks = ''] of rows) {
    const [name, ...others] = names.filter((candidate) =>
      label.endsWith('…')
        ? candidate.length > label.length && candidate.startsWith(label.slice(0, -1))
        : candidate === label,
    );
    if (name === undefined || others.length > 0) continue;
    if (rows.filter(([other]) => other === label).length > 1) continue;
    const seeds = [...marks].map((mark, column) => [idAt(column), SEED_OF[mark]] as const);
    cells.set(name, new Map(seeds.filter(([, seed]) => seed !== undefined)));
  }
  return cells;
}
