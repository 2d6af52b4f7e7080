/**
 * Bundles a submission into one factory function with esbuild. An import that a node must not use
 * is rejected with its file, its line and advice on what to use instead.
 */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { dirname, extname, join, relative, resolve, sep } from 'node:path';
import vm from 'node:vm';
import { type BuildFailure, build, type Message, type Plugin, transform } from 'esbuild';
import type { BuildProblem } from '../results/report.ts';
import { FILE_NAME_RULE, isAllowedPath } from './file-names.ts';
import {
  applyEdit,
  BUNDLE_NAME,
  type LoadedBundle,
  type LoadOptions,
  makeLocator,
} from './loaded-bundle.ts';
import { rewriteForSharedCode } from './shared-code.ts';

export type BundleResult =
  | { readonly loaded: LoadedBundle }
  | { readonly problems: readonly BuildProblem[] };

const NODE_API = 'faultlab/node';

const ADVICE: Record<string, string> = {
  fs: 'A node has a simulated disk: context.disk.',
  net: 'Nodes talk by context.call and context.serve.',
  http: 'Nodes talk by context.call and context.serve.',
  crypto: 'Use Math.random() or crypto.randomUUID(); both are seeded.',
  timers: 'setTimeout and setInterval are global; sleep comes from faultlab/node.',
  worker_threads: 'A node is single-threaded.',
  child_process: 'A node cannot start processes.',
};

function adviceFor(name: string, api: string): string {
  if (api !== NODE_API) {
    return `A submission may import its own files and ${api}: all that it does, it does through the cluster it is given.`;
  }
  const base = name.replace(/^node:/, '').split('/')[0] as string;
  return ADVICE[base] ?? 'A node may import its own files and faultlab/node, nothing else.';
}

/** Called with the name and contents of each file of the submission that is read. */
export type OnRead = (name: string, text: string) => void;

/**
 * An esbuild plugin that resolves the imports that a submission may use, and rejects all others.
 */
function importGuard(options: LoadOptions, onRead: OnRead): Plugin {
  const root = resolve(options.folder);
  const { api = NODE_API } = options;
  return {
    name: 'import-guard',
    setup(plugin) {
      plugin.onResolve({ filter: /.*/ }, (request) => {
        if (request.kind === 'entry-point') return { path: join(root, options.entry) };
        if (request.kind === 'dynamic-import') {
          return {
            errors: [{ text: 'import() does not exist in a node', detail: 'Use a static import.' }],
          };
        }
        if (request.path === api) return { path: request.path, external: true };
        if (!request.path.startsWith('.')) {
          const text = `cannot import ${JSON.stringify(request.path)}`;
          return { errors: [{ text, detail: adviceFor(request.path, api) }] };
        }
        const writtenPath = resolve(request.resolveDir, request.path);
        let path = writtenPath;
        if (path.endsWith('.js')) path = `${path.slice(0, -3)}.ts`;
        if (extname(path) === '') path = `${path}.ts`;
        const relativePath = relative(root, path);
        const used = resolveInUsedLab(options, relativePath);
        if (used !== undefined) return isFile(used) ? { path } : missingFileError(request.path);
        if (relativePath.startsWith('..') || relativePath.includes(`node_modules${sep}`)) {
          const text = `cannot import ${JSON.stringify(request.path)}: it lies outside the submission`;
          return {
            errors: [{ text, detail: 'A node may import its own files and faultlab/node.' }],
          };
        }
        if (isFile(options.given[relativePath.split(sep).join('/')] ?? path)) return { path };
        return isFile(writtenPath)
          ? notTypeScriptError(request.path)
          : missingFileError(request.path);
      });
      plugin.onLoad({ filter: /.*/ }, (request) => {
        const name = relative(root, request.path).split(sep).join('/');
        const used = resolveInUsedLab(options, name);
        const source = used ?? options.given[name] ?? request.path;
        let contents = readFileSync(source, 'utf8');
        for (const edit of options.edits ?? []) {
          if (edit.file === name) contents = applyEdit(contents, edit);
        }
        onRead(name, contents);
        if (options.sealed?.includes(name)) contents += freezeStatementsFor(contents);
        return { contents, loader: 'ts', resolveDir: dirname(request.path) };
      });
    },
  };
}

/** Returns statements to append to a file, which freeze the prototypes of its classes. */
function freezeStatementsFor(text: string): string {
  const classes = text.matchAll(/^(?:export )?(?:default )?(?:abstract )?class ([A-Z]\w*)/gm);
  return [...classes].map(([, name]) => `\nObject.freeze(${name}.prototype);`).join('');
}

const isFile = (path: string) => statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

const TYPESCRIPT_ONLY =
  'Code is taken in only from files whose names end in .ts. JavaScript is valid there: rename the file.';

const notTypeScriptError = (name: string) => ({
  errors: [
    {
      text: `cannot import ${JSON.stringify(name)}: it is not a .ts file`,
      detail: TYPESCRIPT_ONLY,
    },
  ],
});

function missingFileError(name: string) {
  const text = `there is no file ${JSON.stringify(name)}`;
  return { errors: [{ text, detail: adviceForMissingFile(name) }] };
}

