/** Gives commands to replicas, and checks that they and all chosen values are applied in time. */

import { type Failure, type NodeId, sortNodes } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { formatValue } from '../feedback/format.ts';
import { takeoverSteps } from '../feedback/takeover.ts';
import {
  describeReplicas,
  elect,
  expectElected,
  leaders,
  leadershipOf,
  runningReplicas,
  stateOf,
} from './leaders.ts';
import { ledgerOf } from './ledger.ts';
import type { PaxosCluster } from './types.ts';
import { drawValue, PROGRESS_TIMEOUT_MS } from './workload.ts';

/** The most commands that a leader gets together. */
export const BURST_SIZE = 20;

/** The commands that leaders have taken in this run, each with the ballot of its leader. */
export const commandsOf = (cluster: PaxosCluster) =>
  cluster.state('commands', (): { readonly command: string; readonly ballot: string }[] => []);

/** Gives a command to a replica. If that is running, it must take it if, and only if, it leads. */
export function propose(cluster: PaxosCluster, node: NodeId, command = drawValue(cluster)): string {
  if (!cluster.isUp(node) || cluster.isPaused(node)) return command;
  const ballot = leadershipOf(cluster, node);
  const isLeader = ballot !== undefined;
  if (isLeader) {
    expectElected(cluster, node);
    ledgerOf(cluster).proposedValues.add(command);
    commandsOf(cluster).push({ command, ballot });
  }
  const answer = cluster.invoke(node, 'propose', command);
  if (answer === isLeader) return command;
  return cluster.fail({
    kind: 'contract',
    ruleId: 'propose-answer',
    rule: 'propose returns true on a leader, and false on any other replica (contract, ReplicaLike.propose)',
    evidence: `${node} said that it ${isLeader ? 'leads' : 'does not lead'}, and returned ${JSON.stringify(answer)} for the command ${formatValue(command)}`,
    lookAt: 'do propose and inspect go by the same role?',
  });
}

export const proposeBurst = (cluster: PaxosCluster, leader: NodeId, count: number) =>
  Array.from({ length: count }, () => propose(cluster, leader));

/** Says at which stage the first slot is stuck that one of these replicas has not applied. */
function explainDelay(
  cluster: PaxosCluster,
  among: NodeId[],
): Pick<Failure, 'lookAt' | 'picture'> & { readonly stage: string } {
  const ledger = ledgerOf(cluster);
  const lengthOf = (node: NodeId) => ledger.logOf(node).length;
  const slot = Math.min(...among.map(lengthOf));
  const laggard = among.find((node) => lengthOf(node) === slot);
  const informed = among.filter((node) => lengthOf(node) > slot);
  const [leader] = leaders(cluster, among);
  if (informed.length > 0 && (leader === undefined || informed.includes(leader)))
    return {
      stage: `${laggard} lacks slot ${slot}, which ${informed} applied`,
      lookAt: 'how does a replica learn the slots that it lacks?',
      picture: lastCalls(cluster, {
        title: `between ${laggard} and other replicas`,
        pick: ({ from, to }) => [from, to].includes(laggard ?? '') && to.startsWith('r'),
        rowsMax: 3,
      }),
    };
  const choice = ledger.chosen.get(slot);
  const picture = leader ? takeoverSteps(cluster, stateOf(cluster, leader).ballot, slot) : [];
  if (Math.max(ledger.lastCommandSlot, ...ledger.chosen.keys()) < slot)
    return {
      stage: 'no command is proposed for a slot that is still open',
      lookAt: 'which slot did the command get, and what was proposed for it?',
      picture,
    };
  if (choice === undefined)
    return {
      stage: `nothing is chosen for slot ${slot}`,
      lookAt: 'who proposes for this slot, and what if that accept is lost or refused?',
      picture,
    };
  return {
    stage: `slot ${slot} was chosen at ${formatSeconds(choice.atMs)}, in a ballot of ${choice.ballot.node}`,
    lookAt: 'how does a leader learn of this choice, or of a ballot above its own?',
    picture,
  };
}

function failNotApplied(cluster: PaxosCluster, what: string, among: NodeId[]): never {
  const { stage, ...advice } = explainDelay(cluster, among);
  return cluster.fail({
    kind: 'liveness',
    ruleId: 'not-applied',
    rule: 'A command of a leader is applied by all connected replicas within 5 s (handout, The contract)',
    evidence: `${what}; ${stage}; ${describeReplicas(cluster, among)}`,
    ...advice,
  });
}

const replicasWithout = (cluster: PaxosCluster, command: string, among: readonly NodeId[]) =>
  among.filter((node) => !ledgerOf(cluster).logOf(node).includes(command));

