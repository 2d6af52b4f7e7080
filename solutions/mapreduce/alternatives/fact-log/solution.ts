/**
 * An alternative solution, written from the handout alone. A worker returns a result and gets its
 * next task with each request. It stores pairs as lines, in one file per reduce task. The
 * coordinator keeps a log of facts and derives everything else from it. Attempts have random ids.
 */
import { type NodeContext, type NodeId, sleep } from 'faultlab/node';
import {
  COORDINATOR,
  type CoordinatorLike,
  type CoordinatorState,
  FILES,
  type FileRpcs,
  type Functions,
  type Job,
  type Outputs,
  type Pair,
  type Phase,
  WRITE_CHARS_MAX,
} from '../../contract.ts';

interface Task {
  /** The name of this attempt, and of the draft that a reduce task writes. */
  readonly attemptId: string;
  readonly job: Job;
  readonly phase: Phase;
  readonly task: number;
  /** For a reduce task: the attempt id and the worker of each map task. */
  readonly mapLocations: readonly (readonly [attemptId: string, worker: NodeId])[];
}

interface Result {
  readonly attemptId: string;
  readonly job: string;
  readonly phase: Phase;
  readonly task: number;
  /** The ids of the map attempts whose pairs could not be fetched. */
  readonly missing: readonly string[];
  readonly isDone: boolean;
}

interface Messages extends FileRpcs {
  /** A worker hands in a result, if it has one, and gets the next task, if there is one. */
  next(args: { readonly result: Result | null }): Task | null;
  /** A heartbeat: the worker is still running this attempt. */
  alive(args: { readonly attemptId: string }): null;
  /** The pairs of a map task for one reduce task, as lines, or null if this worker lacks them. */
  part(args: { readonly attemptId: string; readonly reduce: number }): string | null;
}

type Context = NodeContext<Messages, Outputs>;

const CALL_OPTIONS = { timeoutMs: 300 };

export class FactLogWorker {
  readonly #node: Context;
  readonly #functions: Functions;

  constructor(node: Context, functions: Functions) {
    this.#node = node;
    this.#functions = functions;
    node.serve('part', ({ attemptId, reduce }) => this.#readPartition(attemptId, reduce));
    void this.#work();
  }

  async #work(): Promise<void> {
    let result: Result | null = null;
    for (;;) {
      let task: Task | null;
      try {
        task = await this.#node.call(COORDINATOR, 'next', { result }, CALL_OPTIONS);
      } catch {
        continue; // the result is handed in again
      }
      result = task && (await this.#run(task));
      if (task === null) await sleep(80 + 40 * Math.random());
    }
  }

  async #run(task: Task): Promise<Result> {
    const { attemptId, job, phase } = task;
    const timer = setInterval(() => {
      this.#node.call(COORDINATOR, 'alive', { attemptId }).catch(() => {});
    }, 400);
    const identity = { attemptId, job: job.id, phase, task: task.task };
    try {
      const missing = await (phase === 'map' ? this.#map(task) : this.#reduce(task));
      return { ...identity, missing, isDone: missing.length === 0 };
    } catch (error) {
      this.#node.log(`gives up ${phase} ${task.task}: ${error}`);
      await sleep(300);
      return { ...identity, missing: [], isDone: false };
    } finally {
      clearInterval(timer);
    }
  }

  async #map({ attemptId, job, task }: Task): Promise<string[]> {
    const { disk } = this.#node;
    for (const file of await disk.list())
      if (!file.startsWith(`${job.id}@`)) await disk.remove(file);
    const name = job.inputs[task] as string;
    const input = await this.#node.call(FILES, 'read', { name }, CALL_OPTIONS);
    if (!input.ok) throw new Error(`there is no ${name}`);
    const parts = await this.#functions.map(job, task, input.text);
    for (const [reduce, pairs] of parts.entries()) {
      const file = `${attemptId} ${reduce}`;
      await disk.write(file, pairs.map(([key, value]) => `${key}\t${value}\n`).join(''));
      await disk.fsync(file);
    }
    return [];
  }

  async #reduce({ attemptId, job, task, mapLocations }: Task): Promise<string[]> {
    const texts = await Promise.all(
      mapLocations.map(([map, worker]) => this.#fetch(map, worker, task)),
    );
    const missing = mapLocations.filter((_, i) => texts[i] === null).map(([map]) => map);
    if (missing.length > 0) return missing;
    const lines = texts.join('').split('\n').slice(0, -1);
    const pairs = lines.map((line) => line.split('\t') as unknown as Pair);
    const text = await this.#functions.reduce(job, task, pairs);
    let at = 0;
    do {
      const piece = { name: attemptId, at, text: text.slice(at, at + WRITE_CHARS_MAX) };
      await tryThreeTimes(() => this.#node.call(FILES, 'write', piece, CALL_OPTIONS));
      at += WRITE_CHARS_MAX;
    } while (at < text.length);
    return [];
  }

  #fetch(attemptId: string, worker: NodeId, reduce: number): Promise<string | null> {
    if (worker === this.#node.id) return this.#readPartition(attemptId, reduce);
    const call = () => this.#node.call(worker, 'part', { attemptId, reduce }, CALL_OPTIONS);
    return tryThreeTimes(call).catch(() => null);
  }

  async #readPartition(attemptId: string, reduce: number): Promise<string | null> {
    return (await this.#node.disk.read(`${attemptId} ${reduce}`)) ?? null;
  }
}

const tryThreeTimes = <T>(call: () => Promise<T>): Promise<T> => call().catch(call).catch(call);

interface DoneRecord {
  readonly kind: 'done';
  readonly phase: Phase;
  readonly task: number;
  readonly attemptId: string;
  readonly worker: NodeId;
}

type LogRecord =
  | { readonly kind: 'job'; readonly job: Job }
  | DoneRecord
  /** The pairs of this map attempt are gone. */
  | { readonly kind: 'lost'; readonly attemptId: string };

interface Lease extends Omit<DoneRecord, 'kind' | 'attemptId'> {
  readonly sinceMs: number;
  renewedMs: number;
}

export class FactLogCoordinator implements CoordinatorLike {
  readonly #node: Context;
  /** The facts about the current job. The first one is the job itself. */
  #log: LogRecord[] = [];
  readonly #leases = new Map<string, Lease>();
  /** The output files that have been renamed to their final names. */
  readonly #committed = new Set<string>();
  #commitWaiters: (() => void)[] = [];
  readonly #recovered: Promise<void>;

