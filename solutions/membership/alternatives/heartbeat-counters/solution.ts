/**
 * An alternative solution. The detector is Akka's: it assumes normally distributed intervals and
 * tolerates a pause. Members do not probe. Each increments a heartbeat counter, gossips the highest
 * counters that it knows, and declares a member dead when its counter stalls (van Renesse, Minsky
 * and Hayden 1998).
 */
import { type NodeId, sleep } from 'faultlab/node';
import type { DetectorLike, MemberContext, MemberLike, MemberState } from '../../contract.ts';

const WINDOW = 60;
/** Among fewer intervals, two duplicated heartbeats would halve the mean. */
const SAMPLES_MIN = 9;
const DEVIATION_MS_MIN = 100;
/** The tolerated pause, in mean intervals. */
const PAUSE_ALLOWED = 2.2;
/** An interval above this multiple of the mean is an outlier, unless the previous one was too. */
const OUTLIER_FACTOR = 10;

interface Arrivals {
  heardMs: number;
  isFirst: boolean;
  wasPause: boolean;
  intervalsMs: number[];
}

export class NormalDetector implements DetectorLike {
  readonly #arrivals = new Map<NodeId, Arrivals>();

  watch(of: NodeId): void {
    const heardMs = performance.now();
    this.#arrivals.set(of, { heardMs, isFirst: true, wasPause: false, intervalsMs: [] });
  }

  heartbeat(from: NodeId): void {
    const arrivals = this.#arrivals.get(from) as Arrivals;
    const intervalMs = performance.now() - arrivals.heardMs;
    arrivals.heardMs += intervalMs;
    const isPause = intervalMs > OUTLIER_FACTOR * statisticsOf(arrivals).meanMs;
    if (!arrivals.isFirst && (!isPause || arrivals.wasPause)) arrivals.intervalsMs.push(intervalMs);
    arrivals.isFirst = false;
    arrivals.wasPause = isPause;
    arrivals.intervalsMs = arrivals.intervalsMs.slice(-WINDOW);
  }

  suspicion(of: NodeId): number {
    const arrivals = this.#arrivals.get(of) as Arrivals;
    const { meanMs, deviationMs } = statisticsOf(arrivals);
    const silentMs = performance.now() - arrivals.heardMs;
    const y = (silentMs - (1 + PAUSE_ALLOWED) * meanMs) / deviationMs;
    // The logistic approximation of the normal distribution, for large y without a loss of digits.
    const e = Math.exp(-y * (1.5976 + 0.070566 * y * y));
    return y > 0 ? -Math.log10(e / (1 + e)) : -Math.log10(1 - 1 / (1 + e));
  }
}

function statisticsOf({ intervalsMs }: Arrivals): { meanMs: number; deviationMs: number } {
  const count = intervalsMs.length;
  if (count < SAMPLES_MIN) return { meanMs: 1000, deviationMs: 250 };
  const meanMs = intervalsMs.reduce((sum, ms) => sum + ms, 0) / count;
  const variance = intervalsMs.reduce((sum, ms) => sum + (ms - meanMs) ** 2, 0) / count;
  return { meanMs, deviationMs: Math.max(Math.sqrt(variance), DEVIATION_MS_MIN) };
}

const PERIOD_MS = 300;
const FANOUT = 2;
const GOSSIP_TO_DEAD_EVERY = 3;
/** A member whose counter stalls for this long is dead. */
const FAIL_TIMEOUT_MS = 5000;
const REPLY_MS = 800;
/** A leave goes to more members than necessary, as some may be down. */
const LEAVE_FANOUT = 9;
/** So many periods fit into LEAVE_MS. */
const LEAVE_ROUNDS = 8;

interface HeartbeatState {
  readonly beats: number;
  readonly hasLeft: boolean;
  /** The sender has declared the member dead: this is its last count, and no sign of life. */
  readonly isDead?: boolean;
}

type Counts = Readonly<Record<NodeId, HeartbeatState>>;

interface Rpcs {
  /**
   * Push-pull, because with push alone, a member with one working link might not be picked in time
   * by the peer on that link. `knownBeats` is the sender's counter as it was known here before.
   */
  counts(counts: Counts): { knownBeats: number; counts: Counts };
}

export class CountingMember implements MemberLike {
  readonly #node: MemberContext<Rpcs>;
  readonly #others = new Map<NodeId, HeartbeatState & { state: MemberState; updatedMs: number }>();
  #own: HeartbeatState = { beats: 1, hasLeft: false };

