/**
 * One simulated process: a realm, a disk, clocks, and the bookkeeping that ties them to the
 * simulation. It turns the actions of the submission into events, and events into calls of the
 * submission. Boot, crash and pause are handled here; anything that involves two processes belongs
 * to the cluster.
 */

import type { NodeId } from '../node.ts';
import { TIMERS_MAX } from '../realm/globals.ts';
import type { HostFunctions } from '../realm/protocol.ts';
import type { NodeRealm, Tenant } from '../realm/realm.ts';
import { NodeClock } from '../sim/clock.ts';
import { CpuQueue } from '../sim/cpu.ts';
import { type CrashMode, SimDisk } from '../sim/disk.ts';
import { DiskQueue } from '../sim/disk-queue.ts';
import { performUnsynced } from '../sim/disk-request.ts';
import { Pending } from '../sim/pending.ts';
import { Choice, keyed, keyedBits } from '../sim/prng.ts';
import { EventGroup, type SimEvent } from '../sim/queue.ts';
import { DiskCalls } from './disk-calls.ts';
import type { RequestOutcome } from './interface.ts';
import type { CrashPoint, Origin, Surroundings } from './surroundings.ts';

/** A call of the workload that has not completed yet. */
interface Request {
  readonly method: string;
  readonly done: (outcome: RequestOutcome) => void;
}

interface Work {
  readonly operation: number;
  readonly costMs: number;
}

const TIMER = { kind: 'timer' } as const;
/** The number of log lines per node. Later lines are dropped. */
export const LOG_LINES_MAX = 20_000;
const UPTIME_MS_MAX = 24 * 3600 * 1000;

export class Process implements HostFunctions, Tenant {
  readonly id: NodeId;
  readonly index: number;
  readonly realm: NodeRealm;
  disk = new SimDisk();
  readonly clock: NodeClock;
  /** The number of boots so far. Events of an earlier incarnation are ignored. */
  life = 0;
  up = false;
  /** The time of the last boot. */
  bootedMs = Number.NaN;
  /** The time of the last send in this incarnation. */
  sentMs: number | undefined;
  /** The node never boots in this run. */
  off = false;
  /** The node does not boot with the others. */
  isAbsent = false;
  paused = false;
  readonly diskQueue: DiskQueue;
  crashMode: CrashMode = 'seeded';
  crashPoint: CrashPoint | undefined;
  /** The number of crash points of each kind that the node has passed in this run. */
  readonly passed: Record<CrashPoint['boundary'], number> = { fsync: 0, write: 0, send: 0 };
  origins = new Pending<Origin<Process>>();

  readonly #around: Surroundings<Process>;
  readonly #diskCalls: DiskCalls<Process>;
  /** The CPUs of the node and their queue. */
  readonly cpu: CpuQueue;
  #timers = new Pending<SimEvent>();
  /** The timers and RPC timeouts of this incarnation. */
  #alarms = new EventGroup();
  readonly #requests = new Map<number, Request>();
  #held: (() => void)[] = [];
  #nextToken = 1;
  #logLines = 0;
  #isRunning = false;
  /** The method whose handler is running. */
  serving: string | undefined;
  /** The call stack of the request that is being sent, if stacks are recorded. */
  site: { readonly stack?: string } | undefined;
  /** The trace index of the event that the node is handling. Meaningful only with a trace. */
  cause: number | undefined;
  /**
   * The node has passed its crash point, but its code is still running. Its effects are discarded.
   */
  #doomed = false;

  /** `startMs` is the initial reading of the wall clock. */
  constructor(
    id: NodeId,
    index: number,
    realm: NodeRealm,
    around: Surroundings<Process>,
    startMs: number,
  ) {
    this.id = id;
    this.index = index;
    this.realm = realm;
    this.#around = around;
    this.clock = new NodeClock(startMs);
    this.diskQueue = new DiskQueue(around.simulation, index);
    this.#diskCalls = new DiskCalls<Process>(this, around);
    this.cpu = new CpuQueue(around.simulation, { workers: 1 });
  }

  get host(): HostFunctions {
    return this;
  }

  get slot(): number {
    return this.index;
  }

