/**
 * The programs that use the key-value store: they call the student's client, write down what they
 * asked and were told, and wait for the servers to agree. All in callbacks of virtual time; nothing
 * happens unless a scenario lets time pass.
 */
import {
  type Cluster,
  type Operation as Done,
  kv as model,
  type NodeId,
  randomName,
  whyNotConverged,
} from 'faultlab';
import { answerOf, keepBusy, resolved } from '../kit/clients.ts';
import { powerFailure } from '../kit/faults.ts';
import { leaderAmong } from '../kit/nodes.ts';
import { failWithoutLeader, type ReplicaState } from '../kit/replicated.ts';
import { hasWritten, resultOf } from '../kit/stores.ts';
import { s } from '../kit/words.ts';
import type { LogIndex, Operation, Reached, Result } from './contract.ts';

/** With a majority connected: an election with split votes, and a few attempts. */
export const ANSWER_WITHIN_MS = 6000;
const ELECTION_WITHIN_MS = 4000;
const CONVERGE_WITHIN_MS = 3000;
/** Long enough for an answer, if one server were enough. */
const ALONE_MS = 100;

interface Open {
  readonly client: NodeId;
  readonly input: Operation;
  readonly callAt: number;
  /** The highest index that any server had applied when it was asked. */
  readonly applied: LogIndex;
}

