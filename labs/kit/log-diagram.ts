/**
 * Draws replicated logs side by side, as in the Raft paper's figures. Nodes do not expose their
 * logs, so each is rebuilt from the entries that its node sends or accepts, and from `inspect()`.
 */
import {
  type AnyContract,
  type Grid,
  type GridCell,
  type MessageOf,
  type StateDiagram,
  type Subject,
  sortNodes,
  type TraceRecord,
} from 'faultlab';
import { numberedColumns } from './columns.ts';

interface Entry {
  readonly term: number;
  readonly command?: string | undefined;
}

/** A part of a log in a message: entries after `prevIndex`, or a snapshot up to it. */
export interface LogTransfer {
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[] | 'snapshot';
}

interface LogStatus {
  readonly role: string;
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly snapshotIndex?: number | undefined;
}

/** How a protocol names things. `State` is what `inspect()` returns. */
export interface LogProtocol<State, C = AnyContract> {
  /** `term` or `epoch`. */
  readonly termName: string;
  /** The role that creates entries. */
  readonly leaderRole: string;
  /** Returns undefined for a node without a log. */
  statusOf(state: Partial<State>): LogStatus | undefined;
  /** Extracts the transfer from a message's `args`. The message may be a request or a reply. */
  transferOf(message: MessageOf<C>): LogTransfer | undefined;
  isAccepted(reply: MessageOf<C>): boolean;
}

class Log<State> {
  readonly entries = new Map<number, Entry>();
  state: Partial<State> = {};
  status: LogStatus | undefined;
  /** As far as the trace shows it, for a node whose `inspect()` does not say. */
  snapshotIndex = 0;
  isDown = false;
  /** The transfer that the node is handling. If its log changes now, the node has accepted it. */
  pendingTransfer: LogTransfer | undefined;

  /** By the `rpc` of each unanswered request, the terms that it would put in place of others. */
  readonly openConflicts = new Map<number, ReadonlyMap<number, number>>();

  /**
   * A snapshot that has survived the crash is restored. If it has not, the node may or may not have
   * the entries that it covered. Neither is it known whether an unanswered request was saved.
   */
  restart(): void {
    const snapshotIndex = this.status?.snapshotIndex ?? this.snapshotIndex;
    for (const index of this.entries.keys()) if (index <= snapshotIndex) this.entries.delete(index);
    for (const conflicts of this.openConflicts.values())
      for (const index of conflicts.keys()) this.entries.delete(index);
    this.openConflicts.clear();
    this.snapshotIndex = 0;
  }

  /** Takes an entry that the node has applied. Returns whether that is news. */
  confirm({ index, epoch, term = epoch }: Record<string, unknown>): boolean {
    if (typeof index !== 'number' || typeof term !== 'number') return false;
    if (this.entries.get(index)?.term === term) return false;
    this.entries.set(index, { term });
    return true;
  }

  applyTransfer({ prevIndex, prevTerm, entries }: LogTransfer): void {
    if (this.entries.get(prevIndex)?.term !== prevTerm)
      this.entries.set(prevIndex, { term: prevTerm });
    // A node may send a snapshot, or say ok to one, and keep its entries.
    if (entries === 'snapshot') return;
    for (const [i, entry] of entries.entries()) this.entries.set(prevIndex + 1 + i, entry);
  }

  /** Notes the entries that a request would replace. Returns whether there are any. */
  receive(rpc: number, { prevIndex, entries }: LogTransfer): boolean {
    const conflicts = new Map<number, number>();
    for (const [i, { term }] of entries === 'snapshot' ? [] : entries.entries())
      if ((this.entries.get(prevIndex + 1 + i)?.term ?? term) !== term)
        conflicts.set(prevIndex + 1 + i, term);
    if (conflicts.size > 0) this.openConflicts.set(rpc, conflicts);
    return conflicts.size > 0;
  }

  /** Undefined unless the trace shows which entry the node has there. */
  entryAt(index: number): Entry | undefined {
    const entry = this.entries.get(index);
    for (const conflicts of this.openConflicts.values())
      if (conflicts.has(index) && conflicts.get(index) !== entry?.term) return undefined;
    return entry;
  }
}

/** A state diagram with a row for the log of each node. */
export class LogDiagram<State, C = AnyContract> implements StateDiagram<Grid> {
  readonly #protocol: LogProtocol<State>;
  readonly #logs = new Map<string, Log<State>>();
  #subjectIndices: readonly number[] = [];

