/**
 * The files of a Gradescope autograder: the grader with one lab, a set-up script and a run script.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../os/paths.ts';
import { studentFiles } from './export.ts';

export interface GradescopeOptions {
  readonly lab: string;
  /** The labs that this lab uses. */
  readonly uses: readonly string[];
  /** The used labs whose reference solution is included. Students submit the others. */
  readonly references: readonly string[];
  readonly detail: string;
  /** The contents of a seed set file. If omitted, the public seeds are used. */
  readonly seedSet?: string;
}

/** Returns the contents of each file, by its path in the zip archive. */
export function gradescopeFiles(options: GradescopeOptions): ReadonlyMap<string, Buffer> {
  const { lab, uses, references, detail, seedSet } = options;
  const template = (name: string) => readFileSync(join(ROOT, 'docs', 'templates', name));
  const args = [
    '--lab',
    lab,
    '--detail',
    detail,
    ...(references.length > 0 ? ['--with-reference', references.join(',')] : []),
    ...(seedSet === undefined ? [] : ['--seed-set', '../seeds.json']),
  ];
  const files = studentFiles({ labs: [...uses, lab], references });
  return new Map([
    ['setup.sh', template('gradescope-setup.sh')],
    ['run_autograder', template('gradescope-run.sh')],
    ['options', Buffer.from(`${args.join('\n')}\n`)],
    ...(seedSet === undefined ? [] : [['seeds.json', Buffer.from(seedSet)] as const]),
    ...[...files].map(([name, contents]) => [`faultlab/${name}`, contents] as const),
  ]);
}
