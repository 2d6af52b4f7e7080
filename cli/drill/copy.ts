/** Writes the folder in which a bug is looked for. Nothing in it says where the bug is. */
import { readdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { ROOT } from '../../grader/os/root.ts';
import { DRILL_FILE } from '../../grader/os/workspace.ts';
import { ensureLabState } from '../../grader/progress/state.ts';
import { wrap } from '../../grader/results/text.ts';
import { typeErrors } from '../grading/typecheck.ts';
import { writeRelocatableTsconfig } from '../workspace/editor.ts';
import { updateState } from '../workspace/state.ts';
import { hasCurrentDeclarations } from '../workspace/type-declarations.ts';

export interface DrillCopy {
  readonly lab: string;
  /** By paths below `work/`. */
  readonly files: ReadonlyMap<string, string>;
  /** The labs whose reference solutions stand in for the student's. */
  readonly references: readonly string[];
  /** The arguments of `lab test` that select what counts. */
  readonly selection: readonly string[];
  /** Further paragraphs of the task. */
  readonly remarks: readonly string[];
}

export function writeCopy(folder: string, copy: DrillCopy): void {
  for (const [name, text] of copy.files) writeAtomically(join(folder, 'work', name), text);
  writeAtomically(join(folder, DRILL_FILE), taskOf(copy));
  writeRelocatableTsconfig(folder);
  updateState(folder, (state) => {
    state.last = copy.lab;
    if (copy.references.length > 0)
      ensureLabState(state, copy.lab).reference = copy.references.join(',');
  });
  const now = new Date();
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
    utimesSync(join(folder, name), now, now);
}

export const testCommandOf = ({ lab, selection }: Pick<DrillCopy, 'lab' | 'selection'>) =>
  ['test', lab, ...selection].join(' ');

function taskOf(copy: DrillCopy): string {
  const paragraphs = [
    `The folder \`work/${copy.lab}/\` holds a copy of your solution with one bug: a line has been changed, or a statement has been removed. Find the bug, and repair it.`,
    'Run these commands in this folder. They use the copy, and not your own work.',
  ];
  const commands = [
    [testCommandOf(copy), 'shows which rule is broken'],
    ['replay', 'prints the run that failed'],
    ['view', 'shows it as a diagram'],
  ] as const;
  const width = Math.max(...commands.map(([command]) => command.length));
  const lines = [
    `# Find the bug in your ${copy.lab}`,
    ...paragraphs.flatMap((text) => ['', ...wrap(text, 80)]),
    '',
    ...commands.map(([command, effect]) => `    npx lab ${command.padEnd(width)}   # ${effect}`),
    ...copy.remarks.flatMap((text) => ['', ...wrap(text, 80)]),
  ];
  return `${lines.join('\n')}\n`;
}

/** Types can be written that take a compiler for ever. */
const TYPE_CHECK_TIMEOUT_MS = 60_000;

/** Counts what `lab test` or an editor would mark. Without TypeScript nothing is marked. */
export const warningCounter =
  ({ isUntrusted }: { isUntrusted: boolean }) =>
  async (folder: string, files: readonly string[]): Promise<number> => {
    const errors = await typeErrors(folder, files, {
      signal: AbortSignal.timeout(TYPE_CHECK_TIMEOUT_MS),
      usesDeclarations: hasCurrentDeclarations(ROOT),
      reportsUnused: true,
      isUntrusted,
    });
    return errors?.length ?? 0;
  };
