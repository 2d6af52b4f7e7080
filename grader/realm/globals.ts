/**
 * The globals of a realm: virtual timers, clocks, randomness and the console. Only the pure
 * built-ins remain, and nothing that gives access to real time, real randomness or shared memory.
 * Everything is then frozen, so that no state survives outside a node.
 */
import { PendingMap } from '../sim/pending-map.ts';

export interface GlobalsHost {
  wallMs(): number;
  monotonicMs(): number;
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
  use(timers: TimerSet): void;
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

interface Timer {
  readonly run: () => unknown;
  readonly delayMs: number;
  readonly repeats: boolean;
}

/** The timers of one incarnation. */
export interface TimerSet {
  readonly waiting: PendingMap<Timer>;
  nextId: number;
}

export function installGlobals(host: GlobalsHost): Timers {
  let timers: TimerSet = createTimerSet(1);

  /** The handle that setTimeout returns. It converts to a number, and mimics Node's `Timeout`. */
  class Timeout {
    #id: number;
    readonly #timer: Timer;
    constructor(timer: Timer) {
      this.#timer = timer;
      this.#id = start(timer);
    }
    get id(): number {
      return this.#id;
    }
    ref(): this {
      return this;
    }
    unref(): this {
      return this;
    }
    hasRef(): boolean {
      return true;
    }
    refresh(): this {
      stop(this.#id);
      this.#id = start(this.#timer);
      return this;
    }
    [Symbol.toPrimitive](): number {
      return this.#id;
    }
  }

  function start(timer: Timer): number {
    const id = timers.nextId++;
    timers.waiting.add(id, timer);
    host.setTimer(id, timer.delayMs);
    // The run has already failed. Throw, or a loop that sets timers would exhaust the memory.
    if (timers.waiting.size > TIMERS_MAX) {
      throw new RangeError(`more than ${TIMERS_MAX} timers are waiting`);
    }
    return id;
  }

  function stop(id: number): void {
    if (timers.waiting.take(id)) host.clearTimer(id);
  }

  /** Normalizes a delay as Node does: anything but a number in 1 … 2^31-1 becomes 1. */
  function delayOf(delay: unknown): number {
    const ms = Number(delay);
    return ms >= 1 && ms <= DELAY_MS_MAX ? ms : 1;
  }

  function makeTimer(name: string, repeats: boolean) {
    return (callback: unknown, delay?: unknown, ...args: unknown[]): Timeout => {
      if (typeof callback !== 'function') {
        throw new TypeError(`${name}: the callback must be a function, not ${typeof callback}`);
      }
      const run = args.length === 0 ? callback : () => callback(...args);
      return new Timeout({ run: run as () => unknown, delayMs: delayOf(delay), repeats });
    };
  }

  function clear(timer: unknown): void {
    if (timer instanceof Timeout) stop(timer.id);
    else if (typeof timer === 'number') stop(timer);
  }

  const log = (...values: unknown[]) => host.log(format(values));
  const globals = {
    setTimeout: makeTimer('setTimeout', false),
    setInterval: makeTimer('setInterval', true),
    setImmediate: (callback: unknown, ...args: unknown[]) =>
      makeTimer('setImmediate', false)(callback, 0, ...args),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    queueMicrotask(callback: () => unknown) {
      Promise.resolve().then(() => host.runGuarded('a microtask', callback));
    },
    performance: Object.freeze({ now: () => host.monotonicMs() }),
    console: Object.freeze({ log, info: log, debug: log, warn: log, error: log, trace: log }),
    crypto: Object.freeze({
      randomUUID() {
        const hex = (digits: number) =>
          Math.floor(host.random() * 16 ** digits)
            .toString(16)
            .padStart(digits, '0');
        return `${hex(8)}-${hex(4)}-4${hex(3)}-8${hex(3)}-${hex(8)}${hex(4)}`;
      },
      getRandomValues(array: ArrayBufferView) {
        const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
        for (let i = 0; i < bytes.length; i++) bytes[i] = Math.floor(host.random() * 256);
        return array;
      },
    }),
    Date: virtualDate(host),
    Math: virtualMath(host),
  };
  define(globals);

  return {
    fire(id) {
      const timer = timers.waiting.take(id);
      if (timer === undefined) return;
      if (timer.repeats) {
        timers.waiting.add(id, timer);
        host.setTimer(id, timer.delayMs);
      }
      host.runGuarded('a timer', timer.run);
    },
    createSet: createTimerSet,
    use(timerSet) {
      timers = timerSet;
    },
    log,
    globals: Object.keys(globals),
    Timeout,
  };
}

function createTimerSet(firstId: number): TimerSet {
  return { waiting: new PendingMap(), nextId: firstId };
}

function define(members: Record<string, unknown>): void {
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
  VirtualDate.prototype = BuiltinDate.prototype;
  VirtualDate.now = () => Math.floor(host.wallMs());
  VirtualDate.parse = BuiltinDate.parse;
  VirtualDate.UTC = BuiltinDate.UTC;
  Object.defineProperty(VirtualDate, 'name', { value: 'Date' });
  BuiltinDate.prototype.constructor = VirtualDate as unknown as DateConstructor;
  return VirtualDate;
}

function format(values: readonly unknown[]): string {
  let text = '';
  for (const value of values) {
    text += `${text === '' ? '' : ' '}${formatValue(value)}`;
    if (text.length > 2000) return `${text.slice(0, 2000)} …`;
  }
  return text;
}

function formatValue(value: unknown): string {
  try {
    if (typeof value === 'string') return value;
    if (value instanceof Error) return `${value.name}: ${value.message}`;
    if (value instanceof Map) return `Map ${JSON.stringify([...value])}`;
    if (value instanceof Set) return `Set ${JSON.stringify([...value])}`;
    return typeof value === 'object' ? (JSON.stringify(value) ?? 'undefined') : String(value);
  } catch {
    return '(unprintable)';
  }
}

/**
 * The built-in globals that a node may use. All others are deleted, including any that a later V8
 * adds. This excludes real time (`Temporal`), garbage collection (`WeakRef`), shared memory
 * (`Atomics`) and locales (`Intl`).
 */
const ALLOWED_GLOBALS = new Set(
  `Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean String Symbol Date
  Promise RegExp Error AggregateError EvalError RangeError ReferenceError SyntaxError TypeError URIError
  SuppressedError globalThis JSON Math ArrayBuffer DataView Uint8Array Int8Array Uint16Array Int16Array
  Uint32Array Int32Array BigUint64Array BigInt64Array Uint8ClampedArray Float16Array Float32Array
  Float64Array Map BigInt Set Iterator WeakMap WeakSet Proxy Reflect DisposableStack AsyncDisposableStack
  decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape isFinite isNaN`.split(
    /\s+/,
  ),
);

const ALLOWED_REGEXP_STATICS = new Set(['length', 'name', 'prototype', 'escape']);

/**
 * Deletes and freezes globals. `api` lists the other objects that nodes can reach, to freeze too.
 */
export function hardenGlobals(
  { globals: installed, Timeout }: Timers,
  api: readonly object[],
): void {
  const globals = globalThis as Record<string, unknown>;
  for (const name of Reflect.ownKeys(globals))
    if (!ALLOWED_GLOBALS.has(name as string) && !installed.includes(name as string))
      Reflect.deleteProperty(globals, name);
  // This method would give access to `Temporal`.
  Reflect.deleteProperty(Date.prototype, 'toTemporalInstant');
  for (const type of [Date, Number, BigInt, Array, String]) {
    const prototype = type.prototype as unknown as Record<string, unknown>;
    for (const name of Object.getOwnPropertyNames(prototype)) {
      if (name.startsWith('toLocale')) prototype[name] = prototype.toString;
      if (name === 'localeCompare') prototype[name] = compareStrings;
    }
  }
  // `RegExp.$1` and the like hold the last match of any node, even across a crash.
  for (const name of Object.getOwnPropertyNames(RegExp))
    if (!ALLOWED_REGEXP_STATICS.has(name)) Reflect.deleteProperty(RegExp, name);
  Error.stackTraceLimit = 30;
  (Error as { prepareStackTrace?: unknown }).prepareStackTrace = formatStack;
  allowOverrides();
  freezeAll([globalThis, ...hiddenIntrinsics(), Timeout, ...api]);
}

/**
 * Formats a stack trace. Node's own formatter throws a host error if the name of the error is not a
 * string, and that host error would be a way out of the realm.
 */
function formatStack(error: unknown, sites: readonly unknown[]): string {
  let text = '';
  try {
    const { name, message } = error as Error;
    text = `${name}: ${message}`;
  } catch {}
  try {
    for (const site of sites) text += `\n    at ${site}`;
  } catch {}
  return text;
}

function compareStrings(this: unknown, other: unknown): number {
  const a = String(this);
  const b = String(other);
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Works around the override mistake: a frozen prototype forbids assigning a property of the same
 * name on objects that inherit from it, as in `this.name = …` in a subclass of Error. Accessors
 * that define an own property keep such code working.
 */
function allowOverrides(): void {
  const errors = [Error, TypeError, RangeError, SyntaxError, ReferenceError, EvalError, URIError];
  const holders: [object, string[]][] = [
    [Object.prototype, ['toString', 'valueOf', 'constructor', 'toLocaleString', 'hasOwnProperty']],
    [Function.prototype, ['toString', 'name']],
    [Array.prototype, ['toString']],
    ...errors.map((type): [object, string[]] => [type.prototype, ['name', 'message', 'toString']]),
  ];
  for (const [holder, names] of holders) {
    for (const name of names) {
      const { value, writable } = Object.getOwnPropertyDescriptor(holder, name) ?? {};
      if (value === undefined || writable !== true) continue;
      Object.defineProperty(holder, name, {
        get: () => value,
        set(this: object, ownValue: unknown) {
          Object.defineProperty(this, name, {
            value: ownValue,
            writable: true,
            enumerable: true,
            configurable: true,
          });
        },
        enumerable: false,
        configurable: false,
      });
    }
  }
}

/** Returns the intrinsics that have no global name but are shared by all code in the realm. */
function hiddenIntrinsics(): unknown[] {
  const samples: unknown[] = [
    async () => {},
    function* () {},
    async function* () {},
    [][Symbol.iterator](),
    new Map().entries(),
    new Set().values(),
    ''[Symbol.iterator](),
    /x/g[Symbol.matchAll]('x'),
    Uint8Array,
  ];
  // The `Iterator` global exists only since Node 22.
  const { Iterator } = globalThis as {
    Iterator?: { from(it: object): { map(f: object): object } };
  };
  if (Iterator) samples.push(Iterator.from({ next() {} }), Iterator.from([]).map(String));
  return samples.map(Object.getPrototypeOf);
}

const frozen = new Set<object>();

/** Freezes the roots, and everything that can be reached from them. */
export function freezeAll(roots: readonly unknown[]): void {
  const waiting = [...roots];
  while (waiting.length > 0) {
    const value = waiting.pop();
    if ((typeof value !== 'object' && typeof value !== 'function') || value === null) continue;
    if (frozen.has(value)) continue;
    frozen.add(value);
    for (const key of Reflect.ownKeys(value)) {
      const property = Object.getOwnPropertyDescriptor(value, key);
      waiting.push(property?.value, property?.get, property?.set);
    }
    waiting.push(Object.getPrototypeOf(value));
    if (ArrayBuffer.isView(value)) continue;
    Object.freeze(value);
  }
}
