/** Helpers for tests that run commands in a temporary folder, as a user would. */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect } from 'vitest';
import { ROOT } from '../../grader/os/root.ts';

/** Options for a test or suite that `npm test` leaves out, and the gate runs. */
export const LONG = { tags: ['long'], timeout: 900_000 };
/** Options for one that is too slow for the gate: `npm run verify` runs it. */
export const DEEP = { ...LONG, tags: ['long', 'deep'] };

export interface CommandOptions {
  readonly cwd: string;
  /** @default 0 */
  readonly exitCode?: number | undefined;
  readonly env?: Readonly<Record<string, string>>;
}

/** Runs a command, asserts its exit code, and returns what it printed on both streams. */
export async function run(
  file: string,
  args: readonly string[],
  options: CommandOptions,
): Promise<string> {
  const { cwd, exitCode = 0, env = {} } = options;
  const result = await execa(file, args, { cwd, env, stdin: 'ignore', all: true, reject: false });
  expect(result.exitCode, `${result.command}\n${result.all || result.shortMessage}`).toBe(exitCode);
  return result.all;
}

/** Runs `lab` of the course in `root`. The arguments are separated by spaces. */
export const lab = (args: string, options: CommandOptions & { readonly root?: string }) =>
  run(
    process.execPath,
    [join(options.root ?? ROOT, 'bin', 'lab.mjs'), ...args.split(' ')],
    options,
  );

/**
 * Returns a function that gives a temporary folder, made on first use and removed after the file's
 * tests.
 */
export function temporaryFolder(): () => string {
  let folder: string | undefined;
  afterAll(() => folder && rmSync(folder, { recursive: true, force: true }));
  return () => {
    folder ??= realpathSync(mkdtempSync(join(tmpdir(), 'faultlab-e2e-')));
    return folder;
  };
}

/** Runs `action` while a file is edited, and then restores it. */
export async function withEdit<T>(
  file: string,
  { find, replace }: { readonly find: string; readonly replace: string },
  action: () => Promise<T>,
): Promise<T> {
  const text = readFileSync(file, 'utf8');
  expect(text).toContain(find);
  writeFileSync(file, text.replace(find, replace));
  return action().finally(() => writeFileSync(file, text));
}
