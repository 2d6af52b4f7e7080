/**
 * The programs that use the sharded store and the operator who moves its shards: they call the
 * student's client and write down what they asked and were told. All in callbacks of virtual time;
 * nothing happens unless a scenario lets time pass.
 */
import {
  type Cluster,
  type Operation as Done,
  kv as model,
  type NodeId,
  randomName,
} from 'faultlab';
import { awaitResult, resolved, runClosedLoop } from '../kit/clients.ts';
import { powerFailure } from '../kit/faults.ts';
import { without } from '../kit/nodes.ts';
import { failWithoutLeader } from '../kit/state-machines.ts';
import { hasWritten, resultOf } from '../kit/store-results.ts';
import { s } from '../kit/words.ts';
import {
  type Change,
  type Config,
  type GroupId,
  type Operation,
  type Query,
  type Result,
  SHARDS,
  type Shard,
  shardIn,
} from './contract.ts';
import { type Asked as AskedBy, askedBy, expectLogged } from './logged.ts';
import { CONTROLLERS, groupOf, inWords, type View, view } from './view.ts';

/** With majorities connected: elections with split votes, a move, and a few attempts. */
export const ANSWER_WITHIN_MS = 6000;
const ELECTION_WITHIN_MS = 4000;
/** Long enough for an answer, if one node were enough. */
const ALONE_MS = 100;
/** From a change of the configuration to the last shard served, once faults are over. */
export const SETTLE_WITHIN_MS = 6000;

/** What clients of parts A to D do; reads at a time are in `timed.ts`. */
export type KeyOperation = Extract<Operation, { readonly key: string }>;

export type Asked = KeyOperation | Change | Query;

interface Open extends AskedBy {
  readonly input: Asked;
}

/** A change or a query that has ended. */
export interface Controlled {
  readonly client: NodeId;
  readonly input: Change | Query;
  readonly config: Config;
  readonly callAt: number;
  readonly returnAt: number;
}

/**
 * A key of that shard, which its first letter says; what follows differs from seed to seed: `domi`. Those
 * with a `tail` come after it, in the order of their tails: `domi3`, `domi6`.
 */
export const keyIn = (cluster: Cluster, shard: Shard, tail = ''): string =>
  `${String.fromCharCode(100 + (shard % SHARDS))}${randomName(cluster, 'key').slice(1)}${tail}`;

/** In four shards: with the usual ways of sharing out, `p` has two of them and `q` two. */
export const fourKeys = (cluster: Cluster) =>
  [keyIn(cluster, 0), keyIn(cluster, 1), keyIn(cluster, 8), keyIn(cluster, 9)] as const;

/** The number of a run's first value; with three digits, none is a part of another. */
export const firstValue = (cluster: Cluster): number => cluster.draw.int(100, 400);

export const ALL_SHARDS: readonly Shard[] = Array.from({ length: SHARDS }, (_, i) => i);

export function describe(input: Asked): string {
  switch (input.kind) {
    case 'get':
      return `get ${input.key}`;
    case 'put':
    case 'append':
      return `${input.kind} ${input.key} "${input.value}"`;
    case 'cas':
      return `cas ${input.key} from "${input.from}" to "${input.to}"`;
    case 'join':
      return `join ${Object.keys(input.groups).join(', ')}`;
    case 'leave':
      return `leave ${input.groups.join(', ')}`;
    case 'move':
      return `move shard ${input.shard} to ${input.group}`;
    case 'split':
      return `split shard ${input.shard} at ${input.at}`;
    case 'query':
      return `query ${input.num}`;
  }
}

export interface MingleOptions {
  readonly clients?: readonly NodeId[];
  readonly shards?: readonly Shard[];
  /** @default one of each of `shards` */
  readonly keys?: readonly string[];
  /** The share of gets. */
  readonly reads?: number;
  /** How long a client waits at most before its next operation. */
  readonly pauseMs?: number;
}

const argsOf = (input: Asked): unknown[] => Object.values(input).slice(1);

const isControl = (input: Asked): input is Change | Query =>
  input.kind === 'join' ||
  input.kind === 'leave' ||
  input.kind === 'move' ||
  input.kind === 'split' ||
  input.kind === 'query';

