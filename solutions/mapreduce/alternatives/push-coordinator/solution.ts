/**
 * An alternative solution, written from the handout alone. The coordinator pushes tasks to workers,
 * which send heartbeats. Map output stays in memory. A reducer sends its text to the coordinator,
 * which alone writes outputs. The coordinator's durable state is one file that is replaced as a
 * whole.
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

interface Location {
  readonly worker: NodeId;
  readonly attempt: string;
}

interface Assignment {
  readonly attempt: string;
  readonly job: Job;
  readonly phase: Phase;
  readonly task: number;
  readonly mapLocations: readonly (Location | null)[];
}

interface Report extends Pick<Assignment, 'attempt' | 'phase' | 'task'> {
  readonly job: string;
  /** The output of a reduce task. */
  readonly text?: string;
  /** The map tasks whose output could not be fetched. */
  readonly missing?: readonly number[];
}

interface Rpcs extends FileRpcs {
  /** A heartbeat with the attempt that the worker is running, or null if it is idle. */
  hello(args: { readonly runningAttempt: string | null }): null;
  start(assignment: Assignment): null;
  tell(report: Report): null;
  pairs(args: { readonly attempt: string; readonly reduce: number }): readonly Pair[] | null;
}

type Node = NodeContext<Rpcs, Outputs>;

const HEARTBEAT_MS = 150;
/** A worker that is silent for this long loses its task. Waiting is cheaper than redoing work. */
const LEASE_MS = 2500;
/** How long an assignment may be in flight before its worker reports that it is running it. */
const ASSIGNMENT_MS = 400;

export class PushWorker {
  readonly #node: Node;
  readonly #functions: Functions;
  readonly #mapOutputs = new Map<string, readonly (readonly Pair[])[]>();
  #currentAttempt: string | null = null;
  /** The attempt that is finished but not yet acknowledged by the coordinator. */
  #unackedAttempt: string | null = null;

