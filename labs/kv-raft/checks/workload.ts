/**
 * The workload: it calls the student's client, records the history, and waits for the servers to
 * converge. It runs in callbacks of virtual time, so nothing happens until a scenario advances the
 * clock.
 */

import { type Cluster, kv as model, type NodeId, randomName, whyNotConverged } from 'faultlab';
import { awaitResult, expectResolved, runClosedLoop } from '../../kit/clients.ts';
import { powerFailure } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder } from '../../kit/history.ts';
import { leaderAmong } from '../../kit/nodes.ts';
import { failWithoutLeader, type ReplicaState } from '../../kit/state-machines.ts';
import { hasWritten, resultOf } from '../../kit/store-results.ts';
import type { LogIndex, Operation, Result } from '../contract.ts';
import type { KvRaftContract } from './types.ts';

/** Long enough for an election with split votes and a few attempts by the client. */
export const ANSWER_WITHIN_MS = 6000;
const ELECTION_WITHIN_MS = 4000;
const CONVERGE_WITHIN_MS = 3000;
/** How long the grader waits to confirm that an isolated leader does not answer a put. */
const ISOLATION_MS = 100;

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
      return `cas ${input.key} from "${input.from}" to "${input.to}"`;
    default:
      return `${input.kind} ${input.key} "${input.value}"`;
  }
}