  constructor(protocol: LogProtocol<State, C>) {
    this.#protocol = protocol;
  }

  focusOn(_finding: unknown, { indices }: Subject): void {
    this.#subjectIndices = indices;
  }

  update({ node, details }: Pick<TraceRecord, 'node' | 'details'>): boolean {
    if (node === undefined) return false;
    const log = this.#logs.get(node) ?? new Log<State>();
    this.#logs.set(node, log);
    const { kind, wire, changes, called, emitted } = details;
    if (changes !== undefined) return this.#applyStateChange(log, changes as Partial<State>);
    if (kind === 'crash' || kind === 'restart') {
      log.isDown = kind === 'crash';
      if (kind === 'restart') log.restart();
      return true;
    }
    if (emitted?.name === 'apply') return log.confirm(Object(emitted.value));
    if (emitted?.name === 'restore') {
      log.snapshotIndex = Number((emitted.value as { index?: unknown }).index) || 0;
      return true;
    }
    if (called?.method === 'snapshot' && typeof called.args[0] === 'number') {
      log.snapshotIndex = Math.max(log.snapshotIndex, called.args[0]);
      return true;
    }
    const transfer = wire && this.#protocol.transferOf(wire);
    if (kind === 'deliver') log.pendingTransfer = wire.kind === 'request' ? transfer : undefined;
    if (kind === 'deliver' && log.pendingTransfer)
      return log.receive(wire.rpc, log.pendingTransfer);
    if (kind !== 'send' || transfer === undefined) return false;
    const wasOpen = wire.kind === 'reply' && log.openConflicts.delete(wire.rpc);
    if (wire.kind === 'reply' && !this.#protocol.isAccepted(wire)) return wasOpen;
    const isNews = log.entries.get(transfer.prevIndex)?.term !== transfer.prevTerm;
    log.applyTransfer(transfer);
    return isNews || transfer.entries.length > 0;
  }

  #applyStateChange(log: Log<State>, changes: Partial<State>): boolean {
    const previousStatus = log.status;
    log.state = { ...log.state, ...changes };
    log.status = this.#protocol.statusOf(log.state);
    if (log.status === undefined) return false;
    const { role, term, lastIndex } = log.status;
    const previousLastIndex = previousStatus?.lastIndex ?? 0;
    if (role === this.#protocol.leaderRole) {
      for (
        let index = Math.max(previousLastIndex, lastIndex - 1000) + 1;
        index <= lastIndex;
        index++
      )
        log.entries.set(index, { term });
    } else if (lastIndex !== previousLastIndex && log.pendingTransfer)
      log.applyTransfer(log.pendingTransfer);
    log.pendingTransfer = undefined;
    return JSON.stringify(previousStatus) !== JSON.stringify(log.status);
  }

  draw(): Grid {
    const { termName } = this.#protocol;
    const logs = sortNodes(this.#logs.keys()).flatMap((node) => {
      const log = this.#logs.get(node);
      return log?.status ? { node, log, status: log.status } : [];
    });
    const highestIndex = Math.max(1, ...logs.map(({ status }) => status.lastIndex));
    const { numbers: indices, ...view } = numberedColumns(1, highestIndex, this.#subjectIndices);
    return {
      ...view,
      title: 'Logs',
      caption: `${termName}s; filled: committed there; dashed: in a snapshot; ?: no message showed it`,
      columns: indices.map(String),
      rows: logs.map(({ node, log, status }) => ({
        label: node,
        note: log.isDown ? 'down' : `${status.role}, ${termName} ${status.term}`,
        cells: indices.map((index) =>
          index > status.lastIndex ? null : cellOf(log, status, index),
        ),
      })),
    };
  }
}

const IN_SNAPSHOT: GridCell = { text: '·', style: 'faint' };
/** A page stores thousands of pictures, and recognises a cell that it has seen before. */
const CELLS = new WeakMap<Entry, GridCell>();

function cellOf<State>(log: Log<State>, status: LogStatus, index: number): GridCell {
  const { commitIndex, snapshotIndex = log.snapshotIndex } = status;
  if (index <= snapshotIndex) return IN_SNAPSHOT;
  const entry = log.entryAt(index);
  const style = index <= commitIndex ? 'solid' : 'outline';
  if (entry === undefined) return { text: '?', style };
  const cell = CELLS.get(entry);
  if (cell?.style === style) return cell;
  const newCell = {
    text: String(entry.term),
    colour: entry.term,
    style,
    detail: entry.command,
  } as const;
  CELLS.set(entry, newCell);
  return newCell;
}
