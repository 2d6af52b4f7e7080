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
  readonly places: readonly (Location | null)[];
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
  hello(args: { readonly doing: string | null }): null;
  start(assignment: Assignment): null;
  tell(report: Report): null;
  pairs(args: { readonly attempt: string; readonly reduce: number }): readonly Pair[] | null;
}

type Node = NodeContext<Rpcs, Outputs>;

const HELLO_MS = 150;
/** A worker that is silent for this long loses its task. Waiting is cheaper than redoing work. */
const SILENT_MS = 2500;
/** How long an assignment may be in flight before its worker reports that it is running it. */
const ASSIGNMENT_MS = 400;

export class PushWorker {
  readonly #node: Node;
  readonly #functions: Functions;
  readonly #mapOutputs = new Map<string, readonly (readonly Pair[])[]>();
  #doing: string | null = null;
  /** The attempt that is finished but not yet acknowledged by the coordinator. */
  #reporting: string | null = null;

  constructor(node: Node, functions: Functions) {
    this.#node = node;
    this.#functions = functions;
    node.serve('start', (assignment) => {
      if (this.#doing === null) void this.#runTask(assignment);
      return null;
    });
    node.serve('pairs', ({ attempt, reduce }) => this.#mapOutputs.get(attempt)?.[reduce] ?? null);
    this.#hello();
    setInterval(() => this.#hello(), HELLO_MS);
  }

  #hello(): void {
    const doing = this.#doing ?? this.#reporting;
    this.#node.call(COORDINATOR, 'hello', { doing }).catch(() => {});
  }

  async #runTask(assignment: Assignment): Promise<void> {
    const { attempt, job, phase, task } = assignment;
    this.#doing = attempt;
    const result = await (phase === 'map' ? this.#map(assignment) : this.#reduce(assignment));
    const report = { attempt, job: job.id, phase, task, ...result };
    // The next assignment may come before the answer.
    this.#doing = null;
    this.#reporting = attempt;
    while (!(await answered(this.#node.call(COORDINATOR, 'tell', report, { timeoutMs: 300 }))));
    if (this.#reporting === attempt) this.#reporting = null;
  }

  async #map({ attempt, job, task }: Assignment): Promise<Partial<Report>> {
    for (const old of this.#mapOutputs.keys())
      if (!old.startsWith(`${job.id}/`)) this.#mapOutputs.delete(old);
    const name = job.inputs[task] as string;
    for (;;) {
      const input = await answered(this.#node.call(FILES, 'read', { name }, { timeoutMs: 300 }));
      if (!input?.ok) continue;
      this.#mapOutputs.set(attempt, await this.#functions.map(job, task, input.text));
      return {};
    }
  }

  async #reduce({ job, task, places }: Assignment): Promise<Partial<Report>> {
    const all: Pair[] = [];
    const missing: number[] = [];
    for (const [map, location] of places.entries()) {
      const pairs = location && (await this.#pairs(location, task));
      if (pairs) all.push(...pairs);
      else missing.push(map);
    }
    return missing.length > 0
      ? { missing }
      : { text: await this.#functions.reduce(job, task, all) };
  }

  async #pairs({ worker, attempt }: Location, reduce: number): Promise<readonly Pair[] | null> {
    if (worker === this.#node.id) return this.#mapOutputs.get(attempt)?.[reduce] ?? null;
    for (let tries = 0; tries < 4; tries++) {
      const call = this.#node.call(worker, 'pairs', { attempt, reduce }, { timeoutMs: 150 });
      const reply = await answered(call.then((pairs) => ({ pairs })));
      if (reply) return reply.pairs;
    }
    return null;
  }
}

/** All that must survive a crash. */
interface DurableState {
  lives: number;
  job: Job | null;
  /** For each map task, the location of its output. */
  places: (Location | null)[];
  /** For each reduce task, the name of the draft that becomes its output. */
  drafts: (string | null)[];
}

interface WorkerState {
  heardMs: number;
  doing: string | null;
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
  #durable: DurableState = { lives: 0, job: null, places: [], drafts: [] };
  #attempts: Attempt[] = [];
  #tookMs: number[] = [];
  #count = 0;
  #committed = new Set<number>();
  /** Reduce tasks whose text is here, and on its way to the file service. */
  readonly #writing = new Set<number>();
  #isRecovered = false;
  /** Serialises the writes of the durable state. */
  #saved: Promise<void> = Promise.resolve();

  constructor(node: Node) {
    this.#node = node;
    node.serve('hello', ({ doing }, from) => {
      const known = this.#workers.get(from) ?? { heardMs: 0, doing, assignedMs: 0 };
      known.heardMs = performance.now();
      // The worker does not yet know of an assignment that has only just been sent.
      if (known.heardMs - known.assignedMs > ASSIGNMENT_MS) known.doing = doing;
      this.#workers.set(from, known);
      this.#assign();
      return null;
    });
    node.serve('tell', (report, from) => this.#onReport(report, from));
    void this.#recover();
  }

  async #recover(): Promise<void> {
    const text = await this.#node.disk.read('memory');
    if (text !== undefined) this.#durable = JSON.parse(text) as DurableState;
    this.#durable.lives++;
    await this.#save();
    this.#isRecovered = true;
    for (const [task, draft] of this.#durable.drafts.entries())
      if (draft) void this.#commit(task, draft);
  }

  #save(): Promise<void> {
    this.#saved = this.#saved.then(async () => {
      const { disk } = this.#node;
      await disk.write('memory.new', JSON.stringify(this.#durable));
      await disk.fsync('memory.new');
      await disk.rename('memory.new', 'memory');
      await disk.fsyncDirectory();
    });
    return this.#saved;
  }

  async run(job: Job): Promise<void> {
    while (!this.#isRecovered) await sleep(1);
    if (this.#durable.job?.id !== job.id) {
      this.#durable.job = job;
      this.#durable.places = job.inputs.map(() => null);
      this.#durable.drafts = job.outputs.map(() => null);
      this.#committed = new Set();
      this.#attempts = [];
      this.#tookMs = [];
      await this.#save();
    }
    this.#assign();
    while (this.#committed.size < job.outputs.length) await sleep(5);
  }

  inspect(): CoordinatorState {
    const { job, places, drafts } = this.#durable;
    if (job === null || this.#committed.size === drafts.length)
      return { job: null, phase: null, open: [] };
    const phase = places.includes(null) ? 'map' : 'reduce';
    const isOpen = (task: number) =>
      phase === 'map' ? places[task] === null : !this.#committed.has(task);
    const all = phase === 'map' ? places : drafts;
    return { job: job.id, phase, open: [...all.keys()].filter(isOpen) };
  }

  /** Gives every idle worker something to do, if there is anything. */
  #assign(): void {
    const { job, places, drafts } = this.#durable;
    if (job === null || !this.#isRecovered) return;
    const nowMs = performance.now();
    const isAlive = ({ worker, id }: Attempt) => {
      const known = this.#workers.get(worker);
      return known !== undefined && nowMs - known.heardMs < SILENT_MS && known.doing === id;
    };
    this.#attempts = this.#attempts.filter(isAlive);
    const longMs = Math.max(500, 1.5 * Math.max(0, ...this.#tookMs.slice(0, 3)));
    /** Whether a single worker has been running the task for too long. */
    const isLate = ([each, ...others]: readonly Attempt[]) =>
      each !== undefined && others.length === 0 && nowMs - each.beganMs > longMs;
    for (const [worker, known] of this.#workers) {
      if (known.doing !== null || nowMs - known.heardMs > SILENT_MS) continue;
      const phase = places.includes(null) ? 'map' : 'reduce';
      const results = phase === 'map' ? places : drafts;
      const isWritten = (task: number) => phase === 'reduce' && this.#writing.has(task);
      const open = [...results.keys()].filter((task) => results[task] === null && !isWritten(task));
      const attemptsOf = (task: number) =>
        this.#attempts.filter((each) => each.phase === phase && each.task === task);
      const task =
        open.find((each) => attemptsOf(each).length === 0) ??
        open.find((each) => isLate(attemptsOf(each)));
      if (task === undefined) return;
      const id = `${job.id}/${this.#durable.lives}/${this.#count++}`;
      this.#attempts.push({ id, phase, task, worker, beganMs: nowMs });
      known.doing = id;
      known.assignedMs = nowMs;
      const assignment = {
        attempt: id,
        job,
        phase,
        task,
        places: phase === 'map' ? [] : places,
      } as const;
      this.#node.call(worker, 'start', assignment).catch(() => {});
    }
  }

  async #onReport(
    { attempt, job, phase, task, text, missing }: Report,
    from: NodeId,
  ): Promise<null> {
    while (!this.#isRecovered) await sleep(1);
    const memory = this.#durable;
    const known = this.#workers.get(from);
    if (known?.doing === attempt) known.doing = null;
    if (memory.job?.id !== job) return null;
    const began = this.#attempts.find(({ id }) => id === attempt);
    if (began && !missing) this.#tookMs.push(performance.now() - began.beganMs);
    for (const map of missing ?? []) memory.places[map] = null;
    if (phase === 'map' && memory.places[task] === null) {
      memory.places[task] = { worker: from, attempt };
      await this.#save();
    }
    if (text !== undefined && memory.drafts[task] === null) {
      this.#writing.add(task);
      await this.#write(task, text, attempt);
      this.#writing.delete(task);
    }
    this.#assign();
    return null;
  }

  async #write(task: number, text: string, attempt: string): Promise<void> {
    const { job, drafts } = this.#durable;
    const name = `draft of ${attempt} by ${this.#count++}`;
    for (let at = 0; at === 0 || at < text.length; at += WRITE_CHARS_MAX) {
      const piece = { name, at, text: text.slice(at, at + WRITE_CHARS_MAX) };
      while (!(await answered(this.#node.call(FILES, 'write', piece, { timeoutMs: 300 }))));
    }
    // The same report may have come twice, or another attempt may have been chosen meanwhile.
    if (this.#durable.job !== job || drafts[task] !== null) return;
    drafts[task] = name;
    await this.#save();
    void this.#commit(task, name);
  }

  async #commit(task: number, from: string): Promise<void> {
    const { job } = this.#durable;
    const to = job?.outputs[task] as string;
    while (!(await answered(this.#node.call(FILES, 'rename', { from, to }, { timeoutMs: 300 }))));
    if (this.#durable.job === job) this.#committed.add(task);
  }
}

/** Resolves to the reply (true for a null reply), or to undefined after a timeout. */
async function answered<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return (await call) ?? (true as T);
  } catch {
    return undefined;
  }
}
