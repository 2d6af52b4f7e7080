/** Resolves the relative imports of a submission. */
import { extname, join, relative, resolve, sep } from 'node:path';
import type { OnResolveArgs, OnResolveResult } from 'esbuild';
import { adviceForSkippedPath } from './file-names.ts';
import type { LoadOptions } from './loaded-bundle.ts';

const TYPESCRIPT_ONLY_ADVICE =
  'Code is taken in only from files whose names end in .ts. JavaScript is valid there: rename the file.';
const SUBMIT_ALL_ADVICE = 'Hand in all files; lab diff shows which ones you have removed.';

type ImportRequest = Pick<OnResolveArgs, 'path' | 'resolveDir'>;

interface Source {
  /** The path relative to the submission, with `/`. */
  readonly name: string;
  /** The file to read. */
  readonly path: string;
  readonly isGiven: boolean;
}

export function resolveImport(
  request: ImportRequest,
  options: LoadOptions,
  isFile: (path: string) => boolean,
): OnResolveResult {
  const root = resolve(options.folder);
  const sourceAt = (path: string) => sourceOf(relative(root, path).split(sep).join('/'), options);
  const quotedPath = JSON.stringify(request.path);
  const refuse = (reason: string, advice: string) =>
    errorOf(`cannot import ${quotedPath}: ${reason}`, advice);

  const candidates = candidatePaths(request).flatMap((path) => sourceAt(path) ?? []);
  const [firstCandidate] = candidates;
  if (firstCandidate === undefined)
    return refuse(
      'it lies outside the submission',
      'A node may import its own files and faultlab/node.',
    );
  const files = candidates.filter(({ path }) => isFile(path));
  // A student's `log.ts` must not replace a given `log/index.ts`.
  const source = files.find(({ isGiven }) => isGiven) ?? files[0];
  if (source === undefined)
    return errorOf(
      `there is no file ${quotedPath}`,
      adviceForMissingFile(firstCandidate.name, request.path),
    );
  if (!source.isGiven && ['', '.js'].includes(extname(source.name)))
    return refuse('it is not a .ts file', TYPESCRIPT_ONLY_ADVICE);
  return { path: join(root, source.name) };
}

/** The files that an import may mean, in the order of TypeScript's `moduleResolution: bundler`. */
function candidatePaths(request: ImportRequest): readonly string[] {
  const path = resolve(request.resolveDir, request.path);
  const indexPath = join(path, 'index.ts');
  const isFolder = /(^|\/)\.{0,2}$/.test(request.path);
  return isFolder ? [indexPath] : [`${path.replace(/\.[jt]s$/, '')}.ts`, indexPath, path];
}

/**
 * Locates a file of the submission, or of a lab that it uses, such as `../raft/raft.ts`. Returns
 * undefined for any other path. The file need not exist.
 */
export function sourceOf(name: string, options: LoadOptions): Source | undefined {
  const { uses = {} } = options;
  const [firstSegment, slug = '', ...rest] = name.split('/');
  const usedLab = firstSegment === '..' && Object.hasOwn(uses, slug) ? uses[slug] : undefined;
  const file = usedLab ? rest.join('/') : name;
  if (file.startsWith('..') || (!usedLab && file.includes('node_modules/'))) return undefined;
  const { folder, given } = usedLab ?? options;
  const givenPath = Object.hasOwn(given, file) ? given[file] : undefined;
  return { name, path: givenPath ?? join(resolve(folder), file), isGiven: givenPath !== undefined };
}

const errorOf = (text: string, detail: string) => ({ errors: [{ text, detail }] });

/** A file may be missing only in the copy that is graded, which leaves some files out. */
function adviceForMissingFile(name: string, importPath: string): string {
  const isOtherLanguage = /\.([cm]?js|[cm]ts|[jt]sx|json)$/.test(importPath);
  return (
    adviceForSkippedPath(name) ??
    (isOtherLanguage ? `${TYPESCRIPT_ONLY_ADVICE} ${SUBMIT_ALL_ADVICE}` : SUBMIT_ALL_ADVICE)
  );
}
