/**
 * Reads earlier versions of a student's work from a clone of their git repository. The clone is
 * never changed. Its configuration may be the student's, so only commands that start no other
 * program are used: `checkout` and `archive` would run filters.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { isIgnored } from '../bundler/file-names.ts';
import { hasSupportedExtension, isSource, LIMITS } from '../submission/collect.ts';
import { ZIP_LIMITS } from '../submission/unpack.ts';
import { isZip } from '../submission/zip.ts';
import type { Commit, GitCommit } from './history.ts';
import type { Upload } from './student.ts';

/** A clone that cannot be used. The message is worded to follow "the repository". */
export class RepositoryError extends Error {
  override readonly name = 'RepositoryError';
}

/** The folder of an upload, if it is a clone. */
export function repositoryOf(upload: Upload): string | undefined {
  const isOnDisk = upload.type === 'folder' && upload.item.zipSource === undefined;
  const path = isOnDisk ? upload.item.path : upload.type === 'explicit-path' && upload.path;
  return path && existsSync(join(path, '.git')) ? path : undefined;
}

async function git(repository: string, args: readonly string[], input = ''): Promise<Buffer> {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('GIT_'));
  // Without a protocol, a partial clone cannot fetch what it lacks.
  const env = { ...Object.fromEntries(inherited), GIT_ALLOW_PROTOCOL: '', LC_ALL: 'C' };
  const options = ['--no-replace-objects', '-c', 'core.fsmonitor=false'];
  const running = promisify(execFile)(
    'git',
    [...options, `--git-dir=${join(repository, '.git')}`, ...args],
    { env, encoding: 'buffer', maxBuffer: 2 * ZIP_LIMITS.bytes, timeout: 120_000 },
  );
  // If git ends early, its exit code says why.
  running.child.stdin?.on('error', () => {}).end(input);
  try {
    return (await running).stdout;
  } catch (error) {
    const { code, stderr, message } = error as NodeJS.ErrnoException & { stderr?: Buffer };
    if (code === 'ENOENT') throw new Error('git is not installed, and the deadline needs commits');
    const [reason] = (stderr?.toString() || message).replace(/^(fatal|error): /, '').split('\n');
    throw new RepositoryError(`cannot be read (${reason})`);
  }
}

const linesOf = (output: Buffer) => output.toString().split('\n').filter(Boolean);

/**
 * All commits of the checked-out branch, through any parent, each before its parents.
 *
 * @param labs the labs whose files are graded; all if it is not known
 * @throws {RepositoryError}
 */
export async function historyOf(
  repository: string,
  labs?: readonly string[],
): Promise<GitCommit[]> {
  const format = ['--no-commit-header', '--format=%H,%at,%ct,%P'];
  const args = ['rev-list', '--topo-order', ...format, '--ignore-missing', 'HEAD', '--'];
  const commits = linesOf(await git(repository, args)).map((line) => line.split(','));
  const [pushTimes, changedPaths] = await Promise.all([
    pushTimesOf(repository),
    changedPathsOf(
      repository,
      commits.map(([id = '']) => id),
    ),
  ]);
  const hasWorkFolder = changedPaths
    .values()
    .some((paths) => paths.some((path) => path.startsWith('work/')));
  const isWork = (path: string) =>
    hasWorkFolder
      ? isSource(path) &&
        (labs?.map((lab) => `work/${lab}/`) ?? ['work/']).some((folder) => path.startsWith(folder))
      : (isSource(path) || isZip(path)) && !COURSE_FOLDER.test(path);
  const millisecondsOf = (seconds = '') => 1000 * Math.min(Number(seconds) || 0, LAST_SECOND);
  return commits.map(([id = '', authored, committed, parents = '']) => ({
    id,
    parents: parents.split(' ').filter(Boolean),
    authoredMs: millisecondsOf(authored),
    committedMs: millisecondsOf(committed),
    changesWork: changedPaths.get(id)?.some(isWork) ?? false,
    pushedAt: pushTimes.get(id),
  }));
}

/** The paths that each commit changes. A merge changes what it takes from none of its parents. */
async function changedPathsOf(repository: string, ids: readonly string[]) {
  const args = ['diff-tree', '--stdin', '--root', '-r', '-c', '--name-only', '--no-renames', '-z'];
  const output = await git(repository, args, ids.map((id) => `${id}\n`).join(''));
  const pathsById = new Map(ids.map((id) => [id, [] as string[]]));
  let paths: string[] = [];
  // Each id is followed by its paths.
  for (const word of output.toString().split('\0')) {
    const next = pathsById.get(word);
    if (next) paths = next;
    else paths.push(word);
  }
  return pathsById;
}

