/**
 * The fault methods of `Cluster`. Each forwards to its definition in `faults.ts`, as plan steps do.
 */
import type { NodeId } from '../node.ts';
import type { CrashMode, DiskProfile } from '../sim/disk.ts';
import type { NetworkProfile } from '../sim/network.ts';
import type { NodeGroup } from '../trace/format.ts';
import type { ArgumentsOf, SimFaultName } from './faults.ts';
import type { CrashPoint } from './process-environment.ts';

export abstract class FaultMethods {
  protected abstract inject<N extends SimFaultName>(name: N, args: ArgumentsOf<N>): void;

  crash(node: NodeId, unsynced?: CrashMode): void {
    this.inject('crash', { node, unsynced });
  }

  restart(node: NodeId): void {
    this.inject('restart', { node });
  }

  crashAt(node: NodeId, boundary: CrashPoint['boundary'], after: number, method?: string): void {
    this.inject('crashAt', { node, boundary, after, method });
  }

  wipe(node: NodeId): void {
    this.inject('wipe', { node });
  }

  deferBoot(node: NodeId): void {
    this.inject('absent', { node });
  }

  pause(node: NodeId): void {
    this.inject('pause', { node });
  }

  resume(node: NodeId): void {
    this.inject('resume', { node });
  }

  partition(...groups: readonly (readonly NodeId[])[]): void {
    this.inject('partition', { groups });
  }

  isolate(node: NodeId): void {
    this.inject('isolate', { node });
  }

  cut(from: NodeGroup, to: NodeGroup): void {
    this.inject('cut', { from, to });
  }

  healLink(from: NodeGroup, to: NodeGroup): void {
    this.inject('mend', { from, to });
  }

  heal(): void {
    this.inject('heal', {});
  }

  network(profile: Partial<NetworkProfile>, link?: { from: NodeId; to: NodeId }): void {
    this.inject('network', { profile, link });
  }

  reorder(messages: number, picks?: readonly number[]): void {
    this.inject('reorder', { messages, picks });
  }

  disk(node: NodeId, profile: Partial<DiskProfile>): void {
    this.inject('disk', { node, profile });
  }

  failNextFsync(node: NodeId, after?: number): void {
    this.inject('failNextFsync', after === undefined ? { node } : { node, after });
  }

  failFsyncs(node: NodeId, forMs: number): void {
    this.inject('failFsyncs', { node, forMs });
  }

  limitDisk(node: NodeId, sizeBytes: number): void {
    this.inject('limitDisk', { node, sizeBytes });
  }

  flipBit(node: NodeId, atByte: number, bit: number): void {
    this.inject('flipBit', { node, atByte, bit });
  }

  setCrashMode(node: NodeId, unsynced: CrashMode): void {
    this.inject('onCrash', { node, unsynced });
  }

  jumpClock(node: NodeId, ms: number): void {
    this.inject('jumpClock', { node, ms });
  }

  clockRate(node: NodeId, rate: number): void {
    this.inject('clockRate', { node, rate });
  }
}
