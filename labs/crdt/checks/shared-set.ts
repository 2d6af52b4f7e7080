/**
 * Part D: checks a set whose replicas use their own protocol. The grader cannot see what each
 * replica knows, so it checks only what is certain: the replicas converge, and an element is
 * present or absent according to its last change, if that change was not concurrent with another.
 */

import { type Actions, type NodeId, randomName, setAnomalies } from 'faultlab';
import { healAll } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { SYNC_MS } from '../contract.ts';
import type { CrdtCluster } from './types.ts';

type Kind = 'add' | 'remove';

interface Change {
  readonly client: NodeId;
  readonly input: { readonly kind: Kind; readonly element: string };
  outcome: 'ok' | 'unknown';
  readonly callAt: number;
  /** When the replicas next converged. Changes before then may be concurrent with this one. */
  returnAt: number;
}

/** How often the replicas are compared. */
const SAMPLE_MS = 100;

export class SharedSetChecker {
  readonly #cluster: CrdtCluster;
  readonly #history: Change[] = [];

  constructor(cluster: CrdtCluster) {
    this.#cluster = cluster;
  }

  applyChange(node: NodeId, kind: Kind, element: string): void {
    const cluster = this.#cluster;
    if (!cluster.isUp(node)) return;
    const input = { kind, element };
    const change: Change = {
      client: node,
      input,
      outcome: 'ok',
      callAt: cluster.nowMs,
      returnAt: Number.POSITIVE_INFINITY,
    };
    this.#history.push(change);
    cluster.invoke(node, kind, element);
  }

