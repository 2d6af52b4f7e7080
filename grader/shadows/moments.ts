/**
 * Chooses the moments of a run that get a shadow boot, and copies the node's disk at each. A moment
 * follows a disk operation or a message of the node. Most are like many before them, so the n-th of a
 * kind has 1/n of the chance of the first: a rare rename is not crowded out by heartbeats.
 */
import type { SimCluster } from '../cluster/cluster.ts';
import type { SimProcess } from '../cluster/process.ts';
import type { NodeId } from '../node.ts';
import type { Step } from '../results/report.ts';
import type { SimDisk } from '../sim/disk.ts';
import { kindOf } from '../sim/names.ts';
import { ChoiceKind, keyedRandom } from '../sim/prng.ts';
import { hashOf } from '../trace/hash.ts';
import type { ShadowCheck, ShadowProbe } from './probe.ts';

/** The step of a plan that names a moment. A failure gets it, so that it replays and shrinks. */
export interface ShadowStep extends Step {
  readonly do: 'shadowBoot';
  readonly node: NodeId;
  /** The kind of the moment: `append log` or `requestVote.reply`. */
  readonly after: string;
  /** It is the node's n-th of that kind. */
  readonly nth: number;
}

export const isShadowStep = (step: Step): step is ShadowStep => step.do === 'shadowBoot';

/** A node at one moment: all that its shadow starts from. */
export interface Moment {
  readonly step: ShadowStep;
  /** The lowest ranks are booted first. */
  readonly rank: number;
  readonly check: ShadowCheck;
  readonly disk: SimDisk;
  readonly incarnation: number;
  readonly wallMs: number;
  readonly position: SimCluster['position'];
}

/** About what one shadow costs, in events of a run. */
export const SHADOW_COST_EVENTS = 25;
/** The number of shadows of a run. They add about a tenth to its cost. */
const SHADOWS = { min: 2, perEvent: 0.1 / SHADOW_COST_EVENTS, max: 24 };
/** Only an append can leave a torn end that later writes go on from. */
const APPEND_WEIGHT = 4;
/** An edit or a shorter plan shifts the numbers of moments, so a step also stands for its neighbours. */
const NEIGHBOURS_MAX = 30;

/** The moments that follow the same operation or message. */
interface MomentKind {
  /** As in {@link ShadowStep}. */
  readonly after: string;
  readonly hash: number;
  readonly weight: number;
  /** How many of them all nodes have had. */
  count: number;
  /** How many each node has had, by its index. */
  readonly counts: number[];
}

interface WatchedNode {
  readonly process: SimProcess;
  readonly checkAtThisMoment: () => ShadowCheck | undefined;
  /** The kind of its moment in the present event. A disk operation outranks the messages after it. */
  due: MomentKind | undefined;
}

/** Nearly every event is a moment, so one that is not sampled must allocate nothing. */
export class MomentSampler {
  readonly #cluster: SimCluster;
  readonly #wanted: ShadowStep | undefined;
  readonly #nodes = new Map<NodeId, WatchedNode>();
  /** Those that have a moment in the present event, in order. */
  readonly #dueNodes: WatchedNode[] = [];
  #moments: Moment[] = [];

  /** With `wanted`, it takes the moments around that one instead of a sample. */
  constructor(cluster: SimCluster, probes: readonly ShadowProbe[], wanted?: ShadowStep) {
    this.#cluster = cluster;
    this.#wanted = wanted;
    for (const probe of probes) {
      const nodes = cluster.nodes.filter((node) => probe.nodeKinds.includes(kindOf(node)));
      if (nodes.length === 0) continue;
      const checkOf = probe.watch(cluster);
      for (const node of nodes) {
        const process = cluster.processOf(node);
        this.#nodes.set(node, { process, checkAtThisMoment: () => checkOf(node), due: undefined });
      }
    }
    if (this.#nodes.size > 0) this.#listen();
  }

  /** The moments to boot, in order. Call it once the run has ended. */
  get moments(): readonly Moment[] {
    if (this.#wanted) return this.#moments;
    const count = SHADOWS.min + this.#cluster.eventCount * SHADOWS.perEvent;
    return this.#moments.slice(0, count).sort((a, b) => a.position.atUs - b.position.atUs);
  }

  #listen(): void {
    const cluster = this.#cluster;
    const kindNamed = memoized(
      (after): MomentKind => ({
        after,
        hash: hashOf(after),
        weight: after.startsWith('append ') ? APPEND_WEIGHT : 1,
        count: 0,
        counts: [],
      }),
    );
    const kindOfReply = memoized((method) => kindNamed(`${method}.reply`));
    const kindOfOperation = memoized((kind) =>
      memoized((file) => kindNamed(`${kind} ${file.replaceAll(/\d+/g, '#')}`.trimEnd())),
    );
    cluster.onDiskOperation((node, { kind, file }) => {
      const watched = this.#nodes.get(node);
      if (watched !== undefined && kind !== 'read' && kind !== 'list')
        this.#setDue(watched, kindOfOperation(kind)(file));
    });
    cluster.onSend(({ from, kind, method }) => {
      const watched = this.#nodes.get(from);
      if (watched !== undefined && watched.due === undefined)
        this.#setDue(watched, kind === 'reply' ? kindOfReply(method) : kindNamed(method));
    });
    cluster.afterEachEvent(() => {
      for (let node = this.#dueNodes.shift(); node; node = this.#dueNodes.shift()) {
        this.#consider(node, node.due as MomentKind);
        node.due = undefined;
      }
    });
  }

  #setDue(node: WatchedNode, kind: MomentKind): void {
    if (node.due === undefined) this.#dueNodes.push(node);
    node.due = kind;
  }

  #consider({ process, checkAtThisMoment }: WatchedNode, kind: MomentKind): void {
    kind.count++;
    const nth = (kind.counts[process.index] ?? 0) + 1;
    kind.counts[process.index] = nth;
    const rank = this.#rankOf(process.id, kind, nth);
    // A lost or rotten disk releases a node from its promises.
    if (rank === Infinity || !process.isUp || process.disk.isDamaged) return;
    const check = checkAtThisMoment();
    if (check === undefined) return;
    const { id: node, disk, incarnation } = process;
    const step = { atMs: 0, do: 'shadowBoot', node, after: kind.after, nth } as const;
    const state = { disk: disk.clone(), incarnation, wallMs: process.wallMs() };
    this.#moments.push({ step, rank, check, ...state, position: this.#cluster.position });
    this.#moments.sort((a, b) => a.rank - b.rank);
    if (!this.#wanted) this.#moments = this.#moments.slice(0, SHADOWS.max);
  }

  /** Infinity if the moment is not needed. */
  #rankOf(node: NodeId, { after, hash, weight, count }: MomentKind, nth: number): number {
    const wanted = this.#wanted;
    if (wanted) {
      const isNear = Math.abs(nth - wanted.nth) <= NEIGHBOURS_MAX;
      if (node !== wanted.node || after !== wanted.after || !isNear) return Infinity;
      return nth === wanted.nth ? 0 : nth;
    }
    const chance = weight / count;
    const rank = keyedRandom(this.#cluster.seed, ChoiceKind.shadow, hash, count, 0) / chance;
    return rank < (this.#moments[SHADOWS.max - 1]?.rank ?? Infinity) ? rank : Infinity;
  }
}

function memoized<T>(compute: (key: string) => T): (key: string) => T {
  const values = new Map<string, T>();
  return (key) => values.getOrInsertComputed(key, compute);
}
