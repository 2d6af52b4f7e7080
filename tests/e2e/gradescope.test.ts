/** Tests the Gradescope autograder. `image.test.ts` runs one under the platform's limits. */
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { unzipSync } from 'fflate';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { LONG, lab, run, temporaryFolder } from './shell.ts';

const tempFolder = temporaryFolder();

async function autograde(
  writeSubmission: (folder: string) => void,
): Promise<{ score: number; output: string }> {
  for (const folder of ['submission', 'results']) {
    rmSync(join(tempFolder(), folder), { recursive: true, force: true });
    mkdirSync(join(tempFolder(), folder));
  }
  writeSubmission(join(tempFolder(), 'submission'));
  await run(join(tempFolder(), 'source', 'run_autograder'), [], {
    cwd: tempFolder(),
    env: { AUTOGRADER: tempFolder() },
  });
  return JSON.parse(readFileSync(join(tempFolder(), 'results', 'results.json'), 'utf8'));
}

/** Packs an autograder, and unpacks it as the platform does. */
async function install(name: string): Promise<void> {
  await lab(`pack gradescope ${name} --out ${name}.zip`, { cwd: tempFolder() });
  const source = join(tempFolder(), 'source');
  rmSync(source, { recursive: true, force: true });
  for (const [file, contents] of Object.entries(
    unzipSync(readFileSync(join(tempFolder(), `${name}.zip`))),
  )) {
    mkdirSync(dirname(join(source, file)), { recursive: true });
    writeFileSync(join(source, file), contents);
  }
  chmodSync(join(source, 'run_autograder'), 0o755);
  symlinkSync(join(ROOT, 'node_modules'), join(source, 'faultlab', 'node_modules'));
}

describe('the Gradescope autograder', LONG, () => {
  beforeAll(() => install('kv-server'));

  test('gives the reference all points', async () => {
    const { score } = await autograde((folder) =>
      cpSync(solutionFolder('kv-server'), folder, { recursive: true }),
    );
    expect(score).toBe(100);
  });

  test.each([
    ['sharded-kv', [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12], 'full'],
    ['payments --seed-set hidden.json --seeds-max 2', [71, 5], 'rule'],
  ])('of %s has fewer seeds', async (args, seeds, detail) => {
    writeFileSync(join(tempFolder(), 'hidden.json'), '{"version":1,"name":"a","seeds":[71,5,33]}');
    await lab(`pack gradescope ${args} --out ${detail}.zip`, { cwd: tempFolder() });
    const files = unzipSync(readFileSync(join(tempFolder(), `${detail}.zip`)));
    const textOf = (name: string) => new TextDecoder().decode(files[name]);
    expect(JSON.parse(textOf('seeds.json')).seeds).toEqual(seeds);
    expect(textOf('options')).toMatch(new RegExp(`--detail\n${detail}\n.*--seed-set`, 's'));
  });

  test('gives a syntax error none', async () => {
    const { score } = await autograde((folder) =>
      writeFileSync(join(folder, 'server.ts'), 'export default {'),
    );
    expect(score).toBe(0);
  });

  test.each([
    ['a timeout', 124],
    ['a process that is killed', 137],
    ['a fault of the machine', 3],
  ])('leaves no score after %s', async (_, exitCode) => {
    const [bin, results] = [join(tempFolder(), 'bin'), join(tempFolder(), 'results/results.json')];
    for (const folder of [bin, dirname(results)]) mkdirSync(folder, { recursive: true });
    writeFileSync(join(bin, 'node'), `#!/bin/sh\nexit ${exitCode}`, { mode: 0o755 });
    writeFileSync(results, '{"score":0}');
    await run(join(tempFolder(), 'source', 'run_autograder'), [], {
      cwd: tempFolder(),
      env: { AUTOGRADER: tempFolder(), PATH: `${bin}:${process.env.PATH}` },
      exitCode: 3,
    });
    expect(existsSync(results)).toBe(false);
  });

  test('names the file that is missing', async () => {
    const result = await autograde((folder) => writeFileSync(join(folder, 'notes.md'), 'sorry'));
    expect(result).toMatchObject({ score: 0, output: expect.stringContaining('has no server.ts') });
  });
});

test('the autograder of an assignment deducts for lateness', LONG, async () => {
  const files = {
    'package.json': '{"name": "faultlab"}',
    'course.yml':
      'timezone: UTC\nlate: { days: 1 }\nassignments: [{ name: one, lab: payments, points: 10, due: 2027-03-01 }]',
    'extensions.csv': 'student,assignment,days\nada,one,1',
    'submission_metadata.json':
      '{"created_at": "2027-03-05T04:00:00.5-08:00", "users": [{"email": "ada@example.edu"}]}',
  };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(tempFolder(), name), text);
    onTestFinished(() => rmSync(join(tempFolder(), name)));
  }
  await install('one');
  const result = await autograde((folder) =>
    cpSync(join(solutionFolder('payments'), 'payments.ts'), join(folder, 'payments.ts')),
  );
  expect(result).toMatchObject({
    score: 8,
    output: expect.stringContaining('3 days late: 1 late day used'),
  });
});

test(
  'without its server, a lab gets no file from which a platform takes a score',
  LONG,
  async () => {
    writeFileSync(join(tempFolder(), 'no.json'), '');
    const reports =
      '--report gradescope=no.json --report classroom50=no.json --report json=yes.json';
    await lab(`grade ${solutionFolder('postgres-isolation')} --isolation home ${reports}`, {
      cwd: tempFolder(),
      env: { FAULTLAB_PG_BIN: '/nonexistent', FAULTLAB_BACKEND: 'local' },
      exitCode: 3,
    });
    expect(existsSync(join(tempFolder(), 'no.json'))).toBe(false);
    expect(JSON.parse(readFileSync(join(tempFolder(), 'yes.json'), 'utf8')).isIncomplete).toBe(
      true,
    );
  },
);
