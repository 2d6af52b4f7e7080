/**
 * Part D: changes a set whose replicas use their own protocol, and checks that they converge. Each
 * value that is read is compared with what its replica knows.
 */

import type { Actions, NodeId, Rule } from 'faultlab';
import { healAll } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { DEGRADED_MS, SYNC_MS } from '../contract.ts';
import { clauses } from './clauses.ts';
import { quoteIfNeeded } from './format.ts';
import { describeGroup, runningNodes } from './groups.ts';
import { type Anomaly, clocksOf, SetKnowledge } from './set-knowledge.ts';
import { isString } from './specification.ts';
import { randomizeString } from './steps.ts';
import type { CrdtCluster } from './types.ts';

export type ChangeKind = 'add' | 'remove';

/** How often the replicas are compared. */
const POLL_INTERVAL_MS = 100;

export class SharedSetChecker {
  readonly #cluster: CrdtCluster;
  readonly #knowledge: SetKnowledge;
  readonly #lastChanges = new Map<string, { node: NodeId; kind: ChangeKind; atMs: number }>();
  #freshCount = 0;

  constructor(cluster: CrdtCluster) {
    this.#cluster = cluster;
    this.#knowledge = new SetKnowledge(clocksOf(cluster));
    cluster.onBoot((node) => this.#knowledge.onBoot(node));
  }

  /** Adds or removes elements on one replica, where that must take effect at once. */
  change(node: NodeId, kind: ChangeKind, ...elements: readonly string[]): void {
    const cluster = this.#cluster;
    const atMs = cluster.nowMs;
    const elementsBefore = this.elementsOf(node);
    for (const element of elements) {
      if (!cluster.isUp(node)) return;
      this.#lastChanges.set(element, { node, kind, atMs });
      if (kind === 'add') this.#knowledge.onAdd(node, element, atMs);
      // Removing an absent element is a no-op: the replica knows no live addition of it.
      else if (elementsBefore.has(element)) this.#knowledge.onRemove(node, element, atMs);
      cluster.invoke(node, kind, element);
    }
    const elementsAfter = this.elementsOf(node);
    const unremovedElement =
      kind === 'remove' ? elements.find((element) => elementsAfter.has(element)) : undefined;
    if (unremovedElement !== undefined)
      this.#failResurrected(node, unremovedElement, 'it has just removed it');
  }

  /** Each replica of the group removes one of its elements, and adds a new one. */
  changeOnEach(group: readonly NodeId[]): void {
    for (const node of group) {
      const elements = [...this.elementsOf(node)].sort();
      if (elements.length > 0) this.change(node, 'remove', this.#cluster.rng.pick(elements));
      this.change(node, 'add', this.freshElement());
    }
  }

  /** Makes `count` changes. All but the first one or two cancel out, to keep the set small. */
  churn(node: NodeId, count: number): void {
    if (count % 2 === 0)
      this.change(node, 'remove', ...[...this.elementsOf(node)].sort().slice(0, 1));
    const newElements = Array.from({ length: Math.ceil(count / 2) }, () => this.freshElement());
    this.change(node, 'add', ...newElements);
    this.change(node, 'remove', ...newElements.slice(1));
  }

  /** An element that was never added. A replica that shows it knows exactly this addition. */
  freshElement(): string {
    return randomizeString(this.#cluster, `fresh${++this.#freshCount}`);
  }

  /** Reads and checks the elements of a replica. One that is down has none. */
  elementsOf(node: NodeId): ReadonlySet<string> {
    const value: unknown = this.#cluster.invoke(node, 'value');
    if (!this.#cluster.isUp(node)) return new Set();
    const elements = new Set(Array.isArray(value) ? value.filter(isString) : []);
    if (!Array.isArray(value) || elements.size < value.length)
      this.#cluster.violate(
        clauses.noValue,
        `${node} shows ${JSON.stringify(value)?.slice(0, 100)} at ${formatSeconds(this.#cluster.nowMs)}`,
        { hint: 'what does value return here, and is anything in it twice?' },
      );
    const anomaly = this.#knowledge.observe(node, elements);
    if (anomaly !== undefined) this.#failAnomaly(node, anomaly);
    return elements;
  }

  /** Runs until all running replicas show the same elements, which must be within `SYNC_MS`. */
  expectConvergence(): void {
    this.#expectSync({ group: runningNodes(this.#cluster), sinceMs: this.#cluster.nowMs });
  }

  /**
   * Like `expectConvergence`, but runs for all of `SYNC_MS`. By then invisible changes, such as
   * re-adding an existing element, have propagated too.
   */
  expectFullSync(): void {
    const period = { group: runningNodes(this.#cluster), sinceMs: this.#cluster.nowMs };
    this.#expectSync(period);
    this.#cluster.run(
      Math.max(0, period.sinceMs + SYNC_MS - POLL_INTERVAL_MS - this.#cluster.nowMs),
    );
    this.#expectSync(period);
    this.#knowledge.onFullSync(period.group);
    for (const node of period.group) this.elementsOf(node);
  }

  /** After the faults, old changes must spread, and then new ones of each replica. */
  expectRecovery(): void {
    this.expectFullSync();
    // The second round has something to remove, even if the set was empty.
    for (let round = 0; round < 2; round++) {
      this.changeOnEach(this.#cluster.nodes);
      this.expectConvergence();
    }
  }

  /** Replicas that reach each other must converge, however many others are out of reach. */
  expectConvergenceAmong(group: readonly NodeId[]): void {
    const sinceMs = this.#cluster.nowMs;
    if (!this.#runUntilConverged(group, sinceMs + DEGRADED_MS))
      this.#failDiverged(clauses.setsStalled, { group, sinceMs });
  }

  #expectSync(period: ConnectedPeriod): void {
    if (!this.#runUntilConverged(period.group, period.sinceMs + SYNC_MS))
      this.#failDiverged(clauses.setsDiffer, period);
  }

  #runUntilConverged(group: readonly NodeId[], deadlineMs: number): boolean {
    do {
      this.#cluster.run(POLL_INTERVAL_MS);
      if (this.#divergentElementIn(group) === undefined) return true;
    } while (this.#cluster.nowMs + 1 < deadlineMs);
    return false;
  }

  /** An element that one replica of the group has, and another one lacks. */
  #divergentElementIn(group: readonly NodeId[]) {
    const sets = group.map((node) => ({ node, elements: this.elementsOf(node) }));
    for (const { node: holder, elements } of sets)
      for (const element of elements) {
        const setWithoutElement = sets.find((set) => !set.elements.has(element));
        if (setWithoutElement !== undefined)
          return { element, holder, other: setWithoutElement.node };
      }
    return undefined;
  }

  #failDiverged(clause: Rule, { group, sinceMs }: ConnectedPeriod): never {
    const cluster = this.#cluster;
    const { element = '', holder = '', other = '' } = this.#divergentElementIn(group) ?? {};
    const last = this.#lastChanges.get(element);
    const lastChange = `${last?.node} ${last?.kind === 'add' ? 'added' : 'removed'} it at ${formatSeconds(last?.atMs ?? 0)}`;
    return cluster.violate(
      clause,
      `since ${formatSeconds(sinceMs)} nothing has changed and ${describeGroup(cluster, group)} could reach each other, and at ${formatSeconds(cluster.nowMs)} ${holder} has ${quoteIfNeeded(element)} and ${other} lacks it; ${lastChange}, which was its last change${cluster.describeSilence(holder, other)}`,
      { about: { nodes: [holder, other], keys: [element] } },
    );
  }

  #failAnomaly(node: NodeId, { kind, element, addition }: Anomaly): never {
    if (addition === undefined)
      return this.#failResurrected(
        node,
        element,
        'no addition of it can have reached this replica',
      );
    const { removal } = addition;
    const additionText = `${addition.node} added it at ${formatSeconds(addition.atMs)}`;
    if (kind === 'back')
      return this.#failResurrected(
        node,
        element,
        `${additionText}, ${removal?.node} removed it at ${formatSeconds(removal?.atMs ?? 0)}, and ${node} has known that it is gone`,
      );
    return this.#cluster.violate(
      clauses.elementLost,
      `${node} lacks ${quoteIfNeeded(element)} at ${formatSeconds(this.#cluster.nowMs)}; it has known that ${additionText}, and no removal can have known of that`,
      { about: { nodes: [node], keys: [element], sinceMs: addition.atMs } },
    );
  }

  #failResurrected(node: NodeId, element: string, reason: string): never {
    return this.#cluster.violate(
      clauses.elementBack,
      `${node} shows ${quoteIfNeeded(element)} at ${formatSeconds(this.#cluster.nowMs)}; ${reason}`,
      { about: { nodes: [node], keys: [element] } },
    );
  }
}

/** The replicas of `group` have been able to reach each other since `sinceMs`. */
interface ConnectedPeriod {
  readonly group: readonly NodeId[];
  readonly sinceMs: number;
}

export const sharedSetChecker = (cluster: CrdtCluster): SharedSetChecker =>
  cluster.state('shared set', () => new SharedSetChecker(cluster));

/** The actions of random plans. */
export const actions = {
  change(cluster, { node, kind, element }: { node: NodeId; kind: ChangeKind; element: string }) {
    sharedSetChecker(cluster).change(node, kind, randomizeString(cluster, element));
  },
  crashNode: (cluster, { node }: { node: NodeId }) => cluster.crash(node),
  /** Ends all faults, and waits for convergence. */
  healAndConverge(cluster) {
    healAll(cluster);
    sharedSetChecker(cluster).expectFullSync();
  },
} satisfies Actions;
