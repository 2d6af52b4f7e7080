/**
 * Compiles a submission in Python, inside a confined interpreter and without running any of it. The
 * bundle carries the snapshot, so a worker in a sandbox needs no access to the cache.
 */
import { createHash } from 'node:crypto';
import { runInNewContext } from 'node:vm';
import { type BundleResult, foreignBundle } from '../../bundler/loaded-bundle.ts';
import type { BuildProblem } from '../../results/report.ts';
import { Interpreter } from './interpreter.ts';
import { pyodideVersion } from './pyodide.ts';
import { loadSnapshot } from './snapshot.ts';

const BUILD_TIMEOUT_MS = 120_000;
const IMPORT_ADVICE = 'docs/students/python.md lists the modules that a node has.';

/** The result of `runtime/_build.py`. */
interface Built {
  readonly problems: readonly { path: string; line: number; text: string; isImport: boolean }[];
  readonly libraries: readonly string[];
  readonly files: Readonly<Record<string, string>>;
}

let snapshot: ReturnType<typeof loadSnapshot> | undefined;

/** `files` are the texts by their paths. @throws {LanguageUnavailableError} */
export async function buildPython(files: ReadonlyMap<string, string>): Promise<BundleResult> {
  snapshot ??= loadSnapshot();
  // The library is in the snapshot.
  const sources = [...files].filter(([path]) => /^(?!faultlab\/).*\.py$/.test(path));
  const python = new Interpreter().restore(snapshot.image);
  const compile = () => python.call('_build.build', Object.fromEntries(sources));
  let built: Built;
  try {
    built = runInNewContext('compile()', { compile }, { timeout: BUILD_TIMEOUT_MS });
  } catch (error) {
    const text = `Python cannot compile it: ${(error as Error).message}`;
    const advice = 'Look for a very large or very deeply nested expression.';
    return { problems: [{ where: '(submission)', text, advice }] };
  }
  const problems = built.problems.map(
    ({ path, line, text, isImport }): BuildProblem => ({
      where: `${path}:${line}`,
      text,
      line: files.get(path)?.split('\n')[line - 1]?.trim() ?? '',
      ...(isImport && { advice: IMPORT_ADVICE }),
    }),
  );
  if (problems.length > 0) return { problems };
  const hash = createHash('sha256').update(JSON.stringify([pyodideVersion(), ...files]));
  const snapshotBase64 = snapshot.compressed.toString('base64');
  const { libraries, files: compiledFiles } = built;
  const program = { type: 'python', snapshotBase64, compiledFiles, libraries } as const;
  return { loaded: foreignBundle(program, hash.digest('hex')) };
}
