/**
 * Cuts a handout into the pieces that `lab step` prints: one for each step, or for a part that has
 * no steps. A piece begins where the one before it ends, so it includes the introductions above it,
 * and someone who reads step by step misses nothing.
 */
import { nextStepIn } from '../../grader/progress/next-step.ts';
import type { PartOutline } from '../../grader/progress/outline.ts';
import type { Progress, Task } from '../../grader/progress/progress.ts';
import { headingOf } from '../../grader/results/steps.ts';
import { UsageError } from '../terminal/errors.ts';

export interface Piece {
  /** What commands call it: its first scenario, its part, or `end`. */
  readonly name: string;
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
      cutAfter(new RegExp(`^### ${RegExp.escape(headingOf(step))}\n`), {
        ...step,
        name: step.scenarios[0] ?? part,
        part,
      });
    if (steps.length === 0)
      cutAfter(new RegExp(`^## Part ${part}\\b`), {
        name: part,
        title,
        part,
        scenarios: scenarios.map(({ id }) => id),
      });
  }
  const rest = sections.slice(start).join('');
  const [, title = ''] = /^#+ (.*)/.exec(rest) ?? [];
  return rest === '' ? pieces : [...pieces, { name: 'end', title, scenarios: [], markdown: rest }];
}

/** The text of a piece, with the definitions of the links that the handout has at its end. */
export const standaloneText = ({ markdown }: Piece, handout: string): string =>
  [markdown, ...(handout.match(/^\[[^\]]+\]: .*/gm) ?? [])].join('\n\n');

const levelOf = (section = '') => section.indexOf(' ');

/** The piece that a query names, or for an empty one the piece that the student is at. */
export const choosePiece = (
  progress: Progress,
  task: Task,
  pieces: readonly Piece[],
  query: string,
): Piece | undefined =>
  query ? findPiece(progress, task, pieces, query) : currentPiece(progress, task, pieces);

function currentPiece(progress: Progress, task: Task, pieces: readonly Piece[]) {
  const next = nextStepIn(progress, task);
  const inPart = (id: string | undefined) => pieces.filter(({ part }) => part === id);
  if (next?.kind === 'start') return inPart(next.task.parts[0]?.id)[0] ?? pieces[0];
  if (next?.kind === 'explain')
    return inPart(next.task.parts.find(({ status }) => status !== 'done')?.id).at(-1);
  if (next?.kind !== 'test') return pieces.at(-1);
  const ofPart = inPart(next.part.id);
  return ofPart.find(({ title }) => title === next.step?.title) ?? ofPart.at(-1) ?? pieces.at(-1);
}

/** With its problem and its advice, an error then fits the screen. */
const LISTED_PIECES_MAX = 18;

function findPiece(progress: Progress, task: Task, pieces: readonly Piece[], query: string): Piece {
  const id = query.toUpperCase();
  const matches = /^([A-Z]\d*|END)$/.test(id)
    ? pieces.filter(({ name, part, scenarios }) =>
        [name.toUpperCase(), part, ...scenarios].includes(id),
      )
    : pieces.filter(({ title }) => title.toUpperCase().includes(id));
  const [piece] = matches;
  if (piece && (matches.length === 1 || piece.part === id)) return piece;
  const { parts } = progress.track?.tasks.find(({ lab }) => lab === task.lab) ?? task;
  const ids = parts.flatMap(({ scenarios }) => scenarios.map((scenario) => scenario.id));
  const choices = piece
    ? matches
    : pieces.filter(({ scenarios }) => ids.includes(scenarios[0] ?? ''));
  const lines = choices.map(({ name, title }) => `\n  ${name.padStart(5)}  ${title}`);
  const restCount = lines.splice(LISTED_PIECES_MAX).length;
  if (restCount > 0) lines.push(`\n         … and ${restCount} more`);
  throw new UsageError({
    problem: `${JSON.stringify(query)} names ${piece ? 'several steps' : 'no step'} of ${task.lab.slug}:${lines.join('')}`,
    advice: `name it by a scenario, such as ${choices[0]?.name ?? 'A1'}, or by words of its heading`,
  });
}
