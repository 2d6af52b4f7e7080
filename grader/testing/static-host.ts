/** A plain static host on 127.0.0.1, for page tests. Like GitHub Pages, it adds no headers. */
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';

/** A site must work below any path. */
const PREFIX = '/course/';

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.wasm': 'application/wasm',
};

export interface StaticHost {
  /** The address of `index.html`. */
  readonly url: string;
  /** The paths of the files that were served, in order. */
  readonly servedPaths: string[];
  close(): void;
}

export async function hostFiles(files: ReadonlyMap<string, Buffer>): Promise<StaticHost> {
  const servedPaths: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    const path = url.startsWith(PREFIX) ? url.slice(PREFIX.length) || 'index.html' : '';
    const contents = files.get(path);
    if (contents !== undefined) servedPaths.push(path);
    const type = CONTENT_TYPES[extname(path)] ?? 'application/octet-stream';
    response.writeHead(contents ? 200 : 404, { 'content-type': type }).end(contents);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${PREFIX}`,
    servedPaths,
    close: () => server.close().closeAllConnections(),
  };
}

/** The files of a folder, by their paths with `/`. */
export function readFilesRecursively(folder: string): Map<string, Buffer> {
  return new Map(
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => statSync(join(folder, name)).isFile())
      .map((name) => [name.replaceAll('\\', '/'), readFileSync(join(folder, name))]),
  );
}
