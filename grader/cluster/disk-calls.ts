/**
 * Runs the disk operations of one process, from call to completion. A crash may come in between.
 */

import type { NodeRealm } from '../realm/realm.ts';
import type { SimDisk } from '../sim/disk.ts';
import type { DiskQueue } from '../sim/disk-queue.ts';
import { type DiskRequest, isSync, perform } from '../sim/disk-request.ts';
import type { CrashPoint, Surroundings } from './surroundings.ts';

/** The part of a process that disk operations use. */
interface Caller {
  readonly realm: NodeRealm;
  readonly disk: SimDisk;
  readonly diskQueue: DiskQueue;
  readonly up: boolean;
  readonly life: number;
  cause: number | undefined;
  passes(boundary: CrashPoint['boundary']): boolean;
  crash(): void;
  deliver<T>(life: number, event: (subject: T) => void, subject: T): void;
}

interface Call {
  readonly request: DiskRequest;
  readonly life: number;
  /**
   * The trace index of the event that caused the call; after completion, that of the disk event.
   */
  cause: number | undefined;
  error: string;
  data: string | undefined;
}

export class DiskCalls<P extends Caller> {
  readonly #process: P;
  readonly #around: Surroundings<P>;

  constructor(process: P, around: Surroundings<P>) {
    this.#process = process;
    this.#around = around;
  }

  begin(request: DiskRequest): void {
    if (isSync(request)) this.#around.fsync(this.#process, 'begin');
    const { life, cause, diskQueue } = this.#process;
    const call = { request, life, cause, error: '', data: undefined };
    this.#around.simulation.schedule(diskQueue.begin(request, life), this.#finish, call);
  }

  readonly #finish = (call: Call): void => {
    const process = this.#process;
    const around = this.#around;
    const { request, life, cause } = call;
    if (!process.up || process.life !== life) return;
    process.diskQueue.end();
    const { error, data } = perform(process.disk, request);
    call.error = error;
    call.data = data;
    call.cause = around.recorded;
    around.usedDisk(process, request, error, cause);
    if (isSync(request)) around.fsync(process, error === '' ? 'done' : 'failed');
    const boundary = isSync(request) ? 'fsync' : 'write';
    if (request.kind !== 'read' && request.kind !== 'list' && process.passes(boundary)) {
      process.crash();
      around.stepped(process);
    } else process.deliver(life, this.#answer, call);
  };

  readonly #answer = ({ request, cause, error, data }: Call): void => {
    this.#process.cause = cause;
    this.#process.realm.api.diskDone(request.operation, error, data);
  };
}
