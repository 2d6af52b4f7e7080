/** The first seed has plain node ids. That must neither earn points nor change what users have stored. */
import { expect, test } from 'vitest';
import { resolvePlan, type SavedFailure } from '../../cli/runs/failure-files.ts';
import { selectSeeds } from '../../cli/workspace/select.ts';
import { generateQuestions, withSession } from '../../grader/grading/replay.ts';
import { seedsOf } from '../../grader/grading/scenario.ts';
import { course } from '../../grader/lab/catalog.ts';
import { asSimulated, findScenario, isSimulated, scenariosOf } from '../../grader/lab/lab.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { type AnswersFile, gradeAnswers, withAttempt } from '../../grader/questions/answers.ts';
import { buildQuestionSheet } from '../../grader/questions/sheet.ts';
import { nodeIdsFor } from '../../grader/runners/simulation/run.ts';
import { savedScenario } from '../../grader/steering/saved-scenario.ts';

const raft = asSimulated(await loadLab('raft'));
const reference = { lab: 'raft', submission: solutionFolder('raft') };
const IDS_OF_VERSION_1_0 = ['n3', 'n4', 'n5'];

test('no grading runs a scenario only with ids that a program can know', {
  tags: 'long',
}, async () => {
  for (const lab of await Promise.all(course.map((entry) => entry.load()))) {
    if (!isSimulated(lab) || lab.randomize === undefined) continue;
    for (const scenario of scenariosOf(lab))
      for (const seeds of [undefined, 1])
        expect(seedsOf(lab, scenario, selectSeeds('grade', { seeds })), scenario.id).toContain(2);
  }
});

test('a failure that was saved with random ids at seed 1 runs with them', async () => {
  const plan = [
    { atMs: 1, do: 'crash', node: 'n4' },
    { atMs: 2, do: 'restart', node: 'n4' },
  ];
  const failure = { scenario: 'A1', seed: 1, plan, hasRandomIds: true } as unknown as SavedFailure;
  const { names, result } = await withSession(reference, (session) =>
    session.run(findScenario(raft, 'A1') as Scenario, 1, { plan: resolvePlan(failure, raft) }),
  );
  expect(names.toSorted()).toEqual(IDS_OF_VERSION_1_0);
  expect(result.verdict).toBe('passed');
});

test.each([
  [undefined, IDS_OF_VERSION_1_0],
  ['plain', ['n1', 'n2', 'n3']],
] as const)('a scenario that was steered from a run with ids: %s has %j', (ids, names) => {
  const script = { title: '', basedOn: 'A1', seed: 1, from: { atMs: 9, ids }, steps: [] };
  expect(nodeIdsFor(raft, savedScenario(raft, 'M1', script), 1).toSorted()).toEqual(names);
});

test('answers about the runs with random ids still count', { tags: 'long' }, async () => {
  const answers = await withSession(reference, async (session) => {
    const runTraced = session.runTraced.bind(session);
    session.runTraced = (scenario, seed, change) => runTraced(scenario, seed, change, true);
    const { questions } = await buildQuestionSheet(session, raft);
    const none: AnswersFile = { version: 1, lab: 'raft', answers: {} };
    return questions.reduce((file, each) => withAttempt(file, each, each.answers[0] ?? ''), none);
  });
  const sheet = await generateQuestions(reference, { answers });
  const verdicts = gradeAnswers(sheet, answers).map(({ verdict }) => verdict);
  expect(new Set(verdicts)).toEqual(new Set(['right']));
});
