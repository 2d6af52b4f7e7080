/** Forwards each deprecated member of `Cluster` to its replacement. */
import type { NodeId } from '../node.ts';
import type { CrashMode } from '../sim/disk.ts';
import type { NodeIds } from '../sim/names.ts';
import type { Rng } from '../sim/prng.ts';
import type { DeprecatedClusterMembers } from './deprecated.ts';
import { FaultMethods } from './fault-methods.ts';

export abstract class DeprecatedMembers extends FaultMethods implements DeprecatedClusterMembers {
  abstract readonly ids: NodeIds;
  abstract readonly rng: Rng;
  abstract describeSilence(...nodes: readonly NodeId[]): string;
  abstract boundaryCount(node: NodeId, boundary: 'fsync' | 'write' | 'send'): number;
  abstract faultCount(fault: string): number;
  abstract reportMetric(line: string): void;
  abstract markChart(text: string): void;

  get cast(): NodeIds {
    return this.ids;
  }

  get draw(): Rng {
    return this.rng;
  }

  silence(...nodes: readonly NodeId[]): string {
    return this.describeSilence(...nodes);
  }

  passed(node: NodeId, boundary: 'fsync' | 'write' | 'send'): number {
    return this.boundaryCount(node, boundary);
  }

  hits(fault: string): number {
    return this.faultCount(fault);
  }

  tell(line: string): void {
    this.reportMetric(line);
  }

  mark(text: string): void {
    this.markChart(text);
  }

  mend(from: NodeId | readonly NodeId[], to: NodeId | readonly NodeId[]): void {
    this.healLink(from, to);
  }

  absent(node: NodeId): void {
    this.deferBoot(node);
  }

  onCrash(node: NodeId, unsynced: CrashMode): void {
    this.setCrashMode(node, unsynced);
  }
}
