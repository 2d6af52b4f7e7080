/** Finds the TODO markers in a student's TypeScript and TLA+ files. */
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

type LabOutline = Pick<Lab, 'given'> & { readonly parts: readonly { readonly id: string }[] };

/** Sorted by part: `TODO(A)` before `TODO(B2)`. Markers that name no part come last. */
export function todosIn(folder: string, { given, parts }: LabOutline): Todo[] {
  const rankOf = ({ text }: Todo) => {
    const index = parts.findIndex(({ id }) => text.startsWith(`TODO(${id}`));
    return index < 0 ? parts.length : index;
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
    .sort((a, b) => rankOf(a) - rankOf(b));
}
