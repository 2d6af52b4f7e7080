/** No copy for students holds a solution to work that is still due. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { LONG, lab, temporaryFolder } from './shell.ts';

const folder = temporaryFolder();
const [PAST, FUTURE] = ['2020-01-10 23:59', '2999-01-10 23:59'];
const hasSolution = () => existsSync(join(folder(), 'out/solutions/raft/raft.ts'));

function exportWith(fields: string, exams: string, args: string, exitCode = 0) {
  writeFileSync(join(folder(), 'package.json'), '{"name": "faultlab"}');
  const course = `timezone: UTC
assignments:
  - { name: raft-a, lab: raft, ${fields} }
  - { name: store, lab: kv-raft, parts: [A], withReference: [raft], due: ${FUTURE} }
exams: [${exams}]\n`;
  writeFileSync(join(folder(), 'course.yml'), course);
  return lab(`export out ${args}`.trim(), { cwd: folder(), exitCode });
}

describe('the solution of an assigned lab', LONG, () => {
  const exam = `{ name: final, lab: raft, points: 10, due: ${FUTURE} }`;

  test.each([
    ['before the deadline', `due: ${FUTURE}`, '', 'raft', 'raft-a (until Thu 10 Jan 2999'],
    ['before the last day', `due: ${PAST}, until: ${FUTURE}`, '', 'raft', 'raft-a (until'],
    ['before an exam', `due: ${PAST}`, exam, 'raft', 'final (until'],
    ['without a deadline', '', '', 'raft', 'raft-a (no deadline)'],
    ['as part of a later solution', `due: ${FUTURE}`, '', 'raft-membership', 'raft-a (until'],
  ])('is refused %s', async (_, fields, exams, slug, named) => {
    expect(await exportWith(fields, exams, `--keep-reference ${slug}`, 2)).toContain(named);
    expect(existsSync(join(folder(), 'out'))).toBe(false);
  });

  test('does not go out for withReference while work is due', async () => {
    expect(await exportWith(`due: ${FUTURE}`, '', '')).toMatch(/withheld.*\s+.*raft-a/);
    expect(hasSolution()).toBe(false);
  });

  test('goes out on request afterwards, and is taken back for a new exam', async () => {
    await exportWith(`due: ${PAST}`, '', '--update --keep-reference raft');
    expect(hasSolution()).toBe(true);
    expect(await exportWith(`due: ${PAST}`, exam, '--update')).toContain('final');
    expect(hasSolution()).toBe(false);
  });
});
