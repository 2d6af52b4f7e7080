/**
 * The client of the Raft lab. It proposes commands, waits for leaders and commits, and reports how
 * far the cluster got when it fails to make progress.
 */

import { type NodeId, randomName, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { leaderAmong, without } from '../../kit/nodes.ts';
import type { LogIndex, RaftState } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatCommand, nameOf, padText } from './commands.ts';
import { COMMIT_WITHIN_MS, ELECTION_WITHIN_MS } from './limits.ts';
import { lostLeadHint, noLeaderHint, notAppliedHint } from './liveness-hints.ts';
import { MessageHistory } from './message-history.ts';
import { type AcceptedProposal, Proposals } from './proposals.ts';
import { type StateMachines, stateMachinesOf } from './state-machines.ts';
import type { RaftCluster } from './types.ts';

/** The approximate length of a command without padding. */
const NAME_CHARACTERS = 8;

export class RaftWorkload {
  readonly #cluster: RaftCluster;
  readonly #proposals: Proposals;
  readonly #machines: StateMachines;
  #commandCount = 0;

  constructor(cluster: RaftCluster) {
    this.#cluster = cluster;
    this.#proposals = new Proposals(cluster);
    this.#machines = stateMachinesOf(cluster);
  }

  /** How many commands the grader has made. */
  get commandCount(): number {
    return this.#commandCount;
  }

  state(node: NodeId): RaftState | undefined {
    return this.#cluster.inspect(node);
  }

  termOf(node: NodeId): number {
    return this.state(node)?.term ?? 0;
  }

  /** The running leader of the highest term among `nodes`. */
  leader(nodes: readonly NodeId[] = this.#cluster.nodes): NodeId | undefined {
    return leaderAmong(this.#cluster, nodes);
  }

  /** Waits for a leader among `nodes`. */
  awaitLeader(nodes: readonly NodeId[] = this.#cluster.nodes): NodeId {
    const { nowMs } = this.#cluster;
    this.#cluster.runUntil(() => this.leader(nodes) !== undefined, ELECTION_WITHIN_MS);
    return this.leader(nodes) ?? this.failWithoutLeader(nodes, nowMs);
  }

  /** Fails the run because `nodes` have elected no leader since `sinceMs`. */
  failWithoutLeader(
    nodes: readonly NodeId[],
    sinceMs: number,
    symptom = `no leader among ${sortNodes(nodes)}`,
  ): never {
    return this.#cluster.violate(
      clauses.noLeader,
      `${symptom} from ${formatSeconds(sinceMs)} to ${formatSeconds(this.#cluster.nowMs)}: ${this.describe(nodes)}`,
      { hint: noLeaderHint(this.#cluster, nodes) },
    );
  }

  /** The last index that the state machine of a node has applied. */
  appliedUpTo(node: NodeId): LogIndex {
    return this.#machines.appliedUpTo(node);
  }

  /** A fresh command that a submission cannot predict, such as `lomi1`, padded to `characters`. */
  newCommand(characters = 0): string {
    const count = ++this.#commandCount;
    const name = `${randomName(this.#cluster, `command ${count}.`)}${count}`;
    return characters > NAME_CHARACTERS ? padText(name, characters) : name;
  }

  /** Proposes to one node; undefined when it does not lead. */
  propose(node: NodeId, command = this.newCommand()): AcceptedProposal | undefined {
    return this.#proposals.propose(node, command);
  }

  /** Whether a leader has accepted a command for this place in the log. */
  hasCommandAt(term: number, index: LogIndex): boolean {
    return this.#proposals.at(term, index) !== undefined;
  }

  /** Proposes `count` commands to one node, and returns those that it accepted. */
  proposeMany(node: NodeId, count: number): string[] {
    return Array.from({ length: count }, () => this.propose(node)?.command ?? []).flat();
  }

  isApplied(command: string, applyingNodes: readonly NodeId[] = this.#cluster.nodes): boolean {
    return this.#machines.isApplied(command, applyingNodes);
  }

  isAppliedAnywhere(command: string): boolean {
    return this.#machines.isAppliedAnywhere(command);
  }

  /**
   * Gets a command committed by the leader among `nodes` and applied on `applyingNodes`. If the
   * leader changes, a new command is proposed. On a timeout, the failure says how far it got.
   */
  commit(
    options: {
      nodes?: readonly NodeId[];
      applyingNodes?: readonly NodeId[];
      withinMs?: number;
    } = {},
  ): AcceptedProposal {
    const {
      nodes = this.#cluster.nodes,
      applyingNodes = nodes,
      withinMs = COMMIT_WITHIN_MS,
    } = options;
    const sinceMs = this.#cluster.nowMs;
    const remainingMs = () => Math.max(1, sinceMs + withinMs - this.#cluster.nowMs);
    const attempts: AcceptedProposal[] = [];
    while (this.#cluster.nowMs < sinceMs + withinMs) {
      this.#cluster.runUntil(() => this.leader(nodes) !== undefined, remainingMs());
      const leader = this.leader(nodes);
      if (leader === undefined && attempts.length === 0) this.failWithoutLeader(nodes, sinceMs);
      if (leader === undefined) break;
      const attempt = this.propose(leader);
      if (attempt === undefined) {
        this.#cluster.run(10);
        continue;
      }
      attempts.push(attempt);
      const isDone = () => this.isApplied(attempt.command, applyingNodes);
      const term = this.termOf(attempt.leader);
      this.#cluster.runUntil(
        () => isDone() || !this.#isLeaderInTerm(attempt.leader, term),
        remainingMs(),
      );
      if (isDone()) return attempt;
    }
    return this.#failWithoutCommit(attempts, applyingNodes, sinceMs);
  }

  /**
   * Checks that all of `nodes` apply the last command that their leader has accepted. No further
   * command is proposed, as that could restart stalled replication. A new leader need not commit
   * its predecessor's commands, so after a leader change a new command is committed instead.
   */
  expectCaughtUp({ nodes = this.#cluster.nodes } = {}): void {
    const sinceMs = this.#cluster.nowMs;
    const leader = this.leader(nodes);
    const lastProposal =
      leader === undefined ? undefined : this.#proposals.lastInTerm(this.termOf(leader));
    if (lastProposal !== undefined) {
      const isDone = () => nodes.every((node) => this.appliedUpTo(node) >= lastProposal.index);
      if (
        !this.#cluster.runUntil(
          () => isDone() || !this.#isLeaderInTerm(lastProposal.leader, lastProposal.term),
          COMMIT_WITHIN_MS,
        )
      )
        this.#failWithoutCommit([lastProposal], nodes, sinceMs);
      if (isDone()) return;
    }
    this.commit({ nodes });
  }

  #isLeaderInTerm(node: NodeId, term: number): boolean {
    const state = this.state(node);
    return state?.role === 'leader' && state.term === term;
  }

  /** `attempts` has the command that each leader since `sinceMs` has accepted. */
  #failWithoutCommit(
    attempts: readonly AcceptedProposal[],
    applyingNodes: readonly NodeId[],
    sinceMs: number,
  ): never {
    const cluster: RaftCluster = this.#cluster;
    const nodes = applyingNodes.length === 0 ? cluster.nodes : applyingNodes;
    const timeText = `from ${formatSeconds(sinceMs)} to ${formatSeconds(cluster.nowMs)}`;
    const attempt = attempts.at(-1);
    if (attempt === undefined)
      cluster.violate(
        clauses.noCommit,
        `no leader accepted a command ${timeText}: ${this.describe(nodes)}`,
        { hint: 'what does propose answer on a node that leads?' },
      );
    const { leader, index, term, command } = attempt;
    const caughtUpNodes = cluster.nodes.filter((node) => this.isApplied(command, [node]));
    MessageHistory.of(cluster)?.blameFollowers(index, cluster.nodes, cluster);
    const isDeposed = !this.#isLeaderInTerm(leader, term);
    const facts = [
      `${timeText} no command was applied on ${applyingNodes.length === 0 ? 'any node' : `all of ${sortNodes(nodes)}`}`,
      ...(attempts.length > 1 ? [`the lead changed hands ${attempts.length - 1} times`] : []),
      `${leader} accepted ${formatCommand(command)} for index ${index}${isDeposed ? `, and no longer leads term ${term}` : ''}`,
      `${caughtUpNodes.length === 0 ? 'nobody' : sortNodes(caughtUpNodes)} applied it`,
    ];
    const hint =
      isDeposed || attempts.length > 2
        ? lostLeadHint(cluster, nodes)
        : notAppliedHint(cluster, attempt, nodes);
    return cluster.violate(
      caughtUpNodes.length > 0 ? clauses.notAppliedEverywhere : clauses.noCommit,
      `${facts.join('; ')}: ${this.describe(nodes)}`,
      { hint, about: { nodes: [leader, ...without(nodes, leader)], indices: [index] } },
    );
  }

