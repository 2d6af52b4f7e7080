/**
 * Part D: a set whose replicas do their own talking. Nobody can see what they know, so only what is certain is judged:
 * they agree when there is time, and then an element is there or not if its last change came after all were of one mind.
 */
import { type Actions, type Cluster, type NodeId, randomName, setAnomalies } from 'faultlab';
import { calm } from '../kit/faults.ts';
import { s } from '../kit/words.ts';
import { SYNC_MS } from './contract.ts';

type Kind = 'add' | 'remove';

interface Change {
  readonly client: NodeId;
  readonly input: { readonly kind: Kind; readonly element: string };
  outcome: 'ok' | 'unknown';
  readonly callAt: number;
  /** When all agreed next. Until then, others may have changed the same without knowing of this. */
  returnAt: number;
}

/** How often the replicas are compared. */
const LOOK_MS = 100;

export class Sharing {
  readonly #cluster: Cluster;
  readonly #history: Change[] = [];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  change(node: NodeId, kind: Kind, element: string): void {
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

  /** What was changed there and has reached nobody yet is lost. */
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
        evidence: `${node} shows ${JSON.stringify(value)?.slice(0, 100)} at ${s(this.#cluster.nowMs)}`,
        lookAt: 'what does value return here, and is anything in it twice?',
      });
    }
    return value.map(String).sort();
  }

  /** All replicas that run have the same elements in time, and the right ones. */
  agree(withinMs = SYNC_MS): readonly string[] {
    const cluster = this.#cluster;
    const fromMs = cluster.nowMs;
    const running = cluster.nodes.filter((node) => cluster.isUp(node));
    const shown = () => new Set(running.map((node) => this.elementsOf(node).join(' ')));
    let isShared = false;
    while (!isShared && cluster.nowMs - fromMs < withinMs) {
      cluster.run(LOOK_MS);
      isShared = shown().size === 1;
    }
    if (!isShared) this.#failApart(running, fromMs);
    const elements = this.elementsOf(running[0] as NodeId);
    for (const change of this.#history) change.returnAt = Math.min(change.returnAt, cluster.nowMs);
    cluster.run(1); // what comes next is later
    this.#expectRight(elements);
    return elements;
  }

  #failApart(running: readonly NodeId[], fromMs: number): never {
    const sets = running.map((node) => ({ node, elements: new Set(this.elementsOf(node)) }));
    const all = new Set(sets.flatMap(({ elements }) => [...elements]));
    const isShared = (element: string) => sets.every(({ elements }) => elements.has(element));
    const odd = [...all].find((element) => !isShared(element)) ?? '';
    const has = sets.find(({ elements }) => elements.has(odd))?.node ?? '';
    const lacks = sets.find(({ elements }) => !elements.has(odd))?.node ?? '';
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'sets-differ',
      rule: `Replicas show the same elements within ${SYNC_MS / 1000} s (contract, SYNC_MS)`,
      evidence: `nothing has changed and nothing was cut since ${s(fromMs)}, and at ${s(this.#cluster.nowMs)} ${has} has ${odd} and ${lacks} lacks it; ${this.#lastChange(odd)}${this.#cluster.describeSilence(has, lacks)}`,
      lookAt: 'what did the message look like that should have told one of them?',
      about: { nodes: [has, lacks], keys: [odd] },
    });
  }

  #lastChange(element: string): string {
    const last = this.#history.findLast(({ input }) => input.element === element);
    if (last === undefined) return 'nobody has ever added it';
    return `${last.client} ${last.input.kind === 'add' ? 'added' : 'removed'} it at ${s(last.callAt)}, which was its last change`;
  }

  #expectRight(elements: readonly string[]): void {
    const { lost, resurrected } = setAnomalies(this.#history, new Set(elements));
    const [gone] = lost;
    const [back] = resurrected;
    const all = `all replicas agree at ${s(this.#cluster.nowMs)}, `;
    this.#cluster.expect(gone === undefined, {
      kind: 'safety',
      ruleId: 'element-lost',
      rule: 'An element stays until somebody removes it who knows of it (contract, SetLike)',
      evidence: `${all}without ${gone}; ${this.#lastChange(String(gone))}`,
      lookAt: 'a replica lacks an element: has it removed it, or never heard of it?',
    });
    this.#cluster.expect(back === undefined, {
      kind: 'safety',
      ruleId: 'element-back',
      rule: 'A removed element does not come back by itself (contract, SetLike)',
      evidence: `${all}with ${back}; ${this.#lastChange(String(back))}`,
      lookAt: 'who still had it, and how could the others tell that it was old?',
    });
  }

  /** For what is certain although not all were of one mind: additions and removals that nobody has undone. */
  expectNone(elements: readonly string[], why: string): void {
    const node = this.#cluster.nodes[0] as NodeId;
    const back = this.elementsOf(node).find((element) => elements.includes(element));
    this.#cluster.expect(back === undefined, {
      kind: 'safety',
      ruleId: 'element-back',
      rule: 'A removed element does not come back by itself (contract, SetLike)',
      evidence: `all replicas agree at ${s(this.#cluster.nowMs)}, with ${back}; ${why}`,
      lookAt: 'who still had it, and how could the others tell that it was old?',
    });
  }

  expectHas(element: string, why: string): void {
    const node = this.#cluster.nodes[0] as NodeId;
    this.#cluster.expect(this.elementsOf(node).includes(element), {
      kind: 'safety',
      ruleId: 'element-lost',
      rule: 'An element stays until somebody removes it who knows of it (contract, SetLike)',
      evidence: `all replicas agree at ${s(this.#cluster.nowMs)}, without ${element}; ${why}`,
      lookAt: 'a replica lacks an element: has it removed it, or never heard of it?',
    });
  }
}

export const sharing = (cluster: Cluster): Sharing =>
  cluster.state('sharing', () => new Sharing(cluster));

/** Steps of random plans. */
export const actions = {
  change(cluster, { node, kind, element }: { node: NodeId; kind: Kind; element: string }) {
    sharing(cluster).change(node, kind, randomName(cluster, element));
  },
  fail: (cluster, { node }: { node: NodeId }) => sharing(cluster).crash(node),
  /** All is repaired, and everybody comes to agree. */
  agree(cluster) {
    calm(cluster);
    sharing(cluster).agree();
  },
} satisfies Actions;
