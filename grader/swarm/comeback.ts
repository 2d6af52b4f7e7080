/**
 * Lets a node lose its role and regain it while a former peer is away, so that nothing corrects
 * what it remembers of that peer. Chance hardly ever lines up these stages. Each is made of ordinary
 * faults, which the nemesis keeps within the envelope, and ends when the roles have changed.
 */
import type { Cluster } from '../cluster/interface.ts';
import type { Envelope } from '../lab/envelope.ts';
import type { NodeId } from '../node.ts';
import { kindOf } from '../sim/names.ts';
import { SeededRandom } from '../sim/prng.ts';
import { eligibleNodes } from './draw-fault.ts';
import type { Nemesis } from './nemesis.ts';
import type { EndFault } from './node-faults.ts';
import type { ComebackStage, ComebackStep, SwarmFault } from './steps.ts';
import type { Triggers } from './triggers.ts';

export interface ComebackOptions {
  readonly cluster: Cluster;
  readonly envelope: Envelope;
  readonly nemesis: Nemesis;
  readonly triggers: Triggers;
  /** The nodes that have the role now. */
  readonly targets: () => readonly NodeId[];
}

const POLL_MS = 10;
/** Operations have this long to take effect in a stage. */
const STAGE_MS = 100;
/** A call that was lost in the cut has usually been repeated by then. */
const CATCH_UP_MS = 400;
const ATTEMPTS = 2;

interface Cast {
  /** The node that has the role at first, and the others of its kind. */
  readonly holder: NodeId;
  readonly rivals: readonly NodeId[];
  /**
   * The peers that are away when it comes back, and those that stay with it afterwards. The holder
   * is cut off with as many of either as leave a majority to its rivals, which may be none.
   */
  readonly friends: readonly NodeId[];
  readonly helpers: readonly NodeId[];
}

/** Yields the times to wait, and returns whether the condition came true. */
type Wait = Generator<number, boolean>;

export class Comeback {
  readonly #options: ComebackOptions;
  readonly #endFaults: EndFault[] = [];
  /** The nodes that the holder has called lately. */
  readonly #called = new Set<NodeId>();
  isOver = false;

  constructor(options: ComebackOptions, { seed = 0 }: ComebackStep) {
    this.#options = options;
    const { cluster, nemesis, triggers } = options;
    const stages = this.#stages(new SeededRandom(seed));
    const advance = () => {
      const mayGoOn = nemesis.mayInject && !triggers.areCancelled;
      const waitMs = mayGoOn ? stages.next().value : undefined;
      if (waitMs !== undefined) return cluster.after(waitMs, advance);
      this.isOver = true;
    };
    advance();
  }

  *#stages(rng: SeededRandom): Generator<number, undefined> {
    const cast = yield* this.#chooseCast(rng);
    if (cast === undefined) return;
    const { cluster } = this.#options;
    const { holder, rivals, friends, helpers } = cast;