  /** What part of the submission is running at this moment, if any. */
  get running(): string | undefined {
    if (!this.#isRunning) return undefined;
    return this.serving === undefined ? 'an event' : `its handler of ${this.serving}`;
  }

  boot(): void {
    if (this.up || this.off) return;
    this.up = true;
    this.paused = false;
    this.life++;
    const { simulation } = this.#around;
    this.bootedMs = simulation.nowMs;
    this.sentMs = undefined;
    const isFirst = this.life === 1;
    this.cause = this.#around.recorded;
    this.#around.mark({ kind: isFirst ? 'boot' : 'restart' }, this, this.life);
    this.#around.booted(this);
    if (this.#around.uptimesVary) {
      this.clock.uptimeMs =
        UPTIME_MS_MAX * keyed(simulation.seed, Choice.uptime, this.index, this.life, 0);
    }
    const randomSeed = keyedBits(simulation.seed, Choice.nodeRandom, this.index, this.life, 0) | 0;
    const before = this.#enter();
    const around = this.#around;
    this.realm.api.boot(this.id, around.peersOf(this.id), around.methodsOf(this.id), randomSeed);
    this.#leave(before);
  }

  crash(): void {
    if (!this.up) return;
    const { simulation } = this.#around;
    this.up = false;
    this.paused = false;
    this.#doomed = false;
    this.crashPoint = undefined;
    this.#alarms.isCancelled = true;
    this.#alarms = new EventGroup();
    this.#timers = new Pending();
    this.#requests.clear();
    this.origins = new Pending();
    this.#held = [];
    // Operations in flight may or may not have reached the disk, so they count as unsynced.
    for (const request of this.diskQueue.clear())
      if (this.crashMode !== 'lose') performUnsynced(this.disk, request);
    this.cpu.clear();
    const life = this.life * 64;
    const { lost, undone } = this.disk.crash(this.crashMode, (question) =>
      keyed(simulation.seed, Choice.tornWrite, this.index, life, question),
    );
    this.#around.mark({ kind: 'crash', lostOperations: lost, undoneNames: undone }, this, lost);
    this.#around.crashed(this);
  }

  /** Crashes the node and gives it an empty disk for its next boot. */
  wipe(): void {
    this.crash();
    this.disk = new SimDisk();
  }

  pause(): void {
    if (!this.up || this.paused) return;
    this.paused = true;
    this.#around.mark({ kind: 'pause' }, this, 0);
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    const held = this.#held;
    this.#around.mark({ kind: 'resume', waited: held.length }, this, held.length);
    this.#held = [];
    for (const event of held) this.#around.simulation.schedule(0, event);
  }

  /** Runs `event` if that incarnation is still up. A paused process runs it when it resumes. */
  deliver<T>(life: number, event: (subject: T) => void, subject: T): void {
    if (!this.up || this.life !== life) return;
    if (this.paused) {
      this.#hold(life, event, subject);
      return;
    }
    const before = this.#enter();
    event(subject);
    this.#leave(before);
  }

  #hold<T>(life: number, event: (subject: T) => void, subject: T): void {
    this.#held.push(() => this.deliver(life, event, subject));
  }

  /** Calls a method of the node now. Returns undefined if the node is down or paused. */
  invoke(method: string, args: readonly unknown[]): unknown {
    if (!this.up || this.paused) return undefined;
    // Calls without arguments are not traced: scenarios use them to poll after every event.
    if (args.length > 0) this.#tellCall(method, args);
    const before = this.#enter();
    const result = this.realm.api.invoke(method, JSON.stringify(args));
    this.#leave(before);
    return result;
  }

  request(method: string, args: readonly unknown[], done: (outcome: RequestOutcome) => void): void {
    if (!this.up || this.paused) return;
    const token = this.#nextToken++;
    this.#requests.set(token, { method, done });
    this.#tellCall(method, args, token);
    const before = this.#enter();
    this.realm.api.request(method, JSON.stringify(args), token);
    this.#leave(before);
  }

  #tellCall(method: string, args: readonly unknown[], call?: number): void {
    if (!this.#around.keepsTrace) return;
    this.cause = this.#around.recorded;
    this.#around.tell({ kind: 'call', called: { method, args }, call }, this);
  }

  inspect(mayRepeat = false): unknown {
    if (!this.up) return undefined;
    const { entries } = this.#around;
    const before = this.realm.attach(this);
    const state = this.realm.api.inspect(mayRepeat);
    // Drain its microtasks now, or they would run in another incarnation or another node.
    if (entries.underWay === 0) this.realm.drain();
    else if (before !== undefined && before !== this) {
      entries.haveNested = true;
      this.realm.attach(before);
    }
    return state;
  }

  addOrigin(origin: Origin<Process>): number {
    const token = this.#nextToken++;
    this.origins.add(token, origin);
    return token;
  }

  /** Starts the timeout of an RPC that this incarnation has sent. */
  startTimeout(call: Origin<Process>, timeoutMs: number): void {
    const delayUs = this.clock.toSimulationUs(timeoutMs);
    call.timeout = this.#around.simulation.schedule(delayUs, this.#callIsDue, call, this.#alarms);
  }

  readonly #callIsDue = (call: Origin<Process>) => this.deliver(this.life, this.#timeOut, call);