const LAST_SECOND = Date.UTC(9999, 11, 31) / 1000;

/** Whether the clone lacks older commits, as after `git clone --depth`. */
export const isShallow = (repository: string) => existsSync(join(repository, '.git', 'shallow'));

/** Classroom 50's runner tags each push by its own clock: `submit/2026-06-01T14-32-05Z-a1b2c3d`. */
async function pushTimesOf(repository: string): Promise<ReadonlyMap<string, string>> {
  const args = ['--format=%(objectname) %(refname)', '--sort=-refname', 'refs/tags/submit/'];
  const tags = linesOf(await git(repository, ['for-each-ref', ...args]));
  return new Map(
    tags.flatMap((tag) => {
      const [, id = '', date, time] = /^(\w+) .*\/([\d-]{10})T([\d-]{8})Z/.exec(tag) ?? [];
      const pushedMs = Date.parse(`${date}T${time?.replaceAll('-', ':')}Z`);
      return Number.isNaN(pushedMs) ? [] : [[id, new Date(pushedMs).toISOString()] as const];
    }),
  );
}

interface TreeFile {
  readonly path: string;
  readonly id: string;
  readonly bytes: number;
  readonly isLink: boolean;
}

/** The folders of the course itself, in a student's copy of it. */
const COURSE_FOLDER = /^(bin|cli|docs|grader|labs|outages|solutions)\//;

async function filesOf(repository: string, { id }: Commit): Promise<TreeFile[]> {
  const listing = await git(repository, ['ls-tree', '-r', '-l', '-z', '--full-tree', id]);
  const files = listing
    .toString()
    .split('\0')
    .flatMap((entry) => {
      const [, mode, id = '', bytes, path] = /^(\d+) blob (\w+) +(\S+)\t(.+)$/s.exec(entry) ?? [];
      if (path === undefined || path.split(/[/\\]/).some(isIgnored)) return [];
      return { path, id, bytes: Number(bytes), isLink: mode === '120000' };
    });
  const isCourse = ['labs/', 'grader/'].every((name) =>
    files.some(({ path }) => path.startsWith(name)),
  );
  return isCourse ? files.filter(({ path }) => !COURSE_FOLDER.test(path)) : files;
}

/** Writes the files of a commit, under the limits of a zip file. @throws {RepositoryError} */
export async function writeCommit(repository: string, commit: Commit, folder: string) {
  const files = await filesOf(repository, commit);
  if (files.some(({ bytes }) => Number.isNaN(bytes)))
    throw new RepositoryError(`lacks files of commit ${commit.id.slice(0, 7)}`);
  const needed = files.filter(
    ({ path, bytes }) => isZip(path) || (hasSupportedExtension(path) && bytes <= LIMITS.fileBytes),
  );
  const totalBytes = needed.reduce((sum, { bytes }) => sum + bytes, 0);
  if (files.length > ZIP_LIMITS.files || totalBytes > ZIP_LIMITS.bytes) {
    const limits = `${ZIP_LIMITS.files} files or ${ZIP_LIMITS.bytes / 2 ** 20} MiB`;
    throw new RepositoryError(`has more than ${limits}`);
  }
  const ids = needed.map(({ id }) => `${id}\n`).join('');
  const output = await git(repository, ['cat-file', '--batch'], ids);
  let offset = 0;
  const contents = new Map(
    needed.map((file) => {
      // Each object stands between a line of header and a newline.
      const start = output.indexOf('\n', offset) + 1;
      offset = start + file.bytes + 1;
      return [file, output.subarray(start, start + file.bytes)];
    }),
  );
  mkdirSync(folder, { recursive: true });
  for (const file of files) {
    try {
      writeFile(join(folder, file.path), file, contents.get(file));
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException;
      if (!/^(EEXIST|ENOTDIR|EISDIR|ENAMETOOLONG|ENOENT|EPERM)$/.test(code)) throw error;
      if (contents.has(file)) throw new RepositoryError(`has an unusable name: ${file.path}`);
    }
  }
}

/** What a grading refuses stays refusable: a link is one, to nowhere, and a large file is large. */
function writeFile(target: string, { bytes, isLink }: TreeFile, contents?: Buffer): void {
  mkdirSync(dirname(target), { recursive: true });
  if (isLink) symlinkSync('.nowhere', target);
  else writeFileSync(target, contents ?? '', { flag: 'wx' });
  if (!isLink && !contents && bytes > LIMITS.fileBytes) truncateSync(target, LIMITS.fileBytes + 1);
}
