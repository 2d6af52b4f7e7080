/**
 * The simulated globals of a realm: timers, clocks, randomness and the console. They behave as
 * Node's do, which `globals.test.ts` checks; what is not simulated does not exist.
 */
import { PendingMap } from '../sim/pending-map.ts';
import { createConsole, formatLogLine } from './console.ts';
import { createCrypto } from './crypto.ts';

export interface GlobalsHost {
  wallMs(): number;
  monotonicMs(): number;
  /** The wall-clock time at which the monotonic clock showed 0, as it was known at the boot. */
  timeOriginMs(): number;
  setTimer(id: number, delayMs: number): void;
  clearTimer(id: number): void;
  log(text: string): void;
  random(): number;
  runGuarded(activity: string, run: () => unknown): void;
}

export interface Timers {
  fire(id: number): void;
  /** Creates the empty timer set of a new incarnation. Its first timer gets the id `firstId`. */
  createSet(firstId: number): TimerSet;
  /** Selects the set in which timers are created and fired from now on. */
  selectSet(timers: TimerSet): void;
  /** The implementation of `console.log`. */
  log(...values: unknown[]): void;
  /** The names of the globals that were installed. */
  readonly globals: readonly string[];
  /** The class of timer handles. Nodes can reach it, so it must be frozen. */
  readonly Timeout: object;
}

const DELAY_MS_MAX = 2 ** 31 - 1;
/** The limit on pending timers per node, far above what a correct program needs. */
export const TIMERS_MAX = 20_000;

/** The method that `using` calls. Where V8 has no symbol for it, esbuild uses this one. */
const DISPOSE: symbol = Symbol.dispose ?? Symbol.for('Symbol.dispose');

type Callback = (...args: unknown[]) => unknown;

interface TimerOptions extends Pick<Timer, 'delayMs' | 'repeats'> {
  readonly args: readonly unknown[];
}

interface Timer {
  readonly run: () => unknown;
  readonly delayMs: number;
  readonly repeats: boolean;
  /** A timer that was cleared cannot be refreshed. */
  isCleared: boolean;
}

/** The timers of one incarnation. */
export interface TimerSet {
  readonly pending: PendingMap<Timer>;
  nextId: number;
}

export function installGlobals(host: GlobalsHost): Timers {
  let timers: TimerSet = createTimerSet(1);

  /** The handle that setTimeout returns. It converts to a number, and mimics Node's `Timeout`. */
  class Timeout {
    readonly #id = timers.nextId++;
    readonly #timer: Timer;
    #hasRef = true;
    constructor(callback: Callback, { args, delayMs, repeats }: TimerOptions) {
      const run = () => Reflect.apply(callback, this, args);
      this.#timer = { run, delayMs, repeats, isCleared: false };
      start(this.#id, this.#timer);
    }
    get id(): number {
      return this.#id;
    }
    ref(): this {
      this.#hasRef = true;
      return this;
    }
    unref(): this {
      this.#hasRef = false;
      return this;
    }
    hasRef(): boolean {
      return this.#hasRef;
    }
    refresh(): this {
      if (this.#timer.isCleared) return this;
      stop(this.#id);
      start(this.#id, this.#timer);
      return this;
    }
    close(): this {
      this.#timer.isCleared = true;
      stop(this.#id);
      return this;
    }
    [DISPOSE](): void {
      this.close();
    }
    [Symbol.toPrimitive](): number {
      return this.#id;
    }
  }

  function start(id: number, timer: Timer): void {
    timers.pending.add(id, timer);
    host.setTimer(id, timer.delayMs);
    // The run has already failed. Throw, or a loop that sets timers would exhaust the memory.
    if (timers.pending.size > TIMERS_MAX) {
      throw new RangeError(`more than ${TIMERS_MAX} timers are waiting`);
    }
  }

  function stop(id: number): Timer | undefined {
    const timer = timers.pending.take(id);
    if (timer !== undefined) host.clearTimer(id);
    return timer;
  }

  function createTimerSetter(name: string, repeats: boolean) {
    return (callback: unknown, delay?: unknown, ...args: unknown[]): Timeout => {
      assertCallback(name, callback);
      return new Timeout(callback, { args, delayMs: delayOf(delay), repeats });
    };
  }

  function clear(handle: unknown): void {
    if (handle instanceof Timeout) handle.close();
    else if (typeof handle === 'number' || typeof handle === 'string') {
      const timer = stop(Number(handle));
      if (timer !== undefined) timer.isCleared = true;
    }
  }

  const log = (...values: unknown[]) => host.log(formatLogLine(values));
  const globals = {
    setTimeout: createTimerSetter('setTimeout', false),
    setInterval: createTimerSetter('setInterval', true),
    setImmediate: (callback: unknown, ...args: unknown[]) =>
      createTimerSetter('setImmediate', false)(callback, 0, ...args),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    queueMicrotask(callback: unknown) {
      assertCallback('queueMicrotask', callback);
      Promise.resolve().then(() => host.runGuarded('a microtask', callback));
    },
    performance: {
      now: () => host.monotonicMs(),
      get timeOrigin() {
        return host.timeOriginMs();
      },
    },
    console: createConsole(log),
    crypto: createCrypto(host.random),
    Date: virtualDate(host),
    Math: virtualMath(host),
  };
  defineGlobals(globals);

  return {
    fire(id) {
      const timer = timers.pending.take(id);
      if (timer === undefined) return;
      if (timer.repeats) {
        timers.pending.add(id, timer);
        host.setTimer(id, timer.delayMs);
      }
      host.runGuarded('a timer', timer.run);
    },
    createSet: createTimerSet,
    selectSet(timerSet) {
      timers = timerSet;
    },
    log,
    globals: Object.keys(globals),
    Timeout,
  };
}

function assertCallback(name: string, callback: unknown): asserts callback is Callback {
  if (typeof callback !== 'function')
    throw new TypeError(`${name}: the callback must be a function, not ${typeof callback}`);
}

/**
 * Normalizes a delay as Node does: anything but a number in 1 … 2^31-1 becomes 1. Unlike Node it
 * keeps fractions, as virtual time has microseconds.
 */
function delayOf(delay: unknown): number {
  if (typeof delay === 'bigint') throw new TypeError('a delay must be a number, not a bigint');
  const ms = Number(delay);
  return ms >= 1 && ms <= DELAY_MS_MAX ? ms : 1;
}

function createTimerSet(firstId: number): TimerSet {
  return { pending: new PendingMap(), nextId: firstId };
}

function defineGlobals(members: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(members)) {
    Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
  }
}

/**
 * Copies `Math`, because V8 stops inlining `Math.min` and the like once the built-in is modified.
 */
function virtualMath(host: GlobalsHost): unknown {
  const members = Object.getOwnPropertyDescriptors(Math);
  return Object.defineProperties({}, { ...members, random: { value: host.random } });
}

/** A `Date` that reads the node's wall clock; everything else is the built-in. */
function virtualDate(host: GlobalsHost): unknown {
  const BuiltinDate = Date;
  function VirtualDate(this: unknown, ...args: unknown[]): unknown {
    if (new.target === undefined) return new BuiltinDate(host.wallMs()).toString();
    return Reflect.construct(
      BuiltinDate,
      args.length === 0 ? [Math.floor(host.wallMs())] : args,
      new.target,
    );
  }
  const now = () => Math.floor(host.wallMs());
  const members = Object.getOwnPropertyDescriptors(BuiltinDate);
  Object.defineProperties(VirtualDate, { ...members, now: { value: now } });
  BuiltinDate.prototype.constructor = VirtualDate as unknown as DateConstructor;
  return VirtualDate;
}
