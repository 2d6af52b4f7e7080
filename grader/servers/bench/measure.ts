/** Measures one store: writes, reads, and the time to fail over. Every contender gets the same. */
import { ServerError, sleep } from '../common.ts';
import { healthOf } from '../harness/cluster/health.ts';
import type { BenchClient, Contender } from './contender.ts';

export const VALUE_BYTES = 100;
const WARM_UP_MS = 1000;
/** A store that slows down as it grows would take hours to fill. */
export const FILL_TIMEOUT_MS = 60_000;
const FAILOVER_TIMEOUT_MS = 15_000;
const RETRY_PAUSE_MS = 10;
/** The first character of a key may decide its shard. */
const KEY_INITIALS = 'abcdefghij';

export interface BenchWorkload {
  readonly clients: number;
  readonly keys: number;
  /** The duration of the writes, and that of the reads. */
  readonly durationMs: number;
}

export interface Throughput {
  /** Only operations that have succeeded count. */
  readonly perSecond: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  readonly failures: number;
}

export interface Measurement {
  /** The keys that the store held: those of the workload, unless it took too long to write them. */
  readonly keys: number;
  readonly writes: Throughput;
  readonly reads: Throughput;
  /** Undefined for a single node, and infinite if writes do not resume. */
  readonly failoverMs: number | undefined;
}

export const keyAt = (i: number) => `${KEY_INITIALS[i % KEY_INITIALS.length]}-bench-${i}`;

/** The value below which this fraction of the values lies; NaN if there is none. */
export const quantile = (values: readonly number[], fraction: number): number =>
  Float64Array.from(values).sort()[Math.floor(fraction * values.length)] ?? Number.NaN;

/** Each client sends its next operation as soon as the last has ended. */
export async function runClients(
  clients: readonly BenchClient[],
  durationMs: number,
  operate: (client: BenchClient) => Promise<boolean>,
): Promise<Throughput> {
  const latenciesMs: number[] = [];
  let failures = 0;
  const startMs = performance.now();
  const runClient = async (client: BenchClient) => {
    for (let nowMs = startMs; nowMs < startMs + durationMs; nowMs = performance.now()) {
      if (await operate(client)) latenciesMs.push(performance.now() - nowMs);
      else {
        failures += 1;
        await sleep(RETRY_PAUSE_MS);
      }
    }
  };
  await Promise.all(clients.map(runClient));
  return {
    perSecond: (1000 * latenciesMs.length) / (performance.now() - startMs),
    medianMs: quantile(latenciesMs, 0.5),
    p99Ms: quantile(latenciesMs, 0.99),
    failures,
  };
}

/** Writes each key once, and resolves to how many of them it has written in time. */
export async function fill(
  clients: readonly BenchClient[],
  { keys, value, withinMs }: { keys: number; value: string; withinMs: number },
): Promise<number> {
  const deadlineMs = performance.now() + withinMs;
  const isInTime = () => performance.now() < deadlineMs;
  let count = 0;
  const runClient = async (client: BenchClient) => {
    while (count < keys && isInTime()) {
      const key = keyAt(count++);
      while (!(await client.put(key, value)) && isInTime()) await sleep(RETRY_PAUSE_MS);
    }
  };
  await Promise.all(clients.map(runClient));
  return count;
}

/** From the kill of a node that takes writes until a key of each initial has been written again. */
async function measureFailover({ cluster, openClient }: Contender): Promise<number | undefined> {
  if (cluster.nodes.length === 1) return undefined;
  const client = openClient({ impatient: true });
  await client.put(keyAt(0), 'before');
  const leader = (await healthOf(cluster)).find(({ takesWrites }) => takesWrites);
  if (leader === undefined) return Number.POSITIVE_INFINITY;
  await cluster.node(leader.name).crash();
  const startMs = performance.now();
  for (let i = 0; i < KEY_INITIALS.length;) {
    if (performance.now() - startMs > FAILOVER_TIMEOUT_MS) return Number.POSITIVE_INFINITY;
    if (await client.put(keyAt(i), 'after')) i += 1;
    else await sleep(RETRY_PAUSE_MS);
  }
  return performance.now() - startMs;
}

/** Leaves one node down. @throws {ServerError} if a node has thrown */
export async function measure(
  contender: Contender,
  { clients: count, keys: wantedKeys, durationMs }: BenchWorkload,
  onPhase: (name: string) => void,
): Promise<Measurement> {
  const clients = Array.from({ length: count }, () => contender.openClient());
  onPhase('filling');
  const value = '.'.repeat(VALUE_BYTES);
  const keys = await fill(clients, { keys: wantedKeys, value, withinMs: FILL_TIMEOUT_MS });
  let turn = 0;
  const put = (client: BenchClient) =>
    client.put(keyAt(++turn % keys), String(turn).padStart(VALUE_BYTES, '.'));
  onPhase('writes');
  await runClients(clients, WARM_UP_MS, put);
  const writes = await runClients(clients, durationMs, put);
  onPhase('reads');
  const reads = await runClients(clients, durationMs, (client) => client.get(keyAt(++turn % keys)));
  for (const node of contender.cluster.nodes) {
    const reason = await node.whyDown();
    if (reason) throw new ServerError(`${node.name} ${reason}`);
  }
  onPhase('failover');
  return { keys, writes, reads, failoverMs: await measureFailover(contender) };
}
