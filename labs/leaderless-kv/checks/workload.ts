/** The workload: it makes the calls of a scenario and checks each result as soon as it arrives. */

import type { Cluster, NodeId } from 'faultlab';
import { expectResolved } from '../../kit/clients.ts';
import { formatSeconds } from '../../kit/format.ts';
import { ANSWER_MS, type Level } from '../contract.ts';
import { type Call, describeCall, type Get, KeyHistory, type Put } from './history.ts';
import { checkQuorum } from './invariants.ts';
import { preferenceListOf } from './placement.ts';
import { SCRIPTED } from './seeds.ts';
import type { LeaderlessContract } from './types.ts';

/** A node counts as reachable when it has been running for this long. */
export const BOOT_MS = 100;
const VALUE_WORDS = ['fig', 'tea', 'jam', 'egg', 'oil', 'nut', 'pie', 'rye'];

interface PutOptions {
  /** The get whose context is passed. @default none */
  readonly basedOn?: Get | undefined;
  readonly isDelete?: boolean;
}

export class Workload {
  readonly histories = new Map<string, KeyHistory>();
  /** The nodes that have lost a disk. */
  readonly wiped = new Set<NodeId>();
  /** Set by scenarios in which a sloppy call has no reason to use fallback nodes. */
  areOwnersReachable = false;
  /** Untyped, because methods are called by name and their results are validated at run time. */
  readonly #cluster: Cluster;
  #valueCount = 0;

  constructor(cluster: Cluster<LeaderlessContract>) {
    this.#cluster = cluster;
  }

  historyOf(key: string): KeyHistory {
    const history = this.histories.get(key) ?? new KeyHistory();
    this.histories.set(key, history);
    return history;
  }

  /** Puts a new value and waits until the put succeeds. */
  put(...args: Parameters<Workload['beginPut']>): Put {
    return this.expectSuccess([this.beginPut(...args)])[0] as Put;
  }

  /** Gets a key and waits until the get succeeds. */
  get(node: NodeId, key: string, level: Level): Get {
    return this.expectSuccess([this.beginGet(node, key, level)])[0] as Get;
  }

  /** A read-modify-write: a get, and a put with its context. */
  update(node: NodeId, key: string, level: Level, { isDelete = false } = {}): Put {
    return this.put(node, key, level, { basedOn: this.get(node, key, level), isDelete });
  }

  beginPut(node: NodeId, key: string, level: Level, { basedOn, isDelete }: PutOptions = {}): Put {
    const value = isDelete ? null : `${this.#cluster.draw.pick(VALUE_WORDS)}-${++this.#valueCount}`;
    const put = this.historyOf(key).add(
      this.#newInvocation(node, key, level),
      value,
      basedOn?.values ?? [],
    );
    this.#request(put, [key, value, basedOn?.context ?? '', level]);
    return put;
  }

  beginGet(node: NodeId, key: string, level: Level): Get {
    const get: Get = {
      ...this.#newInvocation(node, key, level),
      kind: 'get',
      values: [],
      context: '',
      isAfterWipe: this.wiped.has(node),
    };
    this.#request(get, [key, level]);
    return get;
  }

  /** Waits until these calls have resolved, successfully or not. */
  awaitAll(calls: readonly Call[]): void {
    const cluster = this.#cluster;
    for (const call of calls) {
      const dueMs = call.callAtMs + ANSWER_MS + 1;
      cluster.runUntil(() => call.answer !== undefined, Math.max(0, dueMs - cluster.nowMs));
      if (call.answer === undefined || call.answer.atMs > dueMs)
        cluster.fail({
          kind: 'liveness',
          ruleId: 'no-answer',
          rule: 'Every call resolves within 2 s (contract, ANSWER_MS)',
          evidence: `${describeCall(call)} began at ${formatSeconds(call.callAtMs)}, and had no answer 2 s later`,
          lookAt: 'what does this call wait for, and what ends the wait if that never comes?',
        });
    }
    // Advance the clock, so that the next call begins strictly after these have ended.
    cluster.run(1);
  }

  /** Waits until these calls have resolved, and checks that all succeeded. */
  expectSuccess<SomeCall extends Call>(calls: readonly SomeCall[]): readonly SomeCall[] {
    this.awaitAll(calls);
    const failed = calls.find(({ answer }) => !answer?.ok);
    if (failed === undefined) return calls;
    const tookMs = Math.round((failed.answer?.atMs ?? 0) - failed.callAtMs);
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'refused',
      rule: 'A call succeeds if its node can reach enough nodes for its level (handout, The contract)',
      evidence: `${describeCall(failed)} began at ${formatSeconds(failed.callAtMs)}, and gave up after ${tookMs} ms`,
      lookAt: 'whom does this node ask, how many answers does it need, and does it count its own?',
    });
  }

  #newInvocation(node: NodeId, key: string, level: Level) {
    const effectiveLevel = level === 'sloppy' && this.areOwnersReachable ? 'quorum' : level;
    return { node, key, level, effectiveLevel, callAtMs: this.#cluster.nowMs };
  }

  #request(call: Call, args: readonly unknown[]): void {
    const cluster = this.#cluster;
    const list = preferenceListOf(cluster, call.key);
    cluster.request(call.node, call.kind, args, (outcome) => {
      const rule = 'A call resolves; it never rejects (contract, ReplicaLike)';
      this.#record(call, expectResolved(cluster, outcome, describeCall(call), rule));
      if (!call.answer?.ok) return;
      const failure =
        checkQuorum(cluster, call, list) ??
        (call.kind === 'get' && this.historyOf(call.key).check(call));
      if (failure) cluster.fail(failure);
    });
  }

  #record(call: Call, result: unknown): void {
    const { ok, values, context } = (result ?? {}) as Record<string, unknown>;
    const hasValues =
      typeof context === 'string' &&
      Array.isArray(values) &&
      values.every((value) => typeof value === 'string');
    if (typeof ok !== 'boolean' || (ok && call.kind === 'get' && !hasValues))
      this.#cluster.fail({
        kind: 'contract',
        ruleId: 'malformed',
        rule: 'A get resolves to a GetResult, and a put to a PutResult (contract)',
        evidence: `${describeCall(call)} resolved to ${JSON.stringify(result)?.slice(0, 200)}`,
        lookAt: 'which member is missing, or has another type?',
      });
    call.answer = { atMs: this.#cluster.nowMs, ok: ok === true };
    if (ok && call.kind === 'get') Object.assign(call, { values, context });
  }
}

export const workloadOf = (cluster: Cluster<LeaderlessContract>) =>
  cluster.state('clients', () => new Workload(cluster));

/** The `run` and `seeds` of a scripted scenario, which begins once all nodes have booted. */
export const scriptedScenario = (
  run: (cluster: Cluster<LeaderlessContract>, workload: Workload) => void,
) => ({
  seeds: SCRIPTED,
  run(cluster: Cluster<LeaderlessContract>) {
    cluster.run(BOOT_MS);
    run(cluster, workloadOf(cluster));
  },
});
