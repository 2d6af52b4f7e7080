/** The workload: it calls the student's client and records the history. */

import {
  type Client,
  type Cluster,
  driverOf,
  kv as model,
  type NodeId,
  randomName,
  type Sequence,
  sortNodes,
  type Task,
} from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder } from '../../kit/history.ts';
import { raftLeaders } from '../../kit/raft-leaders.ts';
import { failWithoutLeader } from '../../kit/state-machines.ts';
import { argsOf } from '../../kit/store-calls.ts';
import { hasWritten, resultOf } from '../../kit/store-results.ts';
import type { LogIndex, Operation, Result } from '../contract.ts';
import { clauses } from './clauses.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import type { KvRaftContract, ServerState } from './types.ts';

const ELECTION_WITHIN_MS = 4000;

interface PendingCall {
  readonly client: NodeId;
  readonly input: Operation;
  readonly callAt: number;
  /** The highest index that any server had applied at the invocation. */
  readonly appliedAtCall: LogIndex;
}

export function describeOperation(input: Operation): string {
  switch (input.kind) {
    case 'get':
      return `get ${input.key}`;
    case 'cas':
      return `cas ${input.key} from ${JSON.stringify(input.from)} to ${JSON.stringify(input.to)}`;
    default:
      return `${input.kind} ${input.key} ${JSON.stringify(input.value)}`;
  }
}

export class KvWorkload {
  readonly #cluster: Cluster<KvRaftContract>;
  readonly #history: HistoryRecorder<PendingCall, Result>;
  /** Random key names, which a submission cannot know in advance. */
  readonly keys: readonly [string, string, string, string];
  #lastValue: number;
  #highestApplied: LogIndex = 0;

  constructor(cluster: Cluster<KvRaftContract>) {
    this.#cluster = cluster;
    this.#history = new HistoryRecorder(cluster);
    const key = (name: string) => randomName(cluster, name);
    this.keys = [key('x'), key('y'), key('z'), key('w')];
    this.#lastValue = cluster.rng.int(100, 400);
    cluster.onEmit((_node, name, value) => {
      if (name === 'applied') this.#highestApplied = Math.max(this.#highestApplied, value.index);
    });
  }

  /** How many operations have ended. */
  get completedCount(): number {
    return this.#history.completed.length;
  }

  /** How long the operations that have ended took, in milliseconds. */
  get latenciesMs(): readonly number[] {
    return this.#history.completed.map(({ callAt, returnAt }) => returnAt - callAt);
  }

