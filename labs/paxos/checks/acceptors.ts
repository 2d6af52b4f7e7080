/**
 * Checks each reply of an acceptor against its other replies, across crashes. Replies wait for the
 * disk and may leave in any order, so nothing is concluded from that order.
 */

import type { Invariant, InvariantContext, NodeId, Rule } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import {
  type Ballot,
  isBelow,
  type Prepare,
  type Promised,
  type Proposal,
  type Refusal,
  type Slot,
  type Value,
} from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatBallot, formatProposal, formatValue } from './format.ts';
import { historyOf, keyOf } from './history.ts';
import type { PaxosContract, PaxosMessage } from './types.ts';

type Timestamped<Fields> = Fields & { readonly atMs: number };
type OkReply = Timestamped<{ readonly ballot: Ballot; readonly method: string }>;

/** What an acceptor had already said when a request first arrived. */
interface StateAtArrival {
  readonly highestOk: OkReply | undefined;
  /** How many proposals it had accepted. */
  readonly acceptedCount: number;
}

type SentPromise = Timestamped<Prepare & Pick<StateAtArrival, 'acceptedCount'>> & {
  readonly reports: ReadonlyMap<Slot, Proposal>;
};
/** `ordinal` is the number of proposals that the acceptor had accepted before this one. */
type AcceptedProposal = Timestamped<Proposal> & { readonly ordinal: number };

class AcceptorChecker {
  readonly #id: NodeId;
  readonly #context: InvariantContext;
  lastCrashMs = -1;
  #forgottenBelow: Slot = 0;
  #highestOk: OkReply | undefined;
  /** Keyed by the arguments of a request, which its copies and its reply share. */
  readonly #arrivals = new WeakMap<object, StateAtArrival>();
  readonly #ballots = new Set<string>();
  /** The proposals whose ballot was not below the acceptor's promise when they arrived. */
  readonly #proposals = new Map<string, Value>();
  readonly #promises: SentPromise[] = [];
  readonly #accepted = new Map<string, AcceptedProposal>();

  constructor(id: NodeId, context: InvariantContext) {
    this.#id = id;
    this.#context = context;
  }

