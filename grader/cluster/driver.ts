/**
 * Runs the clients of a workload. A client is written as a sequence of calls and sleeps. Like a
 * real program, it stands still while its node is paused, and ends when its node crashes.
 */
import type { NodeId } from '../node.ts';
import type {
  AnyContract,
  ArgumentsOfMethod,
  Contract,
  MethodOf,
  ResultOfMethod,
} from '../trace/contract.ts';
import type { Cluster, RequestOutcome } from './interface.ts';

/** A generator that waits with `yield*`: for a method of {@link Client}, or for another sequence. */
export type Sequence<Result = void> = Generator<Wait, Result, unknown>;

interface ClientCall {
  readonly method: string;
  readonly args: readonly unknown[];
  readonly callId: number;
}

type Wait = ClientCall | { readonly sleepMs: number };

/** What a sequence can do on its node. */
export class Client<C extends Contract = AnyContract> {
  readonly node: NodeId;
  readonly #cluster: Cluster;
  #nextCallId: number | undefined;

  constructor(cluster: Cluster, node: NodeId) {
    this.#cluster = cluster;
    this.node = node;
  }

  /**
   * The identity of the next call, which is unique in the run. A finding points to the call with it,
   * because several calls of a node can begin in one instant.
   */
  get nextCallId(): number {
    this.#nextCallId ??= ++this.#cluster.state('call ids', () => ({ last: 0 })).last;
    return this.#nextCallId;
  }

  /** Calls an async method of the node. If it rejects, the run fails with the rule `rejected`. */
  *call<M extends MethodOf<C>>(
    method: M,
    ...args: ArgumentsOfMethod<C, M>
  ): Sequence<Awaited<ResultOfMethod<C, M>>> {
    const outcome = yield* this.attempt(method, ...args);
    if (outcome.ok) return outcome.value;
    return this.#cluster.violate(
      { id: 'rejected', kind: 'contract', text: 'A call resolves; it never rejects.' },
      `the ${method} of ${this.node} was rejected with ${outcome.error}${outcome.where}`,
      {
        hint: outcome.error.startsWith('RpcError')
          ? 'who catches the RpcError of a call that timed out?'
          : 'what throws there, and which promise does it reject?',
      },
    );
  }

  /** Calls a method that may reject. */
  *attempt<M extends MethodOf<C>>(
    method: M,
    ...args: ArgumentsOfMethod<C, M>
  ): Sequence<RequestOutcome<Awaited<ResultOfMethod<C, M>>>> {
    const callId = this.nextCallId;
    this.#nextCallId = undefined;
    return (yield { method, args, callId }) as RequestOutcome<Awaited<ResultOfMethod<C, M>>>;
  }

  *sleep(ms: number): Sequence {
    yield { sleepMs: ms };
  }
}

/** A sequence that has been started. */
export interface Task<Result = unknown> {
  readonly node: NodeId;
  readonly status: 'running' | 'done' | 'crashed';
  /** What the sequence has returned. */
  readonly result: Result | undefined;
  /** The call that it waits for. */
  readonly call: { readonly method: string; readonly args: readonly unknown[] } | undefined;
  /** When that call began, or when its sleep ends. */
  readonly activeAtMs: number;
}

interface LoopOptions {
  /** No round begins after this time. */
  readonly forMs: number;
  readonly thinkMs: readonly [min: number, max: number];
  /** The first round begins at a random time within this. @default 20 */
  readonly startWithinMs?: number;
}

type RunningTask = { -readonly [Field in keyof Task]: Task[Field] } & {
  readonly sequence: Sequence<unknown>;
  isExecuting: boolean;
};

/** Runs the sequences of clients while time passes. `driverOf` returns that of a run. */
export class Driver<C extends Contract = AnyContract> {
  readonly #cluster: Cluster;
  #tasks: readonly RunningTask[] = [];
  /** Answers come on the node's stack, so their sequences go on once the event is over. */
  readonly #answers: [RunningTask, RequestOutcome, callId: number][] = [];
  /** The call whose answer a sequence is handling. If that ends the run, this stays set. */
  answeredCallId: number | undefined;
  #pausedSteps: [RunningTask, () => void][] = [];

