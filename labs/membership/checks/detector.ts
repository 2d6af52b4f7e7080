/**
 * Part A: checks a failure detector. It samples the suspicion level of each heartbeat sender five
 * times a second, and compares it with the sender's interval and the time since its last heartbeat.
 * No formula is prescribed, so only clearly short and clearly long silences are checked.
 */

import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { DEAD_AT } from '../contract.ts';
import type { MembershipCluster } from './types.ts';

/** A silence shorter than this many intervals is no failure: two heartbeats may be lost. */
export const SHORT_SILENCE_INTERVALS = 3;
/** A silence of at least this many intervals must count as a failure. */
export const LONG_SILENCE_INTERVALS = 40;
/** A detector must have learnt a sender's interval after this many heartbeats. */
const WARM_UP_HEARTBEATS = 10;
/** It must have adapted to a changed interval after this many heartbeats. */
const ADAPTATION_HEARTBEATS = 60;
/** The interval that a detector may assume until it has learnt the real one. */
const ASSUMED_INTERVAL_MS = 1000;

const SAMPLE_MS = 200;

interface Sender {
  everyMs: number;
  beats: number;
  /** The number of heartbeats after which the detector must know the interval. */
  heartbeatsToLearn: number;
  lastHeartbeatMs: number;
  suspicion: number;
}

export class DetectorChecker {
  readonly #cluster: MembershipCluster;
  readonly #watcher: NodeId;
  readonly #senders = new Map<NodeId, Sender>();

