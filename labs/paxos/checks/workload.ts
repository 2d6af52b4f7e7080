/** What scenarios ask of acceptors, proposers and replicas, and how long they wait for it. */

import { type Cluster, type NodeId, randomName } from 'faultlab';
import { lastCalls, lastCallsOf } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import {
  type AcceptorRpcs,
  type Ballot,
  isBelow,
  NO_BALLOT,
  type Proposal,
  type ReplicaState,
  type Slot,
  type Value,
} from '../contract.ts';
import { formatBallot, formatValue } from '../feedback/format.ts';
import { expectChosen } from './learners.ts';
import { ledgerOf } from './ledger.ts';
import type { AcceptorRequest, PaxosCluster } from './types.ts';

/** The time limit for a decision, an election, a commit or a read, given a reachable majority. */
export const PROGRESS_TIMEOUT_MS = 5000;
/** The time after which a booting node has read its state from the disk. */
export const BOOT_MS = 5;

/** A fresh value that a submission cannot predict. */
export function newValue(cluster: PaxosCluster, padding = 0): string {
  const { proposedValues } = ledgerOf(cluster);
  const value =
    `${randomName(cluster, `value${proposedValues.size + 1}`)} ${'x'.repeat(padding)}`.trim();
  proposedValues.add(value);
  return value;
}

/** Calls an async method, and fails the run if it rejects. */
export function callAsync(
  cluster: Cluster,
  node: NodeId,
  [method, ...args]: [string, ...unknown[]],
  done: (value: unknown) => void,
): void {
  cluster.request(node, method, args, (outcome) => {
    if (outcome.ok) return done(outcome.value);
    cluster.fail({
      kind: 'contract',
      ruleId: 'rejected',
      rule: 'decide and read never reject (handout, The contract)',
      evidence: `${method} of ${node} rejected with ${outcome.error}${outcome.where}`,
      lookAt: 'what throws here, and if it is a timeout, what should catch it?',
    });
  });
}

/** Drops the requests of `node` with this method, until the next filter is set. */
export function dropRequests(
  cluster: PaxosCluster,
  node: NodeId,
  dropped: keyof AcceptorRpcs,
): void {
  cluster.filter(({ from, method }) => (from === node && method === dropped ? 'drop' : undefined));
  cluster.note(`each ${dropped} of ${node} is lost`);
}

export function stopDropping(cluster: PaxosCluster): void {
  cluster.filter(undefined);
  cluster.note('nothing is lost any more');
}

// ── Acceptors ───────────────────────────────────────────────────────────────────────────────────

export const ballot = (round: number, node = 't1'): Ballot => ({ round, node });
export const prepare = (ballot: Ballot, from: Slot = 0): AcceptorRequest => [
  'prepare',
  { ballot, from },
];
export const accept = (ballot: Ballot, slot: Slot, value: Value): AcceptorRequest => [
  'accept',
  { ballot, slot, value },
];

/** Sends a request from the tester without waiting. The invariants check the reply. */
export function send(
  cluster: PaxosCluster,
  to: NodeId,
  request: AcceptorRequest,
): { isAnswered: boolean } {
  const sent = { isAnswered: false };
  cluster.request(cluster.ids.t1, 'ask', [to, ...request], (outcome) => {
    sent.isAnswered = outcome.ok && (outcome.value !== undefined || request[0] === 'forget');
  });
  return sent;
}

/** Sends these requests from the tester, each after the reply to the previous one. */
export function sendAndWait(
  cluster: PaxosCluster,
  to: NodeId,
  ...requests: readonly AcceptorRequest[]
): void {
  cluster.run(BOOT_MS);
  for (const request of requests) {
    const sent = send(cluster, to, request);
    cluster.expect(
      cluster.runUntil(() => sent.isAnswered, 1000),
      {
        ruleId: 'no-reply',
        rule: 'An acceptor answers each request within 1 s (handout, The contract)',
        evidence: `${to} did not answer ${request[0]} ${JSON.stringify(request[1])}`,
        lookAt: 'is there a handler, and what is it waiting for?',
      },
    );
  }
}

