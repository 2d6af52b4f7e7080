/**
 * Checks a history against a weak consistency model. The write that a read returned must be newer
 * than every other write that must be visible to the read. Each such pair is an edge of the
 * arbitration order, in addition to the wr and session edges. An order exists if and only if the
 * graph is acyclic, so the verdict is exact and a short cycle is the proof. The time is linear,
 * except in the number of sessions.
 */
import { locationOf } from '../history.ts';
import { formatValue, type TransactionHistory } from '../transactions/columns.ts';
import {
  ALL_EDGES,
  Edges,
  findComponents,
  graphOf,
  PathFinder,
  SESSION,
  WR,
  WW,
} from '../transactions/graph.ts';
import { WEAK_MODELS, type WeakModel, type WeakModelSpec } from './models.ts';
import { INITIAL, type Read, type ReadsFrom, readsFromOf } from './reads-from.ts';
import { Sessions } from './sessions.ts';

/** How many edges to visit in search of a short cycle. No verdict depends on it. */
const STEPS_MAX = 1_000_000;

export type { WeakModel } from './models.ts';

export interface WeakOptions {
  readonly model: WeakModel;
  /** `w`: registers, each value written once; `append`: lists. */
  readonly write: 'append' | 'w';
  /** The initial value of a register. No transaction may write it. Default: null. */
  readonly initial?: unknown;
}

/** The verdict on a session guarantee or another weak model, with its proof. */
export interface WeakResult {
  readonly verdict: 'ok' | 'violated';
  readonly model: WeakModel;
  /** The number of transactions that took effect. */
  readonly transactions: number;
  /** The proof of a violation, in sentences that a reader can check by hand; otherwise empty. */
  readonly story: readonly string[];
  /** Indices into the history, in the order of the story. */
  readonly involved: readonly number[];
}

/** The read and the visibility rule that give rise to an inferred edge. */
interface EdgeReason {
  readonly read: Read;
  readonly rule: WeakModelSpec['visibilityRules'][number];
}

/** An edge of a cycle. `via` is the last node before `to`, and may be auxiliary. */
interface CycleEdge {
  readonly from: number;
  readonly via: number;
  readonly to: number;
}

/**
 * Checks transactions against a session guarantee or another weak model, such as `causal`.
 * @throws MalformedHistory naming the line
 */
export function checkWeak(
  history: TransactionHistory,
  { model, write, initial }: WeakOptions,
): WeakResult {
  const reads = readsFromOf(history, write, initial);
  const transactions = reads.tookEffect.reduce((sum, flag) => sum + flag, 0);
  const result = (story: readonly string[], involved: readonly number[]): WeakResult => {
    const verdict = involved.length === 0 ? 'ok' : 'violated';
    return { verdict, model, transactions, story, involved };
  };
  const spec: WeakModelSpec = WEAK_MODELS[model];
  const internalAnomaly = reads.internal.find(({ kind }) => spec.forbids?.includes(kind));
  const anomaly = reads.invalidReads[0] ?? internalAnomaly;
  const name = (t: number) => nameOf(history, t);
  if (anomaly !== undefined) return result(anomaly.argument(name), anomaly.transactions);
  const order = new Arbitration(history, reads, spec);
  return order.missedWrite === undefined
    ? result(...order.findCycle())
    : result(order.describeMissedWrite(order.missedWrite), [
        order.missedWrite.writer,
        order.missedWrite.reason.read.reader,
      ]);
}

class Arbitration {
  readonly #history: TransactionHistory;
  readonly #reads: ReadsFrom;
  readonly #edges: Edges;
  /** "via to" → the reason for that inferred edge */
  readonly #reasons = new Map<string, EdgeReason>();
  /** The "via to" keys of the writes-follow-reads edges. */
  readonly #writesFollowReadsEdges = new Set<string>();
  /** A read returned the initial version, although a write had to be visible to it. */
  missedWrite: { readonly writer: number; readonly reason: EdgeReason } | undefined;

