/**
 * Tracks which values are chosen, from the acceptors' replies. Acceptors are separate nodes, so no
 * node can learn of an acceptance before the grader does.
 */
import type { Cluster, NodeId } from 'faultlab';
import {
  acceptorsIn,
  isBelow,
  type Proposal,
  replicasIn,
  type Slot,
  type Value,
} from '../contract.ts';
import { formatBallot } from '../feedback/format.ts';

export interface Choice extends Proposal {
  readonly acceptors: readonly NodeId[];
  readonly atMs: number;
}

export const keyOf = ({ slot, ballot }: Proposal) => `${slot} ${formatBallot(ballot)}`;

class Ledger {
  readonly acceptors: readonly NodeId[];
  readonly replicas: readonly NodeId[];
  readonly majority: number;
  /** For each slot, the choice with the lowest ballot. */
  readonly chosen = new Map<Slot, Choice>();
  /** All values that the grader has proposed. */
  readonly proposedValues = new Set<Value>();
  /** What each replica has applied since it booted. */
  readonly logs = new Map<NodeId, Value[]>();
  /** The largest number of slots that each replica has applied in any incarnation. */
  readonly maxApplied = new Map<NodeId, number>();
  /** Acceptors were told to forget the slots below this one. */
  forgottenBelow: Slot = 0;
  readonly #votes = new Map<string, { proposal: Proposal; by: Set<NodeId> }>();

  constructor(nodes: readonly NodeId[]) {
    this.acceptors = acceptorsIn(nodes);
    this.replicas = replicasIn(nodes);
    this.majority = Math.floor(this.acceptors.length / 2) + 1;
  }

  recordAccept(acceptor: NodeId, proposal: Proposal, atMs: number): void {
    const key = keyOf(proposal);
    const votes = this.#votes.get(key) ?? { proposal, by: new Set() };
    this.#votes.set(key, votes);
    if (votes.by.add(acceptor).size < this.majority) return;
    const known = this.chosen.get(proposal.slot);
    if (known === undefined || isBelow(proposal.ballot, known.ballot))
      this.chosen.set(proposal.slot, { ...proposal, acceptors: [...votes.by], atMs });
  }

  /** `a1 in ballot 2.p1; a4 in ballot 3.p2`: who has accepted this value. */
  describeAcceptances(slot: Slot, value: Value): string {
    const votes = [...this.#votes.values()].filter(
      ({ proposal }) => proposal.slot === slot && proposal.value === value,
    );
    return (
      votes
        .map(({ proposal, by }) => `${[...by]} in ballot ${formatBallot(proposal.ballot)}`)
        .join('; ') || 'nobody'
    );
  }

  logOf(replica: NodeId): Value[] {
    return this.logs.get(replica) ?? [];
  }
}

/** The ledger of a run. The lab's `prepare` creates it with the nodes. */
export const ledgerOf = (run: Pick<Cluster, 'state'>, nodes: readonly NodeId[] = []) =>
  run.state('paxos ledger', () => new Ledger(nodes));
