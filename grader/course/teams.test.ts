/** Which uploads count for the members of a team, on each platform, and who gets their feedback. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { unzipSync } from 'fflate';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { marksOf } from '../testing/marks.ts';
import { type Feedback, feedbackZip } from './feedback.ts';
import { type RosterOptions, readRoster } from './roster.ts';
import { handInsOf, uploadNameOf } from './student.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'teams-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** A name that ends in `.ts` is a file, and any other a folder. Without `csv`, the download is the roster. */
function readClass(
  csv: string | undefined,
  uploads: readonly string[],
  options: RosterOptions = {},
) {
  for (const name of uploads) {
    const file = join(root, 'download', name.endsWith('.ts') ? name : `${name}/a.ts`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, '');
  }
  if (csv === undefined) return readRoster(join(root, 'download'), options);
  writeFileSync(join(root, 'roster.csv'), csv);
  return readRoster(join(root, 'roster.csv'), { submissions: join(root, 'download'), ...options });
}

async function uploadsOf(...args: Parameters<typeof readClass>) {
  const { students } = await readClass(...args);
  const namesOf = (student: (typeof students)[number]) =>
    handInsOf(student)
      .map(({ upload }) => uploadNameOf(upload) ?? upload.type)
      .join(' + ');
  return Object.fromEntries(students.map((student) => [student.name, namesOf(student)]));
}

const listOf = (teams: Record<string, string>): RosterOptions => ({
  teamList: {
    memberships: Object.entries(teams).map(([who, team], i) => ({
      file: 'teams.csv',
      line: i + 2,
      who,
      team,
    })),
    isKnown: () => false,
  },
});

const PLAIN = 'student,Group\nivy,Team 1\njon,team1\nmia,team2\nned,team2\n';
const CANVAS = 'Student,ID,SIS Login ID\n"A, Ivy",101,ivy\n"B, Jon",102,jon\n';
const CLASSROOM = 'username,first_name,last_name,group_name\nivy,I,A,quorum\njon,J,B,quorum\n';
const MOODLE = `Identifier,Full name,Email address,Group,Grade,Maximum Grade,Last modified (grade)
Participant 11,Ivy A,ivy,Team A,,10,-
Participant 12,Jon B,jon,Team A,,10,-
Participant 13,Mia C,mia,Team B,,10,-
`;
const PAIR = listOf({ ivy: 'Quorum', jon: 'Quorum' });

describe('an upload counts for the whole team', () => {
  test('under the team’s name, or a member’s', async () =>
    expect(await uploadsOf(PLAIN, ['team1', 'mia'])).toEqual({
      ivy: 'team1',
      jon: 'team1',
      mia: 'mia',
      ned: 'mia',
    }));

  test.each([
    ['Canvas, under a member’s name', CANVAS, 'aivy_101_9_a.ts', PAIR],
    ['Canvas, under the team’s name', CANVAS, 'quorum_102_9_a.ts', PAIR],
    ['Classroom 50, under a member’s name', CLASSROOM, 'ds-raft-jon', {}],
    ['Classroom 50, under the team’s name', CLASSROOM, 'ds-raft-quorum', {}],
    ['no roster, under a member’s name', undefined, 'ivy', PAIR],
    ['no roster, under the team’s name', undefined, 'Quorum', PAIR],
  ])('%s', async (_, csv, upload, options) =>
    expect(await uploadsOf(csv, [upload], options)).toEqual({ ivy: upload, jon: upload }),
  );

  test('beside those of the other members', async () =>
    expect(await uploadsOf(PLAIN, ['team1', 'jon'])).toMatchObject({
      ivy: 'team1 + jon',
      jon: 'team1 + jon',
    }));

  test('with the time of the member who made it', async () => {
    const csv = 'student,team,submitted_at\nivy,t,2027-03-02T10:00Z\njon,t,\n';
    const { students } = await readClass(csv, ['ivy']);
    expect(students.flatMap(handInsOf).map(({ submittedAt }) => submittedAt)).toEqual(
      Array(2).fill('2027-03-02T10:00:00.000Z'),
    );
  });
});

