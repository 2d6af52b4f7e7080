/**
 * The key-value workload: it calls `get` and `put` through the student's client and records the
 * history. It runs in callbacks of virtual time, so nothing happens until a scenario advances the
 * clock.
 */

import {
  type Actions,
  type Cluster,
  clientsOf,
  type Draw,
  type NodeId,
  type NodeIds,
  randomName,
  type StepOf,
  versionedKv,
} from 'faultlab';
import { lastCallsOf } from '../../kit/calls.ts';
import { expectResolved } from '../../kit/clients.ts';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder } from '../../kit/history.ts';
import type { GetResult, PutResult, Version } from '../contract.ts';
import type { KvServerContract } from './types.ts';

/** A get or put ends within this time on a network that lets messages through. */
export const ANSWER_WITHIN_MS = 3000;

const NEVER_REJECTS = 'A get and a put resolve; they never reject (contract, Kv)';

export type Input =
  | { readonly kind: 'get'; readonly key: string }
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly value: string;
      readonly version: Version;
    };

type Result = GetResult | PutResult;

interface PendingCall {
  readonly node: NodeId;
  /** The client's name in the history: the node, or `c4.2` for its second concurrent call. */
  readonly client: string;
  readonly input: Input;
  readonly callAt: number;
}

export function describeInput(input: Input): string {
  return input.kind === 'get'
    ? `get ${input.key}`
    : `put ${input.key}=${input.value} at version ${input.version}`;
}

export class KvWorkload {
  /** Untyped, because methods are called by name and their results are validated at run time. */
  readonly #cluster: Cluster;
  readonly #history: HistoryRecorder<PendingCall, Result>;
  /** The last version that each client saw of each key. */
  readonly #seenVersions = new Map<string, Version>();
  #valueCount = 0;

  constructor(cluster: Cluster<KvServerContract>) {
    this.#cluster = cluster;
    this.#history = new HistoryRecorder(cluster);
  }

  /** How many calls have ended. */
  get completedCount(): number {
    return this.#history.completed.length;
  }

  get(client: NodeId, key: string, then?: (result: GetResult) => void): void {
    this.call(client, { kind: 'get', key }, (result) => then?.(result as GetResult));
  }

  put(
    client: NodeId,
    key: string,
    version: Version,
    then?: (result: PutResult) => void,
    value = this.newValue(),
  ): void {
    const input = { kind: 'put', key, value, version } as const;
    this.call(client, input, (result) => then?.(result));
  }

  /** A value that is unique in this run. */
  newValue(): string {
    return randomName(this.#cluster, `v${++this.#valueCount}`);
  }

  call(client: NodeId, input: Input, then: (result: Result) => void): void {
    const args = input.kind === 'get' ? [input.key] : [input.key, input.value, input.version];
    const call: PendingCall = {
      node: client,
      client: this.#pendingCount(client) === 0 ? client : `${client}.2`,
      input,
      callAt: this.#cluster.nowMs,
    };
    this.#history.invoke(call);
    this.#cluster.request(client, input.kind, args, (outcome) => {
      const what = `${client}: ${describeInput(input)}`;
      const result = expectResolved(this.#cluster, outcome, what, NEVER_REJECTS) as Result;
      this.#expectValidResult(client, input, result);
      if (!result.ok && result.error === 'maybe') this.#history.completeIndeterminate(call, result);
      else this.#history.complete(call, result);
      this.#cluster.after(0, () => then(result));
    });
  }

