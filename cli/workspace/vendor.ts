/**
 * Installs the running course into a workspace, from a tarball that stays in its `vendor/`. The
 * course is not published to a registry, so `npm ci` needs that tarball in a clone, in CI and in a
 * container.
 */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { findInstallRoot, ROOT } from '../../grader/os/root.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { UsageError } from '../terminal/errors.ts';

const TARBALL_PATTERN = /^faultlab-[0-9a-f]{8}\.tgz$/;

const readManifest = (folder: string) =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

/** Whether the workspace has installed the running course, from a source available to clones. */
export function hasPortableInstall(root: string): boolean {
  if (findInstallRoot(ROOT) !== root) return false;
  const { dependencies, devDependencies } = readManifest(root);
  const source: string | undefined = { ...dependencies, ...devDependencies }.faultlab;
  return source !== undefined && !/^file:(?!vendor\/)/.test(source);
}

/** Returns the path of the tarball, relative to `root`. Older tarballs are removed. */
export async function installCourse(root: string): Promise<string> {
  const tarball = await withTempFolder(packCourse);
  // npm caches a tarball by its path, so each version has a name of its own.
  const name = `faultlab-${createHash('sha256').update(tarball).digest('hex').slice(0, 8)}.tgz`;
  writeAtomically(join(root, 'vendor', name), tarball);
  const typescript = `typescript@${readManifest(ROOT).devDependencies.typescript}`;
  const extraPackages = existsSync(join(root, 'node_modules', 'typescript')) ? [] : [typescript];
  await runNpm(root, ['install', '--no-audit', '--no-fund', `./vendor/${name}`, ...extraPackages]);
  for (const fileName of readdirSync(join(root, 'vendor')))
    if (fileName !== name && TARBALL_PATTERN.test(fileName)) rmSync(join(root, 'vendor', fileName));
  return `vendor/${name}`;
}

async function packCourse(scratch: string): Promise<Buffer> {
  const source =
    findInstallRoot(ROOT) === undefined ? ROOT : copyWithoutScripts(join(scratch, 'package'));
  const output = await runNpm(source, ['pack', '--silent', '--pack-destination', scratch]);
  return readFileSync(join(scratch, output.trim().split('\n').at(-1) ?? ''));
}

/** An installed package cannot be rebuilt, but npm 10 runs its build even with --ignore-scripts. */
function copyWithoutScripts(target: string): string {
  cpSync(ROOT, target, { recursive: true, filter: (path) => path !== join(ROOT, 'node_modules') });
  const { scripts, ...manifest } = readManifest(ROOT);
  writeFileSync(join(target, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  return target;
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