describe('an upload is not shared', () => {
  test.each(['', '-', 'none', 'No group', 'solo'])('in the team %j', async (team) =>
    expect(await uploadsOf(`student,Group\nivy,${team}\njon,${team}\n`, ['ivy'])).toEqual({
      ivy: 'ivy',
      jon: 'none',
    }),
  );

  test('in a tutorial group, where many have their own', async () => {
    const csv = `student,Group\n${[...'abcde'].map((name) => `${name},Monday\n`).join('')}`;
    expect(await uploadsOf(csv, [...'abcd'])).toMatchObject({ a: 'a', e: 'none' });
  });

  test('in an exam', async () =>
    expect(await uploadsOf(PLAIN, ['mia'], { ignoresTeams: true })).toMatchObject({ ned: 'none' }));

  test('if its name is that of a team and of another student', async () =>
    expect(await uploadsOf('student,team\nivy,mia\nmia,\n', ['mia'])).toEqual({
      ivy: 'unclear',
      mia: 'unclear',
    }));
});

test('a list of teams that names nobody is refused', () =>
  expect(readClass(PLAIN, ['mia'], listOf({ ivvy: 'x' }))).rejects.toThrow(
    'line 2: "ivvy" is not in the roster',
  ));

describe('feedback on Moodle', () => {
  const report = {
    version: 1,
    lab: 'x',
    labTitle: '',
    submission: '',
    problems: [],
    parts: [],
    points: 1,
    earned: 1,
    verdict: 'passed',
  } as const;

  /** The names that each file has a private note on, by its number. */
  async function feedbackFor(uploads: readonly string[], withoutFeedback = '') {
    const { students, kind } = await readClass(MOODLE, uploads);
    const conditions = { files: '', grader: '', seeds: '' };
    const lines = students.map((student) => {
      const uploadName = uploadNameOf(handInsOf(student)[0]?.upload ?? student.upload);
      return { version: 1, student: student.name, lab: 'x', conditions, uploadName } as const;
    });
    const all = marksOf(students, lines).flatMap((markedResult): Feedback[] => {
      const { name } = markedResult.student;
      const note = `private to ${name}`;
      const metadata = { version: '0', command: 'lab' };
      const feedback = {
        markedResult,
        page: Buffer.from(note),
        report: { ...report, notes: [note] },
        metadata,
      };
      return name === withoutFeedback ? [] : [feedback];
    });
    const files = Object.entries(unzipSync(feedbackZip(all, kind) ?? Buffer.alloc(0)));
    const ownerOf = (bytes: Uint8Array) =>
      /private to (\w+)/.exec(Buffer.from(bytes).toString())?.[1] ?? 'nobody';
    return Object.fromEntries(
      files.map(([name, bytes]) => [/\d+/.exec(name)?.[0], ownerOf(bytes)]),
    );
  }

  const TEAM_UPLOADS = ['Team A_10_assignsubmission_file', 'Team B_11_assignsubmission_file'];

  test('has the number of the team, and nothing that is one member’s own', async () =>
    expect(await feedbackFor(TEAM_UPLOADS)).toEqual({ 10: 'nobody', 11: 'mia' }));

  test('has nothing of a member’s own if the other has no mark', async () =>
    expect(await feedbackFor(TEAM_UPLOADS, 'jon')).toMatchObject({ 10: 'nobody' }));

  test('uses no participant’s number where teams hand in', async () =>
    expect(await feedbackFor(TEAM_UPLOADS.slice(0, 1))).toEqual({ 10: 'nobody' }));

  test('has the number of each member if they hand in as themselves', async () =>
    expect(await feedbackFor(['Ivy A_11_assignsubmission_file'])).toMatchObject({
      11: 'ivy',
      12: 'jon',
    }));
});
