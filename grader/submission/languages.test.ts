/** What a course and a lab allow in each language, and what work in it is told. */
import { expect, test } from 'vitest';
import { checkLanguages, withCourseLanguages } from '../lab/course-languages.ts';
import { parseCourse } from '../lab/course-parser.ts';
import { asSimulated } from '../lab/lab.ts';
import { skeletonFolder } from '../lab/language.ts';
import {
  allowedLanguagesOf,
  labIn,
  withFileNamesIn,
  withFileNamesInFindings,
} from '../lab/language-offer.ts';
import { loadDefinition } from '../lab/load.ts';
import { ROOT } from '../os/root.ts';
import { loadSubmission } from './load.ts';

async function languagesIn(slug: string, courseFields: string, fields = '') {
  const text = `${courseFields}\nassignments: [{ name: x, lab: ${slug}, ${fields} }]`;
  const [course, lab] = [parseCourse(text, ROOT), await loadDefinition(slug)];
  course.refuse(checkLanguages(lab, course));
  return allowedLanguagesOf(withCourseLanguages(lab, course, course.assignments));
}

test.each([
  ['raft', '', '', ['typescript', 'go', 'python']],
  ['raft', 'languages: Python, Go', '', ['go', 'python']],
  ['raft', 'languages: [python]', 'languages: [go]', ['go']],
  ['paxos', 'languages: [python]', '', ['typescript']],
  ['sharded-kv', 'languages: [python, go]', 'parts: A-D', ['go']],
])('%s under "%s" and "%s" allows %j', async (slug, courseFields, fields, languages) => {
  expect(await languagesIn(slug, courseFields, fields)).toEqual(languages);
});

test.each([
  ['raft', 'languages: [rust]', '', 'must be among typescript, go, python'],
  ['paxos', '', 'languages: [go]', 'paxos can be solved in TypeScript, not in Go'],
  ['sharded-kv', 'languages: [python]', '', 'in TypeScript or Go, not in Python'],
  ['sharded-kv', 'languages: [go]', '', 'parts E, F and G of sharded-kv cannot be solved in Go'],
])('%s under "%s" and "%s" is a mistake', async (slug, courseFields, fields, problem) => {
  await expect(languagesIn(slug, courseFields, fields)).rejects.toThrow(problem);
});

test('the parts that a language lacks take their hunts with them', async () => {
  const { parts, hunts = [] } = asSimulated(labIn('go', await loadDefinition('sharded-kv')));
  expect(parts.map(({ id }) => id).join('')).toBe('ABCD');
  expect(new Set(hunts.flatMap(({ needs }) => needs))).toEqual(new Set('ABC'));
});

test('a hint names the counterpart of a file, if there is one', () => {
  expect(withFileNamesIn('python', 'kv-server', 'server.ts, my.scenarios.ts, lab.ts')).toBe(
    'server.py, my.scenarios.ts, lab.ts',
  );
});

test('a broken rule cites the contract in the language of the work', () => {
  const finding = { rule: 'A rule (contract.ts)', evidence: 'it sent "server.ts"' };
  expect(withFileNamesInFindings('python', 'kv-server', { finding })).toEqual({
    finding: { ...finding, rule: 'A rule (contract.py)' },
  });
});

test('a lab on a Raft in another language is told both languages', async () => {
  const [lab, uses] = [await loadDefinition('kv-raft'), { raft: skeletonFolder('raft', 'go') }];
  expect(await loadSubmission(lab, skeletonFolder('kv-raft', 'python'), { uses })).toMatchObject({
    problems: [{ text: expect.stringMatching(/kv-raft is in Python, .* raft, which is in Go/) }],
  });
});
