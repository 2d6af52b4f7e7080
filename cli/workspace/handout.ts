/**
 * Cuts a handout into the pieces that `lab step` prints: one for each step, or for a part that has
 * no steps. A piece begins where the one before it ends, so it includes the introductions above it,
 * and someone who reads step by step misses nothing.
 */
import type { PartOutline } from '../../grader/progress/outline.ts';
import { headingOf } from '../../grader/results/steps.ts';

export interface Piece {
  readonly title: string;
  /** Undefined for what follows the last part. */
  readonly part?: string;
  readonly scenarios: readonly string[];
  readonly markdown: string;
}

type HandoutPart = Pick<PartOutline, 'id' | 'title' | 'steps' | 'scenarios'>;

export function piecesOf(handout: string, parts: readonly HandoutPart[]): Piece[] {
  const sections = handout.replaceAll('\r\n', '\n').split(/^(?=##+ )/m);
  const pieces: Piece[] = [];
  let start = 0;
  /** A section ends at the next heading that has no more `#` than its own. */
  function cutAfter(heading: RegExp, piece: Omit<Piece, 'markdown'>): void {
    const index = sections.findIndex((text, i) => i >= start && heading.test(text));
    if (index < 0) return;
    const next = sections.findIndex(
      (text, i) => i > index && levelOf(text) <= levelOf(sections[index]),
    );
    const end = next < 0 ? sections.length : next;
    pieces.push({ ...piece, markdown: sections.slice(start, end).join('') });
    start = end;
  }
  for (const { id: part, title, steps = [], scenarios } of parts) {
    for (const step of steps)
      cutAfter(new RegExp(`^### ${RegExp.escape(headingOf(step))}\n`), { ...step, part });
    if (steps.length === 0)
      cutAfter(new RegExp(`^## Part ${part}\\b`), {
        title,
        part,
        scenarios: scenarios.map(({ id }) => id),
      });
  }
  const rest = sections.slice(start).join('');
  const [, title = ''] = /^#+ (.*)/.exec(rest) ?? [];
  return rest === '' ? pieces : [...pieces, { title, scenarios: [], markdown: rest }];
}

const levelOf = (section = '') => section.indexOf(' ');