  constructor(node: Node, functions: Functions) {
    this.#node = node;
    this.#functions = functions;
    node.serve('start', (assignment) => {
      if (this.#currentAttempt === null) void this.#runTask(assignment);
      return null;
    });
    node.serve('pairs', ({ attempt, reduce }) => this.#mapOutputs.get(attempt)?.[reduce] ?? null);
    this.#sendHeartbeat();
    setInterval(() => this.#sendHeartbeat(), HEARTBEAT_MS);
  }

  #sendHeartbeat(): void {
    const runningAttempt = this.#currentAttempt ?? this.#unackedAttempt;
    this.#node.call(COORDINATOR, 'hello', { runningAttempt }).catch(() => {});
  }

  async #runTask(assignment: Assignment): Promise<void> {
    const { attempt, job, phase, task } = assignment;
    this.#currentAttempt = attempt;
    const result = await (phase === 'map' ? this.#map(assignment) : this.#reduce(assignment));
    const report = { attempt, job: job.id, phase, task, ...result };
    // The next assignment may come before the answer.
    this.#currentAttempt = null;
    this.#unackedAttempt = attempt;
    while (!(await tryCall(this.#node.call(COORDINATOR, 'tell', report, { timeoutMs: 300 }))));
    if (this.#unackedAttempt === attempt) this.#unackedAttempt = null;
  }

  async #map({ attempt, job, task }: Assignment): Promise<Partial<Report>> {
    for (const old of this.#mapOutputs.keys())
      if (!old.startsWith(`${job.id}/`)) this.#mapOutputs.delete(old);
    const name = job.inputs[task] as string;
    for (;;) {
      const input = await tryCall(this.#node.call(FILES, 'read', { name }, { timeoutMs: 300 }));
      if (!input?.ok) continue;
      this.#mapOutputs.set(attempt, await this.#functions.map(job, task, input.text));
      return {};
    }
  }

  async #reduce({ job, task, mapLocations }: Assignment): Promise<Partial<Report>> {
    const all: Pair[] = [];
    const missing: number[] = [];
    // The fetches overlap, or the timeouts of a dead worker would add up.
    const fetches = mapLocations.map((location) => location && this.#fetchPairs(location, task));
    for (const [map, reply] of fetches.entries()) {
      const pairs = await reply;
      if (pairs) all.push(...pairs);
      else missing.push(map);
    }
    return missing.length > 0
      ? { missing }
      : { text: await this.#functions.reduce(job, task, all) };
  }

  async #fetchPairs(
    { worker, attempt }: Location,
    reduce: number,
  ): Promise<readonly Pair[] | null> {
    if (worker === this.#node.id) return this.#mapOutputs.get(attempt)?.[reduce] ?? null;
    for (let tries = 0; tries < 4; tries++) {
      const call = this.#node.call(worker, 'pairs', { attempt, reduce }, { timeoutMs: 150 });
      const reply = await tryCall(call.then((pairs) => ({ pairs })));
      if (reply) return reply.pairs;
    }
    return null;
  }
}

/** All that must survive a crash. */
interface DurableState {
  incarnation: number;
  job: Job | null;
  /** For each map task, the location of its output. */
  mapLocations: (Location | null)[];
  /** For each reduce task, the name of the draft that becomes its output. */
  tempFiles: (string | null)[];
}

interface WorkerState {
  lastSeenMs: number;
  runningAttempt: string | null;
  assignedMs: number;
}

interface Attempt {
  readonly id: string;
  readonly phase: Phase;
  readonly task: number;
  readonly worker: NodeId;
  readonly beganMs: number;
}

export class PushCoordinator implements CoordinatorLike {
  readonly #node: Node;
  readonly #workers = new Map<NodeId, WorkerState>();
  #durable: DurableState = { incarnation: 0, job: null, mapLocations: [], tempFiles: [] };
  #attempts: Attempt[] = [];
  #durationsMs: number[] = [];
  #nextId = 0;
  #committed = new Set<number>();
  /** Reduce tasks whose text is here, and on its way to the file service. */
  readonly #writing = new Set<number>();
  #isRecovered = false;
  /** Serialises the writes of the durable state. */
  #lastSave: Promise<void> = Promise.resolve();

  constructor(node: Node) {
    this.#node = node;
    node.serve('hello', ({ runningAttempt }, from) => {
      const status = this.#workers.get(from) ?? { lastSeenMs: 0, runningAttempt, assignedMs: 0 };
      status.lastSeenMs = performance.now();
      // The worker does not yet know of an assignment that has only just been sent.
      if (status.lastSeenMs - status.assignedMs > ASSIGNMENT_MS)
        status.runningAttempt = runningAttempt;
      this.#workers.set(from, status);
      this.#assign();
      return null;
    });
    node.serve('tell', (report, from) => this.#onReport(report, from));
    void this.#recover();
  }

  async #recover(): Promise<void> {
    const text = await this.#node.disk.read('memory');
    if (text !== undefined) this.#durable = JSON.parse(text) as DurableState;
    this.#durable.incarnation++;
    await this.#save();
    this.#isRecovered = true;
    for (const [task, draft] of this.#durable.tempFiles.entries())
      if (draft) void this.#commit(task, draft);
  }

  #save(): Promise<void> {
    this.#lastSave = this.#lastSave.then(async () => {
      const { disk } = this.#node;
      await disk.write('memory.new', JSON.stringify(this.#durable));
      await disk.fsync('memory.new');
      await disk.rename('memory.new', 'memory');
      await disk.fsyncDirectory();
    });
    return this.#lastSave;
  }

  async run(job: Job): Promise<void> {
    while (!this.#isRecovered) await sleep(1);
    if (this.#durable.job?.id !== job.id) {
      this.#durable.job = job;
      this.#durable.mapLocations = job.inputs.map(() => null);
      this.#durable.tempFiles = job.outputs.map(() => null);
      this.#committed = new Set();
      this.#attempts = [];
      this.#durationsMs = [];
      await this.#save();
    }
    this.#assign();
    while (this.#committed.size < job.outputs.length) await sleep(5);
  }

  inspect(): CoordinatorState {
    const { job, mapLocations, tempFiles } = this.#durable;
    if (job === null || this.#committed.size === tempFiles.length)
      return { job: null, phase: null, open: [] };
    const phase = mapLocations.includes(null) ? 'map' : 'reduce';
    const isOpen = (task: number) =>
      phase === 'map' ? mapLocations[task] === null : !this.#committed.has(task);
    const all = phase === 'map' ? mapLocations : tempFiles;
    return { job: job.id, phase, open: [...all.keys()].filter(isOpen) };
  }

  /** Gives every idle worker something to do, if there is anything. */
  #assign(): void {
    const { job, mapLocations, tempFiles } = this.#durable;
    if (job === null || !this.#isRecovered) return;
    const nowMs = performance.now();
    const isAlive = ({ worker, id }: Attempt) => {
      const status = this.#workers.get(worker);
      return (
        status !== undefined && nowMs - status.lastSeenMs < LEASE_MS && status.runningAttempt === id
      );
    };
    this.#attempts = this.#attempts.filter(isAlive);
    const stragglerMs = Math.max(500, 1.5 * Math.max(0, ...this.#durationsMs.slice(0, 3)));
    /** Whether a single worker has been running the task for too long. */
    const isStraggler = ([each, ...others]: readonly Attempt[]) =>
      each !== undefined && others.length === 0 && nowMs - each.beganMs > stragglerMs;
    for (const [worker, status] of this.#workers) {
      if (status.runningAttempt !== null || nowMs - status.lastSeenMs > LEASE_MS) continue;
      const phase = mapLocations.includes(null) ? 'map' : 'reduce';
      const results = phase === 'map' ? mapLocations : tempFiles;
      const isBeingWritten = (task: number) => phase === 'reduce' && this.#writing.has(task);
      const open = [...results.keys()].filter(
        (task) => results[task] === null && !isBeingWritten(task),
      );
      const attemptsOf = (task: number) =>
        this.#attempts.filter((each) => each.phase === phase && each.task === task);
      const task =
        open.find((each) => attemptsOf(each).length === 0) ??
        open.find((each) => isStraggler(attemptsOf(each)));
      if (task === undefined) return;
      const id = `${job.id}/${this.#durable.incarnation}/${this.#nextId++}`;
      this.#attempts.push({ id, phase, task, worker, beganMs: nowMs });
      status.runningAttempt = id;
      status.assignedMs = nowMs;
      const assignment = {
        attempt: id,
        job,
        phase,
        task,
        mapLocations: phase === 'map' ? [] : mapLocations,
      } as const;
      this.#node.call(worker, 'start', assignment).catch(() => {});
    }
  }

  async #onReport(
    { attempt, job, phase, task, text, missing }: Report,
    from: NodeId,
  ): Promise<null> {
    while (!this.#isRecovered) await sleep(1);
    const state = this.#durable;
    const status = this.#workers.get(from);
    if (status?.runningAttempt === attempt) status.runningAttempt = null;
    if (state.job?.id !== job) return null;
    const running = this.#attempts.find(({ id }) => id === attempt);
    if (running && !missing) this.#durationsMs.push(performance.now() - running.beganMs);
    for (const map of missing ?? []) state.mapLocations[map] = null;
    if (phase === 'map' && state.mapLocations[task] === null) {
      state.mapLocations[task] = { worker: from, attempt };
      await this.#save();
    }
    if (text !== undefined && state.tempFiles[task] === null) {
      this.#writing.add(task);
      await this.#write(task, text, attempt);
      this.#writing.delete(task);
    }
    this.#assign();
    return null;
  }

  async #write(task: number, text: string, attempt: string): Promise<void> {
    const { job, tempFiles } = this.#durable;
    const name = `draft of ${attempt} by ${this.#nextId++}`;
    for (let at = 0; at === 0 || at < text.length; at += WRITE_CHARS_MAX) {
      const piece = { name, at, text: text.slice(at, at + WRITE_CHARS_MAX) };
      while (!(await tryCall(this.#node.call(FILES, 'write', piece, { timeoutMs: 300 }))));
    }
    // The same report may have come twice, or another attempt may have been chosen meanwhile.
    if (this.#durable.job !== job || tempFiles[task] !== null) return;
    tempFiles[task] = name;
    await this.#save();
    void this.#commit(task, name);
  }

  async #commit(task: number, from: string): Promise<void> {
    const { job } = this.#durable;
    const to = job?.outputs[task] as string;
    while (!(await tryCall(this.#node.call(FILES, 'rename', { from, to }, { timeoutMs: 300 }))));
    if (this.#durable.job === job) this.#committed.add(task);
  }
}

/** Resolves to the reply (true for a null reply), or to undefined after a timeout. */
async function tryCall<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return (await call) ?? (true as T);
  } catch {
    return undefined;
  }
}