export function expectApplied(
  cluster: PaxosCluster,
  command: string,
  { among = runningReplicas(cluster), withinMs = PROGRESS_TIMEOUT_MS } = {},
): void {
  const laggards = () => replicasWithout(cluster, command, among);
  if (cluster.runUntil(() => laggards().length === 0, withinMs)) return;
  failNotApplied(
    cluster,
    `${formatValue(command)} is not applied by ${sortNodes(laggards())}`,
    among,
  );
}

/** The present leader must get each command applied that it has taken, as often as it took it. */
export function expectCommandsApplied(
  cluster: PaxosCluster,
  among = runningReplicas(cluster),
): void {
  const leader = elect(cluster, among);
  const ballot = leadershipOf(cluster, leader);
  const commands = commandsOf(cluster).flatMap((each) =>
    each.ballot === ballot ? [each.command] : [],
  );
  const isDeposed = () => leadershipOf(cluster, leader) !== ballot;
  const endMs = cluster.nowMs + PROGRESS_TIMEOUT_MS;
  for (const [command, times] of countEach(commands)) {
    const timesAppliedBy = (node: NodeId) =>
      ledgerOf(cluster)
        .logOf(node)
        .filter((value) => value === command).length;
    const laggards = () => among.filter((node) => timesAppliedBy(node) < times);
    if (cluster.runUntil(() => laggards().length === 0 || isDeposed(), endMs - cluster.nowMs))
      continue;
    const what = `${leader} took ${formatValue(command)}${times > 1 ? ` ${times} times` : ''} in ballot ${ballot}`;
    failNotApplied(cluster, `${what}, and it is missing at ${sortNodes(laggards())}`, among);
  }
}

function countEach(items: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1);
  return counts;
}

/**
 * Gives each leader its time to reach a goal. A deposed leader need not reach it, so `begin` starts
 * again with the next. Returns the leader that reached it, or undefined.
 */
function retryAcrossLeaders(
  cluster: PaxosCluster,
  among: NodeId[],
  begin: (leader: NodeId) => () => boolean,
): NodeId | undefined {
  elect(cluster, among);
  const endMs = cluster.nowMs + 2 * PROGRESS_TIMEOUT_MS;
  for (;;) {
    const leader = elect(cluster, among);
    const ballot = leadershipOf(cluster, leader);
    const isReached = begin(leader);
    const isDeposed = () => leadershipOf(cluster, leader) !== ballot;
    const hasEnded = cluster.runUntil(() => isReached() || isDeposed(), PROGRESS_TIMEOUT_MS);
    if (isReached()) return leader;
    if (!hasEnded || cluster.nowMs >= endMs) return undefined;
    cluster.run(1);
  }
}

/** Gets a command applied by all of `among`, and returns the leader that took it. */
export function commit(cluster: PaxosCluster, among = runningReplicas(cluster)): NodeId {
  let command = '';
  const laggards = () => replicasWithout(cluster, command, among);
  return (
    retryAcrossLeaders(cluster, among, (leader) => {
      command = propose(cluster, leader);
      return () => laggards().length === 0;
    }) ??
    failNotApplied(
      cluster,
      `${formatValue(command)} is not applied by ${sortNodes(laggards())}`,
      among,
    )
  );
}

/** Commits this many commands in bursts, and returns the leader that took the last. */
export function commitMany(cluster: PaxosCluster, count: number): NodeId {
  for (let remaining = count; ; remaining -= BURST_SIZE) {
    proposeBurst(cluster, elect(cluster), Math.min(remaining, BURST_SIZE) - 1);
    const leader = commit(cluster);
    if (remaining <= BURST_SIZE) return leader;
  }
}

/** All that is chosen by now must be applied by all of `among`, without a further command. */
export function expectCaughtUp(cluster: PaxosCluster, among = runningReplicas(cluster)): void {
  const ledger = ledgerOf(cluster);
  const lastSlot = Math.max(-1, ...ledger.chosen.keys());
  const laggards = () => among.filter((node) => ledger.logOf(node).length <= lastSlot);
  if (retryAcrossLeaders(cluster, among, () => () => laggards().length === 0) !== undefined) return;
  const { stage, ...advice } = explainDelay(cluster, among);
  cluster.fail({
    kind: 'liveness',
    ruleId: 'chosen-not-applied',
    rule: 'Connected replicas apply what is chosen within 5 s, even if no command comes (handout, The contract)',
    evidence: `${sortNodes(laggards())} did not get up to the chosen slot ${lastSlot}; ${stage}; ${describeReplicas(cluster, among)}`,
    ...advice,
  });
}

/** Returns the leader once the initial campaigns are over. */
export function stableLeader(cluster: PaxosCluster): NodeId {
  commit(cluster);
  cluster.run(1000);
  return commit(cluster);
}
