/**
 * Part A: hearts that beat, and what the detector says of them. Five times a second it is asked about each heart. Its
 * answers are compared with the rhythm of the heart and the time since its last heartbeat. No formula is prescribed, so
 * only silences that are clearly short or clearly long are judged.
 */
import type { Cluster, NodeId } from 'faultlab';
import { s } from '../kit/words.ts';
import { DEAD_AT } from './contract.ts';

/** Silences up to so many usual intervals mean nothing: two heartbeats may get lost. */
export const SHORT = 3;
/** Silences of so many usual intervals or more are deaths. */
export const LONG = 40;
/** A detector knows a rhythm after so many heartbeats … */
const FIRST_BEATS = 10;
/** … and after so many when there was another rhythm before. */
const NEW_RHYTHM_BEATS = 60;
/** Until then it assumes this interval. */
const ASSUMED_MS = 1000;

const SAMPLE_MS = 200;

interface Heart {
  everyMs: number;
  beats: number;
  /** From so many on, its rhythm is known. */
  knownAfter: number;
  heardMs: number;
  suspicion: number;
}

export class Hearts {
  readonly #cluster: Cluster;
  readonly #watcher: NodeId;
  readonly #hearts = new Map<NodeId, Heart>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#watcher = cluster.ids.w1;
    cluster.onEmit((_node, name, value) => {
      if (name !== 'heard') return;
      const heart = this.#of((value as { from: NodeId }).from);
      heart.beats++;
      heart.heardMs = cluster.nowMs;
      heart.suspicion = 0;
    });
    cluster.onBoot((node) => {
      if (node !== this.#watcher && this.#hearts.has(node)) this.#setBeating(node);
    });
    const sample = () => {
      this.#look();
      cluster.after(SAMPLE_MS, sample);
    };
    cluster.after(SAMPLE_MS, sample);
  }

  /** From now on it beats in this rhythm, also after a restart. */
  beat(node: NodeId, everyMs: number): void {
    const before = this.#hearts.get(node);
    const knownAfter = before ? NEW_RHYTHM_BEATS : everyMs === ASSUMED_MS ? 0 : FIRST_BEATS;
    const { heardMs, suspicion } = before ?? { heardMs: 0, suspicion: 0 };
    this.#hearts.set(node, { everyMs, beats: 0, knownAfter, heardMs, suspicion });
    this.#setBeating(node);
  }

  #setBeating(node: NodeId): void {
    // Not below the node's own boot.
    this.#cluster.after(0, () => this.#cluster.invoke(node, 'beat', this.#of(node).everyMs));
  }

  #of(node: NodeId): Heart {
    const heart = this.#hearts.get(node);
    if (heart === undefined) throw new Error(`${node} has no rhythm yet`);
    return heart;
  }

  /** For a chart, which shows no more than that a heart counts as dead. */
  level(node: NodeId): number {
    return Math.min(this.#hearts.get(node)?.suspicion ?? 0, 1.5 * DEAD_AT);
  }

  silentMs(node: NodeId): number {
    return this.#cluster.nowMs - this.#of(node).heardMs;
  }

  /** Lets so many heartbeats arrive. */
  hear(node: NodeId, beats: number): void {
    const heart = this.#of(node);
    const goal = heart.beats + beats;
    const isHeard = this.#cluster.runUntil(() => heart.beats >= goal, 3 * beats * heart.everyMs);
    this.#cluster.sometimes(`${beats} heartbeats of a heart arrived`, isHeard);
  }

  /** Lets the time pass until silent hearts count as dead. {@link #look} fails the run when they do not. */
  expectDead(...nodes: readonly NodeId[]): void {
    const isDead = () => nodes.every((node) => this.#of(node).suspicion >= DEAD_AT);
    const longestMs = Math.max(...nodes.map((node) => LONG * this.#rhythmMs(node)));
    this.#cluster.runUntil(isDead, longestMs + 2 * SAMPLE_MS);
  }

  /** The rhythm that a detector may go by: until enough is known, the assumed one. */
  #rhythmMs(node: NodeId): number {
    const { everyMs, beats, knownAfter } = this.#of(node);
    return beats >= knownAfter ? everyMs : Math.max(everyMs, ASSUMED_MS);
  }

  #look(): void {
    const answer = this.#cluster.invoke(this.#watcher, 'suspicions');
    const suspicions = (answer ?? {}) as Readonly<Record<NodeId, unknown>>;
    for (const [node, heart] of this.#hearts) {
      const suspicion = suspicions[node];
      if (typeof suspicion !== 'number' || !(suspicion >= 0)) {
        this.#cluster.fail({
          kind: 'contract',
          ruleId: 'no-level',
          rule: 'A suspicion is a number from 0 on (contract, DetectorLike.suspicion)',
          evidence: `the suspicion of ${node} was ${String(suspicion)} at ${s(this.#cluster.nowMs)}`,
          lookAt: 'what is divided by zero, or was never set?',
        });
      }
      this.#judge(node, heart, suspicion);
      heart.suspicion = suspicion;
    }
  }

  #judge(node: NodeId, heart: Heart, suspicion: number): void {
    const { everyMs, beats, knownAfter } = heart;
    const silentMs = this.silentMs(node);
    const isKnown = beats >= knownAfter;
    const rhythm = `${node} beats every ${everyMs} ms, and was silent for ${s(silentMs)}; its suspicion was ${shown(suspicion)}`;
    const at = `at ${s(this.#cluster.nowMs)}`;
    this.#cluster.expect(suspicion >= heart.suspicion * (1 - 1e-6), {
      kind: 'safety',
      ruleId: 'suspicion-falls',
      rule: 'While a node is silent, its suspicion does not fall (handout, The contract)',
      evidence: `${rhythm} ${at}, and ${shown(heart.suspicion)} before; no heartbeat came in between`,
      lookAt: 'what but a heartbeat makes a suspicion smaller here?',
    });
    const isShort = isKnown && silentMs < SHORT * everyMs;
    this.#cluster.expect(!isShort || suspicion < DEAD_AT, {
      kind: 'safety',
      ruleId: 'false-alarm',
      rule: `A silence of less than ${SHORT} usual intervals is no death (handout, The contract)`,
      evidence: `${rhythm} ${at}`,
    });
    const isLong = silentMs >= LONG * this.#rhythmMs(node);
    this.#cluster.expect(!isLong || suspicion >= DEAD_AT, {
      ruleId: 'overlooked',
      rule: `A silence of ${LONG} usual intervals is a death (handout, The contract)`,
      evidence: `${rhythm} ${at}`,
    });
  }

  /** Users choose their own thresholds, so there must be levels between 0 and certainty. */
  expectGradual(node: NodeId): void {
    const { everyMs } = this.#of(node);
    this.#cluster.runUntil(() => this.#of(node).suspicion >= 1, LONG * everyMs);
    const { suspicion } = this.#of(node);
    this.#cluster.expect(suspicion < DEAD_AT, {
      kind: 'safety',
      ruleId: 'no-degrees',
      rule: 'Suspicion grows by degrees: it passes 1 well before 8 (handout, The contract)',
      evidence: `${node} beats every ${everyMs} ms; after ${s(this.silentMs(node))} of silence its suspicion was ${shown(suspicion)}, and ${SAMPLE_MS} ms before it was below 1`,
      lookAt: 'does the detector measure, or does it decide?',
    });
  }
}

const shown = (value: number) => (Number.isInteger(value) ? String(value) : value.toFixed(2));

export const hearts = (cluster: Cluster): Hearts =>
  cluster.state('hearts', () => new Hearts(cluster));