  #expectValidResult(client: NodeId, input: Input, result: Result): void {
    const isValid =
      result?.ok === true
        ? Number.isInteger(result.version) && (input.kind === 'put' || 'value' in result)
        : result?.ok === false && ['no-key', 'version', 'maybe'].includes(result.error);
    this.#cluster.expect(isValid, {
      kind: 'contract',
      ruleId: 'unknown-result',
      rule: 'A get and a put resolve to what the contract allows (contract, GetResult, PutResult)',
      evidence: `${client}: ${describeInput(input)} resolved to ${JSON.stringify(result)}`,
      lookAt: 'which of the results in the contract was this meant to be, and where was it made?',
    });
  }

  /** Waits until all calls are answered. */
  settle(
    withinMs = ANSWER_WITHIN_MS,
    lookAt = 'what does the client do when no reply comes?',
  ): void {
    const { nowMs } = this.#cluster;
    if (this.#cluster.runUntil(() => this.#history.pending.size === 0, withinMs)) {
      this.#cluster.run(1); // lets the completion callbacks run
      return;
    }
    const [first] = this.#history.pending;
    const otherCount = this.#history.pending.size - 1;
    const others =
      otherCount === 0
        ? ''
        : `, and ${otherCount} more ${otherCount === 1 ? 'call is' : 'calls are'} open`;
    const silence = first === undefined ? '' : this.#cluster.describeSilence(first.node);
    const since = first === undefined ? '' : `, since ${formatSeconds(first.callAt)}`;
    const what = first === undefined ? '' : `${first.client}: ${describeInput(first.input)}`;
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-answer',
      rule: 'Every call ends once the network lets messages through (contract, Kv)',
      evidence: `at ${formatSeconds(nowMs + withinMs)} no answer to ${what}${since}${others}${silence}`,
      lookAt,
      picture: lastCallsOf(this.#cluster, first?.node),
    });
  }

  /** How many calls of a client are pending. */
  #pendingCount(client: NodeId): number {
    return [...this.#history.pending].filter(({ node }) => node === client).length;
  }

  /**
   * The client gets a key, or puts it at the version that it saw last, so that some puts conflict.
   * Does nothing if the client is paused or already has `atOnce` calls pending.
   */
  startOperation(client: NodeId, kind: 'get' | 'put', key: string, atOnce = 1): void {
    if (this.#pendingCount(client) >= atOnce || this.#cluster.isPaused(client)) return;
    const slot = `${client} ${key}`;
    if (kind === 'get') {
      this.get(client, key, (result) => {
        this.#seenVersions.set(slot, result.ok ? result.version : 0);
      });
    } else {
      this.put(client, key, this.#seenVersions.get(slot) ?? 0, (result) => {
        if (result.ok) this.#seenVersions.set(slot, result.version);
      });
    }
  }

  /** Checks the whole history, with pending calls as indeterminate. */
  expectLinearizable(): void {
    this.#cluster.expectLinearizable(versionedKv, this.#history.operations);
  }

  /**
   * Rules out a client that stays safe by refusing everything: on a healthy network, each client in
   * turn must be able to get a key and put it at that version.
   */
  expectPuts(): void {
    const key = randomName(this.#cluster, 'k1');
    for (const client of this.#cluster.clients) {
      let answer: PutResult | undefined;
      let version: Version = 0;
      this.get(client, key, (result) => {
        version = result.ok ? result.version : 0;
        this.put(client, key, version, (put) => {
          answer = put;
        });
      });
      this.#cluster.runUntil(() => answer !== undefined, ANSWER_WITHIN_MS);
      this.#cluster.expect(answer?.ok === true, {
        kind: 'liveness',
        ruleId: 'no-puts',
        rule: 'A put that names the current version happens (contract, Kv.put)',
        evidence: `${client}, on its own, saw ${key} at version ${version} and put it at that version; the answer was ${JSON.stringify(answer) ?? `none, within ${ANSWER_WITHIN_MS} ms`}`,
      });
    }
  }

  /** Checks that no put resolved to `maybe`. Valid only if no message was lost. */
  expectNoMaybe(): void {
    const [first] = this.#history.completed.filter(({ outcome }) => outcome === 'unknown');
    this.#cluster.expect(first === undefined, {
      kind: 'safety',
      ruleId: 'needless-maybe',
      rule: 'maybe is allowed only when the answer cannot be known (contract, Kv.put)',
      evidence: `nothing was lost, and ${first?.client} was told maybe for ${first && describeInput(first.input)}`,
      lookAt: 'after which replies is there still any doubt?',
    });
  }
}

interface OperationStep {
  readonly client: NodeId;
  readonly kind: 'get' | 'put';
  /** A placeholder such as `k1`, which `randomName` maps to the key of this run. */
  readonly key: string;
  readonly atOnce: number;
}

export const actions = {
  ask: (cluster, { client, kind, key, atOnce }: OperationStep) =>
    kvWorkload(cluster).startOperation(client, kind, randomName(cluster, key), atOnce),
} satisfies Actions;

/** Draws calls as steps of a plan, so that a failing run can be shrunk. */
export function drawOperations(
  [draw, ids]: readonly [Draw, NodeIds],
  { keys, durationMs, atOnce = 1 }: { keys: number; durationMs: number; atOnce?: 1 | 2 },
): StepOf<typeof actions>[] {
  const steps: StepOf<typeof actions>[] = [];
  const clients = clientsOf(ids);
  // Each client gets a step about every 25 ms.
  for (let atMs = 1; atMs < durationMs; atMs += draw.int(1, Math.ceil(50 / clients.length))) {
    const client = draw.pick(clients);
    const kind = draw.pick(['get', 'put'] as const);
    steps.push({ atMs, do: 'ask', client, kind, key: `k${draw.int(1, keys)}`, atOnce });
  }
  return steps;
}

/** The key-value workload of a run, created on first use. */
export function kvWorkload(cluster: Cluster<KvServerContract>): KvWorkload {
  return cluster.state('kv', () => new KvWorkload(cluster));
}
