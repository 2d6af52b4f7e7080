/**
 * The realms for untrusted code: one process per node, supervised by a watchdog. Starting a process
 * and warming it up costs as much as many runs, so all sessions with one bundle use the same
 * processes, each in realms of its own.
 */
import type { NodeRealm } from './realm.ts';
import { earliestOf, type RealmSharing, type Realms, type UnhandledRejection } from './realms.ts';
import { RemoteRealm, type RemoteRun } from './remote.ts';
import { Watchdog } from './watchdog.ts';

/** The memory limit of one node's process, equal to the heap limit of a worker. */
const RSS_BYTES_MAX = 400 * 1024 * 1024;

export interface RemoteOptions {
  readonly bootCode: string;
  /** The CPU time that one call into a node may take. */
  readonly callMs: number;
  /** Replaces `node-main.ts`, so that tests can play a compromised process. */
  readonly program?: string;
}

/** Returns a function that creates realms for a bundle. The last to be closed ends the processes. */
export function remoteRealmsFactory(options: RemoteOptions): (code: string) => Realms {
  const processesByCode = new Map<string, NodeProcesses>();
  return (code) => {
    const processes = processesByCode.get(code) ?? new NodeProcesses(code, options);
    processesByCode.set(code, processes);
    return new RemoteRealms(processes);
  };
}

/** The processes of one bundle. */
class NodeProcesses {
  readonly #code: string;
  readonly #options: RemoteOptions;
  readonly #realmIds = new Set<number>();
  #nextRealmId = 0;
  #processes: RemoteRealm[] = [];
  #watchdog: Watchdog | undefined;

  constructor(code: string, options: RemoteOptions) {
    this.#code = code;
    this.#options = options;
  }

  /** The first `count` processes. Missing ones start at the same time. */
  take(count: number): RemoteRealm[] {
    const { bootCode, callMs, program } = this.#options;
    this.#watchdog ??= new Watchdog({ callMs, rssBytes: RSS_BYTES_MAX });
    const loadedCount = this.#processes.length;
    while (this.#processes.length < count)
      this.#processes.push(new RemoteRealm(this.#watchdog, program));
    for (const started of this.#processes.slice(loadedCount)) started.load(bootCode, this.#code);
    return this.#processes.slice(0, count);
  }

  openRealm(): number {
    this.#realmIds.add(this.#nextRealmId);
    return this.#nextRealmId++;
  }

  closeRealm(realmId: number): void {
    this.#realmIds.delete(realmId);
    if (this.#realmIds.size > 0) {
      for (const remote of this.#processes) remote.dropRealm(realmId);
      return;
    }
    this.endAll();
    this.#watchdog?.close();
    this.#watchdog = undefined;
  }

  endAll(): void {
    for (const remote of this.#processes) remote.close();
    this.#processes = [];
  }
}

class RemoteRealms implements Realms {
  readonly #processes: NodeProcesses;
  #run: RemoteRun;
  #inUse: RemoteRealm[] = [];

  constructor(processes: NodeProcesses) {
    this.#processes = processes;
    this.#run = { realmId: processes.openRealm(), isInLockstep: false, hasDiverged: false };
  }

  get hasDiverged(): boolean {
    return this.#run.hasDiverged;
  }

  acquire(count: number, sharing: RealmSharing): readonly NodeRealm[] {
    const { sharedRealm, isInLockstep = false } = sharing;
    this.#run = { ...this.#run, isInLockstep, hasDiverged: false };
    this.#inUse = this.#processes.take(sharedRealm ? 1 : count);
    for (const remote of this.#inUse) remote.beginRun(this.#run);
    return sharedRealm ? Array(count).fill(this.#inUse[0]) : this.#inUse;
  }

  mark(step: number): void {
    for (const remote of this.#inUse) remote.mark(step);
  }

  async unhandledRejection(): Promise<UnhandledRejection | undefined> {
    try {
      return earliestOf(this.#inUse.map((remote) => remote.endRun()));
    } catch (error) {
      if (this.#run.isInLockstep) throw error;
      // A state that was taken to be unchanged was not, or checking it has ended the process.
      this.#run.hasDiverged = true;
      return undefined;
    }
  }

  discard(): void {
    this.#inUse = [];
    this.#processes.endAll();
  }

  close(): void {
    this.#processes.closeRealm(this.#run.realmId);
  }
}
