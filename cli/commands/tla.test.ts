/** Tests `lab tla` through its command object. */
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';
import { command } from './tla.ts';

const fixturePath = (name: string) => resolve(ROOT, 'grader', 'tla', 'testdata', name);

const scratch = mkdtempSync(join(tmpdir(), 'tla-'));
afterAll(() => rmSync(scratch, { recursive: true }));
afterEach(() => void vi.unstubAllEnvs());

async function runTla(spec: string, options: object = {}, task = 'check') {
  const [out, err]: string[][] = [[], []];
  const ui = {
    out: (...lines: string[]) => void out?.push(...lines),
    err: (...lines: string[]) => void err?.push(...lines),
  } as unknown as Parameters<typeof command.run>[0];
  const args = { deadlock: true, depth: 100, seed: 1, ...options } as const;
  const code = await command.run(ui, { task, spec: fixturePath(spec), json: false, ...args });
  return { code, out: out?.join('\n') ?? '' };
}

test('the exit code is the verdict', async () => {
  expect(await runTla('Ring')).toMatchObject({ code: 0, out: expect.stringContaining('✓ holds') });
  expect(await runTla('Jugs.tla')).toMatchObject({
    code: 1,
    out: expect.stringContaining('✗ NoGoal'),
  });
  expect(await runTla('Paxos', { maxStates: 1 })).toMatchObject({ code: 3 });
  expect(await runTla('Buffer', { deadlock: false })).toMatchObject({ code: 0 });
});

test('JSON is all that is printed', async () => {
  const { out } = await runTla('Jugs', { json: true, coverage: true });
  expect(JSON.parse(out).coverage).toMatchObject([
    { action: 'Fill' },
    { action: 'Drain' },
    { action: 'Pour' },
  ]);
  expect(JSON.parse(out)).toMatchObject({ verdict: 'violated', name: 'NoGoal' });
});

test('finds a configuration in the specification, and writes the state graph', async () => {
  const [spec, dumpDot] = [join(scratch, 'Once.tla'), join(scratch, 'once.dot')];
  const module = "---- MODULE Once ----\nVARIABLE x\nInit == x = 0\nNext == x = 0 /\\ x' = 1\n====";
  writeFileSync(spec, `${module}\n---- CONFIG Once ----\nINIT Init NEXT Next\n====`);
  expect(await runTla(spec, { dumpDot })).toMatchObject({ code: 1 });
  expect(readFileSync(dumpDot, 'utf8')).toContain('0 -> 1 [label="Next"];');
  expect(await runTla(spec, { deadlock: false })).toMatchObject({ code: 0 });
  await expect(runTla(spec, { dumpDot: scratch })).rejects.toThrow('cannot be written');
  await expect(runTla(spec, { dumpDot: spec })).rejects.toThrow('a name for a file of a model');
});

test('a missing file is a usage error', async () => {
  await expect(runTla('None')).rejects.toThrow('there is no file');
  await expect(runTla('Voting')).rejects.toThrow('there is no configuration');
  const args = { task: 'chekc', spec: 'Spec.tla' } as Parameters<typeof command.run>[1];
  const ui = {} as Parameters<typeof command.run>[0];
  await expect(command.run(ui, args)).rejects.toThrow('did you mean check');
});

