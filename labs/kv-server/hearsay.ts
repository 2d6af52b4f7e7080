/**
 * Who can know what of whom. A message brings along what its sender knew when it left, so news travel
 * through others, too. A lock that is kept on a server changes hands by such news and by nothing else:
 * clients have no clock in common.
 */
import type { Cluster, Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';
import { lastCalls } from '../kit/calls.ts';
import { s } from '../kit/words.ts';
import { SERVER } from './contract.ts';

/** By node, up to which moment what it did can be known. */
type News = ReadonlyMap<NodeId, number>;

const NONE: News = new Map();

class Hearsay {
  readonly #known = new Map<NodeId, News>();
  readonly #sent = new WeakMap<WireMessage, News>();

  send(message: WireMessage, nowMs: number): void {
    const known = this.#known.get(message.from) ?? NONE;
    this.#sent.set(message, new Map([...known, [message.from, nowMs]]));
  }

  deliver(message: WireMessage): void {
    const known = new Map(this.#known.get(message.to));
    for (const [node, ms] of this.#sent.get(message) ?? NONE) {
      known.set(node, Math.max(ms, known.get(node) ?? 0));
    }
    this.#known.set(message.to, known);
  }

  /** Whether `listener` can know what `node` did at that moment. */
  knows(listener: NodeId, node: NodeId, atMs: number): boolean {
    return listener === node || (this.#known.get(listener)?.get(node) ?? -1) >= atMs;
  }
}

const hearsayOf = (run: Pick<Cluster, 'state'>) => run.state('hearsay', () => new Hearsay());

export function listen(): Invariant {
  return {
    name: 'hearsay',
    onSend: (message, watch: InvariantContext) => hearsayOf(watch).send(message, watch.nowMs),
    onDeliver: (message, watch: InvariantContext) => hearsayOf(watch).deliver(message),
  };
}

/** Something that a client did, without which another could not have got the lock. */
export interface Deed {
  readonly client: NodeId;
  readonly atMs: number;
  /** `released it`. */
  readonly what: string;
}

/** Whoever has the lock was told so: by the server, and since the last holder did what `after` says. */
export function expectTold(
  cluster: Cluster,
  client: NodeId,
  askedMs: number,
  after: Deed | undefined,
): void {
  const hearsay = hearsayOf(cluster);
  const isAnswered = hearsay.knows(client, SERVER, askedMs);
  const isInformed = after === undefined || hearsay.knows(client, after.client, after.atMs);
  const missing = isAnswered
    ? `${after?.client} ${after?.what} at ${s(after?.atMs ?? 0)}, and no message since then can have told ${client} of it`
    : `since it asked, at ${s(askedMs)}, ${SERVER} has told it nothing`;
  if (!isAnswered || !isInformed)
    cluster.fail({
      kind: 'safety',
      ruleId: 'not-told',
      rule: 'A client has a lock because the server told it so (handout, The contract)',
      evidence: `${client} took the lock at ${s(cluster.nowMs)}; ${missing}`,
      lookAt: 'which answer of the server says that the lock is its own?',
      picture: lastWrites(cluster, client),
    });
}

/** What a client has asked and been told about a lock, and what others have done to it meanwhile. */
export const lastWrites = (cluster: Cluster, client: NodeId | undefined): string[] =>
  lastCalls(cluster, {
    title: client === undefined ? 'that may have written' : `of ${client}, and puts of others`,
    pick: ({ from, method, reply }) =>
      from === client ||
      (method === 'put' && (reply?.body as { ok?: unknown } | undefined)?.ok !== false),
    rowsMax: 5,
  });
