/** Gives commands to replicas, and checks that they and all chosen values are applied in time. */

import { type NodeId, type Rule, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { clauses } from './clauses.ts';
import {
  BURST_LATENCY_MS,
  BURST_MS,
  BURST_SIZE,
  PROGRESS_TIMEOUT_MS,
  SETTLE_MS,
} from './envelope.ts';
import { formatBallot, formatValue } from './format.ts';
import { historyOf } from './history.ts';
import {
  describeReplicas,
  expectElected,
  expectLeader,
  leaderBallotOf,
  leaders,
  runningReplicas,
  stateOf,
} from './leaders.ts';
import type { PaxosCluster } from './types.ts';
import { drawValue } from './workload.ts';

/** The commands that leaders have accepted in this run, each with the leader's ballot. */
export const commandsOf = (cluster: PaxosCluster) =>
  cluster.state('commands', (): { readonly command: string; readonly ballot: string }[] => []);

/**
 * Gives a command to a replica. A running replica must accept the command if and only if it leads.
 */
export function propose(cluster: PaxosCluster, node: NodeId, command = drawValue(cluster)): string {
  if (!cluster.isUp(node) || cluster.isPaused(node)) return command;
  const ballot = leaderBallotOf(cluster, node);
  const isLeader = ballot !== undefined;
  if (isLeader) {
    expectElected(cluster, node);
    historyOf(cluster).proposedValues.add(command);
    commandsOf(cluster).push({ command, ballot });
  }
  const result = cluster.invoke(node, 'propose', command);
  if (result === isLeader) return command;
  return cluster.violate(
    clauses.proposeAnswer,
    `${node} said that it ${isLeader ? 'leads' : 'does not lead'}, and returned ${JSON.stringify(result)} for the command ${formatValue(command)}`,
  );
}

export const proposeBurst = (cluster: PaxosCluster, leader: NodeId, count: number) =>
  Array.from({ length: count }, () => propose(cluster, leader));

/** Reports the first slot that one of these replicas has not applied, and where it is stuck. */
function reportStall(
  cluster: PaxosCluster,
  rule: Rule,
  summary: string,
  replicas: NodeId[],
): never {
  const history = historyOf(cluster);
  const lengthOf = (node: NodeId) => history.logOf(node).length;
  const slot = Math.min(...replicas.map(lengthOf));
  const laggingReplica = replicas.find((node) => lengthOf(node) === slot) ?? '';
  const replicasAhead = replicas.filter((node) => lengthOf(node) > slot);
  const [leader] = leaders(cluster, replicas);
  const isLeaderStuck = leader !== undefined && !replicasAhead.includes(leader);
  const about = isLeaderStuck
    ? { nodes: [leader], keys: [formatBallot(stateOf(cluster, leader).ballot), `${slot}`] }
    : { nodes: [laggingReplica] };
  const report = (stage: string, hint: string) =>
    cluster.violate(rule, `${summary}; ${stage}; ${describeReplicas(cluster, replicas)}`, {
      hint,
      about: { ...about, indices: [slot] },
    });

  if (replicasAhead.length > 0 && !isLeaderStuck)
    return report(
      `${laggingReplica} lacks slot ${slot}, which ${replicasAhead} applied`,
      'how does a replica learn the slots that it lacks?',
    );
  const choice = history.chosen.get(slot);
  if (choice !== undefined)
    return report(
      `slot ${slot} was chosen at ${formatSeconds(choice.atMs)}, in a ballot of ${choice.ballot.node}`,
      'how does a leader learn of this choice, or of a ballot above its own?',
    );
  if (Math.max(history.lastCommandSlot, ...history.chosen.keys()) < slot)
    return report(
      'no command is proposed for a slot that is still open',
      'which slot did the command get, and what was proposed for it?',
    );
  return report(
    `nothing is chosen for slot ${slot}`,
    'who proposes for this slot, and what if that accept is lost or refused?',
  );
}

const replicasMissingCommand = (
  cluster: PaxosCluster,
  command: string,
  replicas: readonly NodeId[],
) => replicas.filter((node) => !historyOf(cluster).logOf(node).includes(command));

export function expectApplied(cluster: PaxosCluster, command: string): void {
  const replicas = runningReplicas(cluster);
  const laggingReplicas = () => replicasMissingCommand(cluster, command, replicas);
  if (cluster.runUntil(() => laggingReplicas().length === 0, PROGRESS_TIMEOUT_MS)) return;
  reportStall(
    cluster,
    clauses.notApplied,
    `${formatValue(command)} is not applied by ${sortNodes(laggingReplicas())}`,
    replicas,
  );
}

/** Every command that the current leader accepted must be applied, as often as it was accepted. */
export function expectCommandsApplied(
  cluster: PaxosCluster,
  replicas = runningReplicas(cluster),
): void {
  const leader = expectLeader(cluster, replicas);
  const ballot = leaderBallotOf(cluster, leader);
  const commands = commandsOf(cluster).flatMap((each) =>
    each.ballot === ballot ? [each.command] : [],
  );
  const isDeposed = () => leaderBallotOf(cluster, leader) !== ballot;
  const endMs = cluster.nowMs + PROGRESS_TIMEOUT_MS;
  for (const [command, count] of countOccurrences(commands)) {
    const timesAppliedBy = (node: NodeId) =>
      historyOf(cluster)
        .logOf(node)
        .filter((value) => value === command).length;
    const laggingReplicas = () => replicas.filter((node) => timesAppliedBy(node) < count);
    if (
      cluster.runUntil(() => laggingReplicas().length === 0 || isDeposed(), endMs - cluster.nowMs)
    )
      continue;
    const summary = `${leader} took ${formatValue(command)}${count > 1 ? ` ${count} times` : ''} in ballot ${ballot}`;
    reportStall(
      cluster,
      clauses.notApplied,
      `${summary}, and it is missing at ${sortNodes(laggingReplicas())}`,
      replicas,
    );
  }
}

function countOccurrences(items: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1);
  return counts;
}

