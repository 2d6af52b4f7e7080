/**
 * Nodes share a realm for speed. These tests cover the ways in which that could become observable.
 */
import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/interface.ts';
import { nodeSource, runOnce } from '../../testing/run.ts';

/** Each node emits its own id, which exposes an output that is attributed to another node. */
const files = nodeSource(`
  isArmed = false;
  later() { Promise.resolve().then(() => {}).then(() => this.c.emit('later', this.c.id)); }
  ring() { this.later(); this.c.emit('ring', this.c.id); }
  arm() { this.isArmed = true; }
  start() { this.inspect = () => { if (this.isArmed) this.later(); return {}; }; }
`);

async function outputs(script: (cluster: Cluster) => void): Promise<string[]> {
  let emitted: string[] = [];
  const { result } = await runOnce({
    files,
    run(cluster) {
      emitted = [];
      cluster.onEmit((node, name, value) => emitted.push(`${node}: ${name} of ${value}`));
      script(cluster);
    },
  });
  expect(result.verdict).toBe('passed');
  return emitted;
}

test('a listener may call a node while another one runs', async () => {
  const emitted = await outputs((cluster) => {
    cluster.onEmit((_node, name) => name === 'ring' && cluster.invoke('n2', 'later'));
    cluster.invoke('n1', 'ring');
  });
  expect(emitted).toEqual(['n1: ring of n1', 'n2: later of n2', 'n1: later of n1']);
});

test('a microtask left by inspect does not run as another node', async () => {
  const emitted = await outputs((cluster) => {
    cluster.invoke('n2', 'arm');
    cluster.inspect('n2');
    cluster.invoke('n1', 'later');
  });
  expect(emitted).toEqual(['n2: later of n2', 'n1: later of n1']);
});

test('nor does it when inspect is called while that node runs', async () => {
  const emitted = await outputs((cluster) => {
    cluster.invoke('n2', 'arm');
    cluster.onEmit((_node, name) => name === 'ring' && cluster.inspect('n2'));
    cluster.invoke('n1', 'ring');
  });
  expect(emitted).toEqual(['n1: ring of n1', 'n1: later of n1']);
});
