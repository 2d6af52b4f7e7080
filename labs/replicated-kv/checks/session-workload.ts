/**
 * Checks session guarantees for clients that read from any replica. The entries that replicas apply
 * give the committed log, so each result can be compared with the state at the version that it
 * claims.
 */

import {
  type Client,
  type Cluster,
  type DescribedOperation,
  driverOf,
  type NodeId,
  type Sequence,
} from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Entry, ReadResult } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatText, keyOf } from './keys.ts';
import { CONVERGE_WITHIN_MS } from './limits.ts';
import { type Put, replicaWorkload } from './replica-workload.ts';
import type { ReplicatedKvContract } from './types.ts';

/** The time to catch up, and a second for the read itself. */
const READ_WITHIN_MS = CONVERGE_WITHIN_MS + 1000;

/** The highest version that a client has put or seen, and by which call. */
interface Observation {
  readonly version: number;
  readonly source: string;
  readonly operation: DescribedOperation;
}

export class SessionWorkload {
  readonly #cluster: Cluster<ReplicatedKvContract>;
  readonly #log = new Map<number, Entry>();
  /** The index of each put, by `key=value`. */
  readonly #putIndexes = new Map<string, number>();
  readonly #observations = new Map<NodeId, Observation>();
  #hasRead = false;
  successfulReadCount = 0;

  constructor(cluster: Cluster<ReplicatedKvContract>) {
    this.#cluster = cluster;
    cluster.onEmit((_node, name, value) => {
      if (name !== 'apply') return;
      this.#log.set(value.index, value);
      this.#putIndexes.set(`${value.key}=${value.value}`, value.index);
    });
  }

  #valueAt(key: string, version: number): string | null {
    for (let index = version; index > 0; index--) {
      const entry = this.#log.get(index);
      if (entry?.key === key) return entry.value;
    }
    return null;
  }

  #observe(version: number, source: string, operation: DescribedOperation): void {
    const client = operation.client;
    if (version > (this.#observations.get(client)?.version ?? 0))
      this.#observations.set(client, { version, source, operation });
  }

  /** Call this before the call, and the function that it returns after the call. */
  #describerOf({ node, nextCallId: callId }: Client): (text: string) => DescribedOperation {
    const callAtMs = this.#cluster.nowMs;
    return (text) => ({ client: node, callId, callAtMs, returnAtMs: this.#cluster.nowMs, text });
  }

  put(node: NodeId, placeholder: string): Put {
    driverOf(this.#cluster).start(node, (client) => this.performPut(client, placeholder));
    return replicaWorkload(this.#cluster).puts.findLast(({ client }) => client === node) as Put;
  }

  get(node: NodeId, placeholder: string): void {
    driverOf(this.#cluster).start(node, (client) => this.performGet(client, placeholder));
  }

  read(node: NodeId, placeholder: string, replica: NodeId): void {
    driverOf(this.#cluster).start(node, (client) => this.performRead(client, placeholder, replica));
  }

  *performPut(client: Client, placeholder: string, value?: string): Sequence {
    const describe = this.#describerOf(client);
    const put = yield* replicaWorkload(this.#cluster).performPut(client, placeholder, value);
    if (!put.result?.ok) return;
    const { version } = put.result;
    const text = `put ${put.key} "${put.value}" → version ${version}`;
    this.#observe(version, `its put of ${put.key}`, describe(text));
  }

  *performGet(client: Client, placeholder: string): Sequence {
    const describe = this.#describerOf(client);
    const key = keyOf(this.#cluster, placeholder);
    const result = yield* replicaWorkload(this.#cluster).performGet(client, placeholder);
    if (!result.ok) return;
    const text = `get ${key} → ${JSON.stringify(result.value)}, version ${result.version}`;
    // The value's own index is a lower bound, whatever version the primary reports.
    const version = Math.max(result.version, this.#putIndexes.get(`${key}=${result.value}`) ?? 0);
    this.#observe(version, `its get of ${key}`, describe(text));
  }

  *performRead(client: Client, placeholder: string, replica: NodeId): Sequence<ReadResult> {
    const describe = this.#describerOf(client);
    const key = keyOf(this.#cluster, placeholder);
    const observation = this.#observations.get(client.node);
    const workload = replicaWorkload(this.#cluster);
    this.#hasRead = true;
    const result = yield* workload.performRead(client, key, replica);
    if (result.ok && !workload.mayHaveLostPuts) {
      const text = `read ${formatText(key)} from ${replica} → ${JSON.stringify(result.value)}, version ${result.version}`;
      const operation = describe(text);
      this.#checkRead(key, replica, observation, result, operation);
    }
    return result;
  }

  #checkRead(
    key: string,
    replica: NodeId,
    observation: Observation | undefined,
    { version, value }: ReadResult & { readonly ok: true },
    operation: DescribedOperation,
  ): void {
    const { client } = operation;
    const timeText = formatSeconds(this.#cluster.nowMs);
    if (observation !== undefined && !(version >= observation.version))
      this.#cluster.violate(
        clauses.session,
        `${client} knew of version ${observation.version} from ${observation.source}; ${replica} answered its read of ${formatText(key)} with ${JSON.stringify(value)} of version ${version} at ${timeText}`,
        {
          core: [observation.operation, { ...operation, isCulprit: true }],
        },
      );
    const expected = this.#valueAt(key, version);
    this.#cluster.check(
      expected === value,
      clauses.wrongVersion,
      `${replica} answered ${client}'s read of ${formatText(key)} with ${JSON.stringify(value)} of version ${version} at ${timeText}; at that version it is ${JSON.stringify(expected)}`,
    );
    this.successfulReadCount++;
    this.#observe(version, `a read of ${formatText(key)} from ${replica}`, operation);
  }

  /** If the run has reads, checks that each replica eventually serves `lastPut` and old keys. */
  expectFinalReads(lastPut: Put): void {
    if (!this.#hasRead) return;
    const workload = replicaWorkload(this.#cluster);
    for (const replica of workload.replicas) {
      this.expectRead(lastPut.client, lastPut, replica, 'all replicas hold the same');
      for (const key of workload.firstKeys) this.read(lastPut.client, key, replica);
    }
    workload.awaitPendingCalls();
  }

  /** Retries a read until it returns the value of `put`, for as long as the replica may lag. */
  expectRead(client: NodeId, put: Put, replica: NodeId, situation: string): void {
    const startMs = this.#cluster.nowMs;
    let lastResult: ReadResult | undefined;
    const hasReadValue = () => lastResult?.ok === true && lastResult.value === put.value;
    const read = (reader: Client) => this.performRead(reader, put.keyPlaceholder, replica);
    driverOf(this.#cluster).start(client, function* (reader) {
      for (lastResult = yield* read(reader); !hasReadValue(); lastResult = yield* read(reader))
        yield* reader.sleep(10);
    });
    this.#cluster.runUntil(hasReadValue, READ_WITHIN_MS);
    this.#cluster.check(
      hasReadValue(),
      clauses.noRead,
      `${situation}: ${client} read ${put.key} from ${replica} for ${formatSeconds(this.#cluster.nowMs - startMs)}, expected ${put.value}, and got ${JSON.stringify(lastResult)}`,
    );
  }
}

/** The session workload of a run, created on first use. */
export function sessionWorkload(cluster: Cluster<ReplicatedKvContract>): SessionWorkload {
  return cluster.state('sessions', () => new SessionWorkload(cluster));
}
