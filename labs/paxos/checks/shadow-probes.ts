/** Asks the shadow of an acceptor for its promise and its proposals, and that of a replica for its log. */
import type { NodeId, Shadow, ShadowProbe } from 'faultlab';
import { type Ballot, isBelow, NO_BALLOT, type Proposal, type Slot } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatBallot, formatProposal, formatValue } from './format.ts';
import { historyOf } from './history.ts';
import type { PaxosContract } from './types.ts';

/** What an acceptor has said ok to. `accepted` only grows. */
interface Word {
  promised: Ballot;
  readonly accepted: Proposal[];
}

/** The given storage is atomic, so a second boot seldom shows more than the first. */
const REBOOT_CHANCE = 0.25;

export const acceptorProbe: ShadowProbe<PaxosContract> = {
  nodeKinds: ['a'],
  since: 'A4',
  watch(cluster) {
    const words = new Map<NodeId, Word>();
    let forgottenBelow: Slot = 0;
    cluster.onSend((message) => {
      if (message.method === 'forget' && message.to.startsWith('a'))
        forgottenBelow = Math.max(forgottenBelow, message.args.below);
      if (message.kind !== 'reply' || !message.from.startsWith('a')) return;
      if (message.method === 'forget' || !message.body.ok) return;
      const word = words.getOrInsert(message.from, { promised: NO_BALLOT, accepted: [] });
      if (isBelow(word.promised, message.args.ballot)) word.promised = message.args.ballot;
      if (message.method === 'accept') word.accepted.push(message.args);
    });
    return (node) => {
      const word = words.get(node);
      if (word === undefined) return undefined;
      const [{ promised }, acceptedCount, from] = [word, word.accepted.length, forgottenBelow];
      const asker = cluster.nodes.find((other) => !other.startsWith('a')) as NodeId;
      return (shadow) => {
        const accepted = word.accepted.slice(0, acceptedCount).filter(({ slot }) => slot >= from);
        const ballot = { round: historyOf(cluster).highestBallot.round + 1, node: asker };
        const hasPromised = expectWord(shadow, { promised, accepted }, { ballot, from });
        if (!hasPromised || !shadow.rng.chance(REBOOT_CHANCE)) return;
        // That promise was a write, which must have kept all that the boot has read.
        shadow.reboot();
        expectWord(
          shadow,
          { promised: ballot, accepted },
          { ballot, from },
          'after one more prepare and crash, ',
        );
      };
    };
  },
};

/** Sends a prepare just below the promise, and then this one. Returns whether that got an ok. */
function expectWord(
  shadow: Shadow<PaxosContract>,
  { promised, accepted }: Word,
  prepare: { readonly ballot: Ballot; readonly from: Slot },
  when = '',
): boolean {
  const { ballot: askingBallot, from } = prepare;
  const ballot = { round: promised.round, node: `${promised.node[0]}0` };
  if (isBelow(ballot, promised) && shadow.call(askingBallot.node, 'prepare', { ballot, from })?.ok)
    shadow.violate(
      clauses.lostInCrash,
      `${when}it would have forgotten its promise to ballot ${formatBallot(promised)}`,
    );
  const reply = shadow.call(askingBallot.node, 'prepare', prepare);
  if (!reply?.ok || !Array.isArray(reply.accepted)) return false;
  const reports = new Map(reply.accepted.map((report) => [report?.slot, report]));
  for (const proposal of accepted) {
    const report = reports.get(proposal.slot);
    const isSame = report?.value === proposal.value && !isBelow(report.ballot, proposal.ballot);
    if (!isSame && !(report && isBelow(proposal.ballot, report.ballot)))
      shadow.violate(
        clauses.lostInCrash,
        `${when}it would have forgotten that it accepted ${formatProposal(proposal)}`,
        { about: { indices: [proposal.slot] } },
      );
  }
  return true;
}

/** A replica may wait for others before it applies anything. Once it does, it shows what its disk has. */
const APPLY_WITHIN_MS = 100;

export const replicaProbe: ShadowProbe<PaxosContract> = {
  nodeKinds: ['r'],
  since: 'D3',
  watch: (cluster) => () => {
    const { forgottenBelow, chosen } = historyOf(cluster);
    if (forgottenBelow === 0) return undefined;
    return (shadow) => {
      shadow.runUntil(() => shadow.outputs.length >= forgottenBelow, APPLY_WITHIN_MS);
      for (const { slot, value } of shadow.outputs.map((output) => output.value))
        if (chosen.get(slot)?.value !== value)
          shadow.violate(
            clauses.notChosen,
            `it would have taken ${formatValue(value)} for the value of slot ${slot}, which was not chosen`,
            { about: { indices: [slot] } },
          );
      const slotCount = shadow.outputs.length;
      if (slotCount > 0 && slotCount < forgottenBelow)
        shadow.violate(
          clauses.forgottenTooSoon,
          `it would have lost slot ${slotCount}, though acceptors had been told to forget the slots below ${forgottenBelow}`,
          {
            hint: 'who took this slot for durable there, and is it in each save, and read again?',
            about: { indices: [slotCount] },
          },
        );
    };
  },
};
