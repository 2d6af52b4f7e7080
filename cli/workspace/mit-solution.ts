/** Turns a folder with a Raft of MIT's 6.5840 into the starting files of the lab. */

import { globSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import { languagesOf, MIT_SKELETON } from '../../grader/lab/language.ts';
import { makeFolders, readText } from '../../grader/os/files.ts';
import { UsageError } from '../terminal/errors.ts';
import { displayPath, listFiles } from './workspace.ts';

/** Where the package is, seen from itself, from `src/` and from the top of a repository. */
const PACKAGE_FOLDERS = ['', 'raft1', 'raft', 'src/raft1', 'src/raft'];
/** The course's tester and persister, whose file names have changed over the years. */
const COURSE_FILE = /^func MakePersister\(|^type (rfsrv|Rfproxy) |^\s*(import )?"testing"/m;
const COURSE_IMPORT =
  /^(\s*(?:import\s+)?)(?:([\w.]+)\s+)?"[^"\n]*\/(labrpc|labgob|raftapi|tester)1?"(?=\s*(?:\/\/.*)?$)/gm;

/** One package of ours stands in for all of the course's, under the name of each. */
const withOurImports = (source: string) =>
  source.replace(
    COURSE_IMPORT,
    (_, start, alias, name) => `${start}${alias ?? name} "lab/faultlab/mit"`,
  );

function ownFilesIn(folder: string): [name: string, text: string][] {
  return globSync('*.go', { cwd: folder })
    .filter((name) => !name.endsWith('_test.go') && statSync(join(folder, name)).isFile())
    .map((name): [string, string] => [name, readText(join(folder, name))])
    .filter(([, text]) => !COURSE_FILE.test(text));
}

/** The texts by their paths in `work/<lab>/`. @throws {UsageError} if there is no such Raft */
export function readMitSolution(path: string): Map<string, string> {
  const ownFiles = PACKAGE_FOLDERS.map((name) => ownFilesIn(join(path, name))).find((files) =>
    files.some(([, text]) => /^func Make\(/m.test(text)),
  );
  if (ownFiles === undefined)
    throw new UsageError({
      problem: `${path} is no folder with a Raft of 6.5840: no Go file there has "func Make("`,
      advice: 'give the folder of your raft.go, such as 6.5840/src/raft1',
    });
  return new Map([
    ...listFiles(MIT_SKELETON).map((name) => [name, readText(join(MIT_SKELETON, name))] as const),
    ...ownFiles.map(([name, text]) => [`raft/${name}`, withOurImports(text)] as const),
  ]);
}

/** Writes those files, and returns their names. @throws {UsageError} if `folder` has work in it */
export function bringMitSolution(lab: Pick<Lab, 'slug'>, path: string, folder: string): string[] {
  if (!languagesOf(lab).includes('go'))
    throw new UsageError({
      problem: `${lab.slug} cannot begin with a solution of 6.5840`,
      advice: 'lab start raft --from <folder>',
    });
  const files = readMitSolution(path);
  if (listFiles(folder).length > 0)
    throw new UsageError({
      problem: `${displayPath(folder)} is begun already, and --from overwrites nothing`,
      advice: 'move that folder to another place, and try again',
    });
  for (const [name, text] of files) {
    makeFolders(dirname(join(folder, name)));
    writeFileSync(join(folder, name), text);
  }
  return [...files.keys()];
}
