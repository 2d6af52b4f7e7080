/**
 * The client and the state machine of the Raft lab. It proposes commands, tracks what is applied
 * where, takes snapshots, and reports how far the cluster got when it fails to make progress.
 */

import { type NodeId, randomName } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { leaderAmong } from '../../kit/nodes.ts';
import type { LogIndex, Proposal, RaftOutputs, RaftState } from '../contract.ts';
import { noLeaderHint, notAppliedHint } from '../feedback/liveness-hints.ts';
import { membersOf } from './members.ts';
import { MessageHistory } from './message-history.ts';
import type { RaftCluster } from './types.ts';

/** The time limit for an election, which allows for a few split votes. */
export const ELECTION_WITHIN_MS = 3000;
/** The time limit for a commit, which allows for one change of leader. */
export const COMMIT_WITHIN_MS = 4000;

/** The time within which a snapshot must be durable on a healthy disk. */
const SNAPSHOT_WITHIN_MS = 1000;

/** The state machine of one node since its last boot. */
interface StateMachine {
  /** The last index that it has applied. */
  index: LogIndex;
  /** The index of the last snapshot that it restored; 0 if there was none. */
  restoredTo: LogIndex;
  /** The names of the applied commands; see {@link nameOf}. */
  commands: string[];
}

/** The first word of a command. The rest is padding, which no state machine keeps. */
function nameOf(command: string): string {
  const end = command.indexOf(' ');
  return end < 0 ? command : command.slice(0, end);
}

export class RaftWorkload {
  readonly #cluster: RaftCluster;
  readonly #machines = new Map<NodeId, StateMachine>();
  /** The latest snapshot that each node was given. */
  readonly #snapshots = new Map<NodeId, LogIndex>();
  /** For each applied command, the nodes that have applied it since their last boot. */
  readonly #appliedBy = new Map<string, Set<NodeId>>();
  /** The index and term that `propose` returned for each command. */
  readonly #proposals = new Map<string, Proposal & { readonly node: NodeId }>();
  /** The index at which each command was first applied. */
  readonly indexByCommand = new Map<string, LogIndex>();
  /** The number of applied entries between snapshots; 0 disables snapshots. */
  snapshotEvery = 0;
  restoreCount = 0;
  #commandCount = 0;

  constructor(cluster: RaftCluster) {
    this.#cluster = cluster;
    membersOf(cluster, cluster.nodes);
    cluster.onBoot((node) => this.#reset(node));
    cluster.onEmit((node, name, value) => {
      if (name === 'apply') this.#apply(node, value);
      else if (name === 'restore') this.#restore(node, value);
    });
  }

  #reset(node: NodeId): void {
    this.#machines.set(node, { index: 0, restoredTo: 0, commands: [] });
    for (const appliedBy of this.#appliedBy.values()) appliedBy.delete(node);
  }

  #machine(node: NodeId): StateMachine {
    const machine = this.#machines.get(node);
    if (machine === undefined) throw new Error(`${node} has not booted`);
    return machine;
  }