test('an algorithm is translated in place, byte for byte', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tla-'));
  try {
    const spec = join(folder, 'Count.tla');
    const algorithm =
      '(* caf\u00e9\r\n--algorithm Count variables x; begin x := 1; end algorithm *)\r\n';
    const text = `---- MODULE Count ----\r\n${algorithm}====`;
    writeFileSync(spec, text, 'latin1');
    await expect(runTla(spec, {}, 'translate')).rejects.toThrow('it is not text in UTF-8');
    writeFileSync(spec, text);
    const { code, out } = await runTla(spec, {}, 'translate');
    expect(code).toBe(0);
    expect(out).toMatchInlineSnapshot(`
      "✓ Count.tla has its translation
        added the label Lbl_1 to line 3, as the algorithm begins with it
        Count.cfg needs:
            SPECIFICATION Spec
            CONSTANT defaultInitValue = defaultInitValue"
    `);
    const translatedSource = readFileSync(spec, 'utf8');
    expect(translatedSource.replace(/\\\* BEGIN[\s\S]*END TRANSLATION\r\n/, '')).toBe(text);
    expect((await runTla(spec, {}, 'translate')).out).toContain('had this translation already');
    expect(readFileSync(spec, 'utf8')).toBe(translatedSource);

    const invalidSource = text.replace('x := 1', 'x = 1');
    writeFileSync(spec, invalidSource);
    await expect(runTla(spec, {}, 'translate')).rejects.toThrow('Count.tla:3:');
    expect(readFileSync(spec, 'utf8')).toBe(invalidSource);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('a search resumes from its checkpoint, which is deleted after the verdict', async () => {
  const checkpoint = join(scratch, 'ring.checkpoint');
  expect(await runTla('Ring', { checkpoint, maxStates: 1 })).toMatchObject({ code: 3 });
  const { out } = await runTla('Ring', { checkpoint });
  expect(out).toContain('78 distinct states, 222 generated, depth 9');
  expect(out).toContain('went on from 5 states');
  expect(existsSync(checkpoint)).toBe(false);
});

test('a search resumes from a checkpoint that commit 411b252 wrote', async () => {
  const samples = join(ROOT, 'cli', 'testdata', 'version-2');
  const checkpoint = join(scratch, 'old.checkpoint');
  copyFileSync(join(samples, 'Ring.checkpoint'), checkpoint);
  const { out } = await runTla(join(samples, 'Ring.tla'), { checkpoint });
  expect(out).toContain('78 distinct states, 222 generated, depth 9');
  expect(out).toContain('went on from 5 states');
});

test('rejects invalid options before it starts', async () => {
  const errorOf = (options: object, task?: string) =>
    runTla('Ring', options, task).catch(({ message }) => message.replaceAll(/"[^",]*[\\/]/g, '"…'));
  const messages = [
    await errorOf({ engine: 'tcl' }),
    await errorOf({ engine: 'tlc', maxStates: 5 }),
    await errorOf({ workers: 65 }),
    await errorOf({ simulate: 5, coverage: true }),
    await errorOf({ json: true }, 'explore'),
    await errorOf({ page: join(scratch, 'Ring.tla') }),
    await errorOf({ tlcOutput: fixturePath('Ring.cfg') }),
  ];
  vi.stubEnv('JAVA_HOME', scratch);
  for (const jar of [
    '',
    join(scratch, 'none.jar'),
    fixturePath('Ring.cfg') + delimiter + scratch,
  ]) {
    vi.stubEnv('TLA2TOOLS_JAR', jar);
    messages.push(await errorOf({ engine: 'tlc' }));
  }
  expect(messages.join('\n')).toMatchInlineSnapshot(`
    "there is no engine "tcl"; did you mean tlc?
      allowed: builtin, tlc
      do: give one of them
    --max-states does not go with --engine tlc
      do: leave out --max-states
    --workers got 65, and the built-in engine has at most 64
      do: give no more than this machine has cores
    --coverage does not go with --simulate
      do: leave out --coverage
    --json does not go with lab tla explore
      do: leave out --json
    --page got "…Ring.tla", which is a name for a file of a model
      do: name the page to write, such as --page trace.html
    "…Ring.cfg" has no verdict of TLC
      do: run TLC with -tool to its end, and save all that it prints
    --engine tlc needs TLA2TOOLS_JAR, which is not set
      do: set it to the path of tla2tools.jar, from github.com/tlaplus/tlaplus
    TLA2TOOLS_JAR names "…none.jar", which is no file
      do: set it to the path of tla2tools.jar, from github.com/tlaplus/tlaplus
    TLC needs Java, and "…java" cannot be started
      do: install Java 11 or later, or set JAVA_HOME; or leave out --engine tlc"
  `);
});

test('reads the saved output of TLC', async () => {
  const [config, tlcOutput] = ['cfg', 'txt'].map((extension) =>
    fixturePath(`../tlc/testdata/step.${extension}`),
  );
  expect(await runTla('../tlc/testdata/Door', { config, tlcOutput })).toMatchObject({
    code: 1,
    out: expect.stringContaining('✗ SameSign is violated by a step'),
  });
});

test.skipIf(!process.env.TLA2TOOLS_JAR)('TLC agrees (needs TLA2TOOLS_JAR)', async () => {
  const options = { engine: 'tlc', workers: 1 };
  expect((await runTla('Ring', options)).out).toContain(
    '78 distinct states, 222 generated, depth 9',
  );
  expect((await runTla('Operators', options)).code).toBe(0);
  expect((await runTla('Lease', options)).out).toContain('✗ NothingLost is violated after 5 steps');
});

test.each(['page', 'dumpDot'])(
  '%s replaces its own file, and no other',
  { tags: ['long'] },
  async (option) => {
    const file = join(scratch, `${option}.out`);
    writeFileSync(file, 'my notes');
    await expect(runTla('Jugs', { [option]: file })).rejects.toThrow('stays as it is');
    expect(readFileSync(file, 'utf8')).toBe('my notes');
    rmSync(file);
    await runTla('Jugs', { [option]: file });
    expect(await runTla('Ring', { [option]: file })).toMatchObject({ code: 0 });
  },
);

test('translate keeps a translation that was changed by hand', async () => {
  const spec = join(scratch, 'Step.tla');
  vi.spyOn(process, 'cwd').mockReturnValue(scratch);
  onTestFinished(() => void vi.restoreAllMocks());
  const algorithm = '(* --algorithm Step { variable n = 0; { a: n := 41 } } *)';
  writeFileSync(spec, `---- MODULE Step ----\n${algorithm}\n====\n`);
  await runTla(spec, {}, 'translate');
  const edited = readFileSync(spec, 'utf8').replace("n' = 41", "n' = 42");
  writeFileSync(spec, edited);
  const { out } = await runTla(spec, {}, 'translate');
  expect(readFileSync(resolve(scratch, /\S*backups\S*/.exec(out)![0]), 'utf8')).toBe(edited);
  writeFileSync(spec, readFileSync(spec, 'utf8').replace('n := 41', 'n := 43'));
  expect((await runTla(spec, {}, 'translate')).out).not.toContain('backups');
});

test.each([{}, { engine: 'tlc' }, { tlcOutput: 'tlc.txt' }])(
  'an outdated translation gets no verdict with %j',
  async (options) => {
    const [spec, model] = [join(scratch, 'Old.tla'), join(scratch, 'MCOld.tla')];
    const algorithm = '(* --algorithm Old { variable n = 0; { a: n := 1 } } *)';
    writeFileSync(spec, `---- MODULE Old ----\n${algorithm}\n====\n`);
    await runTla(spec, {}, 'translate');
    writeFileSync(spec, readFileSync(spec, 'utf8').replace('n := 1', 'n := 2'));
    writeFileSync(model, '---- MODULE MCOld ----\nEXTENDS Naturals, \\* and\n  Old\n====\n');
    writeFileSync(join(scratch, 'MCOld.cfg'), 'SPECIFICATION Spec');
    await expect(runTla(model, options)).rejects.toThrow('this translation is outdated');
  },
);
