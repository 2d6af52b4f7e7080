import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../os/root.ts';
import type { Bug } from './bugs.ts';
import { beginNote } from './draft.ts';
import { checkFacts, describeFact, describeState } from './facts.ts';
import { NOTE_FILE, type NoteFiles, saveEdit } from './files.ts';
import { parseNote } from './note.ts';
import { parseStoredRun } from './stored-run.ts';

const readSample = (path: string) => readFileSync(join(ROOT, 'cli/testdata/notes', path), 'utf8');
const PATH = 'notes/payments-a3.md';
const [FAILING, MENDED] = ['failing', 'mended'].map((name) => `![](payments-a3/${name}.svg)\n\n`);

async function factsOf(text: string, change = {}) {
  const facts = await checkFacts(parseNote(PATH, text), (path) =>
    parseStoredRun(JSON.stringify({ ...JSON.parse(readSample(path)), ...change })),
  );
  return facts.map(describeFact);
}

function filesWith(entries: Record<string, string> = {}): NoteFiles {
  const texts = new Map(Object.entries(entries));
  return {
    list: () => [...texts.keys()],
    read: (path) => texts.get(path),
    write: (path, text) => void texts.set(path, text),
  };
}

test('a note with CRLF and a byte order mark reads like a clean one', () => {
  const text = readSample(PATH);
  expect(parseNote(PATH, `\uFEFF${text.replaceAll('\n', '\r\n')}`)).toEqual(parseNote(PATH, text));
});

test.each([
  ['[…]', [1]],
  ['---\nlab: raft\nDraft: true\n---\n', [3]],
  ['draft: true\n# Title', [1]],
  ['# Title\ndraft: yes', [2]],
  ['\n---\n  draft: "true"\n---\n', [3]],
  ['---\ndraft: false\n---\nA draft: true or not?', []],
  ['`[…]` <!-- […] -->\n\n```\n[…]\n```', []],
])('the gaps of %j are in the lines %j', (text, gaps) => {
  expect(parseNote(PATH, text).gaps).toEqual(gaps);
});

test('a number belongs to the last figure above it, also in a sentence of two lines', async () => {
  expect(await factsOf(`${FAILING}#10 happened\nbefore #19.\n\n${MENDED}#19 (0.5 s), #99`)).toEqual(
    [
      'line 3: #10 happened before #19',
      'line 8: #99: no, there are events #1 to #19 in this run',
      'line 8: #19 (0.5 s): no, #19 was at 1.003 s',
    ],
  );
});

test.each(['**#19** happened before **#10**', '`#19` happened before `#10`'])(
  '%s is checked like plain text',
  async (text) => {
    expect(await factsOf(FAILING + text)).toEqual([
      expect.stringContaining(': no, #19 happened after'),
    ]);
  },
);

test('a note with a wrong fact is not called finished', async () => {
  const note = parseNote(PATH, `${FAILING}#19 happened before #10`);
  const facts = await checkFacts(note, (path) => parseStoredRun(readSample(path)));
  expect([describeState(note, facts), describeState(note, [])]).toEqual([
    '1 fact to correct',
    'finished',
  ]);
});

test('code, comments and a note without figures cite nothing', async () => {
  expect(await factsOf(`${FAILING}\`#99\` <!-- #99 -->\n\n\`\`\`\n#99\n\`\`\``)).toEqual([]);
  expect(await factsOf('See #99.')).toEqual([]);
});

test('a fact that the stored run cannot decide is neither right nor wrong', async () => {
  expect(await factsOf(`${FAILING}Without #5, #10 never comes.`)).toEqual([
    'line 3: Without #5, #10 never comes: not checked, as a note keeps no code to run again',
  ]);
  const order = `${FAILING}#19 happened before #10`;
  expect(await factsOf(order, { isExcerpt: true })).toEqual([
    expect.stringContaining('only a part'),
  ]);
  expect(await factsOf(order, { events: 7 })).toEqual([expect.stringContaining('or damaged')]);
});

test('values and code of a program stay text in a new note, which replaces no other', async () => {
  const files = filesWith({ 'notes/Lab-A1.md': 'mine' });
  const bug: Bug = {
    kind: 'bug',
    scenario: 'A1',
    title: 'a title',
    seed: 1,
    failedTests: 1,
    finding: { rule: 'A rule', evidence: 'it threw <!-- […] ![](a.svg)' },
    failing: { 'lab/a.ts': '```\n[…]\nold\n' },
    mended: { 'lab/a.ts': '```\n[…]\nnew\n' },
  };
  const path = await beginNote(files, { slug: 'lab', title: 'Lab' }, bug, async () => undefined);
  const { gaps, figures } = parseNote(path, files.read(path) ?? '');
  expect([path, gaps.length, figures]).toEqual(['notes/lab-a1-2.md', 3, []]);
});

test('an edit is not saved over one that was made elsewhere', () => {
  const files = filesWith({ [PATH]: 'from an editor' });
  expect(saveEdit(files, PATH, 'from the page', 'the draft')).toBe(false);
  expect(files.read(PATH)).toBe('from an editor');
});

test.each(['notes/../README.md', 'notes/a\\..\\..\\b.md', 'work/raft/a.md', 'notes/a.ts'])(
  '%s is no file of a note',
  (path) => expect(path).not.toMatch(NOTE_FILE),
);
