/** Tests access control and input validation, against a server that this file starts. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import { createUi } from '../terminal/ui.ts';
import { createApi } from './api.ts';
import { startServer } from './server.ts';

const root = mkdtempSync(join(tmpdir(), 'faultlab-open-'));
const api = createApi(createUi(), root);
const files = new Map([['index.html', Buffer.from('front page')]]);
const server = await startServer({ port: 0, api, files });
const { hostname, port, pathname: basePath } = new URL(server.url);

afterAll(async () => {
  await server.close();
  rmSync(root, { recursive: true });
});

/** Sends the path as it is, which `fetch` would not. Returns the status and the body. */
function send(
  path: string,
  { host, body }: { host?: string; body?: string } = {},
): Promise<string> {
  const options = {
    hostname,
    port,
    path,
    method: body ? 'POST' : 'GET',
    headers: host ? { host } : {},
  };
  return new Promise((resolve, reject) => {
    request(options, async (response) => resolve(`${response.statusCode} ${await text(response)}`))
      .on('error', reject)
      .end(body);
  });
}

test('serves its files on the loopback address, and forbids other hosts and frames', async () => {
  expect(server.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[0-9a-f]{32}\/$/);
  const response = await fetch(server.url);
  expect(await response.text()).toBe('front page');
  expect(response.headers.get('Content-Security-Policy')).toMatch(
    /^default-src 'self'.*frame-ancestors 'none'/,
  );
  expect(response.headers.get('Referrer-Policy')).toBe('no-referrer');
  expect(await send(basePath, { host: 'localhost:8080' })).toBe('200 front page');
});

test.each([
  '/',
  '/api/progress',
  `/${'0'.repeat(32)}/`,
  `${basePath.slice(0, -2)}/`,
  `/x${basePath}`,
])('refuses a path without the token (%#)', async (path) => {
  expect(await send(path)).toBe(
    '403 Each start of lab open has a new address, and this is not the present one. Use the one that it has printed.',
  );
});

test.each(['course.test', 'localhost.course.test', '127.0.0.1.course.test'])(
  'refuses the Host header %s, also with the token',
  async (host) => {
    expect(await send(`${basePath}api/labs/payments/start`, { host, body: '{}' })).toBe(
      '403 This server answers only as 127.0.0.1 and as localhost.',
    );
    expect(existsSync(join(root, 'work'))).toBe(false);
  },
);

test('delivers no file but its own', async () => {
  expect(await send(`${basePath}package.json`)).toMatch(/^404/);
  expect(await send(`${basePath}..%2fpackage.json`)).toMatch(/^404/);
});

test.each([
  ['track', 'not JSON', /^400 the request is not valid/],
  ['track', '{"name": "weeknd"}', /^400 there is no track "weeknd"\n {2}allowed: weekend, /],
  ['labs/rft/start', '{}', /^400 there is no lab "rft"; did you mean raft\?/],
  ['labs/payments/hints', '{"key": "A1", "stage": 9}', /^400 payments has no hint 9 for "A1"/],
  ['labs/payments/replay', '{"scenario": "A1", "seed": -1}', /^400 seed is not valid/],
  ['labs/payments/test', '{}', /^200 .*"type":"error".*does not exist.*lab start payments/],
])(
  'explains what is wrong with %s %s, and stores nothing',
  async (path, body, expectedResponse) => {
    expect(await send(`${basePath}api/${path}`, { body })).toMatch(expectedResponse);
    expect(existsSync(join(root, '.lab', 'state.json'))).toBe(false);
  },
);

test('refuses a body of more than a megabyte by its declared length', async () => {
  const headers = { 'Content-Length': '1000001' };
  const response = await api.request('/track', { method: 'POST', body: '{}', headers });
  expect([response.status, await response.text()]).toEqual([
    400,
    'the request has more than 1000000 bytes\n  do: send less',
  ]);
});

test('says so if the port is taken', async () => {
  await expect(startServer({ port: Number(port), api, files })).rejects.toThrow(
    `port ${port} is in use\n  do: give another --port, or leave it out for any free one`,
  );
});