/**
 * Gives each leader `PROGRESS_TIMEOUT_MS` to reach a goal. If the leader is deposed, retries with
 * its successor. Returns the leader that reached it, or undefined.
 */
function retryAcrossLeaders(
  cluster: PaxosCluster,
  replicas: NodeId[],
  startAttempt: (leader: NodeId) => () => boolean,
): NodeId | undefined {
  expectLeader(cluster, replicas);
  const endMs = cluster.nowMs + 2 * PROGRESS_TIMEOUT_MS;
  for (;;) {
    const leader = expectLeader(cluster, replicas);
    const ballot = leaderBallotOf(cluster, leader);
    const isGoalReached = startAttempt(leader);
    const isDeposed = () => leaderBallotOf(cluster, leader) !== ballot;
    const hasEnded = cluster.runUntil(() => isGoalReached() || isDeposed(), PROGRESS_TIMEOUT_MS);
    if (isGoalReached()) return leader;
    if (!hasEnded || cluster.nowMs >= endMs) return undefined;
    cluster.run(1);
  }
}

/** Gets a command applied by all of `replicas`, and returns the leader that took it. */
export function commit(cluster: PaxosCluster, replicas = runningReplicas(cluster)): NodeId {
  let command = '';
  const laggingReplicas = () => replicasMissingCommand(cluster, command, replicas);
  return (
    retryAcrossLeaders(cluster, replicas, (leader) => {
      command = propose(cluster, leader);
      return () => laggingReplicas().length === 0;
    }) ??
    reportStall(
      cluster,
      clauses.notApplied,
      `${formatValue(command)} is not applied by ${sortNodes(laggingReplicas())}`,
      replicas,
    )
  );
}

/** Commits this many commands in bursts, and returns the leader that took the last. */
export function commitMany(cluster: PaxosCluster, count: number): NodeId {
  for (let remaining = count; ; remaining -= BURST_SIZE) {
    proposeBurst(cluster, expectLeader(cluster), Math.min(remaining, BURST_SIZE) - 1);
    const leader = commit(cluster);
    if (remaining <= BURST_SIZE) return leader;
  }
}

/** Checks that `replicas` apply every slot chosen so far, without needing a further command. */
export function expectCaughtUp(cluster: PaxosCluster, replicas = runningReplicas(cluster)): void {
  const history = historyOf(cluster);
  const lastSlot = Math.max(-1, ...history.chosen.keys());
  const laggingReplicas = () => replicas.filter((node) => history.logOf(node).length <= lastSlot);
  if (
    retryAcrossLeaders(cluster, replicas, () => () => laggingReplicas().length === 0) !== undefined
  )
    return;
  const summary = `${sortNodes(laggingReplicas())} did not get up to the chosen slot ${lastSlot}`;
  reportStall(cluster, clauses.chosenNotApplied, summary, replicas);
}

/** Gives a stable leader a burst of commands on a slow network. */
export function expectPipelining(cluster: PaxosCluster): void {
  const leader = expectLeader(cluster);
  const ballot = leaderBallotOf(cluster, leader);
  cluster.delay({}, BURST_LATENCY_MS, { forMs: BURST_MS });
  const commands = proposeBurst(cluster, leader, BURST_SIZE);
  cluster.run(BURST_MS);
  const log = historyOf(cluster).logOf(leader);
  const appliedCount = commands.filter((command) => log.includes(command)).length;
  // A change of leader breaks another clause.
  if (appliedCount < BURST_SIZE && leaderBallotOf(cluster, leader) === ballot)
    cluster.violate(clauses.oneAtATime, `${leader} applied ${appliedCount} of them in that time`);
}

/** Calls `operate` now and at each interval, until the returned function is called. */
export function repeat(cluster: PaxosCluster, intervalMs: number, operate: () => void): () => void {
  let isStopped = false;
  const next = () => {
    if (isStopped) return;
    operate();
    cluster.after(intervalMs, next);
  };
  next();
  return () => {
    isStopped = true;
  };
}

/** Returns the leader once the initial campaigns are over. */
export function awaitStableLeader(cluster: PaxosCluster): NodeId {
  commit(cluster);
  cluster.run(SETTLE_MS);
  return commit(cluster);
}