  onRequest(message: PaxosMessage): void {
    if (message.method === 'forget') {
      this.#forgottenBelow = Math.max(this.#forgottenBelow, message.args.below);
      return;
    }
    const history = historyOf(this.#context);
    if (isBelow(history.highestBallot, message.args.ballot))
      history.highestBallot = message.args.ballot;
    const highestOk = this.#highestOk;
    this.#arrivals.getOrInsert(message.args, { highestOk, acceptedCount: this.#accepted.size });
    this.#ballots.add(formatBallot(message.args.ballot));
    const isBelowPromise =
      highestOk !== undefined && isBelow(message.args.ballot, highestOk.ballot);
    if (message.method === 'accept' && !isBelowPromise)
      this.#proposals.set(keyOf(message.args), message.args.value);
  }

  onReply(message: Extract<PaxosMessage, { kind: 'reply'; method: 'prepare' | 'accept' }>): void {
    const { method, args, body: reply } = message;
    const { ballot } = args;
    if (!reply.ok) {
      this.#expectJustifiedRefusal(method, ballot, reply);
      return;
    }
    const ok = { ballot, method, atMs: this.#context.nowMs };
    const { highestOk, acceptedCount = 0 } = this.#arrivals.get(args) ?? {};
    this.#expectPromiseKept(highestOk, ok);
    if (this.#highestOk === undefined || isBelow(this.#highestOk.ballot, ballot))
      this.#highestOk = ok;
    if (method === 'accept') {
      this.#recordAccepted(args);
      return;
    }
    const reports = this.#reportsBySlot(reply);
    const promise = { ballot, from: args.from, reports, acceptedCount, atMs: ok.atMs };
    for (const proposal of this.#accepted.values()) this.#expectReported(promise, proposal);
    this.#promises.push(promise);
    for (const proposal of reply.accepted) this.#recordAccepted(proposal);
  }

  #reportsBySlot({ accepted }: Promised): Map<Slot, Proposal> {
    const reports = new Map<Slot, Proposal>();
    for (const proposal of accepted) {
      this.#expectWasProposed(proposal);
      const duplicate = reports.get(proposal.slot);
      if (duplicate !== undefined)
        this.#context.violate(
          clauses.slotReportedTwice,
          `one promise of ${this.#id} reported ${formatProposal(duplicate)}, and ${formatProposal(proposal)}`,
          { about: { indices: [proposal.slot] } },
        );
      reports.set(proposal.slot, proposal);
    }
    return reports;
  }

  #recordAccepted(proposal: Proposal): void {
    const key = keyOf(proposal);
    if (this.#accepted.has(key)) return;
    const { ballot, slot, value } = proposal;
    const acceptance = {
      ballot,
      slot,
      value,
      atMs: this.#context.nowMs,
      ordinal: this.#accepted.size,
    };
    for (const promise of this.#promises) this.#expectReported(promise, acceptance);
    this.#accepted.set(key, acceptance);
    historyOf(this.#context).recordAccept(this.#id, acceptance, acceptance.atMs);
  }

  #expectJustifiedRefusal(method: string, ballot: Ballot, { promised }: Refusal): void {
    const isHigher = isBelow(ballot, promised);
    if (isHigher && this.#ballots.has(formatBallot(promised))) return;
    this.#context.violate(
      clauses.refusedWithoutReason,
      `${this.#id} refused ${method} in ballot ${formatBallot(ballot)}; its reason, ${JSON.stringify(promised)}, ${isHigher ? 'has never reached it' : 'is not higher'}`,
    );
  }

  #expectPromiseKept(earlierOk: OkReply | undefined, currentOk: OkReply): void {
    if (earlierOk === undefined || !isBelow(currentOk.ballot, earlierOk.ballot)) return;
    const format = ({ method, ballot, atMs }: OkReply) =>
      `${method} in ballot ${formatBallot(ballot)} at ${formatSeconds(atMs)}`;
    const evidence = `${this.#id} said ok to ${format(earlierOk)}, and to ${format(currentOk)}`;
    this.#contradicts(clauses.promiseBroken, earlierOk.atMs, evidence);
  }

  #expectWasProposed(proposal: Proposal): void {
    if (this.#proposals.get(keyOf(proposal)) === proposal.value) return;
    this.#context.violate(
      clauses.reportInvented,
      `${this.#id} reported ${formatProposal(proposal)}; no such accept has reached it, or only one that it had to refuse`,
      {
        about: { nodes: [this.#id], keys: [formatValue(proposal.value)], indices: [proposal.slot] },
      },
    );
  }

  /**
   * A promise must report each accepted proposal of a lower ballot. If the promise came first, the
   * proposal had to be refused, so their order does not matter. Any other proposal must be
   * reported if its ok had left before the prepare arrived.
   */
  #expectReported(promise: SentPromise, proposal: AcceptedProposal): void {
    const { slot, ballot } = proposal;
    if (slot < promise.from || slot < this.#forgottenBelow) return;
    if (proposal.ordinal >= promise.acceptedCount && !isBelow(ballot, promise.ballot)) return;
    const reportedProposal = promise.reports.get(slot);
    if (reportedProposal !== undefined && !isBelow(reportedProposal.ballot, ballot)) return;
    const report = reportedProposal ? formatProposal(reportedProposal) : 'nothing for that slot';
    const forgetText =
      this.#forgottenBelow > 0
        ? `; it was told to forget the slots below ${this.#forgottenBelow}`
        : '';
    const evidence = `${this.#id} accepted ${formatProposal(proposal)} at ${formatSeconds(proposal.atMs)}; its promise of ${formatBallot(promise.ballot)} from slot ${promise.from} on, at ${formatSeconds(promise.atMs)}, reports ${report}${forgetText}`;
    const firstReplyMs = Math.min(promise.atMs, proposal.atMs);
    this.#contradicts(clauses.acceptedNotReported, firstReplyMs, evidence, [slot]);
  }

  /** Reports two replies that contradict each other. A crash between them names another rule. */
  #contradicts(rule: Rule, firstReplyMs: number, evidence: string, slots: Slot[] = []): never {
    const details = { about: { nodes: [this.#id], sinceMs: firstReplyMs, indices: slots } };
    if (this.lastCrashMs < firstReplyMs) return this.#context.violate(rule, evidence, details);
    const crashText = `it crashed at ${formatSeconds(this.lastCrashMs)}`;
    return this.#context.violate(clauses.lostInCrash, `${evidence}; ${crashText}`, details);
  }
}

export function acceptorInvariant(): Invariant<PaxosContract> {
  const checkers = new Map<NodeId, AcceptorChecker>();
  return {
    name: 'acceptors keep their word',
    onBoot(node, context) {
      if (historyOf(context).acceptors.includes(node) && !checkers.has(node))
        checkers.set(node, new AcceptorChecker(node, context));
    },
    onCrash(node, context) {
      const checker = checkers.get(node);
      if (checker) checker.lastCrashMs = context.nowMs;
    },
    onDeliver: (message) => checkers.get(message.to)?.onRequest(message),
    onSend(message) {
      if (message.kind === 'reply' && message.method !== 'forget')
        checkers.get(message.from)?.onReply(message);
    },
  };
}
