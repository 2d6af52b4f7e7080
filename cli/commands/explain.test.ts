import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { grade } from '../../grader/grading/grade.ts';
import { generateQuestions as questionsFor } from '../../grader/grading/replay.ts';
import { gradeAnswers } from '../../grader/questions/answers.ts';
import type { Question } from '../../grader/questions/question.ts';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import type { Ui } from '../terminal/ui.ts';
import { requireSolution } from '../workspace/root.ts';
import { readState } from '../workspace/state.ts';
import { command as explain } from './explain.ts';
import { command as status } from './status.ts';

// Each test builds a bundle and does a few runs, which is slow on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const originalCwd = process.cwd();
const root = mkdtempSync(join(tmpdir(), 'faultlab-'));
const folder = join(root, 'work', 'kv-server');
let questions: readonly Question[] = [];
/** Lines that are too long for a terminal. Commands to copy are exempt. */
const overlongLines: string[] = [];

beforeAll(async () => {
  writeFileSync(join(root, 'package.json'), '{"name": "faultlab"}');
  process.chdir(root);
  questions = (await questionsFor({ lab: 'kv-server', submission: requireSolution('kv-server') }))
    .questions;
});

beforeEach(() => {
  rmSync(join(root, 'work'), { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  cpSync(requireSolution('kv-server'), folder, { recursive: true });
});

afterAll(() => {
  expect(overlongLines).toEqual([]);
  process.chdir(originalCwd);
  rmSync(root, { recursive: true });
});

async function runExplain(
  options: Parameters<typeof explain.run>[1],
  command = explain.run,
): Promise<string> {
  const lines: string[] = [];
  const ui: Ui = {
    out: (...newLines) => void lines.push(...newLines),
    err: () => {},
    interactive: false,
    style: { colours: NO_COLOURS, command: 'lab' },
    command: 'lab',
  };
  try {
    const code = await command(ui, { lab: 'kv-server', ...options });
    overlongLines.push(...lines.filter((line) => line.length > 80 && !line.includes('lab ')));
    return [...lines, `exit ${code}`].join('\n');
  } catch (error) {
    // Anything but a usage error is a bug.
    expect((error as Error).name).toBe('UsageError');
    return (error as Error).message.replaceAll(root, '');
  }
}

const rightAnswerTo = (i: number) => questions[i]?.answers[0] ?? '';
const wrongAnswerTo = (i: number) =>
  questions[i]?.options.find(({ key }) => key !== rightAnswerTo(i))?.key ?? '';
const savedAnswers = () => JSON.parse(readFileSync(join(folder, 'explain.json'), 'utf8'));

test('the questions, as a student reads them in a pipe', async () => {
  const text = await runExplain({ list: true });
  // The wording of a scenario's title is its lab's business.
  expect(text.replaceAll(/(?<=, seed 1: ).+(\n {2}[a-z].*)*/g, '<title>')).toMatchSnapshot();
  expect(existsSync(join(folder, 'explain.json'))).toBe(false);
});

test('a wrong answer may be followed by another; the first is remembered', async () => {
  expect(
    await runExplain({ answer: [`q1=${wrongAnswerTo(0)}`, `Q2 = ${rightAnswerTo(1)}`] }),
  ).toMatchSnapshot();
  const [first, second] = questions as [Question, Question];
  expect(await runExplain({ answer: [`${first.id}=${rightAnswerTo(0)}`] })).toContain('✓');
  expect(savedAnswers().answers[first.id].tries).toEqual([wrongAnswerTo(0), rightAnswerTo(0)]);
  expect(savedAnswers().answers[second.id].tries).toEqual([rightAnswerTo(1)]);
  expect(readState(root).labs['kv-server']?.explain).toMatchObject({ right: 2, first: 1 });
  expect(await runExplain({}, (ui) => status.run(ui, { lab: 'kv-server' }))).toContain(
    '2 of 7 questions answered',
  );
});

test('--solution prints the right answers', { tags: ['long'] }, async () => {
  expect(await runExplain({ solution: true })).toContain(` right ${rightAnswerTo(0)}\n`);
});

test('all answers from a file, and lab grade agrees', async () => {
  const lines = questions.map((_, i) => `q${i + 1}=${rightAnswerTo(i)}`);
  writeFileSync(join(root, 'mine.txt'), `# mine\n${lines.join('\n')}\n`);
  expect(await runExplain({ answers: 'mine.txt' })).toContain('7 of 7 right, 7 at the first try');
  const request = { lab: 'kv-server', submission: folder, seeds: { count: 1 }, jobs: 1 };
  const report = await grade(request);
  expect(report.explain?.questions.map(({ verdict }) => verdict)).toEqual(
    questions.map(() => 'right'),
  );
  expect([report.points, report.earned]).toEqual([100, 100]);
});

test('answers of an earlier version keep their verdicts and tries', {
  tags: ['long'],
}, async () => {
  cpSync(
    join(import.meta.dirname, '../testdata/version-1/explain-fixed-letters.json'),
    join(folder, 'explain.json'),
  );
  const target = { lab: 'kv-server', submission: folder };
  const sheet = await questionsFor(target, { answers: savedAnswers() });
  const verdicts = () =>
    gradeAnswers(sheet, savedAnswers())
      .filter(({ verdict }) => verdict !== 'open')
      .map(({ id, verdict, tries }) => `${id} ${verdict} ${tries}`);
  expect(verdicts()).toEqual(Object.keys(savedAnswers().answers).map((id) => `${id} right 1`));
  const stored = savedAnswers();
  stored.answers['D4.before'].tries = ['b', 'C', 'd'];
  writeFileSync(join(folder, 'explain.json'), JSON.stringify(stored));
  expect(verdicts()).toContain('D4.before wrong 3');
  const index = questions.findIndex(({ id }) => id === 'D4.before');
  await runExplain({ answer: [`D4.before=${rightAnswerTo(index)}`] });
  expect(verdicts()).toContain('D4.before right 4');
});

test('after an edit that changes the question, its answer is outdated', async () => {
  await runExplain({ answer: [`q7=${rightAnswerTo(6)}`] });
  const file = join(folder, 'lease.ts');
  const text = readFileSync(file, 'utf8');
  writeFileSync(file, text.replace('const POLL_MS = 40;', 'const POLL_MS = 120;'));
  expect(await runExplain({ list: true })).toContain(
    'answered for an earlier version of the code: asked again',
  );
});

test.each([
  ['q1=z', '"z" is no answer to q1'],
  ['q1', '"q1" names no question'],
  ['q99=a', 'there is no question "q99"'],
  ['=a', '"=a" names no question'],
  ['q1=', '"" is no answer to q1'],
])('--answer %s', async (answer, message) => {
  expect(await runExplain({ answer: [`q2=${rightAnswerTo(1)}`, answer] })).toContain(message);
  // If any answer is invalid, none is saved.
  expect(existsSync(join(folder, 'explain.json'))).toBe(false);
});

test.each([
  ['{"version": 9}', 'has version 9'],
  ['{"version": 1, "lab": "raft", "answers": {}}', 'is for the lab "raft"'],
])('an explain.json of %s is left as it is', async (text, message) => {
  writeFileSync(join(folder, 'explain.json'), text);
  expect(await runExplain({ answer: ['q1=a'] })).toContain(message);
  expect(await runExplain({ list: true })).toContain('do: fix it');
  expect(readFileSync(join(folder, 'explain.json'), 'utf8')).toBe(text);
});

test('a damaged answer does not affect the others, and the file is backed up', async () => {
  const stderrSpy = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const [first, second] = questions as [Question, Question];
  await runExplain({ answer: [`q1=${rightAnswerTo(0)}`] });
  const text = JSON.stringify({
    ...savedAnswers(),
    answers: { ...savedAnswers().answers, [second.id]: 3 },
  });
  writeFileSync(join(folder, 'explain.json'), text);
  expect(await runExplain({ answer: [`q3=${rightAnswerTo(2)}`] })).toContain('2 of 7 right');
  expect(stderrSpy.mock.calls.join('')).toContain(`"tries" (strings) for "${second.id}"`);
  stderrSpy.mockRestore();
  expect(Object.keys(savedAnswers().answers)).toEqual([first.id, questions[2]?.id]);
  const backupName =
    readdirSync(folder).find((name) => name.startsWith('explain.json.damaged-')) ?? '';
  expect(readFileSync(join(folder, backupName), 'utf8')).toBe(text);
});

test('conflicting options, missing files and unknown names are usage errors', async () => {
  const errorMessages = [
    await runExplain({ list: true, write: true }),
    await runExplain({ answers: 'nowhere.txt' }),
    await runExplain({ events: 'A1' }),
    await runExplain({ events: 'D4', node: 'n9' }),
  ];
  expect(errorMessages.join('\n')).toMatchInlineSnapshot(`
    "--write and --list do not go together
      do: choose one of them
    "nowhere.txt" cannot be read: ENOENT: no such file or directory, open 'nowhere.txt'
      do: give a file with lines such as q1=b
    nothing is asked about "A1"
      allowed: B1, D4
      do: give one of these runs
    D4 has no node "n9"
      allowed: n1, s1, c1, c2
      do: give one of these names"
  `);
});

test('the events of a run, with their numbers', async () => {
  expect(await runExplain({ events: 'D4', from: 845, until: 860 })).toMatchInlineSnapshot(`
    "#110    0.847  c1  resume   resumes; no events waited
    #111    0.847  c1  call     write(1, "vamori3")
    #112    0.847  c1  send     c1 → s1 write {"token":1,"value":"vamori3"}
    #113    0.852  s1  deliver  c1 → s1 write {"token":1,"value":"vamori3"}
    #114    0.852  s1  send     s1 → c1 write reply {"ok":false}
    #115    0.853  c1  deliver  s1 → c1 write reply {"ok":false}
    #116    0.853  c1  return   write resolves to {"ok":false}

    7 of 139 events   --node, --from, --until, --follow, --without, --full
    as a page: lab view kv-server D4 --seed 1 --whole
    exit 0"
  `);
});

test('nothing is asked about a run that fails', async () => {
  const file = join(folder, 'storage.ts');
  const text = readFileSync(file, 'utf8');
  writeFileSync(
    file,
    text.replace('write(', 'write(...ignored: any[]) { return {ok: true} } write2('),
  );
  const out = await runExplain({ list: true });
  expect(out).toContain('D4 does not pass yet, so nothing is asked about it');
  expect(out).not.toContain('#111');
});

test('code that does not build is reported as such', async () => {
  writeFileSync(join(folder, 'client.ts'), 'export class {');
  expect(await runExplain({ list: true })).toContain('the submission does not build');
});

test('a write-up that no course asks for is checked without demands, and never overwritten', async () => {
  const file = join(folder, 'explain.md');
  const writeUp = `Run: D4
#19 happened before #111, #107 happened before #111, and #109 and #111 are concurrent.
#110 set off #113: no. Without #37, #105 never comes, they say. 2 write were sent. #111 (0.847 s)
`;
  writeFileSync(file, writeUp);
  expect(await runExplain({ write: true })).toMatchSnapshot();
  expect(readFileSync(file, 'utf8')).toBe(writeUp);
  writeFileSync(file, 'Run: A1\n');
  expect(await runExplain({ write: true })).toMatchInlineSnapshot(`
    "work/kv-server/explain.md is about A1, which this lab asks nothing about
      allowed: B1, D4
      do: name one of these in the line "Run: …""
  `);
  writeFileSync(file, 'mine');
  expect(await runExplain({ write: true })).toContain('has no line such as "Run: B1"');
});
