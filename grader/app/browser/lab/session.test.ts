import { expect, test, vi } from 'vitest';
import type { ScenarioResult, Verdict } from '../../../results/report.ts';
import { worstVerdict } from '../../../results/report.ts';
import type { TestOptions, TestOutcome } from '../../backend.ts';
import { LabSession } from './session.ts';

function outcomeOf(verdicts: Readonly<Record<string, Verdict>>): TestOutcome {
  const counts = { points: 1, earned: 0, seedsRun: 1, seedsPassed: 0, virtualMs: 0, events: 0 };
  const scenarios = Object.entries(verdicts).map(
    ([id, verdict]): ScenarioResult => ({ id, title: id, verdict, ...counts }),
  );
  const total = { points: 1, earned: 0, verdict: worstVerdict(Object.values(verdicts)) };
  const parts = [{ id: 'A', title: '', scenarios, ...total }];
  return {
    report: { version: 1, lab: '', labTitle: '', submission: '', problems: [], parts, ...total },
  };
}

function openSession() {
  const test = vi.fn<(lab: string, options: TestOptions) => Promise<TestOutcome>>();
  const sources = vi.fn(async () => ({ code: 'first', answers: '' }));
  const backend = { test, sources };
  const session = new LabSession({ lab: 'x', backend, onTested: async () => {} });
  return {
    session,
    sources,
    edit(code: string) {
      sources.mockResolvedValue({ code, answers: '' });
      return session.refresh();
    },
    test,
    requestedScenarios: () => test.mock.calls.map(([, { only }]) => only?.join() ?? 'all'),
  };
}

test('a save tests the failing scenario, and all once that passes', async () => {
  const { session, test, edit, requestedScenarios } = openSession();
  test
    .mockResolvedValueOnce(outcomeOf({ A1: 'undecided', A2: 'failed', A3: 'failed' }))
    .mockResolvedValueOnce(outcomeOf({ A2: 'failed' }))
    .mockResolvedValueOnce(outcomeOf({ A2: 'passed' }))
    .mockResolvedValueOnce(outcomeOf({ A1: 'passed', A2: 'passed', A3: 'failed' }));
  await session.test();
  await edit('second');
  await session.retest();
  expect([...session.results.value.keys()]).toEqual(['A2']);
  await session.retest();
  expect(requestedScenarios()).toEqual(['all', 'A2', 'A2', 'all']);
  expect(session.selected.value).toBe('A3');
});

test('a test that was overtaken changes nothing, even if it still ends', async () => {
  const { session, test } = openSession();
  let finish = (_: TestOutcome) => {};
  test
    .mockReturnValueOnce(
      new Promise((resolve) => {
        finish = resolve;
      }),
    )
    .mockResolvedValueOnce(outcomeOf({ A1: 'passed' }));
  const supersededTest = session.test();
  await expect.poll(() => test).toHaveBeenCalled();
  await session.test();
  finish(outcomeOf({ A1: 'failed' }));
  await supersededTest;
  expect(test.mock.calls[0]?.[1].signal.aborted).toBe(true);
  expect(session.results.value.get('A1')?.verdict).toBe('passed');
  expect(session.activity.value).toEqual({ kind: 'idle' });
});

test('an error is shown until the next test', async () => {
  const { session, test } = openSession();
  test.mockRejectedValueOnce('no server').mockResolvedValueOnce(outcomeOf({}));
  await session.test();
  expect(session.activity.value).toEqual({ kind: 'error', error: 'no server' });
  await session.retest();
  expect(session.activity.value).toEqual({ kind: 'idle' });
});

test('a failure unfolds while the test runs, but never in place of the student’s choice', async () => {
  const { session, test } = openSession();
  const outcome = outcomeOf({ A1: 'passed', A2: 'failed', A3: 'failed' });
  const selections: unknown[] = [];
  test.mockImplementation(async (_, { onProgress }) => {
    for (const result of outcome.report.parts.flatMap(({ scenarios }) => scenarios)) {
      onProgress({ type: 'scenario', part: 'A', result });
      selections.push(session.selected.value);
    }
    session.selected.value = 'A1';
    return outcome;
  });
  await session.test();
  expect([...selections, session.selected.value]).toEqual([undefined, 'A2', 'A2', 'A1']);
});

test('a tab that takes over the results of another does not test the same code', async () => {
  const [tester, other] = [openSession(), openSession()];
  tester.test.mockResolvedValueOnce(outcomeOf({ A1: 'passed', A2: 'failed' }));
  await Promise.all([tester.session.test(), other.session.refresh()]);
  expect(other.session.hasUntestedCode).toBe(true);
  other.session.adopt(structuredClone(tester.session.snapshot));
  expect(other.session.results.value).toEqual(tester.session.results.value);
  expect([other.session.hasUntestedCode, other.session.selected.value]).toEqual([false, 'A2']);
});

test('a result is current only while the code is the one that earned it', async () => {
  const { session, test, edit } = openSession();
  test.mockResolvedValueOnce(outcomeOf({ A1: 'passed' }));
  await session.test();
  await edit('second');
  expect([session.results.value.size, session.fullReport.value]).toEqual([0, undefined]);
  expect(session.hasUntestedCode).toBe(true);
  await edit('first');
  expect(session.results.value.size).toBe(1);
});

test('the problems of a build stay during an edit, and go as soon as the new code runs', async () => {
  const { session, test, edit } = openSession();
  const problems = [{ where: 'a.ts:1', text: 'unexpected =' }];
  test.mockResolvedValueOnce({ report: { ...outcomeOf({}).report, problems } });
  await session.test();
  await edit('mended');
  const shown = [session.buildProblems.value];
  test.mockImplementationOnce(async (_, { onProgress }) => {
    onProgress({ type: 'seeds', done: 1, total: 9 });
    shown.push(session.buildProblems.value);
    return outcomeOf({ A1: 'passed' });
  });
  await session.test();
  expect(shown).toEqual([problems, []]);
});

test('nothing is current while the server does not say what the code is', async () => {
  const { session, test, sources, edit } = openSession();
  test.mockResolvedValueOnce(outcomeOf({ A1: 'passed' }));
  await session.test();
  sources.mockRejectedValue('gone');
  await session.refresh();
  expect([session.results.value.size, session.sourcesError.value]).toEqual([0, 'gone']);
  await edit('first');
  expect([session.results.value.size, session.sourcesError.value]).toEqual([1, undefined]);
});