// ── Proposers ───────────────────────────────────────────────────────────────────────────────────

/** Whether each proposer that was asked since it booted has decided. */
function decisionsOf(cluster: PaxosCluster): Map<NodeId, boolean> {
  return cluster.state('decisions', () => {
    const decisions = new Map<NodeId, boolean>();
    cluster.onBoot((node) => decisions.delete(node));
    return decisions;
  });
}

/** Asks a running proposer for a new value, at most once per incarnation. */
export function decide(cluster: PaxosCluster, node: NodeId): void {
  const decisions = decisionsOf(cluster);
  if (!cluster.isUp(node) || cluster.isPaused(node) || decisions.has(node)) return;
  decisions.set(node, false);
  callAsync(cluster, node, ['decide', newValue(cluster)], (value) => {
    expectChosen(cluster, node, { slot: 0, value: value as Value });
    decisions.set(node, true);
  });
}

export function expectDecided(cluster: PaxosCluster, ...nodes: readonly NodeId[]): void {
  for (const node of nodes) decide(cluster, node);
  const { nowMs } = cluster;
  const open = () => nodes.filter((node) => !decisionsOf(cluster).get(node));
  if (cluster.runUntil(() => open().length === 0, PROGRESS_TIMEOUT_MS)) return;
  cluster.fail({
    kind: 'liveness',
    ruleId: 'no-decision',
    rule: 'With a majority of the acceptors, a proposer decides within 5 s (handout, The contract)',
    evidence: `${open()} did not decide from ${formatSeconds(nowMs)} to ${formatSeconds(cluster.nowMs)}; ${describeTraffic(cluster)}${cluster.describeSilence(...open())}`,
    picture: lastCallsOf(cluster, open()[0]),
  });
}

const describeTraffic = (cluster: PaxosCluster) =>
  `sent in all: ${cluster.count('requests', 'prepare')} × prepare, ${cluster.count('requests', 'accept')} × accept`;

// ── Replicas ────────────────────────────────────────────────────────────────────────────────────

const runningReplicas = (cluster: PaxosCluster) =>
  ledgerOf(cluster).replicas.filter((node) => cluster.isUp(node) && !cluster.isPaused(node));

function stateOf(cluster: PaxosCluster, node: NodeId): ReplicaState {
  const { role = 'follower', ballot } = cluster.inspect(node) ?? {};
  return { role, ballot: ballot ?? NO_BALLOT };
}

/** The replicas that claim to be leader, highest ballot first. */
export function leaders(cluster: PaxosCluster, among = runningReplicas(cluster)): NodeId[] {
  return among
    .map((node) => ({ node, ...stateOf(cluster, node) }))
    .filter(({ role }) => role === 'leader')
    .sort((a, b) => (isBelow(a.ballot, b.ballot) ? 1 : -1))
    .map(({ node }) => node);
}

/** `r1 leader 3.r1 applied 7, r2 …` */
export function describeReplicas(cluster: PaxosCluster, among = runningReplicas(cluster)): string {
  const states = among.map((node) => {
    const { role, ballot } = stateOf(cluster, node);
    const what = role === 'follower' ? role : `${role} ${formatBallot(ballot)}`;
    return `${node} ${what} applied ${ledgerOf(cluster).logOf(node).length}`;
  });
  return states.join(', ');
}

export function elect(cluster: PaxosCluster, among = runningReplicas(cluster)): NodeId {
  const { nowMs } = cluster;
  cluster.runUntil(() => leaders(cluster, among).length > 0, PROGRESS_TIMEOUT_MS);
  return (
    leaders(cluster, among)[0] ??
    cluster.fail({
      kind: 'liveness',
      ruleId: 'no-leader',
      rule: 'With a majority of the acceptors, some replica leads within 5 s (handout, The contract)',
      evidence: `no leader from ${formatSeconds(nowMs)} to ${formatSeconds(cluster.nowMs)}: ${describeReplicas(cluster, among)}; ${describeTraffic(cluster)}`,
      lookAt: 'when does a replica begin phase 1, with which round, and what if that fails?',
      picture: lastCallsOf(cluster, among[0]),
    })
  );
}

