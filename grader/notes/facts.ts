/**
 * Checks the facts that a note cites, against the runs that it stores. An event number belongs to
 * the last figure above it. No fact is demanded.
 */
import { type ClaimKind, checkClaims } from '../questions/claims.ts';
import { RecordedRun, type RunSource } from '../questions/recorded-run.ts';
import { plural } from '../results/text.ts';
import { type Note, proseOf } from './note.ts';
import type { StoredRun } from './stored-run.ts';

export interface Fact {
  /** The first line of its paragraph. */
  readonly line: number;
  readonly text: string;
  readonly verdict: 'holds' | 'wrong' | 'unchecked';
  /** What happened instead, or why that cannot be told; '' if the fact holds. */
  readonly correction: string;
}

/** A number in bold or italics, or one that is set as code within a claim. */
const MARKED_NUMBER =
  /[*_]+#\d+[*_]+|`#\d+`(?= (?:happened |set off |and `#|at \d|\(\d))|(?<=(?:before|set off|#\d+` and) )`#\d+`/g;

/** `runOf` reads a run by its path. In a note without figures, `#12` is only text. */
export async function checkFacts(
  { markdown, figures }: Note,
  runOf: (path: string) => StoredRun | undefined,
): Promise<Fact[]> {
  // A sentence may go on in the next line, and the quoted rule is the grader's own.
  const lines = proseOf(
    markdown.replaceAll(MARKED_NUMBER, (number) => number.replaceAll(/[*_`]/g, '')),
  )
    .replace(/^> \*\*.*(\n>.*)*/m, (rule) => rule.replaceAll(/./g, ''))
    .replaceAll(
      /.+(?:\n(?![-*!]|\d+\. ).+)+/g,
      (text) => text.replaceAll(/\s+/g, ' ') + text.replaceAll(/./g, ''),
    )
    .split('\n');
  const facts: Fact[] = [];
  for (const [i, { line, runPath }] of figures.entries()) {
    const [from, to] = [i === 0 ? 0 : line - 1, (figures[i + 1]?.line ?? Infinity) - 1];
    const text = lines.map((own, n) => (n >= from && n < to ? own : '')).join('\n');
    const run = runOf(runPath);
    if (run === undefined) {
      const at = text.split('\n').findIndex((own) => /#\d/.test(own));
      const correction = `${runPath} is missing or damaged`;
      if (at >= 0)
        facts.push({ line: at + 1, text: 'its events', verdict: 'unchecked', correction });
      continue;
    }
    const inParts: ClaimKind[] = ['before', 'concurrent', 'cause', 'count'];
    const skipped: ClaimKind[] = ['without', ...(run.isExcerpt ? inParts : [])];
    for (const { kind, wrong, ...claim } of await checkClaims(await recordOf(run), text, skipped)) {
      const reason =
        kind === 'without'
          ? 'a note keeps no code to run again'
          : 'only a part of this long run is kept';
      if (skipped.includes(kind))
        facts.push({ ...claim, verdict: 'unchecked', correction: reason });
      else facts.push({ ...claim, verdict: wrong ? 'wrong' : 'holds', correction: wrong });
    }
  }
  return facts;
}

/** A stored run has as much of a trace as claims are about, and the same numbers. */
function recordOf({ events, nodes, seed = 1 }: StoredRun): Promise<RecordedRun> {
  const trace = events.map(({ atMs, lane = -1, kind, text, messageId, header, cause }) => ({
    atMs,
    node: nodes[lane],
    kind: kind === 'fail' ? 'calm' : kind,
    text,
    details: { message: messageId, wire: header, cause },
  }));
  const source = { runTraced: async () => ({ result: { seed }, names: nodes, trace }) };
  return RecordedRun.record(source as unknown as RunSource, undefined as never, seed);
}

export function describeFact({ line, text, verdict, correction }: Fact): string {
  const reason = { holds: '', wrong: ': no, ', unchecked: ': not checked, as ' }[verdict];
  return `line ${line}: ${text}${reason}${correction}`;
}

/** What keeps a note from being published, or else `finished`. */
export function describeState({ gaps }: Note, facts: readonly Fact[]): string {
  const wrongCount = facts.filter(({ verdict }) => verdict === 'wrong').length;
  const states = [
    gaps.length > 0 && `a draft, with more to write in line ${gaps.join(', ')}`,
    wrongCount > 0 && `${plural(wrongCount, 'fact')} to correct`,
  ];
  return states.filter(Boolean).join('; ') || 'finished';
}
