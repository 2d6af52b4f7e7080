/** The TODO markers in a student's files, of TypeScript and of TLA+. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import { isSource } from '../../grader/submission/collect.ts';
import { filesIn } from './workspace.ts';

interface Todo {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

type Outline = Pick<Lab, 'given'> & { readonly parts: readonly { readonly id: string }[] };

/** In the order of the parts: `TODO(A)` before `TODO(B2)`. Those that name no part come last. */
export function todosIn(folder: string, { given, parts }: Outline): Todo[] {
  const placeOf = ({ text }: Todo) => {
    const place = parts.findIndex(({ id }) => text.startsWith(`TODO(${id}`));
    return place < 0 ? parts.length : place;
  };
  return filesIn(folder)
    .filter((file) => isSource(file) && !given.includes(file))
    .flatMap((file) =>
      readFileSync(join(folder, file), 'utf8')
        .split('\n')
        .flatMap((line, i) => {
          const text = /(?<!`)(?:\/\/|\\\*)\s*(TODO\b.*)/.exec(line)?.[1];
          return text === undefined ? [] : { file, line: i + 1, text };
        }),
    )
    .sort((a, b) => placeOf(a) - placeOf(b));
}
