/**
 * Parts A and E: operations on replicas, and states that travel between them. The given program reports which
 * operations each replica knows, so what it shows is judged at once, after each operation and each merge.
 */
import { type Actions, type Cluster, type NodeId, randomName } from 'faultlab';
import { s } from '../kit/words.ts';
import type { Reports, TypeName } from './contract.ts';
import { choiceOf, expectChosen, expectShown, type Look, type Made } from './definition.ts';
import { Owners } from './owners.ts';
import { showWords } from './words.ts';

/** On a calm network, a message has arrived by then. */
const ARRIVAL_MS = 25;
const MOMENT_MS = 10;

type Argument = string | number;

export class States {
  readonly #cluster: Cluster;
  readonly #owners: Owners;
  readonly #made = new Map<number, Made>();
  /** By replica and type: the numbers of the operations that it knows. */
  readonly #known = new Map<string, readonly number[]>();
  /** What was chosen first by a replica that knew just these operations. */
  readonly #choices = new Map<string, { readonly look: Look; readonly atMs: number }>();
  readonly #saved = new Map<string, unknown>();
  #last = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#owners = new Owners(cluster);
    cluster.onBoot((node) => {
      for (const key of this.#known.keys()) if (key.startsWith(`${node} `)) this.#known.delete(key);
    });
    cluster.onEmit((node, name, value) => {
      if (name === 'did') this.#did(node, value as Reports['did']);
      if (name === 'merged') this.#shown(node, value as Reports['merged']);
      if (name === 'lost')
        this.#owners.tell(node, value as Reports['lost'], [...this.#made.values()]);
    });
  }

  // ── What is done ──────────────────────────────────────────────────────────────────────────────

  operate(node: NodeId, type: TypeName, method: string, ...args: readonly Argument[]): void {
    this.#cluster.invoke(node, 'do', ++this.#last, type, method, ...args);
  }

  /** The same, and a moment passes: a story is easier to follow when not all happens at once. */
  do(...operation: Parameters<States['operate']>): void {
    this.operate(...operation);
    this.#cluster.run(MOMENT_MS);
  }

  /** Sends a state; it may get lost, or arrive late or twice. */
  send(type: TypeName, from: NodeId, to: NodeId): void {
    this.#cluster.invoke(from, 'send', type, to);
  }

  /** Sends a state, and waits until it has arrived. */
  tell(type: TypeName, from: NodeId, to: NodeId): void {
    this.send(type, from, to);
    this.#cluster.run(ARRIVAL_MS);
  }

  /** Each replica tells all others, so all know the same. */
  meet(type: TypeName): void {
    const { nodes } = this.#cluster;
    for (const from of nodes) for (const to of nodes) if (from !== to) this.send(type, from, to);
    this.#cluster.run(ARRIVAL_MS);
    const known = new Set(nodes.map((node) => keyOf(type, this.#known.get(`${node} ${type}`))));
    this.#cluster.sometimes('something was done', this.#made.size > 0);
    this.#cluster.sometimes('all replicas know the same operations', known.size === 1);
  }

  save(type: TypeName, node: NodeId): void {
    const snapshot = this.#cluster.invoke(node, 'save', type);
    if (snapshot !== undefined) this.#saved.set(`${node} ${type}`, snapshot);
  }

  /** Crashes a replica, which begins again with what it saved last, if there is anything. */
  revive(node: NodeId): void {
    this.#cluster.crash(node);
    this.#cluster.restart(node);
    for (const [key, snapshot] of this.#saved)
      if (key.startsWith(`${node} `)) this.#cluster.invoke(node, 'load', snapshot);
  }

  // ── What is shown ─────────────────────────────────────────────────────────────────────────────

  #did(node: NodeId, { id, type, method, args, answer, known, shows }: Reports['did']): void {
    const { nowMs } = this.#cluster;
    const made: Made = { id, node, atMs: nowMs, type, method, args, answer, known: new Set(known) };
    this.#made.set(id, made);
    if (type === 'names') this.#owners.claimed(made);
    this.#shown(node, { type, known: [...known, id], shows });
  }

  #shown(node: NodeId, report: Pick<Reports['merged'], 'type' | 'known' | 'shows'>): void {
    const { type, shows } = report;
    this.#known.set(`${node} ${type}`, report.known);
    const known = report.known.flatMap((id) => this.#made.get(id) ?? []);
    const look: Look = { node, type, known, shows };
    if (type === 'names') this.#owners.judge(look);
    else {
      expectShown(this.#cluster, look);
      expectChosen(this.#cluster, look);
    }
    this.#expectSame(look);
  }

  /** Whoever knows the same chooses the same. */
  #expectSame(look: Look): void {
    const choice = choiceOf(look);
    if (choice === undefined) return;
    const { node, type, known, shows } = look;
    const key = keyOf(
      type,
      known.map(({ id }) => id),
    );
    const before = this.#choices.get(key);
    if (before === undefined) this.#choices.set(key, { look, atMs: this.#cluster.nowMs });
    this.#cluster.expect(before === undefined || choiceOf(before.look) === choice, {
      kind: 'safety',
      ruleId: 'choice',
      rule: 'Replicas that know the same operations choose the same value (contract, Parts A and E)',
      evidence: `${node} shows ${showWords(type, shows)} at ${s(this.#cluster.nowMs)}; ${before?.look.node} knew the same ${known.length} operations at ${s(before?.atMs ?? 0)}, and showed ${showWords(type, before?.look.shows)}`,
      lookAt: 'on what does the choice depend: on the values, or on how they came here?',
    });
  }
}

const keyOf = (type: TypeName, known: readonly number[] = []) =>
  `${type} ${[...known].sort((a, b) => a - b)}`;

/** Steps of random plans. What is a text among the arguments gets another name in each run. */
export const actions = {
  operate(
    cluster,
    given: { node: NodeId; type: TypeName; method: string; args: readonly Argument[] },
  ) {
    const args = given.args.map((arg) =>
      typeof arg === 'string' ? randomName(cluster, arg) : arg,
    );
    states(cluster).operate(given.node, given.type, given.method, ...args);
  },
  tell: (cluster, { type, from, to }: { type: TypeName; from: NodeId; to: NodeId }) =>
    states(cluster).send(type, from, to),
  save: (cluster, { type, node }: { type: TypeName; node: NodeId }) =>
    states(cluster).save(type, node),
  revive: (cluster, { node }: { node: NodeId }) => states(cluster).revive(node),
} satisfies Actions;

export const states = (cluster: Cluster): States =>
  cluster.state('states', () => new States(cluster));
