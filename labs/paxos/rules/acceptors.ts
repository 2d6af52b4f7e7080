/**
 * Holds each reply of an acceptor against its other replies, of all lives. Replies wait for the disk and may leave
 * in any order, so nothing is concluded from the order in which they leave.
 */
import type { Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { s } from '../../kit/words.ts';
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
import { keyOf, ledgerOf } from '../ledger.ts';
import { ballotWords, proposalWords } from '../words.ts';

type Said<What> = What & { readonly atMs: number };
type Yes = Said<{ readonly ballot: Ballot; readonly method: string }>;

class Dossier {
  readonly #id: NodeId;
  readonly #watch: InvariantContext;
  crashedMs = -1;
  #forgotten: Slot = 0;
  #highest: Yes | undefined;
  /** By the arguments of a request: the highest ok that had left when it first arrived. */
  readonly #before = new WeakMap<object, Yes | undefined>();
  readonly #ballots = new Set<string>();
  readonly #proposals = new Map<string, Value>();
  readonly #promises: Said<Prepare & Promised>[] = [];
  readonly #accepted: Said<Proposal>[] = [];

  constructor(id: NodeId, watch: InvariantContext) {
    this.#id = id;
    this.#watch = watch;
  }

  asked({ method, body }: WireMessage): void {
    if (method === 'forget') {
      this.#forgotten = Math.max(this.#forgotten, (body as { below: Slot }).below);
      return;
    }
    const request = body as Proposal;
    if (!this.#before.has(request)) this.#before.set(request, this.#highest);
    this.#ballots.add(ballotWords(request.ballot));
    if (method === 'accept') this.#proposals.set(keyOf(request), request.value);
  }

  answers({ method, body, args }: WireMessage): void {
    const { ballot } = args as Prepare;
    const reply = body as Promised | Refusal;
    if (!reply.ok) {
      this.#expectReason(method, ballot, reply);
      return;
    }
    const yes = { ballot, method, atMs: this.#watch.nowMs };
    this.#expectKept(this.#before.get(args as object), yes);
    if (this.#highest === undefined || isBelow(this.#highest.ballot, ballot)) this.#highest = yes;
    if (method === 'accept') {
      this.#hasAccepted(args as Proposal);
      return;
    }
    const promise = { ...reply, ...(args as Prepare), atMs: yes.atMs };
    for (const proposal of reply.accepted) this.#expectReal(proposal);
    for (const proposal of this.#accepted) this.#expectReported(promise, proposal);
    this.#promises.push(promise);
    for (const proposal of reply.accepted) this.#hasAccepted(proposal);
  }

  #hasAccepted({ ballot, slot, value }: Proposal): void {
    const said = { ballot, slot, value, atMs: this.#watch.nowMs };
    for (const promise of this.#promises) this.#expectReported(promise, said);
    this.#accepted.push(said);
    ledgerOf(this.#watch).accepted(this.#id, said, said.atMs);
  }

  #expectReason(method: string, ballot: Ballot, { promised }: Refusal): void {
    const isHigher = isBelow(ballot, promised);
    if (isHigher && this.#ballots.has(ballotWords(promised))) return;
    this.#watch.fail({
      kind: 'contract',
      ruleId: 'refused-without-reason',
      rule: 'An acceptor refuses only a ballot below its promise (Paxos Made Simple §2.2)',
      evidence: `${this.#id} refused ${method} in ballot ${ballotWords(ballot)}; its reason, ${JSON.stringify(promised)}, ${isHigher ? 'has never reached it' : 'is not higher'}`,
      lookAt:
        'which ballots must an acceptor say ok to, and is the one that it has promised among them?',
    });
  }

  #expectKept(before: Yes | undefined, now: Yes): void {
    if (before === undefined || !isBelow(now.ballot, before.ballot)) return;
    const words = ({ method, ballot, atMs }: Yes) =>
      `${method} in ballot ${ballotWords(ballot)} at ${s(atMs)}`;
    const evidence = `${this.#id} said ok to ${words(before)}, and to ${words(now)}`;
    this.#blameCrash(before.atMs, evidence);
    this.#watch.fail({
      kind: 'safety',
      ruleId: 'promise-broken',
      rule: 'After an ok, an acceptor refuses all lower ballots (Paxos Made Simple §2.2, P1a)',
      evidence,
      lookAt: `what does an ok to ${before.method} leave behind, and how does ${now.method} compare its ballot with that?`,
      picture: this.#requests(),
    });
  }

  /** What came between two replies may have undone the first. */
  #requests(): string[] {
    return lastCalls(this.#watch, {
      title: `to ${this.#id}`,
      pick: ({ to }) => to === this.#id,
      rowsMax: 4,
    });
  }

  #expectReal(proposal: Proposal): void {
    if (this.#proposals.get(keyOf(proposal)) === proposal.value) return;
    this.#watch.fail({
      kind: 'safety',
      ruleId: 'report-invented',
      rule: 'A promise reports proposals as they were accepted (Paxos Made Simple §2.2)',
      evidence: `${this.#id} reported ${proposalWords(proposal)}; no such accept has reached it`,
      lookAt: 'does an accepted value keep the ballot that it came with?',
    });
  }

  /** Whichever came first: the promise had to report the proposal, or the proposal had to be refused. */
  #expectReported(promise: Said<Prepare & Promised>, proposal: Said<Proposal>): void {
    const { slot, ballot } = proposal;
    if (slot < promise.from || slot < this.#forgotten || !isBelow(ballot, promise.ballot)) return;
    const reported = promise.accepted.filter((one) => one.slot === slot);
    if (reported.some((one) => !isBelow(one.ballot, ballot))) return;
    const report = reported.map(proposalWords).join(', ') || 'nothing for that slot';
    const evidence = `${this.#id} accepted ${proposalWords(proposal)} at ${s(proposal.atMs)}; its promise of ${ballotWords(promise.ballot)} from slot ${promise.from} on, at ${s(promise.atMs)}, reports ${report}`;
    this.#blameCrash(Math.min(promise.atMs, proposal.atMs), evidence);
    this.#watch.fail({
      kind: 'safety',
      ruleId: 'accepted-not-reported',
      rule: 'A promise reports the highest proposal accepted in each slot (Paxos Made Simple §2.2)',
      evidence,
      lookAt:
        'when is an accepted proposal stored, when is it dropped, and which ones does prepare pick?',
      picture: this.#requests(),
    });
  }

  /** A crash between two replies that contradict each other is the likely cause. */
  #blameCrash(sinceMs: number, evidence: string): void {
    if (this.crashedMs < sinceMs) return;
    this.#watch.fail({
      kind: 'safety',
      ruleId: 'lost-in-crash',
      rule: 'An acceptor stands by its replies after a crash (Paxos Made Simple §2.5)',
      evidence: `${evidence}; it crashed at ${s(this.crashedMs)}`,
      lookAt: 'was all that the earlier reply told on the disk when it left, and is it read again?',
    });
  }
}

export function acceptors(): Invariant {
  const dossiers = new Map<NodeId, Dossier>();
  return {
    name: 'acceptors keep their word',
    onBoot(node, watch) {
      if (ledgerOf(watch).acceptors.includes(node) && !dossiers.has(node))
        dossiers.set(node, new Dossier(node, watch));
    },
    onCrash(node, watch) {
      const dossier = dossiers.get(node);
      if (dossier) dossier.crashedMs = watch.nowMs;
    },
    onDeliver: (m) => dossiers.get(m.to)?.asked(m),
    onSend(m) {
      if (m.method !== 'forget') dossiers.get(m.from)?.answers(m);
    },
  };
}
