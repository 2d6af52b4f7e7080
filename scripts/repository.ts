/** The files of the checkout, as Git sees them: those that are tracked, or that would be added. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../grader/os/root.ts';

/** Paths are relative to the root, with `/`, and sorted. */
export interface Repository {
  readonly files: readonly string[];
  readonly read: (file: string) => string;
}

export function openRepository(): Repository {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const files = execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' })
    .split('\0')
    .filter((file) => file !== '' && existsSync(join(ROOT, file)));
  return { files: files.sort(), read: (file) => readFileSync(join(ROOT, file), 'utf8') };
}
