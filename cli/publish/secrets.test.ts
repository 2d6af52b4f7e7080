/** Which paths and seeds a published text loses, and which words only look like them. */
import { expect, test } from 'vitest';
import { findSecrets } from './secrets.ts';

const { scrub } = await findSecrets('/srv/ada’s labs (old)', [], []);

test.each([
  ['in /srv/ada’s labs (old)/work/raft/raft.ts:41, and', 'in …/raft.ts:41, and'],
  ['(/home/ada/labs/work/raft.ts)', '(…/raft.ts)'],
  ['/home/ada and more/less', '… and more/less'],
  ['/Users/ada/My Docs/secret/e.txt', '…/e.txt'],
  ['~/secret/i.txt, /var/tmp/other/h.txt', '…/i.txt, …/h.txt'],
  ['cd /home/ada/', 'cd …/'],
  ['file:///Users/ada.l/labs/raft.ts', '…/raft.ts'],
  ['C:\\Users\\Ada Lovelace\\labs\\raft.ts', '…\\raft.ts'],
  ['D:\\ada\\labs\\raft.ts', '…\\raft.ts'],
  ['/mnt/c/Users/Zoë/raft.ts', '…/raft.ts'],
  ['pg_ctl -D/tmp/faultlab-x1/n1/data stop', 'pg_ctl -D…/data stop'],
  ['host=/var/folders/ab/T/n1', 'host=…/n1'],
  ['lab replay raft B7 --seed 699082258', 'lab replay raft B7 --seed …'],
  ['Seed `699082258` fails', 'Seed `…` fails'],
])('%s becomes %s', (text, published) => {
  expect(scrub(text)).toBe(published);
});

test.each([
  'POST /v3/kv/put, and /var/lib/postgresql/data',
  'https://example.com/home/ada/post and https://example.com/tmp/a',
  'the lock /rooted/a, and read/write/tmp',
  'seed 17 has 699082258 events',
])('%s stays', (text) => {
  expect(scrub(text)).toBe(text);
});

test.each([
  'n1 commits 3 (#advance, raft.ts:41)',
  'n1 commits 3 (a callback, ../raft/raft.ts:41)',
  'n1 commits 3 (raft.go:41)',
  'n1 commits 3 at lib/log.ts:41',
])('%s loses its place in the program', (text) => {
  expect(scrub(text, false)).toBe('n1 commits 3');
});
