/**
 * A model and its counterexample as one HTML file. The file holds the specification and the checker itself, so
 * it can leave the counterexample at any state without a server. `browser/` draws it.
 */
import { join } from 'node:path';
import { build } from 'esbuild';
import { ROOT } from '../../os/root.ts';
import type { PageData } from './data.ts';

const FOLDER = join(ROOT, 'grader', 'viewer', 'tla', 'browser');

export async function pageOf(data: PageData): Promise<string> {
  const { outputFiles } = await build({
    absWorkingDir: FOLDER,
    entryPoints: ['main.ts', 'worker.ts', 'page.css'].map((name) => join(FOLDER, name)),
    ...{ outdir: FOLDER, write: false, logLevel: 'silent' },
    ...{ bundle: true, minify: true, format: 'iife', target: 'es2022' },
  });
  const built = (name: string) => outputFiles.find(({ path }) => path.endsWith(name))?.text;
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>TLA+</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<style>${built('page.css')}</style></head><body>
<noscript>This page runs a specification with JavaScript; please allow it.</noscript>
${carried('data', data)}
${carried('worker', built('worker.js'))}
<script>${built('main.js')}</script>
</body></html>
`;
}

/** Without a `<`, no text of a specification can be read as markup. */
const carried = (id: string, data: unknown) =>
  `<script type="application/json" id="${id}">${JSON.stringify(data).replaceAll('<', '\\u003c')}</script>`;
