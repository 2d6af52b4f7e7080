/**
 * A whole term with teams, three assignments, a quiz and an exam, against marks that are worked out
 * in the comments. Two late days each, 10 % a day, and the clocks change on 1 November.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { describe, expect, test } from 'vitest';
import { quizKeySchema } from '../../grader/course/quiz.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { DEEP, lab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const path = (name: string) => join(folder(), name);
const read = (name: string) => readFileSync(path(name), 'utf8');
const write = (name: string, text: string) => writeAtomically(path(name), text);
const run = (args: string, exitCode = 0) => lab(args, { cwd: folder(), exitCode });
const grade = (name: string) =>
  run(`batch roster.csv --submissions repos --assignment ${name} --seeds 3`);
const marksIn = (file: string, column: string) =>
  parse<Record<string, string>>(read(file), { columns: true }).map((row) => row[column]);

const SOLVED = readFileSync(join(solutionFolder('payments'), 'payments.ts'), 'utf8');
/** Earns 40 % of the points. */
const SLIPPED = SOLVED.replace('await ledger.append', 'void ledger.append');
const BROKEN = 'export {';

/** Commits versions of payments.ts at times in Chicago. */
function repository(name: string, versions: Record<string, string>): void {
  for (const [date, code] of Object.entries(versions)) {
    write(`repos/${name}/work/payments/payments.ts`, code);
    const script =
      'git init -q; git add .; git -c user.name=a -c user.email=a@example.com commit -qm work';
    const env = {
      PATH: process.env.PATH,
      TZ: 'America/Chicago',
      GIT_AUTHOR_DATE: date,
      GIT_COMMITTER_DATE: date,
    };
    execFileSync('sh', ['-ec', script], { cwd: path(`repos/${name}`), env, stdio: 'pipe' });
  }
}

describe('a term of ivy, jon, mia, ned and zoe', DEEP, () => {
  test('spends late days on the first assignment while nothing else needs them', async () => {
    write('package.json', '{"name": "faultlab"}');
    write('secret', 'a secret of more than sixteen bytes');
    write(
      'course.yml',
      `timezone: America/Chicago
late: { days: 2 }
assignments:
  - { name: one, lab: payments, points: 10, due: 2026-10-29 23:59 }
  - { name: two, lab: payments, points: 100, due: 2026-10-30 23:59, until: 2026-11-03 }
  - { name: three, lab: payments, points: 16, questions: 4, due: 2026-10-31 23:59, late: { days: 0, percentPerDay: 25 } }
exams:
  - { name: final, lab: payments, points: 30 }`,
    );
    write('roster.csv', 'student\nivy\njon\nmia\nned\nzoe\n');
    write('teams.csv', 'student,team\nivy,Quorum\njon,Quorum\nmia,Lease\nned,Lease\n');
    write('extensions.csv', 'student,assignment,days\nLease,two,1\n');
    repository('quorum', {
      '2026-10-29 23:59:30': SOLVED,
      '2026-10-30 09:00:00': `${SOLVED}\n`,
      '2026-11-01 09:00:00': BROKEN,
    });
    repository('mia', { '2026-10-29 12:00:00': SLIPPED, '2026-11-01 23:30:00': SOLVED });
    repository('zoe', { '2026-11-04 12:00:00': SOLVED });
    await grade('one');
    // Mia's team mends its slip three days late, and pays for one. Zoe, six days late, pays for four.
    expect(marksIn('grades/one/gradebook.csv', 'one')).toEqual(['10', '10', '9', '9', '6']);
  });

  test('moves them to the second, where they save more', async () => {
    expect(await grade('two')).toContain('mia (9 → 8), ned (9 → 8)');
    // With its extension, Mia's team is one day late. Zoe comes after the last day.
    expect(marksIn('grades/two/gradebook.csv', 'two')).toEqual(['100', '100', '100', '100', '0']);
    expect(read('grades/two/review.txt')).toMatch(/1 handed in after the last day:\s+- zoe/);
  });

  test('asks about the commit that was marked, and deducts from the quiz too', async () => {
    await grade('three');
    await run(
      'quiz roster.csv --submissions repos --assignment three --secret-file secret --count 2',
    );
    expect(read('quizzes/three/sheets/jon/payments/payments.ts').trim()).toBe(SOLVED.trim());
    const rightAnswers = (name: string) =>
      quizKeySchema
        .parse(JSON.parse(read(`quizzes/three/key/${name}/questions.json`)))
        .questions.map(({ answers }) => answers[0]);
    const rows = [
      ['ivy', ...rightAnswers('ivy')],
      ['mia', rightAnswers('mia')[0], ''],
    ];
    write('quizzes/three/answers.csv', `student,q1,q2\n${rows.join('\n')}\n`);
    await grade('three');
    // Mia has 16 + 2, less 25 % for one day. Zoe loses the most, 50 %.
    expect(marksIn('grades/three/gradebook.csv', 'three')).toEqual(['20', '16', '13.5', '12', '8']);
  });

  test('counts the exam of each member alone, and keeps adjustments through a regrade', async () => {
    await run('exam roster.csv --submissions repos --assignment final --secret-file secret');
    write('repairs/ivy/payments.ts', SOLVED);
    cpSync(path('exams/final/copies/mia/work'), path('repairs/mia/work'), { recursive: true });
    write(
      'adjustments.csv',
      'student,assignment,add,mark,reason\nned,final,,excused,ill\nmia,final,10,,found the line\nzoe,one,,7,appeal\n',
    );
    await run('batch roster.csv --submissions repairs --assignment final');
    await run('batch roster.csv --submissions repos --assignment one --seeds 2');
    expect(read('grades/totals.csv').trim().split(/\r?\n/)).toEqual([
      'student,name,one,two,three,final,total,out_of,late_days_used,late_days_left',
      'ivy,,10,100,20,30,160,160,0,2',
      'jon,,10,100,16,0,126,160,0,2',
      'mia,,8,100,13.5,10,131.5,160,2,0',
      'ned,,8,100,12,EX,120,130,2,0',
      'zoe,,7,0,8,0,15,160,0,2',
    ]);
    expect(read('grades/one/students/zoe/payments.html')).toContain('set the mark to 7: appeal.');
  });
});
