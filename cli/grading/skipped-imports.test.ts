import { appendFileSync, cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadLab } from '../../grader/lab/load.ts';
import { labFolder } from '../../grader/os/paths.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { findSkippedImports } from './skipped-imports.ts';

test('names the imported files that grading leaves out', { tags: ['long'] }, () =>
  withTempFolder(async (submission) => {
    cpSync(join(labFolder('raft'), 'skeleton'), submission, { recursive: true });
    mkdirSync(join(submission, 'dist'));
    const append = (name: string, code: string) => appendFileSync(join(submission, name), code);
    append('_util.ts', 'export const x = 1;');
    append('unused.mjs', '');
    for (const name of ['util.mjs', 'my log.ts', 'dist/a.ts']) {
      append(name, name === 'util.mjs' ? "export * from './_util.ts';" : '');
      append('raft.ts', `export * from './${name}';\n`);
    }
    for (const name of ['linked.ts', 'unused.ts']) symlinkSync('_util.ts', join(submission, name));
    append('raft.ts', `export { x as y } from './linked.ts';\n`);
    expect(await findSkippedImports(await loadLab('raft'), { submission })).toEqual([
      expect.stringMatching(/^dist\/a.ts: .*"dist": rename it/),
      expect.stringMatching(/^linked.ts: Links are not followed/),
      expect.stringMatching(/^my log.ts: .*Names have letters/),
      expect.stringMatching(/^util.mjs: Rename it to end in .ts/),
    ]);
  }),
);
