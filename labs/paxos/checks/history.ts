/**
 * Tracks which values are chosen, from the acceptors' replies. Acceptors are separate nodes, so no
 * node can learn of an acceptance before the grader does.
 */
import { type Cluster, type NodeId, sortNodes } from 'faultlab';
import {
  acceptorsIn,
  type Ballot,
  isBelow,
  NO_BALLOT,
  type Prepare,
  type Promised,
  type Proposal,
  replicasIn,
  type Slot,
  type Value,
} from '../contract.ts';
import { formatBallot } from './format.ts';

export interface ChosenProposal extends Proposal {
  readonly acceptors: readonly NodeId[];
  readonly atMs: number;
}

/** A promise that has reached its proposer. */
export type ReceivedPromise = Prepare & Promised & { readonly acceptor: NodeId };

export const keyOf = ({ slot, ballot }: Proposal) => `${slot} ${formatBallot(ballot)}`;

class PaxosHistory {
  readonly acceptors: readonly NodeId[];
  readonly proposers: readonly NodeId[];
  readonly replicas: readonly NodeId[];
  readonly majority: number;
  /** For each slot, the choice with the lowest ballot. */
  readonly chosen = new Map<Slot, ChosenProposal>();
  /** All values that the grader has proposed. */
  readonly proposedValues = new Set<Value>();
  /** The highest ballot that has reached an acceptor. */
  highestBallot = NO_BALLOT;
  /** How many values the grader has drawn. */
  valueCount = 0;
  /** How many reads the grader has made. */
  readCount = 0;
  /** The highest slot for which a replica has proposed a command. */
  lastCommandSlot: Slot = -1;
  /** What each replica has applied since it booted. */
  readonly logs = new Map<NodeId, Value[]>();
  /** The largest number of slots that each replica has applied in any incarnation. */
  readonly maxApplied = new Map<NodeId, number>();
  /** Acceptors were told to forget the slots below this one. */
  forgottenBelow: Slot = 0;
  readonly #promises = new Map<string, ReceivedPromise[]>();
  readonly #votes = new Map<string, { proposal: Proposal; voters: Set<NodeId> }>();

  constructor(nodes: readonly NodeId[]) {
    this.acceptors = acceptorsIn(nodes);
    this.proposers = nodes.filter((node) => node.startsWith('p'));
    this.replicas = replicasIn(nodes);
    this.majority = Math.floor(this.acceptors.length / 2) + 1;
  }

  recordPromise(promise: ReceivedPromise): void {
    const promises = this.promisesFor(promise.ballot);
    promises.push(promise);
    this.#promises.set(formatBallot(promise.ballot), promises);
  }

  promisesFor(ballot: Ballot): ReceivedPromise[] {
    return this.#promises.get(formatBallot(ballot)) ?? [];
  }

  recordAccept(acceptor: NodeId, proposal: Proposal, atMs: number): void {
    const key = keyOf(proposal);
    const votes = this.#votes.getOrInsertComputed(key, () => ({ proposal, voters: new Set() }));
    if (votes.voters.add(acceptor).size < this.majority) return;
    const previousChoice = this.chosen.get(proposal.slot);
    if (previousChoice === undefined || isBelow(proposal.ballot, previousChoice.ballot))
      this.chosen.set(proposal.slot, { ...proposal, acceptors: [...votes.voters], atMs });
  }

  /** `a1 in ballot 2.p1; a4 in ballot 3.p2`: who has accepted this value. */
  describeAcceptances(slot: Slot, value: unknown): string {
    const votes = [...this.#votes.values()].filter(
      ({ proposal }) => proposal.slot === slot && proposal.value === value,
    );
    return (
      votes
        .map(
          ({ proposal, voters }) =>
            `${sortNodes(voters)} in ballot ${formatBallot(proposal.ballot)}`,
        )
        .join('; ') || 'nobody'
    );
  }

  logOf(replica: NodeId): Value[] {
    return this.logs.get(replica) ?? [];
  }
}

/** The history of a run. The lab's `prepare` creates it with the nodes. */
export const historyOf = (run: Pick<Cluster, 'state'>, nodes: readonly NodeId[] = []) =>
  run.state('paxos history', () => new PaxosHistory(nodes));
