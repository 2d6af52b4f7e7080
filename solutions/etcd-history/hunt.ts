/** Three small experiments, each tried on each client, with a fresh key every time. */
import type { EtcdCluster } from 'faultlab/etcd';
import type { Harness } from './contract.ts';

interface Trial {
  readonly harness: Harness;
  readonly suspect: string;
  readonly other: string;
  readonly key: string;
}

/** Experiments are repeated, because an election at the wrong moment can spoil one. */
const ROUNDS = 3;
const WRITE_TRIES = 10;

export async function hunt(cluster: EtcdCluster, harness: Harness): Promise<void> {
  const names = cluster.nodes.map(({ name }) => name);
  let count = 0;
  for (let round = 0; round < ROUNDS; round++) {
    for (const experiment of [race, lostReply, staleRead]) {
      for (const suspect of names) {
        const other = names.find((name) => name !== suspect) as string;
        await experiment({ harness, suspect, other, key: `k${++count}` });
        if (await harness.hasViolation()) return;
      }
    }
  }
}

/** Only one of two concurrent cas operations on an empty key can succeed. */
async function race({ harness, suspect, key }: Trial): Promise<void> {
  const claim = (to: string) => harness.invoke(suspect, { kind: 'cas', key, from: '', to });
  await Promise.all([claim('a'), claim('b')]);
}

/**
 * The cas takes effect. If the client reports it as failed or not done, the read contradicts it.
 */
async function lostReply({ harness, suspect, other, key }: Trial): Promise<void> {
  await harness.loseReply(suspect);
  await harness.invoke(suspect, { kind: 'cas', key, from: '', to: 'once' });
  await harness.invoke(other, { kind: 'get', key });
}

/**
 * Only an acknowledged write constrains a later read, and the majority may have to elect a leader
 * first.
 */
async function staleRead({ harness, suspect, other, key }: Trial): Promise<void> {
  await harness.isolate(suspect);
  for (let tries = 0; tries < WRITE_TRIES; tries++) {
    const { outcome } = await harness.invoke(other, { kind: 'put', key, value: 'new' });
    if (outcome === 'ok') break;
  }
  await harness.invoke(suspect, { kind: 'get', key });
  await harness.heal();
}
