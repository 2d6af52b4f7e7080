/**
 * The fault methods of `Cluster`. Each forwards to its definition in `faults.ts`, as plan steps do.
 */
import type { NodeId } from '../node.ts';
import type { CrashMode, DiskProfile } from '../sim/disk.ts';
import type { NetworkProfile } from '../sim/network.ts';
import type { Some } from '../trace/words.ts';
import type { ArgumentsOf, FaultName } from './faults.ts';
import type { CrashPoint } from './surroundings.ts';

export abstract class FaultMethods {
  protected abstract strike<N extends FaultName>(name: N, given: ArgumentsOf<N>): void;

  crash(node: NodeId): void {
    this.strike('crash', { node });
  }

  restart(node: NodeId): void {
    this.strike('restart', { node });
  }

  crashAt(node: NodeId, boundary: CrashPoint['boundary'], after: number, method?: string): void {
    this.strike('crashAt', { node, boundary, after, method });
  }

  wipe(node: NodeId): void {
    this.strike('wipe', { node });
  }

  absent(node: NodeId): void {
    this.strike('absent', { node });
  }

  pause(node: NodeId): void {
    this.strike('pause', { node });
  }

  resume(node: NodeId): void {
    this.strike('resume', { node });
  }

  partition(...groups: readonly (readonly NodeId[])[]): void {
    this.strike('partition', { groups });
  }

  isolate(node: NodeId): void {
    this.strike('isolate', { node });
  }

  cut(from: Some, to: Some): void {
    this.strike('cut', { from, to });
  }

  mend(from: Some, to: Some): void {
    this.strike('mend', { from, to });
  }

  heal(): void {
    this.strike('heal', {});
  }

  network(profile: Partial<NetworkProfile>, link?: { from: NodeId; to: NodeId }): void {
    this.strike('network', { profile, link });
  }

  reorder(messages: number, picks?: readonly number[]): void {
    this.strike('reorder', { messages, picks });
  }

  disk(node: NodeId, profile: Partial<DiskProfile>): void {
    this.strike('disk', { node, profile });
  }

  failNextFsync(node: NodeId): void {
    this.strike('failNextFsync', { node });
  }

  failFsyncs(node: NodeId, forMs: number): void {
    this.strike('failFsyncs', { node, forMs });
  }

  limitDisk(node: NodeId, sizeBytes: number): void {
    this.strike('limitDisk', { node, sizeBytes });
  }

  flipBit(node: NodeId, atByte: number, bit: number): void {
    this.strike('flipBit', { node, atByte, bit });
  }

  onCrash(node: NodeId, unsynced: CrashMode): void {
    this.strike('onCrash', { node, unsynced });
  }

  jumpClock(node: NodeId, ms: number): void {
    this.strike('jumpClock', { node, ms });
  }

  clockRate(node: NodeId, rate: number): void {
    this.strike('clockRate', { node, rate });
  }
}
