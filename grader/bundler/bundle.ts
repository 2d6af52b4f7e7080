/**
 * Bundles a submission from the files of this machine, and checks that V8 can parse the result.
 * `compile.ts` has the rules.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import vm from 'node:vm';
import type { BuildFailure } from 'esbuild';
import type { BuildProblem } from '../results/report.ts';
import { compile, ESBUILD_OPTIONS, type Toolchain } from './compile.ts';
import { build, transform } from './esbuild.ts';
import {
  BUNDLE_NAME,
  type BundleResult,
  createSourceLocator,
  type LoadedBundle,
  type LoadOptions,
} from './loaded-bundle.ts';

/** No hand-written submission bundles to this size. */
const CODE_CHARS_MAX = 16 * 1024 * 1024;

/** Where the bundler gets its sources from. */
export type Sources = Pick<Toolchain, 'isFile' | 'read'>;

const DISK: Sources = {
  isFile: (path) => existsSync(path) && statSync(path).isFile(),
  read: (path) => readFileSync(path, 'utf8'),
};

/**
 * Bundles a submission. Errors in its source are returned as problems.
 * @throws {CompilerLimitError} when V8 cannot parse the result; any other error when esbuild has
 * died
 */
export async function bundle(
  options: LoadOptions,
  onRead: Toolchain['onRead'],
  sources = DISK,
): Promise<BundleResult> {
  const result = await compile(options, { ...sources, build, onRead });
  if ('problems' in result) return result;
  const { code } = result.compiled;
  const hash = createHash('sha256').update(code).digest('hex').slice(0, 16);
  const loadedBundle = { ...result.compiled, hash };
  const problem = v8SyntaxProblemOf(loadedBundle);
  if (problem !== undefined) return { problems: [problem] };
  return { loaded: loadedBundle };
}

/** The source exceeds what a compiler can handle. The message completes "this file …". */
export class CompilerLimitError extends Error {
  override readonly name = 'CompilerLimitError';
}

/** Finds syntax errors that esbuild accepts but V8 rejects, mostly in regular expressions. */
function v8SyntaxProblemOf(loadedBundle: LoadedBundle): BuildProblem | undefined {
  const error = syntaxErrorIn(loadedBundle.code);
  if (error === undefined) return undefined;
  // The stack starts with the location, the source line, and a caret below the column.
  const [position = '', line = '', caretLine = ''] = (error.stack ?? '').split('\n');
  const where = createSourceLocator(loadedBundle)(`${position}:${caretLine.indexOf('^') + 1}`);
  return { where: where ?? '(submission)', text: error.message, line: line.trim() };
}

/** Parses the code as each worker will. @throws {CompilerLimitError} */
function syntaxErrorIn(code: string): Error | undefined {
  if (code.length > CODE_CHARS_MAX) throw new CompilerLimitError('grows without measure');
  try {
    new vm.Script(code, { filename: BUNDLE_NAME });
    return undefined;
  } catch (error) {
    if ((error as Error).name === 'SyntaxError') return error as Error;
    throw new CompilerLimitError('is nested too deeply');
  }
}

/**
 * Compiles one file in isolation. It throws as {@link bundle} does, but ignores ordinary errors.
 */
export async function compileFileAlone(text: string): Promise<void> {
  const options = { ...ESBUILD_OPTIONS, loader: 'ts', format: 'cjs' } as const;
  const result = await transform(text, options).catch((error) => {
    if (!Array.isArray((error as BuildFailure).errors)) throw error;
  });
  if (result) syntaxErrorIn(`(function () {${result.code}\n})`);
}
