/**
 * Turns a solution of the Raft lab, which is a program, into the package `raft/` of another lab's
 * module. Only its package clauses and the imports of its own packages change, so every line keeps
 * its number.
 */
import { join, posix } from 'node:path';
import { readText } from '../../os/files.ts';
import { ROOT } from '../../os/paths.ts';
import type { GoModule } from './build.ts';

/** Only this file imports Raft. The learner's folder has neither, and so compiles in an editor. */
const LINK = join(ROOT, 'grader', 'languages', 'go', 'raft-link', 'link.go');

/** `files` are Raft's sources with its contract. The paths of the result are relative to `raft/`. */
export function raftAsPackage(files: GoModule): GoModule {
  const packages = new Set([...files.keys()].map(posix.dirname));
  const moved = [...files].map(([name, text]) => {
    const relinked = text.replaceAll(/(?<=["`]lab\/)[^"`\n]+/g, (path) =>
      packages.has(path) ? `raft/${path}` : path,
    );
    const renamed = relinked.replaceAll(/\bpackage(\s+)main\b/g, 'package$1raft');
    return [name, name.includes('/') ? relinked : renamed] as const;
  });
  return new Map([...moved, ['../faultlab/replicated/link.go', readText(LINK)]]);
}
