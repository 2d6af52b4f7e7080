/**
 * Sequential specifications: how an object behaves when operations run one at a time. A model takes
 * about ten lines, and the checkers do the rest. As in Porcupine, `step` gets a state, an input and
 * an output, and returns the next state or rejects the output.
 */
import type { Operation } from './history.ts';
import {
  appendLookAhead,
  type KvInput,
  type KvOutput,
  mergeUnobservedValues,
} from './linearizability/kv-pruning.ts';
import { CompositeValue } from './value.ts';

/** The sequential specification of an object. */
export interface Model<State, Input, Output> {
  readonly name: string;
  readonly initial: State;
  /**
   * Returns the state after the operation, or undefined if `output` is illegal in `state`. For an
   * indeterminate operation `output` is undefined, and any output is allowed. Must be pure.
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;
  /**
   * Partitions the history. Operations on different keys are independent, and checked separately.
   */
  key?(input: Input): string;
  /** Whether the operation never changes the state. Speeds up the search; when in doubt, false. */
  isRead?(input: Input, output: Output | undefined): boolean;
  /**
   * Whether the operation is a blind write: neither its output nor the next state depends on the
   * current state. Speeds up histories with indeterminate operations; when in doubt, false.
   */
  isBlind?(input: Input): boolean;
  /** The state that this output requires, if it is legal in exactly one. */
  needs?(input: Input, output: Output | undefined): State | undefined;
  /**
   * The state that a mutating operation produces, if that does not depend on the previous state.
   * With `needs`, this lets the search prune as soon as a required state has become unreachable.
   * Returning undefined for one operation turns that pruning off for the whole history. Either
   * method also lets the explanation of a long history start at a point where the state is known.
   */
  leaves?(input: Input, output: Output | undefined): State | undefined;
  /**
   * Builds a test of necessary conditions for the rest of a history. It is called once with the
   * operations in call order, and the test then runs in many states. Makes histories with many
   * concurrent appends tractable.
   */
  lookAhead?(operations: readonly Operation<Input, Output>[]): LookAhead<State> | undefined;
  /**
   * Builds a function that maps equivalent states to one representative. States are equivalent if
   * these operations cannot distinguish them, even after further steps.
   */
  representative?(
    operations: readonly Operation<Input, Output>[],
  ): ((state: State) => State) | undefined;
  /** Formats an operation for messages, such as `get x → 3`. */
  describe(input: Input, output: Output | undefined): string;
  /** The value that the operation writes, if its input determines it. Used in explanations. */
  written?(input: Input): string | undefined;
  /** The value that a successful read returned. Used in explanations. */
  seen?(input: Input, output: Output | undefined): string | undefined;
  /** The model behaves exactly like `growOnlySet`, which is checked without a search. */
  readonly isGrowingSet?: true;
}

/**
 * Returns false if the remaining operations cannot be linearized from `state`. `isLinearized(i)`
 * says which ones already are. It may call `blame(i)` with an operation that has become impossible;
 * the explanation starts there.
 */
export type LookAhead<State> = (
  state: State,
  isLinearized: (operation: number) => boolean,
  blame?: (operation: number) => void,
) => boolean;

const formatValue = (value: unknown): string =>
  typeof value === 'string' || value instanceof CompositeValue
    ? `${value}`
    : (JSON.stringify(value) ?? 'nothing');

// ── Registers ───────────────────────────────────────────────────────────────────────────────────

export type RegisterInput<Value> =
  | { readonly kind: 'read' }
  | { readonly kind: 'write'; readonly value: Value }
  | { readonly kind: 'cas'; readonly from: Value; readonly to: Value };

/** A read returns the value, and a compare-and-set returns whether it succeeded. */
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
      if (input.kind === 'write') return `write ${formatValue(input.value)}`;
      if (input.kind === 'read') {
        return `read → ${output && 'value' in output ? formatValue(output.value) : '?'}`;
      }
      const result = output && 'done' in output ? (output.done ? 'done' : 'refused') : '?';
      return `change ${formatValue(input.from)} to ${formatValue(input.to)} → ${result}`;
    },
    written(input) {
      if (input.kind === 'read') return undefined;
      return formatValue(input.kind === 'write' ? input.value : input.to);
    },
    seen: (input, output) =>
      input.kind === 'read' && output && 'value' in output ? formatValue(output.value) : undefined,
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
  representative: mergeUnobservedValues,
  describe(input, output) {
    switch (input.kind) {
      case 'get':
        return `get ${input.key} → ${output === undefined ? '?' : JSON.stringify(output.value)}`;
      case 'cas': {
        const result = output?.done === undefined ? '?' : output.done ? 'done' : 'refused';
        return `change ${input.key} from ${input.from || '""'} to ${input.to || '""'} → ${result}`;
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
 * A put succeeds if it names the current version. The error is `no-key` for a key that was never
 * written, and `version` for a version mismatch.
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
    const result =
      output === undefined
        ? '?'
        : output.ok
          ? `${output.value === undefined ? 'ok, now' : `${output.value} at`} version ${output.version}`
          : `"${output.error}"`;
    return input.kind === 'get'
      ? `get ${input.key} → ${result}`
      : `put ${input.key}=${input.value} at version ${input.version} → ${result}`;
  },
  written: (input) => (input.kind === 'put' ? input.value : undefined),
  seen: (input, output) => (input.kind === 'get' && output?.ok ? output.value : undefined),
};

// ── Locks ───────────────────────────────────────────────────────────────────────────────────────

export interface LockInput {
  readonly kind: 'acquire' | 'release';
  /** The caller. In a lock without owners, all callers use the same name. */
  readonly owner: string;
}

/** A lock. It can be acquired only while it is free, and released only by its owner. */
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

/** A lock with fencing tokens: each acquire returns a higher token than all before it. */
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

/** A FIFO queue. A dequeue returns null if the queue is empty. */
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

/** A grow-only set. A read returns its elements, in any order. */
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
    // The state has no duplicates, so an output with a duplicate fails one of these two tests.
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

/** Several registers, which one operation can read and write together. */
export function multiRegister(
  initial: Readonly<Record<string, unknown>>,
): Model<Readonly<Record<string, unknown>>, MultiRegisterInput, readonly unknown[]> {
  return {
    name: 'multi-register',
    initial,
    step(state, input, output) {
      let current = state;
      for (const [i, part] of input.entries()) {
        if (part.kind === 'write') current = { ...current, [part.key]: part.value };
        else if (output !== undefined && output[i] !== current[part.key]) return undefined;
      }
      return current;
    },
    isRead: (input) => input.every((part) => part.kind === 'read'),
    describe: (input, output) =>
      input
        .map((part, i) =>
          part.kind === 'read'
            ? `read ${part.key} → ${formatValue(output?.[i])}`
            : `write ${part.key}=${formatValue(part.value)}`,
        )
        .join(', '),
  };
}