export class ShardWorkload {
  readonly #cluster: Cluster;
  readonly view: View;
  readonly #done: Done<KeyOperation, Result>[] = [];
  /** Every change and query that has ended. */
  readonly controlled: Controlled[] = [];
  readonly #open = new Map<NodeId, Open>();
  #values: number;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#values = firstValue(cluster);
    this.view = view(cluster);
  }

  /** How many operations on keys have ended. */
  get answered(): number {
    return this.#done.length;
  }

  /** The operations on keys that began after a time and have ended, in the order of their ends. */
  doneSince(ms: number): readonly Done<KeyOperation, Result>[] {
    return this.#done.filter(({ callAt }) => callAt >= ms);
  }

  /** Who reads at the end: the last client that is running, as a shrunk run leaves some out. */
  get reader(): NodeId {
    return this.#cluster.clients.findLast((client) => this.#cluster.isUp(client)) as NodeId;
  }

  isBusy(client: NodeId): boolean {
    return this.#open.has(client);
  }

  /** A piece of text never used before; none is a part of another. */
  newValue(): string {
    return `${++this.#values}.`;
  }

  /** The replicas of some groups, as `join` takes them. */
  groupsOf(...ids: readonly GroupId[]): Config['groups'] {
    return Object.fromEntries(ids.map((id) => [id, this.view.nodesOf(id)]));
  }

  ask(client: NodeId, input: Asked, then?: (result: Result) => void): void {
    const open: Open = { ...askedBy(this.#cluster, client), input };
    const known = this.view.latest.num;
    this.#open.set(client, open);
    this.#cluster.request(client, input.kind, argsOf(input), (outcome) => {
      const what = `${client}: ${describe(input)}`;
      const value = resolved(this.#cluster, outcome, what);
      this.#open.delete(client);
      const returnAt = this.#cluster.nowMs;
      if (isControl(input)) {
        const config = this.#configOf(open, value);
        this.controlled.push({ client, input, config, callAt: open.callAt, returnAt });
        // A story of keys is told with the moves of their shards.
        const isNew = input.kind !== 'query' && config.num > known;
        if (isNew && this.view.groupIds.length > 0)
          this.#cluster.note(`config ${config.num} is made: ${describe(input)}`);
        if (then) this.#cluster.after(0, () => then({}));
        return;
      }
      const output = resultOf(this.#cluster, input.kind, value, what);
      if (hasWritten(input.kind, output)) expectLogged(this.#cluster, open, describe(input));
      this.#done.push({ client, input, callAt: open.callAt, output, outcome: 'ok', returnAt });
      if (then) this.#cluster.after(0, () => then(output));
    });
  }

  #configOf({ client, input }: Open, value: unknown): Config {
    const { num, shards, groups } = (value ?? {}) as Partial<Config>;
    const isConfig = Number.isInteger(num) && Array.isArray(shards) && typeof groups === 'object';
    this.#cluster.expect(isConfig && shards.length >= SHARDS, {
      kind: 'contract',
      ruleId: 'no-config',
      rule: 'A change or a query resolves to a configuration (contract, Operator)',
      evidence: `${client}: ${describe(input)} resolved to ${JSON.stringify(value)}`,
    });
    return value as Config;
  }

  /** Of a new value. */
  append(client: NodeId, key: string): void {
    this.ask(client, { kind: 'append', key, value: this.newValue() });
  }

  append1(client: NodeId, key: string): void {
    this.ask1(client, { kind: 'append', key, value: this.newValue() });
  }

  /** One operation of one client, and what it gave; other clients go on meanwhile. */
  ask1(client: NodeId, input: KeyOperation, withinMs = ANSWER_WITHIN_MS): Result {
    const ask = (then: (result: Result) => void) => this.ask(client, input, then);
    return awaitResult(this.#cluster, withinMs, ask) ?? this.failUnanswered(withinMs);
  }

  /** One change or query of one client, and the configuration that it gave. */
  control1(client: NodeId, input: Change | Query, withinMs = ANSWER_WITHIN_MS): Config {
    this.#cluster.run(1);
    this.ask(client, input);
    if (this.#cluster.runUntil(() => !this.isBusy(client), withinMs)) {
      return this.controlled.at(-1)?.config as Config;
    }
    return this.failUnanswered(withinMs);
  }

  /** A change that nobody else disturbs: it makes one configuration, or none if it is impossible. */
  change1(client: NodeId, change: Change, { makes = 1 } = {}): Config {
    const num = this.view.latest.num + makes;
    const config = this.control1(client, change);
    this.#cluster.expect(config.num === num, {
      kind: 'safety',
      ruleId: 'wrong-config',
      rule: 'A change makes the next configuration, and an impossible one makes none (contract, Change)',
      evidence: `${describe(change)} gave ${inWords(config)}, not config ${num}`,
      lookAt: 'which changes make a configuration, and what is in it?',
    });
    return config;
  }

  join(...ids: readonly GroupId[]): Config {
    return this.change1(this.#cluster.ids.c1, { kind: 'join', groups: this.groupsOf(...ids) });
  }

  leave(...groups: readonly GroupId[]): Config {
    return this.change1(this.#cluster.ids.c1, { kind: 'leave', groups });
  }

  move(shard: Shard, group: GroupId): Config {
    return this.change1(this.#cluster.ids.c1, { kind: 'move', shard, group });
  }

  split(shard: Shard, at: string): Config {
    return this.change1(this.#cluster.ids.c1, { kind: 'split', shard, at });
  }

  /** A key of each shard gets a value, one after the other. */
  fill(shards: readonly Shard[] = ALL_SHARDS, client: NodeId = this.#cluster.ids.c1): void {
    for (const shard of shards) this.append1(client, keyIn(this.#cluster, shard));
  }

  /** Waits until all operations have ended. */
  settle(withinMs = ANSWER_WITHIN_MS): void {
    if (this.#cluster.runUntil(() => this.#open.size === 0, withinMs)) {
      this.#cluster.run(1); // what the callers do with the answers
      return;
    }
    this.failUnanswered(withinMs);
  }

  /** Says which operation has had no answer for so long, and what is missing. */
  failUnanswered(withinMs: number): never {
    const [first] = this.#open.values();
    const since = first
      ? `${first.client}: ${describe(first.input)}, since ${s(first.callAt)}`
      : '';
    const [stage, lookAt, unserved] = first ? this.#stage(first.input) : [];
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-answer',
      about: { keys: unserved === undefined ? [] : [unserved] },
      rule: 'Every operation ends while majorities of the controllers and of the groups that it needs can be reached (contract, Kv)',
      evidence: `${this.#open.size} open for ${withinMs} ms, the first is ${since}; ${stage}; ${this.view.describe()}`,
      lookAt: lookAt ?? 'who waits for whom: the client for a reply, or the group for a shard?',
    });
  }

  /** What is missing for an answer, and the question that follows from it. */
  #stage(input: Asked): readonly [stage: string, lookAt?: string, unservedKey?: string] {
    if (this.view.leaderOf(CONTROLLERS) === undefined) return ['no controller leads'];
    if (isControl(input))
      return [
        'a controller leads, but the client has no answer',
        'does the client get to the leader, and what does that make of this request?',
      ];
    const shard = shardIn(this.view.latest, input.key);
    const owner = this.view.latest.shards[shard] ?? null;
    if (owner === null)
      return [`shard ${shard} is nobody's`, 'which change should have given it to a group?'];
    const serves = this.view.groups.get(owner)?.serving.includes(shard) ?? false;
    if (this.view.leaderOf(owner) === undefined) return [`its owner ${owner} has no leader`];
    return serves
      ? [
          `its owner ${owner} serves shard ${shard}, but the client has no answer`,
          'whom does the client ask, and when does it look for another leader, or a newer configuration?',
        ]
      : [
          `its owner ${owner} does not serve shard ${shard} yet`,
          'which group is stuck in which configuration: does its leader ask for what it lacks, and does the old owner still have it?',
          input.key,
        ];
  }

  /** Each of `clients` does one operation after the other on `keys`, for `ms`. */
  mingle(ms: number, options: MingleOptions = {}): void {
    this.begin(ms, options);
    this.#cluster.run(ms);
  }

  /** The same, but lets no time pass. */
  begin(
    ms: number,
    {
      clients = this.#cluster.clients,
      shards = ALL_SHARDS,
      keys = shards.map((shard) => keyIn(this.#cluster, shard)),
      reads = 0.4,
      pauseMs = 40,
    }: MingleOptions,
  ): void {
    const { draw } = this.#cluster;
    runClosedLoop(this.#cluster, clients, { ms }, (client, next) => {
      // With something from before: this one begins when that has ended.
      if (this.isBusy(client)) return this.#cluster.after(pauseMs, next);
      const key = draw.pick(keys);
      const again = () => this.#cluster.after(draw.int(1, pauseMs), next);
      if (draw.chance(reads)) this.ask(client, { kind: 'get', key }, again);
      else this.ask(client, { kind: 'append', key, value: this.newValue() }, again);
    });
  }

  elect(...groups: readonly GroupId[]): void {
    const wanted = groups.length > 0 ? groups : [CONTROLLERS, ...this.view.groupIds];
    const missing = () => wanted.filter((group) => this.view.leaderOf(group) === undefined);
    this.#cluster.runUntil(() => missing().length === 0, ELECTION_WITHIN_MS);
    if (missing().length === 0) return;
    const evidence = `no leader in ${missing().join(', ')} for ${ELECTION_WITHIN_MS} ms`;
    failWithoutLeader(this.#cluster, evidence);
  }

  /** The leader of a group; elects one if there is none. */
  leader(group: GroupId): NodeId {
    if (this.view.leaderOf(group) === undefined) this.elect(group);
    return this.view.leaderOf(group) as NodeId;
  }

  /** Waits until every group serves exactly what the latest configuration gives to it. */
  expectSettled(
    groups: readonly GroupId[] = this.view.groupIds,
    withinMs = SETTLE_WITHIN_MS,
  ): void {
    const late = () => groups.filter((group) => !this.view.hasSettled(group));
    this.#cluster.runUntil(() => late().length === 0, withinMs);
    const [group] = late();
    if (group === undefined) return;
    const { num, shards: owners } = this.view.latest;
    const owned = owners.flatMap((owner, shard) => (owner === group ? [shard] : []));
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'not-settled',
      rule: 'Once faults are over, every shard is served by its owner in the latest configuration within 6 s (handout, The contract)',
      evidence: `${withinMs} ms were not enough: config ${num} gives ${group} the shards ${owned.join(', ') || '(none)'}; ${this.view.describe()}`,
      lookAt: 'which step of which move is missing, and whose task is it when its leader is gone?',
    });
  }

  /**
   * The end of every scenario with keys: all answered, all shards where they belong, and one history,
   * whose last gets show what has become of each key. A client that has done little else reads, so that
   * nothing is answered from its own memory; and it reads the same after a power failure.
   */
  finish(): void {
    this.settle();
    this.expectSettled();
    const { reader } = this;
    const keys = [...new Set(this.#done.map(({ input }) => input.key))];
    const read = () => keys.map((key) => this.ask1(reader, { kind: 'get', key }).value);
    const before = read();
    this.expectLinearizable();
    this.loseLeaders(reader);
    for (const [i, value] of read().entries())
      this.#cluster.expect(value === before[i], {
        kind: 'safety',
        ruleId: 'not-kept',
        rule: 'What was answered is on the disks of a majority, and outlives a power failure (Raft §5.1, §5.3)',
        evidence: `${keys[i]} was "${before[i]}" before the power of all nodes failed, and is "${value}" after it`,
        lookAt: 'on how many disks was the entry when its client was answered?',
      });
  }

  /**
   * A majority has written down what was answered. So leaders that are alone in their groups answer nobody;
   * and then the power fails, and they stay down: their disks are not needed.
   */
  loseLeaders(writer: NodeId): void {
    const { nodes, clients } = this.#cluster;
    const { groupIds } = this.view;
    // Of one node, or two, none may be missing.
    const groups = [CONTROLLERS, ...groupIds].filter((id) => this.view.nodesOf(id).length > 2);
    const key = keyIn(this.#cluster, 0, `end${++this.#values}`);
    const heard = groupIds.length > 0 ? this.#whoAnswers(writer, key) : '';
    const leaders = groups.map((id) => (groupOf(heard) === id ? heard : this.leader(id)));
    if (leaders.length > 0) {
      this.#cluster.partition(
        [...leaders, writer],
        without([...nodes, ...clients], ...leaders, writer),
      );
      if (groupIds.length > 0) this.append(writer, key);
      else this.ask(writer, { kind: 'join', groups: { o: ['o1', 'o2', 'o3'] } });
      this.#cluster.run(ALONE_MS);
      this.#cluster.expect(this.isBusy(writer), {
        kind: 'safety',
        ruleId: 'minority-answered',
        rule: 'Without a majority nothing is committed, so nothing is answered (Raft §8)',
        evidence: `${leaders.join(', ')} reach nobody else in their groups, and ${writer}, which reaches only them, was answered`,
        lookAt: 'on how many disks was the entry when its client was answered?',
      });
    }
    powerFailure(this.#cluster, ...leaders);
    this.#cluster.heal();
    this.#cluster.note(
      `the power fails, and comes back for all but ${leaders.join(', ') || 'nobody'}`,
    );
    this.settle();
  }

  /** Who leads its group for this client, whatever the nodes say of themselves. */
  #whoAnswers(client: NodeId, key: string): NodeId {
    let answered: NodeId = '';
    this.#cluster.filter((m) => {
      if (m.kind === 'reply' && m.to === client) answered = m.from;
      return undefined;
    });
    this.ask1(client, { kind: 'get', key });
    this.#cluster.filter(undefined);
    return answered;
  }

  /** The main claim, decided exactly. */
  expectLinearizable(): void {
    const pending = [...this.#open.values()].flatMap(({ input, ...open }) =>
      isControl(input)
        ? []
        : [{ ...open, input, outcome: 'unknown' as const, returnAt: Number.POSITIVE_INFINITY }],
    );
    this.#cluster.expectLinearizable(model, [...this.#done, ...pending]);
  }
}

/** The workload of a run; made on first use. */
export function sharded(cluster: Cluster): ShardWorkload {
  return cluster.state('workload', () => new ShardWorkload(cluster));
}