  #apply(node: NodeId, { index, term, command }: RaftOutputs['apply']): void {
    const machine = this.#machine(node);
    machine.index = index;
    if (command !== null) {
      const name = nameOf(command);
      machine.commands.push(name);
      this.#markApplied(node, name);
      if (!this.indexByCommand.has(name)) {
        this.indexByCommand.set(name, index);
        this.#expectProposedIndex(name, { index, term });
      }
    }
    if (this.snapshotEvery > 0 && index % this.snapshotEvery === 0) {
      const data = JSON.stringify(machine.commands);
      this.#cluster.after(0, () => this.#snapshot(node, index, data));
    }
  }

  #expectProposedIndex(name: string, { index, term }: { index: LogIndex; term: number }): void {
    const proposal = this.#proposals.get(name);
    if (proposal === undefined || (proposal.index === index && proposal.term === term)) return;
    this.#cluster.fail({
      kind: 'contract',
      ruleId: 'wrong-place',
      rule: 'propose says at which index, in which term, the command will stand (contract, Proposal)',
      evidence: `${proposal.node} said that ${name} would stand at index ${proposal.index} in term ${proposal.term}; it is applied at index ${index}, of term ${term}`,
      lookAt: 'what is the index of the entry that propose has just added?',
    });
  }

  /** Gives a node a snapshot of all that it has applied. */
  takeSnapshot(node: NodeId): void {
    const { index, commands } = this.#machine(node);
    this.#snapshot(node, index, JSON.stringify(commands));
  }

  #snapshot(node: NodeId, index: LogIndex, data: string): void {
    if (!this.#cluster.isUp(node)) return;
    this.#snapshots.set(node, index);
    this.#cluster.invoke(node, 'snapshot', index, data);
  }

  #restore(node: NodeId, { index, data }: RaftOutputs['restore']): void {
    this.restoreCount++;
    const commands = parseSnapshot(data);
    if (commands === undefined) {
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'snapshot-content',
        rule: 'A restored snapshot is one that the state machine has made (Raft §7)',
        evidence: `${node} restored index ${index} from ${JSON.stringify(data)?.slice(0, 60)}`,
      });
    }
    const machine = this.#machine(node);
    machine.index = index;
    machine.restoredTo = index;
    machine.commands = commands;
    for (const command of commands) this.#markApplied(node, command);
  }

  #markApplied(node: NodeId, command: string): void {
    const appliedBy = this.#appliedBy.get(command) ?? new Set();
    this.#appliedBy.set(command, appliedBy.add(node));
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
  elect(nodes: readonly NodeId[] = this.#cluster.nodes, withinMs = ELECTION_WITHIN_MS): NodeId {
    const { nowMs } = this.#cluster;
    this.#cluster.runUntil(() => this.leader(nodes) !== undefined, withinMs);
    return this.leader(nodes) ?? this.failWithoutLeader(nodes, nowMs);
  }

  /** Fails the run because `nodes` have elected no leader since `sinceMs`. */
  failWithoutLeader(
    nodes: readonly NodeId[],
    sinceMs: number,
    what = `no leader among ${nodes.join(',')}`,
  ): never {
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-leader',
      rule: 'Liveness (Raft §5.2, §5.6): a connected majority elects a leader',
      evidence: `${what} from ${formatSeconds(sinceMs)} to ${formatSeconds(this.#cluster.nowMs)}: ${this.describe(nodes)}`,
      lookAt: noLeaderHint(this.#cluster, nodes),
    });
  }

  /** The last index that the state machine of a node has applied. */
  appliedUpTo(node: NodeId): LogIndex {
    return this.#machine(node).index;
  }

  /** A fresh command that a submission cannot predict: `lomi1`, `bade2`. */
  newCommand(): string {
    this.#commandCount++;
    return `${randomName(this.#cluster, `command ${this.#commandCount}.`)}${this.#commandCount}`;
  }

  /** Proposes to one node; undefined when it does not lead. */
  propose(
    node: NodeId,
    command = this.newCommand(),
  ): { command: string; index: LogIndex } | undefined {
    const answer = this.#cluster.invoke(node, 'propose', command);
    if (answer?.isLeader !== true) return undefined;
    this.#proposals.set(nameOf(command), { ...answer, node });
    return { command, index: answer.index };
  }

  isApplied(command: string, on: readonly NodeId[] = this.#cluster.nodes): boolean {
    const appliedBy = this.#appliedBy.get(nameOf(command));
    return appliedBy !== undefined && on.every((node) => appliedBy.has(node));
  }

  isAppliedAnywhere(command: string): boolean {
    return (this.#appliedBy.get(nameOf(command))?.size ?? 0) > 0;
  }

  /**
   * Gets a command committed by the leader among `nodes` and applied on all of `on`. If the leader
   * changes, a new command is proposed. On a timeout, the failure says how far it got.
   */
  commit(options: { nodes?: readonly NodeId[]; on?: readonly NodeId[]; withinMs?: number } = {}): {
    command: string;
    index: LogIndex;
    leader: NodeId;
  } {
    const { nodes = this.#cluster.nodes, withinMs = COMMIT_WITHIN_MS } = options;
    const on = options.on ?? nodes;
    const startedMs = this.#cluster.nowMs;
    const endMs = startedMs + withinMs;
    let lastAttempt: { command: string; index: LogIndex; leader: NodeId; term: number } | undefined;
    while (this.#cluster.nowMs < endMs) {
      const leader = this.elect(nodes, Math.max(1, endMs - this.#cluster.nowMs));
      const proposal = this.propose(leader);
      if (proposal === undefined) {
        this.#cluster.run(10);
        continue;
      }
      const attempt = { ...proposal, leader, term: this.termOf(leader) };
      lastAttempt = attempt;
      const hasLostLeadership = () => {
        const state = this.state(leader);
        return state?.role !== 'leader' || state.term !== attempt.term;
      };
      const isDone = () => this.isApplied(attempt.command, on);
      this.#cluster.runUntil(
        () => isDone() || hasLostLeadership(),
        Math.max(1, endMs - this.#cluster.nowMs),
      );
      if (isDone()) return attempt;
    }
    const command = lastAttempt?.command ?? '';
    const appliedOn = on.filter((node) => this.isApplied(command, [node]));
    const cause =
      lastAttempt &&
      MessageHistory.of(this.#cluster)?.unjustifiedApply(lastAttempt.index, appliedOn);
    if (cause !== undefined) this.#cluster.fail(cause);
    const stage = !this.isAppliedAnywhere(command)
      ? 'there is a leader, but nothing is committed'
      : `committed, but applied only on ${appliedOn.join(',') || 'others'}`;
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: this.isAppliedAnywhere(command) ? 'not-applied-everywhere' : 'no-commit',
      rule: 'Liveness (Raft §5.3): a leader with a majority commits, and all learn of it',
      evidence: `${command} was proposed to ${lastAttempt?.leader ?? 'nobody'} between ${formatSeconds(startedMs)} and ${formatSeconds(this.#cluster.nowMs)}: ${stage}; ${this.describe(on)}`,
      lookAt: lastAttempt
        ? notAppliedHint(this.#cluster, lastAttempt, on)
        : 'does a node that leads take a command?',
    });
  }

  /** Lets `ms` pass and demands that none of `commands` is applied anywhere. */
  expectNoProgress(commands: readonly string[], ms: number, reason: string): void {
    this.#cluster.run(ms);
    const applied = commands.find((command) => this.isAppliedAnywhere(command));
    this.#cluster.expect(applied === undefined, {
      kind: 'safety',
      ruleId: 'committed-without-majority',
      about: { keys: [nameOf(applied ?? '')] },
      rule: 'Only what a majority holds is committed (Raft §5.3)',
      evidence: `${applied} was applied although ${reason}; ${this.describe()}`,
      lookAt: 'what exactly does the leader count before it moves commitIndex?',
    });
  }

  /**
   * The liveness phase: a random majority is reconnected, restarted and resumed, the rest stay cut
   * off for good; then the majority, which is returned, must elect, commit and apply everywhere.
   */
  recover(): readonly NodeId[] {
    const { nodes, draw } = this.#cluster;
    const majority = draw.shuffle(nodes).slice(0, Math.floor(nodes.length / 2) + 1);
    this.#cluster.filter(undefined);
    this.#cluster.network({ ...CALM_NETWORK });
    this.#cluster.note(`from here on only ${majority.join(',')} are connected`);
    for (const node of nodes) {
      this.#cluster.resume(node);
      this.#cluster.disarm(node);
    }
    for (const node of majority) this.#cluster.restart(node);
    this.#cluster.partition(majority);
    this.elect(majority, 5000);
    this.commit({ nodes: majority, withinMs: 6000 });
    return majority;
  }

  /** Whether any node was given a snapshot. */
  get hasSnapshots(): boolean {
    return this.#snapshots.size > 0;
  }

  /**
   * Checks that a restarted node restores its latest snapshot. Without this check, a submission
   * that ignores snapshots would pass part D.
   */
  expectSnapshotKept(): void {
    const [node, index] = [...this.#snapshots]
      .filter(([id]) => this.#cluster.isUp(id))
      .reduce((a, b) => (b[1] > a[1] ? b : a), ['', 0]);
    this.#cluster.sometimes('a node was given a snapshot', index > 0);
    if (index === 0) return;
    this.#cluster.run(SNAPSHOT_WITHIN_MS);
    this.#cluster.crash(node);
    this.#cluster.restart(node);
    this.#cluster.runUntil(() => this.appliedUpTo(node) > 0, COMMIT_WITHIN_MS);
    const { restoredTo } = this.#machine(node);
    this.#cluster.expect(restoredTo >= index, {
      kind: 'safety',
      ruleId: 'snapshot-forgotten',
      rule: 'After a restart, applying starts over from the latest snapshot (contract, RaftOutputs)',
      evidence: `${node} was given a snapshot up to index ${index}, and crashed ${formatSeconds(SNAPSHOT_WITHIN_MS)} later or more; then it ${restoredTo === 0 ? 'restored none' : `restored one up to index ${restoredTo}`}`,
      lookAt: 'what becomes of the data that snapshot() is called with?',
    });
  }

  /** `n1 leader t3 commit 7/9, n2 down`: what each node says of itself. */
  describe(nodes: readonly NodeId[] = this.#cluster.nodes): string {
    const states = nodes
      .map((node) => {
        if (!this.#cluster.isUp(node)) return `${node} down`;
        if (this.#cluster.isPaused(node)) return `${node} paused`;
        const state = this.state(node);
        if (state === undefined) return `${node} silent`;
        const { role, term, commitIndex, lastLogIndex } = state;
        return `${node} ${role} t${term} commit ${commitIndex}/${lastLogIndex}`;
      })
      .join(', ');
    return states + this.#cluster.describeSilence(...nodes);
  }
}

const CALM_NETWORK = { dropChance: 0, duplicateChance: 0, minMs: 1, typicalMs: 3, tailChance: 0 };

function parseSnapshot(data: unknown): string[] | undefined {
  try {
    const commands: unknown = JSON.parse(String(data));
    return Array.isArray(commands) ? commands : undefined;
  } catch {
    return undefined;
  }
}

/** The workload of a run, created when the run starts. */
export function raft(cluster: RaftCluster): RaftWorkload {
  return cluster.state('raft', () => new RaftWorkload(cluster));
}
