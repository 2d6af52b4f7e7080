/** Type-checks a submission. Errors are only warnings, because the grader just strips the types. */

import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type Memory, recall } from '../../grader/grading/memory.ts';
import { graderFiles } from '../../grader/os/program-files.ts';
import { sandboxPrefix, whyNoSandbox } from '../../grader/os/sandbox.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { plural, wrap } from '../../grader/results/text.ts';
import { truncate } from '../../grader/text/truncate.ts';
import type { Ui } from '../terminal/ui.ts';
import { buildTsconfig } from '../workspace/editor.ts';
import { ROOT } from '../workspace/root.ts';
import { hasCurrentDeclarations } from '../workspace/type-declarations.ts';
import { listFiles } from '../workspace/workspace.ts';

const TYPE_ERRORS_SHOWN = 8;
const WAIT_MS = 2000;
const UNUSED_CODE_OPTIONS = {
  noUnusedLocals: true,
  noUnusedParameters: true,
  allowUnreachableCode: false,
};

/**
 * The type errors in the folder, except in given files. Undefined if TypeScript is not installed or
 * the check was aborted.
 */
export async function typecheck(
  folder: string,
  signal: AbortSignal,
  givenFiles: readonly string[],
  memory?: Memory,
): Promise<string[] | undefined> {
  const files = listFiles(folder).filter((name) => name.endsWith('.ts'));
  const isGiven = (line: string) => givenFiles.some((name) => line.startsWith(`${name}(`));
  const compiler = findCompiler(folder);
  if (compiler === undefined || files.length === 0) return undefined;
  const manifest = readFileSync(join(compiler, '..', '..', 'package.json'));
  const errors = await recall(memory, ['type errors', hash('sha256', manifest)], () =>
    typeErrors(folder, files, { signal, usesDeclarations: hasCurrentDeclarations(ROOT) }),
  );
  return errors?.filter((line) => !isGiven(line));
}

interface TypeCheckOptions {
  readonly signal?: AbortSignal;
  readonly usesDeclarations?: boolean;
  /** Folders that count as one, so that a file of one can be imported from the others as `./name`. */
  readonly rootDirs?: readonly string[];
  /** Also reports what an editor greys out: unused names and unreachable code. */
  readonly reportsUnused?: boolean;
  /** Runs the compiler in a sandbox, if there is one, which shows the folder and those beside it. */
  readonly isUntrusted?: boolean;
}

/**
 * The type errors in these files, as lines like `raft.ts(3,7): error TS…`. Undefined if there are
 * no files or TypeScript is not installed.
 */
export function typeErrors(
  folder: string,
  files: readonly string[],
  { signal, usesDeclarations, rootDirs, reportsUnused, isUntrusted }: TypeCheckOptions = {},
): Promise<string[] | undefined> {
  const compiler = findCompiler(isUntrusted ? ROOT : folder);
  if (compiler === undefined || files.length === 0) return Promise.resolve(undefined);
  const scratch = mkdtempSync(join(tmpdir(), 'faultlab-types-'));
  const tsconfig = buildTsconfig({ usesDeclarations });
  const settings = {
    ...tsconfig,
    compilerOptions: {
      ...tsconfig.compilerOptions,
      rootDirs,
      ...(reportsUnused && UNUSED_CODE_OPTIONS),
    },
    files: files.map((name) => join(folder, name)),
    include: [],
  };
  writeFileSync(join(scratch, 'tsconfig.json'), JSON.stringify(settings));
  const isConfined = isUntrusted && whyNoSandbox() === undefined;
  const command = [process.execPath, compiler, '--pretty', 'false', '-p', scratch];
  const [program = '', ...args] = isConfined
    ? [...compilerSandbox(folder, scratch), ...command]
    : command;
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd: folder,
      ...(isConfined && { env: {} }),
      signal,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    child.on('error', () => resolve(undefined));
    child.on('close', (code) => {
      rmSync(scratch, { recursive: true, force: true });
      const errors = output.split(/\r?\n/).filter((line) => /^\S+\(\d+,\d+\): error/.test(line));
      const submissionErrors = errors.filter((line) => !line.startsWith('..'));
      resolve(code === null ? undefined : submissionErrors.map((line) => sanitizeLine(line)));
    });
  });
}

function compilerSandbox(folder: string, scratch: string): string[] {
  const { readable, hidden } = graderFiles();
  const types = [join(ROOT, 'tsconfig.json'), join(ROOT, 'grader')];
  return sandboxPrefix({
    readable: [...readable, ...types, dirname(folder), scratch],
    hidden,
    cwd: folder,
  });
}

/** Finds the project's TypeScript, or else Faultlab's. It is an optional dependency. */
function findCompiler(folder: string): string | undefined {
  for (const baseDir of [folder, ROOT]) {
    try {
      const manifestPath = createRequire(join(baseDir, 'package.json')).resolve(
        'typescript/package.json',
      );
      return join(dirname(manifestPath), 'bin', 'tsc');
    } catch {
      // Try the next location.
    }
  }
  return undefined;
}

/** Resolves to the errors, or to undefined if the compiler is slow. It must not hold up a result. */
export async function awaitTypeErrors(
  check: Promise<string[] | undefined> | undefined,
): Promise<string[] | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<undefined>((resolve) => {
    timer = setTimeout(resolve, WAIT_MS, undefined);
  });
  return Promise.race([check, timeout]).finally(() => clearTimeout(timer));
}

export function showTypeErrors(ui: Ui, errors: readonly string[], folder: string): void {
  if (errors.length === 0) return;
  ui.out('', ui.style.colours.yellow(`! type errors in ${folder} (a warning; the tests ran):`));
  for (const error of errors.slice(0, TYPE_ERRORS_SHOWN)) {
    const [first = '', ...rest] = wrap(error, 76);
    ui.out(`  ${first}`, ...rest.map((line) => `    ${line}`));
  }
  const omittedCount = errors.length - TYPE_ERRORS_SHOWN;
  if (omittedCount > 0) ui.out(`  and ${omittedCount} more`);
}

/** The first error in one row, which is all that a failure has room for. */
export function typeErrorSummary({ style }: Ui, errors: readonly string[]): string[] {
  if (errors.length === 0) return [];
  const text = `! ${plural(errors.length, 'type error')}: ${errors[0]?.replaceAll(/\s+/g, ' ')}`;
  return [style.colours.yellow(truncate(text, 80))];
}
