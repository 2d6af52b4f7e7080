/**
 * The fields that replicas add to the contract's messages, and how data is cut to fit into them.
 */
import type { AppendArgs, InstallArgs, LogPosition } from '../../contract.ts';
import { encodedBytes } from './records.ts';
import type { Pair } from './table.ts';

/** Leaves room for the other fields below the network's limit of 1 MiB. */
const MAX_PAYLOAD_BYTES = 900 * 1024;

export interface InstallRequest extends InstallArgs {
  /** A position that the follower reported as committed, but that an `async` failover has lost. */
  readonly divergedCommit?: LogPosition | null;
}

export interface SnapshotChunk {
  readonly number: number;
  readonly count: number;
  readonly pairs: readonly Pair[];
  /** @see InstallRequest.divergedCommit */
  readonly divergedCommit: LogPosition | null;
}

export interface AppendRequest extends AppendArgs {
  /**
   * A part of the snapshot at `prev`. An `install` must hold all values, so a snapshot that is too
   * large for one message travels on heartbeats instead.
   */
  readonly chunk?: SnapshotChunk;
}

/** Splits items, in order, into groups that each fit into one message. */
export function splitBySize<Item>(items: readonly Item[]): Item[][] {
  const groups: Item[][] = [];
  let group: Item[] = [];
  let freeBytes = 0;
  for (const item of items) {
    const sizeBytes = encodedBytes(item);
    if (sizeBytes > freeBytes) {
      group = [];
      groups.push(group);
      freeBytes = MAX_PAYLOAD_BYTES;
    }
    group.push(item);
    freeBytes -= sizeBytes;
  }
  return groups;
}
