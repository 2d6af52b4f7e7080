/**
 * The workload of part F: list-append transactions. Each append writes a unique number, so a read
 * reveals which transactions preceded it, and a dependency cycle proves that the history is not
 * serializable (Adya 1999; Kingsbury and Alvaro, Elle, 2020). A plain get or append counts as a
 * transaction of one step.
 */

import {
  type Client,
  type Cluster,
  driverOf,
  type NodeId,
  type Sequence,
  type Task,
  verifyHistory,
} from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder } from '../../kit/history.ts';
import { type Committed, MAX_OFFSET_MS, type Step, type Timestamp } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatSteps } from './format.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import { expectLogged, type LoggedCall, newCall } from './logged-writes.ts';
import { observedState } from './observed-state.ts';
import { findingSubject, narrowToSuspects } from './suspects.ts';
import type { ShardedKvContract } from './types.ts';
import { firstValue } from './workload.ts';

/** Other clients' writes are visible after this time, whatever the clock offsets. */
const VISIBLE_WITHIN_MS = 2 * MAX_OFFSET_MS;

type MicroOp =
  readonly ['r', string, readonly number[] | null] | readonly ['append', string, number];

type MicroOps = readonly MicroOp[];

interface PendingTransaction extends LoggedCall {
  readonly steps: readonly Step[];
}

export interface CompletedTransaction extends PendingTransaction {
  readonly values: readonly (string | null)[];
  readonly returnAt: number;
  /** Undefined for a plain get or append, which returns no timestamp. */
  readonly at: Timestamp | undefined;
}

/** `3.12.` → [3, 12]. */
export const parseList = (value: string): readonly number[] =>
  value.split('.').flatMap((token) => (token === '' ? [] : [Number(token)]));

const inputOf = (step: Step): MicroOp =>
  step.kind === 'get'
    ? ['r', step.key, null]
    : ['append', step.key, Number.parseInt(step.value, 10)];

const outputOf = (input: MicroOps, values: CompletedTransaction['values']): MicroOps =>
  input.map((microOp, i) =>
    microOp[0] === 'r' ? ['r', microOp[1], parseList(values[i] as string)] : microOp,
  );

export class TransactionWorkload {
  readonly #cluster: Cluster<ShardedKvContract>;
  readonly completed: CompletedTransaction[] = [];
  /** Its completed operations are those of `completed`, at the same indexes. */
  readonly #history: HistoryRecorder<PendingTransaction & { input: MicroOps }, MicroOps>;
  #rejectedCount = 0;
  readonly #appendedKeys = new Set<string>();
  readonly #rejectableClients = new Set<NodeId>();
  #lastValue: number;
  /** Whether a transaction may be rejected, because late messages look like clock skew. */
  mayRefuse = false;

  constructor(cluster: Cluster<ShardedKvContract>) {
    this.#cluster = cluster;
    this.#history = new HistoryRecorder(cluster);
    this.#lastValue = firstValue(cluster);
  }

  get hasOperations(): boolean {
    return this.completed.length + this.#history.pending.size > 0;
  }

  /** Whether a key holds a list of this workload's numbers. */
  isListKey(key: string): boolean {
    return this.#appendedKeys.has(key);
  }

  isBusy(client: NodeId): boolean {
    return this.#pendingOf([client]).length > 0;
  }

  #pendingOf(clients: readonly NodeId[]): PendingTransaction[] {
    return [...this.#history.pending].filter(({ client }) => clients.includes(client));
  }

  /** Allows the next transaction of this client to be rejected. */
  tolerateRejection(client: NodeId): void {
    this.#rejectableClients.add(client);
  }

  newAppendStep(key: string): Extract<Step, { readonly kind: 'append' }> {
    this.#appendedKeys.add(key);
    return { kind: 'append', key, value: `${++this.#lastValue}.` };
  }

  transact(node: NodeId, steps: readonly Step[]): Task {
    return driverOf(this.#cluster).start(node, (client) => this.perform(client, steps));
  }

  /** Gets and appends outside a transaction, one after the other. They must fit the serial order. */
  invokeNonTransactional(node: NodeId, ...steps: readonly Step[]): void {
    const perform = this.perform.bind(this);
    driverOf(this.#cluster).start(node, function* (client) {
      for (const step of steps) yield* perform(client, step);
    });
  }

  invokeNonTransactionalAndWait(client: NodeId, step: Step): void {
    this.invokeNonTransactional(client, step);
    this.#wait(ANSWER_WITHIN_MS, [client]);
  }