export function describe(input: Operation): string {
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
  readonly #cluster: Cluster;
  readonly #done: Done<Operation, Result>[] = [];
  readonly #open = new Map<NodeId, Open>();
  /** What clients use: names that no program can know in advance. */
  readonly keys: readonly [string, string, string, string];
  #values: number;
  #applied: LogIndex = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    const key = (name: string) => randomName(cluster, name);
    this.keys = [key('x'), key('y'), key('z'), key('w')];
    this.#values = cluster.draw.int(100, 400);
    cluster.onEmit((_node, name, value) => {
      if (name === 'applied') this.#applied = Math.max(this.#applied, (value as Reached).index);
    });
  }

  /** How many operations have ended. */
  get answered(): number {
    return this.#done.length;
  }

  /** How long the operations that have ended took, in milliseconds. */
  get latenciesMs(): readonly number[] {
    return this.#done.map(({ callAt, returnAt }) => returnAt - callAt);
  }

  /** Those that are running: a shrunk run leaves some out. */
  get #clients(): readonly NodeId[] {
    return this.#cluster.clients.filter((client) => this.#cluster.isUp(client));
  }

  isBusy(client: NodeId): boolean {
    return this.#open.has(client);
  }

  /** A piece of text never used before; none is a part of another. */
  newValue(): string {
    return `${++this.#values}.`;
  }

  get(client: NodeId, key: string, then?: (result: Result) => void): void {
    this.ask(client, { kind: 'get', key }, then);
  }

  put(client: NodeId, key: string, value = this.newValue(), then?: () => void): void {
    this.ask(client, { kind: 'put', key, value }, then);
  }

  append(client: NodeId, key: string, value = this.newValue(), then?: () => void): void {
    this.ask(client, { kind: 'append', key, value }, then);
  }

  ask(client: NodeId, input: Operation, then?: (result: Result) => void): void {
    const open: Open = { client, input, callAt: this.#cluster.nowMs, applied: this.#applied };
    this.#open.set(client, open);
    this.#cluster.request(client, input.kind, argsOf(input), (outcome) => {
      const what = `${client}: ${describe(input)}`;
      const value = resolved(this.#cluster, outcome, what);
      const result = resultOf(this.#cluster, input.kind, value, what);
      if (hasWritten(input.kind, result)) this.#expectLogged(open);
      this.#open.delete(client);
      this.#done.push({ ...open, output: result, outcome: 'ok', returnAt: this.#cluster.nowMs });
      if (then) this.#cluster.after(0, () => then(result));
    });
  }

  /** What was proposed after the call has a higher index than anything that was applied before it. */
  #expectLogged({ client, input, callAt, applied }: Open): void {
    this.#cluster.expect(this.#applied > applied, {
      kind: 'safety',
      ruleId: 'not-logged',
      rule: 'What changes the state comes out of the log: a write is answered once its entry has been applied (handout, The contract)',
      evidence: `${client} was told at ${s(this.#cluster.nowMs)} that its ${describe(input)} is done, and since it asked, at ${s(callAt)}, no server has applied anything`,
      lookAt: 'who decided that it was done, and what had become of its entry by then?',
    });
  }

  /** One operation of one client, and what it gave; other clients go on meanwhile. */
  ask1(client: NodeId, input: Operation, withinMs = ANSWER_WITHIN_MS): Result {
    const ask = (then: (result: Result) => void) => this.ask(client, input, then);
    return answerOf(this.#cluster, withinMs, ask) ?? this.#noAnswer(withinMs);
  }

  /** One write of a new value, which it returns. */
  put1(client: NodeId, key: string): string {
    return this.#write1(client, 'put', key);
  }

  append1(client: NodeId, key: string): string {
    return this.#write1(client, 'append', key);
  }

  #write1(client: NodeId, kind: 'put' | 'append', key: string): string {
    const value = this.newValue();
    this.ask1(client, { kind, key, value });
    return value;
  }

  /** Waits until all operations have ended. */
  settle(withinMs = ANSWER_WITHIN_MS): void {
    if (this.#cluster.runUntil(() => this.#open.size === 0, withinMs)) {
      this.#cluster.run(1); // what the callers do with the answers
      return;
    }
    this.#noAnswer(withinMs);
  }

  #noAnswer(withinMs: number): never {
    const [first] = this.#open.values();
    const what = first ? `${first.client}: ${describe(first.input)}, since ${s(first.callAt)}` : '';
    const stage =
      this.leader() === undefined
        ? 'no server leads'
        : 'a server leads, but the client has no answer';
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-answer',
      rule: 'Every operation ends while a majority of the servers can be reached (contract, Kv)',
      evidence: `${this.#open.size} open for ${withinMs} ms, the first is ${what}: ${stage}; ${this.describe()}${first ? this.#cluster.describeSilence(first.client) : ''}`,
      lookAt: this.#whyUnanswered(first),
    });
  }

  #whyUnanswered(open: Open | undefined): string {
    if (open === undefined || this.#cluster.describeSilence(open.client) !== '')
      return 'the client has stopped asking: what does it wait for, and for how long?';
    if (open.input.kind === 'get')
      return 'does the client get to the leader, and what does a get wait for there?';
    return this.#applied > open.applied
      ? 'entries were applied meanwhile: does the client get to the leader, and who answers it once its entry is applied?'
      : 'nothing was applied meanwhile: does the client get to the leader, and does that propose its request?';
  }

  /**
   * Each of `clients` does one operation after the other on the first `keys` keys for `ms`. They hold unique
   * pieces of text, so that a get tells which puts and appends it has seen.
   */
  mingle(
    ms: number,
    {
      clients = this.#cluster.clients,
      keys = 2,
      reads = 0.4,
    }: { clients?: readonly NodeId[]; keys?: number; reads?: number } = {},
  ): void {
    const { draw } = this.#cluster;
    keepBusy(this.#cluster, clients, { ms }, (client, next) => {
      if (this.isBusy(client)) return;
      const key = draw.pick(this.keys.slice(0, keys));
      const again = () => this.#cluster.after(draw.int(1, 40), next);
      if (draw.chance(reads)) this.get(client, key, again);
      else if (draw.chance(0.2)) this.put(client, key, this.newValue(), again);
      else this.append(client, key, this.newValue(), again);
    });
    this.#cluster.run(ms);
  }

  state(node: NodeId): ReplicaState | undefined {
    return this.#cluster.inspect(node) as ReplicaState | undefined;
  }

  /** The running leader of the highest term among `nodes`. */
  leader(nodes: readonly NodeId[] = this.#cluster.nodes): NodeId | undefined {
    return leaderAmong(this.#cluster, nodes);
  }

  elect(nodes: readonly NodeId[] = this.#cluster.nodes): NodeId {
    this.#cluster.runUntil(() => this.leader(nodes) !== undefined, ELECTION_WITHIN_MS);
    const leader = this.leader(nodes);
    if (leader !== undefined) return leader;
    const evidence = `no leader among ${nodes.join(',')} for ${ELECTION_WITHIN_MS} ms; ${this.describe(nodes)}`;
    return failWithoutLeader(this.#cluster, evidence);
  }

  /**
   * The end of every scenario: all answered, all servers in one state, and one history, whose last
   * gets show what has become of each key. A client that has done little else reads, so that nothing
   * is answered from its own memory.
   */
  finish(): void {
    this.settle();
    const keys = [...new Set(this.#done.map(({ input }) => input.key))];
    const reader = this.#clients.at(-1) as NodeId;
    const read = () =>
      new Map(keys.map((key) => [key, this.ask1(reader, { kind: 'get', key }).value ?? '']));
    // Who leads is who answers, whatever the servers say of themselves.
    let leader: NodeId | undefined;
    this.#cluster.filter((m) => {
      if (m.kind === 'reply' && m.to === reader) leader = m.from;
      return undefined;
    });
    const last = read();
    this.#cluster.filter(undefined);
    this.expectConverged();
    this.expectLinearizable();
    this.#expectHeld(last);
    this.#expectKept(leader ?? this.elect(), last, read);
  }

  /** What servers say of themselves is what clients get. */
  #expectHeld(last: ReadonlyMap<string, string>): void {
    const [node = ''] = this.#cluster.nodes;
    const held = this.#cluster.invoke(node, 'dump') as Readonly<Record<string, string>>;
    for (const [key, value] of last)
      this.#cluster.expect((held[key] ?? '') === value, {
        kind: 'contract',
        ruleId: 'not-held',
        rule: 'dump() returns the keys as applied (contract, StateMachine)',
        evidence: `the last get of ${key} gave "${value}", and ${node} holds "${held[key] ?? ''}" there`,
        lookAt: 'from where did the client get this value?',
      });
  }

  /**
   * A majority has written down what was answered. So a leader that is alone answers nobody; and when the
   * power has failed, all is there without the disk of that leader.
   */
  #expectKept(
    leader: NodeId,
    last: ReadonlyMap<string, string>,
    read: () => ReadonlyMap<string, string>,
  ): void {
    const [writer = ''] = this.#clients;
    const { nodes, clients } = this.#cluster;
    const others = [...nodes, ...clients].filter((node) => node !== leader && node !== writer);
    this.#cluster.partition([leader, writer], others);
    const [key] = this.keys;
    const value = this.newValue();
    const applied = this.#applied;
    this.put(writer, key, value);
    this.#cluster.run(ALONE_MS);
    this.#cluster.expect(this.isBusy(writer), {
      kind: 'safety',
      ruleId: 'minority-answered',
      rule: 'Without a majority nothing is committed, so nothing is answered (Raft §8)',
      evidence: `${leader} reaches no other server, and ${writer} was told that its put of ${key} is done; meanwhile Raft has applied up to index ${this.#applied}, from ${applied}`,
      lookAt:
        'on how many disks was the entry when Raft applied it? (--with-reference raft tests on the reference solution)',
    });
    powerFailure(this.#cluster, leader);
    this.#cluster.heal();
    this.#cluster.note(`the power fails, and ${leader}, which led, stays down`);
    this.settle();
    const kept = new Map(last).set(key, value);
    for (const [name, now] of read())
      this.#cluster.expect(kept.get(name) === now, {
        kind: 'safety',
        ruleId: 'not-kept',
        rule: 'What was answered is on the disks of a majority, and outlives a power failure (Raft §5.1, §5.3)',
        evidence: `${name} was "${kept.get(name)}" before the power of all servers failed; without ${leader}, which led, it is "${now}"`,
        lookAt: 'on how many disks was the entry when its client was answered?',
      });
  }

  /** The main claim, decided exactly. */
  expectLinearizable(): void {
    const pending = [...this.#open.values()].map((open) => ({
      ...open,
      outcome: 'unknown' as const,
      returnAt: Number.POSITIVE_INFINITY,
    }));
    this.#cluster.expectLinearizable(model, [...this.#done, ...pending]);
  }

  expectConverged(nodes: readonly NodeId[] = this.#cluster.nodes): void {
    const states = () =>
      new Map(nodes.map((node) => [node, this.#cluster.invoke(node, 'dump') as unknown]));
    const converged = () => whyNotConverged(states()) === undefined;
    this.#cluster.runUntil(converged, CONVERGE_WITHIN_MS);
    this.#cluster.expect(converged(), {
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

/** The workload of a run; made on first use. */
export function kv(cluster: Cluster): KvWorkload {
  return cluster.state('kv', () => new KvWorkload(cluster));
}