  constructor(node: MemberContext<Rpcs>) {
    this.#node = node;
    const updatedMs = performance.now();
    for (const peer of node.peers)
      this.#others.set(peer, { beats: 0, hasLeft: false, state: 'alive', updatedMs });
    node.serve('counts', (counts, from) => {
      const knownBeats = this.#others.get(from)?.beats ?? 0;
      this.#mergeAll(counts);
      return { knownBeats, counts: this.#allCounts() };
    });
  }

  async start(): Promise<void> {
    let lastMs = performance.now();
    while (!this.#own.hasLeft) {
      await sleep(PERIOD_MS);
      const now = performance.now();
      const sleptMs = now - lastMs > 3 * PERIOD_MS ? now - lastMs : 0;
      lastMs = now;
      this.#own = { ...this.#own, beats: this.#own.beats + 1 };
      for (const [of, other] of this.#others) {
        other.updatedMs += sleptMs;
        const hasStalled = now - other.updatedMs > FAIL_TIMEOUT_MS;
        if (hasStalled && other.state === 'alive') this.#set(of, { ...other, state: 'dead' });
      }
      for (const member of this.#pickRandom(FANOUT, 'alive')) void this.#gossipTo(member);
      // A dead member may be only cut off.
      if (this.#own.beats % GOSSIP_TO_DEAD_EVERY === 0)
        for (const member of this.#pickRandom(1, 'dead')) void this.#gossipTo(member);
      // A peer that is said to have left may be back, and may have heard the same of this member.
      const leftMembers = this.#pickRandom(this.#others.size, 'left');
      const peer = leftMembers.find((member) => this.#node.peers.includes(member));
      if (peer !== undefined) void this.#gossipTo(peer);
    }
  }

  async leave(): Promise<void> {
    this.#own = { beats: this.#own.beats + 1, hasLeft: true };
    const unacked = new Set(this.#pickRandom(LEAVE_FANOUT, 'alive'));
    for (let round = 0; round < LEAVE_ROUNDS && unacked.size > 0; round++) {
      for (const member of unacked)
        void this.#gossipTo(member).then((hasAcked) => hasAcked && unacked.delete(member));
      await sleep(PERIOD_MS);
    }
  }

  inspect() {
    return {
      beats: this.#own.beats,
      dead: this.#pickRandom(99, 'dead'),
      left: this.#pickRandom(99, 'left'),
    };
  }

  #allCounts(): Counts {
    const counts = [...this.#others].map(([of, count]) => {
      return [of, { beats: count.beats, hasLeft: count.hasLeft, isDead: count.state === 'dead' }];
    });
    return { ...Object.fromEntries(counts), [this.#node.id]: this.#own };
  }

  #mergeAll(counts: Counts): void {
    for (const [of, count] of Object.entries(counts))
      if (of !== this.#node.id) this.#merge(of, count);
  }

  #merge(of: NodeId, { beats, hasLeft, isDead }: HeartbeatState): void {
    const known = this.#others.get(of);
    if (known !== undefined && beats <= known.beats) return;
    if (isDead) {
      // Keep the count, so that a stale one cannot later be mistaken for a new heartbeat.
      this.#others.set(of, { hasLeft, state: 'dead', updatedMs: 0, ...known, beats });
      return;
    }
    const state = hasLeft ? 'left' : 'alive';
    this.#set(of, { beats, hasLeft, state, updatedMs: performance.now() });
  }

  #set(of: NodeId, other: HeartbeatState & { state: MemberState; updatedMs: number }): void {
    const before = this.#others.get(of)?.state;
    this.#others.set(of, other);
    if (other.state !== before) this.#node.emit('view', { of, state: other.state });
  }

  /**
   * Exchanges all counters with a member. Returns whether this member's own counter was new there.
   */
  async #gossipTo(member: NodeId): Promise<boolean> {
    const { beats } = this.#own;
    const all = this.#allCounts();
    try {
      const { knownBeats, counts } = await this.#node.call(member, 'counts', all, {
        timeoutMs: REPLY_MS,
      });
      this.#mergeAll(counts);
      // After a restart, the others have counted further than this incarnation has.
      if (knownBeats >= this.#own.beats) this.#own = { ...this.#own, beats: knownBeats + 1 };
      return knownBeats < beats;
    } catch {
      return false;
    }
  }

  #pickRandom(count: number, ...states: MemberState[]): NodeId[] {
    const members = [...this.#others].flatMap(([of, { state }]) =>
      states.includes(state) ? [{ of, at: Math.random() }] : [],
    );
    return members
      .sort((a, b) => a.at - b.at)
      .slice(0, count)
      .map(({ of }) => of);
  }
}
