/**
 * A grid of slots and acceptors, for the page of a run. It shows what the acceptors have replied.
 */
import { type GridCell, type StateDiagram, sortNodes, type TraceRecord } from 'faultlab';
import { keyOf } from '../checks/history.ts';
import type { PaxosContract } from '../checks/types.ts';
import { type Ballot, isBelow, NO_BALLOT, type Proposal, type Slot } from '../contract.ts';
import { formatBallot, formatValue } from './format.ts';

const SLOTS_MAX = 7;

interface Acceptor {
  promised: Ballot;
  forgottenBelow: Slot;
  readonly accepted: Map<Slot, Proposal>;
}

export function stateDiagram(): StateDiagram {
  const acceptors = new Map<string, Acceptor>();
  /** The acceptors of each proposal, by its slot and ballot. */
  const votes = new Map<string, Set<string>>();
  let lastSlot = 0;

  function cellOf({ accepted, forgottenBelow }: Acceptor, slot: Slot): GridCell | null {
    const proposal = accepted.get(slot);
    if (slot < forgottenBelow) return { text: '·', style: 'faint' };
    if (proposal === undefined) return null;
    const isChosen = 2 * (votes.get(keyOf(proposal))?.size ?? 0) > acceptors.size;
    const text = `${formatBallot(proposal.ballot)} ${formatValue(proposal.value).slice(0, 10)}`;
    return { text, colour: proposal.ballot.round, style: isChosen ? 'solid' : 'outline' };
  }

  return {
    update({ node = '', details: { kind, wire } }: TraceRecord<PaxosContract>) {
      if (kind === 'boot' && node.startsWith('a'))
        acceptors.set(node, { promised: NO_BALLOT, forgottenBelow: 0, accepted: new Map() });
      const acceptor = acceptors.get(node);
      if (acceptor === undefined || kind !== 'send') return kind === 'boot';
      if (wire.kind !== 'reply') return false;
      if (wire.method === 'forget') {
        acceptor.forgottenBelow = Math.max(acceptor.forgottenBelow, wire.args.below);
        return true;
      }
      if (!wire.body.ok) return false;
      if (isBelow(acceptor.promised, wire.args.ballot)) acceptor.promised = wire.args.ballot;
      if (wire.method === 'accept') {
        const proposal = wire.args;
        acceptor.accepted.set(proposal.slot, proposal);
        votes.set(keyOf(proposal), (votes.get(keyOf(proposal)) ?? new Set<string>()).add(node));
        lastSlot = Math.max(lastSlot, proposal.slot);
      }
      return true;
    },
    draw() {
      const count = Math.min(lastSlot + 1, SLOTS_MAX);
      const slots = Array.from({ length: count }, (_, i) => lastSlot + 1 - count + i);
      return {
        title: 'Acceptors',
        caption: 'the last accepted ballot and value; filled: chosen; dashed: forgotten',
        columns: slots.map((slot) => `slot ${slot}`),
        rows: sortNodes(acceptors.keys()).map((label) => {
          const acceptor = acceptors.get(label) as Acceptor;
          const note =
            acceptor.promised === NO_BALLOT ? '' : `promised ${formatBallot(acceptor.promised)}`;
          return { label, note, cells: slots.map((slot) => cellOf(acceptor, slot)) };
        }),
      };
    },
  };
}
