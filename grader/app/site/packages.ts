/**
 * The packages that only a site needs. They take 40 MB, so the course does not depend on them, and
 * `lab site` asks for them.
 */
import { existsSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { readText } from '../../os/files.ts';
import { ROOT } from '../../os/root.ts';

const SITE_PACKAGES = [
  '@codemirror/commands',
  '@codemirror/lang-javascript',
  '@codemirror/language',
  '@codemirror/lint',
  '@codemirror/state',
  '@codemirror/view',
  '@lezer/highlight',
  'codemirror',
  'esbuild-wasm',
  'pathe',
  'typescript-6',
];

/** The dependencies of the course that end up in a site. */
const OTHER_BUNDLED_PACKAGES = [
  '@jridgewell/sourcemap-codec',
  '@preact/signals',
  '@sveltejs/acorn-typescript',
  'acorn',
  'acorn-walk',
  'fflate',
  'preact',
  'zod',
];

const readManifest = (folder: string) => JSON.parse(readText(join(folder, 'package.json')));

function findPackage(name: string): string | undefined {
  const folders = createRequire(join(ROOT, 'package.json')).resolve.paths(name) ?? [];
  return folders
    .map((folder) => join(folder, name))
    .find((folder) => existsSync(join(folder, 'package.json')));
}

/**
 * The missing packages as arguments of `npm install`, in the versions that the course is tested
 * with.
 */
export function missingPackages(): string[] {
  const { devDependencies } = readManifest(ROOT);
  return SITE_PACKAGES.filter((name) => findPackage(name) === undefined).map(
    (name) => `${name}@${devDependencies[name]}`,
  );
}

/** @throws {Error} if it is not installed */
export function packageFolderOf(name: string): string {
  const folder = findPackage(name);
  if (folder === undefined) throw new Error(`the package ${name} is not installed`);
  return folder;
}

/** The licences of the course and of all packages whose code a site redistributes. */
export function licenceText(): string {
  const names = new Set([...SITE_PACKAGES, ...OTHER_BUNDLED_PACKAGES]);
  const sections = [`Faultlab\n\n${readText(join(ROOT, 'LICENSE'))}`];
  for (const name of names) {
    const folder = findPackage(name);
    if (folder === undefined) continue;
    for (const dependency of Object.keys(readManifest(folder).dependencies ?? {}))
      names.add(dependency);
    const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
    if (file !== undefined) sections.push(`${name}\n\n${readText(join(folder, file))}`);
  }
  return sections.join('\n\n');
}
