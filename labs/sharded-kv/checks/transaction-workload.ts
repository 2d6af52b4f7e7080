/**
 * The workload of part F: list-append transactions. Each append writes a unique number, so a read
 * reveals which transactions preceded it, and a dependency cycle proves that the history is not
 * serializable (Adya 1999; Kingsbury and Alvaro, Elle, 2020). A plain get or append counts as a
 * transaction of one step.
 */

import { type Cluster, type NodeId, verifyHistory } from 'faultlab';
import { runClosedLoop } from '../../kit/clients.ts';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder, type Invocation } from '../../kit/history.ts';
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

interface Call {
  readonly client: NodeId;
  readonly method: 'transact' | Step['kind'];
  readonly args: readonly unknown[];
  readonly steps: readonly Step[];
  readonly onComplete?: (() => void) | undefined;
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
  /** Untyped, because methods are called by name and their results are validated at run time. */
  readonly #cluster: Cluster;
  readonly completed: CompletedTransaction[] = [];
  readonly #pending = new Map<NodeId, PendingTransaction>();
  /** Its completed operations are those of `completed`, at the same indexes. */
  readonly #history: HistoryRecorder<Invocation & { input: MicroOps }, MicroOps>;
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
    return this.#pending.has(client);
  }

  /** Allows the next transaction of this client to be rejected. */
  tolerateRejection(client: NodeId): void {
    this.#rejectableClients.add(client);
  }

  newAppendStep(key: string): Extract<Step, { readonly kind: 'append' }> {
    this.#appendedKeys.add(key);
    return { kind: 'append', key, value: `${++this.#lastValue}.` };
  }

  transact(client: NodeId, steps: readonly Step[], onComplete?: () => void): void {
    this.#invoke({ client, method: 'transact', args: [steps], steps, onComplete }, (value) => {
      const { at, values } = (value ?? {}) as Partial<Committed>;
      return Number.isSafeInteger(at) ? values : undefined;
    });
  }

  /** A get or append outside a transaction. It must still fit into the serial order. */
  invokeNonTransactional(client: NodeId, step: Step, onComplete?: () => void): void {
    const args = step.kind === 'get' ? [step.key] : [step.key, step.value];
    const valuesOf = (value: unknown) => [step.kind === 'get' ? (value as string) : null];
    this.#invoke({ client, method: step.kind, args, steps: [step], onComplete }, valuesOf);
  }

  invokeNonTransactionalAndWait(client: NodeId, step: Step): void {
    this.invokeNonTransactional(client, step);
    this.#wait(ANSWER_WITHIN_MS, [client]);
  }

  #invoke(
    { client, method, args, steps, onComplete }: Call,
    valuesOf: (value: unknown) => CompletedTransaction['values'] | undefined,
  ): void {
    const pending: PendingTransaction = { ...newCall(this.#cluster, client), steps };
    if (this.isBusy(client)) throw new Error(`${client} has an operation under way already`);
    this.#pending.set(client, pending);
    const call = { client, input: steps.map(inputOf), callAt: pending.callAt };
    this.#history.invoke(call);
    this.#cluster.request(client, method, args, (outcome) => {
      this.#pending.delete(client);
      const isTransaction = method === 'transact';
      if (onComplete) this.#cluster.after(0, onComplete);
      const mayReject = this.#rejectableClients.delete(client) || this.mayRefuse;
      if (!outcome.ok && isTransaction && mayReject) {
        // A rejected transaction may take effect at any time. Its client continues, so it stays
        // pending in a session of its own.
        this.#history.discard(call);
        this.#history.invoke({ ...call, client: `${client}/${this.#rejectedCount++}` });
        return;
      }
      const values = outcome.ok ? valuesOf(outcome.value) : undefined;
      const isValid =
        values?.length === steps.length &&
        steps.every(({ kind }, i) => (kind === 'get') === (typeof values[i] === 'string'));
      this.#cluster.check(
        isValid,
        clauses.noResult,
        `${client}: ${formatSteps(steps)} ${outcome.ok ? `resolved to ${JSON.stringify(outcome.value)}` : `was rejected with ${outcome.error}${outcome.where}`}`,
      );
      if (steps.some(({ kind }) => kind === 'append'))
        expectLogged(this.#cluster, pending, formatSteps(steps));
      const returnAt = this.#cluster.nowMs;
      const at = outcome.ok && isTransaction ? (outcome.value as Committed).at : undefined;
      const results = values as CompletedTransaction['values'];
      this.completed.push({ ...pending, values: results, returnAt, at });
      this.#history.complete(call, outputOf(call.input, results));
    });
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

  /** Waits for all operations, including those that completion callbacks start. */
  settle(withinMs = ANSWER_WITHIN_MS): void {
    do this.#wait(withinMs, [...this.#pending.keys()]);
    while (this.#pending.size > 0);
  }

  #wait(withinMs: number, clients: readonly NodeId[]): void {
    const isPending = (client: NodeId) => this.#pending.has(client);
    this.#cluster.runUntil(() => !clients.some(isPending), withinMs);
    const pending = clients.flatMap((client) => this.#pending.get(client) ?? []);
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
    runClosedLoop(this.#cluster, clients, { ms, startWithinMs: 30 }, (client, next) => {
      if (this.isBusy(client)) return;
      const chosenKeys = rng.shuffle(keys).slice(0, rng.int(2, 3));
      const isReader = rng.chance(0.25);
      const steps = chosenKeys.map((key): Step => {
        return isReader || rng.chance(0.4) ? { kind: 'get', key } : this.newAppendStep(key);
      });
      this.transact(client, steps, () => this.#cluster.after(rng.int(1, 60), next));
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
