/** The state that a realm holds for each of its nodes. This file runs inside the realm. */
import type { NodeId } from '../node.ts';
import { createNullPrototypeArray, PendingMap } from '../sim/pending-map.ts';
import { mix } from '../sim/prng.ts';
import type { PendingDiskOperation } from './disk.ts';
import type { TimerSet, Timers } from './globals.ts';

interface PendingCall {
  readonly peer: NodeId;
  readonly method: string;
  resolve(value: unknown): void;
  reject(error: object): void;
}

export type Handler = (args: unknown, from: NodeId) => unknown;

/** All the state of one node from a boot to the next crash. */
export interface Incarnation {
  readonly calls: PendingMap<PendingCall>;
  readonly handlers: Map<string, Handler>;
  readonly diskOperations: PendingMap<PendingDiskOperation>;
  readonly work: PendingMap<() => void>;
  readonly timers: TimerSet;
  nextId: number;
  /** The instance of the submission's class. */
  node: Record<string, unknown>;
  randomState: number;
  /** The value of `performance.timeOrigin`. */
  timeOriginMs: number;
  /** The last copy of the result of `inspect()`. */
  lastState: unknown;
  /** The names and values from which `lastState` was copied, alternating. */
  readonly lastStateEntries: unknown[];
  /** All nodes run the same class, so a method that this node does not serve is served by none. */
  allNodesShareClass: boolean;
  /** Whether the errors of calls and disk operations remember where those began. */
  keepsOrigins: boolean;
}

/**
 * The incarnations of the nodes that share a realm, one per slot. Only one node runs at a time,
 * until its microtasks are done, so `current` belongs to the node whose code is on the stack.
 */
export class Incarnations {
  current: Incarnation;
  readonly #timers: Timers;
  readonly #bySlot: Incarnation[] = [];
  #slot = 0;

  constructor(timers: Timers) {
    this.#timers = timers;
    this.current = this.#create(0);
  }

  /** Replaces the incarnation in the current slot. Nothing of the previous one is left. */
  begin(randomSeed: number): Incarnation {
    this.current = this.#create(randomSeed);
    return this.current;
  }

  /** Switches to another node, with its timers. */
  select(slot: number): void {
    if (slot === this.#slot) return;
    this.#slot = slot;
    this.current = this.#bySlot[slot] ?? this.#create(0);
    this.#timers.selectSet(this.current.timers);
  }

  #create(randomSeed: number): Incarnation {
    // Ids start at a seeded number, so that no program can know them in advance.
    const firstId = 1 + (randomSeed >>> 12);
    const incarnation: Incarnation = {
      calls: new PendingMap(),
      handlers: new Map(),
      diskOperations: new PendingMap(),
      work: new PendingMap(),
      timers: this.#timers.createSet(firstId),
      nextId: firstId,
      node: {},
      randomState: randomSeed,
      timeOriginMs: 0,
      lastState: undefined,
      lastStateEntries: createNullPrototypeArray(0),
      allNodesShareClass: true,
      keepsOrigins: false,
    };
    this.#bySlot[this.#slot] = incarnation;
    this.#timers.selectSet(incarnation.timers);
    return incarnation;
  }
}

/** The next value of `Math.random()` in an incarnation. */
export function nextRandom(incarnation: Incarnation): number {
  incarnation.randomState = (incarnation.randomState + 0x9e3779b9) | 0;
  return (mix(mix(incarnation.randomState) ^ 0x3c6ef372) >>> 0) / 0x1_0000_0000;
}
