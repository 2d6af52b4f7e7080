/**
 * What `lab explain` asks about each reference solution, with one right answer among plausible
 * ones: `questions.txt` beside the solution is the snapshot, for a person to review.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { generateQuestions, withSession } from '../../grader/grading/replay.ts';
import { course, outages } from '../../grader/lab/catalog.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { ROOT } from '../../grader/os/paths.ts';
import {
  ANSWERS_FILE,
  type AnswersFile,
  gradeAnswers,
  scoreAnswers,
} from '../../grader/questions/answers.ts';
import { isCorrect, type Question, validateAnswerFormat } from '../../grader/questions/question.ts';
import { RecordedRun } from '../../grader/questions/recorded-run.ts';
import { hasQuestions } from '../../grader/questions/sheet.ts';
import { seconds } from '../../grader/results/text.ts';
import type { WireMessage } from '../../grader/sim/network.ts';
import { withoutLineNumbers } from './messages.ts';
import { DEEP, LONG, QUICK } from './options.ts';

const solutionOf = (slug: string) => join(ROOT, 'solutions', slug);

for (const entry of course) {
  const lab = await entry.load();
  if (!hasQuestions(lab)) continue;

  // The runs of outages are large.
  const options = outages.some(({ slug }) => slug === lab.slug) ? DEEP : LONG;
  describe(lab.slug, lab.slug === 'kv-server' ? QUICK : options, () => {
    const uses = Object.fromEntries((lab.uses ?? []).map((slug) => [slug, solutionOf(slug)]));
    let pendingSheet: ReturnType<typeof generateQuestions> | undefined;
    const generateSheet = () => {
      pendingSheet ??= generateQuestions({ lab: lab.slug, submission: solutionOf(lab.slug), uses });
      return pendingSheet;
    };

    test('the questions are those that were read and approved', { timeout: 0 }, async () => {
      const { runs, questions, generatorErrors } = await generateSheet();
      expect(generatorErrors).toEqual([]);
      expect(new Set(questions.map(({ id }) => id)).size).toBe(questions.length);
      // The default questions are only those that a lab's runs happen to offer.
      const hasOwn = lab.explain !== undefined || lab.parts.some(({ explain }) => explain);
      expect(questions.length).toBeGreaterThanOrEqual(hasOwn ? 6 : 2);
      expect(runs.map(({ verdict }) => verdict)).toEqual(runs.map(() => 'passed'));
      for (const question of questions) expectWellFormed(question);
      const text = withoutLineNumbers(questions.map(formatQuestion).join('\n'));
      await expect(text).toMatchFileSnapshot(join(solutionOf(lab.slug), 'questions.txt'));
    });

    const parts = lab.parts.filter((part) => part.explain !== undefined);
    if (parts.length === 0) return;
    test('the solution has answered them, and earns all points', { timeout: 0 }, async () => {
      const sheet = await generateSheet();
      const answers = correctAnswers(lab.slug, sheet.questions);
      await expect(formatAnswers(answers)).toMatchFileSnapshot(
        join(solutionOf(lab.slug), ANSWERS_FILE),
      );
      expect(scoreAnswers(gradeAnswers(sheet, answers), 20)).toBe(20);
    });
  });
}

describe('the approved questions cannot be guessed', () => {
  const choiceQuestions = course
    .map(({ slug }) => join(solutionOf(slug), 'questions.txt'))
    .flatMap((file) => (existsSync(file) ? readFileSync(file, 'utf8').split('\n\n') : []))
    .flatMap((text) => {
      const [, kind, letter] = /^\w+\.(\S+).*→ ([a-d])\) /s.exec(text) ?? [];
      return letter === undefined ? [] : [{ kind, letter, text }];
    });
  const questionsOf = (kind: string | undefined) => choiceQuestions.filter((q) => q.kind === kind);

  test('no kind always has the same right letter', () => {
    // Fewer than four often agree by chance.
    const frequentQuestions = choiceQuestions.filter(({ kind }) => questionsOf(kind).length >= 4);
    expect(frequentQuestions).not.toEqual([]);
    for (const { kind, letter } of frequentQuestions)
      expect(
        questionsOf(kind).some((other) => other.letter !== letter),
        kind,
      ).toBe(true);
  });

  test('the age of an event does not show whether it happened before', () => {
    const ranks = questionsOf('before').map(({ text }) => {
      const correctNumber = Number(/→ .\) #(\d+)/.exec(text)?.[1]);
      return [...text.matchAll(/ [a-d]\) #(\d+)/g)].filter(
        ([, number]) => Number(number) < correctNumber,
      ).length;
    });
    expect(new Set(ranks).size).toBeGreaterThanOrEqual(3);
  });
});

function correctAnswers(lab: string, questions: readonly Question[]): AnswersFile {
  const answers = questions.map(({ id, fingerprint, answers: [answer = ''] }) => {
    return [id, { fingerprint, tries: [answer] }];
  });
  return { version: 1, lab, answers: Object.fromEntries(answers) };
}

/** Formats like Biome, which puts a short list on one line. */
const formatAnswers = (answers: AnswersFile) =>
  `${JSON.stringify(answers, null, 2).replace(/\[\s+("[^"]*")\s+\]/g, '[$1]')}\n`;

