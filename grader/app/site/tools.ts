/** Bundles a site's compiler and type checker: Web Workers that load on the first edit. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from '../../bundler/esbuild.ts';
import { readText } from '../../os/files.ts';
import { ROOT } from '../../os/root.ts';
import { NODE_API_FILE, SITE_PATHS, type TextFiles } from './data.ts';
import { packageFolderOf } from './packages.ts';

export async function buildToolFiles(): Promise<Map<string, Buffer>> {
  const [compilerWorker, typesWorker] = await Promise.all([
    bundleWorker('compiler-worker.ts'),
    bundleWorker('types-worker.ts'),
  ]);
  return new Map([
    [SITE_PATHS.compilerWorker, compilerWorker],
    [SITE_PATHS.esbuild, readFileSync(join(packageFolderOf('esbuild-wasm'), 'esbuild.wasm'))],
    [SITE_PATHS.typesWorker, typesWorker],
    [SITE_PATHS.declarations, Buffer.from(JSON.stringify(readDeclarations()))],
  ]);
}

async function bundleWorker(name: string): Promise<Buffer> {
  const { outputFiles } = await build({
    absWorkingDir: ROOT,
    entryPoints: [join(ROOT, 'grader', 'app', 'browser', 'site', name)],
    bundle: true,
    format: 'esm',
    target: 'es2025',
    alias: { 'node:path': 'pathe' },
    minify: true,
    write: false,
    logLevel: 'silent',
  });
  return Buffer.concat(outputFiles.map(({ contents }) => contents));
}

/** Reads `lib.es2025.d.ts`, its transitive references and the types of `faultlab/node`. */
export function readDeclarations(): TextFiles {
  const files = new Map([[NODE_API_FILE, readText(join(ROOT, 'grader', 'node.ts'))]]);
  const libraries = new Set(['es2025']);
  for (const library of libraries) {
    const name = `lib.${library}.d.ts`;
    const text = readText(join(packageFolderOf('typescript-6'), 'lib', name));
    files.set(name, text);
    for (const [, reference = ''] of text.matchAll(/<reference lib="(.+?)"/g))
      libraries.add(reference);
  }
  return Object.fromEntries(files);
}
