/**
 * Parts B and C: what the members report of each other, compared with what is true at that moment, and whether all of them
 * agree.
 */
import type { Actions, Cluster, NodeId } from 'faultlab';
import { lastCalls } from '../kit/calls.ts';
import { s } from '../kit/words.ts';
import { AGREE_APART_MS, AGREE_MS, type MemberState, PATIENCE_MS } from './contract.ts';
import { Presence } from './presence.ts';
import { short, viewWords } from './words.ts';

const STATES: readonly unknown[] = ['alive', 'suspect', 'dead', 'left'];
const isAlive = (state: MemberState | undefined) => state === 'alive' || state === 'suspect';

// Messages have whichever form the student gives them: all that is known is the name of a member.
const mentions = (value: unknown, member: NodeId) =>
  JSON.stringify(value ?? null).includes(`"${member}"`);
const about =
  (member: NodeId) =>
  (value: unknown): unknown =>
    JSON.parse(JSON.stringify(value ?? null), (_field, part) =>
      Array.isArray(part) && !part.includes(member)
        ? part.filter((one) => mentions(one, member))
        : part,
    );

/** `observer` is wrong about `of`. */
interface Disagreement {
  readonly observer: NodeId;
  readonly of: NodeId;
}

export class Group extends Presence {
  /** What each member has reported since its last boot. */
  readonly #views = new Map<NodeId, Map<NodeId, MemberState>>();
  /** No message is lost or late: a member that others can reach need not be suspected. */
  isCalm = false;
  /** How often each member has suspected one that was running. */
  readonly doubts = new Map<NodeId, number>();
  /** The longest time until all agreed. */
  worstMs = 0;

  constructor(cluster: Cluster) {
    super(cluster);
    cluster.onBoot((node) => this.#views.set(node, new Map()));
    cluster.onEmit((node, name, value) => {
      if (name === 'view') this.#reported(node, value);
    });
  }

  // ── Each report ─────────────────────────────────────────────────────────────────────────────────

  #reported(node: NodeId, value: unknown): void {
    const { of, state } = (value ?? {}) as { of: NodeId; state: MemberState };
    const isKnown = this.cluster.nodes.includes(of) && STATES.includes(state);
    this.cluster.expect(isKnown, {
      kind: 'contract',
      ruleId: 'no-view',
      rule: 'A view has the name of a member and one of four states (contract, MemberOutputs)',
      evidence: `${node} reported ${JSON.stringify(value)} at ${s(this.cluster.nowMs)}`,
      lookAt: 'which names and which states does the contract have?',
    });
    if (of === node) return;
    const said = `${node} ${viewWords({ of, state })} at ${s(this.cluster.nowMs)}`;
    this.#judge[state](node, of, said);
    this.#views.get(node)?.set(of, state);
    this.hasChanged = true;
  }

