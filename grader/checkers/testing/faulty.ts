/** Generates long concurrent histories of one object, from a store with one bug near the end. */

import { SeededRandom } from '../../sim/prng.ts';
import type { Operation } from '../history.ts';
import * as models from '../models.ts';

/** The inputs that clients send, and the outputs of a correct store. */
export interface GeneratedWorkload<State, Input, Output> {
  readonly model: models.Model<State, Input, Output>;
  /** The number of clients, as high as the search can handle for this model. */
  readonly clients: number;
  input(i: number, state: State, rng: SeededRandom): Input;
  correctOutput(state: State, input: Input): Output;
}

/**
 * - `lost`: a write is acknowledged but has no effect.
 * - `doubled`: an old write takes effect again.
 * - `swapped`: two writes take effect in the wrong order.
 * - `stale`, `early`: a read sees a much earlier or a much later state.
 * - `forked`: a read goes to a replica that has swapped two writes.
 */
export const BUGS = ['lost', 'doubled', 'swapped', 'stale', 'early', 'forked'] as const;

export interface HistoryOptions {
  readonly length: number;
  readonly bug?: (typeof BUGS)[number];
  readonly seed?: number;
}

/** Operation `i` takes effect at time `i`. The history may be linearizable despite the bug. */
export function faultyHistory<State, Input, Output>(
  { model, clients, input: inputOf, correctOutput }: GeneratedWorkload<State, Input, Output>,
  { length, bug, seed = 1 }: HistoryOptions,
): Operation<Input, Output>[] {
  const rng = new SeededRandom(seed);
  const applyInput = (state: State, input: Input) =>
    model.step(state, input, correctOutput(state, input)) ?? state;
  const inputs: Input[] = [];
  const correctStates = [model.initial];
  for (let i = 0; i < length; i++) {
    inputs.push(inputOf(i, correctStates[i] as State, rng));
    correctStates.push(applyInput(correctStates[i] as State, inputs[i] as Input));
  }
  const isChange = (i: number) => correctStates[i] !== correctStates[i + 1];
  const findIndexFrom = (start: number, predicate: (i: number) => boolean) =>
    inputs.findIndex((_, i) => i >= start && predicate(i));
  const oldWriteIndex = findIndexFrom(length - 4 * clients - rng.int(4, 12), isChange);
  const faultyWriteIndex = findIndexFrom(
    oldWriteIndex + (bug === 'forked' ? 1 : clients),
    isChange,
  );
  const faultyReadIndex = findIndexFrom(faultyWriteIndex + 1, (i) => !isChange(i));
  const swappedInputs = inputs
    .with(oldWriteIndex, inputs[faultyWriteIndex] as Input)
    .with(faultyWriteIndex, inputs[oldWriteIndex] as Input);
  const wrongStates = {
    stale: () => correctStates[oldWriteIndex],
    early: () => correctStates[length],
    forked: () =>
      swappedInputs
        .slice(oldWriteIndex, faultyReadIndex)
        .reduce(applyInput, correctStates[oldWriteIndex] as State),
  };

  let state = model.initial;
  const randomLatency = () => (rng.int(0, 999) / 1000) * (clients / 2);
  return inputs.map((input, i) => {
    const isWrongRead = i === faultyReadIndex && bug !== undefined && bug in wrongStates;
    const observedState = isWrongRead
      ? (wrongStates[bug as keyof typeof wrongStates]() as State)
      : state;
    const output = correctOutput(observedState, input);
    if (bug === 'doubled' && i === faultyWriteIndex)
      state = applyInput(state, inputs[oldWriteIndex] as Input);
    if (bug !== 'lost' || i !== faultyWriteIndex)
      state = applyInput(state, bug === 'swapped' ? (swappedInputs[i] as Input) : input);
    const times = { callAt: i - randomLatency(), returnAt: i + randomLatency() };
    return { client: `c${i % clients}`, input, output, outcome: 'ok', ...times };
  });
}

/** A workload of appends and gets, in which every `putEvery`-th operation is a put. */
export const appends = (
  putEvery = Number.POSITIVE_INFINITY,
): GeneratedWorkload<string, models.KvInput, models.KvOutput> => ({
  model: models.kv,
  clients: 20,
  input(i) {
    if (i % 4 === 3) return { kind: 'get', key: 'k' };
    return { kind: i % putEvery === 0 ? 'put' : 'append', key: 'k', value: `${i},` };
  },
  correctOutput: (value, { kind }) => (kind === 'get' ? { value } : {}),
});

// biome-ignore lint/suspicious/noExplicitAny: workloads of all models in one list
type AnyWorkload = GeneratedWorkload<any, any, any>;

const register = (clients: number, input: AnyWorkload['input']): AnyWorkload => ({
  model: models.casRegister(0),
  clients,
  input,
  correctOutput: (value, { kind, from }) => (kind === 'cas' ? { done: value === from } : { value }),
});

export const WORKLOADS: Readonly<Record<string, AnyWorkload>> = {
  appends: appends(),
  'appends and puts': appends(200),
  register: register(10, (i) => (i % 2 === 0 ? { kind: 'write', value: i + 1 } : { kind: 'read' })),
  'cas, five values': register(5, (_, __, rng) => {
    const [value, from, to] = [rng.int(0, 4), rng.int(0, 4), rng.int(0, 4)];
    return rng.pick([{ kind: 'read' }, { kind: 'write', value }, { kind: 'cas', from, to }]);
  }),
  'versioned kv': {
    model: models.versionedKv,
    clients: 20,
    input: (i, { version }) =>
      i % 2 === 0 ? { kind: 'put', key: 'k', value: `v${i}`, version } : { kind: 'get', key: 'k' },
    correctOutput(state, { kind, version }) {
      if (kind === 'get') return { ok: true, ...state };
      if (version !== state.version) return { ok: false, error: 'version' };
      return { ok: true, version: version + 1 };
    },
  },
  counter: {
    model: models.counter,
    clients: 10,
    input: (i, _, rng) => (i % 2 === 0 ? { kind: 'add', by: rng.int(1, 5) } : { kind: 'read' }),
    correctOutput: (value) => ({ value }),
  },
  queue: {
    model: models.queue,
    clients: 5,
    input: (i, { length }, rng) =>
      length < 3 && rng.chance(0.5) ? { kind: 'enqueue', value: `v${i}` } : { kind: 'dequeue' },
    correctOutput: ([value = null], { kind }) => (kind === 'dequeue' ? { value } : undefined),
  },
  'fenced lock': {
    model: models.fencedLock,
    clients: 5,
    input: (i, { owner }) =>
      owner === null ? { kind: 'acquire', owner: `o${i % 3}` } : { kind: 'release', owner },
    correctOutput: ({ token }) => ({ token: token + 1 }),
  },
};
