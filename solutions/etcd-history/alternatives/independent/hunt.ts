/**
 * Tries all clients at once where it can, each on a key of its own, and cuts members off only at
 * the end.
 */
import type { EtcdCluster } from 'faultlab/etcd';
import type { Harness } from './contract.ts';

const ROUNDS = 3;

export async function hunt(cluster: EtcdCluster, harness: Harness): Promise<void> {
  const names = cluster.nodes.map(({ name }) => name);
  const swap = (name: string, key: string, to: string) =>
    harness.invoke(name, { kind: 'cas', key, from: '', to });

  /** Only one can win. */
  const race = (name: string, key: string) =>
    Promise.all(['a', 'b', 'c', 'd'].map((to) => swap(name, key, to)));

  /** The cas takes effect, so it is wrong to report that it failed or found another value. */
  const loseReply = async (name: string, key: string) => {
    await harness.loseReply(name);
    await swap(name, key, 'a');
    await harness.invoke(name, { kind: 'get', key });
  };

  const staleRead = async (name: string, key: string) => {
    await harness.isolate(name);
    const other = names.find((candidate) => candidate !== name) as string;
    for (let tries = 0; tries < 6; tries++) {
      const { outcome } = await harness.invoke(other, { kind: 'put', key, value: 'new' });
      if (outcome === 'ok') break;
    }
    await harness.invoke(name, { kind: 'get', key });
    await harness.heal();
  };

  for (let round = 0; round < ROUNDS; round++) {
    await Promise.all(names.map((name) => race(name, `race-${name}-${round}`)));
    await Promise.all(names.map((name) => loseReply(name, `lost-${name}-${round}`)));
    for (const name of names) {
      if (await harness.hasViolation()) return;
      await staleRead(name, `behind-${name}-${round}`);
    }
  }
}
