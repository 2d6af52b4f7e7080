/**
 * Sequential specifications: what an object may answer if operations happen one at a time. A model
 * is about ten lines; the checkers do the rest. `step` gets each operation with what its client was
 * told, and returns the state of the object afterwards, or says that this answer was impossible.
 */
import type { Operation } from './history.ts';
import { appendLookAhead, type KvInput, type KvOutput, oneForAllUnseen } from './kv-search.ts';
import { Structure } from './value.ts';

export interface Model<State, Input, Output> {
  readonly name: string;
  readonly initial: State;
  /**
   * The state after the operation; undefined when `output` is impossible in `state`. When the
   * outcome is unknown, `output` is undefined: any answer is possible. Pure; never changes `state`.
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;
  /** Operations on different keys do not see each other, and are checked one key at a time. */
  key?(input: Input): string;
  /** The operation never changes the state. Makes checking fast; when in doubt, false. */
  isRead?(input: Input, output: Output | undefined): boolean;
  /**
   * The state afterwards is the same whatever it was before, and so is the answer. Makes histories with
   * operations of unknown outcome easy; when in doubt, false.
   */
  isBlind?(input: Input): boolean;
  /** The only state in which this answer is possible, if there is only one. */
  needs?(input: Input, output: Output | undefined): State | undefined;
  /**
   * The state after an operation that changes it, whatever it was before. Together with `needs`, this shows at once
   * that a state is gone for good. Undefined for one operation switches that off for the whole history.
   * With either of the two, a long history is explained from a moment at which its state is known.
   */
  leaves?(input: Input, output: Output | undefined): State | undefined;
  /**
   * Necessary conditions for the rest of a history: prepared once for its operations, in the order of their
   * calls, then checked in many states. Makes hard histories of appends easy.
   */
  lookAhead?(operations: readonly Operation<Input, Output>[]): LookAhead<State> | undefined;
  /**
   * Prepared once for the operations of a history: gives one state for all those that they cannot tell apart, not
   * even after further steps.
   */
  representative?(
    operations: readonly Operation<Input, Output>[],
  ): ((state: State) => State) | undefined;
  /** `get x → 3`, for messages. */
  describe(input: Input, output: Output | undefined): string;
  /** The value that the operation leaves behind, if its input says so; for explanations. */
  written?(input: Input): string | undefined;
  /** The value that a successful read saw; for explanations. */
  seen?(input: Input, output: Output | undefined): string | undefined;
  /** It behaves exactly as `growOnlySet`, whose linearizability can be decided without a search. */
  readonly isGrowingSet?: true;
}

/**
 * False when the operations that are left cannot be placed from `state`. `isPlaced(i)` tells which
 * are already placed. `blame(i)` may be told of one that has become impossible: explanations begin there.
 */
export type LookAhead<State> = (
  state: State,
  isPlaced: (operation: number) => boolean,
  blame?: (operation: number) => void,
) => boolean;

const text = (value: unknown): string =>
  typeof value === 'string' || value instanceof Structure
    ? `${value}`
    : (JSON.stringify(value) ?? 'nothing');

// ── Registers ───────────────────────────────────────────────────────────────────────────────────

export type RegisterInput<Value> =
  | { readonly kind: 'read' }
  | { readonly kind: 'write'; readonly value: Value }
  | { readonly kind: 'cas'; readonly from: Value; readonly to: Value };

/** Of a read: the value. Of a compare-and-set: whether it was done. */
export type RegisterOutput<Value> = Value | boolean | undefined;

/** One register with read, write, and compare-and-set. */
export function casRegister<Value>(
  initial: Value,
): Model<Value, RegisterInput<Value>, { readonly value: Value } | { readonly done: boolean }> {
  return {
    name: 'register',
    initial,
    step(state, input, output) {
      if (input.kind === 'write') return input.value;
      if (input.kind === 'read') {
        const isRight = output === undefined || ('value' in output && output.value === state);
        return isRight ? state : undefined;
      }
      const done = state === input.from;
      if (output !== undefined && (!('done' in output) || output.done !== done)) return undefined;
      return done ? input.to : state;
    },
    isRead: (input, output) =>
      input.kind === 'read' ||
      (input.kind === 'cas' && output !== undefined && 'done' in output && !output.done),
    isBlind: (input) => input.kind === 'write',
    needs(input, output) {
      if (output === undefined) return undefined;
      if (input.kind === 'read') return 'value' in output ? output.value : undefined;
      return input.kind === 'cas' && 'done' in output && output.done ? input.from : undefined;
    },
    leaves(input) {
      if (input.kind === 'read') return undefined;
      return input.kind === 'write' ? input.value : input.to;
    },
    describe(input, output) {
      if (input.kind === 'write') return `write ${text(input.value)}`;
      if (input.kind === 'read') {
        return `read → ${output && 'value' in output ? text(output.value) : '?'}`;
      }
      const came = output && 'done' in output ? (output.done ? 'done' : 'refused') : '?';
      return `change ${text(input.from)} to ${text(input.to)} → ${came}`;
    },
    written(input) {
      if (input.kind === 'read') return undefined;
      return text(input.kind === 'write' ? input.value : input.to);
    },
    seen: (input, output) =>
      input.kind === 'read' && output && 'value' in output ? text(output.value) : undefined,
  };
}