  /** Crashes a replica. Its changes since the last convergence may be lost. */
  crash(node: NodeId): void {
    this.#cluster.crash(node);
    for (const change of this.#history)
      if (change.client === node && change.returnAt === Number.POSITIVE_INFINITY)
        change.outcome = 'unknown';
  }

  elementsOf(node: NodeId): string[] {
    const value = this.#cluster.invoke(node, 'value');
    if (!Array.isArray(value) || new Set(value).size < value.length) {
      return this.#cluster.fail({
        kind: 'contract',
        ruleId: 'no-value',
        rule: 'A set shows each element once (contract, SetLike.value)',
        evidence: `${node} shows ${JSON.stringify(value)?.slice(0, 100)} at ${formatSeconds(this.#cluster.nowMs)}`,
        lookAt: 'what does value return here, and is anything in it twice?',
      });
    }
    return value.map(String).sort();
  }

  /** All running replicas must converge in time, and to the right elements. */
  expectConvergence(withinMs = SYNC_MS): readonly string[] {
    const cluster = this.#cluster;
    const fromMs = cluster.nowMs;
    const running = cluster.nodes.filter((node) => cluster.isUp(node));
    const distinctValues = () => new Set(running.map((node) => this.elementsOf(node).join(' ')));
    let isConverged = false;
    while (!isConverged && cluster.nowMs - fromMs < withinMs) {
      cluster.run(SAMPLE_MS);
      isConverged = distinctValues().size === 1;
    }
    if (!isConverged) this.#failDiverged(running, fromMs);
    const elements = this.elementsOf(running[0] as NodeId);
    for (const change of this.#history) change.returnAt = Math.min(change.returnAt, cluster.nowMs);
    cluster.run(1); // The next change must begin strictly after this convergence.
    this.#expectNoAnomalies(elements);
    return elements;
  }

  #failDiverged(running: readonly NodeId[], fromMs: number): never {
    const sets = running.map((node) => ({ node, elements: new Set(this.elementsOf(node)) }));
    const all = new Set(sets.flatMap(({ elements }) => [...elements]));
    const isOnAllReplicas = (element: string) =>
      sets.every(({ elements }) => elements.has(element));
    const disputed = [...all].find((element) => !isOnAllReplicas(element)) ?? '';
    const nodeWith = sets.find(({ elements }) => elements.has(disputed))?.node ?? '';
    const nodeWithout = sets.find(({ elements }) => !elements.has(disputed))?.node ?? '';
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'sets-differ',
      rule: `Replicas show the same elements within ${SYNC_MS / 1000} s (contract, SYNC_MS)`,
      evidence: `nothing has changed and nothing was cut since ${formatSeconds(fromMs)}, and at ${formatSeconds(this.#cluster.nowMs)} ${nodeWith} has ${disputed} and ${nodeWithout} lacks it; ${this.#describeLastChange(disputed)}${this.#cluster.describeSilence(nodeWith, nodeWithout)}`,
      lookAt: 'what did the message look like that should have told one of them?',
      about: { nodes: [nodeWith, nodeWithout], keys: [disputed] },
    });
  }

  #describeLastChange(element: string): string {
    const last = this.#history.findLast(({ input }) => input.element === element);
    if (last === undefined) return 'nobody has ever added it';
    return `${last.client} ${last.input.kind === 'add' ? 'added' : 'removed'} it at ${formatSeconds(last.callAt)}, which was its last change`;
  }

  #expectNoAnomalies(elements: readonly string[]): void {
    const { lost, resurrected } = setAnomalies(this.#history, new Set(elements));
    const [lostElement] = lost;
    const [resurrectedElement] = resurrected;
    const all = `all replicas agree at ${formatSeconds(this.#cluster.nowMs)}, `;
    this.#cluster.expect(lostElement === undefined, {
      kind: 'safety',
      ruleId: 'element-lost',
      rule: 'An element stays until somebody removes it who knows of it (contract, SetLike)',
      evidence: `${all}without ${lostElement}; ${this.#describeLastChange(String(lostElement))}`,
      lookAt: 'a replica lacks an element: has it removed it, or never heard of it?',
    });
    this.#cluster.expect(resurrectedElement === undefined, {
      kind: 'safety',
      ruleId: 'element-back',
      rule: 'A removed element does not come back by itself (contract, SetLike)',
      evidence: `${all}with ${resurrectedElement}; ${this.#describeLastChange(String(resurrectedElement))}`,
      lookAt: 'who still had it, and how could the others tell that it was old?',
    });
  }

  /**
   * Checks that none of these elements is present. A scenario calls this when it knows the
   * outcome of concurrent changes, which the history alone leaves open.
   */
  expectNone(elements: readonly string[], reason: string): void {
    const node = this.#cluster.nodes[0] as NodeId;
    const resurrectedElement = this.elementsOf(node).find((element) => elements.includes(element));
    this.#cluster.expect(resurrectedElement === undefined, {
      kind: 'safety',
      ruleId: 'element-back',
      rule: 'A removed element does not come back by itself (contract, SetLike)',
      evidence: `all replicas agree at ${formatSeconds(this.#cluster.nowMs)}, with ${resurrectedElement}; ${reason}`,
      lookAt: 'who still had it, and how could the others tell that it was old?',
    });
  }

  expectHas(element: string, reason: string): void {
    const node = this.#cluster.nodes[0] as NodeId;
    this.#cluster.expect(this.elementsOf(node).includes(element), {
      kind: 'safety',
      ruleId: 'element-lost',
      rule: 'An element stays until somebody removes it who knows of it (contract, SetLike)',
      evidence: `all replicas agree at ${formatSeconds(this.#cluster.nowMs)}, without ${element}; ${reason}`,
      lookAt: 'a replica lacks an element: has it removed it, or never heard of it?',
    });
  }
}

export const sharedSetChecker = (cluster: CrdtCluster): SharedSetChecker =>
  cluster.state('sharing', () => new SharedSetChecker(cluster));

/** The actions of random plans. */
export const actions = {
  change(cluster, { node, kind, element }: { node: NodeId; kind: Kind; element: string }) {
    sharedSetChecker(cluster).applyChange(node, kind, randomName(cluster, element));
  },
  fail: (cluster, { node }: { node: NodeId }) => sharedSetChecker(cluster).crash(node),
  /** Ends all faults, and waits for convergence. */
  agree(cluster) {
    healAll(cluster);
    sharedSetChecker(cluster).expectConvergence();
  },
} satisfies Actions;
