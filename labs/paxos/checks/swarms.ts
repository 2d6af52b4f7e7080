/**
 * The swarm of each part. `lab hunt` draws from the whole envelope. `lab test` draws shorter
 * faults, of which more fit into its time, and leaves the limits to scripted scenarios.
 */
import { type Envelope, type NodeId, type Rng, type SimulatedClause, swarm } from 'faultlab';
import { powerFailure } from '../../kit/faults.ts';
import type { Slot } from '../contract.ts';
import { commandsOf, propose, proposeBurst } from './commands.ts';
import { decide } from './decisions.ts';
import { expectCompacted } from './disks.ts';
import {
  BURST_SIZE,
  DISK_BYTES_MAX,
  ENVELOPE,
  ONE_ACCEPTOR,
  REPLICA_SIZES,
  type ValueInput,
} from './envelope.ts';
import { formatBallot } from './format.ts';
import { historyOf } from './history.ts';
import { leaders, runningReplicas } from './leaders.ts';
import { checked } from './progress.ts';
import { read } from './reads.ts';
import { accept, ballot, forget, prepare, send, sendAndWait } from './tester.ts';
import type { PaxosCluster, PaxosContract } from './types.ts';
import { BOOT_MS, drawAllowedValue, drawValue } from './workload.ts';

type PaxosEnvelope = Envelope<ValueInput>;

export const SHORT_FAULTS: PaxosEnvelope = {
  ...ENVELOPE,
  faults: {
    ...ENVELOPE.faults,
    duplication: { maxMs: 1500 },
    delay: { maxMs: 1500 },
    slowDisk: { maxMs: 200 },
    clockDrift: { minRate: 0.5, maxRate: 2 },
  },
  longestFaultMs: 2500,
};

// ── Acceptors ───────────────────────────────────────────────────────────────────────────────────

type AcceptorInput = {
  readonly method: 'prepare' | 'accept' | 'forget';
  /** How far the round is above the highest so far. */
  readonly roundsAhead: number;
  readonly owner: NodeId;
  readonly slot: Slot;
};

/**
 * These slots, and the rounds from `FIRST_ROUND` on, sort differently as strings and as numbers.
 */
const SLOTS = [0, 1, 2, 9, 10, 100];
const FIRST_ROUND = 8;

const highestRoundOf = (cluster: PaxosCluster) =>
  cluster.state('highest round', () => ({ round: FIRST_ROUND }));

function sendToAcceptor(cluster: PaxosCluster, input: AcceptorInput): NodeId {
  const { method, roundsAhead, owner, slot } = input;
  const { a1 } = cluster.ids;
  const highest = highestRoundOf(cluster);
  const requestBallot = ballot(highest.round + roundsAhead, owner);
  highest.round = Math.max(highest.round, requestBallot.round);
  // A ballot has one value per slot, and neighbouring ballots often share that value.
  const values = [null, '', 'x', 'x', 'y'];
  const value = values[(requestBallot.round + slot + owner.charCodeAt(1)) % values.length] ?? null;
  const requests = {
    prepare: prepare(requestBallot, slot),
    accept: accept(requestBallot, slot, value),
    forget: forget(slot),
  };
  send(cluster, a1, requests[method]);
  return a1;
}

/** Makes the acceptor show its promise and its proposals after a crash. */
function probeAcceptorAfterCrash(cluster: PaxosCluster): void {
  const { round } = highestRoundOf(cluster);
  powerFailure(cluster);
  const prepares = [round - 1, round, round + 1].map((each) => prepare(ballot(each, 'p4')));
  sendAndWait(cluster, cluster.ids.a1, ...prepares);
}

function fillAndForget(cluster: PaxosCluster): void {
  const { round } = highestRoundOf(cluster);
  const slot = Math.max(...SLOTS) + 1;
  const largeAccept = accept(ballot(round + 1), slot, drawAllowedValue(cluster, DISK_BYTES_MAX));
  sendAndWait(cluster, cluster.ids.a1, largeAccept, forget(slot + 1));
  expectCompacted(cluster);
}

