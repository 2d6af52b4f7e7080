/**
 * What differs between operating systems: separators, line ends, and how memory is read. The GitHub
 * workflow runs this on Windows and macOS. On Linux it also runs without /proc, and under Wine if
 * WINDOWS_NODE names a node.exe; that needs the package @esbuild/win32-x64 beside esbuild.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { filesBelow, SUBMISSIONS, writeFile, writeWorkspace } from './parrot.ts';
import { LONG, run, temporaryFolder } from './shell.ts';

const { WINDOWS_NODE } = process.env;
const preloadArgs = (name: string) => ['--require', join(import.meta.dirname, 'testdata', name)];

const tempFolder = temporaryFolder();

/** Returns a function that runs `lab` with this command for Node, in a folder of its own. */
function labRunner(folder: () => string, [node = '', ...options]: readonly string[]) {
  return (args: readonly string[], { exitCode = 0, env = {} } = {}) =>
    run(node, [...options, join(ROOT, 'bin', 'lab.mjs'), ...args], {
      cwd: folder(),
      exitCode,
      env,
    });
}

/** Under Wine, Node can write to a file, but not to a pipe of Linux. */
const WINE_WRAPPER = 'wine "$0" "$@" > .output 2>&1; code=$?; cat .output; exit $code';

const SYSTEMS = [
  { name: process.platform, node: [process.execPath], isWindows: process.platform === 'win32' },
  ...(WINDOWS_NODE
    ? [{ name: 'Wine', node: ['sh', '-c', WINE_WRAPPER, WINDOWS_NODE], isWindows: true }]
    : []),
];

describe.each(SYSTEMS)('on $name', LONG, ({ name, node, isWindows }) => {
  const workspace = () => join(tempFolder(), `Übung 1 & ${name}`);
  const lab = labRunner(workspace, node);
  beforeAll(() => void writeWorkspace(workspace()));

  test('an export has nothing hidden, no CRLF, and links that work', async () => {
    await lab(['export', 'copy', '--labs', 'parrot payments', '--keep-reference', 'parrot']);
    const exportFolder = join(workspace(), 'copy');
    const texts = filesBelow(exportFolder)
      .filter((file) => !file.endsWith('.png'))
      .map((file) => ({ file, text: readFileSync(join(exportFolder, file), 'utf8') }));
    const filesContaining = (part: string) => texts.filter(({ text }) => text.includes(part));
    expect([
      ...filesContaining('open sesame'),
      ...filesContaining('\r\n'),
      ...filesContaining('The text comes back in'),
    ]).toEqual([]);
    expect(filesContaining('[parrot](labs/parrot/README.md)')).toMatchObject([
      { file: 'README.md' },
    ]);
    expect(filesContaining('* text=auto eol=lf')).toContainEqual(
      expect.objectContaining({ file: '.gitattributes' }),
    );
    expect(texts.filter(({ file }) => /^(grader|cli).*\.test\.ts$/.test(file))).toEqual([]);
  });

  test('an autograder has the hidden part, and names with /', async () => {
    await lab(['pack', 'gradescope', 'parrot', '--out', 'pack.zip']);
    const zip = unzipSync(readFileSync(join(workspace(), 'pack.zip')));
    expect(Object.keys(zip).filter((file) => file.includes('\\'))).toEqual([]);
    const textOf = (file: string) => Buffer.from(zip[file] ?? '').toString();
    expect(textOf('faultlab/labs/parrot/hidden/part.ts')).toContain('open sesame');
    expect(textOf('run_autograder')).toMatch(/^#!\/usr\/bin\/env bash\n/);
  });

  test('CRLF changes no planted bug, no hint and no comparison', async () => {
    const replay = await lab(['replay', 'parrot', 'A1', '--mutant', 'shouts'], { exitCode: 1 });
    expect(replay).toContain('the answer was HELLO');
    await lab(['start', 'parrot']);
    writeFile(join(workspace(), 'work', 'parrot', 'parrot.ts'), SUBMISSIONS.hardCoded);
    expect(await lab(['diff', 'parrot'])).toContain('No differences.');
    expect(await lab(['hint', 'parrot', 'A1'])).toContain('Look at the argument.');
  });

  test('memory outside the heap fails a run', () => expectOutOfMemory(workspace, lab));

  if (!isWindows) return;
  test.each([
    [['up', 'postgres', '--healthy'], 3],
    [['doctor', 'etcd-lock'], 3],
    [['doctor'], 0],
    [['start', 'redis-slots'], 0],
    [['grade', join(ROOT, 'solutions', 'postgres-lag'), '--lab', 'postgres-lag'], 3],
  ])('lab %j says that servers need WSL 2', async (args, exitCode) => {
    expect((await lab(args, { exitCode })).replaceAll(/\s+/g, ' ')).toContain('need WSL 2');
  });
});

async function expectOutOfMemory(workspace: () => string, lab: ReturnType<typeof labRunner>) {
  writeFile(join(workspace(), 'work', 'parrot', 'parrot.ts'), SUBMISSIONS.memoryHog);
  const output = await lab(['test', 'parrot', 'A1'], { exitCode: 1 });
  expect(output).toContain('the run needed more than 700 MB');
}

describe.runIf(process.platform === 'linux')('with the code paths of macOS', LONG, () => {
  const workspace = () => join(tempFolder(), 'macos');
  beforeAll(() => void writeWorkspace(workspace()));

  test('memory outside the heap fails a run', () =>
    expectOutOfMemory(
      workspace,
      labRunner(workspace, [process.execPath, ...preloadArgs('no-proc.cjs')]),
    ));

  test('a process is known again in another time zone and language', async () => {
    const program = `
      import { startTimeOf } from './grader/servers/harness/machines/process-tree.ts';
      Object.defineProperty(process, 'platform', { value: 'darwin' });
      console.log(startTimeOf(${process.pid}));`;
    const startTimeIn = (TZ: string, LC_ALL: string) =>
      run(process.execPath, ['--import=tsx', '--input-type=module', '-e', program], {
        cwd: ROOT,
        env: { TZ, LC_ALL },
      });
    const startTime = await startTimeIn('CET-1', 'de_DE.UTF-8');
    expect(startTime).toMatch(/\d\d:\d\d:\d\d/);
    expect(await startTimeIn('JST-9', 'C')).toBe(startTime);
  });
});