  readonly #judge: Record<MemberState, (node: NodeId, of: NodeId, said: string) => void> = {
    alive: (node, of, said) => {
      const isOldNews = this.isLongGone(of) && !this.hasJustStarted(node);
      this.cluster.expect(!isOldNews || this.isExcused(node, of), {
        kind: 'safety',
        ruleId: 'risen',
        rule: 'A member that is gone is not reported alive because of old news (handout, The contract)',
        evidence: `${said}; ${this.factsOf(of)}`,
        lookAt: 'how old is this news, and what did this member still know of the one it is about?',
      });
    },
    suspect: (node, of, said) => {
      if (this.isAway(node, of, 0)) return;
      this.doubts.set(node, (this.doubts.get(node) ?? 0) + 1);
      if (this.isCalm)
        this.cluster.fail({
          kind: 'safety',
          ruleId: 'needless-doubt',
          rule: 'A member that others can reach is not suspected (SWIM §3; handout, The contract)',
          evidence: `${said}; only some links are cut, and no message is lost or late on the others`,
          lookAt: 'which other members did it ask, and what did they find out?',
          picture: lastCalls(this.cluster, {
            title: `of ${node} to or about ${of}`,
            pick: ({ from, to, args }) => from === node && (to === of || mentions(args, of)),
            gist: about(of),
            rowsMax: 3,
          }),
        });
    },
    dead: (node, of, said) => {
      const hasLeft = this.isLeaving(of);
      const mayBeDead = this.isExcused(node, of) || this.isAway(node, of, PATIENCE_MS);
      if (!mayBeDead || this.sawLeaving(node, of))
        this.cluster.fail({
          kind: 'safety',
          ruleId: hasLeft ? 'leaver-dead' : 'false-death',
          rule: hasLeft
            ? 'A member that has left is not declared dead (handout, The contract)'
            : `A member that others can reach, or that is silent for ${short(PATIENCE_MS)} only, is not declared dead (contract, PATIENCE_MS)`,
          evidence: `${said}; ${this.factsOf(of)}`,
          picture: this.#talks(node, of),
        });
    },
    left: (node, of, said) => {
      this.cluster.expect(this.isExcused(node, of) || this.isLeaving(of), {
        kind: 'safety',
        ruleId: 'false-leave',
        rule: 'Only a member that has called leave has left (contract, MemberState)',
        evidence: `${said}; ${this.factsOf(of)}`,
        lookAt: 'in which of its lives did that member leave?',
      });
    },
  };

  // ── Whether they agree ──────────────────────────────────────────────────────────────────────────

  /** All members that run, and can hear each other, agree in time on which members are alive. */
  agree(withinMs = this.isInParts ? AGREE_APART_MS : AGREE_MS): void {
    const fromMs = this.cluster.nowMs;
    let wrong = this.#disagreement();
    this.hasChanged = false;
    this.cluster.runUntil(() => {
      // Mostly the same two still disagree, and no others need be compared.
      if (this.hasChanged && !(wrong && this.#isWrong(wrong.observer, wrong.of)))
        wrong = this.#disagreement();
      this.hasChanged = false;
      return wrong === undefined;
    }, withinMs);
    if (wrong !== undefined) this.#failFor(wrong);
    this.worstMs = Math.max(this.worstMs, this.cluster.nowMs - fromMs);
  }

  /** All agree, and still do when no old news can be on its way. */
  calmDown(): void {
    const fromMs = this.cluster.nowMs;
    this.agree();
    this.cluster.run(AGREE_MS - (this.cluster.nowMs - fromMs));
    this.agree(0);
    this.settle();
  }

  /** Waits until no running member is suspected any more. Then a wrong report has no excuse in an earlier change. */
  settle(): void {
    const { nodes } = this.cluster;
    const isSuspected = (of: NodeId) =>
      this.isRunning(of) &&
      nodes.some((node) => this.isRunning(node) && this.stateOf(node, of) === 'suspect');
    this.hasChanged = true;
    const isSettled = this.cluster.runUntil(() => {
      const isOver = this.hasChanged && !nodes.some(isSuspected);
      this.hasChanged = false;
      return isOver;
    }, AGREE_MS);
    if (isSettled) this.forgetChanges();
  }

  /** A member crashes, and all others find it out. A program that regards all members as alive fails here. */
  expectWatchful(node: NodeId): void {
    this.crash(node);
    this.agree();
  }

  /** What a member thinks of another; undefined when it has never heard of it. */
  stateOf(observer: NodeId, of: NodeId): MemberState | undefined {
    return this.#views.get(observer)?.get(of) ?? (of.startsWith('n') ? 'alive' : undefined);
  }

  #disagreement(): Disagreement | undefined {
    const { nodes } = this.cluster;
    for (const observer of nodes) {
      const of = nodes.find((other) => this.#isWrong(observer, other));
      if (of !== undefined) return { observer, of };
    }
    return undefined;
  }

  #isWrong(observer: NodeId, of: NodeId): boolean {
    if (of === observer || !this.isRunning(observer)) return false;
    const isThere = this.isRunning(of) && this.isConnected(observer, of);
    return isAlive(this.stateOf(observer, of)) !== isThere;
  }

  #failFor({ observer, of }: Disagreement): never {
    const state = this.stateOf(observer, of);
    const others = this.cluster.nodes.filter(
      (node) => node !== observer && node !== of && this.isRunning(node),
    );
    const right = others.filter((node) => !this.#isWrong(node, of)).length;
    const thinks =
      state === undefined
        ? `has not heard of ${of}`
        : viewWords({ of, state }).replace('declares', 'has declared');
    const better =
      right === 0
        ? 'no other member knows better'
        : `${right} of ${others.length} others know better`;
    const facts = this.isConnected(observer, of) ? this.factsOf(of) : `${of} is cut off from it`;
    const evidence = `${observer} ${thinks} at ${s(this.cluster.nowMs)}; ${facts}; ${better}${this.cluster.describeSilence(observer)}`;
    return this.cluster.fail({
      kind: 'liveness',
      evidence,
      picture: this.#talks(observer, of),
      ...this.#ruleFor(of, state),
    });
  }

  /** What a member has said of itself to one that is wrong about it, and what it was told. */
  #talks(observer: NodeId, of: NodeId): string[] {
    const both = [observer, of];
    return lastCalls(this.cluster, {
      title: `between ${observer} and ${of} (of lists, what is about ${of})`,
      pick: ({ from, to }) => both.includes(from) && both.includes(to),
      gist: about(of),
      rowsMax: 4,
    });
  }

  #ruleFor(of: NodeId, state: MemberState | undefined) {
    const since = this.isInParts
      ? `within ${short(AGREE_APART_MS)} (contract, AGREE_APART_MS)`
      : `within ${short(AGREE_MS)} (contract, AGREE_MS)`;
    if (state === undefined) {
      return {
        ruleId: 'not-known',
        rule: `A newcomer is known to all ${since}`,
        lookAt: 'which member does a newcomer contact, and how does the news reach the others?',
      };
    }
    if (!isAlive(state)) {
      return {
        ruleId: 'not-back',
        rule: `A member that is back is alive for all others ${since}`,
        lookAt: 'does it know that it is regarded as dead, and how can it refute that?',
      };
    }
    if (this.hasLeft(of)) {
      return {
        ruleId: 'leave-lost',
        rule: `That a member has left is known to all ${since}`,
        lookAt: 'which members knew that it leaves when it was switched off?',
      };
    }
    return {
      ruleId: 'not-detected',
      rule: `A member that is gone is dead for all others ${since}`,
      lookAt: 'which member finds it out first, and how does the news reach the others?',
    };
  }
}

/** Long enough to be declared dead. */
const SLEEP_MS = 5000;

/** Steps of random plans, on members in any state. */
export const actions = {
  crash: (cluster, { node }: { node: NodeId }) => group(cluster).crash(node),
  restart: (cluster, { node }: { node: NodeId }) => group(cluster).restart(node),
  leave: (cluster, { node }: { node: NodeId }) => group(cluster).leave(node),
  nap: (cluster, { node }: { node: NodeId }) => group(cluster).nap(node, PATIENCE_MS),
  sleep: (cluster, { node }: { node: NodeId }) => group(cluster).nap(node, SLEEP_MS),
} satisfies Actions;

export const group = (cluster: Cluster): Group => cluster.state('group', () => new Group(cluster));
