/**
 * The workloads of parts A to C: events and messages of the clock programs (`l`, `v`, `h`), turns
 * at the mutex (`m`), and broadcasts (`b`). They check liveness; safety is left to `invariants/`.
 */

import type { Actions, Draw, NodeId, StepOf } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { StampedEvent } from '../contract.ts';
import { messagesCarrying, recentMessagesOf } from '../feedback/link-messages.ts';
import type { ClocksCluster } from './types.ts';

// ── Clock programs ───────────────────────────────────────────────────────────────────────────────

/** The events that the programs have reported, without those that were refused. */
export function eventsOf(cluster: ClocksCluster): StampedEvent<unknown>[] {
  return cluster.state('happened', () => {
    const events: StampedEvent<unknown>[] = [];
    cluster.onEmit((_node, name, value) => {
      if (name === 'happened' && value.stamp !== 'refused') events.push(value);
    });
    return events;
  });
}

/** Makes `count` local events happen on a node. */
export function tick(cluster: ClocksCluster, node: NodeId, count = 1): void {
  for (let i = 0; i < count; i++) cluster.invoke(node, 'local');
}

export function tickAll(cluster: ClocksCluster): void {
  for (const node of cluster.nodes) tick(cluster, node);
}

/** Sends a message, and gives it the time to arrive on a calm network. */
export function send(cluster: ClocksCluster, from: NodeId, to: NodeId): void {
  cluster.invoke(from, 'send', to);
  cluster.run(25);
}

export const eventActions = {
  event: (cluster, { node }: { node: NodeId }) => void cluster.invoke(node, 'local'),
  message: (cluster, { from, to }: { from: NodeId; to: NodeId }) =>
    void cluster.invoke(from, 'send', to),
} satisfies Actions;

/** Draws the steps of a random plan. Each is a local event or a message to another node. */
export function drawEvents(draw: Draw, nodes: readonly NodeId[], count: number) {
  let atMs = 10;
  return Array.from({ length: count }, (): StepOf<typeof eventActions> => {
    // Some events fall into the same millisecond, some are far apart.
    atMs += draw.pick([0, 1, 3, 10, 40]);
    const [node, to] = draw.shuffle(nodes) as [NodeId, NodeId];
    return draw.chance(0.6) ? { atMs, do: 'message', from: node, to } : { atMs, do: 'event', node };
  });
}

/** Lets messages in flight arrive after a random plan. A run in which none arrived is undecided. */
export function drainMessages(cluster: ClocksCluster): void {
  cluster.run(400);
  const hasArrived = eventsOf(cluster).some(({ kind }) => kind === 'receive');
  cluster.sometimes('a message has arrived', hasArrived);
}

/** Draws a network profile that drops, duplicates and reorders messages. */
export const drawNetwork = (draw: Draw): StepOf => ({
  atMs: 0,
  do: 'network',
  profile: {
    dropChance: draw.pick([0, 0.1, 0.3]),
    duplicateChance: draw.pick([0, 0.2]),
    tailChance: draw.pick([0.1, 0.4]),
    tailMs: draw.pick([60, 300]),
  },
});

/** A plan action that pauses a node for `ms`. */
export function pauseFor(cluster: ClocksCluster, { node, ms }: { node: NodeId; ms: number }): void {
  cluster.pause(node);
  cluster.after(ms, () => cluster.resume(node));
}

/** Gives a link a fixed latency of `ms`. */
export function slowLink(cluster: ClocksCluster, from: NodeId, to: NodeId, ms: number): void {
  cluster.network({ minMs: ms, typicalMs: ms, tailChance: 0 }, { from, to });
}

/** Gives a link its usual latency again. */
export function restoreLink(cluster: ClocksCluster, from: NodeId, to: NodeId): void {
  cluster.network({ minMs: 1, typicalMs: 3 }, { from, to });
}

// ── The mutex ────────────────────────────────────────────────────────────────────────────────────

const CONTENDED_HOLD_MS = 10;

export class MutexWorkload {
  readonly #cluster: ClocksCluster;
  readonly #waiting = new Map<NodeId, number>();
  readonly turns = new Map<NodeId, number>();
  holder: NodeId | undefined;