  readonly #timeOut = ({ callId, method, callee }: Origin<Process>): void => {
    if (this.#around.keepsTrace) {
      this.cause = this.#around.recorded;
      this.#around.tell({ kind: 'timeout', unanswered: { method, to: callee } }, this);
    }
    this.realm.api.timeOut(callId);
  };

  /** Prepares to run code of the submission. Returns the previous tenant, for `#leave`. */
  #enter(): Tenant | undefined {
    if (this.#isRunning) throw new Error(`${this.id} was entered while it ran ${this.running}`);
    this.#isRunning = true;
    const { entries } = this.#around;
    if (entries.underWay++ > 0) entries.haveNested = true;
    return this.realm.attach(this);
  }

  /** Runs the microtasks that the submission's code has left, and ends the step. */
  #leave(before: Tenant | undefined): void {
    this.realm.drain();
    if (--this.#around.entries.underWay > 0 && before !== undefined) this.realm.attach(before);
    this.#isRunning = false;
    this.serving = undefined;
    if (this.#doomed) this.crash();
    this.#around.stepped(this);
  }

  /** Counts a boundary, and returns true if it is the armed crash point. */
  passes(boundary: CrashPoint['boundary'], method = '', ending = ''): boolean {
    this.passed[boundary]++;
    const point = this.crashPoint;
    if (point === undefined || point.boundary !== boundary) return false;
    if (point.method !== undefined && point.method !== method + ending) return false;
    return --point.remaining <= 0;
  }

  // The rest implements `HostFunctions`, which the realm calls.

  wallMs(): number {
    return this.clock.wallMs(this.#around.simulation.nowUs);
  }

  monotonicMs(): number {
    return this.clock.monotonicMs(this.#around.simulation.nowUs);
  }

  send(peer: NodeId, method: string, args: unknown, callId: number, timeoutMs: number): string {
    if (this.#doomed) return '';
    // Omit the grader's frames, so that Node's stack limit counts only those of the submission.
    if (this.#around.keepsStacks) {
      this.site = {};
      Error.captureStackTrace(this.site, this.send);
    }
    const problem = this.#around.sendRequest(this, peer, method, args, callId, timeoutMs);
    this.site = undefined;
    if (problem === '' && this.passes('send', method)) this.#doomed = true;
    return problem;
  }

  reply(token: number, value: unknown): string {
    const origin = this.origins.take(token);
    if (origin === undefined || this.#doomed) return '';
    const problem = this.#around.sendReply(this, origin, value);
    if (problem === '' && this.passes('send', origin.method, '.reply')) this.#doomed = true;
    return problem;
  }

  emit(name: string, value: unknown): void {
    if (!this.#doomed) this.#around.emitted(this, name, value);
  }

  answer(token: number, ok: boolean, value: unknown, stack: string): void {
    const request = this.#requests.get(token);
    this.#requests.delete(token);
    if (this.#doomed || request === undefined) return;
    const answered = { method: request.method, ok, value };
    this.#around.tell({ kind: 'return', call: token, answered, cause: this.cause }, this);
    const where = this.#around.placeOf(stack);
    request.done(ok ? { ok, value } : { ok, error: String(value), where });
  }

  log(text: string): void {
    if (++this.#logLines > LOG_LINES_MAX) return;
    this.#around.mark({ kind: 'log', words: text }, this, text.length);
  }

  failed(kind: 'crash' | 'contract', doing: string, text: string, stack: string): void {
    if (!this.#doomed) this.#around.programFailed(this, kind, doing, text, stack);
  }

  work(operation: number, costMs: number): void {
    if (!this.#doomed) this.cpu.offer(costMs * 1000, this.#workIsDone, { operation, costMs });
  }

  readonly #workIsDone = (job: Work) => this.deliver(this.life, this.#finishWork, job);

  readonly #finishWork = ({ operation, costMs }: Work): void => {
    this.#around.mark({ kind: 'work', costMs }, this, operation);
    this.realm.api.workDone(operation);
  };

  setTimer(id: number, delayMs: number): void {
    if (this.#timers.size >= TIMERS_MAX) {
      const text = `more than ${TIMERS_MAX} timers are waiting`;
      this.#around.programFailed(this, 'contract', 'setTimeout', text, '');
      return;
    }
    const { simulation } = this.#around;
    const delayUs = this.clock.toSimulationUs(delayMs);
    this.#timers.add(id, simulation.schedule(delayUs, this.#timerIsDue, id, this.#alarms));
  }

  clearTimer(id: number): void {
    this.#timers.take(id)?.cancel();
  }

  readonly #timerIsDue = (id: number) => this.deliver(this.life, this.#fireTimer, id);

  readonly #fireTimer = (id: number): void => {
    this.#timers.take(id);
    this.cause = this.#around.recorded;
    this.#around.mark(TIMER, this, id);
    this.realm.api.fireTimer(id);
  };

  useDisk(operation: number, kind: string, file: string, data: string, size: number): void {
    if (!this.#doomed) this.#diskCalls.begin({ operation, kind, file, data, size });
  }
}
