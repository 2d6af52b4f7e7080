/** The draw of incidents, what their pages say, and the files that remember them. */
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { seedCounts } from '../../grader/lab/lab.ts';
import {
  describeHabit,
  type Outcome,
  readOutcomes,
  recordOutcome,
} from '../workspace/incidents.ts';
import { allIncidents, type Candidate, drawSeed, findOpenIncident, inOrderOfDraw } from './draw.ts';
import { formatPostmortem, type Review, writePostmortem } from './review.ts';

const incidents = await allIncidents();
const [a, b, c, d] = incidents as [Candidate, Candidate, Candidate, Candidate];

const outcomeOf = (
  { lab, scenario }: Candidate,
  pagedAtMs: number,
  isSolved: boolean,
): Outcome => ({
  lab: lab.slug,
  scenario: scenario.id,
  seed: 1,
  pagedAtMs,
  tookMs: 1000,
  isSolved,
});

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-incident-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

const reviewOf = (changes: Partial<Review>): Review => ({
  ...outcomeOf(a, 0, true),
  symptom: 'Writes fail.',
  causes: ['n1 is gone'],
  result: { verdict: 'passed' } as Review['result'],
  episode: { run: outcomeOf(a, 0, true), planted: [], events: [], writes: [] },
  commands: [],
  ...changes,
});

test('new incidents come first, then unsolved ones, then the one solved longest ago', () => {
  const outcomes = [outcomeOf(b, 10, true), outcomeOf(a, 20, true), outcomeOf(c, 30, false)];
  expect(inOrderOfDraw([a, b, c, d], outcomes)).toEqual([d, c, b, a]);
});

test('no page names its lab, its title or its hint', () => {
  const telling = incidents.filter(({ lab, scenario: { incident, title, hint = title } }) =>
    [lab.slug, title, hint].some((text) =>
      `${incident?.symptom} ${incident?.rules}`.includes(text),
    ),
  );
  expect(telling).toEqual([]);
  expect(new Set(incidents.map(({ lab }) => lab.on)).size).toBeGreaterThan(5);
});

test('a line that was cut short loses no other outcome', () => {
  const root = emptyFolder();
  recordOutcome(root, outcomeOf(a, 1, true));
  appendFileSync(join(root, '.lab', 'incidents', 'outcomes.jsonl'), '{"lab": "et');
  recordOutcome(root, outcomeOf(b, 2, false));
  expect(readOutcomes(root)).toEqual([outcomeOf(a, 1, true), outcomeOf(b, 2, false)]);
});

test('an incident that is solved twice counts once', () => {
  const outcomes = [outcomeOf(a, 1, true), outcomeOf(a, 2, true), outcomeOf(b, Date.now(), false)];
  expect(describeHabit(outcomes)).toBe('be on call: 1 solved; today’s is waiting');
});

test('a postmortem never replaces another, and keeps a command of several lines as code', () => {
  const root = emptyFolder();
  const review = reviewOf({ commands: [{ atMs: 0, text: 'SELECT\n<b>' }] });
  const [first, second] = [writePostmortem(root, review), writePostmortem(root, review)];
  expect(second).not.toBe(first);
  expect(readFileSync(first, 'utf8')).toMatch(/^ {4}.*\$ SELECT\n {4,}<b>$/m);
});

test('the postmortem of an unsolved incident claims no repair', () => {
  const finding = { rule: 'Every node runs (CONTRACT.md)', evidence: 'n1 is down' };
  const text = formatPostmortem(
    reviewOf({ result: { verdict: 'failed', finding } as Review['result'] }),
  );
  expect(text).toContain('Not solved: n1 is down. Broken rule: Every node runs\n');
  expect(text).not.toMatch(/Solved|lost no/);
});

test('a review says whose writes it has counted, and whose not', () => {
  const none = { acknowledged: 0, failed: 0, unknown: 0 };
  const writes = [
    { node: 'n1', ...none },
    { node: 'n2', ...none, acknowledged: 7 },
  ];
  expect(formatPostmortem(reviewOf({ episode: { ...reviewOf({}).episode, writes } }))).toContain(
    'to n2: 7 acknowledged, 0 failed, 0 of unknown outcome; the clients of n1 were not counted',
  );
});

test('an incident that version 1.0 has opened still shows its page', async () => {
  const root = emptyFolder();
  const run = { lab: 'etcd-quorum', scenario: 'A1', seed: 2, pagedAtMs: 5 };
  mkdirSync(join(root, '.lab', 'incidents'), { recursive: true });
  writeFileSync(join(root, '.lab', 'incidents', 'open'), btoa(JSON.stringify(run)));
  const symptom = expect.stringContaining('one of the members');
  expect(await findOpenIncident(root)).toEqual({ symptom, pagedAtMs: 5, run });
});

test('no variant of an incident comes again before all have come', () => {
  const candidate = incidents.find(
    ({ lab, scenario }) => seedCounts(lab, scenario).grade > 2,
  ) as Candidate;
  const count = seedCounts(candidate.lab, candidate.scenario).grade;
  const outcomes: Outcome[] = [];
  for (let i = 1; i <= count; i++)
    outcomes.push({ ...outcomeOf(candidate, i * 1000, true), seed: drawSeed(candidate, outcomes) });
  expect(new Set(outcomes.map(({ seed }) => seed)).size).toBe(count);
});
