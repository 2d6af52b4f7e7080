/**
 * Measures how far a repair is from the program before the exam. Only the student's own files count,
 * and they are compared by their tokens, so comments and an editor's formatting change nothing.
 */
import { diffArrays } from 'diff';
import type { SimulatedLab } from '../lab/lab.ts';
import { programFilesOf } from './program.ts';

export interface Changes {
  /** The added and removed lines; undefined if they are too many to count. */
  readonly lineCount: number | undefined;
  /** Whether that is more than the repair of one slip takes. */
  readonly isAnotherProgram: boolean;
}

/** Comparing takes time that grows with the square of the difference. */
const CHANGED_TOKENS_MAX = 3000;
const REPAIR_LINES_MAX = 20;
/** In a short program, a few lines are all of it. */
const REPAIR_TOKEN_SHARE_MAX = 0.2;

const TOKEN =
  /(\/\/[^\n]*|\/\*.*?(?:\*\/|$)|;|,(?=\s*[)\]}]))|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|[\p{L}\w$#]+|\n|\S/gsu;

interface Token {
  readonly text: string;
  readonly line: number;
}

function tokensOf(code = ''): Token[] {
  let line = 1;
  return [...code.matchAll(TOKEN)].flatMap(([text, layout]) => {
    line += text.split('\n').length - 1;
    return layout || text === '\n' ? [] : { text: text.replaceAll('"', "'"), line };
  });
}

/** @param before the texts of the files, by their paths */
export function changesBetween(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): Changes {
  let [lineCount, changedTokenCount, tokenCount] = [0, 0, 0];
  for (const name of new Set([...before.keys(), ...after.keys()])) {
    const tokens = tokensOf(before.get(name));
    const changes = diffArrays(tokens, tokensOf(after.get(name)), {
      comparator: (a, b) => a.text === b.text,
      maxEditLength: CHANGED_TOKENS_MAX,
    });
    if (changes === undefined) return { lineCount: undefined, isAnotherProgram: true };
    for (const side of ['added', 'removed'] as const) {
      const changed = changes.flatMap((change) => (change[side] ? change.value : []));
      lineCount += new Set(changed.map(({ line }) => line)).size;
      changedTokenCount += changed.length;
    }
    tokenCount += tokens.length;
  }
  return {
    lineCount,
    isAnotherProgram:
      lineCount > REPAIR_LINES_MAX || changedTokenCount > REPAIR_TOKEN_SHARE_MAX * tokenCount,
  };
}

/** The files in a lab's folder that its program imports, without the given ones. */
export async function ownProgramIn(
  lab: SimulatedLab,
  folder: string,
): Promise<Map<string, string>> {
  const files = await programFilesOf(lab, { folder, uses: {} });
  const isOwn = (name: string) =>
    name.startsWith(`${lab.slug}/`) && !lab.given.includes(name.slice(lab.slug.length + 1));
  return new Map(files.entries().filter(([name]) => isOwn(name)));
}