/** A file may be missing only in the copy that is graded, which leaves some files out. */
function adviceForMissingFile(name: string): string {
  if (!isAllowedPath(name)) return `Grading takes in no file of such a name. ${FILE_NAME_RULE}`;
  const handInAll = 'Hand in all files; lab diff shows which ones you have removed.';
  return ['', '.ts'].includes(extname(name)) ? handInAll : `${TYPESCRIPT_ONLY} ${handInAll}`;
}

/** Resolves an import from another lab, such as `../raft/raft.ts`, if `uses` allows that lab. */
function resolveInUsedLab({ uses = {} }: LoadOptions, name: string): string | undefined {
  const [firstSegment, slug = '', ...rest] = name.split(sep).join('/').split('/');
  const used = firstSegment === '..' && Object.hasOwn(uses, slug) ? uses[slug] : undefined;
  const file = rest.join('/');
  if (used === undefined || file.startsWith('..')) return undefined;
  return used.given[file] ?? join(used.folder, file);
}

/** Messages of esbuild that are reworded for the author of a node. */
const REWORDED_MESSAGES = [
  {
    pattern: /^Top-level await/,
    text: 'await is used outside any function',
    detail: 'A node is loaded in an instant: use await in start() or another method.',
  },
];

function problemOf(original: Message, root: string): BuildProblem {
  const reworded = REWORDED_MESSAGES.find(({ pattern }) => pattern.test(original.text));
  const message = { ...original, ...reworded };
  const { location } = message;
  // esbuild gives paths relative to its working directory.
  const file = location && relative(root, resolve(root, location.file)).split(sep).join('/');
  return {
    where: location === null ? '(submission)' : `${file}:${location.line}:${location.column + 1}`,
    text: message.text.replace(/\[plugin import-guard\]\s*/, ''),
    ...(location === null ? {} : { line: location.lineText.trim() }),
    ...(typeof message.detail === 'string' ? { advice: message.detail } : {}),
  };
}

const ESBUILD_OPTIONS = {
  target: 'es2023',
  charset: 'utf8',
  logLevel: 'silent',
  tsconfigRaw: { compilerOptions: { target: 'es2023', useDefineForClassFields: true } },
} as const;

/** No hand-written submission bundles to this size. */
const CODE_CHARS_MAX = 16 * 1024 * 1024;

/**
 * Bundles a submission. Errors in its source are returned as problems.
 * @throws {CompilerLimitError} when V8 cannot parse the result; any other error when esbuild has
 * died
 */
export async function bundle(options: LoadOptions, onRead: OnRead): Promise<BundleResult> {
  const root = resolve(options.folder);
  try {
    const result = await build({
      ...ESBUILD_OPTIONS,
      entryPoints: [options.entry],
      absWorkingDir: root,
      bundle: true,
      write: false,
      outfile: join(root, BUNDLE_NAME),
      format: 'cjs',
      platform: 'neutral',
      sourcemap: 'external',
      sourcesContent: true,
      supported: { 'dynamic-import': false },
      plugins: [importGuard(options, onRead)],
    });
    const text = (extension: string) =>
      result.outputFiles.find((f) => f.path.endsWith(extension))?.text ?? '';
    const code = `(function (require, module, exports) {${text('.js')}\n})`;
    const hash = createHash('sha256').update(code).digest('hex').slice(0, 16);
    const loaded = { code, map: text('.map'), hash };
    const problem = v8SyntaxProblemOf(loaded);
    if (problem !== undefined) return { problems: [problem] };
    const isNode = (options.api ?? NODE_API) === NODE_API;
    return { loaded: { ...loaded, sharedCode: isNode ? rewriteForSharedCode(code) : undefined } };
  } catch (error) {
    const { errors } = error as BuildFailure;
    if (!Array.isArray(errors)) throw error;
    return {
      problems: errors.map((message) => {
        const cause = message.detail as { code?: string } | undefined;
        if (cause?.code !== 'ENOENT') return problemOf(message, root);
        return { where: options.entry, text: 'the submission has no such file' };
      }),
    };
  }
}

/** The source exceeds what a compiler can handle. The message completes "this file …". */
export class CompilerLimitError extends Error {
  override readonly name = 'TooMuch';
}

/** Finds syntax errors that esbuild accepts but V8 rejects, mostly in regular expressions. */
function v8SyntaxProblemOf(loaded: LoadedBundle): BuildProblem | undefined {
  const error = syntaxErrorIn(loaded.code);
  if (error === undefined) return undefined;
  // The stack starts with the location, the source line, and a caret below the column.
  const [position = '', line = '', caretLine = ''] = (error.stack ?? '').split('\n');
  const where = makeLocator(loaded)(`${position}:${caretLine.indexOf('^') + 1}`);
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

/** Bundles `realm/boot.ts` into an expression that evaluates to its `install` function. */
export async function bundleBoot(bootFile: string): Promise<string> {
  const result = await build({
    entryPoints: [bootFile],
    bundle: true,
    write: false,
    format: 'iife',
    globalName: 'faultlabRealm',
    platform: 'neutral',
    target: 'es2023',
    charset: 'utf8',
    logLevel: 'silent',
  });
  return `(function () {${result.outputFiles[0]?.text}\nreturn faultlabRealm.install;})()`;
}