  /** Makes a transaction of a list of steps, or a plain call of one. Checks and records its result. */
  *perform(client: Client, operation: readonly Step[] | Step): Sequence {
    const { node } = client;
    if (this.isBusy(node)) throw new Error(`${node} has an operation under way already`);
    const isPlain = 'kind' in operation;
    const steps = isPlain ? [operation] : operation;
    const call = { ...newCall(this.#cluster, client), steps, input: steps.map(inputOf) };
    this.#history.invoke(call);
    const outcome = yield* isPlain
      ? client.attempt(
          operation.kind,
          operation.key,
          ...('value' in operation ? [operation.value] : []),
        )
      : client.attempt('transact', steps);
    const mayReject = this.#rejectableClients.delete(node) || this.mayRefuse;
    if (!outcome.ok && !isPlain && mayReject) {
      // A rejected transaction may take effect at any time. Its client continues, so it stays
      // pending in a session of its own.
      this.#history.discard(call);
      this.#history.invoke({ ...call, client: `${node}/${this.#rejectedCount++}` });
      return;
    }
    const value = outcome.ok ? outcome.value : undefined;
    const { at, values } = (
      isPlain ? { values: [operation.kind === 'get' ? value : null] } : (value ?? {})
    ) as Committed;
    this.#cluster.check(
      (isPlain ? outcome.ok : Number.isSafeInteger(at)) &&
        values?.length === steps.length &&
        steps.every(({ kind }, i) => (kind === 'get') === (typeof values[i] === 'string')),
      clauses.noResult,
      `${node}: ${formatSteps(steps)} ${outcome.ok ? `resolved to ${JSON.stringify(value)}` : `was rejected with ${outcome.error}${outcome.where}`}`,
    );
    if (steps.some(({ kind }) => kind === 'append'))
      expectLogged(this.#cluster, call, formatSteps(steps));
    this.completed.push({ ...call, values, returnAt: this.#cluster.nowMs, at });
    this.#history.complete(call, outputOf(call.input, values));
  }

  /** Runs one transaction and waits for it, while other clients keep running. */
  transactAndWait(
    client: NodeId,
    steps: readonly Step[],
    withinMs = ANSWER_WITHIN_MS,
  ): CompletedTransaction {
    this.#cluster.run(1);
    this.transact(client, steps);
    this.#wait(withinMs, [client]);
    return this.completed.findLast(
      (transaction) => transaction.client === client,
    ) as CompletedTransaction;
  }

  /** Waits for all operations, including those that begin meanwhile. */
  settle(withinMs = ANSWER_WITHIN_MS): void {
    const busyClients = () => this.#pendingOf(this.#cluster.clients).map(({ client }) => client);
    do this.#wait(withinMs, busyClients());
    while (busyClients().length > 0);
  }

  #wait(withinMs: number, clients: readonly NodeId[]): void {
    this.#cluster.runUntil(() => this.#pendingOf(clients).length === 0, withinMs);
    const pending = this.#pendingOf(clients);
    const [first] = pending;
    if (first !== undefined) {
      this.#cluster.violate(
        clauses.transactionHangs,
        `${pending.length} open after ${withinMs} ms, the first is ${first.client}: ${formatSteps(first.steps)}, since ${formatSeconds(first.callAt)}; ${observedState(this.#cluster).describe()}`,
        { about: { keys: first.steps.map(({ key }) => key) } },
      );
    }
    this.#cluster.run(1);
  }

  /** Starts clients that run transactions of two or three steps in a closed loop. */
  startRandomClients(ms: number, keys: readonly string[], clients: readonly NodeId[]): void {
    const { rng } = this.#cluster;
    const loop = { forMs: ms, thinkMs: [1, 60], startWithinMs: 30 } as const;
    driverOf(this.#cluster).repeat(clients, loop, (client) => {
      const chosenKeys = rng.shuffle(keys).slice(0, rng.int(2, 3));
      const isReader = rng.chance(0.25);
      const steps = chosenKeys.map((key): Step => {
        return isReader || rng.chance(0.4) ? { kind: 'get', key } : this.newAppendStep(key);
      });
      return this.perform(client, steps);
    });
  }

  runRandomClients(ms: number, keys: readonly string[], clients = this.#cluster.clients): void {
    this.startRandomClients(ms, keys, clients);
    this.#cluster.run(ms);
  }

  /**
   * Waits for all transactions, reads all keys, and checks serializability. The read comes late
   * enough that nothing may be missing, even if it uses the time of its client's clock.
   */
  runFinalChecks(reader: NodeId, keys: readonly string[]): void {
    this.settle();
    this.#cluster.run(VISIBLE_WITHIN_MS);
    this.expectAllVisible(reader, keys);
  }

  /** Reads all keys now, and checks serializability and that no completed append is missing. */
  expectAllVisible(reader: NodeId, keys: readonly string[]): void {
    const finalRead = this.transactAndWait(
      reader,
      keys.map((key): Step => ({ kind: 'get', key })),
    );
    this.expectSerializable();
    for (const [i, key] of keys.entries())
      this.#expectNoLostAppend(key, finalRead.values[i] as string, finalRead);
  }

  #expectNoLostAppend(key: string, value: string, { client, callAt }: CompletedTransaction): void {
    const elements = new Set(parseList(value));
    for (const { steps, ...transaction } of this.completed)
      for (const step of steps) {
        const isMissing =
          step.kind === 'append' &&
          step.key === key &&
          !elements.has(Number.parseInt(step.value, 10));
        if (!isMissing) continue;
        this.#cluster.violate(
          clauses.transactionLost,
          `${transaction.client} was told at ${formatSeconds(transaction.returnAt)} that this has taken effect: ${formatSteps(steps)}; ${client} read ${key} at ${formatSeconds(callAt)}, and that append was not in it`,
          { about: findingSubject([key], transaction) },
        );
      }
  }

  expectSerializable(): void {
    const { verdict, summary, lines, evidence } = verifyHistory(this.#history.operations, {
      model: 'list-append',
      consistency: 'strong-session-serializable',
      width: 78,
      whole: true,
    });
    this.#cluster.sometimes('a verdict on the transactions', verdict !== 'undecided');
    if (verdict !== 'violated') return;
    const cycle = evidence.type === 'isolation' ? evidence.result.anomalies[0]?.transactions : [];
    const suspects = cycle?.flatMap((i) => this.completed[i] ?? []) ?? [];
    const { evidence: lostAppend, ...details } = narrowToSuspects(this.completed, suspects);
    this.#cluster.violate(clauses.notSerializable, lostAppend ?? summary, {
      diagram: lines,
      ...details,
    });
  }
}

/** The transaction workload of a run, created on first use. */
export function transactionWorkload(cluster: Cluster<ShardedKvContract>): TransactionWorkload {
  return cluster.state('transacted', () => new TransactionWorkload(cluster));
}
