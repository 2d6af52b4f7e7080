import { expect, test } from 'vitest';
import { bundleWithReferences } from '../../authoring/first-failure.ts';
import { asSimulated } from '../../lab/lab.ts';
import { loadLab } from '../../lab/load.ts';
import type { Scenario } from '../../lab/scenario.ts';
import type { Interrupter } from './engine.ts';
import { engineFor } from './node-engine.ts';
import { bootScript } from './open.ts';
import { SimulationSession } from './session.ts';

test('samples from before an endless loop do not name its line', { tags: ['long'] }, async () => {
  const lab = asSimulated(await loadLab('raft'));
  const find = 'propose(command: Command): Proposal {';
  const loaded = await bundleWithReferences(lab, [
    { file: 'raft.ts', find, replace: `${find} for (;;) {}` },
  ]);
  // In the first search, the machine stalls until the sampling has ended.
  let [searchCount, stallMs] = [0, 0];
  const sampleStacks: Interrupter['sampleStacks'] = async (run, { toMs }) => {
    stallMs = searchCount++ === 0 ? toMs : 0;
    run();
    return stallMs > 0 ? 'an earlier line' : 'the loop';
  };
  const run: Scenario['run'] = (cluster) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
    cluster.run(1000);
    cluster.invoke(cluster.nodes[0] ?? '', 'propose', 'x');
  };
  const { interrupter = expect.fail('Node can interrupt'), ...engine } = await engineFor(loaded);
  const session = new SimulationSession({
    lab,
    loaded,
    bootCode: bootScript(),
    engine: { ...engine, locate: String, interrupter: { ...interrupter, sampleStacks } },
  });
  const scenario = { id: 'A1', title: '', points: 1, nodes: 3, hint: '', run };
  const { result } = await session.run(scenario, 1, { locatesEndlessLoops: true });
  session.close();
  expect(result.finding?.evidence).toContain('did not return, and was at the loop');
});
