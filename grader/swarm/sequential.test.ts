import { expect, test } from 'vitest';
import type { Cluster } from '../cluster/interface.ts';
import { definePlan } from '../lab/plan.ts';
import type { Hunt } from '../lab/scenario.ts';
import { nodeSource, openSession, type RunSpec, scenarioOf } from '../testing/run.ts';
import { awaitTrigger, withTriggers } from './sequential.ts';

/** Every 3 s a node is in doubt for one round trip, between hundreds of pings. */
const BRIEFLY_IN_DOUBT = nodeSource(`
  isInDoubt = false;
  start() {
    for (const method of ['ping', 'prepare']) this.c.serve(method, () => true);
    const call = (method: string) => this.c.call(this.c.peers[0], method, 1, { timeoutMs: 90 });
    if (this.c.id !== 'n1') return;
    setInterval(() => call('ping'), 30);
    setInterval(async () => { this.isInDoubt = true; await call('prepare'); this.isInDoubt = false; }, 3137);
  }
  inDoubt() { return this.isInDoubt; }
`);

function scenarioWith(episode: (cluster: Cluster) => void): Hunt {
  return {
    ...scenarioOf({ nodes: 2, run: () => {} }),
    needs: [],
    ...definePlan({ episode }, () =>
      Array.from({ length: 4 }, () => ({ atMs: 0, do: 'episode' as const })),
    ),
  };
}

async function countFailures(files: RunSpec['files'], hunt: Hunt): Promise<number> {
  const session = await openSession({ files });
  let failures = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const { result } = await session.run({ ...hunt, points: 0 }, seed);
    expect(result.undecided).toBeUndefined();
    if (result.verdict === 'failed') failures++;
  }
  session.close();
  return failures;
}

test('triggers hit a window that fixed times miss, also after a step has ended all faults of messages', async () => {
  const scenario = scenarioWith((cluster) => {
    cluster.endMessageFaults();
    cluster.run(5000);
    awaitTrigger(cluster);
    cluster.check(
      !cluster.invoke('n1', 'inDoubt'),
      { id: 'hit', kind: 'liveness', text: 'r' },
      'e',
    );
  });
  expect(await countFailures(BRIEFLY_IN_DOUBT, scenario)).toBe(0);
  expect(await countFailures(BRIEFLY_IN_DOUBT, withTriggers(scenario))).toBeGreaterThan(4);
});

test('a step waits 10 s for a silent program, and not at all without a trigger', async () => {
  const waitsMs = new Set<number>();
  const scenario = scenarioWith((cluster) => {
    const fromMs = cluster.nowMs;
    awaitTrigger(cluster);
    waitsMs.add(cluster.nowMs - fromMs);
  });
  await countFailures(nodeSource('start() {}'), withTriggers(scenario));
  expect(waitsMs).toEqual(new Set([0, 10_000]));
});
