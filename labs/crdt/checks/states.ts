/**
 * Parts A and E: drives and checks the state-based CRDTs. The given program reports which
 * operations each replica knows, so its value is checked at once, after each operation and each
 * merge.
 */

import type { Actions, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Reports, TypeName } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatValue } from './format.ts';
import { OwnershipChecker } from './ownership.ts';
import {
  conflictWinnerOf,
  expectRegisterValue,
  expectSpecifiedValue,
  type Observation,
  type RecordedOperation,
  writesReplacedBy,
} from './specification.ts';
import { MAX_LATENCY_MS, randomizeString, restartEmpty } from './steps.ts';
import type { CrdtCluster } from './types.ts';

const STEP_GAP_MS = 10;

export type Argument = string | number;

export class StateChecker {
  readonly #cluster: CrdtCluster;
  #ownershipChecker: OwnershipChecker;
  readonly #operations = new Map<number, RecordedOperation>();
  /** The ids of the operations that each replica knows, keyed by replica and type. */
  readonly #knownIds = new Map<string, readonly number[]>();
  /** The first observation for each set of known operations. */
  readonly #firstObservations = new Map<
    string,
    { readonly observation: Observation; readonly atMs: number }
  >();
  readonly #snapshots = new Map<string, unknown>();
  #lastId = 0;