  /** The keys of the operations that have ended. */
  get usedKeys(): readonly string[] {
    return [...new Set(this.#history.completed.map(({ input }) => input.key))];
  }

  /** The highest index that any server has applied. */
  get highestApplied(): LogIndex {
    return this.#highestApplied;
  }

  isBusy(client: NodeId): boolean {
    return this.#pendingOf([client]).length > 0;
  }

  /** A unique token. Among the first 600, none is a substring of another. */
  newValue(): string {
    return `${++this.#lastValue}.`;
  }

  get(client: NodeId, key: string): void {
    this.invoke(client, { kind: 'get', key });
  }

  put(client: NodeId, key: string, value = this.newValue()): void {
    this.invoke(client, { kind: 'put', key, value });
  }

  append(client: NodeId, key: string, value = this.newValue()): void {
    this.invoke(client, { kind: 'append', key, value });
  }

  invoke(node: NodeId, input: Operation): Task<Result> {
    return driverOf(this.#cluster).start(node, (client) => this.perform(client, input));
  }

  /** Makes one call, checks its result, and records it. */
  *perform(client: Client, input: Operation): Sequence<Result> {
    const [callAt, callId] = [this.#cluster.nowMs, client.nextCallId];
    const call = {
      client: client.node,
      callId,
      input,
      callAt,
      appliedAtCall: this.#highestApplied,
    };
    this.#history.invoke(call);
    const value = yield* client.call(input.kind, ...argsOf(input));
    const description = `${client.node}: ${describeOperation(input)}`;
    const result = resultOf(this.#cluster, input.kind, value, description);
    if (hasWritten(input.kind, result)) this.#expectLogged(call);
    this.#history.complete(call, result);
    return result;
  }

  /** An entry proposed after the invocation has a higher index than any applied before it. */
  #expectLogged({ client, input, callAt, appliedAtCall }: PendingCall): void {
    this.#cluster.check(
      this.#highestApplied > appliedAtCall,
      clauses.notLogged,
      `${client} was told at ${formatSeconds(this.#cluster.nowMs)} that its ${describeOperation(input)} is done, and since it asked, at ${formatSeconds(callAt)}, no server has applied anything`,
    );
  }

  /** Invokes one operation and waits for its result, while other clients keep running. */
  callAndWait(client: NodeId, input: Operation, withinMs = ANSWER_WITHIN_MS): Result {
    // The checker treats an operation that begins at the instant another ends as concurrent.
    this.#cluster.run(1);
    const task = this.invoke(client, input);
    this.#cluster.runUntil(() => task.status === 'done', withinMs);
    return task.result ?? this.#failUnanswered([client], withinMs);
  }

  getAndWait(client: NodeId, key: string): string {
    return this.callAndWait(client, { kind: 'get', key }).value ?? '';
  }

  /** Puts a new value, waits for the completion, and returns the value. */
  putAndWait(client: NodeId, key: string): string {
    return this.#writeAndWait(client, 'put', key);
  }

  appendAndWait(client: NodeId, key: string): string {
    return this.#writeAndWait(client, 'append', key);
  }

  #writeAndWait(client: NodeId, kind: 'put' | 'append', key: string): string {
    const value = this.newValue();
    this.callAndWait(client, { kind, key, value });
    return value;
  }

  /** Waits until all operations have ended. */
  settle(withinMs = ANSWER_WITHIN_MS): void {
    this.settleClients(this.#cluster.clients, withinMs);
  }

  /** Waits until the operations of these clients have ended. */
  settleClients(clients: readonly NodeId[], withinMs = ANSWER_WITHIN_MS): void {
    if (!this.#cluster.runUntil(() => this.#pendingOf(clients).length === 0, withinMs))
      this.#failUnanswered(clients, withinMs);
    this.#cluster.run(1);
  }

  #pendingOf(clients: readonly NodeId[]): PendingCall[] {
    return [...this.#history.pending].filter(({ client }) => clients.includes(client));
  }

  #failUnanswered(clients: readonly NodeId[], withinMs: number): never {
    const pending = this.#pendingOf(clients);
    const [first] = pending;
    const description = first
      ? `${first.client}: ${describeOperation(first.input)}, since ${formatSeconds(first.callAt)}`
      : '';
    const stage =
      this.leader() === undefined
        ? 'no server leads'
        : 'a server leads, but the client has no answer';
    return this.#cluster.violate(
      clauses.noAnswer,
      `${pending.length} open for ${withinMs} ms, the first is ${description}: ${stage}; ${this.describe()}${first ? this.#cluster.describeSilence(first.client) : ''}`,
      { hint: this.#explainUnanswered(first) },
    );
  }

  #explainUnanswered(call: PendingCall | undefined): string {
    if (call === undefined || this.#cluster.describeSilence(call.client) !== '')
      return 'the client has stopped asking: what does it wait for, and for how long?';
    if (call.input.kind === 'get')
      return 'does the client get to the leader, and what does a get wait for there?';
    return this.#highestApplied > call.appliedAtCall
      ? 'entries were applied meanwhile: does the client get to the leader, and who answers it once its entry is applied?'
      : 'nothing was applied meanwhile: does the client get to the leader, and does that propose its request?';
  }

  /**
   * Runs each client in a closed loop on the first `keyCount` keys for `ms`. Writes use unique
   * tokens, so that a get reveals which puts and appends it has seen.
   */
  runRandomClients(
    ms: number,
    {
      clients = this.#cluster.clients,
      keyCount = 2,
      readShare = 0.4,
    }: { clients?: readonly NodeId[]; keyCount?: number; readShare?: number } = {},
  ): void {
    const { rng } = this.#cluster;
    driverOf(this.#cluster).repeat(clients, { forMs: ms, thinkMs: [1, 40] }, (client) => {
      const key = rng.pick(this.keys.slice(0, keyCount));
      if (rng.chance(readShare)) return this.perform(client, { kind: 'get', key });
      const kind = rng.chance(0.2) ? 'put' : 'append';
      return this.perform(client, { kind, key, value: this.newValue() });
    });
    this.#cluster.run(ms);
  }

  state(node: NodeId): ServerState | undefined {
    return this.#cluster.inspect(node);
  }

  /** The running leader of the highest term among `nodes`. */
  leader(nodes: readonly NodeId[] = this.#cluster.nodes): NodeId | undefined {
    return raftLeaders(this.#cluster).among(nodes);
  }

  awaitLeader(nodes: readonly NodeId[] = this.#cluster.nodes): NodeId {
    this.#cluster.runUntil(() => this.leader(nodes) !== undefined, ELECTION_WITHIN_MS);
    const leader = this.leader(nodes);
    if (leader !== undefined) return leader;
    const evidence = `no leader among ${sortNodes(nodes).join(',')} for ${ELECTION_WITHIN_MS} ms; ${this.describe(nodes)}`;
    return failWithoutLeader(this.#cluster, evidence);
  }

  /** Checks the whole history, with pending operations as indeterminate. */
  expectLinearizable(): void {
    this.#cluster.expectLinearizable(model, this.#history.operations);
  }

  describe(nodes: readonly NodeId[] = this.#cluster.nodes): string {
    const states = nodes
      .map((node) => {
        if (!this.#cluster.isUp(node)) return `${node} down`;
        const state = this.state(node);
        if (state === undefined) return `${node} silent`;
        return `${node} ${state.role} t${state.term} applied ${state.applied}/${state.lastLogIndex}`;
      })
      .join(', ');
    return states + this.#cluster.describeSilence(...nodes);
  }
}

/** The workload of a run, created on first use. */
export function kvWorkload(cluster: Cluster<KvRaftContract>): KvWorkload {
  return cluster.state('kv', () => new KvWorkload(cluster));
}