  constructor(history: TransactionHistory, reads: ReadsFrom, spec: WeakModelSpec) {
    this.#history = history;
    this.#reads = reads;
    const edges = new Edges(reads.columns.count);
    this.#edges = edges;
    for (const [t, list] of reads.readsByTxn.entries())
      for (const { from } of list) if (from !== INITIAL && from !== t) edges.add(from, t, WR);
    const sessions = new Sessions(history, reads);
    if (spec.sessionOrderScope !== 'no')
      sessions.addSessionEdges(edges, { writesOnly: spec.sessionOrderScope === 'writes' });
    if (spec.writesFollowReads)
      sessions.addWritesFollowReads(edges, (from, to) =>
        this.#writesFollowReadsEdges.add(`${from} ${to}`),
      );
    reads.addWwEdges(edges);
    for (const rule of spec.visibilityRules) {
      const recordReason = (from: number, read: Read) => {
        const edge = `${from} ${read.from}`;
        if (!this.#reasons.has(edge)) this.#reasons.set(edge, { read, rule });
      };
      const recordMissedWrite = (writer: number | undefined, read: Read) => {
        if (writer !== undefined) this.missedWrite ??= { writer, reason: { read, rule } };
      };
      sessions.visitVisibleWriters(rule, {
        visitWriter: (writer, read) => {
          if (writer === read.from || writer === read.reader) return;
          if (read.from === INITIAL) recordMissedWrite(writer, read);
          else if (!this.#reasons.has(`${writer} ${read.from}`)) {
            recordReason(writer, read);
            edges.add(writer, read.from, WW);
          }
        },
        visitPrefix: (sessionOrder, count, read) => {
          const { from: target, reader } = read;
          if (target === INITIAL)
            return recordMissedWrite(sessionOrder.firstExcept(count, reader), read);
          const edgeSpec = { count, target, except: [target, reader], kind: WW };
          sessionOrder.addPrefixEdges(edges, edgeSpec, (from) => recordReason(from, read));
        },
      });
    }
  }

  /** Describes a short cycle and lists its transactions. Both lists are empty if there is none. */
  findCycle(): [story: string[], involved: number[]] {
    const graph = graphOf(this.#edges);
    const sccs = findComponents(graph, ALL_EDGES);
    if (sccs.cyclicCount === 0) return [[], []];
    const paths = new PathFinder(graph);
    const { transactionCount, from: tails, to: heads, length } = this.#edges;
    let best: CycleEdge[] | undefined;
    for (let e = 0; e < length && paths.steps < STEPS_MAX; e++) {
      const [from, to] = [tails[e]!, heads[e]!];
      if (from >= transactionCount || sccs.componentOf[from] !== sccs.componentOf[to]) continue;
      const lengthLimit = best === undefined ? Number.POSITIVE_INFINITY : best.length - 1;
      const path = paths.findShortestPath({
        from: to,
        to: from,
        mask: ALL_EDGES,
        sccs,
        lengthLimit,
      });
      if (path !== undefined) best = toCycleEdges(path, transactionCount);
    }
    const cycle = best ?? [];
    return [cycle.map((step, i) => this.#describeStep(step, i)), cycle.map(({ from }) => from)];
  }

  describeMissedWrite({ writer, reason }: { writer: number; reason: EdgeReason }): string[] {
    const { read, rule } = reason;
    return [
      `${this.#name(read.reader)} read ${this.#key(read)} as nothing, although ` +
        `${this.#name(writer)} had written it: ${this.#describeVisibility(writer, read, rule)}.`,
    ];
  }

  #describeStep({ from, via, to }: CycleEdge, index: number): string {
    const conjunction = index === 0 ? '' : 'But ';
    const reason = this.#reasons.get(`${via} ${to}`);
    if (reason !== undefined) {
      const { read, rule } = reason;
      return (
        `${conjunction}${this.#name(read.reader)} read ${this.#key(read)} from ${this.#name(to)}, ` +
        `so ${this.#name(from)} must be older: ${this.#describeVisibility(from, read, rule)}.`
      );
    }
    const { kind, from: tails, to: heads, length } = this.#edges;
    let kinds = 0;
    for (let e = 0; e < length; e++) if (tails[e] === from && heads[e] === to) kinds |= kind[e]!;
    if ((kinds & WR) !== 0)
      return `${conjunction}${this.#name(to)} read what ${this.#name(from)} wrote, so it is newer.`;
    if (this.#writesFollowReadsEdges.has(`${via} ${to}`))
      return `${conjunction}client ${this.#history[to]!.client} had read what ${this.#name(from)} wrote before it ran ${this.#name(to)}, so that is newer.`;
    if ((kinds & SESSION) !== 0)
      return `${conjunction}${this.#name(from)} comes before ${this.#name(to)} in its session.`;
    return `${conjunction}reads show what ${this.#name(from)} wrote before what ${this.#name(to)} wrote.`;
  }

  #describeVisibility(writer: number, { reader }: Read, rule: EdgeReason['rule']): string {
    const client = this.#history[reader]!.client;
    const session = this.#history[writer]!.client;
    const descriptions: Readonly<Record<EdgeReason['rule'], string>> = {
      'own writes': `it is client ${client}'s own`,
      'earlier reads': `client ${client} had read it before`,
      'monotonic atomic view': 'the same transaction had read from it before',
      'atomic visibility': 'the same transaction reads from it',
      prefix: `client ${session} wrote it before something that the same transaction reads`,
      'read dependencies': 'its reader wrote something that the same transaction reads',
      'causal past': 'it is in the causal past of that read',
    };
    return descriptions[rule];
  }

  #name(t: number): string {
    return nameOf(this.#history, t);
  }

  #key({ key }: Read): string {
    return formatValue(this.#reads.columns.keys[key]);
  }
}

/** Converts a cycle of nodes into edges between transactions, skipping auxiliary nodes. */
function toCycleEdges(cycle: readonly number[], transactionCount: number): CycleEdge[] {
  const start = cycle.findIndex((node) => node < transactionCount);
  const nodes = [...cycle.slice(start), ...cycle.slice(0, start)];
  const steps: CycleEdge[] = [];
  let from = nodes[0]!;
  for (const [i, via] of nodes.entries()) {
    const to = nodes[(i + 1) % nodes.length]!;
    if (to >= transactionCount) continue;
    steps.push({ from, via, to });
    from = to;
  }
  return steps;
}

function nameOf(history: TransactionHistory, t: number): string {
  return `${history[t]!.client}'s ${locationOf(history, t)}`;
}
