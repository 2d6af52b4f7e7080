/** Finds the TODO markers in a student's source files. */

import { join } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import { givenFileTest } from '../../grader/lab/language.ts';
import { readText } from '../../grader/os/files.ts';
import { isSource } from '../../grader/submission/collect.ts';
import { type Todo, todosInText } from '../../grader/submission/todos.ts';
import { listFiles } from './workspace.ts';

type LocatedTodo = Todo & { readonly file: string };
type LabOutline = Pick<Lab, 'slug' | 'given'> & {
  readonly parts: readonly { readonly id: string }[];
};

/** The source files of a folder that a student writes. */
export function editableFilesIn(folder: string, lab: Pick<Lab, 'slug' | 'given'>): string[] {
  const isGiven = givenFileTest(lab);
  return listFiles(folder).filter((file) => isSource(file) && !isGiven(file));
}

/**
 * Sorted by part: `TODO(A)` before `TODO(B2)`. Markers that name no part come last. Within a part,
 * files are ordered by their first mention in the handout from that part's heading on, then by any
 * earlier mention.
 */
export function findTodos(folder: string, lab: LabOutline, handout = ''): LocatedTodo[] {
  const handoutPositionOf = ({ file, target }: LocatedTodo) => {
    // The handout names the files in TypeScript.
    const name = `\`${file.replace(/\.(go|py)$/, '.ts')}\``;
    const positionInPart = handout.indexOf(name, handout.indexOf(`## Part ${target[0]}`));
    if (positionInPart >= 0) return positionInPart;
    return handout.length + (handout.includes(name) ? handout.indexOf(name) : handout.length);
  };
  const rankOf = ({ target }: Todo) => {
    const index = lab.parts.findIndex(({ id }) => target.startsWith(id));
    return index < 0 ? lab.parts.length : index;
  };
  return editableFilesIn(folder, lab)
    .flatMap((file) => todosInText(readText(join(folder, file))).map((todo) => ({ file, ...todo })))
    .sort((a, b) => rankOf(a) - rankOf(b) || handoutPositionOf(a) - handoutPositionOf(b));
}
