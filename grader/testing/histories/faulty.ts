/** Long histories of overlapping operations on one object, from a store that makes one mistake near the end. */
import type { Operation } from '../../checkers/history.ts';
import * as models from '../../checkers/models.ts';
import { Stream } from '../../sim/prng.ts';

/** What clients ask, and what a store that is right answers. */
export interface Workload<State, Input, Output> {
  readonly model: models.Model<State, Input, Output>;
  /** As many as a search can bear. */
  readonly clients: number;
  input(i: number, state: State, draw: Stream): Input;
  answer(state: State, input: Input): Output;
}

/**
 * - `lost`: a change is acknowledged, and has no effect.
 * - `doubled`: an old change takes effect once more.
 * - `swapped`: two changes take effect in the wrong order.
 * - `stale`, `early`: an answer comes from a state of long ago, or of much later.
 * - `forked`: an answer comes from a replica that has swapped two changes.
 */
export const MISTAKES = ['lost', 'doubled', 'swapped', 'stale', 'early', 'forked'] as const;

export interface Shape {
  readonly length: number;
  readonly mistake?: (typeof MISTAKES)[number];
  readonly seed?: number;
}

/** Operation `i` takes effect at time `i`. A mistake can stay unseen, or look like what is allowed. */
export function faultyHistory<State, Input, Output>(
  { model, clients, input: inputOf, answer }: Workload<State, Input, Output>,
  { length, mistake, seed = 1 }: Shape,
): Operation<Input, Output>[] {
  const draw = new Stream(seed);
  const after = (state: State, input: Input) =>
    model.step(state, input, answer(state, input)) ?? state;
  const inputs: Input[] = [];
  const right = [model.initial];
  for (let i = 0; i < length; i++) {
    inputs.push(inputOf(i, right[i] as State, draw));
    right.push(after(right[i] as State, inputs[i] as Input));
  }
  const isChange = (i: number) => right[i] !== right[i + 1];
  const firstFrom = (start: number, is: (i: number) => boolean) =>
    inputs.findIndex((_, i) => i >= start && is(i));
  const old = firstFrom(length - 4 * clients - draw.int(4, 12), isChange);
  const wrong = firstFrom(old + (mistake === 'forked' ? 1 : clients), isChange);
  const read = firstFrom(wrong + 1, (i) => !isChange(i));
  const swapped = inputs.with(old, inputs[wrong] as Input).with(wrong, inputs[old] as Input);
  const elsewhere = {
    stale: () => right[old],
    early: () => right[length],
    forked: () => swapped.slice(old, read).reduce(after, right[old] as State),
  };

  let state = model.initial;
  const margin = () => (draw.int(0, 999) / 1000) * (clients / 2);
  return inputs.map((input, i) => {
    const isOff = i === read && mistake !== undefined && mistake in elsewhere;
    const seen = isOff ? (elsewhere[mistake as keyof typeof elsewhere]() as State) : state;
    const output = answer(seen, input);
    if (mistake === 'doubled' && i === wrong) state = after(state, inputs[old] as Input);
    if (mistake !== 'lost' || i !== wrong)
      state = after(state, mistake === 'swapped' ? (swapped[i] as Input) : input);
    const times = { callAt: i - margin(), returnAt: i + margin() };
    return { client: `c${i % clients}`, input, output, outcome: 'ok', ...times };
  });
}

/** Every so many operations, a put begins the value anew. */
export const appends = (
  putEvery = Number.POSITIVE_INFINITY,
): Workload<string, models.KvInput, models.KvOutput> => ({
  model: models.kv,
  clients: 20,
  input(i) {
    if (i % 4 === 3) return { kind: 'get', key: 'k' };
    return { kind: i % putEvery === 0 ? 'put' : 'append', key: 'k', value: `${i},` };
  },
  answer: (value, { kind }) => (kind === 'get' ? { value } : {}),
});

// biome-ignore lint/suspicious/noExplicitAny: workloads of all models in one list
type Any = Workload<any, any, any>;

const register = (clients: number, input: Any['input']): Any => ({
  model: models.casRegister(0),
  clients,
  input,
  answer: (value, { kind, from }) => (kind === 'cas' ? { done: value === from } : { value }),
});

export const WORKLOADS: Readonly<Record<string, Any>> = {
  appends: appends(),
  'appends and puts': appends(200),
  register: register(10, (i) => (i % 2 === 0 ? { kind: 'write', value: i + 1 } : { kind: 'read' })),
  'cas, five values': register(5, (_, __, draw) => {
    const [value, from, to] = [draw.int(0, 4), draw.int(0, 4), draw.int(0, 4)];
    return draw.pick([{ kind: 'read' }, { kind: 'write', value }, { kind: 'cas', from, to }]);
  }),
  'versioned kv': {
    model: models.versionedKv,
    clients: 20,
    input: (i, { version }) =>
      i % 2 === 0 ? { kind: 'put', key: 'k', value: `v${i}`, version } : { kind: 'get', key: 'k' },
    answer(state, { kind, version }) {
      if (kind === 'get') return { ok: true, ...state };
      if (version !== state.version) return { ok: false, error: 'version' };
      return { ok: true, version: version + 1 };
    },
  },
  counter: {
    model: models.counter,
    clients: 10,
    input: (i, _, draw) => (i % 2 === 0 ? { kind: 'add', by: draw.int(1, 5) } : { kind: 'read' }),
    answer: (value) => ({ value }),
  },
  queue: {
    model: models.queue,
    clients: 5,
    input: (i, { length }, draw) =>
      length < 3 && draw.chance(0.5) ? { kind: 'enqueue', value: `v${i}` } : { kind: 'dequeue' },
    answer: ([value = null], { kind }) => (kind === 'dequeue' ? { value } : undefined),
  },
  'fenced lock': {
    model: models.fencedLock,
    clients: 5,
    input: (i, { owner }) =>
      owner === null ? { kind: 'acquire', owner: `o${i % 3}` } : { kind: 'release', owner },
    answer: ({ token }) => ({ token: token + 1 }),
  },
};
