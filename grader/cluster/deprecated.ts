/** Earlier names of members of `Cluster` and `Invariant`. Labs that use them keep working. */
import type { NodeId } from '../node.ts';
import type { CrashMode } from '../sim/disk.ts';
import type { NodeIds } from '../sim/names.ts';
import type { Rng } from '../sim/prng.ts';

export interface DeprecatedInvariantFields {
  /** @deprecated Use `isDiagnostic`. */
  readonly isForReaders?: boolean;
}

export interface DeprecatedClusterMembers {
  /** @deprecated Use `ids`. */
  readonly cast: NodeIds;
  /** @deprecated Use `rng`. */
  readonly draw: Rng;
  /** @deprecated Use `describeSilence`. */
  silence(...nodes: readonly NodeId[]): string;
  /** @deprecated Use `boundaryCount`. */
  passed(node: NodeId, boundary: 'fsync' | 'write' | 'send'): number;
  /** @deprecated Use `faultCount`. */
  hits(fault: string): number;
  /** @deprecated Use `reportMetric`. */
  tell(line: string): void;
  /** @deprecated Use `markChart`. */
  mark(text: string): void;
  /** @deprecated Use `healLink`. */
  mend(from: NodeId | readonly NodeId[], to: NodeId | readonly NodeId[]): void;
  /** @deprecated Use `deferBoot`. */
  absent(node: NodeId): void;
  /** @deprecated Use `setCrashMode`. */
  onCrash(node: NodeId, unsynced: CrashMode): void;
}