// ── Key-value stores ────────────────────────────────────────────────────────────────────────────

export type { KvInput, KvOutput };

/** Put, append, get and compare-and-set on keys; a key that was never written is ''. */
export const kv: Model<string, KvInput, KvOutput> = {
  name: 'kv',
  initial: '',
  key: (input) => input.key,
  step(state, input, output) {
    switch (input.kind) {
      case 'put':
        return input.value;
      case 'append':
        return state + input.value;
      case 'get':
        return output === undefined || output.value === state ? state : undefined;
      case 'cas': {
        const done = state === input.from;
        if (output !== undefined && output.done !== done) return undefined;
        return done ? input.to : state;
      }
    }
  },
  isRead: (input, output) =>
    input.kind === 'get' || (input.kind === 'cas' && output !== undefined && output.done === false),
  isBlind: (input) => input.kind === 'put',
  needs(input, output) {
    if (input.kind === 'get') return output?.value;
    return input.kind === 'cas' && output?.done ? input.from : undefined;
  },
  leaves(input) {
    if (input.kind === 'put') return input.value;
    return input.kind === 'cas' ? input.to : undefined;
  },
  lookAhead: appendLookAhead,
  representative: oneForAllUnseen,
  describe(input, output) {
    switch (input.kind) {
      case 'get':
        return `get ${input.key} → ${output === undefined ? '?' : JSON.stringify(output.value)}`;
      case 'cas': {
        const came = output?.done === undefined ? '?' : output.done ? 'done' : 'refused';
        return `change ${input.key} from ${input.from || '""'} to ${input.to || '""'} → ${came}`;
      }
      default:
        return `${input.kind} ${input.key} ${JSON.stringify(input.value)}`;
    }
  },
  written(input) {
    if (input.kind === 'put') return input.value;
    return input.kind === 'cas' ? input.to : undefined;
  },
  seen: (input, output) => (input.kind === 'get' ? output?.value : undefined),
};

export type VersionedKvInput =
  | { readonly kind: 'get'; readonly key: string }
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly value: string;
      readonly version: number;
    };

export type VersionedKvOutput =
  | { readonly ok: true; readonly value?: string; readonly version: number }
  | { readonly ok: false; readonly error: string };

/** A key's value and version; version 0 is a key that was never written. */
interface Versioned {
  readonly value: string;
  readonly version: number;
}

/**
 * A put takes effect if it names the present version. Errors: `no-key` for a key that was never written,
 * `version` for another version.
 */
export const versionedKv: Model<Versioned, VersionedKvInput, VersionedKvOutput> = {
  name: 'versioned kv',
  initial: { value: '', version: 0 },
  key: (input) => input.key,
  step(state, input, output) {
    if (input.kind === 'get') {
      if (output === undefined) return state;
      if (!output.ok) return state.version === 0 && output.error === 'no-key' ? state : undefined;
      return output.version === state.version && output.value === state.value ? state : undefined;
    }
    const isDone = input.version === state.version;
    if (output !== undefined && output.ok !== isDone) return undefined;
    if (isDone) {
      if (output?.ok && output.version !== state.version + 1) return undefined;
      return { value: input.value, version: state.version + 1 };
    }
    if (output === undefined || output.ok) return state;
    return output.error === (state.version === 0 ? 'no-key' : 'version') ? state : undefined;
  },
  isRead: (input, output) => input.kind === 'get' || output?.ok === false,
  needs(input, output) {
    if (input.kind !== 'get' || output === undefined) return undefined;
    if (!output.ok) return output.error === 'no-key' ? versionedKv.initial : undefined;
    return { value: output.value ?? '', version: output.version };
  },
  leaves(input) {
    return input.kind === 'put' ? { value: input.value, version: input.version + 1 } : undefined;
  },
  describe(input, output) {
    const came =
      output === undefined
        ? '?'
        : output.ok
          ? `${output.value === undefined ? 'ok, now' : `${output.value} at`} version ${output.version}`
          : `"${output.error}"`;
    return input.kind === 'get'
      ? `get ${input.key} → ${came}`
      : `put ${input.key}=${input.value} at version ${input.version} → ${came}`;
  },
  written: (input) => (input.kind === 'put' ? input.value : undefined),
  seen: (input, output) => (input.kind === 'get' && output?.ok ? output.value : undefined),
};

// ── Locks ───────────────────────────────────────────────────────────────────────────────────────

export interface LockInput {
  readonly kind: 'acquire' | 'release';
  /** Who; the same for all in a lock without owners. */
  readonly owner: string;
}