  constructor(cluster: MembershipCluster) {
    this.#cluster = cluster;
    this.#watcher = cluster.ids.w1;
    cluster.onEmit((_node, name, value) => {
      if (name !== 'heard') return;
      const sender = this.#senderOf(value.from);
      sender.beats++;
      sender.lastHeartbeatMs = cluster.nowMs;
      sender.suspicion = 0;
    });
    cluster.onBoot((node) => {
      if (node !== this.#watcher && this.#senders.has(node)) this.#startHeartbeats(node);
    });
    const sample = () => {
      this.#sample();
      cluster.after(SAMPLE_MS, sample);
    };
    cluster.after(SAMPLE_MS, sample);
  }

  /** Sets the heartbeat interval of a sender. It also applies after a restart. */
  setHeartbeatInterval(node: NodeId, everyMs: number): void {
    const before = this.#senders.get(node);
    const heartbeatsToLearn = before
      ? ADAPTATION_HEARTBEATS
      : everyMs === ASSUMED_INTERVAL_MS
        ? 0
        : WARM_UP_HEARTBEATS;
    const { lastHeartbeatMs, suspicion } = before ?? { lastHeartbeatMs: 0, suspicion: 0 };
    this.#senders.set(node, {
      everyMs,
      beats: 0,
      heartbeatsToLearn,
      lastHeartbeatMs,
      suspicion,
    });
    this.#startHeartbeats(node);
  }

  #startHeartbeats(node: NodeId): void {
    // Deferred, because this may be called while the node is still booting.
    this.#cluster.after(0, () => this.#cluster.invoke(node, 'beat', this.#senderOf(node).everyMs));
  }

  #senderOf(node: NodeId): Sender {
    const sender = this.#senders.get(node);
    if (sender === undefined) throw new Error(`${node} has no rhythm yet`);
    return sender;
  }

  /** The suspicion level for a chart, capped a little above the threshold. */
  level(node: NodeId): number {
    return Math.min(this.#senders.get(node)?.suspicion ?? 0, 1.5 * DEAD_AT);
  }

  silentMs(node: NodeId): number {
    return this.#cluster.nowMs - this.#senderOf(node).lastHeartbeatMs;
  }

  /** Runs until `beats` more heartbeats have arrived. */
  awaitHeartbeats(node: NodeId, beats: number): void {
    const sender = this.#senderOf(node);
    const goal = sender.beats + beats;
    const haveArrived = this.#cluster.runUntil(
      () => sender.beats >= goal,
      3 * beats * sender.everyMs,
    );
    this.#cluster.sometimes(`${beats} heartbeats of a heart arrived`, haveArrived);
  }

  /**
   * Runs until these senders count as dead. {@link #sample} fails the run if that takes too long.
   */
  expectDead(...nodes: readonly NodeId[]): void {
    const isDead = () => nodes.every((node) => this.#senderOf(node).suspicion >= DEAD_AT);
    const longestMs = Math.max(
      ...nodes.map((node) => LONG_SILENCE_INTERVALS * this.#expectedIntervalMs(node)),
    );
    this.#cluster.runUntil(isDead, longestMs + 2 * SAMPLE_MS);
  }

  /** The interval that a detector may use: at least the assumed one until it has enough samples. */
  #expectedIntervalMs(node: NodeId): number {
    const { everyMs, beats, heartbeatsToLearn } = this.#senderOf(node);
    return beats >= heartbeatsToLearn ? everyMs : Math.max(everyMs, ASSUMED_INTERVAL_MS);
  }

  #sample(): void {
    const answer = this.#cluster.invoke(this.#watcher, 'suspicions');
    const suspicions = answer ?? {};
    for (const [node, sender] of this.#senders) {
      const suspicion = suspicions[node];
      if (typeof suspicion !== 'number' || !(suspicion >= 0)) {
        this.#cluster.fail({
          kind: 'contract',
          ruleId: 'no-level',
          rule: 'A suspicion is a number from 0 on (contract, DetectorLike.suspicion)',
          evidence: `the suspicion of ${node} was ${String(suspicion)} at ${formatSeconds(this.#cluster.nowMs)}`,
          lookAt: 'what is divided by zero, or was never set?',
        });
      }
      this.#checkSuspicion(node, sender, suspicion);
      sender.suspicion = suspicion;
    }
  }

  #checkSuspicion(node: NodeId, sender: Sender, suspicion: number): void {
    const { everyMs, beats, heartbeatsToLearn } = sender;
    const silentMs = this.silentMs(node);
    const isIntervalLearnt = beats >= heartbeatsToLearn;
    const summary = `${node} beats every ${everyMs} ms, and was silent for ${formatSeconds(silentMs)}; its suspicion was ${formatLevel(suspicion)}`;
    const at = `at ${formatSeconds(this.#cluster.nowMs)}`;
    this.#cluster.expect(suspicion >= sender.suspicion * (1 - 1e-6), {
      kind: 'safety',
      ruleId: 'suspicion-falls',
      rule: 'While a node is silent, its suspicion does not fall (handout, The contract)',
      evidence: `${summary} ${at}, and ${formatLevel(sender.suspicion)} before; no heartbeat came in between`,
      lookAt: 'what but a heartbeat makes a suspicion smaller here?',
    });
    const isShort = isIntervalLearnt && silentMs < SHORT_SILENCE_INTERVALS * everyMs;
    this.#cluster.expect(!isShort || suspicion < DEAD_AT, {
      kind: 'safety',
      ruleId: 'false-alarm',
      rule: `A silence of less than ${SHORT_SILENCE_INTERVALS} usual intervals is no death (handout, The contract)`,
      evidence: `${summary} ${at}`,
    });
    const isLong = silentMs >= LONG_SILENCE_INTERVALS * this.#expectedIntervalMs(node);
    this.#cluster.expect(!isLong || suspicion >= DEAD_AT, {
      ruleId: 'overlooked',
      rule: `A silence of ${LONG_SILENCE_INTERVALS} usual intervals is a death (handout, The contract)`,
      evidence: `${summary} ${at}`,
    });
  }

  /** Users choose their own thresholds, so there must be levels between 0 and certainty. */
  expectGradual(node: NodeId): void {
    const { everyMs } = this.#senderOf(node);
    this.#cluster.runUntil(
      () => this.#senderOf(node).suspicion >= 1,
      LONG_SILENCE_INTERVALS * everyMs,
    );
    const { suspicion } = this.#senderOf(node);
    this.#cluster.expect(suspicion < DEAD_AT, {
      kind: 'safety',
      ruleId: 'no-degrees',
      rule: 'Suspicion grows by degrees: it passes 1 well before 8 (handout, The contract)',
      evidence: `${node} beats every ${everyMs} ms; after ${formatSeconds(this.silentMs(node))} of silence its suspicion was ${formatLevel(suspicion)}, and ${SAMPLE_MS} ms before it was below 1`,
      lookAt: 'does the detector measure, or does it decide?',
    });
  }
}

const formatLevel = (value: number) => (Number.isInteger(value) ? String(value) : value.toFixed(2));

export const detectorChecker = (cluster: MembershipCluster): DetectorChecker =>
  cluster.state('hearts', () => new DetectorChecker(cluster));
