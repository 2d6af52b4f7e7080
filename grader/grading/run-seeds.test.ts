/** The budget of failed runs, on a real pool whose workers make up their results. */
import { expect, onTestFinished, test } from 'vitest';
import type { Scenario } from '../lab/scenario.ts';
import type { SeedResult } from '../results/report.ts';
import { type WorkerHost, WorkerPool } from '../runners/simulation/pool.ts';
import type { SeedChoice } from './options.ts';
import { FAILED_EVENTS_MAX } from './run-seeds.ts';
import { gradeScenario } from './scenario.ts';

const SCENARIO: Scenario = { id: 'A1', title: 'holds', points: 1, nodes: 1, hint: '', run() {} };
const SEEDS = Array.from({ length: 100 }, (_, i) => i + 1);

function fakeHost(workersMax: number, run: (seed: number) => SeedResult): WorkerHost {
  return {
    workersMax,
    advice: '',
    start({ onResponse }) {
      let isKilled = false;
      setImmediate(() => onResponse({ type: 'ready' }));
      return {
        async send(request) {
          const { job } = request;
          for (const seed of request.type === 'run' ? request.seeds : []) {
            await new Promise(setImmediate);
            if (isKilled) return;
            onResponse({ type: 'seed', job, result: run(seed) });
          }
          onResponse({ type: 'done', job });
        },
        kill() {
          isKilled = true;
        },
      };
    },
  };
}

/** Every fourth seed fails. By default the third failure is over the budget. */
async function gradeWith(
  seeds: SeedChoice,
  { workers = 2, events = 0.4 * FAILED_EVENTS_MAX } = {},
) {
  const counts = { runs: 0, progress: 0 };
  const pool = new WorkerPool(
    fakeHost(workers, (seed) => {
      counts.runs++;
      const verdict = seed % 4 === 0 ? 'failed' : 'passed';
      return { seed, verdict, events, virtualMs: 0, traceHash: '' };
    }),
  );
  onTestFinished(() => pool.close());
  const result = await gradeScenario(SCENARIO, SEEDS, pool, { seeds }, (count) => {
    counts.progress += count;
  });
  return { pool, result, ...counts };
}

test.each([1, 2, 5])('long failures end at the same seed with %i workers', async (workers) => {
  const { result, runs, progress } = await gradeWith({ mode: 'test' }, { workers });
  expect(result).toMatchObject({
    verdict: 'failed',
    firstBad: { seed: 4 },
    seedsRun: 12,
    seedsPassed: 9,
    notes: ['seeds not tried, because the failed runs were long: 88'],
  });
  expect(runs).toBeLessThanOrEqual(20 * workers);
  expect(progress).toBe(SEEDS.length);
});

test('a pool goes on after it has skipped seeds', async () => {
  const { pool } = await gradeWith({ mode: 'grade' }, { workers: 1 });
  expect(
    await pool.runSeeds('A2', [1, 2], { shouldCheckDeterminism: false, onSeed() {} }),
  ).toHaveLength(2);
});

test('short failures skip no seed', async () => {
  const { result } = await gradeWith({ mode: 'test' }, { events: 1000 });
  expect(result).toMatchObject({ seedsRun: 100, seedsPassed: 75 });
});

test('a number of seeds that a user has chosen runs whole', async () => {
  const { result } = await gradeWith({ count: 100 });
  expect(result).toMatchObject({ seedsRun: 100, seedsPassed: 75 });
});

test('a scenario whose workers keep dying stops after two seeds', async () => {
  let startCount = 0;
  const start: WorkerHost['start'] = ({ onResponse, onCrash }) => {
    startCount++;
    setImmediate(() => onResponse({ type: 'ready' }));
    return { send: () => setImmediate(() => onCrash({ cause: 'code 70' })), kill() {} };
  };
  const pool = new WorkerPool({ workersMax: 2, advice: '', start });
  onTestFinished(() => pool.close());
  const options = { seeds: { count: 100 } };
  expect(await gradeScenario(SCENARIO, SEEDS, pool, options, () => {})).toMatchObject({
    verdict: 'undecided',
    notes: ['seeds not tried, because the workers kept dying: 98'],
  });
  expect(startCount).toBeLessThan(16);
});