  /** Lets `ms` pass and demands that none of `commands` is applied anywhere. */
  expectNoProgress(commands: readonly string[], ms: number, reason: string): void {
    this.#cluster.run(ms);
    const appliedCommand = commands.find((command) => this.isAppliedAnywhere(command));
    this.#cluster.check(
      appliedCommand === undefined,
      clauses.committedWithoutMajority,
      `${appliedCommand} was applied although ${reason}; ${this.describe()}`,
      { about: { keys: [nameOf(appliedCommand ?? '')] } },
    );
  }

  /** `n1 leader t3 commit 7/9, n2 down`: what each node says of itself. */
  describe(nodes: readonly NodeId[] = this.#cluster.nodes): string {
    const states = sortNodes(nodes)
      .map((node) => {
        if (!this.#cluster.isUp(node)) return `${node} down`;
        if (this.#cluster.isPaused(node)) return `${node} paused`;
        const state = this.state(node);
        if (state === undefined) return `${node} silent`;
        const { role, term, commitIndex, lastLogIndex } = state;
        return `${node} ${role} t${term} commit ${commitIndex}/${lastLogIndex}`;
      })
      .join(', ');
    // A node without peers has nobody to send to.
    const hasPeers = this.#cluster.nodes.length > 1;
    return states + (hasPeers ? this.#cluster.describeSilence(...sortNodes(nodes)) : '');
  }
}

/** The workload of a run, created when the run starts. */
export function workloadOf(cluster: RaftCluster): RaftWorkload {
  return cluster.state('raft', () => new RaftWorkload(cluster));
}
