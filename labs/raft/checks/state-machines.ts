/**
 * The state machines that the grader simulates, one for each node. Invariants ensure that all apply
 * the same log, so the state of one is the index up to which it has applied.
 */

import type { NodeId } from 'faultlab';
import type { LogIndex, RaftOutputs } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatCommand, nameOf, padText } from './commands.ts';
import type { RaftCluster } from './types.ts';

/** The state machine of one node since its last boot. */
interface StateMachine {
  /** The last index that it has applied. */
  index: LogIndex;
  /** The index of the last snapshot that it restored; 0 if there was none. */
  restoredIndex: LogIndex;
  /** The index of the latest snapshot that it has made or restored. */
  snapshotIndex: LogIndex;
}

const createMachine = (): StateMachine => ({ index: 0, restoredIndex: 0, snapshotIndex: 0 });

export class StateMachines {
  readonly #cluster: RaftCluster;
  readonly #machines = new Map<NodeId, StateMachine>();
  /** The names of the applied commands by index, without no-ops. */
  readonly #commandNames: string[] = [];
  readonly #indexByName = new Map<string, LogIndex>();
  readonly #snapshotData = new Map<LogIndex, string>();
  /** The number of applied entries between snapshots; 0 disables snapshots. */
  snapshotEvery = 0;
  /** New snapshots are padded to this length. */
  snapshotCharacters = 0;

  /** The index of the last command that any node has applied. */
  lastCommandIndex: LogIndex = 0;

  constructor(cluster: RaftCluster) {
    this.#cluster = cluster;
    cluster.onBoot((node) => this.#machines.set(node, createMachine()));
    cluster.onEmit((node, name, value) => {
      if (name === 'apply') this.#apply(node, value);
      else if (name === 'restore') this.#restore(node, value);
    });
  }

  #machine(node: NodeId): StateMachine {
    return this.#machines.get(node) ?? createMachine();
  }

  #apply(node: NodeId, { index, command }: RaftOutputs['apply']): void {
    const machine = this.#machine(node);
    machine.index = index;
    if (typeof command === 'string' && index > this.lastCommandIndex) {
      const name = nameOf(command);
      this.lastCommandIndex = index;
      this.#commandNames[index] = name;
      this.#indexByName.set(name, index);
    }
    if (this.snapshotEvery === 0 || index % this.snapshotEvery !== 0) return;
    this.#cluster.after(0, () => {
      if (this.#machine(node) === machine) this.#snapshot(node, index);
    });
  }

  /** Gives a node a snapshot of all that it has applied, except the last `lag` entries. */
  takeSnapshot(node: NodeId, { lag = 0 } = {}): void {
    const index = this.appliedUpTo(node) - lag;
    if (index > 0) this.#snapshot(node, index);
  }

  #snapshot(node: NodeId, index: LogIndex): void {
    if (!this.#cluster.isUp(node) || this.#cluster.isPaused(node)) return;
    const data = this.#snapshotData.getOrInsertComputed(index, () => this.#serialize(index));
    this.#machine(node).snapshotIndex = Math.max(index, this.snapshotIndexOf(node));
    this.#cluster.invoke(node, 'snapshot', index, data);
  }

  #serialize(index: LogIndex): string {
    const names = JSON.stringify(this.#commandNames.slice(0, index + 1).flat());
    return this.snapshotCharacters === 0 ? names : padText(names, this.snapshotCharacters);
  }

  #restore(node: NodeId, { index, data }: RaftOutputs['restore']): void {
    const expected = this.#snapshotData.get(index);
    if (data !== expected || expected === undefined) {
      const [sourceIndex] = [...this.#snapshotData].find(([, text]) => text === data) ?? [];
      const dataText =
        sourceIndex === undefined ? formatCommand(data) : `the data of index ${sourceIndex}`;
      this.#cluster.violate(
        clauses.snapshotContent,
        `${node} restored index ${index} from ${dataText}; ${expected === undefined ? 'no snapshot was taken there' : `the snapshot was ${formatCommand(expected)}`}`,
        { about: { indices: [index] } },
      );
    }
    Object.assign(this.#machine(node), { index, restoredIndex: index, snapshotIndex: index });
  }

  appliedUpTo(node: NodeId): LogIndex {
    return this.#machine(node).index;
  }

  restoredUpTo(node: NodeId): LogIndex {
    return this.#machine(node).restoredIndex;
  }

  /** The index of the latest snapshot that a node was given or has restored since its boot. */
  snapshotIndexOf(node: NodeId): LogIndex {
    return this.#machine(node).snapshotIndex;
  }

  /** Whether each of `nodes` has applied the command since its last boot. */
  isApplied(command: string, nodes: readonly NodeId[] = this.#cluster.nodes): boolean {
    const index = this.#indexByName.get(nameOf(command));
    return index !== undefined && nodes.every((node) => this.appliedUpTo(node) >= index);
  }

  isAppliedAnywhere(command: string): boolean {
    return this.#cluster.nodes.some((node) => this.isApplied(command, [node]));
  }
}

export const stateMachinesOf = (cluster: RaftCluster) =>
  cluster.state('raft state machines', () => new StateMachines(cluster));