  constructor(cluster: Cluster<C>) {
    this.#cluster = cluster;
    cluster.onCrash((node) => this.#endTasksOf(node));
    cluster.afterEachEvent(() => this.#proceed());
  }

  /** The sequences that are running, oldest first. */
  get tasks(): readonly Task[] {
    return this.#tasks;
  }

  /** The sequences that are running on one node. */
  tasksOf(node: NodeId): Task[] {
    return this.#tasks.filter((task) => task.node === node);
  }

  /** Whether a sequence of this node waits for a call. One that sleeps does not count. */
  isCalling(node: NodeId): boolean {
    return this.#tasks.some((task) => task.node === node && task.call !== undefined);
  }

  /** Those of the nodes that are up, and run no sequence. */
  idleNodes(nodes = this.#cluster.clients): NodeId[] {
    return nodes.filter((node) => this.#cluster.isUp(node) && this.tasksOf(node).length === 0);
  }

  /**
   * Starts a sequence, without letting time pass. A node can run several. If it crashes, only the
   * `finally` blocks of its sequences still run. On a node that is down, nothing does.
   */
  start<Result>(node: NodeId, program: (client: Client<C>) => Sequence<Result>): Task<Result> {
    const cluster = this.#cluster;
    const task: RunningTask = {
      node,
      status: cluster.isUp(node) ? 'running' : 'crashed',
      result: undefined,
      call: undefined,
      activeAtMs: cluster.nowMs,
      isExecuting: false,
      sequence: program(new Client<C>(cluster, node)),
    };
    if (task.status === 'running') this.#tasks = [...this.#tasks, task];
    this.#whenUnpaused(task, () => this.#advance(task));
    return task as Task<Result>;
  }

  /**
   * Starts a closed loop on each node: a round, a random time to think, and so on for `forMs`. A
   * round is left out while another sequence of the node waits for a call.
   */
  repeat(
    nodes: readonly NodeId[],
    { forMs, thinkMs, startWithinMs = 20 }: LoopOptions,
    round: (client: Client<C>) => Sequence<unknown>,
  ): void {
    const cluster = this.#cluster;
    const endMs = cluster.nowMs + forMs;
    const isCalling = (node: NodeId) => this.isCalling(node);
    for (const node of nodes)
      this.start(node, function* (client) {
        yield* client.sleep(cluster.rng.int(0, startWithinMs));
        while (cluster.nowMs < endMs) {
          if (!isCalling(node)) yield* round(client);
          yield* client.sleep(cluster.rng.int(...thinkMs));
        }
      });
  }

  /**
   * Runs until the sequences of these nodes have ended. If none of them begins a call for
   * `stallMs`, not counting sleeps, it returns the one that has waited longest.
   */
  runUntilIdle(stallMs: number, nodes?: readonly NodeId[]): Task | undefined {
    const cluster = this.#cluster;
    let progressMs = cluster.nowMs;
    const awaitedTasks = () =>
      nodes ? this.#tasks.filter(({ node }) => nodes.includes(node)) : this.#tasks;
    const isIdle = () => {
      const tasks = awaitedTasks();
      for (const { activeAtMs } of tasks) progressMs = Math.max(progressMs, activeAtMs);
      return tasks.length === 0;
    };
    const remainingMs = () => Math.ceil(progressMs + stallMs - cluster.nowMs);
    while (!isIdle() && remainingMs() > 0) cluster.runUntil(isIdle, remainingMs());
    return awaitedTasks().toSorted((a, b) => a.activeAtMs - b.activeAtMs)[0];
  }

  #advance(task: RunningTask, outcome?: RequestOutcome): void {
    task.call = undefined;
    task.activeAtMs = this.#cluster.nowMs;
    task.isExecuting = true;
    const next = task.sequence.next(outcome);
    task.isExecuting = false;
    // The sequence may have crashed its own node.
    if (task.status !== 'running') task.sequence.return(undefined);
    else if (next.done) {
      task.result = next.value;
      task.status = 'done';
      this.#tasks = this.#tasks.filter((other) => other !== task);
    } else if ('sleepMs' in next.value) {
      task.activeAtMs += next.value.sleepMs;
      this.#after(next.value.sleepMs, task, () => this.#advance(task));
    } else {
      const call = next.value;
      const begin = () => this.#beginCall(task, call);
      // A call that follows an answer is an event, so that the limit of events ends a busy loop.
      if (outcome === undefined) this.#whenUnpaused(task, begin);
      else this.#after(0, task, begin);
    }
  }

  #beginCall(task: RunningTask, call: ClientCall): void {
    task.call = call;
    task.activeAtMs = this.#cluster.nowMs;
    const onAnswer = (outcome: RequestOutcome) =>
      void this.#answers.push([task, outcome, call.callId]);
    this.#cluster.request(task.node, call.method, call.args, onAnswer, call.callId);
  }

  #after(ms: number, task: RunningTask, step: () => void): void {
    this.#cluster.after(ms, () => this.#whenUnpaused(task, step));
  }

  #whenUnpaused(task: RunningTask, step: () => void): void {
    if (task.status !== 'running') return;
    if (this.#cluster.isPaused(task.node)) this.#pausedSteps.push([task, step]);
    else step();
  }

  #proceed(): void {
    if (this.#pausedSteps.some(([{ node }]) => !this.#cluster.isPaused(node))) {
      const steps = this.#pausedSteps;
      this.#pausedSteps = [];
      for (const [task, step] of steps) this.#whenUnpaused(task, step);
    }
    for (let answer = this.#answers.shift(); answer; answer = this.#answers.shift()) {
      const [task, outcome, callId] = answer;
      this.answeredCallId = callId;
      if (task.status === 'running') this.#advance(task, outcome);
    }
    this.answeredCallId = undefined;
  }

  #endTasksOf(node: NodeId): void {
    const endedTasks = this.#tasks.filter((task) => task.node === node);
    this.#tasks = this.#tasks.filter((task) => task.node !== node);
    for (const task of endedTasks) {
      task.status = 'crashed';
      if (!task.isExecuting) task.sequence.return(undefined);
    }
  }
}

/** The driver of a run, created on first use. */
export const driverOf = <C extends Contract>(cluster: Cluster<C>): Driver<C> =>
  cluster.state('driver', () => new Driver(cluster));
