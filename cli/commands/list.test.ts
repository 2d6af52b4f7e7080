import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { scenariosOf } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { tracks } from '../../grader/lab/tracks.ts';
import type { State } from '../../grader/progress/state.ts';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import type { Ui } from '../terminal/ui.ts';
import { readState, updateState } from '../workspace/state.ts';
import { command as list } from './list.ts';
import { command as status } from './status.ts';

const originalCwd = process.cwd();
const ui: Ui = {
  out: () => {},
  err: () => {},
  interactive: false,
  style: { colours: NO_COLOURS, command: 'lab' },
  command: 'lab',
};
const best = { lab: 5, parts: { A: 5 }, scenarios: { A1: 5 } };
const progress: State = { version: 1, last: 'raft', labs: { raft: { best, hints: {} } } };
const text = `${JSON.stringify(progress, null, 2)}\n`;

let root: string;
let stderr = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultlab-progress-'));
  writeFileSync(join(root, 'package.json'), '{"name": "faultlab"}');
  process.chdir(root);
  stderr = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((message) => {
    stderr += message;
    return true;
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  process.chdir(originalCwd);
  rmSync(root, { recursive: true });
});

it.each([
  ['as it was exported', Buffer.from(text)],
  ['with Windows line endings', Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['with a byte-order mark', Buffer.from(`\ufeff${text}`)],
])('progress %s is imported without loss, and can be exported again', async (_, bytes) => {
  writeFileSync('in.json', bytes);
  expect(await list.run(ui, { import: 'in.json' })).toBe(0);
  expect(readState(root)).toEqual(progress);
  expect(await list.run(ui, { export: join('new', 'out.json') })).toBe(0);
  expect(JSON.parse(readFileSync(join('new', 'out.json'), 'utf8'))).toEqual(progress);
  await expect(list.run(ui, { export: join('new', 'out.json') })).rejects.toThrow('already exists');
  expect(stderr).toBe('');
});

it('damage is reported, and the rest is imported', async () => {
  writeFileSync('in.json', text.replace('"lab": 5', '"lab": -5'));
  await list.run(ui, { import: 'in.json' });
  expect(stderr).toContain('in.json is damaged; what is whole in it counts');
  expect(stderr).toContain('labs.raft.best.lab is -5; allowed: a number from 0 on');
  expect(readState(root).labs.raft?.best).toEqual({ ...best, lab: 0 });
});

it.each([
  ['package.json', 'holds no progress: version is missing; allowed: 1'],
  ['later.json', 'has version 2; this lab reads version 1'],
  ['utf-16.json', 'it is not text in UTF-8\n  do: save it as UTF-8'],
  ['nowhere.json', 'cannot be read: ENOENT'],
])('%s is refused, and nothing is written', async (file, message) => {
  writeFileSync('utf-16.json', `\ufeff${text}`, 'utf16le');
  writeFileSync('later.json', '{"version": 2, "labs": {}}');
  await expect(list.run(ui, { import: file })).rejects.toThrow(message);
  expect(existsSync('.lab')).toBe(false);
});

it.each([undefined, ...tracks.map(({ name }) => name)])(
  'with the track %s and no lab retested, the list fits a screen, and each status its width',
  { tags: 'long' },
  async (track) => {
    const state: State = { version: 1, track, labs: {} };
    for (const { slug, parts } of await Promise.all(course.map(({ load }) => load()))) {
      mkdirSync(join('work', slug), { recursive: true });
      const scenarios = scenariosOf({ parts });
      state.labs[slug] = {
        best: {
          lab: 100,
          parts: Object.fromEntries(parts.map(({ id }) => [id, 100])),
          scenarios: Object.fromEntries(scenarios.map(({ id, points }) => [id, points])),
        },
        lastFailure: { scenario: scenarios.at(-1)?.id ?? '', seed: 1_000_000 },
        explain: { asked: 12, right: 11, first: 10 },
        hints: {},
      };
    }
    updateState(root, (stored) => Object.assign(stored, state));
    const lines: string[] = [];
    const printing = {
      ...ui,
      command: 'npx lab',
      out: (...more: string[]) => void lines.push(...more),
    };
    await list.run(printing, {});
    expect(lines.length).toBeLessThanOrEqual(23);
    expect(lines.join()).toContain('not retested');
    await list.run(printing, { all: true });
    for (const { slug } of track ? [] : course) {
      const lab = await loadLab(slug);
      writeFileSync(join('work', slug, lab.entry), '');
      await status.run(printing, { lab: slug });
    }
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  },
);

it.each([{}, { all: true }])('the list %j names the other languages of a lab', async (options) => {
  const lines: string[] = [];
  await list.run({ ...ui, out: (...more) => void lines.push(...more) }, options);
  const rowOf = (slug: string) => lines.find((line) => line.startsWith(`  ${slug} `));
  expect(rowOf('kv-server')).toContain('A key-value server and a lock (+ Go, Python)');
  expect(rowOf('sharded-kv')).toContain('(+ Go in part)');
  expect(rowOf('clocks')).not.toContain('(');
});
