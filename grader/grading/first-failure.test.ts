/** Which failure a grading announces, and after which runs. A real pool has workers that make up their results. */
import { expect, test } from 'vitest';
import type { Part } from '../lab/lab.ts';
import { labFolder, solutionFolder } from '../os/paths.ts';
import { type PartStep, scenariosIn } from '../results/report.ts';
import { failuresIn } from '../results/steps.ts';
import { type WorkerHost, WorkerPool } from '../runners/simulation/pool.ts';
import { keepWorkersReady } from '../runners/simulation/process-host.ts';
import { emptyLab, scenarioOf } from '../testing/run.ts';
import { grade } from './grade.ts';
import { gradeLoaded } from './grade-loaded.ts';

const partOf = (id: string, needs: string[], steps: PartStep[]): Part => ({
  id,
  title: id,
  needs,
  steps,
  scenarios: [1, 2, 3].map((n) => ({ ...scenarioOf({ run() {} }), id: id + n })),
});
const stepOf = (id: string): PartStep => ({ title: id, scenarios: [id] });
const PARTS = [
  partOf('A', [], [stepOf('A1'), stepOf('A3'), { ...stepOf('A2'), kind: 'hardening' }]),
  partOf('B', ['A'], ['B1', 'B2', 'B3'].map(stepOf)),
];

/** Grades three seeds. `failing` has the seed from which each scenario fails. The log has runs as `A1/2`. */
async function gradeWith(
  failing: Record<string, number>,
  { passedBefore = [] as string[], workersMax = 1 } = {},
) {
  const log: string[] = [];
  const start: WorkerHost['start'] = ({ onResponse }) => {
    setImmediate(() => onResponse({ type: 'ready' }));
    return {
      async send(request) {
        const { job } = request;
        await new Promise(setImmediate);
        if (request.type !== 'run') return onResponse({ type: 'shrunk', job, shrunk: undefined });
        for (const seed of request.seeds) {
          await new Promise(setImmediate);
          log.push(`${request.scenario}/${seed}`);
          const verdict = seed >= (failing[request.scenario] ?? Infinity) ? 'failed' : 'passed';
          const result = { seed, verdict, events: 1, virtualMs: 0, traceHash: 'a' } as const;
          onResponse({ type: 'seed', job, result });
          if (verdict === 'failed') break;
        }
        onResponse({ type: 'done', job });
      },
      kill() {},
    };
  };
  const runner = new WorkerPool({ workersMax, advice: '', start });
  const announced: (string | undefined)[] = [];
  const early = { runs: '', passedIds: [] as string[] };
  const report = await gradeLoaded(
    { ...emptyLab(), parts: PARTS },
    { runner, hash: '', readFile: () => undefined },
    {
      seeds: { list: [1, 2, 3] },
      firstFailureOnly: { passedBefore },
      onProgress(event) {
        if (event.type === 'shrinking') early.runs ||= log.join(' ');
        if (event.type !== 'failure') return;
        announced.push(failuresIn(event.report)[0]?.id);
        const passed = scenariosIn(event.report).filter(({ verdict }) => verdict === 'passed');
        early.passedIds = passed.map(({ id }) => id);
      },
    },
  );
  return { report, announced, early, log };
}

test('a failure is announced before the later steps of the handout run', async () => {
  const { announced, early } = await gradeWith({ A3: 2 });
  expect(announced).toEqual(['A3']);
  expect(early.runs).toBe('A1/1 A1/2 A1/3 A3/1 A3/2');
});

test('the later steps still earn their points', async () => {
  expect((await gradeWith({ A3: 2 })).report.earned).toBe(5);
});

test.each([1, 2, 6])(
  'with %i workers, a late seed of the current step comes before the first seed of the next',
  async (workersMax) => {
    const options = { workersMax, passedBefore: ['A1', 'A2', 'A3', 'B1'] };
    expect((await gradeWith({ B2: 3, B3: 1 }, options)).announced).toEqual(['B2']);
  },
);

test('scenarios that passed before hold up a failure by one seed, and do not count as passed yet', async () => {
  const { early } = await gradeWith({ B1: 1 }, { passedBefore: ['A1', 'A2', 'A3'] });
  expect(early).toEqual({ runs: 'A1/1 A1/2 A1/3 A3/1 A2/1 B1/1', passedIds: ['A1'] });
});

test('a scenario that passed before, and fails at a late seed, has the last word', async () => {
  const { announced, report } = await gradeWith({ A3: 3, B1: 1 }, { passedBefore: ['A3'] });
  expect(announced).toEqual(['B1', 'A3']);
  expect(failuresIn(report)[0]?.id).toBe('A3');
});

test('a passing test runs each seed once', async () => {
  const { log, announced } = await gradeWith({}, { passedBefore: ['A2', 'B3'], workersMax: 2 });
  expect([log.length, new Set(log).size, announced.length]).toEqual([18, 18, 0]);
});

test('hardening is announced only once it is known that the learner has not gone on', async () => {
  expect((await gradeWith({ A2: 1, B2: 1 })).announced).toEqual(['B2']);
  expect((await gradeWith({ A2: 1, B1: 3 })).announced).toEqual(['A2']);
});

test('a blocked part holds up no failure, and does not run', async () => {
  const { announced, log } = await gradeWith({ A1: 1, A2: 1, A3: 1 });
  expect([announced, log]).toEqual([['A1'], ['A1/1', 'A3/1', 'A2/1']]);
});

const OPTIONS = { lab: 'payments', seeds: { count: 12 }, only: ['A2', 'A5'], jobs: 1 } as const;
const SKELETON = { ...OPTIONS, submission: `${labFolder('payments')}/skeleton` };

test('only the first failure is shrunk, and as in a whole grading', async () => {
  const whole = await grade(SKELETON);
  const quick = await grade({ ...SKELETON, firstFailureOnly: { passedBefore: ['A5'] } });
  const [first, later] = failuresIn(quick);
  expect(first?.shrunk).toBeDefined();
  expect(first?.shrunk).toEqual(failuresIn(whole)[0]?.shrunk);
  expect(later?.firstBad).toEqual(failuresIn(whole)[1]?.firstBad);
  expect(later?.shrunk).toBeUndefined();
  expect(quick.earned).toBe(whole.earned);
});

test('a kept worker judges the next submission as a new one does', async () => {
  const reference = { ...OPTIONS, submission: solutionFolder('payments') };
  const expected = scenariosIn(await grade(reference));
  using _workers = keepWorkersReady(1);
  expect((await grade(SKELETON)).verdict).toBe('failed');
  expect(scenariosIn(await grade(reference))).toEqual(expected);
});