/** A swarm in which the tester sends one acceptor any request that a correct proposer might. */
export function acceptorSwarm({ sendsForget }: { readonly sendsForget: boolean }) {
  const scenario = swarm<PaxosContract, AcceptorInput>({
    envelope: {
      sizes: [ONE_ACCEPTOR],
      faults: {
        crash: { nodeKinds: ['a'] },
        pause: { nodeKinds: ['a'] },
        duplication: { maxMs: 300 },
        delay: { maxMs: 100 },
        slowDisk: { nodeKinds: ['a'], maxMs: 30 },
      },
      longestFaultMs: 40,
      inputs: {
        method: ['prepare', 'prepare', 'accept', 'accept', sendsForget ? 'forget' : 'accept'],
        roundsAhead: [-2, -1, 0, 0, 0, 1, 1, 2],
        owner: ['p2', 'p4', 'r3'],
        slot: SLOTS,
      },
    },
    clauses: [checked.noReply],
    operate: sendToAcceptor,
    scale: {
      startMs: [BOOT_MS],
      windowMs: [20, 100, 400],
      operations: [4, 12, 40],
      faults: [1, 4, 8],
    },
  });
  return {
    ...scenario,
    run(cluster: PaxosCluster) {
      scenario.run(cluster);
      probeAcceptorAfterCrash(cluster);
      if (sendsForget) fillAndForget(cluster);
    },
  };
}

// ── Proposers ───────────────────────────────────────────────────────────────────────────────────

export const proposerSwarm = (envelope: PaxosEnvelope, sizes: PaxosEnvelope['sizes']) =>
  swarm<PaxosContract, ValueInput>({
    envelope: { ...envelope, sizes },
    clauses: [checked.noReply, checked.noDecision],
    operate(cluster, { characters }, rng) {
      const proposer = rng.pick(historyOf(cluster).proposers);
      decide(cluster, proposer, characters);
      return proposer;
    },
    groups: (cluster) => [historyOf(cluster).acceptors, historyOf(cluster).proposers],
    // One value is chosen within milliseconds, so the faults have to come early.
    scale: { startMs: [BOOT_MS], windowMs: [10, 60, 1000], operations: [3, 10, 20] },
  });

// ── Replicas ────────────────────────────────────────────────────────────────────────────────────

/** `outbid` preempts the leader with a higher ballot. */
type LogInput = ValueInput & { readonly operation: 'propose' | 'burst' | 'read' | 'outbid' };

/** No bursts after this many commands, as each command is retried for as long as a fault lasts. */
const BURST_COMMANDS_MAX = 60;

/** The tester, if there is one, plays a candidate that reaches some acceptors and then vanishes. */
function preemptLeader(cluster: PaxosCluster, rng: Rng): undefined {
  if (!cluster.nodes.includes('t1')) return;
  const { acceptors, highestBallot } = historyOf(cluster);
  const higherBallot = ballot(highestBallot.round + rng.pick([1, 1, 100]));
  const recipients = rng.shuffle(acceptors).slice(0, rng.int(1, acceptors.length));
  cluster.note(`t1 sends ${recipients} a prepare in ballot ${formatBallot(higherBallot)}`);
  for (const node of recipients) send(cluster, node, prepare(higherBallot));
}

/** Calls every running replica, whatever its role. */
function callReplicas(cluster: PaxosCluster, { operation, characters }: LogInput, rng: Rng) {
  const claimedLeaders = leaders(cluster);
  for (const node of runningReplicas(cluster)) {
    if (operation === 'read') read(cluster, node);
    else propose(cluster, node, drawValue(cluster, characters));
  }
  const [leader] = claimedLeaders;
  if (leader && operation === 'burst' && commandsOf(cluster).length < BURST_COMMANDS_MAX)
    proposeBurst(cluster, leader, rng.int(2, BURST_SIZE - 1));
  return leader;
}

const replicaSwarm =
  (operations: readonly LogInput['operation'][], clauses: readonly SimulatedClause[]) =>
  (envelope: PaxosEnvelope) =>
    swarm<PaxosContract, LogInput>({
      envelope: {
        ...envelope,
        sizes: REPLICA_SIZES,
        inputs: { ...envelope.inputs, operation: operations },
      },
      clauses: [checked.noReply, checked.noLeader, ...clauses],
      operate: (cluster, input, rng) =>
        input.operation === 'outbid'
          ? preemptLeader(cluster, rng)
          : callReplicas(cluster, input, rng),
      targets: (cluster) => leaders(cluster),
      groups: (cluster) => [historyOf(cluster).acceptors, historyOf(cluster).replicas],
      scale: { startMs: [100, 1500], windowMs: [500, 2000, 4000], operations: [4, 12, 40] },
    });

export const logSwarm = replicaSwarm(
  ['propose', 'propose', 'propose', 'burst', 'outbid'],
  [checked.noTakeover, checked.chosenNotApplied, checked.notApplied, checked.phaseOneAgain],
);

export const forgettingSwarm = replicaSwarm(
  ['propose', 'propose', 'propose', 'burst', 'outbid'],
  [checked.notApplied, checked.notForgotten, checked.forgottenTooSoon],
);

export const readSwarm = replicaSwarm(
  ['propose', 'burst', 'read', 'read', 'read', 'outbid'],
  [checked.readUnanswered, checked.notApplied, checked.readWrites],
);