/** A lock: acquire is possible while it is free, release only by its owner. */
export const mutex: Model<string | null, LockInput, unknown> = {
  name: 'mutex',
  initial: null,
  step(state, { kind, owner }) {
    if (kind === 'acquire') return state === null ? owner : undefined;
    return state === owner ? null : undefined;
  },
  leaves: ({ kind, owner }) => (kind === 'acquire' ? owner : null),
  describe: ({ kind, owner }) => `${kind} by ${owner}`,
};

/** A lock with fencing tokens: each acquire is answered with a higher token than all before. */
export const fencedLock: Model<
  { readonly owner: string | null; readonly token: number },
  LockInput,
  { readonly token: number }
> = {
  name: 'fenced lock',
  initial: { owner: null, token: 0 },
  step(state, { kind, owner }, output) {
    if (kind === 'release') return state.owner === owner ? { ...state, owner: null } : undefined;
    if (state.owner !== null) return undefined;
    const token = output?.token ?? state.token;
    return output === undefined || token > state.token ? { owner, token } : undefined;
  },
  leaves: ({ kind, owner }, output) =>
    kind === 'acquire' && output !== undefined ? { owner, token: output.token } : undefined,
  describe: ({ kind, owner }, output) =>
    kind === 'acquire'
      ? `acquire by ${owner} → token ${output?.token ?? '?'}`
      : `release by ${owner}`,
};

// ── Collections ─────────────────────────────────────────────────────────────────────────────────

export type QueueInput =
  | { readonly kind: 'enqueue'; readonly value: string }
  | { readonly kind: 'dequeue' };

/** A first-in-first-out queue; a dequeue of an empty one is answered with null. */
export const queue: Model<readonly string[], QueueInput, { readonly value: string | null }> = {
  name: 'queue',
  initial: [],
  step(state, input, output) {
    if (input.kind === 'enqueue') return [...state, input.value];
    const [first = null, ...rest] = state;
    return output === undefined || output.value === first ? rest : undefined;
  },
  isRead: (input, output) => input.kind === 'dequeue' && output?.value === null,
  needs: (input, output) => (input.kind === 'dequeue' && output?.value === null ? [] : undefined),
  describe: (input, output) =>
    input.kind === 'enqueue'
      ? `enqueue ${input.value}`
      : `dequeue → ${output === undefined ? '?' : (output.value ?? 'empty')}`,
};

export type CounterInput =
  | { readonly kind: 'add'; readonly by: number }
  | { readonly kind: 'read' };

/** A counter that begins at 0. */
export const counter: Model<number, CounterInput, { readonly value: number }> = {
  name: 'counter',
  initial: 0,
  step(state, input, output) {
    if (input.kind === 'add') return state + input.by;
    return output === undefined || output.value === state ? state : undefined;
  },
  isRead: (input) => input.kind === 'read',
  needs: (input, output) => (input.kind === 'read' ? output?.value : undefined),
  describe: (input, output) =>
    input.kind === 'add' ? `add ${input.by}` : `read → ${output?.value ?? '?'}`,
};

export type SetInput = { readonly kind: 'add'; readonly value: string } | { readonly kind: 'read' };

/** A set that only grows; a read is answered with its elements, in any order. */
export const growOnlySet: Model<
  readonly string[],
  SetInput,
  { readonly values: readonly string[] }
> = {
  name: 'set',
  initial: [],
  step(state, input, output) {
    if (input.kind === 'add') {
      return state.includes(input.value) ? state : [...state, input.value].sort();
    }
    if (output === undefined) return state;
    // The state holds nothing twice; an answer that does is as long as another set.
    const isSame =
      output.values.length === state.length && state.every((v) => output.values.includes(v));
    return isSame ? state : undefined;
  },
  isRead: (input) => input.kind === 'read',
  describe: (input, output) =>
    input.kind === 'add' ? `add ${input.value}` : `read → {${output?.values.join(', ') ?? '?'}}`,
};

/** Several registers, read and written together: an operation is a list of reads and writes. */
export type MultiRegisterInput = readonly (
  | { readonly kind: 'read'; readonly key: string }
  | { readonly kind: 'write'; readonly key: string; readonly value: unknown }
)[];

export function multiRegister(
  initial: Readonly<Record<string, unknown>>,
): Model<Readonly<Record<string, unknown>>, MultiRegisterInput, readonly unknown[]> {
  return {
    name: 'multi-register',
    initial,
    step(state, input, output) {
      let now = state;
      for (const [i, part] of input.entries()) {
        if (part.kind === 'write') now = { ...now, [part.key]: part.value };
        else if (output !== undefined && output[i] !== now[part.key]) return undefined;
      }
      return now;
    },
    isRead: (input) => input.every((part) => part.kind === 'read'),
    describe: (input, output) =>
      input
        .map((part, i) =>
          part.kind === 'read'
            ? `read ${part.key} → ${text(output?.[i])}`
            : `write ${part.key}=${text(part.value)}`,
        )
        .join(', '),
  };
}
