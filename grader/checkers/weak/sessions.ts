/**
 * The sessions of a history, and the writes that each visibility rule makes visible to each read.
 */

import { byCall } from '../history.ts';
import { partitionPoint } from '../lists.ts';
import type { TransactionHistory } from '../transactions/columns.ts';
import { Edges, findComponents, graphOf, SESSION, WR } from '../transactions/graph.ts';
import type { VisibilityRule } from './models.ts';
import { INITIAL, type Read, type ReadsFrom } from './reads-from.ts';
import { SessionOrder } from './session-order.ts';

/** Receives the writers that must be visible to a read. */
export interface Visitor {
  visitWriter(writer: number, read: Read): void;
  /** Receives the leading `count` transactions of `order` at once. */
  visitPrefix(order: SessionOrder, count: number, read: Read): void;
}

type VisitWriter = Visitor['visitWriter'];

/**
 * A session is the transactions of one client, in call order. An indeterminate transaction follows
 * the earlier ones of its session but precedes none, since it may take effect at any time.
 */
export class Sessions {
  readonly #reads: ReadsFrom;
  /** transaction → its session, and its position in that session */
  readonly #session: Int32Array;
  readonly #positions: Int32Array;
  /** session → its transactions that took effect, in order */
  readonly #txnsBySession: number[][] = [];
  readonly #isOk: (t: number) => boolean;

  constructor(history: TransactionHistory, reads: ReadsFrom) {
    this.#reads = reads;
    this.#isOk = (t) => history[t]!.outcome === 'ok';
    this.#session = new Int32Array(history.length);
    this.#positions = new Int32Array(history.length);
    const sessionIds = new Map<string, number>();
    const transactions = history.map((_, t) => t).filter((t) => reads.tookEffect[t] === 1);
    transactions.sort((a, b) => byCall(history[a]!, history[b]!) || a - b);
    for (const t of transactions) {
      const { client } = history[t]!;
      let session = sessionIds.get(client);
      if (session === undefined) {
        session = this.#txnsBySession.push([]) - 1;
        sessionIds.set(client, session);
      }
      this.#session[t] = session;
      this.#positions[t] = this.#txnsBySession[session]!.push(t) - 1;
    }
  }

