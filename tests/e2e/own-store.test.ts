/** The examples of docs/tools/test-your-store.md, as a reader would run them: copied into files. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { embeddedDataOf } from '../../grader/viewer/shared/build-page.ts';

const IMAGE = process.env.FAULTLAB_PG_IMAGE;
const LONG = { tags: ['long'], timeout: 600_000 };

// Below the checkout, so that `faultlab` and the other packages are found.
mkdirSync(join(ROOT, '.lab'), { recursive: true });
const folder = mkdtempSync(join(ROOT, '.lab', 'own-store-'));
afterAll(() => rmSync(folder, { recursive: true }));

const page = readFileSync(join(ROOT, 'docs', 'tools', 'test-your-store.md'), 'utf8');
const examples = new Map(
  [...page.matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs)].map(([, name = '', code = '']) => [
    name,
    code,
  ]),
);
const write = (name: string, code: string) =>
  writeFileSync(join(folder, name), code.replace('postgres:17-alpine', IMAGE ?? ''));
for (const [name, code] of examples) write(name, code);
write(
  'vitest.config.js',
  'export default { test: { isolate: false, maxWorkers: 1, testTimeout: 120000 } };',
);

// The example stops its container itself, and CI has no registry for the image of the reaper.
const env = { TESTCONTAINERS_RYUK_DISABLED: 'true' };
const run = execa({ cwd: folder, env, reject: false, all: true });

/** The message of each test file: '' if it passed. */
async function runTests(...names: string[]): Promise<string[]> {
  const vitest = join(ROOT, 'node_modules', 'vitest', 'vitest.mjs');
  await run(process.execPath, [
    vitest,
    'run',
    '--reporter=json',
    '--outputFile=out.json',
    ...names,
  ]);
  const { testResults } = JSON.parse(readFileSync(join(folder, 'out.json'), 'utf8'));
  return names.map((name) => {
    const { message, assertionResults } = testResults.find((file: { name: string }) =>
      file.name.endsWith(name),
    );
    return message || assertionResults[0].failureMessages.join('\n');
  });
}

function readLinkedPage(message = '') {
  const file = join(folder, /Page: (\S+)/.exec(message)?.[1] ?? 'none');
  return existsSync(file) ? embeddedDataOf(readFileSync(file, 'utf8')) : message;
}

test('a racy service is convicted in thirty lines', LONG, async () => {
  const racyExample = examples.get('counter.test.ts')!;
  expect(racyExample.split('\n').length).toBeLessThanOrEqual(30);
  write('mended.test.ts', racyExample.replace('count = seen + by', 'count += by'));
  const [counter, fixedCounter, account, cache] = await runTests(
    'counter.test.ts',
    'mended.test.ts',
    'account.test.ts',
    'cache.test.ts',
  );
  expect(counter).toMatch(/not linearizable\n.* is too low/);
  expect(readLinkedPage(counter)).toMatchObject({ title: 'no add is lost', verdict: 'violated' });
  expect(account).toMatch(/not linearizable\n.*withdraw amount=7 → true/);
  expect([fixedCounter, cache]).toEqual(['', '']);

  const labArgs = [
    join(ROOT, 'bin', 'lab.mjs'),
    'check-history',
    'account.jsonl',
    '--model',
    './account.ts',
  ];
  const { exitCode, all } = await run(process.execPath, labArgs);
  expect([exitCode, all]).toEqual([1, expect.stringMatching(/^✗ not linearizable\n.*withdraw/)]);
});

test('the examples pass the type check', LONG, async () => {
  const config = { extends: join(ROOT, 'tsconfig.json'), include: [], files: [...examples.keys()] };
  write('tsconfig.json', JSON.stringify(config));
  const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  expect((await run(process.execPath, [tsc, '-p', '.'])).all).toBe('');
});

test.skipIf(IMAGE === undefined)(
  `a cut link convicts a lost update in PostgreSQL${IMAGE ? '' : ' (skipped: FAULTLAB_PG_IMAGE is not set)'}`,
  LONG,
  async () => {
    const code = examples.get('postgres.test.ts')!;
    write('atomic.test.ts', code.replace("SET n = $1', [n + 1]", "SET n = n + 1'"));
    const [lostUpdateMessage, atomicMessage] = await runTests('postgres.test.ts', 'atomic.test.ts');
    expect(lostUpdateMessage).toMatch(/near's read → 1 .* is too low/);
    expect(readLinkedPage(lostUpdateMessage)).toMatchObject({
      timelines: [{ annotations: { length: 2 } }],
    });
    expect(atomicMessage).toBe('');
  },
);
