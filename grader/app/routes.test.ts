import { expect, test } from 'vitest';
import { hrefOf, parseRoute, type Route } from './routes.ts';

const run = { scenario: 'B4', seed: 0, isShrunk: true };

test.each<Route>([
  { page: 'course' },
  { page: 'lab', lab: 'kv-raft', section: 'größe & 50%?' },
  { page: 'document', path: 'docs/students/concepts.md', section: 'leases' },
  { page: 'run', lab: 'raft', run, atMs: 1190 },
  { page: 'run', lab: 'raft', run: { ...run, isShrunk: false }, eventNumber: 12 },
  { page: 'answer', lab: 'raft' },
  { page: 'steer', lab: 'raft' },
  { page: 'steer', lab: 'raft', run, event: 0 },
])('the address of %j leads back to it', (route) => {
  expect(parseRoute(hrefOf(route))).toEqual(route);
});

test.each(['#/labs', '#/labs/raft/run', '#/labs/a/b', '#/read/../api/progress', '#/read/', '#x'])(
  '%s is no page',
  (fragment) => expect(parseRoute(fragment)).toBeUndefined(),
);