const argsOf = (input: Operation): string[] => Object.values(input).slice(1);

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
    this.#lastValue = cluster.draw.int(100, 400);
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

  /** The clients that are running. A shrunk run omits some. */
  get #clients(): readonly NodeId[] {
    return this.#cluster.clients.filter((client) => this.#cluster.isUp(client));
  }

  isBusy(client: NodeId): boolean {
    return [...this.#history.pending].some((call) => call.client === client);
  }

  /** A unique token. No token is a substring of another. */
  newValue(): string {
    return `${++this.#lastValue}.`;
  }

  get(client: NodeId, key: string, then?: (result: Result) => void): void {
    this.invoke(client, { kind: 'get', key }, then);
  }

  put(client: NodeId, key: string, value = this.newValue(), then?: () => void): void {
    this.invoke(client, { kind: 'put', key, value }, then);
  }

  append(client: NodeId, key: string, value = this.newValue(), then?: () => void): void {
    this.invoke(client, { kind: 'append', key, value }, then);
  }

  invoke(client: NodeId, input: Operation, then?: (result: Result) => void): void {
    const call: PendingCall = {
      client,
      input,
      callAt: this.#cluster.nowMs,
      appliedAtCall: this.#highestApplied,
    };
    this.#history.invoke(call);
    // The method is chosen at run time, and its result is validated below.
    const untyped: Cluster = this.#cluster;
    untyped.request(client, input.kind, argsOf(input), (outcome) => {
      const what = `${client}: ${describeOperation(input)}`;
      const value = expectResolved(this.#cluster, outcome, what);
      const result = resultOf(this.#cluster, input.kind, value, what);
      if (hasWritten(input.kind, result)) this.#expectLogged(call);
      this.#history.complete(call, result);
      if (then) this.#cluster.after(0, () => then(result));
    });
  }

  /** An entry proposed after the invocation has a higher index than any applied before it. */
  #expectLogged({ client, input, callAt, appliedAtCall }: PendingCall): void {
    this.#cluster.expect(this.#highestApplied > appliedAtCall, {
      kind: 'safety',
      ruleId: 'not-logged',
      rule: 'What changes the state comes out of the log: a write is answered once its entry has been applied (handout, The contract)',
      evidence: `${client} was told at ${formatSeconds(this.#cluster.nowMs)} that its ${describeOperation(input)} is done, and since it asked, at ${formatSeconds(callAt)}, no server has applied anything`,
      lookAt: 'who decided that it was done, and what had become of its entry by then?',
    });
  }

  /** Invokes one operation and waits for its result, while other clients keep running. */
  callAndWait(client: NodeId, input: Operation, withinMs = ANSWER_WITHIN_MS): Result {
    const start = (then: (result: Result) => void) => this.invoke(client, input, then);
    return awaitResult(this.#cluster, withinMs, start) ?? this.#failUnanswered(withinMs);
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
    if (this.#cluster.runUntil(() => this.#history.pending.size === 0, withinMs)) {
      this.#cluster.run(1); // lets the completion callbacks run
      return;
    }
    this.#failUnanswered(withinMs);
  }

  #failUnanswered(withinMs: number): never {
    const [first] = this.#history.pending;
    const what = first
      ? `${first.client}: ${describeOperation(first.input)}, since ${formatSeconds(first.callAt)}`
      : '';
    const stage =
      this.leader() === undefined
        ? 'no server leads'
        : 'a server leads, but the client has no answer';
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-answer',
      rule: 'Every operation ends while a majority of the servers can be reached (contract, Kv)',
      evidence: `${this.#history.pending.size} open for ${withinMs} ms, the first is ${what}: ${stage}; ${this.describe()}${first ? this.#cluster.describeSilence(first.client) : ''}`,
      lookAt: this.#explainUnanswered(first),
    });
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
    const { draw } = this.#cluster;
    runClosedLoop(this.#cluster, clients, { ms }, (client, next) => {
      if (this.isBusy(client)) return;
      const key = draw.pick(this.keys.slice(0, keyCount));
      const scheduleNext = () => this.#cluster.after(draw.int(1, 40), next);
      if (draw.chance(readShare)) this.get(client, key, scheduleNext);
      else if (draw.chance(0.2)) this.put(client, key, this.newValue(), scheduleNext);
      else this.append(client, key, this.newValue(), scheduleNext);
    });
    this.#cluster.run(ms);
  }

  state(node: NodeId): ReplicaState | undefined {
    return this.#cluster.inspect(node);
  }

  /** The running leader of the highest term among `nodes`. */
  leader(nodes: readonly NodeId[] = this.#cluster.nodes): NodeId | undefined {
    return leaderAmong(this.#cluster, nodes);
  }

  awaitLeader(nodes: readonly NodeId[] = this.#cluster.nodes): NodeId {
    this.#cluster.runUntil(() => this.leader(nodes) !== undefined, ELECTION_WITHIN_MS);
    const leader = this.leader(nodes);
    if (leader !== undefined) return leader;
    const evidence = `no leader among ${nodes.join(',')} for ${ELECTION_WITHIN_MS} ms; ${this.describe(nodes)}`;
    return failWithoutLeader(this.#cluster, evidence);
  }

  /**
   * Ends every scenario: checks that all operations complete, the servers converge, and the history
   * is linearizable, including a final get of each key. The last client does these reads, because
   * it has done little else and cannot answer from a cache.
   */
  finish(): void {
    this.settle();
    const keys = [...new Set(this.#history.completed.map(({ input }) => input.key))];
    const reader = this.#clients.at(-1) as NodeId;
    const read = () =>
      new Map(keys.map((key) => [key, this.callAndWait(reader, { kind: 'get', key }).value ?? '']));
    // Take the server that answers as the leader, whatever `inspect()` reports.
    let leader: NodeId | undefined;
    this.#cluster.filter((message) => {
      if (message.kind === 'reply' && message.to === reader) leader = message.from;
      return undefined;
    });
    const finalValues = read();
    this.#cluster.filter(undefined);
    this.expectConverged();
    this.expectLinearizable();
    this.#expectDumpMatches(finalValues);
    this.#expectDurable(leader ?? this.awaitLeader(), finalValues, read);
  }

  /** Checks that `dump()` agrees with what clients read. */
  #expectDumpMatches(finalValues: ReadonlyMap<string, string>): void {
    const [node = ''] = this.#cluster.nodes;
    const dump = this.#cluster.invoke(node, 'dump') ?? {};
    for (const [key, value] of finalValues)
      this.#cluster.expect((dump[key] ?? '') === value, {
        kind: 'contract',
        ruleId: 'not-held',
        rule: 'dump() returns the keys as applied (contract, StateMachine)',
        evidence: `the last get of ${key} gave "${value}", and ${node} holds "${dump[key] ?? ''}" there`,
        lookAt: 'from where did the client get this value?',
      });
  }

  /**
   * Checks that acknowledged writes are durable on a majority: an isolated leader answers nobody,
   * and after a power failure everything is still there without that leader's disk.
   */
  #expectDurable(
    leader: NodeId,
    finalValues: ReadonlyMap<string, string>,
    read: () => ReadonlyMap<string, string>,
  ): void {
    const [writer = ''] = this.#clients;
    const { nodes, clients } = this.#cluster;
    const others = [...nodes, ...clients].filter((node) => node !== leader && node !== writer);
    this.#cluster.partition([leader, writer], others);
    const [key] = this.keys;
    const value = this.newValue();
    const applied = this.#highestApplied;
    this.put(writer, key, value);
    this.#cluster.run(ISOLATION_MS);
    this.#cluster.expect(this.isBusy(writer), {
      kind: 'safety',
      ruleId: 'minority-answered',
      rule: 'Without a majority nothing is committed, so nothing is answered (Raft §8)',
      evidence: `${leader} reaches no other server, and ${writer} was told that its put of ${key} is done; meanwhile Raft has applied up to index ${this.#highestApplied}, from ${applied}`,
      lookAt:
        'on how many disks was the entry when Raft applied it? (--with-reference raft tests on the reference solution)',
    });
    powerFailure(this.#cluster, leader);
    this.#cluster.heal();
    this.#cluster.note(`the power fails, and ${leader}, which led, stays down`);
    this.settle();
    const expected = new Map(finalValues).set(key, value);
    for (const [name, actual] of read())
      this.#cluster.expect(expected.get(name) === actual, {
        kind: 'safety',
        ruleId: 'not-kept',
        rule: 'What was answered is on the disks of a majority, and outlives a power failure (Raft §5.1, §5.3)',
        evidence: `${name} was "${expected.get(name)}" before the power of all servers failed; without ${leader}, which led, it is "${actual}"`,
        lookAt: 'on how many disks was the entry when its client was answered?',
      });
  }

  /** Checks the whole history, with pending operations as indeterminate. */
  expectLinearizable(): void {
    this.#cluster.expectLinearizable(model, this.#history.operations);
  }

  expectConverged(nodes: readonly NodeId[] = this.#cluster.nodes): void {
    const states = () => new Map(nodes.map((node) => [node, this.#cluster.invoke(node, 'dump')]));
    const isConverged = () => whyNotConverged(states()) === undefined;
    this.#cluster.runUntil(isConverged, CONVERGE_WITHIN_MS);
    this.#cluster.expect(isConverged(), {
      kind: 'liveness',
      ruleId: 'not-converged',
      rule: 'Connected servers that are asked nothing come to one state (Raft §2)',
      evidence: `after ${CONVERGE_WITHIN_MS} ms: ${whyNotConverged(states())}; ${this.describe(nodes)}`,
      lookAt: 'what happens to the entries that a server applies while nobody waits for them?',
    });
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
