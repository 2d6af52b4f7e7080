/**
 * The programs that use the key-value server: they call `get` and `put` through the student's
 * client, and record what they asked and what they were told. All of it runs in callbacks of virtual
 * time; nothing happens unless a scenario lets time pass.
 */
import {
  type Actions,
  type Cluster,
  clientsOf,
  type Draw,
  type NodeId,
  type NodeIds,
  type Operation,
  randomName,
  type StepOf,
  versionedKv,
} from 'faultlab';
import { lastCallsOf } from '../kit/calls.ts';
import { resolved } from '../kit/clients.ts';
import { s } from '../kit/words.ts';
import type { GetResult, PutResult, Version } from './contract.ts';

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

interface Open {
  readonly node: NodeId;
  /** The node, or `c4.2` when that has another call under way. */
  readonly client: string;
  readonly input: Input;
  readonly callAt: number;
}

export function describe(input: Input): string {
  return input.kind === 'get'
    ? `get ${input.key}`
    : `put ${input.key}=${input.value} at version ${input.version}`;
}

export class KvWorkload {
  readonly #cluster: Cluster;
  readonly #done: Operation<Input, Result>[] = [];
  readonly #open = new Set<Open>();
  /** By client and key. */
  readonly #seen = new Map<string, Version>();
  #values = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** How many calls have ended. */
  get answered(): number {
    return this.#done.length;
  }

  /** How many puts were answered with `maybe`. */
  get maybes(): number {
    return this.#done.filter(({ outcome }) => outcome === 'unknown').length;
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
    this.call(client, input, (result) => then?.(result as PutResult));
  }