export function propose(cluster: PaxosCluster, node: NodeId, padding = 0): string {
  const command = newValue(cluster, padding);
  cluster.invoke(node, 'propose', command);
  return command;
}

const replicasWithout = (cluster: PaxosCluster, command: string, among: readonly NodeId[]) =>
  among.filter((node) => !ledgerOf(cluster).logOf(node).includes(command));

export function expectApplied(
  cluster: PaxosCluster,
  command: string,
  { among = runningReplicas(cluster), withinMs = PROGRESS_TIMEOUT_MS } = {},
): void {
  if (cluster.runUntil(() => replicasWithout(cluster, command, among).length === 0, withinMs))
    return;
  const [laggingReplica] = replicasWithout(cluster, command, among);
  const [stage, lookAt, open] = progressOf(cluster, command);
  cluster.fail({
    kind: 'liveness',
    ruleId: 'not-applied',
    rule: 'A command of a leader is applied by all connected replicas within 5 s (handout, The contract)',
    evidence: `${formatValue(command)} is not applied by ${replicasWithout(cluster, command, among)}; ${stage}; ${describeReplicas(cluster, among)}`,
    lookAt,
    picture: lastCalls(cluster, {
      title: open === undefined ? `from and to ${laggingReplica}` : 'of replicas for the open slot',
      pick: ({ from, to, method, args }) =>
        open === undefined
          ? from === laggingReplica || to === laggingReplica
          : method === 'accept' && from.startsWith('r') && open(args as Proposal),
      rowsMax: 3,
    }),
  });
}

/** How far a command got, the matching hint, and a filter for the proposals that it waits for. */
function progressOf(
  cluster: PaxosCluster,
  command: string,
): [stage: string, lookAt: string, open?: (proposal: Proposal) => boolean] {
  const { chosen } = ledgerOf(cluster);
  const slot = [...chosen.values()].find(({ value }) => value === command)?.slot;
  if (slot === undefined)
    return [
      'it is not chosen',
      'what does a leader do when its accept is lost, and what when it is refused?',
      ({ value }) => value === command,
    ];
  let firstGap = 0;
  while (chosen.has(firstGap)) firstGap++;
  return firstGap < slot
    ? [
        `it is chosen for slot ${slot}, but nothing is for slot ${firstGap}`,
        'who proposes for an open slot: a new leader, or the old one again?',
        (proposal) => proposal.slot === firstGap,
      ]
    : [`it is chosen for slot ${slot}`, 'how does a replica learn the slots that it lacks?'];
}

/**
 * Gets a command applied by all of `among`. If the leader is deposed first, the command may be
 * lost, so a new one is proposed to the next leader.
 */
export function commit(cluster: PaxosCluster, among = runningReplicas(cluster)) {
  elect(cluster, among);
  const endMs = cluster.nowMs + 2 * PROGRESS_TIMEOUT_MS;
  for (;;) {
    const leader = elect(cluster, among);
    const command = propose(cluster, leader);
    const isDone = () => replicasWithout(cluster, command, among).length === 0;
    const hasEnded = cluster.runUntil(
      () => isDone() || leaders(cluster, among)[0] !== leader,
      PROGRESS_TIMEOUT_MS,
    );
    if (isDone()) return { leader, command };
    if (!hasEnded || cluster.nowMs >= endMs)
      expectApplied(cluster, command, { among, withinMs: 0 });
    cluster.run(1);
  }
}

/** Returns the leader once the initial campaigns are over. */
export function stableLeader(cluster: PaxosCluster): NodeId {
  commit(cluster);
  cluster.run(1000);
  return commit(cluster).leader;
}
