/**
 * Another coordinator and another worker, written from the handout alone: the variant `second` of variants.ts. Here the
 * coordinator hands out the work, to workers that say hello all the time; what maps have made is kept in memory; and
 * whoever reduces sends the text to the coordinator, which alone writes outputs. Its memory is one file, replaced as a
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

interface Place {
  readonly worker: NodeId;
  readonly attempt: string;
}

interface Order {
  readonly attempt: string;
  readonly job: Job;
  readonly phase: Phase;
  readonly task: number;
  readonly places: readonly (Place | null)[];
}

interface News extends Pick<Order, 'attempt' | 'phase' | 'task'> {
  readonly job: string;
  /** Of a reduce task. */
  readonly text?: string;
  /** Map tasks whose pairs were not to be had. */
  readonly missing?: readonly number[];
}

interface Rpcs extends FileRpcs {
  /** What the worker is busy with. */
  hello(args: { readonly doing: string | null }): null;
  start(order: Order): null;
  tell(news: News): null;
  pairs(args: { readonly attempt: string; readonly reduce: number }): readonly Pair[] | null;
}

type Node = NodeContext<Rpcs, Outputs>;

const HELLO_MS = 150;
/** The most that a worker may be silent: a long pause is cheaper than doing its work again. */
const SILENT_MS = 2500;
/** An order may be under way for this long before its worker says that it is at it. */
const ORDER_MS = 400;

export class SecondWorker {
  readonly #node: Node;
  readonly #functions: Functions;
  readonly #made = new Map<string, readonly (readonly Pair[])[]>();
  #doing: string | null = null;
  /** It is done, and the coordinator may not know it yet. */
  #telling: string | null = null;

