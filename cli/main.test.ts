import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { main } from './main.ts';
import { ROOT } from './workspace/root.ts';

async function runLab(...argv: string[]) {
  let out = '';
  let err = '';
  const code = await main(argv, {
    out: (text) => {
      out += text;
    },
    err: (text) => {
      err += text;
    },
  });
  return { code, out, err };
}

it('names the nearest command', async () => {
  expect(await runLab('tset')).toMatchInlineSnapshot(`
    {
      "code": 2,
      "err": "lab: there is no command "tset"; did you mean test?
      allowed: demo, init, track, list, progress, status, doctor, start, step, test,
               open, hint, read, replay, view, diff, reset, explain, answer,
               publish, hunt, steer, drill, conform, up, incident, shell, logs,
               verify, down, bench, export, site, seed-set, grade, batch, merge,
               compare, quiz, exam, pack, new, check, figures, check-history, tla
      do: lab --help
    ",
      "out": "",
    }
  `);
});

it('gives commands as they have to be typed', async () => {
  vi.stubEnv('npm_command', 'exec');
  expect((await runLab('start')).err).toContain('do: npx lab start --help');
  vi.unstubAllEnvs();
});

it('prints the same help for `lab help <command>`', async () => {
  expect((await runLab('help', 'test')).out).toBe((await runLab('test', '--help')).out);
  expect((await runLab('help', 'tset')).err).toContain('"tset"; did you mean test?');
});

it('lists the commands by what they are for', async () => {
  const { out } = await runLab('--help', '--all');
  expect(out).toMatch(/^Teach a class:\n(?: .*\n)* {2}batch /m);
  expect(out).not.toContain('Commands:');
});

it('shows a learner’s commands on one screen, and names the way to the rest', async () => {
  const { out } = await runLab('--help');
  expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(24);
  expect(out).toMatch(/^ {2}step .*--help --all/ms);
  expect(out).not.toContain('batch');
});

it('names the nearest option', async () => {
  expect(await runLab('test', '--sed', '3')).toMatchInlineSnapshot(`
    {
      "code": 2,
      "err": "lab: there is no option --sed of "lab test"; did you mean --seed?
      allowed: --part, --scenario, --all, --seeds, --seed, --watch, --verbose,
               --with-reference, --inspect, --program, --json, --jobs, --backend,
               --shrink-budget, --help
      do: lab test --help
    ",
      "out": "",
    }
  `);
});

it('says which argument is missing', async () => {
  expect(await runLab('start')).toMatchInlineSnapshot(`
    {
      "code": 2,
      "err": "lab: missing required argument 'lab'
      do: lab start --help
    ",
      "out": "",
    }
  `);
});

it('says what a number should be', async () => {
  expect(await runLab('test', '--seeds', 'many')).toMatchInlineSnapshot(`
    {
      "code": 2,
      "err": "lab: --seeds got "many"
      do: give a whole number from 1 to 100000, such as --seeds 3
    ",
      "out": "",
    }
  `);
});

it('says how a history is judged', async () => {
  const { out } = await runLab('check-history', '--help');
  expect(`\n${out}`).toMatchInlineSnapshot(`
    "
    Usage: lab check-history [options] <files...>

    judge histories, wherever they were recorded

    Arguments:
      files                  JSON lines, or Jepsen's EDN, JSON or log; - for
                             standard input

    Options:
      --model <model>        kv, register, cas, mutex, counter, set, queue,
                             list-append, rw-register, bank, set-full, comments, or
                             a file such as ./account.ts
      --consistency <level>  linearizable, sequential; serializable,
                             snapshot-isolation …
      --initial <value>      the first value of a register (default: nil)
      --total <amount>       the sum of the balances of a bank
      --allow-negative       let the balances of a bank fall below 0
      --encoding <name>      the encoding, if it is not UTF-8: windows-1252
      --steps <count>        how many steps a search may take before it gives up
      --timeout <seconds>    time limit for each file (default: none)
      --memory <MB>          memory limit for each file (default: 70 % of all)
      --html <file>          also draw the history, as one HTML page
      --json                 print the verdict as JSON
      -h, --help             print this help
    "
  `);
});

it('prints help in at most 80 columns', async () => {
  const { code, out } = await runLab('--help', '--all');
  expect(code).toBe(0);
  expect(out).toContain('Usage: lab');
  expect(out).not.toContain('home');
  expect(Math.max(...out.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80);
});

it('prints the same help as the compiled command, which has stored it', async () => {
  const { stdout } = spawnSync(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), '--help']);
  expect(String(stdout)).toBe((await runLab('--help')).out);
});