  addSessionEdges(edges: Edges, { writesOnly }: { writesOnly: boolean }): void {
    for (const list of this.#txnsBySession) {
      let last = -1;
      for (const t of list) {
        if (writesOnly && this.#reads.writes[t]!.size === 0) continue;
        if (last !== -1) edges.add(last, t, SESSION);
        if (this.#isOk(t)) last = t;
      }
    }
  }

  /** Adds edges from the writes that a session has read to its later writes. */
  addWritesFollowReads(edges: Edges, onEdge: (from: number, to: number) => void): void {
    for (const list of this.#txnsBySession) {
      const observedWriters = new SessionOrder();
      for (const [position, t] of list.entries()) {
        if (this.#reads.writes[t]!.size > 0) {
          const edgeSpec = {
            count: observedWriters.countBelow(position),
            target: t,
            except: [t],
            kind: SESSION,
          };
          observedWriters.addPrefixEdges(edges, edgeSpec, (from) => onEdge(from, t));
        }
        if (this.#isOk(t))
          for (const { from } of this.#reads.readsByTxn[t]!)
            if (from !== INITIAL) observedWriters.add(from, position);
      }
    }
  }

  /** Visits, for each read, the writers of its key that the rule makes visible to it. */
  visitVisibleWriters(rule: VisibilityRule, visitor: Visitor): void {
    if (rule === 'causal past') this.#visitCausalPast(visitor.visitWriter);
    else if (rule === 'own writes' || rule === 'earlier reads')
      this.#visitSessionRules(rule, visitor);
    else this.#visitTransactionRules(rule, visitor);
  }

  /** session → key → the session's writers of the key, or the writers that it read the key from */
  #ordersByKey(kind: 'writers' | 'read dependencies'): ReadonlyMap<number, SessionOrder>[] {
    const { readsByTxn, writes } = this.#reads;
    return this.#txnsBySession.map((list) => {
      const orders = new Map<number, SessionOrder>();
      const add = (key: number, t: number, position: number) => {
        const order = orders.get(key) ?? new SessionOrder();
        orders.set(key, order);
        order.add(t, position);
      };
      for (const [position, t] of list.entries()) {
        if (!this.#isOk(t)) continue;
        if (kind === 'writers') for (const key of writes[t]!) add(key, t, position);
        else
          for (const { key, from } of readsByTxn[t]!)
            if (from !== INITIAL) add(key, from, position);
      }
      return orders;
    });
  }

  #visitSessionRules(
    rule: 'own writes' | 'earlier reads',
    { visitWriter, visitPrefix }: Visitor,
  ): void {
    const orders = this.#ordersByKey(rule === 'own writes' ? 'writers' : 'read dependencies');
    for (const [t, list] of this.#reads.readsByTxn.entries()) {
      /** key → the writer that this transaction last read it from */
      const latest = new Map<number, number>();
      for (const read of list) {
        const order = orders[this.#session[t]!]?.get(read.key);
        if (order !== undefined) visitPrefix(order, order.countBelow(this.#positions[t]!), read);
        if (rule === 'own writes') continue;
        const earlier = latest.get(read.key);
        if (earlier !== undefined) visitWriter(earlier, read);
        if (read.from !== INITIAL) latest.set(read.key, read.from);
      }
    }
  }

  /** Applies the rules that depend on the other reads of the same transaction. */
  #visitTransactionRules(rule: VisibilityRule, { visitWriter, visitPrefix }: Visitor): void {
    const { readsByTxn, writes } = this.#reads;
    const usesOwnReadsOnly = rule === 'monotonic atomic view' || rule === 'atomic visibility';
    const orders = usesOwnReadsOnly
      ? []
      : this.#ordersByKey(rule === 'prefix' ? 'writers' : 'read dependencies');
    for (const list of readsByTxn) {
      for (const [i, read] of list.entries()) {
        const others = rule === 'monotonic atomic view' ? list.slice(0, i) : list;
        for (const { from } of others) {
          if (from === INITIAL) continue;
          if (usesOwnReadsOnly) {
            if (writes[from]!.has(read.key)) visitWriter(from, read);
            continue;
          }
          const order = orders[this.#session[from]!]?.get(read.key);
          // For `read dependencies`, the writer's own reads count too.
          const end = this.#positions[from]! + (rule === 'read dependencies' ? 1 : 0);
          if (order !== undefined) visitPrefix(order, order.countBelow(end), read);
        }
      }
    }
  }

  /**
   * Computes causal pasts with vector clocks. Visits only the latest writer of the key in each
   * chain, because the earlier ones precede it.
   */
  #visitCausalPast(visit: VisitWriter): void {
    const { readsByTxn, writes, tookEffect } = this.#reads;
    const edges = new Edges(tookEffect.length);
    this.addSessionEdges(edges, { writesOnly: false });
    for (const [t, list] of readsByTxn.entries())
      for (const { from } of list) if (from !== INITIAL && from !== t) edges.add(from, t, WR);
    const { componentOf: component } = findComponents(graphOf(edges), SESSION | WR);
    const topologicalOrder = [...tookEffect.keys()].filter((t) => tookEffect[t] === 1);
    // An edge leads to a component with a lower number.
    topologicalOrder.sort((a, b) => component[b]! - component[a]!);

    const { chains, chainOf, position } = this.#buildChains();
    /** transaction → its vector clock, which has one entry for each chain and counts itself */
    const clock = new Map<number, Int32Array>();
    /** key → chain → the positions of the key's writers in that chain */
    const writers = new Map<number, number[][]>();
    for (const [chain, list] of chains.entries())
      for (const [at, t] of list.entries())
        for (const key of writes[t]!) {
          const positions = writers.get(key) ?? chains.map(() => []);
          writers.set(key, positions);
          positions[chain]!.push(at);
        }
    for (const t of topologicalOrder) {
      const vectorClock = new Int32Array(chains.length);
      const join = (other: number) => {
        const otherClock = clock.get(other);
        if (otherClock)
          for (let chain = 0; chain < vectorClock.length; chain++)
            vectorClock[chain] = Math.max(vectorClock[chain]!, otherClock[chain]!);
      };
      const previous = this.#previous(t);
      if (previous !== undefined) join(previous);
      for (const { from } of readsByTxn[t]!) if (from !== INITIAL) join(from);
      for (const read of readsByTxn[t]!)
        for (const [chain, positions] of (writers.get(read.key) ?? []).entries()) {
          const at = lastBelow(positions, vectorClock[chain]!);
          if (at !== undefined) visit(chains[chain]![at]!, read);
        }
      vectorClock[chainOf[t]!] = position[t]! + 1;
      clock.set(t, vectorClock);
    }
  }

  /** Forms causal chains: one for each session, and one for each indeterminate transaction. */
  #buildChains() {
    const chains: number[][] = [];
    const chainOf = new Int32Array(this.#session.length);
    const position = new Int32Array(this.#session.length);
    const appendToChain = (t: number, chain: number) => {
      chainOf[t] = chain;
      position[t] = chains[chain]!.push(t) - 1;
    };
    for (const list of this.#txnsBySession) {
      const sessionChain = chains.push([]) - 1;
      for (const t of list) appendToChain(t, this.#isOk(t) ? sessionChain : chains.push([]) - 1);
    }
    return { chains, chainOf, position };
  }

  #previous(t: number): number | undefined {
    const list = this.#txnsBySession[this.#session[t]!]!;
    let at = this.#positions[t]! - 1;
    while (at >= 0 && !this.#isOk(list[at]!)) at--;
    return list[at];
  }
}

/** The greatest of the ascending `positions` that is below `limit`. */
function lastBelow(positions: readonly number[], limit: number): number | undefined {
  const count = partitionPoint(positions, (position) => position < limit);
  return count > 0 ? positions[count - 1] : undefined;
}