  constructor(node: Context) {
    this.#node = node;
    this.#recovered = this.#recover();
    node.serve('next', async ({ result }, from) => {
      await this.#recovered;
      if (result) await this.#onResult(result, from);
      return this.#assign(from);
    });
    node.serve('alive', ({ attemptId }) => {
      const lease = this.#leases.get(attemptId);
      if (lease) lease.renewedMs = performance.now();
      return null;
    });
  }

  async #recover(): Promise<void> {
    for (const line of ((await this.#node.disk.read('facts')) ?? '').split('\n')) {
      try {
        this.#apply(JSON.parse(line) as LogRecord);
      } catch {
        // empty, or torn by the crash
      }
    }
    for (const record of this.#log)
      if (record.kind === 'done' && record.phase === 'reduce') void this.#commit(record);
  }

  #apply(record: LogRecord): void {
    if (record.kind === 'job') {
      this.#log = [];
      this.#leases.clear();
      this.#committed.clear();
    }
    this.#log.push(record);
  }

  async #append(record: LogRecord): Promise<void> {
    this.#apply(record);
    await this.#node.disk.append('facts', `\n${JSON.stringify(record)}`);
    await this.#node.disk.fsync('facts');
  }

  get #job(): Job | undefined {
    const [first] = this.#log;
    return first?.kind === 'job' ? first.job : undefined;
  }

  /** The attempt that completed a task, unless its output has been lost. */
  #completionOf(phase: Phase, task: number): DoneRecord | undefined {
    const isLost = ({ attemptId }: DoneRecord) =>
      this.#log.some((record) => record.kind === 'lost' && record.attemptId === attemptId);
    return this.#log
      .filter((record) => record.kind === 'done')
      .findLast((done) => done.phase === phase && done.task === task && !isLost(done));
  }

  #openTasks(phase: Phase): number[] {
    const all = (phase === 'map' ? this.#job?.inputs : this.#job?.outputs) ?? [];
    return [...all.keys()].filter((task) => this.#completionOf(phase, task) === undefined);
  }

  async run(job: Job): Promise<void> {
    await this.#recovered;
    if (this.#job?.id !== job.id) await this.#append({ kind: 'job', job });
    while (this.#committed.size < job.outputs.length)
      await new Promise<void>((resolve) => this.#commitWaiters.push(resolve));
  }

  inspect(): CoordinatorState {
    const phase = this.#openTasks('map').length > 0 ? 'map' : 'reduce';
    const open = this.#openTasks(phase);
    if (open.length === 0) return { job: null, phase: null, open };
    return { job: this.#job?.id ?? null, phase, open };
  }

  #assign(worker: NodeId): Task | null {
    const job = this.#job;
    if (job === undefined) return null;
    const phase = this.#openTasks('map').length > 0 ? 'map' : 'reduce';
    const nowMs = performance.now();
    for (const [name, { renewedMs }] of this.#leases)
      if (nowMs - renewedMs > 2000) this.#leases.delete(name);
    const leasesOf = (task: number) =>
      [...this.#leases.values()].filter((each) => each.phase === phase && each.task === task);
    const isStraggler = (task: number) => {
      const [first, second] = leasesOf(task);
      return first !== undefined && !second && nowMs - first.sinceMs > 700;
    };
    const open = this.#openTasks(phase);
    const task = open.find((each) => leasesOf(each).length === 0) ?? open.find(isStraggler);
    if (task === undefined) return null;
    const attemptId = `${job.id}@${crypto.randomUUID()}`;
    this.#leases.set(attemptId, { phase, task, worker, sinceMs: nowMs, renewedMs: nowMs });
    const maps =
      phase === 'map'
        ? []
        : job.inputs.map((_, map) => this.#completionOf('map', map) as DoneRecord);
    const mapLocations = maps.map((done) => [done.attemptId, done.worker] as const);
    return { attemptId, job, phase, task, mapLocations };
  }

  async #onResult(result: Result, worker: NodeId): Promise<void> {
    const { attemptId, job, phase, task, missing, isDone } = result;
    this.#leases.delete(attemptId);
    if (this.#job?.id !== job) return;
    for (const lost of missing) await this.#append({ kind: 'lost', attemptId: lost });
    if (!isDone || this.#completionOf(phase, task)) return;
    const done = { kind: 'done', phase, task, attemptId, worker } as const;
    await this.#append(done);
    if (phase === 'reduce') void this.#commit(done);
  }

  /** A request without a reply may still arrive, so it is repeated until it is answered. */
  async #commit({ task, attemptId: from }: DoneRecord): Promise<void> {
    const job = this.#job;
    const to = job?.outputs[task] as string;
    const call = () => this.#node.call(FILES, 'rename', { from, to }, CALL_OPTIONS);
    while (!(await call().catch(() => null)));
    // After a restart this rename may belong to the previous job, while the next one has begun.
    if (this.#job === job) this.#committed.add(to);
    for (const resolve of this.#commitWaiters.splice(0)) resolve();
  }
}
