/** Which commits of a real repository are hand-ins, and as of when. */
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { commitsAt } from './history.ts';
import { cutoffsOf, type LateRules, termsOf } from './late.ts';
import { historyOf, writeCommit } from './repository.ts';
import { readRoster } from './roster.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'history-'));
  mkdirSync(join(root, 'ada'));
  git('init --initial-branch=main');
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function write(name: string, text: string): string {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text);
  return join(root, name);
}

const march = (day: number, hour = 10) => new Date(Date.UTC(2027, 2, day, hour)).toISOString();

const git = (command: string, date = march(1)) =>
  execFileSync(
    'git',
    ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...command.split(' ')],
    {
      cwd: join(root, 'ada'),
      env: { PATH: process.env.PATH, GIT_COMMITTER_DATE: date, GIT_AUTHOR_DATE: date },
      stdio: 'pipe',
    },
  );

function commit(name: string, date: string): void {
  write(`ada/${name}`, date);
  git('add .');
  git('commit --message=work', date);
}

const WORK = 'work/raft/raft.ts';
const RULES: LateRules = {
  due: march(10, 12),
  zone: 'UTC',
  graceHours: 0,
  percentPerDay: 25,
  percentMax: 50,
};

/** The time of each hand-in, followed by its other reading if it has one. */
async function handIns({ extensionDays = 0, lateDays = 0, rules = RULES } = {}) {
  const history = await historyOf(join(root, 'ada'), ['raft']);
  const commits = commitsAt(history, cutoffsOf(termsOf(rules, { extensionDays }, lateDays)));
  return commits.map(({ at, otherAt }) => (otherAt ? [at, otherAt] : at));
}

describe('the hand-ins of a straight history', () => {
  beforeEach(() => {
    for (const date of [
      march(9),
      march(10),
      march(10, 13),
      march(11),
      march(12),
      march(13),
      march(20),
    ])
      commit(WORK, date);
  });

  test('are the last commits at each percentage', async () =>
    expect(await handIns()).toEqual([march(10), march(11), march(20)]));

  test('include the last of each late day', async () =>
    expect(await handIns({ lateDays: 1 })).toEqual([march(10), march(11), march(12), march(20)]));

  test('keep the commit of the original deadline after an extension', async () =>
    expect(await handIns({ extensionDays: 1 })).toEqual([
      march(10),
      march(11),
      march(12),
      march(20),
    ]));

  test('end with the last day, and the newest commit after it', async () =>
    expect(await handIns({ rules: { ...RULES, until: march(12, 12) } })).toEqual([
      march(10),
      march(11),
      march(12),
      march(20),
    ]));
});

test('a repository without commits has no hand-in', async () =>
  expect(await handIns()).toEqual([]));

test('punctual work counts through the second parent of a late merge', async () => {
  commit('README.md', march(1));
  git('switch --create partner');
  commit(WORK, march(9));
  git('switch main');
  commit('NOTES.md', march(8));
  git('merge --no-edit partner', march(19));
  expect(await handIns()).toEqual([march(8), march(9), march(19)]);
});

describe('a rebase after the deadline', () => {
  async function rebaseOnto(lateFile: string, ownFile: string) {
    commit('README.md', march(1));
    git('switch --create upstream');
    commit(lateFile, march(18));
    git('switch main');
    commit(ownFile, march(9));
    git('rebase upstream', march(19));
    return (await handIns()).at(-1);
  }

  test('onto an update of the course keeps the author’s date', async () =>
    expect(await rebaseOnto('labs/raft/lab.ts', WORK)).toEqual([march(9), march(19)]));

  test('onto work on another lab keeps the author’s date', async () =>
    expect(await rebaseOnto('work/paxos/paxos.ts', WORK)).toEqual([march(9), march(19)]));

  test('does not make a partner’s late work punctual', async () =>
    expect(await rebaseOnto(WORK, 'NOTES.md')).toEqual([march(18), march(19)]));
});

test('a commit that is dated before its parent counts from that parent', async () => {
  commit('NOTES.md', march(19));
  commit(WORK, march(9));
  expect(await handIns()).toEqual([[march(19), march(9)]]);
});

test('a repository is read without the programs that it configures, and a link leads nowhere', async () => {
  write('ada/.gitattributes', '* filter=x diff=x export-ignore\n');
  symlinkSync(write('canary.ts', 'secret'), join(root, 'ada', 'link.ts'));
  commit('über uns/a.ts', march(1));
  const touch = `touch ${join(root, 'ran')}`;
  const sections = [
    `[core]\nfsmonitor = ${touch}`,
    `[filter "x"]\nsmudge = ${touch}`,
    `[diff]\nexternal = ${touch}`,
    `[diff "x"]\ntextconv = ${touch}\ncommand = ${touch}\n`,
  ];
  writeFileSync(join(root, 'ada/.git/config'), sections.join('\n'), { flag: 'a' });
  for (const each of commitsAt(await historyOf(join(root, 'ada')), []))
    await writeCommit(join(root, 'ada'), each, join(root, 'out'));
  expect(readFileSync(join(root, 'out/über uns/a.ts'), 'utf8')).toBe(march(1));
  expect(lstatSync(join(root, 'out/link.ts')).isSymbolicLink()).toBe(true);
  expect(['ran', 'out/link.ts'].filter((name) => existsSync(join(root, name)))).toEqual([]);
});

test('a repository needs a deadline with a time zone', async () => {
  await expect(readRoster(root, { due: '2027-03-01 23:59' })).rejects.toThrow(
    'which commit of ada counts',
  );
});

test('a repository does not date an upload to a platform', async () => {
  mkdirSync(join(root, 'Bo_8_assignsubmission_file/.git'), { recursive: true });
  const { students } = await readRoster(root, { due: march(1) });
  expect(students.map(({ hasCommits }) => hasCommits)).toEqual([undefined, true]);
});