  constructor(cluster: CrdtCluster) {
    this.#cluster = cluster;
    this.#ownershipChecker = new OwnershipChecker(cluster);
    cluster.onBoot((node) => {
      for (const key of this.#knownIds.keys())
        if (key.startsWith(`${node} `)) this.#knownIds.delete(key);
    });
    cluster.onEmit((node, name, value) => {
      if (name === 'did') this.#onOperation(node, value);
      if (name === 'merged') this.#checkObservation(node, value);
      if (name === 'lost')
        this.#ownershipChecker.onNameLost(node, value, [...this.#operations.values()]);
    });
  }

  // ── Operations ────────────────────────────────────────────────────────────────────────────────

  operate(node: NodeId, type: TypeName, method: string, ...args: readonly Argument[]): void {
    this.#cluster.invoke(node, 'do', ++this.#lastId, type, method, ...args);
  }

  /** Like `operate`, but then advances the clock, so that the trace is easier to follow. */
  operateAndWait(...operation: Parameters<StateChecker['operate']>): void {
    this.operate(...operation);
    this.#cluster.run(STEP_GAP_MS);
  }

  /** Sends a state; it may get lost, or arrive late or twice. */
  send(type: TypeName, from: NodeId, to: NodeId): void {
    this.#cluster.invoke(from, 'send', type, to);
  }

  /** Sends a state, and waits until it has arrived. */
  sync(type: TypeName, from: NodeId, to: NodeId): void {
    this.send(type, from, to);
    this.#cluster.run(MAX_LATENCY_MS);
  }

  /** Sends the state of each replica to all others, so that all know the same operations. */
  syncAll(type: TypeName): void {
    const { nodes } = this.#cluster;
    for (const from of nodes) for (const to of nodes) if (from !== to) this.send(type, from, to);
    this.#cluster.run(MAX_LATENCY_MS);
    const distinctOperationSets = new Set(
      nodes.map((node) => operationSetKey(type, this.#knownIds.get(`${node} ${type}`))),
    );
    this.#cluster.sometimes('something was done', this.#operations.size > 0);
    this.#cluster.sometimes(
      'all replicas know the same operations',
      distinctOperationSets.size === 1,
    );
  }

  /** Whether this life of a replica has operated on its value of this type, or merged into it. */
  hasUsed(node: NodeId, type: TypeName): boolean {
    return this.#knownIds.has(`${node} ${type}`);
  }

  /** Begins an independent history: these replicas restart empty, and no operation was ever made. */
  reset(nodes = this.#cluster.nodes): void {
    if (this.#operations.size === 0) return;
    restartEmpty(this.#cluster, nodes);
    this.#ownershipChecker = new OwnershipChecker(this.#cluster);
    this.#operations.clear();
    this.#firstObservations.clear();
    this.#snapshots.clear();
  }

  /** Sets all wall clocks forward to the latest one, so that timestamps can be equal. */
  alignClocks(): void {
    const cluster = this.#cluster;
    const clocks = cluster.nodes.flatMap((node) => {
      const ms = cluster.invoke(node, 'wallClockMs');
      return ms === undefined ? [] : [{ node, ms }];
    });
    const latestMs = Math.max(...clocks.map(({ ms }) => ms));
    for (const { node, ms } of clocks) if (ms < latestMs) cluster.jumpClock(node, latestMs - ms);
  }

  save(type: TypeName, node: NodeId): void {
    const snapshot = this.#cluster.invoke(node, 'save', type);
    if (snapshot !== undefined) this.#snapshots.set(`${node} ${type}`, snapshot);
  }

  /** Crashes a replica and restarts it from its last saved state, if it has one. */
  restartFromSnapshot(node: NodeId): void {
    this.#cluster.crash(node);
    this.#cluster.restart(node);
    for (const [key, snapshot] of this.#snapshots)
      if (key.startsWith(`${node} `)) this.#cluster.invoke(node, 'load', snapshot);
  }

  // ── Checks ────────────────────────────────────────────────────────────────────────────────────

  #onOperation(
    node: NodeId,
    { id, type, method, args, answer, known, shows }: Reports['did'],
  ): void {
    const { nowMs } = this.#cluster;
    const operation: RecordedOperation = {
      id,
      node,
      atMs: nowMs,
      type,
      method,
      args,
      answer,
      causalPast: new Set(known),
      replacedIds: writesReplacedBy({ type, method, args }, this.#operationsOf(known)),
    };
    this.#operations.set(id, operation);
    if (type === 'names') this.#ownershipChecker.onClaim(operation);
    this.#checkObservation(node, { type, known: [...known, id], shows });
  }

  #operationsOf(ids: readonly number[]): RecordedOperation[] {
    return ids.map((id) => this.#operations.get(id)).filter((each) => each !== undefined);
  }

  #checkObservation(
    node: NodeId,
    report: Pick<Reports['merged'], 'type' | 'known' | 'shows'>,
  ): void {
    const { type, shows } = report;
    this.#knownIds.set(`${node} ${type}`, report.known);
    const knownOperations = this.#operationsOf(report.known);
    const observation: Observation = { node, type, knownOperations, observedValue: shows };
    if (type === 'names') this.#ownershipChecker.checkOwners(observation);
    else {
      expectSpecifiedValue(this.#cluster, observation);
      expectRegisterValue(this.#cluster, observation);
    }
    this.#expectSameWinner(observation);
  }

  /** Replicas that know the same operations must choose the same value. */
  #expectSameWinner(observation: Observation): void {
    const winner = conflictWinnerOf(observation);
    if (winner === undefined) return;
    const { node, type, knownOperations, observedValue } = observation;
    const key = operationSetKey(
      type,
      knownOperations.map(({ id }) => id),
    );
    const { nowMs } = this.#cluster;
    const first = this.#firstObservations.getOrInsert(key, { observation, atMs: nowMs });
    if (conflictWinnerOf(first.observation) === winner) return;
    this.#cluster.violate(
      clauses.choice,
      `${node} shows ${formatValue(type, observedValue)} at ${formatSeconds(nowMs)}; ${first.observation.node} knew the same ${knownOperations.length} operations at ${formatSeconds(first.atMs)}, and showed ${formatValue(type, first.observation.observedValue)}`,
    );
  }
}

const operationSetKey = (type: TypeName, ids: readonly number[] = []) =>
  `${type} ${[...ids].sort((a, b) => a - b)}`;

export interface MethodCall {
  readonly method: string;
  readonly args: readonly Argument[];
}

export const methodCall = (method: string, ...args: MethodCall['args']): MethodCall => ({
  method,
  args,
});

/** The actions of random plans. */
export const actions = {
  operate(cluster, { node, type, method, args }: { node: NodeId; type: TypeName } & MethodCall) {
    stateChecker(cluster).operate(
      node,
      type,
      method,
      ...args.map((arg) => (typeof arg === 'string' ? randomizeString(cluster, arg) : arg)),
    );
  },
  alignClocks: (cluster) => stateChecker(cluster).alignClocks(),
  send: (cluster, { type, from, to }: { type: TypeName; from: NodeId; to: NodeId }) =>
    stateChecker(cluster).send(type, from, to),
  save: (cluster, { type, node }: { type: TypeName; node: NodeId }) =>
    stateChecker(cluster).save(type, node),
  restartFromSnapshot: (cluster, { node }: { node: NodeId }) =>
    stateChecker(cluster).restartFromSnapshot(node),
} satisfies Actions;

export const stateChecker = (cluster: CrdtCluster): StateChecker =>
  cluster.state('states', () => new StateChecker(cluster));
