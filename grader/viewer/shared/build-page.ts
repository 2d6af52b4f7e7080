/**
 * Builds a viewer page as one self-contained HTML file: it needs no server, network or
 * installation. A page's `browser/` folder has its script, `main.ts`, and its styles, `page.css`.
 */
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Format } from 'esbuild';
import { build } from '../../bundler/esbuild.ts';
import { ROOT } from '../../os/root.ts';

export interface PageParts {
  /** The folder below `grader/viewer/`. */
  readonly viewer: 'run' | 'tla' | 'history';
  readonly title: string;
  /** Shown if JavaScript is disabled. */
  readonly noscript: string;
  /** JSON that the script reads with `readEmbedded('data')`. */
  readonly data: unknown;
  /** The entry point of a web worker. The script reads its code with `readEmbedded('worker')`. */
  readonly worker?: string;
  /** The name of a script beside the page, which runs first if it is there. */
  readonly companion?: string | undefined;
}

export async function buildPage(parts: PageParts): Promise<string> {
  const { viewer, title, noscript, data, worker, companion } = parts;
  const folder = join(ROOT, 'grader', 'viewer', viewer, 'browser');
  const [styles, script, workerScript] = await Promise.all([
    bundleFile(folder, 'page.css'),
    bundleFile(folder, 'main.ts', 'esm'),
    // Browsers refuse module workers in pages that are opened from a file.
    worker === undefined ? undefined : bundleFile(folder, worker, 'iife'),
  ]);
  return [
    '<!doctype html>',
    `<html lang="en"><head><meta charset="utf-8"><title>${escapeHtml(title)}</title>`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<style>${styles}</style></head><body>`,
    `<noscript>${noscript}</noscript>`,
    embed('data', data),
    ...(workerScript === undefined ? [] : [embed('worker', workerScript)]),
    ...(companion ? [`<script src="${encodeURIComponent(companion)}"></script>`] : []),
    `<script type="module">${script}</script>`,
    '</body></html>\n',
  ].join('\n');
}

/** Extracts the data from the HTML of a page. */
export function embeddedDataOf(html: string): unknown {
  const [, base64 = ''] = /id="data">([^<]*)</.exec(html) ?? [];
  return JSON.parse(gunzipSync(Buffer.from(base64, 'base64')).toString('utf8'));
}

export async function bundleFile(folder: string, name: string, format?: Format): Promise<string> {
  const { outputFiles } = await build({
    absWorkingDir: folder,
    entryPoints: [join(folder, name)],
    bundle: true,
    write: false,
    minify: true,
    format,
    target: 'es2025',
    logLevel: 'silent',
  });
  return outputFiles.map(({ text }) => text).join('');
}

/**
 * Gzip shrinks a trace to a tenth, and base64 keeps a submission's strings from becoming markup.
 */
function embed(id: string, value: unknown): string {
  const base64 = gzipSync(JSON.stringify(value)).toString('base64');
  return `<script type="application/gzip" id="${id}">${base64}</script>`;
}

const escapeHtml = (text: string) =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