test('a what-if answer is the same when the change is made in another way', {
  timeout: 0,
}, async () => {
  const { questions } = await generateQuestions({ lab: 'raft', submission: solutionOf('raft') });
  const findQuestion = (id: string) => questions.find((question) => question.id === id);
  const answerOf = (id: string) =>
    findQuestion(id)?.options.find(({ key }) => findQuestion(id)?.answers.includes(key))?.text ??
    '';
  const lostNumber = Number(/^#(\d+)/.exec(findQuestion('B4.lost')?.text ?? '')?.[1]);
  await withSession({ lab: 'raft', submission: solutionOf('raft') }, async (session, lab) => {
    const scenarioOf = (id: string) =>
      lab.parts.flatMap((part) => part.scenarios).find((s) => s.id === id) as Scenario;
    // Drop the message with a rule on its sender and content, instead of by its number.
    const run = await RecordedRun.record(session, scenarioOf('B4'), 1);
    const lostMessage = run.events[lostNumber - 1]?.details.wire;
    const earlierDuplicateCount = run
      .all('send')
      .filter(
        ({ number, details }) => number < lostNumber && isSameMessage(details.wire, lostMessage),
      ).length;
    let matchCount = 0;
    const filteredRun = await run.rerun({
      before: (cluster) => {
        cluster.onSend((m) => {
          if (isSameMessage(m, lostMessage) && matchCount++ === earlierDuplicateCount)
            cluster.drop({}, { times: 1 });
        });
      },
    });
    const outputMatch = /"(n\d) emits (apply .*)" have come/.exec(
      findQuestion('B4.lost')?.text ?? '',
    );
    const event = filteredRun
      .all('emit', outputMatch?.[1])
      .find(({ text }) => text === outputMatch?.[2]);
    expect(answerOf('B4.lost')).toContain(`at ${seconds(event?.atMs ?? 0)}`);
    // Slow the network with a profile, instead of with a factor.
    const slowRun = await (await RecordedRun.record(session, scenarioOf('C2'), 1)).rerun({
      before: (cluster) => cluster.network({ minMs: 4, typicalMs: 12, tailMs: 80 }),
    });
    const command = /propose\("(\w+)"\)/.exec(findQuestion('C2.latency')?.text ?? '')?.[1];
    const proposal = slowRun.all('call').find(({ text }) => text === `propose("${command}")`);
    const applyEvent = slowRun
      .all('emit', proposal?.node)
      .find(({ text }) => text.includes(`"command":"${command}"`));
    const latencyMs = Math.round((applyEvent?.atMs ?? 0) - (proposal?.atMs ?? 0));
    expect(findQuestion('C2.latency')?.answers).toEqual([String(latencyMs)]);
  });
});

const isSameMessage = (a: WireMessage | undefined, b: WireMessage | undefined) =>
  a?.from === b?.from &&
  a?.to === b?.to &&
  a?.kind === b?.kind &&
  JSON.stringify(a?.body) === JSON.stringify(b?.body);

test('a change to the submission changes the questions', {
  timeout: 0,
}, async () => {
  const slowerHeartbeat = {
    file: 'raft.ts',
    find: 'const HEARTBEAT_MS = 50;',
    replace: 'const HEARTBEAT_MS = 70;',
  };
  const generateSheet = (edits: (typeof slowerHeartbeat)[]) =>
    generateQuestions({ lab: 'raft', submission: solutionOf('raft'), edits });
  const [originalSheet, editedSheet] = [
    await generateSheet([]),
    await generateSheet([slowerHeartbeat]),
  ];
  const fingerprints = new Set(originalSheet.questions.map(({ fingerprint }) => fingerprint));
  expect(editedSheet.questions.length).toBeGreaterThanOrEqual(6);
  expect(editedSheet.questions.some(({ fingerprint }) => !fingerprints.has(fingerprint))).toBe(
    true,
  );
});

function expectWellFormed(question: Question): void {
  const { options, answers, kind, text, fact, eventsArguments } = question;
  expect(text.trim()).toMatch(/[?.]$/);
  expect(`${text} ${fact}`).not.toMatch(/undefined|NaN|\[object/);
  expect(eventsArguments).toMatch(/^[A-Z]\d+( --from \d+ --until \d+)?$/);
  for (const answer of answers) {
    expect(validateAnswerFormat(question, answer)).toBeUndefined();
    expect(isCorrect(question, answer)).toBe(true);
  }
  if (kind !== 'choice') return;
  expect(new Set(options.map((option) => option.text)).size).toBe(options.length);
  expect(options.length).toBeGreaterThanOrEqual(3);
  expect(options.filter(({ key }) => isCorrect(question, key))).toHaveLength(1);
}

function formatQuestion({
  id,
  text,
  options,
  answerFormat,
  answers,
  tolerance,
  fact,
  eventsArguments,
}: Question): string {
  const markerFor = (key: string) => (answers.includes(key) ? '→' : ' ');
  // The letters of source lines depend on their numbers, so such options are sorted instead.
  const optionLines = options.some(({ text }) => withoutLineNumbers(text) !== text)
    ? options.map(({ key, text }) => `  ${markerFor(key)} ${withoutLineNumbers(text)}`).sort()
    : options.map(({ key, text }) => `  ${markerFor(key)} ${key}) ${text}`);
  const lines = [
    `${id}   ${answerFormat}`,
    text,
    ...optionLines,
    ...(options.length > 0 ? [] : [`  → ${answers.join(' or ')} ± ${tolerance}`]),
    `fact: ${fact}`,
    `look: ${eventsArguments}`,
  ];
  return `${lines.join('\n')}\n`;
}
