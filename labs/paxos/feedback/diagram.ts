/**
 * A grid of slots and acceptors, for the page of a run. It shows what the acceptors have replied.
 */
import {
  differencesOf,
  type GridCell,
  type StateDiagram,
  sortNodes,
  type TraceRecord,
} from 'faultlab';
import { numberedColumns } from '../../kit/columns.ts';
import { formatBallot, formatValue } from '../checks/format.ts';
import { keyOf } from '../checks/history.ts';
import type { PaxosContract } from '../checks/types.ts';
import { type Ballot, isBelow, NO_BALLOT, type Proposal, type Slot } from '../contract.ts';

const VALUE_CHARS_MAX = 12;
const FORGOTTEN: GridCell = { text: '·', style: 'faint' };

/** One proposal, with the acceptors that have accepted it and its cell. */
interface Vote {
  readonly voters: Set<string>;
  cell: GridCell;
}

interface Acceptor {
  promised: Ballot;
  forgottenBelow: Slot;
  isDown: boolean;
  readonly accepted: Map<Slot, Vote>;
}

export function stateDiagram(): StateDiagram {
  const acceptors = new Map<string, Acceptor>();
  /** By slot and ballot. */
  const votes = new Map<string, Vote>();
  let lastSlot = 0;
  let subjectSlots: readonly Slot[] = [];

  const cellOf = ({ accepted, forgottenBelow }: Acceptor, slot: Slot) =>
    slot < forgottenBelow ? FORGOTTEN : (accepted.get(slot)?.cell ?? null);

  function countVote(node: string, proposal: Proposal): Vote {
    const { ballot, value } = proposal;
    const detail = formatValue(value);
    const text = `${formatBallot(ballot)} ${differencesOf([detail], VALUE_CHARS_MAX)}`;
    const cell = { text, detail, colour: ballot.round, style: 'outline' } as const;
    const vote = votes.get(keyOf(proposal)) ?? { voters: new Set(), cell };
    votes.set(keyOf(proposal), vote);
    if (2 * vote.voters.add(node).size > acceptors.size) vote.cell = { ...cell, style: 'solid' };
    return vote;
  }

  return {
    // A majority is one of all acceptors, even if some never boot.
    begin(nodes) {
      for (const node of nodes.filter((name) => name.startsWith('a')))
        acceptors.set(node, {
          promised: NO_BALLOT,
          forgottenBelow: 0,
          isDown: true,
          accepted: new Map(),
        });
    },
    focusOn(_finding, { indices }) {
      subjectSlots = indices;
    },
    update({ node = '', details: { kind, wire } }: TraceRecord<PaxosContract>) {
      const acceptor = acceptors.get(node);
      if (acceptor === undefined) return false;
      if (kind === 'boot' || kind === 'restart' || kind === 'crash') {
        acceptor.isDown = kind === 'crash';
        return true;
      }
      if (kind !== 'send') return false;
      if (wire.kind !== 'reply') return false;
      if (wire.method === 'forget') {
        acceptor.forgottenBelow = Math.max(acceptor.forgottenBelow, wire.args.below);
        return true;
      }
      if (!wire.body.ok) return false;
      if (isBelow(acceptor.promised, wire.args.ballot)) acceptor.promised = wire.args.ballot;
      if (wire.method === 'accept') {
        const proposal = wire.args;
        acceptor.accepted.set(proposal.slot, countVote(node, proposal));
        lastSlot = Math.max(lastSlot, proposal.slot);
      }
      return true;
    },
    draw() {
      const { numbers: slots, ...view } = numberedColumns(0, lastSlot, subjectSlots);
      return {
        ...view,
        title: 'Acceptors',
        caption: 'the last accepted ballot and value; filled: chosen; dashed: forgotten',
        columns: slots.map((slot) => `slot ${slot}`),
        rows: sortNodes(acceptors.keys()).map((label) => {
          const acceptor = acceptors.get(label) as Acceptor;
          const promise =
            acceptor.promised === NO_BALLOT ? '' : `promised ${formatBallot(acceptor.promised)}`;
          const note = acceptor.isDown ? 'down' : promise;
          return { label, note, cells: slots.map((slot) => cellOf(acceptor, slot)) };
        }),
      };
    },
  };
}
