import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServerError } from '../../servers/common.ts';
import { confirmFailure, runScenario, type ScenarioRun } from './run.ts';

const RULE = { id: 'kept', text: 'Writes stay.' };

/** Runs a scenario on a cluster without servers. */
function runWithoutServers(run: ScenarioRun['scenario']['run'], signal?: AbortSignal) {
  return runScenario({
    system: {
      create: async () => ({
        folder: '/nonexistent',
        nodes: [],
        async reachedLimit() {},
        async destroy() {},
      }),
    } as unknown as ScenarioRun['system'],
    backend: {} as ScenarioRun['backend'],
    scenario: { nodes: 1, run },
    seed: 1,
    signal,
    attach: () => ({ open: vi.fn(), async waitForManualRepair() {} }),
  });
}

test('a client that an aborted scenario starts late is stopped', async () => {
  const stop = vi.fn(async () => {});
  let resume = () => {};
  const result = await runWithoutServers(async (ctx) => {
    await new Promise<void>((resolve) => {
      resume = resolve;
    });
    ctx.atEnd(stop);
  }, AbortSignal.abort());
  expect(result.verdict).toBe('undecided');
  resume();
  await vi.waitFor(() => expect(stop).toHaveBeenCalledOnce());
});

test.each([
  { outcomes: ['pass'], verdict: 'passed' },
  { outcomes: ['violation'], verdict: 'failed' },
  { outcomes: ['server error', 'pass'], verdict: 'undecided' },
  { outcomes: ['server error', 'server error'], verdict: 'failed' },
  { outcomes: ['server error', 'violation'], verdict: 'failed' },
])('runs that end in $outcomes are $verdict', async ({ outcomes, verdict }) => {
  let runs = 0;
  const result = await confirmFailure(() =>
    runWithoutServers(async (ctx) => {
      const outcome = outcomes[runs++];
      await ctx.repair();
      if (outcome === 'server error') throw new ServerError('n1 does not answer');
      ctx.check(outcome === 'pass', RULE, 'one is lost');
    }),
  );
  expect([result.verdict, runs]).toEqual([verdict, outcomes.length]);
});

test.each([
  { isRepaired: true, isLeft: true, ruleId: 'cause-left' },
  { isRepaired: true, isLeft: false, ruleId: undefined },
  { isRepaired: false, isLeft: true, ruleId: undefined },
])('a cause that is left fails only a repair: %o', async ({ isRepaired, isLeft, ruleId }) => {
  const { finding } = await runWithoutServers(async (ctx) => {
    ctx.plant('a disk is lost');
    ctx.plant('nobody watches', async () => isLeft);
    if (isRepaired) await ctx.repair();
  });
  expect(finding?.ruleId).toBe(ruleId);
  expect(finding?.evidence ?? ': nobody watches').toMatch(/: nobody watches$/);
});

test.each([
  [undefined, 'which of your steps was meant to keep this rule, and what came of it?'],
  ['where?', 'where?'],
])('a failure with the hint %s shows %s', async (hint, shownHint) => {
  const { finding } = await runWithoutServers(async (ctx) =>
    ctx.violate(RULE, 'one is lost', { hint }),
  );
  expect(finding?.lookAt).toBe(shownHint);
});

test('a check that fails right after a stall is undecided', async () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const { undecided } = await runWithoutServers(async (ctx) => {
    clock.mockReturnValue(5000);
    ctx.violate(RULE, 'one is lost');
  });
  expect(undecided).toBe('this machine stalled for 5.0 s; try again');
});

test('a run that a stall has left undecided is repeated', async () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const { verdict } = await confirmFailure(() =>
    runWithoutServers(async (ctx) => {
      const isFirst = performance.now() === 0;
      clock.mockReturnValue(5000);
      ctx.check(!isFirst, RULE, 'one is lost');
    }),
  );
  expect(verdict).toBe('passed');
});

test.runIf(process.platform === 'linux')(
  'a rule that breaks while a process is starved is undecided',
  { tags: ['long'] },
  async () => {
    const core = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1];
    const { undecided } = await runWithoutServers(async (ctx) => {
      for (const niceness of ['0', '14']) {
        const args = ['-c', `${core}`, 'nice', '-n', niceness, 'sh', '-c', 'while :; do :; done'];
        const child = spawn('taskset', args);
        onTestFinished(() => void child.kill());
      }
      await setTimeout(3000);
      ctx.violate(RULE, 'one is lost');
    });
    expect(undecided).toMatch(/a process waited .* for a core/);
  },
);
