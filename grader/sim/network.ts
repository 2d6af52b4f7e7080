/**
 * Decides which messages arrive, and when. RPCs travel as datagrams, so a request and its reply
 * are delayed, dropped, duplicated and reordered independently. Every choice is keyed by
 * (link, number of the message on that link), see `prng.ts`.
 *
 * Whether a link is cut is checked both when a message leaves and when it arrives: a partition also
 * swallows messages in flight, as pulling a cable does.
 */
import type { NodeId } from '../node.ts';
import { ChoiceKind, keyedRandom } from './prng.ts';

/**
 * The latency and reliability of a link. Times are virtual milliseconds; chances are from 0 to 1.
 */
export interface NetworkProfile {
  /** One-way latency drawn per message: at least `minMs`, typically `typicalMs`. */
  readonly minMs: number;
  readonly typicalMs: number;
  /** Share of messages that take `tailMs` × (0.1 … 1) instead: the heavy tail. */
  readonly tailChance: number;
  readonly tailMs: number;
  readonly dropChance: number;
  readonly duplicateChance: number;
}

/** A request or a reply, as invariants and faults see it. */
export interface WireMessage {
  readonly kind: 'request' | 'reply';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly method: string;
  /** Identifies the call within its run. A request, its replies and their copies all share it. */
  readonly rpc: number;
  /** The arguments of a request, or the value of a reply. */
  readonly body: unknown;
  /** The arguments of the request. For a reply, those of the request that it answers. */
  readonly args: unknown;
  readonly sizeBytes: number;
  /** For a reply, the time at which its call times out. */
  readonly timeoutAtMs?: number | undefined;
}

export const DEFAULT_PROFILE: NetworkProfile = {
  minMs: 1,
  typicalMs: 3,
  tailChance: 0.01,
  tailMs: 20,
  dropChance: 0,
  duplicateChance: 0,
};

/**
 * A kind of random network fault: loss, duplication, tail latency, or ordinary latency variation.
 */
export type Noise = 'drop' | 'duplicate' | 'late' | 'jitter';

/** Identifies a message by its sender, its receiver and its number on that link. */
export type LinkMessageId = readonly [from: number, to: number, ordinal: number];

/**
 * Labels for disabled noise: `none` if it is off entirely, `some` if it still affects listed
 * messages.
 */
export const DISABLED_NOISE_LABELS: Readonly<Record<Noise, { none: string; some: string }>> = {
  drop: { none: 'nothing lost by chance', some: 'lost by chance' },
  duplicate: { none: 'nothing duplicated', some: 'duplicated' },
  late: { none: 'nothing late by chance', some: 'late by chance' },
  jitter: { none: 'equal latencies', some: '' },
};

export class SimNetwork {
  readonly #seed: number;
  readonly #nodeCount: number;
  #defaultProfile: NetworkProfile = DEFAULT_PROFILE;
  /** Links with a profile of their own. */
  readonly #linkProfiles = new Map<number, NetworkProfile>();
  readonly #cutLinks: Uint8Array;
  readonly #sentCounts: Uint32Array;
  /** The noise that is switched off, except for the messages named. */
  readonly #disabledNoise = new Map<Noise, ReadonlySet<string>>();
  /** The messages that were randomly lost, duplicated or delayed. */
  readonly noise: Record<Exclude<Noise, 'jitter'>, LinkMessageId[]> = {
    drop: [],
    duplicate: [],
    late: [],
  };

  constructor(seed: number, nodeCount: number) {
    this.#seed = seed;
    this.#nodeCount = nodeCount;
    this.#cutLinks = new Uint8Array(nodeCount * nodeCount);
    this.#sentCounts = new Uint32Array(nodeCount * nodeCount);
  }

  updateProfile(change: Partial<NetworkProfile>, link?: { from: number; to: number }): void {
    if (link === undefined) {
      this.#defaultProfile = { ...this.#defaultProfile, ...change };
      for (const [i, profile] of this.#linkProfiles)
        this.#linkProfiles.set(i, { ...profile, ...change });
      return;
    }
    const i = link.from * this.#nodeCount + link.to;
    this.#linkProfiles.set(i, {
      ...(this.#linkProfiles.get(i) ?? this.#defaultProfile),
      ...change,
    });
  }