    this.#cutOff([holder, ...friends.slice(0, helpers.length)]);
    this.#announce('cutOff', holder);
    if (!(yield* this.#until(() => rivals.some(this.#hasRole)))) return;
    this.#announce('replaced', holder);
    yield STAGE_MS / 2;
    this.#endStage();
    yield* this.#until(() => !this.#hasRole(holder));
    yield CATCH_UP_MS;

    cluster.note(`${holder} has lost its role; it cannot reach ${friends}, and no rival is heard`);
    this.#cutOff(friends);
    if (!(yield* this.#regainRole(cast))) return;
    cluster.note(`${holder} has its role again, without having reached ${friends}`);
    this.#announce('back', holder);
    yield STAGE_MS / 2;
    this.#endStage();

    this.#cutOff([holder, ...helpers]);
    this.#announce('cutOffAgain', holder);
    yield 2 * STAGE_MS;
    this.#endStage();
  }

  *#chooseCast(rng: SeededRandom): Generator<number, Cast | undefined> {
    const { cluster, envelope, targets } = this.#options;
    const cuttable = (nodes: readonly NodeId[]) =>
      eligibleNodes(envelope.faults, 'partition', nodes);
    const allNodes = [...cluster.nodes, ...cluster.clients];
    const groupOf = (member: NodeId) => allNodes.filter((node) => kindOf(node) === kindOf(member));
    if (!(yield* this.#until(() => cuttable(targets()).length > 0))) return undefined;
    const holder = rng.pick(cuttable(targets()));
    const rivals = groupOf(holder).filter((node) => node !== holder);
    cluster.onSend(({ kind, from, to }) => {
      if (kind === 'request' && from === holder) this.#called.add(to);
    });
    yield STAGE_MS;
    // Its peers are those that it calls, such as acceptors, unless that is a single service.
    const called = [...this.#called].filter((node) => groupOf(node).length > 1);
    const [peer] = rng.shuffle(called.length > 0 ? called : rivals);
    if (peer === undefined || rivals.length === 0) return undefined;
    const group = groupOf(peer);
    const peers = rng.shuffle(cuttable(group)).filter((node) => node !== holder);
    const minorityCount = Math.ceil(group.length / 2) - 1 - (group.includes(holder) ? 1 : 0);
    const friends = peers.splice(0, Math.max(1, minorityCount));
    return { holder, rivals, friends, helpers: peers.slice(0, Math.max(0, minorityCount)) };
  }

  *#regainRole({ holder, rivals }: Cast): Wait {
    const isBack = () => this.#hasRole(holder);
    const requests = { type: 'any', kind: 'request', side: 'from', chance: 1 } as const;
    this.#inject({ fault: 'loss', messages: requests }, rivals);
    for (let attempt = 0; attempt < ATTEMPTS && !isBack(); attempt++) {
      // Rivals that try in vain still outbid the holder, so they stand still until its second try.
      const resumeRivals = this.#inject({ fault: 'pause' }, rivals);
      for (const waitMs of [STAGE_MS / 2, 0]) {
        this.#called.clear();
        yield* this.#until(() => this.#called.size > 0 || isBack());
        yield waitMs;
      }
      resumeRivals?.();
      yield* this.#until(isBack, STAGE_MS);
    }
    return yield* this.#until(isBack);
  }

  readonly #hasRole = (node: NodeId) => this.#options.targets().includes(node);

  /** By default, it gives up when the faults of the stage have run out. */
  *#until(condition: () => boolean, withinMs = this.#options.envelope.longestFaultMs): Wait {
    const { cluster } = this.#options;
    const endMs = cluster.nowMs + withinMs;
    while (!condition()) {
      if (cluster.nowMs >= endMs) return false;
      yield POLL_MS;
    }
    return true;
  }

  /** Clients still reach both sides. */
  #cutOff(nodes: readonly NodeId[]): void {
    this.#inject({ fault: 'partition', others: this.#options.cluster.nodes }, nodes);
  }

  /** The fault lasts until the stage ends. One that the envelope lacks is left out. */
  #inject(fault: SwarmFault, victims: readonly NodeId[]): EndFault | undefined {
    const { cluster, envelope, nemesis } = this.#options;
    const nodes = eligibleNodes(envelope.faults, fault.fault, victims);
    if (envelope.faults[fault.fault] === undefined || nodes.length === 0) return undefined;
    const forMs = envelope.longestFaultMs;
    const end = nemesis.inject({ atMs: cluster.nowMs, do: 'inject', ...fault, nodes, forMs });
    if (end !== undefined) this.#endFaults.push(end);
    return end;
  }

  #endStage(): void {
    for (const end of this.#endFaults.splice(0)) end();
  }

  #announce(name: ComebackStage, source: NodeId): void {
    this.#options.triggers.publish({ kind: 'comeback', source, name });
  }
}