  /** A value that was never used before. */
  newValue(): string {
    return randomName(this.#cluster, `v${++this.#values}`);
  }

  call(client: NodeId, input: Input, then: (result: Result) => void): void {
    const args = input.kind === 'get' ? [input.key] : [input.key, input.value, input.version];
    const open: Open = {
      node: client,
      client: this.#busy(client) === 0 ? client : `${client}.2`,
      input,
      callAt: this.#cluster.nowMs,
    };
    this.#open.add(open);
    this.#cluster.request(client, input.kind, args, (outcome) => {
      const what = `${client}: ${describe(input)}`;
      const result = resolved(this.#cluster, outcome, what, NEVER_REJECTS) as Result;
      this.#expectKnown(client, input, result);
      this.#open.delete(open);
      const isMaybe = !result.ok && result.error === 'maybe';
      this.#done.push({
        ...open,
        output: result,
        outcome: isMaybe ? 'unknown' : 'ok',
        returnAt: isMaybe ? Number.POSITIVE_INFINITY : this.#cluster.nowMs,
      });
      this.#cluster.after(0, () => then(result));
    });
  }

  #expectKnown(client: NodeId, input: Input, result: Result): void {
    const isKnown =
      result?.ok === true
        ? Number.isInteger(result.version) && (input.kind === 'put' || 'value' in result)
        : result?.ok === false && ['no-key', 'version', 'maybe'].includes(result.error);
    this.#cluster.expect(isKnown, {
      kind: 'contract',
      ruleId: 'unknown-result',
      rule: 'A get and a put resolve to what the contract allows (contract, GetResult, PutResult)',
      evidence: `${client}: ${describe(input)} resolved to ${JSON.stringify(result)}`,
      lookAt: 'which of the results in the contract was this meant to be, and where was it made?',
    });
  }

  /** Waits until all calls are answered. */
  settle(
    withinMs = ANSWER_WITHIN_MS,
    lookAt = 'what does the client do when no reply comes?',
  ): void {
    const { nowMs } = this.#cluster;
    if (this.#cluster.runUntil(() => this.#open.size === 0, withinMs)) {
      this.#cluster.run(1); // for what the callers do with the answers
      return;
    }
    const [first] = this.#open;
    const left = this.#open.size - 1;
    const others =
      left === 0 ? '' : `, and ${left} more ${left === 1 ? 'call is' : 'calls are'} open`;
    const silence = first === undefined ? '' : this.#cluster.describeSilence(first.node);
    const since = first === undefined ? '' : `, since ${s(first.callAt)}`;
    const what = first === undefined ? '' : `${first.client}: ${describe(first.input)}`;
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-answer',
      rule: 'Every call ends once the network lets messages through (contract, Kv)',
      evidence: `at ${s(nowMs + withinMs)} no answer to ${what}${since}${others}${silence}`,
      lookAt,
      picture: lastCallsOf(this.#cluster, first?.node),
    });
  }

  /** How many calls of a client are open. */
  #busy(client: NodeId): number {
    return [...this.#open].filter(({ node }) => node === client).length;
  }

  /**
   * The client gets a key, or puts it at the version that it saw last, so that some puts fail. It makes
   * one call at a time, or two: asked while it is busy or paused, it does nothing.
   */
  ask(client: NodeId, kind: 'get' | 'put', key: string, atOnce = 1): void {
    if (this.#busy(client) >= atOnce || this.#cluster.isPaused(client)) return;
    const of = `${client} ${key}`;
    if (kind === 'get') {
      this.get(client, key, (result) => {
        this.#seen.set(of, result.ok ? result.version : 0);
      });
    } else {
      this.put(client, key, this.#seen.get(of) ?? 0, (result) => {
        if (result.ok) this.#seen.set(of, result.version);
      });
    }
  }

  /** The main claim, decided exactly. */
  expectLinearizable(): void {
    const pending = [...this.#open].map((open) => ({
      ...open,
      outcome: 'unknown' as const,
      returnAt: Number.POSITIVE_INFINITY,
    }));
    this.#cluster.expectLinearizable(versionedKv, [...this.#done, ...pending]);
  }

  /**
   * A client that refuses everything tells no lies, but is of no use: on a network that is well, each
   * client in turn gets a key and puts it at the version that it saw.
   */
  expectPuts(): void {
    const key = randomName(this.#cluster, 'k1');
    for (const client of this.#cluster.clients) {
      let answer: PutResult | undefined;
      let seen: Version = 0;
      this.get(client, key, (result) => {
        seen = result.ok ? result.version : 0;
        this.put(client, key, seen, (put) => {
          answer = put;
        });
      });
      this.#cluster.runUntil(() => answer !== undefined, ANSWER_WITHIN_MS);
      this.#cluster.expect(answer?.ok === true, {
        kind: 'liveness',
        ruleId: 'no-puts',
        rule: 'A put that names the current version happens (contract, Kv.put)',
        evidence: `${client}, on its own, saw ${key} at version ${seen} and put it at that version; the answer was ${JSON.stringify(answer) ?? `none, within ${ANSWER_WITHIN_MS} ms`}`,
      });
    }
  }

  /** On a network that lost nothing there is no doubt. */
  expectNoMaybe(): void {
    const [first] = this.#done.filter(({ outcome }) => outcome === 'unknown');
    this.#cluster.expect(first === undefined, {
      kind: 'safety',
      ruleId: 'needless-maybe',
      rule: 'maybe is allowed only when the answer cannot be known (contract, Kv.put)',
      evidence: `nothing was lost, and ${first?.client} was told maybe for ${first && describe(first.input)}`,
      lookAt: 'after which replies is there still any doubt?',
    });
  }
}

interface Ask {
  readonly client: NodeId;
  readonly kind: 'get' | 'put';
  /** `k1`; what it is called in the run, its alias says. */
  readonly key: string;
  readonly atOnce: number;
}

export const actions = {
  ask: (cluster, { client, kind, key, atOnce }: Ask) =>
    kv(cluster).ask(client, kind, randomName(cluster, key), atOnce),
} satisfies Actions;

/** Calls as steps of a plan, so that a failing run can be cut down to the few that matter. */
export function asks(
  [draw, cast]: readonly [Draw, NodeIds],
  { keys, durationMs, atOnce = 1 }: { keys: number; durationMs: number; atOnce?: 1 | 2 },
): StepOf<typeof actions>[] {
  const steps: StepOf<typeof actions>[] = [];
  const clients = clientsOf(cast);
  // Each client is asked every 25 ms or so.
  for (let atMs = 1; atMs < durationMs; atMs += draw.int(1, Math.ceil(50 / clients.length))) {
    const client = draw.pick(clients);
    const kind = draw.pick(['get', 'put'] as const);
    steps.push({ atMs, do: 'ask', client, kind, key: `k${draw.int(1, keys)}`, atOnce });
  }
  return steps;
}

/** The workload of a run; made on first use. */
export function kv(cluster: Cluster): KvWorkload {
  return cluster.state('kv', () => new KvWorkload(cluster));
}