  /**
   * Disables one kind of noise for the rest of the run, overriding all profiles, except for the
   * messages in `except`. Shrinking uses this to find out which noise a failure depends on.
   */
  disableNoise(kind: Noise, except: readonly LinkMessageId[] = []): void {
    this.#disabledNoise.set(kind, new Set(except.map(String)));
  }

  setCut(from: number, to: number, cut: boolean): void {
    this.#cutLinks[from * this.#nodeCount + to] = cut ? 1 : 0;
  }

  isCut(from: number, to: number): boolean {
    return this.#cutLinks[from * this.#nodeCount + to] === 1;
  }

  get hasCuts(): boolean {
    return this.#cutLinks.includes(1);
  }

  healAll(): void {
    this.#cutLinks.fill(0);
  }

  /** Returns the next message number on a link, which keys that message's random choices. */
  nextOrdinal(from: number, to: number): number {
    const i = from * this.#nodeCount + to;
    const ordinal = this.#sentCounts[i] as number;
    this.#sentCounts[i] = ordinal + 1;
    return ordinal;
  }

  /**
   * Draws a one-way latency in milliseconds. Most are near the minimum, and a few are very high.
   */
  latencyMs(from: number, to: number, ordinal: number): number {
    const profile = this.#profileOf(from, to);
    const isLate =
      profile.tailChance > 0 &&
      this.#randomFor(ChoiceKind.tail, from, to, ordinal) < profile.tailChance;
    if (isLate && this.#appliesNoise('late', from, to, ordinal)) {
      return (
        profile.tailMs * (0.1 + 0.9 * this.#randomFor(ChoiceKind.tailLength, from, to, ordinal))
      );
    }
    const uniform = this.#disabledNoise.has('jitter')
      ? 0.7
      : this.#randomFor(ChoiceKind.latency, from, to, ordinal);
    return (
      profile.minMs +
      (profile.typicalMs - profile.minMs) *
        (0.5 * uniform + 1.5 * uniform * uniform * uniform * uniform)
    );
  }

  isDropped(from: number, to: number, ordinal: number): boolean {
    const { dropChance } = this.#profileOf(from, to);
    return (
      dropChance > 0 &&
      this.#randomFor(ChoiceKind.drop, from, to, ordinal) < dropChance &&
      this.#appliesNoise('drop', from, to, ordinal)
    );
  }

  /** The delay of a duplicate after the original, or undefined if the message is not duplicated. */
  drawDuplicateMs(from: number, to: number, ordinal: number): number | undefined {
    const profile = this.#profileOf(from, to);
    if (profile.duplicateChance === 0) return undefined;
    if (this.#randomFor(ChoiceKind.duplicate, from, to, ordinal) >= profile.duplicateChance)
      return undefined;
    if (!this.#appliesNoise('duplicate', from, to, ordinal)) return undefined;
    return this.#duplicateDelayMs(from, to, ordinal);
  }

  /**
   * The delay of a duplicate: usually a few milliseconds, but sometimes beyond an election timeout.
   */
  #duplicateDelayMs(from: number, to: number, ordinal: number): number {
    const uniform = this.#randomFor(ChoiceKind.duplicateDelay, from, to, ordinal);
    return uniform < 0.7 ? 10 * uniform : 1000 * (uniform - 0.7);
  }

  #profileOf(from: number, to: number): NetworkProfile {
    if (this.#linkProfiles.size === 0) return this.#defaultProfile;
    return this.#linkProfiles.get(from * this.#nodeCount + to) ?? this.#defaultProfile;
  }

  /** Whether noise that was drawn for a message takes effect. If it does, it is recorded. */
  #appliesNoise(kind: Exclude<Noise, 'jitter'>, ...message: LinkMessageId): boolean {
    const exceptions = this.#disabledNoise.get(kind);
    if (exceptions !== undefined && !exceptions.has(String(message))) return false;
    this.noise[kind].push(message);
    return true;
  }

  #randomFor(kind: number, from: number, to: number, ordinal: number): number {
    return keyedRandom(this.#seed, kind, from, to, ordinal);
  }
}
