import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { typecheck } from './typecheck.ts';

it('reports a misuse of the API in a student’s file, but not in a given one', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-typecheck-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const source = `import type { Cluster } from 'faultlab';
export const wait = (cluster: Cluster) => cluster.run('a second');`;
  for (const name of ['scenarios.ts', 'given.ts']) writeFileSync(join(folder, name), source);

  expect(await typecheck(folder, new AbortController().signal, ['given.ts'])).toEqual([
    expect.stringMatching(/^scenarios\.ts\(2,\d+\): error TS2345: Argument of type 'string'/),
  ]);
}, 60_000);
