/**
 * Nodes share a realm for speed. These tests cover the ways in which that could become observable.
 */
import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/interface.ts';
import { nodeSource, runOnce } from '../../testing/run.ts';

/** Each node emits its own id, which exposes an output that is attributed to another node. */
const files = nodeSource(`
  isArmed = false;
  deferEmit() { Promise.resolve().then(() => {}).then(() => this.c.emit('deferEmit', this.c.id)); }
  emitNow() { this.deferEmit(); this.c.emit('emitNow', this.c.id); }
  arm() { this.isArmed = true; }
  start() { this.inspect = () => { if (this.isArmed) this.deferEmit(); return {}; }; }
`);

async function outputsOf(script: (cluster: Cluster) => void): Promise<string[]> {
  let outputs: string[] = [];
  const { result } = await runOnce({
    files,
    run(cluster) {
      outputs = [];
      cluster.onEmit((node, name, value) => outputs.push(`${node}: ${name} of ${value}`));
      script(cluster);
    },
  });
  expect(result.verdict).toBe('passed');
  return outputs;
}

test('a listener may call a node while another one runs', async () => {
  const outputs = await outputsOf((cluster) => {
    cluster.onEmit((_node, name) => name === 'emitNow' && cluster.invoke('n2', 'deferEmit'));
    cluster.invoke('n1', 'emitNow');
  });
  expect(outputs).toEqual(['n1: emitNow of n1', 'n2: deferEmit of n2', 'n1: deferEmit of n1']);
});

test('a microtask left by inspect does not run as another node', async () => {
  const outputs = await outputsOf((cluster) => {
    cluster.invoke('n2', 'arm');
    cluster.inspect('n2');
    cluster.invoke('n1', 'deferEmit');
  });
  expect(outputs).toEqual(['n2: deferEmit of n2', 'n1: deferEmit of n1']);
});

test('nor does it when inspect is called while that node runs', async () => {
  const outputs = await outputsOf((cluster) => {
    cluster.invoke('n2', 'arm');
    cluster.onEmit((_node, name) => name === 'emitNow' && cluster.inspect('n2'));
    cluster.invoke('n1', 'emitNow');
  });
  expect(outputs).toEqual(['n1: emitNow of n1', 'n1: deferEmit of n1']);
});