  constructor(node: Node, functions: Functions) {
    this.#node = node;
    this.#functions = functions;
    node.serve('start', (order) => {
      if (this.#doing === null) void this.#do(order);
      return null;
    });
    node.serve('pairs', ({ attempt, reduce }) => this.#made.get(attempt)?.[reduce] ?? null);
    this.#hello();
    setInterval(() => this.#hello(), HELLO_MS);
  }

  #hello(): void {
    const doing = this.#doing ?? this.#telling;
    this.#node.call(COORDINATOR, 'hello', { doing }).catch(() => {});
  }

  async #do(order: Order): Promise<void> {
    const { attempt, job, phase, task } = order;
    this.#doing = attempt;
    const made = await (phase === 'map' ? this.#map(order) : this.#reduce(order));
    const news = { attempt, job: job.id, phase, task, ...made };
    // The next order may come before the answer.
    this.#doing = null;
    this.#telling = attempt;
    while (!(await answered(this.#node.call(COORDINATOR, 'tell', news, { timeoutMs: 300 }))));
    if (this.#telling === attempt) this.#telling = null;
  }

  async #map({ attempt, job, task }: Order): Promise<Partial<News>> {
    for (const old of this.#made.keys()) if (!old.startsWith(`${job.id}/`)) this.#made.delete(old);
    const name = job.inputs[task] as string;
    for (;;) {
      const input = await answered(this.#node.call(FILES, 'read', { name }, { timeoutMs: 300 }));
      if (!input?.ok) continue;
      this.#made.set(attempt, await this.#functions.map(job, task, input.text));
      return {};
    }
  }

  async #reduce({ job, task, places }: Order): Promise<Partial<News>> {
    const all: Pair[] = [];
    const missing: number[] = [];
    for (const [map, place] of places.entries()) {
      const pairs = place && (await this.#pairs(place, task));
      if (pairs) all.push(...pairs);
      else missing.push(map);
    }
    return missing.length > 0
      ? { missing }
      : { text: await this.#functions.reduce(job, task, all) };
  }

  async #pairs({ worker, attempt }: Place, reduce: number): Promise<readonly Pair[] | null> {
    if (worker === this.#node.id) return this.#made.get(attempt)?.[reduce] ?? null;
    for (let tries = 0; tries < 4; tries++) {
      const call = this.#node.call(worker, 'pairs', { attempt, reduce }, { timeoutMs: 150 });
      const reply = await answered(call.then((pairs) => ({ pairs })));
      if (reply) return reply.pairs;
    }
    return null;
  }
}

/** All that must survive a crash. */
interface Memory {
  lives: number;
  job: Job | null;
  /** By map task: who has its pairs. */
  places: (Place | null)[];
  /** By reduce task: the name of the draft that becomes its output. */
  drafts: (string | null)[];
}

interface Known {
  heardMs: number;
  doing: string | null;
  orderedMs: number;
}

interface Try {
  readonly id: string;
  readonly phase: Phase;
  readonly task: number;
  readonly worker: NodeId;
  readonly beganMs: number;
}

export class SecondCoordinator implements CoordinatorLike {
  readonly #node: Node;
  readonly #workers = new Map<NodeId, Known>();
  #memory: Memory = { lives: 0, job: null, places: [], drafts: [] };
  #tries: Try[] = [];
  #took: number[] = [];
  #count = 0;
  #named = new Set<number>();
  /** Reduce tasks whose text is here, and on its way to the file service. */
  readonly #writing = new Set<number>();
  #isAwake = false;
  /** Savings of the memory, one after the other. */
  #saved: Promise<void> = Promise.resolve();

  constructor(node: Node) {
    this.#node = node;
    node.serve('hello', ({ doing }, from) => {
      const known = this.#workers.get(from) ?? { heardMs: 0, doing, orderedMs: 0 };
      known.heardMs = performance.now();
      // An order that has just left is not known there yet.
      if (known.heardMs - known.orderedMs > ORDER_MS) known.doing = doing;
      this.#workers.set(from, known);
      this.#assign();
      return null;
    });
    node.serve('tell', (news, from) => this.#onNews(news, from));
    void this.#wake();
  }

  async #wake(): Promise<void> {
    const text = await this.#node.disk.read('memory');
    if (text !== undefined) this.#memory = JSON.parse(text) as Memory;
    this.#memory.lives++;
    await this.#save();
    this.#isAwake = true;
    for (const [task, draft] of this.#memory.drafts.entries())
      if (draft) void this.#name(task, draft);
  }

  #save(): Promise<void> {
    this.#saved = this.#saved.then(async () => {
      const { disk } = this.#node;
      await disk.write('memory.new', JSON.stringify(this.#memory));
      await disk.fsync('memory.new');
      await disk.rename('memory.new', 'memory');
      await disk.fsyncDirectory();
    });
    return this.#saved;
  }

  async run(job: Job): Promise<void> {
    while (!this.#isAwake) await sleep(1);
    if (this.#memory.job?.id !== job.id) {
      this.#memory.job = job;
      this.#memory.places = job.inputs.map(() => null);
      this.#memory.drafts = job.outputs.map(() => null);
      this.#named = new Set();
      this.#tries = [];
      this.#took = [];
      await this.#save();
    }
    this.#assign();
    while (this.#named.size < job.outputs.length) await sleep(5);
  }

  inspect(): CoordinatorState {
    const { job, places, drafts } = this.#memory;
    if (job === null || this.#named.size === drafts.length)
      return { job: null, phase: null, open: [] };
    const phase = places.includes(null) ? 'map' : 'reduce';
    const isOpen = (task: number) =>
      phase === 'map' ? places[task] === null : !this.#named.has(task);
    const all = phase === 'map' ? places : drafts;
    return { job: job.id, phase, open: [...all.keys()].filter(isOpen) };
  }

  /** Gives every idle worker something to do, if there is anything. */
  #assign(): void {
    const { job, places, drafts } = this.#memory;
    if (job === null || !this.#isAwake) return;
    const nowMs = performance.now();
    const isAlive = ({ worker, id }: Try) => {
      const known = this.#workers.get(worker);
      return known !== undefined && nowMs - known.heardMs < SILENT_MS && known.doing === id;
    };
    this.#tries = this.#tries.filter(isAlive);
    const longMs = Math.max(500, 1.5 * Math.max(0, ...this.#took.slice(0, 3)));
    /** Only one worker is at it, and has been for long. */
    const isLate = ([one, ...others]: readonly Try[]) =>
      one !== undefined && others.length === 0 && nowMs - one.beganMs > longMs;
    for (const [worker, known] of this.#workers) {
      if (known.doing !== null || nowMs - known.heardMs > SILENT_MS) continue;
      const phase = places.includes(null) ? 'map' : 'reduce';
      const results = phase === 'map' ? places : drafts;
      const isWritten = (task: number) => phase === 'reduce' && this.#writing.has(task);
      const open = [...results.keys()].filter((task) => results[task] === null && !isWritten(task));
      const triesOf = (task: number) =>
        this.#tries.filter((one) => one.phase === phase && one.task === task);
      const task =
        open.find((one) => triesOf(one).length === 0) ?? open.find((one) => isLate(triesOf(one)));
      if (task === undefined) return;
      const id = `${job.id}/${this.#memory.lives}/${this.#count++}`;
      this.#tries.push({ id, phase, task, worker, beganMs: nowMs });
      known.doing = id;
      known.orderedMs = nowMs;
      const order = {
        attempt: id,
        job,
        phase,
        task,
        places: phase === 'map' ? [] : places,
      } as const;
      this.#node.call(worker, 'start', order).catch(() => {});
    }
  }

  async #onNews({ attempt, job, phase, task, text, missing }: News, from: NodeId): Promise<null> {
    while (!this.#isAwake) await sleep(1);
    const memory = this.#memory;
    const known = this.#workers.get(from);
    if (known?.doing === attempt) known.doing = null;
    if (memory.job?.id !== job) return null;
    const began = this.#tries.find(({ id }) => id === attempt);
    if (began && !missing) this.#took.push(performance.now() - began.beganMs);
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
    const { job, drafts } = this.#memory;
    const name = `draft of ${attempt} by ${this.#count++}`;
    for (let at = 0; at === 0 || at < text.length; at += WRITE_CHARS_MAX) {
      const piece = { name, at, text: text.slice(at, at + WRITE_CHARS_MAX) };
      while (!(await answered(this.#node.call(FILES, 'write', piece, { timeoutMs: 300 }))));
    }
    // The same news may have come twice, or those of another attempt.
    if (this.#memory.job !== job || drafts[task] !== null) return;
    drafts[task] = name;
    await this.#save();
    void this.#name(task, name);
  }

  async #name(task: number, from: string): Promise<void> {
    const { job } = this.#memory;
    const to = job?.outputs[task] as string;
    while (!(await answered(this.#node.call(FILES, 'rename', { from, to }, { timeoutMs: 300 }))));
    if (this.#memory.job === job) this.#named.add(task);
  }
}

/** Undefined when there was no answer in time. */
async function answered<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return (await call) ?? (true as T);
  } catch {
    return undefined;
  }
}