  constructor(cluster: ClocksCluster) {
    this.#cluster = cluster;
    cluster.onEmit((node, name, _value) => {
      if (name === 'wants') this.#waiting.set(node, cluster.nowMs);
      if (name === 'enters') this.#enter(node);
      if (name === 'leaves') this.holder = undefined;
    });
  }

  get totalTurns(): number {
    return [...this.turns.values()].reduce((a, b) => a + b, 0);
  }

  #enter(node: NodeId): void {
    this.#waiting.delete(node);
    this.holder = node;
    this.turns.set(node, (this.turns.get(node) ?? 0) + 1);
  }

  /** Does nothing if the node is paused, or already waits for the mutex or holds it. */
  acquire(node: NodeId, onDone: () => void = () => {}): void {
    if (this.#cluster.isPaused(node)) return;
    if (this.#waiting.has(node) || this.holder === node) return;
    this.#cluster.request(node, 'acquire', [], (outcome) => {
      this.#cluster.expect(outcome.ok, {
        kind: 'contract',
        ruleId: 'rejected',
        rule: 'acquire resolves; it never rejects (contract, MutexLike)',
        evidence: `acquire of ${node} was rejected with ${outcome.ok ? '' : `${outcome.error}${outcome.where}`}`,
      });
      this.#cluster.after(0, onDone);
    });
  }

  release(node: NodeId): void {
    if (this.#cluster.isPaused(node)) this.#cluster.after(20, () => this.release(node));
    else this.#cluster.invoke(node, 'release');
  }

  /** Requests the mutex now, and releases it `holdMs` after it is granted. */
  takeTurn(node: NodeId, holdMs: number, onDone: () => void = () => {}): void {
    this.acquire(node, () => {
      this.#cluster.after(holdMs, () => {
        this.release(node);
        this.#cluster.after(0, onDone);
      });
    });
  }

  /** All of `nodes` request the mutex at once, and each must get it in time. */
  contend(nodes: readonly NodeId[], { withinMs }: { withinMs: number }): void {
    for (const node of nodes) this.takeTurn(node, CONTENDED_HOLD_MS);
    this.expectAllGranted(withinMs);
  }

  /** The other nodes request the mutex while `paused` is paused, and must get it afterwards. */
  contendDuringPause(paused: NodeId, others: readonly NodeId[], pauseMs: number): void {
    this.#cluster.pause(paused);
    for (const node of others) this.takeTurn(node, 30);
    this.#cluster.run(pauseMs);
    this.#cluster.resume(paused);
    this.expectAllGranted(5000);
  }

  /** Runs until every waiting node has had its turn and the mutex is free. */
  expectAllGranted(withinMs: number): void {
    const { nowMs } = this.#cluster;
    const isIdle = () => this.#waiting.size === 0 && this.holder === undefined;
    this.#cluster.sometimes(
      'a node has had a turn or waits',
      this.totalTurns + this.#waiting.size > 0,
    );
    if (this.#cluster.runUntil(isIdle, withinMs)) return;
    const waiters = [...this.#waiting].map(
      ([node, sinceMs]) => `${node} since ${formatSeconds(sinceMs)}`,
    );
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'mutex-stuck',
      rule: 'If every holder releases it, every request is granted (Lamport 1978, condition III)',
      evidence: `waiting at ${formatSeconds(nowMs + withinMs)}: ${waiters.join(', ') || 'none'}; holder: ${this.holder ?? 'none'}`,
      lookAt: 'what is this node waiting for, who has to send it, and when does that node do so?',
      picture: recentMessagesOf(this.#cluster, [...this.#waiting.keys()][0]),
    });
  }
}

export function mutexWorkload(cluster: ClocksCluster): MutexWorkload {
  return cluster.state('contenders', () => new MutexWorkload(cluster));
}

// ── Broadcasts ───────────────────────────────────────────────────────────────────────────────────

