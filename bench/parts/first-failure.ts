/** Times how long `lab test` takes to show the failure of a wrong Raft, in a workspace that remembers nothing. */
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';

/** The last line of a failure. An earlier version prints all of its failures at once. */
const END_OF_FAILURE = /^ {2}Replay /;

/** For a version that does not notice the bug, this is the time until it says that all has passed. */
async function timeFailure(root: string, args: readonly string[], patchFile: string) {
  const file = join(root, 'work/raft/raft.ts');
  const original = readFileSync(file);
  await execa('patch', ['-o', file, join(patchFile, '../raft.ts'), patchFile]);
  rmSync(join(root, '.lab'), { recursive: true, force: true });
  const startMs = performance.now();
  let shownMs: number | undefined;
  const command = ['bin/lab.mjs', 'test', 'raft', ...args];
  for await (const line of execa(process.execPath, command, { cwd: root, reject: false }))
    if (END_OF_FAILURE.test(line)) shownMs = performance.now();
  const seconds = ((shownMs ?? performance.now()) - startMs) / 1000;
  writeFileSync(file, original);
  return seconds;
}

/** Two rows for each patch in the folder, which applies to the `raft.ts` beside it. */
export function firstFailureRows(folder: string | undefined) {
  const patchFiles = folder === undefined ? [] : globSync(join(folder, '*.patch')).sort();
  const rows = [[], ['A,B,C']].flatMap((args) =>
    patchFiles.map(
      (file) =>
        [
          `failure, ${args[0] ?? 'all'}: ${basename(file, '.patch')}`,
          (root: string) => timeFailure(root, args, file),
        ] as const,
    ),
  );
  return Object.fromEntries(rows);
}
