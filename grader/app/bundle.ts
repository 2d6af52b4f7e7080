/**
 * Bundles the application for a browser. Each dynamic import becomes a separate chunk, so a page
 * fetches the editor, the viewer and steering only when it shows them.
 */
import { join, relative } from 'node:path';
import { build } from '../bundler/esbuild.ts';
import { ROOT } from '../os/root.ts';
import styleSheets from '../viewer/figure/style-sheets.ts';

/** Same-origin requests only. The grader and the WebAssembly bundler need `unsafe-eval`. */
export const CONTENT_SECURITY_POLICY = [
  "default-src 'self'",
  "script-src 'self' 'unsafe-eval' blob:",
  "worker-src 'self' blob:",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "base-uri 'none'",
  "form-action 'none'",
].join('; ');

const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><rect width="16" height="16" rx="4" fill="#0069a8"/><path d="M9.5 2.5 4.5 9h3l-1 4.5L11.5 7h-3z" fill="#fff"/></svg>`;

const INDEX_HTML = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${CONTENT_SECURITY_POLICY}">
<meta name="referrer" content="no-referrer">
<title>Faultlab</title>
<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(ICON)}">
<link rel="stylesheet" href="main.css">
<script type="module" src="main.js"></script>
</head>
<body><noscript>This course runs with JavaScript; please allow it.</noscript></body>
</html>
`;

/** `entry` is the module that calls `startApp`. Returns the contents of each file, by its path. */
export async function bundleApp({ entry }: { entry: string }): Promise<Map<string, Buffer>> {
  const outdir = join(ROOT, 'app');
  const { outputFiles } = await build({
    absWorkingDir: ROOT,
    entryPoints: { main: entry },
    outdir,
    chunkNames: 'chunks/[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    target: 'es2025',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    minify: true,
    write: false,
    logLevel: 'silent',
    plugins: [
      {
        name: 'style sheets',
        setup: (bundler) =>
          bundler.onLoad({ filter: /style-sheets\.ts$/ }, () => ({
            contents: JSON.stringify(styleSheets),
            loader: 'json',
          })),
      },
    ],
  });
  const files = new Map([['index.html', Buffer.from(INDEX_HTML)]]);
  for (const { path, contents } of outputFiles) {
    const name = relative(outdir, path).replaceAll('\\', '/');
    // `main.css` already has the styles of every chunk.
    if (name === 'main.css' || !name.endsWith('.css')) files.set(name, Buffer.from(contents));
  }
  return files;
}