export class BroadcastWorkload {
  readonly #cluster: ClocksCluster;
  /** The messages that each node has delivered, in the order of delivery. */
  readonly #delivered = new Map<NodeId, string[]>();
  readonly #sent: { readonly text: string; readonly node: NodeId; readonly atMs: number }[] = [];
  /** What a node broadcasts once it has delivered a message, keyed by node and message. */
  readonly #answers = new Map<string, string>();

  constructor(cluster: ClocksCluster) {
    this.#cluster = cluster;
    for (const node of cluster.nodes) this.#delivered.set(node, []);
    cluster.onEmit((node, name, value) => {
      if (name === 'broadcasts') {
        this.#sent.push({ text: value, node, atMs: cluster.nowMs });
      }
      if (name !== 'delivers') return;
      const { text } = value;
      this.#delivered.get(node)?.push(text);
      const answer = this.#answers.get(`${node} ${text}`);
      if (answer === undefined) return;
      cluster.after(1, () => {
        this.#answers.delete(`${node} ${text}`);
        this.broadcast(node, answer);
      });
    });
  }

  broadcast(node: NodeId, text: string): void {
    if (this.#cluster.isPaused(node)) return;
    this.#cluster.invoke(node, 'broadcast', text);
    this.#cluster.expect(this.hasDelivered(node, text), {
      kind: 'contract',
      ruleId: 'not-delivered-here',
      rule: 'A broadcast is delivered here before it returns (contract, CausalBroadcastLike)',
      evidence: `${node} broadcast "${text}" at ${formatSeconds(this.#cluster.nowMs)}, and did not deliver it`,
      lookAt: 'which node already has all that it needs to deliver this message?',
    });
  }

  /** As soon as `node` has delivered `text`, it broadcasts `answer`. */
  answerOnDelivery(node: NodeId, text: string, answer: string): void {
    this.#answers.set(`${node} ${text}`, answer);
  }

  hasDelivered(node: NodeId, text: string): boolean {
    return this.#delivered.get(node)?.includes(text) ?? false;
  }

  /** These nodes must deliver `text` in time, even though other messages are still in flight. */
  expectDeliveredWithin(
    text: string,
    nodes: readonly NodeId[],
    withinMs: number,
    reason: string,
  ): void {
    const isDelivered = () => nodes.every((node) => this.hasDelivered(node, text));
    if (this.#cluster.runUntil(isDelivered, withinMs)) return;
    const missing = nodes.filter((node) => !this.hasDelivered(node, text));
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'needless-wait',
      rule: 'A message waits for nothing but what it depends on (contract, CausalBroadcastLike)',
      evidence: `"${text}" was not delivered by ${missing.join(', ')} within ${withinMs} ms; ${reason}`,
      lookAt: 'for which messages does this one wait, and had its sender delivered them?',
      picture: messagesCarrying(this.#cluster, missing[0] as NodeId, text),
    });
  }

  /** Every node must deliver every broadcast in time. */
  expectAllDelivered(withinMs: number): void {
    const firstUndelivered = (node: NodeId) =>
      this.#sent.find(({ text }) => !this.hasDelivered(node, text));
    const isDone = () =>
      this.#answers.size === 0 && this.#cluster.nodes.every((node) => !firstUndelivered(node));
    if (this.#cluster.runUntil(isDone, withinMs)) return;
    const node = this.#cluster.nodes.find(firstUndelivered) as NodeId;
    const message = firstUndelivered(node);
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'not-delivered',
      rule: 'Every message is delivered at each node, once its link lets it through (contract)',
      evidence: `"${message?.text}", broadcast by ${message?.node} at ${formatSeconds(message?.atMs ?? 0)}, had not been delivered by ${node} at ${formatSeconds(this.#cluster.nowMs)}; delivered there: ${this.#delivered.get(node)?.slice(-6).join(', ') || 'nothing'}`,
      lookAt: 'what does the message wait for, and who looks at it again when that has arrived?',
      picture: messagesCarrying(this.#cluster, node, message?.text),
    });
  }
}

export function broadcastWorkload(cluster: ClocksCluster): BroadcastWorkload {
  return cluster.state('broadcasts', () => new BroadcastWorkload(cluster));
}
