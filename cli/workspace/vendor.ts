/**
 * Installs the running course into a workspace, from a tarball that stays in its `vendor/`. The
 * course is not published to a registry, so `npm ci` needs that tarball in a clone, in CI and in a
 * container.
 */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageFiles } from '../../grader/authoring/package-lists.ts';
import { makeFolders, writeAtomically } from '../../grader/os/files.ts';
import { findInstallRoot, ROOT } from '../../grader/os/root.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { UsageError } from '../terminal/errors.ts';

/** npm caches a tarball by its path, so each version has a name of its own. */
const nameOf = (tarball: Buffer) =>
  `faultlab-${createHash('sha256').update(tarball).digest('hex').slice(0, 8)}.tgz`;

const readManifest = (folder: string) =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

/** Where the workspace's package.json gets the course from, if it has it. */
export function courseSourceOf(root: string): string | undefined {
  const { dependencies, devDependencies } = readManifest(root);
  return { ...dependencies, ...devDependencies }.faultlab;
}

/** Whether the workspace has installed the running course, from a source available to clones. */
export function hasPortableInstall(root: string): boolean {
  if (findInstallRoot(ROOT) !== root) return false;
  const source = courseSourceOf(root);
  return source !== undefined && !/^file:(?!vendor\/)/.test(source);
}

/** Returns the path of the tarball, relative to `root`. Older tarballs are removed. */
export async function installCourse(root: string): Promise<string> {
  const tarball = await withTempFolder(packCourse);
  const name = nameOf(tarball);
  writeAtomically(join(root, 'vendor', name), tarball);
  const typescript = `typescript@${readManifest(ROOT).devDependencies.typescript}`;
  const extraPackages = existsSync(join(root, 'node_modules', 'typescript')) ? [] : [typescript];
  await runNpm(root, ['install', '--no-audit', '--no-fund', `./vendor/${name}`, ...extraPackages]);
  for (const other of readdirSync(join(root, 'vendor'))) {
    const file = join(root, 'vendor', other);
    if (other !== name && other.endsWith('.tgz') && other === nameOf(readFileSync(file)))
      rmSync(file);
  }
  return `vendor/${name}`;
}

/** Packs a copy of the course, in which the pages of labs are as students get them. */
async function packCourse(scratch: string): Promise<Buffer> {
  const { files, problems } = await packageFiles();
  if (problems.length > 0)
    throw new UsageError({ problem: problems.join('\n'), advice: 'correct the lab' });
  if (findInstallRoot(ROOT) === undefined) await runNpm(ROOT, ['run', 'prepare']);
  const copy = join(scratch, 'package');
  // The copy cannot be rebuilt, but npm 10 runs its build even with --ignore-scripts.
  const { scripts, ...manifest } = readManifest(ROOT);
  const patterns: string[] = [...manifest.files, 'README.md', 'LICENSE'];
  for (const name of readdirSync(ROOT)) {
    const isListed = [...files.keys()].some((file) => file.startsWith(`${name}/`));
    if (!isListed && patterns.some((pattern) => pattern.split('/')[0] === name))
      cpSync(join(ROOT, name), join(copy, name), { recursive: true });
  }
  for (const [name, contents] of [
    ...files,
    ['package.json', `${JSON.stringify(manifest, null, 2)}\n`] as const,
  ]) {
    makeFolders(dirname(join(copy, name)));
    writeFileSync(join(copy, name), contents);
  }
  const output = await runNpm(copy, ['pack', '--silent', '--pack-destination', scratch]);
  return readFileSync(join(scratch, output.trim().split('\n').at(-1) ?? ''));
}

async function runNpm(cwd: string, args: readonly string[]): Promise<string> {
  const { execa } = await import('execa');
  const { failed, stdout, stderr, shortMessage } = await execa('npm', args, { cwd, reject: false });
  if (!failed) return stdout;
  const cause = (stderr || shortMessage || '').split('\n').slice(0, 5).join('\n    ');
  throw new UsageError({
    problem: `npm ${args[0]} failed in ${cwd}:\n    ${cause}`,
    advice: 'fix that, and run the command again; it keeps what is there',
  });
}
