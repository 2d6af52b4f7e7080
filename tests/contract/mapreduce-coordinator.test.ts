/**
 * The reference coordinator reveals nothing that a crash could undo. These races depend on its own
 * RPCs, so no scenario aims at them.
 */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Job } from '../../labs/mapreduce/contract.ts';
import Coordinator from '../../solutions/mapreduce/coordinator.ts';
import type { Context, Report } from '../../solutions/mapreduce/messages.ts';

const JOB: Job = { id: 'j', app: 'count', inputs: ['in'], outputs: ['out'] };

/** Boots a coordinator whose fsyncs end only when the test says so. */
function boot() {
  const handlers = new Map<string, (args: unknown, from: string) => Promise<unknown>>();
  const pendingFsyncs: (() => void)[] = [];
  const succeed = async () => {};
  const disk = {
    read: succeed,
    write: succeed,
    append: succeed,
    rename: succeed,
    fsyncDirectory: succeed,
    fsync: () => new Promise<void>((resolve) => pendingFsyncs.push(resolve)),
  };
  const node = { disk, serve: handlers.set.bind(handlers), call: succeed };
  return {
    coordinator: new Coordinator(node as unknown as Context),
    call: (method: string, args: unknown) => handlers.get(method)?.(args, 'w1'),
    async endFsyncs() {
      await setImmediate();
      for (const resolve of pendingFsyncs.splice(0)) resolve();
    },
  };
}

const peek = (reply: unknown) => Promise.race([reply, setImmediate('pending')]);

test('a worker that asks during recovery gets no task before the new job is durable', async () => {
  const { coordinator, call, endFsyncs } = boot();
  void coordinator.run(JOB);
  const assignment = call('ask', {});
  await endFsyncs(); // the incarnation
  expect(await peek(assignment)).toBe('pending');
  await endFsyncs(); // the job
  expect(await assignment).toMatchObject({ phase: 'map', task: 0 });
});

test('a losing attempt is not told to remove its draft before the winner is durable', async () => {
  const { coordinator, call, endFsyncs } = boot();
  void coordinator.run(JOB);
  await endFsyncs();
  await endFsyncs();
  const [winner, loser] = ['a', 'b'].map((attempt) =>
    call('report', {
      job: JOB.id,
      phase: 'reduce',
      task: 0,
      attempt,
      result: 'done',
    } satisfies Report),
  );
  expect(await peek(loser)).toBe('pending');
  await endFsyncs();
  expect([await winner, await loser]).toEqual([true, false]);
});
