/** Bulk runs continue when a worker process dies, and report the task that was lost. */
import { execFileSync } from 'node:child_process';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { BULK_WORKER_FILE } from '../os/paths.ts';
import { runTask, runTasks } from './bulk-runs.ts';

const task = {
  lab: 'kv-server',
  edit: [],
  scenarios: [{ id: 'A1', seeds: 1 }],
  stopAtFailure: true,
};

test('the task of a dead worker is undecided, and a new worker runs the rest', {
  tags: ['long'],
}, async () => {
  const tasks = Array.from({ length: 40 }, () => task);
  const ruleIds: (string | undefined)[] = [];
  const allTasksDone = runTasks(tasks, (_, [outcome]) =>
    ruleIds.push(outcome?.failures[0]?.ruleId),
  );
  // The workers are forked in microtasks.
  await setImmediate();
  const pgrepOutput = execFileSync('pgrep', ['-P', `${process.pid}`, '-f', 'bulk-worker'], {
    encoding: 'utf8',
  });
  const workerPids = pgrepOutput.trim().split('\n').map(Number);
  for (const pid of workerPids) process.kill(pid, 'SIGKILL');
  await allTasksDone;
  expect(ruleIds).toHaveLength(tasks.length);
  const failedRuleIds = ruleIds.filter((rule) => rule !== undefined);
  expect(failedRuleIds).toEqual(workerPids.map(() => 'process-ended'));
});

test('a task never runs in the cached session of another program', async () => {
  const bug = [{ file: 'server.ts', find: 'export default', replace: 'throw 1;\nexport default' }];
  const failureCounts = [];
  for (const edit of [[], [], bug, bug, []]) {
    const [outcome] = await runTask({ ...task, edit }, () => {});
    failureCounts.push(outcome?.failures.length);
  }
  expect(failureCounts).toEqual([0, 0, 1, 1, 0]);
});

test('an edit that does not apply is an error', async () => {
  const edit = [{ file: 'server.ts', find: 'there is no such line', replace: '' }];
  await expect(runTasks([{ ...task, edit }], () => {})).rejects.toThrow('no such line');
});

test('a busy worker does not outlive its parent', { tags: ['long'] }, async () => {
  const endlessTaskJson = JSON.stringify({ ...task, scenarios: [{ id: 'A1', seeds: 1_000_000 }] });
  const code = `
    const child = require('node:child_process').fork(process.argv[1]);
    child.send(${endlessTaskJson});
    setTimeout(() => { console.log(child.pid); process.exit(); }, 3000);`;
  const stdout = execFileSync(process.execPath, ['-e', code, BULK_WORKER_FILE], {
    encoding: 'utf8',
  });
  const pid = Number(stdout);
  const isRunning = () => {
    try {
      return process.kill(pid, 0);
    } catch {
      return false;
    }
  };
  await expect.poll(isRunning, { timeout: 60_000 }).toBe(false);
});

test('a program that fills the memory fails, and costs no other task', {
  tags: ['long', 'deep'],
}, async () => {
  const replace = 'const all = []; for (;;) all.push(new Uint8Array(1e8).fill(1));';
  const memoryHog = {
    ...task,
    edit: [{ file: 'server.ts', find: '', replace: `${replace} export default class {}` }],
  };
  const failures = new Map<object, unknown>();
  await runTasks([memoryHog, task], (finishedTask, [outcome]) =>
    failures.set(finishedTask, outcome?.failures),
  );
  expect(failures.get(task)).toEqual([]);
  expect(failures.get(memoryHog)).toMatchObject([{ verdict: 'failed', ruleId: 'out-of-memory' }]);
});

test('a loop of rejected promises, which outlasts the timeout of V8, fails', {
  tags: ['long', 'deep'],
}, async () => {
  const replace = `const fail = async () => { throw new Error('no'); };
    export default class { start() { for (;;) void fail(); } }`;
  const failures: unknown[] = [];
  await runTasks([{ ...task, edit: [{ file: 'server.ts', find: '', replace }] }], (_, [outcome]) =>
    failures.push(outcome?.failures[0]),
  );
  expect(failures).toMatchObject([{ verdict: 'failed', ruleId: 'endless-loop' }]);
});
