/** Three small experiments, each tried on each client, with a fresh key every time. */
import type { EtcdCluster } from 'faultlab/etcd';
import type { Harness } from './contract.ts';

interface Trial {
  readonly bench: Harness;
  readonly suspect: string;
  readonly other: string;
  readonly key: string;
}

/** An election at the wrong moment spoils an experiment. */
const ROUNDS = 3;
const WRITE_TRIES = 10;

export async function hunt(cluster: EtcdCluster, bench: Harness): Promise<void> {
  const names = cluster.nodes.map(({ name }) => name);
  let count = 0;
  for (let round = 0; round < ROUNDS; round++) {
    for (const experiment of [race, lostReply, staleRead]) {
      for (const suspect of names) {
        const other = names.find((name) => name !== suspect) as string;
        await experiment({ bench, suspect, other, key: `k${++count}` });
        if (await bench.isConvicted()) return;
      }
    }
  }
}

/** Only one of two concurrent cas operations on an empty key can succeed. */
async function race({ bench, suspect, key }: Trial): Promise<void> {
  const claim = (to: string) => bench.ask(suspect, { kind: 'cas', key, from: '', to });
  await Promise.all([claim('a'), claim('b')]);
}

/**
 * The cas takes effect. If the client reports it as failed or not done, the read contradicts it.
 */
async function lostReply({ bench, suspect, other, key }: Trial): Promise<void> {
  await bench.loseReply(suspect);
  await bench.ask(suspect, { kind: 'cas', key, from: '', to: 'once' });
  await bench.ask(other, { kind: 'get', key });
}

/**
 * Only an acknowledged write constrains a later read, and the majority may have to elect a leader
 * first.
 */
async function staleRead({ bench, suspect, other, key }: Trial): Promise<void> {
  await bench.isolate(suspect);
  for (let tries = 0; tries < WRITE_TRIES; tries++) {
    const { outcome } = await bench.ask(other, { kind: 'put', key, value: 'new' });
    if (outcome === 'ok') break;
  }
  await bench.ask(suspect, { kind: 'get', key });
  await bench.heal();
}
