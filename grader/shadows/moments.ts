/**
 * Chooses the moments of a run that get a shadow boot, and copies the node's disk at each. A moment
 * follows a disk operation or a message of the node. Most are like many before them, so the n-th of a
 * kind has 1/n of the chance of the first: a rare rename is not crowded out by heartbeats.
 */
import type { SimCluster } from '../cluster/cluster.ts';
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

export class MomentSampler {
  readonly #cluster: SimCluster;
  readonly #wanted: ShadowStep | undefined;
  readonly #checkFor = new Map<NodeId, () => ShadowCheck | undefined>();
  /** How many moments of each kind each node has had. The key '' counts those of all nodes. */
  readonly #counts = new Map<string, Map<NodeId, number>>();
  /** The kind of each node's moment in the present event. A disk operation outranks the messages after it. */
  readonly #due = new Map<NodeId, string>();
  #moments: Moment[] = [];

  /** With `wanted`, it takes the moments around that one instead of a sample. */
  constructor(cluster: SimCluster, probes: readonly ShadowProbe[], wanted?: ShadowStep) {
    this.#cluster = cluster;
    this.#wanted = wanted;
    for (const probe of probes) {
      const nodes = cluster.nodes.filter((node) => probe.nodeKinds.includes(kindOf(node)));
      if (nodes.length === 0) continue;
      const checkAtThisMoment = probe.watch(cluster);
      for (const node of nodes) this.#checkFor.set(node, () => checkAtThisMoment(node));
    }
    if (this.#checkFor.size === 0) return;
    cluster.onDiskOperation((node, { kind, file }) => {
      if (kind !== 'read' && kind !== 'list')
        this.#due.set(node, `${kind} ${file.replaceAll(/\d+/g, '#')}`.trimEnd());
    });
    cluster.onSend(({ from, kind, method }) => {
      this.#due.getOrInsertComputed(from, () => (kind === 'reply' ? `${method}.reply` : method));
    });
    cluster.afterEachEvent(() => {
      if (this.#due.size === 0) return;
      for (const [node, after] of this.#due) this.#consider(node, after);
      this.#due.clear();
    });
  }

  /** The moments to boot, in order. Call it once the run has ended. */
  get moments(): readonly Moment[] {
    if (this.#wanted) return this.#moments;
    const count = SHADOWS.min + this.#cluster.eventCount * SHADOWS.perEvent;
    return this.#moments.slice(0, count).sort((a, b) => a.position.atUs - b.position.atUs);
  }

  #consider(node: NodeId, after: string): void {
    const checkAtThisMoment = this.#checkFor.get(node);
    if (checkAtThisMoment === undefined) return;
    const counts = this.#counts.getOrInsertComputed(after, () => new Map());
    for (const key of [node, '']) counts.set(key, (counts.get(key) ?? 0) + 1);
    const step = { atMs: 0, do: 'shadowBoot', node, after, nth: counts.get(node) ?? 0 } as const;
    const rank = this.#rankOf(step, counts.get('') ?? 0);
    const cluster = this.#cluster;
    const process = cluster.processOf(node);
    // A lost or rotten disk releases a node from its promises.
    if (rank === Infinity || !process.isUp || process.disk.isDamaged) return;
    const check = checkAtThisMoment();
    if (check === undefined) return;
    const { disk, incarnation } = process;
    const state = { disk: disk.clone(), incarnation, wallMs: process.wallMs() };
    this.#moments.push({ step, rank, check, ...state, position: cluster.position });
    this.#moments.sort((a, b) => a.rank - b.rank);
    if (!this.#wanted) this.#moments = this.#moments.slice(0, SHADOWS.max);
  }

  /** Infinity if the moment is not needed. */
  #rankOf({ node, after, nth }: ShadowStep, countOfKind: number): number {
    const wanted = this.#wanted;
    if (wanted) {
      const isNear = Math.abs(nth - wanted.nth) <= NEIGHBOURS_MAX;
      if (node !== wanted.node || after !== wanted.after || !isNear) return Infinity;
      return nth === wanted.nth ? 0 : nth;
    }
    const { seed } = this.#cluster;
    const chance = (after.startsWith('append ') ? APPEND_WEIGHT : 1) / countOfKind;
    const rank = keyedRandom(seed, ChoiceKind.shadow, hashOf(after), countOfKind, 0) / chance;
    return rank < (this.#moments[SHADOWS.max - 1]?.rank ?? Infinity) ? rank : Infinity;
  }
}
