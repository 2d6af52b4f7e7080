/** Which code the page of `lab view` holds: none, unless it is asked for. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { solutionFolder } from '../../grader/os/paths.ts';
import type { RunPageData } from '../../grader/viewer/run/data.ts';
import { embeddedDataOf } from '../../grader/viewer/shared/build-page.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const root = temporaryFolder();

beforeAll(() => {
  writeFileSync(join(root(), 'package.json'), '{"name": "faultlab"}');
  for (const slug of ['payments', 'kv-raft'])
    cpSync(solutionFolder(slug), join(root(), 'work', slug), { recursive: true });
});

async function filesOnPage(args: string): Promise<string[]> {
  const output = await lab(`view ${args} --whole --no-open`, { cwd: root() });
  const page = readFileSync(join(root(), /page +(\S+)/.exec(output)?.[1] ?? output), 'utf8');
  return Object.keys((embeddedDataOf(page) as RunPageData).code?.files ?? {});
}

test.each([
  ['payments A1', false],
  ['payments A1 --code', true],
  ['payments A1 --out run.html', false],
  ['payments A1 --solution', false],
  ['payments A1 --solution --code', true],
] as const)('lab view %s holds code: %s', LONG, async (args, isHeld) => {
  expect(await filesOnPage(args)).toEqual(isHeld ? expect.arrayContaining(['payments.ts']) : []);
});

test('a page never holds the reference that stands in for an earlier lab', LONG, async () => {
  await lab('test kv-raft A1 --with-reference raft', { cwd: root() });
  const files = await filesOnPage('kv-raft A1 --code');
  expect(files).toContain('server.ts');
  expect(files).not.toContain('../raft/raft.ts');
});
