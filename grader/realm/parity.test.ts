/** A program has the same result whether its nodes run in this process or in their own. */
import { expect, onTestFinished, test } from 'vitest';
import { loadBoot } from '../bundler/loader.ts';
import { BOOT_FILE } from '../os/paths.ts';
import { NODE_ENGINE } from '../runners/simulation/node-engine.ts';
import { SimulationSession } from '../runners/simulation/session.ts';
import { bundleFiles, emptyLab, nodeSource, scenarioOf } from '../testing/run.ts';
import { RemoteRealms } from './remote-realms.ts';

const bootCode = await loadBoot(BOOT_FILE);
const CALL_MS = 5000;

async function openSession(classBody: string, isolation: 'home' | 'official') {
  const bundle = await bundleFiles(nodeSource(classBody));
  if ('problems' in bundle) throw new Error(JSON.stringify(bundle.problems));
  const createRemoteRealms = (code: string) => new RemoteRealms({ bootCode, code }, CALL_MS);
  const session = new SimulationSession({
    engine: NODE_ENGINE,
    lab: emptyLab(),
    loaded: bundle.loaded,
    bootCode,
    ...(isolation === 'official' ? { createRemoteRealms } : {}),
  });
  onTestFinished(() => session.close());
  return session;
}

test('unhandled rejections do not outlast their run', { tags: ['long'] }, async () => {
  const session = await openSession("reject() { Promise.reject(new Error('oh')); }", 'official');
  const rejecting = scenarioOf({
    run(cluster) {
      for (const node of cluster.nodes) cluster.invoke(node, 'reject');
    },
  });
  const idle = scenarioOf({ run: (cluster) => cluster.run(1) });
  expect((await session.run(rejecting, 1)).result.finding?.ruleId).toBe('unhandled-rejection');
  expect((await session.run(idle, 1)).result.verdict).toBe('passed');
});
